//! Raft's use of the transport. A [`link`] carries the host's frames, and [`transfer`] streams snapshots between them.

mod link;
mod transfer;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use quorate_base::NodeId;
use quorate_host::{Frame, Identity, Input, LinkId, Profile};
use quorate_raft::Message;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time;

use self::link::Link;
use crate::config::Config;
use crate::directory::Directory;
use crate::driver::{Event, Events};
#[cfg(feature = "tls")]
use crate::tls::Tls;
use crate::transport::{Connection, Endpoint, Settings, connect, spawn};

const PROTOCOL: [u8; 8] = *b"quorate\x01";

/// The packet types of a link. All others are the host's [frames](quorate_host::Frame).
mod kind {
    /// Starts a snapshot: its size in 8 big-endian bytes, and the Raft message that announces it.
    pub(super) const SNAPSHOT: u8 = 1;
    /// The next bytes of the snapshot.
    pub(super) const PIECE: u8 = 2;
    /// The receiver has written one more piece.
    pub(super) const PIECE_WRITTEN: u8 = 254;
    /// The sender is alive.
    pub(super) const KEEPALIVE: u8 = 255;
}

/// The driver's side of the transport. Dropping it ends all of its tasks.
#[derive(Debug)]
pub(crate) struct Network {
    context: Arc<Context>,
    /// The listener, until the host is ready.
    listener: Option<TcpListener>,
    /// These take precedence over the learned addresses. An empty one is not dialed.
    configured: BTreeMap<NodeId, String>,
    learned: Vec<Profile>,
    /// The tasks that accept and dial.
    connectors: JoinSet<()>,
    dialers: BTreeMap<NodeId, (String, AbortHandle)>,
    link_tasks: JoinSet<()>,
    links: BTreeMap<LinkId, Link>,
    last_link: u64,
}

/// What the tasks of the transport share.
#[derive(Debug)]
struct Context {
    settings: Settings,
    election_timeout: Duration,
    directory: Arc<Directory>,
    events: Events,
    identity: watch::Sender<Identity>,
    connected: watch::Sender<Vec<NodeId>>,
}

impl Network {
    pub(crate) fn new(
        listener: TcpListener,
        config: Config,
        #[cfg(feature = "tls")] tls: Option<Arc<Tls>>,
        identity: Identity,
        election_timeout: Duration,
        directory: Arc<Directory>,
        events: Events,
    ) -> Self {
        let context = Context {
            settings: Settings {
                protocol: PROTOCOL,
                secrets: config.secrets,
                #[cfg(feature = "tls")]
                tls,
                interval: election_timeout,
            },
            election_timeout,
            directory,
            events,
            identity: watch::Sender::new(identity),
            connected: watch::Sender::default(),
        };
        Self {
            context: Arc::new(context),
            listener: Some(listener),
            configured: config.peers,
            learned: Vec::new(),
            connectors: JoinSet::new(),
            dialers: BTreeMap::new(),
            link_tasks: JoinSet::new(),
            links: BTreeMap::new(),
            last_link: 0,
        }
    }

    /// Starts to accept and to dial.
    pub(crate) fn start(&mut self) {
        let listener = self.listener.take().expect("the host gets ready once");
        let accept = connect::accept(listener, Arc::clone(&self.context));
        spawn(&mut self.connectors, accept);
        #[cfg(feature = "tls")]
        if let Some(tls) = &self.context.settings.tls {
            spawn(&mut self.connectors, Arc::clone(tls).watch_expiry());
        }
        self.update_dialers();
    }

    pub(crate) fn set_address(&mut self, peer: NodeId, address: String) {
        self.configured.insert(peer, address);
        self.update_dialers();
    }

    /// Dials the addresses that the host has learned from its group.
    pub(crate) fn learn(&mut self, profiles: &[Profile]) {
        if self.listener.is_none() && self.learned != profiles {
            self.learned = profiles.to_vec();
            self.update_dialers();
        }
    }

    fn update_dialers(&mut self) {
        let own = self.context.identity.borrow().id;
        let mut wanted: BTreeMap<_, _> = self
            .learned
            .iter()
            .map(|it| (it.id, it.address.clone()))
            .collect();
        wanted.extend(self.configured.clone());
        wanted.retain(|peer, address| *peer != own && !address.is_empty());
        self.dialers.retain(|peer, (address, dialer)| {
            let is_wanted = wanted.get(peer) == Some(address);
            if !is_wanted {
                dialer.abort();
            }
            is_wanted
        });
        for (peer, address) in wanted {
            self.dialers.entry(peer).or_insert_with(|| {
                let dial = connect::dial(peer, address.clone(), Arc::clone(&self.context));
                (address, spawn(&mut self.connectors, dial))
            });
        }
    }

    /// Tells the tasks what to present to peers, and which peers they need not dial.
    pub(crate) fn publish(&self, identity: Identity, connected: &[NodeId]) {
        if *self.context.identity.borrow() != identity {
            self.context.identity.send_replace(identity);
        }
        if *self.context.connected.borrow() != connected {
            self.context.connected.send_replace(connected.to_vec());
        }
    }

    /// Starts to exchange frames, and returns the input that tells the host.
    pub(crate) fn start_link(&mut self, connection: Connection) -> Input {
        self.last_link += 1;
        let (id, peer) = (LinkId(self.last_link), connection.peer);
        let (link, task) = Link::new(id, connection, Arc::clone(&self.context));
        self.links.insert(id, link);
        spawn(&mut self.link_tasks, task);
        Input::Connected { link: id, peer }
    }

    pub(crate) fn send(&self, link: LinkId, frame: &Frame) {
        if let Some(link) = self.links.get(&link) {
            link.send(frame);
        }
    }

    pub(crate) fn send_snapshot(&self, link: LinkId, index: u64, message: Message) {
        if let Some(link) = self.links.get(&link) {
            link.send_snapshot(index, message);
        }
    }

    /// Closes a link after the frames that were sent on it.
    pub(crate) fn disconnect(&mut self, link: LinkId) {
        self.links.remove(&link);
    }

    pub(crate) fn congestion_changes(&mut self) -> impl Iterator<Item = Input> {
        self.links.iter_mut().filter_map(|(&link, state)| {
            let is_congested = state.congestion_change()?;
            Some(Input::Congested { link, is_congested })
        })
    }

    /// Releases the port, and gives the links one election timeout to deliver their last frames.
    pub(crate) async fn close(mut self) {
        self.connectors.shutdown().await;
        self.links.clear();
        let ended = async { while self.link_tasks.join_next().await.is_some() {} };
        let _ = time::timeout(self.context.election_timeout, ended).await;
        self.link_tasks.shutdown().await;
    }
}

impl Endpoint for Context {
    fn settings(&self) -> &Settings {
        &self.settings
    }

    fn identity(&self) -> Identity {
        *self.identity.borrow()
    }

    async fn needs(&self, peer: NodeId) {
        let _ = self
            .connected
            .subscribe()
            .wait_for(|peers| !peers.contains(&peer))
            .await;
    }

    async fn adopt(&self, connection: Box<Connection>) {
        self.events.send(Event::Authenticated(connection)).await;
    }
}
