//! Writes the dashboard's sentence for each event, from the current facts.

use quorate_base::{Micros, NodeId};
use quorate_raft::Role;
use quorate_sim::{DecisionOutcome, ProcessState};

use super::events::{Event, Pruning};
use super::facts::{Conflict, Facts, Leader};
use super::node::Node;
use super::protocol::{Element, Sentence};
use crate::shared::format::{count, names, percent};
use crate::shared::subject::Subject;

/// The sentence for when no event is worth naming.
pub(super) fn overview(facts: &Facts) -> Sentence {
    let raft = match facts.leader {
        Some(Leader { node: leader, .. }) => {
            format!("The Raft leader, {leader}, runs the autoscaler.")
        }
        None => "The autoscaler waits for a Raft leader.".into(),
    };
    let replicas = facts.ids(|node| !node.is_booting()).len();
    let is_ready = |node: &Node| node.is_serving() && node.is_admitted();
    let editors = if facts.nodes.iter().all(is_ready) {
        "Any node can edit it."
    } else {
        "Edits need no leader."
    };
    Sentence {
        start: format!("{replicas} nodes replicate one set."),
        detail: format!("{editors} {raft}"),
        ..Sentence::default()
    }
}

/// The sentence while a saved run is replayed.
pub(super) fn restoring(percent: u64) -> Sentence {
    let detail = format!("The simulator has replayed {percent}% of the run.");
    say("Restoring your cluster…", &detail)
}

/// The sentence of a run that has reached `limit`.
pub(super) fn ended(limit: &str) -> Sentence {
    let detail = format!("It has reached its limit of {limit}. Replay the tour to start again.");
    say("Your run has ended.", &detail)
}

/// The sentence with which the tour opens in the place of a damaged link.
pub(super) fn damaged_link() -> Sentence {
    let detail = "The tour plays instead. Ask its sender for the whole link.";
    say("This link is damaged.", detail)
}

/// The sentence that names an event, or `None` if later events have made it untrue.
pub(super) fn of(event: &Event, facts: &Facts) -> Option<Sentence> {
    let (subject, sentence) = match *event {
        Event::Added(node, element) => (Subject::Merges, added(facts, node, element)?),
        Event::CutOff(node) => (Subject::Merges, cut_off(facts.node(node)?)?),
        Event::Reconnected(node) => (Subject::Merges, reconnected(facts, node)?),
        Event::AddWon(conflict) => (Subject::Merges, add_won(facts, conflict)?),
        Event::Removed(node, element) => (Subject::Tombstones, removed(facts, node, element)?),
        Event::Pruned(ref pruning) => (Subject::Tombstones, pruned(facts, pruning)?),
        Event::Crashed { node, was_leader } => {
            (Subject::Elections, crashed(facts, node, was_leader))
        }
        Event::Stood(ref nodes) => (Subject::Elections, stood(facts, nodes)?),
        Event::Split { term } => (Subject::Elections, split(facts, term)?),
        Event::Elected { node, term } => (Subject::Elections, elected(facts, node, term)?),
        Event::Restarted(node) => (Subject::Elections, restarted(facts.node(node)?)),
        Event::QuorumLost => (Subject::Elections, quorum_lost(facts)?),
        Event::LoadRose => (Subject::Scaling, load_rose(facts)),
        Event::LoadFell => (Subject::Scaling, load_fell(facts)),
        Event::Ordered { decided_at } => (Subject::Scaling, ordered(facts, decided_at)?),
        Event::Booted(ref nodes) => (Subject::Scaling, booted(facts, nodes)?),
        Event::Draining(node) => (Subject::Scaling, draining(facts, facts.node(node)?)?),
        Event::Replaced(node) => (Subject::Scaling, replaced(facts.node(node)?)?),
        Event::Stopped(node) => (Subject::Scaling, stopped(facts, node)?),
    };
    Some(Sentence {
        subject: Some(subject),
        ..sentence
    })
}

fn say(headline: &str, detail: &str) -> Sentence {
    Sentence {
        start: headline.into(),
        detail: detail.into(),
        ..Sentence::default()
    }
}

/// Builds a sentence whose headline has an element between `start` and `end`.
fn say_with_element(start: &str, element: Element, end: &str, detail: &str) -> Sentence {
    Sentence {
        rest: Some((element, end.into())),
        ..say(start, detail)
    }
}

/// Names some nodes, followed by the form of a verb that agrees with their number.
fn with_verb(nodes: &[NodeId], singular: &str, plural: &str) -> String {
    let verb = if nodes.len() == 1 { singular } else { plural };
    format!("{} {verb}", names(nodes))
}

/// Explains why an edit cannot leave its node, if it cannot.
fn obstacle(facts: &Facts, node: &Node) -> Option<&'static str> {
    if node.is_cut_off {
        return Some("It is cut off, so no other node knows yet.");
    }
    let has_no_peer = facts.peers_of(node).is_empty();
    has_no_peer.then_some("It has no peer to merge with at present, so no other node knows yet.")
}

fn added(facts: &Facts, id: NodeId, element: Element) -> Option<Sentence> {
    // Once the edit has arrived, the only lines on screen lead to the leader, which could suggest that edits go through
    // it.
    let default_detail = if facts.has_connected_leader() {
        "It sends the edit straight to its peers. The solid lines are only for Raft."
    } else {
        "It sends the edit straight to its peers. The set needs no leader."
    };
    let detail = obstacle(facts, facts.node(id)?).unwrap_or(default_detail);
    Some(say_with_element(
        &format!("{id} adds "),
        element,
        ".",
        detail,
    ))
}

fn cut_off(node: &Node) -> Option<Sentence> {
    let detail = if node.is_serving() && node.is_admitted() {
        "It still serves its clients, and accepts edits."
    } else {
        "No message reaches it until it is reconnected."
    };
    let headline = format!("{} is cut off from its peers.", node.id);
    node.is_cut_off.then(|| say(&headline, detail))
}

fn reconnected(facts: &Facts, id: NodeId) -> Option<Sentence> {
    let node = facts.node(id)?;
    let detail = if !node.is_up() {
        "It merges the edits that it missed once it runs."
    } else if !facts.peers_of(node).is_empty() {
        "Both sides merge the edits that they missed."
    } else if facts.ids(Node::is_connected).len() > 1 {
        "It merges once a leader has told it which nodes have joined or left."
    } else {
        "Every other node is away, so nothing merges yet."
    };
    Some(say(&format!("{id} is reconnected."), detail))
}

fn add_won(facts: &Facts, conflict: Conflict) -> Option<Sentence> {
    let Conflict { element, add, .. } = conflict;
    let has_removed_it =
        |node: &Node| node.seen.contains(add) && !node.adds.contains(&(element, add));
    let (adder, remover) = (add.replica.node, conflict.removal.replica.node);
    let detail = format!("{adder} added it again, and {remover} had not seen that add.");
    let is_live = !facts.nodes.iter().any(has_removed_it);
    is_live.then(|| say_with_element("", element, " survives its removal.", &detail))
}

fn removed(facts: &Facts, id: NodeId, element: Element) -> Option<Sentence> {
    let mut tombstones = facts.tombstones.iter();
    let tombstone = tombstones
        .rfind(|tombstone| tombstone.element == element && tombstone.dot.replica.node == id);
    let awaited = tombstone.map_or(&[][..], |tombstone| &tombstone.awaited);
    let away = facts.ids(|node| node.is_away() && awaited.contains(&node.id));
    let has_outsider = (facts.nodes.iter()).any(|node| node.is_up() && !node.is_admitted());
    let who = match away.len() {
        0 if has_outsider => "every member has".into(),
        0 => "every node has".into(),
        _ => with_verb(&away, "has", "have"),
    };
    let default_detail = format!("A tombstone records the removal until {who} confirmed it.");
    let detail = obstacle(facts, facts.node(id)?).unwrap_or(&default_detail);
    Some(say_with_element(
        &format!("{id} removes "),
        element,
        ".",
        detail,
    ))
}

fn pruned(facts: &Facts, pruning: &Pruning) -> Option<Sentence> {
    let element = pruning.element;
    let is_kept = |node: &Node| node.is_up() && node.tombstones.contains(&element);
    let is_gone = !facts.nodes.iter().any(is_kept);
    let mut replicas = facts.nodes.iter().filter(|node| node.is_connected());
    let is_unaware = |node: &Node| node.is_up() && !node.seen.contains(pruning.removal);
    let detail = if !pruning.leavers.is_empty() {
        let leavers = names(&pruning.leavers);
        format!("Every member has confirmed the removal. {leavers} had already left the set.")
    } else if facts.nodes.iter().any(is_unaware) {
        // A new worker is no member until a leader has admitted it.
        "Every member has confirmed the removal, so it is no longer needed.".into()
    } else if replicas.all(|node| node.holds(element)) {
        "Every node has confirmed that removal. Another add keeps the element.".into()
    } else {
        "Every node has confirmed the removal, so it is no longer needed.".into()
    };
    is_gone.then(|| say_with_element("The tombstone of ", element, " is pruned.", &detail))
}

fn crashed(facts: &Facts, id: NodeId, was_leader: bool) -> Sentence {
    if !was_leader {
        return say(
            &format!("{id} crashes."),
            "It keeps what it wrote to its disk.",
        );
    }
    let cpu = facts.points.last().map_or(0, |point| point.cpu_permille);
    let can_grow = facts.nodes.len() < facts.settings.max_nodes;
    let detail = if cpu >= facts.settings.cpu_up && can_grow {
        "The nodes are overloaded, but only a leader can order more."
    } else {
        "The others wait for a heartbeat until a timer runs out."
    };
    say(&format!("The leader, {id}, crashes."), detail)
}

fn stood(facts: &Facts, nodes: &[NodeId]) -> Option<Sentence> {
    // A candidate that has won still counts, so that this sentence keeps its reading time. The winner's sentence is
    // next.
    let is_in_the_race = |node: &Node| node.is_candidate() || node.role == Some(Role::Leader);
    let remaining = facts.ids(|node| nodes.contains(&node.id) && is_in_the_race(node));
    let headline = format!("{} for election.", with_verb(&remaining, "stands", "stand"));
    let who = if remaining.len() == 1 { "It" } else { "Each" };
    let share = format!("{} of {}", facts.majority(), facts.voters());
    let winner = facts.leader.map(|leader| leader.node);
    let detail = match &facts.yields {
        _ if winner.is_some_and(|node| remaining.contains(&node)) => {
            "The election has just been won.".into()
        }
        Some((yielders, rival)) if remaining.contains(rival) => {
            format!(
                "{} to {rival}, to avoid a split vote.",
                with_verb(yielders, "has yielded", "have yielded")
            )
        }
        _ => format!("{who} needs {share} pre-votes, and then {share} votes."),
    };
    (!remaining.is_empty()).then(|| say(&headline, &detail))
}

fn split(facts: &Facts, term: u64) -> Option<Sentence> {
    let (majority, voters) = (facts.majority(), facts.voters());
    let detail = format!("Nobody has {majority} of {voters}, so they try again.");
    (facts.split_term == Some(term)).then(|| say("The vote is split.", &detail))
}

fn elected(facts: &Facts, id: NodeId, term: u64) -> Option<Sentence> {
    let detail = format!("It leads term {term}, and takes over the autoscaler.");
    (facts.leader == Some(Leader { node: id, term }))
        .then(|| say(&format!("{id} wins the election."), &detail))
}

fn restarted(node: &Node) -> Sentence {
    let detail = if node.is_cut_off {
        "It reads its disk, but is still cut off."
    } else {
        "It reads its disk, and catches up."
    };
    say(&format!("{} restarts.", node.id), detail)
}

fn quorum_lost(facts: &Facts) -> Option<Sentence> {
    let merges = facts
        .nodes
        .iter()
        .any(|node| !facts.peers_of(node).is_empty());
    let detail = if merges {
        "The set still merges, but nothing is elected or scaled."
    } else {
        "Running nodes still accept edits, but nothing is elected or scaled."
    };
    (!facts.has_quorum()).then(|| say("The quorum is lost.", detail))
}

fn load_rose(facts: &Facts) -> Sentence {
    let settings = facts.settings;
    let staying = facts.ids(|node| node.process != ProcessState::Draining);
    let detail = if staying.len() >= settings.max_nodes {
        format!("The fleet is at its maximum of {}.", settings.max_nodes)
    } else if !facts.can_scale() {
        "Only a leader with a quorum can order more nodes.".into()
    } else {
        let limit = percent(settings.cpu_up);
        format!("Above {limit} CPU, the leader orders more nodes.")
    };
    say("The load rises.", &detail)
}

fn load_fell(facts: &Facts) -> Sentence {
    let settings = facts.settings;
    let silent = facts.ids(|node| node.is_away() && facts.silent.contains(&node.id));
    // An order that was given before a node fell silent still drains its node.
    let is_shrinking = facts.order.as_ref().is_some_and(|order| {
        let decision = &order.view.decision;
        decision.target < decision.current && order.outcome != DecisionOutcome::Completed
    });
    // That order need not be the latest, because a new leader can add nodes meanwhile.
    let draining = facts.ids(|node| node.process == ProcessState::Draining);
    let detail = if facts.nodes.len() <= settings.min_nodes {
        format!("The fleet is at its minimum of {}.", settings.min_nodes)
    } else if !facts.can_scale() {
        "Only a leader with a quorum can remove nodes.".into()
    } else if silent.is_empty() || is_shrinking || !draining.is_empty() {
        let limit = percent(settings.cpu_down);
        format!("Below {limit} CPU, the leader removes one node at a time.")
    } else {
        let who = with_verb(&silent, "does", "do");
        format!("No node is removed while {who} not report.")
    };
    say("The load falls.", &detail)
}

fn ordered(facts: &Facts, decided_at: Micros) -> Option<Sentence> {
    let order = facts
        .order
        .as_ref()
        .filter(|order| order.view.at == decided_at)?;
    let (by, decision) = (order.view.by, &order.view.decision);
    let added = (decision.target - decision.current) as usize;
    let headline = format!("{by} orders {}.", count(added, "more node", "more nodes"));
    let who = if added == 1 { "It boots" } else { "They boot" };
    let lacks_machines = match order.outcome {
        DecisionOutcome::Proposed => facts.nodes.len() + added > facts.settings.max_nodes,
        DecisionOutcome::Waiting(_) => true,
        _ => false,
    };
    let detail = if lacks_machines {
        "The order needs the machine of a worker that is still draining.".into()
    } else if facts.is_order_late {
        format!("The order is late, because there was no leader. {who} once it is committed.")
    } else {
        format!("{who} once the order is committed to the Raft log.")
    };
    Some(say(&headline, &detail))
}

fn booted(facts: &Facts, nodes: &[NodeId]) -> Option<Sentence> {
    let workers = facts.ids(|node| nodes.contains(&node.id) && node.is_serving());
    if workers != nodes {
        return None;
    }
    // A replica receives the set with its admission.
    let waiting = facts.ids(|node| nodes.contains(&node.id) && !node.is_admitted());
    if !waiting.is_empty() {
        let headline = count(nodes.len(), "worker has booted.", "workers have booted.");
        return Some(say(
            &headline,
            "A worker merges the set once a leader has admitted it.",
        ));
    }
    let headline = count(
        nodes.len(),
        "worker has merged the set.",
        "workers have merged the set.",
    );
    let has_queues = facts.nodes.iter().any(|node| node.queue > 0);
    let detail = if has_queues && facts.demand < capacity(facts) {
        let who = if nodes.len() == 1 {
            "It shares"
        } else {
            "They share"
        };
        format!("{who} the load, while the older nodes work off their queues.")
    } else {
        describe_service(facts)
    };
    Some(say(&headline, &detail))
}

fn draining(facts: &Facts, node: &Node) -> Option<Sentence> {
    let away = facts.ids(Node::is_away);
    let outcome = facts.order.as_ref().map(|order| &order.outcome);
    // Every node has confirmed the edits of a worker that is leaving, so it waits for none that is away.
    let is_leaving =
        matches!(outcome, Some(DecisionOutcome::Leaving(nodes)) if nodes.contains(&node.id));
    let detail = if away.is_empty() || is_leaving {
        "It stops once the other nodes have all of its edits.".into()
    } else {
        format!(
            "It stops once every node has confirmed its edits, and {} away.",
            with_verb(&away, "is", "are")
        )
    };
    (node.process == ProcessState::Draining).then(|| say(&format!("{} drains.", node.id), &detail))
}

fn stopped(facts: &Facts, id: NodeId) -> Option<Sentence> {
    let is_gone = facts.node(id).is_none();
    is_gone.then(|| say(&format!("{id} has stopped."), &describe_service(facts)))
}

fn replaced(node: &Node) -> Option<Sentence> {
    let headline = format!("{} boots again, as a new worker.", node.id);
    let detail =
        "The last worker of that name has stopped, and an order was waiting for its machine.";
    node.is_booting().then(|| say(&headline, detail))
}

/// The requests per second that the nodes can serve.
fn capacity(facts: &Facts) -> u32 {
    let serving = facts.nodes.iter().filter(|node| node.is_serving());
    serving.map(|_| facts.settings.capacity).sum()
}

fn describe_service(facts: &Facts) -> String {
    let nodes_serve = count(
        facts.ids(Node::is_serving).len(),
        "node serves",
        "nodes serve",
    );
    let (demand, capacity) = (facts.demand, capacity(facts));
    if demand > capacity {
        format!("{nodes_serve} only {capacity} of {demand} requests a second.")
    } else {
        format!("{nodes_serve} {demand} requests a second.")
    }
}
