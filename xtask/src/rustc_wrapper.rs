//! Stands between Cargo and the compiler, for two things that Cargo's settings cannot express.
//!
//! - **Tests.** A profile gives all targets of a package one optimization level. The simulations need optimized
//!   libraries, but optimizing a test program triples its compile time and saves little when it runs.
//! - **Lints.** `cargo doc` reuses the metadata of a check only if both have the same wrapper, so both run Clippy
//!   through this one.

use std::env;
use std::ffi::OsString;
use std::path::Path;
use std::process::Command;

/// The variable that selects Clippy.
const LINT: &str = "QUORATE_LINT";

/// The test programs that stay optimized, because each has a simulator or a search of its own.
const OPTIMIZED: [&str; 6] = [
    "doc_simulation",
    "generated",
    "raft_search",
    "search",
    "store_simulation",
    "tag_simulation",
];

/// Makes a Cargo command compile the workspace's crates through this program.
pub(crate) fn install(cargo: &mut Command) {
    if let Ok(xtask) = env::current_exe() {
        // Unlike `RUSTC_WRAPPER`, this one works together with sccache, and Cargo keeps its output apart.
        cargo.env("RUSTC_WORKSPACE_WRAPPER", xtask);
    }
}

/// Makes a Cargo command lint the packages that it selects, with warnings as errors.
pub(crate) fn install_clippy(cargo: &mut Command) {
    install(cargo.env(LINT, "1"));
}

/// The compiler command to run, or `None` if the arguments are not those that Cargo gives to a wrapper.
pub(crate) fn compiler(arguments: impl Iterator<Item = OsString>) -> Option<Command> {
    let is_set = |name| env::var_os(name).is_some();
    wrap(arguments, is_set(LINT) && is_set("CARGO_PRIMARY_PACKAGE"))
}

fn wrap(mut arguments: impl Iterator<Item = OsString>, lints: bool) -> Option<Command> {
    let program = arguments.next()?;
    if !Path::new(&program).file_name()?.to_str()?.contains("rustc") {
        return None;
    }
    let mut rustc = Command::new(if lints {
        "clippy-driver".into()
    } else {
        program
    });
    rustc.args(arguments);
    let has = |wanted: &str| rustc.get_args().any(|argument| argument == wanted);
    if lints {
        rustc.arg("-Dwarnings");
    } else if has("--test") && !OPTIMIZED.into_iter().any(has) {
        // The last level wins.
        rustc.arg("-Copt-level=0");
    }
    Some(rustc)
}

#[cfg(test)]
mod tests {
    use crate::process;

    fn wrapped(line: &str, lints: bool) -> Option<String> {
        super::wrap(line.split(' ').map(Into::into), lints).map(|rustc| process::line(&rustc))
    }

    #[test]
    fn only_test_programs_lose_their_optimization() {
        for kept in ["rustc lib.rs", "rustc --crate-name doc_simulation --test"] {
            assert_eq!(wrapped(kept, false).unwrap(), kept);
        }
        assert_eq!(
            wrapped("rustc.exe lib.rs --test -Copt-level=1", false).unwrap(),
            "rustc.exe lib.rs --test '-Copt-level=1' '-Copt-level=0'"
        );
    }

    #[test]
    fn lints_run_clippy_and_deny_warnings() {
        let line = wrapped("rustc lib.rs --test", true).unwrap();
        assert_eq!(line, "clippy-driver lib.rs --test -Dwarnings");
    }

    #[test]
    fn a_command_of_xtask_is_not_a_compiler() {
        assert_eq!(wrapped("test native", false), None);
    }
}
