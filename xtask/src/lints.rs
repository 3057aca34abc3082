//! Clippy, for the native crates and for the WebAssembly crates.

use std::process::Command;

use crate::cargo::{self, Profile};
use crate::error::Error;
use crate::workspace::Workspace;
use crate::{process, rustc_wrapper};

/// Crates that are linted, and then documented, together.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Crates {
    Native,
    Wasm,
}

impl Crates {
    /// Lints all their targets, with warnings as errors.
    pub(crate) fn lint(self, workspace: &Workspace) -> Result<(), Error> {
        let mut cargo = self.cargo(workspace, "check");
        rustc_wrapper::install_clippy(&mut cargo);
        process::run(cargo.args(["--all-targets", "--keep-going"]))
    }

    /// A Cargo command for these crates.
    pub(crate) fn cargo(self, workspace: &Workspace, subcommand: &str) -> Command {
        let mut cargo = cargo::command(workspace);
        cargo.arg(subcommand);
        match self {
            Self::Native => cargo
                .args(cargo::native(workspace, &[]))
                .args(cargo::SCHEMA)
                .arg("--workspace")
                .args(cargo::WASM_ONLY.map(|name| format!("--exclude={name}"))),
            // The tests have compiled Leptos' macros in this profile.
            Self::Wasm => cargo
                .args(["--profile", Profile::Development.name()])
                .args(["--target", cargo::WASM])
                .args(cargo::wasm_crates()),
        };
        cargo
    }
}
