//! Builds the pages behind the first screen, as a hook of trunk: the manual, the cluster laboratory and the workbench.
//!
//! They are not among the programs in `index.html`, because trunk serves nothing until all of those are built.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

use clap::Args;

use crate::cargo::{self, Profile};
use crate::error::Error;
use crate::tools::{Tool, Toolbox};
use crate::workspace::{Workspace, copy_directory};
use crate::{laboratory, pack, process, workbench};

/// The variable that makes the hook return at once, and build in the background.
const IN_BACKGROUND: &str = "QUORATE_SITE_IN_BACKGROUND";
/// The variable with the repository's address, which the first screen and the installation page then show.
const REPOSITORY: &str = "QUORATE_REPOSITORY";
const WORKBENCH: &str = "workbench.html";

/// Where to put the pages.
#[derive(Debug, Args)]
pub(crate) struct Options {
    /// The directory of the site
    #[arg(long)]
    into: Option<PathBuf>,
}

/// Makes trunk's hook run this program, so that it does not wait for Cargo's lock while tests are compiled.
pub(crate) fn prepare_hook(trunk: &mut Command, is_in_background: bool) {
    trunk.envs(env::current_exe().map(|program| ("QUORATE_XTASK", program)));
    if is_in_background {
        trunk.env(IN_BACKGROUND, "1");
    }
}

/// Adds the pages to the site that trunk is building, or starts that in the background.
pub(crate) fn run(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    let profile = Profile::release_if(env::var("TRUNK_PROFILE").is_ok_and(|it| it == "release"));
    if let Some(site) = &options.into {
        return build(workspace, profile, site);
    }
    let staged = trunk_directory("TRUNK_STAGING_DIR")?;
    if let Some(address) = repository()? {
        let page = staged.join("index.html");
        let html = fs::read_to_string(&page).map_err(Error::file(&page))?;
        fs::write(&page, with_repository(&html, &address)).map_err(Error::file(&page))?;
    }
    if profile == Profile::Release {
        pack::arrange(workspace, &staged.join("quorate-front_bg.wasm"))?;
    }
    if env::var_os(IN_BACKGROUND).is_none() {
        return build(workspace, profile, &staged);
    }
    let (placeholder, manual) = (workspace.path("web/building.html"), staged.join("manual"));
    fs::create_dir_all(&manual).map_err(Error::file(&manual))?;
    for page in [
        laboratory::PAGE,
        WORKBENCH,
        "manual/index.html",
        "manual/install.html",
    ] {
        fs::copy(&placeholder, staged.join(page)).map_err(Error::file(&placeholder))?;
    }
    let program = env::current_exe().map_err(Error::file(workspace.root()))?;
    // Trunk moves the staged files into place before this has anything to write.
    process::command(&program)
        .args(["site", "--into"])
        .arg(trunk_directory("TRUNK_DIST_DIR")?)
        .stdin(Stdio::null())
        .spawn()
        .map(drop)
        .map_err(Error::file(&program))
}

fn repository() -> Result<Option<String>, Error> {
    match env::var(REPOSITORY).ok().filter(|it| !it.is_empty()) {
        Some(address) if !is_plain_address(&address) => Err(Error::Other(format!(
            "{REPOSITORY} is `{address}`; set it to the repository's https:// address, without a user name or a query"
        ))),
        address => Ok(address),
    }
}

/// Whether an address needs no escaping in HTML, Markdown or a shell. This also keeps a password out of the pages.
fn is_plain_address(address: &str) -> bool {
    let is_plain = |it: char| it.is_ascii_alphanumeric() || "-._~/:%".contains(it);
    let rest = address
        .strip_prefix("https://")
        .or_else(|| address.strip_prefix("http://"));
    rest.is_some_and(|it| !it.is_empty() && it.chars().all(is_plain))
}

/// The first screen with commands that install from the repository, and with a link to it.
fn with_repository(page: &str, address: &str) -> String {
    page.replace(
        "--install-links <var>CHECKOUT</var>",
        &format!("git+{address}"),
    )
    .replace(
        "--path <var>CHECKOUT</var>/core",
        &format!("--git {address}"),
    )
    .replace(
        "<var>CHECKOUT</var> is the folder of Quorate's source.",
        &format!("This builds it from <a href=\"{address}\">the repository</a>."),
    )
}

fn trunk_directory(variable: &str) -> Result<PathBuf, Error> {
    let missing = || {
        Error::Other(format!(
            "{variable} is not set; run `trunk build`, or pass --into"
        ))
    };
    env::var_os(variable).map(PathBuf::from).ok_or_else(missing)
}

fn build(workspace: &Workspace, profile: Profile, site: &Path) -> Result<(), Error> {
    // A build for the previous edit may still be running.
    let own = workspace
        .target()
        .join(format!("site-{}", std::process::id()));
    let result = build_in(workspace, profile, &own, site);
    // Only disk space is at stake.
    let _ = fs::remove_dir_all(&own);
    result
}

/// Builds each page below `own`, and adds it to the site as soon as it is ready.
fn build_in(workspace: &Workspace, profile: Profile, own: &Path, site: &Path) -> Result<(), Error> {
    let [manual, laboratory, workbench] =
        ["manual", "laboratory", "workbench"].map(|name| own.join(name));
    Toolbox::complete(workspace, &[Tool::Node])?.install_locked(&workspace.path("xtask/manual"))?;
    let mut cargo = cargo::command(workspace);
    cargo.args([
        "run",
        "--quiet",
        "--locked",
        "--profile=tool",
        "--package=quorate-manual",
        "--",
    ]);
    process::run(cargo.arg(&manual).args(repository()?))?;
    copy_directory(&manual, site)?;

    laboratory::build(workspace, profile, &laboratory)?;
    // Each page comes after its files, because a placeholder reloads when it is replaced.
    let hold_back = |page: &str| {
        fs::rename(laboratory.join(page), own.join(page)).map_err(Error::file(&laboratory))
    };
    let publish = |page: &str| {
        fs::copy(own.join(page), site.join(page))
            .map(drop)
            .map_err(Error::file(site))
    };
    hold_back(laboratory::PAGE)?;
    hold_back(WORKBENCH)?;
    copy_directory(&laboratory, site)?;
    publish(laboratory::PAGE)?;

    workbench::build(workspace, profile, &workbench)?;
    copy_directory(&workbench, site)?;
    publish(WORKBENCH)
}

#[cfg(test)]
mod tests {
    use super::{is_plain_address, with_repository};

    #[test]
    fn the_first_screen_installs_from_the_repository() {
        let page = with_repository(include_str!("../../index.html"), "https://example.org/q");
        assert!(!page.contains("CHECKOUT"));
        assert_eq!(page.matches("https://example.org/q").count(), 3);
    }

    #[test]
    fn only_a_plain_web_address_is_accepted() {
        assert!(is_plain_address("https://example.org:8443/~a/q.git"));
        for address in [
            "git@example.org:q",
            "https://a:b@example.org",
            "https://example.org/\"",
            "https://",
        ] {
            assert!(!is_plain_address(address), "{address}");
        }
    }
}
