//! The connections of a tag node.
//!
//! A node sends only on the connections that it has dialed, so a second process with a member's ID receives nothing.
//! In the other direction, the listener repeats whether it counts the dialer as a member. That is also the keepalive.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use quorate_base::NodeId;
use quorate_host::Identity;
use tokio::io::{AsyncBufRead, AsyncWrite, AsyncWriteExt, BufReader, BufWriter};
use tokio::net::TcpListener;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, watch};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time;

use super::config::Members;
use crate::transport::wire::{BUFFER_BYTES, Key, Packet};
use crate::transport::{Connection, Endpoint, SILENT_INTERVALS, Settings, connect, spawn};

pub(super) const PROTOCOL: [u8; 8] = *b"quortag\x01";

const MESSAGE: u8 = 0;
const MEMBER: u8 = 1;
const STRANGER: u8 = 2;
const KEEPALIVE: u8 = 3;

/// The bytes that may wait to be sent to one peer. The store resends what is dropped beyond them.
const SEND_BYTES: u32 = 16 << 20;
/// The bytes from one peer that may wait for the store. A client's request queues behind them.
const RECEIVE_BYTES: u32 = 128 << 10;

/// A message, which holds its share of a queue until it is dropped.
pub(super) type Queued = (Vec<u8>, OwnedSemaphorePermit);

pub(super) struct Peers {
    settings: Settings,
    identity: Identity,
    members: watch::Receiver<Members>,
    deliver: Box<dyn Fn(NodeId, Queued) + Send + Sync>,
    connections: mpsc::UnboundedSender<Box<Connection>>,
    dialed: Mutex<BTreeMap<NodeId, Dialed>>,
}

#[derive(Default)]
struct Dialed {
    queue: Option<(mpsc::UnboundedSender<Queued>, Arc<Semaphore>)>,
    /// Whether the peer last said that this node is not a member.
    rejects: bool,
}

impl Peers {
    /// Also returns the task that makes the connections. It ends when `members` has no sender.
    pub(super) fn new(
        settings: Settings,
        identity: Identity,
        listener: TcpListener,
        members: watch::Receiver<Members>,
        deliver: Box<dyn Fn(NodeId, Queued) + Send + Sync>,
    ) -> (Arc<Self>, impl Future<Output = ()>) {
        let (connections, arrivals) = mpsc::unbounded_channel();
        let peers = Arc::new(Self {
            settings,
            identity,
            members,
            deliver,
            connections,
            dialed: Mutex::default(),
        });
        (Arc::clone(&peers), peers.run(listener, arrivals))
    }

    pub(super) fn send(&self, messages: Vec<(NodeId, Vec<u8>)>) {
        let dialed = self.dialed();
        for (to, bytes) in messages {
            if let Some((queue, room)) = dialed.get(&to).and_then(|it| it.queue.as_ref())
                && let Ok(share) =
                    Arc::clone(room).try_acquire_many_owned(weight(&bytes, SEND_BYTES))
            {
                // The connection may have ended.
                let _ = queue.send((bytes, share));
            }
        }
    }

    pub(super) fn connected(&self) -> Vec<NodeId> {
        let is_up = |it: &Dialed| {
            !it.rejects
                && it
                    .queue
                    .as_ref()
                    .is_some_and(|(queue, _)| !queue.is_closed())
        };
        self.dialed()
            .iter()
            .filter(|(_, it)| is_up(it))
            .map(|(&id, _)| id)
            .collect()
    }

    /// It takes a majority, so that one node with a wrong list of members stops no other.
    pub(super) fn is_removed(&self) -> bool {
        let (members, dialed) = (self.members.borrow(), self.dialed());
        2 * members
            .keys()
            .filter(|id| dialed.get(id).is_some_and(|it| it.rejects))
            .count()
            > members.len()
    }

    fn dialed(&self) -> MutexGuard<'_, BTreeMap<NodeId, Dialed>> {
        self.dialed.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn run(
        self: Arc<Self>,
        listener: TcpListener,
        mut arrivals: mpsc::UnboundedReceiver<Box<Connection>>,
    ) {
        let (mut tasks, mut members) = (JoinSet::new(), self.members.clone());
        let mut dialers = BTreeMap::<(NodeId, String), AbortHandle>::new();
        spawn(&mut tasks, connect::accept(listener, Arc::clone(&self)));
        #[cfg(feature = "tls")]
        if let Some(tls) = &self.settings.tls {
            spawn(&mut tasks, Arc::clone(tls).watch_expiry());
        }
        loop {
            let mut obsolete = std::mem::take(&mut dialers);
            let wanted = members.borrow_and_update().clone();
            for peer in wanted.into_iter().filter(|(id, _)| *id != self.identity.id) {
                let dial = || {
                    spawn(
                        &mut tasks,
                        connect::dial(peer.0, peer.1.clone(), Arc::clone(&self)),
                    )
                };
                let dialer = obsolete.remove(&peer).unwrap_or_else(dial);
                dialers.insert(peer, dialer);
            }
            obsolete.values().for_each(AbortHandle::abort);
            tokio::select! {
                Some(connection) = arrivals.recv() => drop(spawn(&mut tasks, Arc::clone(&self).serve(*connection))),
                changed = members.changed() => if changed.is_err() { break },
            }
        }
        tasks.shutdown().await;
    }

    async fn serve(self: Arc<Self>, connection: Connection) {
        let Connection {
            peer,
            stream,
            mut keys,
            mut dialer,
            ..
        } = connection;
        let (input, output) = tokio::io::split(stream);
        let (sender, queue) = mpsc::unbounded_channel();
        let is_dialer = dialer.is_some();
        if is_dialer {
            tracing::debug!("connected to node {}", peer.id.0);
            self.dialed().entry(peer.id).or_default().queue =
                Some((sender, Arc::new(Semaphore::new(SEND_BYTES as usize))));
        }
        let has_heard = AtomicBool::new(false);
        let input = BufReader::with_capacity(BUFFER_BYTES, input);
        let output = BufWriter::with_capacity(BUFFER_BYTES, output);
        // The dialer is dropped when the peer's address or membership changes.
        let is_unwanted = async {
            dialer.as_mut()?.closed().await;
            Some(())
        };
        let is_foreign = peer.group != self.identity.group;
        let Err(error) = tokio::select! {
            result = self.read(peer.id, is_foreign, input, &mut keys.receiving, &has_heard) => result,
            result = self.write(peer, is_dialer, output, &mut keys.sending, queue) => result,
            result = watch_silence(self.settings.interval, &has_heard) => result,
            Some(()) = is_unwanted => return,
        };
        // The store reports a peer that stays away, or whose link flaps.
        if is_dialer && error.kind() == io::ErrorKind::InvalidData {
            tracing::warn!("closed the connection to node {}: {error}", peer.id.0);
        } else if is_dialer {
            tracing::debug!("lost the connection to node {}: {error}", peer.id.0);
        }
    }

    async fn read(
        &self,
        from: NodeId,
        is_foreign: bool,
        mut input: impl AsyncBufRead + Unpin,
        key: &mut Key,
        has_heard: &AtomicBool,
    ) -> io::Result<Infallible> {
        let room = Arc::new(Semaphore::new(RECEIVE_BYTES as usize));
        loop {
            let Packet { kind, contents } = Packet::read(&mut input, key, has_heard).await?;
            if kind == MESSAGE {
                let share = Arc::clone(&room)
                    .acquire_many_owned(weight(&contents, RECEIVE_BYTES))
                    .await;
                (self.deliver)(
                    from,
                    (contents, share.expect("the semaphore is never closed")),
                );
            } else if matches!(kind, MEMBER | STRANGER) {
                let did_reject = std::mem::replace(
                    &mut self.dialed().entry(from).or_default().rejects,
                    kind == STRANGER,
                );
                if kind == STRANGER && !did_reject {
                    let problem = if is_foreign {
                        "belongs to a cluster with another name; check the cluster name of both nodes"
                    } else {
                        "does not count this node as a member of its cluster"
                    };
                    tracing::warn!("node {} {problem}", from.0);
                }
            }
        }
    }

    async fn write(
        &self,
        peer: Identity,
        is_dialer: bool,
        mut output: impl AsyncWrite + Unpin,
        key: &mut Key,
        mut queue: mpsc::UnboundedReceiver<Queued>,
    ) -> io::Result<Infallible> {
        let mut ticks = time::interval(self.settings.interval);
        ticks.set_missed_tick_behavior(time::MissedTickBehavior::Delay);
        let is_member =
            || peer.group == self.identity.group && self.members.borrow().contains_key(&peer.id);
        let verdict = || if is_member() { MEMBER } else { STRANGER };
        loop {
            let (kind, contents) = tokio::select! {
                Some((contents, _)) = queue.recv() => (MESSAGE, contents),
                _ = ticks.tick() => (if is_dialer { KEEPALIVE } else { verdict() }, Vec::new()),
            };
            Packet { kind, contents }.write(&mut output, key).await?;
            if queue.is_empty() {
                output.flush().await?;
            }
        }
    }
}

/// Fails once a peer has been silent for too long. It counts intervals instead of time, so a pause of this process
/// counts once.
async fn watch_silence(interval: Duration, has_heard: &AtomicBool) -> io::Result<Infallible> {
    let mut silent = 0;
    while silent < SILENT_INTERVALS {
        time::sleep(interval).await;
        silent = if has_heard.swap(false, Ordering::Relaxed) {
            0
        } else {
            silent + 1
        };
    }
    Err(io::Error::new(io::ErrorKind::TimedOut, "it is silent"))
}

impl Endpoint for Peers {
    fn settings(&self) -> &Settings {
        &self.settings
    }

    fn identity(&self) -> Identity {
        self.identity
    }

    async fn adopt(&self, connection: Box<Connection>) {
        // The node may be stopping.
        let _ = self.connections.send(connection);
    }
}

/// A message that is larger than its queue takes all of it.
fn weight(message: &[u8], queue: u32) -> u32 {
    u32::try_from(message.len() + 64).map_or(queue, |bytes| bytes.min(queue))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tags::start::INTERVAL;

    #[tokio::test(start_paused = true)]
    async fn a_peer_is_dropped_four_seconds_after_the_interval_in_which_it_was_last_heard() {
        let (has_heard, start) = (AtomicBool::new(false), time::Instant::now());
        let message = async {
            time::sleep(Duration::from_millis(3_999)).await;
            has_heard.store(true, Ordering::Relaxed);
        };
        let (Err(error), ()) = tokio::join!(watch_silence(INTERVAL, &has_heard), message);
        assert_eq!(
            (error.kind(), start.elapsed()),
            (io::ErrorKind::TimedOut, Duration::from_secs(8))
        );
    }
}
