//! Where a document keeps its contents in its store.

pub(super) mod ancestors;
pub(super) mod existing;
pub(super) mod layout;
pub(super) mod mark;
pub(super) mod position;
pub(super) mod register;
