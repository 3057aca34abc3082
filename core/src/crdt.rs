//! Conflict-free replicated data types (CRDTs) whose tombstones you can prune at any time.
//!
//! Each copy of a value is a *replica*. You can edit any replica without coordination. Replicas that have received
//! the same edits hold the same value, whatever the order of delivery.
//!
//! ```
//! use std::hash::{BuildHasher, RandomState};
//!
//! use quorate::crdt::{OrSet, PruneOptions, ReplicaId, Replicated};
//! use quorate::{Micros, NodeId};
//!
//! let random = || RandomState::new().hash_one(0).to_le_bytes();
//! let mut phone = OrSet::<String>::new(ReplicaId::fresh(NodeId(1), random()));
//! let mut laptop = OrSet::<String>::new(ReplicaId::fresh(NodeId(2), random()));
//! phone.add(Micros(1), "milk")?;
//! laptop.merge(&phone)?;
//! laptop.remove(Micros(2), "milk")?;
//!
//! // Prune the tombstone. The phone still has the element, but cannot bring it back.
//! laptop.prune(Micros(3), &PruneOptions { max_tombstones: 0, ..PruneOptions::default() });
//! assert_eq!(laptop.tombstone_count(), 0);
//! laptop.merge(&phone)?;
//! phone.merge(&laptop)?;
//! assert!(laptop.is_empty() && phone.is_empty());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # The types
//!
//! | Type | Purpose |
//! |---|---|
//! | [`OrSet`] | A set in which an add wins over a concurrent removal |
//! | [`GCounter`], [`PnCounter`] | A counter that only grows, and one that can also shrink |
//! | [`LwwRegister`], [`MvRegister`], [`EwFlag`] | One value or flag |
//! | [`OrMap`] | Nested maps with typed keys |
//! | [`Replicated`] | The trait that merges, encodes and prunes each of these |
//! | [`ReplicaId`] | Identifies the author of an edit. Every replica needs its own |
//!
//! [`seed`] has the classic OR-Set and its JSON format, for importing old data.
//!
//! # Events and version vectors
//!
//! Every edit that changes something is an [`Event`]. Its ID is a [`Dot`]: the [`ReplicaId`] of its author and a
//! counter without gaps. An event lists the dots that it supersedes (its [`Removes`]), which are those that were live
//! under its [`Path`] when it was made. The state is therefore a function of the set `C` of events that a replica
//! has seen:
//!
//! ```text
//! live(C) = { x in C : x has a payload, and no event in C supersedes x }        (F)
//! ```
//!
//! A replica always has a prefix of each author's events, so a [`VersionVector`] describes `C` exactly. Equal
//! version vectors mean equal states, and a merge is a union of events. Every type except the classic set keeps
//! its events in a [`Store`].
//!
//! # Tombstones
//!
//! The classic OR-Set keeps tombstones forever, or prunes them by age and lets a replica that was offline for longer
//! bring removed elements back. Here tombstones only keep deltas small. Correctness depends on the version vector,
//! which is never pruned. A replica that needs a pruned tombstone receives the full state instead of a delta. See
//! [`Store::prune`].
//!
//! # Built on these types
//!
//! | Type | Purpose |
//! |---|---|
//! | [`Doc`] | A document: nested maps, lists, texts, sets, counters and flags that hold JSON values |
//! | [`SyncedDoc`] | A document with sync, presence, undo, pruning and storage. [`sync`] has an example |
//! | [`Keyspace`](keyspace::Keyspace) | Many named values, with tags and queries |
//! | [`Replica`] | Replicates a keyspace in a cluster whose membership can change |
//! | [`TagStore`] | A `Replica` with its storage, sync and pruning |
//!
//! # Supporting types
//!
//! - [`Greeting`] and [`Answer`] are a sync request and its response. They detect a replica ID that was used twice.
//! - [`inspect`] explains a saved document: its size, its writers, and its conflicts with another copy.
//! - [`HybridClock`] supplies the timestamps for last-writer-wins values.
//! - [`ChangeLog`] stores a [`Replica`] in one file, and an [`Alarm`] reports a problem that needs an operator.
//! - [`Table`] and [`Entry`] describe cluster membership. [`Acks`] and [`PruneCertificate`] record which events
//!   every member has.
//! - [`Bug`] lists the bugs that mutation tests can inject.
//!
//! # References
//!
//! Almeida, Shoker and Baquero, *Delta state replicated data types* (2018). Bieniusa et al., *An optimized
//! conflict-free replicated set* (2012).

#[allow(
    ambiguous_glob_reexports,
    reason = "each crate has a hidden `internal`, which is not API"
)]
#[doc(inline)]
pub use quorate_crdt::*;
#[cfg(feature = "documents")]
#[doc(inline)]
pub use quorate_doc::{Doc, SyncedDoc, doc, inspect, sync};
#[doc(inline)]
pub use quorate_replica::*;
// This `keyspace` is that of `quorate-replica` with the index added.
#[doc(inline)]
pub use quorate_tag_store::{keyspace, *};
