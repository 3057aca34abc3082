//! The kinds of container.

pub(super) mod counter;
pub(super) mod list;
pub(super) mod text;
