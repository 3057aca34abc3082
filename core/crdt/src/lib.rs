//! Conflict-free replicated data types (CRDTs): documents, sets, counters, registers and maps.
//!
//! Each copy of a value is a *replica*. You can edit any replica without coordination. Replicas that have received
//! the same edits hold the same value, whatever the order of delivery.
//!
//! Most programs need only a few types:
//!
//! | Type | Purpose |
//! |---|---|
//! | [`SyncedDoc`] | A document with sync, presence, undo, pruning and storage. Start here; [`sync`] has an example |
//! | [`TagStore`] | Tags and sets that replicate between servers, with storage, queries and pruning |
//! | [`Doc`] | The document itself: nested maps, lists, texts, sets, counters and flags that hold JSON values |
//! | [`ReplicaId`] | Identifies the author of an edit. Every replica needs its own |
//! | [`Replicated`] | The trait that merges, encodes and prunes a `Doc` |
//!
//! This example merges two documents without the sync protocol. It needs the feature `serde`.
//!
//! ```
//! # #[cfg(feature = "serde")] {
//! use quorate::crdt::{Doc, ReplicaId, Replicated};
//! use quorate::{Micros, NodeId};
//!
//! let mut phone = Doc::new(ReplicaId::first(NodeId(1)));
//! let mut laptop = Doc::new(ReplicaId::first(NodeId(2)));
//! phone.edit(Micros(1)).list("shopping").push("milk")?;
//! laptop.edit(Micros(1)).list("shopping").push("bread")?;
//!
//! phone.merge(&laptop)?;
//! laptop.merge(&phone)?;
//! assert_eq!(phone.list("shopping").len(), 2);
//! assert_eq!(phone.to_json().text, laptop.to_json().text);
//! # }
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Other types
//!
//! Use a document unless you have a reason not to. The rest of this page is about the layers below it.
//!
//! | Type | Level | Purpose |
//! |---|---|---|
//! | [`OrSet`] | Low-level | One add-wins set |
//! | [`GCounter`], [`PnCounter`] | Low-level | One counter |
//! | [`LwwRegister`], [`MvRegister`], [`EwFlag`] | Low-level | One value or flag |
//! | [`OrMap`] | Low-level | Nested maps with typed keys, without lists |
//! | [`Keyspace`](keyspace::Keyspace) | Low-level | Many named values, with tags and queries |
//! | [`Replica`] | Low-level | Replicates a keyspace in a cluster whose membership can change |
//! | [`seed`] | Legacy | The classic OR-Set and its JSON format, for importing old data |
//!
//! The set, the counters, the registers, the flag and `OrMap` also implement [`Replicated`].
//!
//! # Events and version vectors
//!
//! Every edit that changes something is an [`Event`]. Its ID is a [`Dot`]: the [`ReplicaId`] of its author and a
//! counter without gaps. An event lists the dots that it supersedes (its [`Kills`]), which are those that were live
//! under its [`Path`] when it was made. The state is therefore a function of the set `C` of events that a replica
//! has seen:
//!
//! ```text
//! live(C) = { x in C : x has a payload, and no event in C supersedes x }        (F)
//! ```
//!
//! A replica always has a prefix of each author's events, so a [`VersionVector`] describes `C` exactly. Equal
//! version vectors mean equal states, and a merge is a union of events. Every type above, except the legacy set,
//! keeps its events in a [`Store`].
//!
//! # Tombstones
//!
//! The classic OR-Set keeps tombstones forever, or prunes them by age and lets a replica that was offline for longer
//! bring removed elements back. Here tombstones only keep deltas small. Correctness depends on the version vector,
//! which is never pruned. A replica that needs a pruned tombstone receives the full state instead of a delta. See
//! [`Store::prune`].
//!
//! ```
//! use quorate::crdt::{OrSet, PruneOptions, ReplicaId, Replicated};
//! use quorate::{Micros, NodeId};
//!
//! let mut phone = OrSet::<String>::new(ReplicaId::first(NodeId(1)));
//! let mut laptop = OrSet::<String>::new(ReplicaId::first(NodeId(2)));
//! phone.add(Micros(1), "milk")?;
//! laptop.merge(&phone)?;
//! laptop.remove(Micros(2), "milk")?;
//!
//! // Prune the tombstone. The phone still has the element, but cannot bring it back.
//! laptop.prune(Micros(3), &PruneOptions { max_tombstones: 0, ..PruneOptions::default() });
//! laptop.merge(&phone)?;
//! phone.merge(&laptop)?;
//! assert!(laptop.is_empty() && phone.is_empty());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Supporting types
//!
//! - [`Greeting`] and [`Answer`] are a sync request and its response. They detect a replica ID that was used twice.
//! - [`inspect`] explains a saved document: its size, its writers, and its conflicts with another copy.
//! - [`HybridClock`] supplies the timestamps for last-writer-wins values.
//! - [`ChangeLog`] stores a [`Replica`] in one file, and an [`Alarm`] reports a problem that needs an operator.
//! - [`Table`] and [`Entry`] describe cluster membership. [`Acks`] and [`PruneCertificate`] record which events
//!   every member has.
//! - [`Rule`] lists the correctness rules that tests can disable.
//!
//! # References
//!
//! Almeida, Shoker and Baquero, *Delta state replicated data types* (2018). Bieniusa et al., *An optimized
//! conflict-free replicated set* (2012).
#![no_std]
#![forbid(unsafe_code)]
#![deny(clippy::float_arithmetic)]
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

extern crate alloc;

pub mod doc;
pub mod inspect;
pub mod keyspace;
pub mod seed;
pub mod sync;

mod collections;
mod delta;
mod dot;
mod encoding;
mod event;
mod greeting;
mod membership;
mod path;
mod replica;
mod replicated;
mod report;
mod rules;
mod stability;
mod store;
mod text;
mod types;
mod version_vector;

use quorate_base::{Micros, NodeId, Random, codec};

pub use delta::{ApplyError, Delta, FullState, LiveEvent};
pub use doc::Doc;
pub use dot::{Dot, ReplicaId};
pub use encoding::{EncodingError, NewsBytes, Session, SessionError};
pub use event::{Event, ForeignEvent, Kills, Live, Payload, Record, Write};
pub use greeting::{Answer, AnswerError, Greeting, News, ReconcileError};
pub use membership::*;
pub use path::{Path, PathError, PathRef};
pub use replica::*;
pub use replicated::Replicated;
pub use report::MergeReport;
pub use rules::Rule;
pub use stability::*;
pub use store::{
    Compaction, EnterError, Entered, Explanation, PruneOptions, PruneReport, PruneTrigger,
    ReadmitError, Removal, SizeReport, Store, StoreError,
};
pub use sync::SyncedDoc;
pub use types::{
    AsElement, ClockExhausted, CounterError, Element, EwFlag, GCounter, HybridClock, Kind, Layout,
    LoadError, LwwRegister, MapMut, MapRef, MvRegister, OrMap, OrSet, PnCounter, SetMut, SetRef,
    Sibling, Stamp, Winner, WriteError, newest_stamp,
};
pub use version_vector::VersionVector;
