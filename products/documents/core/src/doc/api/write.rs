//! Changing a document.
//!
//! Whatever can be wrong with a call is found before its first event. Some calls make several events; they are
//! sent together, as everything made since the last exchange is.

use quorate_base::Micros;
use quorate_base::codec::hash;
use quorate_crdt::ReplicaId;

use crate::doc::paths::layout::item_of;
use crate::doc::{Doc, DocError, Held, Place};

impl Doc {
    /// Makes the containers that a place lies in, as far as they are not there.
    pub(in crate::doc) fn ensure(&mut self, now: Micros, place: &Place) -> Result<(), DocError> {
        if self.confirm(place) {
            return Ok(());
        }
        for (entry, shape) in place.enclosing() {
            match self.held(&entry) {
                Some(Held::Container(found)) if found == shape => {}
                Some(Held::Container(found)) => return Err(DocError::Occupied { by: Some(found) }),
                Some(_) => return Err(DocError::Occupied { by: None }),
                None if entry.last().is_some_and(|key| item_of(&key).is_some()) => {
                    return Err(DocError::Deleted);
                }
                None => self.hold(now, &entry, Held::Container(shape))?,
            }
        }
        Ok(())
    }

    /// Returns `true` only if a container exists, and makes the next checks of that cheap.
    pub(in crate::doc) fn confirm(&mut self, place: &Place) -> bool {
        self.cache
            .existing
            .confirm(&self.store, place.path.as_ref(), place.shape)
    }

    /// A number that neither another program with this replica ID nor a later session under it draws.
    pub(in crate::doc) fn session_number(&self, now: Micros) -> u64 {
        let ReplicaId { node, incarnation } = self.store.replica();
        let made = self.store.context().get(self.store.replica());
        let numbers = [node.0, incarnation, made, now.0 ^ self.salt].map(u64::to_le_bytes);
        hash(numbers.as_flattened())
    }
}
