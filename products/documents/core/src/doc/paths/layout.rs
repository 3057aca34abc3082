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

use quorate_base::NodeId;
use quorate_base::codec::{Reader, put_varint};
use quorate_crdt::internal::path::common_prefix;
use quorate_crdt::internal::types::OWN_EVENT;
use quorate_crdt::{
    Delta, Dot, ForeignEvent, FullState, Kind, Layout, Live, LiveEvent, Path, PathRef, ReplicaId,
    Store, Tombstone, text,
};

use super::register::{REGISTER, is_register, value_of};
use crate::doc::Doc;
use crate::doc::json::is_json;
use crate::doc::paths::position::is_position;
use crate::doc::shape::Shape;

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
        fits(part_of(path), payload)
    }

    fn may_remove(path: PathRef<'_>) -> bool {
        part_of(path).is_some()
    }

    fn check_delta(delta: &Delta) -> Result<(), ForeignEvent> {
        let tombstones = match (&delta.live[..], &delta.tombstones[..]) {
            // The record of an overwrite has the path of its event, which is checked anyway.
            ([event], [tombstone])
                if event.dot == tombstone.dot && event.path == tombstone.path =>
            {
                &[]
            }
            (_, tombstones) => tombstones,
        };
        check_events(&delta.live, tombstones)
    }

    fn check_full(full: &FullState) -> Result<(), ForeignEvent> {
        check_events(&full.live, &full.tombstones)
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
    Parser::default().part_of(path)
}

/// Reads paths one after the other, and skips the containers that each shares with the one before.
#[derive(Default)]
struct Parser<'a> {
    previous: &'a [u8],
    /// For each map or list in the previous path: where its contents start, and whether it lies in an item.
    levels: [(usize, bool); DEPTH_MAX],
    depth: usize,
}

impl<'a> Parser<'a> {
    /// Checks a live event. The store checks the payloads of text events when it decodes them.
    fn check_event(&mut self, event: Live<'a>, is_text: bool) -> Result<(), ForeignEvent> {
        let is_valid =
            |&part: &Part| is_text && part == Part::Text || fits(Some(part), event.payload);
        check_part(
            self.part_of(event.path).filter(is_valid),
            event.dot,
            event.path,
        )
    }

    fn check_tombstone(&mut self, tombstone: &'a Tombstone) -> Result<(), ForeignEvent> {
        let path = tombstone.path.as_ref();
        check_part(self.part_of(path), tombstone.dot, path)
    }

    fn part_of(&mut self, path: PathRef<'a>) -> Option<Part> {
        // A keyspace has keys of its own, which begin with a zero byte.
        if let [0, 0xff, ..] = path.as_bytes() {
            return None;
        }
        let bytes = path.as_bytes();
        let shared = common_prefix(core::mem::replace(&mut self.previous, bytes), bytes);
        // A path that ends with a container does not lie in it.
        while self.depth > 0
            && self.levels[self.depth - 1].0 > shared.min(bytes.len().saturating_sub(1))
        {
            self.depth -= 1;
        }
        for depth in self.depth..DEPTH_MAX {
            let (start, is_in_item) = self.levels[..depth].last().copied().unwrap_or_default();
            let mut rest = PathRef::trusted(&bytes[start..]);
            if rest.as_bytes().is_empty() {
                return Some(Part::Around);
            }
            let key = Key::take(&mut rest)?;
            // Only an item is moved.
            if depth == 0 && key != Key::Text || key == Key::Moved && !is_in_item {
                return None;
            }
            let (kind, after) = match rest.as_bytes() {
                [] => return Some(Part::Around),
                [kind, 0, 1, after @ ..] => (Kind::of_segment(&[*kind])?, after),
                _ if matches!(key, Key::Text | Key::Item) => return part_of_text(rest),
                _ => return None,
            };
            rest = PathRef::trusted(after);
            let part = match (kind, key) {
                (Kind::Register, Key::Text | Key::Item) if depth > 0 => Part::Held,
                (Kind::Register, Key::Moved) => Part::Moved,
                (Kind::Counter, Key::Row(owner)) => Part::Row(owner),
                (Kind::Flag, Key::Text | Key::Item) => Part::Flag,
                (Kind::Set | Kind::Map, Key::Text | Key::Item) if after.is_empty() => Part::Around,
                (Kind::Set, Key::Text | Key::Item) if Key::take(&mut rest)? == Key::Text => {
                    Part::Element
                }
                (Kind::Map, Key::Text | Key::Item) => {
                    self.levels[depth] = (bytes.len() - after.len(), key == Key::Item);
                    self.depth += 1;
                    continue;
                }
                _ => return None,
            };
            return rest.as_bytes().is_empty().then_some(part);
        }
        None
    }
}

fn fits(part: Option<Part>, payload: &[u8]) -> bool {
    let value = || value_of(payload);
    match part {
        Some(Part::Held) => value().is_some_and(|value| Held::parse(value).is_some()),
        Some(Part::Moved) => value().is_some_and(is_position),
        Some(Part::Element | Part::Flag) => payload.is_empty(),
        Some(Part::Row(_)) => amount(payload).is_some(),
        // Text events are checked by `check_event`.
        Some(Part::Around | Part::Text) | None => false,
    }
}

/// What lies at the rest of a path, if that is a text or one of its tombstones.
fn part_of_text(rest: PathRef<'_>) -> Option<Part> {
    let (_, lengths) = rest
        .split_escaped()
        .filter(|(kind, _)| *kind == text::SEGMENT)?;
    match lengths.below(1) {
        None => Some(Part::Text),
        Some(rest) => rest.as_bytes().is_empty().then_some(Part::Around),
    }
}

fn check_part(part: Option<Part>, dot: Dot, path: PathRef<'_>) -> Result<(), ForeignEvent> {
    let expected = match part {
        None => Doc::EVENT,
        // Only its owner changes the row of a counter.
        Some(Part::Row(owner)) if owner != dot.replica => OWN_EVENT,
        Some(_) => return Ok(()),
    };
    let path = path.to_path();
    Err(ForeignEvent {
        dot,
        path,
        expected,
    })
}

/// Checks that a message belongs to a document.
fn check_events(live: &[LiveEvent], tombstones: &[Tombstone]) -> Result<(), ForeignEvent> {
    let mut parser = Parser::default();
    for event in live {
        parser.check_event(event.into(), event.is_text())?;
    }
    for tombstone in tombstones {
        parser.check_tombstone(tombstone)?;
    }
    Ok(())
}

/// Checks that all live events, tombstones and texts of a store belong to a document.
pub(in crate::doc) fn check_store(store: &Store) -> Result<(), ForeignEvent> {
    let mut parser = Parser::default();
    for event in store.iter() {
        parser.check_event(event, false)?;
    }
    for tombstone in store.tombstones() {
        parser.check_tombstone(tombstone)?;
    }
    for text in store.texts.placeholders(&Path::root()) {
        parser.check_event(text, true)?;
    }
    Ok(())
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

/// The entry that holds a container, and the container around that with its shape. `None` at the top level.
pub(in crate::doc) fn entry_and_outer(
    container: PathRef<'_>,
) -> Option<(PathRef<'_>, PathRef<'_>, Shape)> {
    let entry = container.above(1);
    let outer = entry.above(1);
    let shape = match entry.after(outer).as_bytes() {
        [ITEM, ..] => Shape::List,
        _ => Shape::Map,
    };
    (!outer.as_bytes().is_empty()).then_some((entry, outer, shape))
}

/// What a live event changes.
#[derive(Clone, Copy)]
pub(in crate::doc) struct Target<'a> {
    /// A key, an item or an element; or else the whole container.
    pub(in crate::doc) path: PathRef<'a>,
    pub(in crate::doc) container: PathRef<'a>,
    pub(in crate::doc) shape: Shape,
}

impl<'a> Target<'a> {
    /// Reads the end of a path that is known to be valid.
    pub(in crate::doc) fn of(event: PathRef<'a>) -> Self {
        let entry = event.above(1);
        // An element may have the name of a kind, and a key the name of the kind of sets.
        let is_element = matches!(entry.as_bytes(), [.., 0, 1, b'S', 0, 1])
            && part_of(event) == Some(Part::Element);
        let (path, container, shape) = match event.after(entry).as_bytes() {
            _ if is_element => (event, entry, Shape::Set),
            [b'R', ..] => match list_and_entry(event) {
                Some((list, item)) => (item, list, Shape::List),
                None => (entry, entry.above(1), Shape::Map),
            },
            [b'C', ..] => (entry.above(1), entry.above(1), Shape::Counter),
            [b'F', ..] => (event, event, Shape::Flag),
            _ => (event, event, Shape::Text),
        };
        Self {
            path,
            container,
            shape,
        }
    }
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

/// The shape of the top-level container that an event belongs to.
pub(in crate::doc) fn outermost_shape(event: PathRef<'_>) -> Option<Shape> {
    let (kind, rest) = event.below(1)?.split_escaped()?;
    match Kind::of_segment(kind) {
        Some(Kind::Set) => Some(Shape::Set),
        Some(Kind::Flag) => Some(Shape::Flag),
        None => Some(Shape::Text),
        _ => shape_of_key(rest.as_bytes()),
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
    use quorate_crdt::LoadError;

    use super::*;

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
