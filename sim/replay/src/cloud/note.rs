//! What did not make it from one world into the other.

use std::fmt;

/// A warning that an import or export dropped or approximated a setting.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Note {
    /// The path of the affected setting, in the document or in the policy.
    pub path: String,
    /// A description of how the setting was handled.
    pub message: String,
}

impl Note {
    /// Creates a warning that an import or export dropped or approximated the autoscaler setting at `path`.
    pub fn new(path: impl Into<String>, message: impl Into<String>) -> Self {
        Self {
            path: path.into(),
            message: message.into(),
        }
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path, self.message)
    }
}
