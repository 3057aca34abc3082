//! The text messages and close codes of the document server. `npm/src/documents/sync/wire.js` describes them.

use quorate_base::NodeId;
use quorate_crdt::{Dot, ReplicaId};

use crate::error::ErrorKind;

pub(super) const IDS: &str = "ids";
pub(super) const READ_ONLY: &str = "read-only";
pub(super) const RENEW: &str = "renew";
pub(super) const TOKEN: &str = "token ";
pub(super) const FIRST_TOKEN: &str = "first-token ";

/// Parses the last event of an ended session, such as `n5~12·17`.
pub(super) fn last_event(text: &str) -> Option<Dot> {
    let (id, counter) = text.strip_prefix('n')?.split_once('·')?;
    let (node, incarnation) = id.split_once('~').unwrap_or((id, "0"));
    let replica = ReplicaId {
        node: NodeId(node.parse().ok()?),
        incarnation: incarnation.parse().ok()?,
    };
    Some(Dot {
        replica,
        counter: counter.parse().ok()?,
    })
}

/// Returns the error that a close code stands for, or `None` for an ordinary close.
pub(super) fn close_error(code: u16) -> Option<ErrorKind> {
    Some(match code {
        1000 | 1001 | 1005 => return None,
        1008 => ErrorKind::BadBytes,
        1009 | 4413 => ErrorKind::TooLarge,
        4401 => ErrorKind::Refused,
        4403 => ErrorKind::TokenExpired,
        4409 => ErrorKind::SyncStuck,
        4429 => ErrorKind::RateLimited,
        4507 => ErrorKind::StorageFailed,
        _ => ErrorKind::Unavailable,
    })
}
