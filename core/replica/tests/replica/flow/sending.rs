//! The rules of the model for sending events: responses, transfers and pushes.

use quorate_crdt::{Delta, Epoch, ReplicaId, VersionVector};
use quorate_replica::Signal;

use super::model::{Model, Said};
use super::peer::{Peer, Transfer};

/// A response with more events needs an offer.
pub(super) const BULK_EVENTS: u64 = 256;
/// So does one with more bytes of values, for a peer that fetches transfers.
pub(super) const BULK_BYTES: usize = 32 << 10;
/// The rounds after a transfer in which its sender pushes the events of other authors too.
pub(super) const RELAY_ROUNDS: u64 = 256;

impl Model<'_> {
    /// A round has one response and one request, unless events are lost or come in batches.
    pub(super) fn answer(&mut self, from: ReplicaId, durable: &VersionVector) {
        let (round, version) = (Some(self.memory.round), self.store.context());
        let is_lost = self.peer(from).acknowledge(durable);
        self.note("a loss is found", is_lost);
        let peer = self.peer(from);
        let is_served = peer.gets_pushes() && peer.served_in == round;
        if durable.covers(version) {
            self.finish(from);
        } else if !peer.has_events_in_flight() && !is_served {
            if peer.fetches {
                self.respond_whole(from, durable);
            } else {
                self.respond(from, durable);
            }
        }
        if !version.covers(durable) && self.peer(from).asked_in != round {
            self.peer(from).asked_in = round;
            self.tell_durable(from);
        }
    }

    /// A large state admits a replica only as a transfer.
    pub(super) fn admit(&mut self, from: ReplicaId, since: Epoch) {
        let store = self.store;
        if store.retired().is_some() || !store.table().is_active(from) || store.epoch() <= since {
            return;
        }
        if self.state_len() > BULK_EVENTS {
            self.note("an admission is a transfer", true);
            let round = self.memory.round;
            let peer = self.peer(from);
            peer.heard_in = round;
            peer.acknowledge(&VersionVector::new());
            if peer.has_events_in_flight() || !self.offer(from, self.state_len()) {
                return;
            }
        }
        self.send(from, Said::Admission);
        self.finish(from);
    }

    fn state_len(&self) -> u64 {
        (self.store.live_len() + self.store.journal_len()) as u64
    }

    /// Returns whether the peer has accepted. Only the first offer is sent outside a round.
    fn offer(&mut self, to: ReplicaId, events: u64) -> bool {
        if let Some(transfer) = &mut self.peer(to).transfer {
            transfer.events = events;
            return transfer.is_accepted;
        }
        self.peer(to).transfer = Some(Transfer {
            events,
            is_accepted: false,
        });
        self.send(to, Said::Signal(Signal::Offer { events }));
        false
    }

    /// The peer has been sent everything.
    pub(super) fn finish(&mut self, to: ReplicaId) {
        let (round, version) = (self.memory.round, self.store.context());
        let peer = self.peer(to);
        peer.backlog = 0;
        peer.expected.join(version);
        if peer.transfer.take().is_some() {
            peer.relays_until = round + RELAY_ROUNDS;
            self.send(to, Said::Signal(Signal::Done));
        }
    }

    fn respond(&mut self, to: ReplicaId, since: &VersionVector) {
        let (round, store, state_len) = (self.memory.round, self.store, self.state_len());
        let missing = store.context().excess_over(since);
        let needs_state = !since.covers(store.horizon());
        let is_large = BULK_EVENTS < if needs_state { state_len } else { missing };
        let is_transfer = is_large || self.peer(to).transfer.is_some();
        if is_transfer && !self.offer(to, missing.min(state_len)) {
            return;
        }
        if needs_state {
            self.note("a partial state", is_large);
            self.note("a full state", !is_large);
            self.peer(to).serve(round, store.context());
            let partial = Said::Partial(store.live_beyond(since).count());
            self.send(to, if is_large { partial } else { Said::Full });
        } else {
            // Further batches make up for what was written since the last one.
            let growth = match self.peer(to).backlog {
                0 => 0,
                backlog => missing.saturating_sub(backlog),
            };
            self.note("a backlog grows", growth > 0);
            for delta in store.batches_since(since, self.config.batch_events, growth) {
                self.send_delta(to, &delta);
            }
        }
        let peer = self.peer(to);
        peer.backlog = store.context().excess_over(&peer.expected);
        if peer.backlog == 0 {
            self.finish(to);
        }
        self.push();
    }

    fn respond_whole(&mut self, to: ReplicaId, since: &VersionVector) {
        let (round, store) = (self.memory.round, self.store);
        let events = store.context().excess_over(since);
        let bytes: usize = store.live_beyond(since).map(|it| it.payload.len()).sum();
        let is_small = events <= BULK_EVENTS && bytes <= BULK_BYTES;
        self.note("few events are large", events <= BULK_EVENTS && !is_small);
        if is_small && let Some(delta) = store.delta_since(since) {
            self.send_delta(to, &delta);
            self.push();
        } else {
            self.push();
            self.peer(to).serve(round, store.context());
            self.send(to, Said::Signal(Signal::Offer { events }));
        }
    }

    /// A delta names a session only if the peer may lack its events, or if it removes one of them.
    fn send_delta(&mut self, to: ReplicaId, delta: &Delta) {
        let round = self.memory.round;
        let peer = self.peer(to);
        peer.serve(round, &delta.upto);
        let removed = || delta.tombstones.iter().flat_map(|it| it.removes.iter());
        let is_needed = |&(id, last): &(ReplicaId, u64)| {
            !id.is_session()
                || peer.acked.as_ref().is_none_or(|it| it.get(id) < last)
                || removed().any(|dot| dot.replica == id)
        };
        let upto: VersionVector = delta.upto.iter().filter(is_needed).collect();
        let since = delta.since.meet(&upto);
        self.send(to, Said::Delta { since, upto });
    }

    fn members(&self) -> Vec<ReplicaId> {
        let active = self.store.table().active();
        active.filter(|&id| id != self.store.replica()).collect()
    }

    /// If every push reaches all peers, a delta has probably reached those that can merge it.
    pub(super) fn expect_elsewhere(&mut self, delta: &Delta) {
        self.peer(delta.sender).expected.join(&delta.upto);
        if self.members().len() > self.config.fanout {
            return;
        }
        let round = self.memory.round;
        let is_writing = self.memory.pushed_in.is_some_and(|it| round - it <= 1);
        for peer in self.memory.peers.values_mut() {
            let will_relay = is_writing && round < peer.relays_until;
            let can_merge = peer.gets_pushes() && peer.expected.covers(&delta.since);
            if peer.has_signalled && can_merge && !will_relay {
                peer.expected.join(&delta.upto);
            }
        }
    }

    /// While a push waits for the disk, up to a batch of events is collected for the next.
    pub(super) fn push_when_due(&mut self) {
        let collected = self.store.authored() - self.memory.pushed;
        let is_full = collected >= self.config.batch_events as u64;
        if is_full || self.memory.pushed_io <= self.memory.stored_io {
            self.push();
        }
    }

    pub(super) fn push(&mut self) {
        if self.store.authored() == self.memory.pushed {
            return;
        }
        let (members, fanout) = (self.members(), self.config.fanout);
        let is_broadcast = members.len() <= fanout;
        let (mut pushes, mut skipped) = (0, 0);
        for to in members {
            let known = self.memory.peers.get(&to).cloned();
            let mut peer = known.unwrap_or_else(|| Peer::new(self.memory.round));
            let delta = self.delta_to_push(&mut peer, is_broadcast);
            let mut said = self.actual.iter().filter(|it| it.to == to);
            let has_delta = said.any(|it| matches!(it.said, Said::Delta { .. }));
            skipped += usize::from(delta.is_none());
            if is_broadcast || has_delta {
                self.memory.peers.insert(to, peer);
                if let Some(delta) = delta {
                    pushes += 1;
                    self.send_delta(to, &delta);
                }
            }
        }
        assert!(is_broadcast || (pushes..=pushes + skipped).contains(&fanout));
        self.memory.pushed = self.store.authored();
        self.memory.pushed_io = self.memory.requested_io;
        self.memory.pushed_in = Some(self.memory.round);
    }

    /// A push has only the new local events if the others reach the peer directly. Otherwise it has up to a batch.
    fn delta_to_push(&self, peer: &mut Peer, is_broadcast: bool) -> Option<Delta> {
        let (author, version) = (self.store.author(), self.store.context());
        let (sent, pushed) = (peer.expected.get(author), self.memory.pushed);
        if !peer.gets_pushes() || sent >= self.store.authored() {
            return None;
        }
        let has_gap = peer.acked.is_some() && sent < pushed && !peer.fetches;
        if is_broadcast && !has_gap && self.memory.round >= peer.relays_until {
            let mut since: VersionVector = version.iter().filter(|it| it.0 != author).collect();
            since.raise(author, sent.max(pushed));
            return self.store.delta_since(&since);
        }
        if peer.acked.is_none() {
            peer.expected.join(&self.memory.baseline);
        }
        if version.excess_over(&peer.expected) > self.config.batch_events as u64 {
            return None;
        }
        self.store.delta_since(&peer.expected)
    }
}
