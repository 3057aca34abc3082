//! Lists a crate's public API from the pages that rustdoc wrote.
//!
//! Rustdoc's JSON needs a nightly compiler, and the sources do not show what macros generate. The pages have resolved
//! both macros and re-exports, and `cargo xtask check` builds them anyway.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{fs, io};

use super::listing::SEPARATOR;
use crate::error::Error;

/// The members of each item, by the item's path.
type Items = BTreeMap<String, Vec<String>>;

/// The listing of the crate whose pages are in `folder`.
pub(super) fn list(folder: &Path, name: &str) -> Result<String, Error> {
    let mut items = Items::new();
    read_module(folder, name, &mut items)?;
    let mut listing = String::new();
    for (path, members) in items {
        let _ = writeln!(listing, "{path}");
        for member in members {
            let _ = writeln!(listing, "    {member}");
        }
    }
    Ok(listing)
}

fn read_module(folder: &Path, module: &str, items: &mut Items) -> Result<(), Error> {
    let files: io::Result<BTreeSet<PathBuf>> =
        fs::read_dir(folder).and_then(|all| all.map(|entry| Ok(entry?.path())).collect());
    for file in files.map_err(Error::file(folder))? {
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        if file.is_dir() {
            read_module(&file, &format!("{module}::{name}"), items)?;
            continue;
        }
        let page = || fs::read_to_string(&file).map_err(Error::file(&file));
        let (path, members) = match name.split('.').collect::<Vec<_>>()[..] {
            ["index", "html"] => (module.to_owned(), re_exports(&page()?)),
            [_, item, "html"] => (format!("{module}::{item}"), members(&page()?)),
            _ => continue,
        };
        // The private path of an item has a page too, which only redirects.
        if !members.is_empty() {
            // A function, a type and a macro can have one name.
            items.entry(path).or_default().extend(members);
        }
    }
    Ok(())
}

/// The re-exports that have no page in this module.
fn re_exports(page: &str) -> Vec<String> {
    let listed = between(section(page, "reexports"), "<code>", "</code>");
    listed.map(|html| one_line(&text(html))).collect()
}

/// An item's declaration, its fields or variants, its methods, and the traits that it implements.
fn members(page: &str) -> Vec<String> {
    let Some(html) = between(page, "item-decl\"><code>", "</pre>").next() else {
        return Vec::new();
    };
    let mut members = declaration(&text(html));
    let signatures = between(
        section(page, "implementations"),
        "<h4 class=\"code-header\">",
        "</h4>",
    );
    // Sorted, so that moving a method in its source file does not change the listing.
    let methods: BTreeSet<String> = signatures.map(|html| one_line(&text(html))).collect();
    members.extend(methods);

    let headers = |id| {
        let all = between(section(page, id), "<h3 class=\"code-header\">", "</h3>");
        all.map(|html| implemented(&one_line(&text(html))))
    };
    // The other automatic traits, and this marker, differ between compilers.
    let is_thread_trait = |name: &String| name.ends_with("Send") || name.ends_with("Sync");
    let mut traits: Vec<String> = headers("trait-implementations")
        .filter(|name| name != "impl StructuralPartialEq")
        .chain(headers("synthetic-implementations").filter(is_thread_trait))
        .collect();
    traits.sort();
    traits.dedup();
    if !traits.is_empty() {
        members.push(traits.join(SEPARATOR));
    }
    members
}

/// Splits a declaration into its head and the entries between its braces.
fn declaration(code: &str) -> Vec<String> {
    let mut parts = vec![String::new()];
    let mut is_in_body = false;
    for line in code.lines().filter(|it| !it.trim().starts_with("//")) {
        let starts_entry = line
            .strip_prefix("    ")
            .is_some_and(|rest| !rest.starts_with([' ', '}', ')', '{']));
        if is_in_body && starts_entry {
            parts.push(String::new());
        }
        if let Some(part) = parts.last_mut().filter(|_| line != "}") {
            part.push(' ');
            part.push_str(line);
        }
        is_in_body |= line.ends_with('{');
    }
    parts.iter().map(|part| one_line(part)).collect()
}

/// Shortens `impl<T> Trait<A> for Type<T> where …` to `impl Trait<A>`.
fn implemented(header: &str) -> String {
    let before_type = header.split(" for ").next().unwrap_or_default();
    let mut depth = 0;
    let ends_parameters = |character| {
        depth += i32::from(character == '<') - i32::from(character == '>');
        character == ' ' && depth <= 0
    };
    let name = before_type.split_once(ends_parameters).map(|it| it.1);
    format!("impl {}", name.unwrap_or_default())
}

/// The part of a page below one of rustdoc's own headings.
fn section<'a>(page: &'a str, id: &str) -> &'a str {
    let start = format!("id=\"{id}\" class=");
    let found = page.split("<h2 ").find(|part| part.starts_with(&start));
    found.unwrap_or_default()
}

fn between<'a>(html: &'a str, start: &'a str, end: &'a str) -> impl Iterator<Item = &'a str> {
    let parts = html.split(start).skip(1);
    parts.filter_map(move |part| Some(part.split_once(end)?.0))
}

/// The text of some HTML, without the buttons that rustdoc puts into code.
fn text(html: &str) -> String {
    let mut parts = html.split('<');
    let mut text = parts.next().unwrap_or_default().to_owned();
    for (tag, content) in parts.filter_map(|part| part.split_once('>')) {
        // Attributes and `where` clauses are blocks.
        if tag.trim_start_matches('/').starts_with("div") {
            text.push(' ');
        }
        if !content.starts_with("Show ") && content != "ⓘ" {
            text.push_str(content);
        }
    }
    [
        ("&lt;", "<"),
        ("&gt;", ">"),
        ("&#39;", "'"),
        ("&quot;", "\""),
        ("&amp;", "&"),
    ]
    .iter()
    .fold(text, |text, (entity, character)| {
        text.replace(entity, character)
    })
}

/// Removes what depends on where rustdoc breaks lines.
fn one_line(code: &str) -> String {
    let joined = code.split_whitespace().collect::<Vec<_>>().join(" ");
    let line = joined
        .replace("( ", "(")
        .replace(", )", ")")
        .replace(", }", " }");
    let line = line.trim_end_matches([',', ';', '{', ' ']);
    line.trim_prefix("pub ").to_owned()
}

#[cfg(test)]
mod tests {
    use std::{env, fs};

    use crate::process;

    const SOURCE: &str = "
        mod private {
            #[non_exhaustive]
            #[derive(Clone, PartialEq)]
            pub enum Shape<T> { Dot, Line { from: T, to: [u8; 2] } }
        }
        pub use private::Shape;
        pub mod inner {
            pub struct Cell { pub shown: *const u8, hidden: u8 }
            macro_rules! getter { ($name:ident) => { impl Cell { pub fn $name(&self) -> u8 { self.hidden } } } }
            getter!(get);
            pub trait Machine { fn apply(&mut self); fn freeze(&self) {} }
        }
        pub use inner::Cell;";

    const LISTING: &str = "\
sample
    use inner::Cell
sample::Shape
    #[non_exhaustive] pub enum Shape<T>
    Dot
    Line { from: T, to: [u8; 2] }
    impl Clone | impl PartialEq | impl Send | impl Sync
sample::inner::Cell
    struct Cell
    shown: *const u8
    /* private fields */
    fn get(&self) -> u8
    impl !Send | impl !Sync
sample::inner::Machine
    trait Machine
    fn apply(&mut self)
    fn freeze(&self) { ... }
";

    /// If this fails after a compiler update, rustdoc's pages have changed, and the API has not.
    #[test]
    fn the_pages_of_this_rustdoc_are_understood() {
        let folder = env::temp_dir().join(format!("quorate-rustdoc-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("sample.rs"), SOURCE).unwrap();
        let mut rustdoc = process::command("rustdoc");
        rustdoc.arg("--edition=2024").arg(folder.join("sample.rs"));
        process::capture(rustdoc.arg("--out-dir").arg(&folder)).unwrap();
        let listing = super::list(&folder.join("sample"), "sample");
        fs::remove_dir_all(&folder).unwrap();
        assert_eq!(listing.unwrap(), LISTING);
    }
}
