//! Renders the manual as HTML, so that it is served with the page and its links work offline.
//!
//! `quorate-manual OUT_DIR [REPOSITORY]` writes `OUT_DIR/manual/`: a page for every Markdown file in `docs/` and for
//! every Markdown file that those link to, their images, one stylesheet, the scripts, the text for the search, and
//! `files.json`. That file lists them all for the service worker, as paths relative to `OUT_DIR`. Every link is
//! relative, so the site works below any base path. The installation page names `REPOSITORY`, if it is given.
//!
//! The libraries for search and highlighting come from `node_modules`, which `cargo xtask site` installs.

mod page;
mod paths;
mod search;
mod site;
#[cfg(test)]
mod tests;
mod tree;

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{env, fs};

fn main() -> ExitCode {
    match run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run() -> Result<(), String> {
    let arguments: Vec<_> = env::args_os().skip(1).collect();
    let (folder, repository) = match &arguments[..] {
        [folder] => (folder, None),
        [folder, repository] => (folder, repository.to_str()),
        _ => return Err("pass the site's folder: quorate-manual OUT_DIR [REPOSITORY]".into()),
    };
    let libraries = site::libraries(&checkout())?;
    for (name, bytes) in site::build(&checkout(), repository, libraries)? {
        let path = Path::new(folder).join(name);
        (path.parent().map_or(Ok(()), fs::create_dir_all))
            .and_then(|()| fs::write(&path, bytes))
            .map_err(|error| format!("cannot write {}: {error}", path.display()))?;
    }
    Ok(())
}

/// The repository's root. Cargo's value at run time comes first, because a build may be reused in another checkout.
fn checkout() -> PathBuf {
    let package = env::var_os("CARGO_MANIFEST_DIR");
    PathBuf::from(package.unwrap_or_else(|| env!("CARGO_MANIFEST_DIR").into())).join("../..")
}
