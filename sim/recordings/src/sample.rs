//! The first records of a table, and which of them are its header and its rows.

use csv::ByteRecord;

use super::cell::Cell;
use super::names;
use super::record::{Records, Splitting};

/// So many records tell what the columns are.
const MOST_RECORDS: usize = 2_000;

/// The first records of a table.
#[derive(Debug)]
pub(crate) struct Sample {
    pub(crate) splitting: Splitting,
    pub(crate) records: Vec<Vec<Cell>>,
    /// Each record before it was decoded.
    pub(crate) bytes: Vec<ByteRecord>,
    /// Where each record begins, in bytes.
    pub(crate) places: Vec<u64>,
    /// There are no others.
    pub(crate) is_whole: bool,
    /// A row has a date or a time of day in words, and not numbers alone.
    pub(crate) has_dates: bool,
}

impl Sample {
    /// Splits the first bytes of a file.
    pub(crate) fn of(mut head: &[u8], mut is_whole: bool, splitting: Splitting) -> Self {
        let mut found = Records::of(&mut head, &splitting);
        let (mut records, mut bytes, mut places) = (Vec::new(), Vec::new(), Vec::new());
        while let Ok(Some(record)) = found.read() {
            if records.len() == MOST_RECORDS {
                is_whole = false;
                break;
            }
            let cells = record.iter().map(|cell| Cell::of(cell.trim()));
            records.push(cells.collect());
            bytes.push(record.bytes().iter().collect());
            places.push(record.place());
        }
        if !is_whole && records.len() < MOST_RECORDS {
            // It may be cut.
            records.pop();
        }
        let mut sample = Self {
            splitting,
            records,
            bytes,
            places,
            is_whole,
            has_dates: true,
        };
        let has_dates = sample.rows().next().is_some();
        sample.has_dates = has_dates;
        sample
    }

    /// The records that have a time and, in another cell, a number or a place for one.
    pub(crate) fn rows(&self) -> impl Iterator<Item = &[Cell]> {
        let records = self.records.iter().map(Vec::as_slice);
        records.filter(|record| self.is_row(record))
    }

    /// Whether a record is one of [`Self::rows`].
    pub(crate) fn is_row(&self, record: &[Cell]) -> bool {
        let (mut times, mut numbers, mut absent) = (0, 0, 0);
        for cell in record {
            times += usize::from(cell.is_date || cell.is_clock);
            numbers += usize::from(cell.is_number);
            absent += usize::from(cell.is_absent);
        }
        if self.has_dates {
            times > 0 && (numbers > 0 || record.len() > 1 && absent > 0)
        } else {
            numbers > 1
        }
    }

    /// The commonest number of cells of a row; of equals the largest.
    pub(crate) fn width(&self) -> Option<usize> {
        let mut counts = Vec::new();
        for row in self.rows() {
            if counts.len() <= row.len() {
                counts.resize(row.len() + 1, 0);
            }
            counts[row.len()] += 1;
        }
        let most = *counts.iter().max()?;
        counts.iter().rposition(|&count| count == most)
    }

    /// Whether a record has the name of a time where the next row has a time. Such a record is a header even if
    /// its other cells, such as `2xx` or `99%`, could be numbers.
    fn names_times(&self, at: usize) -> bool {
        let record = &self.records[at];
        let is_above_time = |(cell, below): (&Cell, &Cell)| {
            let is_named = names::is_time(&cell.text) || names::unit_of_time(&cell.text).is_some();
            cell.is_word() && is_named && !below.is_word() && !below.is_absent
        };
        let row = self.records[at + 1..]
            .iter()
            .take(3)
            .find(|row| self.is_row(row));
        !record.iter().any(|cell| cell.is_date || cell.is_clock)
            && row.is_some_and(|row| record.iter().zip(row).any(is_above_time))
    }

    /// How many records stand above the rows, and the names of the columns if one of these has them.
    ///
    /// There may be fewer names than `width`.
    pub(crate) fn header(&self, width: usize) -> (usize, Option<Vec<String>>) {
        let mut best: Option<(_, usize, &[Cell])> = None;
        for (at, record) in self.records.iter().enumerate() {
            let names_times = record.len() == width && self.names_times(at);
            if record.len() == width && self.is_row(record) && !names_times {
                break;
            }
            // InfluxDB lists the types of the columns above their names.
            if names::is_annotation(&record[0].text) {
                continue;
            }
            // `#Fields: date time cs-method …` in the logs of some servers.
            let is_marked = record
                .first()
                .is_some_and(|cell| cell.text.starts_with("#Fields"));
            let cells = &record[usize::from(is_marked)..];
            let (mut filled, mut known) = (0, 0);
            for Cell { text, .. } in cells {
                filled += usize::from(!text.is_empty());
                known += usize::from(names::is_time(text) || names::rank_of_load(text).is_some());
            }
            let is_name = |cell: &Cell| !cell.is_number && !cell.is_date && !cell.is_clock;
            let are_names = cells.iter().all(is_name);
            let is_header = cells.len() <= width && filled > 1 && (are_names || names_times);
            let rank = (known, are_names, filled);
            // Of equals the first: what stands below it are units.
            if is_header && best.is_none_or(|(best, ..)| rank > best) {
                best = Some((rank, at, cells));
            }
        }
        best.map_or((0, None), |(_, at, cells)| {
            let mut names: Vec<String> = cells.iter().map(|cell| cell.text.clone()).collect();
            if self.splitting.separator == b' ' {
                self.align(&mut names, width);
            }
            (at + 1, Some(names))
        })
    }

    /// Split at spaces, one name can stand for all words of a time. The names after it belong to the cells after them.
    fn align(&self, names: &mut Vec<String>, width: usize) {
        let date_and_clock = || {
            let row = self.rows().find(|row| row.len() == width)?;
            let is_pair =
                |[date, clock]: &[Cell; 2]| date.is_date && clock.is_clock && !clock.is_date;
            row.array_windows()
                .position(is_pair)
                .map(|date| date..date + 2)
        };
        let missing = width - names.len();
        let time = self.splitting.spread_time.clone().or_else(date_and_clock);
        let at = time
            .filter(|time| missing < time.len())
            .map_or(names.len(), |time| time.end - missing);
        names.splice(at..at, vec![String::new(); missing]);
    }
}
