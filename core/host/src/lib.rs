//! A complete Raft node, without I/O.
//!
//! [`Raft`](quorate_raft::Raft) decides the order of a log. A service needs more: a journal that survives crashes,
//! snapshots, retries that take effect once, linearizable reads, safe membership changes, and protection against nodes
//! that have lost their disks. [`Node`] has all of that logic. A *driver* gives it sockets, files, a clock and a state
//! machine, and makes no decisions of its own.
//!
//! You rarely need this crate directly. `quorate-node` is the driver for Tokio, `RaftNode` is the one for Node.js, and
//! `quorate-simtest` is the one that injects faults.
//!
//! # Writing a driver
//!
//! 1. Lock the node's directory, remove each [`File::Temporary`] and [`File::Incoming`], whose names start with
//!    [`TEMPORARY_PREFIX`], and pass the rest to [`Stored::read`].
//! 2. Call [`Node::create`] on the first start, and [`Node::open`] on every later one.
//! 3. Pass every waiting event to [`Node::handle`]. Events that you pass together share one packet and one sync.
//! 4. Call [`Node::poll`] until it returns `None`, and carry out each [`Output`].
//! 5. Wait for the next event, or until [`Node::deadline`], and continue with step 3.
//!
//! Also give the node its [address](Node::advertise) and the [time of day](Node::set_clock), and dial the addresses in
//! [`Node::profiles`]. A state that survives restarts needs [`Stored::attach_state`], [`Node::poll_commit`] and
//! [`Node::report_progress`]. For the operator, log what [`Node::poll_event`] returns, and serve
//! [`Node::measurements`].
//!
//! This driver runs a group of one node. Its files are in memory, and its state machine echoes each command:
//!
//! ```
//! use std::collections::BTreeMap;
//!
//! use quorate_base::{Micros, NodeId};
//! use quorate_host::{
//!     Execution, Framing, Input, Node, Operation, Options, Output, Replicated, Report, Request, RequestId,
//!     Stored, Task,
//! };
//!
//! let (id, mut now) = (NodeId(1), Micros::ZERO);
//! let (mut files, mut replicated) = (BTreeMap::new(), Replicated::default());
//! let mut node = Node::create(Options::new(id, 0x5eed), Stored::default(), &[id], now)?;
//! let request = Request::Propose(b"hello".to_vec());
//! node.handle(now, Input::Request { id: RequestId(1), request, deadline: Micros::from_secs(10) });
//!
//! let replies = loop {
//!     match node.poll(now) {
//!         Some(Output::Store(job)) => {
//!             for operation in job.operations {
//!                 match operation {
//!                     Operation::Write { file, bytes } => drop(files.insert(file, bytes)),
//!                     Operation::Append { file, bytes } => files.entry(file).or_default().extend(bytes),
//!                     Operation::Rename { from, to } => {
//!                         let bytes = files.remove(&from).unwrap_or_default();
//!                         files.insert(to, bytes);
//!                     }
//!                     _ => {}
//!                 }
//!             }
//!             node.handle(now, Input::Stored(job.id));
//!         }
//!         Some(Output::Task(Task::Apply(batch))) => {
//!             let echo = |commands: &[u8], _| Ok(Execution { replies: commands.to_vec(), digest: None });
//!             let report: Report = replicated.apply(&batch, echo)?;
//!             node.handle(now, Input::Report(report));
//!         }
//!         Some(Output::Task(Task::Snapshot { file, .. })) => {
//!             let contents = replicated.encode();
//!             let report = Report::SnapshotWritten { bytes: contents.len() as u64, digest: None };
//!             files.insert(file, contents);
//!             node.handle(now, Input::Report(report));
//!         }
//!         Some(Output::Executed { replies, .. }) => break replies,
//!         Some(_) => {}
//!         None => now = node.deadline(),
//!     }
//! };
//! assert_eq!(Framing::split_binary(&replies)?, [b"hello"]);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Files
//!
//! | name | contents |
//! |---|---|
//! | `journal` | Raft [records](quorate_raft::Record). Each write is synced and then sealed. |
//! | `node.json` | The IDs of the node, its disk and its group, the [roster](quorate_raft::roster), and a
//! [divergence](Outvoted). |
//! | `snapshot-INDEX` | The SHA-256 of the rest, the [session table](Replicated::encode), and the machine's state. |
//!
//! A file is replaced by writing a temporary file, syncing it, renaming it, and syncing the directory. A storage
//! failure stops the node, because the contents of a file are unknown after a failed sync. Only a snapshot that has not
//! been renamed yet is discarded and taken again.
#![no_std]
#![forbid(unsafe_code)]
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

extern crate alloc;
#[cfg(feature = "machine")]
extern crate std;

mod announcement;
mod backup;
mod bookmark;
mod bugs;
// `quorate inspect` and the simulation read entries. A driver has no need to.
#[doc(hidden)]
pub mod entry;
mod error;
mod events;
mod files;
mod frame;
mod framing;
mod journal;
#[cfg(feature = "machine")]
pub mod machine;
mod node;
mod observer;
mod options;
mod outvoted;
mod replicated;
mod request;
mod roster_file;
mod stored;
mod task;

pub use announcement::{Announcement, Profile};
pub use backup::Backup;
pub use bookmark::Commit;
pub use bugs::Bug;
pub use error::{OpenError, Outdated, Stop, Warning};
pub use events::{Divergence, Identity, Input, LinkId, Output};
pub use files::{File, Job, JobId, Operation, TEMPORARY_PREFIX};
pub use frame::{AuditKind, Frame, FrameError};
pub use framing::Framing;
pub use node::{Follower, Measurements, Node, Status};
pub use observer::Observer;
pub use options::{Laboratory, OnDivergence, Options};
pub use outvoted::Outvoted;
pub use replicated::{ApplyError, Context, Execution, Replicated};
pub use request::{Change, Refusal, Request, RequestError, RequestId, Uncertainty};
pub use stored::Stored;
pub use task::{Applied, Batch, Report, Task};
