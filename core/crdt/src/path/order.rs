//! Fast sorting and comparison of paths and other byte strings.

use alloc::vec::Vec;
use core::cell::Cell;
use core::cmp::Ordering;

use crate::collections::integers::narrow;

/// Returns the indices of `paths` in sorted order. The sort is stable.
///
/// Comparing two paths directly costs two cache misses. This function therefore skips the common prefix, packs the next
/// eight bytes of each path and its index into one integer key, and sorts the keys. Paths that tie are then sorted by
/// their following eight bytes.
#[doc(hidden)]
pub fn order_of(paths: &[&[u8]]) -> Vec<usize> {
    if paths.len() <= MAX_INSERTION_SORT {
        return order_of_few(paths);
    }
    // The paths from one editing step of a document are nearly always sorted already.
    if (1..paths.len()).all(|next| compare(paths[next - 1], paths[next]).is_le()) {
        return (0..paths.len()).collect();
    }
    let index_of = |key: &u128| narrow::<_, usize>(key & INDEX_MASK);
    let mut keys: Vec<u128> = (0..paths.len()).map(|index| index as u128).collect();
    // A stack of the ranges that remain to be sorted, each with the length of a prefix that all its paths share.
    let mut unsorted = Vec::from([(0..paths.len(), 0)]);
    while let Some((range, known)) = unsorted.pop() {
        let mut start = range.start;
        let keys = &mut keys[range];
        let rest = |key: &u128| &paths[index_of(key)][known..];
        let Some(first) = keys.first().map(rest) else {
            continue;
        };
        let shared = keys.iter().fold(first.len(), |shared, key| {
            common_prefix(&first[..shared], rest(key))
        });
        for key in &mut *keys {
            let rest = &rest(key)[shared..];
            let len = rest.len().min(LEN_CONTINUES) as u128;
            *key = u128::from(first_word(rest)) << 64 | len << INDEX_BITS | *key & INDEX_MASK;
        }
        keys.sort_unstable();
        for tied in keys.chunk_by(|a, b| a >> INDEX_BITS == b >> INDEX_BITS) {
            let end = start + tied.len();
            if tied.len() > 1 && tied[0] >> INDEX_BITS & 0xff == LEN_CONTINUES as u128 {
                unsorted.push((start..end, known + shared + size_of::<u64>()));
            }
            start = end;
        }
    }
    keys.iter().map(index_of).collect()
}

/// Up to this many paths, as in the update of one edit, an insertion sort is faster.
const MAX_INSERTION_SORT: usize = 8;
/// The width of the index in a sort key. From high to low, a key has eight bytes of the path, one byte for the
/// remaining length of the path, and the index.
const INDEX_BITS: u32 = 56;
const INDEX_MASK: u128 = (1 << INDEX_BITS) - 1;
/// The length that a sort key holds if the path continues after the key's eight bytes.
const LEN_CONTINUES: usize = 9;

fn order_of_few(paths: &[&[u8]]) -> Vec<usize> {
    let mut order = Vec::<usize>::with_capacity(MAX_INSERTION_SORT);
    for (next, path) in paths.iter().enumerate() {
        let mut index = next;
        while index > 0 && compare(paths[order[index - 1]], path).is_gt() {
            index -= 1;
        }
        order.insert(index, next);
    }
    order
}

/// Returns the first eight bytes, padded with zeros, as a big-endian number. A greater path never has a smaller number.
fn first_word(path: &[u8]) -> u64 {
    if let Some(word) = path.first_chunk() {
        return u64::from_be_bytes(*word);
    }
    let mut word = [0; 8];
    word[..path.len()].copy_from_slice(path);
    u64::from_be_bytes(word)
}

/// Compares two byte strings. In WebAssembly it avoids the standard comparison, which takes one byte at a time.
#[inline]
#[doc(hidden)]
pub fn compare(a: &[u8], b: &[u8]) -> Ordering {
    if cfg!(target_family = "wasm") {
        let shared = common_prefix(a, b);
        a.get(shared).cmp(&b.get(shared))
    } else {
        a.cmp(b)
    }
}

#[inline]
pub(crate) fn is_equal(a: &[u8], b: &[u8]) -> bool {
    if cfg!(target_family = "wasm") {
        a.len() == b.len() && common_prefix(a, b) == a.len()
    } else {
        a == b
    }
}

/// Like `strip_prefix` on a slice, but avoids the standard byte-by-byte comparison in WebAssembly.
#[inline]
pub(crate) fn strip_prefix<'a>(bytes: &'a [u8], prefix: &[u8]) -> Option<&'a [u8]> {
    if cfg!(target_family = "wasm") {
        bytes
            .get(prefix.len()..)
            .filter(|_| common_prefix(bytes, prefix) == prefix.len())
    } else {
        bytes.strip_prefix(prefix)
    }
}

/// Returns the length of the common prefix. Compares eight bytes at a time where possible.
#[inline]
#[doc(hidden)]
pub fn common_prefix(a: &[u8], b: &[u8]) -> usize {
    if cfg!(target_family = "wasm") {
        return common_prefix_without_calls(a, b);
    }
    let len = a.len().min(b.len());
    let (a, b) = (&a[..len], &b[..len]);
    let (Some(last_a), Some(last_b)) = (a.last_chunk(), b.last_chunk()) else {
        return a.iter().zip(b).take_while(|(a, b)| a == b).count();
    };
    let equal_bytes = |a: &[u8; 8], b: &[u8; 8]| {
        (u64::from_le_bytes(*a) ^ u64::from_le_bytes(*b)).trailing_zeros() as usize / 8
    };
    for (index, (a, b)) in a.as_chunks().0.iter().zip(b.as_chunks().0).enumerate() {
        if a != b {
            return 8 * index + equal_bytes(a, b);
        }
    }
    // Compare the tail with the last eight bytes. Their overlap with earlier words is known to be equal.
    len - 8 + equal_bytes(last_a, last_b)
}

/// A version of [`common_prefix`] for size-optimized builds, where each iterator step and slice operation is a call.
#[inline(never)]
fn common_prefix_without_calls(mut a: &[u8], mut b: &[u8]) -> usize {
    let len = a.len();
    // Nested paths often share a hundred bytes or more, so start with 32 bytes at a time.
    while let (Some((head_a, rest_a)), Some((head_b, rest_b))) =
        (a.split_first_chunk::<32>(), b.split_first_chunk::<32>())
        && differ::<0>(head_a, head_b)
            | differ::<8>(head_a, head_b)
            | differ::<16>(head_a, head_b)
            | differ::<24>(head_a, head_b)
            == 0
    {
        (a, b) = (rest_a, rest_b);
    }
    while let (Some((head_a, rest_a)), Some((head_b, rest_b))) =
        (a.split_first_chunk(), b.split_first_chunk())
    {
        let difference = u64::from_le_bytes(*head_a) ^ u64::from_le_bytes(*head_b);
        if difference != 0 {
            return len - a.len() + difference.trailing_zeros() as usize / 8;
        }
        (a, b) = (rest_a, rest_b);
    }
    while let ([head_a, rest_a @ ..], [head_b, rest_b @ ..]) = (a, b)
        && head_a == head_b
    {
        (a, b) = (rest_a, rest_b);
    }
    len - a.len()
}

/// Returns the XOR of the eight bytes at offset `AT` in `a` and in `b`.
#[expect(clippy::inline_always, reason = "a build for size would call it")]
#[inline(always)]
fn differ<const AT: usize>(a: &[u8; 32], b: &[u8; 32]) -> u64 {
    match (
        a.split_at(AT).1.first_chunk(),
        b.split_at(AT).1.first_chunk(),
    ) {
        (Some(a), Some(b)) => u64::from_le_bytes(*a) ^ u64::from_le_bytes(*b),
        _ => 0,
    }
}

/// The comparator for one binary search. Every element between the current bounds shares a known prefix with the
/// target, and the comparator skips that prefix. It is correct only while the search range keeps shrinking.
pub(crate) struct Probe<'a> {
    target: &'a [u8],
    /// The length of the prefix that the target shares with the last visited element below it.
    below: Cell<usize>,
    /// The length of the prefix that the target shares with the last visited element above it.
    above: Cell<usize>,
}

impl<'a> Probe<'a> {
    pub(crate) fn new(target: &'a [u8]) -> Self {
        Self {
            target,
            below: Cell::new(0),
            above: Cell::new(0),
        }
    }

    #[inline]
    pub(crate) fn compare(&self, element: &[u8]) -> Ordering {
        // On native targets, the standard comparison handles so few bytes in one step.
        if cfg!(not(target_family = "wasm")) && self.target.len() <= 32 {
            return element.cmp(self.target);
        }
        self.compare_rest(element)
    }

    fn compare_rest(&self, element: &[u8]) -> Ordering {
        let known = self.below.get().min(self.above.get());
        let (Some(own), Some(target)) = (element.get(known..), self.target.get(known..)) else {
            return compare(element, self.target);
        };
        let more = common_prefix(own, target);
        let next_byte = |bytes: &[u8]| {
            if more < bytes.len() {
                i32::from(bytes[more])
            } else {
                -1
            }
        };
        let order = next_byte(own).cmp(&next_byte(target));
        debug_assert_eq!(order, element.cmp(self.target));
        match order {
            Ordering::Less => self.below.set(known + more),
            Ordering::Greater => self.above.set(known + more),
            Ordering::Equal => {}
        }
        order
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Path;
    use crate::Random;

    #[test]
    fn strings_that_differ_only_in_trailing_zeros_are_ordered_by_length() {
        let mut random = Random::new(1);
        for count in (0..20).chain([300]) {
            let mut string = |_| {
                let len = random.index(20);
                (0..len).map(|_| u8::from(random.chance(100))).collect()
            };
            let strings: Vec<Vec<u8>> = (0..count).map(&mut string).collect();
            let strings: Vec<&[u8]> = strings.iter().map(Vec::as_slice).collect();
            let mut expected: Vec<usize> = (0..count).collect();
            expected.sort_by_key(|&index| strings[index]);
            assert_eq!(order_of(&strings), expected);
        }
    }

    #[test]
    fn order_of_agrees_with_a_stable_sort() {
        let mut random = Random::new(1);
        for alphabet in [2, 3, 250] {
            for shared in ["", "abc", "a long prefix, longer than a word"] {
                let mut name = |_| {
                    let mut name = Vec::from(shared);
                    let len = random.index(12);
                    name.extend((0..len).map(|_| random.below(alphabet).to_le_bytes()[0]));
                    Path::of([name])
                };
                let names: Vec<Path> = (0..300).map(&mut name).collect();
                let paths: Vec<&[u8]> = names.iter().map(Path::as_bytes).collect();
                let mut expected: Vec<usize> = (0..paths.len()).collect();
                expected.sort_by_key(|&index| paths[index]);
                assert_eq!(order_of(&paths), expected);
            }
        }
    }
}
