//! How the events of a [template](crate::sync::SyncedDoc::template) differ from all others.

use quorate_base::codec::hash;
use quorate_base::{Micros, NodeId};

/// The time of every event of a template.
pub(crate) const TEMPLATE_TIME: Micros = Micros(1);

/// The node of the template with this key. It is above the nodes that are drawn at random.
pub(crate) fn template_node(key: &[u8]) -> NodeId {
    NodeId(hash(key) >> 30 | 1 << 34)
}

/// Whether a node is one that [`template_node`] returns.
pub(crate) fn is_template_node(node: NodeId) -> bool {
    node.0 >> 34 == 1
}
