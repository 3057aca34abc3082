//! Records the seeds and digests of the cluster simulator's tests again, after a change has moved them.
//!
//! The tests that use them also write them, when `QUORATE_WRITE` is set.

use crate::cargo;
use crate::error::Error;
use crate::process;
use crate::workspace::Workspace;

/// Each package, and the arguments that select its recording tests.
const TESTS: [(&str, &[&str]); 4] = [
    (
        "quorate-sim",
        &["--test=mutation", "every_mutant_is_killed"],
    ),
    ("quorate-sim", &["--test=fuzz", "mutants::"]),
    ("quorate-sim", &["--test=runs", "digest::"]),
    (
        "quorate-engine",
        &[
            "--features=quorate-engine/mutants",
            "--lib",
            "bugs::cards::",
        ],
    ),
];

/// Runs those tests. One fails if no seed in its range catches a bug.
pub(crate) fn run(workspace: &Workspace) -> Result<(), Error> {
    for (package, arguments) in TESTS {
        let mut cargo = cargo::command(workspace);
        cargo.arg("test").env("QUORATE_WRITE", "1");
        cargo::native_tests(workspace, &mut cargo, &[package]);
        process::run(cargo.args(arguments))?;
    }
    Ok(())
}
