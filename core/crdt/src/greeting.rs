//! How two replicas notice that one id was used by two programs.
//!
//! A version vector says how many events of a replica were seen, not which. Two programs that go on
//! from one saved state under one id make two events with one name: the vectors come out equal, and
//! the contents stay different, without an error. So a [`Greeting`] has a hash of the content beside
//! the vector, and an [`Answer`] says of which time the events are that its news follow on, as the
//! entries of a Raft log come with the term of the one before.
//!
//! What is noticed when:
//!
//! - Equal vectors: every difference in what is live, at once.
//! - The receiver has nothing that the sender lacks: the same, before anything is joined.
//! - Each has something that the other lacks: the same, unless the receiver has removed or replaced
//!   something that the sender still shows. Then it is the next exchange that tells.
//!
//! Not noticed are two events of one name that are equal down to the microsecond, and one that the
//! other side has removed already by the time they meet.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::{ApplyError, Delta, Dot, Epoch, FullState, ReplicaId, StoreError, VersionVector};
use crate::Micros;

/// What a replica says first: what it has seen, and a hash of what that left.
///
/// It takes some five bytes for every session that wrote under an id of [`ReplicaId::fresh`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Greeting {
    /// The membership table in force there.
    pub epoch: Epoch,
    /// Every event seen.
    pub context: VersionVector,
    /// A hash of what is live, with the times of the events.
    pub content: u64,
}

/// What the sender of a [`Greeting`] lacks, with what it needs to notice a clash of names.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Answer {
    /// What it lacks.
    pub news: News,
    /// A hash of all that is live where the answer was made, as in a greeting.
    pub content: u64,
    /// When the event was made that the news of a replica follow on, for every replica of which a
    /// delta has news and something was seen before; by replica. `None` if that is not known any more.
    pub follows: Vec<Option<Micros>>,
}

/// An update: either a delta or a full state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum News {
    /// What is new.
    Delta(Delta),
    /// Everything.
    Full(FullState),
}

/// Why an answer was not joined. The state is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum AnswerError {
    /// Two different events have one name: two programs used one replica id.
    /// [`Replicated::reconcile`](super::Replicated::reconcile) goes on from there.
    #[error(
        "{}: two programs used the same replica ID; reconcile with the other side's full state",
        clash(*.dot)
    )]
    Clash {
        /// The name, if it is known which.
        dot: Option<Dot>,
    },
    /// The news cannot be joined.
    #[error(transparent)]
    Refused(#[from] ApplyError),
}

/// Why two states were not reconciled. The state is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ReconcileError {
    /// The other state cannot be joined.
    #[error(transparent)]
    Refused(#[from] ApplyError),
    /// The id to go on under was used before.
    #[error(transparent)]
    Id(#[from] StoreError),
    /// A counter has two rows of one name, and it is not known any more what both of them started from.
    #[error(
        "cannot reconcile: {replica} counted {} here and {} there, from an unknown common value",
        sum(*.here), sum(*.there)
    )]
    Rows {
        /// Whose row it is.
        replica: ReplicaId,
        /// What it says here.
        here: i128,
        /// What it says in the other state.
        there: i128,
    },
}

impl News {
    /// The membership table it was made under.
    pub(super) fn epoch(&self) -> Epoch {
        match self {
            Self::Delta(delta) => delta.epoch,
            Self::Full(full) => full.epoch,
        }
    }

    /// What was seen where it was made.
    pub fn context(&self) -> &VersionVector {
        match self {
            Self::Delta(delta) => &delta.upto,
            Self::Full(full) => &full.context,
        }
    }

    /// The whole state of the sender; `None` if this is only what came since something. A delta since
    /// nothing is all there is, as long as nothing was pruned.
    pub fn into_full(self) -> Option<FullState> {
        match self {
            Self::Full(full) => Some(full),
            Self::Delta(delta) => delta.since.is_empty().then_some(FullState {
                sender: delta.sender,
                epoch: delta.epoch,
                context: delta.upto,
                live: delta.live,
                floor: delta.since,
                records: delta.records,
            }),
        }
    }
}

impl Delta {
    /// The last events that were seen before, of every replica of which there are news.
    pub(super) fn joints(&self) -> impl Iterator<Item = Dot> + '_ {
        joints(&self.since, &self.upto)
    }
}

/// The last events of a vector, of every replica of which another one has more.
pub(super) fn joints<'a>(
    since: &'a VersionVector,
    upto: &'a VersionVector,
) -> impl Iterator<Item = Dot> + 'a {
    let has_news = |&(replica, seen): &(ReplicaId, u64)| upto.get(replica) > seen;
    let before = since.iter().filter(has_news);
    before.map(|(replica, seen)| Dot::new(replica, seen))
}

/// What is different where two events have one name.
fn clash(dot: Option<Dot>) -> String {
    match dot {
        Some(dot) => format!("{dot} identifies two different events"),
        None => "equal versions with different contents".into(),
    }
}

/// What a row sums up to, which has 64 bits and a sign. To write 128 takes a kilobyte of code that
/// nothing else in a web page needs.
fn sum(sum: i128) -> String {
    let sign = if sum < 0 { "-" } else { "" };
    let size = u64::try_from(sum.unsigned_abs()).unwrap_or(u64::MAX);
    format!("{sign}{size}")
}
