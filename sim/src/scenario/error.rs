//! The error for a scenario that cannot be read or is invalid.

use quorate_traces::LoadError;

use super::format::{MAX_BYTES, OLDEST, VERSION};

/// The reason why a scenario is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ScenarioError {
    /// The document exceeds the size limit.
    #[error("the scenario has {bytes} bytes; the limit is {MAX_BYTES}")]
    TooLarge {
        /// The document's length in bytes.
        bytes: usize,
    },
    /// The document is not valid JSON.
    #[error("line {line}, column {column}: {what}")]
    Json {
        /// The line, from 1.
        line: usize,
        /// The column, from 1.
        column: usize,
        /// A description of the syntax error.
        what: String,
    },
    /// The format version is not supported.
    #[error("version: {}", version(*.found))]
    Version {
        /// The version found.
        found: u64,
    },
    /// A field is missing, unknown or of the wrong type, or has an invalid value.
    #[error("{path}{}{what}", if .path.is_empty() { "" } else { ": " })]
    Setting {
        /// The path of the field, such as `network.loss_permille` or `actions[3].node`; empty for the whole document.
        path: String,
        /// A description of the problem and of the valid values.
        what: String,
    },
    /// The scenario's load cannot be built.
    #[error("load: {0}")]
    Load(LoadError),
}

/// Explains why a format version is not supported.
fn version(found: u64) -> String {
    if found < u64::from(OLDEST) {
        return format!(
            "{found} is not supported, because its settings had other meanings; rewrite the \
             scenario for version {VERSION}"
        );
    }
    format!(
        "the scenario has version {found}, but this release reads only up to version {VERSION}; open it \
         with a newer release"
    )
}
