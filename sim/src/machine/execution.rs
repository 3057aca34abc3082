//! The record of an executed client call, which the observer checks.

/// A client's call that took effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Execution {
    pub(crate) session: u64,
    pub(crate) sequence: u64,
    /// The key and the value that the call wrote, if any.
    pub(crate) wrote: Option<(u32, u64)>,
}
