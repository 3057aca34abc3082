//! Random histories. The oracle is the JSON of each document, in which every written number is unique.

use std::assert_matches;
use std::collections::BTreeSet;

use quorate::crdt::Replicated;
use quorate::crdt::doc::{Doc, DocError, Held, Key, Place, Shape};
use quorate::crdt::inspect::{
    Action, Comparison, Conflict, ConflictRule, Edit, Inspection, NodeKind, Outcome, compare,
};
use quorate::{Micros, Random};
use quorate_testing::{is_full, scaled};
use serde_json::Value;

use crate::marks::bold;
use crate::{ALL, copy, id, json, place, prune};

/// Written numbers start here, above the value of any counter.
const FIRST_NUMBER: u64 = 1_000_000;
const SHAPES: [Shape; 8] = [
    Shape::Map,
    Shape::Map,
    Shape::List,
    Shape::List,
    Shape::Text,
    Shape::Set,
    Shape::Counter,
    Shape::Flag,
];

struct Users {
    random: Random,
    number: u64,
    /// How many of `SHAPES` they use. Fewer make their edits meet more often.
    shapes: usize,
}

impl Users {
    fn edit(&mut self, doc: &mut Doc) {
        let (now, shape) = (Micros(2 + self.random.below(6)), self.shape());
        // Lists and maps share a name, so that one gets a suffix.
        let name = match shape {
            Shape::Map | Shape::List => "a/b".to_owned(),
            _ => shape.to_string(),
        };
        doc.watch(true);
        let done = self.edit_in(doc, now, &place(&name, shape), 0);
        assert_matches!(done, Ok(()) | Err(DocError::Occupied { .. }));
        if self.random.chance(80) {
            doc.undo(now, &doc.undone()).unwrap();
        }
        doc.watch(false);
    }

    fn shape(&mut self) -> Shape {
        SHAPES[self.random.index(self.shapes)]
    }

    fn edit_in(
        &mut self,
        doc: &mut Doc,
        now: Micros,
        at: &Place,
        depth: u8,
    ) -> Result<(), DocError> {
        self.number += 1;
        let number = self.number.to_string();
        let len = match at.shape() {
            Shape::Text => doc.text_len_utf16(at),
            Shape::Counter | Shape::Flag => doc.exists(at).into(),
            _ => doc.entry_count(at),
        };
        let (name, index) = (
            ["x", "~y"][self.random.index(2)],
            self.random.index(len + 1),
        );
        let item = doc.item(at, index).filter(|_| at.shape() == Shape::List);
        let item = item.map(<[u8]>::to_vec);
        let key = item.as_deref().map_or(Key::Name(name), Key::Item);
        match (at.shape(), self.random.below(12)) {
            (_, 0) => doc.clear(now, at),
            (Shape::Counter, _) => doc.increment(now, at, 1),
            (Shape::Flag, choice) => doc.raise(now, at, choice < 7),
            (Shape::Set, ..7) => doc.add(now, at, name),
            (Shape::Set, _) => doc.discard(now, at, name).map(drop),
            (Shape::Text, ..4) => doc.insert_text_utf16(now, at, index, "añb"),
            (Shape::Text, choice @ 4..7) => {
                doc.insert_text_utf16(now, at, index, "añb")?;
                doc.format_text_utf16(
                    now,
                    at,
                    index / 2,
                    3,
                    &bold(if choice < 6 { "true" } else { "null" }),
                )
            }
            (Shape::Text, _) => doc.delete_text_utf16(now, at, index, (len - index).min(4)),
            (Shape::List, choice) if item.is_none() && choice < 6 => doc
                .insert_map(now, at, index, &[("x", Held::Json(&number))])
                .map(drop),
            (Shape::List, choice) if item.is_none() || choice == 1 => {
                doc.insert(now, at, index, Held::Json(&number)).map(drop)
            }
            (Shape::List, 4..7) => doc.shift(now, at, index, self.random.index(len)),
            (_, 2 | 3) => doc.remove(now, at, key).map(drop),
            (_, choice) if choice < 8 || depth == 2 => doc.put(now, at, key, Held::Json(&number)),
            _ => {
                let shape = match doc.get(at, key) {
                    Some(Held::Container(shape)) => shape,
                    _ => self.shape(),
                };
                self.edit_in(doc, now, &at.within(key, shape).unwrap(), depth + 1)
            }
        }
    }
}

/// Two of three replicas that edit, and sometimes sync and prune.
pub(crate) fn copies(seed: u64) -> [Doc; 2] {
    let (mut random, number) = (Random::new(seed), FIRST_NUMBER);
    let shapes = [1, 3, 5, 8, 8][random.index(5)];
    let (mut users, mut docs) = (
        Users {
            random,
            number,
            shapes,
        },
        [1, 2, 3].map(|it| Doc::new(id(it))),
    );
    for step in 0..users.random.below(70) {
        let (own, other) = (users.random.index(3), users.random.index(3));
        users.edit(&mut docs[own]);
        if step < 40 && users.random.chance(500) {
            let news = docs[own].clone();
            docs[other].merge(&news).unwrap();
        }
        if seed.is_multiple_of(3) && users.random.chance(100) {
            prune(&mut docs[own]);
        }
    }
    let [first, second, _] = docs;
    [first, second]
}

/// The written numbers in a value, with their paths.
fn numbers(value: &Value, path: &str) -> Vec<(String, String)> {
    let inside = |key: &str, value| {
        let key = key.replace('~', "~0").replace('/', "~1");
        numbers(value, &format!("{path}/{key}"))
    };
    match value {
        Value::Object(map) => map.iter().flat_map(|(key, it)| inside(key, it)).collect(),
        Value::Array(list) => (0..)
            .zip(list)
            .flat_map(|(at, it)| inside(&format!("{at}"), it))
            .collect(),
        _ if value.as_u64() > Some(FIRST_NUMBER) => vec![(value.to_string(), path.to_owned())],
        _ => Vec::new(),
    }
}

fn shown_numbers(doc: &Doc) -> BTreeSet<String> {
    numbers(&json(doc), "").into_iter().map(|it| it.0).collect()
}

fn stored_numbers(doc: &Doc) -> BTreeSet<String> {
    let values = doc
        .store()
        .iter()
        .filter_map(|it| it.payload.strip_prefix(&[0, 0]));
    let numbers = values.filter(|value| value.len() == 7 && value.iter().all(u8::is_ascii_digit));
    numbers
        .map(|it| String::from_utf8(it.to_vec()).unwrap())
        .collect()
}

/// Rebuilds the JSON at a path from its nodes, and returns it with their bytes.
fn rebuild(inspection: &Inspection, path: &str, kind: NodeKind) -> (Value, usize) {
    let children = inspection.children(path, 0, ALL).unwrap().items;
    let values = children.iter().map(|node| {
        assert_eq!(inspection.node(&node.path).as_ref(), Some(node));
        match node.kind {
            NodeKind::Container(Shape::Map | Shape::List | Shape::Set) => {
                let (value, bytes) = rebuild(inspection, &node.path, node.kind);
                assert!(bytes <= node.bytes);
                value
            }
            NodeKind::Container(Shape::Text) | NodeKind::Element => node.preview.clone().into(),
            _ => serde_json::from_str(&node.preview).unwrap(),
        }
    });
    let keys = children.iter().map(|node| node.key.clone());
    let value = match kind {
        NodeKind::Container(Shape::Map) => Value::Object(keys.zip(values).collect()),
        _ => values.collect(),
    };
    (value, children.iter().map(|node| node.bytes).sum())
}

fn check_inspection(doc: &Doc, file_bytes: Option<usize>) {
    let inspection = Inspection::new(doc.clone(), file_bytes);
    let summary = inspection.summary();
    let tree = rebuild(&inspection, "", NodeKind::Container(Shape::Map));
    assert_eq!(tree, (json(doc), summary.content_bytes));

    let owned = summary.content_bytes + summary.hidden_bytes + summary.tombstone_bytes;
    let size = file_bytes.unwrap_or_else(|| doc.store().encode().len());
    assert_eq!((owned + summary.other_bytes, summary.bytes), (size, size));
    assert_eq!(
        summary.writers.iter().map(|it| it.bytes).sum::<usize>(),
        owned
    );
    for limit in [0, 1, 3, ALL] {
        let bytes = inspection.largest(limit).into_iter().map(|part| part.bytes);
        assert_eq!(bytes.sum::<usize>(), summary.content_bytes);
    }

    let hidden = inspection.hidden("", ALL).items;
    assert_eq!(hidden.len(), summary.hidden);
    let written = hidden
        .into_iter()
        .filter(|it| it.edit.action == Action::Wrote);
    let written: BTreeSet<String> = written.map(|it| it.edit.preview).collect();
    let shown = shown_numbers(doc);
    // Undo can store a number twice.
    assert_eq!(&written - &shown, &stored_numbers(doc) - &shown);
    assert_eq!(
        inspection.tombstones("", ALL).items.len(),
        doc.store().journal_len()
    );
}

fn sides(conflict: &Conflict) -> [(&Edit, bool); 2] {
    [
        (&conflict.first, conflict.outcome == Outcome::Second),
        (&conflict.second, conflict.outcome == Outcome::First),
    ]
}

fn check_conflict(conflict: &Conflict, docs: &[Doc; 2], merged: &Inspection) {
    let shown = merged.node(&conflict.path);
    if let Some(preview) = &conflict.merged {
        match &shown {
            Some(node) if node.preview.is_empty() && !preview.is_empty() => {
                assert_eq!(node.kind.name(), preview);
            }
            Some(node) => assert_eq!(&node.preview, preview),
            None => panic!("nothing is at the path of {conflict:#?}"),
        }
    }
    let hidden = merged.hidden("", ALL).items;
    for (side, (edit, has_lost)) in sides(conflict).into_iter().enumerate() {
        let Some(dot) = edit.dot else { continue };
        assert!(docs[side].context().contains(dot) && !docs[1 - side].context().contains(dot));
        // A mark is hidden with its text, and is not listed.
        if edit.action == Action::Formatted {
            assert!(has_lost, "{conflict:#?}");
        } else if merged.doc().store().get(dot).is_some() {
            let is_hidden = hidden.iter().any(|it| it.edit.dot == Some(dot));
            assert_eq!(is_hidden, has_lost, "{conflict:#?}");
        }
        if edit.action == Action::Wrote && conflict.outcome != Outcome::Both && !has_lost {
            assert_eq!(
                json(merged.doc())
                    .pointer(&conflict.path)
                    .unwrap()
                    .to_string(),
                edit.preview
            );
        }
    }
}

/// A number that one copy shows, the other has never seen and the merge drops is explained by a conflict.
fn check_losses(docs: &[Doc; 2], comparison: &Comparison) {
    let kept = shown_numbers(&comparison.merged);
    for side in 0..2 {
        let inspection = Inspection::new(docs[side].clone(), None);
        for (number, path) in numbers(&json(&docs[side]), "") {
            let dot = inspection.node(&path).unwrap().dot.unwrap();
            if kept.contains(&number) || docs[1 - side].context().contains(dot) {
                continue;
            }
            let explains = |conflict: &Conflict| {
                let ((edit, has_lost), depth) =
                    (sides(conflict)[side], conflict.path.split('/').count());
                has_lost
                    && edit
                        .path
                        .split('/')
                        .take(depth)
                        .eq(path.split('/').take(depth))
            };
            let conflicts = &comparison.conflicts.items;
            assert!(conflicts.iter().any(explains), "{path}: {conflicts:#?}");
        }
    }
}

#[test]
fn comparisons_and_inspections_agree_with_the_json_of_random_histories() {
    let mut rules = BTreeSet::<ConflictRule>::new();
    let seeds = scaled(1_600);
    for seed in 0..seeds {
        println!("seed {seed}");
        let docs = copies(seed);
        let comparison = compare(&docs[0], &docs[1], id(7), ALL).unwrap();
        let mut expected = copy(&docs[0], 7);
        expected.merge(&docs[1]).unwrap();
        assert_eq!(comparison.merged.to_json(), expected.to_json());

        for (side, missing) in [&comparison.first_lacks, &comparison.second_lacks]
            .iter()
            .enumerate()
        {
            let covers = docs[side].context().covers(docs[1 - side].context());
            assert_eq!(missing.events == 0, covers);
            assert!(
                missing
                    .edits
                    .items
                    .iter()
                    .all(|edit| !edit.path.contains('\u{1}'))
            );
            assert!(!covers || missing.edits.total == 0 && comparison.conflicts.total == 0);
            assert!(missing.edits.total > 0 || json(&docs[side]) == json(&expected));
        }
        let merged = Inspection::new(comparison.merged.clone(), None);
        for conflict in &comparison.conflicts.items {
            check_conflict(conflict, &docs, &merged);
            rules.insert(conflict.rule);
        }
        check_losses(&docs, &comparison);
        check_inspection(&docs[0], None);
        check_inspection(&expected, Some(expected.encode_packed().len()));
        check_inspection(&docs[1], Some(100_000));
    }
    assert!(!is_full() || rules.len() == 17, "{rules:?}");
}
