//! Comparing two versions of an object, an array or a string.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::Range;

use super::identity::{differ_only_in_blanks, relatives};
use crate::doc::json::{members, put_string};

/// The most cells in the table of [`common`]. Beyond that, two sequences are matched only if they are at most
/// `MOST_EDITS` insertions and removals apart.
const MOST_COMPARISONS: usize = 1 << 22;
const MOST_EDITS: usize = 1 << 10;

/// The fields that identify an item.
const IDS: [&str; 4] = ["id", "_id", "uuid", "guid"];

pub(super) type Fields<'a> = BTreeMap<String, &'a str>;

/// When a changed item without an ID continues an old one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pairing {
    /// If the two are similar. That suffices if both sequences are known to have the same items.
    Similar,
    /// If they also share a value that identifies them. Otherwise a new item could take over a removed one, with its
    /// unknown keys and its concurrent edits, and vanish if someone else has removed that too.
    Recognized,
}

/// The fields of a JSON object. Any other value has none.
pub(super) fn fields(json: &str) -> Fields<'_> {
    members(json).into_iter().flatten().collect()
}

pub(super) fn object(fields: impl IntoIterator<Item = (String, String)>) -> String {
    let mut json = String::from("{");
    for (key, value) in fields {
        if json.len() > 1 {
            json.push(',');
        }
        put_string(&mut json, &key);
        json.push(':');
        json.push_str(&value);
    }
    json + "}"
}

pub(super) fn array(items: impl IntoIterator<Item = String>) -> String {
    ["[", &items.into_iter().collect::<Vec<_>>().join(","), "]"].concat()
}

/// For each index, whether it belongs to the longest ascending subsequence.
pub(super) fn ascending(indices: &[Option<usize>]) -> Vec<bool> {
    // Patience sorting. For each length, `ends` has the place where the subsequence with the lowest last index ends.
    // Those last indices rise with the length, so a binary search finds the longest subsequence that an index extends.
    let mut ends: Vec<usize> = Vec::new();
    let mut previous = vec![None; indices.len()];
    for (place, index) in indices
        .iter()
        .enumerate()
        .filter(|(_, index)| index.is_some())
    {
        let length = ends.partition_point(|&end| indices[end] < *index);
        previous[place] = ends[..length].last().copied();
        ends.resize(ends.len().max(length + 1), 0);
        ends[length] = place;
    }
    let mut belongs = vec![false; indices.len()];
    for place in core::iter::successors(ends.last().copied(), |&place| previous[place]) {
        belongs[place] = true;
    }
    belongs
}

/// A JSON value without the fields that `other` lacks, also in nested objects.
pub(super) fn shared_fields(json: &str, other: &str) -> String {
    let Some(own) = members(json) else {
        return json.into();
    };
    let others = fields(other);
    object(own.into_iter().filter_map(|(key, value)| {
        let shared = shared_fields(value, others.get(&key)?);
        Some((key, shared))
    }))
}

/// For each element of `new`, its index in `old` if it belongs to their longest common subsequence.
fn common<T: PartialEq>(old: &[T], new: &[T]) -> Vec<Option<usize>> {
    // Equal elements at the start and at the end always match. Only the `rows` old and `columns` new elements between
    // them are compared with each other.
    let start = old.iter().zip(new).take_while(|(a, b)| a == b).count();
    let ends = old[start..].iter().rev().zip(new[start..].iter().rev());
    let end = ends.take_while(|(a, b)| a == b).count();
    let rows = old.len() - start - end;
    let columns = new.len() - start - end;
    let mut sources: Vec<_> = (0..start).map(Some).collect();
    sources.resize(start + columns, None);
    sources.extend((start + rows..old.len()).map(Some));
    if rows.saturating_mul(columns) > MOST_COMPARISONS {
        for (row, column) in nearly_equal(&old[start..][..rows], &new[start..][..columns]) {
            sources[start + column] = Some(start + row);
        }
        return sources;
    }
    // `lengths[row][column]` is the length of the longest common subsequence from that row and that column on. It is at
    // most the shorter side of the table, which is at most 2¹¹, so it fits in 16 bits.
    let mut lengths = vec![vec![0_u16; columns + 1]; rows + 1];
    for row in (0..rows).rev() {
        for column in (0..columns).rev() {
            lengths[row][column] = if old[start + row] == new[start + column] {
                lengths[row + 1][column + 1] + 1
            } else {
                lengths[row + 1][column].max(lengths[row][column + 1])
            };
        }
    }
    let mut row = 0;
    let mut column = 0;
    while row < rows && column < columns {
        if old[start + row] == new[start + column] {
            sources[start + column] = Some(start + row);
            row += 1;
            column += 1;
        } else if lengths[row + 1][column] >= lengths[row][column + 1] {
            row += 1;
        } else {
            column += 1;
        }
    }
    sources
}

/// The pairs of indices in a longest common subsequence, by the algorithm of Myers, or none beyond `MOST_EDITS`.
fn nearly_equal<T: PartialEq>(old: &[T], new: &[T]) -> Vec<(usize, usize)> {
    // `runs[edits][removals]` is the furthest run of matching indices in `old` after so many edits, of which so many
    // are removals. The others are insertions, so the index `row` of `old` then matches `row + edits - 2 * removals`.
    let mut runs: Vec<Vec<Range<usize>>> = Vec::new();
    for edits in 0..=MOST_EDITS {
        let end_of = |removals: usize| Some(runs.last()?.get(removals)?.end);
        let run_after = |removals: usize| {
            let removed = removals.checked_sub(1).and_then(end_of).map(|end| end + 1);
            let row = removed.max(end_of(removals)).unwrap_or(0);
            let rest = old
                .iter()
                .skip(row)
                .zip(new.iter().skip(row + edits - 2 * removals));
            row..row + rest.take_while(|(a, b)| a == b).count()
        };
        runs.push((0..=edits).map(run_after).collect());
        let is_last = |&removals: &usize| {
            runs[edits][removals].end == old.len() && old.len() + edits == new.len() + 2 * removals
        };
        let Some(mut removals) = (0..=edits).find(is_last) else {
            continue;
        };
        // Both sequences are used up. Walk back one edit at a time. An insertion does not advance in `old`, so if a run
        // does not start where the previous run with as many removals ends, the edit between them was a removal.
        let mut pairs = Vec::new();
        while let Some(level) = runs.pop() {
            let run = &level[removals];
            pairs.extend(
                run.clone()
                    .map(|row| (row, row + runs.len() - 2 * removals)),
            );
            if runs
                .last()
                .is_some_and(|it| it.get(removals).map(|it| it.end) != Some(run.start))
            {
                removals -= 1;
            }
        }
        return pairs;
    }
    Vec::new()
}

/// For each JSON value of `new`, returns the index of the value of `old` that it is a moved or edited version of.
///
/// An item's *identity* is its ID field, or else its whole JSON. Items are matched in three rounds, and each old item
/// at most once:
///
/// 1. Items of equal identity that have kept their order.
/// 2. Other items of equal identity, which have moved, unless a [ticked version](pair_ticked) has stayed in place.
/// 3. Old items without an ID that have been edited, as far as `pairing` can tell.
///
/// `keeps_text` says whether a new item keeps most of a collaborative text in the old item at an index.
pub(super) fn sources(
    old: &[&str],
    new: &[&str],
    pairing: Pairing,
    keeps_text: &dyn Fn(usize, &str) -> bool,
) -> Vec<Option<usize>> {
    let mut sources = vec![None; new.len()];
    let mut left: Unmatched<'_> = old
        .iter()
        .map(|item| item_fields(item))
        .enumerate()
        .collect();
    let identity = |item| id_of(&item_fields(item)).unwrap_or(item);
    let old_ids: Vec<_> = old.iter().copied().map(identity).collect();
    let new_ids: Vec<_> = new.iter().copied().map(identity).collect();
    let mut kept = common(&old_ids, &new_ids);
    if pairing == Pairing::Recognized && old.len() == new.len() {
        // Of several equal items, the one at the same index is the one that was left alone.
        let in_place = (0..old.len()).map(|it| (old_ids[it] == new_ids[it]).then_some(it));
        if in_place.clone().flatten().count() == kept.iter().flatten().count() {
            kept = in_place.collect();
        }
    }
    for (source, found) in sources.iter_mut().zip(kept) {
        *source = found.inspect(|index| _ = left.remove(index));
    }
    if pairing == Pairing::Recognized {
        pair_ticked(&mut sources, &mut left, old, new);
    }
    let mut moved = BTreeMap::<&str, Vec<usize>>::new();
    // In reverse, so that `pop` matches equal items in their old order.
    for &index in left.keys().rev() {
        moved.entry(old_ids[index]).or_default().push(index);
    }
    for (source, id) in sources
        .iter_mut()
        .zip(new_ids)
        .filter(|(source, _)| source.is_none())
    {
        *source = moved
            .get_mut(id)
            .and_then(Vec::pop)
            .inspect(|index| _ = left.remove(index));
    }
    // An item with another ID is another item, and must not inherit unknown keys or concurrent edits.
    left.retain(|_, fields| id_of(fields).is_none());
    if pairing == Pairing::Similar {
        pair_similar(&mut sources, &mut left, new);
    } else if !left.is_empty() && sources.contains(&None) {
        let relatives = relatives(old, new);
        pair_relatives(&mut sources, &mut left, new, &relatives);
        // A scalar has no parts to share. Replacing one, or replacing an item by one, is a write, which survives a
        // concurrent removal.
        let is_scalar = |item: &str| !item.starts_with(['{', '[']);
        pair_in_place(&mut sources, &mut left, new, &|index, place| {
            is_scalar(old[index])
                || is_scalar(new[place])
                || relatives[place].contains(&index)
                || keeps_text(index, new[place])
        });
    }
    sources
}

/// The old items that are not matched yet, by index.
type Unmatched<'a> = BTreeMap<usize, Fields<'a>>;

/// Matches an old item with its ticked version in the same place, if there is also an unchanged copy elsewhere.
///
/// That copy is a new item, such as the next occurrence of a chore. If it counted as the old one after a move, a
/// concurrent removal of the old one would delete it.
fn pair_ticked(
    sources: &mut [Option<usize>],
    left: &mut Unmatched<'_>,
    old: &[&str],
    new: &[&str],
) {
    let unmatched = new.iter().zip(&*sources).filter(|(_, it)| it.is_none());
    let unmatched: BTreeSet<&str> = unmatched.map(|(item, _)| *item).collect();
    // An item that equals an old one may have moved here itself.
    let waiting: BTreeSet<&str> = left.keys().map(|&index| old[index]).collect();
    if unmatched.is_disjoint(&waiting) {
        return;
    }
    pair_in_place(sources, left, new, &|index, place| {
        unmatched.contains(old[index])
            && !waiting.contains(new[place])
            && differ_only_in_blanks(old[index], new[place])
    });
}

/// Matches each remaining new item with the most similar old one.
fn pair_similar(sources: &mut [Option<usize>], left: &mut Unmatched<'_>, new: &[&str]) {
    // An edited item most likely continues the old item after the previous match.
    let mut next = 0;
    for (source, item) in sources.iter_mut().zip(new) {
        if source.is_none() {
            *source = most_similar(left, &item_fields(item), next, &|_| true)
                .inspect(|index| _ = left.remove(index));
        }
        next = source.map_or(next, |index| index + 1);
    }
}

/// Matches each remaining new item with the most similar of its [`relatives`], wherever that is.
fn pair_relatives(
    sources: &mut [Option<usize>],
    left: &mut Unmatched<'_>,
    new: &[&str],
    relatives: &[BTreeSet<usize>],
) {
    let mut next = 0;
    for ((source, item), relatives) in sources.iter_mut().zip(new).zip(relatives) {
        if source.is_none() {
            *source = most_similar(left, &item_fields(item), next, &|it| {
                relatives.contains(&it)
            })
            .inspect(|index| _ = left.remove(index));
        }
        next = source.unwrap_or(next) + 1;
    }
}

/// Matches similar items that lie between the same two unmoved neighbours. `may_continue` gets an old and a new index.
fn pair_in_place(
    sources: &mut [Option<usize>],
    left: &mut Unmatched<'_>,
    new: &[&str],
    may_continue: &dyn Fn(usize, usize) -> bool,
) {
    let stays = ascending(sources);
    let unmoved: Vec<_> = (0..new.len())
        .filter_map(|place| sources[place].filter(|_| stays[place]))
        .collect();
    let mut ahead = unmoved.into_iter().peekable();
    let (mut start, mut next) = (0, 0);
    for (place, (source, item)) in sources.iter_mut().zip(new).enumerate() {
        if let Some(index) = *source {
            if ahead.next_if_eq(&index).is_some() {
                (start, next) = (index + 1, index + 1);
            }
            continue;
        }
        let gap = start..ahead.peek().copied().unwrap_or(usize::MAX);
        let expected = left.range(next..).next().map_or(next, |(&index, _)| index);
        let is_allowed = |index| gap.contains(&index) && may_continue(index, place);
        *source = most_similar(left, &item_fields(item), expected, &is_allowed)
            .inspect(|index| _ = left.remove(index));
        next = source.map_or(next, |index| index + 1);
    }
}

/// The fields of an item, or those of its variant.
fn item_fields(item: &str) -> Fields<'_> {
    let outer = fields(item);
    match outer.values().next() {
        Some(inner) if outer.len() == 1 && id_of(&fields(inner)).is_some() => fields(inner),
        _ => outer,
    }
}

fn id_of<'a>(fields: &Fields<'a>) -> Option<&'a str> {
    IDS.iter()
        .find_map(|&name| fields.get(name).copied().filter(|&id| id != "null"))
}

/// The allowed candidate that shares the most fields with an item. Unless it has the `expected` index, it must share
/// half.
fn most_similar(
    candidates: &Unmatched<'_>,
    item: &Fields<'_>,
    expected: usize,
    is_allowed: &dyn Fn(usize) -> bool,
) -> Option<usize> {
    /// Keeps the cost linear if every item of a long list has changed.
    const NEARBY: usize = 64;
    let before = candidates.range(..expected).rev().take(NEARBY);
    let scores = before
        .chain(candidates.range(expected..).take(NEARBY))
        .filter(|&(&index, _)| is_allowed(index))
        .map(|(&index, fields)| {
            let shared = item
                .iter()
                .filter(|&(key, value)| fields.get(key) == Some(value));
            (shared.count(), index == expected, index)
        });
    // An item that shares nothing is new. As an edit, it would vanish if someone else has removed the old one.
    let least =
        usize::from(item.len() > 1 && item.values().any(|value| !value.starts_with(['{', '['])));
    let best = scores
        .filter(|&(shared, is_expected, _)| {
            is_expected && shared >= least || 2 * shared >= item.len().max(1)
        })
        .max();
    best.map(|(.., index)| index)
}

/// The byte ranges of `old` to replace, with their replacements. Whole words are matched, because letters that two
/// different words happen to share would interleave with concurrent edits.
pub(super) fn splices<'a>(old: &str, new: &'a str) -> Vec<(Range<usize>, &'a str)> {
    let old_words: Vec<_> = old.split_inclusive(char::is_whitespace).collect();
    let new_words: Vec<_> = new.split_inclusive(char::is_whitespace).collect();
    let offset = |word: &str, text: &str| word.as_ptr().addr() - text.as_ptr().addr();
    let matches = common(&old_words, &new_words).into_iter().zip(new_words);
    let kept = matches.filter_map(|(source, word)| {
        Some((
            offset(old_words[source?], old),
            offset(word, new),
            word.len(),
        ))
    });
    let mut splices = Vec::new();
    let mut old_start = 0;
    let mut new_start = 0;
    // The text between two kept words is one splice. An empty word at the end of both texts closes the last one.
    for (old_end, new_end, len) in kept.chain([(old.len(), new.len(), 0)]) {
        let removed = &old[old_start..old_end];
        let added = &new[new_start..new_end];
        if removed != added {
            let start = equal_bytes(removed.chars(), added.chars());
            let end = equal_bytes(removed[start..].chars().rev(), added[start..].chars().rev());
            splices.push((
                old_start + start..old_end - end,
                &added[start..added.len() - end],
            ));
        }
        old_start = old_end + len;
        new_start = new_end + len;
    }
    splices
}

/// Returns the length in bytes of the common prefix of two sequences of characters.
fn equal_bytes(one: impl Iterator<Item = char>, other: impl Iterator<Item = char>) -> usize {
    one.zip(other)
        .take_while(|(a, b)| a == b)
        .map(|(character, _)| character.len_utf8())
        .sum()
}
