//! Finds out whether a stored value shows in its document, and what hides it.
//!
//! Each map key and list item has a *register* with its concurrent writes, of which one wins. The contents of a nested
//! container are stored beside that register, and show while the winner names a container of their type. So an event
//! is checked against every register on its path, from the outermost. The first that disagrees is its *obstacle*.
//!
//! A container whose creation was undone has no winner. Its marker stands in for one while it has contents.

use alloc::vec::Vec;

use quorate_crdt::{Live, Path, PathRef, Replicated};

use super::ConflictRule;
use crate::doc::{Doc, Held, Label, Level, Register, RegisterWrite as _, Shape, is_repair};

/// The reason why a live event does not show.
#[derive(Clone, Copy)]
pub(super) struct Obstacle<'a> {
    pub(super) rule: ConflictRule,
    /// The index of the level whose register hides the event.
    pub(super) depth: usize,
    /// The write that this register shows, unless it is empty.
    pub(super) by: Option<Live<'a>>,
}

/// Reads the registers around events. If the events come in path order, each register is read once.
pub(super) struct Walker<'a> {
    doc: &'a Doc,
    /// The entry and its register at each depth of the path that was read last.
    known: Vec<(PathRef<'a>, Register<'a>)>,
}

/// What an event is, as seen from one of the entries on its path.
#[derive(Clone, Copy)]
enum Inside {
    /// A write to the entry's own register.
    Write,
    /// A move of the list item that the entry is.
    Move,
    /// Part of a nested container of this type.
    Container(Shape),
}

impl Inside {
    /// `next` is the level that follows the entry's on the path.
    fn of(next: Option<&Level<'_>>) -> Self {
        match next {
            None => Self::Write,
            Some(level) => level.shape.map_or(Self::Move, Self::Container),
        }
    }
}

impl<'a> Walker<'a> {
    pub(super) fn new(doc: &'a Doc) -> Self {
        let known = Vec::new();
        Self { doc, known }
    }

    /// Returns what hides an event, or `None` if it shows. `levels` are those of the event's path.
    pub(super) fn obstacle(
        &mut self,
        levels: &[Level<'a>],
        event: Live<'_>,
    ) -> Option<Obstacle<'a>> {
        for (depth, level) in levels.iter().enumerate() {
            if !level.has_register() {
                break;
            }
            let register = self.register(depth, level.entry);
            let inside = Inside::of(levels.get(depth + 1));
            if let (None, Some(Held::Container(shown))) = (register.winner, register.held) {
                // Markers are stored like the rows of a counter in their entry. The container may have no other event.
                let is_own_marker =
                    depth + 2 == levels.len() && Label::of(event).is_some_and(Label::is_marker);
                match inside {
                    Inside::Move => continue,
                    Inside::Container(shape) if shape == shown || is_own_marker => continue,
                    _ => {}
                }
            }
            let rule = match (register.winner, inside) {
                (None, Inside::Move) => ConflictRule::DeletionWinsOverMove,
                (None, _) => ConflictRule::DeletedContainerDiscardsEdit,
                // A move applies to an item whatever its value is.
                (Some(_), Inside::Move) => continue,
                (Some(winner), Inside::Container(shape)) => {
                    if winner.held() == Some(Held::Container(shape)) {
                        continue;
                    } else if register.has_container(shape) {
                        // The write that created the container is still live, so the winner is concurrent with it.
                        ConflictRule::KindsDiffer
                    } else {
                        ConflictRule::OverwrittenContainerDiscardsEdit
                    }
                }
                (Some(winner), Inside::Write) => {
                    let is_move = level.shape.is_none();
                    rule_between(winner, event, is_move)?
                }
            };
            let by = register.winner;
            return Some(Obstacle { rule, depth, by });
        }
        None
    }

    /// Returns the register of an entry. `known` is indexed by depth, so the registers of the entries around this one
    /// must have been read first.
    pub(super) fn register(&mut self, depth: usize, entry: PathRef<'a>) -> Register<'a> {
        if self.known.get(depth).is_none_or(|known| known.0 != entry) {
            self.known.truncate(depth);
            self.known.push((entry, self.doc.register(entry)));
        }
        self.known[depth].1
    }
}

/// Returns the rule by which a write lost to the winner of its register. Returns `None` if the write is the winner or
/// has the same value, because its value shows then.
fn rule_between(winner: Live<'_>, event: Live<'_>, is_move: bool) -> Option<ConflictRule> {
    if winner.dot == event.dot || winner.has_value_of(event) {
        return None;
    }
    Some(
        if !is_move && (is_container(winner) || is_container(event)) {
            ConflictRule::KindsDiffer
        } else if winner.ties_with(event) {
            ConflictRule::ReplicaIdBreaksTie
        } else if is_move {
            ConflictRule::LaterMoveWins
        } else {
            ConflictRule::LaterWriteWins
        },
    )
}

/// Returns whether an event holds nothing that a user wrote: a repair, the marker of an undone container, or a
/// counter's cutoff. `FORMAT.md` defines them under "Running sums".
pub(super) fn is_bookkeeping(event: Live<'_>) -> bool {
    is_repair(event) || Label::of(event).is_some_and(|label| label.is_marker() || label.is_cutoff())
}

/// Whether an event clears a sum of a counter.
pub(super) fn is_baseline(event: Live<'_>) -> bool {
    matches!(Label::of(event), Some(Label::Baseline { .. }))
}

/// Returns whether a write to a register creates a nested container.
pub(super) fn is_container(write: Live<'_>) -> bool {
    matches!(write.held(), Some(Held::Container(_)))
}

/// Visits the live events of a document in path order. Characters are stored apart from the other events, so each text
/// is visited once, as a placeholder that has only its path.
pub(super) fn each_event<'a>(doc: &'a Doc, visit: &mut dyn FnMut(Live<'a>)) {
    let mut texts = doc.store().texts.placeholders(&Path::root()).peekable();
    doc.store().each(&mut |events| {
        for &event in events {
            while let Some(text) = texts.next_if(|text| text.path < event.path) {
                visit(text);
            }
            visit(event);
        }
    });
    texts.for_each(visit);
}
