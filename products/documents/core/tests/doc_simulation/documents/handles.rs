//! Random edits through the typed handles. A twin gets the same edit through the methods of [`Doc`], which the oracle
//! judges in the other simulations, and must then show the same.

use quorate::crdt::doc::{
    CounterMut, Doc, DocError, FlagMut, FormattedOp, Held, Key, ListMut, MapMut, Place, SetMut,
    Shape, TextMut, TextOp,
};
use quorate::{Micros, Random};
use quorate_testing::op;

use super::marks::model::{Model, random_attributes};
use super::users::{top, within};

const CONTAINERS: [(&str, Shape); 6] = [
    ("map", Shape::Map),
    ("list", Shape::List),
    ("set", Shape::Set),
    ("counter", Shape::Counter),
    ("flag", Shape::Flag),
    ("text", Shape::Text),
];

/// The results of the handle and of the twin.
type Results = [Result<(), DocError>; 2];

struct Editor<'a> {
    random: &'a mut Random,
    twin: Doc,
    now: Micros,
    /// The value to write. It is new in the history.
    number: u64,
}

/// Makes one edit, and returns the name of its top-level container.
pub(super) fn edit(doc: &mut Doc, random: &mut Random, now: Micros) -> &'static str {
    let (name, shape) = CONTAINERS[random.index(9) % 7 % 6];
    let (place, number) = (top(name, shape), random.below(1 << 40));
    let twin = doc.clone();
    let mut editor = Editor {
        random,
        twin,
        now,
        number,
    };
    let mut edit = op!(doc, edit(now));
    let [typed, plain] = match shape {
        Shape::Map => editor.map(op!(edit, map(name)), &place),
        Shape::List => editor.list(op!(edit, list(name)), &place),
        Shape::Set => editor.set(op!(edit, set_of(name)), &place),
        Shape::Counter => editor.counter(op!(edit, counter(name)), &place),
        Shape::Flag => editor.flag(op!(edit, flag(name)), &place),
        _ => editor.text(op!(edit, text(name)), &place),
    };
    assert_eq!(typed, plain);
    assert_eq!(doc.to_json(), editor.twin.to_json());
    let text = top("text", Shape::Text);
    assert_eq!(Model::of(doc, &text), Model::of(&editor.twin, &text));
    name
}

impl Editor<'_> {
    fn map(&mut self, mut map: MapMut<'_>, place: &Place) -> Results {
        let (name, shape) = CONTAINERS[self.random.index(CONTAINERS.len())];
        let (key, now, json) = (Key::Name(name), self.now, self.number.to_string());
        let (inner, twin) = (within(place, key, shape), &mut self.twin);
        match (self.random.below(12), shape) {
            (0, _) => [op!(map, clear()), twin.clear(now, place)],
            (1, _) => [op!(map, remove(name)), twin.remove(now, place, key)].map(|it| it.map(drop)),
            (2, _) => [
                op!(map, set(name, &self.number)),
                twin.put(now, place, key, Held::Json(&json)),
            ],
            (3, _) => [
                op!(map, set_bytes(name, json.as_bytes())),
                twin.put(now, place, key, Held::Bytes(json.as_bytes())),
            ],
            (_, Shape::Map) => self.map(op!(map, map(name)), &inner),
            (_, Shape::List) => self.list(op!(map, list(name)), &inner),
            (_, Shape::Set) => self.set(op!(map, set_of(name)), &inner),
            (_, Shape::Counter) => self.counter(op!(map, counter(name)), &inner),
            (_, Shape::Flag) => self.flag(op!(map, flag(name)), &inner),
            _ => self.text(op!(map, text(name)), &inner),
        }
    }

    /// Inserts an item, and usually edits it.
    fn list(&mut self, mut list: ListMut<'_>, place: &Place) -> Results {
        let (now, json, length) = (self.now, self.number.to_string(), self.twin.length(place));
        let (choice, anywhere) = (self.random.below(9), self.random.index(length + 1));
        let (value, empty) = (Held::Json(&json), Held::Container(Shape::Map));
        let (typed, index, held) = match choice {
            0 => return [op!(list, clear()), self.twin.clear(now, place)],
            1 | 2 => (op!(list, insert(anywhere, &self.number)), anywhere, value),
            3 | 4 => (op!(list, push(&self.number)), length, value),
            5 | 6 => (op!(list, insert_map(anywhere)), anywhere, empty),
            _ => (op!(list, push_map()), length, empty),
        };
        let (id, item) = match (typed, self.twin.insert(now, place, index, held)) {
            (Ok(id), Ok(item)) => (id, item),
            (typed, plain) => return [typed.map(drop), plain.map(drop)],
        };
        let (key, twin, to) = (
            Key::Item(&item),
            &mut self.twin,
            self.random.index(length + 1),
        );
        match self.random.below(5) {
            0 => [op!(list, remove(&id)), twin.remove(now, place, key)].map(|it| it.map(drop)),
            1 => [
                op!(list, move_to(&id, to)),
                twin.shift(now, place, index, to),
            ],
            2 => [
                op!(list, set(&id, "set")),
                twin.put(now, place, key, Held::Json("\"set\"")),
            ],
            _ => self.map(op!(list, map(&id)), &within(place, key, Shape::Map)),
        }
    }

    fn set(&mut self, mut set: SetMut<'_>, place: &Place) -> Results {
        let (twin, element) = (&mut self.twin, ["a", "b", "c"][self.random.index(3)]);
        match self.random.below(6) {
            0 => [op!(set, clear()), twin.clear(self.now, place)],
            1 | 2 => [
                op!(set, remove(element)),
                twin.discard(self.now, place, element),
            ]
            .map(|it| it.map(drop)),
            _ => [
                op!(set, insert(element)),
                twin.add(self.now, place, element),
            ],
        }
    }

    fn counter(&mut self, mut counter: CounterMut<'_>, place: &Place) -> Results {
        match self.random.below(9).cast_signed() - 3 {
            0 => [op!(counter, clear()), self.twin.clear(self.now, place)],
            by => [
                op!(counter, add(by)),
                self.twin.increment(self.now, place, by),
            ],
        }
    }

    fn flag(&mut self, mut flag: FlagMut<'_>, place: &Place) -> Results {
        let is_up = self.random.chance(500);
        [
            op!(flag, set(is_up)),
            self.twin.raise(self.now, place, is_up),
        ]
    }

    fn text(&mut self, mut text: TextMut<'_>, place: &Place) -> Results {
        let (twin, now, random) = (&mut self.twin, self.now, &mut *self.random);
        let model = Model::of(twin, place);
        let start = random.index(model.0.len() + 1);
        let range = start..start + random.index(model.0.len() - start + 1).min(3);
        let [at, units] = [0..start, range.clone()].map(|part| model.units(part));
        let [offset, bytes] = [0..start, range].map(|part| model.string(part).len());
        // Equal texts must have the same characters, and not only the same letters.
        let characters = [
            0x4e00 + self.number % 0x5000,
            0x2_0000 + (self.number >> 16) % 0xa000,
        ];
        let typed: String = characters
            .map(|code| char::from_u32(code.try_into().unwrap()).unwrap())
            .iter()
            .collect();
        let (typed, style) = (typed.as_str(), random_attributes(random));
        let delta = [
            TextOp::RetainUtf16(at).into(),
            FormattedOp::new(TextOp::Insert(typed.into()), style.clone()),
        ];
        let end = twin.text_len_utf16(place);
        match random.below(12) {
            0 => [op!(text, clear()), twin.clear(now, place)],
            1 => [
                op!(text, delete_utf16(at, units)),
                twin.delete_text_utf16(now, place, at, units),
            ],
            2 => [
                op!(text, delete_utf8(offset, bytes)),
                twin.delete_text_utf16(now, place, at, units),
            ],
            3 => [
                op!(text, format_utf16(at, units, &style)),
                twin.format_text_utf16(now, place, at, units, &style),
            ],
            4 => [
                op!(text, format_utf8(offset, bytes, &style)),
                twin.format_text_utf16(now, place, at, units, &style),
            ],
            5 | 6 => [
                op!(text, apply_delta_utf16(&delta)),
                twin.apply_text_delta_utf16(now, place, &delta),
            ],
            7 | 8 => [
                op!(text, push_str(typed)),
                twin.insert_text_utf16(now, place, end, typed),
            ],
            9 | 10 => [
                op!(text, insert_utf8(offset, typed)),
                twin.insert_text_utf16(now, place, at, typed),
            ],
            _ => [
                op!(text, insert_utf16(at, typed)),
                twin.insert_text_utf16(now, place, at, typed),
            ],
        }
    }
}
