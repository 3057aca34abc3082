//! Node, which is taken as given: a version manager or a distribution put it there, and replacing
//! it would touch what other projects use.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use super::Toolbox;
use crate::error::Error;
use crate::process;

/// The oldest version that the package supports.
const OLDEST_MAJOR: u32 = 26;

/// An installation takes seconds. npm can wait much longer than this for a registry or an install script.
const INSTALL_LIMIT: Duration = Duration::from_mins(5);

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

/// Runs `npm install` or `npm ci`, and gives up if it hangs.
pub(crate) fn npm_install(npm: &mut Command) -> Result<(), Error> {
    install_within(npm.args(["--no-audit", "--no-fund"]), INSTALL_LIMIT)
}

fn install_within(npm: &mut Command, limit: Duration) -> Result<(), Error> {
    if process::run_within(npm, limit)? {
        return Ok(());
    }
    Err(Error::Other(format!(
        "`{}` was stopped, because it had not finished after {} seconds. Check that `npm ping` reaches the registry, \
         and run your command again. npm keeps the packages that it has downloaded",
        process::line(npm),
        limit.as_secs()
    )))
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
        npm_install(
            self.command("npm")
                .arg("ci")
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

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    fn install(script: &str, limit: Duration) -> Result<(), String> {
        let mut npm = process::command("sh");
        install_within(npm.args(["-c", script]), limit).map_err(|error| error.to_string())
    }

    #[test]
    fn an_installation_that_hangs_is_stopped_with_advice() {
        // The shell stops itself, so only a kill ends it.
        let error = install("kill -STOP $$", Duration::ZERO).unwrap_err();
        assert!(error.contains("npm ping"), "{error}");
    }

    #[test]
    fn an_installation_that_ends_keeps_its_outcome() {
        assert_eq!(install("echo added", INSTALL_LIMIT), Ok(()));
        let error = install("exit 3", INSTALL_LIMIT).unwrap_err();
        assert!(error.contains("exit status: 3"), "{error}");
    }
}
