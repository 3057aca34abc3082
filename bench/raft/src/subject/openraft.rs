//! `openraft` on a current-thread Tokio runtime, with an in-memory log and direct calls as the network.
//!
//! Unlike the other two libraries, it includes its own host: tasks and channels for the core, the
//! state machine and each follower. Their cost is part of the measurement.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::fmt::{self, Debug, Display};
use std::io;
use std::ops::{Bound, Range, RangeBounds};
use std::rc::Rc;
use std::sync::Arc;

use futures_util::{Stream, TryStreamExt};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, VoteRequest, VoteResponse,
};
use openraft::storage::{EntryResponder, IOFlushed, RaftLogStorage, RaftStateMachine};
use openraft::type_config::alias::{
    EntryOf, LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf, VoteOf,
};
use openraft::{
    Config, EmptyNode, EntryPayload, LogState, Raft, RaftLogReader, RaftNetworkFactory,
    RaftNetworkV2, RaftSnapshotBuilder, SnapshotPolicy,
};
use serde::de::{self, DeserializeOwned};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::Notify;
use tokio::task::LocalSet;

use super::group::Group;
use super::wire::{Wire, seal, verified};
use crate::command::{COMMAND_BYTES, Machine, command};

openraft::declare_raft_types!(Types: D = Command, R = (), Node = EmptyNode);

/// A command. Unless it is encoded, the nodes share its bytes, as they do in the other libraries.
#[derive(Clone, Debug)]
struct Command(Rc<[u8; COMMAND_BYTES]>);

impl Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("command")
    }
}

/// One byte string, which is much faster than a sequence of bytes.
impl Serialize for Command {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&*self.0)
    }
}

impl<'de> Deserialize<'de> for Command {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let bytes = <&[u8]>::deserialize(deserializer)?;
        Ok(Self(Rc::new(bytes.try_into().map_err(de::Error::custom)?)))
    }
}

/// The call that proposes a batch.
#[derive(Clone, Copy, Debug)]
pub(super) enum Writes {
    /// `client_write_ff` for each command, without a response. The core merges queued writes.
    OneByOne,
    /// One `client_write_many`.
    Many,
}

/// A group in memory.
pub(super) struct Openraft {
    cluster: Rc<Cluster>,
    writes: Writes,
    tasks: LocalSet,
    runtime: Runtime,
}

/// The state that the driver shares with the nodes.
struct Cluster {
    nodes: Vec<Node>,
    wire: Wire,
    /// The buffer for an encoded message.
    frame: RefCell<Vec<u8>>,
    /// Wakes the driver, which then checks its condition again.
    progress: Notify,
}

#[derive(Default)]
struct Node {
    raft: RefCell<Option<Raft<Types, Host>>>,
    log: RefCell<Vec<EntryOf<Types>>>,
    vote: Cell<Option<VoteOf<Types>>>,
    machine: Cell<Machine>,
}

/// The log and the state machine of one node, or the connection to it.
#[derive(Clone)]
struct Host {
    cluster: Rc<Cluster>,
    index: usize,
}

impl Openraft {
    /// Starts a group and elects its first node.
    pub(super) fn elected(nodes: u64, wire: Wire, writes: Writes) -> Self {
        let runtime = Builder::new_current_thread().enable_time().build();
        let group = Self {
            cluster: Rc::new(Cluster {
                nodes: (0..nodes).map(|_| Node::default()).collect(),
                wire,
                frame: RefCell::default(),
                progress: Notify::new(),
            }),
            writes,
            tasks: LocalSet::new(),
            runtime: runtime.expect("a runtime without I/O starts"),
        };
        let cluster = &group.cluster;
        group.tasks.block_on(&group.runtime, async {
            for (id, (index, node)) in (0..).zip(cluster.nodes.iter().enumerate()) {
                let cluster = Rc::clone(cluster);
                let host = Host { cluster, index };
                let raft = Raft::new(id, config(), host.clone(), host.clone(), host).await;
                node.raft.replace(Some(raft.expect("the log is empty")));
            }
            let voters: BTreeSet<u64> = (0..nodes).collect();
            let leader = cluster.nodes[0].raft();
            leader.initialize(voters).await.expect("the group is new");
            for node in &cluster.nodes {
                // Entry 0 is the membership, and entry 1 is the leader's first.
                let wait = node.raft().wait(None);
                let applied = wait.applied_index_at_least(Some(1), "election").await;
                applied.expect("the first node is elected");
            }
        });
        group
    }
}

/// No timer fires and the log is never compacted, as in the other groups. An append carries up to
/// 1 MiB of commands, which is their limit too. Write batching keeps its defaults.
fn config() -> Arc<Config> {
    let config = Config {
        enable_tick: false,
        heartbeat_interval: 600_000,
        election_timeout_min: 1_800_000,
        election_timeout_max: 3_600_000,
        snapshot_policy: SnapshotPolicy::Never,
        max_payload_entries: (1 << 20) / COMMAND_BYTES as u64,
        ..Config::default()
    };
    Arc::new(config.validate().expect("the timeouts are in order"))
}

impl Cluster {
    /// Returns the message as its receiver gets it. openraft leaves the format to its user, and bincode is a fast one.
    fn transmit<T: Serialize + DeserializeOwned>(&self, message: T) -> T {
        if self.wire == Wire::Direct {
            return message;
        }
        let frame = &mut *self.frame.borrow_mut();
        frame.clear();
        bincode::serialize_into(&mut *frame, &message).expect("a message has an encoding");
        seal(frame);
        bincode::deserialize(verified(frame).expect("the frame is intact"))
            .expect("the frame is a message")
    }

    async fn until(&self, is_done: impl Fn() -> bool) {
        while !is_done() {
            self.progress.notified().await;
        }
    }
}

impl Node {
    fn raft(&self) -> Raft<Types, Host> {
        self.raft.borrow().clone().expect("the node is running")
    }
}

impl Host {
    fn node(&self) -> &Node {
        &self.cluster.nodes[self.index]
    }
}

impl Group for Openraft {
    fn replicate(&mut self, numbers: Range<u64>) {
        let (nodes, end) = (&self.cluster.nodes, numbers.end);
        let leader = nodes[0].raft();
        let commands = numbers.map(|number| Command(Rc::new(command(number))));
        self.tasks.block_on(&self.runtime, async {
            match self.writes {
                Writes::OneByOne => {
                    for command in commands {
                        let sent = leader.client_write_ff(command, None).await;
                        sent.expect("the leader is running");
                    }
                }
                // The other groups produce no responses, so these are not read.
                Writes::Many => {
                    let responses = leader.client_write_many(commands).await;
                    drop(responses.expect("the leader is running"));
                }
            }
            let is_applied = || nodes.iter().all(|node| node.machine.get().applied == end);
            self.cluster.until(is_applied).await;
        });
    }

    fn machines(&self) -> Vec<Machine> {
        let nodes = self.cluster.nodes.iter();
        nodes.map(|node| node.machine.get()).collect()
    }

    fn logs(&self) -> Vec<Vec<Vec<u8>>> {
        let bytes = |entry: &EntryOf<Types>| match &entry.payload {
            EntryPayload::Normal(command) => Some(command.0.to_vec()),
            _ => None,
        };
        let commands = |node: &Node| node.log.borrow().iter().filter_map(bytes).collect();
        self.cluster.nodes.iter().map(commands).collect()
    }
}

/// A node's handle can refer to the cluster that holds it, so release the handles first.
impl Drop for Openraft {
    fn drop(&mut self) {
        for node in &self.cluster.nodes {
            node.raft.take();
        }
    }
}

impl Debug for Openraft {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Openraft")
            .field("writes", &self.writes)
            .field("machines", &self.machines())
            .finish_non_exhaustive()
    }
}

impl RaftLogReader<Types> for Host {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug>(
        &mut self,
        range: R,
    ) -> io::Result<Vec<EntryOf<Types>>> {
        let log = self.node().log.borrow();
        let start = match range.start_bound() {
            Bound::Included(&index) => place(index),
            Bound::Excluded(&index) => place(index) + 1,
            Bound::Unbounded => 0,
        };
        let end = match range.end_bound() {
            Bound::Included(&index) => place(index) + 1,
            Bound::Excluded(&index) => place(index),
            Bound::Unbounded => log.len(),
        };
        let entries = log.get(start..end.min(log.len()));
        Ok(entries.unwrap_or_default().to_vec())
    }

    async fn read_vote(&mut self) -> io::Result<Option<VoteOf<Types>>> {
        Ok(self.node().vote.get())
    }
}

impl RaftLogStorage<Types> for Host {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        Ok(LogState {
            last_purged_log_id: None,
            last_log_id: self.node().log.borrow().last().map(|entry| entry.log_id),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &VoteOf<Types>) -> io::Result<()> {
        self.node().vote.set(Some(*vote));
        Ok(())
    }

    async fn append<I>(&mut self, entries: I, flushed: IOFlushed<Types>) -> io::Result<()>
    where
        I: IntoIterator<Item = EntryOf<Types>>,
    {
        self.node().log.borrow_mut().extend(entries);
        flushed.io_completed(Ok(()));
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogIdOf<Types>>) -> io::Result<()> {
        let length = last.map_or(0, |last| place(last.index) + 1);
        self.node().log.borrow_mut().truncate(length);
        Ok(())
    }

    async fn purge(&mut self, _: LogIdOf<Types>) -> io::Result<()> {
        unreachable!("snapshots are off")
    }
}

impl RaftStateMachine<Types> for Host {
    type SnapshotData = ();
    type SnapshotBuilder = Self;

    /// Called only at startup, when nothing has been applied.
    async fn applied_state(
        &mut self,
    ) -> io::Result<(Option<LogIdOf<Types>>, StoredMembershipOf<Types>)> {
        Ok(Default::default())
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types>>> + Unpin,
    {
        let mut machine = self.node().machine.get();
        while let Some((entry, responder)) = entries.try_next().await? {
            if let EntryPayload::Normal(command) = &entry.payload {
                machine.apply(&*command.0);
            }
            if let Some(responder) = responder {
                responder.send(());
            }
        }
        self.node().machine.set(machine);
        self.cluster.progress.notify_one();
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn install_snapshot(&mut self, _: &SnapshotMetaOf<Types>, (): ()) -> io::Result<()> {
        unreachable!("snapshots are off")
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<SnapshotOf<Types, ()>>> {
        Ok(None)
    }
}

impl RaftSnapshotBuilder<Types> for Host {
    type SnapshotData = ();

    async fn build_snapshot(&mut self) -> io::Result<SnapshotOf<Types, ()>> {
        unreachable!("snapshots are off")
    }
}

impl RaftNetworkFactory<Types> for Host {
    type Network = Self;

    async fn new_client(&mut self, target: u64, _: &EmptyNode) -> Self {
        Self {
            cluster: Rc::clone(&self.cluster),
            index: place(target),
        }
    }
}

impl RaftNetworkV2<Types> for Host {
    type SnapshotData = ();

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Result<AppendEntriesResponse<Types>, RPCError<Types>> {
        let request = self.cluster.transmit(request);
        let response = self.node().raft().append_entries(request).await;
        self.cluster.progress.notify_one();
        Ok(self
            .cluster
            .transmit(response.expect("the node is running")))
    }

    async fn vote(
        &mut self,
        request: VoteRequest<Types>,
        _: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        let request = self.cluster.transmit(request);
        let response = self.node().raft().vote(request).await;
        Ok(self
            .cluster
            .transmit(response.expect("the node is running")))
    }

    async fn full_snapshot(
        &mut self,
        _: VoteOf<Types>,
        _: SnapshotOf<Types, ()>,
        _: impl Future<Output = ReplicationClosed> + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        unreachable!("snapshots are off")
    }
}

fn place(index: u64) -> usize {
    usize::try_from(index).expect("the log is in memory")
}
