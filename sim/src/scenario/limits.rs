//! Between which ends a setting may lie: the check refuses what is outside, and the schema says so.

use std::ops::RangeInclusive;

use quorate_base::Micros;

/// How many nodes may vote.
pub(crate) const VOTERS: RangeInclusive<u32> = 3..=9;
/// How many nodes there may be: the largest fleet that is simulated.
pub(crate) const NODES: RangeInclusive<u32> = 1..=100;
/// The ids of clients; nodes have the ids below.
pub(crate) const CLIENT_IDS: RangeInclusive<u64> = 1_001..=2_000;

/// A share, in thousandths.
pub(crate) const SHARE: RangeInclusive<u32> = 0..=1_000;
/// A latency, a sync or a fault: with longer ones a run never ends.
pub(crate) const SPAN: RangeInclusive<Micros> = Micros::ZERO..=Micros::from_secs(3_600);
/// A drift either way, in millionths: a clock that stands still or runs backwards is none.
pub(crate) const DRIFT: RangeInclusive<u32> = 0..=499_999;
/// A jump of a clock either way, in microseconds: up to a year.
pub(crate) const JUMP: RangeInclusive<u64> = 0..=366 * 86_400 * 1_000_000;
/// The shortest time after which something may come again: more often, and a run never ends.
pub(crate) const OFTEN: Micros = Micros(1_000);

/// Entries in one append.
pub(crate) const ENTRIES: RangeInclusive<u32> = 1..=1 << 20;
/// Nodes that may vote once the fleet has grown.
pub(crate) const MAX_VOTERS: RangeInclusive<u32> = 1..=9;
/// Clients of the key-value store.
pub(crate) const CLIENTS: RangeInclusive<u32> = 1..=100;
/// Keys that they use.
pub(crate) const KEYS: RangeInclusive<u32> = 1..=10_000;
/// Different elements of the sets.
pub(crate) const ELEMENTS: RangeInclusive<u32> = 1..=1_000;
/// The time after which a client asks another node.
pub(crate) const PATIENCE: RangeInclusive<Micros> = OFTEN..=Micros::from_secs(3_600);
/// The length of an element, in bytes.
pub(crate) const ELEMENT_BYTES: RangeInclusive<usize> = 1..=64;
