//! A test harness for Raft: a cluster that a test drives step by step, and a checker of Raft's invariants.
//!
//! - [`Cluster`]: Raft nodes with simulated disks, a message queue and a clock. Nothing happens until the test asks.
//! - [`Consensus`]: checks Raft's invariants after every step. Both simulators use it too.
//! - [`Ledger`]: the results of the checks, by [`Invariant`].
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod chunks;
mod cluster;
mod consensus;
mod invariant;
mod ledger;
#[cfg(feature = "checking")]
mod spec;

#[doc(hidden)]
pub use cluster::Step;
pub use cluster::{Cluster, ELECTION, HEARTBEAT, Node, Selector, config, group, kind_of, n};
pub use consensus::{Confirmation, Consensus, Disturbance, Reach};
pub use invariant::{Invariant, InvariantGroup};
pub use ledger::{Finding, Ledger, Tally, Violation};
#[cfg(feature = "checking")]
#[doc(hidden)]
pub use spec::{Rule, RuleSet, Spec, Specs};
