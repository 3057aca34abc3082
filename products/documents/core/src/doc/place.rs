//! Containers and their addresses.

use alloc::vec::Vec;

use quorate_crdt::{Live, Path, PathRef};

use super::error::DocError;
use super::paths::layout::{
    DEPTH_MAX, ITEM, Part, item_of, item_segment, outermost_shape, parent, part_of, prefix,
    shape_of_key,
};
use super::paths::mark::marked_text;
use super::paths::position::is_position;
use super::shape::Shape;

/// The address and type of a container in a document, whether or not the container exists yet.
///
/// A top-level container always exists, and starts empty. A nested container is created by the first write to it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Place {
    /// Its contents lie under this path.
    pub(super) path: Path,
    pub(super) shape: Shape,
}

/// The key of an entry in a container: a map key or a list item's ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Key<'a> {
    /// A key of a map.
    Name(&'a str),
    /// A list item, by the ID that [`Doc::item`](super::Doc::item) returns. The ID stays the same when the item moves.
    Item(&'a [u8]),
}

impl Place {
    /// Returns a reference to a document's top-level map, list or other value called `name`, or `None` if the name
    /// starts with a zero byte.
    pub fn new(name: &str, shape: Shape) -> Option<Self> {
        let path = Path::of([name.as_bytes()]).child(shape.segment());
        part_of(path.as_ref())?;
        Some(Self { path, shape })
    }

    /// Returns the address of the container nested under `key`, or `None` if it would be more than 30 levels deep.
    pub fn within(&self, key: Key<'_>, shape: Shape) -> Option<Self> {
        self.can_nest()
            .then(|| Self::in_entry(&self.entry(key), shape))
    }

    /// Whether this container may hold others.
    pub(super) fn can_nest(&self) -> bool {
        self.path.as_ref().below(2 * (DEPTH_MAX - 1)).is_none()
    }

    /// Parses the output of [`as_bytes`](Self::as_bytes). Returns `None` unless it is the address of such a container.
    #[doc(hidden)]
    pub fn from_bytes(bytes: &[u8], shape: Shape) -> Option<Self> {
        let path = Path::from_bytes(bytes).ok()?;
        let around = part_of(path.as_ref())?;
        let ends = path.last().as_deref() == Some(shape.segment());
        let is_place = around == Part::Around || shape == Shape::Flag || around == Part::Text;
        (ends && is_place && path.segments().count().is_multiple_of(2))
            .then_some(Self { path, shape })
    }

    /// The letter of the container's type, followed by its path.
    #[doc(hidden)]
    pub fn address(&self) -> Vec<u8> {
        [&[self.shape.letter()], self.as_bytes()].concat()
    }

    /// The reverse of [`address`](Self::address), for bindings that never change one. It checks only the last item ID,
    /// which may come from a user: the others were checked with the containers around this one.
    #[doc(hidden)]
    pub fn from_address(address: &[u8]) -> Option<Self> {
        let (&letter, path) = address.split_first()?;
        let path = PathRef::trusted(path);
        let key = path.after(path.above(2)).segments().next()?;
        item_of(&key).is_none_or(is_position).then_some(Self {
            path: path.to_path(),
            shape: Shape::of_letter(letter)?,
        })
    }

    /// The container that an entry holds.
    pub(crate) fn in_entry(entry: &Path, shape: Shape) -> Self {
        let path = entry.child(shape.segment());
        Self { path, shape }
    }

    /// The container that something at this path belongs to: an event, a key, an element, a sum.
    pub(super) fn around(whole: PathRef<'_>) -> Option<Self> {
        let path = whole;
        let (path, shape) = match part_of(path)? {
            Part::Held => (parent(path, 2), None),
            Part::Row(_) => (parent(path, 2), Some(Shape::Counter)),
            Part::Moved => (parent(path, 4), Some(Shape::List)),
            Part::Element => (parent(path, 1), Some(Shape::Set)),
            Part::Text => (path, Some(Shape::Text)),
            Part::Flag => (path, Some(Shape::Flag)),
            Part::Around if path.segments().count().is_multiple_of(2) => {
                (path, Some(Shape::Counter))
            }
            Part::Around => (parent(path, 1), None),
        };
        let bytes = path.as_bytes();
        let shape = shape.or_else(|| {
            let key = whole.below(path.segments().count())?.segments().next()?;
            shape_of_key(&key)
        })?;
        (!bytes.is_empty()).then(|| Self {
            path: path.to_path(),
            shape,
        })
    }

    /// The container that an event belongs to. For a mark, that is its text.
    pub(super) fn of(event: Live<'_>) -> Option<Self> {
        Self::around(marked_text(event).as_ref().map_or(event.path, Path::as_ref))
    }

    /// The top-level container that an event belongs to.
    pub(super) fn outermost(event: PathRef<'_>) -> Option<Self> {
        let (path, shape) = (prefix(event, 2).to_path(), outermost_shape(event)?);
        Some(Self { path, shape })
    }

    /// Whether an event lies in this container, at any depth. A map, a list and a counter of the same name share a
    /// path, and differ in their keys.
    pub(super) fn holds(&self, event: PathRef<'_>) -> bool {
        event.relative_to(self.path.as_ref()).is_some_and(|rest| {
            let key = rest.as_bytes();
            self.shape.segment() != Shape::Map.segment() || shape_of_key(key) == Some(self.shape)
        })
    }

    /// The same, but a mark belongs to its text instead of the map that stores it.
    pub(super) fn owns(&self, event: Live<'_>) -> bool {
        self.holds(marked_text(event).as_ref().map_or(event.path, Path::as_ref))
    }

    pub(super) fn expect(&self, shape: Shape) -> Result<(), DocError> {
        if self.shape == shape {
            Ok(())
        } else {
            Err(DocError::WrongShape { is: self.shape })
        }
    }

    /// Returns the address as bytes, without the container's type.
    #[doc(hidden)]
    pub fn as_bytes(&self) -> &[u8] {
        self.path.as_bytes()
    }

    /// Returns the container's type.
    pub fn shape(&self) -> Shape {
        self.shape
    }

    /// Where everything lies that belongs to a key.
    pub(crate) fn entry(&self, key: Key<'_>) -> Path {
        match key {
            Key::Name(name) => self.path.child(name.as_bytes()),
            Key::Item(name) => self.path.child(&item_segment(name)),
        }
    }

    /// The entries that this place lies in, from the outermost, with the shape of the container that each must
    /// hold.
    pub(super) fn enclosing(&self) -> impl Iterator<Item = (Path, Shape)> + '_ {
        self.enclosing_refs()
            .map(|(entry, shape)| (entry.to_path(), shape))
    }

    /// The same without copying the paths.
    pub(super) fn enclosing_refs(&self) -> impl Iterator<Item = (PathRef<'_>, Shape)> {
        let bytes = self.path.as_bytes();
        // A name and a kind, a key and a kind, and so on. The name is always there.
        let mut rest = self.path.as_ref().below(2);
        core::iter::from_fn(move || {
            let kind = rest?.below(1)?;
            rest = kind.below(1);
            let shape = match rest?.as_bytes().first() {
                None => self.shape,
                Some(&ITEM) => Shape::List,
                Some(_) => Shape::Map,
            };
            let entry = &bytes[..bytes.len() - kind.as_bytes().len()];
            Some((PathRef::trusted(entry), shape))
        })
    }
}
