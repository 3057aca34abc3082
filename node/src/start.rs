//! Starts a node: recovers its directory, and connects the driver, the threads and the first handle.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use quorate_base::{Micros, NodeId};
use quorate_host::machine::{Executor, StateStore};
use quorate_host::{self as host, OpenError, Options, Stop};
use tokio::net::TcpListener;
use tokio::sync::{Semaphore, mpsc, watch};
use tokio::time::Instant;
use tracing::Instrument;

use crate::backup;
use crate::config::{Config, Secret};
use crate::directory::{Directory, rejected};
use crate::driver::{Driver, Events, Lifecycle};
use crate::error::StartError;
use crate::machine::{self, Initial};
use crate::net::Network;
use crate::node::Shared;
use crate::storage::{Storage, blocking};
#[cfg(feature = "tls")]
use crate::tls::Tls;

pub(crate) enum Mode {
    /// Founds a group with these voters.
    Create(Vec<NodeId>),
    Join,
    Open,
    /// Founds a group of one from the data in this directory.
    Restore(PathBuf),
}

pub(crate) async fn start<M: StateStore + Send + 'static>(
    config: Config,
    mode: Mode,
    initial: Initial<M>,
) -> Result<Shared<M>, StartError> {
    let options = options(&config)?;
    // A wrong certificate must be refused before a restore writes to the directory.
    #[cfg(feature = "tls")]
    let tls = Tls::new(
        config.tls.as_ref(),
        &config.listen,
        config.own_address(),
        matches!(mode, Mode::Open),
    )?
    .map(Arc::new);
    let (id, max_requests) = (options.raft.id, options.max_requests);
    let election_timeout = Duration::from_micros(options.raft.election_timeout.0);
    let settings = config.clone();
    let (directory, mut host, initial) =
        blocking(move || recover_with(initial, &settings, options, &mode)).await?;

    let listener = TcpListener::bind(&config.listen).await;
    let bound = listener.and_then(|listener| Ok((listener.local_addr()?, listener)));
    let (local_addr, listener) = bound.map_err(|reason| StartError::Listen {
        address: config.listen.clone(),
        reason,
    })?;

    let is_specific = !local_addr.ip().is_unspecified();
    let address = config
        .own_address()
        .cloned()
        .or(is_specific.then(|| local_addr.to_string()));
    let unadvertised_port = address.is_none().then_some(local_addr.port());
    host.advertise(address.unwrap_or_default());

    let (events, event_queue) = Events::channel();
    let (requests, request_queue) = mpsc::channel(max_requests);
    let version = config.version;
    let verifies_snapshots = config.verifies_snapshots;
    let network = Network::new(
        listener,
        config,
        #[cfg(feature = "tls")]
        tls.clone(),
        host.identity(),
        election_timeout,
        Arc::clone(&directory),
        events.clone(),
    );
    let storage = Storage::start(Arc::clone(&directory), events.clone());
    let machine = machine::start(
        initial,
        Arc::clone(&directory),
        events.clone(),
        verifies_snapshots,
        version,
    );
    let driver = Driver {
        status: watch::Sender::new(host.status()),
        measurements: watch::Sender::default(),
        lifecycle: watch::Sender::new(Lifecycle::default()),
        host,
        epoch: Instant::now(),
        storage: storage.map_err(StartError::System)?,
        network,
        machine: machine.map_err(StartError::System)?,
        callers: BTreeMap::new(),
        last_request: 0,
        unadvertised_port,
    };
    let shared = Shared {
        local_addr,
        directory: Arc::downgrade(&directory),
        election_timeout,
        requests,
        events,
        measurements: driver.measurements.subscribe(),
        #[cfg(feature = "tls")]
        tls,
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

fn options(config: &Config) -> Result<Options, StartError> {
    if config
        .secrets
        .iter()
        .any(|it| it.0.len() < Secret::MIN_BYTES)
    {
        return Err(StartError::ShortSecret);
    }
    let seed = getrandom::u64().map_err(|error| StartError::System(error.into()))?;
    Ok(config.options(seed))
}

/// Recovers the directory together with the store, if that is durable.
fn recover_with<M: StateStore>(
    initial: Initial<M>,
    config: &Config,
    options: Options,
    mode: &Mode,
) -> Result<(Arc<Directory>, host::Node, Initial<M>), StartError> {
    let failed = |error| {
        StartError::Stopped(Stop::Storage(format!(
            "the store cannot be opened: {error}"
        )))
    };
    let bookmark = match &initial {
        Initial::Store(store) => store.state_bookmark().map_err(failed)?,
        _ => None,
    };
    // A restart clears the store whatever it holds, so it does not ask.
    let has_data_without_bookmark = match &initial {
        Initial::Store(store)
            if !matches!(mode, Mode::Open) && bookmark.as_ref().is_none_or(Vec::is_empty) =>
        {
            !store.is_empty().map_err(failed)?
        }
        _ => false,
    };
    let mut sessions = None;
    let (directory, host) = recover(config, options, mode, &mut |stored| {
        if has_data_without_bookmark {
            stored.attach_data_without_bookmark();
        }
        sessions = bookmark.as_ref().and_then(|it| stored.attach_state(it));
        sessions.is_some()
    })?;
    let initial = match initial {
        Initial::Store(store) if bookmark.is_some() => {
            Initial::Durable(Executor::durable(store, sessions).map_err(failed)?)
        }
        other => other,
    };
    Ok((directory, host, initial))
}

fn recover(
    config: &Config,
    options: Options,
    mode: &Mode,
    attach: &mut backup::Attach<'_>,
) -> Result<(Arc<Directory>, host::Node), StartError> {
    let path = &config.directory;
    let directory = match mode {
        Mode::Create(voters) if voters.is_empty() => {
            return Err(rejected(path, OpenError::NotAFounder(config.id)));
        }
        Mode::Create(_) | Mode::Join => Directory::create(path, config.file_mode)?,
        Mode::Open => Directory::lock(path, config.file_mode)?,
        Mode::Restore(source) => {
            let (directory, stored) = backup::restore(source, config, &options, attach)?;
            let host = host::Node::open(options, stored, Micros::ZERO)
                .map_err(|reason| rejected(path, reason))?;
            return Ok((Arc::new(directory), host));
        }
    };
    let host = directory.recover(|mut stored| {
        attach(&mut stored);
        match mode {
            Mode::Create(voters) => host::Node::create(options, stored, voters, Micros::ZERO),
            Mode::Join => host::Node::create(options, stored, &[], Micros::ZERO),
            _ => host::Node::open(options, stored, Micros::ZERO),
        }
    })?;
    Ok((Arc::new(directory), host))
}
