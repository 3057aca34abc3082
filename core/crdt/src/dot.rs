//! The IDs of replicas and events.

use core::fmt;

use crate::NodeId;

/// The exclusive upper bound of random incarnations. Smaller numbers fit into a varint of four bytes.
const FRESH_LIMIT: u64 = 1 << 28;
/// The first incarnation for sessions. Their range ends at twice this number.
const FIRST_SESSION: u64 = 1 << 48;
/// A simulation numbers its sessions from zero. Up to this many are written as those numbers, instead of 15 digits.
const NUMBERED_SESSIONS: u64 = 1 << 10;

/// The ID under which a replica writes: a node and an incarnation.
///
/// Two replicas must never write under the same ID, or different events get the same [`Dot`]. A node that may have
/// lost events that it already sent, for example in a crash, must also take a new ID. The simplest safe choice is to
/// call [`fresh`](Self::fresh) each time your program starts.
///
/// [`Replica::restart`](super::Replica::restart) uses the incarnations from 2^48 up to 2^49.
///
/// ```
/// use quorate::NodeId;
/// use quorate::crdt::ReplicaId;
///
/// let first = ReplicaId::first(NodeId(3));
/// let restarted = ReplicaId { incarnation: 1, ..first };
/// assert_eq!(first.to_string(), "n3");
/// assert_eq!(restarted.to_string(), "n3~1");
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ReplicaId {
    /// The node that the replica runs on.
    pub node: NodeId,
    /// Distinguishes the replicas of one node. The first is zero.
    pub incarnation: u64,
}

impl ReplicaId {
    /// An ID under which no replica writes. It sorts after all others.
    pub(crate) const RESERVED: Self = Self {
        node: NodeId(u64::MAX),
        incarnation: u64::MAX,
    };

    /// Returns the ID with incarnation zero.
    pub const fn first(node: NodeId) -> Self {
        Self {
            node,
            incarnation: 0,
        }
    }

    /// Returns an ID with a random incarnation, one of 2^28 - 1 values.
    ///
    /// Pass new random bytes for every ID. The range is small because every ID that ever wrote stays in the version
    /// vector. If [`load`](super::OrSet::load) reports that the ID is in use, generate another. A collision is then
    /// possible only between sessions of one node that write before they have synced with each other:
    ///
    /// | Such sessions | Probability of a collision |
    /// |---|---|
    /// | 10 | 1 in 6,000,000 |
    /// | 100 | 1 in 54,000 |
    /// | 1,000 | 1 in 540 |
    /// | 10,000 | 1 in 6 |
    ///
    /// Syncing with a [`Greeting`](super::Greeting) detects a collision.
    ///
    /// ```
    /// use quorate::NodeId;
    /// use quorate::crdt::ReplicaId;
    ///
    /// let random = 0x1234_5678_9abc_def0_u64.to_le_bytes(); // Use `getrandom` in a real program.
    /// let session = ReplicaId::fresh(NodeId(7), random);
    /// assert_eq!(session.to_string(), "n7~180150000");
    /// ```
    pub const fn fresh(node: NodeId, random: [u8; 8]) -> Self {
        let incarnation = u64::from_le_bytes(random) % FRESH_LIMIT;
        Self {
            node,
            // Zero is reserved for `first`, whose IDs the caller assigns.
            incarnation: if incarnation == 0 { 1 } else { incarnation },
        }
    }

    /// Returns a session ID, under which a cluster member writes until its next restart.
    pub(crate) const fn session(node: NodeId, random: u64) -> Self {
        Self {
            node,
            incarnation: FIRST_SESSION + random % FIRST_SESSION,
        }
    }

    /// Turns random bits into a session's number. It is never a small one, so that its text identifies the session.
    pub(crate) fn random_session_number(random: u64) -> u64 {
        (random % FIRST_SESSION).max(NUMBERED_SESSIONS)
    }

    pub(crate) const fn is_session(self) -> bool {
        self.incarnation / FIRST_SESSION == 1
    }
}

impl fmt::Display for ReplicaId {
    /// Writes `n3`, or `n3~2` for a later incarnation.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.node)?;
        let number = match self.incarnation.checked_sub(FIRST_SESSION) {
            Some(session) if session < NUMBERED_SESSIONS => session,
            _ => self.incarnation,
        };
        if number > 0 {
            write!(f, "~{number}")?;
        }
        Ok(())
    }
}

/// The ID of an event: its replica and a sequence number.
///
/// Dots are ordered by replica, then by counter, so the events of one replica form a contiguous range.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Dot {
    /// The replica that made the event.
    pub replica: ReplicaId,
    /// The sequence number. It starts at 1 and has no gaps.
    pub counter: u64,
}

impl Dot {
    /// Creates the ID of the `counter`-th event of `replica`.
    pub const fn new(replica: ReplicaId, counter: u64) -> Self {
        Self { replica, counter }
    }
}

impl fmt::Display for Dot {
    /// Writes the replica and the counter: `n3·17`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}·{}", self.replica, self.counter)
    }
}
