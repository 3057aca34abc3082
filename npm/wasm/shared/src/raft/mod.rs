//! What the modules of `Raft` and of `RaftNode` share.

pub mod exact;
mod journal;
pub mod status;

pub use journal::damaged_journal;
