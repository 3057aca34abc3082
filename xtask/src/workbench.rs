//! Builds the Scaling workbench.

use std::fs;
use std::path::Path;

use crate::cargo::{self, Profile};
use crate::error::Error;
use crate::pack;
use crate::process;
use crate::tools::{Tool, Toolbox};
use crate::workspace::Workspace;

/// The workbench's page.
pub(crate) const PAGE: &str = "workbench.html";

/// The files that are copied.
const FILES: [&str; 8] = [
    "advisor/workbench/workbench.html",
    "advisor/workbench/workbench.js",
    "advisor/workbench/workbench-worker.js",
    "web/styles/tokens.css",
    "web/styles/base.css",
    "web/styles/components.css",
    "web/styles/masthead.css",
    "advisor/workbench/workbench.css",
];

const NAME: &str = "quorate-workbench";

/// Writes the workbench's files into the directory `page`.
pub(crate) fn build(workspace: &Workspace, profile: Profile, page: &Path) -> Result<(), Error> {
    let mut cargo = cargo::command(workspace);
    if profile == Profile::Release {
        cargo::release_page(&mut cargo);
    }
    process::run(
        cargo
            .args(["build", "--locked", "--package", NAME, "--bin", NAME])
            .args(cargo::page(profile)),
    )?;
    let compiled = workspace.target().join(cargo::WASM).join(profile.name());
    process::run(
        Toolbox::complete(workspace, &[Tool::WasmBindgen])?
            .command("wasm-bindgen")
            .args(["--target=web", "--no-typescript"])
            .arg(format!("--out-dir={}", page.display()))
            .arg(compiled.join(format!("{NAME}.wasm"))),
    )?;
    if profile == Profile::Release {
        let file = page.join(format!("{NAME}_bg.wasm"));
        process::run(
            Toolbox::complete(workspace, &[Tool::WasmOpt])?
                .command("wasm-opt")
                .args([
                    "-Os",
                    pack::INLINED_AT_MOST,
                    pack::KEEP_REPETITIONS,
                    pack::LOW_MEMORY,
                ])
                .arg(&file)
                .arg("--output")
                .arg(&file),
        )?;
        pack::arrange(workspace, &file)?;
    }
    for file in FILES.map(|file| workspace.path(file)) {
        fs::copy(&file, page.join(file.file_name().unwrap_or_default()))
            .map_err(Error::file(&file))?;
    }
    Ok(())
}
