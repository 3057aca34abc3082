//! The bytes of a list position, which is also the name of an item in a path. `containers/list/position.rs` explains
//! the parts, and chooses new positions.

use alloc::vec::Vec;

use quorate_crdt::collections::integers::narrow;

/// Every release refuses a longer position.
pub(in crate::doc) const LONGEST: usize = 4096;

/// Ends the digits of a fraction.
pub(in crate::doc) const END: u8 = 1;

/// The byte of the digit zero. A fraction does not end with it.
pub(in crate::doc) const ZERO: u8 = 2;

/// Stands before the fraction of an index. An index without one is followed by a step that begins with less, or by
/// nothing: what lies below an item comes before the next index.
const FRACTION: u8 = 250;

/// Numbers up to here, of either sign, take one byte.
pub(in crate::doc) const SMALL: i64 = 100;

/// The byte of zero.
const MIDDLE: i64 = 128;

/// Numbers of a position stay below, so that counting on from them never overflows.
pub(in crate::doc) const HIGHEST: i64 = 1 << 60;

pub(in crate::doc) const TAG: usize = 5;

/// A step of a position.
#[derive(Clone, Copy, Debug)]
pub(in crate::doc) struct Step<'a> {
    pub(in crate::doc) rank: Rank<'a>,
    pub(in crate::doc) tag: &'a [u8],
    pub(in crate::doc) bunch: i64,
    pub(in crate::doc) index: Rank<'a>,
    /// Where it starts in the position, where its bunch and its index do, and where it ends.
    pub(in crate::doc) start: usize,
    pub(in crate::doc) bunch_start: usize,
    pub(in crate::doc) index_start: usize,
    pub(in crate::doc) end: usize,
}

/// A number with room between any two.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::doc) struct Rank<'a> {
    pub(in crate::doc) whole: i64,
    pub(in crate::doc) fraction: &'a [u8],
}

/// Whether the bytes are a position.
pub(in crate::doc) fn is_position(bytes: &[u8]) -> bool {
    let mut end = 0;
    for step in steps(bytes) {
        let numbers = [step.rank.whole, step.bunch, step.index.whole];
        let is_low = |&number: &i64| -HIGHEST < number && number < HIGHEST;
        let is_short = |rank: Rank<'_>| rank.fraction.last() != Some(&ZERO);
        if !numbers.iter().all(is_low) || !is_short(step.rank) || !is_short(step.index) {
            return false;
        }
        end = step.end;
    }
    0 < end && end == bytes.len() && end <= LONGEST
}

/// The steps of a position, up to the first that is none.
pub(in crate::doc) fn steps(position: &[u8]) -> impl Iterator<Item = Step<'_>> {
    let mut start = 0;
    core::iter::from_fn(move || {
        let mut at = start;
        let whole = read_number(position, &mut at)?;
        let fraction = read_fraction(position, &mut at)?;
        let rank = Rank { whole, fraction };
        let tag = position.get(at..at + TAG)?;
        at += TAG;
        let bunch_start = at;
        let bunch = read_number(position, &mut at)?;
        let index_start = at;
        let whole = read_number(position, &mut at)?;
        let fraction = if position.get(at) == Some(&FRACTION) {
            at += 1;
            // There is one form of a whole number.
            read_fraction(position, &mut at).filter(|fraction| !fraction.is_empty())?
        } else {
            &[]
        };
        let step = Step {
            rank,
            tag,
            bunch,
            index: Rank { whole, fraction },
            start,
            bunch_start,
            index_start,
            end: at,
        };
        start = at;
        Some(step)
    })
}

/// The digits up to the byte that ends them.
fn read_fraction<'a>(bytes: &'a [u8], at: &mut usize) -> Option<&'a [u8]> {
    let rest = bytes.get(*at..)?;
    let len = rest.iter().position(|&digit| digit < ZERO)?;
    *at += len + 1;
    (rest[len] == END).then_some(&rest[..len])
}

/// The same position with another index in its last step.
pub(in crate::doc) fn with_index(
    position: &[u8],
    last: Step<'_>,
    index: i64,
    fraction: &[u8],
) -> Vec<u8> {
    let mut next = position[..last.index_start].to_vec();
    put_number(&mut next, index);
    if !fraction.is_empty() {
        next.push(FRACTION);
        next.extend_from_slice(fraction);
        next.push(END);
    }
    next
}

/// A number whose bytes are in the order of numbers, and rarely zero.
pub(in crate::doc) fn put_number(out: &mut Vec<u8>, number: i64) {
    let byte = |number: i64| narrow::<_, u8>(number);
    if number.unsigned_abs() <= SMALL.unsigned_abs() {
        return out.push(byte(MIDDLE + number));
    }
    let beyond = number.unsigned_abs() - SMALL.unsigned_abs() - 1;
    let len = 8 - (beyond.leading_zeros() as usize / 8).min(7);
    let bytes = &beyond.to_be_bytes()[8 - len..];
    let length = narrow::<_, i64>(len);
    if number > 0 {
        out.push(byte(MIDDLE + SMALL + length));
        out.extend_from_slice(bytes);
    } else {
        out.push(byte(MIDDLE - SMALL - length));
        out.extend(bytes.iter().map(|byte| !byte));
    }
}

pub(in crate::doc) fn read_number(bytes: &[u8], at: &mut usize) -> Option<i64> {
    let first = i64::from(*bytes.get(*at)?) - MIDDLE;
    *at += 1;
    let len = usize::try_from(first.abs() - SMALL).unwrap_or(0);
    if len == 0 {
        return Some(first);
    }
    let digits = bytes.get(*at..*at + len).filter(|_| len <= 8)?;
    *at += len;
    let flip = if first < 0 { 0xff } else { 0 };
    let beyond = digits
        .iter()
        .fold(0, |number, digit| number << 8 | u64::from(digit ^ flip));
    // Only the shortest form is one: a position has one form as bytes.
    let is_short = len == 1 || digits[0] != flip;
    let number = i64::try_from(beyond).ok()?.checked_add(SMALL + 1)?;
    is_short.then_some(number * first.signum())
}
