//! One stored value, read from its event as `products/documents/core/FORMAT.md` describes it.

use std::collections::BTreeMap;
use std::fmt;

use quorate::Micros;
use quorate::codec::Reader;
use quorate::crdt::{Dot, Path};

/// What makes a value, an element or a character unique in a run. A character's token is its code point.
pub(in super::super) type Token = u32;

/// The token of the value `#0`.
pub(in super::super) const FIRST_VALUE: Token = 1 << 21;

// The highest byte of the time of an event in a row.
const UNDONE: u8 = 0x24;
const KEPT: u8 = 0x25;
const ADDITIONS: std::ops::RangeInclusive<u8> = 0x40..=0x7f;

/// The number of a map key or a list item, by its path.
pub(super) type EntryId = usize;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Content {
    /// A plain value, an element of a set, or a character.
    Token(Token),
    /// With the letter of its shape.
    Container(u8),
    /// Where an item was moved to.
    Position,
    Flag,
    /// The marker of an undone container, and the one that keeps such a container.
    Undone(u8),
    Kept,
    /// An addition to a counter, with its amount.
    Addition(i64),
    /// Formatting in a text.
    Mark,
}

/// An event that holds something, or a character.
pub(super) struct Write {
    pub(super) dot: Dot,
    pub(super) time: Micros,
    pub(super) path: Path,
    /// The text of a mark, and otherwise `path`.
    pub(super) owner: Path,
    pub(super) payload: Vec<u8>,
    pub(super) content: Content,
    /// The key or item whose value it is.
    pub(super) entry: Option<EntryId>,
    /// The entries around it, from the outermost, each with the container that it must hold. `None` is any value.
    pub(super) enclosing: Vec<(EntryId, Option<u8>)>,
}

impl Write {
    /// Returns `None` if no user of the simulation writes such an event.
    pub(super) fn parse(
        (dot, time, path, payload): (Dot, Micros, Path, &[u8]),
        entries: &mut BTreeMap<Path, EntryId>,
    ) -> Option<Self> {
        let owner = marked_text(&path).unwrap_or_else(|| path.clone());
        let segments: Vec<Vec<u8>> = owner.segments().map(Vec::from).collect();
        let mut entry_at = |depth: usize| {
            let next = entries.len();
            *entries.entry(Path::of(&segments[..depth])).or_insert(next)
        };
        let mut enclosing = Vec::new();
        for depth in (3..segments.len()).step_by(2) {
            let shape = match (
                &segments[depth][..],
                segments.get(depth + 1).and_then(|key| key.first()),
            ) {
                (b"R" | b"C", _) => break,
                (b"M", Some(0xfd)) => None,
                (b"M", Some(0xfe)) => Some(b'C'),
                (b"M", Some(0xff)) => Some(b'L'),
                (kind, _) => Some(*kind.last()?),
            };
            enclosing.push((entry_at(depth), shape));
        }
        let [.., key, kind] = &segments[..] else {
            return None;
        };
        let [label, .., letter] = time.0.to_be_bytes();
        let mut entry = None;
        let content = match (&key[..], &kind[..], payload) {
            _ if owner != path => Content::Mark,
            (b"S", element, []) => Content::Token(token_in(element)?),
            (_, [0xfc, b'T'], _) => {
                Content::Token(str::from_utf8(payload).ok()?.chars().next()?.into())
            }
            (_, b"F", []) => Content::Flag,
            (_, b"C", _) if matches!(label, UNDONE | KEPT) => {
                let (marked, _) = enclosing.pop()?;
                if label == UNDONE {
                    entry = Some(marked);
                    Content::Undone(letter)
                } else {
                    enclosing.push((marked, Some(letter)));
                    Content::Kept
                }
            }
            (_, b"C", _) if ADDITIONS.contains(&label) => {
                Content::Addition(i64::from_le_bytes(payload.try_into().ok()?))
            }
            ([0xfd], b"R", _) => Content::Position,
            (_, b"R", [0, 0, value @ ..]) => {
                entry = Some(entry_at(segments.len() - 1));
                match value {
                    [1, shape] => Content::Container(*shape),
                    _ => Content::Token(token_in(value)?),
                }
            }
            _ => return None,
        };
        let payload = payload.into();
        Some(Self {
            dot,
            time,
            path,
            owner,
            payload,
            content,
            entry,
            enclosing,
        })
    }

    pub(super) fn token(&self) -> Option<Token> {
        match self.content {
            Content::Token(token) => Some(token),
            _ => None,
        }
    }

    /// The name and the value of a mark.
    pub(super) fn attribute(&self) -> (&str, &str) {
        let mut reader = Reader::new(&self.payload[7..]);
        let mut next = || str::from_utf8(reader.bytes().expect("a mark")).expect("UTF-8");
        (next(), next())
    }

    /// Whether it is a marker. A copy of it has another path.
    pub(super) fn is_marker(&self) -> bool {
        matches!(self.content, Content::Undone(_) | Content::Kept)
    }

    /// The counter that it is an addition to.
    pub(super) fn counter(&self) -> Option<Path> {
        matches!(self.content, Content::Addition(_))
            .then(|| Path::of(self.path.segments().take(self.path.segments().count() - 2)))
    }

    /// What it shares with its copies. Those of an addition lie in other rows, and have its name as their time.
    pub(super) fn identity(&self) -> (Path, Vec<u8>) {
        match self.counter() {
            Some(counter) => (
                counter,
                [&self.time.0.to_be_bytes(), &self.payload[..]].concat(),
            ),
            None => (self.path.clone(), self.payload.clone()),
        }
    }

    pub(super) fn is_container(&self) -> bool {
        matches!(self.content, Content::Container(_))
    }
}

impl fmt::Debug for Write {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} {:?} at {}, time {}",
            self.dot, self.content, self.path, self.time.0
        )
    }
}

/// The text of the mark at a path. No user of the simulation has a key that starts like that of a mark.
fn marked_text(path: &Path) -> Option<Path> {
    let segments: Vec<Vec<u8>> = path.segments().map(Vec::from).collect();
    let [entry @ .., _, key, _] = &segments[..] else {
        return None;
    };
    key.starts_with(&[1]).then_some(())?;
    let entry = match entry {
        [name] => Path::of([name.strip_suffix(b"\x01marks")?]),
        nested => Path::of(nested),
    };
    Some(entry.child(b"\xfcT"))
}

/// The token of a value that has `#` and a number in it.
pub(super) fn token_in(value: &[u8]) -> Option<Token> {
    let digits = &value[value.iter().position(|&byte| byte == b'#')? + 1..];
    let length = digits
        .iter()
        .take_while(|byte| byte.is_ascii_digit())
        .count();
    Some(
        FIRST_VALUE
            + str::from_utf8(&digits[..length])
                .ok()?
                .parse::<Token>()
                .ok()?,
    )
}
