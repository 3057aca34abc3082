//! The nodes as the dashboard draws them, and the lines from the leader to its followers.

use quorate_base::NodeId;
use quorate_raft::Role;

use super::facts::{Facts, Leader};
use super::protocol::{Condition, Element, Item, Node, Rank};
use super::{controls, node};

pub(super) fn nodes(facts: &Facts) -> Vec<Node> {
    let describe = |node: &node::Node| Node {
        id: node.id,
        rank: rank(node),
        condition: condition(node),
        usage: node.is_up().then_some((node.cpu_permille, node.queue)),
        items: Element::ALL
            .into_iter()
            .filter_map(|element| item(node, element))
            .map(|item| (item, controls::of_item(facts, node.id, item)))
            .collect(),
        control: controls::of_name(facts, node.id),
    };
    facts.nodes.iter().map(describe).collect()
}

/// Returns a pair of the leader and each connected voter. It is empty without a connected leader.
pub(super) fn links(facts: &Facts) -> Vec<(NodeId, NodeId)> {
    let Some(Leader { node: leader, .. }) = facts.leader.filter(|_| facts.has_connected_leader())
    else {
        return Vec::new();
    };
    let followers = facts.ids(|node| node.is_voter && node.is_connected() && node.id != leader);
    followers
        .into_iter()
        .map(|follower| (leader, follower))
        .collect()
}

fn rank(node: &node::Node) -> Rank {
    match node.role {
        Some(Role::Leader) => Rank::Leader,
        _ if node.is_voter => Rank::Voter,
        _ => Rank::Worker,
    }
}

fn condition(node: &node::Node) -> Condition {
    match rank(node) {
        _ if node.is_crashed() => Condition::Crashed,
        _ if node.is_cut_off && node.is_serving() => Condition::CutOffServing,
        _ if node.is_cut_off => Condition::CutOff,
        _ if node.is_booting() => Condition::Booting,
        _ if !node.is_serving() => Condition::Draining,
        Rank::Leader => Condition::Leader,
        Rank::Voter if node.is_candidate() => Condition::Candidate,
        Rank::Voter => Condition::Follower,
        Rank::Worker => Condition::Worker,
    }
}

/// Returns what a node shows for an element: the element, its tombstone, or nothing. An element that was added again
/// hides its tombstone.
fn item(node: &node::Node, element: Element) -> Option<Item> {
    let is_tombstone = !node.holds(element);
    let is_shown = node.is_up() && (!is_tombstone || node.tombstones.contains(&element));
    is_shown.then_some(Item {
        element,
        is_tombstone,
    })
}
