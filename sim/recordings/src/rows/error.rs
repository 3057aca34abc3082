//! Errors in trace files, with their positions.

use std::fmt;

use jiff::civil::DateTime;

use crate::encoding::advice;

const EXTRA_FIELD: &str =
    "; put a number with a comma, such as 2,74 or 90,000, in quotes, or name every column";

/// The reason why a file is not a valid load trace. Lines count from 1.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TraceError {
    /// The file is larger than the limit.
    #[error("the file has {bytes} bytes, the limit is {limit}")]
    TooManyBytes {
        /// The file's size in bytes.
        bytes: usize,
        /// The maximum size in bytes.
        limit: usize,
    },
    /// There are more rows than the limit.
    #[error("line {line}: more than {limit} rows")]
    TooManyRows {
        /// The line of the first row beyond the limit.
        line: u64,
        /// The maximum number of rows.
        limit: usize,
    },
    /// The file has fewer than the two rows needed to determine the time step.
    #[error("a trace needs at least two rows, the file has {rows}")]
    TooFewRows {
        /// The number of rows in the file.
        rows: usize,
    },
    /// The file has only one column, but needs a time and a value.
    #[error("line {line}: a trace needs a time and a number, separated by a comma")]
    OneColumn {
        /// The first line.
        line: u64,
    },
    /// A row has more or fewer fields than the table has columns.
    #[error(
        "line {line}: expected {expected} fields, found {found}{}",
        if *.found > *.expected { EXTRA_FIELD } else { "" }
    )]
    Ragged {
        /// The line of the error.
        line: u64,
        /// How many columns the table has.
        expected: usize,
        /// The number of fields in this row.
        found: usize,
    },
    /// The text is not JSON, or not the response to a range query.
    #[error("line {line}: {what}")]
    Json {
        /// The line of the error.
        line: u64,
        /// A description of the error.
        what: String,
    },
    /// The Prometheus response reports that the query failed.
    #[error("the Prometheus query failed: {0}")]
    QueryFailed(String),
    /// No series has the labels that were asked for.
    #[error("{}", no_series(*.series))]
    NoSeries {
        /// How many series there are.
        series: usize,
    },
    /// Several series match the requested labels, and summing them was not requested.
    #[error(
        "{series} series match; select one by label or sum them: {}{}",
        .first.join(" "),
        if *.series > .first.len() { " …" } else { "" }
    )]
    SeveralSeries {
        /// The number of matching series.
        series: usize,
        /// The first ten matching series.
        first: Vec<String>,
    },
    /// A sample of a series is invalid.
    #[error("line {line}, series {series}: {fault}")]
    Sample {
        /// The line of the error.
        line: u64,
        /// The series that contains the sample.
        series: String,
        /// The reason why the sample is invalid.
        fault: FieldFault,
    },
    /// A field is invalid.
    #[error("line {line}, {column}: {fault}")]
    Field {
        /// The line of the error.
        line: u64,
        /// The column of the invalid field.
        column: Column,
        /// The reason why the field is invalid.
        fault: FieldFault,
    },
}

impl TraceError {
    /// Its line, if it has one.
    pub(crate) fn line_mut(&mut self) -> Option<&mut u64> {
        match self {
            Self::TooManyRows { line, .. }
            | Self::OneColumn { line }
            | Self::Ragged { line, .. }
            | Self::Json { line, .. }
            | Self::Sample { line, .. }
            | Self::Field { line, .. } => Some(line),
            Self::TooManyBytes { .. }
            | Self::TooFewRows { .. }
            | Self::QueryFailed(_)
            | Self::NoSeries { .. }
            | Self::SeveralSeries { .. } => None,
        }
    }
}

/// The number and name of a column in a recorded load file, for error messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Column {
    /// The column's number, counted from 1.
    pub number: usize,
    /// The column's name, if the file has a header.
    pub name: Option<String>,
}

/// The reason why a field of a trace file is invalid. Quoted text is truncated to 40 characters.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FieldFault {
    /// The text is not a time.
    #[error("`{0}` is not a time (YYYY-MM-DD hh:mm:ss, ISO 8601, or seconds since 1970){advice}", advice = advice(.0))]
    NotATime(String),
    /// The time has a different format from that of the first row.
    #[error("`{0}` uses a different time format than the first row")]
    OtherClock(String),
    /// The time is not later than the previous row's, and the row is not an exact duplicate.
    #[error("{time} is not later than {previous} in the previous row")]
    NotLater {
        /// The time of this row.
        time: DateTime,
        /// The time of the row before.
        previous: DateTime,
    },
    /// A sample is not a pair of a time and a text.
    #[error("`{0}` is not a sample such as [1700000000, \"12.5\"]")]
    NotASample(String),
    /// The text is not a decimal number.
    #[error("`{0}` is not a number{advice}", advice = advice(.0))]
    NotANumber(String),
    /// The number is negative.
    #[error("`{0}` is negative")]
    Negative(String),
    /// The number is greater than 10^12.
    #[error("`{0}` is larger than 10^12")]
    TooLarge(String),
}

impl fmt::Display for Column {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.name {
            Some(name) => write!(f, "column {} ({name})", self.number),
            None => write!(f, "column {}", self.number),
        }
    }
}

fn no_series(series: usize) -> String {
    match series {
        0 => String::from("the file contains no series"),
        _ => format!("none of the {series} series has the requested labels"),
    }
}
