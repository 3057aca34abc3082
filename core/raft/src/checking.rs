//! Exposes the state of a node to the specification and the exhaustive searches. Only our tests enable this module.

use core::hash::{Hash, Hasher};

use super::{
    Body, Boundary, Entries, Entry, EntryKind, Input, Membership, Message, Progress, Raft, Read,
    Snapshot, Standing, Verdict,
};
use crate::{Micros, NodeId};

impl Raft {
    /// Returns the time on this node's clock at its last step, or at its start.
    #[doc(hidden)]
    pub fn last_time(&self) -> Micros {
        self.now
    }

    /// Returns the last input that this node has accepted. A host can step a node many times in one call, so a test
    /// cannot see the inputs from outside.
    #[doc(hidden)]
    pub fn last_input(&self) -> Option<&Input> {
        self.last_input.as_ref()
    }

    /// Hashes the state that decides this node's future steps, except for its settings and its random timeouts.
    #[doc(hidden)]
    pub fn fingerprint(&self, state: &mut impl Hasher) {
        (self.term, self.vote, &self.role_state).hash(state);
        (self.leader, self.term_leader, self.is_quiesced).hash(state);
        (self.election_timer.started, self.timeout_doublings).hash(state);
        (&self.yielded_to, &self.disconnections, self.lease_promise).hash(state);
        (self.log.boundary(), self.log.last_prefix_hash()).hash(state);
        (self.commit_index, self.handed_index, self.applied_index).hash(state);
        (&self.snapshot, &self.memberships, self.lacks_membership).hash(state);
        (self.standing, self.newest_standing, &self.reads).hash(state);
        (&self.deferred_proposals, &self.storage, &self.recent_batch).hash(state);
    }
}

/// Implements `Hash` for public types, without making that a part of their API.
macro_rules! hash_as {
    ($($type:ty: |$it:ident| $parts:expr;)*) => {$(
        #[doc(hidden)]
        impl Hash for $type {
            fn hash<H: Hasher>(&self, state: &mut H) {
                let $it = self;
                $parts.hash(state);
            }
        }
    )*};
}

hash_as! {
    Body: |it| Message { from: NodeId(0), to: NodeId(0), term: 0, body: it.clone() }.encode();
    Boundary: |it| (it.index, it.term, it.prefix_hash);
    Entries: |it| (it.previous_hash(), it.last().map(Entry::prefix_hash));
    EntryKind: |it| it.tag();
    Membership: |it| (
        [it.incoming(), it.outgoing(), it.learners(), it.learners_next(), it.witnesses()],
        it.auto_leave(),
    );
    Message: |it| it.encode();
    Progress: |it| (
        (it.state as u8, it.match_index, it.next_index, it.inflight.appends()),
        (it.pending_snapshot, it.last_heard, it.is_active, it.commit_sent),
        (it.probe_sent, it.acked_round, it.acked_sent_at),
    );
    Read: |it| (it.id, it.index);
    Snapshot: |it| (it.position, &it.membership);
    Standing: |it| *it as u8;
    Verdict: |it| *it as u8;
}
