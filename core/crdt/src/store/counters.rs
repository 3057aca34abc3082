//! Searching a sorted list of one replica's event counters.
//!
//! A binary search over a million counters costs twenty cache misses, so this search narrows the range first. The
//! counters are distinct integers, so at most `last - bound` of them exceed `bound`, where `last` is the last counter.
//! The first counter gives a similar limit from the other end.
//!
//! If the list has no gaps, the two limits meet and no search is needed. If `bound` is close to `last`, as in a search
//! for recent events, only a few counters remain to be searched.

/// Returns the index of the first counter that is greater than `bound`, or `len` if there is none. `counter(index)`
/// must ascend strictly for the indexes `0..len`.
pub(super) fn first_above(len: usize, counter: impl Fn(usize) -> u64, bound: u64) -> usize {
    let Some(end) = len.checked_sub(1) else {
        return 0;
    };
    let (first, last) = (counter(0), counter(end));
    if bound < first {
        return 0;
    }
    if bound >= last {
        return len;
    }
    // At most `above` counters are greater than the bound, and at most `below` are less than or equal to it.
    let above = usize::try_from(last - bound).map_or(len, |above| above.min(len));
    let below = usize::try_from(bound - first).map_or(end, |below| below.min(end)) + 1;
    let (mut from, mut upto) = (len - above, below);
    while from < upto {
        let middle = from.midpoint(upto);
        let is_below = counter(middle) <= bound;
        from = if is_below { middle + 1 } else { from };
        upto = if is_below { upto } else { middle };
    }
    from
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn agrees_with_a_linear_search() {
        let lists: [&[u64]; 6] = [
            &[],
            &[5],
            &[1, 2, 3, 4, 5, 6],
            &[1, 2, 3, 40, 41, 42],
            &[3, 7, 8, 20, 21, 30, 31],
            &[1, u64::MAX - 1, u64::MAX],
        ];
        for list in lists {
            for bound in (0..50).chain([u64::MAX - 2, u64::MAX - 1, u64::MAX]) {
                let walked = list.iter().take_while(|&&counter| counter <= bound);
                let found = first_above(list.len(), |index| list[index], bound);
                assert_eq!(found, walked.count(), "{bound} in {list:?}");
            }
        }
    }
}
