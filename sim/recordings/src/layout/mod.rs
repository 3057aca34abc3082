//! Where a table has its times and its load, found in its first rows.
//!
//! Files come with a title, with notes, with a line of units, and with columns in any order. What a column
//! is shows in its cells; its name decides only where the cells leave a choice. Where the name leaves one,
//! too, the user is asked: a load from the wrong column looks like any other load.

mod checks;
mod requests;

use quorate_traces::decimal::fixed_point;
use quorate_traces::time::DateOrder;

use super::cell::Cell;
use super::choices::{Answer, Choice, Choices, DecimalSign, OpenError, Question};
use super::number::{self, seconds_of_rate};
use super::sample::Sample;
use super::time::{TimeForm, form_of_numbers, is_unix_time};
use super::{encoding, migrations, names};
use crate::rows::{Combine, Content, SeriesChoice};

/// What each row adds to the load.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Load {
    /// The sum of these columns.
    Columns(Vec<usize>),
    /// One request; with a column and a text, only if that is there.
    Events(Option<(usize, &'static str)>),
}

/// Where things are in a table. Columns count from zero.
#[derive(Clone, Debug)]
pub(super) struct Layout {
    /// Records above the rows.
    pub(super) skipped: usize,
    /// Cells of a row.
    pub(super) width: usize,
    pub(super) header: Option<Vec<String>>,
    pub(super) time: usize,
    /// The time of day, if the date has a column of its own.
    pub(super) clock: Option<usize>,
    /// How times are written, if that is known without a look at more rows.
    pub(super) form: Option<TimeForm>,
    pub(super) load: Load,
    /// All columns that hold numbers, except the times.
    numbers: Vec<usize>,
    /// Columns that tell series apart.
    pub(super) labels: Vec<usize>,
    /// The load is in the column that was taken before there were questions about it.
    pub(super) is_first: bool,
    /// The newest row comes first.
    pub(super) is_descending: bool,
    /// For how many seconds the numbers are, if they are rates.
    pub(super) seconds: Option<u64>,
    /// For each column, the power of ten that its name gives its numbers.
    pub(super) powers: Vec<i32>,
    /// What the user should know about the reading.
    pub(super) notes: Vec<String>,
}

impl Layout {
    /// The layout of the table that begins so; `None` if it has no row with a time and a number.
    pub(super) fn of(sample: &Sample, choices: &Choices) -> Result<Option<Self>, OpenError> {
        let Some(width) = sample.width() else {
            return Ok(None);
        };
        let (skipped, header) = sample.header(width);
        // A field beyond the header is usually the rest of a number with a comma, and must not be dropped.
        let width = header.as_ref().map_or(width, Vec::len);
        checks::of_width(sample, skipped, width)?;
        let rows: Vec<&[Cell]> = sample.records[skipped..]
            .iter()
            .filter(|record| record.len() >= width && sample.is_row(record))
            .map(Vec::as_slice)
            .collect();
        let draft = Draft {
            rows: &rows,
            header: header.as_deref(),
            width,
        };
        let (time, clock) = draft.time(choices);
        let numbers = draft.numbers(time, clock);
        if draft.lacks_times(time) {
            return Err(super::refused(
                "no column holds times, so this may be a summary; export one row per time step or per request",
            ));
        }
        let form = draft.form(time, clock, choices);
        let labels = draft.labels(time, clock, &numbers);
        let are_arrivals = draft.are_arrivals(time, clock, form, &labels);
        let load = match draft.requests(&numbers, are_arrivals, choices)? {
            Some(requests) => requests,
            None => draft.load(&numbers, choices)?,
        };
        checks::of_load(&load)?;
        let units = sample
            .records
            .get(skipped)
            .filter(|record| !sample.is_row(record));
        Ok(Some(Self {
            skipped,
            width,
            is_descending: draft.is_descending(time, clock, form, &labels),
            seconds: draft.seconds(&load, units.map(Vec::as_slice)),
            powers: draft.powers(units.map(Vec::as_slice)),
            notes: draft.notes(&load, units.map(Vec::as_slice), sample.splitting.separator),
            is_first: load == draft.earlier(&numbers) || matches!(load, Load::Events(_)),
            numbers,
            labels,
            header: header.clone(),
            time,
            clock,
            form,
            load,
        }))
    }

    /// The name of a column.
    pub(super) fn name(&self, column: usize) -> Option<&str> {
        let name = self.header.as_ref()?.get(column)?;
        Some(name)
            .filter(|name| !name.is_empty())
            .map(String::as_str)
    }

    /// The names of the numeric columns besides the load. A table with one row per request has none.
    pub(super) fn other_columns(&self) -> Vec<String> {
        let Load::Columns(load) = &self.load else {
            return Vec::new();
        };
        let others = self.numbers.iter().filter(|column| !load.contains(column));
        others
            .filter_map(|&column| self.name(column).map(str::to_owned))
            .collect()
    }

    /// A column as people would point at it.
    fn column(&self, column: usize) -> String {
        self.name(column).map_or_else(
            || format!("column {}", column + 1),
            |name| format!("column `{name}`"),
        )
    }

    /// Where the times stand.
    pub(super) fn times(&self) -> String {
        let date = self.column(self.time);
        self.clock.map_or(date.clone(), |clock| {
            format!("{date} and {}", self.column(clock))
        })
    }

    /// Where the load stands.
    pub(super) fn words(&self, content: &Content) -> String {
        let series = match &content.report.series[..] {
            [] => String::new(),
            names => format!(" of {}", super::series::listed(names)),
        };
        match &self.load {
            Load::Columns(columns) => {
                let names: Vec<String> =
                    columns.iter().map(|&column| self.column(column)).collect();
                super::series::listed(&names) + &series
            }
            Load::Events(_) => "the number of rows".into(),
        }
    }

    /// What of the layout belongs to the identity of a trace.
    pub(super) fn identity(&self, sample: &Sample) -> String {
        let column = match &self.load {
            Load::Columns(columns) if !self.is_first && columns.len() == 1 => columns[0],
            _ => return String::new(),
        };
        let header = self.skipped.checked_sub(1).map(|at| &sample.bytes[at]);
        match header.and_then(|header| header.get(column)) {
            Some(heading) if str::from_utf8(heading).is_err() => {
                format!("column `{}`", migrations::hashed_heading(heading))
            }
            _ => self.column(column),
        }
    }
}

/// The rows of a sample, and their names.
struct Draft<'a> {
    rows: &'a [&'a [Cell]],
    header: Option<&'a [String]>,
    width: usize,
}

impl Draft<'_> {
    fn name(&self, column: usize) -> &str {
        self.header
            .and_then(|header| header.get(column))
            .map_or("", String::as_str)
    }

    fn cells(&self, column: usize) -> impl Iterator<Item = &Cell> {
        self.rows.iter().map(move |row| &row[column])
    }

    /// The columns that are such.
    ///
    /// Many questions are asked of the columns, and each would be a loop of its own in a WebAssembly module if
    /// this one had to know them.
    fn columns(&self, such: &dyn Fn(usize) -> bool) -> Vec<usize> {
        (0..self.width).filter(|&column| such(column)).collect()
    }

    /// The first column that is such.
    fn first(&self, such: &dyn Fn(usize) -> bool) -> Option<usize> {
        (0..self.width).find(|&column| such(column))
    }

    /// Whether most cells of a column are such, and one is.
    fn is(&self, column: usize, such: fn(&Cell) -> bool) -> bool {
        let (mut filled, mut fitting) = (0, 0);
        for cell in self.cells(column) {
            filled += usize::from(!cell.is_absent);
            fitting += usize::from(such(cell));
        }
        fitting > 0 && 2 * fitting >= filled
    }

    /// The column among these that most likely has the times.
    fn best(&self, such: fn(&Cell) -> bool) -> Option<usize> {
        let varies = |column| {
            let mut cells = self.cells(column);
            let first = cells.next().map(|cell| &cell.text);
            cells.any(|cell| Some(&cell.text) != first)
        };
        let rank = |&column: &usize| (names::rank_of_time(self.name(column)), !varies(column));
        let columns = self.columns(&|column| self.is(column, such));
        columns.into_iter().min_by_key(rank)
    }

    /// The column with the times, and that with the times of day if there are two.
    fn time(&self, choices: &Choices) -> (usize, Option<usize>) {
        // Unix time says more than a date alone, or a time of day alone.
        let unix = self.best(|cell| is_unix_time(&cell.text));
        let named_unix = unix.filter(|&column| names::is_time(self.name(column)));
        if let Some(date) = self.best(|cell| cell.is_date) {
            if self.cells(date).any(|cell| cell.is_clock) {
                return (date, None);
            }
            let is_clock =
                |column| column != date && self.is(column, |cell| cell.is_clock && !cell.is_date);
            let is_hours = |column| {
                names::is_hour(self.name(column)) && self.is(column, |cell| cell.is_number)
            };
            let clock = self.first(&is_clock).or_else(|| self.first(&is_hours));
            return (
                named_unix.filter(|_| clock.is_none()).unwrap_or(date),
                clock,
            );
        }
        if let Some(clock) = self.best(|cell| cell.is_clock) {
            return (named_unix.unwrap_or(clock), None);
        }
        // Numbers alone: the column that is named so, or the first that is not named as the load.
        let wanted = choices.column.as_deref().and_then(|name| self.find(name));
        let free = self
            .columns(&|column| Some(column) != wanted && self.is(column, |cell| cell.is_number));
        let name = |column: &&usize| self.name(**column);
        let named = free.iter().filter(|column| names::is_time(name(column)));
        let named = named.min_by_key(|column| names::rank_of_time(name(column)));
        let first = || (free.iter()).find(|column| names::rank_of_load(name(column)).is_none());
        let time = named.or_else(first).copied().unwrap_or(0);
        let is_index = self.header.is_some() && names::is_numbering(self.name(time));
        let offset = free.iter().find(|column| names::is_offset(name(column)));
        let better = offset
            .copied()
            .or(unix)
            .filter(|_| is_index || self.lacks_times(time));
        (better.unwrap_or(time), None)
    }

    /// Whether a column's name or the order of its numbers shows that it holds no times.
    fn lacks_times(&self, time: usize) -> bool {
        let name = self.name(time);
        let is_named =
            names::is_time(name) || names::unit_of_time(name).is_some() || name.len() < 2;
        let is_time = |cell: &Cell| cell.is_date || cell.is_clock || is_unix_time(&cell.text);
        if is_named || self.is(time, is_time) {
            return false;
        }
        let mut distinct: Vec<_> = self
            .cells(time)
            .map(|cell| fixed_point(&cell.text, 6).ok())
            .collect();
        distinct.dedup();
        let rises = distinct
            .array_windows()
            .filter(|[one, next]| one < next)
            .count();
        let falls = distinct.len().saturating_sub(1 + rises);
        names::is_outcome(name) || self.rows.len() > 1 && 2 * rises.min(falls) >= rises.max(falls)
    }

    /// How the times are written, where no question of days and months is left.
    fn form(&self, time: usize, clock: Option<usize>, choices: &Choices) -> Option<TimeForm> {
        if self.is(time, |cell| cell.is_date) {
            return None;
        }
        if clock.is_none() && self.is(time, |cell| cell.is_clock) {
            return Some(TimeForm::OfDay);
        }
        let numbers = self.cells(time).filter(|cell| cell.is_number);
        let cells: Vec<&str> = numbers.map(|cell| &*cell.text).collect();
        Some(choices.times.map_or_else(
            || form_of_numbers(self.name(time), &cells),
            TimeForm::Elapsed,
        ))
    }

    /// The columns that may be the load.
    fn numbers(&self, time: usize, clock: Option<usize>) -> Vec<usize> {
        let is_number = |column| {
            column != time
                && Some(column) != clock
                && self.is(column, |cell| cell.is_number)
                && !self.is(column, |cell| cell.is_date)
        };
        let is_numbering = |column| self.header.is_some() && names::is_numbering(self.name(column));
        let others = self.columns(&|column| is_number(column) && !is_numbering(column));
        if others.is_empty() {
            return self.columns(&is_number);
        }
        others
    }

    /// The column that a user names: by its name, in any case, or by its number.
    fn find(&self, wanted: &str) -> Option<usize> {
        let number = || {
            let number: usize = wanted.parse().ok()?;
            number.checked_sub(1).filter(|&column| column < self.width)
        };
        self.first(&|column| self.name(column) == wanted)
            .or_else(|| self.first(&|column| self.name(column).eq_ignore_ascii_case(wanted)))
            .or_else(number)
    }

    /// The column that was taken before there were questions about it.
    fn earlier(&self, numbers: &[usize]) -> Load {
        let known = ["count", "value", "requests"];
        let is_known = |name: &str| known.iter().any(|known| name.eq_ignore_ascii_case(known));
        let named = numbers.iter().find(|&&column| is_known(self.name(column)));
        Load::Columns(named.or(numbers.first()).copied().into_iter().collect())
    }

    /// For how many seconds the numbers are, if a unit behind them, one below the name, or the name says it.
    fn seconds(&self, load: &Load, units: Option<&[Cell]>) -> Option<u64> {
        let Load::Columns(columns) = load else {
            return None;
        };
        let &column = columns.first()?;
        let unit = |cell: &Cell| {
            let read = |sign| number::read(&cell.text, sign).map(|(_, unit)| unit.to_owned());
            let unit = read(DecimalSign::Point).or_else(|_| read(DecimalSign::Comma));
            unit.ok().filter(|unit| !unit.is_empty())
        };
        let behind = self.cells(column).find_map(unit);
        let below = units.and_then(|units| units.get(column));
        behind
            .and_then(|unit| seconds_of_rate(&unit))
            .or_else(|| seconds_of_rate(&below?.text))
            .or_else(|| seconds_of_rate(self.name(column)))
            .or_else(|| {
                seconds_of_rate(self.name(column).rsplit_once('(')?.0)
                    .filter(|_| names::power(self.name(column)) > 0)
            })
    }

    fn load(&self, numbers: &[usize], choices: &Choices) -> Result<Load, Question> {
        if let Some(wanted) = &choices.column {
            let found = self.find(wanted);
            let found = found.filter(|&column| self.is(column, |cell| cell.is_number));
            return found
                .map(|column| Load::Columns(vec![column]))
                .ok_or_else(|| {
                    let cause = encoding::advice(&self.header.unwrap_or_default().concat());
                    let what = format!("there is no numeric column `{wanted}`{cause}");
                    self.question(what, numbers, false)
                });
        }
        let SeriesChoice { labels, combine } = &choices.series;
        // Load generators list their users before their request rate.
        let is_rate = |&column: &usize| {
            names::counts_requests(self.name(column))
                && seconds_of_rate(self.name(column)).is_some()
        };
        let knows_better = choices.strict && numbers.iter().position(is_rate) > Some(0);
        if choices.takes_first && !knows_better && *combine == Combine::Single && labels.is_empty()
        {
            return Ok(self.earlier(numbers));
        }
        let has = |column: usize| {
            let found = names::labels(self.name(column));
            numbers.contains(&column) && labels.iter().all(|label| found.contains(label))
        };
        let mut fitting = self.columns(&has);
        if fitting.is_empty() {
            // Labels may be those of rows, too, which have columns of their own.
            fitting = numbers.to_vec();
        }
        if *combine == Combine::Sum {
            let is_part = |column| {
                let name = self.name(column);
                fitting.contains(&column)
                    && !names::is_total(name)
                    && !names::has_word(name, &["replicas"])
            };
            let parts = self.columns(&is_part);
            return Ok(Load::Columns(if parts.is_empty() {
                fitting
            } else {
                parts
            }));
        }
        if fitting.len() <= 1 {
            return Ok(Load::Columns(fitting));
        }
        let rank = |column: usize| names::rank_of_load(self.name(column)).unwrap_or(usize::MAX);
        let best = fitting.iter().map(|&column| rank(column)).min();
        let first = self.columns(&|column| {
            fitting.contains(&column) && Some(rank(column)) == best && best != Some(usize::MAX)
        });
        if first.len() == 1 {
            return Ok(Load::Columns(first));
        }
        let mut question = self.question("several columns have numbers".into(), &fitting, true);
        if self.describe_requests(&fitting) {
            question.answers.push(Answer::events());
        }
        Err(question)
    }

    fn question(&self, what: String, columns: &[usize], can_add: bool) -> Question {
        let mut answers = Vec::new();
        for &column in columns.iter().take(10) {
            let name = self.name(column);
            let is_unique = self.columns(&|other| self.name(other) == name).len() == 1;
            let wanted = if is_unique && !name.is_empty() {
                name.to_owned()
            } else {
                (column + 1).to_string()
            };
            let cell = self.cells(column).find(|cell| cell.is_number);
            answers.push(Answer {
                choice: Choice::Column(wanted),
                means: format!("first value: {}", cell.map_or("", |cell| &cell.text)),
            });
        }
        if can_add {
            answers.push(Answer {
                choice: Choice::Sum,
                means: format!("sum of all {}", columns.len()),
            });
        }
        Question { what, answers }
    }

    /// Columns of text whose values come again and again.
    fn labels(&self, time: usize, clock: Option<usize>, numbers: &[usize]) -> Vec<usize> {
        self.columns(&|column| {
            if column == time || Some(column) == clock || numbers.contains(&column) {
                return false;
            }
            let mut values: Vec<&str> = Vec::new();
            for cell in self.cells(column) {
                if !values.contains(&&*cell.text) {
                    values.push(&cell.text);
                }
                if 2 * values.len() > self.rows.len().max(2) {
                    return false;
                }
            }
            self.is(column, Cell::is_word)
        })
    }

    /// Whether every row is older than the one before.
    fn is_descending(
        &self,
        time: usize,
        clock: Option<usize>,
        form: Option<TimeForm>,
        labels: &[usize],
    ) -> bool {
        let is_descending = |form: TimeForm| {
            let (mut last, mut falls) = (None, false);
            for row in self.rows {
                let is_other = |&label: &usize| row[label].text != self.rows[0][label].text;
                if labels.iter().any(is_other) {
                    continue;
                }
                let clock = clock.map(|clock| &*row[clock].text);
                let Some((_, time)) = form.read(&row[time].text, clock) else {
                    return false;
                };
                if last.is_some_and(|last| time > last) {
                    return false;
                }
                falls |= last.is_some_and(|last| time < last);
                last = Some(time);
            }
            falls
        };
        let texts = DateOrder::ALL.map(TimeForm::Text);
        form.map_or_else(|| texts.into_iter().any(is_descending), is_descending)
    }
}
