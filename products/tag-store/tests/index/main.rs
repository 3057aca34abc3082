//! The tag index and its queries, compared with a scan.
//!
//! These tests also run in WebAssembly, where `test` is another attribute.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

pub use std::prelude::v1::test;

pub mod objects;
pub mod queries;
#[path = "../../../../core/replica/tests/replica/keyspace/replica.rs"]
pub mod replica;
