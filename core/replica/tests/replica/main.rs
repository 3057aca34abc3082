//! The keyspace and `Replica` from outside. They share their oracles with the sets, in `core/crdt/tests`.
//!
//! The modules marked *shared* also run in WebAssembly, where `test` is another attribute.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

pub mod codec;
mod flow;
mod hostile;
mod hosts;
pub mod keyspace;
#[path = "../../../crdt/tests/crdt/epochs/ledger.rs"]
pub mod ledger;
pub mod sets;
