//! Recorded loads as people have them: tables of spreadsheets and databases, exports of dashboards, answers of
//! monitoring systems, logs of web servers and load generators.
//!
//! What a file does not say, such as whether `05/06/2025` is in May or in June, is found in its other rows or
//! asked for by a [`Question`]: a load that was misread looks like any other, and so do the decisions about it.
//!
//! A table is read row by row and never held whole. Its beginning tells where things are.

mod cell;
mod choices;
mod events;
mod form;
mod layout;
mod moment;
mod names;
mod number;
mod record;
mod sample;
mod series;
mod source;
mod table;
mod text;
mod time;
mod writing;

#[cfg(feature = "all-traces")]
mod answers;
#[cfg(feature = "all-traces")]
mod json;
#[cfg(feature = "all-traces")]
mod lenient;
#[cfg(feature = "all-traces")]
mod objects;
#[cfg(feature = "all-traces")]
mod prometheus;

pub use choices::{Answer, Choice, Choices, DateOrder, DecimalSign, Meaning, OpenError, Question};
pub use form::Form;
pub use text::decoded;

use std::io::{Read, Seek};

use events::{Events, time_in_log};
use layout::{Layout, Load};
use sample::Sample;
use source::Source;
use time::TimeForm;
use writing::Writing;

use super::trace::{Content, LineHash, ReadReport, Trace, TraceError};

/// A trace, how its file was read, and what was met on the way.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Opened {
    /// What the file holds.
    pub trace: Trace,
    /// What was left out.
    pub report: ReadReport,
    /// What was taken for the times and for the load.
    pub form: Form,
    /// What a reader of the results should know, in sentences.
    pub notes: Vec<String>,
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
    /// What of the choice belongs to the identity of the trace.
    identity: String,
    hash: LineHash,
}

impl Trace {
    /// Reads a file that people call `name`, and tells `progress` how many bytes are done.
    ///
    /// Tables, with any separator, decimal sign and way to write times; answers in JSON of Prometheus, Grafana,
    /// CloudWatch, Datadog, Azure Monitor, Google Cloud Monitoring, `InfluxDB`, Elasticsearch and Graphite; JSON
    /// objects, one a line; results of k6, Locust and `JMeter`; access logs of nginx and Apache.
    pub fn open(
        name: &str,
        source: impl Read + Seek,
        choices: &Choices,
        progress: &mut dyn FnMut(u64),
    ) -> Result<Opened, OpenError> {
        let mut source = Source::new(source, choices.limits.bytes)?;
        let head = source.head()?;
        if let Some(what) = text::refusal(&head) {
            return Err(refused(what));
        }
        let mut notes = Vec::new();
        if str::from_utf8(&head).is_err_and(|error| error.error_len().is_some()) {
            notes.push("the text is not UTF-8, and was read as Windows-1252".into());
        }
        let found = find(&mut source, &head, choices, progress)?;
        finish(name, found, choices, notes)
    }
}

fn refused(what: &str) -> OpenError {
    OpenError::Refused(TraceError::Json {
        line: 1,
        what: what.into(),
    })
}

fn find(
    source: &mut Source,
    head: &[u8],
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Found, OpenError> {
    #[cfg(feature = "all-traces")]
    if json::is_json(head) {
        return json::find(source, choices, progress);
    }
    #[cfg(not(feature = "all-traces"))]
    if matches!(head.trim_ascii_start().first(), Some(b'{' | b'[')) {
        return Err(refused("this build cannot read JSON traces; use CSV"));
    }
    let text = String::from_utf8_lossy(head);
    let lines: Vec<&str> = text
        .lines()
        .filter(|line| !line.is_empty())
        .take(20)
        .collect();
    let of_log = lines
        .iter()
        .filter(|line| time_in_log(line).is_some())
        .count();
    if of_log > 0 && 2 * of_log >= lines.len() {
        return log(source, choices, progress);
    }
    table(source, head, choices, progress)
}

/// The lines of a web server's log.
fn log(
    source: &mut Source,
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Found, OpenError> {
    let mut events = Events::default();
    let mut report = ReadReport::default();
    let hash = source.lines(progress, &mut |number, line| {
        let line = text::text(line);
        match time_in_log(&line) {
            Some(time) => events.count(time, 1_000),
            None if line.is_empty() => {}
            // Other programs write into such logs, too.
            None => report.skip(TraceError::Json {
                line: number,
                what: "not a request: no timestamp in brackets".into(),
            }),
        }
    })?;
    let mut content = events.into_content(choices)?;
    content.report = report;
    Ok(Found {
        load: format!(
            "log lines, grouped by {}",
            form::span(events::step(&content))
        ),
        times: "the log timestamps".into(),
        content,
        seconds: None,
        name: String::new(),
        identity: String::new(),
        hash,
    })
}

/// The rows of a table.
fn table(
    source: &mut Source,
    head: &[u8],
    choices: &Choices,
    progress: &mut dyn FnMut(u64),
) -> Result<Found, OpenError> {
    let sample = Sample::of(head, source.is_whole(head));
    let Some(layout) = Layout::of(&sample, choices)? else {
        return Err(source.located(without_rows(&sample)));
    };
    let writing = Writing::of(source, &sample, &layout, choices)?;
    let (read, hash) = source.watched(progress, |bytes| {
        table::read(bytes, &layout, writing, choices)
    })?;
    let mut content = read.map_err(|error| match error {
        OpenError::Refused(error) => source.located(error),
        other => other,
    })?;
    source.name_lines(&mut content.report.first_skipped)?;
    let name = match &layout.load {
        Load::Columns(columns) => columns.first().and_then(|&column| layout.name(column)),
        Load::Events(_) => None,
    };
    Ok(Found {
        times: layout.times(),
        load: layout.words(&content),
        seconds: layout.seconds,
        identity: layout.identity(),
        name: name.unwrap_or_default().to_owned(),
        content,
        hash,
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
            let cells = super::trace::cut(&cells.collect::<Vec<_>>().join(", "));
            let what = format!("no row has both a time and a number; this row is `{cells}`");
            TraceError::Json {
                line: sample.places[second],
                what,
            }
        }
    }
}

fn finish(
    name: &str,
    found: Found,
    choices: &Choices,
    mut notes: Vec<String>,
) -> Result<Opened, OpenError> {
    let Found {
        mut content,
        mut identity,
        ..
    } = found;
    let said = found.seconds.map_or(Meaning::Counts, |_| Meaning::Rates);
    let numbers = choices.numbers.unwrap_or(said);
    let is_counter = names::is_counter(&found.name) && content.only_grows();
    let seconds = match numbers {
        Meaning::Rates => Some(found.seconds.unwrap_or(1)),
        Meaning::Increases => {
            content.take_increases();
            None
        }
        Meaning::Counts | Meaning::Events => None,
    };
    if is_counter && choices.numbers.is_none() {
        notes.push(format!(
            "`{}` looks like a cumulative counter, so the load never falls. Query `rate({}[5m])` \
             instead, or use {}",
            found.name,
            found.name,
            Choice::Numbers(Meaning::Increases)
        ));
    }
    identity.insert_str(0, &choices.series.identity());
    if numbers != said && numbers != Meaning::Events {
        identity.push_str(if numbers == Meaning::Increases {
            "increases"
        } else {
            "other numbers"
        });
    }
    let zone = content.start.map(|(clock, _)| clock);
    let hash = found.hash.finish(&identity);
    let reading = Trace::of(name, content, seconds, hash)?;
    let form = Form {
        times: found.times,
        load: found.load,
        numbers,
        seconds: seconds.unwrap_or(1),
        step: reading.trace.step(),
        rows: reading.trace.rows().len(),
        start: reading.trace.start(),
        zone: zone.map_or("", form::zone),
    };
    Ok(Opened {
        trace: reading.trace,
        report: reading.report,
        form,
        notes,
    })
}

/// A date, with a time or without, as people type it; `None` if it can be read in two ways.
pub(super) fn date_time(text: &str) -> Option<jiff::civil::DateTime> {
    let read = |order| TimeForm::Text(order).read(text.trim(), None);
    let first = read(DateOrder::DayFirst);
    let is_one = || read(DateOrder::MonthFirst) == first && read(DateOrder::YearFirst) == first;
    let (_, time) = first.filter(|_| is_one())?;
    Some(time.date_time())
}
