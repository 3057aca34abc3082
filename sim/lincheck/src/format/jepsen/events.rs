//! Finds the client events in a Jepsen history: maps in EDN or JSON, or lines of a log.

use super::syntax::{Datum, Reader};
use crate::format::{ReadError, bad, lines};

/// The loggers whose name Jepsen puts before an event.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];

const DAMAGED: &str = "this looks like an event, but cannot be read; write each event on its own line as \
                       PROCESS :TYPE :F VALUE, or remove the line";
const AFTER_TEXT: &str = "expected an event at the start of the line; remove the text before it";

/// The `type` of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Invoke,
    Ok,
    Fail,
    Info,
}

/// The `f` of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Function {
    Read,
    Write,
    Cas,
    Get,
    Put,
    Append,
}

/// The invocation or completion of a client's operation.
#[derive(Debug)]
pub(super) struct Event<'a> {
    /// The line on which it starts.
    pub(super) line: u64,
    /// Its number in the file, from 1. Nemesis events count too.
    pub(super) number: u64,
    pub(super) process: u64,
    pub(super) kind: Kind,
    pub(super) function: Function,
    pub(super) key: Option<Datum<'a>>,
    pub(super) value: Option<Datum<'a>>,
}

/// How a file is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Notation {
    Edn,
    Json,
    Log,
}

impl Notation {
    /// Tells the notation from the first value inside any opening brackets.
    pub(super) fn of(text: &str) -> Self {
        let mut reader = Reader::edn(text, 1);
        loop {
            match reader.peek(0) {
                Ok(Some('[' | '(')) => reader.take(1),
                Ok(Some('{')) if reader.rest()[1..].trim_start().starts_with(['"', '}']) => {
                    return Self::Json;
                }
                Ok(Some('#')) if reader.rest().starts_with("# ") => return Self::Log,
                Ok(Some('{' | '#' | ']' | ')') | None) | Err(_) => return Self::Edn,
                Ok(Some(_)) => return Self::Log,
            };
        }
    }
}

/// Reads all client events. A history in EDN or JSON may have none.
pub(super) fn read(text: &str) -> Result<Vec<Event<'_>>, ReadError> {
    match Notation::of(text) {
        Notation::Edn => from_maps(Reader::edn(text, 1)),
        Notation::Json => from_maps(Reader::json(text)),
        Notation::Log => from_log(text),
    }
}

/// Reads maps that follow each other, at the top level or in sequences.
fn from_maps(mut reader: Reader<'_>) -> Result<Vec<Event<'_>>, ReadError> {
    reader.peek(0)?.ok_or(ReadError::Empty)?;
    let mut events = Vec::new();
    let mut open: Vec<(char, u64)> = Vec::new();
    let mut number = 0;
    loop {
        if let Some(&(bracket, line)) = open.last()
            && reader.closes(bracket, line, 0)?
        {
            open.pop();
            continue;
        }
        let Some(next) = reader.peek(0)? else {
            return Ok(events);
        };
        let line = reader.line();
        if matches!(next, '[' | '(') {
            open.push((next, line));
            reader.take(1);
        } else if open.is_empty() && next.is_alphanumeric() {
            // A test harness may print its own lines between events.
            let skipped = reader.take_line();
            if skipped.contains(['{', '}']) {
                return Err(bad(line, AFTER_TEXT));
            }
            if resembles_event(skipped) {
                return Err(bad(
                    line,
                    "this event is not a map like the others; use one notation throughout",
                ));
            }
        } else {
            number += 1;
            let event = from_map(reader.datum(0)?, line, number);
            events.extend(event.map_err(|what| bad(line, what))?);
        }
    }
}

/// Converts a map to an event. Returns `None` for a nemesis event.
fn from_map(map: Datum<'_>, line: u64, number: u64) -> Result<Option<Event<'_>>, String> {
    let Datum::Map(items) = map else {
        return Err("expected an event: a map with `process`, `type`, `f` and `value`".into());
    };
    let mut fields = [const { None }; 6];
    let mut items = items.into_iter();
    while let Some(name) = items.next() {
        let value = items
            .next()
            .ok_or("the event has a key without a value; add the value")?;
        let names = ["process", "type", "f", "key", "value", "client"];
        if let Some(at) = names.iter().position(|&known| name.name() == Some(known)) {
            fields[at] = Some(value);
        }
    }
    let [process, kind, function, key, value, client] = fields;
    if process.is_none() && client.is_some() {
        return Err("an event with `client` belongs to the format jsonl, which has one object on each line; \
                    convert an array with `jq -c '.[]'`".into());
    }
    let missing =
        |name| format!("`{name}` is missing; every event needs `process`, `type` and `f`");
    let process = process.ok_or_else(|| missing("process"))?;
    let name = |field: &Datum<'_>| {
        field
            .name()
            .map_or_else(|| field.to_string(), str::to_owned)
    };
    let function = function.as_ref().map(name).ok_or_else(|| missing("f"));
    let function = function.and_then(|name| Function::parse(&name));
    let kind = kind.as_ref().map(name).ok_or_else(|| missing("type"));
    let kind = kind.and_then(|name| Kind::parse(&name));
    let Ok(client) = name(&process).parse() else {
        // Skipping a client's operation would falsify the verdict.
        if (function.is_ok() || kind == Ok(Kind::Ok)) && process.name() != Some("nemesis") {
            return Err(format!(
                "`process` is {process}; give each client a non-negative integer"
            ));
        }
        return Ok(None);
    };
    Ok(Some(Event {
        line,
        number,
        process: client,
        kind: kind?,
        function: function?,
        key: key.filter(|key| *key != Datum::Nil),
        value,
    }))
}

/// Reads the lines of a log. A log without event lines may be a preamble followed by maps.
fn from_log(text: &str) -> Result<Vec<Event<'_>>, ReadError> {
    let mut events = Vec::new();
    for (line, content) in lines(text) {
        events.extend(from_line(content, line)?);
    }
    if !events.is_empty() {
        return Ok(events);
    }
    let mut reader = Reader::edn(text, 1);
    while !reader.rest().is_empty() {
        let start = reader.rest().trim_start_matches(['[', '(']);
        if start.starts_with("{:") || start.starts_with("#jepsen") {
            return from_maps(reader);
        }
        let skipped = reader.take_line();
        if skipped.contains(":process ") && skipped.contains(":type ") {
            return Err(bad(reader.line(), AFTER_TEXT));
        }
        reader.take(reader.rest().len() - reader.rest().trim_start().len());
    }
    Err(ReadError::Empty)
}

/// Parses `PROCESS :TYPE :F VALUE`. Returns `None` for a line that is not meant as a client's event.
fn from_line(content: &str, line: u64) -> Result<Option<Event<'_>>, ReadError> {
    let logged = after_logger(content);
    let (process, rest) = split_word(logged.unwrap_or(content));
    let (kind, rest) = split_word(rest);
    let (function, rest) = split_word(rest);
    let is_event = logged.is_some() || kind.starts_with(':') || function.starts_with(':');
    let Some(process) = process.parse().ok().filter(|_| is_event) else {
        // A skipped completion would leave its outcome unknown, and a stale read would pass.
        return if resembles_event(content) {
            Err(bad(line, DAMAGED))
        } else {
            Ok(None)
        };
    };
    if rest.is_empty() {
        return Err(bad(
            line,
            "the line is cut off; expected PROCESS :TYPE :F VALUE",
        ));
    }
    let (Some(kind), Some(function)) = (kind.strip_prefix(':'), function.strip_prefix(':')) else {
        return Err(bad(line, DAMAGED));
    };
    let kind = Kind::parse(kind).map_err(|what| bad(line, what))?;
    let mut reader = Reader::edn(rest, line);
    let value = match kind {
        Kind::Invoke | Kind::Ok => Some(reader.datum(0)?),
        // An error message may stand in place of the value.
        Kind::Fail | Kind::Info => None,
    };
    if resembles_event(reader.rest()) {
        return Err(bad(line, DAMAGED));
    }
    Ok(Some(Event {
        line,
        number: line,
        process,
        kind,
        function: Function::parse(function).map_err(|what| bad(line, what))?,
        key: None,
        value,
    }))
}

/// The text after the name of a logger, and after the dash or colon that may follow it.
fn after_logger(line: &str) -> Option<&str> {
    // The error message of an event without a prefix may name a logger too.
    let (first, rest) = split_word(line);
    if first.parse::<u64>().is_ok() && rest.starts_with(':') {
        return None;
    }
    let (_, rest) = LOGGERS
        .iter()
        .filter_map(|logger| line.split_once(logger))
        .max_by_key(|(_, rest)| rest.len())?;
    match split_word(rest.trim_start()) {
        ("-" | ":", event) => Some(event),
        _ => rest
            .starts_with(char::is_whitespace)
            .then(|| rest.trim_start()),
    }
}

/// Whether a text has a type and an operation in a row, however they are spelled, as a client's event has them.
fn resembles_event(text: &str) -> bool {
    let words = text.split(|c: char| c.is_whitespace() || ",;|\"".contains(c));
    let name = |word: &str| word.trim_matches(':').to_ascii_lowercase();
    let (mut process, mut kind) = ("", "");
    words.filter(|word| !word.is_empty()).any(|function| {
        let is_marked = kind.starts_with(':') || function.starts_with(':');
        // `INFO` is the level of a log line.
        let is_event = (is_marked || process.parse::<u64>().is_ok() && kind != "INFO")
            && process != ":nemesis"
            && Kind::parse(&name(kind)).is_ok()
            && Function::parse(&name(function)).is_ok();
        (process, kind) = (kind, function);
        is_event
    })
}

fn split_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    (word, rest.trim_start())
}

impl Kind {
    fn parse(name: &str) -> Result<Self, String> {
        match name {
            "invoke" => Ok(Self::Invoke),
            "ok" => Ok(Self::Ok),
            "fail" => Ok(Self::Fail),
            "info" => Ok(Self::Info),
            _ => Err(format!(
                "unknown event type `{name}`; use invoke, ok, fail or info"
            )),
        }
    }
}

impl Function {
    fn parse(name: &str) -> Result<Self, String> {
        match name {
            "read" => Ok(Self::Read),
            "write" => Ok(Self::Write),
            "cas" => Ok(Self::Cas),
            "get" => Ok(Self::Get),
            "put" => Ok(Self::Put),
            "append" => Ok(Self::Append),
            "txn" => Err("transactions are not supported; check this history with Elle".into()),
            _ => Err(format!(
                "unknown operation `{name}`; use a history of read, write, cas, get, put and append"
            )),
        }
    }

    pub(super) fn is_read(self) -> bool {
        matches!(self, Self::Read | Self::Get)
    }
}
