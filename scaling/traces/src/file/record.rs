//! Tables taken apart into records and cells, in the common form of CSV.
//!
//! A cell in quotes may hold the separator, line ends and, doubled, quotes. Lines end in `\n`, `\r` or both, and
//! empty ones are none. Whatever breaks these rules is taken as it stands: the readers of the cells complain with
//! better words. The bytes between two signs are copied at once, so a long table is read as fast as it comes.
//!
//! `csv-core` is no faster than this reader and adds 3 kB to each WebAssembly module that reads traces.

use std::io::{self, Read};
use std::ops::Index;

/// So many bytes are read at once.
const CHUNK: usize = 1 << 16;

/// The cells of a record.
#[derive(Debug, Default)]
pub(super) struct Record {
    /// Where it begins, in bytes from the start; empty lines before it belong to it.
    pub(super) place: u64,
    bytes: Vec<u8>,
    /// Where each cell ends.
    ends: Vec<usize>,
}

impl Record {
    pub(super) fn len(&self) -> usize {
        self.ends.len()
    }

    pub(super) fn get(&self, column: usize) -> Option<&[u8]> {
        let &end = self.ends.get(column)?;
        let begin = column.checked_sub(1).map_or(0, |before| self.ends[before]);
        Some(&self.bytes[begin..end])
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &[u8]> {
        (0..self.len()).map(|column| &self[column])
    }
}

impl Index<usize> for Record {
    type Output = [u8];

    fn index(&self, column: usize) -> &[u8] {
        self.get(column).expect("a record has the cell")
    }
}

/// How much of a cell was read.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Part {
    Nothing,
    /// Something without quotes.
    Plain,
    /// Something after a quote.
    Quoted,
    /// All up to a second quote.
    Closed,
}

/// The records of a table.
pub(super) struct Records<'a> {
    source: &'a mut dyn Read,
    separator: u8,
    chunk: Vec<u8>,
    /// What was read of the chunk.
    at: usize,
    /// What was read of the table.
    place: u64,
}

impl<'a> Records<'a> {
    pub(super) fn of(source: &'a mut dyn Read, separator: u8) -> Self {
        Self {
            source,
            separator,
            chunk: Vec::new(),
            at: 0,
            place: 0,
        }
    }

    /// Puts the next record in the place of another one. False if there is none.
    pub(super) fn read(&mut self, record: &mut Record) -> io::Result<bool> {
        record.place = self.place;
        record.bytes.clear();
        record.ends.clear();
        let mut part = Part::Nothing;
        loop {
            if self.at == self.chunk.len() && !self.refill()? {
                let has_cell = part != Part::Nothing || record.len() > 0;
                if has_cell {
                    record.ends.push(record.bytes.len());
                }
                return Ok(has_cell);
            }
            let rest = &self.chunk[self.at..];
            let (length, sign) = if part == Part::Quoted {
                let length = memchr::memchr(b'"', rest);
                (length.unwrap_or(rest.len()), length.map(|_| b'"'))
            } else if rest[0] == b'"' && part != Part::Plain {
                (0, Some(b'"'))
            } else {
                let ends = |&byte: &u8| byte == self.separator || byte == b'\n' || byte == b'\r';
                let length = rest.iter().position(ends);
                (
                    length.unwrap_or(rest.len()),
                    length.map(|length| rest[length]),
                )
            };
            record.bytes.extend_from_slice(&rest[..length]);
            let taken = length + usize::from(sign.is_some());
            self.at += taken;
            self.place += taken as u64;
            part = match (sign, part) {
                (None, Part::Quoted) => Part::Quoted,
                (None, _) => Part::Plain,
                (Some(b'"'), Part::Quoted) => Part::Closed,
                (Some(b'"'), _) => {
                    if part == Part::Closed {
                        record.bytes.push(b'"');
                    }
                    Part::Quoted
                }
                (Some(sign), _) => {
                    let is_end = sign != self.separator;
                    if is_end && length == 0 && part == Part::Nothing && record.len() == 0 {
                        // An empty line.
                        continue;
                    }
                    record.ends.push(record.bytes.len());
                    if is_end {
                        return Ok(true);
                    }
                    Part::Nothing
                }
            };
        }
    }

    /// Reads the next chunk. False at the end.
    fn refill(&mut self) -> io::Result<bool> {
        self.chunk.resize(CHUNK, 0);
        self.at = 0;
        let length = loop {
            match self.source.read(&mut self.chunk) {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                other => break other,
            }
        };
        self.chunk.truncate(*length.as_ref().unwrap_or(&0));
        length.map(|length| length > 0)
    }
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

    use super::{Record, Records, write};

    fn records(text: &[u8], separator: u8) -> Vec<Vec<Vec<u8>>> {
        let mut source = text;
        let mut records = Records::of(&mut source, separator);
        let (mut record, mut all) = (Record::default(), Vec::new());
        while records.read(&mut record).expect("memory can be read") {
            all.push(record.iter().map(<[u8]>::to_vec).collect());
        }
        all
    }

    proptest! {
        #[test]
        fn it_reads_what_the_csv_crate_reads(text in "[a,;\"\r\n ]{0,16}", separator in ",|;") {
            let separator = separator.as_bytes()[0];
            let mut reader = csv::ReaderBuilder::new();
            reader.has_headers(false).flexible(true).delimiter(separator);
            let theirs = reader.from_reader(text.as_bytes()).into_byte_records();
            let theirs: Vec<Vec<Vec<u8>>> = theirs
                .map(|record| record.expect("any bytes are a table").iter().map(<[u8]>::to_vec).collect())
                .collect();
            prop_assert_eq!(records(text.as_bytes(), separator), theirs, "{:?}", text);
        }

        #[test]
        fn it_reads_what_it_writes(cells in proptest::collection::vec("[a,\"\r\n ]{0,4}", 1..4)) {
            let mut table = Vec::new();
            write(cells.iter().map(String::as_str), &mut table);
            let expected: Vec<Vec<u8>> = cells.iter().map(|cell| cell.clone().into_bytes()).collect();
            prop_assert_eq!(records(&table, b','), [expected]);
        }
    }

    #[test]
    fn a_record_may_go_over_several_chunks() {
        let long = "x".repeat(200_000);
        let text = format!("a,\"{long}\"\n\nb,{long}");
        let read = records(text.as_bytes(), b',');
        assert_eq!(
            read,
            [["a", &long], ["b", &long]].map(|cells| cells.map(Vec::from))
        );
    }
}
