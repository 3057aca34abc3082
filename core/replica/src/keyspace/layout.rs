//! Where everything of a keyspace lies in its one store.
//!
//! ```text
//! key, kind, value                    as in a map: a keyspace is a map with two kinds more
//! key, 'P', row                       a counter's row, of each replica that counted
//! key, 'T', name                      a tag, beside whatever the key holds
//! schema, 'M', name, 'R'              how the tags of this name are merged; no name: all others
//! ```
//!
//! A store per object, or a context per object, costs tens of times what is in it. Here an object
//! costs what its paths and dots take.

use alloc::vec::Vec;

use quorate_crdt::internal::types::lww_register;
use quorate_crdt::{
    HybridClock, Kind, Layout, LiveEvent, OrMap, PathRef, PnCounter, ReplicaId, Stamp, Store,
};

use super::kind::KeyKind;
use super::paths::{DEPTH_MAX, is_reserved};
use super::place::tag_at;
use super::{Keyspace, tags};

impl Layout for Keyspace<'_> {
    const EVENT: &'static str = "part of a keyspace value or tag";

    fn fits(path: PathRef<'_>, payload: &[u8]) -> bool {
        let mut segments = path.segments();
        let (Some(key), Some(kind)) = (segments.next(), segments.next()) else {
            return false;
        };
        if is_reserved(&key) {
            return tags::is_mode(path, payload);
        }
        match KeyKind::of_segment(&kind) {
            None => false,
            Some(KeyKind::Counter) => {
                let row = path.below(2);
                row.is_some_and(|row| PnCounter::fits(row, payload))
            }
            Some(KeyKind::Tags) => tag_at(path).is_some() && tags::is_fact(payload),
            Some(_) => depth(path) <= DEPTH_MAX && OrMap::<Vec<u8>>::fits(path, payload),
        }
    }

    /// A row takes the place of the one before. The counter around it does not go.
    fn may_remove(path: PathRef<'_>) -> bool {
        let mut segments = path.segments();
        let Some(key) = segments.next() else {
            return false;
        };
        let kind = segments.next().map(|kind| KeyKind::of_segment(&kind));
        if is_reserved(&key) {
            return tags::is_mode_path(path);
        }
        match kind {
            None => true,
            Some(Some(KeyKind::Counter)) => segments.next().is_some() && segments.next().is_none(),
            Some(Some(KeyKind::Tags)) => segments.next().is_none() || tag_at(path).is_some(),
            Some(_) => depth(path) <= DEPTH_MAX && OrMap::<Vec<u8>>::may_remove(path),
        }
    }

    fn owner(path: PathRef<'_>) -> Option<ReplicaId> {
        let kind = KeyKind::of_segment(&path.segments().nth(1)?)?;
        let row = path.below(2).filter(|_| kind == KeyKind::Counter)?;
        PnCounter::owner(row)
    }
}

/// Returns whether CRDT events at this store path carry a [`HybridClock`] timestamp, as writes to registers and
/// metadata tags do.
pub fn is_stamped(path: PathRef<'_>) -> bool {
    let mut segments = path.segments();
    segments.next();
    match segments.next().and_then(|kind| KeyKind::of_segment(&kind)) {
        Some(KeyKind::Tags) => tag_at(path).is_some(),
        Some(_) => Kind::of_path(path) == Some(Kind::Register),
        None => false,
    }
}

/// Creates a hybrid clock that is ahead of every timestamp in `store`, for use after loading it. O(n).
pub fn clock_of(store: &Store) -> HybridClock {
    let mut clock = HybridClock::new();
    for live in store.iter_by_dot() {
        if let Some((stamp, _)) = Stamp::split(live.payload)
            && stamp > clock.last()
            && is_stamped(live.path)
        {
            clock.observe(stamp);
        }
    }
    clock
}

/// Advances a hybrid logical clock past the timestamps in events merged from another replica, so that later local
/// writes win over them. O(events).
pub fn observe(clock: &mut HybridClock, live: &[LiveEvent]) {
    lww_register::observe_events(clock, live, is_stamped);
}

/// How many maps a path goes through: a key and a kind for each, and one for the value within.
fn depth(path: PathRef<'_>) -> usize {
    path.segments().count() / 2
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use quorate_base::Micros;

    use super::*;
    use crate::keyspace::{Operation, Registry, apply};

    #[test]
    fn only_registers_and_tags_have_timestamps() {
        let write = || Operation::Write { value: Vec::new() };
        let count = || Operation::Increment { by: 1 };
        let field = |kind, operation: Operation| Operation::Field {
            key: "f".into(),
            kind,
            operation: operation.into(),
        };
        let tag = Operation::Tag {
            name: "a:b".parse().unwrap(),
            value: "c".into(),
            source: "test".into(),
        };
        for (kind, operation, expected) in [
            (KeyKind::Register, write(), true),
            (KeyKind::Set, tag, true),
            (KeyKind::Map, field(Kind::Register, write()), true),
            (KeyKind::Map, field(Kind::Counter, count()), false),
            (KeyKind::MultiRegister, write(), false),
            (KeyKind::Counter, count(), false),
            (KeyKind::ResettableCounter, count(), false),
            (KeyKind::Flag, Operation::Enable, false),
            (
                KeyKind::Set,
                Operation::Add {
                    element: "e".into(),
                },
                false,
            ),
        ] {
            let registry = Registry::new().key("k", kind).unwrap();
            let (mut store, mut clock) = (Store::new(ReplicaId::default()), HybridClock::new());
            let event = apply(
                &registry,
                &mut store,
                &mut clock,
                Micros(1),
                b"k",
                &operation,
            );
            let path = event.unwrap().unwrap().path;
            assert_eq!(is_stamped(path.as_ref()), expected, "{path}");
        }
    }
}
