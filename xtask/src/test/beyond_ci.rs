//! The tests that CI leaves to the full tier, within the suites that it runs.
//!
//! A test says so by its name. Mark one only if it is slow, and CI has other tests of the same product. Tests of stored
//! fixtures and of the manual's samples stay in CI. Browser tests have tags instead.

/// The argument that skips the Rust modules whose names end in `_slow`.
pub(super) const SKIP_MODULES: &str = "--skip=_slow::";

/// The end of the name of a slow test file in `npm/consumers`.
pub(super) const FILE_ENDING: &str = ".slow.test.js";

/// The native crate of which CI runs no test. A name cannot say that, because its cost is in compiling.
pub(super) const CRATE: &str = "quorate-arrange";

/// Native crates of which CI runs only the integration tests. Their unit tests would compile them a second time.
pub(super) const UNIT_TESTS: [&str; 3] =
    ["quorate-advisor", "quorate-manifests", "quorate-recordings"];
