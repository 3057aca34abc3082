//! Options for reading an ambiguous file, and the questions that ask for them.

use std::borrow::Cow;
use std::fmt;

use quorate_base::Micros;
use quorate_traces::LoadUnit;
use quorate_traces::time::DateOrder;

use crate::rows::{BadRows, Combine, Limits, SeriesChoice, TraceError};

/// Options for reading a load file. Omitted options are detected from the file, or requested by a [`Question`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Choices {
    /// The limits on the file's size.
    pub limits: Limits,
    /// Whether an invalid row is an error or is skipped.
    pub bad_rows: BadRows,
    /// The column with the load: its name, or its number from 1 on.
    pub column: Option<String>,
    /// Whether the values are counts, rates, running totals or single requests.
    pub numbers: Option<Meaning>,
    /// The series to read if the file has several, and whether to add them up.
    pub series: SeriesChoice,
    /// The order of day, month and year in dates such as `05/06/2025`.
    pub dates: Option<DateOrder>,
    /// The decimal separator in numbers such as `1.234` or `1,234`.
    pub decimal: Option<DecimalSign>,
    /// The unit of times that are plain numbers.
    pub times: Option<TimeUnit>,
    /// Whether to determine the [unit](quorate_traces::Trace::unit) of the load, which is otherwise taken for requests.
    ///
    /// CPU usage may be a total, one series for each pod, cumulative counters, or an average beside a column of replica
    /// counts.
    pub detects_unit: bool,
    /// The unit of the load. It needs [`detects_unit`](Self::detects_unit).
    pub unit: Option<LoadUnit>,
    /// Whether an implausible reading, such as a latency taken as the load, is a [`Question`] instead of a note.
    /// True by default.
    pub strict: bool,
    /// Takes the first of several columns that could be the load, instead of asking.
    pub(crate) takes_first: bool,
}

impl Default for Choices {
    /// Any file of at most 2^25 rows, which is a year of seconds and half a gigabyte of memory.
    fn default() -> Self {
        Self {
            limits: Limits {
                bytes: usize::MAX,
                rows: 1 << 25,
            },
            bad_rows: BadRows::Refuse,
            column: None,
            numbers: None,
            series: SeriesChoice::default(),
            dates: None,
            decimal: None,
            times: None,
            detects_unit: false,
            unit: None,
            strict: true,
            takes_first: false,
        }
    }
}

impl Choices {
    /// Returns the options of [`parse`](crate::parse), for a caller that can ask few questions.
    ///
    /// If several columns could be the load, the first is taken. An implausible reading is a note. A file may have
    /// 256 MiB and 8,000,000 rows, which is three months of seconds.
    pub fn lenient() -> Self {
        Self {
            limits: Limits {
                bytes: 256 << 20,
                rows: 8_000_000,
            },
            strict: false,
            takes_first: true,
            ..Self::default()
        }
    }

    pub(crate) fn is_cpu(&self) -> bool {
        self.unit.is_some_and(|unit| unit != LoadUnit::Requests)
    }

    /// Returns these options for reading a load file, with the one option `choice` set.
    #[must_use]
    pub fn with(mut self, choice: Choice) -> Self {
        match choice {
            Choice::Column(name) => self.column = Some(name),
            Choice::Series { label, value } => self.series.labels.push((label, value)),
            Choice::Sum => self.series.combine = Combine::Sum,
            Choice::Dates(order) => self.dates = Some(order),
            Choice::Decimal(sign) => self.decimal = Some(sign),
            Choice::Times(unit) => self.times = Some(unit),
            Choice::Unit(unit) => self.unit = Some(unit),
            Choice::Numbers(meaning) => self.numbers = Some(meaning),
        }
        self
    }
}

/// How the values in a recorded load file translate into requests: as counts, rates, running totals or one request per
/// row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Meaning {
    /// Each value is the number of requests in one time step.
    Counts,
    /// Each value is a rate in requests per second.
    Rates,
    /// Each value is a running total, so the load is the increase from row to row.
    Increases,
    /// Each row is one request, whatever its numbers are.
    Events,
}

/// The decimal separator of the numbers in a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum DecimalSign {
    /// A decimal point, as in `1,234.5`.
    Point,
    /// A decimal comma, as in `1.234,5`.
    Comma,
}

/// The unit of times that are plain numbers, counted from 1970 or from the start of the recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TimeUnit {
    /// Microseconds.
    Microseconds,
    /// Milliseconds.
    Milliseconds,
    /// Seconds.
    Seconds,
    /// Minutes.
    Minutes,
    /// Hours.
    Hours,
    /// Days of 24 hours.
    Days,
}

impl TimeUnit {
    pub(crate) const ALL: [Self; 6] = [
        Self::Microseconds,
        Self::Milliseconds,
        Self::Seconds,
        Self::Minutes,
        Self::Hours,
        Self::Days,
    ];

    /// The length of `count` units.
    pub(crate) fn times(self, count: u64) -> Micros {
        Micros(count.saturating_mul(match self {
            Self::Microseconds => 1,
            Self::Milliseconds => 1_000,
            Self::Seconds => 1_000_000,
            Self::Minutes => 60_000_000,
            Self::Hours => 3_600_000_000,
            Self::Days => 86_400_000_000,
        }))
    }

    /// The unit's name, followed by its other spellings.
    pub(crate) fn names(self) -> &'static [&'static str] {
        match self {
            Self::Microseconds => &["microseconds", "micros", "usec", "us"],
            Self::Milliseconds => &["milliseconds", "millis", "msec", "ms"],
            Self::Seconds => &["seconds", "second", "secs", "sec", "s"],
            Self::Minutes => &["minutes", "minute", "mins", "min"],
            Self::Hours => &["hours", "hour", "hrs", "hr", "h"],
            Self::Days => &["days", "day"],
        }
    }
}

/// One option that says how to interpret a recorded load file, such as which column holds the load or the order of day
/// and month. It displays as the corresponding command-line option.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Choice {
    /// The load is in this column.
    Column(String),
    /// Selects the series that have this label.
    Series {
        /// The name of the label.
        label: String,
        /// The value of the label.
        value: String,
    },
    /// The series are added.
    Sum,
    /// Dates have this order of day, month and year.
    Dates(DateOrder),
    /// Numbers have this decimal separator.
    Decimal(DecimalSign),
    /// The values have this meaning.
    Numbers(Meaning),
    /// Times that are plain numbers have this unit.
    Times(TimeUnit),
    /// The load has this unit.
    Unit(LoadUnit),
}

impl fmt::Display for Choice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Column(name) => write!(f, "--column {}", shell_word(name)),
            Self::Series { label, value } => {
                write!(f, "--series {}={}", shell_word(label), shell_word(value))
            }
            Self::Times(unit) => write!(f, "--times {}", unit.names()[0]),
            Self::Unit(unit) => write!(f, "--unit {}", unit.name()),
            Self::Sum => f.write_str("--sum"),
            Self::Dates(DateOrder::DayFirst) => f.write_str("--dates day-first"),
            Self::Dates(DateOrder::MonthFirst) => f.write_str("--dates month-first"),
            Self::Dates(DateOrder::YearFirst) => f.write_str("--dates year-first"),
            Self::Decimal(DecimalSign::Point) => f.write_str("--decimal point"),
            Self::Decimal(DecimalSign::Comma) => f.write_str("--decimal comma"),
            Self::Numbers(Meaning::Counts) => f.write_str("--numbers counts"),
            Self::Numbers(Meaning::Rates) => f.write_str("--numbers rates"),
            Self::Numbers(Meaning::Increases) => f.write_str("--numbers increases"),
            Self::Numbers(Meaning::Events) => f.write_str("--numbers events"),
        }
    }
}

/// Quotes a word for a POSIX shell, if it needs that.
pub fn shell_word(word: &str) -> Cow<'_, str> {
    // The word is only shown, and a name from a file may contain anything.
    let quoter = shlex::Quoter::new().allow_nul(true);
    quoter.quote(word).expect("only NUL can fail")
}

/// One way to resolve an ambiguity in a load file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The option to add to the [`Choices`].
    pub choice: Choice,
    /// The interpretation that the option leads to, such as `5 June 2025`.
    pub means: String,
}

impl Answer {
    pub(crate) fn events() -> Self {
        Self {
            choice: Choice::Numbers(Meaning::Events),
            means: "count each row as one request".into(),
        }
    }
}

/// An ambiguity in a load file that the user must resolve.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Question {
    /// A one-sentence description of the ambiguity.
    pub what: String,
    /// The options that would resolve the ambiguity; never empty.
    pub answers: Vec<Answer>,
}

impl fmt::Display for Question {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}; choose one of", self.what)?;
        for Answer { choice, means } in &self.answers {
            write!(f, "\n  {choice}    ({means})")?;
        }
        Ok(())
    }
}

/// The reason why a file cannot be opened as a load trace.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum OpenError {
    /// The file is malformed, or is not a load trace.
    Refused(TraceError),
    /// The file can be interpreted in more than one way.
    Unclear(Question),
    /// Reading the file failed with an I/O error.
    Unreadable(String),
}

impl fmt::Display for OpenError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Refused(error) => error.fmt(f),
            Self::Unclear(question) => question.fmt(f),
            Self::Unreadable(error) => f.write_str(error),
        }
    }
}

impl std::error::Error for OpenError {}

impl From<TraceError> for OpenError {
    fn from(error: TraceError) -> Self {
        Self::Refused(error)
    }
}

impl From<Question> for OpenError {
    fn from(question: Question) -> Self {
        Self::Unclear(question)
    }
}
