//! Tracks which directions of which links are cut.
//!
//! Every message is checked twice, so the lookup must be fast. Links between nodes are stored in a bit matrix, which
//! takes one lookup to read and 16 bytes per node to clone. Links to clients are rarely cut, and are stored in a set.

use std::collections::BTreeSet;

use quorate_base::NodeId;

/// The set of cut links. Each direction of a link is cut separately.
#[derive(Clone, Debug)]
pub(super) struct Cuts {
    /// One row per sender. Bit `i` is set if the link to node `i + 1` is cut.
    rows: Vec<u128>,
    /// The cut links that have an end outside the fleet, such as a client.
    outside: BTreeSet<(NodeId, NodeId)>,
}

impl Cuts {
    /// Creates an empty set for the nodes `1..=fleet`. `fleet` must be at most 128.
    pub(super) fn none(fleet: u32) -> Self {
        Self {
            rows: vec![0; fleet as usize],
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

    /// Restores one direction of a link.
    pub(super) fn remove(&mut self, from: NodeId, to: NodeId) {
        match (self.position(from), self.position(to)) {
            (Some(from), Some(to)) => self.rows[from] &= !(1 << to),
            _ => {
                self.outside.remove(&(from, to));
            }
        }
    }

    /// Restores all links.
    pub(super) fn clear(&mut self) {
        self.rows.fill(0);
        self.outside.clear();
    }

    /// Cuts the links between nodes that share no group, and restores all other links between nodes. A node in several
    /// groups is a bridge. A node in no group belongs to the first.
    pub(super) fn partition(&mut self, groups: &[Vec<NodeId>]) {
        // Each set of nodes is a bit mask, like a row.
        let mask_of = |group: &Vec<NodeId>| {
            let positions = group.iter().filter_map(|&node| self.position(node));
            positions.fold(0_u128, |mask, position| mask | 1 << position)
        };
        let mut masks: Vec<u128> = groups.iter().map(mask_of).collect();
        let all = (0..self.rows.len()).fold(0_u128, |mask, position| mask | 1 << position);
        let listed = masks.iter().fold(0, |union, mask| union | mask);
        match masks.first_mut() {
            Some(first) => *first |= all & !listed,
            None => masks.push(all),
        }
        for (position, row) in self.rows.iter_mut().enumerate() {
            let own_groups = masks.iter().filter(|&&mask| has_bit(mask, position));
            let reachable = own_groups.fold(0, |union, mask| union | mask);
            *row = all & !reachable;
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
