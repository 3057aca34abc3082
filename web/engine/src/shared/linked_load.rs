//! Embeds a small trace in a link, so that the link opens without the trace's file.
//!
//! The link contains only times and request counts. It never includes other columns or log lines from the file.

use quorate_traces::Trace;

use super::link;

/// The maximum length of the encoded trace. Mail and chat programs truncate longer links.
const MAX_CHARS: usize = 7_000;
/// One row per minute for a week. Longer traces are rejected without trying to compress them.
const MAX_ROWS: usize = 10_080;
/// An upper bound on the uncompressed size of [`MAX_ROWS`] rows.
const MAX_BYTES: usize = 20 * MAX_ROWS;
/// The best compression.
const COMPRESSION_LEVEL: u8 = 10;

/// Encodes a trace for a link. Returns `None` if the result would be too long.
pub fn write(trace: &Trace) -> Option<String> {
    if trace.rows().len() > MAX_ROWS {
        return None;
    }
    let text = link::encode(&trace.encode(), COMPRESSION_LEVEL);
    (text.len() <= MAX_CHARS).then_some(text)
}

/// Decodes the output of [`write()`]. Returns `None` if the text is truncated or damaged.
pub(crate) fn read(name: &str, text: &str) -> Option<Trace> {
    let bytes = link::decode(text, MAX_BYTES)?;
    Trace::decode(name, &bytes).ok()
}

#[cfg(test)]
mod tests {
    use quorate_base::{Micros, Random};

    use super::*;

    fn minutes(count: u64) -> Trace {
        let mut random = Random::new(1);
        let row = |minute| format!("{},{}", 60 * minute, random.below(1_000_000));
        let rows: Vec<_> = (0..count).map(row).collect();
        quorate_recordings::parse("day.csv", &format!("seconds,requests\n{}", rows.join("\n")))
            .unwrap()
    }

    #[test]
    fn a_day_of_minutes_fits_and_a_week_does_not() {
        let day = minutes(1_440);
        let text = write(&day).unwrap();
        assert_eq!(read("day.csv", &text), Some(day));
        assert_eq!(read("day.csv", &text[..text.len() - 4]), None);
        assert_eq!(write(&minutes(10_080)), None);
    }

    #[test]
    fn what_a_link_holds_stays_readable() {
        let trace = read("two.csv", "eJzjZGCyecHOzAIABUcBPg").unwrap();
        assert_eq!(
            (trace.hash().0, trace.step(), trace.total_milli()),
            (9, Micros(60), 7_000)
        );
    }
}
