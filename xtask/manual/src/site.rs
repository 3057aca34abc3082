//! Collects the manual's files: its pages, what they link to, the stylesheet, the scripts and the list of files.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::path::Path;
use std::{fs, io};

use crate::page::{self, Page, STYLESHEET};
use crate::paths::{is_markdown, served_at};
use crate::search;
use crate::tree::{HOME, Tree};

const STYLES: [&str; 4] = [
    "web/src/shared/styles/tokens.css",
    "web/src/shared/styles/base.css",
    "web/src/shared/styles/masthead.css",
    "xtask/manual/src/manual.css",
];

/// The name and the source of each script.
const SCRIPTS: [(&str, &str); 4] = [
    ("manual.js", "xtask/manual/src/manual.js"),
    ("search.js", "xtask/manual/src/search.js"),
    ("single-click.js", "web/src/shared/single-click.js"),
    ("theme.js", "web/src/shared/theme.js"),
];

/// The grammars of highlight.js that `manual.js` names.
const GRAMMARS: [&str; 7] = ["bash", "javascript", "json", "rust", "shell", "xml", "yaml"];

const INSTALLATION: &str = "docs/install.md";

/// Files by their path on the site.
pub(crate) type Files = BTreeMap<String, Vec<u8>>;

/// Adds every file of the manual to `files`.
///
/// # Errors
///
/// A page, an image, a script or a stylesheet cannot be read.
pub(crate) fn build(
    checkout: &Path,
    repository: Option<&str>,
    mut files: Files,
) -> Result<Files, String> {
    let mut pending =
        pages_in(checkout, "docs").map_err(|error| format!("cannot list docs/: {error}"))?;
    let mut pages = BTreeMap::new();
    while let Some(source) = pending.pop() {
        if !is_markdown(&source) {
            files.insert(served_at(&source), read(checkout, &source)?);
        } else if let Entry::Vacant(entry) = pages.entry(source.clone()) {
            let mut markdown = String::from_utf8_lossy(&read(checkout, &source)?).into_owned();
            if let Some(address) = repository.filter(|_| source == INSTALLATION) {
                markdown = with_repository(&markdown, address)?;
            }
            let page = page::render(checkout, &source, &markdown);
            pending.extend(page.links.iter().map(|link| link.target.clone()));
            entry.insert(page);
        }
    }
    retitle_packages(&mut pages);
    let tree = Tree::of(&pages);
    for (source, page) in &pages {
        files.insert(
            served_at(source),
            page.html(source, &tree.html(source)).into(),
        );
    }
    files.insert(search::SECTIONS.to_owned(), search::sections(&pages).into());
    for (name, source) in SCRIPTS {
        files.insert(format!("manual/{name}"), read(checkout, source)?);
    }
    let styles = STYLES.map(|source| read(checkout, source));
    let styles: Vec<Vec<u8>> = styles.into_iter().collect::<Result<_, _>>()?;
    files.insert(STYLESHEET.to_owned(), styles.concat());
    let names: Vec<String> = files.keys().map(|name| format!("\"{name}\"")).collect();
    let list = format!("[\n{}\n]\n", names.join(",\n"));
    files.insert("manual/files.json".to_owned(), list.into_bytes());
    Ok(files)
}

/// Gives a package's README the title under which the manual's index lists it. Its own is only the package's name.
fn retitle_packages(pages: &mut BTreeMap<String, Page>) {
    let links = pages.get(HOME).map_or(&[][..], |home| &home.links);
    let titles: BTreeMap<String, String> = (links.iter().rev())
        .map(|link| (link.target.clone(), link.text.clone()))
        .collect();
    for (source, page) in pages {
        let is_package_name = (page.title.chars()).all(|c| c.is_ascii_lowercase() || c == '-');
        if let Some(title) = titles.get(source).filter(|_| is_package_name) {
            page.title.clone_from(title);
        }
    }
}

/// The third-party scripts with their licences, at the paths that the import map in `page.html` expects.
///
/// # Errors
///
/// The npm packages are not installed.
pub(crate) fn libraries(checkout: &Path) -> Result<Files, String> {
    let grammars =
        GRAMMARS.map(|name| format!("@highlightjs/cdn-assets/es/languages/{name}.min.js"));
    let others = [
        "@highlightjs/cdn-assets/es/core.min.js",
        "@highlightjs/cdn-assets/LICENSE",
        "minisearch/dist/es/index.js",
        "minisearch/LICENSE.txt",
    ];
    let file = |path: &str| {
        let bytes = read(checkout, &format!("xtask/manual/node_modules/{path}"))
            .map_err(|error| format!("{error}; run `npm ci` in xtask/manual"))?;
        let name = path.replace("@highlightjs/cdn-assets", "highlight");
        Ok((format!("manual/libraries/{name}"), bytes))
    };
    grammars
        .iter()
        .map(String::as_str)
        .chain(others)
        .map(file)
        .collect()
}

/// Puts the repository's address into the commands, and replaces the paragraph that explains its placeholder.
fn with_repository(markdown: &str, address: &str) -> Result<String, String> {
    let parts: Vec<_> = markdown.split("<!-- repository -->").collect();
    let [before, _, after] = parts[..] else {
        return Err(format!(
            "{INSTALLATION} must have one paragraph between two `<!-- repository -->` comments"
        ));
    };
    let after = after
        .replace("git+URL", &format!("git+{address}"))
        .replace("--git URL", &format!("--git {address}"));
    Ok(format!(
        "{before}The repository is at <{address}>. To get a checkout, run `git clone {address}`.{after}"
    ))
}

fn read(checkout: &Path, path: &str) -> Result<Vec<u8>, String> {
    fs::read(checkout.join(path)).map_err(|error| format!("cannot read {path}: {error}"))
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
