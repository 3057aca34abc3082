//! The event loop for libraries that are step functions.
//!
//! Every node gets ten ticks for each heartbeat interval, because raft-rs counts ticks instead of reading a clock.

use std::collections::BTreeMap;

use quorate::Micros;

use super::links::Links;
use super::setting::{Failover, GIVE_UP, Setting};

pub(super) const TICKS_PER_HEARTBEAT: u64 = 10;

/// One node of a library.
pub(super) trait Node {
    type Message;

    fn new(id: u64, setting: &Setting, seed: u64) -> Self;
    /// Handles a message, or a tick if there is none. Returns the messages to send.
    fn step(&mut self, now: Micros, message: Option<Self::Message>)
    -> Vec<Outgoing<Self::Message>>;
    /// Returns the node's term, if it is the leader and has committed an entry of that term.
    fn established_term(&self) -> Option<u64>;
}

/// A message that a node sends.
pub(super) struct Outgoing<M> {
    pub(super) to: u64,
    pub(super) message: M,
    /// Whether the message may leave only after a write.
    pub(super) waits_for_disk: bool,
}

/// The messages and ticks to come, with their receivers. Events of the same time keep their order.
struct Events<M> {
    queue: BTreeMap<(Micros, u64), (u64, Option<M>)>,
    count: u64,
}

impl<M> Events<M> {
    fn push(&mut self, at: Micros, to: u64, message: Option<M>) {
        self.count += 1;
        self.queue.insert((at, self.count), (to, message));
    }
}

/// The crash of the first leader.
#[derive(Clone, Copy)]
struct Crash {
    at: Micros,
    term: u64,
}

/// Starts a group, crashes its leader, and waits for the next.
pub(super) fn simulate<N: Node>(setting: &'static Setting, seed: u64) -> Failover {
    let mut links = Links::new(setting, seed);
    let tick = Micros(setting.heartbeat_interval.0 / TICKS_PER_HEARTBEAT);
    let mut nodes = BTreeMap::new();
    let mut events = Events {
        queue: BTreeMap::new(),
        count: 0,
    };
    for id in 1..=setting.nodes {
        nodes.insert(id, N::new(id, setting, links.random.next_u64()));
        events.push(Micros(links.random.below(tick.0)), id, None);
    }
    let (mut crash_due, mut crash) = (None, None::<Crash>);
    while let Some(((now, _), (id, message))) = events.queue.pop_first() {
        if now.since(crash.map_or(Micros::ZERO, |crash| crash.at)) > GIVE_UP {
            break;
        }
        let Some(node) = nodes.get_mut(&id) else {
            continue;
        };
        if message.is_none() {
            events.push(now + tick, id, None);
        }
        for outgoing in node.step(now, message) {
            let sent = now + Micros(u64::from(outgoing.waits_for_disk) * setting.sync_time.0);
            if let Some(arrival) = links.arrival(id, outgoing.to, sent) {
                events.push(arrival, outgoing.to, Some(outgoing.message));
            }
        }
        let Some(term) = node.established_term() else {
            continue;
        };
        match crash {
            Some(crash) if term > crash.term => {
                return Failover {
                    time: now - crash.at,
                    terms: term - crash.term,
                };
            }
            None if now >= *crash_due.get_or_insert_with(|| now + links.time_in_office()) => {
                nodes.remove(&id);
                crash = Some(Crash { at: now, term });
            }
            _ => {}
        }
    }
    Failover::NEVER
}
