//! The text of every section, as the JSON that `search.js` indexes.

use std::collections::BTreeMap;

use crate::page::Page;
use crate::paths::{relative, served_at};

/// Where the sections are served.
pub(crate) const SECTIONS: &str = "manual/search.json";

/// One object for each section. Its `id` is its address, relative to the file.
pub(crate) fn sections(pages: &BTreeMap<String, Page>) -> String {
    let mut objects = Vec::new();
    for (source, page) in pages {
        let address = relative(SECTIONS, &served_at(source));
        for section in &page.sections {
            objects.push(format!(
                r#"{{"id":{},"page":{},"heading":{},"text":{},"languages":{}}}"#,
                string(&format!("{address}#{}", section.anchor)),
                string(&page.title),
                string(&section.heading),
                string(&section.text),
                string(&Vec::from_iter(section.languages.clone()).join(" ")),
            ));
        }
    }
    format!("[\n{}\n]\n", objects.join(",\n"))
}

/// A JSON string in which each run of white space and control characters is one space.
fn string(text: &str) -> String {
    let words = text.split(|it: char| it.is_whitespace() || it.is_control());
    let line = words
        .filter(|it| !it.is_empty())
        .collect::<Vec<_>>()
        .join(" ");
    format!("\"{}\"", line.replace('\\', r"\\").replace('"', "\\\""))
}
