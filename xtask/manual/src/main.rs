//! Renders the manual as HTML, so that it is served with the page and its links work offline.
//!
//! `quorate-manual OUT_DIR` writes `OUT_DIR/manual/`: a page for every Markdown file in `docs/` and for every Markdown
//! file that those link to, their images, one stylesheet, and `files.json`. That file lists them all for the service
//! worker, as paths relative to `OUT_DIR`. Every link is relative, so the site works below any base path.

mod page;
mod paths;
mod site;
#[cfg(test)]
mod tests;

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
    let [folder] = &arguments[..] else {
        return Err("pass the site's folder as the only argument: quorate-manual OUT_DIR".into());
    };
    for (name, bytes) in site::build(&checkout())? {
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
