//! A small recorded load as a part of a link, so that the link opens without the file.
//!
//! Only times and counts travel. The other columns of a table and the lines of a log stay with their owner.

use quorate_traces::Trace;

use crate::link;

/// Longer links are cut by mail programs and chats.
const MOST_LETTERS: usize = 7_000;
/// A week of minutes. More are not even tried.
const MOST_ROWS: usize = 10_080;
/// So many rows never take more.
const MOST_BYTES: usize = 20 * MOST_ROWS;
/// The best compression.
const LEVEL: u8 = 10;

/// The text for a link; nothing if it would be too long.
pub fn write(trace: &Trace) -> Option<String> {
    if trace.rows().len() > MOST_ROWS {
        return None;
    }
    let text = link::encode(&trace.encode(), LEVEL);
    (text.len() <= MOST_LETTERS).then_some(text)
}

/// The trace of such a text; nothing if that was cut off or changed.
pub(super) fn read(name: &str, text: &str) -> Option<Trace> {
    let bytes = link::decode(text, MOST_BYTES)?;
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
        Trace::parse("day.csv", &format!("seconds,requests\n{}", rows.join("\n"))).unwrap()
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
