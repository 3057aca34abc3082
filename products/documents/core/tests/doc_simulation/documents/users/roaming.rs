//! Edits of containers of every shape, at the top level, under keys and in list items.

use quorate::Micros;
use quorate::crdt::doc::{Doc, Held, Key, Place, Shape};

use super::super::oracle::Removes;
use super::{Done, Users, clear, edit, entry_of, path_of, top, within};

/// The top-level container of each shape, and the operations that the shape has.
const SHAPES: [(&str, Shape, &str); 6] = [
    ("map", Shape::Map, "put remove clear"),
    (
        "list",
        Shape::List,
        "insert insert_map put remove shift clear",
    ),
    ("set", Shape::Set, "add discard clear"),
    ("votes", Shape::Counter, "increment clear"),
    ("flag", Shape::Flag, "raise clear"),
    (
        "text",
        Shape::Text,
        "insert_text_utf16 insert_text_utf8 delete_text_utf16 delete_text_utf8 format_text_utf16 apply_text_delta_utf16 clear",
    ),
];

/// The top-level containers that hold only nested ones at first.
const TREES: [(&str, Shape); 2] = [("tree", Shape::Map), ("rows", Shape::List)];

const LOCATIONS: [&str; 3] = ["at the top level", "under a key", "in a list item"];

/// Every operation, on every shape that has it, in every location.
#[cfg(all(feature = "serde", not(target_arch = "wasm32")))]
pub(in super::super) fn edits_everywhere() -> std::collections::BTreeSet<String> {
    let mut edits = std::collections::BTreeSet::new();
    for (_, shape, operations) in SHAPES {
        for operation in operations.split(' ') {
            edits.extend(LOCATIONS.map(|location| format!("{operation} on a {shape} {location}")));
        }
    }
    edits
}

/// Names an edit by its operation, and the shape and location of its container.
pub(super) fn describe(operation: &str, place: &Place) -> String {
    let keys: Vec<Vec<u8>> = path_of(place)
        .segments()
        .step_by(2)
        .map(Vec::from)
        .collect();
    let location = match &keys[1..] {
        [] => 0,
        [.., key] => 1 + usize::from(key.starts_with(&[0xff])),
    };
    format!("{operation} on a {} {}", place.shape(), LOCATIONS[location])
}

impl Users {
    /// Edits the nested container that the run favours, or any other.
    pub(super) fn edit_anywhere(&mut self, doc: &mut Doc, now: Micros) -> Done {
        if self.random.chance(400) {
            let place = self.walk(doc);
            return self.edit_at(doc, now, &place);
        }
        // Concurrent edits meet only if they keep returning to one place.
        let (name, shape) = TREES[self.favourite / SHAPES.len() % TREES.len()];
        let (outer, wanted) = (top(name, shape), SHAPES[self.favourite % SHAPES.len()].1);
        let items = (0..).map_while(|index| doc.item(&outer, index));
        let keys = items.map(Key::Item).chain([Key::Name("a")]);
        let found = keys
            .into_iter()
            .find(|&key| doc.get(&outer, key) == Some(Held::Container(wanted)));
        match found.map(|key| within(&outer, key, wanted)) {
            Some(place) => self.edit_at(doc, now, &place),
            None => self.create(doc, now, &outer, wanted),
        }
    }

    /// Walks down from a top-level container, and stops at random.
    fn walk(&mut self, doc: &Doc) -> Place {
        let (name, shape) = match self.random.below(3) {
            0 => self.shape(),
            _ => TREES[self.random.index(TREES.len())],
        };
        let mut place = top(name, shape);
        for _ in 0..3 {
            let Some(inner) = self.inner(doc, &place).filter(|_| self.random.chance(800)) else {
                break;
            };
            place = inner;
        }
        place
    }

    fn edit_at(&mut self, doc: &mut Doc, now: Micros, place: &Place) -> Done {
        match place.shape() {
            Shape::Map | Shape::List if self.random.chance(200) => {
                let shape = self.shape().1;
                self.create(doc, now, place, shape)
            }
            Shape::Map => self.edit_map(doc, now, place),
            Shape::List => self.edit_list(doc, now, place),
            Shape::Counter => self.edit_counter(doc, now, place),
            Shape::Text => self.edit_text_at(doc, now, place),
            _ if self.random.chance(150) => clear(doc, now, place),
            Shape::Set => self.edit_set(doc, now, place),
            _ => self.edit_flag(doc, now, place),
        }
    }

    /// A container in a map or a list. One under a key may not exist yet.
    fn inner(&mut self, doc: &Doc, outer: &Place) -> Option<Place> {
        let item;
        let key = match outer.shape() {
            Shape::Map => Key::Name(["a", "b"][self.random.index(2)]),
            Shape::List => {
                item = self.item(doc, outer)?;
                Key::Item(&item)
            }
            _ => return None,
        };
        match doc.get(outer, key) {
            Some(Held::Container(shape)) => Some(within(outer, key, shape)),
            Some(_) => None,
            None => Some(within(outer, key, self.shape().1)),
        }
    }

    /// Puts an empty container in place of a value, or inserts one into a list.
    fn create(&mut self, doc: &mut Doc, now: Micros, outer: &Place, shape: Shape) -> Done {
        let (empty, item) = (Held::Container(shape), self.item(doc, outer));
        let key = match (outer.shape(), &item) {
            (Shape::Map, _) => Key::Name(["a", "b"][self.random.index(2)]),
            (_, Some(item)) if self.random.chance(300) => Key::Item(item),
            _ => {
                let index = self.random.index(doc.length(outer) + 1);
                call!(doc, insert(now, outer, index, empty))?;
                return Ok(edit(now, path_of(outer), Removes::Nothing, []));
            }
        };
        call!(doc, put(now, outer, key, empty))?;
        Ok(edit(now, entry_of(outer, key), Removes::Value, []))
    }

    fn shape(&mut self) -> (&'static str, Shape) {
        let (name, shape, _) = SHAPES[self.random.index(SHAPES.len())];
        (name, shape)
    }
}
