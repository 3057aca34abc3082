//! Indices that only grow, in the order in which they must stand.

use quorate_base::NodeId;
use quorate_raft::{Effects, Progress, Raft, Role, Standing};

use super::{Finding, Host, Ledger};
use crate::Invariant;

impl Host {
    /// Terms and indices of a step against those before it.
    #[inline]
    pub(super) fn check_monotony(&self, ledger: &mut Ledger, raft: &Raft) {
        let (term, commit_index, applied_index) =
            (self.term, self.commit_index, self.applied_index);
        let fell = raft.term() < term
            || raft.commit_index() < commit_index
            || raft.applied_index() < applied_index;
        let broken = fell.then(|| {
            let words = format!(
                "{} went back from term {term}, commit {commit_index} and applied {applied_index} \
                 to {}, {} and {}",
                raft.id(),
                raft.term(),
                raft.commit_index(),
                raft.applied_index()
            );
            Finding::of(raft.id(), words)
        });
        ledger.check(Invariant::Monotonicity, broken);
    }

    /// Whether a step has changed more than timers.
    #[inline]
    pub(super) fn is_changed_by(&self, raft: &Raft, effects: &Effects) -> bool {
        let before = (self.term, self.commit_index, self.applied_index, self.role);
        let after = (
            raft.term(),
            raft.commit_index(),
            raft.applied_index(),
            raft.role(),
        );
        effects.persist.is_some() || effects.role.is_some() || before != after
    }

    /// What is applied takes effect; whether a change of membership is among it.
    pub(super) fn take_effect(&mut self, raft: &Raft) -> bool {
        let index = raft.applied_index();
        self.applied_index = index;
        let was_witness = self.is_witness;
        self.is_witness = raft.standing() == Standing::Witness;
        if was_witness || self.is_witness {
            // It has no state machine, also in the step that applies its removal.
            self.executed_index = index;
        }
        let before = self.changes.len();
        while self.changes.front().is_some_and(|change| *change <= index) {
            self.changes.pop_front();
        }
        self.changes.len() < before
    }

    /// The indices of a node among each other.
    #[inline]
    pub(super) fn check_order(&self, ledger: &mut Ledger, raft: &Raft) {
        let (boundary, snapshot) = (raft.log().boundary().index, raft.snapshot().position.index);
        let (applied, commit, last) =
            (raft.applied_index(), raft.commit_index(), raft.last_index());
        let is_ordered = boundary <= snapshot
            && (snapshot <= applied || self.is_installing())
            && applied <= commit
            && commit <= last
            && last == self.log.last_index();
        let broken = (!is_ordered).then(|| {
            let (id, seen) = (raft.id(), self.log.last_index());
            let words = format!(
                "{id} has inconsistent indexes: boundary {boundary}, snapshot {snapshot}, applied \
                 {applied}, commit {commit}, last {last}, last written {seen}"
            );
            Finding::of(id, words)
        });
        ledger.check(Invariant::StateOrdering, broken);
        if raft.role() == Role::Leader
            && let Some(progress) = raft.progress(raft.id())
        {
            self.check_progress(ledger, raft, raft.id(), progress);
        }
    }

    /// What this node, which leads, believes of a member. Asked of itself after every step, and of others
    /// when the leader acts on it, which is when it sends: all of them every time would cost a leader of a
    /// hundred nodes ten thousand look-ups a step.
    #[inline]
    pub(super) fn check_progress(
        &self,
        ledger: &mut Ledger,
        raft: &Raft,
        member: NodeId,
        progress: &Progress,
    ) {
        let (id, durable) = (raft.id(), self.durable.log.last_index());
        let (matched, next) = (progress.match_index, progress.next_index);
        let is_possible =
            matched < next && next <= raft.last_index() + 1 && (member != id || matched <= durable);
        let broken = (!is_possible).then(|| {
            let words = format!(
                "{id} has match index {matched} and next index {next} for {member}, but its own \
                 log ends at {} ({durable} on disk)",
                raft.last_index()
            );
            Finding::about([id, member], words)
        });
        ledger.check(Invariant::StateOrdering, broken);
    }
}
