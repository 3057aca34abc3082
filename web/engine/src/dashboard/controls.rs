//! Decides which controls the dashboard offers, and converts a control into a simulator action.

use quorate_base::NodeId;
use quorate_sim::Action;

use super::facts::Facts;
use super::node::Node;
use super::protocol::{Button, Control, Element, Item, Purpose, View};
use crate::shared::offline::isolating;

/// The two rates between which the load button switches, in requests per second. The tour uses the same rates.
pub(super) const LOW_LOAD: u32 = 140;
pub(super) const HIGH_LOAD: u32 = 520;
/// Above this load, the button lowers it.
const MIDDLE_LOAD: u32 = 300;

/// The nodes on which the buttons act first. They differ, so that an add and a removal can be concurrent.
const ADDER: NodeId = NodeId(2);
const REMOVER: NodeId = NodeId(5);
const FIRST_TO_CUT_OFF: NodeId = NodeId(3);

/// Whether the control can be used in the cluster's current state.
pub(super) fn is_possible(facts: &Facts, control: Control) -> bool {
    let node_is = |id, condition: &dyn Fn(&Node) -> bool| facts.node(id).is_some_and(condition);
    // A draining node has reported its last edit, and a new worker has no replica ID until it is admitted.
    let accepts_edits = |node: &Node| node.is_serving() && node.epoch.is_some();
    match control {
        Control::Add { node, element } => node_is(node, &|target| {
            accepts_edits(target) && !target.holds(element)
        }),
        Control::Remove { node, element } => node_is(node, &|target| {
            accepts_edits(target) && target.holds(element)
        }),
        Control::CutOff(node) => {
            // A voter must stay, or there would be no side to which the others can be reconnected.
            let staying =
                facts.ids(|other| other.is_voter && !other.is_cut_off && other.id != node);
            node_is(node, &Node::is_connected) && !staying.is_empty()
        }
        Control::Reconnect(node) => node_is(node, &|target| target.is_cut_off),
        Control::Crash(node) => node_is(node, &Node::is_up),
        Control::Restart(node) => node_is(node, &Node::is_crashed),
        Control::SetLoad(rate) => rate != facts.demand,
    }
}

/// Returns the simulator action that carries out a control.
pub(super) fn change(facts: &Facts, control: Control) -> Action {
    let cut_off = |condition: &dyn Fn(&Node) -> bool| {
        isolating(facts.nodes.iter().map(|node| node.id), facts.ids(condition))
    };
    match control {
        Control::Add { node, element } => Action::Add {
            node,
            element: element.name().into(),
        },
        Control::Remove { node, element } => Action::Remove {
            node,
            element: element.name().into(),
        },
        Control::CutOff(node) => cut_off(&|other| other.is_cut_off || other.id == node),
        Control::Reconnect(node) => cut_off(&|other| other.is_cut_off && other.id != node),
        Control::Crash(node) => Action::Crash { node },
        Control::Restart(node) => Action::Restart { node },
        Control::SetLoad(requests_per_second) => Action::SetLoad {
            requests_per_second,
        },
    }
}

/// What a click on a node's name does.
pub(super) fn of_name(facts: &Facts, node: NodeId) -> Option<Control> {
    let controls = [Control::Restart, Control::Reconnect, Control::CutOff];
    first_possible(facts, &controls.map(|control| control(node)))
}

/// What a click on an element or a tombstone does.
pub(super) fn of_item(facts: &Facts, node: NodeId, item: Item) -> Option<Control> {
    let element = item.element;
    let controls = [
        Control::Remove { node, element },
        Control::Add { node, element },
    ];
    first_possible(facts, &controls)
}

/// Chooses the control and the label of a button.
pub(super) fn button(facts: &Facts, purpose: Purpose) -> Button {
    let all = facts.ids(|_| true);
    let control = match purpose {
        Purpose::Add => {
            // An edit on a node that is cut off shows the most, so such a node comes first.
            let nodes = [
                facts.ids(|node| node.is_cut_off),
                connected_from(facts, ADDER),
            ]
            .concat();
            first_edit(facts, &nodes, |node, element| Control::Add {
                node,
                element,
            })
        }
        Purpose::Remove => {
            let nodes = [connected_from(facts, REMOVER), all].concat();
            first_edit(facts, &nodes, |node, element| Control::Remove {
                node,
                element,
            })
        }
        Purpose::Connection => {
            let mut voters = connected_from(facts, FIRST_TO_CUT_OFF);
            voters.retain(|id| facts.node(*id).is_some_and(|voter| voter.is_voter));
            first_node(facts, &all, Control::Reconnect).or(first_node(
                facts,
                &voters,
                Control::CutOff,
            ))
        }
        Purpose::Load if facts.demand > MIDDLE_LOAD => Some(Control::SetLoad(LOW_LOAD)),
        Purpose::Load => Some(Control::SetLoad(HIGH_LOAD)),
        Purpose::Crash => facts.leader.map(|leader| Control::Crash(leader.node)),
        Purpose::Restart => first_node(facts, &all, Control::Restart),
    };
    let label = match (purpose, control) {
        (_, Some(Control::CutOff(node))) => format!("Cut off {node}"),
        (_, Some(Control::Reconnect(node))) => format!("Reconnect {node}"),
        (_, Some(Control::Restart(node))) => format!("Restart {node}"),
        (_, Some(Control::SetLoad(LOW_LOAD))) => "Lower the load".into(),
        (Purpose::Add, _) => "Add an element".into(),
        (Purpose::Remove, _) => "Remove an element".into(),
        (Purpose::Connection, _) => "Cut off a node".into(),
        (Purpose::Load, _) => "Raise the load".into(),
        (Purpose::Crash, _) => "Crash the leader".into(),
        (Purpose::Restart, _) => "Restart a node".into(),
    };
    Button { label, control }
}

/// Takes every control out of a view.
pub(super) fn disable(view: &mut View) {
    for button in &mut view.buttons {
        button.control = None;
    }
    for node in &mut view.nodes {
        node.control = None;
        for (_, control) in &mut node.items {
            *control = None;
        }
    }
}

/// The connected nodes around the ring, starting at `first`.
fn connected_from(facts: &Facts, first: NodeId) -> Vec<NodeId> {
    let from_first = facts.ids(|node| node.is_connected() && node.id >= first);
    let before_first = facts.ids(|node| node.is_connected() && node.id < first);
    [from_first, before_first].concat()
}

/// Returns the first possible edit, trying every element on each of `nodes` in turn.
fn first_edit(
    facts: &Facts,
    nodes: &[NodeId],
    edit: fn(NodeId, Element) -> Control,
) -> Option<Control> {
    nodes
        .iter()
        .find_map(|&node| first_possible(facts, &Element::ALL.map(|element| edit(node, element))))
}

/// Returns `control` for the first of `nodes` on which it is possible.
fn first_node(facts: &Facts, nodes: &[NodeId], control: fn(NodeId) -> Control) -> Option<Control> {
    nodes
        .iter()
        .map(|node| control(*node))
        .find(|candidate| is_possible(facts, *candidate))
}

fn first_possible(facts: &Facts, controls: &[Control]) -> Option<Control> {
    controls
        .iter()
        .copied()
        .find(|control| is_possible(facts, *control))
}
