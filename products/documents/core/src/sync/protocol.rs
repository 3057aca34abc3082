//! The sync protocol.
//!
//! One side sends its version. The other replies with what is missing and with its own version, and gets the rest in
//! return. From then on each side sends what is new. A side that notices a gap starts over.

use alloc::vec::Vec;
use core::mem;

use quorate_base::Micros;
use quorate_base::codec::{DecodeError, hash};
use quorate_crdt::{Greeting, Replicated, Update};

use super::limits::check_named_replicas;
use super::link::{Awaits, Link};
use super::message::{
    ALL, ASK_ALL, CHUNK, DECLINED, HELLO, LAST_CHUNK, LAST_STREAM, OFFER, PRESENCE, PROBE, REPORT,
    Received, STORED, STREAM, UPDATE, VERSION,
};
use super::stream::Incoming;
use super::{Event, LinkId, LinkOptions, Role, SyncError, SyncedDoc, copies, offer};
use crate::doc::DocBug;

impl SyncedDoc {
    /// Adds a connection to another replica. Call [`start`](Self::start) when it is open.
    pub fn connect(&mut self, options: LinkOptions) -> LinkId {
        self.finish_template();
        let id = LinkId(self.next_id());
        self.links.push(Link::new(id, options));
        id
    }

    /// Removes a connection, with the participants that were known through it.
    pub fn disconnect(&mut self, link: LinkId) {
        if let Some(index) = self.link_index(link) {
            let role = self.links.remove(index).options.role;
            self.forget_link(link, role);
        }
    }

    /// Starts syncing the document over a connection to another replica, by queuing a sync request. Call it when the
    /// connection opens, and after every interruption. A server waits for its client's request instead.
    pub fn start(&mut self, link: LinkId) {
        let Some(index) = self.link_index(link) else {
            return;
        };
        let link = &mut self.links[index];
        if link.options.role == Role::Server {
            return;
        }
        // The other side of an interrupted connection may be another program now, which has made no offer.
        if !link.options.role.is_reliable() {
            link.outbox.uses_stream = false;
        }
        link.has_left = false;
        link.request(&self.doc);
        if link.options.role == Role::Broadcast {
            // The channel may have no other members.
            link.awaits = Awaits::Nothing;
        }
        self.presence.advance();
        self.send_participants(index);
    }

    /// Tells the replica at the other end of a connection that the local participant has left, which removes its
    /// presence there. [`start`](Self::start) announces it again.
    pub fn leave(&mut self, link: LinkId) {
        if let Some(index) = self.link_index(link) {
            let link = &mut self.links[index];
            link.has_left = true;
            if let Some(farewell) = self.presence.farewell() {
                link.outbox.push_presence(farewell.into());
            }
        }
    }

    /// Asks the other side to confirm that it has every edit so far. Returns the current revision; an
    /// [`Event::Confirmed`] with at least that revision follows.
    pub fn confirm(&mut self, link: LinkId) -> u64 {
        if let Some(index) = self.link_index(link) {
            self.links[index].wanted = Some(self.doc.revision());
            self.links[index].advance(&self.doc);
        }
        self.doc.revision()
    }

    /// Removes and returns the next message to send on a link, or `None` if none is ready. Call it only while the
    /// transport has room, because queued updates are combined.
    pub fn next_message(&mut self, link: LinkId) -> Option<Vec<u8>> {
        let index = self.link_index(link)?;
        let link = &mut self.links[index];
        let waits =
            link.options.role == Role::Server && !self.doc.injects(DocBug::SendsBeforeStoring);
        let stored = self.writers.iter().map(|writer| writer.stored);
        let limit = stored.min().filter(|_| waits).unwrap_or(u64::MAX);
        link.outbox.next(&self.doc, limit)
    }

    /// Returns whether a link has no messages waiting to be sent.
    pub fn is_drained(&self, link: LinkId) -> bool {
        self.link_index(link)
            .is_none_or(|index| self.links[index].outbox.is_empty())
    }

    /// Returns the number of bytes that a link buffers: unsent messages, the chunks of an incoming message and, on a
    /// server, the client's presence.
    pub fn buffered_bytes(&self, link: LinkId) -> usize {
        let link = self.link_index(link).map(|index| &self.links[index]);
        link.map_or(0, |link| {
            let is_server = link.options.role == Role::Server;
            link.outbox.size() + link.chunks.len() + usize::from(is_server) * link.presence_weight
        })
    }

    /// Handles a message from the other side of a link.
    ///
    /// # Errors
    ///
    /// Fails if the message is invalid, exceeds a limit or comes from a deleted document, if syncing makes no progress,
    /// or if a server's last storage write failed. Close the connection after any error.
    pub fn receive(&mut self, now: Micros, link: LinkId, message: &[u8]) -> Result<(), SyncError> {
        let Some(index) = self.link_index(link) else {
            return Ok(());
        };
        let link = &mut self.links[index];
        if link.options.role == Role::Server && self.writers.iter().any(|writer| writer.has_failed)
        {
            return Err(SyncError::StorageFailed);
        }
        if link.outbox.is_overrun() {
            return Err(SyncError::Stuck);
        }
        link.check_length(message)?;
        if let [kind @ (CHUNK | LAST_CHUNK), chunk @ ..] = message {
            link.chunks.extend_from_slice(chunk);
            if *kind == CHUNK {
                return Ok(());
            }
            let message = mem::take(&mut link.chunks);
            self.handle(now, index, &message)?;
        } else {
            self.handle(now, index, message)?;
        }
        self.links[index].advance(&self.doc);
        Ok(())
    }

    /// Does the document's periodic work: sends presence and unanswered sync requests again, and removes participants
    /// that have gone silent. Call it every [`TICK`](super::TICK).
    pub fn tick(&mut self) {
        for link in &mut self.links {
            link.tick(&self.doc);
        }
        self.tick_presence();
    }

    pub(super) fn link_index(&self, id: LinkId) -> Option<usize> {
        self.links.binary_search_by_key(&id, |link| link.id).ok()
    }

    fn handle(&mut self, now: Micros, index: usize, message: &[u8]) -> Result<(), SyncError> {
        let (&kind, content) = message
            .split_first()
            .ok_or(DecodeError::Truncated { offset: 0 })?;
        let (doc, link) = (&self.doc, &mut self.links[index]);
        let (role, offered) = (link.options.role, link.offered.take());
        if role == Role::Server {
            check_named_replicas(content, doc.context().len())?;
        }
        if matches!(kind, HELLO | VERSION) {
            link.has_met = true;
            // A lost offer may have declined the stream, so an earlier one does not count.
            link.outbox.uses_stream = offered == Some(true);
        }
        match kind {
            HELLO => self.on_request(index, content)?,
            VERSION => self.on_version(index, content)?,
            // It is not even decoded, so its size costs nothing.
            UPDATE if link.ignores_updates(doc) => link.note_update(Received::is_answer(content)),
            UPDATE => {
                let update = link.decode_update(content, doc.context().len())?;
                self.on_update(now, index, update)?;
            }
            STREAM..=LAST_STREAM => self.on_stream(now, index, message)?,
            ASK_ALL => {
                let theirs = content
                    .first_chunk()
                    .map_or(0, |number| u32::from_be_bytes(*number));
                let is_sent = role.leads() && link.awaits == Awaits::VersionAfterReconcile;
                if !is_sent && !matches!(link.awaits, Awaits::Everything(own) if own >= theirs) {
                    self.send_everything(index);
                }
            }
            ALL => {
                let is_wanted = match link.awaits {
                    Awaits::Everything(_) => true,
                    Awaits::VersionAfterReconcile => false,
                    _ => matches!(role, Role::Client | Role::Peer),
                };
                if is_wanted {
                    link.count_request()?;
                    let origin = link.options.origin;
                    self.reconcile(now, content, origin)?;
                    self.links[index].firm_ticks = 0;
                }
            }
            PRESENCE => match offer::decode(content) {
                Some(accepts_stream) => link.note_offer(accepts_stream),
                None => self.on_presence(now, index, content)?,
            },
            OFFER => link.note_offer(offer::decode_plain(content)?),
            PROBE => self.on_probe(index, content)?,
            REPORT | STORED | DECLINED => {
                let confirmed = link.settle_probe(doc, &Greeting::decode(content)?, kind)?;
                self.events.extend(confirmed);
            }
            _ => return Err(SyncError::UnknownMessage(kind)),
        }
        Ok(())
    }

    /// Decodes a version. Its flags mean nothing on a link.
    fn read_version(&self, version: &[u8]) -> Result<Greeting, SyncError> {
        let (theirs, _) = Greeting::decode_with_features(version)?;
        self.check_not_deleted(&theirs.context)?;
        Ok(theirs)
    }

    fn on_request(&mut self, index: usize, version: &[u8]) -> Result<(), SyncError> {
        let theirs = self.read_version(version)?;
        let (doc, link) = (&self.doc, &mut self.links[index]);
        // On a shared channel, the updates that wait are for the other members too.
        if link.options.role != Role::Broadcast {
            link.outbox.drop_updates();
            link.outbox.drop_versions();
        }
        link.answer(doc, &theirs);
        link.answered = Some(hash(version));
        link.offer(doc);
        link.outbox.push(doc, VERSION, doc.greeting().encode());
        let is_ahead = !doc.context().covers(&theirs.context);
        if is_ahead && link.options.role == Role::Server && link.awaits == Awaits::Nothing {
            link.awaits = Awaits::Answer;
        }
        self.send_participants(index);
        Ok(())
    }

    fn on_version(&mut self, index: usize, version: &[u8]) -> Result<(), SyncError> {
        let theirs = self.read_version(version)?;
        let (doc, link) = (&self.doc, &mut self.links[index]);
        let is_shared = link.options.role == Role::Broadcast;
        // When both sides start at once, this version was just answered. A peer notices if that was lost. On a shared
        // channel, an equal version can be another member's.
        if link.answered.take() != Some(hash(version)) || is_shared {
            link.answer(doc, &theirs);
        }
        self.events.push_back(Event::Heard(link.id));
        if matches!(link.awaits, Awaits::Everything(_)) {
            return Ok(());
        }
        link.awaits = Awaits::Nothing;
        if !is_shared {
            link.compare(doc, &theirs)?;
        } else if link.wanted.is_some() {
            // Unless a confirmation is wanted, the version may reply to another member's request.
            let confirmed = link.settle_probe(doc, &theirs, VERSION)?;
            self.events.extend(confirmed);
        }
        Ok(())
    }

    fn on_probe(&mut self, index: usize, version: &[u8]) -> Result<(), SyncError> {
        let theirs = self.read_version(version)?;
        let (doc, link) = (&self.doc, &mut self.links[index]);
        link.compare(doc, &theirs)?;
        let kind = if link.options.is_read_only && !doc.context().covers(&theirs.context) {
            DECLINED
        } else if link.options.role == Role::Server && !self.writers.is_empty() {
            STORED
        } else {
            REPORT
        };
        link.outbox.push(doc, kind, doc.greeting().encode());
        Ok(())
    }

    fn on_stream(&mut self, now: Micros, index: usize, message: &[u8]) -> Result<(), SyncError> {
        let (doc, link) = (&self.doc, &mut self.links[index]);
        let Some(Incoming {
            delta,
            lacks_text,
            lacks_path,
        }) = link.stream.decode(message, doc.store())?
        else {
            link.stream_failures = link.stream_failures.saturating_add(1);
            return link.request_missing(doc);
        };
        if lacks_path || lacks_text && !doc.injects(DocBug::MergesUnresolvedText) {
            let is_needed = !link.ignores_updates(doc) && !doc.context().covers(&delta.upto);
            // A sync response has whole paths and positions.
            return if is_needed {
                link.request_missing(doc)
            } else {
                Ok(())
            };
        }
        delta.validate_shape()?;
        self.on_update(now, index, Received::Plain(Update::Delta(delta)))
    }

    fn on_update(&mut self, now: Micros, index: usize, update: Received) -> Result<(), SyncError> {
        let link = &mut self.links[index];
        link.note_update(matches!(
            update,
            Received::Answer(_) | Received::Partial(..)
        ));
        let (options, source, revision) = (link.options, link.source(), self.doc.revision());
        if link.ignores_updates(&self.doc) {
            return Ok(());
        }
        // Under a reused ID, the update would displace a stored event, which the server has already confirmed.
        if options.role == Role::Server && self.awaits_load() {
            return self.links[index].request_missing(&self.doc);
        }
        self.check_not_deleted(update.as_update().context())?;
        // The checks below need the full state. If there is none, merging reports why.
        let update = update.complete(&self.doc).ok().flatten().unwrap_or(update);
        if let Some(limit) = options.document_bytes {
            self.check_added_replicas(&update, limit)?;
            self.check_size(&update, limit)?;
        }
        if options.role.leads() && self.is_behind_own_id(update.as_update().context()) {
            self.renew_id(update.as_update().context());
        }
        let content = self.doc.store().content_hash();
        // A server keeps no early updates, which would escape its limits. Its sync request fetches them.
        let merged = if options.role == Role::Server {
            self.check_tombstones(&update)
                .and_then(|()| self.merge(now, &update, source))
                .map(|()| true)
        } else {
            self.merge_or_park(now, update, source)
        };
        let (doc, link) = (&self.doc, &mut self.links[index]);
        let change = doc.store().content_hash().wrapping_sub(content);
        link.received_content = link.received_content.wrapping_add(change);
        match merged {
            Ok(true) if doc.revision() > revision => link.requests = 0,
            Ok(true) => {}
            Err(error) if error.is_reused_id() => return self.on_reused_id(index),
            Err(error) if !error.is_gap() => return Err(error),
            _ => link.request_missing(doc)?,
        }
        Ok(())
    }

    /// One of the two sides has to continue under another ID.
    fn on_reused_id(&mut self, index: usize) -> Result<(), SyncError> {
        let link = &mut self.links[index];
        if link.options.role.leads() || link.options.role == Role::Peer && link.firm_ticks > 0 {
            // A client that was sent the full state replies to the sync request behind it.
            if link.awaits != Awaits::VersionAfterReconcile {
                link.count_request()?;
                self.send_everything(index);
            }
        } else if link.firm_ticks == 0 && !matches!(link.awaits, Awaits::Everything(_)) {
            let number = self.random.next_u64().to_le_bytes();
            let number = [number[0], number[1], number[2], number[3]];
            link.awaits = Awaits::Everything(u32::from_be_bytes(number));
            link.outbox.push(&self.doc, ASK_ALL, number.to_vec());
        }
        Ok(())
    }

    fn send_everything(&mut self, index: usize) {
        let (revision, link) = (Some(self.doc.revision()), &mut self.links[index]);
        // Several members of a channel can ask for the same copy. Two peers that both keep their state would never
        // stop.
        let is_repeated = mem::replace(&mut link.sent_everything, revision) == revision;
        if is_repeated && (link.options.role == Role::Broadcast || link.firm_ticks > 0) {
            return;
        }
        let everything = copies::full_update(&self.doc);
        link.outbox.push_encoded(&self.doc, ALL, everything);
        // The reply to this request marks the end of the reconciliation.
        link.awaits = Awaits::VersionAfterReconcile;
        link.request(&self.doc);
    }

    fn send_participants(&mut self, index: usize) {
        let link = &mut self.links[index];
        if link.outbox.takes_presence()
            && let Some(participants) = self.presence.encode(!link.has_left)
        {
            link.outbox.push_presence(participants.into());
        }
    }
}
