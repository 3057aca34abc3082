//! Sending events: pushing new ones, and responding to a peer that lacks some.
//!
//! A peer gets a response only while nothing is in flight to it, and a push starts where the last message ended. So
//! each event crosses a link once, unless the [`Link`](super::link::Link) finds that it was lost.

use quorate_crdt::{Delta, ReplicaId, Store, VersionVector};

use super::flow::BULK_EVENTS;
use super::{Replica, Signal, SyncMessage};

/// For a peer with envelopes, a response with more bytes of values is a transfer.
const BULK_BYTES: usize = 32 << 10;

/// The progress of pushing local events.
#[derive(Clone, Debug)]
pub(super) struct Pushed {
    /// The counter of the last pushed event.
    counter: u64,
    /// The write that the last push waits for.
    io: u64,
    /// The round of the last push.
    round: Option<u64>,
    /// The version at the start, or when the epoch began. A peer that has not reported its own probably has this one.
    pub(super) baseline: VersionVector,
    /// The version at the last push. Only a [`TagReplica`](super::TagReplica) keeps it.
    pub(super) version: Option<VersionVector>,
}

impl Pushed {
    pub(super) fn at_start(store: &Store) -> Self {
        Self {
            counter: store.authored(),
            io: 0,
            round: None,
            baseline: store.context().clone(),
            version: None,
        }
    }
}

impl Replica {
    /// Pushes new local events. While the last push waits for the disk, they are collected into one delta.
    pub(super) fn push_when_due(&mut self) {
        let is_waiting = self
            .unpersisted
            .front()
            .is_some_and(|(io, _)| *io <= self.pushed.io);
        let unpushed = self.store.authored().saturating_sub(self.pushed.counter);
        if !is_waiting || unpushed >= self.config.batch_events as u64 {
            self.push();
        }
    }

    /// Sends the local events since the last push to a few peers.
    #[doc(hidden)]
    pub fn push(&mut self) {
        let (from, counter) = (self.pushed.counter, self.store.authored());
        if counter <= from {
            return;
        }
        self.pushed.counter = counter;
        self.pushed.io = self.last_io;
        self.pushed.round = Some(self.flow.round);
        if self.store.retired().is_some() {
            return;
        }
        let is_broadcast = self.is_broadcast();
        for to in self.draw(self.members()) {
            if let Some(delta) = self.delta_to_push(to, from, is_broadcast) {
                self.send_delta(to, delta);
            }
        }
        if let Some(version) = &mut self.pushed.version {
            version.clone_from(self.store.context());
        }
    }

    /// Records that a delta's sender has its events, and has probably pushed them to the other peers too.
    ///
    /// They are then relayed only to a peer that turns out not to have received them.
    pub(super) fn expect_elsewhere(&mut self, delta: &Delta) {
        // The sender of a buffered delta may have been removed since. A new link would send it pings.
        if self.flow.has_link(delta.sender) {
            self.flow.link(delta.sender).expect(&delta.upto);
        }
        if self.is_broadcast() {
            let round = self.flow.round;
            let is_writing = self.pushed.round.is_some_and(|last| last + 1 >= round);
            for (_, link) in &mut self.flow.links {
                let will_relay = is_writing && link.is_relaying(round);
                if link.has_signalled()
                    && !will_relay
                    && link.is_streaming()
                    && link.expected().covers(&delta.since)
                {
                    link.expect(&delta.upto);
                }
            }
        }
    }

    /// Handles an acknowledgement: sends what the peer lacks, and requests what is missing here.
    pub(super) fn answer(&mut self, from: ReplicaId, durable: &VersionVector) {
        let link = self.flow.link(from);
        link.acknowledge(durable);
        let requests = !self.store.context().covers(durable) && link.try_request();
        if durable.covers(self.store.context()) {
            self.finish_transfer(from);
        } else if link.may_respond() {
            self.respond(from, durable);
        }
        if requests {
            self.send_ack(from);
        }
    }

    /// Returns whether to send the state to a replica that asks for admission. It asks several members in every round.
    pub(super) fn may_send_admission(&mut self, to: ReplicaId) -> bool {
        if self.state_len() <= BULK_EVENTS {
            return true;
        }
        self.flow.heard(to);
        let link = self.flow.link(to);
        link.acknowledge(&VersionVector::new());
        !link.has_events_in_flight() && self.may_transfer(to, self.state_len())
    }

    /// The local events after a counter, in a delta that depends on all other events here.
    fn own_events_after(&self, counter: u64) -> Option<Delta> {
        let author = self.store.author();
        let lower = |(replica, last)| (replica, if replica == author { counter } else { last });
        self.store
            .delta_since(&self.store.context().iter().map(lower).collect())
    }

    /// Returns whether a push reaches every peer.
    fn is_broadcast(&self) -> bool {
        let id = self.id();
        self.members()
            .into_iter()
            .filter(|&peer| peer != id)
            .count()
            <= self.config.fanout
    }

    fn delta_to_push(&mut self, to: ReplicaId, pushed: u64, is_broadcast: bool) -> Option<Delta> {
        let (author, context) = (self.store.author(), self.store.context());
        let round = self.flow.round;
        let link = self.flow.link(to);
        let sent = link.expected().get(author);
        if !link.is_streaming() || sent >= context.get(author) {
            return None;
        }
        let follows = link.acked().is_none() || sent >= pushed || link.is_enveloped();
        if is_broadcast && follows && !link.is_relaying(round) {
            // The events of other authors reach the peer directly. It buffers this delta until they have.
            return self.own_events_after(sent.max(pushed));
        }
        if link.acked().is_none() {
            link.expect(&self.pushed.baseline);
        }
        let fits = context.excess_over(link.expected()) <= self.config.batch_events as u64;
        fits.then(|| self.store.delta_since(link.expected()))?
    }

    fn respond(&mut self, to: ReplicaId, since: &VersionVector) {
        let missing = self.store.context().excess_over(since);
        let has_tombstones = self.store.can_send_delta_since(since);
        let size = if has_tombstones {
            missing
        } else {
            self.state_len()
        };
        if self.flow.link(to).is_enveloped() {
            return self.respond_whole(to, since, missing);
        }
        // The end of a transfer comes from one sender too.
        let is_bulk = size > BULK_EVENTS || self.flow.link(to).transfer().is_some();
        if is_bulk && !self.may_transfer(to, missing.min(self.state_len())) {
            return;
        }
        if has_tombstones {
            self.send_batches(to, since, missing);
        } else {
            self.flow.link(to).sent(self.store.context());
            let state = if size > BULK_EVENTS {
                SyncMessage::Partial(self.store.partial_state(since))
            } else {
                SyncMessage::Full(self.store.full_state())
            };
            self.send_held(to, state);
            self.finish_transfer(to);
        }
        // The peer may now push events that depend on ours. A later push of ours would depend on those in turn, and a
        // third replica could merge neither.
        self.push();
    }

    /// Responds with one delta or with an offer. A batch could end in the middle of a write.
    fn respond_whole(&mut self, to: ReplicaId, since: &VersionVector, events: u64) {
        let bytes = || -> usize {
            self.store
                .live_beyond(since)
                .map(|live| live.payload.len())
                .sum()
        };
        let is_small = events <= BULK_EVENTS && bytes() <= BULK_BYTES;
        if is_small && let Some(delta) = self.store.delta_since(since) {
            self.send_delta(to, delta);
            self.push();
        } else {
            // A push skips what counts as sent. That gap would cost a peer that is catching up another transfer.
            self.push();
            // Until the peer has fetched these events, they will seem lost, which repeats the offer.
            self.flow.link(to).sent(self.store.context());
            self.signal(to, Signal::Offer { events });
        }
    }

    fn send_batches(&mut self, to: ReplicaId, since: &VersionVector, missing: u64) {
        // The backlog must shrink even if more than a batch is written in each round trip.
        let growth = match self.flow.link(to).backlog() {
            0 => 0,
            backlog => missing.saturating_sub(backlog),
        };
        for delta in self
            .store
            .batches_since(since, self.config.batch_events, growth)
        {
            self.send_delta(to, delta);
        }
        let link = self.flow.link(to);
        match self.store.context().excess_over(link.expected()) {
            0 => self.finish_transfer(to),
            unsent => link.sent_batch(unsent),
        }
    }

    fn send_delta(&mut self, to: ReplicaId, mut delta: Delta) {
        let link = self.flow.link(to);
        link.sent(&delta.upto);
        // A peer that is down acknowledges nothing. A delta that continues the last push depends on that push, which
        // has named the sessions before it.
        let last_push = self.pushed.version.as_ref();
        if let Some(version) = last_push.filter(|version| delta.since.covers(version)) {
            omit_idle_sessions(&mut delta, version);
        }
        if let Some(acked) = link.acked().filter(|_| self.store.session_count() > 0) {
            omit_idle_sessions(&mut delta, acked);
        }
        self.send_held(to, SyncMessage::Delta(delta));
    }

    /// The number of entries in a full state.
    fn state_len(&self) -> u64 {
        (self.store.live_len() + self.store.journal_len()) as u64
    }
}

/// Drops the sessions that a delta does not concern from its vectors, so that restarts do not make writes larger.
///
/// This is safe even if the peer has since lost what it acknowledged. A version that a replica once had contains all
/// that its events removed, so no event of this delta was removed by an omitted one.
fn omit_idle_sessions(delta: &mut Delta, acked: &VersionVector) {
    // The receiver must have an event before its tombstone, or the event would stay live when it arrives.
    let mut needed = VersionVector::new();
    for tombstone in &delta.tombstones {
        for dot in tombstone.removes.iter() {
            needed.raise(dot.replica, delta.upto.get(dot.replica));
        }
    }
    let mut acked = acked.ascending_lookup();
    for (replica, upto) in delta.upto.iter() {
        if !replica.is_session() || upto > acked(replica) {
            needed.raise(replica, upto);
        }
    }
    delta.upto = needed;
    delta.since = delta.since.meet(&delta.upto);
}
