//! The decisions of version 0.3.0, with which the simulator replays scenarios and links of format 2 exactly.
//!
//! That version resends events in flight, prunes only after merges, and rejects timestamps from the future.

use alloc::collections::BTreeMap;

use super::{Replica, ReplicaError, SyncMessage};
use crate::{LiveEvent, Micros, PruneTrigger, ReplicaId, VersionVector, keyspace, newest_stamp};

/// The last acknowledgement of each peer that was answered in this round.
pub(super) type Answered = BTreeMap<ReplicaId, VersionVector>;

impl Replica {
    /// Makes a new replica behave exactly as in version 0.3.0, including its faults. Only for the simulator.
    #[doc(hidden)]
    pub fn replay_version_0_3(&mut self) {
        self.replay = Some(Answered::new());
    }

    pub(super) fn replay_push(&mut self, before: &VersionVector) {
        if self.store.retired().is_none()
            && let Some(delta) = self.store.delta_since(before)
        {
            for to in self.draw(self.members()) {
                self.send_held(to, SyncMessage::Delta(delta.clone()));
            }
        }
    }

    pub(super) fn replay_answer(&mut self, from: ReplicaId, durable: &VersionVector) {
        let they_lack = !durable.covers(self.store.context());
        let we_lack = !self.store.context().covers(durable);
        let answered = self.replay.get_or_insert_default();
        if answered.get(&from).is_some_and(|last| last.covers(durable)) || !(they_lack || we_lack) {
            return;
        }
        answered.insert(from, durable.clone());
        if they_lack {
            let message = match self.store.batch_since(durable, self.config.batch_events) {
                Some(delta) => SyncMessage::Delta(delta),
                None => SyncMessage::Full(self.store.full_state()),
            };
            self.send_held(from, message);
        }
        if we_lack {
            self.send_ack(from);
        }
    }

    pub(super) fn replay_pruning(&mut self, now: Micros) {
        let options = self.config.prune.clone();
        if !self.effects.merged.is_empty() && self.store.journal_len() > options.max_tombstones {
            self.prune(now, &options, PruneTrigger::Automatic);
        }
    }
}

pub(super) fn check_clock(limit: Micros, live: &[LiveEvent]) -> Result<(), ReplicaError> {
    match newest_stamp(live, keyspace::is_stamped) {
        Some((stamp, _)) if stamp.time > limit => Err(ReplicaError::ClockSkew { stamp, limit }),
        _ => Ok(()),
    }
}
