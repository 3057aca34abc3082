//! Counts the instructions of each merge at the sizes n and 4n, by running this program again under valgrind.

use std::process::Command;
use std::{env, fs};

use quorate::crdt::sync::SyncedDoc;

use super::{SHAPES, UPDATE, receive};

/// Linear growth is a factor of 4, n log n about 5, and quadratic growth approaches 16.
const MOST_PERCENT: u64 = 550;
pub(super) const IS_COUNTED: &str = "QUORATE_COUNTED";

#[inline(never)]
fn counted_merge(server: &mut SyncedDoc, message: &[u8]) {
    assert_eq!(receive(server, message), Ok(()));
}

fn merge_all() {
    for (_, build, size) in SHAPES {
        for factor in [1, 4] {
            let case = build(size / 400 * factor);
            counted_merge(
                &mut SyncedDoc::with_doc(case.server, 1),
                &[&[UPDATE], &case.update[..]].concat(),
            );
        }
    }
}

#[test]
fn four_times_the_update_takes_about_four_times_the_instructions() {
    if env::var_os(IS_COUNTED).is_some() {
        return merge_all();
    }
    let function = concat!(module_path!(), "::counted_merge");
    let Some(counts) = count("four_times_the_update", function, 2 * SHAPES.len()) else {
        return;
    };
    let mut steep = Vec::new();
    for (index, (name, ..)) in SHAPES.iter().enumerate() {
        let [small, large] = [0, 1].map(|run| counts[2 * index + run]);
        println!(
            "{name}: {small} and {large} instructions, {}%",
            100 * large / small
        );
        if 100 * large > MOST_PERCENT * small {
            steep.push(name);
        }
    }
    assert!(
        steep.is_empty(),
        "these grow faster than n log n: {steep:?}"
    );
}

/// Runs a test again under valgrind, and returns the instructions of each call of a function. Without the full tier or
/// valgrind, it reports the test as skipped.
pub(super) fn count(test: &str, function: &str, calls: usize) -> Option<Vec<u64>> {
    if !quorate_testing::is_full() {
        quorate_testing::skip("only `cargo xtask test --full` counts instructions");
        return None;
    }
    if Command::new("valgrind").arg("--version").output().is_err() {
        quorate_testing::skip("it needs valgrind on PATH");
        return None;
    }
    let folder = env!("CARGO_TARGET_TMPDIR");
    let dump = format!("{folder}/{test}-{}", std::process::id());
    let output = Command::new("valgrind")
        .args(["--tool=callgrind", &format!("--callgrind-out-file={dump}")])
        .args(["toggle-collect", "dump-after"].map(|option| format!("--{option}={function}")))
        .arg(env::current_exe().unwrap())
        .arg(test)
        .env(IS_COUNTED, "1")
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    fs::remove_file(&dump).unwrap();
    let dumps = (1..=calls).map(|call| instructions(&format!("{dump}.{call}")));
    Some(dumps.collect())
}

/// Reads and deletes a dump.
fn instructions(file: &str) -> u64 {
    let dump = fs::read_to_string(file).unwrap();
    fs::remove_file(file).unwrap();
    let total = dump.lines().find_map(|line| line.strip_prefix("totals: "));
    total.expect("a total").parse().unwrap()
}
