//! Sorting, narrowing and formatting of integers, with less WebAssembly code than the standard library needs.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

/// Sorts numbers. The standard sort is a little faster, but adds 3.5 kB to a WebAssembly module.
pub fn sort(numbers: &mut [u128]) {
    if cfg!(target_family = "wasm") {
        merge_sort(numbers, &mut Vec::new());
    } else {
        numbers.sort_unstable();
    }
}

/// Converts a number that is known to fit. `expect` would link the code that prints the conversion's error.
pub fn narrow<Wide, Narrow: TryFrom<Wide>>(number: Wide) -> Narrow {
    Narrow::try_from(number).unwrap_or_else(|_| does_not_fit())
}

/// Writes a number in decimal, using only the formatting code for 64 bits.
pub fn decimal(number: i128) -> String {
    const BILLION: u64 = 1_000_000_000;
    let (mut rest, mut tail) = (number.unsigned_abs(), String::new());
    while rest > u64::MAX.into() {
        // Long division, 32 bits at a time.
        let (mut quotient, mut remainder) = (0, 0);
        for shift in [96, 64, 32, 0] {
            let part = remainder << 32 | (rest >> shift & 0xffff_ffff) as u64;
            (quotient, remainder) = (quotient << 32 | u128::from(part / BILLION), part % BILLION);
        }
        (rest, tail) = (quotient, format!("{remainder:09}{tail}"));
    }
    let sign = if number < 0 { "-" } else { "" };
    format!("{sign}{}{tail}", narrow::<_, u64>(rest))
}

#[cold]
fn does_not_fit() -> ! {
    panic!("a number does not fit its type")
}

fn merge_sort(numbers: &mut [u128], left: &mut Vec<u128>) {
    if numbers.len() <= 12 {
        for next in 1..numbers.len() {
            let (number, mut index) = (numbers[next], next);
            while index > 0 && numbers[index - 1] > number {
                numbers[index] = numbers[index - 1];
                index -= 1;
            }
            numbers[index] = number;
        }
        return;
    }
    let mut right = numbers.len() / 2;
    merge_sort(&mut numbers[..right], left);
    merge_sort(&mut numbers[right..], left);
    if numbers[right - 1] <= numbers[right] {
        return;
    }
    left.clear();
    left.extend_from_slice(&numbers[..right]);
    let mut index = 0;
    for &number in &*left {
        while right < numbers.len() && numbers[right] < number {
            numbers[index] = numbers[right];
            (index, right) = (index + 1, right + 1);
        }
        numbers[index] = number;
        index += 1;
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString;

    use super::*;
    use crate::Random;

    #[test]
    fn the_merge_sort_agrees_with_the_standard_sort() {
        let mut random = Random::new(1);
        for len in 0..200 {
            let range = 1 + random.below(300);
            let number = |_| u128::from(random.below(range)) << 60;
            let mut numbers: Vec<u128> = (0..len).map(number).collect();
            let mut expected = numbers.clone();
            expected.sort_unstable();
            merge_sort(&mut numbers, &mut Vec::new());
            assert_eq!(numbers, expected);
        }
    }

    #[test]
    fn numbers_of_every_length_are_written_like_the_standard_ones() {
        let powers = (0..127)
            .map(|bit| 1 << bit)
            .chain((0..39).map(|n| 10_i128.pow(n)));
        let near = powers.flat_map(|power| [power - 1, power, -power, power + 7]);
        for number in near.chain([i128::MIN, i128::MAX]) {
            assert_eq!(decimal(number), number.to_string());
        }
    }
}
