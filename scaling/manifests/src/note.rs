//! Warnings about settings that an import or export dropped or approximated.

use std::fmt;

/// The end of the message of an unmodelled setting. [`Note`] is released and cannot gain a field for this.
const UNMODELLED: &str = " (not modelled)";

/// A warning that an import or export dropped or approximated a setting.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Note {
    /// The path of the affected setting, in the document or in the policy.
    pub path: String,
    /// A description of how the setting was handled.
    pub message: String,
}

impl Note {
    /// Returns whether the note only says that the policy needs a custom metric.
    #[doc(hidden)]
    pub fn asks_for_metric(&self) -> bool {
        self.message.contains("you must supply") && !self.is_unmodelled()
    }

    /// Returns whether the note is about bookkeeping, other objects or the size of a pod, which a study states itself.
    #[doc(hidden)]
    pub fn is_incidental(&self) -> bool {
        !self.is_unmodelled()
            && (self.path.starts_with("metadata")
                || self.path == "status"
                || self.message.ends_with("not an autoscaler")
                || self.message.contains("share of a node"))
    }

    /// Creates a warning that an import or export dropped or approximated the autoscaler setting at `path`.
    pub fn new(path: impl Into<String>, message: impl Into<String>) -> Self {
        Self {
            path: path.into(),
            message: message.into(),
        }
    }

    /// Creates a warning that the setting at `path` changes the real autoscaler's decisions, but not the policy's.
    ///
    /// The message gets the suffix `(not modelled)`.
    ///
    /// # Examples
    ///
    /// ```
    /// use quorate_manifests::Note;
    ///
    /// let note = Note::unmodelled("spec.dryRun", "ignored");
    /// assert_eq!(note.to_string(), "spec.dryRun: ignored (not modelled)");
    /// assert!(note.is_unmodelled());
    /// assert!(!Note::new("metadata.labels", "ignored").is_unmodelled());
    /// ```
    pub fn unmodelled(path: impl Into<String>, message: impl Into<String>) -> Self {
        Self::new(path, message.into() + UNMODELLED)
    }

    /// Returns whether the real autoscaler may decide differently because of this setting. Show such notes beside the
    /// results of a replay.
    pub fn is_unmodelled(&self) -> bool {
        self.message.ends_with(UNMODELLED)
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path, self.message)
    }
}
