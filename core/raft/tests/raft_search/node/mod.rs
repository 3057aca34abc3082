//! One real node against every sequence of inputs from a finite alphabet. The specification judges each step.
//!
//! No peer is simulated. A message can arrive if a correct peer could have sent it, however long the history that would
//! lead to it. So a fault that takes a cluster dozens of steps shows here in two or three.

mod alphabet;
mod logs;
mod model;
mod suite;
mod tests;

use quorate_base::NodeId;
use quorate_raft::{Membership, MembershipChange};

use crate::host::Settings;

pub(crate) use self::logs::command;

/// The node under test. It has peers with a lower and with a higher ID.
const OWN: NodeId = NodeId(2);
/// The peer that can lead.
const LEADER: NodeId = NodeId(1);

/// The start and the bounds of one search.
#[derive(Clone)]
struct Search {
    name: String,
    group: Membership,
    /// Whether the node starts with an empty disk, and has to learn `group` from a snapshot.
    is_joining: bool,
    settings: Settings,
    /// The inputs that bring a new node into the situation from which the search starts.
    situation: Vec<String>,
    /// The highest ID of a peer. A peer outside the group can reply too.
    last_peer: u64,
    /// The changes that the node can be asked to propose, with their names.
    changes: Vec<(&'static str, MembershipChange)>,
    /// The change that the logs of peers can hold.
    logged_change: Option<MembershipChange>,
    /// The topics of the inputs that are tried in every state.
    tries: u32,
    /// The topics of the inputs after which a run continues.
    follows: u32,
    /// A run ends if the node's term or log exceeds these.
    max_term: u64,
    max_index: u64,
    /// The length of the runs, or `None` if the search goes on until it finds no new state.
    depth: Option<usize>,
}

impl Search {
    fn peers(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=self.last_peer).map(NodeId).filter(|it| *it != OWN)
    }
}
