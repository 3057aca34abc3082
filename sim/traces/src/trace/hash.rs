//! The identity of a recorded load: a scenario names it, and is played with no other.

use std::fmt;
use std::str::FromStr;

/// A hash that identifies a recorded load file by its content. It is the 64-bit xxh3 of the file's lines, ignoring the
/// byte order mark, carriage returns at line ends and empty lines.
///
/// It is written as 16 hexadecimal digits. JSON uses a string too, because many parsers keep only 53 bits of a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline, extend("pattern" = "^[0-9A-Fa-f]{16}$")))]
#[serde(try_from = "String", into = "String")]
pub struct TraceHash(pub u64);

impl fmt::Display for TraceHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

impl From<TraceHash> for String {
    fn from(hash: TraceHash) -> Self {
        hash.to_string()
    }
}

impl FromStr for TraceHash {
    type Err = TraceHashError;
    fn from_str(text: &str) -> Result<Self, TraceHashError> {
        let digits = text.len() == 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
        u64::from_str_radix(text, 16)
            .ok()
            .filter(|_| digits)
            .map(Self)
            .ok_or(TraceHashError)
    }
}

impl TryFrom<String> for TraceHash {
    type Error = TraceHashError;
    fn try_from(text: String) -> Result<Self, TraceHashError> {
        text.parse()
    }
}

/// The error for a trace hash that is not 16 hexadecimal digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the hash of a trace is 16 hexadecimal digits")]
pub struct TraceHashError;
