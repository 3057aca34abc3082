//! Derives the attributes of each character from the marks that a replica holds.
//!
//! It reads only the name and the value of a mark. What the mark covers follows from the user's call, and what it
//! overwrites from the marks that its author held. Where a call flattens a stack of marks, the range of each new one is
//! checked against what its author saw there.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::Range;

use quorate::crdt::doc::{Doc, Place, Shape};

use super::super::marks::model::Model;
use super::ledger::{ChangeId, Ledger, View, WriteId};
use super::write::Content;
use super::{Edit, Oracle, Property, Verdict};

/// A call may write the formatting of other characters again only in place of this many marks.
const DEEPEST_STACK: usize = 15;

/// What the author of a mark saw.
#[derive(Default)]
pub(super) struct Intent {
    /// The characters before, in and after the mark.
    parts: [String; 3],
    /// The originals of the marks that the author kept.
    overwrites: BTreeSet<usize>,
}

/// A mark in one text. The two ranges differ by the characters at its ends that its author did not see.
struct Placed {
    id: WriteId,
    certain: Range<usize>,
    possible: Range<usize>,
}

impl Ledger {
    /// Records what the marks of an edit are meant to do. Returns whether it has flattened a stack.
    pub(super) fn enter_marks(
        &mut self,
        edit: &Edit,
        doc: &Doc,
        after: &View,
        own: ChangeId,
    ) -> Verdict<bool> {
        let change = &self.changes[own];
        let is_mark = |&&id: &&WriteId| self.records[id].write.content == Content::Mark;
        let may_flatten = change.removed.iter().filter(is_mark).count() >= DEEPEST_STACK;
        let mut has_flattened = false;
        for &id in change.added.iter().filter(is_mark) {
            let write = self.write(id);
            let is_asked = write.owner == edit.target && write.time == edit.time;
            Property::Intention.require(is_asked, || format!("{edit:?} wrote {write:?}"))?;
            let kept = self.marks[&edit.target]
                .iter()
                .filter(|&&other| other != id && after.holds(other));
            let mut intent = Intent {
                overwrites: kept.map(|&other| self.records[other].original).collect(),
                ..Intent::default()
            };
            if let Some(mut range) = edit.characters.clone() {
                let model = Model::of(doc, &text_at(edit.target.as_bytes()));
                let (name, value) = write.attribute();
                let shows = |index| model.value(index, name).unwrap_or("null") == value;
                // The mark of a keystroke can extend that of the previous one.
                let is_keystroke = matches!(edit.tokens.len(), 1 | 2);
                let mut start = range.start;
                while is_keystroke && start > 0 && model.value(start - 1, name) == Some(value) {
                    start -= 1;
                }
                let units = doc.mark_range(&edit.target, write.dot).expect("it is held");
                let covered = index_at(&model, units.start)..index_at(&model, units.end);
                if may_flatten {
                    has_flattened |= covered != range;
                    (start, range) = (covered.start, covered.clone());
                }
                let is_right = (start..=range.start).contains(&covered.start)
                    && covered.end == range.end
                    && covered.clone().all(shows);
                Property::Formatting.require(is_right, || {
                    format!("{edit:?} wrote {name}: {value} over {covered:?}")
                })?;
                let rest = range.end..model.0.len();
                intent.parts = [0..start, range, rest].map(|part| model.string(part));
            }
            self.intents.insert(self.records[id].original, intent);
        }
        Ok(has_flattened)
    }

    /// Records the marks that an undo has written for the first time. Returns whether there are any.
    pub(super) fn enter_corrections(&mut self, doc: &Doc, after: &View, own: ChangeId) -> bool {
        let mut has_any = false;
        for &id in &self.changes[own].added {
            let (write, original) = (self.write(id), self.records[id].original);
            if write.content != Content::Mark || self.intents.contains_key(&original) {
                continue;
            }
            let model = Model::of(doc, &text_at(write.owner.as_bytes()));
            let units = doc.mark_range(&write.owner, write.dot).expect("it is held");
            let covered = index_at(&model, units.start)..index_at(&model, units.end);
            // An undo of several steps can restore further marks afterwards.
            let is_earlier = |other: WriteId| {
                self.records[other].change != own || self.write(other).dot < write.dot
            };
            let kept = self.marks[&write.owner]
                .iter()
                .filter(|&&other| is_earlier(other) && after.holds(other));
            let intent = Intent {
                parts: [
                    0..covered.start,
                    covered.clone(),
                    covered.end..model.0.len(),
                ]
                .map(|part| model.string(part)),
                overwrites: kept.map(|&other| self.records[other].original).collect(),
            };
            self.intents.insert(original, intent);
            has_any = true;
        }
        has_any
    }

    fn intent(&self, id: WriteId) -> &Intent {
        &self.intents[&self.records[id].original]
    }

    fn place_mark(&self, id: WriteId, indices: &BTreeMap<char, usize>) -> Placed {
        let [before, inside, after] = &self.intent(id).parts;
        let start = |part: &str| part.chars().find_map(|it| indices.get(&it).copied());
        let end = |part: &str| {
            part.chars()
                .rev()
                .find_map(|it| indices.get(&it))
                .map_or(0, |last| last + 1)
        };
        Placed {
            id,
            certain: start(inside).unwrap_or(0)..end(inside),
            possible: end(before)..start(after).unwrap_or(indices.len()),
        }
    }

    /// Whether a character may show a value: the latest of those that no covering mark overwrites.
    fn allows(&self, marks: &[Placed], index: usize, shown: Option<&str>) -> bool {
        let certain = || marks.iter().filter(|mark| mark.certain.contains(&index));
        let possible = || marks.iter().filter(|mark| mark.possible.contains(&index));
        let value =
            |mark: &Placed| Some(self.write(mark.id).attribute().1).filter(|&it| it != "null");
        let hides = |upper: &Placed, lower: &Placed| {
            self.intent(upper.id)
                .overwrites
                .contains(&self.records[lower.id].original)
        };
        let latest = certain()
            .filter(|mark| value(mark).is_some() && !possible().any(|other| hides(other, mark)))
            .map(|mark| self.write(mark.id).time)
            .max();
        if shown.is_none() {
            return latest.is_none();
        }
        possible().any(|mark| {
            value(mark) == shown
                && Some(self.write(mark.id).time) >= latest
                && !certain().any(|other| hides(other, mark))
        })
    }

    fn check_text(&self, held: &[WriteId], model: &Model) -> Verdict {
        let indices = model.0.iter().map(|it| it.0).zip(0..).collect();
        let names = model.0.iter().flat_map(|(_, style)| style.keys());
        let mut by_name: BTreeMap<&str, _> = names.map(|name| (&**name, Vec::new())).collect();
        for &id in held {
            let marks = by_name.entry(self.write(id).attribute().0).or_default();
            marks.push(self.place_mark(id, &indices));
        }
        for (name, marks) in by_name {
            let is_wrong = |&index: &usize| !self.allows(&marks, index, model.value(index, name));
            let wrong = (0..model.0.len()).find(is_wrong);
            Property::Formatting.require(wrong.is_none(), || {
                format!(
                    "{name} is wrong in {:?}",
                    wrong.map(|index| &model.0[index])
                )
            })?;
        }
        Ok(())
    }
}

impl Oracle {
    /// Checks the attributes in every text that was ever formatted.
    pub(in super::super) fn check_formatting(&mut self, view: &View, doc: &Doc) -> Verdict {
        for (path, marks) in &self.ledger.marks {
            let model = Model::of(doc, &text_at(path.as_bytes()));
            let held: Vec<WriteId> = marks.iter().copied().filter(|&id| view.holds(id)).collect();
            let originals: BTreeSet<usize> = held
                .iter()
                .map(|&id| self.ledger.records[id].original)
                .collect();
            let mut state = DefaultHasher::new();
            (originals, model.string(0..model.0.len())).hash(&mut state);
            if let Some(earlier) = self.formatted.get(&state.finish()) {
                Property::Formatting.require(*earlier == model, || {
                    format!("the same characters and marks in {path} had other attributes before")
                })?;
                continue;
            }
            self.ledger.check_text(&held, &model)?;
            self.formatted.insert(state.finish(), model);
            for &id in &held {
                let record = &self.ledger.records[id];
                let situations = [
                    (
                        record.write.attribute().1 == "null",
                        "part of a mark removed",
                    ),
                    (
                        self.ledger.copies[record.original][0] != id,
                        "mark restored",
                    ),
                    (!record.write.enclosing.is_empty(), "mark in a nested text"),
                ];
                self.reached
                    .extend(situations.iter().filter(|it| it.0).map(|it| it.1));
            }
        }
        Ok(())
    }
}

/// The number of characters in so many UTF-16 code units.
fn index_at(model: &Model, units: usize) -> usize {
    (0..=model.0.len())
        .find(|&end| model.units(0..end) >= units)
        .unwrap()
}

fn text_at(path: &[u8]) -> Place {
    Place::from_bytes(path, Shape::Text).expect("a text")
}
