//! Writing where nothing is live, which needs a single search and leaves no tombstone.

use super::{Store, StoreError};
use crate::{Dot, Live, Micros, PathRef};

/// What [`Store::record_if_vacant`] found.
pub(crate) enum Vacancy {
    /// Nothing, so it made this event.
    Filled(Dot),
    /// One event at the path of the write, and nothing else.
    OnlyValue,
    Occupied,
}

impl Store {
    /// Writes to `path` if nothing is live under its ancestor `scope`. Otherwise it changes nothing.
    pub(crate) fn record_if_vacant(
        &mut self,
        at: Micros,
        scope: PathRef<'_>,
        path: PathRef<'_>,
        payload: &[u8],
    ) -> Result<Vacancy, StoreError> {
        let mut under = self.live.find_under(scope);
        if !under.kills.is_empty() {
            return Ok(match under.only {
                Some(only) if self.live.path_of(only) == path => Vacancy::OnlyValue,
                _ => Vacancy::Occupied,
            });
        }
        self.check_sound()?;
        let dot = self.next_dot()?;
        let live = Live {
            dot,
            at,
            path,
            payload,
        };
        under.start.forget_head();
        self.live.insert_at(under.start, live);
        self.context.raise(dot.replica, dot.counter);
        Ok(Vacancy::Filled(dot))
    }
}
