//! Finds the client events in a Jepsen history: maps in EDN or JSON, or lines of a log.

use super::syntax::{Datum, Reader};
use crate::format::{ReadError, bad, lines};

/// What Jepsen's loggers put before an event.
const LOGGERS: [&str; 4] = [
    "jepsen.util - ",
    "jepsen.print - ",
    "jepsen.util: ",
    "jepsen.print: ",
];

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
            if reader.take_line().contains(['{', '}']) {
                return Err(bad(
                    line,
                    "expected an event at the start of the line; remove the text before it",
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
    let mut fields = [const { None }; 5];
    let mut items = items.into_iter();
    while let Some(name) = items.next() {
        let value = items
            .next()
            .ok_or("the event has a key without a value; add the value")?;
        let names = ["process", "type", "f", "key", "value"];
        if let Some(at) = names.iter().position(|&known| name.name() == Some(known)) {
            fields[at] = Some(value);
        }
    }
    let [process, kind, function, key, value] = fields;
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
        reader.take_line();
        reader.take(reader.rest().len() - reader.rest().trim_start().len());
    }
    Err(ReadError::Empty)
}

/// Parses `PROCESS :TYPE :F VALUE`. Returns `None` for any other line.
fn from_line(content: &str, line: u64) -> Result<Option<Event<'_>>, ReadError> {
    let logged = LOGGERS.iter().find_map(|logger| content.split_once(logger));
    let (process, rest) = split_word(logged.map_or(content, |(_, rest)| rest).trim_start());
    let Ok(process) = process.parse() else {
        return Ok(None);
    };
    let (kind, rest) = split_word(rest);
    let (function, rest) = split_word(rest);
    let kind = kind.strip_prefix(':').map(Kind::parse);
    if logged.is_none() && !matches!(kind, Some(Ok(_))) {
        return Ok(None);
    }
    let (Some(kind), Some(function), false) = (kind, function.strip_prefix(':'), rest.is_empty())
    else {
        return Err(bad(
            line,
            "the line is cut off; expected PROCESS :TYPE :F VALUE",
        ));
    };
    let kind = kind.map_err(|what| bad(line, what))?;
    let value = match kind {
        Kind::Invoke | Kind::Ok => Some(Reader::edn(rest, line).datum(0)?),
        // An error message may stand in place of the value.
        Kind::Fail | Kind::Info => None,
    };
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
