//! Sends large messages in pieces, between which heartbeats and their replies pass.
//!
//! The operating system would queue megabytes ahead of the next heartbeat. The number of unacknowledged pieces
//! therefore grows only while they add less than a heartbeat interval to the round trip.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_raft::{Body, Message};

use crate::frame::Frame;

const MAX_WINDOW: usize = 512;
/// The largest window that an idle link keeps, because the link may have become slower.
const IDLE_WINDOW: usize = 16;
/// Raft repeats the messages that are dropped beyond this number.
const MAX_QUEUED: usize = 1024;

/// Both directions of one link.
#[derive(Clone, Debug)]
pub(super) struct Pieces {
    /// The messages that the peer has not received completely, and how many of them were started.
    queue: VecDeque<Message>,
    started: usize,
    /// The last message that was started, and how much of it was sent.
    encoded: Vec<u8>,
    offset: usize,
    /// When each unacknowledged piece was sent, and whether it ends a message.
    in_flight: VecDeque<(Micros, bool)>,
    window: usize,
    shortest_round_trip: Micros,
    pub(super) received: Vec<u8>,
}

impl Pieces {
    pub(super) fn new() -> Self {
        Self {
            queue: VecDeque::new(),
            started: 0,
            encoded: Vec::new(),
            offset: 0,
            in_flight: VecDeque::new(),
            window: 1,
            shortest_round_trip: Micros::MAX,
            received: Vec::new(),
        }
    }

    pub(super) fn is_busy(&self) -> bool {
        !self.queue.is_empty() || !self.received.is_empty()
    }

    /// Queues a message, or returns it if it can be sent whole.
    pub(super) fn offer(&mut self, message: Message, piece_bytes: usize) -> Option<Message> {
        // An append that overtook another would be rejected, and the leader would send both again.
        let must_wait = !self.queue.is_empty()
            || approximate_bytes(&message) > self.window.saturating_mul(piece_bytes);
        if !must_wait || !matches!(message.body, Body::Append { .. } | Body::Propose { .. }) {
            return Some(message);
        }
        // A leader repeats an unanswered append after every heartbeat.
        if self.queue.len() < MAX_QUEUED
            && !self.queue.iter().any(|queued| is_repeat(queued, &message))
        {
            self.queue.push_back(message);
        }
        None
    }

    /// Returns the next piece, if the window has room for it.
    pub(super) fn next(&mut self, now: Micros, piece_bytes: usize) -> Option<Frame> {
        if self.in_flight.len() >= self.window {
            return None;
        }
        if self.encoded.is_empty() {
            self.encoded = self.queue.get(self.started)?.encode();
            self.started += 1;
        }
        let bytes = self.encoded[self.offset..]
            .chunks(piece_bytes.max(1))
            .next()?
            .to_vec();
        self.offset += bytes.len();
        let is_last = self.offset == self.encoded.len();
        if is_last {
            (self.encoded, self.offset) = (Vec::new(), 0);
        }
        self.in_flight.push_back((now, is_last));
        Some(Frame::Piece { is_last, bytes })
    }

    pub(super) fn acknowledge(&mut self, now: Micros, allowed_delay: Micros) {
        let is_window_used = 2 * self.in_flight.len() >= self.window;
        let Some((sent_at, is_last)) = self.in_flight.pop_front() else {
            return;
        };
        let round_trip = now.since(sent_at);
        self.shortest_round_trip = self.shortest_round_trip.min(round_trip);
        if round_trip.since(self.shortest_round_trip) >= allowed_delay {
            self.window = 1.max(self.window - 1);
        } else if is_window_used {
            self.window = MAX_WINDOW.min(self.window + 1);
        }
        if is_last {
            self.queue.pop_front();
            self.started -= 1;
        }
        if self.queue.is_empty() {
            self.window = self.window.min(IDLE_WINDOW);
        }
    }
}

fn is_repeat(earlier: &Message, later: &Message) -> bool {
    let range = |message: &Message| match &message.body {
        Body::Append {
            previous_index,
            entries,
            ..
        } => Some((*previous_index, entries.len())),
        _ => None,
    };
    match range(earlier) {
        Some(own) => earlier.term == later.term && range(later) == Some(own),
        None => earlier.body == later.body,
    }
}

pub(super) fn approximate_bytes(message: &Message) -> usize {
    const OVERHEAD: usize = 32;
    OVERHEAD
        + match &message.body {
            Body::Append { entries, .. } => {
                let sizes = entries.iter().map(|entry| OVERHEAD + entry.payload().len());
                sizes.sum()
            }
            Body::Propose { payload, .. } => payload.len(),
            _ => 0,
        }
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;
    use quorate_raft::{Entries, EntryKind};

    use super::*;

    const ALLOWED_DELAY: Micros = Micros(100);

    fn message(term: u64, body: Body) -> Message {
        let (from, to) = (NodeId(1), NodeId(2));
        Message {
            from,
            to,
            term,
            body,
        }
    }

    fn proposal(bytes: usize) -> Message {
        let (kind, payload) = (EntryKind::Command, alloc::vec![7; bytes].into());
        message(1, Body::Propose { kind, payload })
    }

    fn append(term: u64, previous_index: u64) -> Message {
        let body = Body::Append {
            previous_index,
            previous_term: 1,
            entries: Entries::default(),
            commit_index: 0,
        };
        message(term, body)
    }

    /// Sends pieces of one byte until the window is full, acknowledges them all, and returns their bytes.
    fn round(pieces: &mut Pieces, round_trip: Micros) -> Vec<u8> {
        let mut sent = Vec::new();
        while let Some(Frame::Piece { bytes, .. }) = pieces.next(Micros::ZERO, 1) {
            sent.extend(bytes);
        }
        for _ in &sent {
            pieces.acknowledge(round_trip, ALLOWED_DELAY);
        }
        sent
    }

    #[test]
    fn entries_keep_their_order_and_only_repeats_are_dropped() {
        let mut pieces = Pieces::new();
        let messages = [
            proposal(90),
            append(1, 1),
            append(2, 1),
            append(2, 2),
            proposal(1),
        ];
        // A message that has arrived may be sent again.
        for _ in 0..2 {
            for message in messages.iter().chain(&messages) {
                assert_eq!(pieces.offer(message.clone(), 1), None);
            }
            assert!(pieces.is_busy());
            assert!(pieces.offer(message(1, Body::TimeoutNow), 1).is_some());
            let sent = (0..100).flat_map(|_| round(&mut pieces, Micros(5)));
            assert!(sent.eq(messages.iter().flat_map(Message::encode)));
            assert!(!pieces.is_busy());
        }
    }

    #[test]
    fn the_window_follows_the_delay_and_is_small_after_a_pause() {
        let mut pieces = Pieces::new();
        let (fast, slow) = (Micros(500), Micros(500) + ALLOWED_DELAY);
        pieces.offer(proposal(40_000), 1);
        for (round_trip, window) in [(fast, MAX_WINDOW), (slow, 1), (fast, MAX_WINDOW)] {
            let sizes = [(); 30].map(|()| round(&mut pieces, round_trip).len());
            assert_eq!(sizes[29], window);
        }
        while !round(&mut pieces, fast).is_empty() {}
        pieces.offer(proposal(100), 1);
        assert_eq!(round(&mut pieces, fast).len(), IDLE_WINDOW);
    }
}
