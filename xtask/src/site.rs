//! Completes the site after trunk has built the dashboard: the laboratory, Measure, the three devices, the workbench
//! and the manual.
//!
//! Their modules are not linked in `index.html`, because trunk serves nothing until all linked modules are built.

use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{env, fs, thread};

use clap::Args;

use crate::cargo::{self, Profile};
use crate::error::Error;
use crate::other_pages::{WITH_MODULES, WITHOUT_MODULES};
use crate::tools::{Tool, Toolbox};
use crate::workspace::{Workspace, copy_directory, empty_directory};
use crate::{background, pack, process};

/// Part of the script for reloading, which only `trunk serve` adds to the page.
const SERVED: &str = "__TRUNK_ADDRESS__";
/// The variable with the repository's address, which the home page and the installation page then show.
const REPOSITORY: &str = "QUORATE_REPOSITORY";
/// The pages of the manual to which the home page links.
const MANUAL: [&str; 2] = ["manual/index.html", "manual/install.html"];
/// The pages that show a command which installs the npm package.
const INSTALLING: [&str; 2] = ["index.html", "manual/install.html"];
const PLACEHOLDER: &str = include_str!("../../web/src/shared/building.html");
/// The modules that trunk builds.
const MODULES: [&str; 2] = ["quorate-web_bg.wasm", "quorate-engine_bg.wasm"];

/// Where to put the pages.
#[derive(Debug, Args)]
pub(crate) struct Options {
    /// The directory of the site
    #[arg(long)]
    into: Option<PathBuf>,
}

/// Adds the pages to the site that trunk is building, or starts that in the background.
pub(crate) fn run(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    let profile = Profile::release_if(env::var("TRUNK_PROFILE").is_ok_and(|it| it == "release"));
    if let Some(site) = &options.into {
        // Trunk empties the site before it moves the staged files there, and removes their directory last.
        for _ in 0..100 {
            if trunk_directory("TRUNK_STAGING_DIR").is_ok_and(|staged| staged.exists()) {
                thread::sleep(Duration::from_millis(100));
            }
        }
        return build(workspace, profile, site);
    }
    let staged = trunk_directory("TRUNK_STAGING_DIR")?;
    let page = staged.join("index.html");
    let mut html = fs::read_to_string(&page).map_err(Error::file(&page))?;
    if let Some(address) = repository()? {
        html = with_repository(&html, &address);
    }
    fs::write(&page, &html).map_err(Error::file(&page))?;
    for page in &WITHOUT_MODULES {
        page.build(workspace, profile, &staged)?;
    }
    finish_modules(workspace, profile, &staged)?;
    if !html.contains(SERVED) {
        return build(workspace, profile, &staged);
    }
    write_pages(&staged, &WITH_MODULES.map(|page| page.name), PLACEHOLDER)?;
    write_pages(&staged, &MANUAL, PLACEHOLDER)?;
    let program = env::current_exe().map_err(Error::file(workspace.root()))?;
    let mut rest = process::command(&program);
    rest.args(["site", "--into"]);
    rest.arg(trunk_directory("TRUNK_DIST_DIR")?);
    // On Unix, `cargo run` replaces itself with this program, so trunk is the parent.
    background::start_for_parent(&mut rest)
}

/// Adds the npm tarball to a built site, and names it in the pages that show how to install it.
pub(crate) fn add_package(site: &Path, tarball: &Path) -> Result<(), Error> {
    let name = tarball.file_name().unwrap_or_default();
    fs::copy(tarball, site.join(name)).map_err(Error::file(tarball))?;
    let tag = format!(r#"<html data-package="{}""#, name.display());
    for page in INSTALLING.map(|page| site.join(page)) {
        let html = fs::read_to_string(&page).map_err(Error::file(&page))?;
        fs::write(&page, html.replacen("<html", &tag, 1)).map_err(Error::file(&page))?;
    }
    Ok(())
}

/// Makes the modules of a release compress better, and tells the progress bars of their pages the total size.
fn finish_modules(workspace: &Workspace, profile: Profile, site: &Path) -> Result<(), Error> {
    let mut bytes = 0;
    for module in MODULES.map(|name| site.join(name)) {
        if profile == Profile::Release {
            pack::arrange(workspace, &module)?;
        }
        bytes += fs::metadata(&module).map_err(Error::file(&module))?.len();
    }
    let attribute = format!(r#"data-module-bytes="{bytes}""#);
    let others = WITHOUT_MODULES.map(|page| page.name);
    for name in ["index.html"].into_iter().chain(others) {
        let page = site.join(name);
        let html = fs::read_to_string(&page).map_err(Error::file(&page))?;
        let html = html.replacen(r#"data-module-bytes="""#, &attribute, 1);
        fs::write(&page, html).map_err(Error::file(&page))?;
    }
    Ok(())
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

/// The home page with commands that install from the repository, and with a link to it.
fn with_repository(page: &str, address: &str) -> String {
    page.replace(
        "--install-links <var>../quorate</var>",
        &format!("--allow-git=root git+{address}"),
    )
    .replace(
        "--path <var>../quorate</var>/core",
        &format!("--git {address}"),
    )
    .replace(
        "Install it from a clone, here in <var>../quorate</var>.",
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

/// Builds each page below `own`, whatever becomes of the others.
fn build_in(workspace: &Workspace, profile: Profile, own: &Path, site: &Path) -> Result<(), Error> {
    thread::scope(|scope| {
        // Beside the others, because it can wait for the npm registry.
        let manual = scope.spawn(|| {
            publish(&own.join("manual"), site, &MANUAL, |into| {
                build_manual(workspace, into)
            })
        });
        let pages = WITH_MODULES.map(|page| {
            publish(&own.join(page.name), site, &[page.name], |into| {
                page.build(workspace, profile, into)
            })
        });
        let manual = manual.join().expect("no build panics");
        pages.into_iter().chain([manual]).collect()
    })
}

/// Builds into `directory`, and adds the result to the site. After a failure, `pages` show the error.
fn publish(
    directory: &Path,
    site: &Path,
    pages: &[&str],
    build: impl FnOnce(&Path) -> Result<(), Error>,
) -> Result<(), Error> {
    let result = empty_directory(directory)
        .and_then(|()| build(directory))
        .and_then(|()| {
            // The page comes last, because a waiting visitor loads its files at once.
            let page = directory.join(pages[0]);
            let html = fs::read_to_string(&page).map_err(Error::file(&page))?;
            fs::remove_file(&page).map_err(Error::file(&page))?;
            copy_directory(directory, site)?;
            write_pages(site, &pages[..1], &html)
        })
        .inspect(|()| eprintln!("{} is built.", pages[0]));
    if let Err(error) = &result {
        eprintln!("error: {} was not built: {error}", pages[0]);
        let message = error.to_string();
        let reason = html_escape::encode_text(&message);
        let text = format!(
            "This page failed to build: {reason}. Fix the error and save a source file to try again."
        );
        let waiting = "This page is still building, and opens here when it is ready.";
        write_pages(site, pages, &PLACEHOLDER.replace(waiting, &text))?;
    }
    result
}

fn write_pages(site: &Path, pages: &[&str], html: &str) -> Result<(), Error> {
    pages
        .iter()
        .map(|page| site.join(page))
        .try_for_each(|file| {
            fs::create_dir_all(file.parent().unwrap_or(site))
                .and_then(|()| fs::write(&file, html))
                .map_err(Error::file(&file))
        })
}

fn build_manual(workspace: &Workspace, directory: &Path) -> Result<(), Error> {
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
    process::run(cargo.arg(directory).args(repository()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_that_fails_to_build_shows_the_error() {
        let site = env::temp_dir().join(format!("quorate-site-{}", std::process::id()));
        publish(&site.join("own"), &site, &MANUAL, |_| {
            Err(Error::Other("no <npm>".into()))
        })
        .unwrap_err();
        let page = fs::read_to_string(site.join(MANUAL[1])).unwrap();
        fs::remove_dir_all(site).unwrap();
        assert!(
            page.contains("failed to build: no &lt;npm&gt;") && !page.contains("still building")
        );
    }

    #[test]
    fn a_site_with_the_package_has_its_file_and_names_it() {
        let root = env::temp_dir().join(format!("quorate-package-{}", std::process::id()));
        let (site, tarball) = (root.join("site"), root.join("quorate-1.2.3.tgz"));
        let pages = ["index.html", "manual/install.html"];
        write_pages(&site, &pages, include_str!("../../index.html")).unwrap();
        fs::write(&tarball, "package").unwrap();
        add_package(&site, &tarball).unwrap();
        let read = |name| fs::read_to_string(site.join(name)).unwrap();
        let (carried, pages) = (read("quorate-1.2.3.tgz"), pages.map(read));
        fs::remove_dir_all(root).unwrap();
        assert_eq!(carried, "package");
        for page in pages {
            assert!(page.contains(r#"<html data-package="quorate-1.2.3.tgz" lang="en""#));
        }
    }

    #[test]
    fn the_first_screen_installs_from_the_repository() {
        let page = with_repository(include_str!("../../index.html"), "https://example.org/q");
        assert!(!page.contains("../quorate"));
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
