//! Times, durations and lists of nodes as text.

use std::collections::BTreeSet;

use jiff::Timestamp;
use jiff::civil::{Date, DateTime};
use jiff::tz::Offset;

use super::event::{SECOND, Time};

/// Returns `n1`, `n1 and n2`, or `n1, n2 and n3`.
pub(super) fn nodes(ids: impl IntoIterator<Item = u64>) -> String {
    let ids = BTreeSet::from_iter(ids);
    let names: Vec<_> = ids.iter().map(|id| format!("n{id}")).collect();
    match names.split_last() {
        Some((last, others @ [_, ..])) => format!("{} and {last}", others.join(", ")),
        _ => names.concat(),
    }
}

/// Returns `74 ms`, `2.5 s`, `4 min 10 s` or `3 h 5 min`, rounded down.
pub(super) fn duration(length: Time) -> String {
    let two = |large: Time, large_unit: &str, small: Time, small_unit: &str| match small {
        0 => format!("{large} {large_unit}"),
        _ => format!("{large} {large_unit} {small} {small_unit}"),
    };
    let tenths = length % SECOND / 100_000;
    match length / SECOND {
        ..=0 if length < 1_000 => "less than 1 ms".into(),
        ..=0 => format!("{} ms", length / 1_000),
        seconds @ 1..60 if tenths > 0 => format!("{seconds}.{tenths} s"),
        seconds @ 1..60 => format!("{seconds} s"),
        seconds @ 60..3_600 => two(seconds / 60, "min", seconds % 60, "s"),
        seconds => two(seconds / 3_600, "h", seconds / 60 % 60, "min"),
    }
}

pub(super) fn date(at: Time) -> Date {
    in_utc(at).date()
}

/// Returns `12:04:31.2`.
pub(super) fn time_of_day(at: Time) -> String {
    let time = in_utc(at);
    let (hour, minute, second) = (time.hour(), time.minute(), time.second());
    let tenths = time.millisecond() / 100;
    format!("{hour:02}:{minute:02}:{second:02}.{tenths}")
}

pub(super) fn date_and_time(at: Time) -> String {
    format!("{} {}", date(at), time_of_day(at))
}

fn in_utc(at: Time) -> DateTime {
    let nearest = if at < 0 {
        Timestamp::MIN
    } else {
        Timestamp::MAX
    };
    Offset::UTC.to_datetime(Timestamp::from_microsecond(at).unwrap_or(nearest))
}
