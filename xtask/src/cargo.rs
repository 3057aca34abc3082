//! The features and profiles that all commands pass to Cargo.
//!
//! Cargo compiles a crate again for every different set of features, including the features of its dependencies. The
//! commands therefore take their arguments from here, and share one native build and one WebAssembly build.

use std::env;
use std::path::PathBuf;
use std::process::Command;

use crate::workspace::Workspace;
use crate::{process, rustc_wrapper};

/// The package that gives every selection of native crates the same features.
const FEATURES: &str = "quorate-features";

/// The native crate that is tested, but is not a default member.
pub(crate) const SCHEMA_TESTS: &str = "quorate-schema-tests";

/// Lints and documentation also cover the code that writes the schema.
pub(crate) const SCHEMA: [&str; 2] = ["--features", "quorate-sim/schema"];

/// The WebAssembly target.
pub(crate) const WASM: &str = "wasm32-unknown-unknown";

/// The crates that only run as WebAssembly, and are therefore tested and linted for that target.
pub(crate) const WASM_ONLY: [&str; 6] = [
    "quorate-engine",
    "quorate-devices",
    "quorate-wasm*",
    "quorate-web",
    "quorate-workbench",
    "wasm-tests",
];

/// The variable that optimizes the CRDTs in a development build, for tests that give them much work.
pub(crate) const OPTIMIZED_CRDTS: (&str, &str) = ("CARGO_PROFILE_WASM_DEV_OPT_LEVEL", "1");

/// The libraries that do the work of a simulation.
const LIBRARIES: &[&str] = &[
    "quorate-autoscale",
    "quorate-base",
    "quorate-crdt",
    "quorate-doc",
    "quorate-host",
    "quorate-raft",
    "quorate-replica",
    "quorate-tag-store",
    "quorate-json",
    "quorate-lincheck",
    "quorate-advisor",
    "quorate-manifests",
    "quorate-recordings",
    "quorate-traces",
    "quorate-sim",
    "quorate-simtest",
    "quorate-testkit",
];

/// LLVM does not inline a function with a larger stack frame, even into its only caller. Small offsets compress better.
pub(crate) const SMALL_FRAMES: &str = "-inline-max-stacksize=96";

/// These passes of LLVM keep values in more locals, which compress badly. Engines optimize loops again anyway.
pub(crate) const FEW_LOCALS: &str =
    "-disable-machine-licm -disable-lsr -enable-scalar-pre=false -enable-load-pre=false";

/// How the page and the npm package are built.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Profile {
    /// Quick to build: no link-time optimization and no `wasm-opt`.
    Development,
    /// What is shipped.
    Release,
}

impl Profile {
    /// The profile that a `--release` flag selects.
    pub(crate) const fn release_if(is_release: bool) -> Self {
        if is_release {
            Self::Release
        } else {
            Self::Development
        }
    }

    /// Its name in `Cargo.toml` and `index.html`.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Development => "wasm-dev",
            Self::Release => "wasm-release",
        }
    }
}

/// Cargo, in the root of the workspace.
pub(crate) fn command(workspace: &Workspace) -> Command {
    let mut cargo = process::command("cargo");
    cargo.current_dir(workspace.root());
    cargo
}

/// Keeps the builder's directories out of a release build, whose panic messages name the sources of dependencies.
pub(crate) fn hide_home(command: &mut Command, target: &str) {
    set_release_flags(command, target, Vec::new());
}

/// Hides the builder's directories in the release build of a page, and makes its modules compress better.
pub(crate) fn release_page(command: &mut Command) {
    let options = FEW_LOCALS.split(' ').chain([SMALL_FRAMES]);
    let flags = options.map(|option| format!("-Cllvm-args={option}"));
    set_release_flags(command, WASM, flags.collect());
}

/// This sets a variable, because trunk passes no arguments to Cargo. Cargo adds it to the flags in
/// `.cargo/config.toml`.
fn set_release_flags(command: &mut Command, target: &str, mut flags: Vec<String>) {
    let home = env::home_dir();
    let cargo_home = env::var_os("CARGO_HOME").map(PathBuf::from);
    // The last match wins.
    for (directory, name) in [(home, "~"), (cargo_home, "~/.cargo")] {
        let Some(directory) = directory else { continue };
        let flag = format!("--remap-path-prefix={}={name}", directory.display());
        if !flag.contains(char::is_whitespace) {
            flags.push(flag);
        } else if target != WASM {
            // `home::erase` covers WebAssembly.
            eprintln!(
                "warning: the built programs may contain `{}`, because Cargo splits flags at spaces",
                directory.display()
            );
        }
    }
    let target = target.to_uppercase().replace('-', "_");
    command.env(format!("CARGO_TARGET_{target}_RUSTFLAGS"), flags.join(" "));
}

/// The arguments that select native packages, or the default members, with the features that are tested.
pub(crate) fn native(workspace: &Workspace, packages: &[&str]) -> Vec<String> {
    let mut arguments = vec![format!("--features={FEATURES}/mutants")];
    if has_public_data(workspace) {
        arguments.push(format!("--features={FEATURES}/traces"));
    }
    if packages.is_empty() || packages.contains(&"quorate-cli") {
        arguments.push("--features=quorate-cli/mutants".into());
    }
    if !packages.is_empty() {
        let selected = packages.iter().chain(&[FEATURES]);
        arguments.extend(selected.map(|name| format!("--package={name}")));
    }
    arguments
}

/// Makes a `cargo test` command use the one native build.
pub(crate) fn native_tests(workspace: &Workspace, cargo: &mut Command, packages: &[&str]) {
    rustc_wrapper::install(cargo.args(native(workspace, packages)));
}

/// The arguments that select the crates that only run as WebAssembly.
pub(crate) fn wasm_crates() -> impl Iterator<Item = String> {
    let packages = WASM_ONLY.iter().map(|name| format!("--package={name}"));
    packages.chain(["--features=quorate-web/mutants".into()])
}

/// Whether the public load traces and recorded histories are beside the checkout.
pub(crate) fn has_public_data(workspace: &Workspace) -> bool {
    ["traces", "histories"]
        .iter()
        .all(|data| workspace.path("../shared/data").join(data).exists())
}

/// The arguments with which trunk builds the dashboard and its engine.
///
/// A command that adds another `--package` to them reuses the page's build of the kernel and the simulator.
pub(crate) const fn page(profile: Profile) -> [&'static str; 8] {
    [
        "--target",
        WASM,
        "--profile",
        profile.name(),
        "--package",
        "quorate-web",
        "--features",
        "quorate-web/mutants",
    ]
}

/// The arguments that set the optimization level of the libraries in a profile. The level is a TOML value.
pub(crate) fn optimized_at(profile: &str, level: &str) -> Vec<String> {
    let setting = |name| format!("--config=profile.{profile}.package.{name}.opt-level={level}");
    LIBRARIES.iter().map(setting).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::{FEATURES, Profile, SCHEMA_TESTS, WASM, command, native};
    use crate::process;
    use crate::workspace::Workspace;

    #[test]
    fn trunk_builds_all_programs_with_the_same_profiles_and_features() {
        for attribute in [
            format!("data-cargo-profile-dev=\"{}\"", Profile::Development.name()),
            format!("data-cargo-profile-release=\"{}\"", Profile::Release.name()),
            "data-cargo-features=\"mutants\"".into(),
        ] {
            let page = include_str!("../../index.html");
            assert_eq!(page.matches(&attribute).count(), 2, "{attribute}");
        }
    }

    /// Each crate that Cargo would build, with its features.
    fn tree(arguments: &[impl AsRef<str>]) -> BTreeSet<String> {
        let mut cargo = command(&Workspace::locate().unwrap());
        cargo.args(["tree", "--locked", "--prefix=none", "--format={p} {f}"]);
        let tree = process::capture(cargo.args(arguments.iter().map(AsRef::as_ref))).unwrap();
        let lines = tree.lines().map(|line| line.trim_end_matches(" (*)"));
        lines
            .filter(|line| !line.is_empty())
            .map(Into::into)
            .collect()
    }

    #[test]
    fn every_selection_of_native_crates_shares_one_build_of_the_libraries() {
        let workspace = Workspace::locate().unwrap();
        for packages in [
            &[][..],
            &["quorate-raft", "quorate-crdt", "quorate-sim"],
            &[SCHEMA_TESTS],
        ] {
            let mut alone = native(&workspace, &[FEATURES]);
            // The test of the schema uses only the libraries.
            alone.extend((packages == [SCHEMA_TESTS]).then(|| "--edges=no-dev".into()));
            let shared = tree(&alone);
            let selected = tree(&native(&workspace, packages));
            let again: Vec<_> = shared.difference(&selected).collect();
            assert!(
                again.is_empty(),
                "{packages:?} gives these further features; add those in xtask/features/Cargo.toml: {again:?}"
            );
        }
    }

    #[test]
    fn the_other_pages_reuse_the_build_of_the_dashboard() {
        let crates = |page: &str| {
            let dashboard = ["--package=quorate-web", "--features=quorate-web/mutants"];
            tree(&[&["--edges=no-dev", "--target", WASM, page], &dashboard[..]].concat())
        };
        let dashboard = crates("--package=quorate-web");
        for page in ["--package=quorate-devices", "--package=quorate-workbench"] {
            let both = crates(page);
            let again: Vec<_> = dashboard.difference(&both).collect();
            assert!(
                again.is_empty(),
                "{page} gives these further features: {again:?}"
            );
        }
    }
}
