//! The containers that have listeners, so that changes elsewhere are not worked out.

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

/// A tree of names, keys and items. Kinds are left out, because a listener also hears of what replaces its container.
#[derive(Debug, Default)]
pub(crate) struct Scopes {
    /// The escaped segment that leads here.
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
        if interest == Interest::Values {
            self.add(path, Interest::Patches, count);
        }
    }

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
        child.add(rest.below(1).unwrap_or(rest), interest, count);
        if child.total == [0; 3] {
            self.children.remove(index);
        }
    }

    pub(crate) fn has(&self, interest: Interest) -> bool {
        self.total[interest as usize] > 0
    }

    /// Whether an event or an entry lies in a container with such a listener, or on the way to one.
    pub(crate) fn wants(&self, path: PathRef<'_>, interest: Interest) -> bool {
        self.unwanted_prefix(path, interest).is_none()
    }

    /// The start of a path, if nothing under that is wanted.
    pub(crate) fn unwanted_prefix<'a>(
        &self,
        path: PathRef<'a>,
        interest: Interest,
    ) -> Option<PathRef<'a>> {
        let (mut scope, mut rest, mut kind, mut depth) = (self, path, &[][..], 0);
        while scope.has(interest) {
            if scope.own[interest as usize] > 0 {
                return None;
            }
            let key;
            (key, rest) = rest.split_escaped()?;
            match scope.find(key) {
                Ok(index) => (scope, depth) = (&scope.children[index], depth + 1),
                // A row belongs to its counter.
                Err(_) if key.first() == Some(&ROW) => return None,
                // A top-level container of another kind may take over the name.
                Err(_) if depth == 1 && !scope.are_siblings(kind, key) => return None,
                Err(_) => break,
            }
            (kind, rest) = rest.split_escaped().unwrap_or((&[], rest));
        }
        let bytes = path.as_bytes();
        Some(PathRef::trusted(
            &bytes[..bytes.len() - rest.as_bytes().len()],
        ))
    }

    /// Whether a key lies in the same map or list as all children. Items sort last.
    fn are_siblings(&self, kind: &[u8], key: &[u8]) -> bool {
        let is_item = |key: &[u8]| key.first() == Some(&ITEM);
        let farthest = if is_item(key) {
            self.children.first()
        } else {
            self.children.last()
        };
        matches!(kind, [b'M']) && farthest.is_some_and(|it| is_item(&it.key) == is_item(key))
    }

    fn find(&self, key: &[u8]) -> Result<usize, usize> {
        self.children.binary_search_by(|it| compare(&it.key, key))
    }
}
