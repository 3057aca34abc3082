//! Ordered lists.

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
