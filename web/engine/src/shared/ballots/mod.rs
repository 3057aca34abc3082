//! Records the elections of a run. A ballot is the record of one election or pre-vote: who answered what, and why.
//!
//! The `recorder` runs inside the simulation and takes each reason from the kernel's own decision.

pub(crate) mod appends;
pub(crate) mod ballot;
pub(crate) mod failovers;
mod ignored;
pub(crate) mod recorder;

use std::sync::Arc;

use quorate_sim::watch::Cluster;
use quorate_sim::{Lab, wire_enum};

use ballot::Ballot;
use failovers::Failover;
pub(crate) use recorder::Recorder;

/// What a candidate has received from a voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// A vote.
    Yes,
    /// A refusal.
    No,
    /// Nothing yet, but a reply may come.
    Waiting,
    /// Nothing, and no reply will come.
    NoReply,
}

impl Answer {
    /// Its name on the page.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Yes => "Yes",
            Self::No => "No",
            Self::Waiting => "Waiting",
            Self::NoReply => "No reply",
        }
    }
}

wire_enum!(Answer {
    0 Yes,
    1 No,
    2 Waiting,
    3 NoReply,
});

/// The recent ballots, oldest first.
pub(crate) fn recorded(lab: &Lab) -> &[Arc<Ballot>] {
    let recorder = Cluster(lab.world()).election_watcher::<Recorder>();
    recorder.map_or(&[], |recorder| &recorder.ballots)
}

/// The latest failover that has ended, if a crash or a kill has caused one.
pub(crate) fn latest_failover(lab: &Lab) -> Option<Failover> {
    Cluster(lab.world())
        .election_watcher::<Recorder>()?
        .failovers
        .latest
}
