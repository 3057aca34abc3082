//! Why a scenario was refused.

use quorate_replay::load::LoadError;

use super::format::{MAX_BYTES, OLDEST, VERSION};

/// Why a scenario was refused.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ScenarioError {
    /// It is too long.
    #[error("the scenario has {bytes} bytes; the limit is {MAX_BYTES}")]
    TooLarge {
        /// Its length in bytes.
        bytes: usize,
    },
    /// It is not JSON.
    #[error("line {line}, column {column}: {what}")]
    Json {
        /// The line, from 1.
        line: usize,
        /// The column, from 1.
        column: usize,
        /// What is wrong.
        what: String,
    },
    /// A version that this program does not read.
    #[error("version: {}", version(*.found))]
    Version {
        /// The version found.
        found: u64,
    },
    /// A field is missing, unknown or of the wrong type, or a setting makes no sense.
    #[error("{path}{}{what}", if .path.is_empty() { "" } else { ": " })]
    Setting {
        /// Where: `network.loss_permille`, `actions[3].node`; empty for the whole.
        path: String,
        /// What is wrong, and what would be right.
        what: String,
    },
    /// The load cannot be made.
    #[error("load: {0}")]
    Load(LoadError),
}

/// Why a version is not read.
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
