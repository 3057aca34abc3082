//! Tracking which events every replica has stored, and certifying that a pruning removed only tombstones among them.
//!
//! Each replica acknowledges the version vector that it has stored *durably*, because an event that a crash can still
//! lose is not stable. The pointwise minimum of the acknowledgements is the *frontier*. Two decisions depend on the
//! acknowledgements, with different risks:
//!
//! - *Pruning.* No replica needs a tombstone within the frontier. A mistake only costs sending a full state, and never
//!   affects correctness. A [`PruneCertificate`] lets another program check the decision.
//! - *Closing.* After a replica was *fenced* (excluded from the cluster), the members agree on its final event count.
//!   The decision is permanent, so every active replica must have acknowledged the same count in the current *epoch*
//!   (version of the membership table). An older acknowledgement does not count, because its sender may have received
//!   more of the fenced replica's events afterwards.
//!
//! You need these types if your application prunes tombstones or closes replicas itself, or verifies certificates. A
//! `Replica` prunes and closes for you.

mod acks;
mod certificate;

pub use acks::{Acks, NotClosable};
pub(crate) use certificate::is_range;
pub use certificate::{CertificateError, PruneCertificate};
