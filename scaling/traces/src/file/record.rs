//! Splits a table into records and cells, in the common form of CSV.

use std::io::{self, Read};

use csv::{ByteRecord, Position, Reader, ReaderBuilder};

/// The records of a table.
pub(super) struct Records<'a>(Reader<&'a mut dyn Read>);

impl<'a> Records<'a> {
    pub(super) fn of(source: &'a mut dyn Read, separator: u8) -> Self {
        let mut builder = ReaderBuilder::new();
        // The header may follow a preamble, and the readers of the cells explain a short row better.
        builder.has_headers(false).flexible(true);
        Self(builder.delimiter(separator).from_reader(source))
    }

    /// Reads the next record. Returns false at the end.
    pub(super) fn read(&mut self, record: &mut ByteRecord) -> io::Result<bool> {
        Ok(self.0.read_byte_record(record)?)
    }
}

/// Where a record begins, in bytes from the start. Empty lines before it belong to it.
pub(super) fn place(record: &ByteRecord) -> u64 {
    record.position().map_or(0, Position::byte)
}

/// Appends a record that [`Records`] reads back, with commas.
#[cfg(feature = "all-traces")]
pub(super) fn write<'a>(cells: impl Iterator<Item = &'a str>, table: &mut Vec<u8>) {
    for (column, cell) in cells.enumerate() {
        if column > 0 {
            table.push(b',');
        }
        table.push(b'"');
        table.extend_from_slice(cell.replace('"', "\"\"").as_bytes());
        table.push(b'"');
    }
    table.push(b'\n');
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::{ByteRecord, Records, write};

    fn records(text: &[u8], separator: u8) -> Vec<Vec<Vec<u8>>> {
        let mut source = text;
        let mut records = Records::of(&mut source, separator);
        let (mut record, mut all) = (ByteRecord::default(), Vec::new());
        while records.read(&mut record).expect("memory can be read") {
            all.push(record.iter().map(<[u8]>::to_vec).collect());
        }
        all
    }

    proptest! {
        #[test]
        fn it_reads_what_it_writes(cells in proptest::collection::vec("[a,\"\r\n ]{0,4}", 1..4)) {
            let mut table = Vec::new();
            write(cells.iter().map(String::as_str), &mut table);
            let expected: Vec<Vec<u8>> = cells.iter().map(|cell| cell.clone().into_bytes()).collect();
            prop_assert_eq!(records(&table, b','), [expected]);
        }
    }
}
