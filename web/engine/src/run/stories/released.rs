//! The chapters in links of versions up to 0.4.0, whose scenarios are named by their titles at that time.
//!
//! The link of a chapter that no longer exists opens its run without a story.

/// The name of each chapter that remains, and its slug.
pub(super) const NAMES: [(&str, &str); 6] = [
    ("Two edits collide", "merges"),
    ("A late duplicate", "late-delta"),
    ("Pruning a tombstone", "tombstones"),
    ("A leader is cut off", "elections"),
    ("A split vote", "split-vote"),
    ("A crash during an order", "order-survives"),
];
