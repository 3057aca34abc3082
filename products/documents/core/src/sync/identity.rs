//! The replica ID of a session.
//!
//! Every ID that wrote stays in the document. A session that ends can therefore hand its ID to one later session.

use quorate_base::NodeId;
use quorate_crdt::{Dot, ReplicaId, Replicated, Update, VersionVector};

use super::SyncedDoc;
use super::migrations::resolve_alias;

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

    /// Continues on the node of a store's last writer, as after [`load`](Self::load), because a list recognizes a
    /// user's earlier items by their node. A session that has written or has chosen its node keeps its ID.
    pub(super) fn continue_on(&mut self, node: NodeId) {
        if self.has_random_node && self.unused == Some(0) && self.has_unused_id() {
            let replica = self.unused_id_on(node, &VersionVector::new());
            // An unused ID is never refused.
            let _ = self.doc.store_mut().reincarnate(replica);
        }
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
        self.unused_id_on(self.doc.store().replica().node, theirs)
    }

    fn unused_id_on(&mut self, node: NodeId, theirs: &VersionVector) -> ReplicaId {
        loop {
            let random = self.random.next_u64().to_le_bytes();
            let replica = ReplicaId::fresh(node, random);
            if self.doc.context().get(replica) == 0 && theirs.get(replica) == 0 {
                return replica;
            }
        }
    }

    fn has_unused_id(&self) -> bool {
        self.unused == Some(self.doc.context().get(self.doc.store().replica()))
    }
}

/// The node that wrote a stored update, if the update names it.
pub(super) fn writer_of(update: &Update) -> Option<NodeId> {
    let sender = match update {
        Update::Delta(delta) => delta.sender,
        Update::Full(full) => full.sender,
    };
    (sender != ReplicaId::default()).then_some(sender.node)
}
