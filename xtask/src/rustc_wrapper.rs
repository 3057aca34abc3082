//! Compiles test programs without optimization, and links them with optimized libraries.
//!
//! A profile gives all targets of a package one optimization level. The simulations need optimized libraries, but
//! optimizing a test program triples its compile time and saves little when it runs. So the `native` suite has Cargo
//! call the compiler through this program.

use std::env;
use std::ffi::OsString;
use std::path::Path;
use std::process::Command;

/// Makes a Cargo command compile the workspace's crates through this program.
pub(crate) fn install(cargo: &mut Command) {
    if let Ok(xtask) = env::current_exe() {
        // Unlike `RUSTC_WRAPPER`, this one works together with sccache, and Cargo keeps its output apart.
        cargo.env("RUSTC_WORKSPACE_WRAPPER", xtask);
    }
}

/// The compiler command to run, or `None` if the arguments are not those that Cargo gives to a wrapper.
pub(crate) fn compiler(mut arguments: impl Iterator<Item = OsString>) -> Option<Command> {
    let program = arguments.next()?;
    if !Path::new(&program).file_name()?.to_str()?.contains("rustc") {
        return None;
    }
    let mut rustc = Command::new(program);
    rustc.args(arguments);
    if rustc.get_args().any(|argument| argument == "--test") {
        // The last level wins.
        rustc.arg("-Copt-level=0");
    }
    Some(rustc)
}

#[cfg(test)]
mod tests {
    use super::compiler;
    use crate::process;

    fn wrapped(line: &str) -> Option<String> {
        compiler(line.split(' ').map(Into::into)).map(|rustc| process::line(&rustc))
    }

    #[test]
    fn only_test_programs_lose_their_optimization() {
        let library = "rustc lib.rs -Copt-level=1";
        assert_eq!(wrapped(library).unwrap(), library);
        assert_eq!(
            wrapped("rustc.exe lib.rs --test -Copt-level=1").unwrap(),
            "rustc.exe lib.rs --test -Copt-level=1 -Copt-level=0"
        );
    }

    #[test]
    fn a_command_of_xtask_is_not_a_compiler() {
        assert_eq!(wrapped("test native"), None);
    }
}
