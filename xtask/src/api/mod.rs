//! The listings of the public API in `xtask/api`, which make every removal and addition show in a diff.

mod listing;
mod rustdoc;

use std::fs;
use std::path::PathBuf;

use clap::{Args, ValueEnum};

use crate::cargo::Profile;
use crate::error::Error;
use crate::tools::Toolbox;
use crate::workspace::Workspace;
use crate::{documentation, pack, process};

/// The libraries that users depend on. The kernel's crates are listed through `quorate`.
const CRATES: [&str; 5] = [
    "quorate",
    "quorate_client",
    "quorate_host",
    "quorate_node",
    "quorate_simtest",
];

/// Which listings to write.
#[derive(Debug, Args)]
pub(crate) struct Options {
    /// Write only these listings [default: both]
    #[arg(value_enum)]
    only: Option<Part>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Part {
    /// The crates, from their documentation
    Rust,
    /// The npm package, from its type declarations
    Npm,
}

/// The name of a listing, and the text that it should have.
type Current = (&'static str, String);

/// Builds what the listings are read from, writes them, and prints what changed.
pub(crate) fn update(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    let mut listings = Vec::new();
    if options.only != Some(Part::Npm) {
        documentation::libraries(workspace, false)?;
        listings.extend(crates(workspace)?);
    }
    if options.only != Some(Part::Rust) {
        let profile = Profile::Development;
        let tools = Toolbox::complete(workspace, pack::tools(profile))?;
        pack::pack(workspace, &tools, profile)?;
        listings.push(package(workspace, &tools, profile)?);
    }
    print!("{}", differences(workspace, &listings));
    for (name, text) in listings {
        let file = file(workspace, name);
        fs::write(&file, text).map_err(Error::file(&file))?;
    }
    Ok(())
}

/// Compares the crates with their listings. Their documentation must have been built.
pub(crate) fn check_crates(workspace: &Workspace) -> Result<(), Error> {
    check(workspace, &crates(workspace)?, "rust")
}

/// Compares the npm package with its listing. It must have been packed.
pub(crate) fn check_package(
    workspace: &Workspace,
    tools: &Toolbox,
    profile: Profile,
) -> Result<(), Error> {
    check(workspace, &[package(workspace, tools, profile)?], "npm")
}

fn check(workspace: &Workspace, listings: &[Current], part: &str) -> Result<(), Error> {
    let differences = differences(workspace, listings);
    if differences.is_empty() {
        return Ok(());
    }
    print!("{differences}");
    Err(Error::Other(format!(
        "the public API differs from its listing. If the changes above are intended, run `cargo xtask api {part}` \
         and commit xtask/api"
    )))
}

fn differences(workspace: &Workspace, listings: &[Current]) -> String {
    let of_one = |(name, current): &Current| {
        // Without a listing, everything is reported as added.
        let listed = fs::read_to_string(file(workspace, name)).unwrap_or_default();
        listing::difference(&listed, current).map(|text| format!("xtask/api/{name}.txt:\n{text}"))
    };
    listings.iter().filter_map(of_one).collect()
}

fn crates(workspace: &Workspace) -> Result<Vec<Current>, Error> {
    let pages = workspace.target().join("doc");
    let list = |name| Ok((name, rustdoc::list(&pages.join(name), name)?));
    CRATES.into_iter().map(list).collect()
}

fn package(workspace: &Workspace, tools: &Toolbox, profile: Profile) -> Result<Current, Error> {
    let mut node = tools.command("node");
    node.arg(workspace.path("npm/exports.js"))
        .arg(pack::staged(workspace, profile));
    Ok(("npm", process::capture(&mut node)?))
}

fn file(workspace: &Workspace, name: &str) -> PathBuf {
    workspace.path(&format!("xtask/api/{name}.txt"))
}
