//! How a file is read, and what was met on the way.
//!
//! A recording from a real system has holes, repeats and lines that a logger cut in half. By default
//! the first bad row is an error with its place, because a load with rows missing is another load.
//! An option goes on all the same, with a list of what was left out.
//!
//! The rules:
//!
//! - A row at the time of the row before, with the same number, is a *repeat*: dropped and counted.
//! - A row at the time of the row before with another number, a row before that time, and a row
//!   that cannot be read are *bad*: an error, or skipped and reported. The row that came first stays.
//! - A sample of Prometheus that is not a number (`NaN`, an infinity, the marker of a stale series) is
//!   *absent*: there is no row, and the place is a gap.
//! - A gap stays a gap. What is played in its place is for [`Refinement`](quorate_traces::Refinement)
//!   to say, and is never decided here.

use std::fmt::Write as _;

use super::error::TraceError;

/// The handling of invalid rows in a trace file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum BadRows {
    /// An invalid row makes the whole file an error.
    #[default]
    Refuse,
    /// An invalid row is skipped and reported.
    Skip,
}

/// The selection of series to read from a Prometheus response.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SeriesChoice {
    /// Names and values of labels that a series must have.
    pub labels: Vec<(String, String)>,
    /// The handling of several matching series.
    pub combine: Combine,
}

impl SeriesChoice {
    /// What of it belongs to the identity of a trace: nothing, if there was no choice.
    pub(crate) fn identity(&self) -> String {
        let mut text = String::new();
        for (name, value) in &self.labels {
            let _ = write!(text, "{name}={value:?},");
        }
        if self.combine == Combine::Sum {
            text.push_str("sum");
        }
        text
    }
}

/// Whether several Prometheus time series that match a selection are summed into one load, or are an error.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Combine {
    /// Exactly one series must match.
    #[default]
    Single,
    /// The matching series are summed at each timestamp. As in Prometheus, a series without a sample at a timestamp
    /// adds nothing; such timestamps are counted in the report.
    Sum,
}

/// A report on the skipped rows, duplicates and missing samples of a trace file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReadReport {
    /// The number of invalid rows that were skipped.
    pub skipped: u64,
    /// The errors of the first skipped rows, at most [`MAX_REPORTED`].
    pub first_skipped: Vec<TraceError>,
    /// The number of rows that duplicate the previous row.
    pub repeats: u64,
    /// The number of samples whose value is not a number.
    pub absent: u64,
    /// The series that were read, as Prometheus writes them; none for CSV.
    pub series: Vec<String>,
    /// The number of timestamps at which some of the selected series have no sample.
    pub partial: u64,
}

/// The maximum number of skipped rows that the report on reading a load file lists individually.
pub const MAX_REPORTED: usize = 100;

impl ReadReport {
    /// True if skipped rows are only counted from now on.
    pub(crate) fn list_is_full(&self) -> bool {
        self.first_skipped.len() >= MAX_REPORTED
    }

    /// Notes a row that is left out.
    pub(crate) fn skip(&mut self, error: TraceError) {
        self.skipped += 1;
        if !self.list_is_full() {
            self.first_skipped.push(error);
        }
    }
}

/// Limits on the size of a trace file. The rows of a trace stay in memory, 16 bytes each.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum file size, in bytes.
    pub bytes: usize,
    /// The maximum number of rows.
    pub rows: usize,
}
