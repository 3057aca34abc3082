//! Ordered lists.

use quorate_testing::scaled;

use super::{test, *};

fn texts(doc: &Doc, list: &Place) -> Vec<String> {
    let items = json_at(doc, list);
    let items = items.as_array().expect("a list").iter();
    items
        .map(|item| item.to_string().replace('"', ""))
        .collect()
}

fn type_in(doc: &mut Doc, list: &Place, mut index: usize, letters: &str, forwards: bool) {
    for letter in letters.chars() {
        doc.insert(Micros(1), list, index, Held::Json(&format!("\"{letter}\"")))
            .expect("in range");
        index += usize::from(forwards);
    }
}

#[test]
fn a_list_does_what_a_vector_does() {
    let list = place("list", Shape::List);
    let mut random = Random::new(3);
    let mut doc = doc(1);
    let mut vector: Vec<String> = Vec::new();
    for step in 0..4_000_u64 {
        let len = vector.len();
        let (from, to) = (random.index(len), random.index(len));
        match random.below(10) {
            0..=4 => {
                let at = random.index(len + 1);
                vector.insert(at, step.to_string());
                doc.insert(Micros(step), &list, at, Held::Json(&step.to_string()))
                    .expect("in range");
            }
            5 | 6 if len > 0 => {
                let item = vector.remove(from);
                vector.insert(to, item);
                doc.shift(Micros(step), &list, from, to).expect("in range");
            }
            7 | 8 if len > 0 => {
                vector.remove(from);
                let name = doc.item(&list, from).expect("there").to_vec();
                assert_eq!(doc.index_of(&list, &name), Some(from));
                assert_eq!(doc.remove(Micros(step), &list, Key::Item(&name)), Ok(true));
                assert_eq!(doc.remove(Micros(step), &list, Key::Item(&name)), Ok(false));
            }
            _ if len > 0 => {
                vector[from] = format!("{step}0");
                let name = doc.item(&list, from).expect("there").to_vec();
                doc.put(
                    Micros(step),
                    &list,
                    Key::Item(&name),
                    Held::Json(&vector[from]),
                )
                .expect("there");
            }
            _ => {}
        }
        if step % 100 == 0 {
            assert_eq!(texts(&doc, &list), vector);
            assert_eq!(texts(&reopen(&doc), &list), vector);
        }
    }
    assert_eq!(texts(&doc, &list), vector);
}

#[test]
fn what_two_type_at_one_place_is_not_mixed() {
    let list = place("text", Shape::List);
    for forwards in [true, false] {
        let (mut left, mut right) = (doc(1), doc(2));
        type_in(&mut left, &list, 0, "()", true);
        exchange(&mut left, &mut right);
        type_in(&mut left, &list, 1, "hello", forwards);
        type_in(&mut right, &list, 1, "WORLD", forwards);
        exchange(&mut left, &mut right);
        let text = texts(&left, &list).concat();
        let words = if forwards {
            ["hello", "WORLD"]
        } else {
            ["olleh", "DLROW"]
        };
        assert!(words.iter().all(|word| text.contains(word)), "{text}");
        assert_eq!(texts(&right, &list).concat(), text);
    }
}

#[test]
fn an_item_that_two_move_is_there_once() {
    let list = place("list", Shape::List);
    let (mut left, mut right) = (doc(1), doc(2));
    type_in(&mut left, &list, 0, "abcd", true);
    exchange(&mut left, &mut right);
    left.shift(Micros(2), &list, 0, 3).expect("in range");
    right.shift(Micros(3), &list, 0, 1).expect("in range");
    exchange(&mut left, &mut right);
    assert_eq!(texts(&left, &list).concat(), "bacd", "the later one counts");
    assert_eq!(texts(&right, &list).concat(), "bacd");
    // One moves what the other deletes: it is gone.
    left.shift(Micros(4), &list, 0, 3).expect("in range");
    let b = right.item(&list, 0).expect("there").to_vec();
    right
        .remove(Micros(4), &list, Key::Item(&b))
        .expect("there");
    exchange(&mut left, &mut right);
    assert_eq!(texts(&left, &list).concat(), "acd");
    assert_eq!(texts(&right, &list).concat(), "acd");
}

#[test]
fn what_is_not_there_is_refused_and_changes_nothing() {
    let list = place("list", Shape::List);
    let mut doc = doc(1);
    type_in(&mut doc, &list, 0, "ab", true);
    let before = doc.clone();
    let now = Micros(9);
    let value = Held::Json("1");
    let a = doc.item(&list, 0).expect("there").to_vec();
    let refused = [
        doc.insert(now, &list, 3, value).map(drop),
        doc.shift(now, &list, 0, 2),
        doc.shift(now, &list, 2, 0),
        doc.put(now, &list, Key::Item(b"none"), value),
        doc.put(now, &list, Key::Name("a"), value),
        doc.put(now, &list, Key::Item(&a), Held::Json("{")),
        doc.add(now, &list, "a"),
    ];
    for refusal in refused {
        let error = refusal.expect_err("refused");
        assert!(error.to_string().len() > 10, "{error}");
    }
    assert_eq!(doc, before);
}

#[test]
fn inserting_and_dragging_at_one_spot_keeps_updates_small() {
    let list = place("list", Shape::List);
    let rounds = if cfg!(target_arch = "wasm32") {
        1_000
    } else {
        5_000
    };
    // Insertions below a pinned item, and drags from below and from above, by one user and by two in turn.
    for (from, to) in [
        (None, 1),
        (Some(9), 3),
        (Some(0), 5),
        (Some(2), 6),
        (Some(4), 5),
    ] {
        for users in [1, 2] {
            let mut docs = [doc(1), doc(2)];
            type_in(&mut docs[0], &list, 0, "abcdefghij", true);
            for round in 0..scaled(rounds) {
                let [own, other] = &mut docs;
                let before = own.context().clone();
                match from {
                    Some(from) => own.shift(Micros(round), &list, from, to).unwrap(),
                    None => type_in(own, &list, to, "x", true),
                }
                let size = own.store().delta_since(&before).unwrap().encode().len();
                assert!(
                    size < 120,
                    "{size} bytes in round {round} of {from:?} to {to} by {users}"
                );
                if users == 2 {
                    other.merge(own).unwrap();
                    docs.reverse();
                }
            }
        }
    }
}

#[test]
fn an_item_never_gets_the_id_of_an_earlier_one() {
    let (list, mut doc, mut random) = (place("list", Shape::List), doc(1), Random::new(1));
    type_in(&mut doc, &list, 0, "()", true);
    let mut ids = std::collections::BTreeSet::new();
    for _ in 0..5_000 {
        let (now, inner) = (Micros(1), doc.length(&list) - 2);
        let (index, other) = (
            1 + random.index(inner.max(1)),
            1 + random.index(inner.max(1)),
        );
        if random.index(8) >= inner {
            assert!(ids.insert(doc.insert(now, &list, index, Held::Json("1")).unwrap()));
        } else if random.chance(300) {
            doc.shift(now, &list, index, other).unwrap();
        } else {
            let id = doc.item(&list, index).unwrap().to_vec();
            doc.remove(now, &list, Key::Item(&id)).unwrap();
        }
    }
}

#[test]
fn dragging_random_items_to_the_middle_never_runs_out_of_positions() {
    let (list, mut docs, mut random) =
        (place("list", Shape::List), [doc(1), doc(2)], Random::new(1));
    type_in(&mut docs[0], &list, 0, "abcdefghij", true);
    let mut model = texts(&docs[0], &list);
    let mut offline = doc(3);
    offline.merge(&docs[0]).unwrap();
    type_in(&mut offline, &list, 5, "xy", true);
    for round in 0..3_000 {
        let ([own, other], from) = (&mut docs, random.index(10));
        let before = own.context().clone();
        own.shift(Micros(round), &list, from, 5).unwrap();
        // Positions are not rewritten, so each of these moves makes the next one a few bits longer.
        assert!(
            own.store().delta_since(&before).unwrap().encode().len() as u64 <= 250 + round / 2,
            "round {round}"
        );
        other.merge(own).unwrap();
        let item = model.remove(from);
        model.insert(5, item);
        assert_eq!(texts(other, &list), model, "round {round}");
        docs.reverse();
    }
    exchange(&mut docs[0], &mut offline);
    assert_eq!(
        texts(&offline, &list).concat().replace("xy", ""),
        model.concat()
    );
    assert_eq!(reopen(&docs[0]).to_json(), offline.to_json());
}
