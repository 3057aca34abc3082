//! Chooses the two sides of a network partition.
//!
//! The Partition button has no dialog. It picks the most instructive split: the given node ends up on the side without
//! a quorum, and that side is as large as possible.

use quorate_base::NodeId;
use quorate_sim::Snapshot;

/// Returns the two sides of a partition that puts `node` into the largest possible minority of voters. The side that
/// keeps its quorum comes first.
///
/// Crashed voters join the minority first, so that the majority can still elect a leader. Next are the voters that
/// follow `node` on the ring, so that each side is drawn as one arc. Workers and learners stay with the majority,
/// except `node` itself.
pub fn around(snapshot: &Snapshot, node: NodeId) -> Vec<Vec<NodeId>> {
    let voters = &snapshot.log.voters;
    let minority_size = voters.len().saturating_sub(1) / 2;
    let is_down = |voter: &NodeId| {
        snapshot
            .log
            .rows
            .iter()
            .any(|row| row.node == *voter && row.role.is_none())
    };
    let minority: Vec<_> = match voters.iter().position(|voter| *voter == node) {
        Some(start) => {
            let mut ring: Vec<_> = voters
                .iter()
                .cycle()
                .skip(start)
                .take(voters.len())
                .copied()
                .collect();
            // `node` stays first. The sort is stable, so the running voters keep their order on the ring.
            ring[1..].sort_by_key(|voter| !is_down(voter));
            ring.truncate(minority_size.max(1));
            ring
        }
        None => vec![node],
    };
    let majority: Vec<_> = snapshot
        .nodes
        .iter()
        .map(|view| view.id)
        .filter(|id| !minority.contains(id))
        .collect();
    vec![majority, minority]
}

#[cfg(test)]
mod tests {
    use quorate_base::Micros;
    use quorate_sim::{Action, Focus, Lab, presets};

    use super::*;

    fn sides(preset: &str, node: u64) -> Vec<Vec<u64>> {
        let scenario = presets::find(preset)
            .expect("a preset of this name")
            .scenario;
        let lab = Lab::new(scenario, None).expect("presets are valid");
        let sides = around(&lab.snapshot(&Focus::default()), NodeId(node));
        sides
            .iter()
            .map(|side| side.iter().map(|id| id.0).collect())
            .collect()
    }

    #[test]
    fn the_node_loses_its_quorum_in_company() {
        assert_eq!(sides("leader-cut-off", 1), [vec![3, 4, 5], vec![1, 2]]);
        assert_eq!(sides("leader-cut-off", 5), [vec![2, 3, 4], vec![5, 1]]);
        assert_eq!(sides("three-carts", 2), [vec![1, 3], vec![2]]);
    }

    #[test]
    fn a_group_that_has_grown_is_cut_by_its_voters_and_keeps_them_without_a_leader() {
        let mut lab = Lab::new(presets::find("flash-crowd").unwrap().scenario, None).unwrap();
        lab.advance(Micros::from_secs(150), u64::MAX);
        let before = lab.snapshot(&Focus::default());
        assert_eq!((before.log.voters.len(), before.log.learners.len()), (7, 1));
        let leader = before.leader.unwrap();
        let groups = around(&before, leader);
        lab.act(Action::Partition { groups }).unwrap();
        let sides = lab.snapshot(&Focus::default()).sides;
        assert_eq!(sides.iter().map(Vec::len).collect::<Vec<_>>(), [4, 3]);
        assert!(sides[1].contains(&leader));
        lab.act(Action::Crash { node: leader }).unwrap();
        assert_eq!(
            lab.snapshot(&Focus::default()).log.voters,
            before.log.voters
        );
    }

    #[test]
    fn a_worker_is_cut_off_alone() {
        assert_eq!(sides("three-carts", 7), [vec![1, 2, 3], vec![7]]);
    }
}
