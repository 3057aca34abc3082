//! The visible contents of a document, as a tree that is read page by page.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::{Dot, Replicated};

use super::edit::{PREVIEW, preview, preview_value, push_key, time, utf8};
use super::index::ROOT;
use super::{Inspection, Page};
use crate::doc::{Doc, Held, Place, RegisterWrite as _, Shape, kind_of};

/// A visible value or container of a document.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Node {
    /// The name of the top-level container, the map key, the list index in decimal, or the element of the set.
    pub key: String,
    /// The node's [path](super#paths).
    pub path: String,
    /// What the node holds.
    pub kind: NodeKind,
    /// The first 80 characters of the value, followed by `…` if there are more: JSON as it was written, bytes in
    /// hexadecimal, the characters of a text or an element, or the value of a counter or a flag. Empty for a map, a
    /// list and a set.
    pub preview: String,
    /// The number of keys, items or elements in a map, a list or a set. Otherwise 0.
    pub children: usize,
    /// The ID of the event that wrote the value or created the container. A top-level container has none.
    pub dot: Option<Dot>,
    /// The time of that event by its writer's clock.
    pub at: Option<Micros>,
    /// The [share of the document's size](Inspection#how-bytes-are-attributed) that the node and its children take.
    pub bytes: usize,
    /// The address of a container, with which you can read and edit it.
    pub place: Option<Place>,
    /// The sorted names of the attributes that a text shows, each up to its first `:`. Their marks count in `bytes`.
    pub attributes: Vec<String>,
}

/// What a [`Node`] holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum NodeKind {
    /// A plain JSON value, which is stored and replaced as a whole.
    Json,
    /// A byte string.
    Bytes,
    /// An element of a set.
    Element,
    /// A container of this type.
    Container(Shape),
}

impl NodeKind {
    /// Returns a stable name: `json`, `bytes`, `element`, or the type of the container, such as `map`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Json => "json",
            Self::Bytes => "bytes",
            Self::Element => "element",
            Self::Container(shape) => shape.name(),
        }
    }
}

impl Inspection {
    /// Returns the node at a [path](super#paths), or `None` if nothing is visible there. The empty path has no node.
    pub fn node(&self, path: &str) -> Option<Node> {
        let id = self.find(path).filter(|&id| id != ROOT)?;
        Some(self.describe(id))
    }

    /// Lists at most `limit` children of a [path](super#paths), starting at `offset`, in the order of
    /// [`Doc::to_json`]. Returns `None` if nothing is visible at the path.
    ///
    /// The children of the empty path are the top-level containers.
    pub fn children(&self, path: &str, offset: usize, limit: usize) -> Option<Page<Node>> {
        let children = self.index.children(self.find(path)?);
        let mut items = Vec::new();
        for &id in children.iter().skip(offset).take(limit) {
            items.push(self.describe(id));
        }
        let total = children.len();
        Some(Page { items, total })
    }

    /// Returns the JSON Pointer of a slot.
    pub(super) fn path_of(&self, id: usize) -> String {
        if id == ROOT {
            return String::new();
        }
        let mut path = self.path_of(self.index.slots[id].parent);
        push_key(&mut path, &self.key_of(id));
        path
    }

    /// Returns the ID of the slot at a JSON Pointer.
    pub(super) fn find(&self, path: &str) -> Option<usize> {
        let mut keys = path.as_bytes().split(|&byte| byte == b'/');
        let mut id = ROOT;
        // A pointer is empty or starts with `/`, so nothing comes before the first separator.
        keys.next().filter(|first| first.is_empty())?;
        for key in keys {
            let key = unescape(key)?;
            let children = self.index.children(id);
            let own = |child: usize| self.key_of(child).into_bytes();
            let index = match self.index.slots[id].shape {
                // Top-level containers are sorted by name, but a key can have a suffix, as in `x:list`. So the keys
                // need not be sorted, and a binary search could miss one.
                None => children.iter().position(|&child| own(child) == key)?,
                Some(Shape::List) => utf8(&key).parse().ok()?,
                Some(_) => children.partition_point(|&child| own(child) < key),
            };
            // The comparison also refuses another spelling of a list index, such as `01`.
            id = *children.get(index).filter(|&&child| own(child) == key)?;
        }
        Some(id)
    }

    /// Returns the key of a slot in its parent. The only parent without a shape is the document itself.
    pub(super) fn key_of(&self, id: usize) -> String {
        let slot = &self.index.slots[id];
        match self.index.slots[slot.parent].shape {
            None => self.doc.top_key(slot.path.as_ref(), slot.shape),
            Some(Shape::List) => format!("{}", slot.index),
            Some(_) => utf8(&slot.path.last().unwrap_or_default()).into(),
        }
    }

    pub(super) fn describe(&self, id: usize) -> Node {
        let doc = &self.doc;
        let slot = &self.index.slots[id];
        let key = self.key_of(id);
        let event = match self.index.slots[slot.parent].shape {
            None => None,
            Some(Shape::Set) => doc.store().live_under(&slot.path).next(),
            Some(_) => doc.register(slot.path.as_ref()).winner,
        };
        let place = slot.shape.map(|shape| {
            // A nested container's slot has the path of its entry. A top-level one's has one more segment, its type.
            let outer = slot.path.as_ref().above(usize::from(slot.parent == ROOT));
            Place::in_entry(&outer.to_path(), shape)
        });
        let (kind, preview) = match (&place, event.and_then(|event| event.held())) {
            (Some(place), _) => (NodeKind::Container(place.shape()), preview_of(doc, place)),
            (None, None) => (NodeKind::Element, preview(key.as_bytes())),
            (None, held @ Some(Held::Bytes(_))) => (NodeKind::Bytes, preview_value(held)),
            (None, held) => (NodeKind::Json, preview_value(held)),
        };
        Node {
            key,
            path: self.path_of(id),
            kind,
            preview,
            children: slot.children,
            dot: event.map(|event| event.dot),
            at: event.and_then(|event| time(event.at)),
            bytes: slot.bytes,
            attributes: place
                .as_ref()
                .map_or_else(Vec::new, |place| attributes_of(doc, place)),
            place,
        }
    }
}

/// The [preview](Node::preview) of a container.
pub(super) fn preview_of(doc: &Doc, place: &Place) -> String {
    match place.shape() {
        Shape::Counter => doc.count(place).to_string(),
        Shape::Flag => if doc.is_up(place) { "true" } else { "false" }.into(),
        Shape::Text => {
            let mut start = Vec::new();
            // Each run has at least one character. So these runs fill the preview, and show whether more follows.
            for (_, text) in doc.characters(place).iter().take(PREVIEW + 1) {
                start.extend_from_slice(text);
            }
            preview(&start)
        }
        Shape::Map | Shape::List | Shape::Set => String::new(),
    }
}

/// Returns the [attributes](Node::attributes) of a container.
fn attributes_of(doc: &Doc, place: &Place) -> Vec<String> {
    let mut kinds = Vec::<String>::new();
    // This fails for a container that is not a text, which has no attributes.
    let delta = doc.text_delta_utf16(place, 0, doc.characters(place).len());
    for part in &delta.unwrap_or_default() {
        for kind in part.attributes.iter().map(|(name, _)| kind_of(name)) {
            if let Err(index) = kinds.binary_search_by(|other| (**other).cmp(kind)) {
                kinds.insert(index, kind.into());
            }
        }
    }
    kinds
}

/// Decodes one key of a JSON Pointer. Returns `None` if a `~` is followed by neither `0` nor `1`.
fn unescape(key: &[u8]) -> Option<Vec<u8>> {
    let mut plain = Vec::new();
    let mut bytes = key.iter();
    while let Some(&byte) = bytes.next() {
        plain.push(match byte {
            b'~' => match bytes.next()? {
                b'0' => b'~',
                b'1' => b'/',
                _ => return None,
            },
            _ => byte,
        });
    }
    Some(plain)
}
