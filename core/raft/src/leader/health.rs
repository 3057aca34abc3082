//! Which members respond to the leader, and whether they are enough for a membership change.

use super::Raft;
use crate::error::StepError;
use crate::membership::MembershipChange;
use crate::quorum::Tally;
use crate::{Micros, NodeId};

impl Raft {
    /// Returns whether this node is the leader and has heard from `member` within one election timeout, as of its last
    /// step.
    ///
    /// A member counts as heard when it is added, and while the group is quiesced.
    pub fn is_responsive(&self, member: NodeId) -> bool {
        self.peer_progress(member).is_some_and(|progress| {
            let is_recent = self.now < progress.last_heard + self.config.election_timeout;
            progress.is_active && (is_recent || self.is_quiesced || member == self.config.id)
        })
    }

    /// Returns whether the group would have a quorum after `change`, counting only this leader and the members that
    /// have answered a heartbeat sent after `since`.
    ///
    /// A change that leaves no quorum cannot be undone, because undoing it needs one. Pass the time
    /// at which the change was requested, and propose it once this returns `true`. A member that
    /// failed just before the request then does not count.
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
