//! Tokens, with which a client asks where its write, or what it has read, has arrived.

use alloc::vec::Vec;
use core::fmt;
use core::str::FromStr;

use quorate_base::{NodeId, codec};
use quorate_crdt::{Dot, ReplicaId};

use super::{TagStore, TagStoreError};

/// Stands for a write, and for everything that its node had when it made the write.
///
/// Give it to the client as text, which needs no escaping in a URL. It stays valid across restarts. See
/// [`TagStore::has`] and [`TagStore::copies`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct WriteToken {
    /// A part of the hash of the cluster's name.
    cluster: u64,
    dot: Dot,
}

impl TagStore {
    /// Returns whether reads on this node show the write. To wait for that, ask again after each commit.
    ///
    /// Set a time limit, because a write never arrives if its only copy was lost.
    ///
    /// # Errors
    ///
    /// Fails if the token is from another cluster.
    pub fn has(&self, token: WriteToken) -> Result<bool, TagStoreError> {
        Ok(self.store().context().contains(self.dot_of(token)?))
    }

    /// Returns the number of members, including this node, that have reported the write to be on their disks.
    ///
    /// With more than three members, a peer counts only if it is ready, and no other report shows that it has restarted
    /// since its own.
    ///
    /// # Errors
    ///
    /// Fails if the token is from another cluster.
    pub fn copies(&self, token: WriteToken) -> Result<usize, TagStoreError> {
        let dot = self.dot_of(token)?;
        Ok(self.holders(dot) + usize::from(self.replica.durable().contains(dot)))
    }

    /// Returns tokens that together stand for everything that this node shows. It writes nothing.
    ///
    /// A node that [has](Self::has) all of them shows nothing older. There is one for this process's last write, and
    /// one for each process whose writes have arrived since. After a start, that is every process that ever wrote.
    ///
    /// [`apply`](Self::apply) without mutations shortens the list to one token. Do that only if the list is longer
    /// than the list of members, or the nodes would answer each other's empty writes for ever.
    pub fn read_tokens(&self) -> Vec<WriteToken> {
        let (own, version) = (self.token(), self.store().context());
        let mut tokens: Vec<_> = version
            .beyond(&self.written)
            .map(|(author, _)| WriteToken {
                dot: Dot::new(author, version.get(author)),
                ..own
            })
            .collect();
        // An empty store returns the token with the counter 0, which every node has.
        if own.dot.counter > 0 || tokens.is_empty() {
            tokens.push(own);
        }
        tokens
    }

    /// The token of this session's last event.
    pub(super) fn token(&self) -> WriteToken {
        WriteToken {
            cluster: self.cluster(),
            dot: Dot::new(self.store().author(), self.store().authored()),
        }
    }

    fn cluster(&self) -> u64 {
        codec::hash(self.config.name.as_bytes()) >> 32
    }

    fn dot_of(&self, token: WriteToken) -> Result<Dot, TagStoreError> {
        (token.cluster == self.cluster())
            .then_some(token.dot)
            .ok_or(TagStoreError::ForeignToken)
    }
}

impl WriteToken {
    /// Without it, a truncated token would stand for an earlier write.
    fn checksum(self) -> u64 {
        let Dot { replica, counter } = self.dot;
        let numbers = [self.cluster, replica.node.0, replica.incarnation, counter];
        codec::hash(numbers.map(u64::to_le_bytes).as_flattened()) >> 48
    }
}

impl fmt::Display for WriteToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Dot { replica, counter } = self.dot;
        write!(
            f,
            "{:x}-{:x}-{:x}-{counter:x}-{:x}",
            self.cluster,
            replica.node.0,
            replica.incarnation,
            self.checksum()
        )
    }
}

impl FromStr for WriteToken {
    type Err = TagStoreError;

    fn from_str(text: &str) -> Result<Self, TagStoreError> {
        let mut parts = text.splitn(5, '-');
        let mut number = || {
            u64::from_str_radix(parts.next().unwrap_or_default(), 16)
                .map_err(|_| TagStoreError::MalformedToken)
        };
        let cluster = number()?;
        let replica = ReplicaId {
            node: NodeId(number()?),
            incarnation: number()?,
        };
        let token = Self {
            cluster,
            dot: Dot::new(replica, number()?),
        };
        (number()? == token.checksum())
            .then_some(token)
            .ok_or(TagStoreError::MalformedToken)
    }
}
