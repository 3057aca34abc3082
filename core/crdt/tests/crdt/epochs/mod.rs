//! Stores that live by a membership log: fences, closes, readmissions, crashes, and everything that
//! was ever sent still under way.
//!
//! Tables and reports have tests of their own; here the state has to be right. The modules marked
//! *shared* also run in WebAssembly, where `test` is another attribute.

pub use std::prelude::v1::test;

/// Shared: stores, their disks and the log.
pub mod cluster;
/// Shared: the named histories.
pub mod counterexamples;
mod explore;
/// Shared: how a history ends well.
pub mod heal;
/// Shared: random histories against the declarative oracle.
pub mod histories;
/// Shared: the declarative oracle.
pub mod ledger;
/// Shared: ends and beginnings.
pub mod lives;
/// Shared: who returns, and with what.
pub mod returns;
/// Shared: a cluster with all that is under way in it, and the steps of a history.
pub mod world;
