//! The suites: what each is called, needs, tests, and whether this checkout has it.

use clap::ValueEnum;

use super::compat;
use crate::cargo::Profile;
use crate::tools::Tool;
use crate::workspace::Workspace;
use crate::{pack, page};

/// A suite of tests, or a build that later suites test. Those of one [`Lane`] run in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub(crate) enum Suite {
    /// Unit, property and integration tests of native crates; with the public load traces and recorded histories, where
    /// they lie beside the checkout
    Native,
    /// About a CPU minute of seeds for each simulation
    Seeds,
    /// The examples in the Rust API documentation (not in CI)
    Doc,
    /// Everything in `cargo xtask check`
    Check,
    /// The JSON Schema and the generated tables are up to date (release only)
    Schema,
    /// The licences of the Rust dependencies (release only)
    Licences,
    /// Build of the npm package
    Package,
    /// The exports of the npm package against their listing
    Exports,
    /// Programs that use the packed npm package
    Consumers,
    /// The packed npm package in every supported bundler (release only)
    Bundlers,
    /// The packed npm package in Deno, Bun, Next.js and workerd (release only)
    Platforms,
    /// `quorate-node` with TLS, and rolling upgrades of it and of `quorate-tags` from the last release (release only)
    NodeUpgrade,
    /// The commands of docs/install.md, outside the checkout (release only)
    Install,
    /// `quorate-client` against the server and the directories of the npm package
    RustClient,
    /// Processes of `quorate-tags`, with its JavaScript client
    TagServer,
    /// The code samples in the Markdown files
    Manual,
    // It reuses the native programs that the three suites above have listed.
    /// Programs and stored data of released versions, where they lie beside the checkout (not in CI)
    Compat,
    /// Build of the page
    Page,
    /// The page in a real browser
    E2e,
    /// The kernel, the simulator and the unit tests of the pages as WebAssembly, in Node
    WasmNode,
    /// The kernel and the simulator as WebAssembly, in headless Chrome (not in CI)
    WasmChrome,
    /// The site and the npm package in Firefox and `WebKit` (not in CI)
    Engines,
    /// Instructions of six pieces of work against their base (release only)
    Instructions,
    /// A few of the wasm tests, started by wasm-pack (release only)
    WasmPack,
    /// A minute of coverage-guided fuzzing of the decoders (release only)
    Fuzz,
    /// Download sizes against their budgets (release only)
    Size,
}

/// Suites that run one after the other. Lanes run side by side, so that a core compiles while a browser test waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Lane {
    /// Suites that need neither build.
    Native,
    /// The npm package and its users.
    Package,
    /// The page, and the tests that share its build.
    Page,
    /// Suites that need both builds, or an idle machine. They start when the other lanes have ended.
    Last,
}

impl Suite {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Native => "native",
            Self::Seeds => "seeds",
            Self::Doc => "doc",
            Self::Check => "check",
            Self::Schema => "schema",
            Self::Licences => "licences",
            Self::Exports => "exports",
            Self::Fuzz => "fuzz",
            Self::WasmNode => "wasm-node",
            Self::WasmChrome => "wasm-chrome",
            Self::WasmPack => "wasm-pack",
            Self::Package => "package",
            Self::Consumers => "consumers",
            Self::Bundlers => "bundlers",
            Self::Platforms => "platforms",
            Self::RustClient => "rust-client",
            Self::TagServer => "tag-server",
            Self::Install => "install",
            Self::NodeUpgrade => "node-upgrade",
            Self::Compat => "compat",
            Self::Manual => "manual",
            Self::Page => "page",
            Self::E2e => "e2e",
            Self::Engines => "engines",
            Self::Size => "size",
            Self::Instructions => "instructions",
        }
    }

    /// Whether `cargo xtask test` runs it only when it is named.
    pub(super) fn is_release_only(self) -> bool {
        matches!(
            self,
            Self::Schema
                | Self::Licences
                | Self::Bundlers
                | Self::Platforms
                | Self::Install
                | Self::NodeUpgrade
                | Self::Instructions
                | Self::WasmPack
                | Self::Fuzz
                | Self::Size
        )
    }

    pub(super) fn lane(self) -> Lane {
        match self {
            Self::Native
            | Self::Seeds
            | Self::Doc
            | Self::Check
            | Self::Schema
            | Self::Licences
            | Self::Instructions
            | Self::WasmPack
            | Self::NodeUpgrade
            | Self::Fuzz => Lane::Native,
            Self::Package
            | Self::Exports
            | Self::Consumers
            | Self::Bundlers
            | Self::Platforms
            | Self::RustClient
            | Self::TagServer
            | Self::Install
            | Self::Compat
            | Self::Manual => Lane::Package,
            Self::Page | Self::E2e | Self::WasmNode | Self::WasmChrome => Lane::Page,
            Self::Engines | Self::Size => Lane::Last,
        }
    }

    /// The tools without which none of its tests can run.
    pub(crate) fn tools(self, profile: Profile) -> &'static [Tool] {
        match self {
            Self::Native | Self::Seeds | Self::Doc | Self::Check | Self::Schema | Self::Size => &[],
            Self::Fuzz => &[Tool::Fuzz],
            Self::Licences => &[Tool::Deny, Tool::About],
            Self::WasmNode => &[Tool::WasmTarget, Tool::WasmTestRunner, Tool::Node],
            Self::WasmChrome => &[
                Tool::WasmTarget,
                Tool::WasmTestRunner,
                Tool::Browser,
                Tool::BrowserDriver,
            ],
            Self::WasmPack => &[
                Tool::WasmTarget,
                Tool::WasmTestRunner,
                Tool::WasmPack,
                Tool::Node,
            ],
            Self::Instructions => &[Tool::Valgrind],
            Self::Package => pack::tools(profile),
            Self::Page => page::tools(profile),
            Self::Consumers
            | Self::Engines
            | Self::Exports
            | Self::Install
            | Self::NodeUpgrade
            | Self::TagServer => &[Tool::Node],
            Self::Compat => &[Tool::Node, Tool::Python],
            Self::Manual => &[Tool::Node, Tool::Browser, Tool::Postgres],
            Self::Bundlers | Self::Platforms | Self::RustClient | Self::E2e => {
                &[Tool::Node, Tool::Browser]
            }
        }
    }

    /// The builds it tests.
    pub(crate) fn after(self) -> &'static [Suite] {
        match self {
            Self::Exports
            | Self::Consumers
            | Self::Bundlers
            | Self::Platforms
            | Self::RustClient
            | Self::TagServer
            | Self::Install
            | Self::Compat
            | Self::Manual => &[Self::Package],
            Self::E2e => &[Self::Page],
            Self::Engines | Self::Size => &[Self::Package, Self::Page],
            _ => &[],
        }
    }

    /// Whether every git clone has it. The files of `compat` are not in the repository.
    pub(super) fn is_in_every_clone(self) -> bool {
        self != Self::Compat
    }

    /// Whether this checkout has it; a suite that is not there is skipped.
    pub(crate) fn is_present(self, workspace: &Workspace) -> bool {
        let has = |file: &str| workspace.path(file).exists();
        match self {
            Self::NodeUpgrade | Self::Install | Self::Manual => has(".git"),
            Self::Compat => has(compat::PROGRAM),
            // These need only tracked files, so a missing one is a failure.
            _ => true,
        }
    }
}
