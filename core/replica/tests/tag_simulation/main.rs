//! The seeded simulations of `TagReplica`, and of what a `Replica` sends.
//!
//! It is a program of its own, because `cargo xtask test` optimizes only the simulations.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

pub use std::prelude::v1::test;

mod costs;
mod network;
mod removed_names;
pub mod tag_replicas;
mod writes;
