//! The valid ranges of a scenario's settings, shared by validation and the JSON Schema.
//!
//! An age, an interval or the time of an action has no upper limit: a longer one only means that less happens, and
//! stored scenarios use a huge value for "never".

use std::ops::RangeInclusive;

use quorate_base::Micros;

/// The number of initial voters.
pub(crate) const VOTERS: RangeInclusive<u32> = 3..=9;
/// The size of the simulated fleet.
pub(crate) const NODES: RangeInclusive<u32> = 1..=100;
/// The IDs of clients. All node IDs are lower.
pub(crate) const CLIENT_IDS: RangeInclusive<u64> = 1_001..=2_000;

/// The length of a run: up to five years, so that a long recording of load can play in real time.
pub(crate) const RUN: RangeInclusive<Micros> = Micros::ZERO..=Micros::from_secs(1_827 * 86_400);
/// The boot time of a node.
pub(crate) const STARTUP: RangeInclusive<Micros> = Micros::ZERO..=Micros::from_secs(86_400);
/// The election timeout, and the heartbeat interval, which must be the shorter of the two.
pub(crate) const RAFT_TIMER: RangeInclusive<Micros> = MIN_INTERVAL..=Micros::from_secs(3_600);
/// A share, in thousandths.
pub(crate) const SHARE: RangeInclusive<u32> = 0..=1_000;
/// The duration of a latency, a disk sync or a fault. With longer ones, a run would never end.
pub(crate) const SPAN: RangeInclusive<Micros> = Micros::ZERO..=Micros::from_secs(3_600);
/// The window and the delay of metrics. The autoscaler ignores a sample that is more than 15 minutes old.
pub(crate) const METRICS_LAG: RangeInclusive<Micros> = Micros::ZERO..=Micros::from_secs(600);
/// The magnitude of a clock's drift, in parts per million. The limit keeps every clock running forward.
pub(crate) const DRIFT: RangeInclusive<u32> = 0..=499_999;
/// The magnitude of a clock jump, in microseconds: up to a year.
pub(crate) const JUMP: RangeInclusive<u64> = 0..=366 * 86_400 * 1_000_000;
/// The shortest interval of a recurring event. With shorter ones, a run would never end.
pub(crate) const MIN_INTERVAL: Micros = Micros(1_000);

/// The number of entries in one append.
pub(crate) const ENTRIES: RangeInclusive<u32> = 1..=1 << 20;
/// The number of voters once the fleet has grown.
pub(crate) const MAX_VOTERS: RangeInclusive<u32> = 1..=9;
/// The number of clients of the key-value store.
pub(crate) const CLIENTS: RangeInclusive<u32> = 1..=100;
/// The number of distinct keys that the clients use.
pub(crate) const KEYS: RangeInclusive<u32> = 1..=10_000;
/// The number of distinct set elements.
pub(crate) const ELEMENTS: RangeInclusive<u32> = 1..=1_000_000;
/// The rate of set operations, or of replacements of set elements, in thousandths per second. The invariants keep
/// every edit in memory.
pub(crate) const EDIT_RATE: RangeInclusive<u32> = 0..=10_000_000;
/// The rate of key-value operations, in thousandths per second.
pub(crate) const CLIENT_RATE: RangeInclusive<u32> = 0..=100_000_000;
/// The length of the workload's elements, in bytes. Eight hexadecimal digits keep them distinct.
pub(crate) const GENERATED_BYTES: RangeInclusive<u32> = 8..=1_000;
/// The bytes of all elements that the set starts with. Every replica holds them, and so do the invariants.
pub(crate) const SET_BYTES: u64 = 100_000_000;
/// The number of regions.
pub(crate) const REGIONS: usize = 20;
/// The time after which a client asks another node.
pub(crate) const REQUEST_TIMEOUT: RangeInclusive<Micros> = MIN_INTERVAL..=Micros::from_secs(3_600);
/// The length of an element, in bytes.
pub(crate) const ELEMENT_BYTES: RangeInclusive<usize> = 1..=64;
