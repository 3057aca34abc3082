//! The task that serves one authenticated connection, and the driver's handle to it.

use std::convert::Infallible;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use quorate_host::{Frame, Input, LinkId};
use quorate_raft::Message;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt, BufReader, BufWriter};
use tokio::sync::{Semaphore, mpsc, watch};
use tokio::time;

use super::transfer::{self, Offer, Receiver};
use super::{Context, kind};
use crate::transport::wire::{BUFFER_BYTES, Key, Packet, invalid};
use crate::transport::{Connection, SILENT_INTERVALS};

/// The length of the send queue at which the host starts to drop messages. This is what bounds the queue.
const CONGESTED_BYTES: usize = 32 << 20;
/// The approximate memory of a queued packet, apart from its contents.
const PACKET_OVERHEAD: usize = 64;

/// The driver's handle to a link. Dropping it closes the link after the frames that were sent.
#[derive(Debug)]
pub(super) struct Link {
    outbox: Outbox,
    offers: watch::Sender<Option<Offer>>,
    is_congested: bool,
}

impl Link {
    /// Returns the handle, and the task to spawn.
    pub(super) fn new(
        id: LinkId,
        connection: Connection,
        context: Arc<Context>,
    ) -> (Self, impl Future<Output = ()>) {
        let (packets, queue) = mpsc::unbounded_channel();
        let bytes = Arc::default();
        let link = Self {
            outbox: Outbox { packets, bytes },
            offers: watch::Sender::new(None),
            is_congested: false,
        };
        let task = Task {
            id,
            context,
            outbox: link.outbox.clone(),
            has_heard: AtomicBool::new(false),
            written_pieces: Semaphore::new(0),
        };
        let offers = link.offers.subscribe();
        (link, task.run(connection, queue, offers))
    }

    pub(super) fn send(&self, frame: &Frame) {
        let mut contents = Vec::new();
        frame.encode_into(&mut contents);
        self.outbox.push(frame.kind(), contents);
    }

    /// Starts a transfer, and cancels the previous one.
    pub(super) fn send_snapshot(&self, index: u64, message: Message) {
        self.offers.send_replace(Some(Offer { index, message }));
    }

    /// Returns whether the link is congested, if that has changed since the last call.
    pub(super) fn congestion_change(&mut self) -> Option<bool> {
        let is_congested = self.outbox.bytes.load(Ordering::Relaxed) > CONGESTED_BYTES;
        let was_congested = std::mem::replace(&mut self.is_congested, is_congested);
        (is_congested != was_congested).then_some(is_congested)
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        let _ = self.outbox.packets.send(None);
    }
}

/// The send queue of a link. `None` ends it.
#[derive(Clone, Debug)]
pub(super) struct Outbox {
    packets: mpsc::UnboundedSender<Option<Packet>>,
    bytes: Arc<AtomicUsize>,
}

impl Outbox {
    pub(super) fn push(&self, kind: u8, contents: Vec<u8>) {
        let bytes = PACKET_OVERHEAD + contents.len();
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
        // If the link has ended, its `Input::Disconnected` is on the way.
        let _ = self.packets.send(Some(Packet { kind, contents }));
    }
}

/// What the concurrent loops of a link share.
pub(super) struct Task {
    pub(super) id: LinkId,
    pub(super) context: Arc<Context>,
    pub(super) outbox: Outbox,
    /// Gets a permit for each piece of a snapshot that the peer has written.
    pub(super) written_pieces: Semaphore,
    has_heard: AtomicBool,
}

impl Task {
    async fn run(
        self,
        mut connection: Connection,
        queue: mpsc::UnboundedReceiver<Option<Packet>>,
        offers: watch::Receiver<Option<Offer>>,
    ) {
        let peer = connection.peer.id.0;
        tracing::debug!("connected to node {peer}");
        let ((input, output), keys) = (
            tokio::io::split(&mut connection.stream),
            &mut connection.keys,
        );
        // One more than the window, for the packet that starts a snapshot.
        let (pieces, arrived) = mpsc::channel(transfer::MAX_WINDOW + 1);
        let mut receiver = Receiver::new(&self);
        let Err(error) = tokio::select! {
            result = self.write(output, &mut keys.sending, queue) => result,
            result = self.read(input, &mut keys.receiving, pieces) => result,
            result = self.keep_alive() => result,
            result = transfer::send_all(&self, offers) => result,
            result = receiver.run(arrived) => result,
        };
        drop(connection);
        // The host reports a peer that stays away, or whose link flaps.
        if error.kind() == io::ErrorKind::InvalidData {
            tracing::warn!("closed the connection to node {peer}: {error}");
        } else {
            tracing::debug!("lost the connection to node {peer}: {error}");
        }
        self.tell(Input::Disconnected(self.id)).await;
        receiver.discard().await;
    }

    pub(super) async fn tell(&self, input: Input) {
        self.context.events.send(input).await;
    }

    async fn write(
        &self,
        output: impl AsyncWrite + Unpin,
        key: &mut Key,
        mut queue: mpsc::UnboundedReceiver<Option<Packet>>,
    ) -> io::Result<Infallible> {
        let mut output = BufWriter::with_capacity(BUFFER_BYTES, output);
        while let Some(Some(packet)) = queue.recv().await {
            packet.write(&mut output, key).await?;
            let bytes = PACKET_OVERHEAD + packet.contents.len();
            self.outbox.bytes.fetch_sub(bytes, Ordering::Relaxed);
            if queue.is_empty() {
                output.flush().await?;
            }
        }
        drop(queue);
        output.shutdown().await?;
        // The peer hangs up next. Closing a socket with unread input resets it, which can discard the last frames.
        std::future::pending().await
    }

    async fn read(
        &self,
        input: impl AsyncRead + Unpin,
        key: &mut Key,
        pieces: mpsc::Sender<Packet>,
    ) -> io::Result<Infallible> {
        let mut input = BufReader::with_capacity(BUFFER_BYTES, input);
        loop {
            let packet = Packet::read(&mut input, key, &self.has_heard).await?;
            match packet.kind {
                kind::KEEPALIVE => {}
                kind::PIECE_WRITTEN => self.written_pieces.add_permits(1),
                kind::SNAPSHOT | kind::PIECE => pieces.send(packet).await.map_err(invalid)?,
                kind => {
                    if let Some(frame) = Frame::decode(kind, &packet.contents).map_err(invalid)? {
                        let link = self.id;
                        self.tell(Input::Frame { link, frame }).await;
                    }
                }
            }
        }
    }

    /// Fails when the peer is silent. It counts intervals instead of time, so a pause of this process counts once.
    async fn keep_alive(&self) -> io::Result<Infallible> {
        let mut silent = 0;
        while silent < SILENT_INTERVALS {
            time::sleep(self.context.election_timeout).await;
            self.outbox.push(kind::KEEPALIVE, Vec::new());
            let has_heard = self.has_heard.swap(false, Ordering::Relaxed);
            silent = if has_heard { 0 } else { silent + 1 };
        }
        Err(io::Error::new(io::ErrorKind::TimedOut, "it is silent"))
    }
}
