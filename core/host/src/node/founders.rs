//! The first start of a group, in which all founders take part.
//!
//! A majority is not enough there. A founder that is absent may have been given other voters, and may acknowledge
//! writes in a group of its own. Or it may be the only one that still has the data of an earlier start. Commands and
//! reads wait for the ID of the group, so the leader holds that back until every founder follows its log.

use alloc::vec::Vec;

use quorate_base::NodeId;
use quorate_raft::EntryKind;

use super::Node;
use crate::bugs::Bug;

impl Node {
    /// Returns whether the group has never had a command, as far as this node knows.
    ///
    /// A group that an early release has stored has commands and no ID. It needs only a majority.
    pub(super) fn is_founding(&self) -> bool {
        let raft = &self.raft;
        let has_command = || {
            let mut entries = raft.log().range(1..raft.last_index() + 1);
            entries.any(|(_, entry)| entry.kind() == EntryKind::Command)
        };
        self.group.id.is_none() && raft.snapshot().position.index == 0 && !has_command()
    }

    /// Returns the voters for which the first start waits. Only the leader knows them exactly.
    pub(super) fn missing_founders(&self) -> Vec<NodeId> {
        if !self.is_founding() || self.options.injects(Bug::StartsWithoutFounder) {
            return Vec::new();
        }
        // A connection is no proof: a node without entries can still be created again with other voters, or be added
        // to another group. A founder that has stored an entry cannot, and this node has recorded its disk.
        let takes_part = |voter: NodeId| match self.raft.progress(voter) {
            Some(progress) => progress.match_index > 0,
            None => self.peers.heard(voter).is_some_and(|link| link.is_trusted),
        };
        let mut voters = self.raft.membership().voters();
        voters.retain(|voter| *voter != self.identity.id && !takes_part(*voter));
        voters
    }
}
