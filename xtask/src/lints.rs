//! Clippy, for the native crates and for the WebAssembly crates.

use std::env::consts::EXE_SUFFIX;
use std::path::Path;
use std::process::Command;

use crate::cargo::{self, Profile};
use crate::error::Error;
use crate::process;
use crate::workspace::Workspace;

/// Crates that are linted, and then documented, together.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Crates {
    Native,
    Wasm,
}

impl Crates {
    /// Lints all their targets, with warnings as errors.
    pub(crate) fn lint(self, workspace: &Workspace) -> Result<(), Error> {
        process::run(
            self.cargo(workspace, "clippy")
                .args(["--all-targets", "--"])
                .args(self.clippy_arguments()),
        )
    }

    /// A Cargo command for these crates.
    pub(crate) fn cargo(self, workspace: &Workspace, subcommand: &str) -> Command {
        let mut cargo = cargo::command(workspace);
        cargo.arg(subcommand);
        match self {
            Self::Native => cargo.args(cargo::native(workspace)).args(cargo::SCHEMA),
            // The tests have compiled Leptos' macros in this profile.
            Self::Wasm => cargo
                .args(["--profile", Profile::Development.name()])
                .args(["--target", cargo::WASM])
                .args(cargo::WASM_CRATES),
        };
        cargo
    }

    /// Lets a command use the metadata that [`Self::lint`] wrote, instead of checking the libraries again. The command
    /// then fails if a library fails its lints.
    pub(crate) fn reuse_lints(
        self,
        workspace: &Workspace,
        cargo: &mut Command,
    ) -> Result<(), Error> {
        let mut rustc = process::command("rustc");
        let sysroot = process::capture(rustc.arg("--print=sysroot").current_dir(workspace.root()))?;
        let driver = Path::new(sysroot.trim())
            .join("bin")
            .join(format!("clippy-driver{EXE_SUFFIX}"));
        // Outside rustup, Clippy may be installed elsewhere.
        if driver.exists() {
            // These are the values that `cargo clippy` sets.
            let separator = "__CLIPPY_HACKERY__";
            cargo.env("RUSTC_WORKSPACE_WRAPPER", driver);
            cargo.env(
                "CLIPPY_ARGS",
                self.clippy_arguments().join(separator) + separator,
            );
        }
        Ok(())
    }

    const fn clippy_arguments(self) -> &'static [&'static str] {
        match self {
            Self::Native => &["-Dwarnings"],
            Self::Wasm => &["--no-deps", "-Dwarnings"],
        }
    }
}
