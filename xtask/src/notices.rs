//! The notices of the third-party code in the release files.

use std::fs;
use std::path::{Path, PathBuf};

use crate::cargo;
use crate::error::Error;
use crate::process;
use crate::tools::Toolbox;
use crate::workspace::{Workspace, empty_directory};

/// Writes the notices of the workspace's dependencies and of Rust's standard library. Returns their folder.
pub(crate) fn write(workspace: &Workspace, tools: &Toolbox) -> Result<PathBuf, Error> {
    let folder = workspace.target().join("notices");
    empty_directory(&folder)?;
    // `cargo-about` then runs offline, so that the result depends only on the lock file.
    process::run(cargo::command(workspace).args(["fetch", "--locked"]))?;
    process::run(
        tools
            .command("cargo-about")
            .args(["generate", "--frozen", "--workspace", "--fail"])
            .args([
                "--config=xtask/notices/about.toml",
                "xtask/notices/template.hbs",
            ])
            .arg("--output-file")
            .arg(folder.join("crates.txt"))
            .current_dir(workspace.root()),
    )?;
    let sysroot = process::capture(process::command("rustc").args(["--print", "sysroot"]))?;
    let standard = Path::new(sysroot.trim()).join("share/doc/rust/COPYRIGHT-library.html");
    fs::copy(&standard, folder.join("rust.html")).map_err(Error::file(&standard))?;
    Ok(folder)
}
