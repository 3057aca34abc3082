//! Maps the chapter names in old links to the current slugs.
//!
//! Up to version 0.4.0, a chapter's scenario was named after its title. Such a link still opens its own run, and the
//! page offers to open the current chapter. If the chapter no longer exists, the run opens without a story.

/// The old name of each chapter that still exists, and its slug.
const NAMES: [(&str, &str); 6] = [
    ("Two edits collide", "merges"),
    ("A late duplicate", "late-delta"),
    ("Pruning a tombstone", "tombstones"),
    ("A leader is cut off", "elections"),
    ("A split vote", "split-vote"),
    ("A crash during an order", "order-survives"),
];

/// The slug for the name of a scenario. A newer link already has the slug as its name.
pub(super) fn slug(name: &str) -> &str {
    let renamed = NAMES.iter().find(|(old_name, _)| *old_name == name);
    renamed.map_or(name, |(_, slug)| slug)
}
