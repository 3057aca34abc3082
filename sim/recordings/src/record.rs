//! Splits a table into records and cells, in the common form of CSV.

use std::io::{self, Read};
use std::ops::{Deref, Range};

use csv::{ByteRecord, Position, Reader, ReaderBuilder, StringRecord};

/// How the lines of a table are split into cells.
#[derive(Clone, Debug)]
pub(crate) struct Splitting {
    pub(crate) separator: u8,
    /// Spaces align the columns, so several in a row are one separator.
    pub(crate) is_padded: bool,
    /// The columns over which spaces have spread a time such as `16 Jun 2025 8:00 AM`. The first gets the whole time,
    /// and the others stay empty, so that every column keeps its number.
    pub(crate) spread_time: Option<Range<usize>>,
}

/// The records of a table.
pub(crate) struct Records<'a> {
    reader: Reader<&'a mut dyn Read>,
    splitting: Splitting,
    /// The next record reuses its memory.
    last: Option<Record>,
}

/// The cells of a line as text, in which U+FFFD stands for invalid UTF-8.
pub(crate) struct Record {
    text: StringRecord,
    /// The cells as the file has them, if they are not UTF-8.
    invalid: Option<ByteRecord>,
}

impl<'a> Records<'a> {
    pub(crate) fn of(source: &'a mut dyn Read, splitting: &Splitting) -> Self {
        // The header may follow a preamble, and the readers of the cells explain a short row better.
        let reader = ReaderBuilder::new()
            .has_headers(false)
            .flexible(true)
            .buffer_capacity(1 << 16)
            .delimiter(splitting.separator)
            .from_reader(source);
        Self {
            reader,
            splitting: splitting.clone(),
            last: None,
        }
    }

    /// Reads the next record. Returns `None` at the end.
    pub(crate) fn read(&mut self) -> io::Result<Option<&Record>> {
        let mut cells = self
            .last
            .take()
            .map_or_default(|last| last.text.into_byte_record());
        if !self.reader.read_byte_record(&mut cells)? {
            return Ok(None);
        }
        // A blank line keeps its cells, because every record must have a first one.
        if self.splitting.is_padded && !cells.as_slice().is_empty() {
            let mut filled: ByteRecord = cells.iter().filter(|cell| !cell.is_empty()).collect();
            filled.set_position(cells.position().cloned());
            cells = filled;
        }
        if let Some(columns) = &self.splitting.spread_time {
            join(&mut cells, columns);
        }
        Ok(Some(self.last.insert(Record::of(cells))))
    }
}

impl Record {
    fn of(cells: ByteRecord) -> Self {
        match StringRecord::from_byte_record(cells) {
            Ok(text) => Self {
                text,
                invalid: None,
            },
            Err(error) => {
                let invalid = Some(error.into_byte_record());
                let cells = invalid.iter().flatten();
                Self {
                    text: cells.map(String::from_utf8_lossy).collect(),
                    invalid,
                }
            }
        }
    }

    /// The cells before they were decoded. Two of them can differ although their texts are equal.
    pub(crate) fn bytes(&self) -> &ByteRecord {
        self.invalid.as_ref().unwrap_or(self.text.as_byte_record())
    }

    /// Where the record begins, in bytes from the start. Empty lines before it belong to it.
    pub(crate) fn place(&self) -> u64 {
        self.bytes().position().map_or(0, Position::byte)
    }
}

impl Deref for Record {
    type Target = StringRecord;

    fn deref(&self) -> &StringRecord {
        &self.text
    }
}

/// Moves the words in `columns` to the first of them, unless they are the names of a header.
fn join(record: &mut ByteRecord, columns: &Range<usize>) {
    let mut cells: Vec<&[u8]> = record.iter().collect();
    let Some(words) = cells.get_mut(columns.clone()) else {
        return;
    };
    if !words
        .iter()
        .any(|word| word.first().is_some_and(u8::is_ascii_digit))
    {
        return;
    }
    let time = words.join(&b' ');
    words.fill(b"");
    words[0] = &time;
    let mut joined = ByteRecord::from(cells);
    joined.set_position(record.position().cloned());
    *record = joined;
}
