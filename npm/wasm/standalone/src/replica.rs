//! Replica IDs: those that a program chooses, and random ones.

use quorate_base::{Micros, NodeId};
use quorate_crdt::ReplicaId;
use wasm_bindgen::JsValue;

use quorate_wasm::argument::{self, Fields};
use quorate_wasm::error::QuorateError;
use quorate_wasm::random::random_bytes;

/// A random number, from which a session derives its ID and its clock offset.
#[derive(Debug)]
pub struct Draw(u64);

impl Draw {
    /// Draws from `crypto.getRandomValues`.
    #[expect(clippy::new_without_default, reason = "a random value is no default")]
    pub fn new() -> Self {
        Self(u64::from_le_bytes(random_bytes()))
    }

    /// Returns the whole number.
    pub fn seed(&self) -> u64 {
        self.0
    }

    /// Returns a node number for a program that chose none. It is below 2^20, so it is encoded in three bytes.
    pub fn node(&self) -> u64 {
        self.0 >> 44
    }

    /// Returns a replica ID of `node`. If that ID is in use, raise `more` to get another.
    pub fn replica(&self, node: NodeId, more: u64) -> ReplicaId {
        ReplicaId::fresh(node, self.0.wrapping_add(more).to_le_bytes())
    }

    /// Returns a clock offset of less than a millisecond.
    pub fn offset(&self) -> Micros {
        Micros((self.0 >> 32) % 1_000)
    }
}

/// The options that identify a new replica.
pub const IDENTITY: [&str; 2] = ["node", "incarnation"];

/// The node and the incarnation that a program chose in its options, which may have the fields `known`.
pub fn chosen(
    options: &JsValue,
    known: &[&'static str],
) -> Result<(NodeId, Option<u64>), QuorateError> {
    let options = Fields::of(options, "options", known)?;
    let node = argument::whole(&options.get("node")?, "options.node")?;
    let incarnation =
        argument::optional_whole(&options.get("incarnation")?, "options.incarnation")?;
    Ok((NodeId(node), incarnation))
}
