//! Random scenarios: repeatable, sound, and with a recovery phase; and what is made of those that fail.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

mod leases;
mod long;
#[cfg(feature = "mutants")]
mod mutants;
mod outside;
mod swarm;
