//! The tree of all pages, which every page shows. It follows the groups and the order of `docs/README.md`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use html_escape::encode_text;

use crate::page::Page;
use crate::paths::{relative, served_at};

pub(crate) const HOME: &str = "docs/README.md";

/// The group of the pages that no index lists, such as the changelog.
const OTHERS: &str = "Examples and project";

/// Each group's name, with the source and the title of its pages.
pub(crate) struct Tree(Vec<(String, Vec<(String, String)>)>);

impl Tree {
    /// Arranges pages, which are keyed by their source. Each appears once.
    pub(crate) fn of(pages: &BTreeMap<String, Page>) -> Self {
        let mut places: Vec<(&str, &str)> = Vec::new();
        let links = pages.get(HOME).map_or(&[][..], |home| &home.links);
        let first = links.iter().find(|it| !it.group.is_empty());
        // The introduction links to pages that also have a place in a group.
        let (introduction, listed): (Vec<_>, Vec<_>) =
            links.iter().partition(|it| it.group.is_empty());
        for link in listed.into_iter().chain(introduction) {
            // The README of a crate is an ordinary page.
            let folder = link.target.strip_suffix("README.md");
            let folder = folder.filter(|it| it.starts_with("docs/"));
            if let Some((folder, index)) = folder.zip(pages.get(&link.target)) {
                // A folder with its own index is a group, in the order of that index.
                let listed = index.links.iter().map(|it| &it.target);
                let all = [&link.target].into_iter().chain(listed).chain(pages.keys());
                let inside = all.filter(|it| it.starts_with(folder));
                places.extend(inside.map(|it| (index.title.as_str(), it.as_str())));
            } else {
                let grouped = first.filter(|_| link.group.is_empty()).unwrap_or(link);
                places.push((&grouped.group, &link.target));
            }
        }
        places.extend(pages.keys().map(|source| (OTHERS, source.as_str())));

        let (mut tree, mut seen) = (Self(Vec::new()), BTreeSet::from([HOME]));
        for (group, source) in places {
            if let Some(page) = pages.get(source).filter(|_| seen.insert(source)) {
                tree.add(group, (source.to_owned(), page.title.clone()));
            }
        }
        tree
    }

    /// The tree as the page `current` shows it, with only its own group expanded.
    pub(crate) fn html(&self, current: &str) -> String {
        let mut html = String::new();
        for (index, (group, pages)) in self.0.iter().enumerate() {
            let has_current = pages.iter().any(|(source, _)| source == current);
            let is_open = has_current || index == 0 && current == HOME;
            let open = if is_open { " open" } else { "" };
            let _ = write!(
                html,
                "<details{open}><summary>{}</summary><ul>",
                encode_text(group)
            );
            for (source, title) in pages {
                let link = relative(&served_at(current), &served_at(source));
                let mark = if source == current {
                    " aria-current=\"page\""
                } else {
                    ""
                };
                let _ = write!(
                    html,
                    "<li><a href=\"{link}\"{mark}>{}</a></li>",
                    encode_text(title)
                );
            }
            html.push_str("</ul></details>\n");
        }
        html
    }

    fn add(&mut self, group: &str, page: (String, String)) {
        match self.0.iter_mut().find(|(name, _)| name == group) {
            Some((_, pages)) => pages.push(page),
            None => self.0.push((group.to_owned(), vec![page])),
        }
    }
}
