//! The programs that measure, and how they are built.

use std::env;
use std::path::PathBuf;

use crate::error::Error;
use crate::process;
use crate::tools::{Tool, Toolbox};
use crate::workspace::Workspace;

/// A program that measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Subject {
    Sets,
    Raft,
}

impl Subject {
    /// What it is called on the command line.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Sets => "sets",
            Self::Raft => "raft",
        }
    }

    /// The package, which is also the name of the program.
    const fn package(self) -> &'static str {
        match self {
            Self::Sets => "quorate-bench",
            Self::Raft => "quorate-bench-raft",
        }
    }

    /// The profile it is built with, which is also the directory it is in.
    const fn profile(self) -> &'static str {
        match self {
            Self::Sets => "release",
            Self::Raft => "raft",
        }
    }
}

pub(super) fn require_valgrind(workspace: &Workspace) -> Result<(), Error> {
    Toolbox::complete(workspace, &[Tool::Valgrind]).map(drop)
}

/// Builds what measures a subject, with its peers.
pub(super) fn build(workspace: &Workspace, subject: Subject) -> Result<PathBuf, Error> {
    eprintln!(
        "Building the benchmark and the other libraries. The first build takes several minutes."
    );
    build_package(workspace, subject.package(), subject.profile())
}

/// Builds every program of a package: the one that measures starts the one that counts memory.
pub(super) fn build_package(
    workspace: &Workspace,
    package: &str,
    profile: &str,
) -> Result<PathBuf, Error> {
    let manifest = workspace.path("bench/Cargo.toml");
    let mut cargo = process::command("cargo");
    cargo.args(["build", "--locked", "--bins"]);
    cargo.args(["--profile", profile]);
    cargo.args(["--package", package, "--manifest-path"]);
    process::run(cargo.arg(manifest).current_dir(workspace.root()))?;
    // A workspace of its own has a build directory of its own, unless all are told to share one.
    let target = match env::var_os("CARGO_TARGET_DIR") {
        Some(_) => workspace.target(),
        None => workspace.path("bench/target"),
    };
    let program = format!("{package}{}", env::consts::EXE_SUFFIX);
    Ok(target.join(profile).join(program))
}
