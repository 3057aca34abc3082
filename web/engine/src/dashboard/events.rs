//! Detects events by comparing two consecutive readings of the cluster. The tour's and the visitor's actions are
//! detected in the same way.

use quorate_base::{Micros, NodeId};
use quorate_crdt::Dot;
use quorate_sim::ProcessState;

use super::facts::{Conflict, Facts, Leader};
use super::node::Node;
use super::protocol::Element;

/// An event that the narrator can describe in a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Event {
    Added(NodeId, Element),
    CutOff(NodeId),
    Reconnected(NodeId),
    AddWon(Conflict),
    Removed(NodeId, Element),
    Pruned(Pruning),
    Crashed {
        node: NodeId,
        was_leader: bool,
    },
    /// These nodes are campaigning.
    Stood(Vec<NodeId>),
    /// The vote of this term was split.
    Split {
        term: u64,
    },
    Elected {
        node: NodeId,
        term: u64,
    },
    Restarted(NodeId),
    QuorumLost,
    LoadRose,
    LoadFell,
    /// The leader ordered more nodes.
    Ordered {
        decided_at: Micros,
    },
    Booted(Vec<NodeId>),
    Draining(NodeId),
    Stopped(NodeId),
    /// A worker has stopped, and its machine boots again at once.
    Replaced(NodeId),
}

/// The pruning of the last copy of a tombstone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Pruning {
    pub(super) element: Element,
    pub(super) removal: Dot,
    /// The draining workers that had not seen the removal. No tombstone waits for one that has left the set.
    pub(super) leavers: Vec<NodeId>,
}

/// The events between two readings. The most notable one comes last.
pub(super) fn between(before: &Facts, after: &Facts) -> Vec<Event> {
    let mut events = Vec::new();
    push_set_events(before, after, &mut events);
    push_scaling_events(before, after, &mut events);
    push_election_events(before, after, &mut events);
    push_action_events(before, after, &mut events);
    events
}

/// The nodes of both readings for which a condition has become true.
fn became(before: &Facts, after: &Facts, condition: fn(&Node) -> bool) -> Vec<NodeId> {
    after.ids(|node| {
        condition(node)
            && before
                .node(node.id)
                .is_some_and(|earlier| !condition(earlier))
    })
}

fn push_set_events(before: &Facts, after: &Facts, events: &mut Vec<Event>) {
    // The replicas prune at different times, so the event is the pruning of the last copy. A tombstone also vanishes
    // when its last holder crashes, but then no replica reports a pruning.
    if after.latest_prune != before.latest_prune {
        for tombstone in &before.tombstones {
            let mut remaining = after.tombstones.iter();
            if remaining.all(|other| other.dot != tombstone.dot) {
                let (element, removal) = (tombstone.element, tombstone.dot);
                let leavers = after.ids(|node| {
                    node.process == ProcessState::Draining && !node.seen.contains(removal)
                });
                events.push(Event::Pruned(Pruning {
                    element,
                    removal,
                    leavers,
                }));
            }
        }
    }
    if after.conflict != before.conflict {
        events.extend(after.conflict.map(Event::AddWon));
    }
}

fn push_scaling_events(before: &Facts, after: &Facts, events: &mut Vec<Event>) {
    let draining = became(before, after, |node| node.process == ProcessState::Draining);
    events.extend(draining.into_iter().map(Event::Draining));
    let stopped = before.ids(|node| after.node(node.id).is_none());
    events.extend(stopped.into_iter().map(Event::Stopped));
    let replaced = became(before, after, Node::is_booting);
    events.extend(replaced.into_iter().map(Event::Replaced));
    let booted = became(before, after, |node| !node.is_booting());
    if !booted.is_empty() {
        events.push(Event::Booted(booted));
    }
    if let Some(order) = after.order.as_ref().map(|order| &order.view)
        && order.at > before.now
        && order.decision.target > order.decision.current
    {
        events.push(Event::Ordered {
            decided_at: order.at,
        });
    }
}

fn push_election_events(before: &Facts, after: &Facts, events: &mut Vec<Event>) {
    // A node that is cut off keeps asking for pre-votes, but no other node receives its requests.
    let is_campaigning = |node: &Node| node.is_candidate() && node.is_connected();
    if after.has_quorum()
        && !after.has_connected_leader()
        && !became(before, after, is_campaigning).is_empty()
    {
        events.push(Event::Stood(after.ids(is_campaigning)));
    }
    if after.split_term > before.split_term {
        events.extend(after.split_term.map(|term| Event::Split { term }));
    }
    let term_of = |facts: &Facts| facts.leader.map(|leader| leader.term);
    if let Some(Leader { node, term }) = after.leader.filter(|_| term_of(after) > term_of(before)) {
        events.push(Event::Elected { node, term });
    }
}

fn push_action_events(before: &Facts, after: &Facts, events: &mut Vec<Event>) {
    if after.demand > before.demand {
        events.push(Event::LoadRose);
    } else if after.demand < before.demand {
        events.push(Event::LoadFell);
    }
    if let Some(edit) = &after.latest_edit
        && after.latest_edit != before.latest_edit
        && let Some(element) = Element::named(edit.element.as_bytes())
    {
        events.push(if edit.is_removal {
            Event::Removed(edit.node, element)
        } else {
            Event::Added(edit.node, element)
        });
    }
    // A new worker has none of the faults of the one that it replaces, but they were not repaired.
    let replaced = became(before, after, Node::is_booting);
    let changed = |condition| {
        let nodes = became(before, after, condition).into_iter();
        nodes.filter(|node| !replaced.contains(node))
    };
    events.extend(changed(|node| !node.is_cut_off).map(Event::Reconnected));
    events.extend(changed(|node| node.is_cut_off).map(Event::CutOff));
    events.extend(changed(|node| !node.is_crashed()).map(Event::Restarted));
    events.extend(changed(Node::is_crashed).map(|node| Event::Crashed {
        node,
        was_leader: before.leader.is_some_and(|leader| leader.node == node),
    }));
}
