//! Quorate's tag store: a replica with its log, its index and its change feed, for servers.
//!
//! This crate is internal: use it as `quorate::crdt`. Start with [`TagStore`].
#![no_std]
#![forbid(unsafe_code)]
#![deny(clippy::float_arithmetic)]
#![warn(clippy::missing_errors_doc)]

extern crate alloc;

pub mod keyspace;

mod index;
mod store;

pub use store::*;
