//! What a step changed, and how to revert it.

pub(super) mod changes;
pub(super) mod undo;
pub(super) mod undone;
