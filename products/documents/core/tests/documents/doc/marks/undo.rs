//! Undo and redo of formatting beside another user's edits, against a model that knows only characters and values.
//!
//! A step changes some attributes of some characters. Reverting it gives each of those that still shows the step's
//! value its earlier one, and changes nothing else.

use std::collections::{BTreeMap, BTreeSet};

use quorate::crdt::doc::{TextOp, Undo};
use quorate::crdt::sync::HistoryOptions;
use quorate_testing::sweep;

use super::super::peers::{Steps, at};
use super::{test, *};

const LETTERS: &str = "ABCDEFGHIJKL";
const NAMES: [&str; 2] = ["color", "link"];

/// An attribute of a character. Every character occurs once.
type Cell = (char, &'static str);
type Values = BTreeMap<Cell, String>;

/// What a step, an undo or a redo did to the attributes.
struct Step {
    undo: Undo,
    before: Values,
    after: Values,
    /// The number of the other user's calls before it.
    calls_before: usize,
}

fn values(doc: &Doc, text: &Place) -> Values {
    let (model, mut values) = (Model::of(doc, text), Values::new());
    for (index, (character, _)) in model.0.iter().enumerate() {
        for name in NAMES {
            values.insert(
                (*character, name),
                model.value(index, name).unwrap_or("null").into(),
            );
        }
    }
    values
}

/// Gives a random range a value of its own, or none. Returns the attributes that the call has covered.
fn format(doc: &mut Doc, text: &Place, time: u64, random: &mut Random) -> BTreeSet<Cell> {
    let string = doc.read_text(text);
    let start = random.index(string.len());
    let length = 1 + random.index(string.len() - start);
    let (name, unique) = (NAMES[random.index(2)], time.to_string());
    let attributes = attribute(name, if random.chance(400) { "null" } else { &unique });
    // Clocks differ, so the order of two edits must not depend on them.
    doc.format_text_utf16(at(random.below(50)), text, start, length, &attributes)
        .unwrap();
    string[start..][..length]
        .chars()
        .map(|it| (it, name))
        .collect()
}

/// Types a new character with its own attributes, or deletes one.
fn edit_text(doc: &mut Doc, text: &Place, time: u64, random: &mut Random) {
    let length = doc.text_len_utf16(text);
    let op = match u8::try_from(time % 26).unwrap() {
        letter if time < 26 => TextOp::Insert(char::from(b'a' + letter).into()),
        _ if length > 4 => TextOp::DeleteUtf16(1),
        _ => return,
    };
    let ops = [TextOp::RetainUtf16(random.index(length)).into(), op.into()];
    doc.apply_text_delta_utf16(at(time), text, &ops).unwrap();
}

fn check_reversal(step: &Step, calls: &[BTreeSet<Cell>], current: &Values, shown: &Values) {
    assert!(current.keys().eq(shown.keys()));
    for (cell, value) in current {
        let expected = match (step.before.get(cell), step.after.get(cell)) {
            (Some(before), Some(after)) if after == value => before,
            _ => value,
        };
        // The other user has removed an attribute that the step had removed too. That call may have left no mark.
        let is_removed_twice = value == "null"
            && calls[step.calls_before..]
                .iter()
                .any(|call| call.contains(cell));
        // A character that was typed later has no earlier value, and follows its neighbours if it shows the same.
        let is_new = !step.after.contains_key(cell)
            && (value == "null" || step.after.values().any(|it| it == value));
        let is_right =
            shown[cell] == *expected || is_removed_twice && shown[cell] == "null" || is_new;
        assert!(
            is_right,
            "{cell:?} went from {value} to {}, not {expected}",
            shown[cell]
        );
    }
}

#[test]
fn undo_and_redo_change_only_what_their_step_changed() {
    let seeds = if cfg!(target_arch = "wasm32") {
        20
    } else {
        3_000
    };
    sweep(seeds, |seed| {
        let random = &mut Random::new(seed);
        let text = &texts()[random.index(2)];
        let [mut user, mut other] = [1, 2].map(doc);
        user.insert_text_utf16(NOW, text, 0, LETTERS).unwrap();
        user.watch(true);
        let (mut stacks, mut calls) = ([Vec::<Step>::new(), Vec::new()], Vec::new());
        for time in 1..50 {
            exchange(&mut user, &mut other);
            user.changes();
            let before = values(&user, text);
            assert_eq!(values(&other, text), before);
            let choice = random.below(12);
            // An undo goes to the second stack, from which a redo takes it.
            let to = usize::from(matches!(choice, 3..6));
            match choice {
                0..3 => drop(format(&mut user, text, time, random)),
                3..8 => {
                    if let Some(step) = stacks[1 - to].pop() {
                        user.undo(at(time), &step.undo).unwrap();
                        check_reversal(&step, &calls, &before, &values(&user, text));
                    }
                }
                8..11 => calls.push(format(&mut other, text, time, random)),
                _ => edit_text(&mut other, text, time, random),
            }
            let undo = user.undone();
            if !undo.is_empty() {
                if choice < 3 {
                    stacks[1].clear();
                }
                let (after, calls_before) = (values(&user, text), calls.len());
                stacks[to].push(Step {
                    undo,
                    before,
                    after,
                    calls_before,
                });
            }
        }
        user.check_invariants();
    });
}

#[test]
fn undo_leaves_a_concurrent_edit_of_the_same_characters() {
    let [text, _] = &texts();
    for (theirs, expected) in [("2", "1221"), ("3", "1331"), ("null", "1..1")] {
        let [mut user, mut other] = [1, 2].map(SyncedDoc::new);
        let color = |doc: &mut SyncedDoc, time, start, length, value| {
            let attributes = attribute("color", value);
            doc.step(time, |doc, now| {
                doc.format_text_utf16(now, text, start, length, &attributes)
            });
        };
        user.splice(0, 0, "abcd");
        color(&mut user, 2, 0, 4, "1");
        sync(&mut user, &mut other);
        let history = user.keep_history(HistoryOptions::default());
        color(&mut other, 3, 1, 2, theirs);
        color(&mut user, 4, 0, 4, "2");
        sync(&mut user, &mut other);
        user.undo(at(5), history, Origin::NONE).unwrap();
        let model = Model::of(user.doc(), text);
        let shown: String = (0..4)
            .map(|index| model.value(index, "color").unwrap_or("."))
            .collect();
        assert_eq!(shown, expected);
    }
}
