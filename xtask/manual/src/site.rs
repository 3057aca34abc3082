//! Collects the manual's files: its pages, what they link to, the stylesheet and the list of files.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

use crate::page::{self, STYLESHEET};
use crate::paths::{is_markdown, served_at};

const STYLES: [&str; 4] = ["tokens", "base", "masthead", "manual"];

/// Every file of the manual, by its path on the site.
///
/// # Errors
///
/// A page, an image or a stylesheet cannot be read.
pub(crate) fn build(checkout: &Path) -> Result<BTreeMap<String, Vec<u8>>, String> {
    let read = |path: &str| {
        fs::read(checkout.join(path)).map_err(|error| format!("cannot read {path}: {error}"))
    };
    let mut pending =
        pages_in(checkout, "docs").map_err(|error| format!("cannot list docs/: {error}"))?;
    let mut files = BTreeMap::new();
    while let Some(source) = pending.pop() {
        let name = served_at(&source);
        if files.contains_key(&name) {
            continue;
        }
        let mut bytes = read(&source)?;
        if is_markdown(&source) {
            let page = page::render(checkout, &source, &String::from_utf8_lossy(&bytes));
            pending.extend(page.needs);
            bytes = page.html.into_bytes();
        }
        files.insert(name, bytes);
    }
    let styles = STYLES.map(|name| read(&format!("web/styles/{name}.css")));
    let styles: Vec<Vec<u8>> = styles.into_iter().collect::<Result<_, _>>()?;
    files.insert(STYLESHEET.to_owned(), styles.concat());
    let names: Vec<String> = files.keys().map(|name| format!("\"{name}\"")).collect();
    let list = format!("[\n{}\n]\n", names.join(",\n"));
    files.insert("manual/files.json".to_owned(), list.into_bytes());
    Ok(files)
}

/// The Markdown files in a folder and below it.
fn pages_in(checkout: &Path, folder: &str) -> io::Result<Vec<String>> {
    let mut pages = Vec::new();
    for entry in fs::read_dir(checkout.join(folder))? {
        let entry = entry?;
        let path = format!("{folder}/{}", entry.file_name().display());
        if entry.file_type()?.is_dir() {
            pages.extend(pages_in(checkout, &path)?);
        } else if is_markdown(&path) {
            pages.push(path);
        }
    }
    Ok(pages)
}
