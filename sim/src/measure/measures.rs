//! The names and units of the measures. `docs/reference/measures.md` defines them.

use quorate_base::Micros;

use super::{Interval, units};

/// A quantity that is measured once in each simulated run. Lower is better.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measure {
    /// The longest time from an edit until every connected replica has it.
    Agreement,
    /// The bytes that all replicas send in a second.
    SyncTraffic,
    /// The most tombstones that one replica holds.
    Tombstones,
    /// The largest size of one replica's store.
    Memory,
    /// The bytes that an absent node receives from its return until it has caught up.
    ReturnBytes,
    /// The longest time from a fault that takes the leader from its majority until the next commit.
    Failover,
    /// How often a leader is replaced that has neither crashed nor been cut off.
    NeedlessElections,
    /// The median time from when the leader appends an entry until it commits it, before the fault.
    CommitLatency,
    /// The total time in which more requests arrive than the ready nodes can serve.
    Overload,
    /// The time for which nodes boot, serve or drain, summed over the nodes.
    NodeMinutes,
}

/// The unit of a [`Measure`]'s values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// Seconds of simulated time.
    Seconds,
    /// A number of things.
    Count,
    /// Bytes.
    Bytes,
    /// Bytes in a second.
    BytesPerSecond,
    /// Events in an hour.
    PerHour,
    /// Minutes of one node.
    NodeMinutes,
}

impl Measure {
    /// Returns the measure's name in files and on the command line. It ends with the unit, unless that is obvious.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Agreement => "agreement_s",
            Self::SyncTraffic => "sync_bytes_per_s",
            Self::Tombstones => "tombstones",
            Self::Memory => "memory_bytes",
            Self::ReturnBytes => "return_bytes",
            Self::Failover => "failover_s",
            Self::NeedlessElections => "needless_elections_per_h",
            Self::CommitLatency => "commit_latency_s",
            Self::Overload => "overload_s",
            Self::NodeMinutes => "node_minutes",
        }
    }

    /// Returns the measure's title for a column or an axis.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Agreement => "Time to agree",
            Self::SyncTraffic => "Bytes sent",
            Self::Tombstones => "Most tombstones",
            Self::Memory => "Most memory",
            Self::ReturnBytes => "Bytes on return",
            Self::Failover => "Failover time",
            Self::NeedlessElections => "Needless elections",
            Self::CommitLatency => "Commit latency",
            Self::Overload => "Time overloaded",
            Self::NodeMinutes => "Node-minutes",
        }
    }

    /// Returns the measure's name within a sentence, after "the".
    pub(crate) const fn noun(self) -> &'static str {
        match self {
            Self::Agreement => "time to agree",
            Self::SyncTraffic => "sync traffic",
            Self::Tombstones => "peak of tombstones",
            Self::Memory => "peak of memory",
            Self::ReturnBytes => "traffic on return",
            Self::Failover => "failover time",
            Self::NeedlessElections => "rate of needless elections",
            Self::CommitLatency => "commit latency",
            Self::Overload => "time overloaded",
            Self::NodeMinutes => "number of node-minutes",
        }
    }

    /// Returns the unit of the measure's values.
    pub const fn unit(self) -> Unit {
        match self {
            Self::Agreement | Self::Failover | Self::CommitLatency | Self::Overload => {
                Unit::Seconds
            }
            Self::SyncTraffic => Unit::BytesPerSecond,
            Self::Tombstones => Unit::Count,
            Self::Memory | Self::ReturnBytes => Unit::Bytes,
            Self::NeedlessElections => Unit::PerHour,
            Self::NodeMinutes => Unit::NodeMinutes,
        }
    }

    /// Formats a value with its unit: `1.25 s`, `140 ms`, `12.3 kB`, `45 an hour`, or `never` if it is infinite.
    pub fn format(self, value: f64) -> String {
        if value.is_infinite() {
            return "never".into();
        }
        match self.unit() {
            Unit::Seconds if value > 0.0 && value < 0.009_95 => format!("{:.1} ms", value * 1e3),
            Unit::Seconds if value > 0.0 && value < 0.9995 => format!("{:.0} ms", value * 1e3),
            Unit::Seconds if value > 0.0 && value < 9.995 => format!("{value:.2} s"),
            Unit::Seconds => format!("{} s", tenths(value)),
            Unit::Count => grouped(value),
            Unit::Bytes => bytes(value),
            Unit::BytesPerSecond => format!("{}/s", bytes(value)),
            Unit::PerHour if value < 10.0 => format!("{} an hour", tenths(value)),
            Unit::PerHour => format!("{} an hour", grouped(value)),
            Unit::NodeMinutes => format!("{value:.1}"),
        }
    }

    /// Formats both ends of an interval: `540 ms to 600 ms`.
    pub fn format_interval(self, interval: Interval) -> String {
        let [low, high] = [interval.low, interval.high].map(|end| self.format(end));
        if low == high {
            return low;
        }
        format!("{low} to {high}")
    }

    /// Reads a value such as `2s`, `400ms` or `10MB`. A plain number is in the measure's unit.
    pub fn parse(self, text: &str) -> Option<f64> {
        let scaled = |suffix: &str, factor: f64| {
            let number: f64 = text.strip_suffix(suffix)?.trim().parse().ok()?;
            (number.is_finite() && number >= 0.0).then_some(number * factor)
        };
        scaled("", 1.0).or_else(|| match self.unit() {
            Unit::Seconds => units::duration(text).map(seconds),
            Unit::Bytes | Unit::BytesPerSecond => {
                (BYTES.iter()).find_map(|(suffix, factor)| scaled(suffix, *factor))
            }
            _ => None,
        })
    }
}

const BYTES: [(&str, f64); 4] = [("GB", 1e9), ("MB", 1e6), ("kB", 1e3), ("B", 1.0)];

fn bytes(value: f64) -> String {
    let fitting = BYTES.into_iter().find(|(_, factor)| value >= *factor);
    match fitting {
        None | Some(("B", _)) => format!("{value:.0} B"),
        Some((suffix, factor)) => format!("{:.1} {suffix}", value / factor),
    }
}

/// Rounds to a tenth, and omits a tenth of zero.
fn tenths(value: f64) -> String {
    format!("{value:.1}").trim_end_matches(".0").into()
}

/// Rounds to a whole number, with commas between the thousands.
pub(super) fn grouped(value: f64) -> String {
    let mut digits = format!("{value:.0}");
    for place in (1..digits.len()).rev().skip(2).step_by(3) {
        digits.insert(place, ',');
    }
    digits
}

#[expect(
    clippy::cast_precision_loss,
    reason = "measurements are far below 2^53"
)]
pub(super) fn real(number: u64) -> f64 {
    number as f64
}

pub(super) fn seconds(time: Micros) -> f64 {
    real(time.0) / 1e6
}
