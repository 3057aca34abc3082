//! Change events and undo.

pub(super) mod changes;
mod drafts;
pub(super) mod patch;
pub(super) mod scopes;
mod uncover;
pub(super) mod undo;
pub(super) mod undone;
