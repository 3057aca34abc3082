//! Histories as files.
//!
//! Quorate's own JSON lines, Jepsen's histories (EDN, JSON or a log), and histories of key-value stores. The
//! position of an event is its line, unless events share a line: see [`Numbering`]. An event that cannot be read is
//! an error, because skipping it could change the verdict.

mod jepsen;
mod jsonl;

use std::str::FromStr;

use super::history::{History, HistoryError, Numbering};
use super::register::{Answer, Call, Register, Value};
use super::verdict::{Report, check};
use super::versioned::{Versioned, VersionedAnswer, VersionedCall};

pub use jsonl::{to_jsonl, versioned_to_jsonl};

/// How a history is written down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Format {
    /// JSON, one event a line.
    JsonLines,
    /// A Jepsen history of registers: `history.edn`, `history.txt`, `jepsen.log`, or the same events in JSON.
    Jepsen,
    /// What a test of a key-value store logs: get, put and append.
    KeyValue,
}

/// A history that was read, with the machine it is to be compared with.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Recorded {
    /// Registers, all of them with this at the start.
    Registers(Register, History<Call, Answer>),
    /// Registers with versions.
    Versioned(History<VersionedCall, VersionedAnswer>),
}

/// Why a file is no history.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    /// A line that cannot be read.
    #[error("line {line}: {what}")]
    Line {
        /// Its number, from 1.
        line: u64,
        /// What is wrong with it.
        what: String,
    },
    /// A line that cannot come there.
    #[error("line {line}: {error}")]
    History {
        /// Its number, from 1.
        line: u64,
        /// Why not.
        error: HistoryError,
    },
    /// Not UTF-8 from this line on.
    #[error("line {line}: invalid UTF-8")]
    NotText {
        /// Its number, from 1.
        line: u64,
    },
    /// Nothing in it looks like an event.
    #[error("the history has no events")]
    Empty,
    /// Its first line is in none of the formats.
    #[error(
        "line {line}: this is not a history in JSON or EDN, or a Jepsen log; \
         check the file, or name its format (--format on the command line)"
    )]
    UnknownFormat {
        /// The number of the line, from 1.
        line: u64,
    },
}

impl Format {
    /// All of them.
    pub const ALL: [Self; 3] = [Self::JsonLines, Self::Jepsen, Self::KeyValue];

    /// Its name on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::JsonLines => "jsonl",
            Self::Jepsen => "jepsen",
            Self::KeyValue => "kv",
        }
    }

    /// Guesses the format from the content.
    pub fn guess(bytes: &[u8]) -> Result<Self, ReadError> {
        let text = text(bytes)?;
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
    /// Reads a history.
    pub fn read(bytes: &[u8], format: Format) -> Result<Self, ReadError> {
        Self::read_numbered(bytes, format).map(|(recorded, _)| recorded)
    }

    /// Reads a history, and returns what its positions count.
    pub fn read_numbered(bytes: &[u8], format: Format) -> Result<(Self, Numbering), ReadError> {
        let text = text(bytes)?;
        match format {
            Format::JsonLines => Ok((jsonl::read(text)?, Numbering::Lines)),
            Format::Jepsen => jepsen::read(text, None),
            Format::KeyValue => jepsen::read(text, Some(Value::Text("".into()))),
        }
    }

    /// Judges it, with a budget of configurations for each key.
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

/// The lines that are not empty, with their numbers.
fn lines(text: &str) -> impl Iterator<Item = (u64, &str)> {
    let numbered = (1..).zip(text.lines().map(str::trim));
    numbered.filter(|(_, line)| !line.is_empty())
}

fn text(bytes: &[u8]) -> Result<&str, ReadError> {
    let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
    str::from_utf8(bytes).map_err(|error| {
        let before = &bytes[..error.valid_up_to()];
        let lines = before.split(|&byte| byte == b'\n').count();
        ReadError::NotText { line: lines as u64 }
    })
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
