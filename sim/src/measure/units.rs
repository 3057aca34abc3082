//! Converts values with a unit, such as `400ms`, `15%` and `50/s`, to the whole numbers that a scenario stores, and
//! writes values for sentences.

use quorate_base::Micros;
pub(super) use quorate_json::scaled;

/// The duration that `never` stands for: 285 years, the largest that JavaScript represents exactly.
pub(super) const NEVER: Micros = Micros((1 << 53) - 1);

/// The endings of the paths of the settings that are durations in microseconds.
const DURATIONS: [&str; 18] = [
    "_micros",
    "timeout",
    "interval",
    "_time",
    "_min",
    "_max",
    "/until",
    "/at",
    "/by",
    "/fence_after",
    "/retention",
    "/stability_threshold",
    "/tail_mean",
    "/startup",
    "_window",
    "_delay",
    "/jitter",
    "/jitter_from",
];

/// The kind of unit that a setting accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Quantity {
    Micros,
    Seconds,
    Permille,
    MilliPerSecond,
    PerSecond,
}

impl Quantity {
    /// Returns the quantity of the setting at a path, or `None` if it has no unit.
    pub(super) fn of(path: &str) -> Option<Self> {
        let is_duration = DURATIONS.iter().any(|ending| path.ends_with(ending));
        if is_duration || path.ends_with("_jitter") || path.contains("/delay_to/") {
            return Some(Self::Micros);
        }
        let endings = [
            ("_s", Self::Seconds),
            ("permille", Self::Permille),
            ("_per_second_milli", Self::MilliPerSecond),
            ("_per_second", Self::PerSecond),
        ];
        let found = endings.iter().find(|(ending, _)| path.ends_with(ending));
        found.map(|(_, quantity)| *quantity)
    }

    /// Converts a value with its unit to the number that is stored.
    pub(super) fn read(self, text: &str) -> Option<u64> {
        match self {
            Self::Micros if text == "never" => Some(NEVER.0),
            Self::Micros => duration(text).map(|time| time.0),
            Self::Seconds => {
                let whole = duration(text).filter(|time| time.0.is_multiple_of(1_000_000));
                whole.map(Micros::as_secs)
            }
            Self::Permille => scaled(text.strip_suffix('%')?, 10),
            Self::MilliPerSecond => scaled(text.strip_suffix("/s")?, 1_000),
            Self::PerSecond => scaled(text.strip_suffix("/s")?, 1),
        }
    }

    /// Describes the values that [`read`](Self::read) accepts.
    pub(super) const fn expected(self) -> &'static str {
        match self {
            Self::Micros => "a duration such as 400ms, 1.5s, 5m or 6h",
            Self::Seconds => "a duration in whole seconds, such as 90s or 5m",
            Self::Permille => "a share such as 15% or 0.5%",
            Self::MilliPerSecond | Self::PerSecond => "a rate such as 50/s",
        }
    }
}

/// Reads a duration such as `400ms`, `1.5 s` or `6h5m`.
pub(super) fn duration(text: &str) -> Option<Micros> {
    quorate_json::duration(text).map(Micros)
}

/// Writes a duration exactly, in a unit that fits it: `0.5 ms`, `1.5 s`, `10 min` or `6 h`.
pub(super) fn time(time: Micros) -> String {
    const MINUTE: u64 = 60_000_000;
    let is_whole = |unit: u64| time.0.is_multiple_of(unit);
    let (unit, name) = match time.0 {
        0 => (1, "s"),
        1..1_000_000 => (1_000, "ms"),
        _ if is_whole(60 * MINUTE) => (60 * MINUTE, "h"),
        micros if is_whole(MINUTE) && micros > 2 * MINUTE => (MINUTE, "min"),
        _ => (1_000_000, "s"),
    };
    format!("{} {name}", decimal(time.0, unit))
}

/// Writes `number / divisor` exactly. The divisor is a power of ten, or a factor of the number.
pub(super) fn decimal(number: u64, divisor: u64) -> String {
    let (whole, rest) = (number / divisor, number % divisor);
    if rest == 0 {
        return whole.to_string();
    }
    let places = divisor.ilog10() as usize;
    let text = format!("{whole}.{rest:0places$}");
    text.trim_end_matches('0').into()
}

/// Joins items as in `a, b and c`.
pub(super) fn listed(items: &[String]) -> String {
    match items {
        [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => items.concat(),
    }
}
