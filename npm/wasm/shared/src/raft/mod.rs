//! Conversions shared by the modules of `Raft` and `RaftNode`.

pub mod exact;
mod journal;
pub mod status;

pub use journal::damaged_journal;
