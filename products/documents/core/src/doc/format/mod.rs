//! The packed encodings of documents and updates.

pub(super) mod packed;
mod packed_list;
pub(super) mod packed_update;
pub(super) mod preview;
