//! Sets from outside, and the histories that break the rules one by one.
//!
//! The modules marked *shared* also run in WebAssembly, where `test` is another attribute.

pub use std::prelude::v1::test;

mod auto_prune;
mod auto_prune_model;
mod batches;
/// Shared: the named histories.
pub mod counterexamples;
mod getters;
mod hostile;
mod large_merges;
mod merge;
mod partial_responses;
mod pruning;
mod removed_names;
mod smaller;
mod vectors;
mod ways;
