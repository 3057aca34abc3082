//! Decides which items of a stored sequence an update changes, for lists and for plain arrays alike.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec;
use alloc::vec::Vec;

use super::diff::{ascending, sources};
use super::probe::Site;
use super::value::Value;

/// Indices refer to the sequence as it was stored when the draft was read.
pub(super) struct ItemEdits<'a> {
    pub(super) removed: Vec<usize>,
    /// For each new item, what it continues.
    pub(super) sources: Vec<Option<Source<'a>>>,
}

pub(super) struct Source<'a> {
    pub(super) index: usize,
    pub(super) old: &'a Value,
    /// Only the items that changed their order are moved, so that other users' moves survive.
    pub(super) is_moved: bool,
}

impl Source<'_> {
    /// A write wins over someone else's removal of the item, but an edit inside it does not.
    pub(super) fn is_overwritten_by(&self, item: &Value) -> bool {
        self.old.json != item.json && !item.json.starts_with(['{', '['])
    }
}

pub(super) fn edits<'a>(
    seen: &[&str],
    old: &'a Value,
    new: Site<'_>,
    is_text: &dyn Fn(usize) -> bool,
) -> ItemEdits<'a> {
    let is_set = new.is_set() || new.value.parts.is_empty() && new.with(old).is_set();
    let (olds, news) = (old.texts(), new.value.texts());
    // A struct may know only some fields, so its contents say less than its index. But a set has its own order.
    let indices = if !is_set && seen.len() == olds.len() && old.parts.iter().all(Value::is_object) {
        (0..seen.len()).map(Some).collect()
    } else {
        sources(seen, &olds)
    };
    let mut found = sources(&olds, &news);
    for (source, item) in found.iter_mut().zip(news) {
        // If two users replaced the same string by overwriting it, one of their strings would be lost.
        let is_other = |index| is_set || item.starts_with('"') && !is_text(index);
        source.take_if(|source| {
            indices[*source].is_none_or(|index| olds[*source] != item && is_other(index))
        });
    }
    let mut is_removed = vec![true; olds.len()];
    for &source in found.iter().flatten() {
        is_removed[source] = false;
    }
    let mut removed: Vec<_> = indices
        .iter()
        .zip(is_removed)
        .filter_map(|(index, is)| index.filter(|_| is))
        .collect();
    if is_set {
        // Two users can have added the same element.
        let elements: BTreeSet<_> = removed.iter().map(|&index| seen[index]).collect();
        removed = (0..seen.len())
            .filter(|&index| elements.contains(seen[index]))
            .collect();
    }
    let sources = found.iter().zip(ascending(&found)).map(|(&source, stays)| {
        Some(Source {
            index: indices[source?]?,
            old: &old.parts[source?],
            is_moved: !stays && !is_set,
        })
    });
    ItemEdits {
        removed,
        sources: sources.collect(),
    }
}

/// For the items of a plain array that are still there, their indices in its current version.
pub(super) fn follow(seen: &[&str], current: &[&str]) -> BTreeMap<usize, usize> {
    let is_same = |earlier: usize, later: usize| {
        seen[earlier] == current[later] || seen[earlier].starts_with(['{', '['])
    };
    sources(seen, current)
        .into_iter()
        .enumerate()
        .filter_map(|(later, earlier)| Some((earlier?, later)))
        .filter(|&(earlier, later)| is_same(earlier, later))
        .collect()
}
