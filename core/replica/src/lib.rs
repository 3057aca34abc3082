//! Quorate's replica of a keyspace: named values and tags in a cluster, with their sync protocol, storage and pruning.
//!
//! This crate is internal: use it as `quorate::crdt`.
//!
//! - A [`Keyspace`](keyspace::Keyspace) keeps many named values in one event store.
//! - A [`Replica`] syncs and prunes a keyspace in a cluster. The dashboard's sets run on it.
//!
//! The crate `quorate-tag-store` adds a log, an index and a change feed, for servers.
#![no_std]
#![forbid(unsafe_code)]
#![deny(clippy::float_arithmetic)]
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

extern crate alloc;

#[doc(hidden)]
pub mod internal;
pub mod keyspace;

mod replica;

pub use replica::*;
