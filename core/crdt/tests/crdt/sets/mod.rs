//! Sets and the replicas that hold them, from outside, and the histories that break the rules one by
//! one.
//!
//! The modules marked *shared* also run in WebAssembly, where `test` is another attribute.

pub use std::prelude::v1::test;

mod alarms;
mod auto_prune;
mod auto_prune_model;
mod conversation;
/// Shared: the named histories.
pub mod counterexamples;
mod door;
mod hostile;
mod large_merges;
mod limits;
mod merge;
mod parts;
mod pruning;
mod removed_names;
mod replica;
mod smaller;
mod superseded;
/// Shared: a set under a key.
pub mod values;
