//! The handle through which an application uses its node.

mod reads;
mod starting;

use std::fmt;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::{Arc, Weak};
use std::time::Duration;

use quorate_base::NodeId;
use quorate_host::machine::{StateStore, decode, encode};
use quorate_host::{Change, Divergence, Input, Refusal, Request, Status, Stop, Uncertainty};
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{Semaphore, mpsc, oneshot, watch};

use crate::backup;
use crate::directory::Directory;
use crate::driver::{Action, Caller, Event, Events, Lifecycle, Response, Submission};
use crate::error::Error;
use crate::machine::Query;
use crate::metrics::Histogram;
use crate::storage::blocking;
#[cfg(feature = "tls")]
use crate::{
    error::StartError,
    tls::{Pem, Tls},
};

/// A handle to a running node, whose replicated state is an `M`.
///
/// Clones share the node. It runs until you [close](Self::close) it, it [fails](Self::closed), or you drop its last
/// handle. Every request ends within its [timeout](crate::Config::request_timeout). Dropping the future of a request
/// does not cancel it.
pub struct Node<M> {
    shared: Arc<Shared<M>>,
    timeout: Duration,
}

/// The ID of a session for [`Node::call`]. It is valid on every node of the group, also after restarts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SessionId(pub u64);

/// Commands. Any node accepts them.
impl<M: StateStore> Node<M> {
    /// Executes a command on all nodes, and returns its reply once a majority has stored it durably.
    ///
    /// The command is executed at most once, even if the node has to send it again to a new leader.
    ///
    /// # Errors
    ///
    /// If no majority answers in time, the queue is full, the command is too large, or the node stops. The command may
    /// still be executed, unless [`Error::had_no_effect`] says otherwise.
    pub async fn propose(&self, command: M::Command) -> Result<M::Reply, Error> {
        let command = encode(&command).map_err(Error::InvalidCommand)?;
        self.execute(Request::Propose(command)).await
    }

    /// Opens a session for [`Node::call`]. A group keeps 10,000 sessions, and evicts the least recently used.
    ///
    /// # Errors
    ///
    /// If no majority answers in time, the queue is full, or the node stops. You can safely try again.
    pub async fn open_session(&self) -> Result<SessionId, Error> {
        match self.request(Request::OpenSession, None).await? {
            Response::Session(session) => Ok(SessionId(session)),
            response => unreachable!("a session was answered with {response:?}"),
        }
    }

    /// Executes a command like [`Node::propose`], but you can repeat the call on any node after any error.
    ///
    /// A repeated call returns the first reply, and does not execute the command again. Number the commands of a
    /// session from 1, and wait for each reply before you use the next number.
    ///
    /// # Errors
    ///
    /// As for [`Node::propose`], and if the session was evicted or `sequence` is out of order.
    pub async fn call(
        &self,
        session: SessionId,
        sequence: u64,
        command: M::Command,
    ) -> Result<M::Reply, Error> {
        let request = Request::Call {
            session: session.0,
            sequence,
            command: encode(&command).map_err(Error::InvalidCommand)?,
        };
        self.execute(request).await
    }

    async fn execute(&self, request: Request) -> Result<M::Reply, Error> {
        match self.request(request, None).await? {
            Response::Reply(reply) => decode(&reply).map_err(Error::InvalidReply),
            response => unreachable!("a command was answered with {response:?}"),
        }
    }
}

/// Membership. Call these methods on the leader. You can safely repeat each of them.
impl<M> Node<M> {
    /// Sends a [joining](Node::join) node the state, waits until it has loaded it and caught up, and makes it a voter.
    ///
    /// For a large state, allow more time with [`Node::with_timeout`].
    ///
    /// # Errors
    ///
    /// If this node is not the leader, the ID was used before, or the new node does not catch up in time. The new node
    /// may then remain a learner.
    pub async fn add_voter(&self, id: NodeId) -> Result<(), Error> {
        self.change(Change::Voter(id)).await
    }

    /// Adds a member that receives all commands but does not vote, or demotes a voter to such a member.
    ///
    /// # Errors
    ///
    /// If this node is not the leader, the ID was used before, or the voters that respond would not be a majority.
    pub async fn add_learner(&self, id: NodeId) -> Result<(), Error> {
        self.change(Change::Learner(id)).await
    }

    /// Removes a member permanently. It stops with [`Stop::Excluded`], and its ID can never be used again.
    ///
    /// # Errors
    ///
    /// If this node is not the leader, or the voters that respond would not be a majority.
    pub async fn remove_member(&self, id: NodeId) -> Result<(), Error> {
        self.change(Change::Remove(id)).await
    }

    /// Makes `new` a voter, and then removes `old`, which may be down.
    ///
    /// # Errors
    ///
    /// As for [`Node::add_voter`] and [`Node::remove_member`]. An error describes only the step that failed, so `new`
    /// may have been added. Repeat the call to finish the replacement.
    pub async fn replace_member(&self, old: NodeId, new: NodeId) -> Result<(), Error> {
        if old == new {
            return Err(Refusal::SameMember(old).into());
        }
        self.add_voter(new).await?;
        self.remove_member(old).await
    }

    /// Makes the voter `to` the leader.
    ///
    /// # Errors
    ///
    /// If no leader is known, `to` is not a voter, or it does not take over in time.
    pub async fn transfer_leadership(&self, to: NodeId) -> Result<(), Error> {
        self.perform(Request::TransferLeadership(Some(to))).await
    }

    async fn change(&self, change: Change) -> Result<(), Error> {
        self.perform(Request::ChangeMembers(change)).await
    }
}

/// Operating a node.
impl<M> Node<M> {
    /// Returns a handle to the same node whose requests have another timeout.
    #[must_use]
    pub fn with_timeout(&self, timeout: Duration) -> Self {
        let shared = Arc::clone(&self.shared);
        Self { shared, timeout }
    }

    /// Returns the address on which the node accepts its peers.
    pub fn local_addr(&self) -> SocketAddr {
        self.shared.local_addr
    }

    /// Sets the `host:port` at which this node dials a peer, until it is restarted. This does not change the members.
    pub async fn add_peer(&self, id: NodeId, address: impl Into<String>) {
        let event = Event::Address(id, address.into());
        self.shared.events.send(event).await;
    }

    /// Makes all nodes take a snapshot now, and returns once this node's snapshot is durable.
    ///
    /// # Errors
    ///
    /// If no majority answers, the snapshot is not written in time, or the node stops.
    pub async fn checkpoint(&self) -> Result<(), Error> {
        self.perform(Request::Checkpoint).await
    }

    /// Lowers the group's [version](Status::version), so that nodes of that version of your application can run again.
    ///
    /// All nodes take a snapshot, so the older code replays no newer command. Stop proposing such commands first, and
    /// check that the older code can read the state. The version can rise again once all members have restarted.
    ///
    /// # Errors
    ///
    /// As for [`Node::checkpoint`], and if the group cannot commit a version yet.
    pub async fn lower_version(&self, version: u32) -> Result<(), Error> {
        self.request(Action::LowerVersion(version), None)
            .await
            .map(drop)
    }

    /// Writes a backup to a new or empty directory, for [`Node::restore`]. Commands continue meanwhile.
    ///
    /// It includes every command that has finished before this call, on any node. The timeout does not limit the
    /// copying, or the snapshot that a durable store writes for it. If the node's snapshot is damaged, it takes a
    /// [checkpoint](Node::checkpoint) first.
    ///
    /// # Errors
    ///
    /// If no majority answers in time, the node stops or is [outvoted](Node::divergence), or the directory is not empty
    /// or cannot be written.
    pub async fn backup(&self, directory: impl Into<PathBuf>) -> Result<(), Error> {
        let path = directory.into();
        let name = path.display().to_string();
        let failed = |error| Error::Backup(format!("{name}: {error}"));
        self.perform(Request::Read).await?;
        // A restore would make the wrong state that of the whole group.
        if self.divergence().is_some_and(|it| it.is_outvoted) {
            let reason = "this node has diverged from the majority, so use another node";
            return Err(Error::Backup(reason.into()));
        }
        let mut has_replaced_snapshot = false;
        loop {
            self.with_timeout(Duration::MAX)
                .request(Action::PrepareBackup, None)
                .await?;
            let (respond, response) = oneshot::channel();
            self.shared.events.send(Event::Backup(respond)).await;
            let backup = response.await.map_err(|_| Refusal::Stopped)?;
            let source = self.shared.directory.upgrade().ok_or(Refusal::Stopped)?;
            let (index, opener) = (backup.snapshot_index, Arc::clone(&source));
            let has_snapshot = backup.has_snapshot;
            let open = move || has_snapshot.then(|| backup::open_snapshot(&opener, index));
            match blocking(open).await.transpose() {
                Ok(snapshot) => {
                    return blocking(move || backup::write(&path, &source, &backup, snapshot))
                        .await
                        .map_err(failed);
                }
                // A newer snapshot has replaced it.
                Err(_) if self.status().snapshot_index > index => {}
                Err(error) if has_replaced_snapshot => return Err(failed(error)),
                Err(error) => {
                    tracing::warn!("taking a new snapshot for the backup: {error}");
                    self.checkpoint().await?;
                    has_replaced_snapshot = true;
                }
            }
        }
    }

    /// Replaces the settings of [`Config::tls`](crate::Config::tls) for new connections. Open connections continue.
    ///
    /// # Errors
    ///
    /// If the node was started without TLS, would not start with these settings, or the new certificate fails a check
    /// that the current one passes. The node then keeps its settings.
    #[cfg(feature = "tls")]
    pub fn set_tls(
        &self,
        chain: impl Into<Vec<u8>>,
        key: impl Into<Vec<u8>>,
        authorities: impl Into<Vec<u8>>,
    ) -> Result<(), StartError> {
        let Some(tls) = &self.shared.tls else {
            return Err(StartError::Tls(
                "the node was started without `Config::tls`".into(),
            ));
        };
        tls.replace(&Pem {
            chain: chain.into(),
            key: key.into(),
            authorities: authorities.into(),
        })
    }

    /// Returns how long the syncs of the log have taken since the node started. [`Node::status`] has other metrics.
    pub fn sync_latency(&self) -> Histogram {
        Histogram::of(&self.shared.measurements.borrow().syncs)
    }

    /// Adds the node's metrics to a registry, which needs no prefix. They disappear when the node stops.
    #[cfg(feature = "prometheus")]
    pub fn register_metrics(&self, registry: &mut prometheus_client::registry::Registry) {
        let (measurements, status) = (self.shared.measurements.clone(), self.shared.status.clone());
        let read = move || {
            // The last values of a stopped node would look healthy.
            let is_running = status.has_changed().is_ok();
            let status = status.borrow().clone();
            let metrics = is_running.then(|| measurements.borrow().metrics(&status));
            metrics.unwrap_or_default()
        };
        registry.register_collector(Box::new(crate::prometheus::Source(read)));
    }

    /// Returns the node's role, leader, log indexes and members.
    pub fn status(&self) -> Status {
        self.shared.status.borrow().clone()
    }

    /// Returns a channel with the latest [status](Self::status). It closes when the node has stopped.
    ///
    /// Release each borrow of the status at once, because the node waits for it.
    pub fn watch(&self) -> watch::Receiver<Status> {
        let mut status = self.shared.status.clone();
        status.mark_unchanged();
        status
    }

    /// Returns the first difference between the replies of this node and a peer since the node started. Once a majority
    /// has outvoted this node, it returns that difference.
    ///
    /// A difference means that `apply` is not deterministic, or that the nodes run different code. A node that is
    /// outvoted [stops](crate::Config::divergence).
    pub fn divergence(&self) -> Option<Divergence> {
        self.shared.lifecycle.borrow().divergence
    }

    /// Waits until the node has stopped and has released its directory and its port, and returns the reason.
    ///
    /// A node stops by itself if its disk or its state machine fails, or if it is outvoted or excluded from its group.
    pub async fn closed(&self) -> Stop {
        self.shared.closed().await
    }

    /// Finishes the commands in flight, hands over leadership if this node leads, and releases the directory and the
    /// port.
    ///
    /// New commands are refused. After four election timeouts, it fails the requests that are still open, and does not
    /// wait for an `apply` that is still running. It does wait until your own [`StateStore`] is dropped, and commits
    /// a durable one first.
    ///
    /// # Errors
    ///
    /// If the node had already stopped because of a failure, or that commit fails. Also if a write has hung for ten
    /// seconds: the directory then stays locked until that write ends. A durable store that is busy gets a minute more.
    pub async fn close(&self) -> Result<(), Stop> {
        let _ = self
            .with_timeout(4 * self.shared.election_timeout)
            .request(Action::Drain, None)
            .await;
        let impatient = self.with_timeout(2 * self.shared.election_timeout);
        // If no other node takes over, they hold an election later.
        let _ = impatient.perform(Request::TransferLeadership(None)).await;
        self.shared.events.send(Input::Stop(Stop::Closed)).await;
        match self.closed().await {
            Stop::Closed => Ok(()),
            reason => Err(reason),
        }
    }

    async fn perform(&self, request: Request) -> Result<(), Error> {
        self.request(request, None).await.map(drop)
    }

    async fn request(
        &self,
        action: impl Into<Action>,
        query: Option<Query<M>>,
    ) -> Result<Response, Error> {
        let (respond, response) = oneshot::channel();
        let submitted = self.shared.requests.try_send(Submission {
            action: action.into(),
            timeout: self.timeout,
            caller: Caller { respond, query },
        });
        submitted.map_err(|error| match error {
            TrySendError::Full(_) => Refusal::QueueFull,
            TrySendError::Closed(_) => Refusal::Stopped,
        })?;
        Ok(response.await.map_err(|_| Uncertainty::Stopped)??)
    }
}

impl<M> Clone for Node<M> {
    fn clone(&self) -> Self {
        self.with_timeout(self.timeout)
    }
}

impl<M> fmt::Debug for Node<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Node").field(&self.status()).finish()
    }
}

/// What all handles of a node share.
pub(crate) struct Shared<M> {
    pub(crate) local_addr: SocketAddr,
    pub(crate) directory: Weak<Directory>,
    pub(crate) election_timeout: Duration,
    pub(crate) requests: mpsc::Sender<Submission<M>>,
    pub(crate) events: Events,
    pub(crate) measurements: watch::Receiver<quorate_host::Measurements>,
    #[cfg(feature = "tls")]
    pub(crate) tls: Option<Arc<Tls>>,
    /// Limits the reads that wait for the state machine, which the host no longer counts.
    pub(crate) reads: Arc<Semaphore>,
    pub(crate) status: watch::Receiver<Status>,
    pub(crate) lifecycle: watch::Receiver<Lifecycle>,
}

impl<M> Shared<M> {
    pub(crate) async fn closed(&self) -> Stop {
        let mut lifecycle = self.lifecycle.clone();
        let last = lifecycle.wait_for(|it| it.stopped.is_some()).await;
        let reason = last.ok().and_then(|it| it.stopped.clone());
        reason.unwrap_or(Stop::Aborted)
    }
}
