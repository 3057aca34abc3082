//! How many tests ran and which of them failed, read from the output of test runners.
//!
//! An exit status alone cannot tell a green run from one in which nothing ran: a filter that
//! matches nothing, a file that is skipped in this environment and a suite that was never compiled
//! all exit with zero. So the numbers are read, and zero is a failure.

use std::ops::AddAssign;

/// Tests that passed and tests that did not.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Counts {
    /// Tests that ran and succeeded.
    pub(crate) passed: u64,
    /// Tests that ran and failed, were interrupted, or succeeded only when repeated.
    pub(crate) failed: u64,
    /// The names of failed tests, where the runner prints them.
    pub(crate) failures: Vec<String>,
    /// The tests, or groups of tests, that did not run, each with the reason.
    pub(crate) skips: Vec<String>,
    /// Rust tests that reported a skip, and that their runner will count as passed.
    pub(crate) returned_early: u64,
}

impl Counts {
    /// Counts without names.
    pub(crate) const fn new(passed: u64, failed: u64) -> Self {
        Self {
            passed,
            failed,
            failures: Vec::new(),
            skips: Vec::new(),
            returned_early: 0,
        }
    }

    /// The counts of a single test.
    pub(crate) fn one(has_passed: bool) -> Self {
        Self::new(has_passed.into(), (!has_passed).into())
    }

    /// The counts of tests that did not run.
    pub(crate) fn skipped(what: &str, reason: &str) -> Self {
        Self {
            skips: vec![format!("{what}: {reason}")],
            ..Self::default()
        }
    }

    /// Takes in one line of a runner's output; most lines say nothing about counts.
    pub(crate) fn read(&mut self, line: &str) {
        let line = anstream::adapter::strip_str(line).to_string();
        let line = line.trim();
        if let Some(counts) = libtest(line)
            .or_else(|| node(line))
            .or_else(|| playwright(line))
            .or_else(|| compatibility(line))
        {
            *self += counts;
            self.passed = self
                .passed
                .saturating_sub(std::mem::take(&mut self.returned_early));
        } else if let Some((_, skip)) = line.split_once("SKIPPED ") {
            // `quorate_testing::skip` writes this.
            self.returned_early += 1;
            self.skips.push(skip.to_owned());
        } else if let Some((name, reason)) = skipped_test(line) {
            *self += Self::skipped(name, reason);
        } else if let Some(name) = failed_test(line)
            && !self.failures.iter().any(|known| known == name)
        {
            self.failures.push(name.to_owned());
        }
    }
}

impl AddAssign for Counts {
    fn add_assign(&mut self, other: Self) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.failures.extend(other.failures);
        self.skips.extend(other.skips);
    }
}

/// The name of the test whose failure this line reports. A runner may report one failure several times.
fn failed_test(line: &str) -> Option<&str> {
    if let Some(test) = line.strip_prefix("test ") {
        // Cargo writes `FAILED`, and wasm-bindgen's runner `FAIL`.
        return Some(test.split_once(" ... FAIL")?.0);
    }
    // Node writes TAP up to version 22, and its own format after that.
    if let Some(test) = line.strip_prefix("not ok ") {
        return Some(test.split_once(" - ")?.1);
    }
    if let Some(test) = line.strip_prefix("✖ ") {
        return Some(test.rsplit_once(" (")?.0);
    }
    // Playwright lists the tests below its count of failures, as `[project] › file › title ───`.
    let (_, test) = line.strip_prefix('[')?.split_once("] › ")?;
    Some(test.trim_end_matches(['─', ' ']))
}

/// The name and the reason, if this line reports a skip by Cargo, Node or Playwright.
fn skipped_test(line: &str) -> Option<(&str, &str)> {
    if let Some(test) = line.strip_prefix("test ") {
        return test
            .split_once(" ... ")
            .filter(|(_, result)| result.starts_with("ignored"));
    }
    if let Some(test) = line.strip_prefix("ok ") {
        let (name, reason) = test.split_once(" - ")?.1.split_once(" # SKIP")?;
        return Some((name, reason.trim()));
    }
    Some((
        line.strip_prefix("- ")?.split_once("] › ")?.1,
        "see the test",
    ))
}

/// `test result: ok. 12 passed; 0 failed; …`, by cargo and by wasm-bindgen's runner alike.
fn libtest(line: &str) -> Option<Counts> {
    // The browser's output arrives in pieces, so the driver's chatter may stand before it.
    let (_, result) = line.split_once("test result: ")?;
    let (_, numbers) = result.split_once(". ")?;
    let mut counts = Counts::default();
    for part in numbers.split(';') {
        let Some((number, what)) = number_and_word(part) else {
            continue;
        };
        match what {
            "passed" => counts.passed = number,
            "failed" => counts.failed = number,
            _ => {}
        }
    }
    Some(counts)
}

/// `# pass 3` or `ℹ fail 1`, one count a line, by Node's runner.
fn node(line: &str) -> Option<Counts> {
    let rest = line
        .strip_prefix("# ")
        .or_else(|| line.strip_prefix("ℹ "))?;
    let (word, number) = rest.split_once(' ')?;
    let number = number.trim().parse().ok()?;
    match word {
        "pass" => Some(Counts::new(number, 0)),
        "fail" | "cancelled" => Some(Counts::new(0, number)),
        _ => None,
    }
}

/// `5 passed (12.3s)`, `1 failed`, `1 flaky`, `2 did not run`, one count a line, by Playwright.
fn playwright(line: &str) -> Option<Counts> {
    let (number, what) = number_and_word(line)?;
    let (what, time) = what.split_once(" (").unwrap_or((what, "0s)"));
    if !time.ends_with(')') {
        return None;
    }
    match what {
        "passed" => Some(Counts::new(number, 0)),
        "failed" | "flaky" | "interrupted" | "did not run" => Some(Counts::new(0, number)),
        _ => None,
    }
}

/// `stored: 160/161 open whole; programs: 13/13 run`, once, at the end. What is missing may be allowed
/// to be: whether anything failed is said by the exit status.
fn compatibility(line: &str) -> Option<Counts> {
    let (stored, programs) = line.strip_prefix("stored: ")?.split_once("; programs: ")?;
    let first = |shares: &str| shares.split_once('/')?.0.parse::<u64>().ok();
    Some(Counts::new(first(stored)? + first(programs)?, 0))
}

fn number_and_word(text: &str) -> Option<(u64, &str)> {
    let (number, what) = text.trim().split_once(' ')?;
    Some((number.parse().ok()?, what))
}

#[cfg(test)]
mod tests {
    use super::Counts;

    fn read(output: &str) -> (u64, u64) {
        let mut counts = Counts::default();
        output.lines().for_each(|line| counts.read(line));
        (counts.passed, counts.failed)
    }

    #[test]
    fn cargo_prints_a_line_per_test_program() {
        let output = "running 2 tests\n\
            test result: ok. 12 passed; 0 failed; 1 ignored; 0 measured; 0 filtered out\n\
            test result: FAILED. 3 passed; 2 failed; 0 ignored; finished in 0.10s\n";
        assert_eq!(read(output), (15, 2));
    }

    #[test]
    fn the_browsers_line_may_follow_something_else() {
        let line = "console.log: x test result: ok. 4 passed; 0 failed; 0 ignored; 0 filtered out";
        assert_eq!(read(line), (4, 0));
    }

    #[test]
    fn node_prints_a_count_per_line_in_two_dialects() {
        assert_eq!(read("# tests 5\n# pass 4\n# fail 1\n# skipped 0\n"), (4, 1));
        assert_eq!(read("ℹ tests 2\nℹ pass 2\nℹ fail 0\n"), (2, 0));
    }

    #[test]
    fn playwright_counts_flaky_tests_as_failures() {
        let output = "  1 failed\n    [chromium] › lab.spec.ts:3:1 › a test\n  1 flaky\n  \
            2 did not run\n  5 passed (12.3s)\n";
        assert_eq!(read(output), (5, 4));
        assert_eq!(
            read("  \x1b[32m7 passed\x1b[39m\x1b[2m (4.1s)\x1b[22m"),
            (7, 0)
        );
    }

    #[test]
    fn each_failed_test_is_named_once() {
        let output = "test log::appends ... ok\n\
            test log::compacts ... FAILED\n\
            test codec::varints ... FAIL\n\
            test result: FAILED. 1 passed; 2 failed; 0 ignored\n\
            ok 1 - opens\n    not ok 2 - syncs - twice\n\
            ✖ closes (cleanly) (1.5ms)\n✖ failing tests:\n✖ closes (cleanly) (1.5ms)\n\
            ✓  1 [development] › lab.spec.mjs:1:1 › starts (1.0s)\n\
            1 failed\n    \x1b[31m[development] › lab.spec.mjs:3:1 › pauses ─────\x1b[39m\n";
        let mut counts = Counts::default();
        output.lines().for_each(|line| counts.read(line));
        let names = [
            "log::compacts",
            "codec::varints",
            "syncs - twice",
            "closes (cleanly)",
            "lab.spec.mjs:3:1 › pauses",
        ];
        assert_eq!(counts.failures, names);
    }

    #[test]
    fn a_skip_is_named_and_does_not_count_as_passed() {
        let output = "SKIPPED a::b: no valgrind\ntest a::b ... ok\ntest c ... ignored, slow\n\
            test result: ok. 3 passed; 0 failed; 1 ignored\n\
            ok 2 - traces # SKIP no data\n# pass 1\n  -   7 [ci] › scores\n";
        let mut counts = Counts::default();
        output.lines().for_each(|line| counts.read(line));
        assert_eq!(counts.passed, 3);
        assert_eq!(
            counts.skips,
            [
                "a::b: no valgrind",
                "c: ignored, slow",
                "traces: no data",
                "scores: see the test"
            ]
        );
    }

    #[test]
    fn what_still_works_is_counted_as_passed() {
        let output =
            "stored a/b: it is 1, was 2\nstored: 160/161 open whole; programs: 12/13 run\n";
        assert_eq!(read(output), (172, 0));
        assert_eq!(read("stored: 0/161 open whole; programs: none run"), (0, 0));
    }

    #[test]
    fn prose_with_numbers_counts_nothing() {
        assert_eq!(
            read("3 passed the gate\n2 failed attempts so far\n# note 4\n"),
            (0, 0)
        );
    }
}
