//! Raft under test: nodes that a test moves step by step, and the checker that watches them.
//!
//! - [`Cluster`]: nodes of the kernel with disks, a message queue and a clock, in which nothing happens by
//!   itself.
//! - [`Consensus`]: the properties of Raft, checked after every step. The simulator watches its runs with it,
//!   too.
//! - [`Ledger`]: what checkers found, by [`Invariant`].
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod chunks;
mod cluster;
mod consensus;
mod invariant;
mod ledger;

pub use cluster::{Cluster, ELECTION, HEARTBEAT, Node, Selector, config, group, kind_of, n};
pub use consensus::{Confirmation, Consensus, Disturbance, Reach};
pub use invariant::{Invariant, InvariantGroup};
pub use ledger::{Finding, Ledger, Tally, Violation};
