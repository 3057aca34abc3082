//! What changed, and taking it back.

use super::{test, *};
use quorate::crdt::doc::Step;
use quorate_testing::scaled;

#[test]
fn undoing_brings_everything_back_and_redoing_it_again() {
    for seed in 0..scaled(60) {
        let mut random = Random::new(seed);
        let mut doc = doc(1);
        // A sum that is counted back to nothing is zero, and there.
        doc.increment(Micros(0), &place("visits", Shape::Counter), 1)
            .expect("small");
        doc.watch(true);
        let mut done = Vec::new();
        for step in 0..30 {
            let before = json(&doc);
            for _ in 0..=random.below(4) {
                act(&mut doc, &mut random, Micros(step));
            }
            let (changes, undo) = doc.changes();
            assert!(changes.is_empty() || !undo.is_empty());
            if json(&doc) != before {
                assert!(!changes.is_empty());
            }
            done.push((before, undo, json(&doc)));
        }
        let mut undone = Vec::new();
        for (before, undo, after) in done.into_iter().rev() {
            doc.undo(Micros(50), &undo).expect("sound");
            assert_eq!(json(&doc), before, "seed {seed}");
            undone.push((doc.changes().1, after));
        }
        for (redo, after) in undone.into_iter().rev() {
            doc.undo(Micros(60), &redo).expect("sound");
            assert_eq!(json(&doc), after, "seed {seed}");
            doc.changes();
        }
        assert_eq!(json(&reopen(&doc)), json(&doc));
    }
}

#[test]
fn a_change_says_where_it_is_and_what_was_there() {
    let todos = place("todos", Shape::List);
    let (mut left, mut right) = (doc(1), doc(2));
    right.watch(true);
    let name = left
        .insert(Micros(1), &todos, 0, Held::Container(Shape::Map))
        .expect("in range");
    let todo = todos
        .within(Key::Item(&name), Shape::Map)
        .expect("not deep");
    left.put(Micros(1), &todo, Key::Name("title"), Held::Json("1"))
        .expect("there");
    let mut changes = |left: &mut Doc| {
        exchange(left, &mut right);
        let changes = right.changes().0.into_iter();
        let text =
            |json: Option<quorate::crdt::doc::Json>| json.map_or("none".into(), |json| json.text);
        changes
            .map(|change| (change.path, text(change.old), text(change.new)))
            .collect::<Vec<_>>()
    };
    let item = |index| Step::Item {
        name: name.clone(),
        index,
    };
    let key = |key: &str| Step::Name(key.into());
    assert_eq!(
        changes(&mut left),
        [(
            vec![key("todos"), item(Some(0))],
            "none".into(),
            r#"{"title":1}"#.into()
        )]
    );
    left.put(Micros(2), &todo, Key::Name("title"), Held::Json("2"))
        .expect("there");
    left.add(Micros(2), &place("tags", Shape::Set), "new")
        .expect("a set");
    left.increment(Micros(2), &place("votes", Shape::Counter), 2)
        .expect("small");
    assert_eq!(
        changes(&mut left),
        [
            (vec![key("tags"), key("new")], "none".into(), "true".into()),
            (
                vec![key("todos"), item(Some(0)), key("title")],
                "1".into(),
                "2".into()
            ),
            (vec![key("votes")], "0".into(), "2".into()),
        ]
    );
    left.remove(Micros(3), &todos, Key::Item(&name))
        .expect("there");
    assert_eq!(
        changes(&mut left),
        [(
            vec![key("todos"), item(None)],
            r#"{"title":2}"#.into(),
            "none".into()
        )]
    );
    assert_eq!(changes(&mut left), []);
}

#[test]
fn what_others_have_changed_since_stays() {
    let map = place("map", Shape::Map);
    let mut doc = doc(1);
    doc.watch(true);
    doc.put(Micros(1), &map, Key::Name("mine"), Held::Json("1"))
        .expect("a map");
    doc.put(Micros(1), &map, Key::Name("ours"), Held::Json("1"))
        .expect("a map");
    doc.increment(Micros(1), &place("votes", Shape::Counter), 1)
        .expect("small");
    let undo = doc.changes().1;
    doc.put(Micros(2), &map, Key::Name("ours"), Held::Json("2"))
        .expect("a map");
    doc.increment(Micros(2), &place("votes", Shape::Counter), 5)
        .expect("small");
    doc.undo(Micros(3), &undo).expect("sound");
    assert_eq!(
        json(&doc),
        serde_json::json!({"map": {"ours": 2}, "votes": 5})
    );
}
