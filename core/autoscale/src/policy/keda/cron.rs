//! Cron expressions as KEDA parses them, and the windows that two of them open and close. Times are Unix seconds.

use super::zone::{DAY, Zone, date, weekday};

/// How far ahead to search for a schedule's next match, in seconds. February 29 occurs at least once in eight years.
const SEARCH_SPAN: i64 = 9 * 366 * DAY;

const MONTHS: [&str; 12] = [
    "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
];
const WEEKDAYS: [&str; 7] = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

/// The bit that marks a field written as `*` or `?`.
const WILDCARD: u64 = 1 << 63;

/// A recurring time window, which opens at each match of `start` and closes at the following match of `end`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Window {
    pub(super) start: Schedule,
    pub(super) end: Schedule,
    pub(super) zone: Zone,
}

impl Window {
    /// Returns whether the window is open at `at`, and the first time at which that may change.
    pub(super) fn state_at(&self, at: i64) -> (bool, i64) {
        let next = |schedule: &Schedule| {
            schedule
                .next_match(at, &self.zone)
                .unwrap_or(at + SEARCH_SPAN)
        };
        let (next_start, next_end) = (next(&self.start), next(&self.end));
        // KEDA ignores past matches: the window is open unless the next start precedes the next end.
        (next_end <= next_start, next_start.min(next_end))
    }
}

/// A cron expression with five fields, each as a bit set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Schedule {
    minutes: u64,
    hours: u64,
    days: u64,
    months: u64,
    weekdays: u64,
}

impl Schedule {
    /// Parses `text`. The error is a phrase to follow the setting's name, such as "matches no date".
    pub(super) fn parse(text: &str) -> Result<Self, &'static str> {
        if text.split_whitespace().count() != 5 {
            return Err("needs five fields: minute, hour, day, month and weekday");
        }
        let mut fields = text.split_whitespace();
        let mut parse_next = |min, max, names: &[&str], problem| {
            let bits = fields
                .next()
                .and_then(|text| parse_field(text, min, max, names));
            bits.ok_or(problem)
        };
        let schedule = Self {
            minutes: parse_next(0, 59, &[], "needs minutes from 0 to 59")?,
            hours: parse_next(0, 23, &[], "needs hours from 0 to 23")?,
            days: parse_next(1, 31, &[], "needs days from 1 to 31")?,
            months: parse_next(1, 12, &MONTHS, "needs months from 1 to 12")?,
            weekdays: parse_next(0, 6, &WEEKDAYS, "needs weekdays from 0 (Sunday) to 6")?,
        };
        match schedule.next_match(0, &Zone::UTC) {
            Some(_) => Ok(schedule),
            None => Err("matches no date"),
        }
    }

    /// Returns the first match after `after`. A local time that daylight saving skips does not match, and one that it
    /// repeats matches twice.
    fn next_match(&self, after: i64, zone: &Zone) -> Option<i64> {
        let limit = after + SEARCH_SPAN;
        let mut from = after + 1;
        while from < limit {
            let (offset, next_change) = zone.offset_and_next_change(from);
            let until = next_change.min(limit);
            if let Some(local) = self.first_local_match(from + offset, until + offset) {
                return Some(local - offset);
            }
            from = until;
        }
        None
    }

    /// Returns the first match in `from..until`, in local time.
    fn first_local_match(&self, from: i64, until: i64) -> Option<i64> {
        let mut at = (from + 59).div_euclid(60) * 60;
        while at < until {
            let (day, second) = (at.div_euclid(DAY), at.rem_euclid(DAY));
            if !self.matches_day(day) {
                at += DAY - second;
            } else if !has_bit(self.hours, second / 3_600) {
                at += 3_600 - second % 3_600;
            } else if !has_bit(self.minutes, second / 60 % 60) {
                at += 60;
            } else {
                return Some(at);
            }
        }
        None
    }

    fn matches_day(&self, day: i64) -> bool {
        let (_, month, day_of_month) = date(day);
        let by_date = has_bit(self.days, day_of_month);
        let by_weekday = has_bit(self.weekdays, weekday(day));
        // If neither the day nor the weekday is a wildcard, a match of either one is enough.
        let matches = if (self.days | self.weekdays) & WILDCARD == 0 {
            by_date || by_weekday
        } else {
            by_date && by_weekday
        };
        matches && has_bit(self.months, month)
    }
}

const fn has_bit(bits: u64, value: i64) -> bool {
    (bits >> value) & 1 == 1
}

/// Parses a list of values and ranges, each with an optional step, into a bit set.
fn parse_field(text: &str, min: usize, max: usize, names: &[&str]) -> Option<u64> {
    let value = |text: &str| {
        let position = names
            .iter()
            .position(|name| name.eq_ignore_ascii_case(text));
        position.map(|index| min + index).or(text.parse().ok())
    };
    let mut bits = 0;
    for item in text.split(',').filter(|item| !item.is_empty()) {
        let (range, step) = item.split_once('/').unwrap_or((item, "1"));
        let step = step.parse::<usize>().ok().filter(|&step| step > 0)?;
        let (first, last) = match range.split_once('-') {
            Some((first, last)) => (value(first)?, value(last)?),
            None if matches!(range, "*" | "?") => {
                if step == 1 {
                    bits |= WILDCARD;
                }
                (min, max)
            }
            None if item.contains('/') => (value(range)?, max),
            None => (value(range)?, value(range)?),
        };
        if first < min || first > last || last > max {
            return None;
        }
        for value in (first..=last).step_by(step) {
            bits |= 1 << value;
        }
    }
    (bits != 0).then_some(bits)
}
