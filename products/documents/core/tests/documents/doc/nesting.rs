//! Containers that lie deep in others.

use std::assert_matches;

use quorate::crdt::doc::DocError;
use quorate_testing::scaled;

use super::{test, *};

/// Keys that also name kinds in a path.
const KEYS: [&str; 3] = ["M", "R", "S"];

/// A map up to four levels deep, with its JSON pointer.
fn any_map(random: &mut Random) -> (Place, String) {
    let (mut map, mut pointer) = (place("top", Shape::Map), String::new());
    for _ in 0..random.below(5) {
        let key = KEYS[random.index(2 + usize::from(pointer.is_empty()))];
        (map, pointer) = (within(&map, key, Shape::Map), format!("{pointer}/{key}"));
    }
    (map, pointer)
}

#[test]
fn a_nested_map_has_exactly_the_keys_that_the_json_shows() {
    for seed in 0..scaled(400) {
        let mut random = Random::new(seed);
        let mut docs = [doc(1), doc(2)];
        docs[0].watch(true);
        for _ in 0..150 {
            let [one, other] = &mut docs;
            let (doc, other) = if random.chance(500) {
                (one, other)
            } else {
                (other, one)
            };
            let (map, now) = (any_map(&mut random).0, Micros(1 + random.below(99)));
            let key = Key::Name(KEYS[random.index(3)]);
            let result = match random.below(8) {
                0 => doc.remove(now, &map, key).map(drop),
                1 => doc.put(now, &map, key, Held::Json("1")),
                2 => {
                    exchange(doc, other);
                    Ok(())
                }
                _ => doc.put(now, &map, key, Held::Container(Shape::Map)),
            };
            assert_matches!(result, Ok(()) | Err(DocError::Occupied { .. }));
            doc.patches();
            let whole = json_at(doc, &place("top", Shape::Map));
            for _ in 0..5 {
                let (map, pointer) = any_map(&mut random);
                let shown = whole.pointer(&pointer).and_then(Value::as_object);
                let found = doc.exists(&map).then(|| doc.entry_count(&map));
                assert_eq!(
                    found,
                    shown.map(serde_json::Map::len),
                    "seed {seed}: {pointer}"
                );
            }
        }
    }
}

#[test]
fn only_a_container_that_exists_has_an_existing_handle() -> Result<(), DocError> {
    let mut doc = doc(1);
    let mut edit = doc.edit(Micros(1));
    let mut shapes = edit.map("shapes");
    shapes.map("sun").set("x", &1)?;
    shapes.map("sun").existing().unwrap().set("y", &2)?;
    assert!(shapes.list("sun").existing().is_none());
    shapes.remove("sun")?;
    assert!(shapes.map("sun").existing().is_none());
    Ok(())
}
