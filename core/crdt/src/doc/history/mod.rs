//! Change events and undo.

pub(super) mod changes;
pub(super) mod undo;
pub(super) mod undone;
