//! The decisions that have changed between releases. A replica chooses one set of them when it starts.

use core::fmt::Debug;
use core::panic::RefUnwindSafe;

use super::{Message, Replica, ReplicaError, SyncMessage};
use crate::{Dot, LiveEvent, Micros, ReplicaId, VersionVector};

/// Implemented by [`Current`], and in `replay` for version 0.3.0.
pub(super) trait Protocol: Debug + Sync + RefUnwindSafe {
    fn begin_step(&self, _replica: &mut Replica, _now: Micros) {}

    /// Called once the `drawn` peers have been greeted.
    fn begin_round(&self, replica: &mut Replica, drawn: &[ReplicaId]);

    fn decode(&self, message: SyncMessage) -> Message;

    /// Handles an acknowledgement.
    fn answer(&self, replica: &mut Replica, from: ReplicaId, durable: &VersionVector);

    /// Returns whether to send the state to a replica that asks for admission.
    fn may_admit(&self, replica: &mut Replica, to: ReplicaId) -> bool;

    /// Checks the times of received events, before they are merged.
    fn check_clock(
        &self,
        replica: &mut Replica,
        now: Micros,
        live: &[LiveEvent],
    ) -> Result<(), ReplicaError>;

    fn after_write(&self, _replica: &mut Replica, _dot: Dot) {}

    fn after_merge(&self, _replica: &mut Replica, _now: Micros) {}

    /// The time after which automatic pruning takes a tombstone's date for wrong.
    fn latest_tombstone(&self, replica: &Replica, now: Micros) -> Micros;

    fn end_step(&self, _replica: &mut Replica, _now: Micros) {}
}

#[derive(Debug)]
pub(super) struct Current;

impl Protocol for Current {
    fn begin_step(&self, replica: &mut Replica, now: Micros) {
        replica.follow_clock(now);
    }

    fn begin_round(&self, replica: &mut Replica, drawn: &[ReplicaId]) {
        replica.probe(drawn);
    }

    fn decode(&self, message: SyncMessage) -> Message {
        message.into()
    }

    fn answer(&self, replica: &mut Replica, from: ReplicaId, durable: &VersionVector) {
        replica.answer(from, durable);
    }

    fn may_admit(&self, replica: &mut Replica, to: ReplicaId) -> bool {
        replica.may_send_admission(to)
    }

    /// Raises an alarm for an event from the future. Rejecting it would also block every later event of its author.
    fn check_clock(
        &self,
        replica: &mut Replica,
        now: Micros,
        live: &[LiveEvent],
    ) -> Result<(), ReplicaError> {
        replica.alarm = replica.clock_skew(now, live);
        Ok(())
    }

    fn latest_tombstone(&self, replica: &Replica, now: Micros) -> Micros {
        now + replica.config.max_clock_skew
    }

    fn end_step(&self, replica: &mut Replica, now: Micros) {
        replica.push_when_due();
        replica.prune_when_over_limit(now);
    }
}
