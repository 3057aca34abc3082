//! What users of released versions have on their disks opens, whole.
#![cfg(feature = "serde")]
#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

mod crdt;
mod files;
mod policies;
mod raft;
mod releases;
mod tags;

/// The files of every release, and those that are written today.
#[test]
fn what_was_stored_opens_whole() {
    let readers = [
        crdt::READERS,
        raft::READERS,
        policies::READERS,
        tags::READERS,
    ]
    .concat();
    let samples: Vec<_> = [
        crdt::samples(),
        raft::samples(),
        policies::samples(),
        tags::samples(),
    ]
    .into_iter()
    .flatten()
    .collect();
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/stored");
    files::check(folder, &readers, &samples);
}
