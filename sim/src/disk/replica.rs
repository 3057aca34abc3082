//! The disk of a CRDT replica, which holds a [`Store`] and changes it by atomic writes.

use quorate_base::Random;
use quorate_crdt::Store;
use quorate_replica::Replica;

use super::{Disk, Image};

/// A replica's disk.
pub(crate) type ReplicaDisk = Disk<Store>;

impl Image for Store {
    type Write = quorate_replica::Persist;
    /// The number of the request.
    type Synced = u64;
    type Torn = ();

    fn report(write: &quorate_replica::Persist) -> u64 {
        write.io
    }

    fn write(&mut self, write: quorate_replica::Persist) {
        for change in &write.changes {
            Replica::redo(self, change)
                .expect("what the replica did to its state can be done to the image of it");
        }
    }

    /// A replica requires atomic writes, such as records with a checksum, so a torn write has no effect.
    fn tear(&mut self, _: quorate_replica::Persist, _: &mut Random) {}
}
