//! Streams snapshots over a link, from the sender's disk to the receiver's.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::io::{self, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use quorate_host::machine::verify_snapshot;
use quorate_host::{File, Input};
use quorate_raft::Message;
use tokio::fs;
use tokio::io::AsyncReadExt;
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

use super::kind;
use super::link::Task;
use crate::storage::{PacedFile, blocking};
use crate::transport::wire::{Packet, invalid};

const PIECE_BYTES: u64 = 64 << 10;
/// The most pieces that are sent but not yet written by the receiver.
pub(super) const MAX_WINDOW: usize = 64;

/// A snapshot that the host wants to send.
#[derive(Clone, Debug)]
pub(super) struct Offer {
    pub(super) index: u64,
    pub(super) message: Message,
}

/// Sends each offered snapshot, until the next offer cancels it.
pub(super) async fn send_all(
    link: &Task,
    mut offers: watch::Receiver<Option<Offer>>,
) -> io::Result<Infallible> {
    let mut window = Window::new(link.context.election_timeout / 5);
    loop {
        let offer = offers.borrow_and_update().clone();
        let sending = async {
            if let Some(offer) = offer {
                send(link, offer, &mut window).await?;
            }
            std::future::pending().await
        };
        tokio::select! {
            Ok(()) = offers.changed() => {}
            failure = sending => return failure,
        }
    }
}

async fn send(link: &Task, Offer { index, message }: Offer, window: &mut Window) -> io::Result<()> {
    let announce = |size: u64| {
        let mut contents = size.to_be_bytes().to_vec();
        message.encode_into(&mut contents);
        link.outbox.push(kind::SNAPSHOT, contents);
    };
    if index == 0 {
        announce(0);
        return Ok(());
    }
    let directory = Arc::clone(&link.context.directory);
    let verified = blocking(move || {
        let mut file = directory.open_file(File::Snapshot(index))?;
        io::Result::Ok((verify_snapshot(&mut file)?, fs::File::from_std(file)))
    });
    let (mut missing, mut file) = match verified.await {
        Ok(verified) => verified,
        Err(error) => {
            let unreadable = Input::SnapshotUnreadable {
                link: link.id,
                index,
                reason: error.to_string(),
            };
            link.tell(unreadable).await;
            return Ok(());
        }
    };
    tracing::info!(index, bytes = missing, "sending a snapshot");
    announce(missing);
    // Acknowledgements of the previous transfer have waited here, so their round trips mean nothing.
    while window.sent.front().is_some() {
        piece_written(link).await;
        window.sent.pop_front();
    }
    while missing > 0 {
        let length = missing.min(PIECE_BYTES);
        let mut piece = vec![0; usize::try_from(length).expect("a piece is small")];
        file.read_exact(&mut piece).await?;
        link.outbox.push(kind::PIECE, piece);
        window.sent.push_back(Instant::now());
        missing -= length;
        while window.is_full() {
            piece_written(link).await;
            window.acknowledge(Instant::now());
        }
    }
    Ok(())
}

async fn piece_written(link: &Task) {
    let permit = link.written_pieces.acquire().await;
    permit.expect("the semaphore is never closed").forget();
}

/// The pieces in flight.
///
/// The operating system would queue megabytes ahead of the next heartbeat. The window therefore grows only while its
/// pieces add less than the allowed delay to the round trip.
struct Window {
    sent: VecDeque<Instant>,
    size: usize,
    shortest_round_trip: Duration,
    allowed_delay: Duration,
}

impl Window {
    fn new(allowed_delay: Duration) -> Self {
        Self {
            sent: VecDeque::new(),
            size: 1,
            shortest_round_trip: Duration::MAX,
            allowed_delay,
        }
    }

    fn is_full(&self) -> bool {
        self.sent.len() >= self.size
    }

    fn acknowledge(&mut self, now: Instant) {
        let round_trip = now - self.sent.pop_front().expect("a piece is in flight");
        self.shortest_round_trip = self.shortest_round_trip.min(round_trip);
        self.size = if round_trip < self.shortest_round_trip + self.allowed_delay {
            MAX_WINDOW.min(self.size + 1)
        } else {
            1.max(self.size - 1)
        };
    }
}

/// Writes arriving snapshots to files, and passes the complete ones to the host.
pub(super) struct Receiver<'a> {
    link: &'a Task,
    /// The file that the host has not taken over yet.
    unfinished: Option<File>,
}

struct Incoming {
    message: Message,
    file: PacedFile,
    missing: u64,
}

impl<'a> Receiver<'a> {
    pub(super) fn new(link: &'a Task) -> Self {
        let unfinished = None;
        Self { link, unfinished }
    }

    pub(super) async fn run(
        &mut self,
        mut packets: mpsc::Receiver<Packet>,
    ) -> io::Result<Infallible> {
        let mut incoming = None;
        while let Some(Packet { kind, contents }) = packets.recv().await {
            incoming = match incoming {
                _ if kind == kind::SNAPSHOT => self.begin(&contents).await?,
                Some(incoming) => self.extend(incoming, contents).await?,
                None => return Err(invalid("it sent a piece of no snapshot")),
            };
        }
        Err(io::ErrorKind::UnexpectedEof.into())
    }

    /// Removes the file of a snapshot that has not arrived completely.
    pub(super) async fn discard(&mut self) {
        if let Some(name) = self.unfinished.take() {
            let directory = Arc::clone(&self.link.context.directory);
            // If this fails, the next start removes the file.
            let _ = blocking(move || directory.remove_file(name)).await;
        }
    }

    async fn begin(&mut self, contents: &[u8]) -> io::Result<Option<Incoming>> {
        static LAST_NUMBER: AtomicU64 = AtomicU64::new(0);
        self.discard().await;
        let header = contents.split_first_chunk();
        let (size, message) = header.ok_or_else(|| invalid("it sent a snapshot without a size"))?;
        let message = Message::decode(message).map_err(invalid)?;
        let missing = u64::from_be_bytes(*size);
        if missing == 0 {
            self.finish(message).await;
            return Ok(None);
        }
        let name = File::Incoming(LAST_NUMBER.fetch_add(1, Ordering::Relaxed));
        self.unfinished = Some(name);
        let directory = Arc::clone(&self.link.context.directory);
        let file = blocking(move || PacedFile::create(&directory, name)).await;
        Ok(Some(Incoming {
            message,
            file: or_hang_up(file)?,
            missing,
        }))
    }

    async fn extend(
        &mut self,
        mut incoming: Incoming,
        piece: Vec<u8>,
    ) -> io::Result<Option<Incoming>> {
        let missing = incoming.missing.checked_sub(piece.len() as u64);
        incoming.missing = missing.ok_or_else(|| invalid("it sent too many snapshot bytes"))?;
        let written = blocking(move || incoming.file.write_all(&piece).map(|()| incoming)).await;
        let incoming = or_hang_up(written)?;
        self.link.outbox.push(kind::PIECE_WRITTEN, Vec::new());
        if incoming.missing > 0 {
            return Ok(Some(incoming));
        }
        self.finish(incoming.message).await;
        Ok(None)
    }

    async fn finish(&mut self, message: Message) {
        let received = Input::SnapshotReceived {
            link: self.link.id,
            message,
            file: self.unfinished,
        };
        self.link.tell(received).await;
        self.unfinished = None;
    }
}

/// The error closes the link, and the leader sends the snapshot again on the next one.
fn or_hang_up<T>(result: io::Result<T>) -> io::Result<T> {
    result.map_err(|error| io::Error::other(format!("cannot write its snapshot: {error}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends pieces over a link that takes `per_piece` for each, and returns the longest wait in its queue.
    fn longest_wait(per_piece: Duration, window: &mut Window) -> Duration {
        let (mut now, mut longest) = (Instant::now(), Duration::ZERO);
        for _ in 0..1000 {
            while !window.is_full() {
                window.sent.push_back(now);
            }
            now += per_piece;
            longest = longest.max(now - window.sent[0]);
            window.acknowledge(now);
        }
        longest
    }

    #[test]
    fn the_window_fills_a_fast_link_and_keeps_the_queue_of_a_slow_one_short() {
        let allowed = Duration::from_millis(100);
        let mut window = Window::new(allowed);
        longest_wait(Duration::from_micros(100), &mut window);
        assert_eq!(window.size, MAX_WINDOW);
        assert!(longest_wait(Duration::from_millis(20), &mut Window::new(allowed)) < 3 * allowed);
    }
}
