//! A low-level key-value store of CRDTs, with tags and queries.
//!
//! Use a keyspace to keep many objects of different types and find them by their tags. For other application data,
//! use a `Doc`.
//!
//! All objects share one [`Store`](quorate_crdt::Store), with one version vector, one list of tombstones and one
//! pruning horizon. An object therefore needs no version vector of its own, and a removed key leaves no permanent
//! tombstone. An object consists of the live events under its key, and costs about one dot per element, value or tag.
//!
//! - A [`Registry`] assigns a [`KeyKind`] to each key.
//! - [`apply`] performs an [`Operation`], or returns a [`KeyspaceError`].
//! - [`Keyspace`] reads objects, either by type or as a [`Value`].
//! - [`TagName`], [`TagValue`], [`Fact`] and [`Tag`] describe tags. A [`Schema`] selects the [`MergeMode`] that
//!   resolves conflicts between them.
//! - A [`Query`] finds objects by their tags, with a scan or a [`TagIndex`].
//!
//! Registers and tags take their timestamps from one clock per keyspace. See [`clock_of`] and [`observe`].

#[doc(inline)]
pub use quorate_replica::keyspace::*;

pub use crate::index::TagIndex;
