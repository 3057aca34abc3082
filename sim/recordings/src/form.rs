//! How a file was read, in one line.

use std::fmt;

use jiff::civil::DateTime;
use quorate_base::Micros;
use quorate_traces::time::Clock;

use super::choices::Meaning;

/// The detected layout of a load file: where its times and values are, and what the values mean.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Form {
    /// A description of where the times are, such as ``column `time` ``.
    pub times: String,
    /// A description of where the load is, such as ``column `requests` ``.
    pub load: String,
    /// The meaning of the file's values.
    pub numbers: Meaning,
    /// For rates, the number of seconds that each value refers to.
    pub seconds: u64,
    /// The most common time between two rows.
    pub step: Micros,
    /// How many rows there are.
    pub rows: usize,
    /// The time of the first row.
    pub start: DateTime,
    /// The time zone of the times: `UTC`, or `none` if the file does not say it.
    pub zone: &'static str,
}

impl fmt::Display for Form {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            times,
            load,
            step,
            rows,
            start,
            zone,
            ..
        } = self;
        let numbers = match (self.numbers, self.seconds) {
            (Meaning::Rates, 1) => "per second".to_owned(),
            (Meaning::Rates, seconds) => format!("per {}", span(Micros::from_secs(seconds))),
            (Meaning::Increases, _) => "counter increases".to_owned(),
            (Meaning::Events, _) => "one request each".to_owned(),
            (Meaning::Counts, _) => format!("count per {}", span(*step)),
        };
        write!(
            f,
            "load from {load} ({numbers}), times from {times} (time zone: {zone}): {rows} rows, one every {}, from {start}",
            span(*step)
        )
    }
}

/// `5 min`
pub(crate) fn span(span: Micros) -> String {
    let seconds = span.0 / 1_000_000;
    match seconds {
        _ if !span.0.is_multiple_of(1_000_000) => format!("{} ms", span.0 / 1_000),
        0 => "0 s".into(),
        _ if seconds.is_multiple_of(86_400) => format!("{} d", seconds / 86_400),
        _ if seconds.is_multiple_of(3_600) => format!("{} h", seconds / 3_600),
        _ if seconds.is_multiple_of(60) => format!("{} min", seconds / 60),
        _ => format!("{seconds} s"),
    }
}

/// The name of the time zone.
pub(crate) fn zone(clock: Clock) -> &'static str {
    match clock {
        Clock::Civil => "none",
        Clock::Utc | Clock::Epoch => "UTC",
    }
}
