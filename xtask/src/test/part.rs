//! The parts of the project. Each is a top-level folder or a product, and has the native crates in that folder.

use clap::ValueEnum;

use super::suite::Suite;
use crate::error::Error;
use crate::workspace::Workspace;

/// The crate that re-exports the kernel. It also re-exports products, so its tests compile them.
const FACADE: &str = "quorate";

/// The readers of recorded load. No simulator uses them.
const READERS: &str = "quorate-recordings";

/// A top-level folder, or a folder of `products/`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Part {
    /// The kernel, natively and as WebAssembly, and the programs that use it through npm
    Core,
    /// The simulators, and the readers of recorded load
    Sim,
    /// The dashboard, the laboratory and Measure
    Web,
    /// The advisor and its workbench
    Advisor,
    /// Documents, with their servers, clients, editors and page
    Documents,
    /// The tag store, which has no I/O
    TagStore,
    /// `quorate-client`
    Client,
    /// `quorate-node`
    Node,
    /// The tag server
    Tags,
    /// The program `quorate`
    Cli,
    /// The npm package
    Npm,
    /// The tests that run as WebAssembly
    WasmTests,
    /// The project's commands
    Xtask,
}

impl Part {
    /// The parts that `cargo xtask test` runs by default.
    pub(super) const QUICK: [Self; 2] = [Self::Core, Self::Sim];

    /// The parts whose programs the suites in JavaScript start, and the tools, which share their dependencies.
    pub(super) const PROGRAMS: [Self; 5] =
        [Self::Cli, Self::Client, Self::Node, Self::Tags, Self::Xtask];

    fn name(self) -> String {
        let value = self.to_possible_value().expect("no part is hidden");
        value.get_name().to_owned()
    }

    fn folder(self) -> String {
        match self {
            Self::Advisor | Self::Documents | Self::TagStore => format!("products/{}", self.name()),
            _ => self.name(),
        }
    }

    /// The suites that test it. The full tier's are among them.
    pub(super) const fn suites(self) -> &'static [Suite] {
        use Suite::{
            Compat, Consumers, Doc, E2e, Engines, Exports, Native, RustClient, Seeds, TagServer,
            WasmChrome, WasmNode,
        };
        match self {
            Self::Core => &[Native, Seeds, Doc, Consumers, WasmNode, Compat],
            Self::Sim => &[Native, Seeds, Doc, WasmNode, Compat],
            Self::Node | Self::Cli => &[Native, Doc, Compat],
            Self::Web => &[E2e, WasmNode, Engines],
            Self::Advisor => &[Native, Doc, Consumers, E2e, WasmNode, Compat],
            Self::Documents => &[
                Native, Seeds, Doc, Consumers, RustClient, E2e, WasmNode, Engines, Compat,
            ],
            Self::Client => &[Native, Doc, RustClient, Compat],
            Self::TagStore => &[Native, Seeds, Doc, TagServer, Compat],
            Self::Tags => &[Native, Doc, TagServer, Compat],
            Self::Npm => &[Exports, Consumers, RustClient, TagServer, Engines, Compat],
            Self::WasmTests => &[WasmNode, WasmChrome],
            Self::Xtask => &[Native],
        }
    }

    /// Whether this directory of `npm/consumers` tests it.
    pub(super) fn has_consumer(self, name: &str) -> bool {
        match self {
            Self::Advisor => name == "autoscaling",
            Self::Documents => name.starts_with("documents/"),
            _ => self.suites().contains(&Suite::Consumers),
        }
    }

    /// A pattern for the names of its files in `web/e2e/tests`, if it has any.
    pub(super) const fn browser_tests(self) -> Option<&'static str> {
        match self {
            Self::Web => Some("spec"),
            Self::Advisor => Some("workbench"),
            Self::Documents => Some("devices"),
            _ => None,
        }
    }
}

/// The native crates of these parts.
pub(super) fn crates(workspace: &Workspace, parts: &[Part]) -> Result<Vec<String>, Error> {
    let folders: Vec<String> = parts.iter().map(|part| part.folder()).collect();
    let mut members = workspace.native_crates()?;
    members.retain(|member| folders.iter().any(|it| member.folder.starts_with(it)));
    Ok(members.into_iter().map(|member| member.name).collect())
}

/// The crates of the quick tier: those of the kernel and the simulator, which compile no product.
pub(super) fn quick_crates(workspace: &Workspace) -> Result<Vec<String>, Error> {
    let mut names = crates(workspace, &Part::QUICK)?;
    names.retain(|name| name != FACADE && name != READERS);
    Ok(names)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_native_crate_belongs_to_one_part_that_tests_it() {
        let workspace = Workspace::locate().unwrap();
        let mut parts = Part::value_variants().to_vec();
        parts.retain(|part| part.suites().contains(&Suite::Native));
        let of_part = |part: &Part| crates(&workspace, &[*part]).unwrap();
        let mut tested: Vec<String> = parts.iter().flat_map(of_part).collect();
        let members = workspace.native_crates().unwrap();
        let mut all: Vec<String> = members.into_iter().map(|member| member.name).collect();
        tested.sort();
        all.sort();
        assert_eq!(tested, all);
    }

    #[test]
    fn a_part_is_a_folder_and_no_suite_has_its_name() {
        let workspace = Workspace::locate().unwrap();
        for part in Part::value_variants() {
            assert!(workspace.path(&part.folder()).is_dir(), "{part:?}");
            assert!(Suite::from_str(&part.name(), false).is_err(), "{part:?}");
        }
    }

    #[test]
    fn the_quick_tier_has_the_kernel_and_the_simulator_but_no_product() {
        let names = quick_crates(&Workspace::locate().unwrap()).unwrap();
        let has = |name: &str| names.iter().any(|it| it == name);
        assert!(has("quorate-raft") && has("quorate-sim"));
        assert!(!has("quorate") && !has("quorate-doc"));
    }
}
