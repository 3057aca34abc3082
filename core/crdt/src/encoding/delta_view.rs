//! A borrowed view of a delta, taken from a [`Delta`] or directly from a store.

use alloc::borrow::Cow;
use alloc::vec::Vec;

use super::live::LiveEvents;
use crate::{Delta, Epoch, Live, ReplicaId, Store, Tombstone, VersionVector};

/// The fields of a [`Delta`], with borrowed events and tombstones.
#[derive(Debug)]
pub(super) struct DeltaView<'a> {
    pub(super) sender: ReplicaId,
    pub(super) epoch: Epoch,
    /// The version that the receiver must already have.
    pub(super) since: Cow<'a, VersionVector>,
    /// The version that the delta brings the receiver to.
    pub(super) upto: &'a VersionVector,
    pub(super) live: LiveEvents<'a>,
    /// The tombstones.
    pub(super) tombstones: Vec<&'a Tombstone>,
    /// The store that the tombstones are borrowed from, unless they are those of a delta.
    pub(super) store: Option<&'a Store>,
}

impl<'a> DeltaView<'a> {
    /// Borrows the contents of a delta.
    pub(super) fn of(delta: &'a Delta) -> Self {
        Self {
            sender: delta.sender,
            epoch: delta.epoch,
            since: Cow::Borrowed(&delta.since),
            upto: &delta.upto,
            live: LiveEvents::of(delta.live.iter().map(Live::from)),
            tombstones: delta.tombstones.iter().collect(),
            store: None,
        }
    }

    /// Borrows the changes that `store` has beyond the version `since`. Returns `None` if the delta would need
    /// tombstones that were pruned.
    ///
    /// The store must not contain a document's collaborative text, because text events cannot be borrowed.
    pub(super) fn since(store: &'a Store, since: &'a VersionVector) -> Option<Self> {
        let context = store.context();
        store.can_send_delta_since(since).then(|| Self {
            sender: store.replica(),
            epoch: store.epoch(),
            since: if context.covers(since) {
                Cow::Borrowed(since)
            } else {
                Cow::Owned(since.meet(context))
            },
            upto: context,
            live: LiveEvents::of(store.live_beyond(since)),
            tombstones: store.tombstones_beyond(since).collect(),
            store: Some(store),
        })
    }
}
