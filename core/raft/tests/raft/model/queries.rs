//! What a node tells its host about the group, and what a restart would find.

use quorate_base::{Micros, NodeId};
use quorate_raft::{
    Input, MemberChange, MembershipChange, ProgressState, Raft, Record, Restored, Standing,
};
use quorate_testkit::Node;

use super::{Model, is_quorum};

impl Model {
    /// Asks about one node and one set of limits, which vary with the time.
    pub(super) fn check_queries(&self, new: &Raft) {
        let group = self.membership_at(self.applied_index);
        assert_eq!(
            (new.membership(), new.counted_membership()),
            (group, self.counted())
        );
        assert_eq!(new.standing(), group.standing(self.config.id));
        let transfer = self.lead.as_ref().and_then(|it| it.transfer);
        assert_eq!(new.transferring_to(), transfer.map(|(to, _)| to));

        let choice = self.now.as_millis();
        let id = NodeId(1 + choice % 7);
        let peer = self.lead.as_ref().and_then(|it| it.peers.get(&id));
        assert_eq!(new.progress(id).is_some(), peer.is_some());
        let is_responsive = peer.is_some_and(|peer| {
            let is_recent = self.now < peer.heard_at + self.config.election_timeout;
            peer.is_active && (is_recent || self.is_quiesced || id == self.config.id)
        });
        assert_eq!(new.is_responsive(id), is_responsive, "{id}");
        if self.lead.is_some() || choice.is_multiple_of(8) {
            let step = [MemberChange::Remove(id), MemberChange::AddVoter(id)];
            self.check_quorum_query(new, step[usize::from(choice.is_multiple_of(2))]);
            check_compaction_index(new, choice % 5, choice % 31);
        }
    }

    fn check_quorum_query(&self, new: &Raft, step: MemberChange) {
        let change = MembershipChange::one(step);
        let Some(lead) = &self.lead else {
            return assert_eq!(new.keeps_quorum(&change, self.now), Err(self.not_leader()));
        };
        // A heartbeat that was sent at exactly this time does not count.
        let since = (lead.peers.get(&step.node())).map_or(Micros::ZERO, |it| it.acked.1);
        let has_answered = |id| {
            let peer = lead.peers.get(&id);
            peer.is_some_and(|it| id == self.config.id || it.acked.1 > since)
        };
        let expected = self
            .refuse_change(&change.encode())
            .map(|()| is_quorum(&new.membership().changed(&change).unwrap(), &has_answered));
        assert_eq!(new.keeps_quorum(&change, since), expected);
    }
}

/// Compaction keeps some bytes before the snapshot, and more for a member that is catching up.
fn check_compaction_index(new: &Raft, trailing_bytes: u64, max_bytes: u64) {
    let keeping = |limit| {
        let (mut index, mut bytes) = (new.snapshot().position.index, 0);
        while let Some(entry) = new.log().entry(index)
            && bytes + entry.payload_bytes() <= limit
        {
            (index, bytes) = (index - 1, bytes + entry.payload_bytes());
        }
        index
    };
    let (mut expected, oldest) = (keeping(trailing_bytes), keeping(max_bytes));
    for id in new.membership().members() {
        let needed = new.progress(id).and_then(|it| match it.state {
            ProgressState::Replicate => Some(it.match_index),
            ProgressState::Snapshot => Some(it.pending_snapshot),
            ProgressState::Probe => None,
        });
        expected = expected.min(needed.filter(|it| *it >= oldest).unwrap_or(expected));
    }
    assert_eq!(new.compaction_index(trailing_bytes, max_bytes), expected);
}

/// A restart from the disk, or from a journal that is rewritten after `index`, must find what the running node has.
pub(crate) fn check_restart(node: &Node, index: u64) {
    let Some(raft) = &node.raft else { return };
    let durable = |it: &Raft| {
        let end = it.log().position(it.last_index());
        (it.term(), it.vote(), end, it.snapshot().clone())
    };
    let restart = |disk| Raft::new(node.config.clone(), disk, Micros::ZERO).unwrap();
    let (rewritten, _) = Restored::replay(&raft.journal_after(index)).unwrap();
    assert_eq!(Record::HardState(rewritten.hard_state), raft.seal());
    let kept_after = index.clamp(raft.log().boundary().index, raft.snapshot().position.index);
    assert_eq!(rewritten.boundary.index, kept_after);
    let restarted = restart(rewritten);
    assert_eq!(durable(&restarted), durable(raft));
    assert_eq!(restarted.commit_index(), raft.commit_index());
    if node.writes.is_empty() {
        // A durable state machine continues from its applied index.
        let mut restarted = restart(Restored {
            applied_index: raft.applied_index(),
            ..node.disk.clone()
        });
        assert_eq!(durable(&restarted), durable(raft));
        let applied = |it: &Raft| (it.applied_index(), it.membership().clone(), it.standing());
        assert_eq!(applied(&restarted), applied(raft));
        let commit_index = node.disk.hard_state.commit_index.max(raft.applied_index());
        assert_eq!(restarted.commit_index(), commit_index);
        let effects = restarted.step(Micros::ZERO, Input::Tick).unwrap();
        if raft.standing() != Standing::Witness {
            let unapplied = raft.applied_index() + 1..commit_index + 1;
            assert_eq!(effects.committed, unapplied);
        }
    }
}
