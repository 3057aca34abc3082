//! Receiving sync messages: validating, merging and acknowledging them.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::{self, put_varint};
use quorate_crdt::{
    ApplyError, Delta, Epoch, FullState, Layout, MergeReport, PartialState, ReplicaId, Store,
};

use super::{Change, Digest, Envelope, Replica, ReplicaError, Signal, SyncMessage};
use crate::keyspace::{self, Keyspace};

/// With up to this many sessions in the version vector, every delta is acknowledged.
const FEW_SESSIONS: u64 = 8;

impl Replica {
    #[doc(hidden)]
    pub fn receive(
        &mut self,
        now: Micros,
        from: ReplicaId,
        message: SyncMessage,
    ) -> Result<(), ReplicaError> {
        if from == self.id() {
            return Err(self.refuse_own_id(&message));
        }
        let epoch = match &message {
            SyncMessage::Readmit { since, seen } => {
                self.answer_readmission(from, *since, seen);
                return Ok(());
            }
            SyncMessage::Admission { table, full } => {
                check_maker(from, full.sender)?;
                return self.admitted(from, table, full);
            }
            SyncMessage::Ack { epoch, .. } | SyncMessage::Signal { epoch, .. } => *epoch,
            SyncMessage::Digest(digest) => digest.epoch,
            SyncMessage::Delta(delta) => delta.epoch,
            SyncMessage::Full(full) => full.epoch,
            SyncMessage::Partial(partial) => partial.epoch(),
        };
        let is_heard = self.is_heard(from, epoch)?;
        if let SyncMessage::Signal { signal, .. } = message {
            // Signals cross epochs, because they also control the transfer that admits a replica.
            // A member cannot merge a transfer from another epoch, though, and must not wait for one.
            let is_usable = is_heard || !matches!(signal, Signal::Offer { .. });
            if self.store.retired().is_some() || (is_usable && self.store.table().admits(from)) {
                self.receive_signal(from, signal);
            }
            return Ok(());
        }
        if !is_heard {
            return Ok(());
        }
        self.peers.heard();
        self.flow.heard(from);
        match message {
            SyncMessage::Ack { durable, .. } => {
                self.acks.record(from, self.store.epoch(), &durable);
                self.answer(from, &durable);
            }
            SyncMessage::Digest(digest) => self.compare(from, digest),
            SyncMessage::Delta(delta) => return self.receive_delta(now, from, delta),
            SyncMessage::Full(full) => {
                self.check_state(now, from, &full)?;
                let report = self.store.apply_full(&full)?;
                keyspace::observe(&mut self.clock, &full.live);
                self.merged_state(from, report, Change::Full(full));
            }
            SyncMessage::Partial(partial) => return self.receive_partial(now, from, partial),
            SyncMessage::Signal { .. }
            | SyncMessage::Readmit { .. }
            | SyncMessage::Admission { .. } => {}
        }
        Ok(())
    }

    /// Sends what it holds durably, in short if that is everything.
    pub(super) fn greet(&mut self, to: ReplicaId) {
        if self.unpersisted.is_empty() {
            let message = SyncMessage::Digest(Digest::of(&self.store));
            self.effects.send.push(Envelope { to, message });
        } else {
            self.send_ack(to);
        }
    }

    /// Whether the message can be read under our table. One of another epoch cannot, and is no error: the
    /// membership log will bring forward the replica that is behind. Only a sender that has no place in our
    /// table is answered, so that it learns of it: no member greets it any more.
    fn is_heard(&mut self, from: ReplicaId, epoch: Epoch) -> Result<bool, ReplicaError> {
        if epoch > self.store.epoch() {
            self.effects.behind = Some(epoch);
        }
        if self.store.retired().is_none() && self.store.accepts_fenced_sender(from, epoch) {
            return Ok(true);
        }
        if self.store.retired().is_some() {
            return Ok(false);
        }
        if epoch != self.store.epoch() {
            if epoch < self.store.epoch() && !self.store.table().admits(from) {
                self.send_ack(from);
            }
            return Ok(false);
        }
        if !self.store.table().admits(from) {
            return Err(ReplicaError::Stranger { from });
        }
        Ok(true)
    }

    fn receive_delta(
        &mut self,
        now: Micros,
        from: ReplicaId,
        delta: Delta,
    ) -> Result<(), ReplicaError> {
        check_maker(from, delta.sender)?;
        Keyspace::check_delta(&delta).map_err(ApplyError::from)?;
        // An event from the future is merged too. Rejecting it would also block every later event of its author.
        self.alarm = self.clock_skew(now, &delta.live);
        let events = delta.upto.excess_over(&delta.since);
        match self.store.apply(&delta) {
            Ok(report) => {
                self.merged_delta(report, delta);
                self.merge_pending();
                if self.is_ack_due(from, events) {
                    self.acknowledge(from);
                }
            }
            // As expected: the acknowledgement asks for the missing part.
            Err(ApplyError::Gap { .. }) => {
                // An empty delta takes memory too.
                let weight = delta.live.len() + delta.tombstones.len() + 1;
                self.pending.keep(
                    delta,
                    weight,
                    self.store.context(),
                    self.config.pending_events,
                );
                if self.is_ack_due(from, events) {
                    self.send_ack(from);
                }
            }
            Err(error) => return Err(ReplicaError::Apply(error)),
        }
        Ok(())
    }

    fn receive_partial(
        &mut self,
        now: Micros,
        from: ReplicaId,
        partial: PartialState,
    ) -> Result<(), ReplicaError> {
        self.check_state(now, from, &partial.listed)?;
        match self.store.apply_partial(&partial) {
            Ok(report) => {
                keyspace::observe(&mut self.clock, partial.live());
                self.merged_state(from, report, Change::Partial(partial));
            }
            // The sender has omitted too much. It responds to the acknowledgement with another state.
            Err(ApplyError::Gap { .. }) => self.send_ack(from),
            Err(error) => return Err(ReplicaError::Apply(error)),
        }
        Ok(())
    }

    fn check_state(
        &mut self,
        now: Micros,
        from: ReplicaId,
        state: &FullState,
    ) -> Result<(), ReplicaError> {
        check_maker(from, state.sender)?;
        Keyspace::check_full(state).map_err(ApplyError::from)?;
        self.alarm = self.clock_skew(now, &state.live);
        Ok(())
    }

    fn merged_state(&mut self, from: ReplicaId, report: MergeReport, change: Change) {
        self.merged(report, change);
        self.merge_pending();
        self.acknowledge(from);
    }

    /// Merges the deltas that waited for what has just arrived.
    fn merge_pending(&mut self) {
        while let Some(delta) = self.pending.take_attachable(self.store.context()) {
            // What cannot be joined although it attaches is wrong, and no sender waits for an answer.
            if let Ok(report) = self.store.apply(&delta) {
                self.merged_delta(report, delta);
            }
        }
    }

    fn merged_delta(&mut self, report: MergeReport, delta: Delta) {
        keyspace::observe(&mut self.clock, &delta.live);
        self.expect_elsewhere(&delta);
        self.merged(report, Change::Delta(delta));
    }

    fn merged(&mut self, report: MergeReport, change: Change) {
        if !report.is_empty() {
            self.persist(change);
            self.effects.merged.push(report);
        }
    }

    /// Counts received events. An acknowledgement lists every session, so with many of them, several events share one.
    fn is_ack_due(&mut self, from: ReplicaId, events: u64) -> bool {
        let enough = self.store.session_count().saturating_sub(FEW_SESSIONS);
        self.flow.link(from).receive_events(events, enough)
    }

    /// Acknowledges the current version, once it is durable.
    pub(super) fn acknowledge(&mut self, to: ReplicaId) {
        let (epoch, durable) = (self.store.epoch(), self.store.context().clone());
        self.send_held(to, SyncMessage::Ack { epoch, durable });
    }

    /// Equal vectors: the peer holds durably what is held here. Others are told what is.
    fn compare(&mut self, from: ReplicaId, theirs: Digest) {
        let ours = Digest::of(&self.store);
        if theirs.context != ours.context {
            self.send_ack(from);
        } else if theirs.live == ours.live {
            self.acks.record(from, ours.epoch, self.store.context());
            self.flow.link(from).acknowledge(self.store.context());
            self.finish_transfer(from);
        } else {
            self.effects.diverged_from = Some(from);
        }
    }

    /// Sends now, because it speaks of durable things only.
    pub(super) fn send_ack(&mut self, to: ReplicaId) {
        let (epoch, durable) = (self.durable.epoch, self.durable.context.clone());
        let message = SyncMessage::Ack { epoch, durable };
        self.effects.send.push(Envelope { to, message });
    }
}

impl Digest {
    /// Computes the digest of a store. O(replicas).
    pub fn of(store: &Store) -> Self {
        // A name and a counter rarely take more.
        let mut bytes = Vec::with_capacity(8 * store.context().len());
        for (replica, counter) in store.context().iter() {
            put_varint(&mut bytes, replica.node.0);
            put_varint(&mut bytes, replica.incarnation);
            put_varint(&mut bytes, counter);
        }
        Self {
            epoch: store.epoch(),
            context: codec::hash(&bytes),
            live: store.live_hash(),
        }
    }
}

/// Fails unless a delta or a state comes from the replica that made it.
#[doc(hidden)]
pub fn check_maker(from: ReplicaId, made_by: ReplicaId) -> Result<(), ReplicaError> {
    if from == made_by {
        Ok(())
    } else {
        Err(ReplicaError::ForeignSender { from, made_by })
    }
}
