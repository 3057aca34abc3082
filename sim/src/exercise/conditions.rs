//! Decides whether one condition holds in a world, and describes it.

use quorate_base::NodeId;
use quorate_crdt::Store;
use quorate_raft::quorum::majority;

use super::Finding;
use crate::measure::{Measure, Subject};
use crate::node::{Node, Process};
use crate::observer::Invariant;
use crate::scenario::{Bound, Condition};
use crate::sets::removals;
use crate::values::element_path;
use crate::world::World;
use crate::writes::{self, Write};

/// The most groups of nodes that a finding lists as open, and the number of nodes that it names of a large group.
const LISTED_NODES: usize = 3;

/// The values of a finished run. A measure has none if nothing happened that it is about.
pub(super) type Values = [(Measure, Option<f64>)];

/// What the run has instead of what a condition wants.
type Check = Result<(), String>;

const HAVE: [&str; 2] = ["has", "have"];
const BE: [&str; 2] = ["is", "are"];

/// What keeps a node from meeting a condition, as the end of a sentence about one or several nodes.
#[derive(PartialEq)]
struct Fact {
    /// The singular and the plural.
    verb: [&'static str; 2],
    rest: String,
}

impl Fact {
    fn new(verb: [&'static str; 2], rest: &str) -> Self {
        let rest = rest.into();
        Self { verb, rest }
    }

    fn about(&self, nodes: &[NodeId]) -> String {
        let verb = self.verb[usize::from(nodes.len() > 1)];
        let subject = match nodes.split_at_checked(LISTED_NODES) {
            Some((named, others @ [_, _, ..])) => {
                format!("{} and {} more", names(named).join(", "), others.len())
            }
            _ => list(nodes),
        };
        format!("{subject} {verb} {}", self.rest)
    }
}

impl Condition {
    /// Returns the subject whose view shows the condition.
    pub fn subject(&self) -> Subject {
        match self {
            Self::Holds { .. } | Self::Lacks { .. } => Subject::Merges,
            Self::Tombstones { .. } => Subject::Tombstones,
            Self::Fleet { .. } => Subject::Scaling,
            Self::Limit { measure, .. } => find_measure(measure).0,
            _ => Subject::Elections,
        }
    }

    /// Describes what the condition wants.
    pub(super) fn wanted(&self) -> String {
        match self {
            Self::Leader { leader } => format!("{leader} leads"),
            Self::Committed { committed } => format!("write {committed} is committed"),
            Self::Lost { lost } => format!("write {lost} is lost"),
            Self::Holds { holds, nodes } => have(nodes, &format!("“{holds}”")),
            Self::Lacks { lacks, nodes } => match &nodes[..] {
                [] => format!("no node has “{lacks}”"),
                [node] => format!("{node} does not have “{lacks}”"),
                _ => format!("{} do not have “{lacks}”", list(nodes)),
            },
            Self::Tombstones { tombstones, nodes } => match &nodes[..] {
                [] if tombstones.at_most == Some(0) => "no node has a tombstone".into(),
                [] | [_] => have(nodes, &counted(*tombstones, "tombstone")),
                _ if tombstones.at_most == Some(0) => have(nodes, "no tombstones"),
                _ => have(nodes, &counted(*tombstones, "tombstone")) + " each",
            },
            Self::Fleet { fleet } => format!("the fleet has {}", counted(*fleet, "node")),
            Self::Limit { measure, at_most } => {
                let (_, measure) = find_measure(measure);
                let limit = measure.format(*at_most);
                format!("the {} is at most {limit}", measure.noun())
            }
            Self::Violated { violated } => {
                format!(
                    "the invariant “{}” is violated",
                    Invariant::title_of(violated)
                )
            }
        }
    }

    /// Judges the condition in this world.
    pub(super) fn find(&self, world: &World, values: &Values) -> Finding {
        let check = match self {
            Self::Limit { measure, at_most } => {
                let (is_met, found) = check_limit(find_measure(measure).1, *at_most, values);
                return Finding::new(self, is_met, found);
            }
            Self::Leader { leader } => check_leader(world, *leader),
            Self::Committed { committed } => {
                check_write(world, committed, |write| write.is_committed)
            }
            Self::Lost { lost } => check_write(world, lost, is_lost),
            Self::Holds { holds, nodes } => check_stores(world, nodes, &|store| {
                let has_it = store.is_live_under(&element_path(holds));
                (!has_it).then(|| Fact::new(["lacks", "lack"], "it"))
            }),
            Self::Lacks { lacks, nodes } => check_stores(world, nodes, &|store| {
                let has_it = store.is_live_under(&element_path(lacks));
                has_it.then(|| Fact::new(HAVE, "it"))
            }),
            Self::Tombstones { tombstones, nodes } => check_stores(world, nodes, &|store| {
                let count = removals(store).len();
                (!tombstones.admits(count, count)).then(|| Fact::new(HAVE, &count.to_string()))
            }),
            Self::Fleet { fleet } => check_fleet(world, *fleet),
            Self::Violated { violated } => {
                require(broken(world).any(|name| name == violated), "it holds")
            }
        };
        Finding::new(self, check.is_ok(), check.err().unwrap_or_default())
    }
}

/// Iterates over the names of the invariants that are violated.
pub(super) fn broken(world: &World) -> impl Iterator<Item = &'static str> {
    let rows = world.is_violated().then(|| world.invariants());
    let violated = rows
        .into_iter()
        .flatten()
        .filter(|row| row.witness.is_some());
    violated.map(|row| row.name)
}

fn find_measure(name: &str) -> (Subject, Measure) {
    let find = |subject: Subject| {
        let mut measures = subject.measures().iter();
        Some((subject, *measures.find(|measure| measure.name() == name)?))
    };
    let found = Subject::ALL.into_iter().find_map(find);
    found.expect("a checked goal names only known measures")
}

fn check_limit(measure: Measure, at_most: f64, values: &Values) -> (bool, String) {
    match values.iter().find(|(measured, _)| *measured == measure) {
        None => (false, "it needs the whole run".into()),
        Some((_, None)) => (false, "there is nothing to measure".into()),
        Some((_, Some(value))) if value.is_infinite() => match measure {
            Measure::Agreement => (false, "an edit never reaches every replica".into()),
            _ => (false, "the cluster never recovers".into()),
        },
        Some((_, Some(value))) => {
            let (is_met, shown) = (*value <= at_most, measure.format(*value));
            // Rounding must not make a value that exceeds the limit look equal to it.
            if !is_met && shown == measure.format(at_most) {
                return (false, format!("it is slightly more than {shown}"));
            }
            (is_met, format!("it is {shown}"))
        }
    }
}

/// A node can believe that it leads long after it has lost its majority, so its own role is not enough.
fn check_leader(world: &World, id: NodeId) -> Check {
    let node = running(world, id).map_err(|fact| fact.about(&[id]))?;
    let Some(raft) = node.raft().filter(|_| world.leader() == Some(id)) else {
        let other = world.leader().map(|other| format!("{other} leads"));
        return Err(other.unwrap_or_else(|| "no node leads".into()));
    };
    let network = &world.env.network;
    let passes =
        |from, to| !network.is_cut(from, to) && network.link(from, to).loss_permille < 1_000;
    let follows = |voter: &&NodeId| {
        let other = world.node(**voter);
        let has_term = other
            .raft()
            .is_some_and(|other| other.term() == raft.term());
        **voter == id || other.can_step() && has_term && passes(id, **voter) && passes(**voter, id)
    };
    let voters = raft.membership().incoming();
    let has_majority = voters.iter().filter(follows).count() >= majority(voters.len());
    require(has_majority, &format!("{id} has no majority"))?;
    let has_committed = raft.log().term_at(raft.commit_index()) == Some(raft.term());
    require(has_committed, &format!("{id} has committed nothing yet"))
}

fn is_lost(write: &Write) -> bool {
    write.is_superseded && !write.is_committed
}

fn check_write(world: &World, letter: &str, is_wanted: fn(&Write) -> bool) -> Check {
    let write = writes::position(letter).and_then(|position| world.writes().get(position));
    match write {
        Some(write) if is_wanted(write) => Ok(()),
        Some(write) if write.is_committed => Err("it is committed".into()),
        Some(write) if is_lost(write) => Err("it is lost".into()),
        Some(_) => Err("its fate is still open".into()),
        None => Err("it has not been written".into()),
    }
}

/// Checks the store of each of these nodes. A node that does not run fails, because its disk may hold anything.
fn check_stores(world: &World, nodes: &[NodeId], check: &dyn Fn(&Store) -> Option<Fact>) -> Check {
    let has_started =
        |node: &&Node| !matches!(node.process, Process::Absent | Process::Starting { .. });
    let started = world.nodes.iter().filter(has_started).map(|node| node.id);
    let nodes = match nodes {
        [] => started.collect(),
        named => named.to_vec(),
    };
    let fact_of = |id: NodeId| match running(world, id).map(|node| &node.replica) {
        Ok(Some(replica)) => check(replica.store()),
        Ok(None) => Some(Fact::new(HAVE, "no replica yet")),
        Err(fact) => Some(fact),
    };
    let mut groups: Vec<(Fact, Vec<NodeId>)> = Vec::new();
    for (id, fact) in nodes.into_iter().filter_map(|id| Some((id, fact_of(id)?))) {
        match groups.iter_mut().find(|(shared, _)| *shared == fact) {
            Some((_, group)) => group.push(id),
            None => groups.push((fact, vec![id])),
        }
    }
    let listed = groups.iter().take(LISTED_NODES);
    let mut open: Vec<_> = listed.map(|(fact, nodes)| fact.about(nodes)).collect();
    if groups.len() > LISTED_NODES {
        open.push("and so on".into());
    }
    require(open.is_empty(), &open.join(", "))
}

/// A crashed worker serves nothing but is still there, so crashing workers helps with neither limit.
fn check_fleet(world: &World, bound: Bound) -> Check {
    let serves = |node: &&Node| node.is_ready() && node.can_step();
    let (serving, all) = (
        world.nodes.iter().filter(serves).count(),
        world.nodes.fleet_size(),
    );
    let found = if serving == all {
        format!("it has {all}")
    } else {
        format!("it has {all}, of which {serving} serve")
    };
    require(bound.admits(serving, all), &found)
}

fn running(world: &World, id: NodeId) -> Result<&Node, Fact> {
    match world.nodes.iter().find(|node| node.id == id) {
        Some(node) if node.can_step() => Ok(node),
        Some(node) if node.is_up() => Err(Fact::new(BE, "paused")),
        _ => Err(Fact::new(BE, "not running")),
    }
}

fn require(holds: bool, found: &str) -> Check {
    if holds { Ok(()) } else { Err(found.into()) }
}

fn counted(bound: Bound, noun: &str) -> String {
    let is_one = bound.at_most.or(bound.at_least) == Some(1);
    format!("{bound} {noun}{}", if is_one { "" } else { "s" })
}

fn have(nodes: &[NodeId], what: &str) -> String {
    let verb = HAVE[usize::from(nodes.len() > 1)];
    format!("{} {verb} {what}", list(nodes))
}

fn names(nodes: &[NodeId]) -> Vec<String> {
    nodes.iter().map(ToString::to_string).collect()
}

fn list(nodes: &[NodeId]) -> String {
    match names(nodes).split_last() {
        None => "every node".into(),
        Some((last, [])) => last.clone(),
        Some((last, others)) => format!("{} and {last}", others.join(", ")),
    }
}
