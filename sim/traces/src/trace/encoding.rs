//! A trace as bytes: its rows and its hash, and nothing else of the file that it was read from.
//!
//! All are varints: the hash, the first time, the number of rows, the distance of each row but the first to the one
//! before it, the unit of the counts, and the counts. Links hold these bytes, so they stay readable.

use jiff::Timestamp;
use quorate_base::Micros;
use quorate_base::codec::{DecodeError, Reader, put_varint};

use super::{Instant, MAX_COUNT_MILLI, Row, Trace, TraceHash, distances, most_common_distance};

/// A request, in the thousandths that rows count in.
const WHOLE: u64 = 1_000;

impl Trace {
    /// Encodes the trace, without its name, in a binary format. The bytes have no checksum, and compress well.
    pub fn encode(&self) -> Vec<u8> {
        let counts = self.rows.iter().map(|row| row.count_milli);
        let is_whole = counts.clone().all(|count| count.is_multiple_of(WHOLE));
        let unit = if is_whole { WHOLE } else { 1 };
        let numbers = [
            self.hash.0,
            self.start.0.cast_unsigned(),
            self.rows.len() as u64,
        ]
        .into_iter()
        .chain(distances(&self.rows).map(|distance| distance.0))
        .chain([unit])
        .chain(counts.map(|count| count / unit));
        let mut bytes = Vec::new();
        for number in numbers {
            put_varint(&mut bytes, number);
        }
        bytes
    }

    /// Decodes a trace that [`encode`](Self::encode) wrote. The stored hash belongs to the original file, and cannot be
    /// verified without it.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are truncated or malformed, or hold fewer than two rows or an invalid time or count.
    pub fn decode(name: &str, bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut reader = Reader::new(bytes);
        let hash = TraceHash(reader.varint()?);
        let start = Instant(reader.varint()?.cast_signed());
        let len = reader.count(2)?;
        let is_date = |time: Instant| Timestamp::from_microsecond(time.0).is_ok();
        if len < 2 || !is_date(start) {
            return Err(Reader::bad_value(0, "a date, and two rows or more"));
        }
        let mut rows = vec![
            Row {
                offset: Micros::ZERO,
                count_milli: 0
            };
            len
        ];
        let mut offset = Micros::ZERO;
        for row in &mut rows[1..] {
            let (at, distance) = (reader.offset(), reader.varint()?);
            offset = Micros(offset.0.saturating_add(distance));
            if distance == 0 || !is_date(start.later(offset)) {
                return Err(Reader::bad_value(at, "a later date"));
            }
            row.offset = offset;
        }
        let unit = reader.varint()?;
        for row in &mut rows {
            let at = reader.offset();
            row.count_milli = reader.varint()?.saturating_mul(unit);
            if row.count_milli > MAX_COUNT_MILLI {
                return Err(Reader::bad_value(at, "a count of at most 10^12"));
            }
        }
        reader.finish()?;
        let step = most_common_distance(&rows);
        Ok(Self::with_rows(name, rows, step, start, hash))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decode(numbers: &[u64]) -> Result<Trace, DecodeError> {
        let mut bytes = Vec::new();
        for &number in numbers {
            put_varint(&mut bytes, number);
        }
        Trace::decode("load.csv", &bytes)
    }

    #[test]
    fn gaps_fractions_and_early_dates_survive() {
        for count_milli in [7_000, 250] {
            let row = |(seconds, count_milli)| Row {
                offset: Micros::from_secs(seconds),
                count_milli,
            };
            let rows = [(0, 5_000), (60, count_milli), (86_520, 0)].map(row);
            let (step, start) = (Micros::from_secs(60), Instant(-120_000_000));
            let trace = Trace::with_rows("load.csv", rows.into(), step, start, TraceHash(9));
            assert_eq!(Trace::decode("load.csv", &trace.encode()), Ok(trace));
        }
    }

    #[test]
    fn what_no_file_could_hold_is_refused() {
        assert_eq!(
            decode(&[9, 0, 2, 60, 1_000, 3, 4]).unwrap().peak_milli(),
            4_000
        );
        for numbers in [
            &[9, 0, 1, 1_000, 3][..],
            &[9, 0, u64::MAX, 60, 1_000, 3, 4],
            &[9, 1 << 63, 2, 60, 1_000, 3, 4],
            &[9, 0, 2, 0, 1_000, 3, 4],
            &[9, 0, 2, u64::MAX, 1_000, 3, 4],
            &[9, 0, 2, 60, u64::MAX, 3, 4],
            &[9, 0, 2, 60, 1_000, 3],
            &[9, 0, 2, 60, 1_000, 3, 4, 5],
        ] {
            assert!(decode(numbers).is_err(), "{numbers:?}");
        }
    }
}
