//! Finds what a table's header and its rows disagree about, or what only the header says about the numbers.

use super::{Draft, Load};
use crate::cell::Cell;
use crate::choices::OpenError;
use crate::rows::TraceError;
use crate::sample::Sample;
use crate::{names, refused};

/// Refuses a table in which every row has more fields than the header. The error has a place in bytes for its line.
pub(super) fn of_width(sample: &Sample, skipped: usize, width: usize) -> Result<(), TraceError> {
    let records = sample.records.iter().zip(&sample.places).skip(skipped);
    let mut rows = records.filter(|(record, _)| sample.is_row(record));
    let is_wider = |record: &[Cell]| record.iter().skip(width).any(|cell| !cell.text.is_empty());
    match rows.next() {
        Some((first, &line)) if is_wider(first) && rows.all(|(record, _)| is_wider(record)) => {
            Err(TraceError::Ragged {
                line,
                expected: width,
                found: first.len(),
            })
        }
        _ => Ok(()),
    }
}

/// Refuses a table without a column of numbers.
pub(super) fn of_load(load: &Load) -> Result<(), OpenError> {
    if *load == Load::Columns(Vec::new()) {
        return Err(refused(
            "no column besides the times has numbers; check that the export has the load, \
             or count the rows with --numbers events",
        ));
    }
    Ok(())
}

impl Draft<'_> {
    /// For each column, the power of ten in its name or in the row of units.
    pub(super) fn powers(&self, units: Option<&[Cell]>) -> Vec<i32> {
        let below = |column| Some(names::power(&units?.get::<usize>(column)?.text));
        let power = |column| names::power(self.name(column)).max(below(column).unwrap_or(0));
        (0..self.width).map(power).collect()
    }

    /// Tells of a multiplier, and of a column that may hold the rest of the load's numbers.
    pub(super) fn notes(&self, load: &Load, units: Option<&[Cell]>, separator: u8) -> Vec<String> {
        let (Load::Columns(columns), Some(_)) = (load, self.header) else {
            return Vec::new();
        };
        let powers = self.powers(units);
        let is_digits = |cell: &Cell| cell.text.bytes().all(|byte| byte.is_ascii_digit());
        let mut notes = Vec::new();
        for &column in columns {
            let (name, next) = (self.name(column), column + 1);
            if powers[column] > 0 {
                let factor = 10_u64.pow(powers[column].unsigned_abs());
                notes.push(format!(
                    "the numbers in `{name}` were multiplied by {factor}"
                ));
            }
            if separator == b','
                && next < self.width
                && self.name(next).is_empty()
                && self.is(next, |cell| cell.is_number)
                && self.cells(next).all(is_digits)
            {
                notes.push(format!(
                    "the column after `{name}` has no name, and was ignored. If a comma has split the numbers, \
                     put them in quotes"
                ));
            }
        }
        notes
    }
}
