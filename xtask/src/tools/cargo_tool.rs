//! Tools that are written in Rust: prebuilt where conda-forge has the pinned version, built by `cargo install`
//! otherwise.
//!
//! Their release profiles take up to half an hour on a small machine. These tools run for seconds, so they are built
//! without TLS, and only the few crates in which they spend their time are optimized. `cargo install`
//! writes the executables last and all at once, and a directory counts as installed only if every
//! executable in it runs and states its version: an interrupted installation is repeated, and the
//! build directory that it left behind lets it go on where it stopped.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use etcetera::BaseStrategy as _;

use super::conda;
use crate::error::Error;
use crate::process;

/// A package whose executables the commands need.
#[derive(Debug)]
pub(crate) struct CargoTool {
    package: &'static str,
    version: String,
    /// Executables; all of one version, all in one directory.
    programs: Vec<&'static str>,
    /// Whether conda-forge has this version under the same name.
    is_on_conda_forge: bool,
    /// The features that the executables require.
    features: &'static str,
    /// The dependencies that are optimized.
    optimized: &'static [&'static str],
    /// Build time on two idle cores.
    minutes: &'static str,
}

/// The runner of WebAssembly tests. It must match the crate in `Cargo.lock` exactly.
pub(crate) fn wasm_bindgen_cli(version: &str) -> CargoTool {
    CargoTool {
        programs: vec!["wasm-bindgen", "wasm-bindgen-test-runner"],
        // It reads and writes each test program.
        optimized: &["rustc-demangle", "walrus"],
        ..CargoTool::new("wasm-bindgen-cli", version, "1.5")
    }
}

/// The launcher of WebAssembly tests.
pub(crate) fn wasm_pack() -> CargoTool {
    // The lock file of 0.15.2 names a version of `webpki-roots` that not every registry offers.
    CargoTool::new("wasm-pack", "0.15.1", "1.5")
}

/// The mutation tester.
pub(crate) fn mutants() -> CargoTool {
    CargoTool::new("cargo-mutants", "27.1.0", "1.5")
}

/// The driver of libFuzzer.
pub(crate) fn fuzz() -> CargoTool {
    CargoTool::new("cargo-fuzz", "0.13.2", "0.5")
}

/// The checker of licences.
pub(crate) fn deny() -> CargoTool {
    CargoTool {
        is_on_conda_forge: true,
        ..CargoTool::new("cargo-deny", "0.19.0", "3")
    }
}

/// The generator of third-party notices.
pub(crate) fn about() -> CargoTool {
    CargoTool {
        // They compare each licence file with all known licences.
        optimized: &["regex-automata", "spdx"],
        features: "cli",
        ..CargoTool::new("cargo-about", "0.9.3", "3")
    }
}

/// The bundler and development server. This is the newest version that conda-forge has prebuilt.
pub(crate) fn trunk() -> CargoTool {
    CargoTool {
        is_on_conda_forge: true,
        // It hashes the whole page after every edit.
        optimized: &["seahash", "sha2"],
        ..CargoTool::new("trunk", "0.21.14", "2.5")
    }
}

impl CargoTool {
    /// A package with one program of the same name, which is built from source without optimization.
    fn new(package: &'static str, version: &str, minutes: &'static str) -> Self {
        Self {
            package,
            version: version.to_owned(),
            programs: vec![package],
            is_on_conda_forge: false,
            features: "",
            optimized: &[],
            minutes,
        }
    }

    /// Makes the tool available and returns the directory to put on PATH, or none if it is on PATH
    /// already. The error is a sentence that says what to run.
    pub(crate) fn ensure(&self) -> Result<Option<PathBuf>, String> {
        if self.is_on_path() {
            return Ok(None);
        }
        let cache = cache_directory()?;
        let root = self.root(&cache);
        let programs = root.join("bin");
        if !self.is_in(&programs) && !self.download(&root) {
            self.install(&cache, &root)?;
        }
        Ok(Some(programs))
    }

    fn root(&self, cache: &Path) -> PathBuf {
        cache.join(format!("{}-{}", self.package, self.version))
    }

    fn is_on_path(&self) -> bool {
        let first = process::find_on_path(self.programs[0]);
        first
            .as_deref()
            .and_then(Path::parent)
            .is_some_and(|directory| self.is_in(directory))
    }

    fn is_in(&self, directory: &Path) -> bool {
        self.programs.iter().all(|program| {
            process::version_of(&directory.join(program)).as_deref() == Some(&self.version)
        })
    }

    /// Installs the prebuilt tool, and returns whether it runs.
    fn download(&self, root: &Path) -> bool {
        self.is_on_conda_forge
            && conda::install(self.package, &self.version, root)
            && self.is_in(&root.join("bin"))
    }

    fn install(&self, cache: &Path, root: &Path) -> Result<(), String> {
        let build = cache.join(format!("build-{}-{}", self.package, self.version));
        eprintln!(
            "installing {} {} into {} (about {} minutes on two idle cores, longer beside \
             another build; once per user and version)",
            self.package,
            self.version,
            root.display(),
            self.minutes
        );
        let outcome = create(cache)
            .and_then(|()| process::run_aside(&mut self.install_command(root, &build)));
        if outcome.is_ok() && self.is_in(&root.join("bin")) {
            // Only disk space is at stake, so a failure to remove it is no reason to stop.
            let _ = fs::remove_dir_all(&build);
            return Ok(());
        }
        let reason = outcome.err().map_or_else(
            || "it installed, but does not run".to_owned(),
            |error| error.to_string(),
        );
        Err(format!(
            "{} {} ({reason}); install it with: {}",
            self.package,
            self.version,
            self.by_hand()
        ))
    }

    fn install_command(&self, root: &Path, build: &Path) -> Command {
        let mut command = process::command("cargo");
        command.args(["install", self.package, "--version", &self.version]);
        command.args(["--force", "--debug", "--no-default-features"]);
        command.args(self.features());
        for setting in [
            "debug",
            "debug-assertions",
            "incremental",
            "overflow-checks",
        ] {
            command.arg(format!("--config=profile.dev.{setting}=false"));
        }
        // One unit per crate saves the link-time optimization between the units, which is a quarter of the work.
        command.arg("--config=profile.dev.codegen-units=1");
        for name in self.optimized {
            command.arg(format!("--config=profile.dev.package.{name}.opt-level=1"));
        }
        for program in &self.programs {
            command.args(["--bin", program]);
        }
        command.arg("--root").arg(root);
        // Outside the checkout: its toolchain file and configuration are not about this build.
        command.current_dir(root.parent().unwrap_or(root));
        command.env("CARGO_TARGET_DIR", build);
        command.env_remove("RUSTFLAGS");
        command.env_remove("CARGO_BUILD_TARGET");
        command
    }

    fn features(&self) -> Option<String> {
        (!self.features.is_empty()).then(|| format!("--features={}", self.features))
    }

    fn by_hand(&self) -> String {
        let mut words = vec![format!(
            "cargo install {} --version {} --locked",
            self.package, self.version
        )];
        words.extend(self.features());
        words.join(" ")
    }
}

/// `$QUORATE_TOOLS`, or `quorate/tools` in the user's cache directory.
pub(super) fn cache_directory() -> Result<PathBuf, String> {
    let chosen = env::var_os("QUORATE_TOOLS").map(PathBuf::from);
    chosen
        .filter(|path| path.is_absolute())
        .or_else(|| {
            Some(
                etcetera::choose_base_strategy()
                    .ok()?
                    .cache_dir()
                    .join("quorate/tools"),
            )
        })
        .ok_or_else(|| "a directory for tools; set QUORATE_TOOLS to an absolute path".to_owned())
}

fn create(directory: &Path) -> Result<(), Error> {
    fs::create_dir_all(directory).map_err(Error::file(directory))
}

#[cfg(test)]
mod tests {
    use super::CargoTool;

    #[test]
    fn a_directory_without_all_programs_is_not_an_installation() {
        let version = crate::process::version_of("cargo".as_ref()).unwrap();
        assert!(CargoTool::new("cargo", &version, "0").is_on_path());
        let tool = CargoTool {
            programs: vec!["cargo", "no-such-program"],
            ..CargoTool::new("none", &version, "0")
        };
        assert!(!tool.is_on_path());
    }
}
