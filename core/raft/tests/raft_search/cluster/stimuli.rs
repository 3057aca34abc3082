//! The events that a search can cause at any node.

use quorate_base::NodeId;
use quorate_raft::MemberChange::{AddVoter, AddWitness, Remove};
use quorate_raft::{Input, MembershipChange, Transition};
use quorate_testkit::{HEARTBEAT, n};

use crate::host::{Event, LONG};
use crate::node::command;

/// A run has at most so many reads.
pub(super) const READS: usize = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Timeouts,
    Heartbeats,
    Campaigns,
    Proposals,
    Reads,
    Transfers,
    Closes,
    Restarts,
    Changes,
    Snapshots,
}

pub(super) const KINDS: usize = Kind::Snapshots as usize + 1;

pub(super) struct Stimulus {
    pub(super) kind: Kind,
    pub(super) name: String,
    /// What moves all clocks first.
    pub(super) wait: Option<Event>,
    pub(super) event: Event,
}

pub(super) fn stimuli(nodes: impl Iterator<Item = NodeId>) -> Vec<Stimulus> {
    let input = |kind, name: &str, input| Stimulus {
        kind,
        name: name.into(),
        wait: None,
        event: Event::Input(input),
    };
    let tick = |kind, name, delay| Stimulus {
        wait: Some(Event::Wait(delay)),
        ..input(kind, name, Input::Tick)
    };
    let host = |kind, name: &str, event| Stimulus {
        kind,
        name: name.into(),
        wait: None,
        event,
    };
    let mut stimuli = vec![
        input(Kind::Timeouts, "tick", Input::Tick),
        tick(Kind::Timeouts, "+long tick", LONG),
        tick(Kind::Heartbeats, "+beat tick", HEARTBEAT),
        input(Kind::Campaigns, "campaign", Input::Campaign),
        input(
            Kind::Proposals,
            "propose",
            Input::Propose { payload: command() },
        ),
        host(
            Kind::Restarts,
            "restart",
            Event::Restart {
                torn: 0,
                keeps_state: false,
            },
        ),
        host(Kind::Snapshots, "snapshot", Event::Snapshot),
    ];
    for id in 0..READS as u64 {
        stimuli.push(input(
            Kind::Reads,
            &format!("read {id}"),
            Input::Read { id },
        ));
    }
    for peer in nodes {
        stimuli.push(input(
            Kind::Transfers,
            &format!("transfer {peer}"),
            Input::TransferLeadership { to: peer },
        ));
        stimuli.push(input(
            Kind::Closes,
            &format!("disconnected {peer}"),
            Input::Disconnected { peer },
        ));
    }
    let changes = [
        ("add n4", vec![AddVoter(n(4))]),
        ("add witness n4", vec![AddWitness(n(4))]),
        ("remove n1", vec![Remove(n(1))]),
        ("remove n2", vec![Remove(n(2))]),
        ("remove n2 n3", vec![Remove(n(2)), Remove(n(3))]),
        ("replace n3", vec![Remove(n(3)), AddVoter(n(4))]),
    ];
    for (name, changes) in changes {
        let change = MembershipChange {
            transition: Transition::Auto,
            changes,
        };
        stimuli.push(input(
            Kind::Changes,
            name,
            Input::ProposeMembership { change },
        ));
    }
    stimuli
}
