//! A fast path for writes to a subtree that has no other live events. It needs only one search.

use super::{Store, StoreError};
use crate::{Dot, Live, Micros, PathRef, Record};

impl Store {
    /// Writes to `path` if its ancestor `scope` has no live events under it, or only one, at `path` itself. That event
    /// is superseded and passed to `on_superseded`. In all other cases, changes nothing and returns `None`.
    pub(crate) fn record_if_alone(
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
            self.journal.push(Record {
                dot,
                path: path.to_path(),
                kills: subtree.dots.clone(),
                at,
            });
        }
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
        self.context.raise(dot.replica, dot.counter);
        Ok(Some(dot))
    }
}
