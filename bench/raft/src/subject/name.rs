//! The libraries by name.

use clap::ValueEnum;
use quorate_bench_measure::figure::OURS;

use super::openraft::{Openraft, Writes};
use super::quorate::Quorate;
use super::raft_rs::{Appends, Proposals, RaftRs};
use super::{Group, Wire};

/// A library, and how it is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Name {
    /// Quorate's Raft
    Quorate,
    /// raft-rs, one proposal per command
    RaftRs,
    /// raft-rs with `batch_append`
    RaftRsBatchAppend,
    /// raft-rs with `batch_append`, one `MsgPropose` per batch
    RaftRsOneProposal,
    /// openraft, one `client_write_ff` per command
    Openraft,
    /// openraft, one `client_write_many` per batch
    OpenraftWriteMany,
}

impl Name {
    /// The name in tables.
    pub fn title(self) -> &'static str {
        match self {
            Self::Quorate => OURS,
            Self::RaftRs => "raft-rs",
            Self::RaftRsBatchAppend => "raft-rs, batch_append",
            Self::RaftRsOneProposal => "raft-rs, batch_append, one proposal",
            Self::Openraft => "openraft",
            Self::OpenraftWriteMany => "openraft, client_write_many",
        }
    }

    /// A group of so many nodes, which has elected its first.
    pub fn elected(self, nodes: u64, wire: Wire) -> Box<dyn Group> {
        let raft_rs = |appends, proposals| -> Box<dyn Group> {
            Box::new(RaftRs::elected(nodes, wire, appends, proposals))
        };
        match self {
            Self::Quorate => Box::new(Quorate::elected(nodes, wire)),
            Self::RaftRs => raft_rs(Appends::EachByItself, Proposals::EachByItself),
            Self::RaftRsBatchAppend => raft_rs(Appends::Batched, Proposals::EachByItself),
            Self::RaftRsOneProposal => raft_rs(Appends::Batched, Proposals::Together),
            Self::Openraft => Box::new(Openraft::elected(nodes, wire, Writes::OneByOne)),
            Self::OpenraftWriteMany => Box::new(Openraft::elected(nodes, wire, Writes::Many)),
        }
    }
}
