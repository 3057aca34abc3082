//! Interventions: changes that a visitor of the laboratory makes to a run, beyond the actions of a scenario.
//!
//! [`Action`](crate::Action) and the scenario format are released and cannot gain variants, so interventions are a
//! second list beside the scenario. A run depends only on the two together.

use std::fmt;

use quorate::{Micros, NodeId};

use crate::wire_enum;

/// A change to a running simulation that a scenario cannot express.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Intervention {
    /// Replaces the load with this many requests per second, and ends a spike.
    SetLoad(u32),
    /// Adds this many requests per second for the length of a [`SPIKE`], in place of an earlier spike.
    Spike(u32),
    /// Makes every running replica prune all of its tombstones, whether or not the others have seen them.
    PruneAll,
    /// Gives a value to this node, if it leads. Unlike a client's write, it is never retried, so it can be lost.
    Write(NodeId),
}

wire_enum!(Intervention {
    0 SetLoad(rate),
    1 Spike(rate),
    2 PruneAll,
    3 Write(node),
});

/// An intervention and its time.
pub type Timed = (Micros, Intervention);

/// How long a spike lasts.
pub const SPIKE: Micros = Micros::from_secs(120);

impl Intervention {
    /// Returns whether it changes the load.
    pub const fn changes_load(self) -> bool {
        matches!(self, Self::SetLoad(_) | Self::Spike(_))
    }
}

/// Returns the load at `now` in thousandths of a request per second. `scripted` is that of the scenario, and
/// `interventions` are sorted by time.
pub fn load_at(interventions: &[Timed], now: Micros, scripted: u64) -> u64 {
    let (mut base, mut extra) = (scripted, 0);
    for &(at, intervention) in interventions.iter().take_while(|(at, _)| *at <= now) {
        match intervention {
            Intervention::SetLoad(rate) => (base, extra) = (u64::from(rate) * 1_000, 0),
            Intervention::Spike(rate) if now < at + SPIKE => extra = u64::from(rate) * 1_000,
            _ => {}
        }
    }
    base.saturating_add(extra)
}

impl fmt::Display for Intervention {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SetLoad(rate) => write!(f, "the load changes to {rate} requests a second"),
            Self::Spike(rate) => write!(f, "a spike adds {rate} requests a second"),
            Self::PruneAll => f.write_str("every replica prunes all of its tombstones"),
            Self::Write(node) => write!(f, "a value is written at {node}"),
        }
    }
}

/// An [`Intervention::Write`] that a leader accepted.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Write {
    /// The value. The first write has 1, the second 2, and so on.
    pub value: u64,
    /// The leader that accepted it.
    pub leader: NodeId,
    /// The index of its log entry.
    pub index: u64,
    /// The term of its log entry.
    pub term: u64,
    /// The nodes that have the entry, including those that are down.
    pub holders: Vec<NodeId>,
    /// Whether the entry is committed.
    pub is_committed: bool,
    /// Whether a later leader has committed an entry that rules this one out.
    pub is_superseded: bool,
    /// Whether its leader was connected to fewer than a majority of the voters when it accepted the write.
    #[doc(hidden)]
    pub is_from_minority: bool,
    /// The nodes on which the entries of a later leader have replaced it.
    #[doc(hidden)]
    pub overwritten_on: Vec<NodeId>,
    /// When any of this last changed.
    pub changed_at: Micros,
}

/// Returns the letter that stands for the [`Write`] with this value: A, B and so on, and A again after Z.
#[doc(hidden)]
pub fn letter(value: u64) -> char {
    char::from(b'A' + (value.saturating_sub(1) % 26) as u8)
}

/// What the fleet has cost since the start of the run, and how long it was too small.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Totals {
    /// The sum over all seconds of the nodes that were ready, booting or draining.
    pub node_seconds: u64,
    /// The seconds in which more requests arrived than the ready nodes could serve.
    pub overloaded_seconds: u64,
    /// The most requests that have waited in all queues at the same time.
    #[doc(hidden)]
    pub most_waiting: u64,
}

/// The state of the fleet in one second, for charts.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct FleetSample {
    /// The nodes that are ready, booting or draining.
    pub paid: u32,
    /// The requests in all queues.
    pub waiting: u64,
    /// Whether the policy's latest decision kept spare nodes because of a recent peak.
    pub is_holding: bool,
}
