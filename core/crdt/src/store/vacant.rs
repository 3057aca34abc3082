//! Writing where nothing else is live, which needs a single search.

use super::{Store, StoreError};
use crate::{Dot, Live, Micros, PathRef, Record};

impl Store {
    /// Writes to `path` if nothing is live under its ancestor `scope`, or only one event at `path` itself, which is
    /// passed to `replaced`. Otherwise it changes nothing, and returns `None`.
    pub(crate) fn record_if_alone(
        &mut self,
        at: Micros,
        scope: PathRef<'_>,
        path: PathRef<'_>,
        payload: &[u8],
        replaced: &mut dyn FnMut(Live<'_>),
    ) -> Result<Option<Dot>, StoreError> {
        let mut under = self.live.find_under(scope);
        let only = under.only.filter(|&only| self.live.path_of(only) == path);
        if only.is_none() && !under.kills.is_empty() {
            return Ok(None);
        }
        self.check_sound()?;
        let dot = self.next_dot()?;
        if let Some(only) = only {
            replaced(self.live.at(only));
            self.journal.push(Record {
                dot,
                path: path.to_path(),
                kills: under.kills.clone(),
                at,
            });
        }
        under.start.forget_head();
        self.live.put_over(
            &under,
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
