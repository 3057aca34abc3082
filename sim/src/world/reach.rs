//! Tells the observer which nodes are healthy, which can reach each other, and when the cluster was disturbed.
//!
//! The observer uses this to decide whether there must be a leader, and how often elections may happen.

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

/// The largest clock drift, in parts per million, that does not affect elections.
const MILD_DRIFT_PPM: u32 = 10_000;

/// How many election timeouts a healthy, connected quorum may be without a leader. At worst every second election
/// fails, and messages may be lost.
const LEADERLESS_TIMEOUTS: u64 = 60;

/// The highest message loss, in thousandths, at which an election still succeeds every few attempts.
const MAX_LOSS_PERMILLE: u32 = 300;

/// Tells the observer that a passing or lasting fault may cause elections. It also updates the connectivity at once,
/// because the fault may be over before the next periodic check.
pub(super) fn note_disturbance(env: &mut Environment, nodes: &Nodes) {
    let links = broken_links(env);
    let scenario = &env.scenario;
    let voters = || scenario.voter_ids().map(|id| &nodes[id]);
    let disturbance = if voters().all(|node| is_healthy(env, node, 0)) && links.is_empty() {
        Disturbance::Passing
    } else {
        Disturbance::Lasting
    };
    // Without pre-vote, a correct node that reaches no majority raises its term at every timeout.
    let may_campaign_alone = !scenario.raft.pre_vote && disturbance == Disturbance::Lasting;
    let is_unsteady = may_campaign_alone
        || links.iter().any(|link| !link.state.is_cut())
        || voters().any(|node| node.disk != scenario.disk);
    let consensus = &mut env.observer.consensus;
    consensus.disturbed(env.now, disturbance);
    consensus.unsteady(is_unsteady);
    observe(env, nodes);
}

/// Tells the observer which nodes are healthy and connected, so that it can check that they have a leader.
pub(super) fn observe(env: &mut Environment, nodes: &Nodes) {
    let bound = env.scenario.clocks.bound_ppm.min(MILD_DRIFT_PPM);
    let running = || nodes.iter().filter(|node| node.can_step());
    let well = running().filter(|node| is_healthy(env, node, bound));
    // A leader may keep leading over slow or lossy links, but a group need not manage to elect one over them.
    let is_led = running().any(Node::leads);
    let broken = broken_links(env)
        .into_iter()
        .filter(|link| !is_led || lets_nothing_through(link.state));
    let reach = Reach {
        running: running().map(|node| node.id).collect(),
        well: well.map(|node| node.id).collect(),
        broken: broken.map(|link| (link.a, link.b)).collect(),
        starts: nodes.iter().map(|node| u64::from(node.generation)).sum(),
    };
    let (consensus, ledger) = env.consensus();
    consensus.check_led(ledger, reach);
}

/// Checks that a running, connected majority of the voters elects a leader in time. Call it once every
/// [`SERVE_INTERVAL`].
pub(super) fn observe_leadership(env: &mut Environment, actions: &ActionList) {
    let Some(patience) = leaderless_patience(&env.scenario) else {
        return;
    };
    let recent = actions.done_since(env.now - SERVE_INTERVAL);
    let is_disturbed = |nodes: &[NodeId]| recent.iter().any(|(_, action)| action.disturbs(nodes));
    let (consensus, ledger) = env.consensus();
    consensus.check_waiting(ledger, patience, is_disturbed);
}

/// Returns whether a voter can become the leader: it is healthy, and none of its links is broken.
pub(super) fn can_take_over(env: &Environment, node: &Node) -> bool {
    let links = broken_links(env);
    let is_elsewhere = |link: &LinkView| link.a != node.id && link.b != node.id;
    is_healthy(env, node, MILD_DRIFT_PPM) && links.iter().all(is_elsewhere)
}

/// Returns the healthy nodes that can exchange messages with the leader and with each other. The list is empty if the
/// network loses too many messages to guarantee progress.
pub(super) fn connected<'a>(env: &Environment, nodes: &'a Nodes, leader: &Node) -> Vec<&'a Node> {
    if env.scenario.network.loss_permille > MAX_LOSS_PERMILLE {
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
        is_healthy(env, node, MILD_DRIFT_PPM) && queues.iter().all(|queue| *queue < backlog)
    };
    let mut connected: Vec<&Node> = nodes.iter().filter(is_usable).collect();
    let links = broken_links(env);
    // Drop the nodes with a broken link to the leader, and then both ends of each broken link among the rest.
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

/// Returns the links between nodes that are cut or differ from the scenario's settings.
fn broken_links(env: &Environment) -> Vec<LinkView> {
    let mut links = env.network.broken_links();
    links.retain(|link| !is_client(link.a) && !is_client(link.b));
    links
}

/// Returns whether a node takes steps, has the scenario's disk settings, and drifts by at most `max_drift_ppm`.
fn is_healthy(env: &Environment, node: &Node, max_drift_ppm: u32) -> bool {
    let is_clock_accurate = node.clock.drift_ppm().unsigned_abs() <= max_drift_ppm;
    node.can_step() && node.disk == env.scenario.disk && is_clock_accurate
}

fn lets_nothing_through(link: LinkState) -> bool {
    link.is_cut() || link == LinkState::Lossy(1_000)
}

/// Returns how long a healthy, connected quorum may be without a leader. Returns `None` if an election may never
/// succeed, because the timeout is too short or message loss and faults are too frequent.
fn leaderless_patience(scenario: &Scenario) -> Option<Micros> {
    let network = &scenario.network;
    let late = match network.tail_permille {
        0 => Micros::ZERO,
        _ => network.tail_mean,
    };
    // A vote is written by the candidate and by the voter.
    let round_trip = 2 * (scenario.longest_latency().0 + scenario.disk.sync_max.0) + late.0;
    let timeout = scenario.raft.election_timeout;
    let is_rare = |fault: RandomFault| {
        let interval = fault.interval(&scenario.faults);
        interval == Micros::ZERO || interval.0 > 10 * timeout.0
    };
    let has_time = 2 * round_trip + scenario.raft.heartbeat_interval.0 <= timeout.0
        && network.bytes_per_second == 0
        && network.loss_permille <= MAX_LOSS_PERMILLE
        && RandomFault::ALL.into_iter().all(is_rare);
    has_time.then(|| Micros(timeout.0.saturating_mul(LEADERLESS_TIMEOUTS)))
}

impl Action {
    /// Returns whether this action may briefly prevent `nodes` from electing a leader among themselves.
    fn disturbs(&self, nodes: &[NodeId]) -> bool {
        let has = |node: &NodeId| nodes.contains(node);
        match self {
            Self::Crash { node }
            | Self::Kill { node }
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
