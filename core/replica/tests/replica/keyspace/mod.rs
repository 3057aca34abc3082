//! The keyspace from outside: every operation on every kind, random histories against an oracle that
//! knows neither paths nor payloads, and tags where replicas disagree.

pub use std::prelude::v1::test;

/// Shared: tags where a collection made the usual way fails.
pub mod flaws;
/// Shared: what an object costs.
pub mod footprint;
/// Shared: random histories against the oracle.
pub mod histories;
/// Shared: every operation on every kind.
pub mod operations;
/// Shared: what a keyspace shows, by the operations seen.
pub mod oracle;
/// Shared: which key holds what.
pub mod registry;
/// Shared: a keyspace with its clock, as a program would hold them.
pub mod replica;
mod shapes;
/// Shared: replicas of one type, and a network that loses, repeats and delays.
#[path = "../../../../crdt/tests/crdt/types/world.rs"]
pub mod world;
