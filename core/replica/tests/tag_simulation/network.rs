//! A network that delays, reorders, loses and repeats messages.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId, Random};

pub(crate) struct Network {
    pub(crate) latency: Micros,
    pub(crate) jitter: Micros,
    /// The share of messages that are lost. As many are repeated.
    pub(crate) loss_permille: u32,
    random: Random,
    count: u64,
    in_flight: BTreeMap<(Micros, u64), (usize, usize, Vec<u8>)>,
}

impl Network {
    pub(crate) fn new(seed: u64) -> Self {
        Self {
            latency: Micros::ZERO,
            jitter: Micros::ZERO,
            loss_permille: 0,
            random: Random::new(!seed),
            count: 0,
            in_flight: BTreeMap::new(),
        }
    }

    pub(crate) fn send(&mut self, now: Micros, from: usize, to: NodeId, bytes: &[u8]) {
        let is_lost = self.random.chance(self.loss_permille);
        let copies = 1 + usize::from(self.random.chance(self.loss_permille));
        for _ in (0..copies).filter(|_| !is_lost) {
            let arrival = now + self.latency + Micros(self.random.below(self.jitter.0 + 1));
            self.count += 1;
            self.in_flight.insert(
                (arrival, self.count),
                (from, to.0.try_into().unwrap(), bytes.into()),
            );
        }
    }

    /// Returns the sender, the receiver and the bytes of a message that has arrived.
    pub(crate) fn next(&mut self, now: Micros) -> Option<(usize, usize, Vec<u8>)> {
        Some(
            self.in_flight
                .first_entry()
                .filter(|entry| entry.key().0 <= now)?
                .remove(),
        )
    }
}
