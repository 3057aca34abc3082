//! The chapters in links of versions up to 0.4.0, whose scenarios are named by their titles at that time.
//!
//! Such a link opens its own run, and offers the way back to today's chapter. If that no longer exists, it has no
//! story.

/// The name of each chapter that remains, and its slug.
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
    let renamed = NAMES.iter().find(|it| it.0 == name);
    renamed.map_or(name, |(_, slug)| slug)
}
