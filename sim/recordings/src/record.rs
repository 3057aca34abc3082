//! Splits a table into records and cells, in the common form of CSV.

use std::io::{self, Read};

use csv::{Position, Reader, ReaderBuilder, StringRecord};

/// The records of a table.
pub(crate) struct Records<'a>(Reader<&'a mut dyn Read>);

impl<'a> Records<'a> {
    pub(crate) fn of(source: &'a mut dyn Read, separator: u8) -> Self {
        let mut builder = ReaderBuilder::new();
        // The header may follow a preamble, and the readers of the cells explain a short row better.
        builder.has_headers(false).flexible(true);
        Self(builder.delimiter(separator).from_reader(source))
    }

    /// Reads the next record. Returns false at the end.
    pub(crate) fn read(&mut self, record: &mut StringRecord) -> io::Result<bool> {
        Ok(self.0.read_record(record)?)
    }
}

/// Where a record begins, in bytes from the start. Empty lines before it belong to it.
pub(crate) fn place(record: &StringRecord) -> u64 {
    record.position().map_or(0, Position::byte)
}
