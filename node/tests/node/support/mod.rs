//! A group of nodes in this process.

mod store;
mod switch;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use quorate_node::{Config, Error, Node, NodeId, Refusal, Role, Status, Uncertainty};
use tempfile::TempDir;

pub(crate) use self::store::{Command, Gate, Store, get, put};
pub(crate) use self::switch::Switch;

pub(crate) const SECRET: &str = "the secret of the tests";
pub(crate) const ELECTION_TIMEOUT: Duration = Duration::from_millis(150);
/// The timeout of a request that cannot succeed.
pub(crate) const SHORT: Duration = Duration::from_millis(50);
/// Turns a test that hangs into one that fails.
pub(crate) const PATIENCE: Duration = Duration::from_secs(90);

pub(crate) async fn eventually<T>(future: impl Future<Output = T>) -> T {
    let result = tokio::time::timeout(PATIENCE, future).await;
    result.expect("the awaited event never happened")
}

pub(crate) async fn wait_for<M>(node: &Node<M>, condition: impl FnMut(&Status) -> bool) -> Status {
    let mut status = node.watch();
    let status = eventually(status.wait_for(condition)).await;
    status.unwrap().clone()
}

pub(crate) struct Group {
    pub(crate) switch: Switch,
    nodes: BTreeMap<u64, Node<Store>>,
    root: TempDir,
}

impl Group {
    pub(crate) fn empty() -> Self {
        Self {
            switch: Switch::default(),
            nodes: BTreeMap::new(),
            root: tempfile::tempdir().unwrap(),
        }
    }

    /// Founds a group of the nodes 1 to `size`, and waits until all are connected and know a leader.
    pub(crate) async fn new(size: u64) -> Self {
        let mut group = Self::empty();
        for id in 1..=size {
            let node = Node::create(group.config(id), (1..=size).map(NodeId)).await;
            group.insert(node.unwrap());
        }
        for node in group.nodes.values() {
            wait_for(node, |it| it.connected.len() + 1 == group.nodes.len()).await;
            node.read(|_| ()).await.unwrap();
        }
        group
    }

    pub(crate) fn directory(&self, id: u64) -> PathBuf {
        self.root.path().join("data").join(id.to_string())
    }

    /// Each node has the addresses of those with lower IDs, so a new node dials in. A learned address would bypass the
    /// switch.
    pub(crate) fn config(&self, id: u64) -> Config {
        self.config_with_secret(id, SECRET)
    }

    pub(crate) fn config_with_secret(&self, id: u64, secret: &str) -> Config {
        Config::new(NodeId(id), self.directory(id), secret)
            .peers((1..id).map(|peer| (NodeId(peer), self.switch.route(id, peer))))
            .advertise("")
            .election_timeout(ELECTION_TIMEOUT)
            .request_timeout(PATIENCE)
            .snapshot_bytes(1 << 20)
    }

    pub(crate) fn insert(&mut self, node: Node<Store>) -> Node<Store> {
        let id = node.status().id.0;
        self.switch.plug(id, Some(node.local_addr()));
        self.nodes.insert(id, node.clone());
        node
    }

    pub(crate) fn node(&self, id: u64) -> Node<Store> {
        self.nodes[&id].clone()
    }

    pub(crate) async fn join(&mut self, id: u64) -> Node<Store> {
        self.insert(Node::join(self.config(id)).await.unwrap())
    }

    pub(crate) async fn open(&mut self, id: u64) -> Node<Store> {
        self.insert(Node::open(self.config(id)).await.unwrap())
    }

    pub(crate) async fn close(&mut self, id: u64) {
        self.switch.plug(id, None);
        let node = self.nodes.remove(&id).unwrap();
        eventually(node.close()).await.unwrap();
    }

    pub(crate) async fn leader(&self) -> Node<Store> {
        let (sender, mut leaders) = tokio::sync::mpsc::unbounded_channel();
        let mut watchers = tokio::task::JoinSet::new();
        for node in self.nodes.values().cloned() {
            let (sender, mut status) = (sender.clone(), node.watch());
            watchers.spawn(async move {
                let is_running = status.has_changed().is_ok();
                if is_running && status.wait_for(|it| it.role == Role::Leader).await.is_ok() {
                    let _ = sender.send(node);
                }
            });
        }
        eventually(leaders.recv()).await.unwrap()
    }

    /// Repeats a membership change after an election, which a busy machine can cause at any time.
    pub(crate) async fn on_leader(
        &self,
        change: impl AsyncFn(Node<Store>) -> Result<(), Error>,
    ) -> Result<(), Error> {
        eventually(async {
            loop {
                match change(self.leader().await).await {
                    Err(
                        Error::Refused(Refusal::NoLeader | Refusal::NotLeader(_))
                        | Error::Unknown(Uncertainty::LeaderChanged { .. }),
                    ) => {}
                    result => return result,
                }
            }
        })
        .await
    }
}
