//! `openraft` on a current-thread Tokio runtime, with an in-memory log and direct calls as the network.
//!
//! Unlike the other two libraries, it includes its own host: tasks and channels for the core, the
//! state machine and each follower. Their cost is part of the measurement.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt::{self, Debug};
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

use openraft::errors::{RPCError, ReplicationClosed, StreamingError};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, StreamAppendResult, VoteRequest,
    VoteResponse, WriteOption,
};
use openraft::type_config::alias::{EntryOf, SnapshotOf, VoteOf};
use openraft::{
    Config, EmptyNode, EntryPayload, Raft, RaftNetworkFactory, RaftNetworkV2, SnapshotPolicy,
};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::Notify;
use tokio::task::LocalSet;

use super::group::Group;
use super::openraft_store::{Command, Contents, Store, Types, place};
use super::wire::{Wire, seal, verified};
use crate::command::{COMMAND_BYTES, Machine, command};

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
    progress: Rc<Notify>,
}

struct Node {
    raft: RefCell<Option<Raft<Types, Store>>>,
    store: Store,
}

/// The connection to a node.
#[derive(Clone)]
struct Connection {
    cluster: Rc<Cluster>,
    index: usize,
}

impl Openraft {
    /// Starts a group and elects its first node.
    pub(super) fn elected(nodes: u64, wire: Wire, writes: Writes) -> Self {
        let runtime = Builder::new_current_thread().enable_time().build();
        let progress = Rc::default();
        let group = Self {
            cluster: Rc::new(Cluster {
                nodes: (0..nodes).map(|_| Node::new(&progress)).collect(),
                wire,
                frame: RefCell::default(),
                progress,
            }),
            writes,
            tasks: LocalSet::new(),
            runtime: runtime.expect("a runtime without I/O starts"),
        };
        let cluster = &group.cluster;
        group.tasks.block_on(&group.runtime, async {
            for (id, (index, node)) in (0..).zip(cluster.nodes.iter().enumerate()) {
                let cluster = Rc::clone(cluster);
                let network = Connection { cluster, index };
                let raft = Raft::new(
                    id,
                    config(),
                    network,
                    node.store.clone(),
                    node.store.clone(),
                )
                .await;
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
    fn new(progress: &Rc<Notify>) -> Self {
        let contents = Contents {
            progress: Rc::clone(progress),
            ..Contents::default()
        };
        Self {
            raft: RefCell::default(),
            store: Store(Rc::new(contents)),
        }
    }

    fn raft(&self) -> Raft<Types, Store> {
        self.raft.borrow().clone().expect("the node is running")
    }
}

impl Connection {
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
                    let responses = leader
                        .client_write_many(commands, WriteOption::default())
                        .await;
                    drop(responses.expect("the leader is running"));
                }
            }
            let is_applied = || {
                nodes
                    .iter()
                    .all(|node| node.store.0.machine.get().applied == end)
            };
            self.cluster.until(is_applied).await;
        });
    }

    fn machines(&self) -> Vec<Machine> {
        let nodes = self.cluster.nodes.iter();
        nodes.map(|node| node.store.0.machine.get()).collect()
    }

    fn logs(&self) -> Vec<Vec<Vec<u8>>> {
        let bytes = |entry: &EntryOf<Types>| match &entry.payload {
            EntryPayload::Normal(command) => Some(command.0.to_vec()),
            _ => None,
        };
        let commands = |node: &Node| node.store.0.log.borrow().iter().filter_map(bytes).collect();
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

impl RaftNetworkFactory<Types> for Connection {
    type Network = Self;

    async fn new_client(&mut self, target: u64, _: &EmptyNode) -> Self {
        Self {
            cluster: Rc::clone(&self.cluster),
            index: place(target),
        }
    }
}

impl RaftNetworkV2<Types> for Connection {
    type SnapshotData = ();

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Result<AppendResult<Types>, RPCError<Types>> {
        let request = self.cluster.transmit(request);
        let response = self.node().raft().append_entries(request).await;
        self.cluster.progress.notify_one();
        // Only this form has an encoding. It lacks the hint about a conflict, and no log conflicts here.
        let response: StreamAppendResult<Types> =
            response.expect("the node is running").map_err(Into::into);
        Ok(self.cluster.transmit(response).map_err(Into::into))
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
