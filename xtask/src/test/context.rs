//! What a suite is given, and what it gives back.

use std::env;
use std::process::Command;

use super::part::Part;
use super::plan::Selection;
use crate::cargo::Profile;
use crate::counts::Counts;
use crate::error::Error;
use crate::process;
use crate::tools::Toolbox;
use crate::workspace::Workspace;

/// The percentage of their seeds and cases that tests use.
const EFFORT: &str = "QUORATE_EFFORT";

/// A suite's counts, or the counts up to the point where it broke and the reason.
pub(super) type Ran = Result<Counts, (Counts, Error)>;

/// What a suite runs with.
#[derive(Debug)]
pub(super) struct Context<'a> {
    pub(super) workspace: &'a Workspace,
    pub(super) tools: &'a Toolbox,
    /// How the page and the npm package are built.
    pub(super) profile: Profile,
    pub(super) selection: Selection,
    /// The parts whose tests run, of the suites that several parts share.
    pub(super) parts: &'a [Part],
    /// Whether tests use all their seeds and cases.
    pub(super) is_full: bool,
    /// Whether other suites run at the same time.
    pub(super) has_several_lanes: bool,
}

impl Context<'_> {
    /// A command in the root of the workspace, with the tools and the tier's number of seeds.
    pub(super) fn command(&self, program: &str) -> Command {
        let mut command = self.tools.command(program);
        command.current_dir(self.workspace.root());
        if self.is_full {
            use_all_seeds(&mut command);
        }
        command
    }

    /// A command that mostly compiles or computes. Beside other suites it runs at a low priority, so that it does not
    /// delay browsers and servers, which have timeouts.
    pub(super) fn in_background(&self, program: &str) -> Command {
        let mut command = self.command(program);
        if self.has_several_lanes && process::find_on_path("nice").is_some() {
            command = self.command("nice");
            command.args(["-n", "10", program]);
        }
        command
    }
}

/// Makes tests use all their seeds and cases.
pub(super) fn use_all_seeds(command: &mut Command) {
    // A setting that was left in the shell may add seeds, but must not thin out the full tier.
    let percent = env::var(EFFORT).ok().and_then(|it| it.parse().ok());
    command.env(EFFORT, percent.unwrap_or(0_u64).max(100).to_string());
}

/// An error before any test ran.
pub(super) fn before_counting(error: Error) -> (Counts, Error) {
    (Counts::default(), error)
}

/// Runs a test runner and reads its counts.
pub(super) fn counted(runner: &mut Command) -> Ran {
    let mut counts = Counts::default();
    let status = process::observe(runner, |line| counts.read(line));
    match status {
        Ok(status) if status.success() => Ok(counts),
        // The counts say it all; a second error would count the same failure twice.
        Ok(_) if counts.failed > 0 => Ok(counts),
        Ok(status) => Err((
            counts,
            Error::Failed {
                line: process::line(runner),
                status,
            },
        )),
        Err(error) => Err((counts, error)),
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::counted;
    use crate::process::command;

    #[test]
    fn a_runner_that_dies_without_a_failed_test_is_an_error() {
        let script = "echo 'test result: ok. 3 passed; 0 failed; 0 ignored'; exit 7";
        let (counts, error) = counted(command("sh").args(["-c", script])).expect_err("it exits 7");
        assert_eq!(counts.passed, 3);
        assert!(error.to_string().contains("exit status: 7"), "{error}");
    }

    #[test]
    fn a_runner_with_failed_tests_is_counted_once() {
        let script = "echo 'test result: FAILED. 3 passed; 1 failed; 0 ignored'; exit 101";
        let counts = counted(command("sh").args(["-c", script])).expect("it has counts");
        assert_eq!((counts.passed, counts.failed), (3, 1));
    }
}
