//! Sessions: writing under a new ID while remaining the same member of a cluster.
//!
//! A store cannot tell whether it was restored from a backup. If it was, the dots that it would use next may already
//! identify events that it has lost and that its peers still have. During a session, the store therefore writes under a
//! random ID. It can then receive its own lost events like those of any other author.
//!
//! A session ID appears only in dots: messages and acknowledgements still carry the replica's ID. The benefit is that
//! the cluster does not have to admit a session ID. The cost is that it cannot retire one either, so each session that
//! writes leaves a permanent entry in the version vector (`context`).

use super::{IdStatus, Store, StoreError};
use crate::{Bug, Delta, Dot, ReplicaId};

impl Store {
    /// Writes under an unused session ID from now on. The ID is not saved with the store.
    #[doc(hidden)]
    pub fn begin_session(&mut self, mut random: u64) {
        let id = |random| ReplicaId::session(self.replica.node, random);
        while self.context.get(id(random)) > 0 {
            random = random.wrapping_add(1);
        }
        self.session = Some(id(random));
        self.id_status = IdStatus::Usable;
    }

    /// Runs `replay`, and lets it merge this replica's own lost events.
    ///
    /// A merge rejects unseen events under the ID that the store writes with. During `replay`, the store therefore uses
    /// [`ReplicaId::RESERVED`] as its session ID. No event has that ID, so this check rejects nothing.
    #[doc(hidden)]
    pub fn replaying<T>(&mut self, replay: impl FnOnce(&mut Self) -> T) -> T {
        if self.injects(Bug::ReadmissionReissuesEvents) {
            // With this bug, a readmission (this replica rejoining a cluster that had excluded it) creates events.
            // `replay` may repeat a readmission, so keep the current ID: those events must not get the reserved one.
            return replay(self);
        }
        let session = self.session.replace(ReplicaId::RESERVED);
        let result = replay(self);
        self.session = session;
        result
    }

    #[doc(hidden)]
    pub fn is_in_session(&self) -> bool {
        self.session.is_some()
    }

    /// Returns the ID in the dots of new local events.
    #[doc(hidden)]
    pub fn author(&self) -> ReplicaId {
        self.session.unwrap_or(self.replica)
    }

    /// Returns the number of events that this store has created under its current [`author`](Self::author) ID.
    #[doc(hidden)]
    pub fn authored(&self) -> u64 {
        self.context.get(self.author())
    }

    /// Creates a marker event that changes no value, and returns it as a delta. The caller uses the marker's dot as a
    /// short name for everything that this store has seen so far.
    #[doc(hidden)]
    pub fn record_marker(&mut self) -> Result<Delta, StoreError> {
        self.check_id_usable()?;
        let Dot { replica, counter } = self.next_dot()?;
        self.context.raise(replica, counter);
        let mut delta = Delta {
            sender: self.replica,
            epoch: self.epoch(),
            ..Delta::default()
        };
        delta.since.raise(replica, counter - 1);
        delta.upto.raise(replica, counter);
        Ok(delta)
    }

    /// Returns the number of session IDs in the version vector.
    #[doc(hidden)]
    pub fn session_count(&self) -> u64 {
        self.context
            .iter()
            .filter(|(id, _)| id.is_session())
            .count() as u64
    }

    /// Suspends merging until a member sends this replica the full state of a later membership epoch. The field
    /// `retired` marks this temporary state. Call this when the store has lost events that it had acknowledged.
    #[doc(hidden)]
    pub fn fall_behind(&mut self) {
        self.retired = Some(self.epoch());
    }
}
