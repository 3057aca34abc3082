//! Time zones as POSIX `TZ` rules, and the calendar arithmetic that they need. Times are Unix seconds.

pub(super) const DAY: i64 = 86_400;
const HOUR: i64 = 3_600;

/// An offset from UTC, with optional daylight saving time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Zone {
    /// The offset of standard time, in seconds east of UTC.
    standard_offset: i64,
    daylight: Option<Daylight>,
}

/// A zone's daylight saving time, and the yearly clock changes that start and end it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Daylight {
    /// The offset during daylight saving time, in seconds east of UTC.
    offset: i64,
    start: Transition,
    end: Transition,
}

/// A yearly clock change, written `Mmonth.week.weekday/time`. Week 5 means the last week of the month.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Transition {
    month: i64,
    week: i64,
    weekday: i64,
    /// The local time of the change, in seconds after midnight. The value may be negative or exceed a day.
    time: i64,
}

impl Zone {
    pub(super) const UTC: Self = Self {
        standard_offset: 0,
        daylight: None,
    };

    /// Parses a rule such as `CET-1CEST,M3.5.0,M10.5.0/3`, or returns `None` if the rule is invalid.
    ///
    /// In this example, standard time (`CET`) is one hour east of UTC. Daylight saving time (`CEST`) lasts from the
    /// last Sunday of March to the last Sunday of October at 03:00.
    pub(super) fn parse(rule: &str) -> Option<Self> {
        let mut parts = rule.split(',');
        let (offset_west, rest) = parse_leading_time(skip_abbreviation(parts.next()?)?)?;
        // POSIX counts offsets westwards, so the sign is reversed.
        let standard_offset = -offset_west;
        let daylight = if rest.is_empty() {
            None
        } else {
            Some(Daylight {
                offset: match skip_abbreviation(rest)? {
                    "" => standard_offset + HOUR,
                    offset_west => -parse_time(offset_west)?,
                },
                start: Transition::parse(parts.next()?)?,
                end: Transition::parse(parts.next()?)?,
            })
        };
        parts.next().is_none().then_some(Self {
            standard_offset,
            daylight,
        })
    }

    /// Returns the UTC offset at the time `at`, and the time of the next clock change. A zone without clock changes
    /// gives `i64::MAX` as that time.
    pub(super) fn offset_and_next_change(&self, at: i64) -> (i64, i64) {
        let Some(Daylight { offset, start, end }) = self.daylight else {
            return (self.standard_offset, i64::MAX);
        };
        let (year, ..) = date(at.div_euclid(DAY));
        let (mut current_offset, mut next_change) = (self.standard_offset, i64::MAX);
        // Find the earliest clock change after `at`. The offset before that change is the current offset.
        for year in year - 1..=year + 2 {
            for (transition, offset_before) in [(start, self.standard_offset), (end, offset)] {
                let change = transition.local_time_in(year) - offset_before;
                if at < change && change < next_change {
                    (current_offset, next_change) = (offset_before, change);
                }
            }
        }
        (current_offset, next_change)
    }
}

impl Transition {
    fn parse(text: &str) -> Option<Self> {
        // The default time of a clock change is 02:00.
        let (day, time_of_day) = text.split_once('/').unwrap_or((text, "2"));
        let mut numbers = day.strip_prefix('M')?.split('.');
        let mut number = |min, max| {
            let number = numbers.next()?.parse().ok()?;
            (min..=max).contains(&number).then_some(number)
        };
        let transition = Self {
            month: number(1, 12)?,
            week: number(1, 5)?,
            weekday: number(0, 6)?,
            time: parse_time(time_of_day)?,
        };
        numbers.next().is_none().then_some(transition)
    }

    /// Returns the local time of the change in `year`.
    fn local_time_in(self, year: i64) -> i64 {
        let first = first_day(year, self.month);
        let mut day = first + (self.weekday - weekday(first)).rem_euclid(7) + 7 * (self.week - 1);
        // If the month has no fifth such weekday, use the fourth.
        if date(day).1 != self.month {
            day -= 7;
        }
        day * DAY + self.time
    }
}

/// Returns the text after a leading zone abbreviation such as `CET` or `<+03>`, or `None` if there is no abbreviation.
fn skip_abbreviation(text: &str) -> Option<&str> {
    if text.starts_with('<') {
        return Some(text.split_once('>')?.1);
    }
    let rest = text.trim_start_matches(|c: char| c.is_ascii_alphabetic());
    (text.len() - rest.len() >= 3).then_some(rest)
}

/// Parses the time at the start of `text` as seconds, and also returns the remaining text.
fn parse_leading_time(text: &str) -> Option<(i64, &str)> {
    let end = text.find(|c: char| c == '<' || c.is_ascii_alphabetic());
    let (head, rest) = text.split_at(end.unwrap_or(text.len()));
    Some((parse_time(head)?, rest))
}

/// Parses `[-]hours[:minutes[:seconds]]` as seconds.
fn parse_time(text: &str) -> Option<i64> {
    let (sign, text) = text.strip_prefix('-').map_or((1, text), |rest| (-1, rest));
    let mut units = [(HOUR, 167), (60, 59), (1, 59)].into_iter();
    let mut seconds = 0;
    for part in text.split(':') {
        let (unit, max) = units.next()?;
        let count = part.parse::<u8>().ok().filter(|&count| count <= max)?;
        seconds += i64::from(count) * unit;
    }
    Some(sign * seconds)
}

/// Returns the weekday of `day`, where Sunday is 0. `day` is in days since January 1, 1970, which was a Thursday.
pub(super) const fn weekday(day: i64) -> i64 {
    (day + 4).rem_euclid(7)
}

/// Returns the first day of a month, in days since 1970.
const fn first_day(year: i64, month: i64) -> i64 {
    // Count years from March, so that the leap day is the last day of a year.
    let months = year * 12 + month - 3;
    let (year, month) = (months.div_euclid(12), months.rem_euclid(12));
    let leap_days = year.div_euclid(4) - year.div_euclid(100) + year.div_euclid(400);
    // `(153 * month + 2) / 5` is the number of days from March 1 to the start of `month`. 719,468 is the number of days
    // from March 1 of year 0 to January 1, 1970.
    year * 365 + leap_days + (153 * month + 2) / 5 - 719_468
}

/// Converts `day`, in days since 1970, to `(year, month, day of the month)`.
pub(super) const fn date(day: i64) -> (i64, i64, i64) {
    // Estimate the month from the average month length: 400 years have 4,800 months and 146,097 days. The estimate may
    // be too early, so start one month later and step back to the month that contains `day`.
    let mut months = 1970 * 12 + (day * 4_800).div_euclid(146_097) + 1;
    loop {
        let (year, month) = (months.div_euclid(12), months.rem_euclid(12) + 1);
        let first = first_day(year, month);
        if first <= day {
            return (year, month, day - first + 1);
        }
        months -= 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_follow_the_calendar_for_400_years() {
        let mut day = 0;
        for year in 1970..2370 {
            let is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
            let february = 28 + i64::from(is_leap);
            for (month, length) in (1..).zip([31, february, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31])
            {
                for day_of_month in 1..=length {
                    assert_eq!(date(day), (year, month, day_of_month));
                    day += 1;
                }
            }
        }
    }

    #[test]
    fn invalid_rules_are_refused() {
        for rule in [
            "",
            "CET",
            "Europe/Berlin",
            "CET-1CEST",
            "CET-1,M3.5.0,M10.5.0",
            "CET-1CEST,M13.5.0,M10.5.0",
            "CET-1CEST,M3.5.0,M10.5.0/168",
            "<+03-3",
        ] {
            assert_eq!(Zone::parse(rule), None, "{rule}");
        }
    }
}
