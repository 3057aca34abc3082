//! The Raft kernel against the paper, against crashes, and against strangers.
//!
//! Most tests run on the cluster of `quorate-testkit`, whose checker looks at every step of every test, whatever
//! the test is about. The scripts (`scripts`) also run in WebAssembly, where `test` is another attribute.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

pub use std::prelude::v1::test;

mod changing;
mod disconnections;
mod elections;
mod faults;
mod hostile;
mod memberships;
mod messages;
mod operating;
mod patterns;
mod phases;
pub mod platforms;
mod random;
mod replication;
mod rivals;
mod rosters;
mod script;
mod scripts;
mod sessions;
mod standstills;
mod steps;
mod successors;
pub mod wire;
