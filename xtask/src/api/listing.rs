//! The text of an API listing, and the difference between two of them.
//!
//! An item's path is on a line of its own, and its members are indented below it. [`SEPARATOR`] joins several short
//! members on one line.

use std::collections::BTreeSet;
use std::fmt::Write as _;

/// Occurs in no Rust signature and in no name.
pub(super) const SEPARATOR: &str = " | ";

/// The most entries of one kind that a message shows.
const MAX_SHOWN: usize = 40;

/// Describes what `current` removes from `listed` and what it adds, or returns `None` if they have the same entries.
pub(super) fn difference(listed: &str, current: &str) -> Option<String> {
    let (listed, current) = (entries(listed), entries(current));
    let removed = section(
        "Removed or changed. If the manual of the latest release shows these, restore them or write an upgrade step.",
        &listed.difference(&current).collect::<Vec<_>>(),
    );
    let added = section(
        "Added. Once the manual of a release shows these, programs may rely on them.",
        &current.difference(&listed).collect::<Vec<_>>(),
    );
    Some(removed + &added).filter(|text| !text.is_empty())
}

/// Every item, and every member with the path of its item.
fn entries(listing: &str) -> BTreeSet<String> {
    let mut entries = BTreeSet::new();
    let mut item = "";
    for line in listing.lines() {
        if line.starts_with(' ') {
            let members = line.trim().split(SEPARATOR);
            entries.extend(members.map(|member| format!("{item}: {member}")));
        } else {
            item = line;
            entries.insert(item.to_owned());
        }
    }
    entries
}

fn section(title: &str, entries: &[&String]) -> String {
    if entries.is_empty() {
        return String::new();
    }
    let mut text = format!("{title}\n");
    for entry in entries.iter().take(MAX_SHOWN) {
        let _ = writeln!(text, "    {entry}");
    }
    if entries.len() > MAX_SHOWN {
        let _ = writeln!(text, "    and {} more", entries.len() - MAX_SHOWN);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::difference;

    const LISTED: &str = "a::A\n    fn f()\n    Clone | Debug\na::B\n";

    #[test]
    fn an_addition_is_not_reported_as_a_removal() {
        assert_eq!(difference(LISTED, LISTED), None);
        let text = difference(LISTED, &LISTED.replace("Clone", "Clone | Copy")).unwrap();
        assert!(text.starts_with("Added."), "{text}");
        assert_eq!(text.lines().skip(1).collect::<Vec<_>>(), ["    a::A: Copy"]);
    }

    #[test]
    fn a_member_that_moves_to_another_item_is_removed_and_added() {
        let text = difference(LISTED, "a::A\n    Clone | Debug\na::B\n    fn f()\n").unwrap();
        let (removed, added) = text.split_once("Added.").unwrap();
        assert!(removed.starts_with("Removed") && removed.ends_with("a::A: fn f()\n"));
        assert!(added.ends_with("a::B: fn f()\n"));
    }
}
