//! Warnings about settings that an import or export dropped or approximated.

use std::fmt;

// `Note` is released and cannot gain a field for its kind, so its writers and readers share these markers.
const UNMODELLED: &str = " (not modelled)";
pub(crate) const MUST_SUPPLY: &str = "you must supply";
pub(crate) const NO_AUTOSCALER: &str = "not an autoscaler";
pub(crate) const NODE_SHARE: &str = "share of a node";
pub(crate) const CONTAINER_FIELD: &str = "containerResource.container";

/// A warning that an import or export dropped or approximated a setting.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Note {
    /// The path of the affected setting, in the document or in the policy.
    pub path: String,
    /// A description of how the setting was handled.
    pub message: String,
}

impl Note {
    /// Returns whether the note is about a metric that measures one container.
    #[doc(hidden)]
    pub fn is_about_container(&self) -> bool {
        self.path.ends_with(CONTAINER_FIELD)
    }

    /// Returns whether the note only says that the policy needs a custom metric.
    #[doc(hidden)]
    pub fn asks_for_metric(&self) -> bool {
        self.message.contains(MUST_SUPPLY) && !self.is_unmodelled()
    }

    /// Returns whether the note is about bookkeeping, other objects or the size of a pod, which a study states itself.
    #[doc(hidden)]
    pub fn is_incidental(&self) -> bool {
        !self.is_unmodelled()
            && (self.path.starts_with("metadata")
                || self.path == "status"
                || self.message.ends_with(NO_AUTOSCALER)
                || self.message.contains(NODE_SHARE))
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
