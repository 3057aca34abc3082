//! How the times of a column are written, found once for all of its cells.

use std::ops::Range;

use jiff::Timestamp;
use quorate_traces::decimal::fixed_point;
use quorate_traces::time::{Clock, DateOrder, Instant, moment, read_text};

use super::choices::{Answer, Choice, Question, TimeUnit};
use super::names;

/// The years in which a recording is plausible.
pub(crate) const YEARS: Range<i16> = 1990..2100;
/// Smaller numbers count from the start of the recording: as Unix time they would lie before 1974.
pub(crate) const FIRST_UNIX_SECOND: u64 = 100_000_000;
const DAY: i64 = 86_400_000_000;
/// From the day 0 of spreadsheets, 1899-12-30, to 1970-01-01.
const SPREADSHEET_DAYS: i64 = 25_569;

/// How times are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TimeForm {
    /// In words and numbers.
    Text(DateOrder),
    /// A time of day without a date: that of 1970-01-01 in their place.
    OfDay,
    /// Time since 1970, of which so many decimals are a second: 0 are seconds, 3 milliseconds.
    Since1970(u8),
    /// Days as a spreadsheet counts them.
    Days,
    /// A count of this unit.
    Elapsed(TimeUnit),
    /// `2025061608` or `202506160800`.
    Digits,
}

impl TimeForm {
    /// Unix time in the unit that the size of this number suggests.
    pub(crate) fn unix(cell: &str) -> Self {
        Self::Since1970(match fixed_point(cell, 0) {
            Err(_) | Ok(0..100_000_000_000) => 0,
            Ok(100_000_000_000..100_000_000_000_000) => 3,
            Ok(100_000_000_000_000..100_000_000_000_000_000) => 6,
            Ok(_) => 9,
        })
    }

    /// Reads the time of a row; the second cell is its time of day, if that has a column of its own.
    pub(crate) fn read(self, cell: &str, clock: Option<&str>) -> Option<(Clock, Instant)> {
        match self {
            Self::Text(order) => read_text(cell, clock, order),
            Self::OfDay => {
                let clock = moment::read(cell, DateOrder::DayFirst)?.clock?;
                Some((Clock::Civil, Instant(clock)))
            }
            Self::Since1970(digits) => {
                let read = |cell: &str| fixed_point(cell, 6 - digits.min(6)).ok();
                // After more than three digits, a comma cannot part the thousands.
                let with_comma =
                    || read(&cell.replace(',', ".")).filter(|_| cell.find(',') > Some(3));
                let shifted = read(cell).or_else(with_comma)?;
                let unit = 10_u64.pow(u32::from(digits.saturating_sub(6)));
                let micros = i64::try_from(shifted / unit).ok()?;
                Timestamp::from_microsecond(micros).ok()?;
                Some((Clock::Epoch, Instant(micros)))
            }
            Self::Elapsed(unit) => {
                let length = unit.times(1).0;
                let places = length.ilog10().min(6);
                let parts = fixed_point(cell, u8::try_from(places).ok()?).ok()?;
                let micros = i64::try_from(parts.checked_mul(length / 10_u64.pow(places))?).ok()?;
                Timestamp::from_microsecond(micros).ok()?;
                Some((Clock::Epoch, Instant(micros)))
            }
            Self::Digits => Self::Text(DateOrder::YearFirst)
                .read(&format!("{cell:0<14}"), None)
                .filter(|(_, time)| {
                    matches!(cell.len(), 10 | 12) && YEARS.contains(&time.date_time().year())
                }),
            Self::Days => {
                // Spreadsheets show a few decimals of a day, which is enough for the nearest second.
                let billionths =
                    i64::try_from(fixed_point(&cell.replace(',', "."), 9).ok()?).ok()?;
                let seconds = (i128::from(billionths) * 86_400 + 500_000_000) / 1_000_000_000;
                let micros = i64::try_from(seconds).ok()? * 1_000_000 - SPREADSHEET_DAYS * DAY;
                Some((Clock::Civil, Instant(micros)))
            }
        }
    }
}

/// How a column of numbers with this name writes time.
pub(crate) fn form_of_numbers(name: &str, cells: &[&str]) -> TimeForm {
    let is_date = |cell: &&str| {
        matches!(cell.len(), 8 | 14) && moment::read(cell, DateOrder::DayFirst).is_some()
    };
    if !cells.is_empty() && cells.iter().all(is_date) {
        return TimeForm::Text(DateOrder::DayFirst);
    }
    if are_days(name, cells) {
        return TimeForm::Days;
    }
    // One damaged date must not turn all the others into Unix time.
    let dates = cells
        .iter()
        .filter(|cell| TimeForm::Digits.read(cell, None).is_some());
    if 10 * dates.count() > 9 * cells.len() {
        return TimeForm::Digits;
    }
    let first = cells
        .iter()
        .find_map(|&cell| Some((cell, fixed_point(cell, 0).ok()?)));
    let (cell, number) = first.unwrap_or_default();
    match names::unit_of_time(name) {
        // A column `minute` often holds the Unix time at which each minute starts.
        Some(unit)
            if number < FIRST_UNIX_SECOND
                || unit.times(1).as_secs() == 0 && !is_unix_time(cell) =>
        {
            TimeForm::Elapsed(unit)
        }
        _ => TimeForm::unix(cell),
    }
}

/// Whether a number is recognizable as Unix time without a name: from 2001 to 2033, in seconds or a finer unit.
pub(crate) fn is_unix_time(text: &str) -> bool {
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    text.starts_with('1') && matches!(digits, 10 | 13 | 16 | 19) && fixed_point(text, 0).is_ok()
}

/// Whether these are days of a spreadsheet, from 1954 to 2119. As seconds, all of them would lie in the first
/// day of 1970 and be less than a second apart; whole days look like seconds, so the name has to say it.
fn are_days(name: &str, cells: &[&str]) -> bool {
    let days = |cell: &&str| fixed_point(&cell.replace(',', "."), 6).ok();
    let all: Vec<u64> = cells.iter().filter_map(days).collect();
    let name = name.to_ascii_lowercase();
    let is_named = ["date", "day", "datum"]
        .iter()
        .any(|word| name.contains(word));
    let most = if is_named { 31_000_000 } else { 999_999 };
    all.len() >= 2
        && all
            .iter()
            .all(|day| (20_000_000_000..80_000_000_000).contains(day))
        && all
            .array_windows()
            .all(|&[one, next]| one.abs_diff(next) <= most)
}

/// One order of day, month and year, and what the cells have shown about it.
#[derive(Clone, Copy, Debug)]
struct Candidate {
    order: DateOrder,
    is_possible: bool,
    /// All rows so far are equally far apart.
    is_even: bool,
    last: Option<i64>,
    step: Option<i64>,
}

/// Finds out in which order the dates of a column are written.
#[derive(Debug)]
pub(crate) struct Orders {
    candidates: [Candidate; 3],
    first: Option<String>,
}

impl Orders {
    pub(crate) fn new() -> Self {
        Self {
            candidates: DateOrder::ALL.map(|order| Candidate {
                order,
                is_possible: true,
                is_even: true,
                last: None,
                step: None,
            }),
            first: None,
        }
    }

    /// Learns from a row. True if nothing is open any more.
    pub(crate) fn see(&mut self, cell: &str, clock: Option<&str>) -> bool {
        let read = |order| {
            TimeForm::Text(order)
                .read(cell, clock)
                .map(|(_, Instant(micros))| micros)
        };
        let times = self.candidates.map(|candidate| read(candidate.order));
        if times == [None; 3] {
            // Not a time in any order: the row will be refused or passed over for it.
            return false;
        }
        self.first.get_or_insert_with(|| cell.to_owned());
        for (candidate, time) in self.candidates.iter_mut().zip(times) {
            let Some(time) = time else {
                candidate.is_possible = false;
                continue;
            };
            if let Some(step) = candidate
                .last
                .map(|last| time - last)
                .filter(|&step| step != 0)
            {
                candidate.is_even &= *candidate.step.get_or_insert(step) == step;
            }
            candidate.last = Some(time);
        }
        let is_one = times.array_windows().all(|[one, next]| one == next);
        is_one || self.possible().count() == 1
    }

    fn possible(&self) -> impl Iterator<Item = &Candidate> {
        self.candidates
            .iter()
            .filter(|candidate| candidate.is_possible)
    }

    /// The order, or the question that is left.
    pub(crate) fn decide(&self) -> Result<DateOrder, Question> {
        let text = self.first.as_deref().unwrap_or_default();
        let mut possible: Vec<&Candidate> = self.possible().collect();
        let has_years = text
            .split(|next: char| !next.is_ascii_digit())
            .any(|part| part.len() == 4);
        if has_years {
            // The year shows by itself.
            possible.retain(|candidate| candidate.order != DateOrder::YearFirst);
        }
        // Dates with points put the day first, wherever they are used.
        if has_dotted_date(text) {
            possible.retain(|candidate| candidate.order == DateOrder::DayFirst);
        }
        // Rows that are equally far apart in one order only are written in that order.
        if possible
            .iter()
            .filter(|candidate| candidate.is_even && candidate.step.is_some())
            .count()
            == 1
        {
            possible.retain(|candidate| candidate.is_even);
        }
        let means = |order| {
            let day = moment::read(text, order).and_then(|moment| moment.day);
            day.map(|day| Instant(day).date_time().date())
        };
        match possible[..] {
            [] => Ok(DateOrder::DayFirst),
            [only] => Ok(only.order),
            [first, ..]
                if possible
                    .iter()
                    .all(|each| means(each.order) == means(first.order)) =>
            {
                Ok(first.order)
            }
            _ => Err(Question {
                what: format!("`{text}` may be {}", {
                    let dates = possible.iter().map(|each| words(means(each.order)));
                    dates.collect::<Vec<_>>().join(" or ")
                }),
                answers: possible
                    .iter()
                    .map(|each| Answer {
                        choice: Choice::Dates(each.order),
                        means: words(means(each.order)),
                    })
                    .collect(),
            }),
        }
    }
}

/// Whether a time starts with a date such as `16.06.2025`.
pub(crate) fn has_dotted_date(text: &str) -> bool {
    let date = text.split([' ', ',']).next().unwrap_or_default();
    date.matches('.').count() == 2
}

/// `5 June 2025`
fn words(date: Option<jiff::civil::Date>) -> String {
    const MONTHS: [&str; 12] = [
        "January",
        "February",
        "March",
        "April",
        "May",
        "June",
        "July",
        "August",
        "September",
        "October",
        "November",
        "December",
    ];
    date.map_or_else(String::new, |date| {
        let month = MONTHS[usize::try_from(date.month() - 1).unwrap_or(0)];
        format!("{} {month} {}", date.day(), date.year())
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use quorate_traces::time::moment::Moment;
    use quorate_traces::time::usual;

    use super::{Clock, DateOrder, Instant, form_of_numbers, moment};

    #[test]
    fn numbers_are_told_by_their_size() {
        let cases: [(&str, &[&str], &str); 8] = [
            ("time", &["1750060800", "1750064400"], "2025-06-16T08:00:00"),
            ("time", &["1750060800000"], "2025-06-16T08:00:00"),
            ("time", &["1750060800000000"], "2025-06-16T08:00:00"),
            ("time", &["1750060800000000000"], "2025-06-16T08:00:00"),
            (
                "time",
                &["45824.33333", "45824.37500"],
                "2025-06-16T08:00:00",
            ),
            ("date", &["45824", "45825"], "2025-06-16T00:00:00"),
            ("day", &["20250616", "20250617"], "2025-06-16T00:00:00"),
            ("time", &["45824", "45825"], "1970-01-01T12:43:44"),
        ];
        for (name, cells, expected) in cases {
            let (_, time) = form_of_numbers(name, cells)
                .read(cells[0], None)
                .expect("it is a time");
            assert_eq!(time.date_time().to_string(), expected, "{cells:?}");
        }
    }

    proptest! {
        /// The quick reader of usual dates agrees with the one of all others.
        #[test]
        fn both_readers_agree(
            text in "(19[789]|20[0-9])[0-9]-[01][0-9]-[0-3][0-9]([Tt ][012][0-9]:[0-6][0-9](:[0-5][0-9]([.][0-9]{1,6})?)?(|Z|z|[+-][012][0-9]:?[0-6][0-9]))?"
        ) {
            if let Some((clock, Instant(time))) = usual::read(&text) {
                let Moment { day, clock: of_day, ahead } = moment::read(&text, DateOrder::DayFirst).expect("a date");
                let read = day.expect("a day") + of_day.unwrap_or(0) - ahead.unwrap_or(0);
                prop_assert_eq!((clock == Clock::Utc, time), (ahead.is_some(), read), "{}", text);
            }
        }
    }
}
