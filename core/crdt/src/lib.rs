//! Quorate's sets, counters, registers and maps, the event store under them, and its pruning.
//!
//! This crate is internal: use it as `quorate::crdt`, whose documentation explains the model. Items that are hidden
//! here serve `quorate-replica` and `quorate-doc`, and any release may change them.
//!
//! - `types` interprets events as an [`OrSet`] or another type.
//! - `store` keeps, merges and prunes the events of every type, and `encoding` turns them into bytes.
//! - `membership` and `stability` track which replicas exist, and which events they all have.
//! - `text` stores the characters of documents, because a [`Store`] holds them.
//! - [`seed`] is the classic OR-Set.
#![no_std]
#![forbid(unsafe_code)]
#![deny(clippy::float_arithmetic)]
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

extern crate alloc;

#[doc(hidden)]
pub mod collections;
#[doc(hidden)]
pub mod internal;
#[doc(hidden)]
pub mod text;

mod bugs;
mod delta;
mod dot;
mod encoding;
mod event;
mod greeting;
mod membership;
mod path;
mod replicated;
mod report;
mod stability;
mod store;
mod types;
mod version_vector;

// Rustdoc lists methods in the order of their modules. This puts `OrSet`'s legacy conversions after its own methods.
pub mod seed;

#[cfg(test)]
use quorate_base::Random;
use quorate_base::{Micros, NodeId, codec};

pub use bugs::Bug;
pub use delta::{ApplyError, Delta, FullState, LiveEvent};
pub use dot::{Dot, ReplicaId};
pub use encoding::{EncodingError, UpdateBytes};
pub use event::{Event, ForeignEvent, Live, Payload, Removes, Tombstone, Write};
pub use greeting::{Answer, AnswerError, Greeting, ReconcileError, Update};
pub use membership::*;
pub use path::{Path, PathError, PathRef};
pub use replicated::Replicated;
pub use report::MergeReport;
pub use stability::*;
pub use store::{
    Compaction, EnterError, Entered, Explanation, PartialState, PruneOptions, PruneReport,
    PruneTrigger, ReadmitError, Removal, SizeReport, Store, StoreError,
};
pub use types::{
    AsElement, ClockExhausted, CounterError, Element, EwFlag, GCounter, HybridClock, Kind, Layout,
    LoadError, LwwRegister, MapMut, MapRef, MvRegister, OrMap, OrSet, PnCounter, SetMut, SetRef,
    Sibling, Stamp, Winner, WriteError, newest_stamp,
};
pub use version_vector::VersionVector;
