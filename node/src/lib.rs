//! A replicated service from one method.
//!
//! Implement [`StateMachine::apply`], and run a [`Node`] in each of your processes. The nodes elect a leader, agree on
//! the order of commands, store them durably, and take snapshots. Any node accepts commands and reads while a majority
//! is running. This group has one node:
//!
//! ```ignore-windows
//! use quorate_node::{Config, Node, NodeId, StateMachine};
//!
//! #[derive(Default, serde::Serialize, serde::Deserialize)]
//! struct Counter(u64);
//!
//! impl StateMachine for Counter {
//!     type Command = u64;
//!     type Reply = u64;
//!
//!     fn apply(&mut self, amount: u64) -> u64 {
//!         self.0 += amount;
//!         self.0
//!     }
//! }
//!
//! # #[tokio::main(flavor = "current_thread")]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # let temporary = tempfile::tempdir()?;
//! # let directory = temporary.path();
//! let config = Config::new(NodeId(1), directory, "replace this example secret");
//!
//! // The first start founds the group.
//! let node = Node::<Counter>::create(config.clone(), [NodeId(1)]).await?;
//! assert_eq!(node.propose(5).await?, 5);
//! node.close().await?;
//!
//! // Every later start opens the directory.
//! let node = Node::<Counter>::open(config).await?;
//! assert_eq!(node.read(|counter| counter.0).await?, 5);
//! node.close().await?;
//! # Ok(())
//! # }
//! ```
//!
//! `examples/kv.rs` runs three processes. The guide `docs/guides/replicated-service.md` explains it, and
//! `docs/guides/operating-raft.md` covers membership changes, upgrades and backups. For a state in a database,
//! implement [`StateStore`], as `examples/database` does.
//!
//! With the feature `tags`, the module `tags` runs a replicated tag store on the same transport, without Raft.
//!
//! # Tasks and threads
//!
//! All decisions are made by [`quorate_host`], which has no I/O. This crate moves its bytes.
//!
//! | where | work |
//! |---|---|
//! | tasks on your Tokio runtime | the protocol, timers and connections |
//! | the thread `quorate-machine` | `apply`, reads, and snapshots of a state that is not frozen |
//! | the thread `quorate-snapshot` | snapshots of a [frozen](StateMachine::freeze) state, and snapshot checks |
//! | the thread `quorate-journal` | writes and syncs of the log |
//! | Tokio's blocking pool | all other file operations |
//!
//! A slow `apply` therefore delays no heartbeat, but a task that blocks your runtime can.
//!
//! The node reports elections, absent peers, a slow disk and other trouble through [`tracing`]. Install a subscriber to
//! see them. The feature `prometheus` adds metrics. The node needs a Unix system and a local disk.
#![forbid(unsafe_code)]
#![warn(clippy::missing_errors_doc)]

mod backup;
mod config;
mod directory;
mod driver;
mod error;
mod events;
mod machine;
mod metrics;
mod net;
mod node;
#[cfg(feature = "prometheus")]
mod prometheus;
mod start;
mod storage;
#[cfg(feature = "tags")]
pub mod tags;
#[cfg(feature = "tls")]
mod tls;
mod transport;

pub use config::Config;
pub use error::{Error, StartError};
pub use metrics::Histogram;
pub use node::{Node, SessionId};
pub use quorate_base::{Micros, NodeId};
pub use quorate_host::machine::{EncodingError, Snapshot, StateMachine, StateStore};
pub use quorate_host::{
    Context, Divergence, Follower, OnDivergence, OpenError, Outdated, Outvoted, Refusal, Status,
    Stop, Uncertainty,
};
pub use quorate_raft::{Membership, Role};
