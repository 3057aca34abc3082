//! A date, a time or both, as people and programs write them.
//!
//! There are a few ways to write each part (`16 Jun 2025`, `2025/06/16`, `8:00 AM`, `08:00:00.250`,
//! `+02:00`, `UTC`) and hundreds to put them together. So the text is taken apart word by word and
//! number by number, and the calendar says whether a date exists.

use jiff::civil::Date;

use super::{DateOrder, Instant};

const MINUTE: i64 = 60_000_000;

/// What a text says about a moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    /// Microseconds from 1970 to the beginning of the day.
    pub day: Option<i64>,
    /// Microseconds since the beginning of the day.
    pub clock: Option<i64>,
    /// Microseconds by which the clock is ahead of UTC, where the text says it.
    pub ahead: Option<i64>,
}

/// Reads `text`; `None` if anything in it is no part of a moment.
pub fn read(text: &str, order: DateOrder) -> Option<Moment> {
    let mut parts = Parts {
        rest: text.trim(),
        ..Parts::default()
    };
    while !parts.rest.is_empty() {
        parts.step()?;
    }
    parts.moment(order)
}

/// Beginnings of the names of months in a few languages.
const MONTHS: [(&str, i8); 32] = [
    ("jan", 1),
    ("ene", 1),
    ("feb", 2),
    ("fév", 2),
    ("fev", 2),
    ("mar", 3),
    ("mär", 3),
    ("mrt", 3),
    ("mrz", 3),
    ("apr", 4),
    ("avr", 4),
    ("abr", 4),
    ("may", 5),
    ("mai", 5),
    ("mei", 5),
    ("jun", 6),
    ("juin", 6),
    ("jul", 7),
    ("juil", 7),
    ("aug", 8),
    ("aoû", 8),
    ("ago", 8),
    ("sep", 9),
    ("set", 9),
    ("oct", 10),
    ("okt", 10),
    ("out", 10),
    ("nov", 11),
    ("dec", 12),
    ("dez", 12),
    ("déc", 12),
    ("dic", 12),
];
const WEEKDAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
/// Names of time zones that mean one offset from UTC, in hours.
const ZONES: [(&str, i64); 17] = [
    ("z", 0),
    ("utc", 0),
    ("gmt", 0),
    ("est", -5),
    ("edt", -4),
    ("cst", -6),
    ("cdt", -5),
    ("mst", -7),
    ("mdt", -6),
    ("pst", -8),
    ("pdt", -7),
    ("wet", 0),
    ("west", 1),
    ("cet", 1),
    ("cest", 2),
    ("eet", 2),
    ("eest", 3),
];
/// Words that stand between the parts and say nothing.
const FILLERS: [&str; 12] = [
    "t", "at", "of", "de", "um", "uhr", "st", "nd", "rd", "th", "m", "h",
];

/// What has been found, and what has not been looked at.
#[derive(Default)]
struct Parts<'a> {
    rest: &'a str,
    /// The numbers of the date, in order, each with its count of digits.
    numbers: [(i64, usize); 3],
    count: usize,
    /// The last sign.
    sign: char,
    /// The sign before the second number: `2025-06` is a month, and `2025.06` a number.
    between: char,
    month: Option<i8>,
    clock: Option<i64>,
    /// The hour is one of twelve, before noon or after.
    is_afternoon: Option<bool>,
    ahead: Option<i64>,
}

impl Parts<'_> {
    /// Takes the next number, word or sign.
    fn step(&mut self) -> Option<()> {
        let first = self.rest.chars().next()?;
        match first {
            '0'..='9' => self.number(),
            '(' | '[' => {
                // The name of a time zone, whose offset stands before it.
                self.rest = "";
                self.clock.map(drop)
            }
            '+' | '-' if self.clock.is_some() && (first == '+' || self.has_date()) => self.offset(),
            _ if first.is_alphabetic() => self.word(),
            ' ' | ',' | '/' | '.' | '-' | ':' | '\u{a0}' | '\u{202f}' => {
                self.rest = &self.rest[first.len_utf8()..];
                self.sign = first;
                Some(())
            }
            _ => None,
        }
    }

    fn has_date(&self) -> bool {
        self.count == if self.month.is_some() { 2 } else { 3 }
    }

    /// Takes one digit or more.
    fn digits(&mut self) -> Option<(i64, usize)> {
        let length = self.rest.bytes().take_while(u8::is_ascii_digit).count();
        let number = self.rest.get(..length)?.parse().ok()?;
        self.rest = &self.rest[length..];
        Some((number, length))
    }

    /// Takes a sign before exactly two digits, and them.
    fn two_after(&mut self, signs: &[char]) -> Option<i64> {
        let after = self.rest.strip_prefix(signs)?;
        let length = after.bytes().take_while(u8::is_ascii_digit).count();
        if length != 2 {
            return None;
        }
        self.rest = &after[2..];
        after[..2].parse().ok()
    }

    fn number(&mut self) -> Option<()> {
        let (number, length) = self.digits()?;
        let is_free = self.clock.is_none();
        // A number after a date and a point is no hour but the end of an address.
        let follows_date = self.has_date() && self.sign != '.';
        if is_free && length <= 2 && (follows_date || self.starts_clock()) {
            return self.clock(number);
        }
        match length {
            // 20250616 and 20250616080000
            8 | 14 if self.count == 0 && self.month.is_none() => {
                let (date, clock) = if length == 8 {
                    (number, None)
                } else {
                    (number / 1_000_000, Some(number % 1_000_000))
                };
                self.numbers = [(date / 10_000, 4), (date / 100 % 100, 2), (date % 100, 2)];
                self.count = 3;
                clock.map_or(Some(()), |clock| self.compact(clock))
            }
            4 if is_free && self.has_date() => self.compact(number * 100),
            6 if is_free && self.has_date() => self.compact(number),
            1..=4 if self.count < 3 => {
                self.numbers[self.count] = (number, length);
                self.count += 1;
                if self.count == 2 {
                    self.between = self.sign;
                }
                Some(())
            }
            _ => None,
        }
    }

    /// Whether a number that was just taken is an hour: `8:00`, `08h00`.
    fn starts_clock(&self) -> bool {
        let mut next = self.rest.chars();
        matches!(next.next(), Some(':' | 'h')) && next.take_while(char::is_ascii_digit).count() == 2
    }

    /// Takes what follows an hour.
    fn clock(&mut self, hour: i64) -> Option<()> {
        let minute = self.two_after(&[':', 'h', '.']);
        let second = minute.and_then(|_| self.two_after(&[':', '.']));
        let mut micros = 0;
        if second.is_some()
            && let Some(after) = self.rest.strip_prefix(['.', ',', ':'])
            && after.starts_with(|next: char| next.is_ascii_digit())
        {
            self.rest = after;
            let mut unit = 100_000;
            while let Some(digit) = self.rest.chars().next().and_then(|next| next.to_digit(10)) {
                micros += unit * i64::from(digit);
                unit /= 10;
                self.rest = &self.rest[1..];
            }
        }
        self.at(hour, minute.unwrap_or(0), second.unwrap_or(0), micros)
    }

    /// A clock without colons, in six digits.
    fn compact(&mut self, clock: i64) -> Option<()> {
        self.at(clock / 10_000, clock / 100 % 100, clock % 100, 0)
    }

    fn at(&mut self, hour: i64, minute: i64, second: i64, micros: i64) -> Option<()> {
        // A day may end at 24:00, and a minute with a leap second.
        let is_time =
            (hour < 24 || (hour, minute, second) == (24, 0, 0)) && minute < 60 && second <= 60;
        let seconds = 60 * (60 * hour + minute) + second.min(59);
        self.clock = Some(seconds * 1_000_000 + micros);
        is_time.then_some(())
    }

    /// Takes `+02:00`, `-0500` or `+2`.
    fn offset(&mut self) -> Option<()> {
        let sign = if self.rest.starts_with('-') { -1 } else { 1 };
        self.rest = &self.rest[1..];
        let (number, length) = self.digits()?;
        let (hours, minutes) = match length {
            4 => (number / 100, number % 100),
            1 | 2 => (number, self.two_after(&[':']).unwrap_or(0)),
            _ => return None,
        };
        self.ahead = Some(sign * (60 * hours + minutes) * MINUTE);
        (hours < 24 && minutes < 60).then_some(())
    }

    fn word(&mut self) -> Option<()> {
        let length = self.rest.find(|next: char| !next.is_alphabetic());
        let (word, rest) = self.rest.split_at(length.unwrap_or(self.rest.len()));
        self.rest = rest;
        let word = word.to_ascii_lowercase();
        if let "am" | "pm" | "a" | "p" = &*word {
            self.is_afternoon = Some(word.starts_with('p'));
            if self.clock.is_none() && self.count == 1 {
                // `8 AM` in a column of its own.
                self.count = 0;
                return self.at(self.numbers[0].0, 0, 0, 0);
            }
            return self.clock.map(drop);
        }
        if let Some((_, hours)) = ZONES.iter().find(|(name, _)| *name == word) {
            self.ahead = Some(hours * 60 * MINUTE);
            return self.clock.map(drop);
        }
        let is_day = || WEEKDAYS.iter().any(|day| word.starts_with(day));
        if FILLERS.contains(&&*word) || is_day() {
            return Some(());
        }
        let months = MONTHS.iter().filter(|(stem, _)| word.starts_with(stem));
        let (_, month) = months.max_by_key(|(stem, _)| stem.len())?;
        self.month.replace(*month).is_none().then_some(())
    }

    fn moment(self, order: DateOrder) -> Option<Moment> {
        let noon = 12 * 60 * MINUTE;
        let clock = match (self.clock, self.is_afternoon) {
            (Some(clock), Some(_)) if clock >= noon + 60 * MINUTE => return None,
            (Some(clock), Some(is_afternoon)) => {
                Some(clock % noon + if is_afternoon { noon } else { 0 })
            }
            (clock, _) => clock,
        };
        let day = match (self.count, self.month) {
            (0, None) => None,
            _ => Some(self.day(order)?),
        };
        (day.is_some() || clock.is_some()).then_some(Moment {
            day,
            clock,
            ahead: self.ahead,
        })
    }

    fn day(&self, order: DateOrder) -> Option<i64> {
        let [first, second, third] = self.numbers;
        let one = (1, 2);
        let (year, month, day) = match (self.month, self.count) {
            (Some(month), 1) if first.1 == 4 => (first, i64::from(month), one),
            (Some(month), 2) if first.1 == 4 => (first, i64::from(month), second),
            (Some(month), 2) => (second, i64::from(month), first),
            (None, 2) if first.1 == 4 && matches!(self.between, '-' | '/') => {
                (first, second.0, one)
            }
            (None, 3) if first.1 == 4 => (first, second.0, third),
            (None, 3) => match order {
                DateOrder::DayFirst => (third, second.0, first),
                DateOrder::MonthFirst => (third, first.0, second),
                DateOrder::YearFirst => (first, second.0, third),
            },
            _ => return None,
        };
        let year = match year {
            (year, 4) => year,
            (year @ 0..70, 2) => 2000 + year,
            (year, 2) => 1900 + year,
            _ => return None,
        };
        let date = Date::new(
            i16::try_from(year).ok()?,
            i8::try_from(month).ok()?,
            i8::try_from(day.0).ok()?,
        );
        Instant::of(date.ok()?.at(0, 0, 0, 0)).map(|Instant(micros)| micros)
    }
}

#[cfg(test)]
mod tests {
    use super::{DateOrder, Instant, Moment, read};

    /// The date and time that a text says, in UTC if it says where it is.
    fn said(text: &str, order: DateOrder) -> Option<String> {
        let Moment { day, clock, ahead } = read(text, order)?;
        let micros = day? + clock.unwrap_or(0) - ahead.unwrap_or(0);
        Some(Instant(micros).date_time().to_string())
    }

    #[test]
    fn one_moment_in_many_ways() {
        for text in [
            "2025-06-16 20:00",
            "2025-06-16T20:00:00.000",
            "2025/06/16 20:00:00",
            "20250616T2000",
            "20250616200000",
            "16.06.2025 20:00",
            "16.6.2025, 20.00",
            "16/06/2025 8:00 PM",
            "16-06-2025 20:00",
            "16/06/25 20:00",
            "16 Jun 2025 20:00",
            "16. Juni 2025 20:00 Uhr",
            "16 de junho de 2025 20:00",
            "16-Jun-25 08.00.00 PM",
            "June 16, 2025, 8:00 p.m.",
            "Jun 16, 2025 8 PM",
            "Mon, 16 Jun 2025 20:00:00 GMT",
            "Mon Jun 16 20:00:00 2025",
            "2025-06-16 20h00",
            "Mon Jun 16 2025 22:00:00 GMT+0200 (Central European Summer Time)",
            "16/Jun/2025:22:00:00 +0200",
            "Mon Jun 16 20:00:00 +0000 2025",
            "2025-06-16-20.00.00",
            "2025-06-16 20:00:00 UTC",
            "2025-06-16 22:00+02:00[Europe/Berlin]",
            "2025-06-16 20",
            "2025-06-16 15:00:00-05",
            "2025-06-16T20:00:00Z",
            "2025-06-16 16:00:00 EDT",
        ] {
            let found = said(text, DateOrder::DayFirst);
            assert_eq!(found.as_deref(), Some("2025-06-16T20:00:00"), "{text}");
        }
        let fraction = said("2025-06-16 08:00:00,2506", DateOrder::DayFirst);
        assert_eq!(fraction.as_deref(), Some("2025-06-16T08:00:00.2506"));
        let midnight = said("2025-06-16 12:30 AM", DateOrder::DayFirst);
        assert_eq!(midnight.as_deref(), Some("2025-06-16T00:30:00"));
        let end = said("2025-06-16 24:00", DateOrder::DayFirst);
        assert_eq!(end.as_deref(), Some("2025-06-17T00:00:00"));
    }

    #[test]
    fn numbers_alone_go_by_the_order() {
        let orders = [
            (DateOrder::DayFirst, "2007-06-05T00:00:00"),
            (DateOrder::MonthFirst, "2007-05-06T00:00:00"),
            (DateOrder::YearFirst, "2005-06-07T00:00:00"),
        ];
        for (order, date) in orders {
            assert_eq!(said("05/06/07", order).as_deref(), Some(date));
        }
        assert_eq!(said("13/06/2025", DateOrder::MonthFirst), None);
    }

    #[test]
    fn what_is_no_moment_is_none() {
        for text in [
            "",
            "-",
            "noon",
            "Total",
            "12",
            "1,249",
            "1251.5",
            "1251,5",
            "366 req/s",
            "10.1.12.5",
            "2025-13-01",
            "web-1",
            "2025-06-16 25:00",
            "2025-06-16 13:00 PM",
            "2025-06-16 08:00;5",
            "/orders/12",
            "31/02/2025",
            "2025-06-16T21:31:00+99:00",
            "Aggregated",
            "(UTC)",
            "199x-07-07",
            "GET 12/06/2025 x",
        ] {
            assert_eq!(said(text, DateOrder::DayFirst), None, "{text}");
        }
    }
}
