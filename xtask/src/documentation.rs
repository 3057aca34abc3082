//! Builds the Rust API documentation, with warnings as errors.

use std::fs;

use crate::cargo;
use crate::error::Error;
use crate::process;
use crate::workspace::Workspace;

const PROGRAMS: [&str; 4] = [
    "--bin=quorate",
    "--bin=quorate-manual",
    "--bin=quorate-arrange",
    "--bin=xtask",
];

/// Documents the programs, the native libraries and the WebAssembly crates.
pub(crate) fn all(workspace: &Workspace) -> Result<(), Error> {
    native(workspace, &PROGRAMS)?;
    libraries(workspace)?;
    process::run(
        cargo::command(workspace)
            .args(["doc", "--no-deps", "--lib", "--target", cargo::WASM])
            .args(cargo::WASM_CRATES)
            .env("RUSTDOCFLAGS", "-D warnings"),
    )
}

/// Documents the native libraries.
pub(crate) fn libraries(workspace: &Workspace) -> Result<(), Error> {
    // The program `quorate` and the library share a directory. Cargo would take the program's pages for the library's.
    let shared = workspace.target().join("doc/quorate");
    if shared.join("fn.main.html").exists() {
        fs::remove_dir_all(&shared).map_err(Error::file(&shared))?;
    }
    native(workspace, &["--lib"])
}

fn native(workspace: &Workspace, targets: &[&str]) -> Result<(), Error> {
    // With an example among the targets, Cargo resolves features as it does for the lints, and does not check the
    // dependencies again.
    process::run(
        cargo::command(workspace)
            .args(["doc", "--no-deps", "--example=event_speed"])
            .args(targets)
            .args(cargo::native(workspace))
            .args(cargo::SCHEMA)
            .env("RUSTDOCFLAGS", "-D warnings"),
    )
}
