//! Registers: the last writer wins.
//!
//! A write removes every value that its replica has seen, so only concurrent writes are ever compared, by the time
//! of their events. No clock is carried from one write to another: one wrong clock affects only its own writes.
//!
//! A payload starts with an offset to that time and a counter. Version 0.1.0 kept a hybrid clock in them; they are
//! still compared, and written as zeros, except for a counter that is created at the time zero.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::{Reader, hash, put_varint};
use quorate_crdt::{ForeignEvent, Kind, Live, LiveEvent, Path, PathRef, ReplicaId, Stamp, Store};

use super::layout::Held;

/// How the path of a register ends.
pub(in crate::doc) const REGISTER: [u8; 3] = [Kind::Register as u8, 0, 1];

/// The same, followed by the start of a payload whose offset and counter are zero.
pub(in crate::doc) const UNSTAMPED: [u8; 5] = [REGISTER[0], REGISTER[1], REGISTER[2], 0, 0];

/// A write to a register. Of concurrent ones the greatest shows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::doc) struct Written<'a> {
    pub(in crate::doc) stamp: Stamp,
    replica: ReplicaId,
    pub(in crate::doc) value: &'a [u8],
}

impl<'a> Written<'a> {
    /// The write that a live event of a register is.
    pub(in crate::doc) fn of(live: Live<'a>) -> Option<Self> {
        let (later, logical, value) = split(live.payload)?;
        Some(Self {
            stamp: Stamp {
                time: Micros(live.at.0.saturating_add(later)),
                logical,
            },
            replica: live.dot.replica,
            value,
        })
    }
}

/// The value in the payload of an event.
pub(in crate::doc) fn value_of(payload: &[u8]) -> Option<&[u8]> {
    split(payload).map(|(_, _, value)| value)
}

/// The value of the register at a path.
pub(in crate::doc) fn value_at<'a>(store: &'a Store, path: &Path) -> Option<&'a [u8]> {
    value_of(winning(&mut store.live_in(path.as_ref()))?.payload)
}

/// The write that wins among the live events of a register.
pub(in crate::doc) fn winning<'a>(live: &mut dyn Iterator<Item = Live<'a>>) -> Option<Live<'a>> {
    let mut best = None;
    for write in live {
        compete(&mut best, write);
    }
    best
}

/// Replaces the best write so far if this one wins over it.
pub(in crate::doc) fn compete<'a>(best: &mut Option<Live<'a>>, write: Live<'a>) {
    if !is_stand_in(write) && best.is_none_or(|best| Written::of(write) > Written::of(best)) {
        *best = Some(write);
    }
}

/// Whether a valid path is that of a register.
pub(in crate::doc) fn is_register(path: PathRef<'_>) -> bool {
    match path.as_bytes() {
        // A key or an element may have the same name as the kind.
        [.., 0, 1, b'M' | b'S', 0, 1, b'R', 0, 1] => Kind::of_path(path) == Some(Kind::Register),
        [.., 0, 1, b'R', 0, 1] => true,
        _ => false,
    }
}

/// The year 4253. Every replica refuses a write with a later time.
pub(in crate::doc) const LATEST: Micros = Micros(1 << 56);

/// Whether an event is a write that claims to be from the far future.
pub(in crate::doc) fn is_late(event: Live<'_>) -> bool {
    (event.at > LATEST || event.payload.first() != Some(&0))
        && Written::of(event).is_some_and(|written| written.stamp.time > LATEST)
        && is_register(event.path)
}

/// Refuses writes that claim to be from the far future.
pub(in crate::doc) fn check_times(live: &[LiveEvent]) -> Result<(), ForeignEvent> {
    match live.iter().find(|&event| is_late(event.into())) {
        None => Ok(()),
        Some(event) => Err(ForeignEvent {
            dot: event.dot,
            path: event.path.clone(),
            expected: "a value with a plausible timestamp",
        }),
    }
}

/// The payload of a write.
pub(in crate::doc) fn payload(later: Micros, value: &[u8]) -> Vec<u8> {
    let mut payload = Vec::with_capacity(2 + value.len());
    put_varint(&mut payload, later.0);
    payload.push(0);
    payload.extend_from_slice(value);
    payload
}

/// Whether an event is a [stand-in](crate::doc::migrations), which does not count as a write.
pub(in crate::doc) fn is_stand_in(live: Live<'_>) -> bool {
    live.at == Micros::ZERO
        && is_register(live.path)
        && matches!(split(live.payload), Some((0, logical, _)) if u64::from(logical) == signature(live.dot.replica))
}

/// The counter in the stamp of a stand-in. A release up to 0.2.0 that deleted the container and undid that has
/// restored the stand-in without the marker. That copy has another author, and so counts as a real write.
fn signature(author: ReplicaId) -> u64 {
    let id = [author.node.0, author.incarnation].map(u64::to_le_bytes);
    hash(id.as_flattened()) >> 37 | 1 << 27
}

/// The latest time of any write in a store. O(n).
pub(in crate::doc) fn latest_time(store: &Store) -> Micros {
    let writes = store.iter().filter(|live| is_register(live.path));
    let latest = writes.filter_map(Written::of).max();
    latest.map_or(Micros::ZERO, |latest| latest.stamp.time)
}

/// How much later than its event a stamp is, its number, and the value.
fn split(payload: &[u8]) -> Option<(u64, u32, &[u8])> {
    if let [0, 0, value @ ..] = payload {
        return Some((0, 0, value));
    }
    let mut reader = Reader::new(payload);
    let later = reader.varint().ok()?;
    let logical = u32::try_from(reader.varint().ok()?).ok()?;
    Some((later, logical, reader.ahead()))
}

/// A live event, read as a write to a register.
pub(crate) trait RegisterWrite<'a> {
    /// The value that a write to a map key or a list item stores.
    fn held(&self) -> Option<Held<'a>>;

    /// Whether two writes to a register store the same value.
    fn has_value_of(&self, other: Live<'_>) -> bool;

    /// Whether two writes to a register have the same time.
    fn ties_with(&self, other: Live<'_>) -> bool;
}

impl<'a> RegisterWrite<'a> for Live<'a> {
    fn held(&self) -> Option<Held<'a>> {
        Held::trusted(value_of(self.payload)?)
    }

    fn has_value_of(&self, other: Live<'_>) -> bool {
        value_of(self.payload) == value_of(other.payload)
    }

    fn ties_with(&self, other: Live<'_>) -> bool {
        Written::of(*self).map(|own| own.stamp) == Written::of(other).map(|other| other.stamp)
    }
}
