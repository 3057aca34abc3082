//! Health checks on the leader: whether a member responds, and whether enough members respond for a membership change.

use super::Raft;
use crate::error::StepError;
use crate::membership::MembershipChange;
use crate::quorum::Tally;
use crate::{Micros, NodeId};

impl Raft {
    /// Returns whether this node is the leader and has heard from `member` within one election timeout, as of the last
    /// call of [`Raft::step`].
    ///
    /// A newly added member counts as responsive for its first election timeout. While the group is quiesced (idle,
    /// with heartbeats suspended), a responsive member stays responsive.
    pub fn is_responsive(&self, member: NodeId) -> bool {
        self.peer_progress(member).is_some_and(|progress| {
            let is_recent = self.now < progress.last_heard + self.config.election_timeout;
            progress.is_active && (is_recent || self.is_quiesced || member == self.config.id)
        })
    }

    /// Returns whether the group would have a quorum after `change`, counting only this leader and the members that
    /// have answered a heartbeat sent after `since`.
    ///
    /// Check this before you propose a change. If a change leaves the group without a working quorum, the group cannot
    /// commit another change to undo it.
    ///
    /// Set `since` to the time at which the change was requested, so that a member that failed just before the request
    /// does not count. Propose the change once this function returns `true`.
    ///
    /// # Errors
    ///
    /// If this node does not lead, or would reject the change.
    pub fn keeps_quorum(
        &self,
        change: &MembershipChange,
        since: Micros,
    ) -> Result<bool, StepError> {
        if self.leadership().is_none() {
            self.not_leader()?;
        }
        self.validate_change(change)?;
        let changed = self.membership().changed(change);
        let has_answered = |voter| {
            let progress = self.peer_progress(voter)?;
            Some(voter == self.config.id || progress.acked_sent_at > since)
        };
        Ok(changed.map_err(StepError::Membership)?.tally(has_answered) == Tally::Won)
    }
}
