//! The decisions of version 0.3.0, with which the simulator replays scenarios and links of format 2 exactly.
//!
//! That version resends events in flight, prunes only after merges, and rejects timestamps from the future.

use alloc::collections::BTreeMap;

use super::protocol::Protocol;
use super::send::Pushed;
use super::{Message, Replica, ReplicaError, SyncMessage};
use crate::{
    Dot, LiveEvent, Micros, PruneTrigger, ReplicaId, VersionVector, keyspace, newest_stamp,
};

/// The last acknowledgement of each peer that was answered in this round.
pub(super) type Answered = BTreeMap<ReplicaId, VersionVector>;

#[derive(Debug)]
struct Version3;

impl Replica {
    /// Makes a new replica behave exactly as in version 0.3.0, including its faults. Only for the simulator.
    #[doc(hidden)]
    pub fn replay_version_0_3(&mut self) {
        self.protocol = &Version3;
        self.pushed = Pushed::EVERYTHING;
    }
}

impl Protocol for Version3 {
    fn begin_round(&self, replica: &mut Replica, _drawn: &[ReplicaId]) {
        replica.answered.clear();
    }

    fn decode(&self, message: SyncMessage) -> Message {
        match message {
            SyncMessage::Digest(digest) => Message::Digest(digest),
            message => message.into(),
        }
    }

    fn answer(&self, replica: &mut Replica, from: ReplicaId, durable: &VersionVector) {
        let they_lack = !durable.covers(replica.store.context());
        let we_lack = !replica.store.context().covers(durable);
        let answered = &mut replica.answered;
        if answered.get(&from).is_some_and(|last| last.covers(durable)) || !(they_lack || we_lack) {
            return;
        }
        answered.insert(from, durable.clone());
        if they_lack {
            let message = match replica
                .store
                .batch_since(durable, replica.config.batch_events)
            {
                Some(delta) => Message::Delta(delta),
                None => Message::State(replica.store.full_state(), None),
            };
            replica.send_held(from, message);
        }
        if we_lack {
            replica.send_ack(from);
        }
    }

    fn may_admit(&self, _replica: &mut Replica, _to: ReplicaId) -> bool {
        true
    }

    fn check_clock(
        &self,
        replica: &mut Replica,
        now: Micros,
        live: &[LiveEvent],
    ) -> Result<(), ReplicaError> {
        let limit = now + replica.config.max_clock_skew;
        match newest_stamp(live, keyspace::is_stamped) {
            Some((stamp, _)) if stamp.time > limit => Err(ReplicaError::ClockSkew { stamp, limit }),
            _ => Ok(()),
        }
    }

    fn after_write(&self, replica: &mut Replica, dot: Dot) {
        if replica.store.retired().is_none()
            && let Some(delta) = replica.own_events_after(dot.counter - 1)
        {
            for to in replica.draw(replica.members()) {
                replica.send_held(to, Message::Delta(delta.clone()));
            }
        }
    }

    fn after_merge(&self, replica: &mut Replica, now: Micros) {
        let options = replica.config.prune.clone();
        if !replica.effects.merged.is_empty()
            && replica.store.journal_len() > options.max_tombstones
        {
            replica.prune(now, &options, PruneTrigger::Automatic);
        }
    }

    fn latest_tombstone(&self, _replica: &Replica, _now: Micros) -> Micros {
        Micros(u64::MAX)
    }
}
