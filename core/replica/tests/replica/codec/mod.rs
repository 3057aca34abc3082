//! Messages and operations as bytes. The checks of the corpus are those of the CRDTs' tests.
//!
//! The modules marked *shared* also run in WebAssembly, where `test` is another attribute.

pub use std::prelude::v1::test;

/// Shared: one of everything, byte for byte.
pub mod corpus;
/// Shared: every damage to the corpus.
#[path = "../../../../crdt/tests/crdt/codec/damage.rs"]
pub mod damage;
mod operations;
mod released;
/// Shared: the stores of the corpus.
#[path = "../../../../crdt/tests/crdt/codec/stores.rs"]
pub mod stores;
mod sync;
#[path = "../../../../crdt/tests/crdt/codec/write.rs"]
mod write;
