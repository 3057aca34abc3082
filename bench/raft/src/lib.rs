//! Benchmarks of Raft in Quorate, raft-rs and openraft.
//!
//! A disk or a socket would hide the cost of the library. So a whole group runs in one thread and in
//! memory: messages arrive immediately and in order, and writes are durable immediately.
//!
//! [`command`] is the state machine, [`subject`] adapts each library, and [`workload`] measures.
//! [`failover`] has its own network, with delays in simulated time.

pub mod command;
#[cfg(feature = "peers")]
pub mod failover;
pub mod subject;
#[cfg(feature = "peers")]
pub mod workload;
