//! Flow control: probing for lost messages, and agreeing on one sender for a bulk transfer.
//!
//! Every peer of a replica that is far behind notices that at about the same time. Each offers a transfer, and the
//! replica accepts one. It moves on when that sender is done, or has stopped repeating its offer.

use alloc::vec::Vec;

use quorate_crdt::internal::version_vector::position;
use quorate_crdt::{ReplicaId, VersionVector};

use super::link::{Link, Mode, Offer};
use super::{Replica, Signal, SyncMessage};

/// A response with more events is worth the round trip of an offer.
pub(super) const BULK_EVENTS: u64 = 256;
/// The number of silent rounds after which either side gives up a transfer.
const PATIENCE: u64 = 16;
/// A large message delays the offers behind it, so the receiver waits another round for this many events.
const EVENTS_PER_ROUND: u64 = 20_000;
/// The most rounds that it adds in this way.
const LONGEST_MESSAGE: u64 = 1_024;
/// The number of silent rounds after which a link is dropped. Without a table, peers can change their IDs forever.
const LINK_LIFETIME: u64 = 4_096;

#[derive(Clone, Debug, Default)]
pub(super) struct Flow {
    /// The number of rounds since the replica started.
    pub(super) round: u64,
    /// Sorted by peer.
    pub(super) links: Vec<(ReplicaId, Link)>,
    /// The peer whose transfer was accepted, and the last round in which to wait for it.
    source: Option<(ReplicaId, u64)>,
}

impl Flow {
    pub(super) fn link(&mut self, peer: ReplicaId) -> &mut Link {
        let index = position(&self.links, peer, |row| row.0).unwrap_or_else(|index| {
            self.links
                .insert(index, (peer, Link::new(self.round, Mode::New)));
            index
        });
        &mut self.links[index].1
    }

    pub(super) fn has_link(&self, peer: ReplicaId) -> bool {
        position(&self.links, peer, |row| row.0).is_ok()
    }

    /// The peer's latest acknowledgement.
    pub(super) fn acked_by(&self, peer: ReplicaId) -> Option<&VersionVector> {
        let index = position(&self.links, peer, |row| row.0).ok()?;
        self.links[index].1.acked()
    }

    pub(super) fn heard(&mut self, peer: ReplicaId) {
        let round = self.round;
        self.link(peer).hear(round);
    }
}

impl Replica {
    /// Starts a round on every link. The `drawn` peers are greeted in it.
    pub(super) fn probe(&mut self, drawn: &[ReplicaId]) {
        let flow = &mut self.flow;
        flow.round += 1;
        let round = flow.round;
        flow.source.take_if(|(_, until)| *until < round);
        // An empty member has nothing to send, and a peer that has something will ping it.
        if self.store.size().total() == 0 && self.store.retired().is_none() {
            for (_, link) in &mut flow.links {
                link.begin_idle_round();
            }
            return;
        }
        for &peer in drawn {
            flow.link(peer);
        }
        let mut signals = Vec::new();
        flow.links.retain_mut(|&mut (peer, ref mut link)| {
            let silence = link.silence(round);
            if link.begin_round(round, drawn.contains(&peer)) {
                signals.push((peer, Signal::Ping { round }));
            }
            // Otherwise a peer that cannot reach us would wait for our transfer forever.
            if let Some(events) = link.transfer().filter(|_| silence <= PATIENCE) {
                signals.push((peer, Signal::Offer { events }));
            }
            silence < LINK_LIFETIME
        });
        for (peer, signal) in signals {
            self.signal(peer, signal);
        }
    }

    /// Forgets what was sent under the previous membership table.
    pub(super) fn reset_links(&mut self) {
        let table = self.store.table();
        self.flow.links.retain_mut(|(peer, link)| {
            link.reset();
            table.admits(*peer)
        });
        self.pushed.baseline.clone_from(self.store.context());
    }

    pub(super) fn receive_signal(&mut self, from: ReplicaId, signal: Signal) {
        let flow = &mut self.flow;
        flow.heard(from);
        flow.link(from).receive_signal();
        let is_source = flow.source.is_some_and(|(source, _)| source == from);
        match signal {
            Signal::Ping { round } => self.reply(from, Signal::Pong { round }),
            Signal::Pong { round } => flow.link(from).receive_pong(round),
            Signal::Offer { events } if is_source || flow.source.is_none() => {
                let wait = PATIENCE + (events / EVENTS_PER_ROUND).min(LONGEST_MESSAGE);
                flow.source = Some((from, flow.round + wait));
                self.reply(from, Signal::Accept);
            }
            Signal::Accept => flow.link(from).accept(),
            // Not at once, because the signal may have overtaken the last batch.
            Signal::Done if is_source => flow.source = Some((from, flow.round + 1)),
            Signal::Offer { .. } | Signal::Done => {}
        }
    }

    /// Returns whether the peer has accepted a bulk transfer, and offers one otherwise.
    pub(super) fn may_transfer(&mut self, to: ReplicaId, events: u64) -> bool {
        let offer = self.flow.link(to).offer(events);
        if offer == Offer::New {
            self.signal(to, Signal::Offer { events });
        }
        offer == Offer::Accepted
    }

    /// Records that the peer has been sent everything.
    pub(super) fn finish_transfer(&mut self, to: ReplicaId) {
        let round = self.flow.round;
        if self.flow.link(to).finish(round, self.store.context()) {
            self.signal(to, Signal::Done);
        }
    }

    /// Sends a signal, followed by this replica's version.
    fn reply(&mut self, to: ReplicaId, signal: Signal) {
        self.signal(to, signal);
        if self.store.retired().is_some() {
            self.ask_for_readmission(to);
        } else {
            self.acknowledge(to);
        }
    }

    /// A signal waits for the disk like the events before it, so that it does not overtake them.
    pub(super) fn signal(&mut self, to: ReplicaId, signal: Signal) {
        let epoch = self.store.epoch();
        self.send_held(to, SyncMessage::Signal { epoch, signal });
    }
}
