//! Reading and editing documents with Rust values.

use std::collections::BTreeMap;

use quorate::crdt::doc::{DocError, MapMut};
use serde_json::json;

use super::{Micros, Value, doc, reopen, test};

#[test]
fn every_shape_reads_back_as_it_was_written() -> Result<(), DocError> {
    let mut doc = doc(1);
    let mut edit = doc.edit(Micros(1));
    edit.map("trip").set("to", &("Oslo", 3))?;
    edit.map("trip").set_bytes("photo", &[0, 255])?;
    edit.map("trip").list("stops").push("Kiel")?;
    edit.map("trip").map("car").counter("seats").add(4)?;
    edit.set_of("tags").insert("sea")?;
    edit.set_of("tags").insert("north")?;
    edit.counter("votes").add(-2)?;
    edit.flag("booked").set(true)?;

    let doc = reopen(&doc);
    let trip = doc.map("trip");
    assert_eq!(trip.get("to"), Ok(Some((String::from("Oslo"), 3))));
    assert_eq!(trip.get::<u8>("absent"), Ok(None));
    assert_eq!(trip.item("photo").unwrap().as_bytes(), Some(&[0, 255][..]));
    let (stops, car) = (trip.item("stops").unwrap(), trip.item("car").unwrap());
    assert_eq!(
        stops.as_list().unwrap().get(0),
        Ok(Some(String::from("Kiel")))
    );
    assert_eq!(car.as_map().unwrap().get("seats"), Ok(Some(4)));
    assert!(stops.as_map().is_none() && car.as_list().is_none() && car.as_bytes().is_none());
    let keys: Vec<String> = trip.iter().map(|(key, _)| key).collect();
    assert_eq!(keys, ["car", "photo", "stops", "to"]);
    assert_eq!(doc.set("tags").collect::<Vec<_>>(), ["north", "sea"]);
    assert_eq!(
        (trip.len(), doc.counter("votes"), doc.flag("booked")),
        (4, -2, true)
    );
    assert_eq!(
        doc.to::<Value>().unwrap()["trip"],
        json!({"car": {"seats": 4}, "photo": [0, 255], "stops": ["Kiel"], "to": ["Oslo", 3]})
    );
    Ok(())
}

#[test]
fn an_item_keeps_its_id_until_it_is_deleted() -> Result<(), DocError> {
    let mut doc = doc(1);
    let mut edit = doc.edit(Micros(1));
    let mut list = edit.list("list");
    let (first, second) = (list.push(&1)?, list.push_map()?);
    let third = list.insert(0, &3)?;
    list.move_to(&third, 2)?;
    list.set(&third, &30)?;
    assert_eq!(list.remove(&second), Ok(true));
    assert_eq!(list.remove(&second), Ok(false));
    assert_eq!(list.move_to(&second, 0), Err(DocError::Deleted));
    assert_eq!(list.set(&second, &2), Err(DocError::Deleted));
    assert_eq!(list.map(&second).set("a", &2), Err(DocError::Deleted));

    let list = doc.list("list");
    assert_eq!(
        [&third, &second].map(|id| list.index_of(id)),
        [Some(1), None]
    );
    let items: Vec<_> = list
        .iter()
        .map(|(id, item)| (id, item.to::<u8>()))
        .collect();
    assert_eq!(items, [(first, Ok(1)), (third, Ok(30))]);
    Ok(())
}

#[test]
fn invalid_edits_and_reads_are_errors() {
    let mut doc = doc(1);
    let mut edit = doc.edit(Micros(1));
    edit.map("map").set("a", "text").unwrap();
    let tuple_keys = BTreeMap::from([((1, 2), 3)]);
    assert_eq!(
        edit.map("map").set("b", &tuple_keys),
        Err(DocError::NotJson)
    );
    assert_eq!(edit.map("\0").map("a").set("b", &1), Err(DocError::BadName));
    assert_eq!(
        edit.map("map").list("a").push(&1),
        Err(DocError::Occupied { by: None })
    );
    assert_eq!(
        edit.list("list").insert(1, &1),
        Err(DocError::OutOfRange { index: 1, len: 0 })
    );

    assert_eq!(doc.to(), Ok(json!({"map": {"a": "text"}})));
    let message = doc.map("map").get::<u8>("a").unwrap_err().to_string();
    assert!(message.contains("expected u8"), "{message}");
    assert!(doc.map("\0").is_empty() && doc.list("absent").is_empty());
}

#[test]
fn nesting_ends_at_the_documented_depth() {
    fn write(map: &mut MapMut<'_>, levels: usize) -> Result<(), DocError> {
        match levels {
            1 => map.set("a", &1),
            _ => write(&mut map.map("a"), levels - 1),
        }
    }
    let mut doc = doc(1);
    let deepest = (1..100).take_while(|&levels| {
        write(&mut doc.edit(Micros(1)).map(&levels.to_string()), levels).is_ok()
    });
    let deepest = deepest.count();
    assert_eq!(
        write(&mut doc.edit(Micros(1)).map("map"), deepest + 1),
        Err(DocError::TooDeep)
    );
    // The top-level map is not nested.
    let limit = format!("more than {} levels", deepest - 1);
    assert!(DocError::TooDeep.to_string().contains(&limit), "{limit}");
    reopen(&doc);
}
