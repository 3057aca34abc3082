//! Checking several operations before the first is applied, so that all of them succeed or none.
//!
//! An event cannot be taken back. So an operation is first applied to a scratch store, which has nothing of the real
//! one but its counters. That finds every error except for exhausted timestamps and versions, which are looked up.

use alloc::boxed::Box;

use quorate_base::Micros;
use quorate_crdt::internal::types::row_path;
use quorate_crdt::{ClockExhausted, Event, HybridClock, Path, PathRef, Stamp, Store, Write};
use quorate_replica::internal::keyspace::{
    is_reserved, is_stamped, mode_path, tag_at, tag_path, version_and_value,
};
use quorate_replica::keyspace::{
    KeyKind, KeyspaceError, MergeMode, Operation, Registry, TagScope, apply, value_path,
};

/// No write has this many operations, so a timestamp or a version with this much room cannot run out in one.
const HEADROOM: u64 = 1 << 32;

pub(super) struct Rehearsal<'a> {
    registry: &'a Registry,
    store: &'a Store,
    scratch: Option<Store>,
}

/// The value that an operation will write, without its timestamp, version and source.
pub(super) struct Written {
    path: Path,
    value: Box<[u8]>,
}

impl<'a> Rehearsal<'a> {
    pub(super) fn new(registry: &'a Registry, store: &'a Store) -> Self {
        Self {
            registry,
            store,
            scratch: None,
        }
    }

    /// Fails if the operation would, after the earlier ones. Returns `None` for a removal or an increment.
    pub(super) fn check(
        &mut self,
        key: &[u8],
        operation: &Operation,
    ) -> Result<Option<Written>, KeyspaceError> {
        if let Operation::Tag { name, value, .. } = operation
            && !is_reserved(key)
        {
            let path = tag_path(key, name);
            for live in self.store.live_at(&path) {
                check_stamp(live.payload)?;
                if version_and_value(live.payload)
                    .is_some_and(|(version, _)| version > u64::MAX - HEADROOM)
                {
                    return Err(KeyspaceError::VersionExhausted {
                        key: key.to_vec(),
                        name: name.clone(),
                    });
                }
            }
            return Ok(Some(Written {
                path,
                value: value.to_bytes().into(),
            }));
        }
        let scratch = self
            .scratch
            .get_or_insert_with(|| Store::new(self.store.author()));
        let counter = value_path(key, KeyKind::Counter);
        if !scratch.is_live_under(&counter) {
            // This replica's own row can overflow, and any row prevents a deletion.
            let own = row_path(&counter, self.store.author());
            if let Some(row) = self
                .store
                .live_at(&own)
                .chain(self.store.live_under(&counter))
                .next()
            {
                scratch.record(row.at, &row.path.to_path(), Write::Put(row.payload.into()))?;
            }
        }
        let event = apply(
            self.registry,
            scratch,
            &mut HybridClock::new(),
            Micros::ZERO,
            key,
            operation,
        )?;
        let Some(Event {
            path,
            payload: Some(payload),
            ..
        }) = event.filter(|_| !is_increment(operation))
        else {
            return Ok(None);
        };
        let value = value_in(path.as_ref(), &payload).unwrap_or_default().into();
        self.check_write(Written { path, value })
    }

    /// The same for setting a merge mode.
    pub(super) fn check_mode(
        &self,
        scope: &TagScope,
        mode: MergeMode,
    ) -> Result<Option<Written>, KeyspaceError> {
        self.check_write(Written {
            path: mode_path(scope.name()),
            value: [mode as u8].into(),
        })
    }

    fn check_write(&self, written: Written) -> Result<Option<Written>, KeyspaceError> {
        if is_stamped(written.path.as_ref()) {
            self.store
                .live_at(&written.path)
                .try_for_each(|live| check_stamp(live.payload))?;
        }
        Ok(Some(written))
    }
}

impl Written {
    /// Returns whether the store has this value already, and no other beside it.
    pub(super) fn is_in(&self, store: &Store) -> bool {
        let mut current = store.live_at(&self.path).peekable();
        current.peek().is_some()
            && current.all(|live| value_in(live.path, live.payload) == Some(&self.value))
    }
}

fn is_increment(operation: &Operation) -> bool {
    match operation {
        Operation::Field { operation, .. } => is_increment(operation),
        _ => matches!(operation, Operation::Increment { .. }),
    }
}

fn check_stamp(payload: &[u8]) -> Result<(), KeyspaceError> {
    match Stamp::split(payload) {
        Some((stamp, _)) if stamp.time.0 > u64::MAX - HEADROOM => {
            Err(KeyspaceError::Clock(ClockExhausted))
        }
        _ => Ok(()),
    }
}

fn value_in<'a>(path: PathRef<'_>, payload: &'a [u8]) -> Option<&'a [u8]> {
    if tag_at(path).is_some() {
        Some(version_and_value(payload)?.1)
    } else if is_stamped(path) {
        Some(Stamp::split(payload)?.1)
    } else {
        Some(payload)
    }
}
