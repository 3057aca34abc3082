//! Messages, records and sessions of Raft as bytes.
//!
//! The modules marked *shared* also run in WebAssembly, where `test` is another attribute.

pub use std::prelude::v1::test;

/// Shared: one of everything, byte for byte, and every damage to it.
pub mod corpus;
mod journal;
mod refused;
mod replay;
mod round_trips;
/// Shared: the values of the corpus.
pub mod samples;
mod snapshots;
