//! What the observer is told of the cluster's health: who is well, who reaches whom, what was disturbed.
//!
//! By that it judges whether there has to be a leader, and how often there may be elections.

use quorate_base::{Micros, NodeId};

use super::action_list::ActionList;
use super::nodes::Nodes;
use crate::clients::is_client;
use crate::environment::{Environment, SERVE_INTERVAL};
use crate::node::Node;
use crate::observer::{Disturbance, Reach};
use crate::queue::RandomFault;
use crate::scenario::Scenario;
use crate::scenario::action::{Action, DiskChange};
use crate::snapshot::{LinkState, LinkView};

/// So many millionths of drift change nothing about elections.
const MILD_DRIFT: u32 = 10_000;

/// How many election timeouts a quorum that is well and connected may be without a leader. Every second election
/// fails, at worst, and messages may get lost.
const PATIENCE: u64 = 60;

/// Of so many messages in a thousand that are lost, an election still succeeds every few tries.
const MOST_LOSS: u32 = 300;

/// Tells the observer that elections may follow from what was done, or goes on being done; and at once
/// which nodes reach each other, since a fault may be over before the next look.
pub(super) fn note_disturbance(env: &mut Environment, nodes: &Nodes) {
    let links = broken_links(env);
    let scenario = &env.scenario;
    let voters = || scenario.voter_ids().map(|id| &nodes[id]);
    let disturbance = if voters().all(|node| is_well(env, node, 0)) && links.is_empty() {
        Disturbance::Passing
    } else {
        Disturbance::Lasting
    };
    let is_unsteady = links.iter().any(|link| !link.state.is_cut())
        || voters().any(|node| node.disk != scenario.disk);
    let consensus = &mut env.observer.consensus;
    consensus.disturbed(env.now, disturbance);
    consensus.unsteady(is_unsteady);
    observe(env, nodes);
}

/// Tells the observer who is well and who reaches whom, and it sees whether there is a leader.
pub(super) fn observe(env: &mut Environment, nodes: &Nodes) {
    let bound = env.scenario.clocks.bound_ppm.min(MILD_DRIFT);
    let running = || nodes.iter().filter(|node| node.can_step());
    let well = running().filter(|node| is_well(env, node, bound));
    // Over links that are merely slow or unreliable a leader may well lead, but no group has to elect one.
    let is_led = running().any(Node::leads);
    let broken = broken_links(env).into_iter();
    let broken = broken.filter(|link| !is_led || lets_nothing_through(link.state));
    let reach = Reach {
        running: running().map(|node| node.id).collect(),
        well: well.map(|node| node.id).collect(),
        broken: broken.map(|link| (link.a, link.b)).collect(),
        starts: nodes.iter().map(|node| u64::from(node.life)).sum(),
    };
    let (consensus, ledger) = env.consensus();
    consensus.check_led(ledger, reach);
}

/// Once every [`SERVE_INTERVAL`]: while a majority of the voters lives and is connected, one of them leads.
pub(super) fn observe_leadership(env: &mut Environment, actions: &ActionList) {
    let Some(patience) = leaderless_patience(&env.scenario) else {
        return;
    };
    let recent = actions.done_since(env.now - SERVE_INTERVAL);
    let is_disturbed = |nodes: &[NodeId]| recent.iter().any(|(_, action)| action.disturbs(nodes));
    let (consensus, ledger) = env.consensus();
    consensus.check_waiting(ledger, patience, is_disturbed);
}

/// Whether nothing keeps a voter from being made the leader: it is well, and reaches all others.
pub(super) fn can_take_over(env: &Environment, node: &Node) -> bool {
    let links = broken_links(env);
    let is_whole = |link: &LinkView| link.a != node.id && link.b != node.id;
    is_well(env, node, MILD_DRIFT) && links.iter().all(is_whole)
}

/// The nodes that are well and can exchange messages with the leader and with each other. The list is empty if
/// the network loses too many messages to promise anything.
pub(super) fn connected<'a>(env: &Environment, nodes: &'a Nodes, leader: &Node) -> Vec<&'a Node> {
    if env.scenario.network.loss_permille > MOST_LOSS {
        return Vec::new();
    }
    let backlog = env.scenario.raft.election_timeout;
    let is_usable = |node: &&Node| {
        let (a, b) = (node.id, leader.id);
        let queues = [
            node.raft_disk.queue(env.now),
            node.replica_disk.queue(env.now),
            env.network.queue(env.now, a, b),
            env.network.queue(env.now, b, a),
        ];
        is_well(env, node, MILD_DRIFT) && queues.iter().all(|queue| *queue < backlog)
    };
    let mut connected: Vec<&Node> = nodes.iter().filter(is_usable).collect();
    let links = broken_links(env);
    for link in links
        .iter()
        .filter(|link| link.a == leader.id || link.b == leader.id)
    {
        connected.retain(|node| node.id == leader.id || node.id != link.a && node.id != link.b);
    }
    let near_leader: Vec<NodeId> = connected.iter().map(|node| node.id).collect();
    for link in links
        .iter()
        .filter(|link| near_leader.contains(&link.a) && near_leader.contains(&link.b))
    {
        connected.retain(|node| node.id != link.a && node.id != link.b);
    }
    connected
}

/// Links between nodes that are not as the scenario has them.
fn broken_links(env: &Environment) -> Vec<LinkView> {
    let mut links = env.network.broken_links();
    links.retain(|link| !is_client(link.a) && !is_client(link.b));
    links
}

/// Whether a node takes steps, with disks as the scenario has them and a clock that drifts by so many
/// millionths at most.
fn is_well(env: &Environment, node: &Node, drift: u32) -> bool {
    let is_true = node.clock.drift_ppm().unsigned_abs() <= drift;
    node.can_step() && node.disk == env.scenario.disk && is_true
}

fn lets_nothing_through(link: LinkState) -> bool {
    link.is_cut() || link == LinkState::Lossy(1_000)
}

/// How long a quorum that is well and connected may be without a leader; `None` if the scenario leaves too little
/// time for an election, or loses so many messages or strikes so often that there may never be one.
fn leaderless_patience(scenario: &Scenario) -> Option<Micros> {
    let network = &scenario.network;
    let late = match network.tail_permille {
        0 => Micros::ZERO,
        _ => network.tail_mean,
    };
    // A vote is written by the candidate and by the voter.
    let round_trip = 2 * (network.latency_max.0 + scenario.disk.sync_max.0) + late.0;
    let timeout = scenario.raft.election_timeout;
    let is_rare = |fault: RandomFault| {
        let interval = fault.interval(&scenario.faults);
        interval == Micros::ZERO || interval.0 > 10 * timeout.0
    };
    let has_time = 2 * round_trip + scenario.raft.heartbeat_interval.0 <= timeout.0
        && network.bytes_per_second == 0
        && network.loss_permille <= MOST_LOSS
        && RandomFault::ALL.into_iter().all(is_rare);
    has_time.then(|| Micros(timeout.0.saturating_mul(PATIENCE)))
}

impl Action {
    /// Whether this may keep these nodes from electing one of them for a moment.
    fn disturbs(&self, nodes: &[NodeId]) -> bool {
        let has = |node: &NodeId| nodes.contains(node);
        match self {
            Self::Crash { node }
            | Self::RestartEmpty { node }
            | Self::Pause { node }
            | Self::Isolate { node }
            | Self::LoseDisk { node }
            | Self::Drift { node, .. }
            | Self::Jump { node, .. }
            | Self::Disk(DiskChange { node, .. }) => has(node),
            Self::Cut { a, b } | Self::Lossy { a, b, .. } => has(a) && has(b),
            Self::Link(change) => has(&change.from) && has(&change.to),
            Self::CutOneWay { from, to } => from.iter().any(has) && to.iter().any(has),
            Self::Partition { .. } | Self::Campaign { .. } | Self::Transfer { .. } => true,
            _ => false,
        }
    }
}
