//! Stores, deltas and full states as bytes.
//!
//! The modules marked *shared* also run in WebAssembly, where `test` is another attribute.

pub use std::prelude::v1::test;

mod compact;
/// Shared: one of everything, byte for byte.
pub mod corpus;
/// Shared: every damage to the corpus.
pub mod damage;
mod retired;
mod round_trips;
mod sizes;
/// Shared: the stores of the corpus.
pub mod stores;
mod version_1;
mod version_2;
mod write;
