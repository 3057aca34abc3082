//! Random edits of a document.

use std::collections::BTreeSet;

use quorate::crdt::doc::{Doc, DocError, Held, Key, Place, Shape};
use quorate::crdt::{Dot, Replicated};
use quorate::{Micros, Random};

use super::oracle::{Action, Edit, FIRST_VALUE, character};

/// A container, and the address by which the oracle knows it.
#[derive(Clone)]
struct Container {
    place: Place,
    address: Vec<String>,
}

/// What an edit did, if the oracle follows it.
type Done = Result<Option<(Action, Vec<String>)>, DocError>;

/// Makes random edits with unique values.
pub(super) struct Users {
    random: Random,
    next_value: u64,
    next_bit: u64,
    /// Which of the kinds of edit this run has. Few kinds make many conflicts.
    kinds: Vec<u64>,
    has_text: bool,
}

impl Container {
    fn top(name: &str, shape: Shape) -> Self {
        let place = Place::new(name, shape).expect("a name");
        let address = vec![match shape {
            Shape::List => format!("{name}[]"),
            Shape::Text => format!("{name}''"),
            _ => name.into(),
        }];
        Self { place, address }
    }

    fn within(&self, key: Key<'_>, shape: Shape) -> Self {
        let place = self.place.within(key, shape).expect("not deep");
        Self {
            place,
            address: self.at(key),
        }
    }

    fn at(&self, key: Key<'_>) -> Vec<String> {
        let key = match key {
            Key::Name(name) => name.into(),
            Key::Item(id) => format!("{id:?}"),
        };
        [&self.address[..], &[key]].concat()
    }
}

impl Users {
    pub(super) fn new(seed: u64, has_text: bool) -> Self {
        let mut random = Random::new(seed);
        let kinds = (0..=random.below(6)).map(|_| random.below(8)).collect();
        Self {
            random,
            next_value: FIRST_VALUE,
            next_bit: 0,
            kinds,
            has_text,
        }
    }

    /// Makes an edit within the open step, and returns the parts of it that the oracle follows.
    pub(super) fn edit(&mut self, doc: &mut Doc, now: Micros, session: usize) -> Vec<Edit> {
        let (seen, revision) = (doc.context().clone(), doc.revision());
        // An edit is refused where a value is in the way.
        let mut parts = if self.has_text && self.random.chance(600) {
            self.edit_text(doc, now).unwrap_or_default()
        } else {
            Vec::from_iter(self.try_edit(doc, now).unwrap_or_default())
        };
        parts.retain(|_| doc.revision() > revision);
        let replica = doc.store().replica();
        let mut counter = doc.context().get(replica);
        let edits = parts.into_iter().rev().map(|(action, address)| {
            let dot = Dot::new(replica, counter);
            // Each inserted character is an event.
            counter -= u64::from(action != Action::Delete);
            Edit {
                action,
                address,
                session,
                time: now,
                dot,
                seen: seen.clone(),
                revision: doc.revision(),
                saved_in: BTreeSet::new(),
            }
        });
        edits.collect()
    }

    /// To the oracle, a text is a set of unique characters.
    fn edit_text(
        &mut self,
        doc: &mut Doc,
        now: Micros,
    ) -> Result<Vec<(Action, Vec<String>)>, DocError> {
        let board = Container::top("boards", Shape::Map).within(Key::Name("x"), Shape::Map);
        let cards = board.within(Key::Name("cards"), Shape::List);
        let text = match (
            self.kinds[self.random.index(self.kinds.len())],
            self.item(doc, &cards),
        ) {
            (2..=4, Some(card)) => cards
                .within(Key::Item(&card), Shape::Map)
                .within(Key::Name("note"), Shape::Text),
            (2, None) => board.within(Key::Name("note"), Shape::Text),
            (7, _) => Container::top("mixed", Shape::Text),
            _ => Container::top("text", Shape::Text),
        };
        let old: Vec<char> = doc.read_text(&text.place).chars().collect();
        let units = |characters: &[char]| {
            characters
                .iter()
                .map(|character| character.len_utf16())
                .sum()
        };
        let (index, count) = (self.random.index(old.len() + 1), 1 + self.random.index(3));
        let at = |character: char| text.at(Key::Name(&character.to_string()));
        match self.random.below(30) {
            0 => clear(doc, now, &text).map(Vec::from_iter),
            1..=10 => {
                let deleted = &old[index..old.len().min(index + count)];
                doc.delete_text(now, &text.place, units(&old[..index]), units(deleted))?;
                Ok(deleted
                    .iter()
                    .map(|&deleted| (Action::Delete, at(deleted)))
                    .collect())
            }
            _ => {
                let tokens: Vec<u64> = (0..count).map(|_| self.value().0).collect();
                let string: String = tokens.iter().copied().map(character).collect();
                doc.insert_text(now, &text.place, units(&old[..index]), &string)?;
                Ok(tokens
                    .iter()
                    .map(|&token| (Action::Write(Some(token)), at(character(token))))
                    .collect())
            }
        }
    }

    fn try_edit(&mut self, doc: &mut Doc, now: Micros) -> Done {
        let board = ["x", "y"][self.random.index(2)];
        let boards = Container::top("boards", Shape::Map);
        let cards = boards
            .within(Key::Name(board), Shape::Map)
            .within(Key::Name("cards"), Shape::List);
        match self.kinds[self.random.index(self.kinds.len())] {
            0 => self.edit_map(doc, now, &Container::top("map", Shape::Map)),
            1 => self.edit_list(doc, now, &Container::top("list", Shape::List)),
            2 if self.random.chance(100) => delete(doc, now, &boards, Key::Name(board)),
            2 => self.edit_list(doc, now, &cards),
            3 | 4 => match self.item(doc, &cards) {
                Some(card) => self.edit_card(doc, now, &cards.within(Key::Item(&card), Shape::Map)),
                None => self.edit_list(doc, now, &cards),
            },
            5 => self.edit_set(doc, now, &Container::top("set", Shape::Set)),
            6 if self.next_bit < FIRST_VALUE => {
                let (bit, total) = (self.next_bit, Container::top("total", Shape::Counter));
                self.next_bit += 1;
                doc.increment(now, &total.place, 1 << bit)?;
                Ok(Some((
                    Action::Write(Some(bit)),
                    total.at(Key::Name(&bit.to_string())),
                )))
            }
            // Containers of several shapes under one name.
            _ => match self.random.below(4) {
                0 => self.edit_map(doc, now, &Container::top("mixed", Shape::Map)),
                1 => self.edit_list(doc, now, &Container::top("mixed", Shape::List)),
                2 => self.edit_counter(doc, now, &Container::top("mixed", Shape::Counter)),
                _ => doc
                    .raise(
                        now,
                        &Container::top("flag", Shape::Flag).place,
                        self.random.chance(500),
                    )
                    .map(|()| None),
            },
        }
    }

    fn edit_card(&mut self, doc: &mut Doc, now: Micros, card: &Container) -> Done {
        match self.random.below(4) {
            0 => self.edit_set(doc, now, &card.within(Key::Name("tags"), Shape::Set)),
            1 => self.edit_counter(doc, now, &card.within(Key::Name("votes"), Shape::Counter)),
            _ => self.edit_map(doc, now, card),
        }
    }

    fn edit_map(&mut self, doc: &mut Doc, now: Micros, map: &Container) -> Done {
        let key = Key::Name(["a", "b"][self.random.index(2)]);
        match self.random.below(12) {
            0 => clear(doc, now, map),
            1 | 2 => delete(doc, now, map, key),
            _ => self.put(doc, now, map, key),
        }
    }

    fn edit_list(&mut self, doc: &mut Doc, now: Micros, list: &Container) -> Done {
        let len = doc.length(&list.place);
        match (self.random.below(20), self.item(doc, list)) {
            (0, _) => clear(doc, now, list),
            (1..=3, Some(item)) => delete(doc, now, list, Key::Item(&item)),
            (4 | 5, Some(item)) => self.put(doc, now, list, Key::Item(&item)),
            (6..=13, Some(_)) if len > 1 => {
                doc.shift(
                    now,
                    &list.place,
                    self.random.index(len),
                    self.random.index(len),
                )?;
                Ok(None)
            }
            _ => {
                let (token, json) = self.value();
                let is_card = list.address.len() > 1 && self.random.chance(700);
                let value = if is_card {
                    Held::Container(Shape::Map)
                } else {
                    Held::Json(&json)
                };
                let item = doc.insert(now, &list.place, self.random.index(len + 1), value)?;
                Ok(Some((
                    Action::Write((!is_card).then_some(token)),
                    list.at(Key::Item(&item)),
                )))
            }
        }
    }

    fn edit_set(&mut self, doc: &mut Doc, now: Micros, set: &Container) -> Done {
        let first = doc.elements(&set.place).next().map(String::from);
        if let (0, Some(element)) = (self.random.below(4), first) {
            doc.discard(now, &set.place, &element)?;
            return Ok(Some((Action::Delete, set.at(Key::Name(&element)))));
        }
        let (token, _) = self.value();
        let element = format!("#{token}");
        doc.add(now, &set.place, &element)?;
        Ok(Some((
            Action::Write(Some(token)),
            set.at(Key::Name(&element)),
        )))
    }

    fn edit_counter(&mut self, doc: &mut Doc, now: Micros, counter: &Container) -> Done {
        if self.random.chance(250) {
            return doc.clear(now, &counter.place).map(|()| None);
        }
        doc.increment(now, &counter.place, 1)?;
        // It may create the containers around it.
        Ok(
            (counter.address.len() > 1)
                .then(|| (Action::Write(None), counter.at(Key::Name("sum")))),
        )
    }

    fn put(&mut self, doc: &mut Doc, now: Micros, container: &Container, key: Key<'_>) -> Done {
        let (token, json) = self.value();
        doc.put(now, &container.place, key, Held::Json(&json))?;
        Ok(Some((Action::Write(Some(token)), container.at(key))))
    }

    fn item(&mut self, doc: &Doc, list: &Container) -> Option<Vec<u8>> {
        let index = self.random.index(doc.length(&list.place).max(1));
        doc.item(&list.place, index).map(<[u8]>::to_vec)
    }

    /// A new token as JSON. Now and then it is long enough to travel in chunks.
    fn value(&mut self) -> (u64, String) {
        self.next_value += 1;
        let padding = if self.random.below(2_000) == 0 {
            34_000
        } else {
            0
        };
        (
            self.next_value,
            format!("\"#{}{}\"", self.next_value, " ".repeat(padding)),
        )
    }
}

fn delete(doc: &mut Doc, now: Micros, container: &Container, key: Key<'_>) -> Done {
    let was_there = doc.remove(now, &container.place, key)?;
    Ok(was_there.then(|| (Action::Delete, container.at(key))))
}

fn clear(doc: &mut Doc, now: Micros, container: &Container) -> Done {
    doc.clear(now, &container.place)?;
    Ok(Some((Action::Clear, container.address.clone())))
}
