//! The simulated network, and the choice of the moment at which the leader crashes.

use std::collections::BTreeMap;

use quorate::{Micros, Random};

use super::setting::Setting;

/// Links that delay and lose messages, and deliver the rest in order.
#[derive(Debug)]
pub(super) struct Links {
    setting: &'static Setting,
    pub(super) random: Random,
    /// The latest arrival on each link, by sender and receiver.
    arrivals: BTreeMap<(u64, u64), Micros>,
}

impl Links {
    pub(super) fn new(setting: &'static Setting, seed: u64) -> Self {
        Self {
            setting,
            random: Random::new(seed),
            arrivals: BTreeMap::new(),
        }
    }

    /// Returns when a message that leaves at `sent` arrives, or `None` if it is lost. Jitter adds up to a fifth.
    pub(super) fn arrival(&mut self, from: u64, to: u64, sent: Micros) -> Option<Micros> {
        if self.random.chance(self.setting.loss_permille) {
            return None;
        }
        let least = (self.setting.delay)(from, to);
        let delay = self.random.span(least, least + Micros(least.0 / 5));
        let latest = self.arrivals.entry((from, to)).or_default();
        *latest = (*latest).max(sent + delay);
        Some(*latest)
    }

    /// Returns how long the first leader lives: two to three election timeouts.
    pub(super) fn time_in_office(&mut self) -> Micros {
        let timeout = self.setting.election_timeout.0;
        self.random.span(Micros(2 * timeout), Micros(3 * timeout))
    }
}
