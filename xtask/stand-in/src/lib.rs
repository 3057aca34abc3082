//! Replaces `quorate` in the tests and examples of the CRDTs, so that they do not compile Raft and the autoscaler.

pub use quorate_base::{Micros, NodeId, Random, codec};
pub use quorate_crdt as crdt;
