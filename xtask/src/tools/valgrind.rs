//! valgrind, whose callgrind counts instructions. It comes from the distribution.

use super::{Tool, system};
use crate::process;

const NAME: &str = "valgrind";

/// Whether valgrind is there and counts: it refuses some processors and sandboxes, and what it is to
/// measure takes minutes to build.
pub(super) fn check() -> Result<(), String> {
    if process::find_on_path(NAME).is_none() {
        return Err(system::advice(Tool::Valgrind, NAME));
    }
    let mut valgrind = process::command(NAME);
    valgrind.args(["--tool=callgrind", "--callgrind-out-file=/dev/null", "true"]);
    let line = process::line(&valgrind);
    match valgrind.output() {
        Ok(output) if output.status.success() => Ok(()),
        Ok(output) => {
            let said = String::from_utf8_lossy(&output.stderr);
            let reason = said.trim_end().lines().last().unwrap_or_default();
            Err(format!(
                "valgrind is installed and does not run here ({reason}). Try it: {line}"
            ))
        }
        Err(error) => Err(format!("valgrind does not start ({error}). Try it: {line}")),
    }
}
