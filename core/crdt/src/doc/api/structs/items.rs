//! Decides which items of a stored sequence an update changes, for lists and for plain arrays alike.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec;
use alloc::vec::Vec;

use super::diff::{ascending, sources};
use super::probe::Site;
use super::value::Value;

/// How the elements of two versions of a sequence are matched.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Matching {
    Set,
    /// Numbers, booleans and arrays of those. Equal values say little, so they are matched by index where that fits.
    Cells,
    Items,
}

impl Matching {
    pub(super) fn of(old: &Value, new: Site<'_>) -> Self {
        if new.is_set() || new.value.parts.is_empty() && new.with(old).is_set() {
            Self::Set
        } else if old.json.contains('"') || new.value.json.contains('"') {
            Self::Items
        } else {
            Self::Cells
        }
    }

    /// Whether each element of `new` continues the one at its index, and not the one that the diff has `found`.
    fn keeps_indices(self, old: &[&str], new: &[&str], found: &[Option<usize>]) -> bool {
        if self != Self::Cells || old.len() != new.len() {
            return false;
        }
        // Distinct values of which at most one is new are taken for IDs, which have moved. As overwrites, they would
        // lose an ID that someone else has added, or bring back one that someone else has removed.
        let [before, after] = [old, new].map(BTreeSet::from_iter);
        let are_distinct = before.len() == old.len() && after.len() == new.len();
        if are_distinct && after.difference(&before).count() <= 1 {
            return false;
        }
        let (mut writes, mut edits, mut displaced) = (0, 0, 0);
        for (index, stays) in ascending(found).into_iter().enumerate() {
            let is_kept = stays && found[index].is_some_and(|source| old[source] == new[index]);
            writes += usize::from(old[index] != new[index]);
            edits += usize::from(!is_kept);
            displaced += usize::from(old[index] == new[index] && found[index] != Some(index));
        }
        // The diff wins only if it is much shorter, as for a sliding window. Each of its edits is a removal and an
        // insertion, and each unchanged element that it would shift counts against it.
        writes <= 2 * edits + displaced
    }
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

pub(super) fn edits<'a>(
    seen: &[&str],
    old: &'a Value,
    new: &Value,
    matching: Matching,
    is_text: &dyn Fn(usize) -> bool,
) -> ItemEdits<'a> {
    let is_set = matching == Matching::Set;
    let (olds, update) = (old.texts(), new.texts());
    // A struct may know only some fields, so its contents say less than its index. But a set has its own order.
    let is_in_place = |(stored, read): (&&str, &Value)| {
        // JavaScript writes `8` where Rust writes `8.0`.
        read.is_object()
            || matching == Matching::Cells
                && stored.trim_end_matches(".0") == read.json.trim_end_matches(".0")
    };
    let indices =
        if !is_set && seen.len() == olds.len() && seen.iter().zip(&old.parts).all(is_in_place) {
            (0..seen.len()).map(Some).collect()
        } else {
            sources(seen, &olds)
        };
    let mut found = sources(&olds, &update);
    if matching.keeps_indices(&olds, &update, &found) {
        found = (0..update.len()).map(Some).collect();
    }
    for (source, item) in found.iter_mut().zip(update) {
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
pub(super) fn follow(
    seen: &[&str],
    current: &[&str],
    matching: Matching,
) -> BTreeMap<usize, usize> {
    let found = sources(seen, current);
    if matching.keeps_indices(seen, current, &found) {
        return (0..seen.len()).zip(0..).collect();
    }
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
