//! Gives a plain `trunk` command its `wasm-bindgen` without a download.
//!
//! Trunk looks for a tool on PATH, which a hook cannot change, and then in a cache that all of the user's projects
//! share. That cache has a directory for each version. `Trunk.toml` asks for a version that ends in `+quorate`, which
//! no other project does, so only this project runs the program in that directory.

use std::path::{Path, PathBuf};
use std::{env, fs};

use etcetera::app_strategy::{AppStrategy as _, AppStrategyArgs, choose_native_strategy};

use super::bindgen;
use crate::error::Error;
use crate::process;
use crate::workspace::Workspace;

/// The variable that overrides the version in `Trunk.toml`. Our commands set it, and put that version on PATH.
pub(crate) const TRUNK_BINDGEN_VERSION: &str = "TRUNK_TOOLS_WASM_BINDGEN";

const PREFIX: &str = "wasm-bindgen-";
const SUFFIX: &str = "+quorate";

/// Only the help of our reduced program has this sentence.
const REDUCED_HELP: &str = "For further options, install wasm-bindgen-cli";

/// Puts `wasm-bindgen` where trunk will look for it.
pub(super) fn provide(workspace: &Workspace) -> Result<(), Error> {
    let cache = directory()?;
    remove_shared_copies(&cache)?;
    let version = workspace.locked_version("wasm-bindgen")?;
    let path = workspace.path("Trunk.toml");
    let settings = fs::read_to_string(&path).map_err(Error::file(&path))?;
    check_version(&settings, &version)?;
    let entry = cache.join(format!("{PREFIX}{version}{SUFFIX}"));
    if env::var_os(TRUNK_BINDGEN_VERSION).is_some() || entry.join(bindgen::file_name()).exists() {
        return Ok(());
    }
    let built = bindgen::ensure(workspace)?.map(|it| it.join(bindgen::file_name()));
    let program = built.or_else(|| process::find_on_path("wasm-bindgen"));
    let program = program.expect("a program that was not built is on PATH");
    bindgen::copy(&program, &entry).map_err(Error::file(&entry))
}

fn directory() -> Result<PathBuf, Error> {
    let trunk = choose_native_strategy(AppStrategyArgs {
        top_level_domain: "dev".into(),
        author: "trunkrs".into(),
        app_name: "trunk".into(),
    })
    .map_err(|error| Error::Other(format!("trunk's cache was not found: {error}")))?;
    Ok(trunk.cache_dir())
}

/// With another version in `Trunk.toml`, trunk would try to download a release that does not exist.
fn check_version(settings: &str, locked: &str) -> Result<(), Error> {
    let line = format!("wasm_bindgen = \"{locked}{SUFFIX}\"");
    if settings.lines().any(|it| it == line) {
        return Ok(());
    }
    Err(Error::Other(format!(
        "Cargo.lock has another version of wasm-bindgen than Trunk.toml; write `{line}` there, and restart trunk"
    )))
}

/// Removes the reduced programs that Quorate 0.9.0 and earlier stored under an official version. Trunk downloads the
/// official program when another project needs it.
fn remove_shared_copies(cache: &Path) -> Result<(), Error> {
    // A cache that does not exist yet has nothing to remove.
    for entry in fs::read_dir(cache).into_iter().flatten().flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        let program = entry.path().join(bindgen::file_name());
        if name.starts_with(PREFIX) && !name.ends_with(SUFFIX) && is_reduced(&program) {
            fs::remove_file(&program).map_err(Error::file(&program))?;
            eprintln!(
                "removed {}, a reduced program that an earlier version of Quorate put there",
                program.display()
            );
        }
    }
    Ok(())
}

fn is_reduced(program: &Path) -> bool {
    let help = process::command(program).arg("--help").output();
    help.is_ok_and(|help| String::from_utf8_lossy(&help.stdout).contains(REDUCED_HELP))
}

#[cfg(test)]
mod tests {
    use super::check_version;
    use crate::workspace::Workspace;

    #[test]
    fn trunk_asks_for_the_locked_version_under_a_name_of_our_own() {
        let settings = include_str!("../../../Trunk.toml");
        let locked = Workspace::locate().unwrap().locked_version("wasm-bindgen");
        check_version(settings, &locked.unwrap()).unwrap();
        let error = check_version(settings, "0.2.1").unwrap_err().to_string();
        assert!(
            error.contains("wasm_bindgen = \"0.2.1+quorate\""),
            "{error}"
        );
    }

    #[test]
    #[cfg(unix)]
    fn only_a_reduced_program_that_other_projects_would_run_is_removed() {
        use std::{env, fs, process};

        let cache = env::temp_dir().join(format!("quorate-trunk-{}", process::id()));
        let reduced = "Quorate's reduced build of wasm-bindgen. For further options, install wasm-bindgen-cli";
        let entries = [
            ("wasm-bindgen-0.2.100", "Generating JS bindings", true),
            ("wasm-bindgen-0.2.130", reduced, false),
            ("wasm-bindgen-0.2.130+quorate", reduced, true),
        ];
        for (name, help, _) in entries {
            let entry = cache.join(name);
            fs::create_dir_all(&entry).unwrap();
            // A shell writes it. Another test's child could inherit our open file, which then could not be run.
            let write =
                r#"printf '#!/bin/sh\necho "%s"\n' "$0" > wasm-bindgen && chmod +x wasm-bindgen"#;
            let mut shell = process::Command::new("sh");
            let written = shell.args(["-c", write, help]).current_dir(&entry).status();
            assert!(written.unwrap().success());
        }
        super::remove_shared_copies(&cache).unwrap();
        for (name, _, stays) in entries {
            let program = cache.join(name).join("wasm-bindgen");
            assert_eq!(program.exists(), stays, "{name}");
        }
        fs::remove_dir_all(&cache).unwrap();
        super::remove_shared_copies(&cache).unwrap();
    }
}
