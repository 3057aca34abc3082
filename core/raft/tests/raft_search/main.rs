//! Bounded exhaustive searches of the shipped step function.
//!
//! - `node` gives one node every short sequence of inputs, and the specification judges each step.
//! - `cluster` runs several nodes in episodes, and checks the properties that the specification is meant to give.
//!
//! `QUORATE_DEPTH=1` searches one level deeper, and adds the searches that are too slow for CI. `QUORATE_SEARCH`
//! selects the searches whose names contain it.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

mod cluster;
mod fingerprint;
mod host;
mod node;
mod runner;
mod search;
