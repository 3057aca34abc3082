//! Fractions in base 254, for the room between two positions of a list.
//!
//! Halving a gap costs a bit each time, which is ideal for scattered insertions but makes repeated insertions at one
//! spot grow without end. There, one neighbour is much longer than the other. The new fraction then goes directly
//! beside the longer one, with extra digits to count in. This needs no state, so it also works across sessions.

use alloc::vec::Vec;

use crate::doc::paths::position::ZERO;

const BASE: i64 = 256 - ZERO as i64;

/// Returns a fraction between two, which stays between them whatever digits are appended. A `high` of `None` stands
/// for 1.
///
/// Its last digit is odd. So it does not end with zero, which a position forbids, and the even digits that [`tagged`]
/// appends can be told from it.
pub(in crate::doc) fn between(low: &[u8], high: Option<&[u8]>) -> Vec<u8> {
    // `gap` is `high - low` if both are cut to `len` digits, in units of the last of those digits.
    let mut gap = i64::from(high.is_none());
    let mut len = 0;
    let high = high.unwrap_or_default();
    let refine = |gap: i64, len: usize| gap * BASE + digit(high, len) - digit(low, len);
    // A gap of 3 has two numbers inside it, of which one is odd. Only faulty replicas make neighbours that never reach
    // that gap. For them, the loop ends after the last digit.
    while (0..3).contains(&gap) && len <= low.len().max(high.len()) {
        gap = refine(gap, len);
        len += 1;
    }
    // If the gap opens only well beyond the end of the shorter neighbour, insertions are repeating at one spot.
    let extra_digits = len.saturating_sub(low.len().min(high.len()) + 2).min(3);
    for _ in 0..extra_digits {
        gap = refine(gap, len);
        len += 1;
    }
    // The result is `low + carry`: in the middle of the gap, or else beside the longer neighbour.
    let mut carry = match extra_digits {
        0 => gap / 2,
        _ if low.len() > high.len() => 1,
        _ => gap - 2,
    }
    .max(1);
    // Add 1 if the last digit would be even. `carry` is at most `gap - 2`, so the result stays below `high`.
    carry += (digit(low, len - 1) + carry + 1) % 2;
    let mut fraction = alloc::vec![0; len];
    while len > 0 {
        len -= 1;
        carry += digit(low, len);
        fraction[len] = ZERO + (carry % BASE).to_le_bytes()[0];
        carry /= BASE;
    }
    fraction
}

/// Appends a number in even digits, so that results of [`between`] with different tags never coincide.
pub(in crate::doc) fn tagged(mut fraction: Vec<u8>, mut tag: usize) -> Vec<u8> {
    while tag > 0 {
        fraction.push(ZERO + 2 * (tag % 127).to_le_bytes()[0]);
        tag /= 127;
    }
    fraction
}

/// Returns the value of a digit. A fraction continues with zeros after its end.
fn digit(fraction: &[u8], index: usize) -> i64 {
    fraction.get(index).map_or(0, |byte| (byte - ZERO).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fraction_halves_an_even_gap_and_goes_beside_a_much_longer_neighbour() {
        assert_eq!(between(&[], None), [129]);
        assert_eq!(between(&[10], Some(&[13])), [11]);
        assert_eq!(between(&[10], Some(&[12])), [11, 3]);
        assert_eq!(between(&[10], Some(&[11])), [10, 129]);
        assert_eq!(between(&[10], Some(&[10, 2, 2, 9])), [10, 2, 2, 8, 255]);
        assert_eq!(
            between(&[10, 255, 255, 249], Some(&[11])),
            [10, 255, 255, 249, 3]
        );
        let long = [255, 255, 255, 255, 255, 255, 9];
        assert_eq!(between(&long, None), [&long[..], &[2, 2, 3]].concat());
        // Only faulty replicas make neighbours without a gap.
        assert_eq!(between(&[10], Some(&[10])), [10, 3]);
        assert_eq!(between(&[10, 11, 12], Some(&[10, 11, 12])), [10, 11, 12, 3]);
    }

    #[test]
    fn a_tag_is_appended_in_even_digits() {
        for (tag, expected) in [
            (0, &[3][..]),
            (1, &[3, 4]),
            (126, &[3, 254]),
            (127, &[3, 2, 4]),
            (300, &[3, 94, 6]),
        ] {
            assert_eq!(tagged(Vec::from([3]), tag), expected);
        }
    }
}
