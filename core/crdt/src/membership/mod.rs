//! Cluster membership, as a function of a log.
//!
//! Every replica that ever made an event has an entry in every version vector. To drop the entry of a retired replica,
//! the members *agree* on it: every replica in an epoch has seen exactly its first `n` events, so only the [`Table`]
//! stores `n`. Omitting it from vectors is then lossless, and merges need no special case. Safety depends only on that
//! agreement being true.
//!
//! # Why the agreement needs a log
//!
//! Simply dropping the entry of a long-absent replica makes two histories look alike. In one, its last add never
//! arrived, and must be kept. In the other, the add arrived and was removed, and must stay removed. If one member took
//! its own count for the agreed one, the events that only another member had would be lost.
//!
//! A table therefore changes only by an [`Entry`] of a linearizable log, and a replica retires in two steps:
//!
//! 1. A *fence* excludes it. The members accept nothing more from it, but keep exchanging the events that they have.
//! 2. A *close* follows when all members have durably reported the same count in the current epoch. See
//!    [`Acks::closable`](super::Acks::closable).
//!
//! A replica that returns is *readmitted*. If it has more events of a closed replica, that one is reopened at its
//! agreed count, and the events keep their dots.
//!
//! A table does not say who votes in a consensus group. A fixed cluster, or a document, needs no table.

mod entry;
mod epoch;
mod member;
mod table;

pub use entry::{Entry, EntryRefused};
pub use epoch::Epoch;
pub use member::{Expiry, Member};
pub use table::Table;
