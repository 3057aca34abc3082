//! The IDs of replicas and events.

use core::fmt;

use crate::NodeId;

/// The first random incarnation. Their range ends at twice this number, so each fits into a varint of seven bytes.
const FIRST_RANDOM: u64 = 1 << 47;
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
/// If you choose incarnations yourself, keep them below 2^47. `fresh` uses those from 2^47 up to 2^48, and
/// `Replica::restart` those from 2^48 up to 2^49. By default, a standalone CRDT keeps the
/// tombstones of an ID that you chose, because a sync needs them to detect that the ID was used twice.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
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

    /// Returns the ID with incarnation zero, for tests and simulations. A program that can restart needs
    /// [`fresh`](Self::fresh).
    pub const fn first(node: NodeId) -> Self {
        Self {
            node,
            incarnation: 0,
        }
    }

    /// Returns an ID whose incarnation has 47 random bits.
    ///
    /// Pass new random bytes for every ID. Every ID that ever wrote stays in the version vector, where it takes about
    /// eight bytes.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
    /// use quorate::NodeId;
    /// use quorate::crdt::ReplicaId;
    ///
    /// let random = 0x1234_5678_9abc_def0_u64.to_le_bytes(); // Use `getrandom` in a real program.
    /// let session = ReplicaId::fresh(NodeId(7), random);
    /// assert_eq!(session.to_string(), "n7~235813480488688");
    /// ```
    pub const fn fresh(node: NodeId, random: [u8; 8]) -> Self {
        Self {
            node,
            incarnation: FIRST_RANDOM + u64::from_le_bytes(random) % FIRST_RANDOM,
        }
    }

    /// Returns whether the ID is in the range of [`fresh`](Self::fresh).
    pub(crate) const fn is_random(self) -> bool {
        self.incarnation / FIRST_RANDOM == 1
    }

    /// Returns a session ID, under which a cluster member writes until its next restart.
    pub(crate) const fn session(node: NodeId, random: u64) -> Self {
        Self {
            node,
            incarnation: FIRST_SESSION + random % FIRST_SESSION,
        }
    }

    /// Turns random bits into a session's number. It is never a small one, so that its text identifies the session.
    #[doc(hidden)]
    pub fn random_session_number(random: u64) -> u64 {
        (random % FIRST_SESSION).max(NUMBERED_SESSIONS)
    }

    #[doc(hidden)]
    pub const fn is_session(self) -> bool {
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
