//! Replicas that hold a set, driven step by step.
//!
//! The modules marked *shared* also run in WebAssembly, where `test` is another attribute.

pub use std::prelude::v1::test;

mod alarms;
mod conversation;
/// Shared: the named history.
pub mod counterexamples;
mod door;
mod limits;
mod parts;
mod pruning;
mod replica;
mod superseded;
/// Shared: a set under a key.
pub mod values;
mod waiting;
