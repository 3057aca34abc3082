//! Sessions: writing under a new ID while remaining the same member of a cluster.
//!
//! A store cannot tell whether it was restored from a backup. If it was, its next dots already identify other events on
//! its peers. A session writes under a random ID instead, so the store can receive its own lost events like those of
//! any other author.
//!
//! A session ID needs no admission. It never sends or acknowledges anything, and a membership table treats it as an
//! author that stays open.

use super::{IdStatus, Store, StoreError};
use crate::{Delta, Dot, ReplicaId, Rule};

impl Store {
    /// Writes under an unused session ID from now on. The ID is not saved with the store.
    pub(crate) fn begin_session(&mut self, mut random: u64) {
        let id = |random| ReplicaId::session(self.replica.node, random);
        while self.context.get(id(random)) > 0 {
            random = random.wrapping_add(1);
        }
        self.session = Some(id(random));
        self.id_status = IdStatus::Usable;
    }

    /// Runs `replay` with [`ReplicaId::RESERVED`] in place of a session ID. No event has that author, so `replay` can
    /// merge this replica's own lost events.
    pub(crate) fn replaying<T>(&mut self, replay: impl FnOnce(&mut Self) -> T) -> T {
        // With this injected bug, replaying a readmission writes events.
        if !self.enforces(Rule::ReadmittedKeepsDots) {
            return replay(self);
        }
        let session = self.session.replace(ReplicaId::RESERVED);
        let result = replay(self);
        self.session = session;
        result
    }

    pub(crate) fn is_in_session(&self) -> bool {
        self.session.is_some()
    }

    /// Returns the ID in the dots of new local events.
    pub(crate) fn author(&self) -> ReplicaId {
        self.session.unwrap_or(self.replica)
    }

    /// Returns the number of events under the ID that [`author`](Self::author) returns.
    pub(crate) fn authored(&self) -> u64 {
        self.context.get(self.author())
    }

    /// Creates a marker event that changes no value, and returns it as a delta. Its dot stands for everything that this
    /// store has seen.
    pub(crate) fn record_marker(&mut self) -> Result<Delta, StoreError> {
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
    pub(crate) fn session_count(&self) -> u64 {
        self.context
            .iter()
            .filter(|(id, _)| id.is_session())
            .count() as u64
    }

    /// Makes a member wait for the state of a later epoch, because it lacks events that it had acknowledged.
    pub(crate) fn fall_behind(&mut self) {
        self.retired = Some(self.epoch());
    }
}
