//! Random faults: messages are lost, repeated and reordered, links are cut, nodes
//! crash in the middle of a write and come back.

use quorate_base::{Micros, NodeId, Random};
use quorate_raft::{Input, Message};
use quorate_testkit::Cluster;

/// One thing happens, chosen at random.
pub(crate) fn act(cluster: &mut Cluster, random: &mut Random) {
    let ids = cluster.ids();
    let id = *pick(&ids, random).unwrap();
    let up = cluster.node(id).raft.is_some();
    match random.below(1_000) {
        0..4 => close_connections(cluster, random, id),
        4..550 => {
            if let Some(message) = take_any(cluster, random) {
                cluster.deliver(message);
            }
        }
        550..570 => drop(take_any(cluster, random)),
        570..590 => {
            if let Some(message) = take_any(cluster, random) {
                let copy = Message::decode(&message.encode());
                cluster.wire.push_back(copy.unwrap());
                cluster.deliver(message);
            }
        }
        590..750 => {
            cluster.sync_some(id, 1);
        }
        750..900 => {
            cluster.now = cluster.now + Micros::from_millis(random.below(20));
            if up {
                cluster.input(id, Input::Tick).unwrap();
            }
        }
        900..970 if up => {
            // Without a leader it is refused, which is as good.
            let _refused = cluster.propose(id, &random.below(1_000).to_string());
        }
        970..976 if up => {
            // A node with a change of membership to apply would refuse, and says so.
            let _refused = cluster.input(id, Input::Campaign);
        }
        976..984 if up => crash(cluster, random, id),
        984..992 if !up => cluster.restart(id),
        992..995 => {
            let other = *pick(&ids, random).unwrap();
            cluster.cut.insert((id, other));
        }
        995..998 => cluster.cut.clear(),
        _ => {}
    }
}

/// Most nodes see their connection to `peer` close, or to their leader, whether or not that node is running.
fn close_connections(cluster: &mut Cluster, random: &mut Random, peer: NodeId) {
    let is_leader_meant = random.chance(700);
    for id in cluster.ids() {
        if cluster.is_up(id) && random.chance(800) {
            let leader = cluster.raft(id).leader().filter(|_| is_leader_meant);
            let peer = leader.unwrap_or(peer);
            cluster.input(id, Input::Disconnected { peer }).unwrap();
        }
    }
}

/// A crash in the middle of the oldest write.
fn crash(cluster: &mut Cluster, random: &mut Random, id: NodeId) {
    let write = cluster.nodes[&id].writes.front();
    let torn = write.map_or(0, |write| match random.index(write.entries.len() + 2) {
        0 => 0,
        // Before the entries come a snapshot and a truncation, if there are any.
        kept => {
            let snapshot = usize::from(write.snapshot.is_some());
            snapshot + usize::from(write.truncate_from.is_some()) + kept - 1
        }
    });
    cluster.crash(id, torn);
}

pub(crate) fn pick<'a, T>(items: &'a [T], random: &mut Random) -> Option<&'a T> {
    items.get(usize::try_from(random.below(items.len() as u64)).unwrap())
}

fn take_any(cluster: &mut Cluster, random: &mut Random) -> Option<Message> {
    let at = usize::try_from(random.below(cluster.wire.len() as u64)).unwrap();
    cluster.wire.remove(at)
}
