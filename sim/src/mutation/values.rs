//! Reads a node's key-value store directly, to show what a bug did to it.

use quorate_base::NodeId;

use crate::world::World;

/// Returns the value of `key` in the state machine of `node`, which may lag behind the log. Returns `None` if the key
/// was never written there, or if the node does not exist.
pub fn stored_value(world: &World, node: NodeId, key: u32) -> Option<u64> {
    let node = world.nodes.iter().find(|candidate| candidate.id == node)?;
    node.machine.values().get(key)
}
