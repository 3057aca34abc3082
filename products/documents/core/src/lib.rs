//! Quorate's documents: nested maps, lists and texts, with sync, presence, undo and storage.
//!
//! This crate is internal: use it as `quorate::crdt`. It is built on the event store of `quorate-crdt`.
//!
//! - A [`Doc`] holds the data, and merges updates.
//! - A [`SyncedDoc`] adds the sync protocol, presence and the log.
//! - [`inspect`] explains a saved document.
#![no_std]
#![forbid(unsafe_code)]
#![deny(clippy::float_arithmetic)]
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

extern crate alloc;

pub mod doc;
pub mod inspect;
pub mod sync;

pub use doc::Doc;
pub use sync::SyncedDoc;
