//! Recorded loads: how a file is read, said in the same words by every command.

use std::fs::File;
use std::io::{Cursor, Seek};
use std::path::Path;
use std::sync::Arc;

use clap::{Args, ValueEnum};
use quorate_advisor::study::Columns;
use quorate_recordings::{
    BadRows, Choice, Choices, DateOrder, DecimalSign, Meaning, OpenError, Opened, ReadReport,
    TextFile, TimeUnit,
};
use quorate_traces::{LoadUnit, Trace};

use crate::failure::Failure;
use crate::input::Limit;
use crate::progress::Progress;

/// A recorded load, and how it was read.
#[derive(Debug)]
pub(crate) struct Load {
    pub(crate) trace: Arc<Trace>,
    pub(crate) read_as: String,
}

/// What is said about a file that does not say it itself.
#[derive(Debug, Args)]
pub(crate) struct LoadArguments {
    /// The column that holds the load, by name or by number (the first is 1).
    #[arg(long, value_name = "NAME")]
    column: Option<String>,
    /// What the values in the trace measure.
    #[arg(long, value_enum)]
    numbers: Option<Kind>,
    /// Read only the series with this label value. Can be repeated.
    #[arg(long, value_name = "LABEL=VALUE")]
    series: Vec<String>,
    /// Add up all matching series or columns.
    #[arg(long)]
    sum: bool,
    /// The field order of ambiguous dates such as 05/06/2025.
    #[arg(long, value_enum)]
    dates: Option<Dates>,
    /// The decimal separator of ambiguous numbers such as 1.234.
    #[arg(long, value_enum)]
    decimal: Option<Decimal>,
    /// The unit of times that are plain numbers, such as 0, 1, 2.
    #[arg(long, value_enum, value_name = "UNIT")]
    times: Option<Unit>,
    /// Report invalid rows and skip them instead of stopping.
    #[arg(long)]
    keep_going: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Kind {
    /// Requests per time step.
    Counts,
    /// Requests per second, or per the unit in the column name.
    Rates,
    /// A cumulative counter; the load is its increase.
    Increases,
    /// Each row is one request; values are ignored.
    Events,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
#[expect(
    clippy::enum_variant_names,
    reason = "they are the words of the option"
)]
enum Dates {
    DayFirst,
    MonthFirst,
    YearFirst,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Decimal {
    Point,
    Comma,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Unit {
    Microseconds,
    Milliseconds,
    Seconds,
    Minutes,
    Hours,
    Days,
}

/// What is said while a long file is read.
const READING: &str = "reading {bar:32} {percent:>3} %  {bytes_per_sec}, {eta} left";

impl LoadArguments {
    /// Reads a file, and prints what the user must know about it.
    pub(crate) fn open(&self, path: &Path) -> Result<Opened, Failure> {
        let mut source = Source::new(path, self.choices()?)?;
        source.open(path, false)
    }

    /// Returns the file without reading it.
    pub(crate) fn source(&self, path: &Path, unit: Option<LoadUnit>) -> Result<Source, Failure> {
        let mut source = Source::new(path, self.choices()?)?;
        source.choices.unit = unit;
        Ok(source)
    }

    fn choices(&self) -> Result<Choices, Failure> {
        let mut choices = Choices::default();
        if self.keep_going {
            choices.bad_rows = BadRows::Skip;
        }
        let numbers = self.numbers.map(|kind| match kind {
            Kind::Counts => Meaning::Counts,
            Kind::Rates => Meaning::Rates,
            Kind::Increases => Meaning::Increases,
            Kind::Events => Meaning::Events,
        });
        let dates = self.dates.map(|dates| match dates {
            Dates::DayFirst => DateOrder::DayFirst,
            Dates::MonthFirst => DateOrder::MonthFirst,
            Dates::YearFirst => DateOrder::YearFirst,
        });
        let decimal = self.decimal.map(|decimal| match decimal {
            Decimal::Point => DecimalSign::Point,
            Decimal::Comma => DecimalSign::Comma,
        });
        let times = self.times.map(|unit| match unit {
            Unit::Microseconds => TimeUnit::Microseconds,
            Unit::Milliseconds => TimeUnit::Milliseconds,
            Unit::Seconds => TimeUnit::Seconds,
            Unit::Minutes => TimeUnit::Minutes,
            Unit::Hours => TimeUnit::Hours,
            Unit::Days => TimeUnit::Days,
        });
        let series = self.series.iter().map(|text| {
            let (label, value) = text.split_once('=').ok_or_else(|| {
                Failure::Options(format!("--series {text}: expected LABEL=VALUE"))
            })?;
            Ok::<_, Failure>(Choice::Series {
                label: label.to_owned(),
                value: value.to_owned(),
            })
        });
        let said = [
            self.column.clone().map(Choice::Column),
            numbers.map(Choice::Numbers),
            self.sum.then_some(Choice::Sum),
            dates.map(Choice::Dates),
            decimal.map(Choice::Decimal),
            times.map(Choice::Times),
        ];
        let mut said = said.into_iter().flatten().map(Ok).chain(series);
        said.try_fold(choices, |choices, choice| Ok(choices.with(choice?)))
    }
}

/// A file that can be read more than once, and how to read it.
pub(crate) struct Source {
    file: TextFile<'static>,
    choices: Choices,
}

impl Source {
    fn new(path: &Path, choices: Choices) -> Result<Self, Failure> {
        let unreadable = |error| Failure::Unreadable(path.into(), error);
        let mut file = File::open(path).map_err(unreadable)?;
        let file = if file.stream_position().is_ok() {
            TextFile::new(file)
        } else {
            // A pipe can be read only once.
            let bytes = Limit::PIPED_TRACE.read(file).map_err(unreadable)?;
            TextFile::new(Cursor::new(bytes))
        };
        Ok(Self {
            file: file.map_err(unreadable)?,
            choices,
        })
    }

    /// Reads the file from its start. With `has_unit`, it recognizes CPU usage.
    pub(crate) fn open(&mut self, path: &Path, has_unit: bool) -> Result<Opened, Failure> {
        self.choices.detects_unit = has_unit;
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let (progress, length) = (Progress::new(READING, ""), self.file.length());
        let mut show = |done| progress.show(done, length);
        let opened = quorate_recordings::open(&name, &mut self.file, &self.choices, &mut show)
            .map_err(|error| Failure::Load(path.into(), error))?;
        drop(progress);
        for note in &opened.notes {
            eprintln!("note: {note}");
        }
        tell_skipped(&opened.report);
        Ok(opened)
    }

    /// The other columns of the opened file.
    pub(crate) fn columns(&mut self, opened: &Opened) -> impl Columns {
        (opened, &mut self.file, &self.choices)
    }
}

/// Reads the file that a scenario was recorded with.
///
/// If several columns could be the load, a stored scenario may have been recorded with the first, without a question.
pub(crate) fn open_again(arguments: &LoadArguments, path: &Path) -> Result<Opened, Failure> {
    let mut source = Source::new(path, arguments.choices()?)?;
    match source.open(path, false) {
        Err(Failure::Load(_, OpenError::Unclear(_))) => {
            source.choices = Choices::lenient();
            source.open(path, false)
        }
        opened => opened,
    }
}

fn tell_skipped(report: &ReadReport) {
    for error in &report.first_skipped {
        eprintln!("skipped: {error}");
    }
    let unlisted = report.skipped - report.first_skipped.len() as u64;
    if unlisted > 0 {
        eprintln!("skipped: {unlisted} more");
    }
}
