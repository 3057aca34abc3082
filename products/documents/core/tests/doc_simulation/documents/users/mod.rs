//! Random edits of a document. Every value and every character is unique.

/// Edits a container, and records the operation together with the kind of place.
macro_rules! call {
    ($doc:expr, $method:ident($now:expr, $place:expr $(, $argument:expr)*)) => {{
        quorate_testing::note(|| describe(stringify!($method), $place));
        quorate_testing::op!($doc, $method($now, $place $(, $argument)*))
    }};
}

pub(super) mod roaming;

use std::assert_matches;

use quorate::crdt::Path;
use quorate::crdt::doc::{Doc, DocError, FormattedOp, Held, Key, Place, Shape, TextOp};
use quorate::{Micros, Random};

use super::marks::model::{Model, attribute, random_attributes};
use super::oracle::{Edit, FIRST_VALUE, Removes, Token};
use roaming::describe;

type Done = Result<Edit, DocError>;

/// The characters of each length in UTF-8. `#` marks values.
const ALPHABETS: [std::ops::Range<Token>; 4] =
    [0x24..0x80, 0x80..0x800, 0x800..0xd800, 0x1_0000..0x10_0000];

/// What the users of a run do with text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Texts {
    None,
    Plain,
    Formatted,
}

impl Texts {
    pub(super) fn of(seed: u64, is_required: bool) -> Self {
        match seed % 8 {
            1 | 3 | 5 => Self::Formatted,
            0 | 2 | 4 | 6 if !is_required => Self::None,
            _ => Self::Plain,
        }
    }
}

pub(super) struct Users {
    pub(super) random: Random,
    /// How many bytes to add to the next value.
    pub(super) padding: usize,
    values: Token,
    alphabets: [std::ops::Range<Token>; 4],
    /// Which of the kinds of edit this run has. Few kinds make many conflicts.
    kinds: Vec<u64>,
    texts: Texts,
    /// How many of a thousand edits go to any container, and the number of the one that most of those go to.
    pub(super) roaming: u32,
    favourite: usize,
}

impl Users {
    pub(super) fn new(seed: u64, texts: Texts) -> Self {
        let mut random = Random::new(seed);
        let kinds = (0..=random.below(6)).map(|_| random.below(8)).collect();
        Self {
            random,
            padding: 0,
            values: 0,
            alphabets: ALPHABETS,
            kinds,
            texts,
            roaming: 0,
            favourite: Random::new(!seed).index(12),
        }
    }

    /// Makes an edit within the open step, and says what it was meant to do.
    pub(super) fn edit(&mut self, doc: &mut Doc, now: Micros) -> Edit {
        let done = if self.roaming > 0 && self.random.chance(self.roaming) {
            self.edit_anywhere(doc, now)
        } else if self.texts != Texts::None && self.random.chance(600) {
            self.edit_text(doc, now)
        } else {
            self.edit_container(doc, now)
        };
        done.unwrap_or_else(|error| {
            assert_matches!(
                error,
                DocError::Occupied { .. } | DocError::Store(_),
                "{error}"
            );
            edit(now, Path::root(), Removes::Nothing, [])
        })
    }

    /// Inserts new characters of one width in UTF-8, at an index in characters.
    pub(super) fn type_text(
        &mut self,
        doc: &mut Doc,
        now: Micros,
        text: &Place,
        index: usize,
        (count, width): (usize, usize),
    ) -> Done {
        let typed = self.characters(count, width);
        self.splice(doc, now, text, index..index, &typed)?;
        Ok(Edit {
            characters: Some(index..index + count),
            ..edit(
                now,
                path_of(text),
                Removes::Nothing,
                typed.chars().map(Token::from),
            )
        })
    }

    /// Deletes up to `count` characters.
    pub(super) fn delete_text_utf16(
        &mut self,
        doc: &mut Doc,
        now: Micros,
        text: &Place,
        index: usize,
        count: usize,
    ) -> Done {
        let deleted: Vec<Token> = doc
            .read_text(text)
            .chars()
            .skip(index)
            .take(count)
            .map(Token::from)
            .collect();
        self.splice(doc, now, text, index..index + deleted.len(), "")?;
        Ok(edit(
            now,
            path_of(text),
            Removes::Tokens(deleted.into_iter().collect()),
            [],
        ))
    }

    pub(super) fn insert_item(
        &mut self,
        doc: &mut Doc,
        now: Micros,
        list: &Place,
        index: usize,
        is_card: bool,
    ) -> Done {
        let (token, json) = self.value();
        let is_empty = is_card && token.is_multiple_of(2);
        let item = match (is_card, Held::Json(&json)) {
            _ if is_empty => call!(doc, insert(now, list, index, Held::Container(Shape::Map))),
            (true, title) => call!(doc, insert_map(now, list, index, &[("title", title)])),
            (false, value) => call!(doc, insert(now, list, index, value)),
        }?;
        assert_eq!(doc.item(list, index), Some(&item[..]));
        Ok(edit(
            now,
            path_of(list),
            Removes::Nothing,
            (!is_empty).then_some(token),
        ))
    }

    pub(super) fn put(
        &mut self,
        doc: &mut Doc,
        now: Micros,
        container: &Place,
        key: Key<'_>,
    ) -> Done {
        let (token, json) = self.value();
        let value = if self.random.chance(100) {
            Held::Bytes(json.as_bytes())
        } else {
            Held::Json(&json)
        };
        call!(doc, put(now, container, key, value))?;
        Ok(edit(now, entry_of(container, key), Removes::Value, [token]))
    }

    fn edit_text(&mut self, doc: &mut Doc, now: Micros) -> Done {
        let board = within(&top("boards", Shape::Map), Key::Name("x"), Shape::Map);
        let cards = within(&board, Key::Name("cards"), Shape::List);
        let text = match (self.kind(), self.item(doc, &cards)) {
            (2..=4, Some(card)) => within(
                &within(&cards, Key::Item(&card), Shape::Map),
                Key::Name("note"),
                Shape::Text,
            ),
            (2, None) => within(&board, Key::Name("note"), Shape::Text),
            (7, _) => top("mixed", Shape::Text),
            _ => top("text", Shape::Text),
        };
        self.edit_text_at(doc, now, &text)
    }

    fn edit_text_at(&mut self, doc: &mut Doc, now: Micros, text: &Place) -> Done {
        let length = doc.read_text(text).chars().count();
        let index = if self.random.chance(300) {
            length
        } else {
            self.random.index(length + 1)
        };
        let most = if self.random.chance(200) { 12 } else { 3 };
        let count = 1 + self.random.index(most);
        if self.texts == Texts::Formatted && self.random.chance(400) {
            return self.format(doc, now, text, index);
        }
        match self.random.below(30) {
            0 if length < 100 => clear(doc, now, text),
            0..=10 => self.delete_text_utf16(doc, now, text, index.saturating_sub(1), count),
            _ => {
                let width = 1 + self.random.index(4);
                self.type_text(doc, now, text, index, (count, width))
            }
        }
    }

    /// Formats characters before an index or inserts formatted ones there.
    fn format(&mut self, doc: &mut Doc, now: Micros, text: &Place, index: usize) -> Done {
        let model = Model::of(doc, text);
        if index == 0 || self.random.chance(250) {
            let [count, width] = [3, 4].map(|most| 1 + self.random.index(most));
            let typed = TextOp::Insert(self.characters(count, width));
            let op = FormattedOp::new(typed, random_attributes(&mut self.random));
            return apply_formatted(doc, now, text, index..index + count, op);
        }
        let range = self.random.index(index)..index;
        let kept = TextOp::RetainUtf16(model.units(range.clone()));
        let op = FormattedOp::new(kept, random_attributes(&mut self.random));
        apply_formatted(doc, now, text, range, op)
    }

    /// Appends a character in another colour than the last. It lies inside the marks of all earlier stripes.
    pub(super) fn append_stripe(&mut self, doc: &mut Doc, now: Micros, text: &Place) -> Done {
        let length = doc.read_text(text).chars().count();
        let colour = attribute("color", ["1", "2"][length % 2]);
        let op = FormattedOp::new(TextOp::Insert(self.characters(1, 2)), colour);
        apply_formatted(doc, now, text, length..length + 1, op)
    }

    /// New characters of at least this width in UTF-8.
    fn characters(&mut self, count: usize, width: usize) -> String {
        let tokens = self.alphabets[width - 1..].iter_mut().flatten();
        tokens.take(count).filter_map(char::from_u32).collect()
    }

    /// Replaces a range of characters, by UTF-8 or by UTF-16 offsets, and compares the result with a model's.
    fn splice(
        &mut self,
        doc: &mut Doc,
        now: Micros,
        text: &Place,
        range: std::ops::Range<usize>,
        typed: &str,
    ) -> Result<(), DocError> {
        let mut expected = Model::of(doc, text);
        let [start, end] = [range.start, range.end].map(|index| expected.string(0..index).len());
        let [from, to] = [range.start, range.end].map(|index| expected.units(0..index));
        match (typed.is_empty(), self.random.chance(300)) {
            (true, true) => call!(doc, delete_text_utf8(now, text, start, end - start))?,
            (true, false) => call!(doc, delete_text_utf16(now, text, from, to - from))?,
            (false, true) => call!(doc, insert_text_utf8(now, text, start, typed))?,
            (false, false) => call!(doc, insert_text_utf16(now, text, from, typed))?,
        }
        expected.0.drain(range.clone());
        expected.type_text(range.start, typed);
        assert_eq!(Model::of(doc, text), expected);
        Ok(())
    }

    fn edit_container(&mut self, doc: &mut Doc, now: Micros) -> Done {
        let (board, boards) = (
            Key::Name(["x", "y"][self.random.index(2)]),
            top("boards", Shape::Map),
        );
        let cards = within(
            &within(&boards, board, Shape::Map),
            Key::Name("cards"),
            Shape::List,
        );
        match self.kind() {
            0 => self.edit_map(doc, now, &top("map", Shape::Map)),
            1 => self.edit_list(doc, now, &top("list", Shape::List)),
            2 if self.random.chance(100) => delete(doc, now, &boards, board),
            2 if self.random.chance(50) => self.put(doc, now, &boards, board),
            2 => self.edit_list(doc, now, &cards),
            3 | 4 => match self.item(doc, &cards) {
                Some(card) => {
                    self.edit_card(doc, now, &within(&cards, Key::Item(&card), Shape::Map))
                }
                None => self.edit_list(doc, now, &cards),
            },
            5 => self.edit_set(doc, now, &top("set", Shape::Set)),
            6 if self.random.chance(400) => {
                self.edit_counter(doc, now, &top("votes", Shape::Counter))
            }
            6 => {
                let (amount, total) = (
                    1 + self.random.below(1_000).cast_signed(),
                    top("total", Shape::Counter),
                );
                call!(doc, increment(now, &total, amount))?;
                Ok(Edit {
                    amount: amount.into(),
                    ..edit(now, path_of(&total), Removes::Nothing, [])
                })
            }
            // Containers of several shapes under one name.
            _ => match self.random.below(6) {
                0 => self.edit_map(doc, now, &top("mixed", Shape::Map)),
                1 => self.edit_list(doc, now, &top("mixed", Shape::List)),
                2..5 => self.edit_counter(doc, now, &top("mixed", Shape::Counter)),
                _ => self.edit_flag(doc, now, &top("flag", Shape::Flag)),
            },
        }
    }

    fn edit_card(&mut self, doc: &mut Doc, now: Micros, card: &Place) -> Done {
        match self.random.below(9) {
            0 | 1 => self.edit_set(doc, now, &within(card, Key::Name("tags"), Shape::Set)),
            2 | 3 => self.edit_counter(doc, now, &within(card, Key::Name("votes"), Shape::Counter)),
            4 => self.edit_flag(doc, now, &within(card, Key::Name("done"), Shape::Flag)),
            _ => self.edit_map(doc, now, card),
        }
    }

    fn edit_map(&mut self, doc: &mut Doc, now: Micros, map: &Place) -> Done {
        let key = Key::Name(["a", "b", "b", "ü\0"][self.random.index(4)]);
        match self.random.below(12) {
            0 => clear(doc, now, map),
            1 | 2 => delete(doc, now, map, key),
            _ => self.put(doc, now, map, key),
        }
    }

    fn edit_list(&mut self, doc: &mut Doc, now: Micros, list: &Place) -> Done {
        let len = doc.length(list);
        match (self.random.below(20), self.item(doc, list)) {
            (0, _) if len < 100 => clear(doc, now, list),
            (1..=3, Some(item)) => delete(doc, now, list, Key::Item(&item)),
            (4 | 5, Some(item)) => self.put(doc, now, list, Key::Item(&item)),
            (6..=13, Some(_)) if len > 1 => shift(
                doc,
                now,
                list,
                self.random.index(len),
                self.random.index(len),
            ),
            _ => {
                let is_nested = path_of(list).segments().count() > 2;
                let is_card = (is_nested || self.roaming > 0) && self.random.chance(700);
                let index = self.random.index(len + 1);
                self.insert_item(doc, now, list, index, is_card)
            }
        }
    }

    fn edit_set(&mut self, doc: &mut Doc, now: Micros, set: &Place) -> Done {
        let first = doc.elements(set).next().map(String::from);
        if let (0, Some(element)) = (self.random.below(4), first) {
            call!(doc, discard(now, set, &element))?;
            return Ok(edit(
                now,
                entry_of(set, Key::Name(&element)),
                Removes::Everything,
                [],
            ));
        }
        self.values += 1;
        call!(doc, add(now, set, &format!("#{}", self.values)))?;
        Ok(edit(
            now,
            path_of(set),
            Removes::Nothing,
            [FIRST_VALUE + self.values],
        ))
    }

    fn edit_counter(&mut self, doc: &mut Doc, now: Micros, counter: &Place) -> Done {
        if self.random.chance(250) {
            return clear(doc, now, counter);
        }
        let before = doc.count(counter);
        call!(doc, increment(now, counter, 1))?;
        assert_eq!(doc.count(counter), before + 1);
        Ok(Edit {
            amount: 1,
            ..edit(now, path_of(counter), Removes::Nothing, [])
        })
    }

    fn edit_flag(&mut self, doc: &mut Doc, now: Micros, flag: &Place) -> Done {
        let is_up = self.random.chance(500);
        call!(doc, raise(now, flag, is_up))?;
        assert_eq!(doc.is_up(flag), is_up);
        Ok(edit(now, path_of(flag), Removes::Everything, []))
    }

    fn kind(&mut self) -> u64 {
        self.kinds[self.random.index(self.kinds.len())]
    }

    fn item(&mut self, doc: &Doc, list: &Place) -> Option<Vec<u8>> {
        let index = self.random.index(doc.length(list).max(1));
        doc.item(list, index).map(<[u8]>::to_vec)
    }

    /// A new token, and JSON that has it.
    fn value(&mut self) -> (Token, String) {
        self.values += 1;
        let padding = std::mem::take(&mut self.padding);
        // A value of few letters is packed, but still needs chunks.
        let alphabet = if self.values.is_multiple_of(4) {
            26
        } else {
            91
        };
        let mut letters = Random::new(self.values.into());
        let letter = |index| match b'$' + letters.next_u64().to_le_bytes()[0] % alphabet {
            byte if byte == b'\\' || index == 0 => ' ',
            byte => byte.into(),
        };
        let padding: String = (0..padding).map(letter).collect();
        let string = format!("\"#{}{padding}\"", self.values);
        let json = if self.random.chance(100) {
            format!("{{\"v\":[{string},null]}}")
        } else {
            string
        };
        (FIRST_VALUE + self.values, json)
    }
}

pub(super) fn top(name: &str, shape: Shape) -> Place {
    Place::new(name, shape).expect("a name")
}

pub(super) fn within(place: &Place, key: Key<'_>, shape: Shape) -> Place {
    place.within(key, shape).expect("not deep")
}

pub(super) fn path_of(place: &Place) -> Path {
    Path::from_bytes(place.as_bytes()).expect("a path")
}

pub(super) fn edit(
    time: Micros,
    target: Path,
    removes: Removes,
    tokens: impl IntoIterator<Item = Token>,
) -> Edit {
    Edit {
        target,
        removes,
        tokens: tokens.into_iter().collect(),
        characters: None,
        amount: 0,
        time,
    }
}

/// Formats or inserts a range of characters, and compares the result with a model's.
fn apply_formatted(
    doc: &mut Doc,
    now: Micros,
    text: &Place,
    range: std::ops::Range<usize>,
    op: FormattedOp,
) -> Done {
    let mut expected = Model::of(doc, text);
    let typed = match &op.op {
        TextOp::Insert(typed) => typed.clone(),
        _ => String::new(),
    };
    let ops = [
        TextOp::RetainUtf16(expected.units(0..range.start)).into(),
        op,
    ];
    match &ops {
        [
            _,
            FormattedOp {
                op: TextOp::RetainUtf16(units),
                attributes,
                ..
            },
        ] if units % 2 == 1 => {
            call!(
                doc,
                format_text_utf16(
                    now,
                    text,
                    expected.units(0..range.start),
                    *units,
                    attributes
                )
            )?;
        }
        _ => call!(doc, apply_text_delta_utf16(now, text, &ops))?,
    }
    expected.apply(&ops).expect("it fits");
    assert_eq!(Model::of(doc, text), expected);
    Ok(Edit {
        characters: Some(range),
        ..edit(
            now,
            path_of(text),
            Removes::Nothing,
            typed.chars().map(Token::from),
        )
    })
}

fn shift(doc: &mut Doc, now: Micros, list: &Place, from: usize, to: usize) -> Done {
    let order = |doc: &Doc| -> Vec<Vec<u8>> {
        (0..)
            .map_while(|index| doc.item(list, index).map(<[u8]>::to_vec))
            .collect()
    };
    let mut expected = order(doc);
    call!(doc, shift(now, list, from, to))?;
    let item = expected.remove(from);
    expected.insert(to, item);
    assert_eq!(order(doc), expected);
    Ok(edit(now, path_of(list), Removes::Nothing, []))
}

fn entry_of(container: &Place, key: Key<'_>) -> Path {
    match key {
        Key::Name(name) => path_of(container).child(name.as_bytes()),
        Key::Item(id) => path_of(container).child(&[&[0xff], id].concat()),
    }
}

fn delete(doc: &mut Doc, now: Micros, container: &Place, key: Key<'_>) -> Done {
    let removes = if call!(doc, remove(now, container, key))? {
        Removes::Everything
    } else {
        Removes::Nothing
    };
    assert_eq!(doc.get(container, key), None);
    Ok(edit(now, entry_of(container, key), removes, []))
}

fn clear(doc: &mut Doc, now: Micros, container: &Place) -> Done {
    call!(doc, clear(now, container))?;
    let removes = match container.shape() {
        Shape::Map => Removes::Keys(0..=0xfb),
        Shape::Counter => {
            assert_eq!(doc.count(container), 0);
            Removes::Additions
        }
        Shape::List => Removes::Keys(0xff..=0xff),
        _ => Removes::Everything,
    };
    Ok(edit(now, path_of(container), removes, []))
}
