//! Counts the lines of any log that has a timestamp on each line.

use quorate_traces::time::{DateOrder, Instant};

use super::cell::Cell;
use super::choices::{Choices, Meaning, OpenError};
use super::events::{self, Events};
use super::sample::Sample;
use super::stamp::{self, Stamp};
use super::time::Orders;
use super::{Found, TextFile, form, names, spacing};
use crate::rows::{ReadReport, SeriesChoice, TraceError};

/// This many lines tell whether a file is a log.
const SAMPLED: usize = 200;
const YEAR: i64 = 365 * 86_400_000_000;
/// Words that mark a line as a request.
const REQUESTS: [&str; 8] = [
    "GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS", "REQUEST",
];

/// The kind of timestamp in a file that is a log. `None` if it is a table, or neither.
pub(crate) fn detect(head: &str, sample: &Sample, choices: &Choices) -> Option<Stamp> {
    let lines = head.split(['\n', '\r']).filter(|line| !is_filler(line));
    let lines: Vec<&str> = lines.take(SAMPLED).collect();
    let are_most =
        |such: fn(&str) -> bool| 2 * lines.iter().filter(|line| such(line)).count() >= lines.len();
    let width = sample.width();
    let header = width.and_then(|width| sample.header(width).1);
    // Split at spaces, any sentence looks like a header.
    let is_header = |names: Vec<String>| {
        let is_full = names.iter().filter(|name| name.is_empty()).count() <= 1;
        sample.splitting.separator != b' '
            || is_full && names.iter().any(|name| names::is_time(name))
    };
    if header.is_some_and(is_header) && !are_most(is_common_format) {
        return None;
    }
    let (stamp, times) = Stamp::ALL.into_iter().find_map(|stamp| {
        let time = |line: &&str| {
            let found = DateOrder::ALL
                .into_iter()
                .find_map(|order| stamp.find(line, order));
            found.map(|(_, (_, time))| time)
        };
        let times: Vec<Instant> = lines.iter().filter_map(time).collect();
        (!times.is_empty() && 2 * times.len() >= lines.len()).then_some((stamp, times))
    })?;
    let has_text = sample.rows().all(|row| row.iter().any(Cell::is_word))
        && width.is_none_or(|width| width > 3);
    let wants_values = choices.column.is_some()
        || choices.numbers.is_some()
        || choices.series != SeriesChoice::default();
    let is_log = are_most(is_access)
        || choices.numbers == Some(Meaning::Events)
        || has_text && !wants_values && spacing::are_arrivals(&times);
    is_log.then_some(stamp)
}

/// Counts the lines that are requests or, if hardly any look like one, all lines with a timestamp.
pub(crate) fn read(
    source: &mut TextFile,
    stamp: Stamp,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Found, OpenError> {
    let order = match choices.dates {
        Some(order) => order,
        None if stamp == Stamp::Dated => date_order(source, progress)?,
        None => DateOrder::DayFirst,
    };
    let (mut all, mut requests) = (Events::default(), Events::default());
    let mut report = ReadReport::default();
    let mut latest = 0;
    let hash = source.lines(progress, &mut |number, untrimmed| {
        let line = untrimmed.trim();
        match stamp.find(line, order).filter(|_| !line.starts_with('#')) {
            Some((_, (clock, Instant(mut time)))) => {
                if stamp == Stamp::Yearless {
                    // January follows December.
                    time += (latest - time + YEAR / 2).max(0) / YEAR * YEAR;
                    latest = time;
                }
                all.count((clock, Instant(time)), 1_000);
                if is_request(line) {
                    requests.count((clock, Instant(time)), 1_000);
                }
            }
            // The first line may be a header.
            None if is_filler(untrimmed) || number == 1 => {}
            // Other programs write into such logs, too.
            None => report.skip(TraceError::Json {
                line: number,
                what: "the line has no timestamp".into(),
            }),
        }
    })?;
    let mut notes = Vec::new();
    let (lines, counted) = (all.len(), requests.len());
    let has_requests = 10 * counted >= lines;
    if !has_requests {
        notes.push("every line with a timestamp was counted as one request".into());
    } else if counted < lines {
        notes.push(format!(
            "{counted} of {lines} lines look like requests, and only those were counted"
        ));
    }
    if stamp == Stamp::Yearless {
        notes.push("the timestamps have no year, so the trace starts in 1970".into());
    }
    let mut content = if has_requests { requests } else { all }.into_content(choices)?;
    content.report = report;
    let load = format!(
        "log lines, grouped by {}",
        form::span(events::step(&content))
    );
    Ok(Found {
        notes,
        ..Found::new(content, "the log timestamps".into(), load, hash)
    })
}

/// The order of day and month, from the head of the file or, if that leaves it open, from all of it.
fn date_order(
    source: &mut TextFile,
    progress: &mut dyn FnMut(u64),
) -> Result<DateOrder, OpenError> {
    let mut orders = Orders::new();
    let mut see = |line: &str| {
        let line = line.trim();
        let found = DateOrder::ALL
            .into_iter()
            .find_map(|order| Stamp::Dated.find(line, order));
        !line.starts_with('#') && found.is_some_and(|(text, _)| orders.see(&text, None))
    };
    let mut is_clear = String::from_utf8_lossy(&source.head()?)
        .lines()
        .take(SAMPLED)
        .any(&mut see);
    if !is_clear {
        source.lines(progress, &mut |_, line| is_clear = is_clear || see(line))?;
    }
    Ok(orders.decide()?)
}

/// Whether a line is empty, a comment, or the continuation of an entry such as a stack trace.
fn is_filler(line: &str) -> bool {
    let text = line.as_bytes().trim_ascii_start();
    let is_indented = text.len() < line.len();
    text.first()
        .is_none_or(|&first| first == b'#' || is_indented && first.is_ascii_alphabetic())
}

/// Whether a line is certainly from an access log.
fn is_access(line: &str) -> bool {
    is_common_format(line) || line.contains("HTTP/")
}

/// Whether a line has a quoted request after brackets, as in the Common Log Format.
fn is_common_format(line: &str) -> bool {
    line.contains("] \"")
}

fn is_request(line: &str) -> bool {
    is_access(line) || stamp::words(line).any(|word| REQUESTS.contains(&&line[word]))
}
