//! The seeds and digests in `values.txt`, which a change to the simulator or the kernel can move.
//!
//! `cargo xtask record` runs the tests with `QUORATE_WRITE`. They then write what they find to that file.

#![allow(dead_code, reason = "each test program uses only a part")]

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Mutex;
use std::{env, fs};

fn parse(text: &str) -> BTreeMap<&str, u64> {
    let lines = text.lines().filter_map(|line| line.split_once(' '));
    lines
        .map(|(name, value)| (name, value.parse().unwrap()))
        .collect()
}

/// The recorded value, or zero if there is none.
pub(crate) fn recorded(name: &str) -> u64 {
    let values = parse(include_str!("values.txt"));
    values.get(name).copied().unwrap_or(0)
}

/// Writes a value if that was asked for, and returns whether it was.
fn write(name: &str, value: u64) -> bool {
    // Tests run in parallel, and each rewrites the whole file.
    static FILE: Mutex<&str> = Mutex::new(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/tests/recorded/values.txt"
    ));
    if env::var_os("QUORATE_WRITE").is_none() {
        return false;
    }
    let path = FILE.lock().unwrap();
    let text = fs::read_to_string(*path).unwrap();
    let mut values = parse(&text);
    values.insert(name, value);
    let lines = values.iter().map(|(name, value)| format!("{name} {value}"));
    fs::write(*path, lines.collect::<Vec<_>>().join("\n") + "\n").unwrap();
    true
}

/// Asserts that a value equals the recorded one.
pub(crate) fn assert_unchanged(name: &str, value: u64) {
    if !write(name, value) {
        let advice = "If you meant to change the run, record it with `cargo xtask record`.";
        assert_eq!(value, recorded(name), "{name} has changed. {advice}");
    }
}

/// Returns what `detect` finds with the recorded seed, or else with the first of the `others` that finds anything.
pub(crate) fn with_seed<T>(
    name: &str,
    others: Range<u64>,
    mut detect: impl FnMut(u64) -> Option<T>,
) -> Option<T> {
    let with_its_seed = |seed| Some((seed, detect(seed)?));
    let (seed, found) = quorate_testing::catch_bug(name, recorded(name), others, with_its_seed)?;
    write(name, seed);
    Some(found)
}
