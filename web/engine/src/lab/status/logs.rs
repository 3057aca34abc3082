//! The headline about the visitor's write: what has become of it, and why.

use quorate_base::NodeId;
use quorate_sim::Snapshot;
use quorate_sim::writes::{Write, letter};

use crate::shared::format::names;

/// Whether the write is neither committed nor lost.
pub(super) fn is_pending(write: &Write) -> bool {
    let is_lost = write.is_superseded || write.holders.is_empty();
    !write.is_committed && !is_lost
}

/// Says what has become of a write and why, on a line each.
pub(super) fn headline(write: &Write, snapshot: &Snapshot) -> String {
    let Write {
        value,
        index,
        leader,
        holders,
        ..
    } = write;
    let voters = &snapshot.log.voters;
    let copies = holders.iter().filter(|node| voters.contains(node)).count();
    let (all, needed) = (voters.len(), voters.len() / 2 + 1);
    // A write is inherited once its leader or its term has been replaced. A majority of copies is then not enough to
    // commit it: see figure 8 of the Raft paper.
    let author = snapshot.nodes.iter().find(|node| node.id == *leader);
    let term = author.and_then(|node| Some(node.raft.as_ref()?.term));
    let is_inherited = snapshot.leader != Some(*leader) || term != Some(write.term);
    let leader_without_write = snapshot
        .leader
        .filter(|current| is_inherited && !holders.contains(current));
    let (what, why) = if write.is_committed && is_inherited {
        let why = "A leader's own entry reached a majority, and committed it too";
        ("is committed", why.into())
    } else if write.is_committed {
        (
            "is committed",
            format!("A majority has entry {index}, so every future leader will too"),
        )
    } else if holders.is_empty() {
        (
            "is lost",
            "It was never committed, and no log has it any more".into(),
        )
    } else if write.is_superseded {
        (
            "is lost",
            format!(
                "A new leader was elected without it. Only {} had it",
                names(holders)
            ),
        )
    } else if let Some(successor) = leader_without_write {
        (
            "is not committed",
            format!(
                "{successor} leads without {}, and will overwrite it",
                letter(*value)
            ),
        )
    } else if copies < needed && !reaches_majority(snapshot, *leader, needed) {
        (
            "cannot commit",
            format!("It is on {copies} of {all} nodes, and {leader} reaches no majority"),
        )
    } else if is_inherited {
        let why = "A new leader must first commit an entry of its own";
        ("is not committed yet", why.into())
    } else if copies < needed {
        (
            "is not committed yet",
            format!("Entry {index} is on {copies} of {all} nodes, and needs {needed}"),
        )
    } else {
        (
            "is not committed yet",
            format!("{copies} of {all} nodes have it. The leader awaits their replies"),
        )
    };
    format!("Your write {} {what}.\n{why}.", letter(*value))
}

/// Whether `leader` is running, and at least `needed` nodes are running on its side of any partition.
fn reaches_majority(snapshot: &Snapshot, leader: NodeId, needed: usize) -> bool {
    let side = snapshot
        .sides
        .iter()
        .find(|side| side.contains(&leader))
        .unwrap_or(&snapshot.log.voters);
    let running = snapshot.log.rows.iter().filter(|row| row.role.is_some());
    let reached: Vec<_> = running
        .map(|row| row.node)
        .filter(|node| side.contains(node))
        .collect();
    reached.contains(&leader) && reached.len() >= needed
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::protocol::RunSource;
    use crate::lab::visits::Visit;
    use crate::shared::subject::Subject;

    #[test]
    fn a_write_that_the_new_leader_lacks_is_going_to_be_overwritten() {
        let mut visit = Visit::of(Subject::Elections);
        visit.open(RunSource::Chapter(("elections", 6)));
        let snapshot = visit.engine.picture().snapshot;
        let write = visit.engine.driver.lab().world().latest_write().unwrap();
        assert_eq!(
            headline(write, &snapshot).lines().nth(1),
            Some("n3 leads without B, and will overwrite it.")
        );
    }
}
