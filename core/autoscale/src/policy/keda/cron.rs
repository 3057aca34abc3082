//! Cron expressions as KEDA parses them, and time windows that one expression opens and another closes.
//!
//! Times are Unix seconds.

use super::zone::{DAY, Zone, date, weekday};

/// How far ahead to search for a schedule's next match, in seconds.
///
/// Nine years are enough for any schedule, because even February 29 occurs at least once in eight years.
const SEARCH_SPAN: i64 = 9 * 366 * DAY;

const MONTHS: [&str; 12] = [
    "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
];
const WEEKDAYS: [&str; 7] = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

/// A flag in the bit set of a cron field. It marks a field that was written as `*` or `?`.
const WILDCARD: u64 = 1 << 63;

/// A recurring time window, which opens at each match of `start` and closes at the following match of `end`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Window {
    pub(super) start: Schedule,
    pub(super) end: Schedule,
    pub(super) zone: Zone,
}

impl Window {
    /// Returns whether the window is open at the time `at`, and the next time at which the window may open or close.
    pub(super) fn state_at(&self, at: i64) -> (bool, i64) {
        let next = |schedule: &Schedule| {
            schedule
                .next_match(at, &self.zone)
                .unwrap_or(at + SEARCH_SPAN)
        };
        let (next_start, next_end) = (next(&self.start), next(&self.end));
        // Like KEDA, ignore past matches: if the next end comes before the next start, the window must be open now. A
        // tie also counts as open.
        (next_end <= next_start, next_start.min(next_end))
    }
}

/// A cron expression with five fields. Each field is a bit set, in which bit `n` is set if the value `n` matches.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Schedule {
    minutes: u64,
    hours: u64,
    days: u64,
    months: u64,
    weekdays: u64,
}

impl Schedule {
    /// Parses `text`. The error is the end of a message, such as "matches no date". The caller puts the setting's name
    /// in front.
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

    /// Returns the first match after the time `after`.
    ///
    /// When daylight saving time starts or ends, a skipped local time does not match, and a repeated local time matches
    /// twice.
    fn next_match(&self, after: i64, zone: &Zone) -> Option<i64> {
        let limit = after + SEARCH_SPAN;
        let mut from = after + 1;
        // The UTC offset is constant between two clock changes, so search up to one clock change at a time.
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

    /// Returns the first match in `from..until`. The bounds and the result are in local time.
    fn first_local_match(&self, from: i64, until: i64) -> Option<i64> {
        // Round up to a whole minute. The loop then skips each day, hour or minute that does not match.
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

    /// Returns whether `day`, in days since 1970, matches the day, month and weekday fields.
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

/// Parses one cron field, such as `1,10-20/5`, into a bit set. Returns `None` if the field is invalid.
///
/// Values must be in `min..=max`. `names` are alternative spellings, such as `jan`, for the values from `min` upwards.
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
            // A single value with a step, such as `10/5`, runs from that value to `max`.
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
