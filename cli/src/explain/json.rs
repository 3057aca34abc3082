//! Finds the JSON of an event in a line, in the forms that loggers give it.

use jiff::Timestamp;
use serde_json::{Deserializer, Value};

use super::event::Time;

/// A prefix may have braces too. The limit keeps the cost of a line proportional to its length.
const ATTEMPTS: usize = 8;

/// The start of the year 9999. Sums of a few such times cannot overflow.
const LATEST: Time = 253_370_764_800_000_000;

/// An object with the key `event`.
#[derive(Debug)]
pub(super) struct Record {
    pub(super) fields: Value,
    /// The time that the logger added.
    pub(super) logged_at: Option<Time>,
}

pub(super) fn find(line: &str) -> Option<Record> {
    let mut starts = line.match_indices('{').take(ATTEMPTS);
    starts.find_map(|(start, _)| {
        let (prefix, text) = line.split_at(start);
        let mut object = Deserializer::from_str(text).into_iter().next()?.ok()?;
        let logged_at = time_of_logger(&object);
        let mut record = take_record(&mut object).or_else(|| quoted_record(&object))?;
        record.logged_at = (record.logged_at.or(logged_at)).or_else(|| time_in_prefix(prefix));
        Some(record)
    })
}

fn take_record(object: &mut Value) -> Option<Record> {
    let logged_at = time_of_logger(object);
    let fields = if object["event"].is_string() {
        object.take()
    } else {
        // pino's `log.info({ event })`, and `tracing-subscriber`.
        let mut keys = ["event", "fields"].into_iter();
        let key = keys.find(|key| object[key]["event"].is_string())?;
        object[key].take()
    };
    Some(Record { fields, logged_at })
}

/// Docker's files and `journalctl -o json` have the program's line in a string.
fn quoted_record(object: &Value) -> Option<Record> {
    let line = object["log"].as_str().or(object["MESSAGE"].as_str())?;
    let start = line.find('{')?;
    take_record(&mut serde_json::from_str(&line[start..]).ok()?)
}

fn time_of_logger(object: &Value) -> Option<Time> {
    let written = ["time", "timestamp"].into_iter().find_map(|key| {
        let value = &object[key];
        match value.as_str() {
            Some(text) => timestamp(text),
            None => from_epoch(value.as_i64()?),
        }
    });
    written.or_else(|| micros(&object["__REALTIME_TIMESTAMP"]))
}

/// pino writes milliseconds by default, and seconds on request. As milliseconds, the bound is in 1973.
fn from_epoch(number: i64) -> Option<Time> {
    let is_seconds = number < 100_000_000_000;
    let time = number.checked_mul(if is_seconds { 1_000_000 } else { 1_000 })?;
    (0..=LATEST).contains(&time).then_some(time)
}

fn time_in_prefix(prefix: &str) -> Option<Time> {
    let mut words = prefix.split_whitespace();
    words.find_map(|word| timestamp(word.trim_matches(['[', ']', ':'])))
}

fn timestamp(text: &str) -> Option<Time> {
    text.parse().ok().map(Timestamp::as_microsecond)
}

/// Also accepts digits in a string, which is how loggers write integers of more than 64 bits.
pub(super) fn number(value: &Value) -> Option<u64> {
    value.as_u64().or_else(|| value.as_str()?.parse().ok())
}

pub(super) fn micros(value: &Value) -> Option<Time> {
    let time = Time::try_from(number(value)?).ok()?;
    (time <= LATEST).then_some(time)
}

/// Reads an array, or its text as `tracing` has it.
pub(super) fn numbers(value: &Value) -> Vec<u64> {
    match value {
        Value::Array(items) => items.iter().filter_map(number).collect(),
        Value::String(text) => serde_json::from_str(text).unwrap_or_default(),
        _ => Vec::new(),
    }
}
