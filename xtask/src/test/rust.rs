//! The suites that Cargo and wasm-pack run.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::ValueEnum as _;

use super::beyond_ci;
use super::context::{Context, Ran, before_counting, counted, use_all_seeds};
use super::part::{self, Part};
use super::plan::Selection;
use crate::cargo::{self, Profile};
use crate::counts::Counts;
use crate::error::Error;
use crate::process;
use crate::sweep::Simulation;
use crate::workspace::Workspace;

/// Unit, property and integration tests of the native crates. The quick tier has those of the kernel and the
/// simulator, and CI the others.
pub(super) fn native(context: &Context) -> Ran {
    let mut counts = Counts::default();
    for mut cargo in native_commands(context).map_err(before_counting)? {
        if matches!(context.selection, Selection::Quick | Selection::Ci) {
            cargo.args(["--", beyond_ci::SKIP_MODULES]);
        }
        counts += counted(&mut cargo)?;
    }
    if !cargo::has_public_data(context.workspace) {
        counts += Counts::skipped(
            "the tests on public traces and histories",
            "../shared/data is missing",
        );
    }
    Ok(counts)
}

fn native_commands(context: &Context) -> Result<Vec<Command>, Error> {
    let workspace = context.workspace;
    let test = |packages: &[String], targets: &str| {
        let mut cargo = cargo_test(context, packages);
        cargo.arg(targets);
        cargo
    };
    Ok(match context.selection {
        Selection::Quick => vec![test(&part::quick_crates(workspace)?, "--tests")],
        Selection::Ci => {
            let integration_only = beyond_ci::UNIT_TESTS.map(String::from);
            let elsewhere = [
                part::quick_crates(workspace)?,
                part::crates(workspace, &Part::PROGRAMS)?,
                integration_only.to_vec(),
            ];
            let mut libraries = part::crates(workspace, Part::value_variants())?;
            libraries.retain(|name| !elsewhere.iter().any(|list| list.contains(name)));
            vec![
                test(&libraries, "--tests"),
                test(&integration_only, "--test=*"),
                programs(context)?,
            ]
        }
        Selection::All | Selection::ReleaseCheck => {
            let mut commands = vec![test(&selected_crates(context)?, "--tests")];
            if context.parts.contains(&Part::Sim) {
                commands.push(test(&[cargo::SCHEMA_TESTS.into()], "--tests"));
            }
            commands
        }
    })
}

/// The native crates of the parts that are tested.
fn selected_crates(context: &Context) -> Result<Vec<String>, Error> {
    part::crates(context.workspace, context.parts)
}

/// The command that tests the programs and the tools.
pub(super) fn programs(context: &Context) -> Result<Command, Error> {
    let mut names = part::crates(context.workspace, &Part::PROGRAMS)?;
    names.retain(|name| name != beyond_ci::CRATE);
    let mut cargo = cargo_test(context, &names);
    cargo.arg("--tests");
    Ok(cargo)
}

/// The tests of one crate, in the build of the `native` suite.
pub(super) fn one_crate(
    workspace: &Workspace,
    package: &str,
    arguments: &[String],
    is_full: bool,
) -> Result<(), Error> {
    // Cargo would suggest the name of some dependency.
    if workspace.locked_version(package).is_err() {
        let names = part::quick_crates(workspace)?.join(", ");
        let text = format!("no crate is named `{package}`; pass a name such as {names}");
        return Err(Error::Other(text));
    }
    let mut cargo = cargo::command(workspace);
    cargo::native_tests(workspace, cargo.arg("test"), &[package]);
    if is_full {
        use_all_seeds(&mut cargo);
    }
    let mut options = arguments.iter().take_while(|argument| *argument != "--");
    if !options.any(|option| {
        ["--lib", "--test", "--doc", "--bin", "--example"]
            .iter()
            .any(|it| option.starts_with(it))
    }) {
        // The examples in the documentation are compiled again on every run.
        cargo.arg("--tests");
    }
    let counts = counted(cargo.args(arguments)).map_err(|(_, error)| error)?;
    match (counts.passed, counts.failed) {
        (0, 0)
            if !arguments
                .iter()
                .any(|it| it == "--no-run" || it == "--list") =>
        {
            Err(Error::Other(format!(
                "no test of {package} matches; to list them, run: cargo xtask test -p {package} -- --list"
            )))
        }
        (_, 0) => Ok(()),
        _ => Err(Error::Reported),
    }
}

/// The crates with exhaustive searches in a test program `search`, which `--tests` leaves out.
const SEARCHED: [&str; 2] = ["quorate-crdt", "quorate-replica"];

/// More seeds of each simulation than the `native` suite runs, and the exhaustive searches, in the same build.
pub(super) fn seeds(context: &Context) -> Ran {
    let mut counts = Counts::default();
    let crates = selected_crates(context).map_err(before_counting)?;
    for simulation in Simulation::value_variants() {
        let [package, ..] = simulation.tests();
        if !crates.iter().any(|name| name == package) {
            continue;
        }
        let mut cargo = context.in_background("cargo");
        simulation.select(context.workspace, cargo.arg("test"), simulation.ci_seeds());
        let ran = counted(&mut cargo)?;
        // A filter that matches nothing passes.
        if ran == Counts::default() {
            return Err((counts, Error::Other(format!("{simulation:?} has no test"))));
        }
        counts += ran;
    }
    for package in SEARCHED {
        if crates.iter().any(|name| name == package) {
            let mut cargo = context.in_background("cargo");
            cargo::native_tests(context.workspace, cargo.arg("test"), &[package]);
            counts += counted(cargo.args(["--test", "search"]))?;
        }
    }
    Ok(counts)
}

/// The examples in the documentation.
pub(super) fn documentation(context: &Context) -> Ran {
    let crates = selected_crates(context).map_err(before_counting)?;
    counted(cargo_test(context, &crates).arg("--doc"))
}

/// A minute of fuzzing each for what CRDTs decode, what documents receive and load, and what Raft
/// decodes. Inputs that reach new code are kept in `core/fuzz/corpus`, and one that fails in
/// `core/fuzz/artifacts`.
pub(super) fn fuzz(context: &Context) -> Result<Counts, Error> {
    // AddressSanitizer needs a nightly compiler. Panics and hangs are found without it.
    let run = if has_nightly() {
        ["+nightly", "fuzz", "run"]
    } else {
        ["fuzz", "run", "--sanitizer=none"]
    };
    let mut counts = Counts::default();
    for (target, corpora) in [
        ("decode", &["corpus/decode", "seeds"][..]),
        ("document", &["corpus/document", "document-seeds"]),
        ("message", &["corpus/message"]),
    ] {
        let fuzz = context.workspace.path("core/fuzz");
        let corpus = fuzz.join(corpora[0]);
        fs::create_dir_all(&corpus).map_err(Error::file(&corpus))?;
        let mut cargo = context.tools.command("cargo");
        cargo.args(run).arg(target).args(corpora);
        let outcome = process::run(cargo.args(["--", "-max_total_time=60"]).current_dir(fuzz));
        counts += Counts::one(outcome.is_ok());
        if let Err(error) = outcome {
            counts.failures.push(error.to_string());
        }
    }
    Ok(counts)
}

/// Whether a nightly toolchain is installed that is new enough to build the crates.
fn has_nightly() -> bool {
    let numbers = env!("CARGO_PKG_RUST_VERSION").split('.');
    let oldest: Vec<u32> = numbers.filter_map(|it| it.parse().ok()).collect();
    let mut rustup = process::command("rustup");
    rustup.args(["run", "nightly", "rustc", "--version"]);
    rustup.output().is_ok_and(|output| {
        let text = String::from_utf8_lossy(&output.stdout);
        process::version_in(&text).is_some_and(|version| process::is_at_least(version, &oldest))
    })
}

/// The tests of `wasm-tests`, and the unit tests of the pages and the bindings, in Node.
pub(super) fn wasm_in_node(context: &Context) -> Ran {
    let mut cargo = wasm_test(context);
    if context.selection == Selection::Ci {
        // This leaves the digests, the codecs and damaged input, where the width of `usize` matters.
        cargo.args(["--no-default-features", "--features=wasm-tests/serde"]);
        // The three devices' tests have their released links.
        cargo.args(["--test=shared", "--bin=quorate-devices"]);
        return counted(cargo.args(["--test=dashboard", "--test=laboratory"]));
    }
    counted(cargo.arg("--tests"))
}

/// The tests of `wasm-tests` in headless Chrome.
pub(super) fn wasm_in_chrome(context: &Context) -> Ran {
    let mut cargo = wasm_test(context);
    cargo.arg("--test=shared");
    cargo.env("WASM_BINDGEN_USE_BROWSER", "1");
    // The defaults of 20 and 5 seconds are too short for a busy machine.
    cargo.env("WASM_BINDGEN_TEST_TIMEOUT", "600");
    cargo.env("WASM_BINDGEN_TEST_DRIVER_TIMEOUT", "60");
    name_the_browser(context, &mut cargo).map_err(before_counting)?;
    counted(&mut cargo)
}

/// Checks that `wasm-pack test` works. The suites above run all of the tests, so this one runs a few.
pub(super) fn wasm_pack(context: &Context) -> Ran {
    let mut wasm_pack = context.in_background("wasm-pack");
    wasm_pack.args(["test", "--node", "wasm-tests"]);
    counted(wasm_pack.args(["--", "codec"]))
}

/// Tells the runner which browser to use, because it ignores `CHROME`.
fn name_the_browser(context: &Context, cargo: &mut Command) -> Result<(), Error> {
    if let Some(browser) = context.tools.browser() {
        let capabilities = write_capabilities(context.workspace, browser)?;
        cargo.env("WASM_BINDGEN_TEST_WEBDRIVER_JSON", capabilities);
    }
    Ok(())
}

/// Writes `wasm-tests/webdriver.json` once more, with the path of the browser in it.
///
/// That file lifts the driver's limit for a script. The tests keep the page's only thread busy, and a script of the
/// runner that is under way when they begin waits for their end: on a slow machine for more than the 30 seconds that
/// a driver allows by default.
fn write_capabilities(workspace: &Workspace, browser: &Path) -> Result<PathBuf, Error> {
    let usual = workspace.path("wasm-tests/webdriver.json");
    let usual = fs::read_to_string(&usual).map_err(Error::file(&usual))?;
    let file = workspace.target().join("webdriver.json");
    fs::write(&file, with_browser(&usual, browser)).map_err(Error::file(&file))?;
    Ok(file)
}

fn with_browser(capabilities: &str, browser: &Path) -> String {
    let path = browser.display().to_string();
    let path = path.replace('\\', r"\\").replace('"', "\\\"");
    capabilities.replacen("\"args\"", &format!("\"binary\": \"{path}\", \"args\""), 1)
}

fn cargo_test(context: &Context, packages: &[String]) -> Command {
    let packages: Vec<&str> = packages.iter().map(String::as_str).collect();
    let mut cargo = context.in_background("cargo");
    cargo.args(["test", "--no-fail-fast"]);
    cargo::native_tests(context.workspace, &mut cargo, &packages);
    cargo
}

/// `.cargo/config.toml` names the runner.
fn wasm_test(context: &Context) -> Command {
    let mut cargo = context.command("cargo");
    cargo
        .args(["test", "--no-fail-fast", "--target", cargo::WASM])
        .args(["--profile", Profile::Development.name()])
        .args(cargo::wasm_crates())
        .envs([cargo::OPTIMIZED_CRDTS]);
    cargo
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_browser_of_another_place_gets_the_same_time_for_a_script() {
        let usual = include_str!("../../../wasm-tests/webdriver.json");
        let capabilities = with_browser(usual, Path::new(r"C:\chrome.exe"));
        assert!(capabilities.contains(r#""binary": "C:\\chrome.exe", "args""#));
        assert!(capabilities.contains(r#""script": 600000"#));
    }
}
