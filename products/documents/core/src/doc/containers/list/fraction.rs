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
    let mut gap = Gap::new(low, high);
    // A width of 3 has two numbers inside it, of which one is odd. Only faulty replicas make neighbours that never
    // reach that width. For them, the loop ends after the last digit.
    while (0..3).contains(&gap.width) && gap.digits <= low.len().max(gap.high.len()) {
        gap.add_digit();
    }
    // If the gap opens only well beyond the end of the shorter neighbour, insertions are repeating at one spot.
    let shorter = low.len().min(gap.high.len());
    let extra_digits = gap.digits.saturating_sub(shorter + 2).min(3);
    for _ in 0..extra_digits {
        gap.add_digit();
    }
    let above_low = if extra_digits == 0 {
        gap.width / 2
    } else if low.len() > gap.high.len() {
        1
    } else {
        gap.width - 2
    };
    let above_low = above_low.max(1);
    // The distance is at most `width - 2`, so one more still stays below `high`.
    let is_even = (digit(low, gap.digits - 1) + above_low) % 2 == 0;
    add(low, gap.digits, above_low + i64::from(is_even))
}

/// The distance between two fractions, if both are cut to the same number of digits.
struct Gap<'a> {
    low: &'a [u8],
    /// The digits after the point, of which the number 1 has none.
    high: &'a [u8],
    digits: usize,
    /// `high - low`, in units of the last digit.
    width: i64,
}

impl<'a> Gap<'a> {
    /// Starts before the first digit, where only a `high` of 1 differs from `low`.
    fn new(low: &'a [u8], high: Option<&'a [u8]>) -> Self {
        Self {
            low,
            high: high.unwrap_or_default(),
            digits: 0,
            width: i64::from(high.is_none()),
        }
    }

    fn add_digit(&mut self) {
        let difference = digit(self.high, self.digits) - digit(self.low, self.digits);
        self.width = self.width * BASE + difference;
        self.digits += 1;
    }
}

/// Cuts or pads a fraction to `digits` digits, and adds `units` of the last one, as in written addition.
fn add(fraction: &[u8], digits: usize, units: i64) -> Vec<u8> {
    let mut sum = alloc::vec![0; digits];
    let mut carry = units;
    for index in (0..digits).rev() {
        carry += digit(fraction, index);
        sum[index] = ZERO + (carry % BASE).to_le_bytes()[0];
        carry /= BASE;
    }
    sum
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
