//! Builds a [`Snapshot`] of the world for display.

use std::collections::BTreeSet;

use quorate_autoscale::Strategy;
use quorate_base::{Micros, NodeId};
use quorate_crdt::{PathRef, Store, VersionVector};
use quorate_raft::{Entry, Raft};
use quorate_replica::{Replica, ReplicaConfig};
use quorate_traces::LoadCurve;

use crate::clients::is_client;
use crate::network::{Flight, Parcel};
use crate::node::{FRESH, Node, Process};
use crate::snapshot::{
    BytesView, CellView, ElementView, EntryView, FlightView, LogRow, LogView, NodeView,
    ProcessState, ProgressView, RaftView, ReplicaView, Safety, ScalingView, SetsView, Snapshot,
    TombstoneView,
};
use crate::values::{ORDERS, element_of, set_path};
use crate::world::World;

/// The part of the Raft log that a [`Snapshot`], the displayed state of a simulation, should show in detail.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Focus {
    /// The selected log index.
    pub selected_index: Option<u64>,
    /// How many columns the log grid has room for.
    pub log_columns: u32,
}

impl Default for Focus {
    fn default() -> Self {
        Self {
            selected_index: None,
            log_columns: 19,
        }
    }
}

/// The number of log entries shown beside a node.
const TAIL_ENTRIES: u64 = 7;

pub(crate) fn snapshot(world: &World, focus: &Focus, status: String) -> Snapshot {
    let leader = world.leader();
    Snapshot {
        now: world.now(),
        events: world.events(),
        digest: world.digest(),
        status,
        leader,
        nodes: world
            .nodes
            .iter()
            .filter_map(|node| node_view(world, node))
            .collect(),
        flights: flights(world),
        links: world.env.network.broken_links(),
        sides: sides(world, leader),
        log: log_view(world, focus, leader),
        sets: sets_view(world, leader),
        scaling: scaling_view(world),
        invariants: world.invariants(),
    }
}

fn node_view(world: &World, node: &Node) -> Option<NodeView> {
    let process = match node.process {
        Process::Absent => return None,
        Process::Starting { until } => ProcessState::Starting { until },
        _ if node.pause.is_paused() => ProcessState::Paused,
        Process::Running => ProcessState::Running,
        Process::Draining => ProcessState::Draining,
        Process::Crashed | Process::CrashedDraining => ProcessState::Crashed,
    };
    let store = node.replica.as_ref().map(Replica::store);
    let root = set_path();
    let is_member = node.host.is_some() || node.has_joined_group();
    Some(NodeView {
        id: node.id,
        process,
        is_killed: node.is_killed && node.is_crashed(),
        region: world
            .scenario()
            .region_of(node.id)
            .map(|region| region.name.clone()),
        raft: is_member.then(|| raft_view(world, node)),
        cpu_permille: node.service.cpu_permille(),
        memory_permille: node
            .service
            .memory_permille(world.scenario().service.capacity_per_node),
        queue: node.service.queue(),
        live: store.map_or(0, |store| store.live_under(&root).count()),
        tombstones: store.map_or(0, Store::journal_len),
    })
}

fn raft_view(world: &World, node: &Node) -> RaftView {
    let stored = &node.stored;
    let Some(raft) = node.raft() else {
        let last_index = last_stored_index(stored);
        return RaftView {
            role: node.last.role,
            term: stored.hard_state.term,
            commit_index: stored.hard_state.commit_index,
            last_index,
            stable_index: last_index,
            timer_permille: None,
            votes: None,
            tail: cells(
                world,
                node,
                last_index.saturating_sub(TAIL_ENTRIES - 1),
                last_index,
            ),
        };
    };
    let last_index = raft.last_index();
    RaftView {
        role: raft.role(),
        term: raft.term(),
        commit_index: raft.commit_index(),
        last_index,
        stable_index: raft.stable_index(),
        timer_permille: timer_permille(raft, node.clock.local(world.now())),
        votes: raft
            .votes_granted()
            .and_then(|votes| u32::try_from(votes).ok()),
        tail: cells(
            world,
            node,
            last_index.saturating_sub(TAIL_ENTRIES - 1),
            last_index,
        ),
    }
}

fn last_stored_index(stored: &quorate_raft::Restored) -> u64 {
    stored.boundary.index + stored.entries.len() as u64
}

/// Returns the share of the election timer that is left, in thousandths. `now` is the node's local time.
fn timer_permille(raft: &Raft, now: Micros) -> Option<u32> {
    let (started, deadline) = (raft.election_started()?, raft.election_deadline()?);
    let left = deadline.since(now).0 * 1_000 / deadline.since(started).0.max(1);
    Some(u32::try_from(left.min(1_000)).expect("at most 1,000"))
}

/// Returns a node's log entries in `from..=to`. They are read from its disk if the node is down.
fn cells(world: &World, node: &Node, from: u64, to: u64) -> Vec<CellView> {
    let consensus = &world.env.observer.consensus;
    let cell = |index, entry: &Entry, safety| CellView {
        index,
        term: entry.term(),
        kind: entry.kind(),
        safety,
        conflicting: consensus.contradicts(index, entry.term()),
    };
    let safety = |index, commit_index, stable_index| {
        if index <= commit_index {
            Safety::Committed
        } else if index <= stable_index {
            Safety::Durable
        } else {
            Safety::Volatile
        }
    };
    if let Some(raft) = node.raft() {
        let (commit, stable) = (raft.commit_index(), raft.stable_index());
        let entries = raft.log().range(from..to + 1);
        return entries
            .map(|(index, entry)| cell(index, entry, safety(index, commit, stable)))
            .collect();
    }
    let stored = &node.stored;
    let commit = stored.hard_state.commit_index;
    (stored.boundary.index + 1..)
        .zip(&stored.entries)
        .filter(|(index, _)| (from..=to).contains(index))
        .map(|(index, entry)| cell(index, entry, safety(index, commit, u64::MAX)))
        .collect()
}

fn flights(world: &World) -> Vec<FlightView> {
    // A snapshot does not show clients.
    let is_between_nodes =
        |(flight, _): &(&Flight, &Parcel)| !is_client(flight.from) && !is_client(flight.to);
    let flights = world.env.network.flights().into_iter();
    flights
        .filter(is_between_nodes)
        .map(|(flight, parcel)| FlightView {
            id: flight.id,
            from: flight.from,
            to: flight.to,
            sent: flight.sent,
            arrives: flight.arrives,
            kind: parcel.kind(),
            term: parcel.term(),
            lost: flight.lost || world.env.network.is_cut(flight.from, flight.to),
            label: parcel.label(),
        })
        .collect()
}

/// Groups the running voters into connected components, largest first. Returns nothing if there is no partition.
fn sides(world: &World, leader: Option<NodeId>) -> Vec<Vec<NodeId>> {
    let voters = members(world, leader).voters;
    let mut unassigned: BTreeSet<NodeId> = voters
        .into_iter()
        .filter(|&id| world.node(id).is_up())
        .collect();
    let mut sides = Vec::new();
    while let Some(first) = unassigned.pop_first() {
        // Search breadth first, with `side` as the queue.
        let mut side = vec![first];
        let mut visited = 0;
        while visited < side.len() {
            let reached: Vec<NodeId> = unassigned
                .iter()
                .copied()
                .filter(|&id| are_connected(world, side[visited], id))
                .collect();
            for id in reached {
                unassigned.remove(&id);
                side.push(id);
            }
            visited += 1;
        }
        side.sort_unstable();
        sides.push(side);
    }
    sides.sort_unstable_by_key(|side| (std::cmp::Reverse(side.len()), side[0]));
    if sides.len() < 2 { Vec::new() } else { sides }
}

/// Returns whether the link between two nodes works in both directions.
fn are_connected(world: &World, a: NodeId, b: NodeId) -> bool {
    !world.env.network.is_cut(a, b) && !world.env.network.is_cut(b, a)
}

fn log_view(world: &World, focus: &Focus, leader: Option<NodeId>) -> LogView {
    let Members { voters, learners } = members(world, leader);
    let nodes: Vec<&Node> = voters
        .iter()
        .chain(&learners)
        .map(|&id| world.node(id))
        .collect();
    let last = |node: &&Node| match node.raft() {
        Some(raft) => raft.last_index(),
        None => last_stored_index(&node.stored),
    };
    let columns = u64::from(focus.log_columns.max(1));
    // A short log leaves columns empty, so that the cells keep their size while it grows.
    let to = nodes.iter().map(last).max().unwrap_or(0).max(columns);
    let from = to - columns + 1;
    let leader_raft = leader.and_then(|id| world.node(id).raft());
    let match_index = |id: NodeId| match leader_raft {
        Some(raft) if raft.id() == id => Some(raft.stable_index()),
        Some(raft) => raft.progress(id).map(|progress| progress.match_index),
        None => None,
    };
    let rows = nodes.iter().map(|node| {
        let stored = node.stored.hard_state;
        LogRow {
            node: node.id,
            role: node.raft().map(Raft::role),
            term: node.raft().map_or(stored.term, Raft::term),
            commit_index: node.raft().map_or(stored.commit_index, Raft::commit_index),
            match_index: match_index(node.id),
            cells: cells(world, node, from, to),
        }
    });
    LogView {
        from,
        to,
        rows: rows.collect(),
        progress: leader_raft.map_or_default(|raft| progress(world, raft)),
        voters,
        learners,
        selected: focus
            .selected_index
            .and_then(|index| entry_view(world, leader, index)),
    }
}

/// The members of the Raft group.
struct Members {
    voters: Vec<NodeId>,
    learners: Vec<NodeId>,
}

/// Returns the membership according to the leader, or else to the node with the highest commit index. If no running
/// node has committed anything, returns the scenario's initial voters.
fn members(world: &World, leader: Option<NodeId>) -> Members {
    let leader_raft = leader.and_then(|id| world.node(id).raft());
    let most_committed = || {
        world
            .nodes
            .iter()
            .filter_map(|node| node.raft())
            .filter(|raft| raft.commit_index() > 0)
            .max_by_key(|raft| raft.commit_index())
    };
    match leader_raft.or_else(most_committed).map(Raft::membership) {
        Some(group) => Members {
            voters: group.voters(),
            learners: group.learners().to_vec(),
        },
        None => Members {
            voters: world.scenario().voter_ids().collect(),
            learners: Vec::new(),
        },
    }
}

fn progress(world: &World, leader: &Raft) -> Vec<ProgressView> {
    let members = leader.membership().members().into_iter();
    let peers = members.filter(|&peer| peer != leader.id());
    // Raft records times on its own node's clock, which may have drifted or jumped.
    let local_now = world.node(leader.id()).clock.local(world.now());
    let views = peers.filter_map(|peer| {
        let progress = leader.progress(peer)?;
        Some(ProgressView {
            peer,
            state: progress.state,
            match_index: progress.match_index,
            next_index: progress.next_index,
            in_flight: progress.inflight.appends(),
            last_heard: local_now.since(progress.last_heard),
            lag: leader.last_index().saturating_sub(progress.match_index),
        })
    });
    views.collect()
}

/// Describes the entry at `index` in the leader's log, or else in the log of the first node that has one.
fn entry_view(world: &World, leader: Option<NodeId>, index: u64) -> Option<EntryView> {
    let holder = |id: NodeId| {
        let entry = world.node(id).raft()?.log().entry(index)?;
        Some((id, entry.clone()))
    };
    let mut nodes = world.nodes.iter().map(|node| node.id);
    let (id, entry) = leader.and_then(holder).or_else(|| nodes.find_map(holder))?;
    let on_disk = |id: &NodeId| {
        let node = world.node(*id);
        let stored = if let Some(raft) = node.raft() {
            raft.log()
                .entry(index)
                .filter(|_| index <= raft.stable_index())
        } else {
            let at = index.checked_sub(node.stored.boundary.index + 1);
            at.and_then(|at| node.stored.entries.get(usize::try_from(at).ok()?))
        };
        stored.is_some_and(|stored| stored.term() == entry.term())
    };
    Some(EntryView {
        index,
        term: entry.term(),
        command: world.node(id).describe(index),
        prefix_hash: format!("{:032x}", entry.prefix_hash())[..12].into(),
        durable_on: world.scenario().node_ids().filter(on_disk).collect(),
    })
}

fn sets_view(world: &World, leader: Option<NodeId>) -> SetsView {
    let replicas = || {
        world
            .nodes
            .iter()
            .filter_map(|node| Some((node, node.replica.as_ref()?)))
    };
    // The frontier and the epoch are shown as the leader's replica knows them, or else as the first replica does.
    let leading = replicas().find(|(node, _)| Some(node.id) == leader);
    let Some((_, reference)) = leading.or_else(|| replicas().next()) else {
        return SetsView::default();
    };
    let frontier = reference.acks().frontier(reference.table());
    let prune = &world.scenario().sets.prune;
    SetsView {
        replicas: replicas()
            .map(|(node, replica)| replica_view(world.now(), node, replica, &frontier))
            .collect(),
        held_back_by: reference
            .acks()
            .held_back_by(reference.table(), reference.store().context()),
        frontier,
        epoch: reference.table().epoch().0,
        stability_threshold: prune.stability_threshold,
        max_tombstones: prune.max_tombstones as usize,
    }
}

impl World {
    /// Returns the replicated set on a node's disk, and its view.
    pub fn stored_set(&self, node: NodeId) -> (&Store, ReplicaView) {
        let node = self.node(node);
        let config = ReplicaConfig {
            registry: crate::values::registry(),
            ..ReplicaConfig::default()
        };
        let store = node.replica_disk.durable();
        let replica = Replica::restart(config, store.clone(), self.now(), [0; 8]);
        (
            store,
            replica_view(self.now(), node, &replica, &VersionVector::new()),
        )
    }
}

fn replica_view(
    now: Micros,
    node: &Node,
    replica: &Replica,
    frontier: &VersionVector,
) -> ReplicaView {
    let (store, root) = (replica.store(), set_path());
    let is_fresh = |path: PathRef<'_>| {
        node.last
            .fresh
            .iter()
            .any(|(at, fresh)| fresh.as_ref() == path && now.since(*at) <= FRESH)
    };
    let live: Vec<_> = store.live_under(&root).collect();
    let elements = live
        .chunk_by(|a, b| a.path == b.path)
        .map(|dots| ElementView {
            name: element_of(dots[0].path),
            dots: dots.iter().map(|live| live.dot).collect(),
            fresh: is_fresh(dots[0].path),
        });
    let mut shown_paths = BTreeSet::new();
    let mut removals: Vec<_> = store
        .tombstones()
        .filter(|record| record.path.is_under(&root) && !store.is_live_under(&record.path))
        .collect();
    removals.sort_unstable_by_key(|record| (std::cmp::Reverse(record.at), record.dot));
    // Show only the newest tombstone of each element.
    let tombstones = removals
        .into_iter()
        .filter(|record| shown_paths.insert(record.path.clone()));
    let size = store.size();
    ReplicaView {
        node: node.id,
        since_merge: node.last.merge.map(|at| now.since(at)),
        elements: elements.collect(),
        tombstones: tombstones
            .map(|record| TombstoneView {
                name: element_of(record.path.as_ref()),
                dot: record.dot,
                age: now.since(record.at),
                stable: frontier.contains(record.dot),
            })
            .collect(),
        counter: u64::try_from(replica.keyspace().counter(ORDERS)).unwrap_or(u64::MAX),
        context: store.context().clone(),
        durable: replica.durable().clone(),
        bytes: BytesView {
            live: size.content + size.dots,
            context: size.context,
            journal: size.tombstones,
        },
    }
}

fn scaling_view(world: &World) -> ScalingView {
    let settings = match world.scenario().autoscale.strategy() {
        Strategy::Threshold(threshold) => Some(*threshold.settings()),
        _ => None,
    };
    let permille = |value: i64| u32::try_from(value.max(0)).unwrap_or(u32::MAX);
    let requests = |value: i64| u64::try_from(value).unwrap_or(0);
    let last = world.platform.points.back().copied().unwrap_or_default();
    ScalingView {
        source: describe_load(world),
        points: world.platform.points.iter().copied().collect(),
        rate_milli: world.load(),
        ready: last.ready,
        starting: last.starting,
        draining: last.draining,
        bounds: world.scenario().fleet_bounds(),
        cpu_thresholds: settings.map(|limits| (permille(limits.cpu_up), permille(limits.cpu_down))),
        queue_thresholds: settings
            .map(|limits| (requests(limits.queue_up), requests(limits.queue_down))),
        decisions: world.platform.decisions.iter().cloned().collect(),
    }
}

fn describe_load(world: &World) -> String {
    match &world.platform.load {
        LoadCurve::Constant(_) => "constant".into(),
        LoadCurve::Diurnal(_) => "diurnal".into(),
        LoadCurve::FlashCrowd(_) => "flash crowd".into(),
        LoadCurve::Trace(load) => {
            // `2025-06-16T08:00:00`, without the seconds.
            let at = load.date_time(world.now()).to_string();
            let minute = at.get(..16).unwrap_or(&at).replace('T', " ");
            format!("{}, now at {minute}", load.trace().name())
        }
    }
}
