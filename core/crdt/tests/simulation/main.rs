//! The seeded simulations of tag stores and documents.
//!
//! They are a program of their own, because `cargo xtask test` optimizes this one and no other.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

pub use std::prelude::v1::test;

pub mod documents;
pub mod tag_replicas;
pub mod tags;
