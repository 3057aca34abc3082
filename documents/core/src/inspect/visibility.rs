//! Finds out whether a stored value shows in its document, and what hides it.

use alloc::vec::Vec;

use quorate_crdt::{Live, Path, PathRef, Replicated};

use super::ConflictRule;
use crate::doc::{Doc, Held, Label, Level, Register, RegisterWrite as _, is_repair};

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
    /// The entry and its register at each depth.
    known: Vec<(PathRef<'a>, Register<'a>)>,
}

impl<'a> Walker<'a> {
    pub(super) fn new(doc: &'a Doc) -> Self {
        let known = Vec::new();
        Self { doc, known }
    }

    /// What hides an event with these levels, if anything does.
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
            let inner = levels.get(depth + 1).map(|inner| inner.shape);
            let rule = match (register.winner, inner) {
                (None, Some(None)) => ConflictRule::DeletionWinsOverMove,
                (None, _) => ConflictRule::DeletedContainerDiscardsEdit,
                (Some(_), Some(None)) => continue,
                (Some(winner), Some(Some(shape))) => {
                    if winner.held() == Some(Held::Container(shape)) {
                        continue;
                    } else if register.has_container(shape) {
                        ConflictRule::KindsDiffer
                    } else {
                        ConflictRule::OverwrittenContainerDiscardsEdit
                    }
                }
                (Some(winner), None) => rule_between(winner, event, level.shape.is_none())?,
            };
            let by = register.winner;
            return Some(Obstacle { rule, depth, by });
        }
        None
    }

    /// The register of an entry. Those of the entries around it must have been read.
    pub(super) fn register(&mut self, depth: usize, entry: PathRef<'a>) -> Register<'a> {
        if self.known.get(depth).is_none_or(|known| known.0 != entry) {
            self.known.truncate(depth);
            self.known.push((entry, self.doc.register(entry)));
        }
        self.known[depth].1
    }
}

/// The rule by which a write lost to the winner of its register. `None` if both have the same value.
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

/// Whether an event holds nothing that a user wrote.
pub(super) fn is_bookkeeping(event: Live<'_>) -> bool {
    is_repair(event) || Label::of(event).is_some_and(|label| label.is_marker() || label.is_cutoff())
}

/// Whether an event clears a sum of a counter.
pub(super) fn is_baseline(event: Live<'_>) -> bool {
    matches!(Label::of(event), Some(Label::Baseline { .. }))
}

pub(super) fn is_container(write: Live<'_>) -> bool {
    matches!(write.held(), Some(Held::Container(_)))
}

/// Visits the live events of a document, and an event without a dot for each text, in path order.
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
