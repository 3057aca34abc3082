//! Tracks which directions of which links are cut.
//!
//! Every message is checked twice, so the lookup must be fast. Links between nodes are stored in a bit matrix, which
//! takes one lookup to read and 16 bytes per node to clone. Links to clients are rarely cut, and are stored in a set.
//!
//! A cut is *aimed* at a node if that node is alone on its side. It ends when that node is scaled in. Any other cut
//! also applies to the next worker of the same name.

use std::collections::BTreeSet;

use quorate_base::NodeId;

/// The set of cut links. Each direction of a link is cut separately.
#[derive(Clone, Debug)]
pub(super) struct Cuts {
    /// One row per sender. Bit `i` is set if the link to node `i + 1` is cut.
    rows: Vec<u128>,
    /// Why the links of each node are cut. A cut of a single link has no entry, because it ends with either node.
    reasons: Vec<Reasons>,
    /// The cut links that have an end outside the fleet, such as a client.
    outside: BTreeSet<(NodeId, NodeId)>,
}

/// Two sets of the nodes from which one node is cut, in either direction.
#[derive(Clone, Copy, Debug, Default)]
struct Reasons {
    /// Those from which it is cut by a cut that is aimed at it.
    aimed: u128,
    /// Those from which its whole side is cut.
    standing: u128,
}

impl Cuts {
    /// Creates an empty set for the nodes `1..=fleet`. `fleet` must be at most 128.
    pub(super) fn none(fleet: u32) -> Self {
        Self {
            rows: vec![0; fleet as usize],
            reasons: vec![Reasons::default(); fleet as usize],
            outside: BTreeSet::new(),
        }
    }

    /// Returns whether the link from `from` to `to` is cut. O(1) within the fleet.
    pub(super) fn contains(&self, from: NodeId, to: NodeId) -> bool {
        match (self.position(from), self.position(to)) {
            (Some(from), Some(to)) => has_bit(self.rows[from], to),
            _ => !self.outside.is_empty() && self.outside.contains(&(from, to)),
        }
    }

    /// Cuts one direction of a link.
    pub(super) fn insert(&mut self, from: NodeId, to: NodeId) {
        match (self.position(from), self.position(to)) {
            (Some(from), Some(to)) => self.rows[from] |= 1 << to,
            _ => {
                self.outside.insert((from, to));
            }
        }
    }

    /// Cuts the direction from each of `from` to each of `to`.
    pub(super) fn insert_between(&mut self, from: &[NodeId], to: &[NodeId]) {
        for &sender in from {
            for &receiver in to.iter().filter(|&&receiver| receiver != sender) {
                self.insert(sender, receiver);
            }
        }
        for (own, other) in [(from, to), (to, from)] {
            let others = self.mask_of(other);
            let positions: Vec<usize> = own.iter().filter_map(|&id| self.position(id)).collect();
            for position in positions {
                let reasons = &mut self.reasons[position];
                match (own, other) {
                    (_, [_]) => {}
                    ([_], _) => reasons.aimed |= others,
                    _ => reasons.standing |= others,
                }
            }
        }
    }

    /// Restores the links of a stopped worker, except those that are cut because of its side or of their other end.
    pub(super) fn end_those_aimed_at(&mut self, worker: NodeId) {
        let Some(own) = self.position(worker) else {
            return;
        };
        self.reasons[own].aimed = 0;
        for other in 0..self.rows.len() {
            let is_kept = has_bit(self.reasons[own].standing, other)
                || has_bit(self.reasons[other].aimed, own);
            if !is_kept {
                self.remove(worker, id(other));
                self.remove(id(other), worker);
            }
        }
        self.outside
            .retain(|&(from, to)| from != worker && to != worker);
    }

    /// Restores one direction of a link.
    pub(super) fn remove(&mut self, from: NodeId, to: NodeId) {
        match (self.position(from), self.position(to)) {
            (Some(from), Some(to)) => {
                self.rows[from] &= !(1 << to);
                self.reasons[from].aimed &= !(1 << to);
                self.reasons[from].standing &= !(1 << to);
            }
            _ => {
                self.outside.remove(&(from, to));
            }
        }
    }

    /// Restores all links.
    pub(super) fn clear(&mut self) {
        self.rows.fill(0);
        self.reasons.fill(Reasons::default());
        self.outside.clear();
    }

    /// Cuts the links between nodes that share no group, and restores all other links between nodes. A node in several
    /// groups is a bridge. A node in no group belongs to the first.
    pub(super) fn partition(&mut self, groups: &[Vec<NodeId>]) {
        let mut masks: Vec<u128> = groups.iter().map(|group| self.mask_of(group)).collect();
        let all = (0..self.rows.len()).fold(0_u128, |mask, position| mask | 1 << position);
        let listed = masks.iter().fold(0, |union, mask| union | mask);
        match masks.first_mut() {
            Some(first) => *first |= all & !listed,
            None => masks.push(all),
        }
        // The successor of a node that is alone joins the first group with several nodes, or else the first group.
        let home = masks.iter().find(|mask| mask.count_ones() > 1);
        let home = *home.unwrap_or(&masks[0]);
        let alone = masks.iter().filter(|mask| mask.is_power_of_two());
        let alone = alone.fold(0, |union, mask| union | mask) & !home;
        for (position, row) in self.rows.iter_mut().enumerate() {
            let own_groups = masks.iter().filter(|&&mask| has_bit(mask, position));
            let reachable = own_groups.fold(0, |union, mask| union | mask);
            *row = all & !reachable;
            let (aimed, cut_from_side) = if has_bit(alone, position) {
                (*row, all & !home)
            } else {
                (0, *row)
            };
            let standing = cut_from_side & !alone;
            self.reasons[position] = Reasons { aimed, standing };
        }
    }

    /// Iterates over the cut links as `(from, to)`, those within the fleet first.
    pub(super) fn iter(&self) -> impl Iterator<Item = (NodeId, NodeId)> + '_ {
        let within = self.rows.iter().enumerate().flat_map(|(from, &row)| {
            let cut = (0..self.rows.len()).filter(move |to| has_bit(row, *to));
            cut.map(move |to| (id(from), id(to)))
        });
        within.chain(self.outside.iter().copied())
    }

    /// Returns a set of nodes as a bit mask, like a row.
    fn mask_of(&self, nodes: &[NodeId]) -> u128 {
        let positions = nodes.iter().filter_map(|&node| self.position(node));
        positions.fold(0, |mask, position| mask | 1 << position)
    }

    /// Returns the row and bit number of a node, or `None` if it is outside the fleet.
    fn position(&self, node: NodeId) -> Option<usize> {
        let position = usize::try_from(node.0.wrapping_sub(1)).ok()?;
        (position < self.rows.len()).then_some(position)
    }
}

/// Returns whether a bit of a row is set. This runs for every message, so it avoids shifting a `u128` by a variable
/// amount, for which WebAssembly has no instruction.
fn has_bit(row: u128, position: usize) -> bool {
    const HALF: usize = u64::BITS as usize;
    let shifted = if position < HALF { row } else { row >> HALF };
    #[expect(clippy::cast_possible_truncation, reason = "the low half is meant")]
    let half = shifted as u64;
    half >> (position % HALF) & 1 == 1
}

fn id(position: usize) -> NodeId {
    NodeId(position as u64 + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn n(id: u64) -> NodeId {
        NodeId(id)
    }

    fn groups(groups: &[&[u64]]) -> Vec<Vec<NodeId>> {
        let group = |ids: &&[u64]| ids.iter().copied().map(NodeId).collect();
        groups.iter().map(group).collect()
    }

    #[test]
    fn a_cut_has_a_direction_and_touches_no_other_way() {
        let mut cuts = Cuts::none(100);
        cuts.insert(n(1), n(100));
        cuts.insert(n(1001), n(2));
        assert!(cuts.contains(n(1), n(100)) && !cuts.contains(n(100), n(1)));
        assert!(cuts.contains(n(1001), n(2)) && !cuts.contains(n(2), n(1001)));
        assert_eq!(
            cuts.iter().collect::<Vec<_>>(),
            [(n(1), n(100)), (n(1001), n(2))]
        );
        cuts.remove(n(1), n(100));
        assert_eq!(cuts.iter().count(), 1);
        cuts.clear();
        assert_eq!(cuts.iter().count(), 0);
    }

    /// The nodes that node 6 cannot reach, or that cannot reach it, once it has been replaced.
    fn cut_from_successor(prepare: impl Fn(&mut Cuts)) -> Vec<u64> {
        let mut cuts = Cuts::none(6);
        prepare(&mut cuts);
        cuts.end_those_aimed_at(n(6));
        let is_cut = |id: &u64| cuts.contains(n(6), n(*id)) || cuts.contains(n(*id), n(6));
        (1..=5).chain([1001]).filter(is_cut).collect()
    }

    #[test]
    fn a_successor_inherits_only_the_cuts_that_were_not_aimed_at_its_predecessor() {
        let partitions: [(&[&[u64]], &[u64]); 6] = [
            (&[&[], &[6]], &[]),
            (&[&[6], &[1, 2, 3, 4, 5]], &[]),
            (&[&[], &[3], &[6]], &[3]),
            (&[&[1, 2, 3], &[4, 5], &[6]], &[4, 5]),
            (&[&[1, 2, 3], &[4, 5, 6]], &[1, 2, 3]),
            (&[&[1], &[2], &[3], &[4], &[5], &[6]], &[2, 3, 4, 5]),
        ];
        for (sides, expected) in partitions {
            let found = cut_from_successor(|cuts| cuts.partition(&groups(sides)));
            assert_eq!(found, expected, "{sides:?}");
        }
        let all = [1, 2, 3, 4, 5, 6];
        let directions: [([&[u64]; 2], &[u64]); 6] = [
            ([&[6], &all], &[]),
            ([&all, &[6]], &[]),
            ([&[3], &[6]], &[]),
            ([&[1001], &[6]], &[]),
            ([&[3], &all], &[3]),
            ([&[1, 2], &[5, 6]], &[1, 2]),
        ];
        for (ends, expected) in directions {
            let sides = groups(&ends);
            let found = cut_from_successor(|cuts| cuts.insert_between(&sides[0], &sides[1]));
            assert_eq!(found, expected, "{ends:?}");
        }
        let both_replaced = cut_from_successor(|cuts| {
            cuts.partition(&groups(&[&[], &[5], &[6]]));
            cuts.end_those_aimed_at(n(5));
            assert!(cuts.contains(n(5), n(6)) && !cuts.contains(n(5), n(1)));
        });
        assert_eq!(both_replaced, [0; 0]);
    }

    #[test]
    fn a_bridge_reaches_both_sides_and_the_sides_not_each_other() {
        let mut cuts = Cuts::none(5);
        cuts.partition(&groups(&[&[1, 2, 3], &[3, 4, 5]]));
        let cut: Vec<_> = cuts.iter().map(|(from, to)| (from.0, to.0)).collect();
        let apart = [1, 2].into_iter().flat_map(|a| [(a, 4), (a, 5)]);
        let mut expected: Vec<_> = apart.flat_map(|(a, b)| [(a, b), (b, a)]).collect();
        expected.sort_unstable();
        assert_eq!(cut, expected);
    }

    #[test]
    fn who_is_in_no_group_is_in_the_first_and_clients_reach_everybody() {
        let mut cuts = Cuts::none(4);
        cuts.partition(&groups(&[&[1], &[3]]));
        for (a, b) in [(1, 2), (2, 4), (1, 4), (1001, 3), (3, 1001)] {
            assert!(!cuts.contains(n(a), n(b)), "{a} to {b}");
        }
        for (a, b) in [(1, 3), (3, 2), (4, 3)] {
            assert!(cuts.contains(n(a), n(b)), "{a} to {b}");
        }
        cuts.partition(&[]);
        assert_eq!(cuts.iter().count(), 0, "no group is no partition");
    }
}
