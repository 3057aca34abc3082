//! What a node tells its host about the group, and what a restart would find.

use quorate_base::Micros;
use quorate_raft::{Input, ProgressState, Raft, Record, Restored, Standing};
use quorate_testkit::Node;

/// Checks what a node reports after a step. `choice` varies the limits that it is asked about.
pub(super) fn check(old: &Raft, new: &Raft, choice: u64) {
    let reported = new.effects().role.map(|it| (it.from, it.to, it.term));
    let has_changed = old.role() != new.role();
    assert_eq!(
        reported,
        has_changed.then(|| (old.role(), new.role(), new.term()))
    );
    assert_eq!(new.standing(), new.membership().standing(new.id()));
    if choice.is_multiple_of(4) {
        check_compaction_index(new, choice % 5, choice % 31);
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
