//! Keeping hidden edits from the replicas that never saw their container.
//!
//! An edit is *hidden* if its container was deleted concurrently. It stays live, so that an undo of the deletion shows
//! it. An update cannot leave out a live event, so before one would reach a new reader, this replica sweeps it. This
//! replica's undo histories keep what it sweeps.
//!
//! Invariant: no tombstone decides whether an edit is swept. A sweep changes what an undo restores, and pruning must
//! not.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::{Greeting, Live, Replicated, Update, VersionVector};

use super::link::{Link, Role};
use super::{Origin, SyncedDoc};
use crate::doc::template::is_template_node;
use crate::doc::{Doc, Moment, Place, Swept};

/// What a link knows about the deletions that the other side has seen happen.
#[derive(Debug, Default)]
pub(super) struct Reader {
    /// The moment of the first handshake. `None` for a replica of the same user or an equal peer.
    met_at: Option<Moment>,
    /// The version after which updates are held back, until their hidden edits are swept.
    pub(super) held_since: Option<VersionVector>,
}

impl Link {
    /// Whether the other side may get the edits in a container that was deleted at this moment, if that is known.
    ///
    /// Its version cannot tell: that of a reader who joined after the deletion covers the container's events too.
    fn may_see(&self, deleted_at: Option<Moment>) -> bool {
        let Some(met_at) = self.reader.met_at else {
            return true;
        };
        // A read-only client would sweep the edits when it encodes its copy. The server would ignore that, and after an
        // undo the two would differ.
        !self.options.is_read_only && deleted_at.is_some_and(|deleted_at| met_at <= deleted_at)
    }
}

impl SyncedDoc {
    /// Call this before answering a version. Sweeps the hidden edits that its sender must not get, and returns whether
    /// there were any.
    pub(super) fn sweep_for_request(
        &mut self,
        now: Micros,
        index: usize,
        theirs: &Greeting,
    ) -> bool {
        let (doc, link) = (&mut self.doc, &mut self.links[index]);
        if link.reader.met_at.is_none() && is_guarded(link.options.role, doc, &theirs.context) {
            link.reader.met_at = Some(doc.deletions.follow());
        }
        if link.reader.met_at.is_none() || theirs.context.covers(doc.context()) {
            return false;
        }
        let mut places = doc.places_hiding_from(&theirs.context);
        places.retain(|place| !link.may_see(doc.deletions.latest(place)));
        if places.is_empty() {
            return false;
        }
        // The response includes the sweep, whose own update would name the deleted keys.
        link.reader.held_since = Some(theirs.context.clone());
        self.sweep(now, &places);
        self.links[index].reader.held_since = None;
        true
    }

    /// Returns the deleted containers in which the edits since `earlier` are hidden, if any link has to ask. `update`
    /// has those edits, if it was made already.
    pub(super) fn places_hiding_since(
        &self,
        earlier: &VersionVector,
        update: Option<&Update>,
    ) -> Vec<Place> {
        if self.links.iter().all(|link| link.reader.met_at.is_none()) {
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
    /// the others. Returns the containers to sweep.
    pub(super) fn relay_hidden(
        &mut self,
        earlier: &VersionVector,
        mut places: Vec<Place>,
        is_target: &dyn Fn(&Link) -> bool,
    ) -> Vec<Place> {
        let doc = &self.doc;
        places.retain(|place| {
            let deleted_at = doc.deletions.latest(place);
            let mut is_withheld = false;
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
    pub(super) fn release_held(&mut self, now: Micros, places: &[Place]) {
        self.sweep(now, places);
        for link in &mut self.links {
            if let Some(since) = link.reader.held_since.take() {
                link.send_without_keys(&self.doc, since);
            }
        }
    }

    /// Deletes the edits in these deleted containers, as a step of its own unless one is open.
    pub(super) fn sweep(&mut self, now: Micros, places: &[Place]) {
        if !places.is_empty() {
            let swept = self.sweep_within_step(places);
            self.keep_swept(&swept);
            self.end_step(now, Origin::NONE.into());
        }
    }

    /// Deletes them as part of a step that the caller ends, and returns them.
    pub(super) fn sweep_within_step(&mut self, places: &[Place]) -> Swept {
        let start = self.doc.note_count();
        // Only a disputed replica ID cannot write, and the edits must not leave because of that.
        if self.doc.sweep_hidden(places).is_err() {
            self.renew_id(&VersionVector::new());
            let _ = self.doc.sweep_hidden(places);
        }
        self.doc.swept_since(start)
    }
}

/// Whether a replica with this version has none of the document's edits. It may have edits of its own, or the same
/// template. Any other replica may have deleted a container, or be the only way to the one that has.
pub(super) fn is_new_reader(doc: &Doc, theirs: &VersionVector) -> bool {
    let mut authors = theirs.iter().map(|(replica, _)| replica);
    authors.all(|replica| is_template_node(replica.node) || doc.context().get(replica) == 0)
}

/// Whether the other side of a link must not get the edits of containers that were deleted before the two met.
fn is_guarded(role: Role, doc: &Doc, theirs: &VersionVector) -> bool {
    role == Role::Server || matches!(role, Role::Peer | Role::Leader) && is_new_reader(doc, theirs)
}
