//! The paths at which a document keeps its contents in its store.
//!
//! ```text
//! name, kind, value                the containers of the document; `value` as below
//! M  map      : key, R             what the key holds: plain data, or the word that a container is there
//!               key, kind, value   what is in that container
//! M  list     : item, …            as a key of a map; the item's name is the position it was inserted at
//!               item, M, 0xfd, R   the position that it was moved to
//! M  counter  : 0xfe row, C        the events of one replica; see `label`
//! S  set      : element
//! F  flag     : nothing
//! T  text     : nothing            the store keeps the characters; the segment is 0xfc T
//! ```
//!
//! So a container within another one is there exactly as long as the register that names it, and goes with
//! it: what is changed in a container while another replica deletes it stays hidden, and is no torso that
//! comes back. The first bytes 0xfc to 0xff occur in no UTF-8, so no key of a user can be taken for one of ours.

use alloc::borrow::Cow;
use alloc::vec::Vec;

use super::register::{REGISTER, is_register, value_of};
use crate::NodeId;
use crate::codec::{Reader, put_varint};
use crate::doc::Doc;
use crate::doc::containers::list::position::is_position;
use crate::doc::json::is_json;
use crate::doc::shape::Shape;
use crate::types::layout::{check, misfit, misplaced};
use crate::{
    Delta, ForeignEvent, FullState, Kind, Layout, Live, LiveEvent, Path, PathRef, Record,
    ReplicaId, Store, text,
};

/// How many containers may lie within each other.
pub(in crate::doc) const DEPTH_MAX: usize = 32;

/// The first byte of an item's name in its list.
pub(in crate::doc) const ITEM: u8 = 0xff;
/// The first byte of a row's name in its counter.
pub(in crate::doc) const ROW: u8 = 0xfe;
/// The name of the position that an item was moved to.
const MOVED: [u8; 1] = [0xfd];

/// What follows an item in the path of its move.
pub(in crate::doc) const MOVE: [u8; 9] = *b"M\0\x01\xfd\0\x01R\0\x01";

/// The first byte of a register that holds bytes.
const BYTES: u8 = 0;
/// The first byte of a register that names a container. JSON begins with neither.
const CONTAINER: u8 = 1;

/// How the path of a row ends.
pub(in crate::doc) const ROW_END: [u8; 3] = [Kind::Counter as u8, 0, 1];

/// What an event of a document is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::doc) enum Part {
    /// What a key or an item holds.
    Held,
    Element,
    Flag,
    Text,
    /// What this replica has counted.
    Row(ReplicaId),
    /// Where an item was moved to.
    Moved,
    /// A container, a key, an item: there is nothing at the path, and something may be under it.
    Around,
}

/// A key of a container's path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Key {
    Text,
    Item,
    Row(ReplicaId),
    Moved,
}

/// The value of a map key or a list item: JSON, bytes or a nested container.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Held<'a> {
    /// A plain value, as JSON text.
    Json(&'a str),
    /// A byte string.
    Bytes(&'a [u8]),
    /// A nested container of the given type.
    Container(Shape),
}

impl Layout for Doc {
    const EVENT: &'static str = "part of a document";

    fn fits(path: PathRef<'_>, payload: &[u8]) -> bool {
        let value = || value_of(payload);
        match part_of(path) {
            Some(Part::Held) => value().is_some_and(|value| Held::parse(value).is_some()),
            Some(Part::Moved) => value().is_some_and(is_position),
            Some(Part::Element | Part::Flag) => payload.is_empty(),
            Some(Part::Row(_)) => amount(payload).is_some(),
            // Text events are checked by `check_events`.
            Some(Part::Around | Part::Text) | None => false,
        }
    }

    fn may_kill(path: PathRef<'_>) -> bool {
        part_of(path).is_some()
    }

    fn check_delta(delta: &Delta) -> Result<(), ForeignEvent> {
        let records = match (&delta.live[..], &delta.records[..]) {
            // The record of an overwrite has the path of its event, which is checked anyway.
            ([event], [record]) if event.dot == record.dot && event.path == record.path => &[],
            (_, records) => records,
        };
        check_events(&delta.live, records)
    }

    fn check_full(full: &FullState) -> Result<(), ForeignEvent> {
        check_events(&full.live, &full.records)
    }

    fn owner(path: PathRef<'_>) -> Option<ReplicaId> {
        // Quicker than to read the whole path, and most others end here.
        if path.as_bytes().last_chunk() != Some(&ROW_END) {
            return None;
        }
        match part_of(path) {
            Some(Part::Row(owner)) => Some(owner),
            _ => None,
        }
    }
}

/// What lies at a path; `None` if no document has such a path.
pub(in crate::doc) fn part_of(path: PathRef<'_>) -> Option<Part> {
    // A keyspace has keys of its own, which begin with a zero byte.
    if let [0, 0xff, ..] = path.as_bytes() {
        return None;
    }
    let (mut rest, mut outer) = (path, Key::Text);
    for depth in 0..DEPTH_MAX {
        if rest.as_bytes().is_empty() {
            return Some(Part::Around);
        }
        let key = Key::take(&mut rest)?;
        // Only an item is moved.
        if depth == 0 && key != Key::Text || key == Key::Moved && outer != Key::Item {
            return None;
        }
        let (kind, after) = match rest.as_bytes() {
            [] => return Some(Part::Around),
            [kind, 0, 1, after @ ..] => (Kind::of_segment(&[*kind])?, after),
            _ if matches!(key, Key::Text | Key::Item) => return part_of_text(rest),
            _ => return None,
        };
        (rest, outer) = (PathRef::trusted(after), key);
        let part = match (kind, key) {
            (Kind::Register, Key::Text | Key::Item) if depth > 0 => Part::Held,
            (Kind::Register, Key::Moved) => Part::Moved,
            (Kind::Counter, Key::Row(owner)) => Part::Row(owner),
            (Kind::Flag, Key::Text | Key::Item) => Part::Flag,
            (Kind::Set | Kind::Map, Key::Text | Key::Item) if after.is_empty() => Part::Around,
            (Kind::Set, Key::Text | Key::Item) if Key::take(&mut rest)? == Key::Text => {
                Part::Element
            }
            (Kind::Map, Key::Text | Key::Item) => continue,
            _ => return None,
        };
        return rest.as_bytes().is_empty().then_some(part);
    }
    None
}

/// The same for the rest of a path, if that is a text or one of its tombstones.
fn part_of_text(rest: PathRef<'_>) -> Option<Part> {
    let (_, lengths) = rest
        .split_escaped()
        .filter(|(kind, _)| *kind == text::SEGMENT)?;
    match lengths.below(1) {
        None => Some(Part::Text),
        Some(rest) => rest.as_bytes().is_empty().then_some(Part::Around),
    }
}

/// Checks a message. The store checks the payloads of text events when it decodes them.
fn check_events(live: &[LiveEvent], records: &[Record]) -> Result<(), ForeignEvent> {
    let is_text =
        |event: &LiveEvent| event.is_text() && part_of(event.path.as_ref()) == Some(Part::Text);
    let mut container = None;
    for event in live {
        if !is_text(event) && !fits_after(&mut container, event.into()) {
            check::<Doc>(core::slice::from_ref(event), &[])?;
        }
    }
    check::<Doc>(&[], records)
}

/// Whether all live events and tombstones of a store belong to a document.
pub(in crate::doc) fn is_valid(store: &Store) -> bool {
    let mut container = None;
    store.iter().all(|event| fits_after(&mut container, event))
        && misplaced::<Doc>(store.journal()).is_none()
}

/// Checks an event. Most lie in the same map as the one before, whose path is `map` and need not be read again.
fn fits_after<'a>(map: &mut Option<PathRef<'a>>, event: Live<'a>) -> bool {
    if let Some(mut rest) = map.and_then(|map| event.path.relative_to(map))
        && Key::take(&mut rest) == Some(Key::Text)
        && matches!(rest.as_bytes().try_into(), Ok(REGISTER))
    {
        return value_of(event.payload).and_then(Held::parse).is_some();
    }
    let fits = misfit::<Doc>(event.dot, event.path, event.payload).is_none();
    // An element of a set can end like a register, but has no payload.
    let is_value = fits
        && !event.payload.is_empty()
        && matches!(event.path.as_bytes().last_chunk(), Some(&REGISTER));
    *map = is_value.then(|| parent(event.path, 2));
    fits
}

/// Checks the paths of a store's texts.
pub(in crate::doc) fn check_texts(store: &Store) -> Result<(), ForeignEvent> {
    let mut texts = store.texts.placeholders(&Path::root());
    match texts.find(|text| part_of(text.path) != Some(Part::Text)) {
        Some(text) => check::<Doc>(&[text.into()], &[]),
        None => Ok(()),
    }
}

impl Key {
    /// Reads the first segment of a path.
    fn take(path: &mut PathRef<'_>) -> Option<Self> {
        // Most keys are ASCII, and most others have no zero byte. They need no copy.
        let (mut bits, mut rest) = (0, path.as_bytes());
        while let [byte @ 1..=255, after @ ..] = rest {
            (bits, rest) = (bits | byte, after);
        }
        let whole = *path;
        let [0, 1, after @ ..] = rest else {
            *path = whole.below(1)?;
            return Self::of(&whole.segments().next()?);
        };
        *path = PathRef::trusted(after);
        if bits.is_ascii() {
            return Some(Self::Text);
        }
        Self::of(
            whole
                .as_bytes()
                .get(..whole.as_bytes().len() - rest.len())?,
        )
    }

    fn of(segment: &[u8]) -> Option<Self> {
        match segment.split_first() {
            Some((&ITEM, position)) => is_position(position).then_some(Self::Item),
            Some((&ROW, row)) => read_row(row).map(Self::Row),
            _ if *segment == MOVED => Some(Self::Moved),
            _ => str::from_utf8(segment).is_ok().then_some(Self::Text),
        }
    }
}

impl<'a> Held<'a> {
    /// What the value of a register says.
    pub(in crate::doc) fn parse(value: &'a [u8]) -> Option<Self> {
        match value.split_first()? {
            (&BYTES, bytes) => Some(Self::Bytes(bytes)),
            (&CONTAINER, [shape]) => Shape::of_letter(*shape).map(Self::Container),
            (&CONTAINER, _) => None,
            _ => {
                let text = core::str::from_utf8(value).ok()?;
                is_json(text).then_some(Self::Json(text))
            }
        }
    }

    /// The same of a value that was let in before.
    pub(in crate::doc) fn trusted(value: &'a [u8]) -> Option<Self> {
        match value.split_first()? {
            (&BYTES | &CONTAINER, _) => Self::parse(value),
            _ => core::str::from_utf8(value).ok().map(Self::Json),
        }
    }

    /// The value of a register.
    pub(in crate::doc) fn to_value(self) -> Cow<'a, [u8]> {
        match self {
            Self::Json(text) => Cow::Borrowed(text.as_bytes()),
            Self::Bytes(bytes) => Cow::Owned([&[BYTES], bytes].concat()),
            Self::Container(shape) => Cow::Owned(Vec::from([CONTAINER, shape.letter()])),
        }
    }
}

/// Whether an event says that an entry holds a container.
pub(in crate::doc) fn is_container(live: Live<'_>) -> bool {
    let value = value_of(live.payload).unwrap_or_default();
    value.first() == Some(&CONTAINER) && is_register(live.path)
}

/// The segment of an item by its name.
pub(in crate::doc) fn item_segment(name: &[u8]) -> Vec<u8> {
    [&[ITEM], name].concat()
}

/// The name of the item that a segment stands for.
pub(in crate::doc) fn item_of(segment: &[u8]) -> Option<&[u8]> {
    match segment {
        [ITEM, name @ ..] => Some(name),
        _ => None,
    }
}

/// Where it is said which position an item was moved to.
pub(in crate::doc) fn moved_path(entry: &Path) -> Path {
    PathRef::trusted(&[entry.as_bytes(), &MOVE].concat()).to_path()
}

/// Where the row of a replica lies in the counter at `counter`.
pub(in crate::doc) fn row_path(counter: &Path, replica: ReplicaId) -> Path {
    let mut segment = Vec::from([ROW]);
    put_varint(&mut segment, replica.node.0);
    put_varint(&mut segment, replica.incarnation);
    counter.child(&segment).child(&[Kind::Counter as u8])
}

fn read_row(bytes: &[u8]) -> Option<ReplicaId> {
    let mut reader = Reader::new(bytes);
    let node = NodeId(reader.varint().ok()?);
    let incarnation = reader.varint().ok()?;
    reader.finish().ok()?;
    Some(ReplicaId { node, incarnation })
}

/// What a row of a counter says.
pub(in crate::doc) fn amount(payload: &[u8]) -> Option<i64> {
    payload.try_into().ok().map(i64::from_le_bytes)
}

/// The same row under another replica: where its amount lies after the replica took another id.
pub(in crate::doc) fn row_under(path: PathRef<'_>, replica: ReplicaId) -> Path {
    row_path(&parent(path, 2).to_path(), replica)
}

/// The path of the register that says what an entry holds.
pub(crate) fn register_path(entry: PathRef<'_>) -> Path {
    entry.child(&[Kind::Register as u8])
}

/// The path without its last segments.
pub(in crate::doc) fn parent(path: PathRef<'_>, segments: usize) -> PathRef<'_> {
    path.above(segments)
}

/// The first segments of a path.
pub(in crate::doc) fn prefix(path: PathRef<'_>, segments: usize) -> PathRef<'_> {
    let rest = path.below(segments).map_or(0, |rest| rest.as_bytes().len());
    let bytes = path.as_bytes();
    PathRef::trusted(&bytes[..bytes.len() - rest])
}

/// The entries that have to hold something for an event at this path to show, from the outermost.
pub(in crate::doc) fn entries_around(event: PathRef<'_>) -> impl Iterator<Item = PathRef<'_>> {
    let (bytes, mut rest) = (event.as_bytes(), event.below(1));
    core::iter::from_fn(move || {
        rest = rest?.below(2);
        let below = rest?.as_bytes();
        let is_inside = !below.is_empty() && below != REGISTER && below != ROW_END;
        is_inside.then(|| PathRef::trusted(&bytes[..bytes.len() - below.len()]))
    })
}

/// The entry of the item whose value or position lies at this path.
pub(in crate::doc) fn item_entry(event: PathRef<'_>) -> Option<PathRef<'_>> {
    list_and_entry(event).map(|(_, entry)| entry)
}

/// The same, preceded by the path of its list.
pub(in crate::doc) fn list_and_entry(event: PathRef<'_>) -> Option<(PathRef<'_>, PathRef<'_>)> {
    let (entry, &REGISTER) = event.as_bytes().split_last_chunk()? else {
        return None;
    };
    let entry = PathRef::trusted(entry);
    let list = entry.above(1);
    match event.as_bytes()[list.as_bytes().len()] {
        ITEM => Some((list, entry)),
        first if first == MOVED[0] => Some((list.above(2), list.above(1))),
        _ => None,
    }
}

/// What a container is that has such a key in it; `None` where it says something of the container itself.
pub(in crate::doc) fn shape_of_key(key: &[u8]) -> Option<Shape> {
    match key.first() {
        Some(&ITEM) => Some(Shape::List),
        Some(&ROW) => Some(Shape::Counter),
        first => (first != MOVED.first()).then_some(Shape::Map),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::LoadError;

    #[test]
    fn a_saved_text_outside_the_layout_is_refused() {
        for (kind, is_valid) in [("M", true), ("S", false)] {
            let mut store = Store::new(ReplicaId::first(NodeId(1)));
            let path = Path::of(["a", kind, "b"]).child(&text::SEGMENT);
            store.texts.show(&path, text::Sequence::default());
            let is_refused = matches!(Doc::checked(Ok(store)), Err(LoadError::Foreign(_)));
            assert_eq!(is_refused, !is_valid);
        }
    }
}
