//! Works out which nodes each tombstone waits for, from the confirmations that its holders have received.

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Dot, ReplicaId};
use quorate_replica::Replica;
use quorate_sim::Lab;
use quorate_sim::sets::removals;
use quorate_sim::watch::{Cluster, Payload};

use super::node::Node;
use super::protocol::Element;

/// A tombstone that a running, admitted replica holds.
#[derive(Clone, Debug)]
pub(super) struct Tombstone {
    pub(super) element: Element,
    pub(super) dot: Dot,
    /// The nodes whose replica holds the tombstone.
    pub(super) holders: Vec<NodeId>,
    /// The nodes that have not confirmed the removal, apart from those whose confirmation is on its way.
    pub(super) awaited: Vec<NodeId>,
    /// The holders that cannot prune it until they are reconnected, if no connected node holds it any more.
    pub(super) stranded: Vec<NodeId>,
}

/// Returns the tombstones of all running, admitted replicas, oldest first.
pub(super) fn read(lab: &Lab, nodes: &[Node]) -> Vec<Tombstone> {
    // A worker that leaves, or waits to be admitted, neither merges nor prunes.
    let replicas: Vec<_> = Cluster(lab.world())
        .replicas()
        .filter(|(_, replica)| replica.store().retired().is_none())
        .collect();
    let mut records: Vec<(&quorate_crdt::Tombstone, Vec<NodeId>)> = Vec::new();
    for (node, replica) in &replicas {
        for record in removals(replica.store()) {
            match records
                .binary_search_by_key(&creation_order(record), |(known, _)| creation_order(known))
            {
                Ok(place) => {
                    let (_, holders) = &mut records[place];
                    holders.push(*node);
                }
                Err(place) => records.insert(place, (record, vec![*node])),
            }
        }
    }
    let describe = |(record, holders): (&quorate_crdt::Tombstone, Vec<NodeId>)| {
        Some(Tombstone {
            element: Element::named(&record.path.last()?)?,
            dot: record.dot,
            awaited: awaited(lab, record.dot, &holders, &replicas, nodes),
            stranded: stranded(record.dot, &holders, &replicas, nodes),
            holders,
        })
    };
    records.into_iter().filter_map(describe).collect()
}

/// Returns the nodes whose confirmation of `removal` some replica still needs, and that are not about to send it.
fn awaited(
    lab: &Lab,
    removal: Dot,
    holders: &[NodeId],
    replicas: &[(NodeId, &Replica)],
    nodes: &[Node],
) -> Vec<NodeId> {
    // Each replica prunes by the confirmations that it has received itself. A replica that receives the removal later
    // will need them too. The exception is a replica that has not been admitted, because no holder keeps the tombstone
    // for it.
    let is_admitted = |node: NodeId| {
        let mut holding = replicas.iter().filter(|(id, _)| holders.contains(id));
        holding.any(|(_, holder)| member_of(holder, node).is_some())
    };
    let is_unconfirmed = |node: &Node| {
        replicas.iter().any(|(id, replica)| {
            let will_hold =
                holders.contains(id) || (is_admitted(*id) && !has_seen(replica, removal));
            *id != node.id
                && will_hold
                && lacks_confirmation(replica, node.id, removal)
                && !may_still_confirm(lab, node, *id, removal)
        })
    };
    // A connected node that has seen the removal confirms it to every holder that it reaches, so it is not the
    // obstacle. Nor is a sole holder that is cut off, because it waits for the others.
    let is_excused = |node: &Node| {
        if node.is_connected() {
            node.seen.contains(removal)
        } else {
            // A holder that is cut off may still count an earlier worker of a booting node's name.
            holders == [node.id] || node.is_booting()
        }
    };
    let awaited = nodes
        .iter()
        .filter(|node| is_unconfirmed(node) && !is_excused(node));
    awaited.map(|node| node.id).collect()
}

/// Returns the holders that lack a confirmation of `removal`, if all holders are cut off.
fn stranded(
    removal: Dot,
    holders: &[NodeId],
    replicas: &[(NodeId, &Replica)],
    nodes: &[Node],
) -> Vec<NodeId> {
    if nodes
        .iter()
        .any(|node| node.is_connected() && holders.contains(&node.id))
    {
        return Vec::new();
    }
    let lacks_any = |id: NodeId, holder: &Replica| {
        holder
            .table()
            .active()
            .any(|member| member.node != id && lacks_confirmation(holder, member.node, removal))
    };
    replicas
        .iter()
        .filter(|(id, replica)| holders.contains(id) && lacks_any(*id, replica))
        .map(|(id, _)| *id)
        .collect()
}

/// Whether a message that a node sent before its crash may bring its confirmation to `holder`.
fn may_still_confirm(lab: &Lab, node: &Node, holder: NodeId, removal: Dot) -> bool {
    if !node.is_crashed() {
        return false;
    }
    let (stored, _) = lab.world().stored_set(node.id);
    let mut flights = Cluster(lab.world()).in_flight();
    stored.table().seen(removal, stored.context())
        && flights.any(|message| {
            (message.from, message.to) == (node.id, holder)
                && matches!(message.payload, Payload::Sync(_))
        })
}

/// Orders the records from the oldest to the newest.
fn creation_order(record: &quorate_crdt::Tombstone) -> (Micros, Dot) {
    (record.at, record.dot)
}

/// Whether `holder` needs a confirmation of the removal from `node`, and has none.
fn lacks_confirmation(holder: &Replica, node: NodeId, removal: Dot) -> bool {
    member_of(holder, node).is_some_and(|peer| {
        let confirmed = holder.acks().row(peer);
        !confirmed.is_some_and(|context| holder.table().seen(removal, context))
    })
}

/// The ID under which `holder` counts a node as a member, if it does.
fn member_of(holder: &Replica, node: NodeId) -> Option<ReplicaId> {
    holder.table().active().find(|member| member.node == node)
}

/// Whether a replica has seen an event. Its version vector leaves out the replicas that have been retired.
pub(super) fn has_seen(replica: &Replica, dot: Dot) -> bool {
    replica.table().seen(dot, replica.store().context())
}
