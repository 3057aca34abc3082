//! A fast path for a write to a subtree that is empty, or holds only the value being overwritten. It searches the path
//! index only once.

use super::{Store, StoreError};
use crate::{Dot, Live, Micros, PathRef, Tombstone};

impl Store {
    /// Writes `payload` to `path` if no other path in the subtree `scope` has a live event. `scope` must be an ancestor
    /// of `path`.
    ///
    /// - If the subtree is empty, creates an event and returns its dot.
    /// - If the subtree's only live event is at `path`, also supersedes that event and passes it to `on_superseded`.
    /// - Otherwise, changes nothing and returns `None`.
    #[doc(hidden)]
    pub fn record_if_alone(
        &mut self,
        at: Micros,
        scope: PathRef<'_>,
        path: PathRef<'_>,
        payload: &[u8],
        on_superseded: &mut dyn FnMut(Live<'_>),
    ) -> Result<Option<Dot>, StoreError> {
        let mut subtree = self.live.find_subtree(scope);
        let old_slot = subtree.only.filter(|&slot| self.live.path_of(slot) == path);
        if old_slot.is_none() && !subtree.dots.is_empty() {
            return Ok(None);
        }
        self.check_id_usable()?;
        let dot = self.next_dot()?;
        if let Some(slot) = old_slot {
            on_superseded(self.live.at(slot));
            // Add a tombstone for the superseded event. `removes` lists the dots that the tombstone removes.
            self.tombstones.push(Tombstone {
                dot,
                path: path.to_path(),
                removes: subtree.dots.clone(),
                at,
            });
        }
        // The search cached a few bytes of `scope` as the sort key for this position. Clear them, because the new event
        // is at `path` and needs its own sort key.
        subtree.start.clear_cached_head();
        self.live.replace_subtree(
            &subtree,
            Live {
                dot,
                at,
                path,
                payload,
            },
        );
        // Add the new dot to the version vector.
        self.context.raise(dot.replica, dot.counter);
        Ok(Some(dot))
    }
}
