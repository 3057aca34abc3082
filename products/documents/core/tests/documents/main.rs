//! The tests of documents, through their public API.
//!
//! They also run in WebAssembly, where `test` is another attribute.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

pub use std::prelude::v1::test;

pub mod damaged;
pub mod doc;
