//! Node, which is taken as given: a version manager or a distribution put it there, and replacing
//! it would touch what other projects use.

use std::fs;
use std::path::Path;

use super::Toolbox;
use crate::error::Error;
use crate::process;

/// The oldest version in which the package's entries and the test runners work.
const OLDEST_MAJOR: u32 = 20;

/// Whether Node and npm are there and new enough.
pub(crate) fn check() -> Result<(), String> {
    let advice =
        format!("Node {OLDEST_MAJOR} or newer with npm; install it from https://nodejs.org");
    if process::find_on_path("npm").is_none() {
        return Err(advice);
    }
    match process::version_of(Path::new("node")) {
        Some(found) if process::is_at_least(&found, &[OLDEST_MAJOR]) => Ok(()),
        Some(found) => Err(format!("{advice} (found Node {found})")),
        None => Err(advice),
    }
}

impl Toolbox {
    /// Installs a directory's npm packages by its lock file, unless exactly that lock file has been
    /// installed already.
    pub(crate) fn install_locked(&self, directory: &Path) -> Result<(), Error> {
        let lock = directory.join("package-lock.json");
        if !lock.exists() {
            return Ok(());
        }
        let wanted = fs::read(&lock).map_err(Error::file(&lock))?;
        let installed = directory.join("node_modules/.installed-lock.json");
        if fs::read(&installed).is_ok_and(|installed| installed == wanted) {
            return Ok(());
        }
        eprintln!(
            "installing npm packages into {} (seconds)",
            directory.display()
        );
        process::run_aside(
            self.command("npm")
                .args(["ci", "--no-audit", "--no-fund"])
                // The browser is the system's.
                .env("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")
                .current_dir(directory),
        )?;
        match installed.parent() {
            // A package without dependencies has no such directory, and nothing to install twice.
            Some(modules) if modules.exists() => {
                fs::write(&installed, wanted).map_err(Error::file(&installed))
            }
            _ => Ok(()),
        }
    }
}
