//! The comparison of two copies of a document.
//!
//! Each copy is a [`Side`]. An event of one side is *new* if the other side's version does not contain it. A side lists
//! its new events as what the other lacks, and passes each new write to a [`Finder`], which looks for a conflict.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_crdt::internal::path::order_of;
use quorate_crdt::text::{Spans, is_text_path};
use quorate_crdt::{
    AnswerError, ApplyError, Dot, Live, Path, PathRef, ReplicaId, Replicated, Tombstone,
};

use super::conflicts::Finder;
use super::edit::{Removed, count};
use super::text::Passage;
use super::visibility::{Walker, each_event, is_bookkeeping};
use super::{ConflictRule, Edit, Page, unused};
use crate::doc::{Doc, Level, Shape, is_mark, marked_text, register_path};

/// The differences between two copies of a document, and their merge.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Comparison {
    /// What the second copy has and the first lacks.
    pub first_lacks: Missing,
    /// What the first copy has and the second lacks.
    pub second_lacks: Missing,
    /// The edits of one copy that meet a concurrent edit of the other.
    pub conflicts: Page<Conflict>,
    /// The merge of both copies, as a third replica would see it.
    pub merged: Doc,
}

/// What one copy of a document lacks of another.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Missing {
    /// The number of missing events, including those that were later overwritten or deleted. It is 0 exactly if this
    /// copy's version covers the other's.
    pub events: u64,
    /// The missing writes that are still stored, in path order, followed by the missing deletions. A list index
    /// refers to the copy that has the edit, or to the other one if the item was deleted.
    pub edits: Page<Edit>,
}

/// Two concurrent edits, one from each copy, and the rule that decides between them.
///
/// All the edits that one copy loses inside one container form one conflict, which shows the first of them.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Conflict {
    /// The [path](super#paths) at which the edits meet, in the merged document. A list item that the merge deletes has
    /// its index in the copy that still has it.
    pub path: String,
    /// The rule that decided.
    pub rule: ConflictRule,
    /// The edit of the first copy. [`Edit::writer`] says who made it.
    pub first: Edit,
    /// The edit of the second copy.
    pub second: Edit,
    /// Whose edit takes effect.
    pub outcome: Outcome,
    /// A [preview](super::Node::preview) of what the merged document has at `path`, or `None` if it has nothing
    /// there. For a map, a list or a set, it is the container's type.
    pub merged: Option<String>,
}

/// Whose edit takes effect in a [`Conflict`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The edit of the first copy wins.
    First,
    /// The edit of the second copy wins.
    Second,
    /// Both edits take effect.
    Both,
}

/// The reason why two copies cannot be merged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum CompareError {
    /// The copies have different events with the same ID.
    #[error(
        "the two copies hold different edits under one replica ID, so they cannot be merged; load \
         one, call `reconcile` with the other's full state, and save the result"
    )]
    ReusedId {
        /// An ID that two different events have, if it is known.
        dot: Option<Dot>,
    },
    /// The merge failed for another reason, such as a write with an implausible time.
    #[error("the two copies cannot be merged: {0}")]
    Refused(ApplyError),
}

/// Merges two copies of a document into a third, and lists what each lacks and where their edits conflict.
///
/// Each list has at most `limit` items. The merged document has the ID `replica`, or the next incarnation that is
/// unused. If you are going to edit or save it, take the ID from [`ReplicaId::fresh`]. O(n log n).
///
/// A conflict with a deletion whose tombstone was pruned is found only if it discards an edit, or if the tombstone
/// of the competing write is still there.
///
/// # Errors
///
/// Fails if the copies have different events with the same ID, and both events or their tombstones are still stored.
pub fn compare(
    first: &Doc,
    second: &Doc,
    replica: ReplicaId,
    limit: usize,
) -> Result<Comparison, CompareError> {
    let merged = merge(first, second, replica).map_err(|error| match error {
        AnswerError::Clash { dot } => CompareError::ReusedId { dot },
        AnswerError::Refused(error) => CompareError::Refused(error),
        // The enum is non-exhaustive only for users. The versions of both crates are equal.
        other => unreachable!("a merge fails in a new way: {other}"),
    })?;
    let sides = [Side::new(first, second), Side::new(second, first)];
    let mut conflicts = Page::EMPTY;
    let mut compare_side = |own: usize| {
        let side = &sides[own];
        let other = &sides[1 - own];
        let mut finder = Finder::new([side, other], &merged, own == 0, &mut conflicts, limit);
        side.missing(&mut finder, limit)
    };
    let second_lacks = compare_side(0);
    let first_lacks = compare_side(1);
    Ok(Comparison {
        first_lacks,
        second_lacks,
        conflicts,
        merged,
    })
}

/// Merges both copies into a new document. Fails if they hold different events under one dot.
fn merge(first: &Doc, second: &Doc, replica: ReplicaId) -> Result<Doc, AnswerError> {
    let mut version = first.context().clone();
    version.join(second.context());
    // A copy that has written nothing yet is missing from its version, but its ID is in use all the same.
    for doc in [first, second] {
        version.raise(doc.store().replica(), 1);
    }
    let fork = first.fork(unused(replica, &version));
    let mut merged = fork.map_err(|_| AnswerError::Clash { dot: None })?;
    for (own, other) in [(first, second), (second, first)] {
        // A tombstone has the time of its event, so two times under one dot prove that an ID was reused. A sync
        // compares only the last event that both sides have. Both copies are here, so every tombstone is compared.
        for tombstone in own.store().tombstones() {
            let at = other.store().made_at(tombstone.dot);
            if at.is_some_and(|at| at != tombstone.at) {
                let dot = Some(tombstone.dot);
                return Err(AnswerError::Clash { dot });
            }
        }
    }
    merged.check_clash(&second.store().live_events())?;
    if let Some(answer) = first.store().answer(&second.greeting()) {
        second.check_answer(&answer)?;
        second.check_removals(&answer.update)?;
    }
    if let Some(answer) = second.store().answer(&merged.greeting()) {
        merged.check_removals(&answer.update)?;
        merged.accept(&answer)?;
    }
    Ok(merged)
}

/// One copy, with the edits that the other one lacks.
pub(super) struct Side<'a> {
    pub(super) doc: &'a Doc,
    other: &'a Doc,
    /// The dots of this copy's version that the other's lacks.
    pub(super) new_dots: Spans,
    /// Whether tombstones that the other copy lacks may have been pruned.
    pub(super) is_pruned: bool,
    removed: Removed<'a>,
    /// The new tombstones that are not those of overwrites, sorted by path.
    deletions: Vec<&'a Tombstone>,
}

impl<'a> Side<'a> {
    fn new(doc: &'a Doc, other: &'a Doc) -> Self {
        let removed = Removed::of(doc);
        let mut tombstones = Vec::new();
        let mut paths = Vec::new();
        for tombstone in doc.store().tombstones() {
            if !other.context().contains(tombstone.dot) && !removed.is_overwrite(tombstone) {
                tombstones.push(tombstone);
                paths.push(tombstone.path.as_bytes());
            }
        }
        Self {
            doc,
            other,
            new_dots: Spans::between(other.context(), doc.context()),
            is_pruned: !other.context().covers(doc.store().horizon()),
            removed,
            deletions: order_of(&paths).iter().map(|&it| tombstones[it]).collect(),
        }
    }

    /// Returns the new deletions at and under a path. They are adjacent, because `deletions` is sorted by path.
    pub(super) fn deletions_under(&self, path: PathRef<'_>) -> &[&'a Tombstone] {
        let start = self.deletions.partition_point(|it| it.path.as_ref() < path);
        let rest = &self.deletions[start..];
        &rest[..rest.partition_point(|it| it.path.as_ref().is_under(path))]
    }

    /// The innermost new deletion of the register, the entry or the container of one of these levels, with its depth.
    pub(super) fn deletion_among(&self, levels: &[Level<'_>]) -> Option<(usize, &'a Tombstone)> {
        if self.deletions.is_empty() {
            return None;
        }
        for (depth, level) in levels.iter().enumerate().rev() {
            let register = register_path(level.entry);
            for path in [register.as_ref(), level.entry, level.container] {
                // The deletions at the path itself sort before those under it.
                let found = self
                    .deletions_under(path)
                    .iter()
                    .take_while(|tombstone| tombstone.path.as_ref() == path)
                    .find(|tombstone| !self.is_beside(tombstone, depth, level));
                if let Some(tombstone) = found {
                    return Some((depth, tombstone));
                }
            }
        }
        None
    }

    /// Returns whether a deletion is known to concern another container than a level's.
    ///
    /// A map, a list and a counter of one name share their path, also with the marks of a nested text. So the path of a
    /// tombstone does not say which of them was cleared. The first event that it removes does, if the other copy still
    /// has that event.
    fn is_beside(&self, tombstone: &Tombstone, depth: usize, level: &Level<'_>) -> bool {
        let removed = tombstone
            .removes
            .first()
            .and_then(|&dot| self.other.store().get(dot));
        let levels = removed.map_or_else(Vec::new, |removed| Level::all(removed.path));
        let is_among_marks = removed.is_some_and(is_mark) && depth + 1 == levels.len();
        is_among_marks || levels.get(depth).is_some_and(|it| it.shape != level.shape)
    }

    /// The first new event at or under a path that passes a test.
    pub(super) fn write_under(
        &self,
        path: PathRef<'_>,
        is_wanted: &dyn Fn(Live<'_>) -> bool,
    ) -> Option<Live<'a>> {
        let live = self.doc.store().live_from(&path.to_path());
        live.take_while(|live| live.path.is_under(path))
            .find(|live| self.new_dots.has(live.dot) && !is_bookkeeping(*live) && is_wanted(*live))
    }

    /// Returns the new characters of a text, in order.
    pub(super) fn passages(&self, text: &Path) -> Vec<Passage> {
        Passage::all(self.doc.store().texts.visible(text), &self.new_dots)
    }

    pub(super) fn describe_write(&self, event: Live<'_>) -> Edit {
        Edit::of_write(&[self.doc, self.other], event)
    }

    /// Describes a deletion. Without its tombstone, only the deleted path is known.
    pub(super) fn describe_deletion(
        &self,
        tombstone: Option<&Tombstone>,
        path: PathRef<'_>,
    ) -> Edit {
        match tombstone {
            Some(tombstone) => Edit::of_tombstone(&[self.other, self.doc], tombstone, false),
            None => Edit::of_pruned(&[self.other, self.doc], path, 0),
        }
    }

    /// Lists what the other copy lacks, and passes each new write to `finder`.
    fn missing(&self, finder: &mut Finder<'a, '_>, limit: usize) -> Missing {
        let mut edits = Page::EMPTY;
        each_event(self.doc, &mut |event| {
            if is_text_path(event.path) {
                let passages = self.passages(&event.path.to_path());
                for passage in &passages {
                    edits.push(limit, &|| self.describe_write(passage.event(event.path)));
                }
                finder.check_text(event.path, &passages);
            } else if self.new_dots.has(event.dot) && !is_bookkeeping(event) {
                edits.push(limit, &|| self.describe_write(event));
                match marked_text(event) {
                    Some(text) => finder.check_mark(&text, event),
                    None => finder.check_write(event),
                }
            }
        });
        for tombstone in &self.deletions {
            let path = tombstone.path.as_ref();
            edits.push(limit, &|| self.describe_deletion(Some(tombstone), path));
        }
        if self.is_pruned {
            self.list_pruned(&mut edits, limit);
        }
        let events = self.doc.context().excess_over(self.other.context());
        Missing { events, edits }
    }

    /// Lists the deletions of this copy whose tombstones were pruned.
    ///
    /// They are inferred from the events of the other copy. If this copy has seen such an event, no longer stores it,
    /// and has no tombstone for it, then it has deleted the event and pruned the tombstone.
    fn list_pruned(&self, edits: &mut Page<Edit>, limit: usize) {
        let store = self.doc.store();
        let mut walker = Walker::new(self.doc);
        let mut last = None;
        each_event(self.other, &mut |event| {
            let path = event.path.to_path();
            let levels = Level::all(event.path);
            let events = if is_text_path(event.path) {
                let seen = dots_of(self.other, &path).within(store.context());
                let gone = seen.minus(&dots_of(self.doc, &path));
                count(&gone.minus(&self.removed.dots))
            } else {
                // If another value is at the path, the event was overwritten rather than deleted.
                let is_gone = store.context().contains(event.dot) && !store.is_live_under(&path);
                u64::from(is_gone && !self.removed.dots.has(event.dot))
            };
            let Some(level) = levels.last().filter(|_| events > 0) else {
                return;
            };
            // What lies inside a deleted container is part of that deletion.
            let is_inside = match marked_text(event) {
                Some(text) => Walker::new(self.doc)
                    .obstacle(&Level::all(text.as_ref()), event)
                    .is_some(),
                None => walker
                    .obstacle(&levels, event)
                    .is_some_and(|it| it.depth + 1 < levels.len()),
            };
            let is_move = level.shape.is_none();
            if is_inside || is_move {
                return;
            }
            let deleted = match level.shape {
                Some(Shape::Counter) => level.container,
                _ => level.entry,
            };
            // The events of one entry or counter are adjacent in path order, and are listed as one deletion.
            if last.replace(deleted) != Some(deleted) {
                edits.push(limit, &|| Edit::of_pruned(&[self.other], deleted, events));
            }
        });
    }
}

/// Returns the dots of a text's characters, including the duplicates that concurrent undos have left.
fn dots_of(doc: &Doc, text: &Path) -> Spans {
    let layers = doc.store().texts.under(text).next();
    Spans::new(&layers.map_or_else(Vec::new, |(_, layers)| layers.spans()))
}
