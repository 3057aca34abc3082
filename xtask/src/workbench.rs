//! Builds the Scaling workbench.

use std::path::Path;

use crate::cargo::{self, Profile};
use crate::error::Error;
use crate::pack;
use crate::process;
use crate::workspace::Workspace;

const NAME: &str = "quorate-workbench";

/// Writes the workbench's module and its script into the directory `page`.
pub(crate) fn build(workspace: &Workspace, profile: Profile, page: &Path) -> Result<(), Error> {
    let mut cargo = cargo::command(workspace);
    process::run(
        cargo
            .args(["build", "--locked", "--package", NAME, "--bin", NAME])
            .args(cargo::page(profile)),
    )?;
    let compiled = workspace.target().join(cargo::WASM).join(profile.name());
    process::run(
        process::command("wasm-bindgen")
            .args(["--target=web", "--no-typescript"])
            .arg(format!("--out-dir={}", page.display()))
            .arg(compiled.join(format!("{NAME}.wasm"))),
    )?;
    if profile == Profile::Release {
        let file = page.join(format!("{NAME}_bg.wasm"));
        process::run(
            process::command("wasm-opt")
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
    Ok(())
}
