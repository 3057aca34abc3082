//! Choosing positions for new characters.
//!
//! A new character hangs under one of its two neighbours, as in Weidner and Kleppmann's Fugue, so a passage forms one
//! subtree and concurrent passages cannot interleave. To keep paths short, it joins a group of its own writer on that
//! neighbour's path wherever this gives the same order.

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

/// The local state of one editing session. It is never stored.
#[derive(Clone, Debug)]
pub(crate) struct Writer {
    pub(crate) replica: ReplicaId,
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
    pub(crate) fn new(replica: ReplicaId, newest_writer: u64, random: u64) -> Self {
        let generation = ((newest_writer >> 32) + 1).min((LIMIT >> 32) - 1);
        Self {
            replica,
            number: (generation << 32 | random >> 32).cast_signed(),
            passage: (0, 0),
            deletions: Vec::new(),
        }
    }

    pub(crate) fn number(&self) -> u64 {
        self.number.cast_unsigned()
    }

    /// A run between two adjacent characters for the start of `text`, which is removed from `text`.
    pub(crate) fn write<'a>(
        &mut self,
        path: &Path,
        (left, right): (Option<At<'_>>, Option<At<'_>>),
        dot: Dot,
        text: &mut &'a [u8],
    ) -> (Run, &'a [u8]) {
        let counter = dot.counter.cast_signed();
        let [follows, precedes] =
            [left, right].map(|at| at.is_some_and(|at| self.is_in_passage(at)));
        let continued = self.continued(left, right, counter);
        let group = continued.unwrap_or_else(|| {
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
            self.group_between(left, right, counter)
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
    pub(crate) fn note_deletion(&mut self, path: &Path, deleted: &[Piece], right: Option<At<'_>>) {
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

    fn group_between(
        &self,
        left: Option<At<'_>>,
        right: Option<At<'_>>,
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
                    (true, true) => left.rank.abs() > right.rank.abs(),
                    (false, false) => left.group.depth <= right.group.depth,
                    (is_own, _) => is_own,
                };
                let (neighbour, sign) = if takes_left { (left, 1) } else { (right, -1) };
                (neighbour, sign, Some(from.depth()))
            }
        };
        let lane = sign * self.number;
        let (mut branch, mut own, mut older) = (neighbour.branch(), None, None);
        while let Some(group) = branch.group.filter(|group| Some(group.depth) > shared) {
            if group.lane == lane && branch.rank.abs() < counter {
                own = Some(group);
            } else if (1..self.number).contains(&(sign * group.lane))
                && Some(group.depth - 1) > shared
                && group.depth + SHORTCUT <= neighbour.group.depth
            {
                older = Some(group);
            }
            branch.ascend();
        }
        match (own, older.filter(|_| !self.owns(neighbour))) {
            (Some(own), _) => Arc::clone(own),
            (None, Some(older)) => Group::new(older.parent.clone(), older.anchor, lane),
            (None, None) => Group::new(Some(Arc::clone(neighbour.group)), neighbour.rank, lane),
        }
    }
}

fn is_between(left: Option<At<'_>>, position: At<'_>, right: Option<At<'_>>) -> bool {
    left.is_none_or(|left| left.compare(position).is_lt())
        && right.is_none_or(|right| position.compare(right).is_lt())
}
