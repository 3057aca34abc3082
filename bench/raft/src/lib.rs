//! Benchmarks of Raft in Quorate, raft-rs and openraft.
//!
//! A disk or a socket would hide the cost of the library. So a whole group runs in one thread and in
//! memory: messages arrive immediately and in order, and writes are durable immediately.
//!
//! [`command`] is the state machine, [`subject`] adapts each library, and [`workload`] measures.

pub mod command;
pub mod subject;
#[cfg(feature = "peers")]
pub mod workload;
