//! Paths in the checkout and on the site. Both are relative to their root, with `/` between the parts.

use std::path::Path;

pub(crate) fn is_markdown(path: &str) -> bool {
    Path::new(path).extension().is_some_and(|it| it == "md")
}

/// Where a file of the checkout is served. Files from outside `docs/` go to `manual/project/`.
pub(crate) fn served_at(source: &str) -> String {
    let path = match source.strip_prefix("docs/") {
        Some(inside) => format!("manual/{inside}"),
        None => format!("manual/project/{source}"),
    };
    if let Some(folder) = path.strip_suffix("/README.md") {
        format!("{folder}/index.html")
    } else if let Some(stem) = path.strip_suffix(".md") {
        format!("{stem}.html")
    } else {
        path
    }
}

/// The path that a relative link in the file `from` leads to.
pub(crate) fn resolve(from: &str, link: &str) -> String {
    let mut parts: Vec<&str> = from.split('/').collect();
    parts.pop();
    for part in link.split('/') {
        match part {
            "" | "." => {}
            ".." if parts.last().is_some_and(|last| *last != "..") => drop(parts.pop()),
            part => parts.push(part),
        }
    }
    parts.join("/")
}

/// The relative link from the file `from` to the file `to`.
pub(crate) fn relative(from: &str, to: &str) -> String {
    let (mut from, mut to) = (from, to);
    while let (Some(left), Some(right)) = (from.split_once('/'), to.split_once('/'))
        && left.0 == right.0
    {
        (from, to) = (left.1, right.1);
    }
    "../".repeat(from.matches('/').count()) + to
}
