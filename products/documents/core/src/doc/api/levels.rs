//! The structure of a stored path and the state of a register, for [inspection](crate::inspect).

use alloc::string::String;
use alloc::vec::Vec;

use quorate_crdt::{Live, Path, PathRef, ReplicaId, StoreError};

use crate::doc::json::{json_key, text};
use crate::doc::paths::layout::{item_of, prefix, register_path, shape_of_key};
use crate::doc::paths::mark::{is_mark, unmarked_text};
use crate::doc::paths::register::{REGISTER, RegisterWrite as _, Written};
use crate::doc::{Doc, Held, Place, Shape};

/// A container that a stored path passes through, with the key at which it leaves it.
///
/// For example, the path of the title of a to-do has two levels: the list with the to-do's item, and that item's map
/// with the key `title`.
#[derive(Clone, Copy)]
pub(crate) struct Level<'a> {
    pub(crate) container: PathRef<'a>,
    /// `None` for the position of a moved item, which is stored like a key of a map inside the item.
    pub(crate) shape: Option<Shape>,
    /// The container followed by the key. Equals `container` if the path has no key.
    pub(crate) entry: PathRef<'a>,
}

/// The concurrent values of a map key, a list item or an item's position.
#[derive(Clone, Copy, Default)]
pub(crate) struct Register<'a> {
    pub(crate) winner: Option<Live<'a>>,
    /// What the entry shows. Without a winner, that can be a container whose creation was undone.
    pub(crate) held: Option<Held<'a>>,
    /// A bit for each type of container among the values.
    shapes: u8,
}

impl<'a> Level<'a> {
    /// The levels of the path of an event or a tombstone, from the outermost.
    pub(crate) fn all(path: PathRef<'a>) -> Vec<Self> {
        let bytes = path.as_bytes();
        // `rest` is always a suffix of the path, so this returns the part before it.
        let upto =
            |rest: PathRef<'_>| PathRef::trusted(&bytes[..bytes.len() - rest.as_bytes().len()]);
        let mut levels = Vec::new();
        // After the top-level name, each container adds a segment for its kind. A map, a list and a counter, which all
        // have the kind `M`, then add a key, and so does a set.
        let mut rest = path.below(1);
        while let Some((kind, inside)) = rest.and_then(PathRef::split_escaped) {
            let (key, below) = match kind {
                b"M" | b"S" => inside.split_escaped().unwrap_or((&[], inside)),
                _ => (&[][..], inside),
            };
            let shape = match kind {
                // These end the path of a register's value or a counter's amount, which are not containers.
                b"R" | b"C" => break,
                b"M" => shape_of_key(key),
                b"S" => Some(Shape::Set),
                b"F" => Some(Shape::Flag),
                _ => Some(Shape::Text),
            };
            levels.push(Self {
                container: upto(inside),
                shape,
                entry: upto(below),
            });
            // Only the kind `M` can have anything nested under its key.
            rest = (kind == b"M").then_some(below);
        }
        levels
    }

    pub(crate) fn has_key(&self) -> bool {
        self.entry.as_bytes().len() > self.container.as_bytes().len()
    }

    /// Returns whether the entry is a map key, a list item or an item's position. Only those have a register.
    pub(crate) fn has_register(&self) -> bool {
        matches!(self.shape, None | Some(Shape::Map | Shape::List)) && self.has_key()
    }

    /// Whether a path, which lies under this level's entry, is that of the entry's register.
    pub(crate) fn has_register_at(&self, path: PathRef<'_>) -> bool {
        path.after(self.entry).as_bytes() == REGISTER
    }

    pub(crate) fn key(&self) -> Vec<u8> {
        self.entry.last().unwrap_or_default()
    }

    pub(crate) fn place(&self) -> Place {
        Place {
            path: self.container.to_path(),
            shape: self.shape.unwrap_or(Shape::Map),
        }
    }
}

impl Register<'_> {
    /// Whether any of the values is a container of this type.
    pub(crate) fn has_container(&self, shape: Shape) -> bool {
        self.shapes & 1 << shape as u8 != 0
    }
}

impl Doc {
    /// A copy that shares no session state with this document, and writes under another ID.
    pub(crate) fn fork(&self, replica: ReplicaId) -> Result<Self, StoreError> {
        let mut store = self.store.clone();
        store.reincarnate(replica)?;
        Ok(Self::of(store))
    }

    pub(crate) fn register(&self, entry: PathRef<'_>) -> Register<'_> {
        let path = register_path(entry);
        let mut register = Register::default();
        let mut best = None;
        for live in self.store.live_from(&path) {
            if live.path != path.as_ref() {
                break;
            }
            let written = Written::of(live);
            if written > best {
                best = written;
                register.winner = Some(live);
            }
            if let Some(Held::Container(shape)) = live.held() {
                register.shapes |= 1 << shape as u8;
            }
        }
        register.held = match register.winner {
            Some(winner) => winner.held(),
            None => self.undone.shape(&entry.to_path()).map(Held::Container),
        };
        register
    }

    /// The innermost key, set element or top-level name in the path of a tombstone, if nothing is left under it.
    pub(crate) fn removed_key(&self, path: &Path) -> Option<Path> {
        // The key of a mark is a hash, and not a user's data.
        let text = unmarked_text(path.as_ref());
        let path = text.as_ref().unwrap_or(path).as_ref();
        let mut key = prefix(path, 1);
        for level in Level::all(path) {
            if level.has_key() && matches!(level.shape, Some(Shape::Map | Shape::Set)) {
                key = level.entry;
            }
        }
        let key = key.to_path();
        let is_left =
            self.store.is_live_under(&key) || self.store.texts.under(&key).next().is_some();
        (!is_left).then_some(key)
    }

    /// The index of the item at a level, even if its list is hidden.
    pub(crate) fn index_at(&self, level: &Level<'_>) -> Option<usize> {
        let list = self.lists.get(&level.container.to_path())?;
        list.find(item_of(&level.key())?)
    }

    /// The key in [`to_json`](Self::to_json) of the top-level container of a path. `shape` is its type, if known.
    pub(crate) fn top_key(&self, path: PathRef<'_>, shape: Option<Shape>) -> String {
        let name = prefix(path, 1).to_path();
        let first = self.store.live_under(&name).find(|&live| !is_mark(live));
        let first = first.and_then(|first| Place::outermost(first.path));
        let is_first = first.is_none_or(|first| shape.is_none_or(|shape| shape == first.shape));
        let shape = shape.unwrap_or(Shape::Map);
        json_key(text(&name.last().unwrap_or_default()), shape, is_first)
    }
}
