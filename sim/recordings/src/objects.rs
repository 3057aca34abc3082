//! Rows that are JSON objects, in a list or one a line, as a table.

use std::collections::BTreeMap;

use csv::{QuoteStyle, WriterBuilder};
use serde_json::{Map, Value};

use super::choices::{Choices, OpenError};
use super::text_file::{MOST_HELD, TextFile};
use super::{Found, refused, table};
use crate::rows::TraceError;

/// So many objects tell which columns there are.
const FIRST: usize = 1_000;

/// Objects, converted one by one to CSV with a column for each name.
#[derive(Default)]
pub(crate) struct Objects {
    /// Objects that wait until the columns are known.
    pending: Vec<Value>,
    names: Vec<String>,
    csv: Vec<u8>,
    /// The line of each object in its file.
    lines: Vec<u32>,
}

impl Objects {
    /// Takes the value that starts on `line`, if it is a row.
    pub(crate) fn push(&mut self, line: u64, object: Value) {
        if is_row(&object) && !self.is_full() {
            self.lines.push(u32::try_from(line).unwrap_or(u32::MAX));
            self.pending.push(object);
            if self.pending.len() >= FIRST {
                self.flush();
            }
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.lines.is_empty()
    }

    /// Reads the objects as a table. Errors name lines of the original file.
    pub(crate) fn read(mut self, choices: &Choices) -> Result<Found, OpenError> {
        self.flush();
        if self.is_full() {
            return Err(refused(
                "the values of the JSON objects exceed 1 GiB; convert them to CSV",
            ));
        }
        let locate = |error: &mut TraceError| {
            if let Some(line) = error.line_mut() {
                // The first object is on line 2, below the header.
                let object = usize::try_from(line.saturating_sub(2)).unwrap_or(usize::MAX);
                *line = self.lines.get(object).map_or(1, |&line| line.into());
            }
        };
        let csv = str::from_utf8(&self.csv).expect("the cells are text");
        let mut result = table(&mut TextFile::from_text(csv), choices, &mut |_| {});
        match &mut result {
            Ok(found) => found
                .content
                .report
                .first_skipped
                .iter_mut()
                .for_each(locate),
            Err(OpenError::Refused(error)) => locate(error),
            Err(_) => {}
        }
        result
    }

    fn is_full(&self) -> bool {
        self.csv.len() as u64 > MOST_HELD
    }

    fn flush(&mut self) {
        const FITS: &str = "each row has a cell for each name, and goes to memory";
        let is_first = self.csv.is_empty();
        // Quotes keep a semicolon or a space in a cell from being taken for the separator.
        let mut csv = WriterBuilder::new()
            .quote_style(QuoteStyle::Always)
            .from_writer(&mut self.csv);
        if is_first {
            for name in self
                .pending
                .iter()
                .flat_map(|object| cells(object).into_keys())
            {
                if !self.names.iter().any(|known| known == name) {
                    self.names.push(name.to_owned());
                }
            }
            csv.write_record(&self.names).expect(FITS);
        }
        for object in self.pending.drain(..) {
            let row = cells(&object);
            let cell = |name: &String| row.get(name.as_str()).map_or("", String::as_str);
            csv.write_record(self.names.iter().map(cell)).expect(FITS);
        }
        csv.flush().expect(FITS);
    }
}

/// Whether an object is a row. k6 writes what its metrics are between their points, and every request is a
/// point of several metrics.
fn is_row(object: &Value) -> bool {
    let is = |name, value| object.get(name).and_then(Value::as_str) == Some(value);
    match object.get("metric") {
        Some(_) if object.get("data").is_some() => is("type", "Point") && is("metric", "http_reqs"),
        _ => object.is_object(),
    }
}

/// The cells of an object, and of the objects in it.
fn cells(object: &Value) -> BTreeMap<&str, String> {
    fn add<'a>(object: &'a Map<String, Value>, cells: &mut BTreeMap<&'a str, String>) {
        for (name, value) in object {
            let cell = match value {
                Value::Object(inner) => {
                    add(inner, cells);
                    continue;
                }
                Value::Array(_) => continue,
                Value::String(text) => text.replace('\n', " "),
                Value::Null => String::new(),
                other => other.to_string(),
            };
            cells.entry(name).or_insert(cell);
        }
    }
    let mut found = BTreeMap::new();
    if let Some(object) = object.as_object() {
        add(object, &mut found);
    }
    found
}
