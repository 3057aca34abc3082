//! Scales and runs the seeds of the project's own tests.
//!
//! A test states its count for the full tier. `QUORATE_EFFORT` is the percentage of it to run.

mod operations;
mod sweep;

use std::fmt::Debug;
use std::io::{self, Write as _};

/// With `#[macro_use] extern crate`, this makes a crate's `#[test]` functions run as WebAssembly.
#[cfg(target_family = "wasm")]
pub use wasm_bindgen_test::wasm_bindgen_test as test;

pub use operations::{Receiver, assert_all_drawn, note, note_variant, operations_of};
pub use sweep::{seeds, sweep};

const DEFAULT_PERCENT: u64 = 5;

/// Returns the share of `full` seeds or cases to run, which is at least one.
pub fn scaled<T: TryFrom<u64> + TryInto<u64>>(full: T) -> T {
    let full = full.try_into().ok().expect("a count is not negative");
    T::try_from(share(full, percent()))
        .ok()
        .expect("QUORATE_EFFORT is too large for this test")
}

/// Returns whether all seeds run. Only then can a test expect them to reach rare situations.
pub fn is_full() -> bool {
    percent() >= 100
}

/// Returns an evenly spaced share of `cases`, which includes the first.
pub fn sampled<T>(cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    let percent = percent();
    (0..)
        .zip(cases)
        .filter(move |(index, _)| share(index + 1, percent) > share(*index, percent))
        .map(|(_, case)| case)
}

/// Returns what `detect` finds with the `recorded` seed of an injected bug. Every tier must catch every bug.
///
/// A change to a simulation moves its seeds. This then searches `others`, and prints the seed to record.
pub fn catch_bug<T>(
    bug: impl Debug,
    recorded: u64,
    others: impl IntoIterator<Item = u64>,
    mut detect: impl FnMut(u64) -> Option<T>,
) -> Option<T> {
    detect(recorded).or_else(|| {
        let (seed, found) = others
            .into_iter()
            .find_map(|seed| Some((seed, detect(seed)?)))?;
        // The test harness would hide the output of `eprintln!`, because the test passes.
        let _ = writeln!(
            io::stderr(),
            "Seed {recorded} no longer catches {bug:?}. Record seed {seed}."
        );
        Some(found)
    })
}

/// Reports that the calling test returns without checking anything. `cargo xtask test` then counts it as skipped.
pub fn skip(reason: &str) {
    let thread = std::thread::current();
    // The test harness would hide the output of `println!`.
    let _ = writeln!(
        io::stdout(),
        "SKIPPED {}: {reason}",
        thread.name().unwrap_or("a test")
    );
}

fn share(full: u64, percent: u64) -> u64 {
    (full * percent).div_ceil(100)
}

fn percent() -> u64 {
    // WebAssembly has no environment at run time.
    #[cfg(target_family = "wasm")]
    let setting = option_env!("QUORATE_EFFORT");
    #[cfg(not(target_family = "wasm"))]
    let setting = std::env::var("QUORATE_EFFORT").ok();
    setting.map_or(DEFAULT_PERCENT, |text| match text.parse() {
        Ok(percent @ 1..) => percent,
        _ => panic!("QUORATE_EFFORT is `{text}`. Set it to a positive percentage, such as 100."),
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_sample_has_the_scaled_size() {
        assert_eq!(super::sampled(0..41).count(), super::scaled(41).min(41));
    }

    #[test]
    fn seeds_are_searched_only_if_the_recorded_one_misses() {
        let detect = |seed: u64| (seed % 4 == 3).then_some(seed);
        let catch = |recorded, end| {
            super::catch_bug("the example of this message", recorded, 0..end, detect)
        };
        assert_eq!(
            [catch(7, 9), catch(6, 9), catch(6, 3)],
            [Some(7), Some(3), None]
        );
    }

    #[test]
    fn the_full_tier_keeps_its_count_and_no_tier_runs_nothing() {
        assert_eq!(
            [5, 100, 200].map(|percent| super::share(3, percent)),
            [1, 3, 6]
        );
    }
}
