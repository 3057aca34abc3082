//! Recorded loads as people have them: tables of spreadsheets and databases, exports of dashboards, answers of
//! monitoring systems, logs of web servers and load generators.
//!
//! What a file does not say, such as whether `05/06/2025` is in May or in June, is found in its other rows or
//! asked for by a [`Question`]: a load that was misread looks like any other, and so do the decisions about it.
//!
//! A table is read row by row and never held whole. Its beginning tells where things are.
//!
//! ```
//! use quorate_base::Micros;
//!
//! let csv = "period,count\n2026-01-01 00:00:00,60\n2026-01-01 00:01:00,600\n";
//! let trace = quorate_recordings::parse("two minutes", csv)?;
//! assert_eq!(trace.step(), Micros::from_secs(60));
//! assert_eq!(trace.peak_milli(), 600_000);
//! # Ok::<(), quorate_recordings::TraceError>(())
//! ```
#![warn(clippy::missing_errors_doc)]
#![cfg_attr(docsrs, feature(doc_cfg))]

mod answers;
mod artillery;
mod cell;
mod choices;
mod columns;
mod cpu;
mod encoding;
mod events;
mod foreign;
mod form;
mod json;
mod layout;
mod log;
mod migrations;
mod names;
mod number;
mod objects;
mod outline;
mod partial;
mod plausibility;
mod prometheus;
mod record;
mod rows;
mod sample;
mod separator;
mod series;
mod spacing;
mod stamp;
mod table;
mod text_file;
mod time;
mod writing;

pub use choices::{Answer, Choice, Choices, DecimalSign, Meaning, OpenError, Question, TimeUnit};
pub use encoding::{Encoding, decoded};
pub use form::Form;
pub use quorate_traces::time::DateOrder;
pub use rows::{
    BadRows, Column, Combine, FieldFault, Limits, MAX_REPORTED, ReadReport, SeriesChoice,
    TraceError,
};
pub use text_file::TextFile;

// The workbench quotes its command line in the same way as a `Choice`.
#[doc(hidden)]
pub use choices::shell_word;

// The advisor looks for the same column.
#[doc(hidden)]
pub use names::counts_replicas;

use quorate_traces::Trace;
use quorate_traces::time::Instant;

use layout::{Layout, Load};
use rows::{Content, LineHash};
use sample::Sample;
use spacing::Spacing;
use time::TimeForm;
use writing::Writing;

/// A trace read from a file, with the detected layout and any warnings.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Opened {
    /// The trace that was read.
    pub trace: Trace,
    /// The report on skipped and repeated rows.
    pub report: ReadReport,
    /// The detected layout of the file.
    pub form: Form,
    /// Warnings for the user about how the file was read, as sentences.
    pub notes: Vec<String>,
    /// The names of the other numeric columns.
    columns: Vec<String>,
    /// The name of the load's column or of its first series.
    name: String,
    /// The last character of the first value, such as the `m` of `250m`.
    suffix: Option<char>,
    /// The time of each row in the file, if jitter moved the rows of the trace. Otherwise empty.
    recorded_times: Vec<Instant>,
}

/// What a way of reading finds.
struct Found {
    content: Content,
    /// What was taken for the times, and what for the load.
    times: String,
    load: String,
    /// For how many seconds the numbers are, if the file says that they are rates.
    seconds: Option<u64>,
    /// The name of the load, which tells a counter.
    name: String,
    suffix: Option<char>,
    /// What of the choice belongs to the identity of the trace.
    identity: String,
    hash: LineHash,
    origin: Origin,
    /// The name of the time column, if it counts from the start in a unit that was assumed.
    without_unit: Option<String>,
    /// The names of the other numeric columns.
    columns: Vec<String>,
    recorded_times: Vec<Instant>,
    notes: Vec<String>,
}

/// Where the values come from, as far as that decides how they can be read.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// Rows, which could also be counted.
    Table,
    /// A series that the file declares to be a cumulative counter.
    Counter,
    Other,
}

impl Found {
    fn new(content: Content, times: String, load: String, hash: LineHash) -> Self {
        Self {
            content,
            times,
            load,
            seconds: None,
            name: String::new(),
            suffix: None,
            identity: String::new(),
            hash,
            origin: Origin::Other,
            without_unit: None,
            columns: Vec::new(),
            recorded_times: Vec::new(),
            notes: Vec::new(),
        }
    }

    /// What the file says that its values are.
    fn meaning(&self) -> Meaning {
        match self.seconds {
            _ if self.origin == Origin::Counter => Meaning::Increases,
            Some(_) => Meaning::Rates,
            None => Meaning::Counts,
        }
    }

    /// For how many seconds the numbers are, if they are read as rates.
    fn seconds_of_rates(&self) -> u64 {
        let name = self.name.split('{').next().unwrap_or_default();
        let possible = || number::seconds_of_possible_rate(name);
        self.seconds.or_else(possible).unwrap_or(1)
    }

    /// The choices that belong to the hash of the trace.
    fn selection(&self, numbers: Meaning, choices: &Choices) -> String {
        let numbers = match numbers {
            Meaning::Increases => "increases",
            Meaning::Counts | Meaning::Rates if numbers != self.meaning() => "other numbers",
            _ => "",
        };
        let unit = choices.times.filter(|&unit| unit != TimeUnit::Seconds);
        choices.series.identity()
            + &self.identity
            + numbers
            + unit.map_or("", |unit| unit.names()[0])
    }
}

/// Reads a load trace in any supported format. `name` is its display name, and `progress` receives the number of
/// bytes read.
///
/// The supported formats are:
///
/// - tables with any delimiter, decimal separator and time format,
/// - JSON responses of Prometheus, Grafana, CloudWatch, Datadog, Azure Monitor, Google Cloud Monitoring,
///   `InfluxDB`, Elasticsearch and Graphite,
/// - JSON objects, one per line,
/// - results of Artillery, k6, Locust and `JMeter`,
/// - any log with a timestamp on each line.
///
/// # Errors
///
/// Fails if `file` cannot be read, is not a valid trace within the limits, or has an ambiguity that `choices` does
/// not resolve.
pub fn open(
    name: &str,
    file: &mut TextFile<'_>,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Opened, OpenError> {
    if choices.detects_unit {
        cpu::read_with_unit(name, file, choices, progress)
    } else {
        read(name, file, choices, progress)
    }
}

/// Parses a trace from a file's text. `name` is its display name.
///
/// [`open`] lists the formats. If several columns could be the load, this takes the one named `count`, `value` or
/// `requests`, or else the first numeric one.
///
/// # Errors
///
/// Fails if the text is not a valid trace, is ambiguous, or exceeds the limits of [`Choices::lenient`].
pub fn parse(name: &str, text: &str) -> Result<Trace, TraceError> {
    let mut file = TextFile::from_text(text);
    match read(name, &mut file, &Choices::lenient(), &mut |_| {}) {
        Ok(opened) => Ok(opened.trace),
        Err(OpenError::Refused(error)) => Err(error),
        Err(other) => Err(TraceError::Json {
            line: 1,
            what: other.to_string(),
        }),
    }
}

/// Reads a trace in any format, without its unit.
fn read(
    name: &str,
    file: &mut TextFile<'_>,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Opened, OpenError> {
    let bytes = usize::try_from(file.length()).unwrap_or(usize::MAX);
    let limit = choices.limits.bytes;
    if bytes > limit {
        return Err(TraceError::TooManyBytes { bytes, limit }.into());
    }
    if let Some(what) = foreign::of_head(&file.head()?) {
        return Err(refused(what));
    }
    let found = find(file, choices, progress)?;
    finish(name, found, choices)
}

fn refused(what: &str) -> OpenError {
    OpenError::Refused(TraceError::Json {
        line: 1,
        what: what.into(),
    })
}

fn find(
    source: &mut TextFile,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Found, OpenError> {
    if json::is_json(source.head()?) {
        return json::find(source, choices, progress);
    }
    table(source, choices, progress)
}

/// The rows of a table or, if the text turns out to be a log, its lines.
fn table(
    source: &mut TextFile,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Found, OpenError> {
    let head = source.head()?;
    let sample = separator::split(&head, text_file::is_whole(&head));
    if let Some(advice) = foreign::of_table(&sample) {
        return Err(refused(advice));
    }
    if let Some(stamp) = log::detect(&String::from_utf8_lossy(&head), &sample, choices) {
        return log::read(source, stamp, choices, progress);
    }
    let layout = Layout::of(&sample, choices).map_err(|error| match error {
        OpenError::Refused(error @ TraceError::Ragged { .. }) => source.located(error),
        other => other,
    })?;
    let Some(layout) = layout else {
        return Err(source.located(without_rows(&sample)));
    };
    let writing = Writing::of(source, &sample, &layout, choices)?;
    let (read, hash) = source.watched(progress, |text| {
        table::read(text, &layout, &writing, choices)
    })?;
    let mut content = read.map_err(|error| match error {
        OpenError::Refused(error) => source.located(error),
        other => other,
    })?;
    source.name_lines(&mut content.report.first_skipped)?;
    let column = match &layout.load {
        Load::Columns(columns) => columns.first().copied(),
        Load::Events(_) => None,
    };
    let name = column.and_then(|column| layout.name(column));
    let mut notes = layout.notes.clone();
    if layout.load == Load::Events(None) && choices.numbers.is_none() {
        notes.push(
            "each row was counted as one request. To replay a column instead, use --column".into(),
        );
    }
    if writing.form == TimeForm::Digits {
        notes.push("the times were read as digits of year, month, day and time. For Unix time, use --times".into());
    }
    let first_second = content
        .start
        .map_or(0, |(_, start)| start.0.unsigned_abs() / 1_000_000);
    let lacks_unit =
        writing.form == TimeForm::Since1970(0) && first_second < time::FIRST_UNIX_SECOND;
    let load = layout.words(&content);
    Ok(Found {
        seconds: layout.seconds,
        identity: layout.identity(&sample),
        name: name.unwrap_or_default().to_owned(),
        suffix: sample
            .rows()
            .find_map(|row| row.get(column?)?.text.chars().next_back()),
        origin: Origin::Table,
        columns: layout.other_columns(),
        without_unit: lacks_unit.then(|| layout.name(layout.time).unwrap_or_default().to_owned()),
        notes,
        ..Found::new(content, layout.times(), load, hash)
    })
}

/// What is wrong with a table that has no row with a time and a number.
fn without_rows(sample: &Sample) -> TraceError {
    let is_filled = |&place: &usize| {
        sample.records[place]
            .iter()
            .any(|cell| !cell.text.is_empty())
    };
    let filled: Vec<usize> = (0..sample.records.len()).filter(is_filled).collect();
    match filled[..] {
        [] | [_] => TraceError::TooFewRows { rows: 0 },
        [first, ..] if filled.iter().all(|&place| sample.records[place].len() < 2) => {
            TraceError::OneColumn {
                line: sample.places[first],
            }
        }
        [_, second, ..] => {
            let cells = sample.records[second].iter().map(|cell| &*cell.text);
            let is_range = |text: &str| {
                let start = text
                    .split_once(" - ")
                    .map(|(start, _)| cell::Cell::of(start));
                start.is_some_and(|start| start.is_date || start.is_clock)
            };
            let advice = if cells.clone().any(encoding::is_damaged) {
                "The file is not in UTF-8, so save it as UTF-8"
            } else if cells.clone().any(is_range) {
                "Replace each range of times with its start"
            } else {
                "To count the lines of a log, use --numbers events"
            };
            let cells = rows::cut(&cells.collect::<Vec<_>>().join(", "));
            let what =
                format!("no row has both a time and a number; this row is `{cells}`. {advice}");
            TraceError::Json {
                line: sample.places[second],
                what,
            }
        }
    }
}

/// Checks the values that were found, and turns them into one value per step.
fn regularize(found: &mut Found, numbers: Meaning, choices: &Choices) -> Result<(), Question> {
    let spacing = Spacing::of(&found.content.rows);
    match plausibility::of_values(found, spacing, choices) {
        Some(question) if choices.strict => return Err(question),
        doubt => found.notes.extend(doubt.map(|question| question.what)),
    }
    let Found {
        content,
        notes,
        columns,
        recorded_times,
        ..
    } = found;
    if let Spacing::Jittered(median) = spacing {
        if let Some((_, start)) = content.start.filter(|_| !columns.is_empty()) {
            recorded_times.extend(content.rows.iter().map(|row| start.later(row.offset)));
        }
        let step = form::span(spacing::align(content, median));
        notes.push(format!(
            "the timestamps have jitter, and were aligned to a step of {step}"
        ));
    }
    if numbers == Meaning::Increases {
        content.take_increases(!matches!(spacing, Spacing::Irregular(_)));
    }
    if let Spacing::Irregular(shortest) = spacing
        && choices.strict
    {
        let step = form::span(spacing::group(content, shortest, numbers == Meaning::Rates));
        notes.push(format!(
            "the rows have no regular step, and were grouped by {step}"
        ));
    }
    Ok(())
}

fn finish(name: &str, mut found: Found, choices: &Choices) -> Result<Opened, OpenError> {
    let numbers = choices.numbers.unwrap_or(found.meaning());
    regularize(&mut found, numbers, choices)?;
    let seconds = (numbers == Meaning::Rates).then(|| found.seconds_of_rates());
    let zone = found.content.start.map(|(clock, _)| clock);
    let selection = found.selection(numbers, choices);
    let (trace, report) =
        rows::trace_of(name, found.content, seconds, found.hash.finish(&selection))?;
    let form = Form {
        times: found.times,
        load: found.load,
        numbers,
        seconds: seconds.unwrap_or(1),
        step: trace.step(),
        rows: trace.rows().len(),
        start: trace.start(),
        zone: zone.map_or("", form::zone),
    };
    let mut opened = Opened {
        trace,
        report,
        form,
        notes: found.notes,
        columns: found.columns,
        name: found.name,
        suffix: found.suffix,
        recorded_times: found.recorded_times,
    };
    if let Some(column) = found.without_unit {
        plausibility::of_unit(&column, &mut opened, choices)?;
    }
    plausibility::annotate(&mut opened, choices);
    Ok(opened)
}
