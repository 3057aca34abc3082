//! Marks belong to their text in every report.

use quorate::Micros;
use quorate::crdt::doc::{Attributes, Doc, Key, Place, Shape};
use quorate::crdt::inspect::{ConflictRule, Edit, Inspection, Page, compare};

use crate::{ALL, copy, id, place, prune, within};

const NOW: Micros = Micros(2);

pub(crate) fn bold(value: &str) -> Attributes {
    Attributes::new().with("bold", value).unwrap()
}

/// A document with a top-level text and one with a nested text, each with the text's path.
fn texts() -> [(Doc, Place, &'static str); 2] {
    let nested = within(&place("m", Shape::Map), "t", Shape::Text);
    [(place("t", Shape::Text), "/t"), (nested, "/m/t")].map(|(text, path)| {
        let mut doc = Doc::new(id(1));
        doc.insert_text_utf16(NOW, &text, 0, "hello").unwrap();
        (doc, text, path)
    })
}

fn listed(edits: &Page<Edit>) -> Vec<[&str; 3]> {
    edits
        .items
        .iter()
        .map(|it| [it.action.name(), &it.path, &it.preview])
        .collect()
}

#[test]
fn a_text_has_the_attributes_bytes_and_tombstones_of_its_marks() {
    for (mut doc, text, path) in texts() {
        let long = bold("1")
            .with("comment:7", &format!("{:?}", "a".repeat(1_000)))
            .unwrap();
        doc.format_text_utf16(NOW, &text, 0, 2, &long).unwrap();
        doc.format_text_utf16(NOW, &text, 0, 3, &bold("2")).unwrap();
        let inspection = Inspection::new(doc, None);
        let node = inspection.node(path).unwrap();
        assert_eq!(node.attributes, ["bold", "comment"]);
        assert!(node.bytes > 1_000 && node.children == 0);
        assert_eq!(inspection.children("", 0, ALL).unwrap().total, 1);
        assert_eq!(inspection.summary().hidden, 0);
        assert_eq!(
            listed(&inspection.tombstones(path, ALL)),
            [["deleted marks", path, ""]]
        );
    }
}

#[test]
fn a_comparison_lists_formatting_also_after_pruning() {
    for (mut first, text, path) in texts() {
        first
            .format_text_utf16(NOW, &text, 0, 2, &bold("true"))
            .unwrap();
        let mut second = copy(&first, 2);
        first
            .format_text_utf16(NOW, &text, 0, 2, &bold("null"))
            .unwrap();
        second
            .format_text_utf16(NOW, &text, 3, 2, &bold("true"))
            .unwrap();
        for _ in 0..2 {
            let found = compare(&first, &second, id(3), ALL).unwrap();
            assert_eq!(
                listed(&found.first_lacks.edits),
                [["formatted", path, "bold: true"]]
            );
            assert_eq!(
                listed(&found.second_lacks.edits),
                [["deleted marks", path, ""]]
            );
            assert_eq!(found.conflicts.total, 0);
            prune(&mut first);
        }
    }
}

#[test]
fn formatting_conflicts_with_the_deletion_of_its_text() {
    let [_, (mut first, text, path)] = texts();
    let mut second = copy(&first, 2);
    first
        .format_text_utf16(NOW, &text, 0, 2, &bold("true"))
        .unwrap();
    second
        .remove(NOW, &place("m", Shape::Map), Key::Name("t"))
        .unwrap();
    let conflicts = compare(&first, &second, id(3), ALL)
        .unwrap()
        .conflicts
        .items;
    let found: Vec<_> = conflicts.iter().map(|it| (&*it.path, it.rule)).collect();
    assert_eq!(found, [(path, ConflictRule::DeletedContainerDiscardsEdit)]);
}
