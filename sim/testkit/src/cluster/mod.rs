//! A group of Raft nodes in which nothing happens by itself.
//!
//! The nodes are those of the kernel. Disks, state machines, messages and time belong to the test: it chooses the
//! next step, delivers a message or loses it, and holds back what a disk writes. The checker looks at every step,
//! and the first violation ends the test.

#![allow(
    clippy::unwrap_used,
    reason = "a test that asks for what is not there ends"
)]

mod filter;
mod node;
mod run;
mod trace;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_raft::{
    Config, Effects, Entry, EntryKind, Input, Membership, MembershipChange, Message, Persist, Raft,
    Record, Restored, Role, Snapshot, StepError, Validation,
};

use crate::consensus::Consensus;
use crate::{Invariant, Ledger};

use self::filter::Filter;
pub use self::filter::{Selector, kind_of};
pub use self::node::Node;
pub use self::trace::Step;

/// The election timeout that [`config`] sets for test nodes.
pub const ELECTION: Micros = Micros::from_millis(150);
/// The heartbeat interval that [`config`] sets for test nodes.
pub const HEARTBEAT: Micros = Micros::from_millis(50);

/// A Raft cluster with a simulated network, disks and clock, which a test drives step by step.
///
/// The checker runs after every step, and a violation panics unless `is_lenient` is set. Most methods panic if you name
/// a node that does not exist, or one that is down when they need it to run.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_raft as raft; }
/// use quorate::Micros;
/// use quorate_testkit::{Cluster, n};
///
/// let mut cluster = Cluster::new(3);
/// cluster.elect(n(1));
/// cluster.propose(n(1), "hello")?;
/// cluster.run(Micros::from_secs(1));
/// assert_eq!(cluster.committed(n(3)), ["hello"]);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Cluster {
    /// The current simulated time.
    pub now: Micros,
    /// All nodes by ID, including those that are down.
    pub nodes: BTreeMap<NodeId, Node>,
    /// The messages in flight, in the order in which they were sent.
    pub wire: VecDeque<Message>,
    /// The links that drop all messages, as pairs of sender and receiver.
    pub cut: BTreeSet<(NodeId, NodeId)>,
    /// Whether all nodes wait for the test to sync writes and apply entries, except during [`Cluster::settle`].
    pub is_manual: bool,
    /// Whether an invariant violation stops the cluster instead of panicking. The violation is recorded in `ledger`.
    pub is_lenient: bool,
    /// The checker of Raft's invariants.
    pub consensus: Consensus,
    /// The results of the invariant checks.
    pub ledger: Ledger,
    /// If it is set, every start and every input of a node is added to it.
    #[doc(hidden)]
    pub trace: Option<Vec<Step>>,
    filter: Filter,
    /// The membership at the start.
    group: Membership,
    /// The entries that some state machine has applied.
    applied: BTreeMap<u64, Entry>,
}

/// Returns the node ID with the given number, as a shorthand for `NodeId(number)`.
pub fn n(number: u64) -> NodeId {
    NodeId(number)
}

/// Returns a membership whose voters are the nodes 1 to `voters`.
///
/// # Panics
///
/// If `voters` is zero or greater than 9.
pub fn group(voters: u64) -> Membership {
    Membership::of_voters((1..=voters).map(NodeId)).unwrap()
}

/// Returns the default Raft settings, such as timeouts and batch sizes, for the node `id` of a test cluster.
pub fn config(id: NodeId) -> Config {
    Config {
        election_timeout: ELECTION,
        heartbeat_interval: HEARTBEAT,
        max_append_entries: 64,
        max_inflight_appends: 8,
        ..Config::new(id)
    }
}

impl Cluster {
    /// Creates a cluster with the given initial membership, but starts no nodes.
    pub fn of(group: Membership) -> Self {
        Self {
            now: Micros::from_secs(1),
            nodes: BTreeMap::new(),
            wire: VecDeque::new(),
            cut: BTreeSet::new(),
            is_manual: false,
            is_lenient: false,
            consensus: Consensus::new(group.clone(), None),
            ledger: Ledger::default(),
            trace: None,
            filter: Filter::default(),
            group,
            applied: BTreeMap::new(),
        }
    }

    /// Creates a cluster of `voters` running voters, numbered from 1.
    ///
    /// # Panics
    ///
    /// If `voters` is zero or greater than 9.
    pub fn new(voters: u64) -> Self {
        Self::with(voters, 0, |_| {})
    }

    /// Creates a cluster of `voters` voters and `outsiders` nodes that are not members yet. `adjust` modifies the
    /// settings of each node.
    ///
    /// # Panics
    ///
    /// If `voters` is zero or greater than 9.
    pub fn with(voters: u64, outsiders: u64, adjust: impl Fn(&mut Config)) -> Self {
        let mut cluster = Self::of(group(voters));
        for id in (1..=voters + outsiders).map(NodeId) {
            let mut config = config(id);
            adjust(&mut config);
            cluster.add(config);
        }
        cluster
    }

    /// Creates a cluster with one voter for each stored state in `disks`. The membership in each snapshot is replaced
    /// by these voters.
    ///
    /// # Panics
    ///
    /// If there are no disks, or more than 9.
    pub fn with_disks(disks: Vec<Restored>) -> Self {
        let mut cluster = Self::of(group(disks.len() as u64));
        for (id, mut disk) in (1..).map(NodeId).zip(disks) {
            disk.snapshot.membership = cluster.group.clone();
            cluster.add_with_disk(config(id), disk);
        }
        cluster
    }

    /// Starts a node with an empty log. The node knows the initial membership only if it belongs to it.
    pub fn add(&mut self, config: Config) {
        let is_member = self.group.members().contains(&config.id);
        let group = self.group.clone();
        let disk = is_member.then(|| Restored::fresh(group));
        self.add_with_disk(config, disk.unwrap_or_default());
    }

    /// Starts a node from the stored state `disk`. Call this before any node has taken a step.
    pub fn add_with_disk(&mut self, config: Config, disk: Restored) {
        let id = config.id;
        self.nodes.insert(id, Node::new(config, disk));
        self.restart(id);
    }

    /// Returns the IDs of all nodes, in ascending order.
    pub fn ids(&self) -> Vec<NodeId> {
        self.nodes.keys().copied().collect()
    }

    /// Returns a mutable reference to the node `id`.
    ///
    /// # Panics
    ///
    /// If the node does not exist.
    pub fn node(&mut self, id: NodeId) -> &mut Node {
        self.nodes.get_mut(&id).unwrap()
    }

    /// Returns the Raft state of the running node `id`.
    ///
    /// # Panics
    ///
    /// If the node does not exist or is down.
    pub fn raft(&self, id: NodeId) -> &Raft {
        self.nodes[&id].raft.as_ref().unwrap()
    }

    /// Returns whether the node `id` exists and is running.
    pub fn is_up(&self, id: NodeId) -> bool {
        self.nodes.get(&id).is_some_and(|node| node.raft.is_some())
    }

    /// Returns the running nodes that consider themselves the leader, in any term.
    pub fn leaders(&self) -> Vec<NodeId> {
        let rafts = self.nodes.values().filter_map(|node| node.raft.as_ref());
        let leaders = rafts.filter(|raft| raft.role() == Role::Leader);
        leaders.map(Raft::id).collect()
    }

    /// Returns the committed commands that are still in a node's log, as strings.
    ///
    /// # Panics
    ///
    /// If the node is not running, or a command is not UTF-8.
    pub fn committed(&self, id: NodeId) -> Vec<String> {
        let raft = self.raft(id);
        let entries = raft.log().range(0..raft.commit_index() + 1);
        let commands = entries.filter(|(_, entry)| entry.kind() == EntryKind::Command);
        let text = |entry: &Entry| String::from_utf8(entry.payload().to_vec()).unwrap();
        commands.map(|(_, entry)| text(entry)).collect()
    }

    /// Returns the entries that a node has applied or received through a snapshot, with their indexes.
    pub fn applied(&self, id: NodeId) -> impl Iterator<Item = (u64, &Entry)> {
        let applied = self.applied.range(..=self.raft(id).applied_index());
        applied.map(|(index, entry)| (*index, entry))
    }

    /// Restarts a node from its disk, crashing it first if it is running.
    pub fn restart(&mut self, id: NodeId) {
        if self.is_up(id) {
            self.crash(id, 0);
        }
        let now = self.clock(id);
        let node = self.nodes.get_mut(&id).unwrap();
        let disk = Restored {
            applied_index: 0,
            ..node.disk.clone()
        };
        match Raft::new(node.config.clone(), disk, now) {
            Ok(raft) => {
                self.consensus.started(&mut self.ledger, &raft);
                if let Some(trace) = &mut self.trace {
                    trace.push(Step::start(now, &raft));
                }
                node.raft = Some(raft);
                self.input(id, Input::Tick).unwrap();
            }
            Err(error) => {
                let (ledger, why) = (&mut self.ledger, error.to_string());
                self.consensus.start_refused(ledger, id, &why);
            }
        }
        self.judge(id);
    }

    /// Crashes a node and simulates a torn write, in which only the first `torn` units of its oldest pending write
    /// reach the disk.
    ///
    /// The units are the snapshot, the truncation, each entry and the hard state. Pass zero to lose all pending writes.
    pub fn crash(&mut self, id: NodeId, torn: usize) {
        let node = self.nodes.get_mut(&id).unwrap();
        if let Some(write) = node.writes.pop_front().filter(|_| torn > 0) {
            let (parts, entries) = node.store(&write, torn);
            (self.consensus).torn(&mut self.ledger, id, &parts, entries);
        }
        node.raft = None;
        node.writes.clear();
        node.handed_index = 0;
        self.consensus.crashed(&mut self.ledger, id);
        self.judge(id);
    }

    /// Crashes a node and erases its disk. The checker forgets the node's earlier votes and acknowledgements.
    pub fn lose_disk(&mut self, id: NodeId) {
        self.crash(id, 0);
        self.node(id).disk = Restored::default();
        self.consensus.replaced(id);
    }

    /// Passes one input to a node, checks the invariants, and carries out the effects.
    ///
    /// Writes and committed entries stay pending if the cluster is manual, or the node's disk or state machine is slow.
    /// Does nothing while the ledger has a pending violation.
    ///
    /// # Errors
    ///
    /// If the node rejects the input.
    pub fn input(&mut self, id: NodeId, input: Input) -> Result<Effects, StepError> {
        if self.ledger.has_fresh() {
            return Ok(Effects::default());
        }
        let now = self.clock(id);
        self.ledger.advance(self.now);
        if let Input::Read { id: read } = input {
            self.consensus.read_asked(id, read);
        }
        let node = self.nodes.get_mut(&id).unwrap();
        let raft = node.raft.as_mut().unwrap();
        let effects = trace::step(raft, now, input, self.trace.as_mut())?;
        self.consensus.stepped(&mut self.ledger, raft, &effects);
        node.writes.extend(effects.persist.clone());
        node.reads.extend(&effects.reads);
        node.abandoned_reads.extend(&effects.abandoned_reads);
        node.role_change = effects.role.or(node.role_change);
        let installs = |write: &Persist| write.snapshot.is_some();
        if effects.persist.as_ref().is_some_and(installs) {
            node.handed_index = 0;
        }
        if !effects.committed.is_empty() {
            node.handed_index = effects.committed.end - 1;
        }
        self.filter.pass(&effects.send, &mut self.wire);
        self.judge(id);
        if !self.is_manual {
            self.serve(id);
        }
        Ok(effects)
    }

    /// The first violation ends the test.
    fn judge(&mut self, id: NodeId) {
        if !self.ledger.has_fresh() {
            return;
        }
        // Without validation the host answers for the order of changes.
        if self.nodes[&id].config.validation == Validation::Off {
            self.ledger.forgive(Invariant::MembershipSafety);
        }
        match self.ledger.findings() {
            Some(found) if !self.is_lenient => panic!("{found}"),
            _ => {}
        }
    }

    /// Does what a node has asked for, unless it has to wait.
    fn serve(&mut self, id: NodeId) {
        if !self.nodes[&id].has_slow_state_machine {
            self.apply(id, u64::MAX);
        }
        if !self.nodes[&id].has_slow_disk {
            self.sync(id);
        }
    }

    /// Applies up to `most` pending committed entries to a node's state machine. Returns `false` if there are none.
    pub fn apply(&mut self, id: NodeId, most: u64) -> bool {
        let node = &self.nodes[&id];
        let Some(raft) = &node.raft else { return false };
        let before = raft.applied_index();
        let index = node.handed_index.min(before.saturating_add(most));
        if index <= before {
            return false;
        }
        for (index, entry) in raft.log().range(before + 1..index + 1) {
            let digest = digest(entry.prefix_hash());
            (self.consensus).applied(&mut self.ledger, id, index, digest);
            self.applied.insert(index, entry.clone());
        }
        self.judge(id);
        self.input(id, Input::Applied { index }).unwrap();
        true
    }

    /// Makes all pending writes of a node durable, one at a time.
    pub fn sync(&mut self, id: NodeId) {
        while self.sync_some(id, 1) {}
    }

    /// Makes a node's oldest `count` pending writes durable, and reports them in one input. Returns `false` if there
    /// are none.
    pub fn sync_some(&mut self, id: NodeId, count: usize) -> bool {
        let node = self.nodes.get_mut(&id).unwrap();
        let mut last = None;
        for write in node
            .writes
            .drain(..count.min(node.writes.len()))
            .collect::<Vec<_>>()
        {
            node.store(&write, usize::MAX);
            self.consensus.synced(&mut self.ledger, id, write.io);
            if let Some(snapshot) = &write.snapshot {
                let (index, hash) = (snapshot.position.index, snapshot.position.prefix_hash);
                (self.consensus).state_installed(&mut self.ledger, id, index, digest(hash));
            }
            last = Some(write.io);
        }
        let Some(io) = last else { return false };
        self.judge(id);
        self.input(id, Input::Persisted { io }).unwrap();
        true
    }

    /// Takes a snapshot of a node's state machine at `index`, and stores it on the node's disk.
    ///
    /// # Errors
    ///
    /// If `index` is before the node's last snapshot or after its applied index.
    pub fn take_snapshot(&mut self, id: NodeId, index: u64) -> Result<Effects, StepError> {
        let effects = self.input(id, Input::SnapshotTaken { index })?;
        let snapshot = Snapshot::clone(self.raft(id).snapshot());
        self.node(id).write(&Record::Snapshot(snapshot));
        Ok(effects)
    }

    /// Drops the entries up to `index` from a node's log and disk.
    ///
    /// # Errors
    ///
    /// If the node's last snapshot does not cover `index`.
    pub fn compact(&mut self, id: NodeId, index: u64) -> Result<Effects, StepError> {
        let before = self.raft(id).log().boundary();
        let effects = self.input(id, Input::Compact { index })?;
        let boundary = self.raft(id).log().boundary();
        // While a snapshot is being installed, the disk has another log.
        if self.nodes[&id].disk.boundary == before {
            self.node(id).write(&Record::Compaction(boundary));
            self.consensus.compacted(id, boundary.index);
        }
        Ok(effects)
    }

    /// Proposes `command` on the node `id`.
    ///
    /// # Errors
    ///
    /// If the node rejects the proposal, for example because it knows no leader.
    pub fn propose(&mut self, id: NodeId, command: &str) -> Result<Effects, StepError> {
        let payload = Arc::from(command.as_bytes());
        self.input(id, Input::Propose { payload })
    }

    /// Proposes a membership change on the node `id`.
    ///
    /// # Errors
    ///
    /// If the node rejects the change, for example because it is invalid or another change is pending.
    pub fn change(&mut self, id: NodeId, change: MembershipChange) -> Result<Effects, StepError> {
        self.input(id, Input::ProposeMembership { change })
    }
}

/// What stands for the state of a state machine: the entries that led to it.
fn digest(prefix_hash: u128) -> u64 {
    u64::try_from(prefix_hash & u128::from(u64::MAX)).unwrap()
}
