//! The table at the end of a run, and the line that closes it.

use std::time::{Duration, Instant};

use crate::counts::Counts;
use crate::error::Error;
use crate::process;

/// The most failed tests of one suite that the summary names.
const MAX_NAMED: usize = 10;

/// What became of every step, in the order they ran.
#[derive(Debug, Default)]
pub(crate) struct Report {
    rows: Vec<Row>,
}

#[derive(Debug)]
struct Row {
    name: &'static str,
    outcome: Outcome,
    took: Duration,
    cpu_time: Duration,
}

/// How a step ended.
#[derive(Debug)]
enum Outcome {
    /// A check or a build that succeeded; it has no tests to count.
    Done,
    /// A suite that ran or skipped at least one test, none of which failed.
    Passed(Counts),
    /// Anything else, with the reason. Counts at least one failure.
    Failed(Counts, String),
}

impl Report {
    /// Runs a check or a build.
    pub(crate) fn check(&mut self, name: &'static str, run: impl FnOnce() -> Result<(), Error>) {
        self.step(name, || match run() {
            Ok(()) => Outcome::Done,
            Err(error) => Outcome::Failed(Counts::default(), error.to_string()),
        });
    }

    /// Runs a suite; `Err` carries the counts that were read before it failed.
    pub(crate) fn suite(
        &mut self,
        name: &'static str,
        run: impl FnOnce() -> Result<Counts, (Counts, Error)>,
    ) {
        self.step(name, || match run() {
            Ok(counts) => judge(counts),
            Err((counts, error)) => Outcome::Failed(counts, error.to_string()),
        });
    }

    /// Adds the steps of a report that was written at the same time.
    pub(crate) fn append(&mut self, other: Self) {
        self.rows.extend(other.rows);
    }

    /// Whether a step of this name has run and failed.
    pub(crate) fn has_failed(&self, name: &str) -> bool {
        self.rows
            .iter()
            .any(|row| row.name == name && matches!(row.outcome, Outcome::Failed(..)))
    }

    /// Prints the table of a run that has checks only.
    pub(crate) fn finish_checks(&self) -> Result<(), Error> {
        println!("\n{}", self.table());
        if self.total().failed == 0 {
            return Ok(());
        }
        println!("FAILED: {}", self.failures().join(", "));
        Err(Error::Reported)
    }

    /// Prints the table, the skipped and failed tests and, alone on the last line, `N passed, N failed, N skipped`.
    pub(crate) fn finish(&self) -> Result<(), Error> {
        println!("\n{}", self.table());
        for row in &self.rows {
            for skip in counted(&row.outcome).skips {
                println!("skipped in {}: {skip}", row.name);
            }
        }
        let total = self.total();
        let is_clean = total.failed == 0 && (total.passed > 0 || self.has_only_checks());
        if !is_clean {
            println!("FAILED: {}", self.failures().join(", "));
            println!("{}", self.failed_tests());
        }
        println!(
            "{} passed, {} failed, {} skipped",
            total.passed,
            total.failed,
            total.skips.len()
        );
        if is_clean {
            Ok(())
        } else {
            Err(Error::Reported)
        }
    }

    /// Whether only checks and builds ran, which have no tests to count.
    fn has_only_checks(&self) -> bool {
        let is_check = |row: &Row| matches!(row.outcome, Outcome::Done);
        !self.rows.is_empty() && self.rows.iter().all(is_check)
    }

    fn failures(&self) -> Vec<&str> {
        let failed = self
            .rows
            .iter()
            .filter(|row| matches!(row.outcome, Outcome::Failed(..)));
        let names: Vec<&str> = failed.map(|row| row.name).collect();
        if names.is_empty() {
            vec!["no test ran"]
        } else {
            names
        }
    }

    /// One line for each failed test. `.ci/run` finds these lines by their first words.
    fn failed_tests(&self) -> String {
        let mut lines = Vec::new();
        for row in &self.rows {
            let mut tests = counted(&row.outcome).failures;
            if tests.len() > MAX_NAMED {
                let more = tests.drain(MAX_NAMED..).count();
                tests.push(format!("and {more} more"));
            }
            lines.extend(
                tests
                    .iter()
                    .map(|test| format!("failed in {}: {test}\n", row.name)),
            );
        }
        lines.concat()
    }

    fn step(&mut self, name: &'static str, run: impl FnOnce() -> Outcome) {
        println!("\n== {name}");
        let start = Instant::now();
        let cpu_before = process::cpu_time();
        let outcome = run();
        let took = start.elapsed();
        match &outcome {
            Outcome::Failed(_, reason) => println!("== {name}: FAILED: {reason}"),
            Outcome::Passed(counts) => println!("== {name}: {} tests passed", counts.passed),
            Outcome::Done => println!("== {name}: done"),
        }
        self.rows.push(Row {
            name,
            outcome,
            took,
            cpu_time: process::cpu_time().saturating_sub(cpu_before),
        });
    }

    fn total(&self) -> Counts {
        let mut total = Counts::default();
        for row in &self.rows {
            total += counted(&row.outcome);
        }
        total
    }

    fn table(&self) -> String {
        let head = format!(
            "{:<16}{:>8}{:>8}{:>10}{:>14}\n",
            "suite", "passed", "failed", "seconds", "CPU seconds"
        );
        let cpu_time: Duration = self.rows.iter().map(|row| row.cpu_time).sum();
        let total = format!("{:<42}{:>14.1}\n", "total", cpu_time.as_secs_f64());
        std::iter::once(head)
            .chain(self.rows.iter().map(Row::line))
            .chain([total])
            .collect()
    }
}

impl Row {
    fn line(&self) -> String {
        let Self {
            name,
            outcome,
            took,
            cpu_time,
        } = self;
        let Counts { passed, failed, .. } = counted(outcome);
        let times = format!(
            "{:>10.1}{:>14.1}",
            took.as_secs_f64(),
            cpu_time.as_secs_f64()
        );
        match outcome {
            Outcome::Done => format!("{name:<16}{:>16}{times}\n", "done"),
            Outcome::Passed(_) if passed == 0 => format!("{name:<16}{:>16}\n", "skipped"),
            Outcome::Passed(_) => format!("{name:<16}{passed:>8}{failed:>8}{times}\n"),
            Outcome::Failed(_, reason) => {
                let first = reason.lines().next().unwrap_or_default();
                format!("{name:<16}{passed:>8}{failed:>8}{times}  {first}\n")
            }
        }
    }
}

/// A suite in which nothing ran has proved nothing.
fn judge(counts: Counts) -> Outcome {
    if counts.failed > 0 {
        let reason = format!("{} tests failed", counts.failed);
        Outcome::Failed(counts, reason)
    } else if counts.passed == 0 && counts.skips.is_empty() {
        Outcome::Failed(counts, "no test ran".to_owned())
    } else {
        Outcome::Passed(counts)
    }
}

/// The counts of a step; one that failed without counting anything is one failure.
fn counted(outcome: &Outcome) -> Counts {
    match outcome {
        Outcome::Done => Counts::default(),
        Outcome::Passed(counts) => counts.clone(),
        Outcome::Failed(counts, _) => Counts {
            failed: counts.failed.max(1),
            ..counts.clone()
        },
    }
}

#[cfg(test)]
mod tests {
    use super::Report;
    use crate::counts::Counts;
    use crate::error::Error;

    fn counts(passed: u64, failed: u64) -> Counts {
        Counts::new(passed, failed)
    }

    #[test]
    fn sums_what_ran_and_counts_what_was_skipped() {
        let mut report = Report::default();
        report.check("format", || Ok(()));
        report.suite("native", || Ok(counts(5, 0)));
        report.suite("traces", || Ok(Counts::skipped("all tests", "no data")));
        assert_eq!((report.total().passed, report.total().skips.len()), (5, 1));
        assert!(report.finish().is_ok());
        assert!(report.table().contains("skipped"), "{}", report.table());
    }

    #[test]
    fn a_suite_without_tests_is_a_failure() {
        let mut report = Report::default();
        report.suite("empty", || Ok(counts(0, 0)));
        assert_eq!(report.total(), counts(0, 1));
        assert!(report.has_failed("empty"));
        assert!(report.finish().is_err());
    }

    #[test]
    fn a_runner_that_breaks_after_counting_is_one_failure_more() {
        let mut report = Report::default();
        report.suite("broken", || {
            Err((counts(7, 0), Error::Other("exit 101".to_owned())))
        });
        assert_eq!(report.total(), counts(7, 1));
    }

    #[test]
    fn the_summary_names_the_first_failed_tests_of_each_suite() {
        let mut report = Report::default();
        for (suite, failed) in [("e2e", 1), ("doc", 0), ("native", 12)] {
            let mut counts = counts(5, failed);
            counts.failures = (0..failed).map(|test| format!("test {test}")).collect();
            report.suite(suite, || Ok(counts));
        }
        let summary = report.failed_tests();
        assert!(summary.starts_with("failed in e2e: test 0\nfailed in native: test 0\n"));
        assert!(summary.ends_with("test 9\nfailed in native: and 2 more\n"));
    }

    #[test]
    fn checks_pass_without_tests_but_do_not_make_up_for_skipped_ones() {
        let mut report = Report::default();
        assert!(report.finish().is_err());
        report.check("format", || Ok(()));
        assert!(report.finish().is_ok());
        report.suite("e2e", || Ok(Counts::skipped("all tests", "no browser")));
        assert!(report.finish().is_err());
    }

    #[test]
    fn nothing_at_all_is_not_a_success() {
        let mut report = Report::default();
        report.suite("everything", || Ok(Counts::skipped("all tests", "no data")));
        assert!(report.finish().is_err());
    }
}
