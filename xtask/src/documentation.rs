//! Builds the Rust API documentation, with warnings as errors.

use std::fs;

use crate::error::Error;
use crate::lints::Crates;
use crate::workspace::Workspace;
use crate::{process, rustc_wrapper};

const PROGRAMS: [&str; 4] = [
    "--bin=quorate",
    "--bin=quorate-manual",
    "--bin=quorate-arrange",
    "--bin=xtask",
];

/// Documents the programs, the native libraries and the WebAssembly crates. This is faster if the lints have passed.
pub(crate) fn all(workspace: &Workspace, lints_passed: bool) -> Result<(), Error> {
    document(workspace, Crates::Native, &PROGRAMS, lints_passed)?;
    libraries(workspace, lints_passed)?;
    document(workspace, Crates::Wasm, &["--lib"], lints_passed)
}

/// Documents the native libraries.
pub(crate) fn libraries(workspace: &Workspace, lints_passed: bool) -> Result<(), Error> {
    remove_program(workspace)?;
    document(workspace, Crates::Native, &["--lib"], lints_passed)
}

/// The program `quorate` and the library share a directory. Cargo would take the program's pages for the library's.
fn remove_program(workspace: &Workspace) -> Result<(), Error> {
    let shared = workspace.target().join("doc/quorate");
    if shared.join("fn.main.html").exists() {
        fs::remove_dir_all(&shared).map_err(Error::file(&shared))?;
    }
    Ok(())
}

fn document(
    workspace: &Workspace,
    crates: Crates,
    targets: &[&str],
    lints_passed: bool,
) -> Result<(), Error> {
    let mut cargo = crates.cargo(workspace, "doc");
    cargo.arg("--no-deps").args(targets);
    if matches!(crates, Crates::Native) {
        // With an example among the targets, Cargo resolves features as it does for the lints, and does not check the
        // dependencies again.
        cargo.arg("--example=event_speed");
    }
    if lints_passed {
        // This reuses the metadata of the lints. It would fail for a library that fails them.
        rustc_wrapper::install_clippy(&mut cargo);
    }
    process::run(cargo.env("RUSTDOCFLAGS", "-D warnings"))
}
