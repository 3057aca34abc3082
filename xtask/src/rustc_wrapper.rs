//! Compiles test programs without optimization, although the libraries that they test are optimized.
//!
//! A Cargo profile applies to all targets of a package. Optimizing a test program usually takes longer than running it.

use std::env;
use std::ffi::{OsStr, OsString};
use std::process::{Command, ExitCode};

/// The variable that tells this program that Cargo has started it in place of the compiler.
const MARKER: &str = "QUORATE_WRAPS_RUSTC";

/// The test programs that contain a simulation of their own, and need the optimization.
const OPTIMIZED: [&str; 2] = ["crdt", "raft"];

/// Makes a Cargo command compile through this program, unless the user has a wrapper of their own.
pub(crate) fn install(cargo: &mut Command) {
    if let (None, Ok(program)) = (env::var_os("RUSTC_WRAPPER"), env::current_exe()) {
        cargo.env("RUSTC_WRAPPER", program).env(MARKER, "1");
    }
}

/// Runs the compiler if Cargo has asked for it, and returns `None` otherwise.
pub(crate) fn run_if_asked() -> Option<ExitCode> {
    env::var_os(MARKER)?;
    let arguments: Vec<OsString> = env::args_os().skip(1).collect();
    let (compiler, arguments) = arguments.split_first()?;
    let mut rustc = Command::new(compiler);
    rustc.args(arguments);
    if is_quick_test(arguments) {
        rustc.arg("-Copt-level=0");
    }
    let result = crate::process::exec(&mut rustc).inspect_err(|error| eprintln!("error: {error}"));
    Some(result.map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS))
}

fn is_quick_test(arguments: &[OsString]) -> bool {
    let name = arguments
        .iter()
        .skip_while(|it| *it != "--crate-name")
        .nth(1);
    let is_optimized = name.is_some_and(|name| OPTIMIZED.map(OsStr::new).contains(&&**name));
    arguments.iter().any(|it| it == "--test") && !is_optimized
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_test_programs_without_a_simulation_lose_their_optimization() {
        let is_quick = |line: &str| {
            let arguments: Vec<_> = line.split(' ').map(Into::into).collect();
            super::is_quick_test(&arguments)
        };
        assert!(is_quick("--crate-name quorate_crdt src/lib.rs --test"));
        assert!(!is_quick("--crate-name quorate_crdt src/lib.rs"));
        assert!(!is_quick("--crate-name crdt tests/crdt/main.rs --test"));
    }
}
