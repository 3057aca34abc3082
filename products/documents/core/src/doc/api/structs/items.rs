//! Decides which items of a stored sequence an update changes, for lists and for plain arrays alike.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec;
use alloc::vec::Vec;

use super::diff::{Pairing, ascending, sources};
use super::probe::Site;
use super::value::Value;

/// Whether two versions of a sequence are those of a set.
pub(super) fn is_set(old: &Value, new: Site<'_>) -> bool {
    new.is_set() || new.value.parts.is_empty() && new.with(old).is_set()
}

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

/// Returns the edits that turn a stored sequence into `new`.
///
/// There are three versions. `seen` has the items that were stored when the draft was read, `old` is how the type
/// serializes what it read, and `new` is the changed draft. The first two can differ, because a type may omit fields
/// and a set may reorder its items. So each new item is matched with an old one, and that with a stored one.
///
/// `is_editable` says whether the stored item at an index can become this string, number or boolean, and `keeps_text`
/// whether this object keeps most of a collaborative text in that item.
pub(super) fn edits<'a>(
    seen: &[&str],
    old: &'a Value,
    new: Site<'_>,
    is_set: bool,
    is_editable: &dyn Fn(usize, &str) -> bool,
    keeps_text: &dyn Fn(usize, &str) -> bool,
) -> ItemEdits<'a> {
    let olds = old.texts();
    let update = new.value.texts();
    // A struct may know only some fields, so its contents say less than its index. But a set has its own order.
    let is_in_place = |(stored, read): (&&str, &Value)| {
        // JavaScript writes `8` where Rust writes `8.0`.
        read.is_object()
            || !stored.contains('"')
                && stored.trim_end_matches(".0") == read.json.trim_end_matches(".0")
    };
    // For each old item, its stored index.
    let indices: Vec<_> =
        if !is_set && seen.len() == olds.len() && seen.iter().zip(&old.parts).all(is_in_place) {
            (0..seen.len()).map(Some).collect()
        } else {
            sources(seen, &olds, Pairing::Similar, &|_, _| false)
        };
    // For each new item, the old item that it continues.
    let mut found = sources(&olds, &update, new.pairing(), &|source, item| {
        indices[source].is_some_and(|index| keeps_text(index, item))
    });
    for (source, item) in found.iter_mut().zip(update) {
        // If two users replaced the same string or number by overwriting it, one of their values would be lost. So a
        // changed scalar is a removal and an insertion, unless it can be edited in place. The `n` starts `null`.
        let is_scalar = !item.starts_with(['{', '[', 'n']);
        let is_other = |index| is_set || is_scalar && !is_editable(index, item);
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
        .filter_map(|(index, is_removed)| index.filter(|_| is_removed))
        .collect();
    if is_set {
        // Two users can have added the same element. Unless every copy is removed, the set would still have it.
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
pub(super) fn follow(seen: &[&str], current: &[&str], pairing: Pairing) -> BTreeMap<usize, usize> {
    let found = sources(seen, current, pairing, &|_, _| false);
    let is_same = |earlier: usize, later: usize| {
        seen[earlier] == current[later] || seen[earlier].starts_with(['{', '['])
    };
    found
        .into_iter()
        .enumerate()
        .filter_map(|(later, earlier)| Some((earlier?, later)))
        .filter(|&(earlier, later)| is_same(earlier, later))
        .collect()
}
