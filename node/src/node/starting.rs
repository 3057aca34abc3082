//! The ways to start a node.

use std::path::PathBuf;
use std::sync::Arc;

use quorate_base::NodeId;
use quorate_host::machine::{StateMachine, StateStore};

use super::Node;
use crate::config::Config;
use crate::error::StartError;
use crate::machine::Initial;
use crate::start::{Mode, start};

/// Starting a node.
impl<M: StateMachine + Send + 'static> Node<M> {
    /// Starts a founder of a new group for the first time. Give every founder the same `voters`.
    ///
    /// It creates the directory if necessary, and does not wait for the other founders. Commands and reads do: the
    /// group serves them once all founders have taken part. Use [`Node::open`] for every later start, so that a node
    /// that has lost its disk says so.
    ///
    /// # Errors
    ///
    /// If the directory already holds a node, `voters` omits this node, or the directory or the address cannot be used.
    pub async fn create(
        config: Config,
        voters: impl IntoIterator<Item = NodeId>,
    ) -> Result<Self, StartError> {
        let voters = Vec::from_iter(voters);
        Self::start(config, Mode::Create(voters), Initial::Default(M::default)).await
    }

    /// Starts a new node for an existing group for the first time. Its ID must never have been used in that group.
    ///
    /// The node connects to its [peers](Config::peers), and waits until you call [`Node::add_voter`] or
    /// [`Node::add_learner`] on the leader. Use [`Node::open`] for every later start.
    ///
    /// # Errors
    ///
    /// If the directory already holds a node, or the directory or the address cannot be used.
    pub async fn join(config: Config) -> Result<Self, StartError> {
        Self::start(config, Mode::Join, Initial::Default(M::default)).await
    }

    /// Restarts a node from its directory, and returns once its snapshot is loaded.
    ///
    /// # Errors
    ///
    /// If the directory is missing, empty, damaged, in use or another node's, or the address cannot be used. Also if a
    /// majority has outvoted the node, and a replay of its log does not give the majority's reply.
    pub async fn open(config: Config) -> Result<Self, StartError> {
        Self::start(config, Mode::Open, Initial::Default(M::default)).await
    }

    /// Starts a new group from a [backup](Node::backup), or from the directory of a stopped member, which is not
    /// changed.
    ///
    /// This node is the only voter, and needs a new directory. Add the others with [`Node::join`] and
    /// [`Node::add_voter`], and use [`Node::open`] for every later start. The members and sessions of the old group are
    /// refused. If a majority of the old group can still run, stop it first, or there are two services.
    ///
    /// # Errors
    ///
    /// If `source` is missing, damaged or in use, the node's directory already holds a node, or the directory or the
    /// address cannot be used.
    pub async fn restore(config: Config, source: impl Into<PathBuf>) -> Result<Self, StartError> {
        Self::start(
            config,
            Mode::Restore(source.into()),
            Initial::Default(M::default),
        )
        .await
    }
}

/// Starting a node on your own [`StateStore`]. A new node refuses a store that has data and no bookmark. A restart
/// **clears** the store, unless it is durable and the node can continue from its bookmark. A store with the bookmark of
/// another log is refused. A refused store stays unchanged.
impl<M: StateStore + Send + 'static> Node<M> {
    /// Starts a founder like [`Node::create`], and keeps its state in `store`.
    ///
    /// # Errors
    ///
    /// As for [`Node::create`].
    pub async fn create_with(
        config: Config,
        voters: impl IntoIterator<Item = NodeId>,
        store: M,
    ) -> Result<Self, StartError> {
        let voters = Vec::from_iter(voters);
        Self::start(config, Mode::Create(voters), Initial::Store(store)).await
    }

    /// Starts a new node like [`Node::join`], and keeps its state in `store`.
    ///
    /// # Errors
    ///
    /// As for [`Node::join`].
    pub async fn join_with(config: Config, store: M) -> Result<Self, StartError> {
        Self::start(config, Mode::Join, Initial::Store(store)).await
    }

    /// Restarts a node like [`Node::open`], and keeps its state in `store`.
    ///
    /// # Errors
    ///
    /// As for [`Node::open`].
    pub async fn open_with(config: Config, store: M) -> Result<Self, StartError> {
        Self::start(config, Mode::Open, Initial::Store(store)).await
    }

    /// Starts a new group like [`Node::restore`], and keeps its state in `store`.
    ///
    /// # Errors
    ///
    /// As for [`Node::restore`].
    pub async fn restore_with(
        config: Config,
        source: impl Into<PathBuf>,
        store: M,
    ) -> Result<Self, StartError> {
        Self::start(config, Mode::Restore(source.into()), Initial::Store(store)).await
    }

    async fn start(config: Config, mode: Mode, initial: Initial<M>) -> Result<Self, StartError> {
        let timeout = config.request_timeout;
        // The future holds the store and the whole node, and would enlarge those of all callers.
        let shared = Arc::new(Box::pin(start(config, mode, initial)).await?);
        Ok(Self { shared, timeout })
    }
}
