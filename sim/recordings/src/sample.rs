//! The first records of a table, and what separates their cells.

use csv::StringRecord;

use super::cell::Cell;
use super::names;
use super::record::{self, Records};

/// So many records tell what the columns are.
const MOST_RECORDS: usize = 2_000;

/// The first records of a table.
#[derive(Debug)]
pub(crate) struct Sample {
    pub(crate) separator: u8,
    pub(crate) records: Vec<Vec<Cell>>,
    /// Where each record begins, in bytes.
    pub(crate) places: Vec<u64>,
    /// There are no others.
    pub(crate) is_whole: bool,
    /// A row has a date or a time of day in words, and not numbers alone.
    has_dates: bool,
}

impl Sample {
    /// Takes the text at the beginning of a file apart, at the sign that makes the most rows.
    pub(crate) fn of(head: &str, is_whole: bool) -> Self {
        let head = head.as_bytes();
        let first = head.split(|&byte| byte == b'\n').next().unwrap_or_default();
        let said = first.trim_ascii().strip_prefix(b"sep=");
        let candidates = match said {
            Some(said) if said.first().is_some_and(u8::is_ascii) => &said[..1],
            _ => b",;\t| ",
        };
        let mut best = Self::split(head, is_whole, candidates[0]);
        let mut most = best.rows().count();
        for &separator in candidates[1..].iter().filter(|sign| head.contains(sign)) {
            let sample = Self::split(head, is_whole, separator);
            // Split at spaces, a dash in a text looks like a missing value.
            let is_sure = |row: &[Cell]| separator != b' ' || row.iter().any(|cell| cell.is_number);
            let rows = if sample.rows().any(is_sure) {
                sample.rows().count()
            } else {
                0
            };
            // Of equals the first is taken.
            if rows > most {
                (best, most) = (sample, rows);
            }
        }
        best
    }

    fn split(mut head: &[u8], mut is_whole: bool, separator: u8) -> Self {
        let mut found = Records::of(&mut head, separator);
        let (mut records, mut places) = (Vec::new(), Vec::new());
        let mut record = StringRecord::default();
        while found.read(&mut record).unwrap_or(false) {
            if records.len() == MOST_RECORDS {
                is_whole = false;
                break;
            }
            let cells = record.iter().map(|cell| Cell::of(cell.trim()));
            records.push(cells.collect());
            places.push(record::place(&record));
        }
        if !is_whole && records.len() < MOST_RECORDS {
            // It may be cut.
            records.pop();
        }
        let mut sample = Self {
            separator,
            records,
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
            // Split at spaces, one name can stand for several cells, such as a date and a time.
            if self.separator == b' ' {
                names.resize(width, String::new());
            }
            (at + 1, Some(names))
        })
    }
}
