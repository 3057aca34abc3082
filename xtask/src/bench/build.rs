//! Builds the programs in `bench/`.

use std::env;
use std::path::PathBuf;

use crate::error::Error;
use crate::process;
use crate::workspace::Workspace;

/// Builds every program of a package: the one that measures starts the one that counts memory.
pub(super) fn package(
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
