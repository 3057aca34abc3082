//! The replicated types from outside: laws, oracles after every step, every short history, bytes, and hostile input.
//!
//! The modules marked *shared* also run in WebAssembly, where `test` is another attribute.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

pub use std::prelude::v1::test;

pub mod codec;
pub mod differential;
pub mod epochs;
pub mod hostile;
pub mod identities;
pub mod membership;
pub mod seed;
pub mod sets;
pub mod types;
