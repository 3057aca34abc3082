//! The indices of the list items on the way to the last change. The next change is often in the same items.

use alloc::vec::Vec;

use quorate_crdt::internal::path::common_prefix;
use quorate_crdt::{Path, PathRef};

/// A cache of what is known about one path. Both lists hold byte offsets into `path`, in ascending order.
#[derive(Clone, Debug, Default)]
pub(in crate::doc) struct Trail {
    path: Option<Path>,
    /// For the outermost items in the path: where each ends in it, and its index.
    pub(in crate::doc) items: Vec<(usize, Option<usize>)>,
    /// Where the containers on the path end, as far as the last patch has named them and their indices still hold.
    pub(in crate::doc) named: Vec<usize>,
}

impl Trail {
    /// Keeps the items that are also on the way to `path`.
    pub(in crate::doc) fn turn_to(&mut self, path: &Path) {
        self.shorten(self.shared_with(path.as_ref()));
        self.path = Some(path.clone());
    }

    /// Drops what is known below a list, if the path leads through it. Call this when the order of that list changes,
    /// because the cached index of its item may then be wrong.
    pub(super) fn forget(&mut self, list: PathRef<'_>) {
        let len = list.as_bytes().len();
        if self.shared_with(list) == len {
            self.shorten(len);
        }
    }

    fn shared_with(&self, other: PathRef<'_>) -> usize {
        self.path
            .as_ref()
            .map_or(0, |path| common_prefix(path.as_bytes(), other.as_bytes()))
    }

    /// Keeps only what lies within the first `len` bytes of the path.
    fn shorten(&mut self, len: usize) {
        while self.items.pop_if(|(end, _)| *end > len).is_some() {}
        while self.named.pop_if(|end| *end > len).is_some() {}
    }
}
