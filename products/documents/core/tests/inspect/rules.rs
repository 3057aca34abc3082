//! One pair of concurrent edits for each conflict rule.

use std::assert_matches;

use quorate::Micros;
use quorate::crdt::Replicated;
use quorate::crdt::doc::{Doc, Held, Key, Place, Shape};
use quorate::crdt::inspect::{Action, CompareError, ConflictRule, Outcome, compare};

use crate::{ALL, copy, id, place, prune, within};

/// A document with something in every kind of container.
fn base() -> Doc {
    let mut doc = Doc::new(id(9));
    for edit in [
        "set k 0",
        "set c.t 0",
        "add",
        "enable",
        "count",
        "type 0 hello",
        "todo",
        "insert 1",
        "insert 2",
    ] {
        apply(&mut doc, 5, edit);
    }
    doc
}

fn item(doc: &Doc, list: &Place) -> Vec<u8> {
    doc.item(list, 0).unwrap().to_vec()
}

fn apply(doc: &mut Doc, time: u64, edit: &str) {
    let (now, map, list) = (
        Micros(time),
        place("m", Shape::Map),
        place("l", Shape::List),
    );
    let (set, flag) = (place("s", Shape::Set), place("f", Shape::Flag));
    let (counter, text) = (place("m", Shape::Counter), place("t", Shape::Text));
    let words: Vec<&str> = edit.split(' ').collect();
    let number = |index: usize| words[index].parse::<usize>().unwrap();
    match words[..] {
        ["set", path, value] => match path.split_once('.') {
            Some((outer, key)) => {
                let inner = within(&map, outer, Shape::Map);
                doc.put(now, &inner, Key::Name(key), Held::Json(value))
            }
            None => doc.put(now, &map, Key::Name(path), Held::Json(value)),
        },
        ["delete", key] => doc.remove(now, &map, Key::Name(key)).map(drop),
        ["clear"] => doc.clear(now, &map),
        ["add"] => doc.add(now, &set, "e"),
        ["discard"] => doc.discard(now, &set, "e").map(drop),
        ["enable" | "disable"] => doc.raise(now, &flag, edit == "enable"),
        ["count"] => doc.increment(now, &counter, 2),
        ["reset"] => doc.clear(now, &counter),
        ["type", _, typed] => doc.insert_text_utf16(now, &text, number(1), typed),
        ["erase", _, _] => doc.delete_text_utf16(now, &text, number(1), number(2)),
        ["todo"] => doc.insert_map(now, &list, 0, &[]).map(drop),
        ["insert", at] => doc.insert(now, &list, number(1), Held::Json(at)).map(drop),
        ["move", _] => doc.shift(now, &list, 0, number(1)),
        ["drop"] => doc
            .remove(now, &list, Key::Item(&item(doc, &list)))
            .map(drop),
        ["tick"] => {
            let todo = list.within(Key::Item(&item(doc, &list)), Shape::Map);
            doc.put(now, &todo.unwrap(), Key::Name("done"), Held::Json("true"))
        }
        _ => panic!("unknown edit {edit}"),
    }
    .unwrap();
}

/// Two copies. The second one edits later, unless its edits start with `=`.
fn copies(first: &str, second: &str) -> [Doc; 2] {
    let (base, time) = (base(), if second.starts_with('=') { 10 } else { 20 });
    [(1, 10, first), (2, time, second.trim_start_matches('='))].map(|(node, time, edits)| {
        let mut doc = copy(&base, node);
        edits
            .split(", ")
            .for_each(|edit| apply(&mut doc, time, edit));
        doc
    })
}

/// The edits of both copies, and the path, rule, outcome and merged value of their only conflict.
const CONFLICTS: &str = "\
set k 1       | set k 2             | /m/k later-write-wins Second 2
set k 1       | =set k 2            | /m/k replica-id-breaks-tie Second 2
set k 1       | delete k            | /m/k write-wins-over-deletion First 1
set c.t 1     | delete c            | /m/c deleted-container-discards-edit Second -
tick, move 2  | drop                | /l/2 deleted-container-discards-edit Second -
set c.t 1     | set c 2             | /m/c overwritten-container-discards-edit Second 2
set x.t 1     | set x 2             | /m/x kinds-differ Second 2
set x 1       | set x.t 2           | /m/x kinds-differ Second map
set x.t 1     | set x.u 2           | /m/x containers-merge Both map
set c.t 1     | delete c, set c.u 2 | /m/c container-returns Both map
set x 1       | clear               | /m write-survives-clear Both map
add           | discard             | /s/e add-wins First e
enable        | disable             | /f true-wins First true
count         | count               | /m:counter additions-add-up Both 6
count         | reset               | /m:counter sum-survives-clear Both 2
move 1        | move 2              | /l/2 later-move-wins Second map
move 1        | drop                | /l/1 deletion-wins-over-move Second -
insert 1      | insert 1            | /l insertions-both-survive Both list
type 2 ab     | type 2 ab           | /t insertions-both-survive Both heababllo
type 2 ab     | erase 1 3           | /t typed-text-survives-deletion Both habo
type 5 ab     | erase 0 5           | /t typed-text-survives-deletion Both ab";

#[test]
fn each_conflict_has_its_rule_its_outcome_and_both_writers_in_either_order() {
    for line in CONFLICTS.lines() {
        let fields: Vec<&str> = line.split('|').map(str::trim).collect();
        let [first, second] = copies(fields[0], fields[1]);
        for is_swapped in [false, true] {
            let (one, other) = if is_swapped {
                (&second, &first)
            } else {
                (&first, &second)
            };
            let conflicts = compare(one, other, id(7), ALL).unwrap().conflicts.items;
            let [conflict] = &conflicts[..] else {
                panic!("{line}: {conflicts:#?}");
            };
            let outcome = match conflict.outcome {
                Outcome::First if is_swapped => Outcome::Second,
                Outcome::Second if is_swapped => Outcome::First,
                outcome => outcome,
            };
            let (path, rule) = (&conflict.path, conflict.rule.name());
            let merged = conflict.merged.as_deref().unwrap_or("-");
            assert_eq!(format!("{path} {rule} {outcome:?} {merged}"), fields[2]);
            let writers = [one, other].map(|doc| Some(doc.store().replica()));
            let found = [conflict.first.writer(), conflict.second.writer()];
            assert_eq!(found, writers, "{line}");
        }
    }
}

#[test]
fn edits_that_do_not_meet_are_no_conflict() {
    for (first, second) in [
        ("set k 1", "set k 1"),
        ("set k 1", "set x 2"),
        ("delete k", "delete k"),
        ("add", "add"),
        ("set x 1", "reset"),
        ("tick", "move 2"),
        ("insert 1", "insert 2"),
        ("type 1 a", "type 2 b"),
        ("type 2 a", "erase 2 2"),
    ] {
        let [one, other] = copies(first, second);
        let conflicts = compare(&one, &other, id(7), ALL).unwrap().conflicts;
        assert_eq!(conflicts.items, [], "{first} and {second}");
    }
}

#[test]
fn a_pruned_deletion_is_reported_without_a_writer() {
    for (first, second, rule) in [
        ("set k 1", "delete k", ConflictRule::WriteWinsOverDeletion),
        ("tick", "drop", ConflictRule::DeletedContainerDiscardsEdit),
        (
            "type 2 a",
            "erase 1 3",
            ConflictRule::TypedTextSurvivesDeletion,
        ),
    ] {
        let [one, mut other] = copies(first, second);
        prune(&mut other);
        let conflicts = compare(&one, &other, id(7), ALL).unwrap().conflicts.items;
        let found: Vec<_> = conflicts
            .iter()
            .map(|it| (it.rule, it.second.dot))
            .collect();
        assert_eq!(found, [(rule, None)], "{first}");
    }
}

#[test]
fn a_copy_lacks_the_same_edits_before_and_after_pruning() {
    let [mut edited, _] = copies("set x 1, delete c, type 0 añ, erase 3 2, drop", "count");
    for writer in [Some(id(1)), None] {
        let comparison = compare(&base(), &edited, id(7), ALL).unwrap();
        let edits = &comparison.first_lacks.edits.items;
        let found: Vec<_> = edits
            .iter()
            .map(|it| (it.action, &*it.path, &*it.preview))
            .collect();
        assert_eq!(
            found,
            [
                (Action::Wrote, "/m/x", "1"),
                (Action::Typed, "/t", "añ"),
                (Action::Deleted, "/l/0", ""),
                (Action::Deleted, "/m/c", ""),
                (Action::DeletedText, "/t", ""),
            ]
        );
        assert_eq!((edits[1].events, edits[4].events), (2, 2));
        assert_eq!(edits[3].writer(), writer);
        assert_eq!(comparison.first_lacks.events, 6);
        assert_eq!(comparison.second_lacks.edits.total, 0);
        let limited = compare(&base(), &edited, id(7), 2)
            .unwrap()
            .first_lacks
            .edits;
        assert_eq!((&limited.items[..], limited.total), (&edits[..2], 5));
        prune(&mut edited);
    }
}

#[test]
fn a_reused_replica_id_is_an_error_in_either_order() {
    for (first, second) in [
        ("set k 1", "set k 2"),
        ("set x 1", "set y 1, set z 1"),
        ("type 0 a", "type 0 b, add"),
        ("delete k", "add, add"),
    ] {
        let [one, other] = [(first, 10), (second, 20)].map(|(edits, time)| {
            let mut doc = copy(&base(), 1);
            edits
                .split(", ")
                .for_each(|edit| apply(&mut doc, time, edit));
            doc
        });
        for result in [
            compare(&one, &other, id(7), 0),
            compare(&other, &one, id(7), 0),
        ] {
            assert_matches!(result, Err(CompareError::ReusedId { .. }), "{first}");
        }
    }
}

#[test]
fn an_older_save_of_one_session_is_merely_behind_and_the_merge_has_its_own_id() {
    let (old, mut new) = (base(), base());
    apply(&mut new, 6, "set k 1");
    let comparison = compare(&old, &new, id(9), ALL).unwrap();
    assert_eq!(comparison.merged.to_json(), new.to_json());
    assert_ne!(comparison.merged.store().replica(), id(9));
}
