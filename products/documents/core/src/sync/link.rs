//! The options and the protocol state of one connection.

use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_crdt::{Greeting, Replicated, VersionVector};

use super::error::SyncError;
use super::event::{Event, LinkId, Origin, Source};
use super::message::{DECLINED, HELLO, PRESENCE, PROBE, STORED, weight};
use super::offer;
use super::outbox::{CHUNK_BYTES, Outbox};
use super::stream::{Outgoing, Stream};
use crate::doc::{Doc, DocBug};

/// After this many sync requests in a row that changed nothing, a link gives up.
const MOST_REQUESTS: u8 = 32;
/// After this many failures of the stream encoding, the transport is taken to be unsuitable for it.
const MOST_STREAM_FAILURES: u8 = 3;
/// How long a replica that has reconciled waits for the others to follow it.
const FIRM_TICKS: u8 = 3;
/// The longest wait before a request is repeated, in ticks.
const LONGEST_WAIT: u8 = 12;

/// The role of this replica on a connection, which also determines what the transport must guarantee.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Role {
    /// The side that connects to a [`Server`](Self::Server) over a reliable, ordered transport such as a WebSocket.
    /// Long messages travel in chunks of 32 KiB. When the transport fails, close the link and open another.
    Client,
    /// The side that serves a [`Client`](Self::Client). It sends an update only after all stores of the document have
    /// it.
    Server,
    /// One of two equal peers, on a transport that may lose, repeat and reorder messages.
    Peer,
    /// A [`Peer`](Self::Peer) that, like a server, keeps its state and makes the other side reconcile if a replica ID
    /// was used twice.
    Leader,
    /// A member of a channel on which everyone receives every message, such as the tabs of a browser.
    Broadcast,
}

/// The options of a connection to another replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LinkOptions {
    /// The role of this replica on the connection.
    pub role: Role,
    /// The origin with which received updates and presence are tagged. [`Origin::REMOTE`] by default.
    pub origin: Origin,
    /// The maximum document size in bytes: received updates that would exceed it are rejected. The size counts keys,
    /// values and 32 bytes for each value. There is no limit by default.
    pub document_bytes: Option<usize>,
    /// Whether a [`Role::Server`] ignores the client's updates. The client still receives updates and shares its
    /// presence. It is not disconnected for sending an update, because it may have edits from when it could write.
    pub is_read_only: bool,
}

impl LinkOptions {
    /// Returns the default options for a document's sync connection on which this replica has the given role, such as
    /// client or server.
    pub const fn new(role: Role) -> Self {
        Self {
            role,
            origin: Origin::REMOTE,
            document_bytes: None,
            is_read_only: false,
        }
    }
}

impl Role {
    pub(super) fn is_reliable(self) -> bool {
        matches!(self, Self::Client | Self::Server)
    }

    pub(super) fn leads(self) -> bool {
        matches!(self, Self::Server | Self::Leader)
    }
}

/// What this side is waiting for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Awaits {
    Nothing,
    /// The version that ends the reply to a sync request.
    Version,
    /// The same after a reconciliation. Full states that arrive until then were sent before it.
    VersionAfterReconcile,
    /// The sync response that a client owes after its request showed that it is ahead.
    Answer,
    /// The full state, asked for with this number.
    Everything(u32),
}

#[derive(Debug)]
pub(super) struct Link {
    pub(super) id: LinkId,
    pub(super) options: LinkOptions,
    /// Whether the other side has sent a version.
    pub(super) has_met: bool,
    /// If the last message was an offer: whether it accepts the stream.
    pub(super) offered: Option<bool>,
    pub(super) awaits: Awaits,
    pub(super) outbox: Outbox,
    /// The chunks of a message so far.
    pub(super) chunks: Vec<u8>,
    pub(super) stream: Stream,
    pub(super) stream_failures: u8,
    /// The hash of the last version that was answered in full.
    pub(super) answered: Option<u64>,
    /// For how many more ticks this side keeps its state if the two used one replica ID.
    pub(super) firm_ticks: u8,
    /// The revision at which the full state was sent since the last tick.
    pub(super) sent_everything: Option<u64>,
    /// Sync requests since the last progress, or since a tick found all of them answered.
    pub(super) requests: u8,
    /// The revision to confirm, and the revision, version and content hash that the probe in flight asks about.
    pub(super) wanted: Option<u64>,
    probe: Option<(u64, Greeting)>,
    /// What the other side's updates have added to the content hash since that probe.
    pub(super) received_content: u64,
    /// Whether something was sent since the last probe.
    is_unverified: bool,
    /// Ticks since the last request, and how many to wait.
    waited: u8,
    patience: u8,
    /// Whether this participant has said that it left.
    pub(super) has_left: bool,
    /// Who the participants that arrive here belong to, and their weight.
    pub(super) owner: Option<u64>,
    pub(super) presence_weight: usize,
}

impl Link {
    pub(super) fn new(id: LinkId, options: LinkOptions) -> Self {
        Self {
            id,
            options,
            has_met: false,
            offered: None,
            awaits: Awaits::Nothing,
            outbox: Outbox::new(options.role),
            chunks: Vec::new(),
            stream: Stream::default(),
            stream_failures: 0,
            answered: None,
            firm_ticks: 0,
            sent_everything: None,
            requests: 0,
            wanted: None,
            probe: None,
            received_content: 0,
            is_unverified: false,
            waited: 0,
            patience: 1,
            has_left: false,
            owner: None,
            presence_weight: 0,
        }
    }

    pub(super) fn source(&self) -> Source {
        Source {
            origin: self.options.origin,
            link: Some(self.id),
        }
    }

    pub(super) fn ignores_updates(&self, doc: &Doc) -> bool {
        self.options.is_read_only && !doc.injects(DocBug::AcceptsReadOnlyUpdates)
    }

    /// Keeps an offer for the version that follows it. A shared channel never carries the stream.
    pub(super) fn note_offer(&mut self, accepts_stream: bool) {
        if self.options.role != Role::Broadcast {
            self.offered = Some(accepts_stream);
        }
    }

    /// Notes that an update has arrived, which may be the sync response that the other side owes.
    pub(super) fn note_update(&mut self, is_response: bool) {
        if is_response && self.awaits == Awaits::Answer {
            self.awaits = Awaits::Nothing;
        }
    }

    /// Passes on what happened since the version `earlier`.
    pub(super) fn relay(
        &mut self,
        delta: Option<&Arc<Outgoing>>,
        earlier: &VersionVector,
        revision: u64,
    ) {
        // The handshake will carry it.
        let is_large = || delta.is_none_or(|outgoing| weight(&outgoing.delta) > CHUNK_BYTES);
        let role = self.options.role;
        if !self.has_met && (role == Role::Server || role == Role::Client && is_large()) {
            return;
        }
        self.is_unverified = true;
        self.outbox.push_update(delta, earlier, revision);
    }

    pub(super) fn offer(&mut self, doc: &Doc) {
        // A stream has one receiver.
        if self.options.role != Role::Broadcast {
            let accepts_stream = self.stream_failures < MOST_STREAM_FAILURES;
            self.outbox
                .push(doc, PRESENCE, offer::encode(accepts_stream).to_vec());
        }
    }

    /// Sends a sync request.
    pub(super) fn request(&mut self, doc: &Doc) {
        self.offer(doc);
        self.outbox.push(doc, HELLO, doc.greeting().encode());
        if self.awaits != Awaits::VersionAfterReconcile {
            self.awaits = Awaits::Version;
        }
        (self.probe, self.waited, self.is_unverified) = (None, 0, true);
    }

    /// Sends a sync request because something is missing, unless a reply is on its way.
    pub(super) fn request_missing(&mut self, doc: &Doc) -> Result<(), SyncError> {
        if self.awaits == Awaits::Nothing && self.firm_ticks == 0 {
            self.count_request()?;
            self.request(doc);
        }
        Ok(())
    }

    pub(super) fn count_request(&mut self) -> Result<(), SyncError> {
        self.requests = (self.requests + 1) % MOST_REQUESTS;
        if self.requests == 0 {
            // If the host keeps the link, the next request waits for a tick.
            if self.awaits == Awaits::Nothing {
                self.awaits = Awaits::Version;
            }
            return Err(SyncError::Stuck);
        }
        Ok(())
    }

    /// The other side may still have the events that this replica gave up. It has to reconcile in turn: if this
    /// side did, it would go back and forth between two links.
    pub(super) fn restart_after_reconcile(&mut self, doc: &Doc) {
        self.firm_ticks = if self.options.role.is_reliable() {
            0
        } else {
            FIRM_TICKS
        };
        self.outbox.drop_updates();
        self.awaits = Awaits::VersionAfterReconcile;
        self.wanted = self.wanted.map(|_| doc.revision());
        self.request(doc);
    }

    /// Sends what a replica with this version lacks.
    pub(super) fn answer(&mut self, doc: &Doc, theirs: &Greeting) {
        self.is_unverified |= self.outbox.push_response(doc, theirs);
    }

    /// Asks for a sync if the other side's version has something that has not arrived, or is equal with different
    /// contents. Returns whether all is well.
    pub(super) fn compare(&mut self, doc: &Doc, theirs: &Greeting) -> Result<bool, SyncError> {
        let is_well = (self.options.is_read_only || doc.context().covers(&theirs.context))
            && (*doc.context() != theirs.context || doc.store().has_same_state(theirs));
        if !is_well {
            self.request_missing(doc)?;
        }
        Ok(is_well)
    }

    /// Handles a version that replies to a probe, in a message of this kind.
    pub(super) fn settle_probe(
        &mut self,
        doc: &Doc,
        theirs: &Greeting,
        kind: u8,
    ) -> Result<Option<Event>, SyncError> {
        let probe = self.probe.take();
        let (true, Some((revision, ours))) = (self.compare(doc, theirs)?, probe) else {
            return Ok(None);
        };
        // The document may have changed since the probe, and then `compare` could not check the hash.
        let differs = theirs.context == ours.context && theirs.content != ours.content;
        if differs || kind != DECLINED && !theirs.context.covers(&ours.context) {
            return self.request_missing(doc).map(|()| None);
        }
        // Under a reused ID, a version can cover an edit that the other side does not hold. Only a hash proves that it
        // does.
        let is_proven = theirs.context == ours.context
            || theirs.context == *doc.context()
            || theirs.content == ours.content.wrapping_add(self.received_content);
        if !is_proven && kind != DECLINED && !self.options.is_read_only {
            // Both sides may just have overwritten one value. If a confirmation is wanted, another probe follows.
            return Ok(None);
        }
        debug_assert!(revision <= doc.revision());
        (self.requests, self.patience) = (0, 1);
        let wanted = self.wanted;
        self.wanted = wanted.filter(|wanted| *wanted > revision);
        let link = self.id;
        Ok(wanted.map(|_| match kind {
            DECLINED => Event::Declined { link, revision },
            _ => Event::Confirmed {
                link,
                revision,
                is_stored: kind == STORED,
            },
        }))
    }

    /// Sends a probe if a confirmation is wanted and nothing else is in progress.
    pub(super) fn advance(&mut self, doc: &Doc) {
        if self.wanted.is_some() {
            self.send_probe(doc);
        }
    }

    /// Repeats an unanswered request, and checks that what was sent has arrived.
    pub(super) fn tick(&mut self, doc: &Doc) {
        debug_assert!((1..=LONGEST_WAIT).contains(&self.patience) && self.firm_ticks <= FIRM_TICKS);
        self.sent_everything = None;
        // Another link may have brought what the requests were for, so they must not add up over a long session.
        if self.awaits == Awaits::Nothing {
            self.requests = 0;
        }
        if self.firm_ticks == 1 {
            self.request(doc);
        }
        self.firm_ticks = self.firm_ticks.saturating_sub(1);
        if self.options.role.is_reliable()
            || doc.injects(DocBug::LinkNeverRetries)
            || !self.outbox.is_empty()
        {
            return;
        }
        if self.awaits == Awaits::Nothing && self.probe.is_none() {
            if self.is_unverified && self.options.role != Role::Broadcast {
                self.send_probe(doc);
            }
            return;
        }
        self.waited += 1;
        if self.waited > self.patience {
            self.patience = (self.patience * 2).min(LONGEST_WAIT);
            self.request(doc);
        }
    }

    fn send_probe(&mut self, doc: &Doc) {
        if self.awaits != Awaits::Nothing || self.probe.is_some() || self.firm_ticks > 0 {
            return;
        }
        let ours = doc.greeting();
        // On a shared channel, the version that replies to a sync request serves as the report.
        if self.options.role == Role::Broadcast {
            self.request(doc);
        } else {
            self.outbox.push(doc, PROBE, ours.encode());
        }
        self.received_content = 0;
        self.probe = Some((doc.revision(), ours));
        (self.is_unverified, self.waited) = (false, 0);
    }
}
