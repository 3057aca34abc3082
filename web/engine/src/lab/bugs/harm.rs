//! Detects the harm that a bug does to a user: a wrong set, a wrong answer, an outage, a fleet out of control.
//!
//! Nothing here knows which bug is injected. A harm is a symptom in the state of the run that lasts long enough.

use std::collections::{BTreeMap, BTreeSet};

use quorate_base::{Micros, NodeId};
use quorate_sim::observer::Invariant;
use quorate_sim::{
    Action, DecisionView, Focus, Lab, Operation, Performed, ProcessState, Progress, Reply, Snapshot,
};

use crate::shared::format;

/// A run is examined about this many times.
const SAMPLES: u64 = 400;
/// Fleet changes that are closer together than this are too fast, because the cards' runs have a cooldown of 20 s.
const MIN_CHANGE_GAP: Micros = Micros::from_secs(15);
const SYNCED: &str = "although all replicas have synced";

/// A kind of harm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Harm {
    /// A deleted element is present.
    Undeleted,
    /// An added element is missing.
    AddLost,
    /// Replicas that have seen the same updates hold different sets.
    Diverged,
    /// A read misses a write that was confirmed before it began.
    OldValueRead,
    /// A write gets no answer.
    Unanswered,
    /// Two nodes win the same term.
    TwoLeaders,
    /// No node leads.
    NoLeader,
    /// The target of a leadership transfer does not take over.
    TransferFailed,
    /// A restarted node stays down.
    RestartFailed,
    /// The autoscaler orders more nodes than the maximum.
    OverMaximum,
    /// Several scaling orders follow each other within seconds.
    OrdersPileUp,
    /// The fleet shrinks right after it has grown.
    Flapping,
    /// The invariant with this name is violated. It must be one that users rely on directly.
    Violates(&'static str),
    /// No harm is known, so the run ends at the first violated invariant.
    Caught,
}

/// A harm that has occurred.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Finding {
    pub(super) at: Micros,
    pub(super) sentence: String,
}

/// Each node and deleted element for which the node was seen without the element. It tells an element that came back
/// from one that never left.
type SeenAbsent = BTreeSet<(NodeId, String)>;

impl Harm {
    /// Advances a run until the harm occurs, or until the given time.
    pub(super) fn find(self, lab: &mut Lab, until: Micros) -> Option<Finding> {
        let step = Micros(lab.end().0 / SAMPLES + 1);
        let mut seen_absent = SeenAbsent::new();
        let mut symptom_since = None;
        while lab.now() < until {
            let next = until.min(lab.now() + step);
            // `advance` stops at each violated invariant. Only `Caught` looks for one, so the others continue.
            while lab.advance(next, u64::MAX) == Progress::Violated && self != Self::Caught {}
            let (at, snapshot) = (lab.now(), lab.snapshot(&Focus::default()));
            let Some(sentence) = self.symptom(lab, &snapshot, &mut seen_absent) else {
                symptom_since = None;
                continue;
            };
            let began = *symptom_since.get_or_insert(at);
            if at.since(began) >= self.min_duration() {
                return Some(Finding { at, sentence });
            }
        }
        None
    }

    /// How long the symptom must last. A healthy cluster may show it for a shorter time.
    const fn min_duration(self) -> Micros {
        Micros::from_secs(match self {
            Self::Undeleted | Self::AddLost | Self::Diverged | Self::RestartFailed => 1,
            Self::TransferFailed => 3,
            Self::Unanswered | Self::NoLeader => 5,
            _ => 0,
        })
    }

    /// Describes the symptom of this harm, if the run shows it at this moment.
    fn symptom(
        self,
        lab: &Lab,
        snapshot: &Snapshot,
        seen_absent: &mut SeenAbsent,
    ) -> Option<String> {
        let waited = format::setting(self.min_duration());
        let leader = snapshot.leader;
        match self {
            Self::Undeleted => {
                // This runs even before the replicas have synced, because it updates `seen_absent`.
                let sentence = undeleted(lab, snapshot, seen_absent);
                if is_synced(snapshot) { sentence } else { None }
            }
            Self::AddLost | Self::Diverged if !is_synced(snapshot) => None,
            Self::AddLost => lost_add(lab, snapshot),
            Self::Diverged => diverged(snapshot),
            Self::OldValueRead => old_value_read(lab),
            Self::Unanswered => {
                let (key, value) = unanswered(lab)?;
                Some(format!(
                    "The write k{key} = {value} has had no answer for {waited}, and {} is still the leader.",
                    leader?
                ))
            }
            Self::TwoLeaders => two_leaders(lab),
            Self::NoLeader => {
                let last = lab.history().leaders().last()?.term;
                let terms = snapshot.nodes.iter().filter_map(|node| node.raft.as_ref());
                let term = terms.map(|raft| raft.term).max()?;
                leader.is_none().then(|| {
                    format!("There has been no leader for {waited}, while the term rose from {last} to {term}.")
                })
            }
            Self::TransferFailed => {
                let target = actions(lab).rev().find_map(|action| match action {
                    Action::Transfer { node } => Some(*node),
                    _ => None,
                })?;
                let leader = leader.filter(|leader| *leader != target)?;
                Some(format!(
                    "Leadership was transferred to {target} {waited} ago, but {leader} is still the leader."
                ))
            }
            Self::RestartFailed => failed_restart(lab, snapshot),
            Self::OverMaximum => {
                let size = orders(snapshot).last()?.decision.target;
                let (_, maximum) = snapshot.scaling.bounds;
                (size > maximum).then(|| {
                    format!("The autoscaler ordered {size} nodes, but the maximum is {maximum}.")
                })
            }
            Self::OrdersPileUp => piled_up(snapshot),
            Self::Flapping => flapping(snapshot),
            Self::Violates(name) => {
                let row = snapshot.invariants.iter().find(|row| row.name == name)?;
                let witness = row.witness.as_ref()?.replace(".000 s", " s");
                Some(format::sentence(&witness) + ".")
            }
            Self::Caught => {
                let mut rows = snapshot.invariants.iter();
                let row = rows.find(|row| row.witness.is_some())?;
                let (title, witness) = (Invariant::title_of(row.name), row.witness.as_ref()?);
                Some(format!("The invariant “{title}” caught it: {witness}."))
            }
        }
    }
}

/// The actions so far, oldest first.
fn actions(lab: &Lab) -> impl DoubleEndedIterator<Item = &Action> {
    lab.world().past_actions().iter().map(|(_, action)| action)
}

/// Whether every node runs, is connected and has seen the same updates. No later message can change a set then.
fn is_synced(snapshot: &Snapshot) -> bool {
    let replicas = &snapshot.sets.replicas;
    let mut pairs = replicas.array_windows();
    snapshot.links.is_empty()
        && replicas.len() == snapshot.nodes.len()
        && pairs.all(|[one, other]| one.context == other.context)
}

/// An add or a remove that the scenario performed.
struct Edit {
    is_add: bool,
    node: NodeId,
}

/// The last edit of each element.
fn last_edits(lab: &Lab) -> BTreeMap<&str, Edit> {
    let mut edits = BTreeMap::new();
    for action in actions(lab) {
        if let Action::Add { node, element } | Action::Remove { node, element } = action {
            let is_add = matches!(action, Action::Add { .. });
            edits.insert(
                element.as_str(),
                Edit {
                    is_add,
                    node: *node,
                },
            );
        }
    }
    edits
}

fn elements(snapshot: &Snapshot, node: NodeId) -> impl Iterator<Item = &str> {
    snapshot
        .sets
        .replicas
        .iter()
        .filter(move |replica| replica.node == node)
        .flat_map(|replica| &replica.elements)
        .map(|element| element.name.as_str())
}

/// A node's set as text: `bread, milk`.
pub(super) fn set_of(snapshot: &Snapshot, node: NodeId) -> String {
    let names: BTreeSet<&str> = elements(snapshot, node).collect();
    if names.is_empty() {
        return "(empty)".into();
    }
    Vec::from_iter(names).join(", ")
}

/// The nodes whose set contains an element, and the nodes whose set does not.
fn holders(snapshot: &Snapshot, element: &str) -> (Vec<NodeId>, Vec<NodeId>) {
    let nodes = snapshot.nodes.iter().map(|node| node.id);
    nodes.partition(|node| elements(snapshot, *node).any(|name| name == element))
}

fn undeleted(lab: &Lab, snapshot: &Snapshot, seen_absent: &mut SeenAbsent) -> Option<String> {
    let mut deletes = last_edits(lab).into_iter().filter(|(_, edit)| !edit.is_add);
    deletes.find_map(|(element, Edit { node: author, .. })| {
        let (have, lack) = holders(snapshot, element);
        seen_absent.extend(lack.into_iter().map(|node| (node, element.into())));
        let was_gone = |node: &NodeId| seen_absent.contains(&(*node, element.into()));
        let state = if have.iter().any(was_gone) {
            "back"
        } else {
            "still"
        };
        let nodes = list(&have)?;
        Some(format!(
            "“{element}” was deleted at {author}, but it is {state} on {nodes}, {SYNCED}."
        ))
    })
}

fn lost_add(lab: &Lab, snapshot: &Snapshot) -> Option<String> {
    let mut adds = last_edits(lab).into_iter().filter(|(_, edit)| edit.is_add);
    adds.find_map(|(element, Edit { node: author, .. })| {
        let (_, lack) = holders(snapshot, element);
        let nodes = list(&lack)?;
        Some(format!(
            "“{element}” was added at {author}, but it is missing from {nodes}, {SYNCED}."
        ))
    })
}

fn diverged(snapshot: &Snapshot) -> Option<String> {
    let mut sets = snapshot
        .sets
        .replicas
        .iter()
        .map(|replica| (replica.node, set_of(snapshot, replica.node)));
    let (first, first_set) = sets.next()?;
    let (other, other_set) = sets.find(|(_, set)| *set != first_set)?;
    Some(format!(
        "{first} has “{first_set}” and {other} has “{other_set}”, {SYNCED}."
    ))
}

/// Scripts have one client, whose operations do not overlap, so a read must return the last confirmed write.
fn old_value_read(lab: &Lab) -> Option<String> {
    let mut confirmed = BTreeMap::new();
    for performed in lab.world().operations().iter() {
        let Some((reply, _)) = performed.outcome else {
            continue;
        };
        match (performed.operation, reply) {
            (Operation::Put { key, value }, _) => {
                confirmed.insert(key, value);
            }
            (Operation::Get { key }, Reply::Value(read)) => {
                if let Some(&written) = confirmed.get(&key)
                    && read != Some(written)
                {
                    let read =
                        read.map_or("nothing".into(), |value| format!("the older value {value}"));
                    return Some(format!(
                        "The write k{key} = {written} was confirmed to the client, but a later read returned {read}."
                    ));
                }
            }
            _ => {}
        }
    }
    None
}

/// The key and the value of the oldest write that is waiting for an answer.
fn unanswered(lab: &Lab) -> Option<(u32, u64)> {
    let is_write = |performed: &&Performed| matches!(performed.operation, Operation::Put { .. });
    let answered = lab.world().operations().iter().filter(is_write).count();
    let mut writes = actions(lab).filter_map(|action| match action {
        Action::Put { key, value, .. } => Some((*key, *value)),
        _ => None,
    });
    writes.nth(answered)
}

fn two_leaders(lab: &Lab) -> Option<String> {
    let mut winners = BTreeMap::new();
    lab.history().leaders().iter().find_map(|leader| {
        let (second, term) = (leader.node, leader.term);
        let first = winners
            .insert(term, second)
            .filter(|winner| *winner != second)?;
        Some(format!(
            "{first} and {second} were both elected leader of term {term}."
        ))
    })
}

fn failed_restart(lab: &Lab, snapshot: &Snapshot) -> Option<String> {
    let mut nodes = snapshot.nodes.iter();
    let node = nodes.find(|node| node.process == ProcessState::Crashed)?.id;
    let last = actions(lab).rfind(|action| action.node() == Some(node))?;
    (*last == Action::Restart { node })
        .then(|| format!("{node} was restarted, but it cannot start from what is on its disk."))
}

/// A size of the fleet, including booting nodes, and the time at which the fleet reached it.
#[derive(Clone, Copy, Debug)]
pub(super) struct FleetSize {
    at: Micros,
    pub(super) nodes: u32,
}

/// The recent sizes of the fleet, oldest first.
pub(super) fn fleet_sizes(snapshot: &Snapshot) -> Vec<FleetSize> {
    let mut sizes: Vec<_> = snapshot
        .scaling
        .points
        .iter()
        .map(|point| FleetSize {
            at: point.at,
            nodes: point.ready + point.starting,
        })
        .collect();
    // The last sample is up to a second old, so the current size is counted from the nodes.
    let staying = snapshot
        .nodes
        .iter()
        .filter(|node| node.process != ProcessState::Draining);
    sizes.push(FleetSize {
        at: snapshot.now,
        nodes: staying.map(|_| 1).sum(),
    });
    sizes.dedup_by_key(|size| size.nodes);
    sizes
}

/// The recent decisions that led to an order, oldest first.
pub(super) fn orders(snapshot: &Snapshot) -> Vec<&DecisionView> {
    snapshot
        .scaling
        .decisions
        .iter()
        .filter(|view| view.index.is_some() && view.decision.target != view.decision.current)
        .collect()
}

fn piled_up(snapshot: &Snapshot) -> Option<String> {
    let [.., first, _, third] = orders(snapshot)[..] else {
        return None;
    };
    let (from, to) = (first.decision.current, third.decision.target);
    let span = third.at.since(first.at);
    (span < MIN_CHANGE_GAP).then(|| {
        let span = format::age(span);
        format!("The autoscaler gave three orders in {span}, which take the fleet from {from} to {to} nodes.")
    })
}

fn flapping(snapshot: &Snapshot) -> Option<String> {
    let [.., initial, grown, shrunk] = fleet_sizes(snapshot)[..] else {
        return None;
    };
    let (before, peak, after) = (initial.nodes, grown.nodes, shrunk.nodes);
    let span = shrunk.at.since(grown.at);
    (before < peak && after < peak && span < MIN_CHANGE_GAP).then(|| {
        let span = format::age(span);
        format!(
            "The fleet grew from {before} to {peak} nodes, and shrank to {after} only {span} later."
        )
    })
}

/// `n1, n2 and n3`, or `None` if there are no nodes.
fn list(nodes: &[NodeId]) -> Option<String> {
    let names: Vec<String> = nodes.iter().map(ToString::to_string).collect();
    Some(match names.split_last()? {
        (last, []) => last.clone(),
        (last, others) => format!("{} and {last}", others.join(", ")),
    })
}
