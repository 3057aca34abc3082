//! The containers that have listeners, so that changes elsewhere are not worked out.
//!
//! Invariant: if a change at a path can alter what a listener sees, then [`Scopes::wants`] holds for that path. The
//! converse need not hold. A needless patch only costs time, but a missing one leaves a listener's copy wrong.
//!
//! A [path](crate::doc::paths::layout) alternates between keys and kinds: a top-level name, its container's kind, a
//! key in that container, and so on. The tree has a node for each key, and none for kinds. Suppose that someone listens
//! to the map `cards.a`, and a text replaces it. That listener must hear of it, although the text has another kind.

use alloc::vec::Vec;

use quorate_crdt::PathRef;
use quorate_crdt::internal::path::compare;

use crate::doc::Place;
use crate::doc::paths::layout::{ITEM, ROW};

/// What a listener receives.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Interest {
    /// Patches. A value that no listener wants is empty.
    Patches,
    /// The old and new values in those patches.
    Values,
    /// The events of texts.
    Text,
}

/// A node of the tree. The root is the document, and every other node has a listener at it or below it.
#[derive(Debug, Default)]
pub(crate) struct Scopes {
    /// The top-level name, map key or list item that leads here from the parent, as an escaped segment.
    key: Vec<u8>,
    /// The number of listeners of this container, by interest.
    own: [i32; 3],
    /// The same, including those of the containers within it.
    total: [i32; 3],
    /// Sorted by key.
    children: Vec<Self>,
}

impl Scopes {
    /// Everything in the whole document.
    pub(crate) const ALL: &Self = &Self {
        key: Vec::new(),
        own: [1; 3],
        total: [1; 3],
        children: Vec::new(),
    };

    /// Adds listeners to a container or the document, or removes them if `count` is negative.
    pub(crate) fn listen(&mut self, place: Option<&Place>, interest: Interest, count: i32) {
        let path = place.map_or(PathRef::trusted(&[]), |place| place.path.as_ref());
        self.add(path, interest, count);
        // Values are delivered in patches.
        if interest == Interest::Values {
            self.add(path, Interest::Patches, count);
        }
    }

    /// `container` is the path from this node to the listeners' container.
    fn add(&mut self, container: PathRef<'_>, interest: Interest, count: i32) {
        self.total[interest as usize] += count;
        let Some((key, rest)) = container.split_escaped() else {
            self.own[interest as usize] += count;
            return;
        };
        let index = self.find(key).unwrap_or_else(|index| {
            self.children.insert(index, Self::default());
            self.children[index].key = key.into();
            index
        });
        let child = &mut self.children[index];
        let after_kind = rest.below(1).unwrap_or(rest);
        child.add(after_kind, interest, count);
        if child.total == [0; 3] {
            self.children.remove(index);
        }
    }

    /// Whether there is such a listener at this node or below it.
    pub(crate) fn has(&self, interest: Interest) -> bool {
        self.total[interest as usize] > 0
    }

    /// Whether an event or an entry lies in a container with such a listener, or on the way to one.
    pub(crate) fn wants(&self, path: PathRef<'_>, interest: Interest) -> bool {
        self.unwanted_prefix(path, interest).is_none()
    }

    /// Returns a start of `path` under which nothing is wanted, or `None` if `path` is wanted. Call it on the root.
    ///
    /// It follows the keys of the path down the tree. A caller can skip all further paths with the returned start.
    pub(crate) fn unwanted_prefix<'a>(
        &self,
        path: PathRef<'a>,
        interest: Interest,
    ) -> Option<PathRef<'a>> {
        // `scope` is the node of the first `depth` keys. `kind` is the segment after those, and `rest` follows it.
        let mut scope = self;
        let mut depth = 0;
        let mut kind: &[u8] = &[];
        let mut rest = path;
        while scope.has(interest) {
            if scope.own[interest as usize] > 0 {
                // The path lies in a container with a listener.
                return None;
            }
            let Some((key, after_key)) = rest.split_escaped() else {
                // The path ends on the way to a listener. A change there may create or delete that one's container.
                return None;
            };
            rest = after_key;
            let Ok(index) = scope.find(key) else {
                if scope.may_affect_children(depth, kind, key) {
                    return None;
                }
                break;
            };
            scope = &scope.children[index];
            depth += 1;
            kind = &[];
            if let Some((next_kind, after_kind)) = rest.split_escaped() {
                kind = next_kind;
                rest = after_kind;
            }
        }
        let bytes = path.as_bytes();
        let prefix_len = bytes.len() - rest.as_bytes().len();
        Some(PathRef::trusted(&bytes[..prefix_len]))
    }

    /// Whether a change under a key that has no node can still alter what the listeners below this node see.
    ///
    /// This node is `depth` keys below the root, and `key` belongs to a container of this `kind` in it.
    fn may_affect_children(&self, depth: usize, kind: &[u8], key: &[u8]) -> bool {
        // A row is not an entry of its own. It changes this node's counter, or it is a marker that decides whether
        // this node's container shows at all.
        let is_row = key.first() == Some(&ROW);
        // Top-level containers of different types can share a name. Only one has the plain name in the JSON, so the
        // first edit of a map `x` renames a list `x` to `x:list`, with everything in it.
        let is_top_level = depth == 1;
        is_row || is_top_level && !self.is_beside_all_children(kind, key)
    }

    /// Whether a key lies in the same map or list as every child of this node.
    fn is_beside_all_children(&self, kind: &[u8], key: &[u8]) -> bool {
        // Maps and lists both have the kind `M`, and differ in their keys. Items sort after map keys. So all children
        // are items if the first one is, and none is if the last one is not.
        let is_item = |key: &[u8]| key.first() == Some(&ITEM);
        let deciding = if is_item(key) {
            self.children.first()
        } else {
            self.children.last()
        };
        kind == b"M" && deciding.is_some_and(|child| is_item(&child.key) == is_item(key))
    }

    fn find(&self, key: &[u8]) -> Result<usize, usize> {
        self.children.binary_search_by(|it| compare(&it.key, key))
    }
}
