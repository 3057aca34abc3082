//! The messages that wait to be sent on one link.
//!
//! Updates wait as deltas that all links share, and are encoded when they leave. When too many wait, the outbox
//! notes only the version at which it stopped, and later sends everything since then as one update.

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_crdt::{Greeting, Replicated, VersionVector};

use super::link::Role;
use super::message::{CHUNK, LAST_CHUNK, PRESENCE, PRESENCE_BYTES, UPDATE, VERSION, weight};
use super::stream::{Outgoing, Stream};
use super::{copies, partial};
use crate::doc::Doc;

/// The most content of one message, on a reliable transport.
pub(super) const CHUNK_BYTES: usize = 32 << 10;
/// With this many messages waiting, updates are merged.
const MOST_UPDATES: usize = 128;
/// With this many, presence is dropped. Participants repeat their state.
const MOST_MESSAGES: usize = 2_048;
/// How much may wait beside four copies of the longest message.
const SPARE_BYTES: usize = 16 << 20;

#[derive(Debug)]
pub(super) struct Outbox {
    role: Role,
    queue: VecDeque<Entry>,
    /// How much of the first message was sent in chunks.
    sent: usize,
    /// The version after which updates were left out.
    lag: Option<VersionVector>,
    /// The size of the presence messages in the queue.
    presence_bytes: usize,
    stream: Stream,
    /// Whether the other side has offered to accept the stream.
    pub(super) uses_stream: bool,
}

#[derive(Debug)]
struct Entry {
    /// The revision of the document that it reveals.
    revision: u64,
    kind: u8,
    /// Presence is shared with other links.
    content: Arc<Vec<u8>>,
    /// In place of `content`, until it is encoded.
    delta: Option<Arc<Outgoing>>,
}

impl Outbox {
    pub(super) fn new(role: Role) -> Self {
        Self {
            role,
            queue: VecDeque::new(),
            sent: 0,
            lag: None,
            presence_bytes: 0,
            stream: Stream::default(),
            uses_stream: false,
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.queue.is_empty() && self.lag.is_none()
    }

    /// The size of the encoded messages that wait. A message that links share is divided among them.
    pub(super) fn size(&self) -> usize {
        let share = |entry: &Entry| entry.content.len() / Arc::strong_count(&entry.content);
        self.queue.iter().map(share).sum()
    }

    /// Whether the other side has stopped reading while it keeps asking.
    pub(super) fn is_overrun(&self) -> bool {
        let longest = self.queue.iter().map(|entry| entry.content.len()).max();
        self.queue.len() > 2 * MOST_MESSAGES
            || self.size().saturating_sub(SPARE_BYTES) / 4 > longest.unwrap_or(0)
    }

    /// Adds a message that reveals the document as it is now.
    pub(super) fn push(&mut self, doc: &Doc, kind: u8, content: Vec<u8>) {
        self.catch_up(doc);
        self.push_at(doc.revision(), kind, content.into(), None);
    }

    /// The same for an update or a full state, which may be packed.
    pub(super) fn push_encoded(&mut self, doc: &Doc, kind: u8, update: Vec<u8>) {
        self.push(doc, kind, pack(doc, update, self.role));
    }

    /// Adds what a replica with this version lacks, and returns whether it lacks anything.
    pub(super) fn push_response(&mut self, doc: &Doc, theirs: &Greeting) -> bool {
        let pack = |update| pack(doc, update, self.role);
        let response = copies::response(doc, theirs, self.accepts_partial(), &pack);
        response.map(|it| self.push(doc, UPDATE, it)).is_some()
    }

    pub(super) fn takes_presence(&self) -> bool {
        self.queue.len() < MOST_MESSAGES && self.presence_bytes < PRESENCE_BYTES
    }

    pub(super) fn push_presence(&mut self, content: Arc<Vec<u8>>) {
        if self.takes_presence() {
            self.push_at(0, PRESENCE, content, None);
        }
    }

    /// Adds what happened since the version `earlier`. Without a delta, that is worked out when it is sent.
    pub(super) fn push_update(
        &mut self,
        delta: Option<&Arc<Outgoing>>,
        earlier: &VersionVector,
        revision: u64,
    ) {
        if self.lag.is_some() {
            return;
        }
        match delta
            .filter(|delta| self.queue.len() < MOST_UPDATES && weight(&delta.delta) <= CHUNK_BYTES)
        {
            Some(delta) => self.push_at(revision, UPDATE, Arc::default(), Some(Arc::clone(delta))),
            None => self.lag = Some(earlier.clone()),
        }
    }

    /// Drops the updates that have not started to leave, and restarts the stream. A sync response replaces them.
    pub(super) fn drop_updates(&mut self) {
        self.drop_unsent(UPDATE);
        self.lag = None;
        self.stream = Stream::default();
    }

    /// Drops the versions that reply to earlier sync requests. Without the updates before them they would make the
    /// other side ask again, and that request would drop the updates of the next reply in turn.
    pub(super) fn drop_versions(&mut self) {
        self.drop_unsent(VERSION);
    }

    /// The next message, if it reveals no more than the revision `limit`.
    pub(super) fn next(&mut self, doc: &Doc, limit: u64) -> Option<Vec<u8>> {
        debug_assert!(self.is_sent_valid());
        if self.queue.is_empty() {
            self.catch_up(doc);
        }
        let first = self
            .queue
            .front_mut()
            .filter(|first| first.revision <= limit)?;
        if let Some(outgoing) = first.delta.take() {
            if self.uses_stream && Stream::fits(&outgoing.delta) {
                self.queue.pop_front();
                return Some(self.stream.encode(&outgoing, doc.store()));
            }
            first.content = pack(doc, outgoing.delta.encode_step(), self.role).into();
        }
        let rest = &first.content[self.sent..];
        // Where messages get lost, a long series of chunks would hardly ever arrive whole.
        let uses_chunks = self.role.is_reliable();
        let message = if self.sent == 0 && (rest.len() <= CHUNK_BYTES || !uses_chunks) {
            [&[first.kind], rest].concat()
        } else {
            // The chunks add up to the message, whose kind comes first.
            let kind = &[first.kind][..usize::from(self.sent == 0)];
            if rest.len() > CHUNK_BYTES {
                self.sent += CHUNK_BYTES;
                return Some([&[CHUNK], kind, &rest[..CHUNK_BYTES]].concat());
            }
            [&[LAST_CHUNK], rest].concat()
        };
        if first.kind == PRESENCE {
            self.presence_bytes -= first.content.len();
        }
        self.sent = 0;
        self.queue.pop_front();
        Some(message)
    }

    pub(super) fn check_invariants(&self) {
        assert!(
            self.is_sent_valid(),
            "the first message is not the one that was begun"
        );
        let presence = self.queue.iter().filter(|entry| entry.kind == PRESENCE);
        assert_eq!(
            self.presence_bytes,
            presence.map(|entry| entry.content.len()).sum::<usize>()
        );
        let others = self.queue.iter().filter(|entry| entry.kind != PRESENCE);
        assert!(others.is_sorted_by_key(|entry| entry.revision));
    }

    /// Whether what was sent of the first message is a number of whole chunks, and leaves a rest.
    fn is_sent_valid(&self) -> bool {
        let length = self.queue.front().map_or(0, |first| first.content.len());
        self.sent == 0 || self.sent.is_multiple_of(CHUNK_BYTES) && self.sent < length
    }

    fn drop_unsent(&mut self, kind: u8) {
        let mut has_started = self.sent > 0;
        self.queue
            .retain(|entry| core::mem::take(&mut has_started) || entry.kind != kind);
        debug_assert!(self.is_sent_valid());
    }

    /// The other members of a channel could not complete a partial state.
    fn accepts_partial(&self) -> bool {
        self.role != Role::Broadcast
    }

    /// Queues the updates that were left out, as one.
    fn catch_up(&mut self, doc: &Doc) {
        let Some(earlier) = self.lag.take() else {
            return;
        };
        // The link was connected during these edits, so it may see their keys, as if it had not lagged.
        let has_delta =
            earlier.covers(doc.store().horizon()) && !copies::is_revealing_copy(doc, &earlier);
        let update = if has_delta {
            pack(doc, doc.exact_update_since(&earlier).encode(), self.role)
        } else {
            let partial = self
                .accepts_partial()
                .then(|| partial::encode(doc, &earlier));
            partial
                .flatten()
                .unwrap_or_else(|| pack(doc, copies::full_update(doc), self.role))
        };
        self.push_at(doc.revision(), UPDATE, update.into(), None);
    }

    fn push_at(
        &mut self,
        revision: u64,
        kind: u8,
        content: Arc<Vec<u8>>,
        delta: Option<Arc<Outgoing>>,
    ) {
        if kind == PRESENCE {
            self.presence_bytes += content.len();
        }
        self.queue.push_back(Entry {
            revision,
            kind,
            content,
            delta,
        });
    }
}

/// Packs an update, except for a channel. Its members are usually tabs, between which time costs more than size.
fn pack(doc: &Doc, update: Vec<u8>, role: Role) -> Vec<u8> {
    if role == Role::Broadcast {
        update
    } else {
        doc.pack_update(update)
    }
}
