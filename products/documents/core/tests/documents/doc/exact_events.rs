//! The exact events of undo and reconciliation.

use std::fmt::Write as _;

use quorate::codec::hash;
use quorate::crdt::doc::Undo;

use super::{test, *};

const NOW: Micros = Micros(1);

fn map() -> Place {
    place("map", Shape::Map)
}

fn votes() -> Place {
    place("votes", Shape::Counter)
}

fn set(doc: &mut Doc, place: &Place, key: &str) {
    doc.put(NOW, place, Key::Name(key), Held::Json("1"))
        .unwrap();
}

/// Makes edits as one step, and returns what reverts them.
fn step(doc: &mut Doc, edits: impl FnOnce(&mut Doc)) -> Undo {
    doc.watch(true);
    doc.changes();
    edits(doc);
    doc.changes().1
}

#[test]
fn a_restored_amount_has_the_documented_time_and_keeps_it() {
    for node in 1..9 {
        let mut doc = Doc::new(ReplicaId {
            node: NodeId(node),
            incarnation: 5,
        });
        // An older release wrote this sum, so it has no name.
        doc.increment(NOW, &votes(), 3).unwrap();
        let mut state = doc.full_state();
        state.live[0].at = NOW;
        doc = super::doc(9);
        doc.apply_full(&state).unwrap();
        let name = [node, 5, 1].map(u64::to_le_bytes);
        let time = Micros((1 << 62) + hash(name.as_flattened()) % (1 << 62));
        for _ in 0..2 {
            let undo = step(&mut doc, |doc| doc.clear(NOW, &votes()).unwrap());
            doc.undo(NOW, &undo).unwrap();
            let times: Vec<Micros> = doc.full_state().live.iter().map(|event| event.at).collect();
            assert_eq!((times, doc.count(&votes())), (vec![time], 3));
        }
    }
}

#[test]
fn undo_subtracts_an_addition_only_while_it_counts() {
    for is_clearing_undone in [false, true] {
        let [mut adder, mut clearer] = [1, 2].map(doc);
        let seen = step(&mut adder, |doc| doc.increment(NOW, &votes(), 10).unwrap());
        clearer.merge(&adder).unwrap();
        let concurrent = step(&mut adder, |doc| doc.increment(NOW, &votes(), 1).unwrap());
        let clearing = step(&mut clearer, |doc| doc.clear(NOW, &votes()).unwrap());
        clearer.increment(NOW, &votes(), 100).unwrap();
        if is_clearing_undone {
            clearer.undo(NOW, &clearing).unwrap();
        }
        adder.merge(&clearer).unwrap();
        let counts = [concurrent, seen].map(|undo| {
            adder.undo(NOW, &undo).unwrap();
            adder.count(&votes())
        });
        assert_eq!(counts, [if is_clearing_undone { 110 } else { 100 }, 100]);
    }
}

#[test]
fn a_reconciliation_counts_the_shared_part_of_each_counter_once() {
    let counters = ["a", "b", "c"].map(|name| place(name, Shape::Counter));
    let mut left = doc(1);
    for (counter, by) in counters.iter().zip([1, 2, 4]) {
        left.increment(NOW, counter, by).unwrap();
    }
    let mut right = left.clone();
    set(&mut left, &map(), "left");
    for (counter, by) in [(0, 10), (1, 20), (0, 100)] {
        right.increment(Micros(2), &counters[counter], by).unwrap();
    }
    right
        .reconcile(Micros(3), ReplicaId::first(NodeId(2)), &left.full_state())
        .unwrap();
    assert_eq!(counters.map(|counter| right.count(&counter)), [111, 22, 4]);
}

#[test]
fn an_undone_container_returns_unless_its_undoer_deleted_it_afterwards() {
    fn clear(doc: &mut Doc) {
        set(doc, &map(), "other");
        doc.clear(NOW, &map()).unwrap();
    }
    let [a, b] = ["a", "b"].map(|key| within(&map(), key, Shape::Map));
    for (case, expected) in [
        ("cleared before", r#"{"a":{"x":1,"y":1},"b":{"y":1}}"#),
        ("cleared by another", r#"{"a":{"x":1,"y":1},"b":{"y":1}}"#),
        ("sibling deleted", r#"{"b":{"y":1}}"#),
        ("cleared afterwards", "{}"),
    ] {
        let [mut undoer, mut writer, mut third] = [1, 2, 3].map(doc);
        if case == "cleared before" {
            clear(&mut undoer);
        }
        set(&mut undoer, &a, "x");
        let undo = step(&mut undoer, |doc| set(doc, &b, "x"));
        writer.merge(&undoer).unwrap();
        undoer.undo(NOW, &undo).unwrap();
        match case {
            "cleared by another" => clear(&mut third),
            "sibling deleted" => drop(undoer.remove(NOW, &map(), Key::Name("a")).unwrap()),
            "cleared afterwards" => clear(&mut undoer),
            _ => {}
        }
        set(&mut writer, &a, "y");
        set(&mut writer, &b, "y");
        undoer.merge(&third).unwrap();
        undoer.merge(&writer).unwrap();
        assert_eq!(undoer.json(&map()).text, expected, "{case}");
    }
}

#[test]
fn a_deleted_container_that_had_replaced_a_value_does_not_return() {
    let ([mut creator, mut deleter], inner) = ([1, 2].map(doc), within(&map(), "a", Shape::Map));
    set(&mut creator, &map(), "a");
    creator
        .put(NOW, &map(), Key::Name("a"), Held::Container(Shape::Map))
        .unwrap();
    deleter.merge(&creator).unwrap();
    deleter.remove(NOW, &map(), Key::Name("a")).unwrap();
    set(&mut creator, &inner, "x");
    deleter.merge(&creator).unwrap();
    assert_eq!(deleter.json(&map()).text, "{}");
}

#[test]
fn an_undone_container_returns_for_any_number_of_concurrent_edits() {
    for edits in [256, 257] {
        let ([mut undoer, mut writer], inner) = ([1, 2].map(doc), within(&map(), "a", Shape::Map));
        let undo = step(&mut undoer, |doc| set(doc, &inner, "x"));
        writer.merge(&undoer).unwrap();
        undoer.undo(NOW, &undo).unwrap();
        (0..edits).for_each(|key| set(&mut writer, &inner, &key.to_string()));
        undoer.merge(&writer).unwrap();
        assert_eq!(undoer.entry_count(&inner), edits);
    }
}

#[test]
fn a_scoped_undo_reverts_its_containers_and_those_created_around_them() {
    let [a, b, untouched] = ["a", "b", "c"].map(|key| within(&map(), key, Shape::Map));
    let inner = within(&a, "inner", Shape::Map);
    let mut doc = doc(1);
    let undo = step(&mut doc, |doc| {
        set(doc, &inner, "x");
        doc.put(NOW, &map(), Key::Name("b"), Held::Container(b.shape()))
            .unwrap();
        set(doc, &map(), "plain");
    });
    assert!(undo.within(&[untouched, b]).is_empty());
    doc.undo(NOW, &undo.within(&[inner])).unwrap();
    assert_eq!(doc.json(&map()).text, r#"{"b":{},"plain":1}"#);
}

#[test]
fn an_update_depends_on_the_creator_of_each_container_that_it_writes_to() {
    let outer = within(&map(), "a", Shape::Map);
    let places = [
        outer.clone(),
        within(&outer, "z", Shape::Map),
        within(&map(), "b", Shape::Map),
        within(&map(), "untouched", Shape::Map),
    ];
    let mut writer = doc(9);
    for (node, place) in (1..).zip(&places) {
        let mut creator = doc(node);
        creator.merge(&writer).unwrap();
        set(&mut creator, place, "x");
        writer.merge(&creator).unwrap();
    }
    let before = writer.context().clone();
    places[..3]
        .iter()
        .for_each(|place| set(&mut writer, place, "y"));
    let Update::Delta(delta) = writer.update_since(&before) else {
        panic!("nothing was pruned");
    };
    let needed: Vec<_> = delta
        .since
        .iter()
        .map(|(replica, counter)| (replica.node.0, counter))
        .collect();
    assert_eq!(needed, [(1, 1), (2, 1), (3, 1)]);
}

#[test]
fn an_update_within_an_undone_container_depends_on_its_marker() {
    let ([mut undoer, mut writer], inner) = ([1, 2].map(doc), within(&map(), "a", Shape::Map));
    let undo = step(&mut undoer, |doc| set(doc, &inner, "x"));
    writer.merge(&undoer).unwrap();
    undoer.undo(NOW, &undo).unwrap();
    set(&mut writer, &inner, "y");
    let own = writer.context().get(writer.store().replica());
    writer.merge(&undoer).unwrap();
    let before = writer.context().clone();
    assert_eq!(before.get(writer.store().replica()), own, "a merge wrote");
    set(&mut writer, &inner, "z");
    let Update::Delta(delta) = writer.update_since(&before) else {
        panic!("nothing was pruned");
    };
    assert!(delta.since.covers(undoer.context()));
}

/// A random edit, mostly of the few containers that make replicas conflict.
fn edit(doc: &mut Doc, random: &mut Random, now: Micros) {
    let shape = [Shape::Counter, Shape::Text, Shape::Map][random.index(3)];
    let place = [place("votes", shape), within(&map(), "a", shape)][random.index(2)].clone();
    let index = random.index(extent(doc, &place) + 1);
    // An edit is refused if another type of container is in the way.
    let _ = match (random.below(12), shape) {
        (0..4, _) => return act(doc, random, now),
        (4, _) => doc.clear(now, &place),
        (5, _) => doc.remove(now, &map(), Key::Name("a")).map(drop),
        (6, _) => doc.put(now, &map(), Key::Name("a"), Held::Container(shape)),
        (_, Shape::Counter) => doc.increment(now, &place, random.below(5).cast_signed() - 2),
        (7, Shape::Text) => doc.delete_text_utf16(now, &place, index, 1),
        (_, Shape::Text) => doc.insert_text_utf16(now, &place, index, "ab"),
        _ => doc.put(now, &place, Key::Name("x"), Held::Json(&index.to_string())),
    };
}

// An extra event or patch does not change what a document shows, but peers and observers pay for it. Change these
// values only with a deliberate change to the events of an edit, and check that the counts do not grow.
#[test]
fn the_updates_and_patches_of_concurrent_edits_and_undo_are_stable() {
    let (mut updates, mut patches, mut patch_count) = (Vec::new(), String::new(), 0);
    for seed in 0..40 {
        let (mut random, mut docs) = (Random::new(seed), [1, 2, 3].map(doc));
        let mut histories = [const { Vec::new() }; 3];
        for doc in &mut docs {
            doc.watch(true);
        }
        for round in 0..150 {
            let (index, now) = (random.index(3), Micros(round / 4));
            let [doc, other] = docs
                .get_disjoint_mut([index, (index + 1 + random.index(2)) % 3])
                .unwrap();
            let (before, history) = (doc.context().clone(), &mut histories[index]);
            match random.below(10) {
                0..3 => drop(doc.merge(other).unwrap()),
                3..6 if !history.is_empty() => {
                    let undo =
                        history.remove(history.len() - 1 - random.index(history.len().min(3)));
                    doc.undo(now, &undo).unwrap();
                }
                _ => (0..=random.below(3)).for_each(|_| edit(doc, &mut random, now)),
            }
            updates.extend(doc.store().delta_since(&before).unwrap().encode());
            history.extend(Some(doc.undone()).filter(|undo| !undo.is_empty()));
            for (_, ops) in doc.text_changes() {
                write!(patches, "{ops:?}").unwrap();
            }
            for patch in doc.patches() {
                // The hash covers the documented fields that plain text has.
                let patch = format!("{patch:?}").replace(", shared: 0, omits_values: false", "");
                patches.push_str(&patch.replace(", formatted: []", ""));
                patch_count += 1;
            }
        }
    }
    let actual = [
        (updates.len(), hash(&updates)),
        (patch_count, hash(patches.as_bytes())),
    ];
    assert_eq!(
        actual,
        [
            (627_794, 0x6f62_d684_1854_f29b),
            (9_550, 0x8b2e_376f_1afa_76fb)
        ]
    );
}
