//! The rows that a reader collects, whatever the format of the file, and the trace that they become.

mod content;
mod error;
mod hash;
mod options;

pub use error::{Column, FieldFault, TraceError};
pub use options::{BadRows, Combine, Limits, MAX_REPORTED, ReadReport, SeriesChoice};

pub(crate) use content::{Content, count_milli, cut};
pub(crate) use hash::LineHash;

use quorate_base::Micros;
use quorate_traces::{MAX_COUNT_MILLI, Trace, TraceHash, most_common_distance};

/// Turns the collected rows into a trace. With `seconds`, their numbers are rates for that many seconds. Otherwise
/// they are counts.
pub(crate) fn trace_of(
    name: &str,
    content: Content,
    seconds: Option<u64>,
    hash: TraceHash,
) -> Result<(Trace, ReadReport), TraceError> {
    let Content {
        mut rows,
        start,
        report,
        ..
    } = content;
    let Some((_, start)) = start.filter(|_| rows.len() >= 2) else {
        // The report is lost with the trace, so the error must tell why rows were skipped.
        let cause = report.first_skipped.into_iter().next();
        return Err(cause.unwrap_or(TraceError::TooFewRows { rows: rows.len() }));
    };
    let step = most_common_distance(&rows);
    if let Some(seconds) = seconds {
        for row in &mut rows {
            row.count_milli = count_of(row.count_milli, step, seconds);
        }
    }
    Ok((Trace::with_rows(name, rows, step, start, hash), report))
}

/// What a rate for so many seconds comes to in one step, rounded half up; at most what one row may hold.
fn count_of(rate_milli: u64, step: Micros, seconds: u64) -> u64 {
    let micros = u128::from(seconds) * 1_000_000;
    let count = (u128::from(rate_milli) * u128::from(step.0)).saturating_add(micros / 2) / micros;
    u64::try_from(count)
        .unwrap_or(u64::MAX)
        .min(MAX_COUNT_MILLI)
}
