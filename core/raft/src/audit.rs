//! Detects state machines that diverge although their logs are equal.
//!
//! Raft cannot see that one node applies a command differently, for example because it runs another version. To detect
//! that, each node hashes something that must be equal everywhere, such as the result of an entry or the snapshot at an
//! index, and sends the hashes to its peers. An [`Audit`] compares the hashes. Use a separate `Audit` for each kind of
//! hash.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use super::membership::Membership;
use super::quorum::Tally;
use crate::NodeId;

/// A hash of what a state machine produced at a log index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Digest {
    /// The log index at which the hash was computed.
    pub index: u64,
    /// The hash of the state machine's result or state.
    pub hash: u64,
}

impl Digest {
    /// Creates the digest for log index `index` by hashing `bytes` with XXH3-64.
    pub fn of(index: u64, bytes: &[u8]) -> Self {
        let hash = xxhash_rust::xxh3::xxh3_64_with_seed(bytes, 0);
        Self { index, hash }
    }
}

/// A mismatch between the state machine hashes of this node and a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Divergence {
    /// The index at which the hashes differ.
    pub index: u64,
    /// The peer whose hash differs from this node's.
    pub peer: NodeId,
    /// The peer's hash at that index.
    pub hash: u64,
    /// Whether this node is outvoted: a quorum of the voters has the same hash as the peer, and has not differed from
    /// the peer before. The members of that quorum are not outvoted at this index or an earlier one, so a majority
    /// remains if the outvoted nodes stop.
    pub is_outvoted: bool,
}

/// A detector of diverging state machines, which compares this node's recent digests with those of its peers.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_raft as raft; }
/// use quorate::NodeId;
/// use quorate::raft::Membership;
/// use quorate::raft::audit::{Audit, Digest};
///
/// let group = Membership::of_voters([1, 2, 3].map(NodeId))?;
/// let mut audit = Audit::new(NodeId(1), 100);
/// audit.record(&group, NodeId(1), Digest::of(7, b"sold out"));
///
/// // One peer shows that there is a difference. The second shows which node is wrong.
/// assert!(!audit.record(&group, NodeId(2), Digest::of(7, b"sold"))[0].is_outvoted);
/// assert!(audit.record(&group, NodeId(3), Digest::of(7, b"sold"))[0].is_outvoted);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Audit {
    /// The ID of this node.
    own: NodeId,
    /// The maximum number of digests to keep for each node.
    window: usize,
    histories: Vec<History>,
    /// Whether `record` has already reported that this node is outvoted.
    is_outvoted: bool,
}

/// The recent digests of one node, by ascending index.
#[derive(Clone, Debug)]
struct History {
    node: NodeId,
    digests: VecDeque<Digest>,
    /// Whether `record` has already reported `node` as diverging.
    is_reported: bool,
}

impl Audit {
    /// Creates an audit for node `own` that keeps the last `window` digests of each member.
    pub fn new(own: NodeId, window: usize) -> Self {
        Self {
            own,
            window,
            histories: Vec::new(),
            is_outvoted: false,
        }
    }

    /// Records a digest of `node`, which may be this node or a peer. Returns the peers whose hash at that index differs
    /// from this node's.
    ///
    /// Each diverging peer is reported only once. The exception is the first time that this node is outvoted, which is
    /// always reported.
    ///
    /// The digest replaces any digests of `node` at the same or a higher index, because a node applies entries again
    /// after a restart.
    pub fn record(&mut self, group: &Membership, node: NodeId, digest: Digest) -> Vec<Divergence> {
        self.insert(group, node, digest);
        let (index, mut found) = (digest.index, Vec::new());
        let Some(own) = self.hash(self.own, index) else {
            return found;
        };
        // Check `node` first. If its digest completes a quorum against this node, the report then names `node` as the
        // peer.
        let sender = self
            .histories
            .iter()
            .position(|history| history.node == node);
        for position in sender.into_iter().chain(0..self.histories.len()) {
            let peer = self.histories[position].node;
            let Some(other) = self.hash(peer, index).filter(|hash| *hash != own) else {
                continue;
            };
            if self.histories[position].is_reported && self.is_outvoted {
                continue;
            }
            let is_outvoted = self.has_quorum(group, peer, Digest { index, hash: other });
            if !self.histories[position].is_reported || (is_outvoted && !self.is_outvoted) {
                self.histories[position].is_reported = true;
                self.is_outvoted |= is_outvoted;
                found.push(Divergence {
                    index,
                    peer,
                    hash: other,
                    is_outvoted,
                });
            }
        }
        found
    }

    /// Returns this node's digests after log index `index`, for you to send to its peers.
    pub fn digests_after(&self, index: u64) -> impl Iterator<Item = Digest> {
        self.digests(self.own).into_iter().flat_map(move |digests| {
            let first = digests.partition_point(|digest| digest.index <= index);
            digests.range(first..).copied()
        })
    }

    fn insert(&mut self, group: &Membership, node: NodeId, digest: Digest) {
        let known = self
            .histories
            .iter()
            .position(|history| history.node == node);
        let position = known.unwrap_or_else(|| {
            // Drop the digests of former members, so that the list does not keep growing.
            let (own, members) = (self.own, group.members());
            self.histories
                .retain(|history| history.node == own || members.contains(&history.node));
            self.histories.push(History {
                node,
                digests: VecDeque::new(),
                is_reported: false,
            });
            self.histories.len() - 1
        });
        let digests = &mut self.histories[position].digests;
        while digests
            .back()
            .is_some_and(|last| last.index >= digest.index)
        {
            digests.pop_back();
        }
        if digests.len() >= self.window {
            digests.pop_front();
        }
        digests.push_back(digest);
    }

    /// Returns whether a quorum of the voters shares this digest of `peer`, and has not differed from `peer` before.
    /// Without the second condition, random results would outvote each node in turn.
    fn has_quorum(&self, group: &Membership, peer: NodeId, digest: Digest) -> bool {
        let agrees = |voter| Some(self.hash(voter, digest.index)? == digest.hash);
        let has_always_agreed =
            |voter| Some(agrees(voter)? && !self.has_differed(voter, peer, digest.index));
        // The first tally spares the members of a healthy majority a search of the whole window for every entry.
        group.is_voter(peer)
            && group.tally(agrees) == Tally::Won
            && group.tally(has_always_agreed) == Tally::Won
    }

    /// Returns whether two nodes have different hashes at an index before `end`.
    fn has_differed(&self, first: NodeId, second: NodeId, end: u64) -> bool {
        let Some(digests) = self.digests(first).filter(|_| first != second) else {
            return false;
        };
        let mut earlier = digests.iter().rev().filter(|digest| digest.index < end);
        earlier.any(|digest| {
            self.hash(second, digest.index)
                .is_some_and(|hash| hash != digest.hash)
        })
    }

    fn digests(&self, node: NodeId) -> Option<&VecDeque<Digest>> {
        let history = self.histories.iter().find(|history| history.node == node)?;
        Some(&history.digests)
    }

    fn hash(&self, node: NodeId, index: u64) -> Option<u64> {
        let digests = self.digests(node)?;
        let position = digests.binary_search_by_key(&index, |digest| digest.index);
        Some(digests[position.ok()?].hash)
    }
}
