//! Positions of characters: paths in a tree whose in-order traversal is the text.
//!
//! Each step of a path is a *lane* and a *rank*. The lane is the number of the writer that made the step, and the
//! rank is that writer's counter at the time. Both are negative for a step to the left. Siblings sort by lane and then
//! by rank, with their parent in lane zero.
//!
//! A position compares with any other by itself, so no tombstone has to stay behind for its neighbours. A path can be
//! as long as the text's history, so nothing here recurses.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::fmt;

/// Lanes, ranks and the counters of characters stay below this, so that their differences cannot overflow.
pub(crate) const LIMIT: u64 = 1 << 59;

/// So many steps up a path are faster one by one than with jumps.
const NEAR: usize = 16;

/// The siblings in one lane. Positions share their groups, and a group is freed with its last descendant.
pub(crate) struct Group {
    /// The group of the parent; `None` at the top level.
    pub(super) parent: Option<Arc<Group>>,
    /// An ancestor whose depth depends only on this group's. Jumps and parents reach any ancestor in O(log depth)
    /// steps (Myers, *An applicative random-access stack*, 1983).
    jump: Option<Arc<Group>>,
    /// The rank of the parent; zero at the top level.
    pub(super) anchor: i64,
    pub(super) lane: i64,
    /// The number of steps to a member.
    pub(super) depth: usize,
    /// The hash of the path.
    pub(super) hash: u64,
}

/// The position of a character.
#[derive(Clone, Debug)]
pub struct Position {
    pub(super) group: Arc<Group>,
    pub(super) rank: i64,
}

/// A borrowed position.
#[derive(Clone, Copy, Debug)]
pub struct At<'a> {
    pub(super) group: &'a Arc<Group>,
    pub(super) rank: i64,
}

/// A path as seen from one of its groups, or from above the top level.
#[derive(Clone, Copy, Default)]
pub(super) struct Branch<'a> {
    pub(super) group: Option<&'a Arc<Group>>,
    /// The member that the path leads through.
    pub(super) rank: i64,
    /// The lane of the next step; zero if the path ends here.
    pub(super) lane: i64,
}

impl Group {
    pub(super) fn new(parent: Option<Arc<Self>>, anchor: i64, lane: i64) -> Arc<Self> {
        let (depth, hash) = match &parent {
            Some(parent) => (parent.depth, parent.hash),
            None => (0, 0),
        };
        let jump = parent.as_ref().map(|parent| {
            // Two jumps of equal length are joined into one.
            let joined = parent.jump.as_ref().and_then(|first| {
                let second = first.jump.as_ref()?;
                (depth - first.depth == first.depth - second.depth).then_some(second)
            });
            Arc::clone(joined.unwrap_or(parent))
        });
        Arc::new(Self {
            parent,
            jump,
            anchor,
            lane,
            depth: depth + 1,
            hash: mix(mix(hash ^ anchor.cast_unsigned()) ^ lane.cast_unsigned()),
        })
    }

    /// The groups on the path to this one that are deeper than `depth`, from the deepest.
    pub(super) fn below(&self, depth: usize) -> Vec<&Self> {
        let mut groups = Vec::with_capacity(self.depth.saturating_sub(depth));
        let mut next = Some(self);
        while let Some(group) = next.filter(|group| group.depth > depth) {
            groups.push(group);
            next = group.parent.as_deref();
        }
        groups
    }

    /// An equal group that uses `ancestor` in place of its own copy of that group.
    pub(super) fn sharing(&self, ancestor: &Arc<Self>) -> Arc<Self> {
        let mut shared = Arc::clone(ancestor);
        let mut rest = self.below(ancestor.depth);
        while let Some(group) = rest.pop() {
            shared = Self::new(Some(shared), group.anchor, group.lane);
        }
        shared
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        // The parent keeps the target of the jump alive, so releasing the jump first frees nothing.
        self.jump = None;
        let mut next = self.parent.take();
        while let Some(mut group) = next.and_then(Arc::into_inner) {
            group.jump = None;
            next = group.parent.take();
        }
    }
}

impl fmt::Debug for Group {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Group({:x}, depth {})", self.hash, self.depth)
    }
}

impl Position {
    pub fn at(&self) -> At<'_> {
        At {
            group: &self.group,
            rank: self.rank,
        }
    }
}

impl From<At<'_>> for Position {
    fn from(At { group, rank }: At<'_>) -> Self {
        let group = Arc::clone(group);
        Self { group, rank }
    }
}

impl<'a> At<'a> {
    pub(super) fn branch(self) -> Branch<'a> {
        Branch {
            group: Some(self.group),
            rank: self.rank,
            lane: 0,
        }
    }

    /// Both paths as seen from the deepest group that they have in common.
    ///
    /// O(log depth), plus a step for each common group of which they have separate copies.
    pub(super) fn fork(self, other: Self) -> (Branch<'a>, Branch<'a>) {
        let mut own = self.branch();
        let mut theirs = other.branch();
        own.ascend_to(other.group.depth);
        theirs.ascend_to(self.group.depth);
        if own.depth() > NEAR {
            own.skip_differences(&mut theirs);
        }
        let mut fork = (own, theirs);
        // Equal groups from different messages are separate copies, so different addresses do not prove that the paths
        // differ. The walk continues up to a group that both really share. The highest difference on the way is the
        // fork.
        while !own.is_in_same_copy(theirs) {
            own.ascend();
            theirs.ascend();
            if own.rank != theirs.rank || own.lane != theirs.lane {
                fork = (own, theirs);
            }
        }
        fork
    }

    pub fn compare(self, other: Self) -> Ordering {
        let (own, theirs) = self.fork(other);
        own.compare(theirs)
    }
}

impl<'a> Branch<'a> {
    pub(super) fn depth(self) -> usize {
        self.group.map_or(0, |group| group.depth)
    }

    /// Moves to the parent's group.
    pub(super) fn ascend(&mut self) {
        if let Some(group) = self.group {
            self.group = group.parent.as_ref();
            self.rank = group.anchor;
            self.lane = group.lane;
        }
    }

    /// Moves up until the group is no deeper than `depth`.
    #[inline]
    pub(super) fn ascend_to(&mut self, depth: usize) {
        if self.depth() > depth + NEAR {
            self.jump_towards(depth);
        }
        for _ in depth..self.depth() {
            self.ascend();
        }
    }

    /// Moves to the group just below `depth`. The rank and the lane are invalid until the next ascent.
    #[inline(never)]
    fn jump_towards(&mut self, depth: usize) {
        while let Some(group) = self.group.filter(|group| group.depth > depth + 1) {
            let jump = group.jump.as_ref().filter(|jump| jump.depth > depth);
            self.group = jump.or(group.parent.as_ref());
        }
    }

    /// Moves two branches of one depth up for as long as their groups have different hashes. Their fork lies above, so
    /// they ascend again, which sets the rank and the lane.
    #[inline(never)]
    fn skip_differences(&mut self, other: &mut Self) {
        let differ = |one: &'a Option<Arc<Group>>, other: &'a Option<Arc<Group>>| {
            let both = one.as_ref().zip(other.as_ref());
            both.filter(|(one, other)| one.hash != other.hash)
        };
        while let (Some(own), Some(theirs)) = (self.group, other.group)
            && let Some(above) =
                differ(&own.jump, &theirs.jump).or(differ(&own.parent, &theirs.parent))
        {
            self.group = Some(above.0);
            other.group = Some(above.1);
        }
    }

    /// The order of two branches from equal groups.
    pub(super) fn compare(self, other: Self) -> Ordering {
        self.rank.cmp(&other.rank).then(self.lane.cmp(&other.lane))
    }

    pub(super) fn is_in_same_copy(self, other: Self) -> bool {
        match (self.group, other.group) {
            (Some(own), Some(theirs)) => Arc::ptr_eq(own, theirs),
            (own, theirs) => own.is_none() && theirs.is_none(),
        }
    }
}

/// Scrambles a number. Replicas compare hashes that are made with it, so it is part of the protocol.
#[inline]
pub(super) fn mix(number: u64) -> u64 {
    let product = number.wrapping_mul(0xd6e8_feb8_6659_fd93);
    product ^ product >> 29
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::Random;

    /// The lane and the rank of each step, from the top. Paths compare as these lists do, with a final zero.
    fn steps(at: At<'_>) -> Vec<i64> {
        let (mut branch, mut steps) = (at.branch(), Vec::from([0]));
        while let Some(group) = branch.group {
            steps.extend([branch.rank, group.lane]);
            branch.ascend();
        }
        steps.reverse();
        steps
    }

    #[test]
    fn deep_positions_compare_like_their_steps_in_any_copy() {
        let mut random = Random::new(1);
        let mut groups = Vec::from([Group::new(None, 0, 1)]);
        for _ in 0..1_000 {
            // Mostly a chain, with branches. Two equal children are separate copies of one group.
            let parent = &groups[groups.len() - 1 - random.index(groups.len().min(4))];
            let lane = [-1, 1][random.index(2)];
            groups.push(Group::new(Some(Arc::clone(parent)), parent.lane, lane));
        }
        for index in 0..200 {
            let root = Group::new(None, 0, 1);
            groups.push(groups[5 * index].sharing(&root));
        }
        for _ in 0..5_000 {
            let [one, other] = [(); 2].map(|()| {
                let group = &groups[random.index(groups.len())];
                At {
                    group,
                    rank: group.lane,
                }
            });
            assert_eq!(one.compare(other), steps(one).cmp(&steps(other)));
        }
    }

    /// A position with groups of its own, from the lane and the rank of each step.
    pub(crate) fn position(steps: &[(i64, i64)]) -> Position {
        let (mut parent, mut anchor) = (None, 0);
        for &(lane, rank) in steps {
            (parent, anchor) = (Some(Group::new(parent, anchor, lane)), rank);
        }
        Position {
            group: parent.unwrap(),
            rank: anchor,
        }
    }

    /// The inverse of [`position`].
    pub(crate) fn path(at: At<'_>) -> Vec<(i64, i64)> {
        let steps = steps(at);
        steps
            .as_chunks::<2>()
            .0
            .iter()
            .map(|step| (step[0], step[1]))
            .collect()
    }

    /// A path in which each step has its depth as its rank.
    pub(crate) fn chain(depth: usize) -> Vec<(i64, i64)> {
        (1..).take(depth).map(|rank| (1, rank)).collect()
    }

    #[test]
    fn an_ascent_of_any_length_ends_at_the_step_of_that_depth() {
        let steps = chain(3 * NEAR);
        for from in 1..=steps.len() {
            let start = position(&steps[..from]);
            for to in 1..from {
                let (mut exact, mut jumped) = (start.at().branch(), start.at().branch());
                exact.ascend_to(to);
                assert_eq!(
                    (exact.depth(), (exact.lane, exact.rank)),
                    (to, steps[to - 1])
                );
                jumped.jump_towards(to);
                assert_eq!(jumped.depth(), to + 1);
            }
        }
    }

    #[test]
    fn paths_fork_below_their_last_common_step_at_any_depth() {
        for depth in [2, NEAR - 1, NEAR, NEAR + 1, 4 * NEAR] {
            for common in 1..depth {
                let mut steps = chain(depth);
                let one = position(&steps);
                steps[common].0 = 2;
                let other = position(&steps);
                let (own, theirs) = one.at().fork(other.at());
                assert_eq!((own.depth(), own.lane, theirs.lane), (common, 1, 2));

                let (mut own, mut theirs) = (one.at().branch(), other.at().branch());
                own.skip_differences(&mut theirs);
                assert_eq!([own.depth(), theirs.depth()], [common + 1; 2]);
            }
        }
    }

    #[test]
    fn a_group_prints_its_hash_and_depth_without_its_ancestors() {
        let group = position(&chain(3)).group;
        let expected = alloc::format!("Group({:x}, depth 3)", group.hash);
        assert_eq!(alloc::format!("{group:?}"), expected);
    }
}
