//! Stores, deltas and full states as bytes.
//!
//! The modules marked *shared* also run in WebAssembly, where `test` is another attribute.

pub use std::prelude::v1::test;

mod compact;
/// Shared: one of everything, byte for byte, and every damage to it.
pub mod corpus;
mod operations;
mod retired;
mod round_trips;
mod sizes;
mod sync;
mod version_1;
mod version_2;
mod write;
