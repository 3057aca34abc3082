//! Tests on the real manual, and on small pages for the cases that it may not contain.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::process::Command;

use pulldown_cmark::{Event, Parser, Tag};

use crate::paths::{is_markdown, relative, resolve};
use crate::{checkout, page, search, site};

/// The addresses outside the manual that its pages link to or embed. The empty one is the site's root.
const OTHER_PAGES: [&str; 5] = [
    "",
    "lab.html",
    "lab.html?embed",
    "measure.html",
    "workbench.html",
];

fn manual() -> BTreeMap<String, String> {
    manual_of(None)
}

fn manual_of(repository: Option<&str>) -> BTreeMap<String, String> {
    let files = site::build(&checkout(), repository, BTreeMap::new()).expect("the manual builds");
    let as_text = |(name, bytes): (_, Vec<u8>)| (name, String::from_utf8_lossy(&bytes).into());
    files.into_iter().map(as_text).collect()
}

fn guide(markdown: &str) -> String {
    let source = "docs/guides/raft.md";
    page::render(&checkout(), source, markdown).html(source, "")
}

/// The values of an attribute in the tags of a page. Text and code samples have no unescaped `<`.
fn attributes<'a>(html: &'a str, name: &str) -> Vec<&'a str> {
    let start = format!(" {name}=\"");
    (html.split('<'))
        .filter_map(|tag| {
            tag.split('>')
                .next()?
                .split_once(&start)?
                .1
                .split('"')
                .next()
        })
        .collect()
}

#[test]
fn every_link_image_and_anchor_resolves() {
    let files = manual();
    let mut anchors = 0;
    for (name, html) in files.iter().filter(|it| it.1.starts_with("<!doctype")) {
        let links = [attributes(html, "href"), attributes(html, "src")].concat();
        for link in links.into_iter().filter(|link| !link.contains(':')) {
            assert!(
                !link.starts_with('/'),
                "{name}: {link} ignores the base path"
            );
            let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = match path {
                "" => name.clone(),
                path => resolve(name, path),
            };
            if OTHER_PAGES.contains(&target.as_str()) {
                continue;
            }
            assert!(files.contains_key(&target), "{name}: {link} is not served");
            if !anchor.is_empty() {
                anchors += 1;
                let ids = attributes(&files[&target], "id");
                assert!(ids.contains(&anchor), "{name}: {link} has no heading");
            }
        }
    }
    assert!(anchors > 100, "only {anchors} anchors were checked");
}

/// The manual serves only some of the Markdown files, and shows a link to source code as text.
#[test]
fn every_link_in_the_repository_leads_to_a_file_and_a_heading() {
    let mut git = Command::new("git");
    git.args([
        "ls-files",
        "--cached",
        "--others",
        "--exclude-standard",
        "*.md",
    ]);
    let listing = String::from_utf8(git.current_dir(checkout()).output().unwrap().stdout).unwrap();
    assert!(listing.contains("CONTRIBUTING.md"));
    let read = |file: &str| fs::read_to_string(checkout().join(file)).unwrap_or_default();
    for source in listing.lines() {
        for event in Parser::new(&read(source)) {
            let Event::Start(Tag::Link { dest_url: link, .. } | Tag::Image { dest_url: link, .. }) =
                event
            else {
                continue;
            };
            let (path, anchor) = link.split_once('#').unwrap_or((&link, ""));
            let target = match path {
                "" => source.to_owned(),
                _ if path.contains(':') => continue,
                _ => resolve(source, path),
            };
            assert!(
                checkout().join(&target).exists(),
                "{source}: {link} does not exist"
            );
            if !anchor.is_empty() && is_markdown(&target) {
                let sections = page::render(&checkout(), &target, &read(&target)).sections;
                let has_heading = sections.iter().any(|section| section.anchor == anchor);
                assert!(has_heading, "{source}: {link} has no heading");
            }
        }
    }
}

#[test]
fn the_list_of_files_names_every_other_file() {
    let mut files = manual();
    let list = files.remove("manual/files.json").expect("it is written");
    let listed: Vec<&str> = list.split('"').skip(1).step_by(2).collect();
    assert_eq!(listed, files.keys().collect::<Vec<_>>());
    for name in [
        "index.html",
        "install.html",
        "guides/raft.html",
        "manual.css",
    ] {
        assert!(files.contains_key(&format!("manual/{name}")), "{name}");
    }
}

#[test]
fn the_tree_lists_every_page_once_and_marks_the_current_one() {
    let files = manual();
    let current = "manual/guides/undo.html";
    let (_, rest) = files[current].split_once("<details").expect("a tree");
    let (tree, _) = rest.split_once("</nav>").expect("its end");
    let mut listed = vec!["manual/index.html".to_owned()];
    listed.extend(
        attributes(tree, "href")
            .iter()
            .map(|it| resolve(current, it)),
    );
    assert_eq!(listed[1], "manual/install.html");
    listed.sort();
    let pages = files.iter().filter(|it| it.1.starts_with("<!doctype"));
    assert!(listed.iter().eq(pages.map(|it| it.0)), "{listed:?}");
    assert!(tree.contains("<details open><summary>Documents<"));
    assert!(!tree.contains(">quorate<"), "{tree}");
    assert!(tree.contains(">The Rust crate</a>"), "{tree}");
    assert!(tree.contains("undo.html\" aria-current"), "{tree}");
}

#[test]
fn a_section_is_indexed_with_the_languages_of_its_samples() {
    let markdown = "# A\n```rust\n```\n```js continued\n```\n```js\n```\n## B\n```json\n```";
    let source = "docs/guides/raft.md";
    let page = page::render(&checkout(), source, markdown);
    let index = search::sections(&BTreeMap::from([(source.to_owned(), page)]));
    let languages = index.split("\"languages\":").skip(1);
    let languages: Vec<_> = languages
        .filter_map(|rest| rest.split('"').nth(1))
        .collect();
    assert_eq!(languages, ["JavaScript Rust", ""]);
}

#[test]
fn no_heading_takes_an_id_of_the_template() {
    for (name, html) in manual().iter().filter(|it| it.1.starts_with("<!doctype")) {
        let ids = attributes(html, "id");
        assert_eq!(
            ids.iter().collect::<BTreeSet<_>>().len(),
            ids.len(),
            "{name}"
        );
    }
}

#[test]
fn the_installation_page_names_the_repository_if_it_is_known() {
    let page = |repository| manual_of(repository)["manual/install.html"].clone();
    let known = page(Some("https://example.org/q.git"));
    assert!(known.contains("npm install --allow-git=root git+https://example.org/q.git"));
    assert!(known.contains("href=\"https://example.org/q.git\""));
    assert!(!known.contains("URL</code>") && !known.contains("--git URL"));
    assert!(page(None).contains("<code>URL</code> is the address"));
}

#[test]
fn a_link_to_source_code_becomes_its_path() {
    let html = guide("[the host](../../core/host/src/lib.rs), [`core/host`](../../core/host)");
    let expected = "<p>the host <span class=\"source\">(<code>core/host/src/lib.rs</code> in the repository)</span>, \
                    <code>core/host</code></p>";
    assert!(html.contains(expected), "{html}");
}

#[test]
fn links_to_pages_keep_their_anchors() {
    let html =
        guide("[a](../README.md#guides) [b](../../CONTRIBUTING.md) [c](https://example.org/a.md)");
    let links = attributes(&html, "href");
    let expected = [
        "../index.html#guides",
        "../project/CONTRIBUTING.html",
        "https://example.org/a.md",
    ];
    assert!(links.ends_with(&expected), "{links:?}");
    assert_eq!(relative("manual/guides/a.html", ""), "../../");
}

#[test]
fn anchors_are_those_of_github() {
    let html = guide("# A <b\n## `Doc.text()`, and *more*?\n## Limits\n### Limits");
    let ids = attributes(&html, "id");
    assert!(
        ids.ends_with(&[
            "a-b",
            "doctext-and-more",
            "limits",
            "limits-1",
            "search-dialog"
        ]),
        "{ids:?}"
    );
    assert!(html.contains("<title>A &lt;b"), "{html}");
}

#[test]
fn annotations_for_tests_and_generators_stay_hidden() {
    let html =
        guide("<!-- begin -->\n\n```json file=policy.json\n{}\n```\n```js continued\n<p>\n```");
    assert!(
        html.contains("<!-- begin -->") && html.contains("&lt;p&gt;"),
        "{html}"
    );
    assert!(
        !html.contains("policy.json") && !html.contains("continued"),
        "{html}"
    );
}
