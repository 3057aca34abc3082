//! The tests that CI leaves to the full tier, within the suites that it runs.
//!
//! A test that is not listed here runs in CI. List one only if it is slow, and CI has other tests of the same product.
//! Tests of stored fixtures and of the manual's samples stay in CI. Browser tests have tags instead.

/// Native crates of which CI runs no test.
pub(super) const CRATES: [&str; 1] = ["quorate-arrange"];

/// Native crates of which CI runs only the integration tests. Their unit tests would compile them a second time.
pub(super) const UNIT_TESTS: [&str; 4] = [
    "quorate-advisor",
    "quorate-manifests",
    "quorate-sim",
    "quorate-recordings",
];

/// Modules of the integration tests outside the kernel: faults in real processes, and long replays.
pub(super) const MODULES: [&str; 3] = ["chaos::", "published::", "rounds::"];

/// Whole directories of `npm/consumers`.
pub(super) const CONSUMERS: [&str; 2] = ["kanban", "oldest-editors"];

/// Test files of the other consumers.
pub(super) const FILES: [(&str, &str); 5] = [
    (
        "documents",
        "aging cluster crashes follow listeners neighbours odd-arguments releases standby traces upgrade",
    ),
    (
        "editors",
        "restore rich-text-extensions rich-text-input rich-text-placement",
    ),
    ("node", "identities memory"),
    ("raft", "crashes hung-disk"),
    ("tags", "balancer drill slow-disk"),
];
