//! Structs that are stored field by field.

use std::collections::BTreeSet;

use quorate::crdt::doc::{DocError, MapMut};
use quorate_testing::scaled;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{test, *};

const NOW: Micros = Micros(1);

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct Card {
    title: String,
    votes: i64,
    done: bool,
    tags: BTreeSet<String>,
    steps: Vec<Task>,
    plain: Task,
    icon: Vec<u8>,
    weight: f32,
    #[serde(skip_serializing_if = "Option::is_none")]
    due: Option<Due>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Task {
    name: String,
    size: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
enum Due {
    Day(u8),
    Week { number: u8 },
}

/// A card with every kind of container, and with keys that [`Card`] lacks.
fn board() -> Result<Doc, DocError> {
    let mut doc = doc(1);
    let mut edit = doc.edit(NOW);
    let mut card = edit.map("card");
    card.text("title").push_str("pack the old tent today")?;
    card.counter("votes").add(2)?;
    card.flag("done").set(false)?;
    card.set_of("tags").insert("trip")?;
    card.set_bytes("icon", &[1])?;
    card.set("weight", &1)?;
    card.set("owner", "ada")?;
    card.set(
        "plain",
        &json!({"name": "a", "size": 1, "serial": u64::MAX}),
    )?;
    let mut steps = card.list("steps");
    for (name, size) in [("poles", 1), ("pegs", 2), ("rope", 3)] {
        let id = steps.push_map()?;
        steps.map(&id).text("name").push_str(name)?;
        steps.map(&id).store(&Task {
            name: name.into(),
            size,
        })?;
        steps.map(&id).set("note", name)?;
    }
    Ok(doc)
}

fn edit_elsewhere(card: &mut MapMut<'_>) -> Result<(), DocError> {
    card.text("title").insert_utf16(17, " 🏕")?;
    card.counter("votes").add(3)?;
    card.set_of("tags").insert("urgent")?;
    card.list("steps").insert(0, &Task::default()).map(drop)
}

#[test]
fn a_draft_keeps_other_edits_whether_they_arrive_before_or_after_it_is_written() {
    for arrives_first in [false, true] {
        let (mut one, mut other) = (board().unwrap(), doc(2));
        exchange(&mut one, &mut other);
        let mut card = one.map("card").draft::<Card>().unwrap();
        edit_elsewhere(&mut other.edit(NOW).map("card")).unwrap();
        if arrives_first {
            exchange(&mut one, &mut other);
        }
        card.title = "Pack the tent today!".into();
        card.votes += 1;
        card.tags = ["gear".into()].into();
        card.steps.remove(1);
        card.steps[1].size = 9;
        card.plain.size = 2;
        card.icon.push(2);
        one.edit(NOW).update(card).unwrap();
        exchange(&mut one, &mut other);
        let steps = json!([
            {"name": "", "size": 0},
            {"name": "poles", "note": "poles", "size": 1},
            {"name": "rope", "note": "rope", "size": 9},
        ]);
        let expected = json!({
            "title": "Pack the tent 🏕 today!", "votes": 6, "done": false, "tags": ["gear", "urgent"], "steps": steps,
            "plain": {"name": "a", "size": 2, "serial": u64::MAX}, "icon": null, "weight": 1, "owner": "ada",
        });
        assert_eq!(json(&other)["card"], expected);
        assert_eq!(other.to_json().bytes[0].1, [1, 2]);
    }
}

#[test]
fn one_change_writes_one_event() {
    type Change = fn(&mut Card);
    let changes: [(Change, u64); 5] = [
        (|_| {}, 0),
        (|card| card.done = true, 1),
        (|card| card.steps.rotate_left(1), 1),
        (|card| card.steps[1].name.push('s'), 1),
        (|card| card.due = Some(Due::Week { number: 1 }), 1),
    ];
    for (change, expected) in changes {
        let mut updated = board().unwrap();
        let events = |doc: &Doc| doc.context().get(doc.store().replica());
        let (before, mut card) = (events(&updated), updated.map("card").draft().unwrap());
        change(&mut card);
        updated.edit(NOW).update(card).unwrap();
        assert_eq!(events(&updated), before + expected);
    }
}

#[test]
fn any_changed_struct_reads_back_and_keeps_its_containers() {
    for seed in 0..scaled(1_000) {
        let (mut doc, mut random) = (board().unwrap(), Random::new(seed));
        for _ in 0..5 {
            let mut card = doc.map("card").draft::<Card>().unwrap();
            let mut words = |most| {
                (0..random.below(most))
                    .map(|_| ["a", "é ", "🧀", "b "][random.index(4)])
                    .collect::<String>()
            };
            card.title = words(12);
            card.tags = [words(2), words(2)].into();
            card.steps.extend([1, 1, u64::MAX].map(|size| Task {
                name: words(2),
                size,
            }));
            card.steps.retain(|_| random.chance(700));
            card.steps.sort_by_cached_key(|_| random.below(2));
            card.due = [None, Some(Due::Day(1)), Some(Due::Week { number: 2 })][random.index(3)];
            card.weight += 0.1;
            card.votes -= 3;
            let expected = Card::clone(&card);
            if random.chance(500) {
                doc.edit(NOW).update(card).unwrap();
            } else {
                doc.edit(NOW).map("card").store(&expected).unwrap();
            }
            assert_eq!(
                *doc.map("card").draft::<Card>().unwrap(),
                expected,
                "seed {seed}"
            );
        }
        assert_eq!(
            doc.edit(NOW).map("card").text("title").push_str("!"),
            Ok(())
        );
        assert_eq!(doc.edit(NOW).map("card").counter("votes").add(1), Ok(()));
    }
}

#[test]
fn concurrent_fields_of_new_structs_merge_and_variants_do_not() {
    let (mut one, mut other) = (doc(1), doc(2));
    one.edit(NOW).map("card").store(&Card::default()).unwrap();
    assert_eq!(*one.map("card").draft::<Card>().unwrap(), Card::default());
    exchange(&mut one, &mut other);
    let [mut first, mut second] = [Card::default(), Card::default()];
    (first.plain.size, first.due) = (5, Some(Due::Day(1)));
    (second.plain.name, second.due) = ("b".into(), Some(Due::Week { number: 2 }));
    one.edit(Micros(2)).map("card").store(&first).unwrap();
    other.edit(Micros(3)).map("card").store(&second).unwrap();
    exchange(&mut one, &mut other);
    second.plain.size = 5;
    assert_eq!(*one.map("card").draft::<Card>().unwrap(), second);
}

#[test]
fn a_refused_struct_or_a_deleted_container_gets_no_write() {
    let mut doc = board().unwrap();
    let steps = doc.map("card").item("steps").unwrap().as_list().unwrap();
    let task = steps
        .item(0)
        .unwrap()
        .as_map()
        .unwrap()
        .draft::<Task>()
        .unwrap();
    let mut card = doc.map("card").draft::<Card>().unwrap();
    doc.edit(NOW).map("card").remove("steps").unwrap();
    let revision = doc.revision();
    let mut edit = doc.edit(NOW);
    let invalid = Card {
        weight: f32::NAN,
        ..Card::default()
    };
    assert_eq!(edit.map("card").store(&invalid), Err(DocError::NotFinite));
    assert_eq!(
        edit.map("card").store(&7),
        Err(DocError::WrongShape { is: Shape::Map })
    );
    assert_eq!(edit.update(task), Err(DocError::Deleted));
    card.steps[0].size = 7;
    assert_eq!(edit.update(card), Ok(()));
    assert_eq!(doc.revision(), revision);
}

#[test]
fn a_type_error_names_the_path() {
    for (item, expected) in [
        (
            json!({"name": "é", "size": "big"}),
            "expected u64, at `card.steps[3].size`",
        ),
        (
            json!({"name": ["a"], "size": 1}),
            "expected a string, at `card.steps[3].name`",
        ),
        (
            json!({"name": "a"}),
            "missing field `size`, at `card.steps[3]`",
        ),
    ] {
        let mut doc = board().unwrap();
        doc.edit(NOW).map("card").list("steps").push(&item).unwrap();
        let steps = doc.map("card").item("steps").unwrap().as_list().unwrap();
        for error in [
            doc.map("card").draft::<Card>().unwrap_err(),
            steps.get::<Task>(3).unwrap_err(),
            doc.to::<std::collections::BTreeMap<String, Card>>()
                .unwrap_err(),
        ] {
            assert!(error.to_string().ends_with(expected), "{error}");
        }
    }
}
