//! The rows of a table, one after the other, whatever the size of the file.

use std::io::Read;

use quorate_traces::time::{Clock, Instant};
use quorate_traces::{Row, Sums};

use super::choices::{Choices, Meaning, OpenError};
use super::events::Events;
use super::layout::{Layout, Load};
use super::names;
use super::number::{self, is_absent};
use super::record::{Record, Records};
use super::series::{self, Labels};
use super::time::TimeForm;
use super::writing::Writing;
use crate::rows::{BadRows, Column, Content, FieldFault, ReadReport, TraceError, cut};

/// Reads a table to its end. Errors have the place of their row in bytes where their line belongs.
pub(crate) fn read(
    source: &mut dyn Read,
    layout: &Layout,
    writing: &Writing,
    choices: &Choices,
) -> Result<Content, OpenError> {
    let mut rows = Rows {
        layout,
        writing,
        choices,
        has_begun: false,
        without_time: None,
        is_fenced: false,
        minute: Minute::default(),
        unit: None,
        counters: vec![None; layout.width],
        increase: 0,
        series: Vec::new(),
        current: 0,
        count: 0,
        events: Events::default(),
        report: ReadReport::default(),
    };
    let mut records = Records::of(source, &writing.splitting);
    let mut place = 0;
    while let Some(record) = records.read()? {
        place += 1;
        if place > layout.skipped {
            rows.take(record)?;
        }
    }
    rows.finish()
}

/// The last time that was read, without its seconds: most rows of a long table share it with the next one.
#[derive(Default)]
struct Minute {
    /// `2025-06-16 08:00`, or nothing.
    text: Vec<u8>,
    begin: Option<(Clock, Instant)>,
}

impl Minute {
    /// The minute of a cell that ends in seconds.
    fn of(cell: &[u8], (clock, Instant(time)): (Clock, Instant)) -> Self {
        let Some((minute, &[b':', tens, ones])) = cell.split_last_chunk::<3>() else {
            return Self::default();
        };
        let seconds = 10 * i64::from(tens) + i64::from(ones) - 11 * i64::from(b'0');
        // In a time such as `5. April 2026 00:15`, which is as long, the last two digits are minutes.
        let is_usual = minute.len() == 16 && minute[4] == b'-' && minute[13] == b':';
        let has_seconds = is_usual && tens.is_ascii_digit() && ones.is_ascii_digit();
        let begin = has_seconds.then_some((clock, Instant(time - seconds * 1_000_000)));
        Self {
            text: minute.to_vec(),
            begin,
        }
    }

    /// The time of a cell in the same minute.
    fn read(&self, cell: &[u8]) -> Option<(Clock, Instant)> {
        let (minute, &[b':', tens @ b'0'..=b'5', ones @ b'0'..=b'9']) =
            cell.split_last_chunk::<3>()?
        else {
            return None;
        };
        let (clock, Instant(begin)) = self.begin.filter(|_| minute == self.text)?;
        let seconds = 10 * i64::from(tens - b'0') + i64::from(ones - b'0');
        Some((clock, Instant(begin + seconds * 1_000_000)))
    }
}

/// The rows of one series.
struct Series {
    key: Vec<String>,
    /// The key before it was decoded. Labels that differ only in invalid bytes name different series.
    bytes: Vec<Vec<u8>>,
    content: Content,
}

/// The rows read so far.
struct Rows<'a> {
    layout: &'a Layout,
    writing: &'a Writing,
    choices: &'a Choices,
    has_begun: bool,
    /// A line without a time is the end of the table or, if a row follows, a bad row.
    without_time: Option<TraceError>,
    /// The fence below a table in Markdown was met.
    is_fenced: bool,
    minute: Minute,
    /// The unit behind the first number that has one.
    unit: Option<String>,
    /// The last value in each column, and the sum of their increases so far.
    counters: Vec<Option<u64>>,
    increase: u64,
    series: Vec<Series>,
    /// The series of the last row: the next one is often of the same.
    current: usize,
    count: usize,
    events: Events,
    report: ReadReport,
}

impl Rows<'_> {
    fn take(&mut self, record: &Record) -> Result<(), OpenError> {
        if record[0].starts_with('#') && names::is_directive(record[0].trim()) {
            return Ok(());
        }
        match self.row(record) {
            Ok(()) => Ok(()),
            // Files that were joined repeat their header.
            Err(_) if self.is_header(record) => Ok(()),
            Err(error) => match self.choices.bad_rows {
                BadRows::Skip if !matches!(error, TraceError::TooManyRows { .. }) => {
                    // In the order of the file, in which their lines are found.
                    if let Some(earlier) = self.without_time.take() {
                        self.report.skip(earlier);
                    }
                    self.report.skip(error);
                    Ok(())
                }
                _ => Err(error.into()),
            },
        }
    }

    fn is_header(&self, record: &Record) -> bool {
        let names = self.layout.header.iter().flatten();
        // A joined file may also start with its own byte order mark.
        let cells = record
            .iter()
            .map(|cell| cell.trim_start_matches('\u{feff}').trim().trim_matches('"'));
        cells.eq(names.map(|name| name.trim_matches('"')))
    }

    fn row(&mut self, record: &Record) -> Result<(), TraceError> {
        let width = self.layout.width;
        let line = record.place();
        let is_blank = |cell: &str| cell.trim_ascii().is_empty();
        if record.len() != width && !record.iter().skip(width).all(is_blank) || record.len() < width
        {
            let has_time = || self.any_time(record).is_some();
            if record.iter().all(is_blank) || !self.has_begun && !has_time() {
                return Ok(());
            }
            let ragged = TraceError::Ragged {
                line,
                expected: width,
                found: record.len(),
            };
            if has_time() || !self.ends(record[0].trim()) {
                return Err(ragged);
            }
            self.end(ragged);
            return Ok(());
        }
        let Some(moment) = self.time(record) else {
            let cell = record[self.layout.time].trim();
            // A row of units has no digits.
            let has_digits = record.as_slice().bytes().any(|byte| byte.is_ascii_digit());
            let has_begun = self.has_begun
                || has_digits && self.value(record).is_ok_and(|value| value.is_some());
            if record.iter().all(is_blank) || !has_begun {
                return Ok(());
            }
            let error = self.error(line, self.layout.time, FieldFault::NotATime(cut(cell)));
            if !self.has_begun || !self.ends(cell) {
                return Err(error);
            }
            self.end(error);
            return Ok(());
        };
        if let Some(error) = self.without_time.take() {
            // It was not the end.
            match self.choices.bad_rows {
                BadRows::Refuse => return Err(error),
                BadRows::Skip => self.report.skip(error),
            }
        }
        self.has_begun = true;
        let value = self
            .value(record)
            .map_err(|(column, fault)| self.error(line, column, fault))?;
        let Some(milli) = value else {
            self.report.absent += 1;
            return Ok(());
        };
        if matches!(self.layout.load, Load::Events(_)) {
            self.events.count(moment, milli);
            return Ok(());
        }
        if self.count >= self.choices.limits.rows {
            let limit = self.choices.limits.rows;
            return Err(TraceError::TooManyRows { line, limit });
        }
        self.count += 1;
        let series = self.series(record);
        let pushed = series.content.push(moment, "", milli);
        pushed.map_err(|fault| {
            let fault = match fault {
                FieldFault::OtherClock(_) => {
                    FieldFault::OtherClock(cut(record[self.layout.time].trim()))
                }
                other => other,
            };
            self.error(line, self.layout.time, fault)
        })
    }

    /// Whether a line without a time that begins so may be below the table. Below the fence of Markdown every
    /// one is.
    fn ends(&mut self, cell: &str) -> bool {
        self.is_fenced |= names::is_fence(cell.as_bytes());
        self.is_fenced || names::is_end(cell)
    }

    /// Keeps what may be the end of the table; what came before it was not.
    fn end(&mut self, error: TraceError) {
        if let Some(earlier) = self.without_time.replace(error)
            && self.choices.bad_rows == BadRows::Skip
        {
            self.report.skip(earlier);
        }
    }

    fn error(&self, line: u64, column: usize, fault: FieldFault) -> TraceError {
        TraceError::Field {
            line,
            column: Column {
                number: column + 1,
                name: self.layout.name(column).map(str::to_owned),
            },
            fault,
        }
    }

    fn time(&mut self, record: &Record) -> Option<(Clock, Instant)> {
        let cell = record.get(self.layout.time)?.as_bytes();
        if self.layout.clock.is_some() || !matches!(self.writing.form, TimeForm::Text(_)) {
            return self.any_time(record);
        }
        if let Some(time) = self.minute.read(cell) {
            return Some(time);
        }
        let time = self.any_time(record)?;
        self.minute = Minute::of(cell, time);
        Some(time)
    }

    fn any_time(&self, record: &Record) -> Option<(Clock, Instant)> {
        let cell = record.get(self.layout.time)?.trim();
        match self.layout.clock {
            None => self.writing.form.read(cell, None),
            Some(clock) => self
                .writing
                .form
                .read(cell, Some(record.get(clock)?.trim())),
        }
    }

    /// What the row adds to the load, in thousandths; `None` if nothing was measured.
    fn value(&mut self, record: &Record) -> Result<Option<u64>, (usize, FieldFault)> {
        let columns = match &self.layout.load {
            Load::Events(only) => {
                let counts = |(column, value): (usize, &str)| record[column].trim() == value;
                return Ok(only.is_none_or(counts).then_some(1_000));
            }
            Load::Columns(columns) => columns,
        };
        // Counters start, end and restart one by one, which their sum would hide.
        let are_counters = columns.len() > 1
            && self.choices.numbers == Some(Meaning::Increases)
            && self.layout.labels.is_empty()
            && !self.layout.is_descending;
        let (mut sum, mut found) = (0_u64, 0);
        for &column in columns {
            let power = self.layout.powers[column];
            let milli = if let (Some(milli), 0) = (number::whole(record[column].as_bytes()), power)
            {
                milli
            } else {
                let cell = record[column].trim();
                if is_absent(cell) {
                    continue;
                }
                let (milli, unit) = number::read_scaled(cell, self.writing.decimal, power)
                    .map_err(|fault| (column, fault))?;
                if !unit.is_empty() && unit != self.unit.get_or_insert_with(|| unit.to_owned()) {
                    return Err((column, FieldFault::NotANumber(cut(cell))));
                }
                milli
            };
            if are_counters {
                let last = self.counters[column].replace(milli).unwrap_or(milli);
                self.increase = self
                    .increase
                    .saturating_add(milli.checked_sub(last).unwrap_or(milli));
                sum = self.increase;
            } else {
                sum = sum.saturating_add(milli);
            }
            found += 1;
        }
        self.report.partial += u64::from(found > 0 && found < columns.len());
        Ok((found > 0).then_some(sum))
    }

    /// The series of a row.
    fn series(&mut self, record: &Record) -> &mut Series {
        let labels = &self.layout.labels;
        let bytes = || {
            labels
                .iter()
                .map(|&column| record.bytes()[column].trim_ascii())
        };
        let is_same = |series: &Series| bytes().eq(&series.bytes);
        if !self.series.get(self.current).is_some_and(is_same) {
            let known = self.series.iter().position(is_same);
            self.current = known.unwrap_or_else(|| {
                let mut content = Content::new(self.choices.limits, self.choices.bad_rows);
                content.is_descending = self.layout.is_descending;
                let key = labels
                    .iter()
                    .map(|&column| record[column].trim().to_owned());
                self.series.push(Series {
                    key: key.collect(),
                    bytes: bytes().map(<[u8]>::to_vec).collect(),
                    content,
                });
                self.series.len() - 1
            });
        }
        &mut self.series[self.current]
    }

    fn finish(mut self) -> Result<Content, OpenError> {
        let mut content = if matches!(self.layout.load, Load::Events(_)) {
            std::mem::take(&mut self.events).into_content(self.choices)?
        } else {
            self.one()?
        };
        let found = std::mem::take(&mut content.report);
        self.report.repeats = found.repeats;
        self.report.partial += found.partial;
        self.report.series = found.series;
        content.report = self.report;
        Ok(content)
    }

    /// The one series there is, that was chosen, or that all rows make together.
    fn one(&mut self) -> Result<Content, OpenError> {
        let mut all = std::mem::take(&mut self.series);
        if all.len() <= 1 {
            let only = all.pop().map(|series| series.content);
            let none = || Content::new(self.choices.limits, self.choices.bad_rows);
            return Ok(only.unwrap_or_else(none).ascending());
        }
        let names: Vec<(String, Labels)> =
            all.iter().map(|series| self.names(&series.key)).collect();
        series::check_encoding(&names, self.choices)?;
        let chosen = match series::choose(&names, self.choices) {
            Ok(chosen) => chosen,
            Err(question) => {
                // A total beside its parts is the load; and columns of text that vary from row to row tell
                // no series apart.
                let total = |series: &Series| series.key.iter().any(|value| names::is_total(value));
                let mut totals = (0..all.len()).filter(|&place| total(&all[place]));
                match (totals.next(), totals.next()) {
                    (Some(total), None) => vec![total],
                    _ if !self.are_series(&all) => (0..all.len()).collect(),
                    _ => return Err(question),
                }
            }
        };
        let mut place = 0;
        all.retain(|_| {
            place += 1;
            chosen.contains(&(place - 1))
        });
        let mut contents: Vec<Content> = all
            .into_iter()
            .map(|series| series.content.ascending())
            .collect();
        let mut content = match contents.len() {
            1 => contents.remove(0),
            _ => series::sum(contents, self.choices)?,
        };
        content.report.series = chosen.iter().map(|&place| names[place].0.clone()).collect();
        Ok(content)
    }

    /// Whether these are series of their own: they have rows at the same time, or a label is named as one.
    fn are_series(&self, all: &[Series]) -> bool {
        let is_named = self
            .layout
            .labels
            .iter()
            .any(|&column| self.layout.name(column).is_some_and(names::is_label));
        if is_named && all.iter().all(|series| series.content.rows.len() > 2) {
            return true;
        }
        let mut moments = Sums::new();
        all.iter().any(|series| {
            let start = series.content.start.map(|(_, start)| start);
            let time = |row: &Row| match start {
                Some(start) if self.layout.is_descending => start.earlier(row.offset),
                Some(start) => start.later(row.offset),
                None => Instant(0),
            };
            series
                .content
                .rows
                .iter()
                .any(|row| moments.insert(time(row).0, 1).is_some())
        })
    }

    fn names(&self, key: &[String]) -> (String, Labels) {
        let name = |&column: &usize| {
            self.layout
                .name(column)
                .map_or_else(|| format!("column {}", column + 1), str::to_owned)
        };
        let labels = self.layout.labels.iter().map(name).zip(key.iter().cloned());
        let filled: Vec<&str> = key
            .iter()
            .map(String::as_str)
            .filter(|value| !value.is_empty())
            .collect();
        (filled.join(" "), labels.collect())
    }
}
