//! Queries for the paths that have changed since a version, and for each replica's oldest tombstone.

use super::Store;
use crate::{Dot, PathRef, Tombstone, VersionVector};

impl Store {
    /// Returns the dot and path of each live event and each tombstone after `since`, in one sorted list for each
    /// replica. Characters of collaborative texts are not included.
    ///
    /// Returns `None` if some of those tombstones were pruned. Each item takes constant time, after O(log n) for each
    /// replica.
    #[doc(hidden)]
    pub fn paths_since<'a>(
        &'a self,
        since: &'a VersionVector,
    ) -> Option<impl Iterator<Item = impl Iterator<Item = (Dot, PathRef<'a>)>>> {
        let of_replica = |(replica, counter)| {
            let live = self.live.above(replica, counter);
            let mut live = live.map(|event| (event.dot, event.path)).peekable();
            let tombstones = self.tombstones.above(replica, counter);
            let mut tombstones = tombstones.map(|it| (it.dot, it.path.as_ref())).peekable();
            core::iter::from_fn(move || {
                let next = tombstones.peek().map(|&(dot, _)| dot);
                // An overwrite leaves both a live event and a tombstone with the same dot. Skip the live event, so that
                // the dot appears only once.
                live.next_if(|&(dot, _)| Some(dot) == next);
                live.next_if(|&(dot, _)| next.is_none_or(|next| dot < next))
                    .or_else(|| tombstones.next())
            })
        };
        self.can_send_delta_since(since)
            .then(|| self.context.beyond(since).map(of_replica))
    }

    /// Returns the tombstones after `since`, sorted by dot.
    #[doc(hidden)]
    pub fn tombstones_since<'a>(
        &'a self,
        since: &'a VersionVector,
    ) -> impl Iterator<Item = &'a Tombstone> {
        self.context
            .beyond(since)
            .flat_map(|(replica, counter)| self.tombstones.above(replica, counter))
    }

    /// Returns the oldest unpruned tombstone of each replica that has one.
    #[doc(hidden)]
    pub fn first_tombstones(&self) -> impl Iterator<Item = &Tombstone> {
        self.context
            .iter()
            .filter_map(|(replica, _)| self.tombstones.above(replica, 0).next())
    }
}
