//! The rules for what reaches the state machine: committed entries and snapshots (dissertation, sections 3.6.3 and
//! 5.1).

use quorate_raft::{Input, Snapshot, Standing};

use super::step::{Checked, Step};
use super::{Rule, Spec};

impl Spec {
    pub(super) fn check_committed_entries(&self, step: &Step<'_>) -> Checked {
        let (Some(write), commit) = (&step.effects.persist, step.before.commit) else {
            return Ok(());
        };
        if let Some(snapshot) = &write.snapshot {
            let is_later = snapshot.position.index > commit || self.memberships.is_empty();
            step.require(Rule::CommittedEntriesStay, is_later)?;
        }
        let from = write.truncate_from;
        from.map_or(Ok(()), |from| {
            step.require(Rule::CommittedEntriesStay, from > commit)
        })
    }

    pub(super) fn check_state_machine(&mut self, step: &Step<'_>) -> Checked {
        let (raft, write) = (step.raft, step.effects.persist.as_ref());
        if let Some(snapshot) = write.and_then(|write| write.snapshot.as_ref()) {
            self.handed = snapshot.position.index;
        }
        let reported = match *step.input {
            Input::Applied { index } => index,
            _ => step.before.applied,
        };
        let is_witness = || self.memberships.at(reported).standing(raft.id()) == Standing::Witness;
        let is_ready = |index| index <= raft.commit_index() && self.disk.holds(index);
        let range = &step.effects.committed;
        if !range.is_empty() {
            step.require(
                Rule::AppliesInOrder,
                range.start == self.handed + 1 && is_ready(range.end - 1),
            )?;
            step.require(Rule::WitnessHasNoState, !is_witness())?;
            self.handed = range.end - 1;
        }
        let applied = raft.applied_index();
        if applied > step.before.applied {
            let is_true = applied <= reported.min(self.handed)
                || self.disk.has_snapshot_of(applied)
                || is_witness() && is_ready(applied);
            step.require(Rule::AppliedIsTrue, is_true)?;
            self.handed = self.handed.max(applied);
        }
        self.check_reported_memberships(step)?;
        self.check_compaction(step)
    }

    /// Checks a snapshot that the node has taken, or that it sends.
    pub(super) fn check_snapshot(&self, step: &Step<'_>, snapshot: &Snapshot) -> Checked {
        let index = snapshot.position.index;
        let is_true = index <= self.view.applied
            && self.disk.position(index) == Some(snapshot.position)
            && snapshot.membership == *self.memberships.at(index);
        step.require(Rule::SnapshotMatchesLog, is_true)
    }

    fn check_compaction(&mut self, step: &Step<'_>) -> Checked {
        let (snapshot, boundary) = (step.raft.snapshot(), step.raft.log().boundary());
        match *step.input {
            Input::SnapshotTaken { index } => {
                step.require(Rule::SnapshotMatchesLog, snapshot.position.index == index)?;
                self.check_snapshot(step, snapshot)?;
                self.memberships.compact(index);
            }
            Input::Compact { .. } => {
                let is_covered = boundary.index <= snapshot.position.index
                    && self.disk.position(boundary.index) == Some(boundary);
                step.require(Rule::SnapshotMatchesLog, is_covered)?;
                self.disk.compact(boundary);
            }
            _ => {}
        }
        Ok(())
    }
}
