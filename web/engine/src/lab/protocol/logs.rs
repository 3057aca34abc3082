//! Annotations of the Raft logs, for the table "Logs and votes" and the ring of nodes.

use quorate_base::NodeId;
use quorate_sim::{wire_enum, wire_struct};

/// The annotations of the Raft logs at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogNote {
    /// Whether simulated clients write to the log too.
    pub has_clients: bool,
    /// The log index of the latest scaling order. It is set only under the subject Scaling.
    pub order: Option<u64>,
    /// The index and the term of each of the visitor's writes, oldest first.
    pub written: Vec<(u64, u64)>,
    /// The nodes on which the latest of them was overwritten, each with the entry that did it.
    pub overwritten: Vec<(NodeId, String)>,
    /// How many voters hold each of the last two writes.
    pub meters: Vec<Meter>,
    /// The latest appends that changed a log.
    pub appends: Vec<Arrow>,
}

/// A count of voters against the majority.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Meter {
    /// What is counted, such as `Copies of A`.
    pub label: String,
    /// How many voters count.
    pub count: usize,
    /// How many voters there are.
    pub voters: usize,
    /// What Raft has decided. It does not follow from the count.
    pub verdict: Verdict,
}

/// The outcome of a write or a campaign.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The write is final.
    Committed,
    /// The write may still be committed.
    NotCommitted,
    /// The write will never be committed, or a bug has removed it.
    Lost,
    /// The candidate has won.
    Elected,
    /// The candidate has won its pre-vote.
    MayCampaign,
    /// Replies are still to come.
    Counting,
    /// The candidate has not won.
    NotElected,
}

impl Verdict {
    /// Its name on the page.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Committed => "Committed",
            Self::NotCommitted => "Not committed",
            Self::Lost => "Lost",
            Self::Elected => "Elected",
            Self::MayCampaign => "May campaign",
            Self::Counting => "Counting",
            Self::NotElected => "Not elected",
        }
    }
}

/// A delivered message, which the ring of nodes keeps showing as an arrow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Arrow {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// What it said.
    pub label: String,
    /// Whether it refused a vote.
    pub is_refusal: bool,
}

wire_struct!(LogNote {
    has_clients,
    order,
    written,
    overwritten,
    meters,
    appends,
});
wire_struct!(Meter {
    label,
    count,
    voters,
    verdict
});
wire_enum!(Verdict {
    0 Committed,
    1 NotCommitted,
    2 Lost,
    3 Elected,
    4 MayCampaign,
    5 Counting,
    6 NotElected,
});
wire_struct!(Arrow {
    from,
    to,
    label,
    is_refusal
});
