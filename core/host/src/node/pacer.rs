//! Group commit: decides when new commands wait, so that more of them share each packet and each sync.
//!
//! A leader starts the next round of appends when the last one is committed. A follower that is syncing sends its
//! commands together with its acknowledgement. Nothing waits in an idle group.

use quorate_base::Micros;
use quorate_raft::Role;

use super::Node;

/// A leader starts the next round after this time anyway, so that distant nodes keep a pipeline.
const LONGEST_ROUND: Micros = Micros::from_millis(10);

#[derive(Clone, Debug, Default)]
pub(super) struct Pacer {
    /// The last index of the latest round.
    last_index: u64,
    /// When the round in flight stops holding back the next one.
    until: Option<Micros>,
    /// The number of completed journal writes at the last turn.
    syncs: u64,
}

impl Node {
    /// Proposes the waiting commands if it is time. Returns whether this turn holds back appends and their records.
    pub(super) fn pace(&mut self, propose_commands: fn(&mut Self)) -> bool {
        if self.raft.role() != Role::Leader {
            self.pacer.until = None;
            self.flush_journal();
            // A journal under load is never idle.
            if !self.storage.is_writing || self.storage.syncs > self.pacer.syncs {
                propose_commands(self);
            }
            self.pacer.syncs = self.storage.syncs;
            return false;
        }
        let is_open = self.raft.commit_index() < self.pacer.last_index;
        self.pacer
            .until
            .take_if(|until| !is_open || *until <= self.now);
        if self.pacer.until.is_some() {
            return true;
        }
        propose_commands(self);
        if self.raft.last_index() != self.pacer.last_index {
            self.pacer.last_index = self.raft.last_index();
            self.pacer.until = Some(self.now + LONGEST_ROUND);
        }
        false
    }

    /// Returns whether the leader's own copy of the round in flight is not durable yet.
    pub(super) fn is_round_unwritten(&self) -> bool {
        self.raft.stable_index() < self.pacer.last_index
    }

    /// Returns the end of the round in flight, if anything waits for it.
    pub(super) fn round_deadline(&self) -> Option<Micros> {
        let is_waiting =
            || !self.outbox.is_empty() || self.commands.can_call() || self.storage.has_records();
        self.pacer.until.filter(|_| is_waiting())
    }
}
