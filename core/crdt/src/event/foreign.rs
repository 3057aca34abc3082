//! The error for an event that does not match a CRDT type.

use crate::{Dot, Path};

/// The error for an event that does not match the CRDT type, or is at a path that only another replica may write.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{dot} at `{path}` is not {expected}")]
pub struct ForeignEvent {
    /// The ID of the rejected event.
    pub dot: Dot,
    /// The path of the rejected event.
    pub path: Path,
    /// A description of the event that was expected at this path.
    pub expected: &'static str,
}
