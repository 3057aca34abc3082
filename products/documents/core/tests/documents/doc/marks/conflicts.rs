//! Which marks an edit writes. On one replica, a mark that is too wide or written again shows no difference, but it
//! overrides a concurrent edit.

use std::collections::BTreeMap;
use std::ops::Range;

use quorate::crdt::doc::{Attributes, TextOp};

use super::{test, *};

/// A replica of one text. Its clock advances with each edit.
struct User {
    doc: Doc,
    now: Micros,
}

impl User {
    fn new(string: &str) -> Self {
        let mut user = Self {
            doc: doc(1),
            now: NOW,
        };
        user.doc.watch(true);
        user.type_text(0, string);
        user
    }

    fn fork(&self) -> Self {
        let mut doc = doc(2);
        doc.merge(&self.doc).unwrap();
        Self { doc, now: self.now }
    }

    fn type_text(&mut self, index: usize, string: &str) {
        self.doc
            .insert_text_utf16(self.now, &text(), index, string)
            .unwrap();
    }

    fn apply(&mut self, index: usize, ops: &[FormattedOp]) {
        self.now = Micros(self.now.0 + 1);
        let ops = [&[TextOp::RetainUtf16(index).into()], ops].concat();
        self.doc
            .apply_text_delta_utf16(self.now, &text(), &ops)
            .unwrap();
    }

    fn format(&mut self, range: Range<usize>, name: &str, value: &str) {
        self.apply(range.start, &[retain(range.len(), attribute(name, value))]);
    }

    fn append(&mut self, string: &str, attributes: Attributes) {
        self.apply(
            self.doc.text_len_utf16(&text()),
            &[insert(string, attributes)],
        );
    }

    fn merge(&mut self, other: &Self) -> &Self {
        self.doc.merge(&other.doc).unwrap();
        self
    }

    /// The value of an attribute for each character, or a dot.
    fn values(&self, name: &str) -> String {
        self.doc.check_invariants();
        let model = Model::of(&self.doc, &text());
        (0..model.0.len())
            .map(|index| model.value(index, name).unwrap_or("."))
            .collect()
    }

    fn marks(&self) -> usize {
        self.doc.store().iter().count()
    }

    /// Whether an edit leaves the first character alone, so that a concurrent removal of its attribute holds.
    fn keeps_removal(&mut self, name: &str, edit: impl FnOnce(&mut Self)) -> bool {
        let mut other = self.fork();
        other.format(0..1, name, "null");
        edit(self);
        other.merge(self).values(name).starts_with('.')
    }
}

fn text() -> Place {
    place("text", Shape::Text)
}

fn insert(string: &str, attributes: Attributes) -> FormattedOp {
    FormattedOp::new(TextOp::Insert(string.into()), attributes)
}

fn retain(length: usize, attributes: Attributes) -> FormattedOp {
    FormattedOp::new(TextOp::RetainUtf16(length), attributes)
}

fn link() -> Attributes {
    attribute("link", "1")
}

fn twenty_names(value: &str) -> Attributes {
    (0..20).fold(Attributes::new(), |all, number| {
        all.with(&format!("name{number}"), value).unwrap()
    })
}

#[test]
fn only_a_keystroke_replaces_the_mark_of_the_keystroke_before_it() {
    let mut typist = User::new("");
    for key in ["a", "😀", "b"] {
        typist.append(key, link());
    }
    assert_eq!(typist.marks(), 1);

    for (first, next) in [
        ("a", vec![insert("pasted", link())]),
        ("a", vec![retain(1, link())]),
        (
            "a",
            vec![insert("b", link()), insert("c", Attributes::new())],
        ),
        ("pasted", vec![insert("b", link())]),
    ] {
        let mut user = User::new("z");
        user.apply(0, &[insert(first, link())]);
        assert!(
            user.keeps_removal("link", |it| it.apply(first.len(), &next)),
            "{next:?}"
        );
    }
}

#[test]
fn formatting_lines_skips_those_that_have_the_value() {
    let mut user = User::new("\n\n");
    user.format(0..1, "align", "1");
    assert!(user.keeps_removal("align", |it| it.format(0..2, "align", "1")));
}

#[test]
fn concurrent_typing_at_the_ends_of_a_mark_follows_its_kind() {
    for (string, name, [old, new], expected) in [
        ("abc", "bold", ["null", "1"], "..11."),
        ("a\nc", "bold", ["null", "1"], "..1.."),
        ("abc", "link", ["null", "1"], "..1.."),
        ("abc", "link", ["1", "null"], "1...1"),
    ] {
        let mut user = User::new(string);
        user.format(0..3, name, old);
        let mut typist = user.fork();
        user.format(1..2, name, new);
        typist.type_text(2, "x");
        typist.type_text(1, "x");
        assert_eq!(user.merge(&typist).values(name), expected, "{string:?}");
    }
}

#[test]
fn spans_share_a_mark_unless_a_gap_or_the_value_of_a_line_is_between_them() {
    let bold = |value| retain(1, attribute("bold", value));
    let mut user = User::new("abc\n");
    user.apply(
        0,
        &[
            bold("1"),
            TextOp::RetainUtf16(1).into(),
            bold("1"),
            bold("1"),
        ],
    );
    user.type_text(4, "d");
    assert_eq!(user.values("bold"), "1.11.");

    let mut user = User::new("ab\nc");
    user.format(0..4, "bold", "1");
    user.apply(1, &[bold("null"), bold("null"), bold("null")]);
    assert_eq!(user.marks(), 2);
}

#[test]
fn shallow_stacks_are_not_written_again() {
    let edits: [fn(&mut User); 3] = [
        |it| {
            for value in ["2", "3", "4", "5"] {
                it.append("c", twenty_names(value));
            }
        },
        |it| it.append("c", twenty_names("1").with("name0", "null").unwrap()),
        |it| {
            it.apply(1, &[retain(2, twenty_names("null"))]);
            it.append("c", Attributes::new());
        },
    ];
    for (number, edit) in edits.into_iter().enumerate() {
        let mut user = User::new("");
        user.append("abc", twenty_names("1"));
        assert!(user.keeps_removal("name0", edit), "edit {number}");
    }
}

#[test]
fn many_attributes_that_end_together_keep_one_mark_each() {
    let mut user = User::new("");
    user.append("abc", twenty_names("1"));
    user.append("def", Attributes::new());
    assert_eq!(user.marks(), 20);

    // Inside their range, each needs a `null`, which is written once.
    let events = |user: &User| user.doc.context().get(user.doc.store().replica());
    let before = events(&user);
    user.apply(1, &[insert("x", Attributes::new())]);
    assert_eq!(events(&user) - before, 21);
}

#[test]
fn replacing_a_stack_does_not_isolate_the_text_before_an_embed() {
    let mut user = User::new("");
    for (string, value) in [("x", "2"), ("a", "1"), ("\u{fffc}", "2")] {
        user.append(string, attribute("color", value));
    }
    user.format(2..3, "color", "1");
    for value in ["3", "2"].repeat(10) {
        user.append("b", attribute("color", value));
    }
    user.type_text(2, "y");
    assert_eq!(&user.values("color")[..4], "2111");
}

#[test]
fn undo_brings_back_a_mark_unless_its_replacement_was_removed() {
    fn halves(user: &mut User) {
        user.format(1..2, "color", "2");
        user.format(2..3, "color", "3");
    }
    let undone = |step: fn(&mut User), removed: Range<usize>, name: &str| {
        let mut user = User::new("abcd");
        user.format(1..3, "color", "1");
        user.doc.changes();
        step(&mut user);
        let undo = user.doc.changes().1;
        let mut other = user.fork();
        other.format(removed, name, "null");
        user.merge(&other);
        user.doc.undo(user.now, &undo).unwrap();
        user.values("color")
    };
    assert_eq!(
        undone(|it| it.format(1..3, "color", "2"), 1..3, "color"),
        "...."
    );
    assert_eq!(&undone(halves, 1..2, "color")[2..], "1.");
    assert_eq!(&undone(halves, 2..3, "color")[..2], ".1");
    let other_name = |it: &mut User| {
        it.format(1..3, "color", "null");
        it.format(1..3, "bold", "1");
    };
    assert_eq!(undone(other_name, 1..3, "bold"), ".11.");
    let deletion = |it: &mut User| {
        it.apply(1, &[TextOp::DeleteUtf16(2).into()]);
        it.format(0..2, "color", "2");
    };
    assert_eq!(undone(deletion, 0..2, "color"), ".11.");
}

#[test]
fn a_mark_that_returns_loses_to_a_later_concurrent_one() {
    for is_restore in [false, true] {
        let mut user = User::new("a");
        let mut other = user.fork();
        user.format(0..1, "color", "1");
        other.now = Micros(10);
        other.format(0..1, "color", "2");
        let saved = user.doc.clone();
        user.doc.changes();
        user.format(0..1, "color", "null");
        if is_restore {
            user.doc.restore(Micros(20), &saved).unwrap();
        } else {
            user.doc.undo(Micros(20), &user.doc.undone()).unwrap();
        }
        assert_eq!(user.values("color"), "1");
        assert_eq!(user.merge(&other).values("color"), "2");
    }
}

#[test]
fn a_restore_leaves_the_marks_that_have_not_changed() {
    let mut user = User::new("a");
    user.format(0..1, "bold", "1");
    let saved = user.doc.clone();
    assert!(user.keeps_removal("bold", |it| it.doc.restore(NOW, &saved).unwrap()));
}

#[test]
fn two_marks_with_the_same_hash_get_different_ids() {
    // The marks of one edit differ only in their names, so a search finds two names whose marks collide.
    let mut sample = User::new("a");
    sample.format(0..1, "0000000", "1");
    let mut payload = sample.doc.store().iter().next().unwrap().payload.to_vec();
    let start = payload.windows(7).position(|it| it == b"0000000").unwrap();
    let (seed, mut names) = (hash(text().as_bytes()), BTreeMap::new());
    let collision = (0..10_000_000).find_map(|number| {
        let name = format!("{number:07}");
        payload[start..][..7].copy_from_slice(name.as_bytes());
        let other = names.insert(hash_with_seed(&payload, seed) >> 32, name.clone())?;
        Some([other, name])
    });
    let [one, other] = &collision.unwrap();
    let mut user = User::new("a");
    user.apply(
        0,
        &[retain(1, attribute(one, "1").with(other, "1").unwrap())],
    );
    assert_eq!([user.values(one), user.values(other)], ["1", "1"]);
}
