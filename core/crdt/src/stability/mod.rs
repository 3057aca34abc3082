//! Tracking which events every replica has stored, and certificates that a pruning stayed within them.
//!
//! Each replica acknowledges the version vector that it has stored *durably*, because an event that a crash can still
//! lose is not stable. The pointwise minimum of the acknowledgements is the *frontier*. Two decisions depend on the
//! acknowledgements, with different risks:
//!
//! - *Pruning.* No replica needs a tombstone within the frontier. A mistake only costs sending a full state, and never
//!   affects correctness. A [`PruneCertificate`] lets another program check the decision.
//! - *Closing.* The members agree permanently that all active replicas have the same number of a fenced replica's
//!   events. An acknowledgement from an older epoch does not count, because its sender may have received more of those
//!   events before it entered the current epoch.
//!
//! You need these types if your host prunes or closes replicas itself, or if you verify certificates. A
//! [`Replica`](super::Replica) prunes and closes for its host.

mod acks;
mod certificate;

pub use acks::{Acks, NotClosable};
pub(crate) use certificate::is_range;
pub use certificate::{CertificateError, PruneCertificate};
