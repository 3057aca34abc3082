//! openraft in the failover benchmark, on a Tokio runtime whose clock jumps to the next timer.
//!
//! That clock rounds each wait up to a whole millisecond. openraft draws its timeouts from the thread's generator.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::future::pending;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, VoteRequest, VoteResponse,
};
use openraft::type_config::alias::{SnapshotOf, VoteOf};
use openraft::{Config, EmptyNode, Raft, RaftNetworkFactory, RaftNetworkV2, SnapshotPolicy};
use quorate::Micros;
use tokio::runtime::Builder;
use tokio::task::{LocalSet, spawn_local};
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::links::Links;
use super::setting::{Failover, GIVE_UP, Setting};
use crate::subject::openraft_store::{Contents, Store, Types};

type Node = Raft<Types, Store>;

/// The running nodes, and the links between them.
struct Cluster {
    setting: &'static Setting,
    start: Instant,
    nodes: RefCell<BTreeMap<u64, Node>>,
    links: RefCell<Links>,
}

/// One node's connection to another.
#[derive(Clone)]
struct Connection {
    cluster: Rc<Cluster>,
    from: u64,
    to: u64,
}

/// Starts a group, crashes its leader, and waits for the next.
pub(super) fn simulate(setting: &'static Setting, seed: u64) -> Failover {
    let runtime = Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .build();
    LocalSet::new().block_on(&runtime.expect("a runtime without I/O starts"), async {
        let cluster = Cluster::start(setting, seed).await;
        let failover = cluster.crash_leader().await;
        // The nodes refer to the cluster, so it would never be freed.
        cluster.nodes.take();
        failover.unwrap_or(Failover::NEVER)
    })
}

impl Cluster {
    async fn start(setting: &'static Setting, seed: u64) -> Rc<Self> {
        let cluster = Rc::new(Self {
            setting,
            start: Instant::now(),
            nodes: RefCell::default(),
            links: RefCell::new(Links::new(setting, seed)),
        });
        let config = Config {
            heartbeat_interval: setting.heartbeat_interval.as_millis(),
            election_timeout_min: setting.election_timeout.as_millis(),
            election_timeout_max: 2 * setting.election_timeout.as_millis(),
            enable_pre_vote: Some(true),
            snapshot_policy: SnapshotPolicy::Never,
            ..Config::default()
        };
        let config = Arc::new(config.validate().expect("the timeouts are in order"));
        let voters: BTreeSet<u64> = (1..=setting.nodes).collect();
        for &id in &voters {
            let store = Store(Rc::new(Contents {
                sync_time: Some(duration(setting.sync_time)),
                ..Contents::default()
            }));
            let network = Connection {
                cluster: Rc::clone(&cluster),
                from: id,
                to: id,
            };
            let node = Raft::new(id, Arc::clone(&config), network, store.clone(), store).await;
            let node = node.expect("the log is empty");
            cluster.nodes.borrow_mut().insert(id, node);
        }
        let founder = cluster.node(1 + seed % setting.nodes).await;
        founder.initialize(voters).await.expect("the group is new");
        cluster
    }

    async fn crash_leader(&self) -> Option<Failover> {
        self.leader_after(0).await?;
        let time_in_office = self.links.borrow_mut().time_in_office();
        sleep(duration(time_in_office)).await;
        let (leader, old_term) = self.leader_after(0).await?;
        let crashed_at = self.now();
        // A node that is not listed can neither send nor receive.
        self.nodes.borrow_mut().remove(&leader);
        let (_, new_term) = self.leader_after(old_term).await?;
        Some(Failover {
            time: self.now() - crashed_at,
            terms: new_term - old_term,
        })
    }

    /// Waits for a leader that has applied an entry of its own, in a term above `term`. Returns its ID and its term.
    async fn leader_after(&self, term: u64) -> Option<(u64, u64)> {
        let wait = |(id, node): (u64, Node)| {
            Box::pin(async move {
                let wait = node.wait(None);
                let is_established = |metrics: &openraft::RaftMetrics<Types>| {
                    let applied = metrics.last_applied.map(|entry| entry.leader_id.term);
                    metrics.state.is_leader()
                        && metrics.current_term > term
                        && applied == Some(metrics.current_term)
                };
                let metrics = wait.metrics(is_established, "a leader").await;
                (id, metrics.expect("the node is running").current_term)
            })
        };
        let nodes = self.nodes.borrow().clone();
        let first = futures_util::future::select_all(nodes.into_iter().map(wait));
        Some(timeout(duration(GIVE_UP), first).await.ok()?.0)
    }

    fn now(&self) -> Micros {
        let elapsed = self.start.elapsed().as_micros();
        Micros(u64::try_from(elapsed).expect("a run is short"))
    }

    /// Returns a running node. For a crashed one, it waits for ever.
    async fn node(&self, id: u64) -> Node {
        let node = self.nodes.borrow().get(&id).cloned();
        match node {
            Some(node) => node,
            None => pending().await,
        }
    }

    /// Waits until a message has arrived, and returns its receiver. For a lost message, it waits for ever.
    async fn travel(&self, from: u64, to: u64) -> Node {
        self.node(from).await;
        let arrival = self.links.borrow_mut().arrival(from, to, self.now());
        match arrival {
            Some(arrival) => sleep_until(self.start + duration(arrival)).await,
            None => pending().await,
        }
        self.node(to).await
    }
}

impl Connection {
    /// Sends a request, lets the receiver `handle` it, and waits up to an election timeout for the response.
    ///
    /// The exchange is a task of its own, because a request still arrives after its sender has stopped waiting.
    async fn call<T: 'static>(
        &self,
        handle: impl AsyncFnOnce(Node) -> T + 'static,
    ) -> Result<T, RPCError<Types>> {
        let Self { cluster, from, to } = self.clone();
        let patience = duration(cluster.setting.election_timeout);
        let exchange = spawn_local(timeout(patience, async move {
            let response = handle(cluster.travel(from, to).await).await;
            cluster.travel(to, from).await;
            response
        }));
        let response = exchange.await.expect("the exchange does not panic");
        response.map_err(|elapsed| Unreachable::new(&elapsed).into())
    }
}

impl RaftNetworkFactory<Types> for Connection {
    type Network = Self;

    async fn new_client(&mut self, to: u64, _: &EmptyNode) -> Self {
        Self { to, ..self.clone() }
    }
}

impl RaftNetworkV2<Types> for Connection {
    type SnapshotData = ();

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Result<AppendResult<Types>, RPCError<Types>> {
        let response = self.call(async |node| node.append_entries(request).await);
        Ok(response.await?.expect("the node is running"))
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<Types>,
        _: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        let response = self.call(async |node| node.pre_vote(request).await);
        Ok(response.await?.expect("the node is running"))
    }

    async fn vote(
        &mut self,
        request: VoteRequest<Types>,
        _: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        let response = self.call(async |node| node.vote(request).await);
        Ok(response.await?.expect("the node is running"))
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

const fn duration(span: Micros) -> Duration {
    Duration::from_micros(span.0)
}
