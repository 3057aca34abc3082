//! Formats numbers, times and sizes consistently across the page.

use quorate_base::number::Grouped;
use quorate_base::{Micros, NodeId};

/// Formats `8412` as `8,412`.
pub fn thousands(number: u64) -> String {
    Grouped(number).to_string()
}

/// Formats a time in a run that ends at `end`: `0:12.384`, or `0:00:12.384` in a run of an hour or more.
///
/// Every moment on the page is written in this way, so the last field is always seconds. Durations have units instead.
pub fn moment(at: Micros, end: Micros) -> String {
    tick(at, Micros::from_millis(1), end)
}

/// Formats a tick label like [`moment`], with only the decimals that ticks `step` apart need.
pub fn tick(at: Micros, step: Micros, end: Micros) -> String {
    let decimals = match step.0 {
        0..1_000 => 4,
        1_000..10_000 => 3,
        10_000..100_000 => 2,
        100_000..1_000_000 => 1,
        _ => 0,
    };
    let (minutes, seconds) = (at.as_secs() / 60, at.as_secs() % 60);
    let mut text = if has_hours(end) {
        format!("{}:{:02}:{seconds:02}", minutes / 60, minutes % 60)
    } else {
        format!("{minutes}:{seconds:02}")
    };
    if decimals > 0 {
        let fraction = format!("{:06}", at.0 % 1_000_000);
        text.push('.');
        text.push_str(&fraction[..decimals]);
    }
    text
}

/// Returns the units of the fields of a [`moment`], for an axis label.
pub const fn axis_unit(end: Micros) -> &'static str {
    if has_hours(end) { "h:min:s" } else { "min:s" }
}

const fn has_hours(end: Micros) -> bool {
    end.as_secs() >= 3_600
}

/// Formats a duration: `9 ms`, `0.6 s`, `42 s`, `14 min 56 s`, `3 h 20 min`.
pub fn span(span: Micros) -> String {
    let millis = span.as_millis();
    match millis {
        0..100 => format!("{millis} ms"),
        100..10_000 => format!("{}.{} s", millis / 1_000, millis / 100 % 10),
        _ => age(span),
    }
}

/// Formats a measured duration with three digits or more, so that two of them can be compared: `464 ms`, `1.25 s`.
pub fn measured(span: Micros) -> String {
    let millis = (span.0 + 500) / 1_000;
    if millis < 1_000 {
        return format!("{millis} ms");
    }
    let hundredths = (span.0 + 5_000) / 10_000;
    format!("{}.{:02} s", hundredths / 100, hundredths % 100)
}

/// Formats a duration without fractions of a second, so that a label does not flicker.
pub fn age(span: Micros) -> String {
    let seconds = span.as_secs();
    match seconds {
        0 => String::from("<1 s"),
        1..60 => format!("{seconds} s"),
        60..3_600 => format!("{} min {} s", seconds / 60, seconds % 60),
        _ => format!("{} h {} min", seconds / 3_600, seconds / 60 % 60),
    }
}

/// Formats a configured duration in its largest whole unit: `5 min`, `90 s`, `24 h`.
pub fn setting(span: Micros) -> String {
    let seconds = span.as_secs();
    match seconds {
        0 => format!("{} ms", span.as_millis()),
        _ if seconds.is_multiple_of(3_600) => format!("{} h", seconds / 3_600),
        _ if seconds.is_multiple_of(60) => format!("{} min", seconds / 60),
        _ => format!("{seconds} s"),
    }
}

/// Formats a size: `155 B`, `12.3 kB`.
pub fn bytes(count: usize) -> String {
    if count < 10_000 {
        format!("{count} B")
    } else {
        format!("{}.{} kB", count / 1_000, count / 100 % 10)
    }
}

/// The first eight digits of a digest, in two groups: enough to compare two screens by eye.
pub fn digest(digest: u64) -> String {
    let digits = format!("{digest:016x}");
    format!("{} {}", &digits[..4], &digits[4..8])
}

/// Formats a number of tenths: `470` becomes `47.0`.
pub fn tenths(tenths: u64) -> String {
    format!("{}.{}", thousands(tenths / 10), tenths % 10)
}

/// Formats thousandths as a percentage: `94%`.
pub fn percent(permille: u32) -> String {
    format!("{}%", (permille + 5) / 10)
}

/// Formats a rate that is given in thousandths of a request per second: `0.4`, `73`, `6.1 k`.
pub fn rate(milli: u64) -> String {
    match milli {
        0..10_000 => format!("{}.{}", milli / 1_000, milli / 100 % 10),
        10_000..1_000_000 => (milli / 1_000).to_string(),
        _ => format!("{}.{} k", milli / 1_000_000, milli / 100_000 % 10),
    }
}

/// Formats a rate like [`rate`], without rounding to thousands: `0.4`, `73`, `6,140`.
pub fn exact_rate(milli: u64) -> String {
    match milli {
        1..10_000 => rate(milli),
        _ => thousands(milli / 1_000),
    }
}

/// Capitalizes an error message, so that it can stand alone as a sentence. A message that starts with the name of a
/// node or a field is not changed.
pub fn sentence(message: &str) -> String {
    let mut sentence = message.to_owned();
    let first_word = message.split([' ', ':']).next().unwrap_or_default();
    let is_name =
        first_word.contains(|letter: char| "._".contains(letter) || letter.is_ascii_digit());
    if !is_name && let Some(first) = sentence.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    sentence
}

/// Parses a CSS number without its unit. This uses the browser's parser, because Rust's adds 10 kB of tables.
#[cfg(target_arch = "wasm32")]
pub fn number(text: &str) -> Option<f64> {
    Some(js_sys::Number::parse_float(text)).filter(|number| number.is_finite())
}

/// Parses a number in native builds, which have no browser.
#[cfg(not(target_arch = "wasm32"))]
pub fn number(text: &str) -> Option<f64> {
    text.parse().ok()
}

/// Formats a number with a singular or plural noun: `1 entry`, `2,000 entries`.
pub fn count(number: usize, one: &str, many: &str) -> String {
    let word = if number == 1 { one } else { many };
    format!("{} {word}", thousands(number as u64))
}

/// An entry of a version vector, in the notation of the edits that it covers: `n1·1–3`.
pub fn seen(author: &dyn std::fmt::Display, edits: u64) -> String {
    match edits {
        1 => format!("{author}·1"),
        _ => format!("{author}·1–{edits}"),
    }
}

/// A short list of nodes: `n3`, `n2 and n3`, `n2 and 7 others`.
pub fn names(nodes: &[NodeId]) -> String {
    match nodes {
        [] => String::from("no node"),
        [only] => only.to_string(),
        [first, second] => format!("{first} and {second}"),
        [first, second, third] => format!("{first}, {second} and {third}"),
        [first, others @ ..] => format!("{first} and {} others", others.len()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn thousands_are_grouped_from_the_right() {
        for (number, words) in [
            (0, "0"),
            (999, "999"),
            (8_412, "8,412"),
            (1_234_567, "1,234,567"),
        ] {
            assert_eq!(thousands(number), words);
        }
    }

    #[test]
    fn the_last_field_of_a_moment_is_always_seconds() {
        let [short, long, day] = [13, 1_320, 86_400].map(Micros::from_secs);
        let now = Micros(1_206_250_000);
        assert_eq!(moment(Micros(12_384_000), short), "0:12.384");
        assert_eq!(moment(now, long), "20:06.250");
        assert_eq!(moment(now, day), "0:20:06.250");
        assert_eq!(tick(Micros(11_600_000), Micros(100_000), short), "0:11.6");
        let hour = Micros::from_secs(3_600);
        assert_eq!(tick(hour, hour, day), "1:00:00");
        assert_eq!([long, day].map(axis_unit), ["min:s", "h:min:s"]);
    }

    #[test]
    fn spans_change_their_unit_as_they_grow() {
        for (micros, words) in [
            (9_000, "9 ms"),
            (640_000, "0.6 s"),
            (42_000_000, "42 s"),
            (896_000_000, "14 min 56 s"),
            (12_005_000_000, "3 h 20 min"),
        ] {
            assert_eq!(span(Micros(micros)), words);
        }
        assert_eq!(
            (age(Micros(640_000)), age(Micros(7_900_000))),
            ("<1 s".into(), "7 s".into())
        );
    }

    #[test]
    fn settings_use_the_largest_whole_unit() {
        assert_eq!(setting(Micros::from_secs(300)), "5 min");
        assert_eq!(setting(Micros::from_secs(90)), "90 s");
        assert_eq!(setting(Micros::from_secs(86_400)), "24 h");
        assert_eq!(setting(Micros::from_millis(250)), "250 ms");
    }

    #[test]
    fn sentences_begin_with_a_capital() {
        assert_eq!(
            sentence("line 3: `abc` is not a number"),
            "Line 3: `abc` is not a number"
        );
        for words in ["n2 is down", "guards.min_nodes: must be larger"] {
            assert_eq!(sentence(words), words);
        }
        assert_eq!(sentence(""), "");
    }

    #[test]
    fn rates_and_sizes_stay_short() {
        assert_eq!((rate(400), rate(73_000), rate(6_112_000)).2, "6.1 k");
        assert_eq!(rate(400), "0.4");
        assert_eq!(rate(73_400), "73");
        assert_eq!(bytes(155), "155 B");
        assert_eq!(bytes(12_345), "12.3 kB");
        assert_eq!(percent(943), "94%");
        assert_eq!(digest(0x7c1e_93b0_0000_0001), "7c1e 93b0");
    }
}
