//! Seeded edits of one formatted text, by one replica and by several.

use std::ops::Range;

use quorate::crdt::VersionVector;
use quorate::crdt::doc::{Attributes, TextOp};
use quorate::crdt::sync::{Event, HistoryOptions};
use quorate_testing::scaled;

use super::super::peers::{Steps, at, events};
use super::model::{BLOCK, random_attributes};
use super::{test, *};

/// The characters that all replicas start with. No edit types them.
const ORIGINAL: &str = "ABCDEFGH🙂IJKLMNOP";
const NAMES: [&str; 2] = ["color", "link"];

/// A replica, and the copies of its text that follow its text events and its patches.
struct Editor {
    synced: SyncedDoc,
    text: Place,
    mirrors: [Model; 2],
    /// The updates of its own edits.
    outbox: Vec<Vec<u8>>,
}

/// A call that changed an attribute, with the versions of its replica before and after it.
struct Call {
    characters: String,
    attributes: Attributes,
    before: VersionVector,
    after: VersionVector,
}

impl Editor {
    fn new(seed: u64, string: &str) -> Self {
        let text = &texts()[usize::from(seed % 2 == 1)];
        let mut synced = SyncedDoc::new(seed);
        synced.step(0, |doc, now| doc.insert_text_utf16(now, text, 0, string));
        Self::load(&synced.encode(), text, !seed)
    }

    fn load(bytes: &[u8], text: &Place, seed: u64) -> Self {
        let mut synced = SyncedDoc::load(bytes, seed).unwrap();
        synced.subscribe(true, true);
        synced.subscribe_text(true);
        synced.subscribe_formatting(true);
        let model = Model::of(synced.doc(), text);
        Self {
            synced,
            text: text.clone(),
            mirrors: [model.clone(), model],
            outbox: Vec::new(),
        }
    }

    /// Returns the text, and checks the mirrors against it.
    fn shown(&mut self) -> Model {
        let plain = |ops: Vec<TextOp>| ops.into_iter().map(Into::into).collect::<Vec<_>>();
        let [by_events, by_patches] = &mut self.mirrors;
        for event in events(&mut self.synced) {
            match event {
                Event::Text { ops, .. } => by_events.apply(&plain(ops)).unwrap(),
                Event::FormattedText { ops, .. } => {
                    let is_plain = |it: &FormattedOp| it.attributes.is_empty();
                    assert!(!ops.iter().all(is_plain), "{ops:?}");
                    let last = ops.last().unwrap();
                    assert!(!is_plain(last) || !matches!(last.op, TextOp::RetainUtf16(_)));
                    by_events.apply(&ops).unwrap();
                }
                Event::Changes { patches, .. } => {
                    for patch in patches {
                        let ops = if patch.formatted.is_empty() {
                            plain(patch.text)
                        } else {
                            patch.formatted
                        };
                        by_patches.apply(&ops).unwrap();
                    }
                }
                Event::Update { bytes, origin } if origin == Origin::NONE => {
                    self.outbox.push(bytes);
                }
                _ => {}
            }
        }
        let shown = Model::of(self.synced.doc(), &self.text);
        assert_eq!([&*by_events, &*by_patches], [&shown; 2]);
        shown
    }

    /// The text when it was last checked.
    fn model(&self) -> Model {
        self.mirrors[0].clone()
    }

    fn apply(&mut self, time: u64, ops: &[FormattedOp]) {
        let before = self.model();
        let mut expected = before.clone();
        expected.apply(ops).unwrap();
        let revision = self.synced.doc().revision();
        self.synced.step(time, |doc, now| {
            doc.apply_text_delta_utf16(now, &self.text, ops)
        });
        assert_eq!(self.shown(), expected, "{ops:?}");
        if expected == before && ops.iter().all(|it| matches!(it.op, TextOp::RetainUtf16(_))) {
            assert_eq!(self.synced.doc().revision(), revision, "{ops:?}");
        }
    }

    fn format(&mut self, time: u64, range: Range<usize>, attributes: Attributes) {
        let model = self.model();
        let [skip, op] = [0..range.start, range].map(|part| TextOp::RetainUtf16(model.units(part)));
        self.apply(time, &[skip.into(), FormattedOp::new(op, attributes)]);
    }

    fn insert(&mut self, time: u64, index: usize, string: &str, attributes: Attributes) {
        let skip = TextOp::RetainUtf16(self.model().units(0..index));
        self.apply(
            time,
            &[
                skip.into(),
                FormattedOp::new(TextOp::Insert(string.into()), attributes),
            ],
        );
    }

    fn splice(&mut self, time: u64, range: Range<usize>, string: &str) {
        let mut expected = self.model();
        let index = expected.units(0..range.start);
        self.synced.step(time, |doc, now| {
            doc.delete_text_utf16(now, &self.text, index, expected.units(range.clone()))?;
            doc.insert_text_utf16(now, &self.text, index, string)
        });
        expected.0.drain(range.clone());
        expected.type_text(range.start, string);
        assert_eq!(self.shown(), expected, "{string:?} at {range:?}");
    }

    fn edit(&mut self, time: u64, random: &mut Random, longest: usize) {
        let model = self.model();
        let mut range = random_range(random, &model, longest);
        if random.chance(300) {
            let end = if random.chance(300) {
                range.end
            } else {
                range.start
            };
            return self.splice(time, range.start..end, random_string(random));
        }
        let mut ops = vec![TextOp::RetainUtf16(model.units(0..range.start)).into()];
        for _ in 0..[1, 1, 4][random.index(3)] {
            let units = model.units(range.clone());
            let (op, string) = match (random.below(8), random_string(random)) {
                (0, _) => (TextOp::DeleteUtf16(units), String::new()),
                (1 | 2, string) => (TextOp::Insert(string.into()), string.into()),
                _ => (TextOp::RetainUtf16(units), model.string(range.clone())),
            };
            if !matches!(op, TextOp::Insert(_)) {
                range = range.end..model.0.len().min(range.end + random.index(4));
            }
            let attributes = if string.trim_matches(['\n', '\u{fffc}']).is_empty() {
                attribute(BLOCK, ["null", "1", "2"][random.index(3)])
            } else {
                random_attributes(random)
            };
            ops.push(FormattedOp::new(op, attributes));
        }
        self.apply(time, &ops);
    }

    fn receive(&mut self, update: &[u8]) {
        let made = |doc: &Doc| doc.context().get(doc.store().replica());
        let before = made(self.synced.doc());
        self.synced.apply(at(0), update, Origin::REMOTE).unwrap();
        assert_eq!(made(self.synced.doc()), before, "a merge wrote");
        self.shown();
    }

    fn erase(&mut self, time: u64) {
        let before = self.model();
        self.synced.step(time, Doc::sweep);
        self.synced.prune_all();
        assert_eq!(self.shown(), before);
    }
}

fn random_range(random: &mut Random, model: &Model, longest: usize) -> Range<usize> {
    let start = random.index(model.0.len() + 1);
    start..model.0.len().min(start + 1 + random.index(longest))
}

fn random_string(random: &mut Random) -> &'static str {
    ["a", "😀", "wörd", "\n", "\u{fffc}\n", "b\n😀"][random.index(6)]
}

/// WebAssembly runs only the first seed or two.
fn sweep(full: u64, run: impl Fn(u64) + Sync) {
    quorate_testing::sweep(
        if cfg!(target_arch = "wasm32") {
            2
        } else {
            full
        },
        run,
    );
}

#[test]
fn one_replica_follows_the_model_through_edits_undo_and_restore() {
    sweep(60, |seed| {
        let random = &mut Random::new(seed);
        let mut editor = Editor::new(seed, ORIGINAL);
        let history = editor.synced.keep_history(HistoryOptions::default());
        let mut saved = editor.synced.doc().clone();
        let mut states = vec![editor.model()];
        let mut current = 0_usize;
        for time in 1..100 {
            let revision = editor.synced.doc().revision();
            let choice = random.below(20);
            match choice {
                0..4 => {
                    editor.synced.undo(at(time), history, Origin::NONE).unwrap();
                    current = current.saturating_sub(1);
                }
                4..6 => {
                    editor.synced.redo(at(time), history, Origin::NONE).unwrap();
                    current = (current + 1).min(states.len() - 1);
                }
                6 => saved = reopen(editor.synced.doc()),
                7 => {
                    editor
                        .synced
                        .step(time, |doc, now| doc.restore(now, &saved));
                    assert_eq!(editor.shown(), Model::of(&saved, &editor.text));
                }
                // The clock does not decide between the edits of one replica.
                _ => editor.edit(random.below(9), random, 8),
            }
            editor.synced.end_group(history);
            if choice > 6 && editor.synced.doc().revision() != revision {
                current += 1;
                states.splice(current.., [editor.model()]);
            }
            assert_eq!(editor.shown(), states[current], "step {time}");
            let is_swept = editor.synced.doc().clone().sweep(at(time));
            assert_eq!(is_swept, Ok(false), "step {time} left a needless mark");
        }
        editor.synced.check_invariants();
    });
}

#[test]
fn a_text_with_hundreds_of_marks_follows_the_model() {
    for seed in 0..scaled(2) {
        println!("seed {seed}");
        let random = &mut Random::new(seed);
        let mut editor = Editor::new(seed, &ORIGINAL.repeat(15));
        (0..200).for_each(|time| editor.edit(time, random, 3));
        assert!(editor.synced.doc().store().live_len() > 128);
        for time in 0..50 {
            editor.edit(time, random, 200);
            editor.synced.check_invariants();
        }
    }
}

#[test]
fn appending_in_alternating_formats_follows_the_model_and_keeps_marks_short() {
    for seed in 0..scaled(6) {
        println!("seed {seed}");
        let random = &mut Random::new(seed);
        let mut editor = Editor::new(seed, "a");
        for time in 0..100 {
            let end = editor.model().0.len();
            editor.insert(
                time,
                end,
                ["a", "😀", "word"][random.index(3)],
                random_attributes(random),
            );
            if random.chance(200) {
                editor.edit(time, random, 8);
            }
        }
        let marks = editor.synced.doc().store().iter();
        assert!(marks.map(|mark| mark.payload.len()).max() < Some(160));
    }
}

#[test]
fn appending_under_many_names_follows_the_model() {
    sweep(20, |seed| {
        let random = &mut Random::new(seed);
        let mut editor = Editor::new(seed, "a");
        for time in 0..100 {
            let attributes = attribute(&format!("name{}", random.below(50)), "true");
            editor.insert(time, editor.model().0.len(), "ab", attributes);
            if random.chance(100) {
                editor.edit(time, random, 8);
            }
        }
        editor.erase(100);
        editor.synced.doc().check_invariants();
    });
}

#[test]
fn replacing_a_stack_of_marks_keeps_the_attributes_of_an_embed_its_own() {
    let mut editor = Editor::new(0, "a");
    for index in 1..80 {
        let string = ["\u{fffc}", "b", "c"][index % 3];
        editor.insert(
            1,
            index,
            string,
            attribute("color", ["1", "1", "2"][index % 3]),
        );
    }
    for index in (4..80).step_by(3).rev() {
        editor.synced.splice(index, 0, "x");
        assert_eq!(editor.shown().value(index, "color"), None, "at {index}");
    }
}

/// The latest value among the calls on a character that no other such call has seen.
fn expected_value<'a>(calls: &'a [Call], character: char, name: &str) -> Option<&'a str> {
    let covering = calls
        .iter()
        .filter(|call| call.characters.contains(character) && call.attributes.get(name).is_some());
    let has_seen = |later: &Call, call: &Call| {
        let mut made = call
            .after
            .iter()
            .filter(|&(replica, last)| call.before.get(replica) < last);
        made.all(|(replica, last)| later.before.get(replica) >= last)
    };
    covering
        .clone()
        .filter(|call| !covering.clone().any(|later| has_seen(later, call)))
        .filter_map(|call| call.attributes.get(name))
        .rfind(|&value| value != "null")
}

fn converge(editors: &mut [Editor; 3]) -> Model {
    for (to, from) in [(0, 1), (0, 2), (1, 0), (2, 0)] {
        if let Some(update) = editors[from]
            .synced
            .update_for(&editors[to].synced.version())
            .unwrap()
        {
            editors[to].receive(&update);
        }
    }
    let [first, second, third] = editors.each_mut().map(Editor::shown);
    assert_eq!([&second, &third], [&first; 2]);
    first
}

/// Edits concurrently, and delivers some of the updates in any order.
fn collaborate(
    editors: &mut [Editor; 3],
    random: &mut Random,
    times: Range<u64>,
    calls: &mut Vec<Call>,
) {
    let mut updates: Vec<Vec<u8>> = Vec::new();
    for time in times {
        let editor = &mut editors[random.index(3)];
        let model = editor.model();
        let range = random_range(random, &model, 10);
        let value = if random.chance(400) {
            "null".into()
        } else {
            time.to_string()
        };
        let attributes = attribute(NAMES[random.index(2)], &value);
        match random.below(20) {
            0 => {
                *editor = Editor::load(
                    &editor.synced.encode_packed(),
                    &editor.text,
                    random.next_u64(),
                );
                assert_eq!(editor.shown(), model);
            }
            1 | 2 => editor.erase(time),
            3 => editor.splice(time, range.start..range.end.min(range.start + 3), ""),
            4 | 5 => editor.splice(time, range.start..range.start, "a"),
            6 => editor.insert(time, range.start, "😀", attributes),
            7..13 => {
                for _ in 0..updates.len() {
                    editor.receive(&updates[random.index(updates.len())]);
                }
            }
            _ => {
                let before = editor.synced.doc().context().clone();
                editor.format(time, range.clone(), attributes.clone());
                let after = editor.synced.doc().context().clone();
                if after != before {
                    calls.push(Call {
                        characters: model.string(range),
                        attributes,
                        before,
                        after,
                    });
                }
            }
        }
        updates.append(&mut editor.outbox);
    }
}

#[test]
fn replicas_converge_on_the_latest_values_that_no_edit_has_overwritten() {
    sweep(100, |seed| {
        let random = &mut Random::new(seed);
        let first = Editor::new(seed, ORIGINAL);
        let mut editors =
            [(); 3].map(|()| Editor::load(&first.synced.encode(), &first.text, random.next_u64()));
        let mut calls = Vec::new();
        for times in [1..30, 30..60, 60..90] {
            collaborate(&mut editors, random, times, &mut calls);
            let merged = converge(&mut editors);
            for (character, style) in merged.0.iter().filter(|it| ORIGINAL.contains(it.0)) {
                for name in NAMES {
                    let expected = expected_value(&calls, *character, name);
                    assert_eq!(
                        style.get(name).map(String::as_str),
                        expected,
                        "{name} of {character}"
                    );
                }
            }
        }

        // Each replica removes a third of the formatting.
        let length = editors[0].shown().0.len();
        for (part, editor) in editors.iter_mut().enumerate() {
            for name in NAMES {
                editor.format(
                    90,
                    part * length / 3..(part + 1) * length / 3,
                    attribute(name, "null"),
                );
            }
        }
        converge(&mut editors);
        editors[0].erase(91);
        let bytes = editors[0].synced.doc().encode();
        assert!(
            !NAMES
                .iter()
                .any(|name| String::from_utf8_lossy(&bytes).contains(name))
        );
    });
}
