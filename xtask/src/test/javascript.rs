//! The suites that Node runs: programs that use the packed package, and the page in a browser.

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};

use super::context::{Context, Ran, before_counting, counted};
use super::plan::Selection;
use super::{beyond_ci, rust};
use crate::cargo::Profile;
use crate::counts::Counts;
use crate::error::Error;
use crate::tools::Tool;
use crate::workspace::{Workspace, copy_directory};
use crate::{pack, process, tools};

/// The consumers that are suites of their own.
pub(super) const BUNDLERS: &str = "npm/consumers/bundlers";
const ENGINES: &str = "npm/consumers/engines";
pub(super) const MANUAL: &str = "npm/consumers/manual";
pub(super) const PLATFORMS: &str = "npm/consumers/platforms";
pub(super) const RUST_CLIENT: &str = "npm/consumers/rust-client";
pub(super) const TAGS: &str = "npm/consumers/tags";

/// The file in the target directory that describes the native build to a consumer.
const NATIVE_BUILD: &str = "native-build.json";

/// The other directories of `npm/consumers/` that are npm packages.
fn consumers(workspace: &Workspace) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(workspace.path("npm/consumers")) else {
        return Vec::new();
    };
    let mut directories: Vec<PathBuf> = entries
        .filter_map(|entry| Some(entry.ok()?.path()))
        .filter(|path| path.join("package.json").is_file())
        .filter(|path| {
            ![BUNDLERS, ENGINES, MANUAL, PLATFORMS, RUST_CLIENT, TAGS]
                .iter()
                .any(|own| path.ends_with(own))
        })
        .collect();
    directories.sort();
    directories
}

/// The suite `consumers`.
pub(super) fn run_selected_consumers(context: &Context) -> Ran {
    let mut selected = consumers(context.workspace);
    selected.retain(|path| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        context.parts.iter().any(|part| part.has_consumer(&name))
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
        let name = consumer.file_name().unwrap_or_default();
        let files =
            test_files(consumer, context.selection).map_err(|error| (total.clone(), error))?;
        // Without files, Node would run all of them.
        if files.is_empty() {
            continue;
        }
        let needed: &[Tool] = match name.to_str() {
            Some("tags") => &[Tool::Proxies, Tool::Postgres],
            Some("documents") => &[Tool::Postgres],
            Some("editors" | "kanban" | "raft-browser" | "replica") => &[Tool::Browser],
            _ => &[],
        };
        if let Some(reason) = context.tools.first_missing(needed) {
            total += Counts::skipped(&name.to_string_lossy(), reason);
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
        let consumer = Workspace::locate().unwrap().path("npm/consumers/raft");
        let mut left_out = test_files(&consumer, Selection::All).unwrap();
        let in_ci = test_files(&consumer, Selection::Ci).unwrap();
        left_out.retain(|file| !in_ci.contains(file));
        let slow = ["test/crashes.slow.test.js", "test/hung-disk.slow.test.js"];
        assert_eq!(left_out, slow.map(Path::new));
    }
}
