//! Dates and times in the usual ways: `1998-04-30`, `1998-04-30 21:31:00`, `1998-04-30T21:31:00.250+02:00`.
//!
//! A fast path: `file::moment` accepts these too, but reading a CSV file through it takes about 30 % longer.
//! Jiff's parser saves 40 ns a date, but adds up to 50 kB after gzip to every WebAssembly module that reads a trace.

use jiff::civil::DateTime;

use super::instant::{Clock, Instant};

/// Reads `text`; `None` if it is not written in a usual way.
pub fn read(text: &str) -> Option<(Clock, Instant)> {
    let mut rest = Rest(text.as_bytes());
    let year = rest.digits(4)?;
    rest.take(b"-")?;
    let month = rest.digits(2)?;
    rest.take(b"-")?;
    let day = rest.digits(2)?;
    let (mut hour, mut minute, mut second) = (0, 0, 0);
    let (mut micros, mut is_whole) = (0, true);
    if !rest.0.is_empty() {
        rest.take(b"Tt ")?;
        hour = rest.digits(2)?;
        rest.take(b":")?;
        minute = rest.digits(2)?;
        if rest.take(b":").is_some() {
            second = rest.digits(2)?;
            if rest.take(b".").is_some() {
                (micros, is_whole) = rest.fraction()?;
            }
        }
    }
    let byte = |number: i64| i8::try_from(number).ok();
    let date_time = DateTime::new(
        i16::try_from(year).ok()?,
        byte(month)?,
        byte(day)?,
        byte(hour)?,
        byte(minute)?,
        byte(second)?,
        0,
    );
    let Instant(start) = Instant::of(date_time.ok()?)?;
    // Times before 1970 are rounded towards it.
    if start < 0 && !is_whole {
        return None;
    }
    if rest.0.is_empty() {
        return Some((Clock::Civil, Instant(start + micros)));
    }
    let offset = rest.offset()? * 60_000_000;
    Some((Clock::Utc, Instant(start + micros - offset)))
}

/// What has not been read.
struct Rest<'a>(&'a [u8]);

impl Rest<'_> {
    /// One of these bytes.
    fn take(&mut self, allowed: &[u8]) -> Option<u8> {
        let (&first, rest) = self.0.split_first()?;
        allowed.contains(&first).then(|| {
            self.0 = rest;
            first
        })
    }

    /// A number of exactly so many digits.
    fn digits(&mut self, count: usize) -> Option<i64> {
        (0..count).try_fold(0, |number, _| {
            let digit = self.take(b"0123456789")?;
            Some(10 * number + i64::from(digit - b'0'))
        })
    }

    /// A fraction of a second, in microseconds, and whether that is all of it.
    fn fraction(&mut self) -> Option<(i64, bool)> {
        let mut micros = self.digits(1)? * 100_000;
        for unit in [10_000, 1_000, 100, 10, 1] {
            micros += unit * self.digits(1).unwrap_or(0);
        }
        let is_whole = std::iter::from_fn(|| self.digits(1)).all(|digit| digit == 0);
        Some((micros, is_whole))
    }

    /// An offset from UTC up to the end of the text, in minutes.
    fn offset(&mut self) -> Option<i64> {
        let sign = match self.take(b"Zz+-")? {
            b'+' => 1,
            b'-' => -1,
            _ => return self.0.is_empty().then_some(0),
        };
        let hours = self.digits(2)?;
        self.take(b":");
        let minutes = self.digits(2)?;
        let is_one = hours < 24 && minutes < 60 && self.0.is_empty();
        is_one.then_some(sign * (60 * hours + minutes))
    }
}
