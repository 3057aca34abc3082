//! Warnings about settings that an import or export dropped or approximated.

use std::fmt;

/// The end of the message of every unmodelled setting.
const UNMODELLED: &str = " (not modelled)";

/// A warning that an import or export dropped or approximated a setting.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Note {
    /// The path of the affected setting, in the document or in the policy.
    pub path: String,
    /// A description of how the setting was handled.
    pub message: String,
    /// The subject of the note. JSON leaves it out.
    #[serde(skip)]
    pub kind: NoteKind,
}

/// The subject of a [`Note`], from which a tool decides where to show it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum NoteKind {
    /// A setting was dropped or approximated.
    Setting,
    /// A setting changes the real autoscaler's decisions, but not the policy's.
    Unmodelled,
    /// A metric measures one container, but the policy measures the whole node. This is unmodelled too.
    OneContainer,
    /// The policy needs a custom metric, which you must supply.
    NeedsMetric,
    /// The note is about bookkeeping, another object in the file, or the assumed size of a node.
    Incidental,
}

impl Note {
    /// Creates a warning that an import or export dropped or approximated the autoscaler setting at `path`.
    pub fn new(path: impl Into<String>, message: impl Into<String>) -> Self {
        Self {
            path: path.into(),
            message: message.into(),
            kind: NoteKind::Setting,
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
        Self::new(path, message.into() + UNMODELLED).with_kind(NoteKind::Unmodelled)
    }

    /// Reads a note from its displayed text, which is how the workbench's links store it.
    ///
    /// The text tells only the unmodelled kinds. Any other note becomes a [`NoteKind::Setting`].
    pub fn from_text(text: &str) -> Option<Self> {
        let (path, message) = text.split_once(": ")?;
        let kind = if !message.ends_with(UNMODELLED) {
            NoteKind::Setting
        } else if path.ends_with("containerResource.container") {
            NoteKind::OneContainer
        } else {
            NoteKind::Unmodelled
        };
        Some(Self::new(path, message).with_kind(kind))
    }

    /// Returns whether the real autoscaler may decide differently because of this setting. Show such notes beside the
    /// results of a replay.
    pub const fn is_unmodelled(&self) -> bool {
        matches!(self.kind, NoteKind::Unmodelled | NoteKind::OneContainer)
    }

    pub(crate) fn with_kind(self, kind: NoteKind) -> Self {
        Self { kind, ..self }
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path, self.message)
    }
}
