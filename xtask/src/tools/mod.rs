//! The programs that the commands need, and how a machine without them gets them.
//!
//! A script that installs into the user's own directories breaks other projects, and one that only
//! names what is missing leaves the work to the reader. Here each tool is looked for on PATH first
//! and used if its version is right; what is missing is installed into a cache of its own, one
//! directory per tool and version, and put on PATH for child processes only. A tool that cannot be
//! installed from here is explained with the exact command to run, and only what needs it fails.

mod browser;
mod cargo_tool;
mod conda;
mod debian;
mod node;
mod postgres;
mod prometheus;
mod python;
mod rust_target;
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

pub(crate) use browser::{browser_from_environment, driver_from_environment, headless_shell};
pub(crate) use cargo_tool::{TRUNK_VERSION, WASM_PACK_VERSION};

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
    /// `wasm-bindgen-test-runner` and `wasm-bindgen`, of exactly the version in `Cargo.lock`.
    WasmBindgen,
    /// `wasm-pack`, for running the wasm tests by hand.
    WasmPack,
    /// `trunk`, the bundler of the page.
    Trunk,
    /// `valgrind`, which counts instructions. Only measurements ask for it.
    Valgrind,
    /// Python 3. Only the suite `compat` asks for it.
    Python,
    /// The Postgres server, for the tests of the document server.
    Postgres,
    /// Prometheus and `promtool`, for the tests of `quorate advise`.
    Prometheus,
    /// `cargo-mutants`. Only `cargo xtask mutants` asks for it.
    Mutants,
    /// `cargo-fuzz`. Only the suite `fuzz` asks for it.
    Fuzz,
    /// `cargo-deny`. Only the suite `licences` asks for it.
    Deny,
}

impl Tool {
    /// Whether it is built from source where it is missing.
    const fn takes_minutes(self) -> bool {
        matches!(
            self,
            Self::WasmBindgen
                | Self::WasmPack
                | Self::Trunk
                | Self::Mutants
                | Self::Fuzz
                | Self::Deny
        )
    }
}

/// What `cargo xtask check` and `cargo xtask test` install.
const MINIMAL: &[Tool] = &[
    Tool::WasmTarget,
    Tool::Node,
    Tool::Browser,
    Tool::BrowserDriver,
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
    /// Directories to put in front of PATH, for children only.
    directories: Vec<PathBuf>,
    /// How to get each tool that is missing, as a sentence with the command to run.
    missing: BTreeMap<Tool, String>,
    /// The browser to start, if one was asked for and found.
    browser: Option<PathBuf>,
}

impl Toolbox {
    /// Finds the tools, installing what is missing. Never fails as a whole: what could not be
    /// installed is remembered and told where it is needed.
    pub(crate) fn prepare(workspace: &Workspace, tools: &[Tool]) -> Self {
        let wanted: BTreeSet<Tool> = tools.iter().copied().collect();
        let mut toolbox = Self::default();
        debian::install_missing(&wanted);
        for tool in wanted {
            if let Err(explanation) = toolbox.add(workspace, tool) {
                eprintln!("missing: {explanation}");
                toolbox.missing.insert(tool, explanation);
            }
        }
        toolbox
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

    /// A command run as after the line that `cargo xtask tools` prints: nothing but PATH differs.
    pub(crate) fn command(&self, program: &str) -> Command {
        let mut command = process::command(program);
        if !self.directories.is_empty() {
            command.env("PATH", self.path());
        }
        command
    }

    /// The browser found by [`Toolbox::prepare`].
    pub(crate) fn browser(&self) -> Option<&Path> {
        self.browser.as_deref()
    }

    fn add(&mut self, workspace: &Workspace, tool: Tool) -> Result<(), String> {
        match tool {
            Tool::WasmTarget => rust_target::ensure(cargo::WASM),
            Tool::BareTarget => rust_target::ensure(rust_target::BARE),
            Tool::Node => node::check(),
            Tool::WasmOpt => self.add_directory(wasm_opt::ensure()),
            Tool::Browser => browser::find().map(|browser| self.browser = Some(browser)),
            Tool::BrowserDriver => browser::check_driver(),
            Tool::WasmBindgen => {
                let version = workspace.locked_version("wasm-bindgen");
                let version = version.map_err(|error| error.to_string())?;
                self.add_directory(cargo_tool::wasm_bindgen_cli(version).ensure())
            }
            Tool::WasmPack => self.add_directory(cargo_tool::wasm_pack().ensure()),
            Tool::Trunk => self.add_directory(cargo_tool::trunk().ensure()),
            Tool::Mutants => self.add_directory(cargo_tool::mutants().ensure()),
            Tool::Fuzz => self.add_directory(cargo_tool::fuzz().ensure()),
            Tool::Deny => self.add_directory(cargo_tool::deny().ensure()),
            Tool::Valgrind => valgrind::check(),
            Tool::Prometheus => self.add_directory(prometheus::ensure()),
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
            text.chars().fold(String::new(), |mut quoted, character| {
                if "\"\\$`".contains(character) {
                    quoted.push('\\');
                }
                quoted.push(character);
                quoted
            })
        });
        let parts: Vec<String> = quoted.chain(["$PATH".to_owned()]).collect();
        format!("export PATH=\"{}\"", parts.join(":"))
    }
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
        assert_eq!(toolbox.export_line(), r#"export PATH="a b/\$x:c:$PATH""#);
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
