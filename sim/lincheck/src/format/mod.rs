//! Reading and writing history files.
//!
//! The formats are Quorate's JSON Lines, Jepsen histories (EDN, JSON or a log), and histories of key-value stores. The
//! position of an event is its line, unless events share a line: see [`Numbering`]. An event that cannot be read is an
//! error, because skipping it could change the verdict.

mod jepsen;
mod jsonl;

use std::borrow::Cow;
use std::str::FromStr;

use super::history::{History, HistoryError, Numbering};
use super::register::{Answer, Call, Register, Value};
use super::verdict::{Report, check};
use super::versioned::{Versioned, VersionedAnswer, VersionedCall};

/// The file format of a history of client operations to check for linearizability, such as JSON Lines or Jepsen's
/// format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Format {
    /// Quorate's JSON Lines format, with one event per line.
    JsonLines,
    /// A Jepsen history of registers: `history.edn`, `history.txt`, `jepsen.log`, or the same events in JSON.
    Jepsen,
    /// A Jepsen-style history of a key-value store, with `get`, `put` and `append` operations.
    KeyValue,
}

/// A parsed history, together with the register model to check it against.
///
/// ```
/// use quorate_lincheck::format::{Format, Recorded};
/// use quorate_lincheck::{DEFAULT_STEPS, Verdict};
///
/// let file = r#"{"client":1,"type":"invoke","op":"write","key":"x","value":3}
/// {"client":1,"type":"ok"}"#;
/// let recorded = Recorded::read(file, Format::guess(file)?)?;
/// assert_eq!(recorded.check(DEFAULT_STEPS).verdict, Verdict::Linearizable);
/// # Ok::<(), quorate_lincheck::format::ReadError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Recorded {
    /// A history of plain registers, which all start with the initial value of the given [`Register`].
    Registers(Register, History<Call, Answer>),
    /// A history of registers in which every write has a version number.
    Versioned(History<VersionedCall, VersionedAnswer>),
}

/// An error in parsing a history file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// A line is malformed or describes an invalid event.
    #[error("line {line}: {what}")]
    Line {
        /// The line number, starting at 1.
        line: u64,
        /// A description of the problem with the line.
        what: String,
    },
    /// An event conflicts with earlier events, such as a response without an invocation.
    #[error("line {line}: {error}")]
    History {
        /// The line number, starting at 1.
        line: u64,
        /// The conflict with the earlier events.
        error: HistoryError,
    },
    /// The file contains no events.
    #[error("the history has no events")]
    Empty,
    /// The file's format could not be detected.
    #[error(
        "line {line}: this is not a history in JSON or EDN, or a Jepsen log; \
         check the file, or name its format (--format on the command line)"
    )]
    UnknownFormat {
        /// The number of the first non-empty line, starting at 1.
        line: u64,
    },
}

impl Format {
    /// All supported history formats.
    pub const ALL: [Self; 3] = [Self::JsonLines, Self::Jepsen, Self::KeyValue];

    /// Returns the format's name on the command line: `jsonl`, `jepsen` or `kv`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::JsonLines => "jsonl",
            Self::Jepsen => "jepsen",
            Self::KeyValue => "kv",
        }
    }

    /// Detects the format of a history file from its content.
    ///
    /// # Errors
    ///
    /// Fails if `text` is empty or matches no known format.
    pub fn guess(text: &str) -> Result<Self, ReadError> {
        let text = &*normalized(text);
        let (line, first) = lines(text).next().ok_or(ReadError::Empty)?;
        if first.starts_with('{') && jepsen::is_json(text) && !starts_with_process(text) {
            return Ok(Self::JsonLines);
        }
        let is_log = first.starts_with("INFO");
        let format = jepsen::guess(text).or(is_log.then_some(Self::Jepsen));
        format.ok_or(ReadError::UnknownFormat { line })
    }
}

impl Recorded {
    /// Parses a history file in the given format.
    ///
    /// # Errors
    ///
    /// Fails if `text` is empty, or if an event is malformed or conflicts with earlier events.
    pub fn read(text: &str, format: Format) -> Result<Self, ReadError> {
        Self::read_numbered(text, format).map(|(recorded, _)| recorded)
    }

    /// Parses a file of client operations to check for linearizability, and also returns whether its events are
    /// identified by line number or by event number.
    ///
    /// # Errors
    ///
    /// Fails if `text` is empty, or if an event is malformed or conflicts with earlier events.
    pub fn read_numbered(text: &str, format: Format) -> Result<(Self, Numbering), ReadError> {
        let text = &*normalized(text);
        match format {
            Format::JsonLines => Ok((jsonl::read(text)?, Numbering::Lines)),
            Format::Jepsen => jepsen::read(text, None),
            Format::KeyValue => jepsen::read(text, Some(Value::Text("".into()))),
        }
    }

    /// Checks whether the history is linearizable, with a search budget of `steps` configurations per key.
    pub fn check(&self, steps: u64) -> Report {
        match self {
            Self::Registers(register, history) => check(register, history, steps),
            Self::Versioned(history) => check(&Versioned, history, steps),
        }
    }
}

/// Whether the first JSON object has Jepsen's field `process`, where `jsonl` has `client`.
fn starts_with_process(text: &str) -> bool {
    let mut values = serde_json::Deserializer::from_str(text).into_iter::<serde_json::Value>();
    matches!(values.next(), Some(Ok(first)) if first.get("process").is_some())
}

/// The text with a line feed at every line end, and without the byte order marks that joined files have there.
///
/// Otherwise a comment or a log line would swallow the events after it.
fn normalized(text: &str) -> Cow<'_, str> {
    if !text.contains('\r') && !text.contains('\u{feff}') {
        return text.into();
    }
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let lines = text.split_inclusive('\n');
    lines
        .map(|line| line.trim_start_matches('\u{feff}'))
        .collect()
}

/// The lines that are not empty, with their numbers.
fn lines(text: &str) -> impl Iterator<Item = (u64, &str)> {
    let numbered = (1..).zip(text.lines().map(str::trim));
    numbered.filter(|(_, line)| !line.is_empty())
}

fn bad(line: u64, what: impl Into<String>) -> ReadError {
    ReadError::Line {
        line,
        what: what.into(),
    }
}

fn at(line: u64) -> impl Fn(HistoryError) -> ReadError {
    move |error| ReadError::History { line, error }
}

impl FromStr for Format {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        let format = Self::ALL.into_iter().find(|format| format.name() == name);
        format.ok_or_else(|| format!("expected one of: {}", Self::ALL.map(Self::name).join(", ")))
    }
}
