//! Instructions, counted by valgrind's callgrind while the measured work runs.
//!
//! A count is the same every time, whatever else the machine does, and so the only figure that two
//! days can be compared by. It says nothing of caches.

use std::path::Path;
use std::process::Command;

use crate::error::Error;
use crate::process;

/// Everything that is measured runs under functions whose names begin so, and nothing else does.
const MEASURED: &str = "*quorate_bench_measure::sample::timed*";

pub(super) fn valgrind(program: &Path) -> Command {
    let mut valgrind = process::command("valgrind");
    valgrind.args(["--tool=callgrind", "--callgrind-out-file=/dev/null"]);
    valgrind
        .arg(format!("--toggle-collect={MEASURED}"))
        .arg(program);
    valgrind
}

/// The instructions that callgrind reports on standard error.
pub(super) fn collected(valgrind: &mut Command) -> Result<u64, Error> {
    let line = process::line(valgrind);
    process::show(valgrind);
    let output = valgrind.output().map_err(|source| Error::NotStarted {
        line: line.clone(),
        source,
    })?;
    let said = String::from_utf8_lossy(&output.stderr);
    match instructions(&said) {
        Some(instructions) if output.status.success() => Ok(instructions),
        _ => Err(Error::Other(format!("`{line}`: {}\n{said}", output.status))),
    }
}

/// The number behind `Collected :`. Zero means that the measured function was not found.
fn instructions(said: &str) -> Option<u64> {
    let number = said
        .lines()
        .find_map(|line| line.split_once("Collected : "))?
        .1;
    number.trim().parse().ok().filter(|&count| count > 0)
}

#[cfg(test)]
mod tests {
    use super::instructions;

    #[test]
    fn the_count_is_found_and_nothing_collected_is_no_count() {
        let said = "==1== Events    : Ir\n==1== Collected : 16172\n";
        assert_eq!(instructions(said), Some(16_172));
        assert_eq!(instructions("==1== Collected : 0\n"), None);
        assert_eq!(instructions("no callgrind"), None);
    }
}
