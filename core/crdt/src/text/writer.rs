//! Choosing positions for new characters.
//!
//! A new character hangs under one of its two neighbours, as in Weidner and Kleppmann's Fugue, so a passage forms one
//! subtree and concurrent passages cannot interleave. To keep paths short, it joins a group of its own writer on that
//! neighbour's path wherever this gives the same order.
//!
//! The writer of a group may still be typing at its end, or correcting its last letters. Other writers therefore
//! append under a *distant* rank of that group, which has no character and leaves room for that.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::position::{At, Group, LIMIT, Position};
use super::run::{Piece, Run, first_char_len};
use crate::{Dot, Path, ReplicaId};

/// How many deletions a writer remembers.
const DELETIONS: usize = 16;
/// A writer starts a group beside an older writer's if that saves this many steps. Otherwise a path would grow with
/// every session that appends.
const SHORTCUT: usize = 16;
/// The least number of ranks that stay free before a distant one. With more, a step would take a fifth byte.
const ROOM: i64 = 1 << 24;

/// The lane that sorts last before its parent. No writer has its number, and it holds no characters itself.
const LAST_LANE: i64 = -1;
/// The first rank that is used in that lane. Later ones lie on both sides of it.
const LAST_LANE_START: i64 = -(1 << 10);

/// Where an insertion goes among the concurrent ones between the same characters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Placement {
    Anywhere,
    /// Before those that go last. For whole lines.
    First,
    /// For typing at the start of a line, which must not end up in a line that is added above.
    Last,
}

/// The local state of one editing session. It is never stored.
#[derive(Clone, Debug)]
pub struct Writer {
    pub replica: ReplicaId,
    /// A generation above those of all known writers, and 32 random bits. It is not derived from the replica ID, so
    /// positions stay unique if an ID is reused.
    number: i64,
    /// The counters of the first and the last character of the passage that is being typed forwards. The last
    /// is zero after a deletion was remembered.
    passage: (i64, i64),
    /// The first position of each recent deletion. A replacement goes before it, because other writers may be typing
    /// after the deleted text.
    deletions: Vec<(Path, Position)>,
}

impl Writer {
    pub fn new(replica: ReplicaId, newest_writer: u64, random: u64) -> Self {
        let generation = ((newest_writer >> 32) + 1).min((LIMIT >> 32) - 1);
        Self {
            replica,
            number: (generation << 32 | random >> 32).cast_signed(),
            passage: (0, 0),
            deletions: Vec::new(),
        }
    }

    /// A run between two adjacent characters for the start of `text`, which is removed from `text`.
    pub fn write<'a>(
        &mut self,
        path: &Path,
        (left, right): (Option<At<'_>>, Option<At<'_>>),
        placement: Placement,
        dot: Dot,
        text: &mut &'a [u8],
    ) -> (Run, &'a [u8]) {
        let counter = dot.counter.cast_signed();
        // Whether the new characters follow, or precede, a character of the passage that is being typed.
        let follows = left.is_some_and(|left| self.is_in_passage(left));
        let precedes = right.is_some_and(|right| self.is_in_passage(right));
        let continued = self.continued(left, right, counter);
        let group = continued
            .filter(|_| placement != Placement::Last)
            .unwrap_or_else(|| {
                let mut right = right;
                self.deletions.retain(|(text, deleted)| {
                    // A deletion must not come between a passage and what is typed in front of it, now or later.
                    follows || !precedes || text != path || !is_between(left, deleted.at(), right)
                });
                for (text, deleted) in &self.deletions {
                    if is_between(left, deleted.at(), right) && text == path {
                        right = Some(deleted.at());
                    }
                }
                if placement != Placement::Anywhere
                    && let Some(next) = &mut right
                {
                    let rank = leave_last_lane(left, next);
                    // Ranks in a left lane are negative.
                    if placement == Placement::Last && (1 - LIMIT.cast_signed()..0).contains(&rank)
                    {
                        let lane = Group::new(Some(Arc::clone(next.group)), next.rank, LAST_LANE);
                        return Group::new(Some(lane), rank, self.number);
                    }
                }
                self.group_between(left, right, placement, counter)
            });
        // Ranks fall in a left lane, so only the first character can go there.
        let mut fitting = if group.lane < 0 {
            &text[..first_char_len(text)]
        } else {
            *text
        };
        let rank = counter * group.lane.signum();
        let (run, written) = Run::take(Position { group, rank }, dot, &mut fitting);
        debug_assert!(is_between(left, run.at(0), right) && is_between(left, run.last(), right));
        *text = &text[written.len()..];
        if !follows || precedes {
            self.passage.0 = counter;
        }
        self.passage.1 = counter + i64::from(run.chars - 1);
        (run, written)
    }

    /// Remembers a deletion before the character `right`. Backspacing over what was just typed does not count, or every
    /// typo would lengthen the path.
    pub fn note_deletion(&mut self, path: &Path, deleted: &[Piece], right: Option<At<'_>>) {
        let first = deleted[0].run.at(0);
        if deleted
            .iter()
            .all(|piece| self.is_in_passage(piece.run.at(0)))
            && right.is_none_or(|right| !self.is_in_passage(right))
        {
            return;
        }
        self.passage.1 = 0;
        // Repeated backspaces are one deletion.
        self.deletions
            .pop_if(|(text, last)| text == path && is_between(Some(first), last.at(), right));
        if self.deletions.len() == DELETIONS {
            self.deletions.remove(0);
        }
        self.deletions.push((path.clone(), first.into()));
        debug_assert!(self.deletions.len() <= DELETIONS);
    }

    fn is_in_passage(&self, at: At<'_>) -> bool {
        self.owns(at) && at.rank.abs() >= self.passage.0
    }

    fn owns(&self, at: At<'_>) -> bool {
        at.group.lane.abs() == self.number
    }

    /// The group of the character that was typed last, if the new one follows it.
    fn continued(
        &self,
        left: Option<At<'_>>,
        right: Option<At<'_>>,
        rank: i64,
    ) -> Option<Arc<Group>> {
        let group = left
            .filter(|&left| self.owns(left) && left.rank == self.passage.1)?
            .group;
        let end = At {
            group,
            rank: i64::MAX,
        };
        (self.passage.1 < rank && is_between(None, end, right)).then(|| Arc::clone(group))
    }

    /// Returns the group for a new character between two neighbours.
    ///
    /// It chooses the neighbour to hang the character under: to the right of `left`, or to the left of `right`. It then
    /// walks up that neighbour's path, and looks for a place that gives the same order with fewer steps.
    fn group_between(
        &self,
        left: Option<At<'_>>,
        right: Option<At<'_>>,
        placement: Placement,
        counter: i64,
    ) -> Arc<Group> {
        // Groups that are deeper than `shared` do not hold the other neighbour.
        let (neighbour, sign, shared) = match (left, right) {
            (None, None) => return Group::new(None, 0, self.number),
            (Some(left), None) => (left, 1, None),
            (None, Some(right)) => (right, -1, None),
            (Some(left), Some(right)) => {
                let (from, to) = left.fork(right);
                let takes_left = match (self.owns(left), self.owns(right)) {
                    // One is an ancestor of the other: take the descendant.
                    _ if from.rank == to.rank && (from.lane == 0 || to.lane == 0) => to.lane == 0,
                    _ if placement == Placement::First => true,
                    // A passage under a distant rank counts as a descendant of the character before it.
                    (false, _) if from.lane == 0 && to.rank - from.rank >= ROOM => false,
                    (true, true) => left.rank.abs() > right.rank.abs(),
                    // The left one may end a passage that this user began before a reload.
                    (false, false) => left.group.depth <= right.group.depth + SHORTCUT,
                    (is_own, _) => is_own,
                };
                let (neighbour, sign) = if takes_left { (left, 1) } else { (right, -1) };
                (neighbour, sign, Some(from.depth()))
            }
        };
        let lane = sign * self.number;
        let is_foreign = !self.owns(neighbour);
        let mut branch = neighbour.branch();
        // The highest group of this writer on the path, with the rank to hang a new group under if it cannot be joined.
        let mut own = None;
        // The highest group of an older writer beside which a new group would save `SHORTCUT` steps.
        let mut older = None;
        while let Some(group) = branch.group.filter(|group| Some(group.depth) > shared) {
            if group.lane == lane && branch.rank.abs() < counter {
                own = Some((group, None));
            } else if group.lane == lane
                && is_foreign
                && (ROOM..LIMIT.cast_signed() - 1).contains(&branch.rank)
            {
                // The counter sorts before a distant rank. The next one keeps the path short when writers take turns.
                own = Some((group, Some(branch.rank + 1)));
            } else if (1..self.number).contains(&(sign * group.lane))
                && Some(group.depth - 1) > shared
                && group.depth + SHORTCUT <= neighbour.group.depth
            {
                older = Some(group);
            }
            branch.ascend();
        }
        let is_at_end =
            placement != Placement::First && sign > 0 && Some(neighbour.group.depth) > shared;
        let (parent, anchor) = match (own, older) {
            (Some((own, None)), _) => return Arc::clone(own),
            (Some((own, Some(rank))), _) => (Some(own), rank),
            (None, Some(older)) if is_foreign => (older.parent.as_ref(), older.anchor),
            _ if is_foreign && is_at_end => (Some(neighbour.group), distant(neighbour.rank)),
            _ => (Some(neighbour.group), neighbour.rank),
        };
        Group::new(parent.cloned(), anchor, lane)
    }
}

/// Moves `right` up to the parent of the outermost [`LAST_LANE`] that holds it but not `left`, so that paths do not
/// grow with each insertion. Returns a rank in the last lane of the result that lies between both neighbours.
fn leave_last_lane<'a>(left: Option<At<'a>>, right: &mut At<'a>) -> i64 {
    let (from, to) = left.map_or_default(|left| left.fork(*right));
    if let Some(left) = left
        && from.lane == LAST_LANE
        && (from.rank, 0) == (to.rank, to.lane)
    {
        let mut branch = left.branch();
        branch.ascend_to(from.depth() + 1);
        return branch.rank + 1;
    }
    let mut rank = LAST_LANE_START;
    let mut branch = right.branch();
    while branch.depth() > from.depth() {
        let inner = branch.rank;
        branch.ascend();
        if let (Some(group), LAST_LANE) = (branch.group, branch.lane) {
            right.group = group;
            right.rank = branch.rank;
            rank = inner - 1;
        }
    }
    rank
}

/// The rank under which to append to another writer's group that ends with `last`.
///
/// It falls as `last` rises. A session that continues the group's passage after a reload thus stays in front of a
/// writer that has seen only the start of the passage.
fn distant(last: i64) -> i64 {
    let mut end = 2 * ROOM;
    while end < 4 * last {
        end *= 2;
    }
    // A group in a left lane does not grow at its end.
    if last > 0 && end <= LIMIT.cast_signed() {
        end - last
    } else {
        last
    }
}

fn is_between(left: Option<At<'_>>, position: At<'_>, right: Option<At<'_>>) -> bool {
    left.is_none_or(|left| left.compare(position).is_lt())
        && right.is_none_or(|right| position.compare(right).is_lt())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::position::tests::{chain, path, position};
    use crate::text::run::tests::{dot, typed};

    type Steps<'a> = &'a [(i64, i64)];

    /// The distant rank of a group that ends with the rank 1.
    const DISTANT: i64 = 2 * ROOM - 1;

    /// The writer with the number 5.
    fn writer() -> Writer {
        Writer {
            number: 5,
            ..Writer::new(ReplicaId::default(), 0, 0)
        }
    }

    fn neighbour(steps: Steps<'_>) -> Option<Position> {
        (!steps.is_empty()).then(|| position(steps))
    }

    /// The position of a new character in a text. An empty neighbour is the start or the end.
    fn write(
        writer: &mut Writer,
        text: &str,
        left: Steps<'_>,
        right: Steps<'_>,
        counter: u64,
    ) -> Vec<(i64, i64)> {
        let neighbours = [left, right].map(neighbour);
        let gap = neighbours
            .each_ref()
            .map(|one| one.as_ref().map(Position::at));
        let (run, _) = writer.write(
            &Path::of([text]),
            gap.into(),
            Placement::Anywhere,
            dot(1, counter),
            &mut &b"x"[..],
        );
        path(run.at(0))
    }

    fn delete(writer: &mut Writer, text: &str, first: Steps<'_>, right: Steps<'_>) {
        let right = neighbour(right);
        writer.note_deletion(
            &Path::of([text]),
            &[typed(first, "x")],
            right.as_ref().map(Position::at),
        );
    }

    #[test]
    fn a_new_writer_is_one_generation_later_until_the_limit() {
        let last = (LIMIT >> 32) - 1;
        for (newest, generation) in [
            (0, 1),
            (7, 8),
            (last - 2, last - 1),
            (last - 1, last),
            (last, last),
        ] {
            let writer = Writer::new(ReplicaId::default(), (newest << 32) + 9, u64::MAX);
            assert_eq!(
                writer.number.cast_unsigned(),
                (generation << 32) + 0xffff_ffff
            );
        }
    }

    #[test]
    fn a_character_hangs_under_the_neighbour_that_keeps_passages_whole() {
        let cases: [[Steps<'_>; 3]; 21] = [
            [&[], &[], &[(5, 50)]],
            [&[(1, 1)], &[], &[(1, DISTANT), (5, 50)]],
            [&[], &[(1, 1)], &[(1, 1), (-5, -50)]],
            // The descendant of the other.
            [&[(1, 1)], &[(1, 1), (2, 1)], &[(1, 1), (2, 1), (-5, -50)]],
            [&[(1, 1), (-2, -1)], &[(1, 1)], &[(1, 1), (-2, -1), (5, 50)]],
            // The writer's own, or its later one.
            [&[(1, 1), (5, 2)], &[(1, 2)], &[(1, 1), (5, 50)]],
            [&[(1, 1)], &[(1, 2), (-5, -2)], &[(1, 2), (-5, -50)]],
            [&[(5, 1)], &[(5, 2)], &[(5, 2), (-5, -50)]],
            [&[(5, 1), (5, 9)], &[(5, 2)], &[(5, 1), (5, 50)]],
            // The left, even if it is deeper.
            [&[(1, 1)], &[(1, 2)], &[(1, 1), (5, 50)]],
            [
                &[(1, 1), (2, 1)],
                &[(1, 2)],
                &[(1, 1), (2, DISTANT), (5, 50)],
            ],
            [
                &[(1, 1), (2, 1)],
                &[(1, 1), (3, 1)],
                &[(1, 1), (2, DISTANT), (5, 50)],
            ],
            // The highest own group on the path is joined, if the new rank sorts last in it.
            [&[(5, 1), (2, 1), (5, 2)], &[], &[(5, 50)]],
            [&[(5, 49)], &[], &[(5, 50)]],
            [&[(5, 50)], &[], &[(5, 50), (5, 50)]],
            [&[(5, 51)], &[], &[(5, 51), (5, 50)]],
            // Before and after a passage under a distant rank.
            [
                &[(1, 1)],
                &[(1, DISTANT), (2, 1)],
                &[(1, DISTANT), (2, 1), (-5, -50)],
            ],
            [&[(5, DISTANT), (2, 1)], &[], &[(5, DISTANT + 1), (5, 50)]],
            [&[(5, DISTANT), (5, 9)], &[], &[(5, DISTANT), (5, 50)]],
            // Distant ranks grow with the counters, up to the limit.
            [&[(1, ROOM)], &[], &[(1, 3 * ROOM), (5, 50)]],
            [&[(1, 1 << 58)], &[], &[(1, 1 << 58), (5, 50)]],
        ];
        for [left, right, expected] in cases {
            assert_eq!(
                write(&mut writer(), "a", left, right, 50),
                expected,
                "{left:?} {right:?}"
            );
        }
    }

    #[test]
    fn a_writer_starts_beside_an_older_one_only_if_that_saves_enough_steps() {
        // The new group stays inside the subtree that holds only the left neighbour.
        let deeper = [&[(1, 2)], &chain(2 * SHORTCUT)[..]].concat();
        for (right, kept) in [(Vec::new(), 0), (deeper, 2)] {
            for saved in [SHORTCUT - 1, SHORTCUT, SHORTCUT + 1] {
                let left = chain(kept + 1 + saved);
                let mut appended = left.clone();
                appended[kept + saved].1 = 2 * ROOM - left[kept + saved].1;
                let parent = if saved < SHORTCUT {
                    &appended[..]
                } else {
                    &left[..kept]
                };
                assert_eq!(
                    write(&mut writer(), "a", &left, &right, 50),
                    [parent, &[(5, 50)]].concat()
                );
            }
        }
        for (lane, is_older) in [(-4, true), (-6, false), (4, false)] {
            let right = [(lane, lane); SHORTCUT + 1];
            let parent = if is_older { &[][..] } else { &right };
            assert_eq!(
                write(&mut writer(), "a", &[], &right, 50),
                [parent, &[(-5, -50)]].concat()
            );
        }
    }

    #[test]
    fn a_replacement_precedes_each_of_the_recent_deletions() {
        for later in [DELETIONS - 1, DELETIONS] {
            let mut writer = writer();
            delete(&mut writer, "a", &[(1, 1)], &[]);
            for rank in (1..).take(later) {
                delete(&mut writer, "b", &[(2, rank)], &[]);
            }
            let expected: Steps<'_> = if later < DELETIONS {
                &[(1, 1), (-5, -50)]
            } else {
                &[(5, 50)]
            };
            assert_eq!(write(&mut writer.clone(), "a", &[], &[], 50), expected);
            assert_eq!(write(&mut writer, "c", &[], &[], 50), [(5, 50)]);
        }
    }

    #[test]
    fn backspaces_in_one_text_are_remembered_as_one_deletion() {
        for (text, rank, right, count) in [
            ("a", 4, 6, 1),
            ("b", 4, 6, 2),
            ("a", 3, 4, 2),
            ("a", 6, 7, 2),
        ] {
            let mut writer = writer();
            delete(&mut writer, "a", &[(1, 5)], &[(1, 6)]);
            delete(&mut writer, text, &[(1, rank)], &[(1, right)]);
            assert_eq!(writer.deletions.len(), count);
        }
    }

    #[test]
    fn only_a_deletion_at_the_end_of_the_current_passage_is_not_remembered() {
        let cases: [(Steps<'_>, Steps<'_>, usize); 6] = [
            (&[(5, 51)], &[], 0),
            (&[(5, 50)], &[], 0),
            (&[(5, 51)], &[(6, 60)], 0),
            (&[(5, 50)], &[(5, 51)], 1),
            (&[(5, 49)], &[], 1),
            (&[(4, 51)], &[], 1),
        ];
        for (deleted, right, count) in cases {
            let mut writer = writer();
            write(&mut writer, "a", &[], &[], 50);
            write(&mut writer, "a", &[(5, 50)], &[], 51);
            delete(&mut writer, "a", deleted, right);
            assert_eq!(writer.deletions.len(), count, "{deleted:?} {right:?}");
        }
    }

    #[test]
    fn typing_in_front_of_a_passage_forgets_only_a_deletion_in_that_gap() {
        let cases: [(&str, Steps<'_>, Steps<'_>, usize); 5] = [
            ("a", &[(1, 1)], &[(5, 50)], 0),
            ("b", &[(1, 1)], &[(5, 50)], 1),
            ("a", &[(4, 1)], &[(5, 50)], 1),
            ("a", &[(1, 1)], &[(5, 49)], 1),
            ("a", &[(1, 1), (5, 51)], &[(5, 50)], 1),
        ];
        for (text, left, right, count) in cases {
            let mut writer = writer();
            write(&mut writer, "a", &[], &[], 50);
            delete(&mut writer, text, &[(3, 1)], &[]);
            write(&mut writer, "a", left, right, 60);
            assert_eq!(writer.deletions.len(), count, "{text} {left:?} {right:?}");
        }
    }
}
