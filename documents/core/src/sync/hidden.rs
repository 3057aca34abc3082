//! Keeping hidden edits from the replicas that never saw their container.
//!
//! An edit is *hidden* if its container was deleted concurrently. It stays live, so that an undo of the deletion shows
//! it. An update cannot leave out a live event, so this replica sweeps the edit before it would reach a reader, unless
//! that reader has been following since before the deletion. This replica's undo histories keep what it sweeps.
//!
//! A version is no evidence. A reader that has just copied the deleter's document has the same version as the deleter.
//!
//! Invariant: no tombstone decides whether an edit is swept. A sweep changes what an undo restores, and pruning must
//! not.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::{Live, Replicated, Update, VersionVector};

use super::link::{Link, Role};
use super::{Event, Origin, SyncedDoc, copies};
use crate::doc::{Moment, Place};

/// What this replica knows about the deletions that the other side of a link has seen happen.
#[derive(Debug, Default)]
pub(super) struct Reader {
    /// The moment since which the same program has been at the other side. `None` until that is heard from.
    pub(super) met_at: Option<Moment>,
    /// The version after which updates are held back, until their hidden edits are swept.
    pub(super) held_since: Option<VersionVector>,
}

/// The same for the readers to whom a program may pass its [`Event::Update`]s.
#[derive(Debug, Default)]
pub(super) struct Listeners {
    /// The moment at which the program last took a copy, with which such a reader may have joined.
    copied_at: Option<Moment>,
    /// Whether events are held back, until their hidden edits are swept.
    pub(super) is_held: bool,
}

/// Whether a reader that has been following since one moment saw a deletion happen, if both moments are known.
fn has_seen(met_at: Option<Moment>, deleted_at: Option<Moment>) -> bool {
    met_at.is_some() && met_at <= deleted_at
}

impl Link {
    /// Whether the other side is a reader. A client's server and the tabs of one user get everything.
    fn is_guarded(&self) -> bool {
        !matches!(self.options.role, Role::Client | Role::Broadcast)
    }

    /// Whether the other side may get the edits in a container that was deleted at this moment, if that is known.
    fn may_see(&self, deleted_at: Option<Moment>) -> bool {
        // A read-only client would sweep the edits when it encodes its copy. The server would ignore that, and after an
        // undo the two would differ.
        !self.is_guarded() || !self.options.is_read_only && has_seen(self.reader.met_at, deleted_at)
    }
}

impl SyncedDoc {
    /// Call this before handling a message. Its sender could have asked for every container that exists now.
    pub(super) fn hear_from(&mut self, index: usize) {
        let link = &mut self.links[index];
        if link.is_guarded() && link.reader.met_at.is_none() {
            link.reader.met_at = Some(self.doc.deletions.follow());
        }
    }

    /// Call this before sending a link everything beyond a version. Sweeps the hidden edits that the link must not get,
    /// and returns whether there were any.
    pub(super) fn sweep_for_link(&mut self, index: usize, theirs: &VersionVector) -> bool {
        let (doc, link) = (&mut self.doc, &mut self.links[index]);
        if !link.is_guarded() || theirs.covers(doc.context()) {
            return false;
        }
        // A replica that starts from nothing has seen no deletion, whoever had the link before it.
        if theirs.is_empty() {
            link.reader.met_at = Some(doc.deletions.follow());
        }
        let mut places = doc.places_hiding_from(theirs);
        places.retain(|place| !link.may_see(doc.deletions.latest(place)));
        if places.is_empty() {
            return false;
        }
        // The response includes the sweep, whose own update would name the deleted keys.
        link.reader.held_since = Some(theirs.clone());
        self.sweep(&places);
        self.links[index].reader.held_since = None;
        true
    }

    /// Call this before giving the program everything beyond a version. Sweeps the hidden edits in that, and returns
    /// whether there were any.
    pub(super) fn sweep_for_program(&mut self, theirs: &VersionVector) -> bool {
        self.listeners.copied_at = Some(self.doc.deletions.follow());
        let places = self.doc.places_hiding_from(theirs);
        self.sweep(&places);
        !places.is_empty()
    }

    /// Returns the deleted containers in which the edits since `earlier` are hidden, if any reader may be sent them.
    /// `update` has those edits, if it was made already.
    pub(super) fn places_hiding_since(
        &self,
        earlier: &VersionVector,
        update: Option<&Update>,
    ) -> Vec<Place> {
        if !self.guards_listeners() && !self.links.iter().any(Link::is_guarded) {
            return Vec::new();
        }
        match update {
            Some(Update::Delta(delta)) => self
                .doc
                .places_hiding(&mut delta.live.iter().map(Live::from)),
            _ => self.doc.places_hiding_from(earlier),
        }
    }

    /// Sends an update with edits in these deleted containers to the links that may get them, and holds it back from
    /// the other links, and from listeners if needed. Returns the containers to sweep.
    pub(super) fn relay_hidden(
        &mut self,
        earlier: &VersionVector,
        mut places: Vec<Place>,
        is_target: &dyn Fn(&Link) -> bool,
    ) -> Vec<Place> {
        let (doc, guards_listeners) = (&self.doc, self.guards_listeners());
        // A server relays nothing to a client before the handshake, which does its own sweep.
        let is_target =
            |link: &Link| is_target(link) && (link.has_met || link.options.role != Role::Server);
        places.retain(|place| {
            let deleted_at = doc.deletions.latest(place);
            let mut is_withheld =
                guards_listeners && !has_seen(self.listeners.copied_at, deleted_at);
            self.listeners.is_held |= is_withheld;
            for link in self.links.iter_mut().filter(|link| is_target(link)) {
                if !link.may_see(deleted_at) {
                    link.reader
                        .held_since
                        .get_or_insert_with(|| earlier.clone());
                    is_withheld = true;
                }
            }
            is_withheld
        });
        // The other links encode their update at once, because the sweep is about to remove its events.
        for link in self.links.iter_mut().filter(|link| is_target(link)) {
            if link.reader.held_since.is_none() {
                link.relay(None, earlier, doc.revision());
                link.outbox.catch_up(doc);
            }
        }
        places
    }

    /// Sweeps the containers that [`relay_hidden`](Self::relay_hidden) has returned, and sends the rest of what
    /// it has held back.
    pub(super) fn release_held(&mut self, places: &[Place]) {
        self.sweep(places);
        for link in &mut self.links {
            if let Some(since) = link.reader.held_since.take() {
                link.send_without_keys(&self.doc, since);
            }
        }
        if core::mem::take(&mut self.listeners.is_held) {
            // A delta would name the deleted keys. The origin is local, because the edit's sender needs the sweep too.
            self.events.push_back(Event::Update {
                bytes: copies::full_update(&self.doc),
                origin: Origin::NONE,
            });
        }
    }

    fn guards_listeners(&self) -> bool {
        self.reports.updates && self.listeners.copied_at.is_some()
    }

    /// Deletes the edits in these deleted containers, as a step of its own unless one is open.
    fn sweep(&mut self, places: &[Place]) {
        if places.is_empty() {
            return;
        }
        let start = self.doc.note_count();
        // Only a disputed replica ID cannot write, and the edits must not leave because of that.
        if self.doc.sweep_hidden(places).is_err() {
            self.renew_id(&VersionVector::new());
            let _ = self.doc.sweep_hidden(places);
        }
        let swept = self.doc.swept_since(start);
        self.keep_swept(&swept);
        // No history records a sweep, so its step needs no time.
        self.end_step(Micros::ZERO, Origin::NONE.into());
    }
}
