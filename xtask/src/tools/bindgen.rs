//! `wasm-bindgen`, built from `xtask/bindgen/`. `Cargo.lock` pins it, and it builds in less than half the time of
//! `wasm-bindgen-cli`.

use std::path::{Path, PathBuf};
use std::{env, fs, io};

use super::cargo_tool::cache_directory;
use crate::error::Error;
use crate::workspace::Workspace;
use crate::{cargo, process};

/// Makes the tool available and returns the directory to put on PATH, or none if it is on PATH already.
pub(super) fn ensure(workspace: &Workspace) -> Result<Option<PathBuf>, Error> {
    let version = workspace.locked_version("wasm-bindgen")?;
    let fits = |program: &Path| process::version_of(program).as_ref() == Some(&version);
    if process::find_on_path("wasm-bindgen").is_some_and(|program| fits(&program)) {
        return Ok(None);
    }
    let cache = cache_directory().map_err(Error::Other)?;
    let directory = cache.join(format!("wasm-bindgen-{version}"));
    if !fits(&directory.join(file_name())) {
        eprintln!(
            "building wasm-bindgen {version} (about a minute on two idle cores; once per user and version)"
        );
        let mut cargo = cargo::command(workspace);
        cargo.args([
            "build",
            "--locked",
            "--profile=tool",
            "--package=quorate-bindgen",
        ]);
        process::run_aside(&mut cargo)?;
        let program = workspace.target().join("tool").join(file_name());
        copy(&program, &directory).map_err(Error::file(&directory))?;
    }
    Ok(Some(directory))
}

/// Copies the program into a directory.
pub(super) fn copy(program: &Path, to: &Path) -> io::Result<()> {
    // Another process would run an interrupted copy.
    let partial = to.join(format!("partial-{}", std::process::id()));
    fs::create_dir_all(to)?;
    fs::copy(program, &partial)?;
    fs::rename(&partial, to.join(file_name()))
}

pub(super) fn file_name() -> String {
    format!("wasm-bindgen{}", env::consts::EXE_SUFFIX)
}
