//! Prebuilt tools from conda-forge, on machines that already have a package manager for it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::process;

/// The package managers, fastest first. All three take the same arguments.
const MANAGERS: [&str; 3] = ["micromamba", "mamba", "conda"];

/// Installs a package into a new environment at `prefix`. Returns false if there is no package manager or if it fails.
pub(super) fn install(package: &str, version: &str, prefix: &Path) -> bool {
    let Some(manager) = manager() else {
        return false;
    };
    eprintln!(
        "installing {package} {version} from conda-forge into {}",
        prefix.display()
    );
    // A package manager refuses a directory that an interrupted installation left behind.
    let _ = fs::remove_dir_all(prefix);
    process::run_aside(&mut create(&manager, package, version, prefix))
        .inspect_err(|error| eprintln!("{error}"))
        .is_ok()
}

fn manager() -> Option<PathBuf> {
    if std::env::var_os("QUORATE_TOOLS_FROM_SOURCE").is_some() {
        return None;
    }
    MANAGERS.into_iter().find_map(process::find_on_path)
}

fn create(manager: &Path, package: &str, version: &str, prefix: &Path) -> Command {
    let mut command = process::command(manager);
    command
        .args(["create", "--yes", "--quiet", "--prefix"])
        .arg(prefix)
        .args(["--override-channels", "--channel", "conda-forge"])
        .arg(format!("{package}=={version}"));
    command
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use crate::process;

    #[test]
    fn the_exact_version_comes_from_conda_forge_only() {
        let command = super::create(Path::new("mamba"), "trunk", "1.2.3", Path::new("/r"));
        let line = process::line(&command);
        let end = "--prefix /r --override-channels --channel conda-forge 'trunk==1.2.3'";
        assert!(line.ends_with(end), "{line}");
    }
}
