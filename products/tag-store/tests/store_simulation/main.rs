//! The seeded simulation of tag stores. It shares its network and one oracle with the simulations of `Replica`.
//!
//! It is a program of its own, because `cargo xtask test` optimizes only the simulations.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

#[path = "../../../../core/replica/tests/tag_simulation/network.rs"]
mod network;
#[allow(dead_code, reason = "the simulation of `TagReplica` uses the rest")]
#[path = "../../../../core/replica/tests/tag_simulation/removed_names.rs"]
mod removed_names;
mod tags;
#[path = "../../../../core/replica/tests/tag_simulation/writes.rs"]
mod writes;
