//! The seeded simulation of documents.
//!
//! It is a program of its own, because `cargo xtask test` optimizes only the simulations.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

pub use std::prelude::v1::test;

pub mod documents;
