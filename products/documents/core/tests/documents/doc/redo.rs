//! Redo restores what undo removed, in random histories with many conflicts of kinds.

use quorate::crdt::doc::DocError;
use quorate::crdt::sync::{HistoryOptions, Origin, SyncedDoc};
use quorate_testing::sweep;

use super::peers::{at, sync};
use super::{test, *};

/// Edits one of two nested keys, or the container under it. Returns a description.
fn edit(doc: &mut Doc, random: &mut Random, time: u64) -> Result<String, DocError> {
    let (now, number, key) = (at(time), time.to_string(), Key::Name("k"));
    let mut map = place("map", Shape::Map);
    let is_nested = random.chance(300);
    if is_nested {
        map = within(&map, "k", Shape::Map);
    }
    let shapes = [
        Shape::Map,
        Shape::Map,
        Shape::List,
        Shape::Text,
        Shape::Counter,
        Shape::Set,
        Shape::Flag,
    ];
    let mut shape = shapes[random.index(shapes.len())];
    let action = [
        "delete", "set", "replace", "replace", "clear", "fill", "fill",
    ][random.index(7)];
    if let ("clear" | "fill", Some(Held::Container(present))) = (action, doc.get(&map, key)) {
        shape = present;
    }
    let (inner, value) = (within(&map, "k", shape), Held::Json(&number));
    match action {
        "delete" => _ = doc.remove(now, &map, key)?,
        "set" => doc.put(now, &map, key, value)?,
        "replace" => doc.put(now, &map, key, Held::Container(shape))?,
        "clear" => doc.clear(now, &inner)?,
        _ => {}
    }
    if matches!(action, "replace" | "fill") {
        match shape {
            Shape::Map => doc.put(now, &inner, Key::Name(["a", "b"][random.index(2)]), value)?,
            Shape::List => _ = doc.insert(now, &inner, 0, value)?,
            Shape::Text => doc.insert_text_utf16(now, &inner, 0, &number)?,
            Shape::Counter => doc.increment(now, &inner, time.cast_signed())?,
            Shape::Set => doc.add(now, &inner, &number)?,
            _ => doc.raise(now, &inner, true)?,
        }
    }
    Ok(format!("{action} {shape:?}, nested: {is_nested}"))
}

fn run(seed: u64) {
    let mut random = Random::new(seed);
    let mut docs = [1, 2, 3].map(SyncedDoc::new);
    let histories = docs
        .each_mut()
        .map(|doc| doc.keep_history(HistoryOptions::default()));
    let contents = |doc: &SyncedDoc| doc.doc().json(&place("map", Shape::Map)).text;
    let mut story = Vec::new();
    for time in 1..40 {
        let who = random.index(3);
        let [doc, next] = docs.get_disjoint_mut([who, (who + 1) % 3]).unwrap();
        let (history, now) = (histories[who], at(time));
        let action = match random.below(10) {
            0..5 => format!(
                "{:?}",
                doc.transact(now, Origin::NONE, |doc| edit(doc, &mut random, time))
            ),
            5 | 6 => {
                sync(doc, next);
                "sync with the next".into()
            }
            choice => {
                let before = contents(doc);
                doc.undo(now, history, Origin::NONE).unwrap();
                let undone = contents(doc);
                // An undo without an effect may leave nothing to redo.
                if choice > 7 && undone != before {
                    doc.redo(now, history, Origin::NONE).unwrap();
                    assert_eq!(
                        contents(doc),
                        before,
                        "seed {seed}, {who} undid to {undone}: {story:#?}"
                    );
                }
                format!("undo to {undone}")
            }
        };
        story.push(format!("{who}: {action}: {}", contents(doc)));
    }
}

#[test]
fn redo_restores_what_undo_removed() {
    sweep(3_000, run);
}
