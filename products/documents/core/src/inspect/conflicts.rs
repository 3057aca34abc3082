//! Finds the conflicts between two copies.
//!
//! Every edit that only one copy has is concurrent with every edit that only the other has. Nothing here decides a
//! conflict: the outcome is read from the merged document, and the rule from what hides or accompanies an edit there.
//!
//! The search runs once for each copy, over that copy's new writes. Each conflict must be reported by only one run:
//!
//! - If a write is hidden by the merge, or meets a deletion, the copy that made the write reports it.
//! - If two insertions are adjacent, the copy that made the left one reports it.
//! - If both copies add to one counter or create one container, the first copy reports it.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_crdt::text::{Deletion, Span, order_of};
use quorate_crdt::{Dot, Live, Path, PathRef, Replicated, Tombstone};

use super::compare::Side;
use super::contents::preview_of;
use super::edit::{pointer_of, preview, preview_value};
use super::text::{Passage, has_position};
use super::visibility::{Obstacle, Walker, is_baseline, is_container};
use super::{Conflict, ConflictRule, Edit, Outcome, Page};
use crate::doc::{Doc, Held, Key, Level, Place, RegisterWrite as _, Shape};

/// Checks the new writes of one copy, which must come in path order, against the other copy.
pub(super) struct Finder<'a, 'list> {
    own: &'a Side<'a>,
    other: &'a Side<'a>,
    merged: &'a Doc,
    /// Whether `own` is the first copy of the comparison.
    is_first: bool,
    in_own: Walker<'a>,
    in_merged: Walker<'a>,
    /// Where the last conflict was. Further writes that meet the other copy there are part of it.
    last: Option<PathRef<'a>>,
    conflicts: &'list mut Page<Conflict>,
    limit: usize,
}

/// The edit that a write competes with.
#[derive(Clone, Copy)]
enum Rival<'a> {
    Write(Live<'a>),
    /// A deletion, with its tombstone unless that was pruned.
    Deletion(Option<&'a Tombstone>),
}

impl<'a, 'list> Finder<'a, 'list> {
    pub(super) fn new(
        [own, other]: [&'a Side<'a>; 2],
        merged: &'a Doc,
        is_first: bool,
        conflicts: &'list mut Page<Conflict>,
        limit: usize,
    ) -> Self {
        Self {
            own,
            other,
            merged,
            is_first,
            in_own: Walker::new(own.doc),
            in_merged: Walker::new(merged),
            last: None,
            conflicts,
            limit,
        }
    }

    /// Reports the conflicts of a new write that is neither typed text nor a mark.
    pub(super) fn check_write(&mut self, write: Live<'a>) {
        let levels = Level::all(write.path);
        let Some(&level) = levels.last() else {
            return;
        };
        if self.check_removal(&levels, write) {
            return;
        }
        // Both copies see these conflicts, so only the first reports them.
        if self.is_first && level.shape == Some(Shape::Counter) {
            let is_row = |live: Live<'_>| {
                let own = Level::all(live.path).pop();
                own.is_some_and(|own| own.shape == level.shape && own.container == level.container)
            };
            if let Some(row) = self.other.write_under(level.container, &is_row) {
                let rule = match [write, row].map(is_baseline) {
                    [false, false] => ConflictRule::AdditionsAddUp,
                    // A baseline clears a sum. If both copies have cleared, they agree.
                    [true, true] => return,
                    _ => ConflictRule::SumSurvivesClear,
                };
                self.report(rule, level, write, Rival::Write(row));
            }
        } else if self.is_first && level.has_register() && is_container(write) {
            let is_alike = |live: Live<'_>| live.has_value_of(write);
            if let Some(rival) = self.other.write_under(write.path, &is_alike) {
                self.report(
                    ConflictRule::ContainersMerge,
                    level,
                    write,
                    Rival::Write(rival),
                );
            }
        }
        if level.shape == Some(Shape::List)
            && let Some(next) = self.next_insertion(&level)
        {
            let rule = ConflictRule::InsertionsBothSurvive;
            self.report(rule, level, write, Rival::Write(next));
        }
    }

    /// Reports formatting that is lost with its text. Marks merge character by character, so two of them are never
    /// reported as a conflict.
    pub(super) fn check_mark(&mut self, text: &Path, mark: Live<'a>) {
        let Some(stored) = self.own.doc.store().texts.placeholders(text).next() else {
            return;
        };
        let levels = Level::all(stored.path);
        if self.in_merged.obstacle(&levels, mark).is_some() {
            self.check_removal(&levels, mark);
        }
    }

    /// Reports the conflicts of the passages that this copy has typed into one text.
    pub(super) fn check_text(&mut self, path: PathRef<'a>, passages: &[Passage]) {
        let levels = Level::all(path);
        let (Some(&level), Some(first)) = (levels.last(), passages.first()) else {
            return;
        };
        if self.check_removal(&levels, first.event(path)) {
            return;
        }
        let owned = path.to_path();
        let own = self.own.doc.store().texts.visible(&owned);
        let other = self.other.doc.store().texts.visible(&owned);
        let merged = self.merged.store().texts.visible(&owned);
        let rivals = self.other.passages(&owned);
        let deletions = self.deleted_spans(path);
        for passage in passages {
            let write = passage.event(path);
            // If a new character of the other copy follows in the merge, both have typed at one place. The rival is the
            // passage with that character, which is the first that does not end before it.
            if let [_, Some((next, dot))] = passage.neighbours(merged)
                && self.other.new_dots.has(dot)
                && let Some(rival) =
                    rivals.get(rivals.partition_point(|it| it.last.at().compare(next.at()).is_lt()))
            {
                let rival = Rival::Write(rival.event(path));
                self.report(ConflictRule::InsertionsBothSurvive, level, write, rival);
            }
            // The passage lies inside a deleted range if the other copy has seen each of its neighbours, and no longer
            // has it. At an end of the text, the one neighbour decides.
            let mut deleted = None;
            let mut is_inside = true;
            for (position, dot) in passage.neighbours(own).into_iter().flatten() {
                is_inside &= !self.own.new_dots.has(dot) && !has_position(other, &position);
                deleted = Some(dot);
            }
            if let Some(dot) = deleted.filter(|_| is_inside) {
                let rival = Rival::Deletion(deleter(&deletions, dot));
                self.report(ConflictRule::TypedTextSurvivesDeletion, level, write, rival);
            }
        }
    }

    /// Reports a write that the merge hides, or whose place the other copy has deleted. Returns `true` if the write is
    /// hidden or was reported, so that the caller looks for no further conflict.
    fn check_removal(&mut self, levels: &[Level<'a>], write: Live<'_>) -> bool {
        if let Some(obstacle) = self.in_merged.obstacle(levels, write) {
            // A write that its own copy hides already lost before this merge.
            if self.in_own.obstacle(levels, write).is_none() {
                self.report_loss(levels, write, obstacle);
            }
            return true;
        }
        // A level without a shape is a move. A move that shows in the merge has not lost to a deletion.
        let Some(&last) = levels.last().filter(|last| last.shape.is_some()) else {
            return false;
        };
        let deletion = self.other.deletion_among(levels);
        if let Some((depth, tombstone)) = deletion.filter(|&(depth, _)| depth + 1 < levels.len()) {
            // The other copy has deleted a container around the write, but the write shows.
            let has_returned = self.has_returned(depth, levels[depth]);
            if has_returned {
                let rival = Rival::Deletion(Some(tombstone));
                self.report(ConflictRule::ContainerReturns, levels[depth], write, rival);
            }
            return has_returned;
        }
        let tombstone = deletion.map(|(_, tombstone)| tombstone);
        let was_deleted = tombstone.is_some() || self.replaces_pruned(write);
        // If the other copy has a value at this path all the same, the write competes with that value instead.
        if !was_deleted || self.other.doc.store().is_live_under(&write.path.to_path()) {
            return false;
        }
        let is_clear = tombstone.is_some_and(|tombstone| tombstone.path.as_ref() == last.container);
        let rule = match last.shape {
            Some(Shape::Flag) => ConflictRule::TrueWins,
            Some(Shape::Counter) => ConflictRule::SumSurvivesClear,
            _ if is_clear => ConflictRule::WriteSurvivesClear,
            Some(Shape::Set) => ConflictRule::AddWins,
            _ => ConflictRule::WriteWinsOverDeletion,
        };
        self.report(rule, last, write, Rival::Deletion(tombstone));
        true
    }

    /// Returns whether the container in a level's entry, which the other copy has deleted, is back through no write of
    /// this copy. If this copy has written the entry's register, the conflict is reported for that write instead.
    fn has_returned(&mut self, depth: usize, level: Level<'a>) -> bool {
        let winner = self.in_merged.register(depth, level.entry).winner;
        let own = self.own.doc.register(level.entry).winner;
        // Either the other copy has created the container again, with a write that this copy lacks. Or it has undone
        // the creation, and the container shows without any write.
        winner.is_none_or(|winner| self.own.doc.store().get(winner.dot).is_none())
            && own.is_some_and(|own| !self.own.new_dots.has(own.dot))
    }

    /// Reports a write that shows in its own copy, but not in the merge.
    fn report_loss(&mut self, levels: &[Level<'a>], write: Live<'_>, obstacle: Obstacle<'a>) {
        let level = levels[obstacle.depth];
        if let Some(by) = obstacle.by.filter(|by| self.other.new_dots.has(by.dot)) {
            // A conflict shows the first write that meets it, and the contents of a container can sort before the write
            // that created it. If that write is new, it is the one that has lost, so it is shown instead.
            let created = self.own.doc.register(level.entry).winner;
            let write = created
                .filter(|it| self.own.new_dots.has(it.dot))
                .unwrap_or(write);
            return self.report(obstacle.rule, level, write, Rival::Write(by));
        }
        // No new write of the other copy hides this one, so a deletion does. If the register still has a winner, that
        // write shows only because the container that hid it was deleted.
        let rule = match obstacle.by {
            None => obstacle.rule,
            Some(_) => ConflictRule::DeletedContainerDiscardsEdit,
        };
        let deletion = self.other.deletion_among(&levels[..=obstacle.depth]);
        self.report(rule, level, write, Rival::Deletion(deletion.map(|it| it.1)));
    }

    /// Whether a write replaced a value that the other copy has seen, and may have deleted without a trace.
    fn replaces_pruned(&self, write: Live<'_>) -> bool {
        let is_known = |dot: &Dot| self.other.doc.context().contains(*dot);
        let tombstone = self.own.doc.store().tombstone(write.dot);
        self.other.is_pruned
            && tombstone.is_some_and(|tombstone| tombstone.removes.iter().any(is_known))
    }

    /// If this copy inserted the item at a level, and the other copy inserted the next one in the merged list, returns
    /// the write of that next item.
    fn next_insertion(&self, level: &Level<'_>) -> Option<Live<'a>> {
        if self.other.doc.index_at(level).is_some() {
            return None;
        }
        let list = level.place();
        let next = self.merged.item(&list, self.merged.index_at(level)? + 1)?;
        let write = self
            .other
            .doc
            .register(list.entry(Key::Item(next)).as_ref())
            .winner?;
        let levels = Level::all(write.path);
        // An item that this copy lacks can also be one that it has deleted, and that the other has overwritten.
        let is_inserted = self.other.new_dots.has(write.dot)
            && self.own.doc.index_at(levels.last()?).is_none()
            && self
                .own
                .deletion_among(&levels[levels.len() - 1..])
                .is_none();
        is_inserted.then_some(write)
    }

    /// The characters that the other copy's new tombstones delete from a text, sorted by dot.
    fn deleted_spans(&self, text: PathRef<'_>) -> Vec<(Span, &'a Tombstone)> {
        let mut spans = Vec::new();
        let mut tombstones = Vec::new();
        for &tombstone in self.other.deletions_under(text) {
            for &span in Deletion::of(tombstone).map_or_default(|it| it.spans).iter() {
                spans.push(span);
                tombstones.push(tombstone);
            }
        }
        let order = order_of(&spans);
        order
            .iter()
            .map(|&it| (spans[it], tombstones[it]))
            .collect()
    }

    /// Records a conflict at a level, unless it continues the previous one.
    fn report(&mut self, rule: ConflictRule, level: Level<'a>, write: Live<'_>, rival: Rival<'_>) {
        // These conflicts concern the container as a whole, and the others one of its entries.
        let is_whole = matches!(
            rule,
            ConflictRule::WriteSurvivesClear | ConflictRule::InsertionsBothSurvive
        ) || level.shape == Some(Shape::Counter);
        let at = if is_whole {
            level.container
        } else {
            level.entry
        };
        // Each of these concerns one passage or one item, so two in one container are separate conflicts.
        let is_separate = matches!(
            rule,
            ConflictRule::InsertionsBothSurvive | ConflictRule::TypedTextSurvivesDeletion
        );
        if !is_separate && self.last.replace(at) == Some(at) {
            return;
        }
        let own = self.own;
        let other = self.other;
        let merged = self.merged;
        let is_first = self.is_first;
        self.conflicts.push(self.limit, &|| {
            let mut edits = [own.describe_write(write), other.describe(rival, at)];
            if !is_first {
                edits.reverse();
            }
            let [first, second] = edits;
            Conflict {
                path: pointer_of(&[merged, own.doc], &Level::all(level.entry), !is_whole),
                rule,
                first,
                second,
                outcome: match own_write_wins(rule) {
                    None => Outcome::Both,
                    Some(wins) if wins == is_first => Outcome::First,
                    Some(_) => Outcome::Second,
                },
                merged: shown(merged, &level, is_whole),
            }
        });
    }
}

impl Side<'_> {
    fn describe(&self, rival: Rival<'_>, at: PathRef<'_>) -> Edit {
        match rival {
            Rival::Write(write) => self.describe_write(write),
            Rival::Deletion(tombstone) => self.describe_deletion(tombstone, at),
        }
    }
}

/// Returns whether the write for which a rule was reported wins over its rival, or `None` if both take effect.
///
/// The rule alone decides this, because each rule is reported either only for writes that the merged document shows, or
/// only for writes that it hides.
fn own_write_wins(rule: ConflictRule) -> Option<bool> {
    match rule {
        ConflictRule::WriteWinsOverDeletion | ConflictRule::AddWins | ConflictRule::TrueWins => {
            Some(true)
        }
        ConflictRule::LaterWriteWins
        | ConflictRule::ReplicaIdBreaksTie
        | ConflictRule::DeletedContainerDiscardsEdit
        | ConflictRule::OverwrittenContainerDiscardsEdit
        | ConflictRule::KindsDiffer
        | ConflictRule::LaterMoveWins
        | ConflictRule::DeletionWinsOverMove => Some(false),
        ConflictRule::ContainersMerge
        | ConflictRule::ContainerReturns
        | ConflictRule::WriteSurvivesClear
        | ConflictRule::AdditionsAddUp
        | ConflictRule::SumSurvivesClear
        | ConflictRule::InsertionsBothSurvive
        | ConflictRule::TypedTextSurvivesDeletion => None,
    }
}

/// Returns the tombstone that deletes a character. `deletions` is sorted by the first dot of each span.
fn deleter<'a>(deletions: &[(Span, &'a Tombstone)], dot: Dot) -> Option<&'a Tombstone> {
    let earlier = &deletions[..deletions.partition_point(|it| it.0.start() <= dot)];
    let found = earlier.iter().rev().find(|it| it.0.end() >= dot);
    found.map(|it| it.1)
}

/// Returns the [preview](Conflict::merged) of a level's container if `is_whole` is set, or else that of its entry.
fn shown(doc: &Doc, level: &Level<'_>, is_whole: bool) -> Option<String> {
    let place = if is_whole || !level.has_key() {
        let place = level.place();
        // Like the JSON, the inspection leaves out a blank top-level counter. A top-level container's path has two
        // segments: its name and its type.
        if level.shape == Some(Shape::Counter)
            && level.container.segments().count() == 2
            && doc.is_blank(&place)
        {
            return None;
        }
        place
    } else if level.has_register() {
        // A level without a shape is the position of a moved item, which is stored two segments below that item.
        let entry = level.entry.above(if level.shape.is_none() { 2 } else { 0 });
        match doc.register(entry).held? {
            Held::Container(shape) => Place::in_entry(&entry.to_path(), shape),
            held => return Some(preview_value(Some(held))),
        }
    } else {
        // The key of a set is its element.
        return Some(preview(&level.key()));
    };
    Some(match place.shape() {
        Shape::Map | Shape::List | Shape::Set => place.shape().name().into(),
        _ => preview_of(doc, &place),
    })
}
