//! The small public methods of a document: readers, handles, revisions and error messages.

use quorate::crdt::doc::{Cursor, DocError, Json, Stick, TextOp};

use super::{test, *};

const NOW: Micros = Micros(1);
const SHAPES: [Shape; 6] = [
    Shape::Map,
    Shape::List,
    Shape::Set,
    Shape::Counter,
    Shape::Flag,
    Shape::Text,
];

/// Writes to a container of any type.
fn fill(doc: &mut Doc, place: &Place, name: &str) {
    let value = Held::Json("1");
    let result = match place.shape() {
        Shape::Map => doc.put(NOW, place, Key::Name(name), value),
        Shape::List => doc.insert(NOW, place, 0, value).map(drop),
        Shape::Set => doc.add(NOW, place, name),
        Shape::Counter => doc.increment(NOW, place, 2),
        Shape::Flag => doc.raise(NOW, place, true),
        _ => doc.insert_text_utf16(NOW, place, 0, name),
    };
    result.unwrap();
}

#[test]
fn containers_of_one_name_are_read_and_cleared_separately() {
    let (mut doc, places) = (doc(1), SHAPES.map(|shape| place("a", shape)));
    assert_eq!(
        places.each_ref().map(|place| doc.is_empty(place)),
        [true, true, true, false, false, true]
    );
    for place in &places {
        fill(&mut doc, place, "x");
        fill(&mut doc, place, "y\0");
    }
    assert_eq!(
        places.each_ref().map(|place| doc.entry_count(place)),
        [2, 2, 2, 0, 0, 0]
    );
    assert_eq!(doc.text_len_utf16(&places[5]), 3);
    assert!(!places.iter().any(|place| doc.is_empty(place)));
    assert_eq!(doc.keys(&places[0]).text, r#"["x","y\u0000"]"#);
    assert_eq!(doc.elements(&places[2]).collect::<Vec<_>>(), ["x", "y\0"]);
    let expected = serde_json::json!({
        "a": true, "a:map": {"x": 1, "y\0": 1}, "a:counter": 4, "a:list": [1, 1], "a:set": ["x", "y\0"],
        "a:text": "y\0x",
    });
    assert_eq!(json(&doc), expected);
    for cleared in &places {
        let mut doc = doc.clone();
        doc.clear(NOW, cleared).unwrap();
        let left: Vec<Place> = doc.places().map(|(_, place)| place).collect();
        assert!(left.len() == 5 && !left.contains(cleared), "{cleared:?}");
    }
}

#[test]
fn a_deleted_container_reads_as_empty_despite_a_concurrent_edit() {
    let map = place("map", Shape::Map);
    for shape in SHAPES {
        let ([mut doc, mut other], inner) = ([1, 2].map(doc), within(&map, "inner", shape));
        fill(&mut doc, &inner, "x");
        other.merge(&doc).unwrap();
        fill(&mut other, &inner, "y");
        doc.remove(NOW, &map, Key::Name("inner")).unwrap();
        doc.merge(&other).unwrap();

        assert!(
            doc.is_empty(&inner) && !doc.is_up(&inner) && !doc.contains(&inner, "y"),
            "{shape}"
        );
        assert_eq!(
            (doc.count(&inner), doc.length(&inner), doc.item(&inner, 0)),
            (0, 0, None)
        );
        assert_eq!(
            [doc.json(&inner).text, doc.keys(&inner).text],
            ["null", "[]"]
        );
        assert_eq!([doc.names(&inner), doc.read_text(&inner)], ["", ""]);
        assert_eq!(doc.elements(&inner).count(), 0);
        assert_eq!(
            [doc.sweep(NOW), doc.sweep(NOW)],
            [Ok(true), Ok(false)],
            "{shape}"
        );
    }
}

#[test]
fn appended_json_keeps_the_offsets_of_its_binary_values() {
    let (mut doc, list) = (doc(1), place("list", Shape::List));
    doc.insert(NOW, &list, 0, Held::Bytes(&[7])).unwrap();
    let mut json = Json::default();
    json.push_text("a b");
    json.push(&doc.json(&list));
    assert_eq!(
        (&json.text[..], json.bytes),
        (r#""a b"[null]"#, vec![(6, vec![7])])
    );
}

#[test]
fn an_error_names_the_type_of_the_container_that_is_in_the_way() {
    let map = place("map", Shape::Map);
    for (shape, name) in SHAPES
        .into_iter()
        .zip(["map", "list", "set", "counter", "flag", "text"])
    {
        let mut doc = doc(1);
        doc.put(NOW, &map, Key::Name("a"), Held::Container(shape))
            .unwrap();
        let (refused, wrong) = if shape == Shape::Set {
            (
                doc.raise(NOW, &within(&map, "a", Shape::Flag), true),
                doc.raise(NOW, &place("a", shape), true),
            )
        } else {
            (
                doc.add(NOW, &within(&map, "a", Shape::Set), "x"),
                doc.add(NOW, &place("a", shape), "x"),
            )
        };
        assert_eq!(refused, Err(DocError::Occupied { by: Some(shape) }));
        assert!(
            refused
                .unwrap_err()
                .to_string()
                .contains(&format!("holds a {name};"))
        );
        assert_eq!(
            wrong.unwrap_err().to_string(),
            format!("the container is a {name}")
        );
    }
}

#[test]
fn the_revision_grows_with_every_change_and_only_then() {
    let (text, mut docs) = (place("text", Shape::Text), [1, 2].map(doc));
    assert_eq!(docs[0].revision(), 1);
    let mut grows = |edit: &dyn Fn(&mut Doc, &mut Doc)| {
        let [doc, other] = &mut docs;
        let before = doc.revision();
        edit(doc, other);
        assert!(doc.revision() >= before);
        doc.revision() > before
    };
    for shape in SHAPES {
        let place = place("a", shape);
        assert!(grows(&|doc, _| fill(doc, &place, "x")));
        assert!(grows(&|doc, _| doc.clear(NOW, &place).unwrap()));
        assert!(!grows(&|doc, _| doc.clear(NOW, &place).unwrap()));
        assert!(!grows(&|_, other| fill(other, &place, "x")));
        assert!(grows(&|doc, other| drop(doc.merge(other).unwrap())));
        assert!(!grows(&|doc, other| drop(doc.merge(other).unwrap())));
    }
    assert!(!grows(&|doc, _| doc
        .increment(NOW, &place("a", Shape::Counter), 0)
        .unwrap()));
    assert!(!grows(&|doc, _| doc
        .shift(NOW, &place("a", Shape::List), 0, 0)
        .unwrap()));
    assert!(!grows(&|doc, _| doc
        .delete_text_utf16(NOW, &text, 0, 0)
        .unwrap()));
    // A full state that only lacks characters.
    assert!(grows(&|doc, _| {
        let mut state = doc.full_state();
        state
            .live
            .retain(|event| !event.path.as_bytes().contains(&0xfc));
        doc.apply_full(&state).unwrap();
    }));

    let mut twin = doc(1);
    twin.reconcile(NOW, ReplicaId::first(NodeId(3)), &docs[1].full_state())
        .unwrap();
    assert!(twin.revision() > 1);
    assert_ne!(twin, doc(1));
}

#[test]
fn watching_again_keeps_the_changes_and_stopping_drops_them() {
    let (mut doc, text) = (doc(1), place("text", Shape::Text));
    doc.watch(true);
    fill(&mut doc, &text, "x");
    doc.watch(true);
    assert_eq!(
        doc.text_changes(),
        [(text.clone(), vec![TextOp::Insert("x".into())])]
    );
    doc.watch(false);
    fill(&mut doc, &text, "y");
    assert!(doc.patches().is_empty() && doc.undone().is_empty());
}

#[test]
fn a_cursor_at_an_end_of_a_text_is_one_byte_and_stays_there() {
    let (mut doc, text) = (doc(1), place("text", Shape::Text));
    let bytes = [Stick::Left, Stick::Right]
        .map(|stick| doc.cursor_utf16(&text, 0, stick).unwrap().encode());
    assert_eq!(bytes, [[0], [1]]);
    fill(&mut doc, &text, "abc");
    assert_eq!(
        bytes.map(|bytes| doc.cursor_index_utf16(&text, &Cursor::decode(&bytes).unwrap())),
        [0, 3]
    );
    assert!(Cursor::decode(&[]).is_none() && Cursor::decode(&[2]).is_none());
}

#[cfg(feature = "serde")]
#[test]
fn handles_remove_and_clear_what_they_wrote() -> Result<(), DocError> {
    let mut doc = doc(1);
    let mut edit = doc.edit(NOW);
    for name in ["a", "b", "c"] {
        edit.map("map").set(name, &1)?;
        edit.set_of("set").insert(name)?;
    }
    for existed in [true, false] {
        assert_eq!(edit.map("map").remove("a"), Ok(existed));
        assert_eq!(edit.set_of("set").remove("a"), Ok(existed));
    }
    edit.list("list").push(&1)?;
    let id = edit.list("list").insert_map(0)?;
    edit.text("text").insert_utf16(0, "😀ab")?;
    edit.text("text").delete_utf16(2, 1)?;
    edit.counter("counter").add(2)?;
    edit.flag("flag").set(true)?;
    let expected = serde_json::json!({
        "map": {"b": 1, "c": 1}, "set": ["b", "c"], "list": [{}, 1], "text": "😀b", "counter": 2, "flag": true,
    });
    assert_eq!(json(&doc), expected);
    let (map, list) = (doc.map("map"), doc.list("list"));
    assert_eq!(
        (map.is_empty(), list.is_empty(), list.index_of(&id)),
        (false, false, Some(0))
    );

    let mut edit = doc.edit(NOW);
    edit.map("map").clear()?;
    edit.set_of("set").clear()?;
    edit.list("list").clear()?;
    edit.text("text").clear()?;
    edit.counter("counter").clear()?;
    edit.flag("flag").set(false)?;
    assert_eq!((&doc.to_json().text[..], doc.flag("flag")), ("{}", false));
    Ok(())
}
