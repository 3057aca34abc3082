//! Starts a node: recovers its directory, and connects the driver, the threads and the first handle.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use quorate_base::{Micros, NodeId};
use quorate_host::machine::StateMachine;
use quorate_host::{self as host, Options};
use tokio::net::TcpListener;
use tokio::sync::{Semaphore, mpsc, watch};
use tokio::time::Instant;
use tracing::Instrument;

use crate::config::{Config, Secret};
use crate::directory::Directory;
use crate::driver::{Driver, Events, Lifecycle};
use crate::error::StartError;
use crate::machine;
use crate::net::Network;
use crate::node::Shared;
use crate::storage::{Storage, blocking};

pub(crate) enum Mode {
    /// Founds a group with these voters, or joins one if there are none.
    Create(Vec<NodeId>),
    Open,
}

pub(crate) async fn start<M: StateMachine + Send + 'static>(
    config: Config,
    mode: Mode,
) -> Result<Shared<M>, StartError> {
    if config.secret.0.len() < Secret::MIN_BYTES {
        return Err(StartError::ShortSecret);
    }
    let seed = getrandom::u64().map_err(|error| StartError::System(error.into()))?;
    let options = config.options(seed);
    let (id, max_requests) = (options.raft.id, options.max_requests);
    let election_timeout = Duration::from_micros(options.raft.election_timeout.0);
    let path = config.directory.clone();
    let (directory, host) = blocking(move || recover(&path, options, &mode)).await?;

    let listener = TcpListener::bind(&config.listen).await;
    let bound = listener.and_then(|listener| Ok((listener.local_addr()?, listener)));
    let (local_addr, listener) = bound.map_err(|reason| StartError::Listen {
        address: config.listen.clone(),
        reason,
    })?;

    let (events, event_queue) = Events::channel();
    let (requests, request_queue) = mpsc::channel(max_requests);
    let storage = Storage::start(Arc::clone(&directory), events.clone());
    let machine = machine::start(Arc::clone(&directory), events.clone());
    let network = Network::new(
        listener,
        config,
        host.identity(),
        election_timeout,
        directory,
        events.clone(),
    );
    let driver = Driver {
        status: watch::Sender::new(host.status()),
        lifecycle: watch::Sender::new(Lifecycle::default()),
        host,
        epoch: Instant::now(),
        storage: storage.map_err(StartError::System)?,
        network,
        machine: machine.map_err(StartError::System)?,
        callers: BTreeMap::new(),
        last_request: 0,
    };
    let shared = Shared {
        local_addr,
        election_timeout,
        requests,
        events,
        reads: Arc::new(Semaphore::new(max_requests)),
        status: driver.status.subscribe(),
        lifecycle: driver.lifecycle.subscribe(),
    };
    let span = tracing::info_span!("node", id = id.0);
    tokio::spawn(driver.run(event_queue, request_queue).instrument(span));

    let mut lifecycle = shared.lifecycle.clone();
    let has_started = |it: &Lifecycle| it.is_ready || it.stopped.is_some();
    let is_ready = lifecycle
        .wait_for(has_started)
        .await
        .is_ok_and(|it| it.is_ready);
    if is_ready {
        Ok(shared)
    } else {
        Err(StartError::Stopped(shared.closed().await))
    }
}

fn recover(
    path: &std::path::Path,
    options: Options,
    mode: &Mode,
) -> Result<(Arc<Directory>, host::Node), StartError> {
    let directory = match mode {
        Mode::Create(_) => Directory::create(path)?,
        Mode::Open => Directory::lock(path)?,
    };
    let host = directory.recover(|stored| match mode {
        Mode::Create(voters) => host::Node::create(options, stored, voters, Micros::ZERO),
        Mode::Open => host::Node::open(options, stored, Micros::ZERO),
    })?;
    Ok((Arc::new(directory), host))
}
