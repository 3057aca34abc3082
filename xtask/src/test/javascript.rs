//! The suites that Node runs: programs that use the packed package, and the page in a browser.

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};

use super::context::{Context, Ran, before_counting, counted};
use super::part::Part;
use super::plan::Selection;
use super::{beyond_ci, rust};
use crate::cargo::Profile;
use crate::counts::Counts;
use crate::error::Error;
use crate::tools::Tool;
use crate::workspace::{Workspace, copy_directory};
use crate::{pack, process, tools};

const CONSUMERS: &str = "npm/consumers";

/// The consumers that are suites of their own.
pub(super) const BUNDLERS: &str = "npm/consumers/package/bundlers";
const ENGINES: &str = "npm/consumers/package/engines";
pub(super) const MANUAL: &str = "npm/consumers/package/manual";
pub(super) const PLATFORMS: &str = "npm/consumers/package/platforms";
pub(super) const RUST_CLIENT: &str = "npm/consumers/documents/rust-client";
pub(super) const TAGS: &str = "npm/consumers/tags";

/// The file in the target directory that describes the native build to a consumer.
const NATIVE_BUILD: &str = "native-build.json";

/// The npm packages in this folder. A subject of `npm/consumers` is either one package, or a folder of them.
fn packages_in(folder: PathBuf) -> Result<Vec<PathBuf>, Error> {
    if folder.join("package.json").is_file() {
        return Ok(vec![folder]);
    }
    let mut packages = Vec::new();
    for entry in fs::read_dir(&folder).map_err(Error::file(&folder))? {
        let path = entry.map_err(Error::file(&folder))?.path();
        if path.is_dir() && !path.ends_with("node_modules") {
            packages.extend(packages_in(path)?);
        }
    }
    packages.sort();
    Ok(packages)
}

/// The path of a consumer within `npm/consumers`, such as `raft/node`.
fn name_of(workspace: &Workspace, consumer: &Path) -> String {
    let name = consumer.strip_prefix(workspace.path(CONSUMERS));
    name.unwrap_or(consumer).display().to_string()
}

/// The suite `consumers`.
pub(super) fn run_selected_consumers(context: &Context) -> Ran {
    let mut selected = packages_in(context.workspace.path(CONSUMERS)).map_err(before_counting)?;
    selected.retain(|path| {
        let name = name_of(context.workspace, path);
        let own_suites = [BUNDLERS, ENGINES, MANUAL, PLATFORMS, RUST_CLIENT, TAGS];
        !own_suites.iter().any(|own| path.ends_with(own))
            && context.parts.iter().any(|part| part.has_consumer(&name))
    });
    run_consumers(context, &selected)
}

/// The suite `engines`, which tests the browsers that it finds in its variables.
pub(super) fn other_engines(context: &Context) -> Ran {
    let mut counts = Counts::default();
    for tool in [Tool::Firefox, Tool::WebKit] {
        if let Some(reason) = context.tools.first_missing(&[tool]) {
            counts += Counts::skipped(&format!("{tool:?}"), reason);
        }
    }
    if counts.skips.len() < 2 {
        counts += run_consumers(context, &[context.workspace.path(ENGINES)])?;
    }
    Ok(counts)
}

/// Runs a consumer that also uses the build of the `native` suite.
pub(super) fn run_with_native_build(context: &Context, consumer: &str) -> Ran {
    describe_native_build(context).map_err(before_counting)?;
    run_consumers(context, &[context.workspace.path(consumer)])
}

/// Writes Cargo's JSON messages, which tell a consumer where the libraries and the programs are.
fn describe_native_build(context: &Context) -> Result<(), Error> {
    let mut cargo = rust::programs(context)?;
    cargo.args(["--no-run", "--message-format=json-render-diagnostics"]);
    let file = context.workspace.target().join(NATIVE_BUILD);
    fs::write(&file, process::capture(&mut cargo)?).map_err(Error::file(&file))
}

/// Tests of each consumer, in a copy outside the package: inside it, imports would find the sources
/// that the tarball forgot.
pub(super) fn run_consumers(context: &Context, consumers: &[PathBuf]) -> Ran {
    let tarball = packed(context).map_err(before_counting)?;
    let (mut total, mut failure) = (Counts::default(), None);
    for consumer in consumers {
        let name = name_of(context.workspace, consumer);
        let files =
            test_files(consumer, context.selection).map_err(|error| (total.clone(), error))?;
        // Without files, Node would run all of them.
        if files.is_empty() {
            continue;
        }
        let needed: &[Tool] = match name.as_str() {
            "tags" => &[Tool::Proxies, Tool::Postgres],
            "documents/node" => &[Tool::Postgres],
            "documents/editors" | "documents/kanban" | "raft/browser" | "sets/replica" => {
                &[Tool::Browser]
            }
            _ => &[],
        };
        if let Some(reason) = context.tools.first_missing(needed) {
            total += Counts::skipped(&name, reason);
            continue;
        }
        let copy = context.workspace.target().join("consumers").join(name);
        set_up(context, consumer, &copy, &tarball).map_err(|error| (total.clone(), error))?;
        let mut node = context.command("node");
        node.args(["--test", "--test-timeout=600000", "--test-reporter=tap"])
            .args(files)
            // The copy does not know where the project is.
            .env("QUORATE_ROOT", context.workspace.root())
            .env(
                "QUORATE_BUILD",
                context.workspace.target().join(NATIVE_BUILD),
            )
            .current_dir(&copy);
        match counted(&mut node) {
            Ok(counts) if counts == Counts::default() => {
                let sentence = format!("no test ran in {}", consumer.display());
                return Err((total, Error::Other(sentence)));
            }
            Ok(counts) => total += counts,
            Err((counts, error)) => {
                total += counts;
                failure.get_or_insert(error);
            }
        }
    }
    match failure {
        Some(error) => Err((total, error)),
        None => Ok(total),
    }
}

/// The test files of a consumer that a tier runs.
fn test_files(consumer: &Path, selection: Selection) -> Result<Vec<PathBuf>, Error> {
    let directory = consumer.join("test");
    let mut files = Vec::new();
    for entry in fs::read_dir(&directory).map_err(Error::file(&directory))? {
        let name = entry.map_err(Error::file(&directory))?.file_name();
        files.push(Path::new("test").join(name));
    }
    if selection == Selection::Ci {
        files.retain(|file| !file.to_string_lossy().ends_with(beyond_ci::FILE_ENDING));
    }
    files.sort();
    Ok(files)
}

/// The Playwright specs against `dist/`, which their own configuration serves.
pub(super) fn end_to_end(context: &Context) -> Ran {
    let directory = context.workspace.path("web/e2e");
    context
        .tools
        .install_locked(&directory)
        .map_err(before_counting)?;
    let project = match (context.selection, context.profile) {
        (Selection::Quick | Selection::Ci, _) => "ci",
        (Selection::All, Profile::Development) => "development",
        (Selection::All, Profile::Release) => "release",
        (Selection::ReleaseCheck, _) => "release-check",
    };
    let mut playwright = context.tools.command("npx");
    playwright
        .args(["--no-install", "playwright", "test"])
        .arg(format!("--project={project}"))
        .args(context.parts.iter().filter_map(|part| part.browser_tests()))
        .current_dir(&directory);
    if context.selection == Selection::All && context.parts.contains(&Part::Web) {
        // The tests of exercises grade their links with the command line.
        describe_native_build(context).map_err(before_counting)?;
        playwright.env(
            "QUORATE_BUILD",
            context.workspace.target().join(NATIVE_BUILD),
        );
    }
    if let Some(browser) = tools::headless_shell() {
        playwright.env("CHROME", browser);
    }
    counted(&mut playwright)
}

fn set_up(context: &Context, from: &Path, to: &Path, tarball: &Path) -> Result<(), Error> {
    if to.exists() {
        fs::remove_dir_all(to).map_err(Error::file(to))?;
    }
    copy_directory(from, to)?;
    context.tools.install_locked(to)?;
    tools::npm_install(
        context
            .tools
            .command("npm")
            .args(["install", "--no-save"])
            .arg(tarball)
            .current_dir(to),
    )
}

/// The tarball that the build of the package left.
pub(super) fn packed(context: &Context) -> Result<PathBuf, Error> {
    let directory = pack::destination(context.workspace, context.profile);
    let entries = fs::read_dir(&directory).map_err(Error::file(&directory))?;
    let mut files = entries.filter_map(|entry| Some(entry.ok()?.path()));
    files
        .find(|file| file.extension() == Some(OsStr::new("tgz")))
        .ok_or_else(|| {
            Error::Other(format!(
                "no tarball in {}; run: cargo xtask pack",
                directory.display()
            ))
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ci_leaves_out_only_the_files_that_are_marked_as_slow() {
        let consumer = Workspace::locate().unwrap().path("npm/consumers/raft/node");
        let mut left_out = test_files(&consumer, Selection::All).unwrap();
        let in_ci = test_files(&consumer, Selection::Ci).unwrap();
        left_out.retain(|file| !in_ci.contains(file));
        let slow = ["test/crashes.slow.test.js", "test/hung-disk.slow.test.js"];
        assert_eq!(left_out, slow.map(Path::new));
    }
}
