//! CRDTs with bounded metadata, Raft consensus and autoscaling policies, as deterministic state machines.
//!
//! The crate is `no_std` and has no threads, clock or I/O. You provide networking, storage and timers. You pass the
//! time as an argument ([`Micros`]) and randomness as a seed, and you get back the messages to send and the data to
//! store. The same calls produce the same bytes on every platform, so a simulator can replay a whole cluster
//! exactly.
//!
//! # The kernel
//!
//! | To | Use |
//! |---|---|
//! | Replicate a set, and prune its tombstones at any time | [`OrSet`](crdt::OrSet) |
//! | Replicate a counter, a register or a map | Another type in [`crdt`] |
//! | Agree on one order of commands | [`Raft`](raft::Raft) |
//! | Decide how many nodes to run | [`autoscale::decide`] |
//!
//! [`crdt`], [`raft`] and [`autoscale`] are independent of each other. They share the binary format in [`codec`].
//!
//! ## Merges and tombstones
//!
//! An OR-Set prunes a tombstone that an offline replica lacks:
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
//! ## Raft
//!
//! Pass each input to [`Raft::step`](raft::Raft::step) and carry out the effects that it returns.
//! The crate `quorate-node` does that for you, with timers, a network, disks and your state machine.
//!
//! ```
//! use quorate::raft::{Config, Input, Membership, Raft, Restored};
//! use quorate::{Micros, NodeId};
//!
//! let group = Membership::of_voters([NodeId(1)])?;
//! let mut node = Raft::new(Config::new(NodeId(1)), Restored::fresh(group), Micros::ZERO)?;
//! let mut inputs = vec![Input::Propose { payload: b"hello".as_slice().into() }, Input::Campaign];
//! let mut now = Micros::ZERO;
//! while let Some(input) = inputs.pop() {
//!     now = now + Micros(1);
//!     let effects = node.step(now, input)?;
//!     if let Some(write) = effects.persist.take() {
//!         // Write `write.records()` to disk, then report that the write is durable.
//!         inputs.push(Input::Persisted { io: write.io });
//!     }
//! }
//! // The new leader's own entry and the proposal are committed.
//! assert_eq!(node.commit_index(), 2);
//! # Ok::<(), Box<dyn core::error::Error>>(())
//! ```
//!
//! ## Autoscaling
//!
//! [`autoscale::decide`] turns metrics into a target size and explains its decision. `examples/autoscaler.rs`
//! follows a rising and falling load.
//!
//! ```
//! use quorate::autoscale::{Metric, NodeSample, NodeState, Observation, Policy, State, decide};
//! use quorate::{Micros, NodeId};
//!
//! let busy = |node| NodeSample {
//!     cpu: Metric::Fresh(950), // per mille
//!     ..NodeSample::unmeasured(NodeId(node), NodeState::Ready)
//! };
//! let seen = Observation::new(vec![busy(1), busy(2)])?;
//! let decision = decide(&Policy::default(), &mut State::default(), &seen, Micros::ZERO);
//! assert!(decision.target > 2, "{decision}");
//! # Ok::<(), Box<dyn core::error::Error>>(())
//! ```
//!
//! # Built on the kernel
//!
//! | To | Use |
//! |---|---|
//! | Share nested data or text, with sync, undo and storage | [`SyncedDoc`](crdt::SyncedDoc) |
//! | Keep the same data, and exchange updates yourself | [`Doc`](crdt::Doc) |
//! | Replicate tags between servers, and query them | [`TagStore`](crdt::TagStore) |
//!
//! Two replicas edit a document independently, then merge. This example needs the feature `serde`.
//! The crate `quorate-client` adds storage and a connection to the document server.
//!
//! ```
//! # #[cfg(feature = "serde")] {
//! use quorate::crdt::{Doc, ReplicaId, Replicated};
//! use quorate::{Micros, NodeId};
//!
//! let mut phone = Doc::new(ReplicaId::first(NodeId(1)));
//! let mut laptop = Doc::new(ReplicaId::first(NodeId(2)));
//! phone.edit(Micros(1)).list("shopping").push("milk")?;
//! laptop.edit(Micros(1)).map("settings").set("volume", &7)?;
//!
//! phone.merge(&laptop)?;
//! assert_eq!(phone.list("shopping").len(), 1);
//! assert_eq!(phone.map("settings").get::<u8>("volume")?, Some(7));
//! # }
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Features
//!
//! Only `documents` is enabled by default.
//!
//! | Feature | Adds |
//! |---|---|
//! | `documents` | [`Doc`](crdt::Doc), [`SyncedDoc`](crdt::SyncedDoc) and their modules |
//! | `serde` | The typed API of documents, `Serialize` and `Deserialize` implementations, and the legacy JSON format |
//! | `hmac` | Message authentication with HMAC-SHA256 |
//! | `schema` | JSON Schema for autoscaling policies; implies `serde` |
//! | `mutants` | Injected bugs, for checking that a test suite detects them |
//!
//! # Crates
//!
//! This crate re-exports `quorate-crdt`, `quorate-replica`, `quorate-tag-store`, `quorate-doc`, `quorate-raft`,
//! `quorate-autoscale` and `quorate-base`. If you need only Raft or the autoscaler, you can depend on that part and on
//! `quorate-base` instead, and compile less.
#![no_std]
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

pub mod crdt;

#[doc(inline)]
pub use quorate_autoscale as autoscale;
#[doc(inline)]
pub use quorate_base::{Micros, NodeId, Random, codec};
#[doc(inline)]
pub use quorate_raft as raft;
