//! What is no event of the type that it was given to.

use super::{Dot, Path};

/// An event that is none of the type's, or that lies where only another replica writes.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{dot} at `{path}` is not {expected}")]
pub struct ForeignEvent {
    /// The event.
    pub dot: Dot,
    /// Where it lies.
    pub path: Path,
    /// What was expected there.
    pub expected: &'static str,
}
