//! Dates and times as people write them. A scenario has one in `load.from`, and a recorded file has one in each row.

mod instant;
pub mod moment;
pub mod usual;

use jiff::civil::DateTime;

pub use instant::{Clock, Instant};
use moment::Moment;

/// The order of day, month and year in a numeric date that does not begin with a four-digit year.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DateOrder {
    /// Day, month, year, as in `31/12/2025`.
    DayFirst,
    /// Month, day, year, as in `12/31/2025`.
    MonthFirst,
    /// Year, month, day, as in `25/12/31`.
    YearFirst,
}

impl DateOrder {
    /// Every order.
    pub const ALL: [Self; 3] = [Self::DayFirst, Self::MonthFirst, Self::YearFirst];
}

/// Reads a date, with or without a time. `clock` is the time of day, if a table has that in a column of its own.
pub fn read_text(cell: &str, clock: Option<&str>, order: DateOrder) -> Option<(Clock, Instant)> {
    if clock.is_none()
        && let Some(usual) = usual::read(cell)
    {
        return Some(usual);
    }
    let Moment {
        day,
        clock: own,
        mut ahead,
    } = moment::read(cell, order)?;
    let second = clock.filter(|text| !text.is_empty());
    let mut clock = own.unwrap_or(0);
    if let Some(text) = second {
        // `8` in a column of hours.
        let hours = text
            .parse()
            .ok()
            .filter(|hours: &i64| (0..24).contains(hours));
        if let Some(hours) = hours {
            clock = hours * 3_600_000_000;
        } else {
            let part = moment::read(text, order).filter(|part| part.day.is_none())?;
            clock = part.clock?;
            ahead = part.ahead.or(ahead);
        }
    }
    let kind = if ahead.is_some() {
        Clock::Utc
    } else {
        Clock::Civil
    };
    Some((kind, Instant(day? + clock - ahead.unwrap_or(0))))
}

/// Reads a date whose order is unknown. Returns `None` if it can be read in two ways.
pub(crate) fn date_time(text: &str) -> Option<DateTime> {
    let read = |order| read_text(text.trim(), None, order);
    let first = read(DateOrder::DayFirst);
    let is_one = || read(DateOrder::MonthFirst) == first && read(DateOrder::YearFirst) == first;
    let (_, time) = first.filter(|_| is_one())?;
    Some(time.date_time())
}
