//! The replica ID of a session.
//!
//! Every ID that wrote stays in the document. A session that ends can therefore hand its ID to one later session.

use super::SyncedDoc;
use super::migrations::resolve_alias;
use crate::{Dot, ReplicaId, Replicated, VersionVector};

impl SyncedDoc {
    /// Releases this document's replica ID so that one other instance of the document can write under it, and returns
    /// a value for [`take_over`](Self::take_over), which identifies the ID's last event.
    ///
    /// Later edits use a new ID. Returns `None` if there is no ID to hand over.
    pub fn hand_over(&mut self) -> Option<Dot> {
        self.unused?;
        let replica = self.doc.store().replica();
        let last = Dot::new(replica, self.doc.context().get(replica));
        if last.counter == 0 {
            return None;
        }
        self.renew_id(&VersionVector::new());
        Some(last)
    }

    /// Reuses the replica ID that another instance of the document has released, given that ID's `last` event, so that
    /// version vectors do not grow.
    ///
    /// Returns `false` if this session has written already, has taken over another ID, or has not seen exactly the
    /// events up to `last`.
    pub fn take_over(&mut self, last: Dot) -> bool {
        let last = resolve_alias(last);
        let is_taken =
            self.unused == Some(0) && self.has_unused_id() && self.doc.store_mut().take_over(last);
        if is_taken {
            self.unused = Some(last.counter);
        }
        is_taken
    }

    /// Takes another ID if others have events of the current one and this session has not used it.
    pub(super) fn give_way(&mut self, theirs: &VersionVector) {
        if self.is_behind_own_id(theirs) && self.has_unused_id() {
            self.renew_id(theirs);
        }
    }

    pub(super) fn is_behind_own_id(&self, theirs: &VersionVector) -> bool {
        let own = self.doc.store().replica();
        theirs.get(own) > self.doc.context().get(own)
    }

    pub(super) fn renew_id(&mut self, theirs: &VersionVector) {
        let replica = self.unused_id(theirs);
        if self.doc.store_mut().reincarnate(replica).is_ok() {
            self.unused = Some(0);
        }
    }

    /// An ID on the same node that neither side has heard of.
    pub(super) fn unused_id(&mut self, theirs: &VersionVector) -> ReplicaId {
        loop {
            let random = self.random.next_u64().to_le_bytes();
            let replica = ReplicaId::fresh(self.doc.store().replica().node, random);
            if self.doc.context().get(replica) == 0 && theirs.get(replica) == 0 {
                return replica;
            }
        }
    }

    fn has_unused_id(&self) -> bool {
        self.unused == Some(self.doc.context().get(self.doc.store().replica()))
    }
}
