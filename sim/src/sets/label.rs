//! Short descriptions of what a delta carries: `+milk −bread and 3 more`.

use std::collections::BTreeMap;

use quorate_crdt::{Delta, PathRef};

use crate::values::{counter_path, element_of, set_path};

/// How many elements a label names.
const MAX_NAMES: usize = 2;
/// How many characters of an element a label shows.
const MAX_NAME_CHARS: usize = 16;

/// Describes a delta's net effect on the set. If it has none, names the other value that the delta updates.
pub(crate) fn of_delta(delta: &Delta) -> String {
    of_set_delta(delta).unwrap_or_else(|| {
        let removed = delta.tombstones.iter().map(|tombstone| &tombstone.path);
        let added = delta.live.iter().map(|event| &event.path);
        match removed.chain(added).min() {
            Some(path) if path.is_under(&counter_path()) => "counter update".into(),
            Some(_) => "note update".into(),
            None => "empty delta".into(),
        }
    })
}

/// Describes a delta's net effect on the set, if it has one.
pub(crate) fn of_set_delta(delta: &Delta) -> Option<String> {
    let removed = delta
        .tombstones
        .iter()
        .map(|tombstone| (&tombstone.path, false));
    let added = delta.live.iter().map(|event| (&event.path, true));
    // An add that supersedes another has a tombstone too, so the adds come last and overwrite it.
    let mut paths: BTreeMap<PathRef<'_>, bool> = BTreeMap::new();
    for (path, is_added) in removed.chain(added) {
        paths.insert(path.as_ref(), is_added);
    }
    let set = set_path();
    paths.retain(|path, _| path.is_under(set.as_ref()));
    let changes = paths
        .iter()
        .map(|(path, added)| (element_of(*path), *added));
    (!paths.is_empty()).then(|| of_changes(changes, paths.len()))
}

/// Names the first few of `count` changes, and counts the rest. Each change is an element and whether it is added.
pub(super) fn of_changes(changes: impl Iterator<Item = (String, bool)>, count: usize) -> String {
    let signed = |(mut name, is_added): (String, bool)| {
        if let Some((end, _)) = name.char_indices().nth(MAX_NAME_CHARS) {
            name.replace_range(end.., "…");
        }
        format!("{}{name}", if is_added { '+' } else { '−' })
    };
    let names: Vec<String> = changes.take(MAX_NAMES).map(signed).collect();
    match count.saturating_sub(names.len()) {
        0 => names.join(" "),
        more => format!("{} and {more} more", names.join(" ")),
    }
}
