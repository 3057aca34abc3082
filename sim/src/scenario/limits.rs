//! The valid ranges of a scenario's settings, shared by validation and the JSON Schema.

use std::ops::RangeInclusive;

use quorate_base::Micros;

/// The number of initial voters.
pub(crate) const VOTERS: RangeInclusive<u32> = 3..=9;
/// The size of the simulated fleet.
pub(crate) const NODES: RangeInclusive<u32> = 1..=100;
/// The IDs of clients. All node IDs are lower.
pub(crate) const CLIENT_IDS: RangeInclusive<u64> = 1_001..=2_000;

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
/// The rate of replacements of set elements, in thousandths per second.
pub(crate) const REPLACEMENTS: RangeInclusive<u32> = 0..=10_000_000;
/// The number of regions.
pub(crate) const REGIONS: usize = 20;
/// The time after which a client asks another node.
pub(crate) const REQUEST_TIMEOUT: RangeInclusive<Micros> = MIN_INTERVAL..=Micros::from_secs(3_600);
/// The length of an element, in bytes.
pub(crate) const ELEMENT_BYTES: RangeInclusive<usize> = 1..=64;
