//! The programs that the commands need, and how a machine without them gets them.
//!
//! A script that installs into the user's own directories breaks other projects, and one that only
//! names what is missing leaves the work to the reader. Here each tool is looked for on PATH first
//! and used if its version is right; what is missing is installed into a cache of its own, one
//! directory per tool and version, and put on PATH for child processes only. A tool that cannot be
//! installed from here is explained with the exact command to run, and only what needs it fails.

mod bindgen;
mod browser;
mod cargo_tool;
mod conda;
mod node;
mod postgres;
mod python;
mod rust_target;
mod servers;
mod system;
mod trunk_cache;
mod valgrind;
mod wasm_opt;

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::Args;

use crate::cargo;
use crate::error::Error;
use crate::process;
use crate::workspace::Workspace;

pub(crate) use browser::headless_shell;
pub(crate) use node::npm_install;
pub(crate) use trunk_cache::TRUNK_BINDGEN_VERSION;

/// Something a command needs on the machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Tool {
    /// The standard library for `wasm32-unknown-unknown`.
    WasmTarget,
    /// The standard library of a target that has no `std`, to prove that the kernel needs none.
    BareTarget,
    /// Node and npm.
    Node,
    /// `wasm-opt`, which makes a module smaller.
    WasmOpt,
    /// Chromium or Chrome.
    Browser,
    /// `chromedriver`, through which the wasm test runner drives the browser.
    BrowserDriver,
    /// Firefox, for the suite `engines`.
    Firefox,
    /// The driver of `WebKitGTK`, for the same suite.
    WebKit,
    /// `wasm-bindgen-cli`, of exactly the version in `Cargo.lock`, for its test runner.
    ///
    /// It precedes [`Tool::WasmBindgen`] on PATH, because wasm-pack looks for the runner beside `wasm-bindgen`.
    WasmTestRunner,
    /// `wasm-bindgen` alone, of the same version.
    WasmBindgen,
    /// `wasm-pack`, for running the wasm tests by hand.
    WasmPack,
    /// `trunk`, the bundler of the page.
    Trunk,
    /// `valgrind`, which counts instructions.
    Valgrind,
    /// Python 3. Only the suite `compat` asks for it.
    Python,
    /// The Postgres server, for the tests of the document server.
    Postgres,
    /// Prometheus and `promtool`, for the tests of `quorate advise`.
    Prometheus,
    /// `haproxy` and `nginx`, for the drill of the tag server.
    Proxies,
    /// `cargo-mutants`. Only `cargo xtask mutants` asks for it.
    Mutants,
    /// `cargo-fuzz`. Only the suite `fuzz` asks for it.
    Fuzz,
    /// `cargo-deny`. Only the suite `licences` asks for it.
    Deny,
    /// `cargo-about`, which writes the notices of the release files.
    About,
}

impl Tool {
    /// Whether tests that need it are skipped without it. The other tools need no help from the system.
    pub(crate) const fn is_optional(self) -> bool {
        matches!(
            self,
            Self::Browser
                | Self::BrowserDriver
                | Self::Firefox
                | Self::WebKit
                | Self::Valgrind
                | Self::Python
                | Self::Postgres
                | Self::Prometheus
                | Self::Proxies
        )
    }

    /// Whether its absence means that an installation failed, or that a variable is wrong.
    pub(crate) fn is_obtainable(self) -> bool {
        browser::chosen(self).is_some() || system::can_install(self)
    }

    /// Whether it is built from source where it is missing.
    const fn takes_minutes(self) -> bool {
        matches!(
            self,
            Self::WasmTestRunner
                | Self::WasmBindgen
                | Self::WasmPack
                | Self::Trunk
                | Self::Mutants
                | Self::Fuzz
                | Self::Deny
                | Self::About
        )
    }
}

/// What `cargo xtask ci` installs.
const MINIMAL: &[Tool] = &[
    Tool::WasmTarget,
    Tool::Node,
    Tool::Browser,
    Tool::BrowserDriver,
    Tool::WasmTestRunner,
    Tool::WasmBindgen,
    Tool::Trunk,
    Tool::Postgres,
    Tool::Prometheus,
];

/// What release builds and `wasm-pack test` need in addition.
const ADDITIONAL: &[Tool] = &[Tool::WasmOpt, Tool::WasmPack];

/// Which tools to install.
#[derive(Debug, Args)]
pub(crate) struct Options {
    /// Leave out wasm-opt and wasm-pack, which `check`, `test` and `serve` do not need
    #[arg(long)]
    minimal: bool,
}

/// What was found or installed, and what could not be.
#[derive(Debug, Default)]
pub(crate) struct Toolbox {
    wanted: BTreeSet<Tool>,
    /// Directories to put in front of PATH, for children only.
    directories: Vec<PathBuf>,
    /// How to get each tool that is missing, as a sentence with the command to run.
    missing: BTreeMap<Tool, String>,
    /// The browsers and drivers that were found, by the variables that name them to tests.
    browsers: BTreeMap<&'static str, PathBuf>,
}

impl Toolbox {
    /// Finds the tools, installing what is missing. Never fails as a whole: what could not be
    /// installed is remembered and told where it is needed.
    pub(crate) fn prepare(workspace: &Workspace, tools: &[Tool]) -> Self {
        let mut toolbox = Self::default();
        toolbox.extend(workspace, tools);
        toolbox
    }

    /// Adds the tools that it has not looked for yet.
    pub(crate) fn extend(&mut self, workspace: &Workspace, tools: &[Tool]) {
        for &tool in BTreeSet::from_iter(tools) {
            if !self.wanted.insert(tool) {
                continue;
            }
            let mut found = self.add(workspace, tool);
            // A variable that names the wrong file is a mistake to report, and no reason to install.
            if found.is_err() && browser::chosen(tool).is_none() && system::install(tool) {
                found = self.add(workspace, tool);
            }
            if let Err(explanation) = found {
                eprintln!("missing: {explanation}");
                self.missing.insert(tool, explanation);
            }
        }
    }

    /// As [`Toolbox::prepare`], for a command that is of no use without any of the tools: what is
    /// missing is an error before another tool is built for minutes.
    pub(crate) fn complete(workspace: &Workspace, tools: &[Tool]) -> Result<Self, Error> {
        Self::require_quick(workspace, tools)?;
        let toolbox = Self::prepare(workspace, tools);
        toolbox.require(tools)?;
        Ok(toolbox)
    }

    /// Installs the tools that need no long build, and fails if one of them is missing.
    pub(crate) fn require_quick(workspace: &Workspace, tools: &[Tool]) -> Result<(), Error> {
        let quick: Vec<Tool> = tools
            .iter()
            .copied()
            .filter(|tool| !tool.takes_minutes())
            .collect();
        Self::prepare(workspace, &quick).require(&quick)
    }

    /// An error that names everything missing among `tools`, with the way to get it.
    pub(crate) fn require(&self, tools: &[Tool]) -> Result<(), Error> {
        let ways: Vec<String> = tools
            .iter()
            .filter_map(|tool| self.missing.get(tool).cloned())
            .collect();
        if ways.is_empty() {
            Ok(())
        } else {
            Err(Error::Missing(ways))
        }
    }

    /// How to get the first of `tools` that is missing.
    pub(crate) fn first_missing(&self, tools: &[Tool]) -> Option<&str> {
        tools
            .iter()
            .find_map(|tool| self.missing.get(tool))
            .map(String::as_str)
    }

    /// A command with the tools on its PATH, and the browsers in their variables.
    pub(crate) fn command(&self, program: &str) -> Command {
        let mut command = process::command_on(program.as_ref(), Some(self.path()));
        command.env("PATH", self.path()).envs(&self.browsers);
        command
    }

    /// The Chrome or Chromium found by [`Toolbox::prepare`].
    pub(crate) fn browser(&self) -> Option<&Path> {
        self.browsers.get("CHROME").map(PathBuf::as_path)
    }

    fn add(&mut self, workspace: &Workspace, tool: Tool) -> Result<(), String> {
        match tool {
            Tool::WasmTarget => rust_target::ensure(cargo::WASM),
            Tool::BareTarget => rust_target::ensure(rust_target::BARE),
            Tool::Node => node::check(),
            Tool::WasmOpt => self.add_directory(wasm_opt::ensure()),
            Tool::Browser | Tool::BrowserDriver | Tool::Firefox | Tool::WebKit => {
                let program = browser::find(tool)?;
                self.browsers
                    .extend(browser::variable(tool).map(|name| (name, program)));
                Ok(())
            }
            Tool::WasmBindgen => self.add_directory(
                bindgen::ensure(workspace).map_err(|error| format!("wasm-bindgen ({error})")),
            ),
            Tool::WasmTestRunner => {
                let version = workspace.locked_version("wasm-bindgen");
                let version = version.map_err(|error| error.to_string())?;
                self.add_directory(cargo_tool::wasm_bindgen_cli(&version).ensure())
            }
            Tool::WasmPack => self.add_directory(cargo_tool::wasm_pack().ensure()),
            Tool::Trunk => self.add_directory(cargo_tool::trunk().ensure()),
            Tool::Mutants => self.add_directory(cargo_tool::mutants().ensure()),
            Tool::Fuzz => self.add_directory(cargo_tool::fuzz().ensure()),
            Tool::Deny => self.add_directory(cargo_tool::deny().ensure()),
            Tool::About => self.add_directory(cargo_tool::about().ensure()),
            Tool::Valgrind => valgrind::check(),
            Tool::Prometheus => self.add_directory(servers::prometheus()),
            Tool::Proxies => self.add_directory(servers::proxies()),
            Tool::Python => python::check(),
            Tool::Postgres => self.add_directory(postgres::find()),
        }
    }

    fn add_directory(&mut self, found: Result<Option<PathBuf>, String>) -> Result<(), String> {
        self.directories.extend(found?);
        Ok(())
    }

    fn path(&self) -> OsString {
        let before = env::var_os("PATH").unwrap_or_default();
        let directories = self
            .directories
            .iter()
            .cloned()
            .chain(env::split_paths(&before));
        env::join_paths(directories).unwrap_or(before)
    }

    fn export_line(&self) -> String {
        let quoted = self.directories.iter().map(|directory| {
            let text = directory.to_string_lossy();
            shlex::try_quote(&text)
                .expect("a path has no NUL")
                .into_owned()
        });
        let parts: Vec<String> = quoted.chain([r#""$PATH""#.to_owned()]).collect();
        format!("export PATH={}", parts.join(":"))
    }
}

/// Installs what a plain `trunk serve` needs.
pub(crate) fn prepare_for_trunk(workspace: &Workspace) -> Result<(), Error> {
    Toolbox::complete(workspace, &[Tool::WasmTarget])?;
    trunk_cache::provide(workspace)
}

/// Installs every tool and prints, alone on standard output, the line that puts them on PATH.
pub(crate) fn print_path(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    let wanted = [MINIMAL, if options.minimal { &[] } else { ADDITIONAL }].concat();
    let toolbox = Toolbox::prepare(workspace, &wanted);
    println!("{}", toolbox.export_line());
    toolbox.require(&wanted)?;
    // ESLint and TypeScript.
    toolbox.install_locked(&workspace.path("npm"))
}

#[cfg(test)]
mod tests {
    use super::{Tool, Toolbox};
    use std::path::PathBuf;

    #[test]
    fn the_export_line_survives_odd_directories() {
        let toolbox = Toolbox {
            directories: vec![PathBuf::from("a b/$x"), PathBuf::from("c")],
            ..Toolbox::default()
        };
        assert_eq!(toolbox.export_line(), r#"export PATH='a b/$x':c:"$PATH""#);
    }

    #[test]
    fn only_what_needs_a_missing_tool_fails() {
        let mut toolbox = Toolbox::default();
        toolbox.missing.insert(Tool::Browser, "get one".to_owned());
        assert!(toolbox.require(&[Tool::Trunk]).is_ok());
        let error = toolbox
            .require(&[Tool::Trunk, Tool::Browser])
            .expect_err("it is missing");
        assert!(error.to_string().contains("get one"), "{error}");
    }
}
