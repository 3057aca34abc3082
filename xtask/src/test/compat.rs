//! What was promised with earlier versions: programs that were written against them compile and run,
//! and what they stored opens whole.
//!
//! What broke on purpose, because its result was wrong, is in `xtask/allowed-breaks.txt`.

use std::fs;
use std::path::Path;

use super::context::{Context, Ran, before_counting, counted};
use super::javascript;
use crate::error::Error;

/// The program that holds a checkout to it. Too much comes with it to be kept in the repository, so
/// it is only run where it lies beside the checkout.
pub(super) const PROGRAM: &str = "../shared/compat/run";

/// Runs it. What it builds is kept, and the next time only what changed is built again.
pub(super) fn run(context: &Context) -> Ran {
    let workspace = context.workspace;
    let tarball = javascript::packed(context).map_err(before_counting)?;
    let built = workspace.target().join("compat");
    keep_apart(&built).map_err(before_counting)?;
    let mut program = context.in_background("python3");
    program
        .arg(workspace.path(PROGRAM))
        .arg(workspace.root())
        .env("CARGO_TARGET_DIR", built)
        // It compiles the crates three times, and incremental state would lengthen each first build.
        .env("CARGO_INCREMENTAL", "0")
        .env("QUORATE_NPM_TGZ", tarball);
    counted(&mut program)
}

/// Makes a folder a package of its own. Otherwise Node finds this repository's `package.json` above it, and resolves
/// `quorate` to `npm/dist` instead of the tarball.
fn keep_apart(folder: &Path) -> Result<(), Error> {
    fs::create_dir_all(folder).map_err(Error::file(folder))?;
    let package = folder.join("package.json");
    if package.exists() {
        return Ok(());
    }
    fs::write(&package, "{ \"private\": true }\n").map_err(Error::file(&package))
}
