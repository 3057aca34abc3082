//! Tests your state machine on a simulated Raft group, under crashes, partitions, disk faults and membership changes.
//!
//! ```
//! use std::collections::BTreeMap;
//!
//! use quorate_simtest::{Group, StateMachine};
//!
//! #[derive(Debug, Default, PartialEq, serde::Serialize, serde::Deserialize)]
//! struct Store(BTreeMap<u64, u64>);
//!
//! impl StateMachine for Store {
//!     type Command = (u64, u64);
//!     type Reply = Option<u64>;
//!
//!     fn apply(&mut self, (key, value): (u64, u64)) -> Option<u64> {
//!         self.0.insert(key, value)
//!     }
//! }
//!
//! // In a `#[test]`: three nodes, a generator of commands, and a range of seeds.
//! Group::<Store>::new(3, |random| (random.below(5), random.next_u64())).check(0..5);
//! ```
//!
//! # What a seed does
//!
//! 1. [`simulate`] runs the node that you ship, [`quorate_host::Node`], on a simulated network and on disks of bytes,
//!    with the [`Faults`] that you allow. It checks that all nodes execute one sequence of commands, each at most once,
//!    that every reply and read is linearizable, that a refused command never runs, and that the group recovers.
//! 2. The node treats commands as opaque bytes, so the same run is valid for any state machine. [`check`] repeats it
//!    with yours: it starts, snapshots, restores and feeds one instance for each process of the run. After every
//!    command, it compares each instance's reply and state with an instance that never restarts, and with a restored
//!    copy.
//! 3. If they differ, it removes commands and restarts until the failure is small, and explains it.
//!
//! The test cannot find a value that is equal on all instances in one process but differs between machines, such as the
//! date, an environment variable or a file.
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod check;
mod disk;
mod faults;
#[cfg(feature = "machine")]
mod group;
mod run;
mod world;

pub use check::{Failure, Problem, Subject, check, check_long};
pub use faults::{Faults, Setup};
#[cfg(feature = "machine")]
pub use group::Group;
pub use quorate_base::Random;
pub use quorate_host::Context;
#[cfg(feature = "machine")]
pub use quorate_host::machine::{Snapshot, StateMachine};
pub use run::{Coverage, Run, Violation};
pub use world::simulate;
