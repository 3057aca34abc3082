//! Keeping hidden edits from the replicas that never saw their container.
//!
//! An edit is *hidden* if its container was deleted concurrently. It stays live, so that an undo of the deletion shows
//! it. An update cannot leave out a live event, so before one would reach a new reader, this replica sweeps it. An undo
//! history that has the deletion keeps what is swept.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::hash;
use quorate_crdt::{Greeting, Live, ReplicaId, Replicated, Tombstone, Update, VersionVector};

use super::link::{Link, Role};
use super::{Origin, SyncedDoc};
use crate::doc::Place;

/// Where the tag of a deleter starts among the flags of a sync request.
const TAG_SHIFT: u32 = 32;

/// What a link knows about the deletions that the other side has seen happen.
#[derive(Debug, Default)]
pub(super) struct Reader {
    /// This replica's version at the first handshake. `None` for a replica of the same user or an equal peer.
    met_at: Option<VersionVector>,
    /// The tag of the replica ID under which the other side can undo the deletion of a container, or zero.
    tag: u64,
    /// The version after which updates are held back, until their hidden edits are swept.
    pub(super) held_since: Option<VersionVector>,
}

/// Returns the flags by which a sync request says that its sender can undo the deletions of this replica ID.
pub(super) fn deleter_flags(deleter: Option<ReplicaId>) -> u64 {
    deleter.map_or(0, |replica| tag_of(replica) << TAG_SHIFT)
}

fn tag_of(replica: ReplicaId) -> u64 {
    let id = [replica.node.0, replica.incarnation].map(u64::to_le_bytes);
    hash(id.as_flattened()) >> TAG_SHIFT | 1
}

impl Reader {
    /// Whether the other side may get the edits in a container with these deletions.
    ///
    /// Its version cannot tell: that of a reader who joined after the deletion covers the container's events too.
    fn may_see(&self, deletions: &[&Tombstone]) -> bool {
        let Some(met_at) = &self.met_at else {
            return true;
        };
        // Without a tombstone, the deletion may be of any age.
        let was_connected =
            !deletions.is_empty() && deletions.iter().all(|it| !met_at.contains(it.dot));
        was_connected
            || deletions
                .iter()
                .any(|it| tag_of(it.dot.replica) == self.tag)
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
        flags: u64,
    ) -> bool {
        let (doc, link) = (&self.doc, &mut self.links[index]);
        if link.reader.met_at.is_none() && is_guarded(link.options.role, &theirs.context) {
            link.reader.met_at = Some(doc.context().clone());
        }
        if flags >> TAG_SHIFT != 0 {
            link.reader.tag = flags >> TAG_SHIFT;
        }
        if link.reader.met_at.is_none() || theirs.context.covers(doc.context()) {
            return false;
        }
        let mut places = doc.places_hiding_from(&theirs.context);
        places.retain(|place| !link.reader.may_see(&doc.deletions_of(place)));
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
            let (deletions, mut is_withheld) = (doc.deletions_of(place), false);
            for link in self.links.iter_mut().filter(|link| is_target(link)) {
                // The first step may have loaded a store, whose deletions no link has seen happen.
                let is_loaded = earlier.is_empty() && link.reader.met_at.is_some();
                if is_loaded || !link.reader.may_see(&deletions) {
                    link.reader
                        .held_since
                        .get_or_insert_with(|| earlier.clone());
                    is_withheld = true;
                }
            }
            is_withheld
        });
        // A lazy or streamed update may have to be worked out again later, when the deleter's copy of the edits is
        // swept.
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

    fn sweep(&mut self, now: Micros, places: &[Place]) {
        // Only a disputed replica ID cannot write, and the edits must not leave because of that.
        if self.doc.sweep_hidden(places).is_err() {
            self.renew_id(&VersionVector::new());
            let _ = self.doc.sweep_hidden(places);
        }
        self.end_step(now, Origin::NONE.into());
    }
}

/// Whether the other side of a link can be a new reader. A peer that has data may be the only way to the deleter.
fn is_guarded(role: Role, theirs: &VersionVector) -> bool {
    role == Role::Server || matches!(role, Role::Peer | Role::Leader) && theirs.is_empty()
}
