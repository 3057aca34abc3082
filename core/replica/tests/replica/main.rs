//! The tests of the keyspace. Those of `Replica` share their oracles with the sets, in `core/crdt/tests`.
//!
//! They also run in WebAssembly, where `test` is another attribute.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

pub use std::prelude::v1::test;

pub mod keyspace;
