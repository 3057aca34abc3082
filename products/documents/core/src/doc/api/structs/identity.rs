//! The values by which a changed list item without an ID is recognized.
//!
//! Unrelated items share booleans, empty values, and values that other items have too. Any other value, at any depth,
//! identifies its item.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use crate::doc::json::{elements, members};

/// The scalars that identify no item. Neither does an object or an array that has only these.
const BLANKS: [&str; 6] = ["true", "false", "null", "0", "0.0", "\"\""];

/// Deeper values are compared whole, because every level parses its contents again.
const DEEPEST: usize = 8;

/// For each value and the path of its field, the index of the item that has it, or `None` if several have it.
type Holders<'a> = BTreeMap<(&'a str, String), Option<usize>>;

/// For each new item, returns the indices of the old items with which it shares a value that no other old or new item
/// has in that field.
pub(super) fn relatives(old: &[&str], new: &[&str]) -> Vec<BTreeSet<usize>> {
    let old_holders = holders(old);
    let mut relatives = vec![BTreeSet::new(); new.len()];
    for (value, holder) in holders(new) {
        if let (Some(place), Some(&Some(index))) = (holder, old_holders.get(&value)) {
            relatives[place].insert(index);
        }
    }
    relatives
}

/// Returns whether two items have the same identifying strings and numbers, and at least one.
pub(super) fn differ_only_in_blanks(one: &str, other: &str) -> bool {
    let own = scalars(one);
    !own.is_empty() && own == scalars(other)
}

fn scalars(item: &str) -> Vec<(&str, String)> {
    let mut scalars = Vec::new();
    visit_values(item, "", 0, &mut |value, path| {
        if !value.starts_with(['{', '[']) {
            scalars.push((value, path.into()));
        }
    });
    scalars
}

fn holders<'a>(items: &[&'a str]) -> Holders<'a> {
    let mut holders = Holders::new();
    for (index, item) in items.iter().enumerate() {
        visit_values(item, "", 0, &mut |value, path| {
            let holder = holders.entry((value, path.into())).or_insert(Some(index));
            holder.take_if(|other| *other != index);
        });
    }
    holders
}

/// Visits a value and those inside it, except the blank ones. Returns whether it has visited any.
///
/// The elements of an array have one path, because an insertion shifts their indices.
fn visit_values<'a>(
    json: &'a str,
    path: &str,
    depth: usize,
    visit: &mut dyn FnMut(&'a str, &str),
) -> bool {
    let mut has_contents = false;
    if depth < DEEPEST
        && let Some(fields) = members(json)
    {
        for (key, value) in fields {
            has_contents |= visit_values(value, &format!("{path}.{key}"), depth + 1, visit);
        }
    } else if depth < DEEPEST
        && let Some(values) = elements(json)
    {
        let path = format!("{path}[]");
        for value in values {
            has_contents |= visit_values(value, &path, depth + 1, visit);
        }
    } else {
        has_contents = !BLANKS.contains(&json);
    }
    if has_contents {
        visit(json, path);
    }
    has_contents
}
