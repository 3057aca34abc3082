//! Edits that are large enough to cross the size constants of `sync`, `doc` and `text`.

use quorate::Micros;
use quorate::crdt::Replicated;
use quorate::crdt::doc::{Doc, DocError, Key, Shape};

use super::oracle::{Edit, Removes};
use super::users::{Users, edit, path_of, top, within};

/// What is large in a run. A run has one theme, so that it stays quick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Theme {
    Small,
    Text,
    Lists,
    LongValues,
    Bursts,
    LongSessions,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Bulk {
    /// One insertion of more than a run.
    Paste,
    /// As many characters, one by one.
    Keystrokes,
    /// Single characters all over the text, for more runs than a chunk holds.
    Scatter,
    /// Each insertion inside the one before, for deep positions.
    Nest,
    /// Insertions in the exact middle, whose positions stay short.
    Middle,
    /// More deletions than a writer remembers.
    Deletions,
    /// Characters in alternating colours, whose marks are stacked until they are flattened.
    Stripes,
    /// A value that travels in more chunks than a socket buffers.
    LongValue,
    Append,
    /// Moves to one spot until the positions are long.
    Crowd,
    /// Many values in one nested map.
    Fields,
    /// Many additions and clearings, and then enough additions for the index of counters.
    Sums,
    /// More steps than an outbox queues.
    Steps,
    /// Steps under more replica IDs than a stream names.
    Replicas,
}

impl Theme {
    pub(super) fn of(seed: u64) -> Self {
        match seed / 2 % 15 {
            0 => Self::Text,
            2 => Self::Lists,
            4 | 5 => Self::LongValues,
            7 => Self::Bursts,
            9 => Self::LongSessions,
            _ => Self::Small,
        }
    }

    /// The bulk edits of a run, the first one last.
    pub(super) fn bulk(self) -> Vec<Bulk> {
        match self {
            Self::Text => vec![
                Bulk::Deletions,
                Bulk::Middle,
                Bulk::Nest,
                Bulk::Scatter,
                Bulk::Deletions,
                Bulk::Keystrokes,
                Bulk::Paste,
            ],
            Self::Lists => vec![Bulk::Crowd, Bulk::Fields, Bulk::Append],
            Self::LongValues => vec![Bulk::LongValue; 7],
            Self::Bursts => vec![Bulk::Replicas, Bulk::Sums, Bulk::Steps],
            _ => Vec::new(),
        }
    }

    pub(super) fn steps(self) -> usize {
        if self == Self::LongSessions {
            2_500
        } else {
            500
        }
    }
}

impl Users {
    /// Makes a bulk edit within the open step. The caller repeats those that are small.
    pub(super) fn edit_in_bulk(
        &mut self,
        doc: &mut Doc,
        now: Micros,
        bulk: Bulk,
    ) -> Result<Edit, DocError> {
        let (list, map) = (top("list", Shape::List), top("map", Shape::Map));
        let (mut tokens, random) = (Vec::new(), &mut self.random);
        let target = match bulk {
            Bulk::Paste
            | Bulk::Keystrokes
            | Bulk::Scatter
            | Bulk::Nest
            | Bulk::Middle
            | Bulk::Deletions => {
                return self.edit_long_text(doc, now, bulk);
            }
            Bulk::Stripes => return self.append_stripe(doc, now, &top("stripes", Shape::Text)),
            Bulk::LongValue => {
                self.padding = [32_650 + random.index(150), 200_000 + random.index(100_000)]
                    [random.index(3).min(1)];
                return self.put(doc, now, &map, Key::Name("long"));
            }
            Bulk::Append => {
                let is_random = random.chance(300);
                for _ in 0..260 + random.below(40) {
                    let len = doc.length(&list);
                    let index = if is_random {
                        self.random.index(len + 1)
                    } else {
                        len
                    };
                    tokens.extend(self.insert_item(doc, now, &list, index, false)?.tokens);
                }
                list
            }
            Bulk::Crowd => {
                let queue = top("queue", Shape::List);
                for _ in 0..8 {
                    tokens.extend(self.insert_item(doc, now, &queue, 0, false)?.tokens);
                }
                // Each item goes between the two that were moved before it, which costs one bit.
                for turn in 0..1_400 {
                    doc.shift(now, &queue, turn % 2 * 7, 3)?;
                }
                queue
            }
            Bulk::Fields => {
                let fields = within(&map, Key::Name("fields"), Shape::Map);
                for key in 0..270 {
                    tokens.extend(
                        self.put(doc, now, &fields, Key::Name(&key.to_string()))?
                            .tokens,
                    );
                }
                fields
            }
            Bulk::Sums => {
                let counter = top("mixed", Shape::Counter);
                for _ in 0..1_050 {
                    doc.increment(now, &counter, 1)?;
                    doc.clear(now, &counter)?;
                }
                (0..20).try_for_each(|_| doc.increment(now, &counter, 1))?;
                let cleared = edit(now, path_of(&counter), Removes::Additions, []);
                return Ok(Edit {
                    amount: 20,
                    ..cleared
                });
            }
            Bulk::Steps | Bulk::Replicas => {
                let key = random.below(20).to_string();
                return self.put(doc, now, &map, Key::Name(&key));
            }
        };
        Ok(edit(now, path_of(&target), Removes::Nothing, tokens))
    }

    fn edit_long_text(&mut self, doc: &mut Doc, now: Micros, bulk: Bulk) -> Result<Edit, DocError> {
        let text = top("text", Shape::Text);
        let length = |doc: &Doc| doc.read_text(&text).chars().count();
        let (start, width) = (self.random.index(length(doc) + 1), 2 + self.random.index(3));
        let (mut typed, mut deleted) = (Vec::new(), std::collections::BTreeSet::new());
        let turns = match bulk {
            Bulk::Paste => 1,
            Bulk::Keystrokes => 300 / width,
            Bulk::Scatter => 70,
            _ => 40,
        };
        for turn in 0..turns {
            let anywhere = self.random.index(length(doc) + 1);
            let (index, count) = match bulk {
                Bulk::Paste => (start, 1_100 / width),
                Bulk::Keystrokes => (start + turn, 1),
                Bulk::Nest => (start + turn, 3),
                Bulk::Middle => (length(doc) / 2, 1 + self.random.index(3)),
                _ => (anywhere, 1),
            };
            if bulk != Bulk::Deletions {
                typed.extend(
                    self.type_text(doc, now, &text, index, (count, width))?
                        .tokens,
                );
            } else if let Removes::Tokens(tokens) = self
                .delete_text_utf16(doc, now, &text, index, if turn == 0 { 90 } else { 2 })?
                .removes
            {
                deleted.extend(tokens);
            }
        }
        Ok(edit(now, path_of(&text), Removes::Tokens(deleted), typed))
    }
}

/// The size constants that the contents of a document exceed.
pub(super) fn situations(doc: &Doc) -> impl Iterator<Item = &'static str> {
    let characters = doc.stored_characters();
    let is_long = |event: quorate::crdt::Live<'_>| {
        event.payload.len() > 128 && event.path.segments().any(|segment| *segment == [0xfd])
    };
    let found = [
        (
            characters.iter().any(|stored| stored.run > 62),
            "text of several chunks",
        ),
        (
            characters.iter().any(|stored| stored.depth > 32),
            "deep position",
        ),
        (
            doc.length(&top("list", Shape::List)) > 256,
            "list of several runs",
        ),
        (doc.store().iter().any(is_long), "long list position"),
        (doc.context().len() > 256, "more than 256 replicas"),
    ];
    found
        .into_iter()
        .filter_map(|(holds, situation)| holds.then_some(situation))
}
