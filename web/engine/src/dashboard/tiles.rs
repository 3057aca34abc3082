//! Builds the contents of the Merges, Tombstones and Elections tiles.

use quorate_base::NodeId;

use super::facts::{Facts, Leader};
use super::node::Node;
use super::protocol::{Elections, Merges, Tombstones, Version};
use super::tally::Tally;
use super::tombstones::Tombstone;
use crate::shared::format::{count, names, thousands};

/// The number of versions that the Merges tile has room for.
const MAX_VERSIONS: usize = 3;
/// More nodes than this are counted instead of named.
const MAX_NAMES: usize = 2;

/// Groups the running replicas by their elements, and summarizes whether they agree.
pub(super) fn merges(facts: &Facts) -> Merges {
    let running: Vec<_> = facts.nodes.iter().filter(|node| node.is_up()).collect();
    let mut versions: Vec<Version> = Vec::new();
    for node in &running {
        let (elements, holder) = (node.elements(), (node.id, node.is_cut_off));
        match versions
            .iter_mut()
            .find(|version| version.elements == elements)
        {
            Some(version) => version.nodes.push(holder),
            None => versions.push(Version {
                elements,
                nodes: vec![holder],
            }),
        }
    }
    let is_admission_blocked = !facts.has_connected_leader()
        && running
            .iter()
            .any(|node| node.is_serving() && node.epoch.is_none());
    let text = match (running.len(), versions.len()) {
        _ if is_admission_blocked => "A worker merges only once a leader admits it".into(),
        (1, _) => "Only 1 replica is running".into(),
        (all, 1) if running.iter().all(|node| node.seen == running[0].seen) => {
            format!("All {all} running replicas agree")
        }
        // Edits that cancel each other leave equal elements, but still have to be merged.
        (all, 1) => format!("All {all} running replicas hold the same elements"),
        (all, different) => format!("{all} running replicas hold {different} versions"),
    };
    let held_by = |count| {
        versions
            .iter()
            .filter(move |version| version.nodes.len() == count)
    };
    let most_common = (1..=running.len()).rev().flat_map(held_by);
    let versions = most_common.take(MAX_VERSIONS).cloned().collect();
    Merges { text, versions }
}

/// Summarizes what the tombstones wait for. The tile features the oldest one that waits, or else the newest.
pub(super) fn tombstones(facts: &Facts) -> Tombstones {
    let all = &facts.tombstones;
    // A missing confirmation comes first: reconnecting a holder does not help while that is missing.
    let lacks_confirmation = all.iter().any(|tombstone| !tombstone.awaited.is_empty());
    let (obstacles, remedy): (fn(&Tombstone) -> &[NodeId], _) = if lacks_confirmation {
        (|tombstone| &tombstone.awaited, "confirm")
    } else {
        (|tombstone| &tombstone.stranded, "reconnect")
    };
    let waiting: Vec<_> = all
        .iter()
        .filter(|tombstone| !obstacles(tombstone).is_empty())
        .collect();
    let Some(featured) = waiting.first().copied().or(all.last()) else {
        let keepers = facts.ids(|node| !node.tombstones.is_empty());
        let text = match keepers.len() {
            0 => "No tombstones".into(),
            _ => format!("No tombstones, except on {}", names(&keepers)),
        };
        return Tombstones {
            text,
            freed: freed(facts),
            ..Tombstones::default()
        };
    };
    let awaited = facts.ids(|node| {
        waiting
            .iter()
            .any(|tombstone| obstacles(tombstone).contains(&node.id))
    });
    let text = if waiting.is_empty() {
        let stage = stage(facts, all);
        format!(
            "{} {stage}",
            count(all.len(), "tombstone is", "tombstones are")
        )
    } else {
        let who = match awaited.len() {
            ..=MAX_NAMES => names(&awaited),
            many => format!("{many} nodes"),
        };
        let subject = count(waiting.len(), "tombstone waits", "tombstones wait");
        format!("{subject} for {who} to {remedy}")
    };
    // A crashed node keeps its tick if its confirmation had reached everybody, because nothing waits for it.
    let has_removal = |node: &Node| {
        (node.is_crashed() || node.seen.contains(featured.dot)) && !awaited.contains(&node.id)
    };
    let nodes = facts.nodes.iter().filter(|node| !node.is_booting());
    Tombstones {
        text,
        freed: freed(facts),
        element: Some(featured.element),
        chips: nodes.map(|node| (node.id, has_removal(node))).collect(),
    }
}

/// Says how much memory the latest pruning freed, by the replicas' own reports.
fn freed(facts: &Facts) -> String {
    let Some(prune) = facts.latest_prune else {
        return "Nothing has been pruned yet".into();
    };
    format!(
        "The last pruning freed {} bytes on {}",
        thousands(prune.bytes as u64),
        count(prune.replicas, "node", "nodes")
    )
}

/// Describes the stage of tombstones that no longer wait for any confirmation.
fn stage(facts: &Facts, tombstones: &[Tombstone]) -> &'static str {
    let replicas = facts.ids(|node| !node.is_booting());
    if tombstones
        .iter()
        .all(|tombstone| tombstone.holders == replicas)
    {
        "on every node"
    } else {
        "being pruned"
    }
}

/// Summarizes the leader's election, or the open ballots if there is no leader.
pub(super) fn elections(facts: &Facts) -> Elections {
    let kind = |ballot: &Tally| {
        if ballot.is_pre_vote {
            "pre-vote"
        } else {
            "vote"
        }
    };
    let share = |ballot: &Tally| format!("{} of {}", ballot.yes.len(), facts.voters());
    let text = match (facts.leader, &facts.ballots[..]) {
        (Some(Leader { node: leader, term }), [won]) => {
            format!(
                "{leader} leads term {term}, elected with {} votes",
                share(won)
            )
        }
        (Some(Leader { node: leader, term }), _) => format!("{leader} leads term {term}"),
        (None, []) if facts.nodes.iter().any(Node::is_candidate) => {
            "No leader, and no connected candidate yet".into()
        }
        (None, []) => "No leader, and no candidate yet".into(),
        (None, [only]) => format!(
            "No leader: {} has {} {}s, and needs {}",
            only.candidate,
            share(only),
            kind(only),
            facts.majority()
        ),
        (None, [first, second]) => {
            let tally = |ballot: &Tally| {
                let votes = count(
                    ballot.yes.len(),
                    kind(ballot),
                    &format!("{}s", kind(ballot)),
                );
                format!("{} has {votes}", ballot.candidate)
            };
            format!("{}, and {}", tally(first), tally(second))
        }
        (None, all) => {
            let most = all.iter().map(|ballot| ballot.yes.len()).max().unwrap_or(0);
            format!(
                "No leader: {} candidates, the best with {most} of {}",
                all.len(),
                facts.voters()
            )
        }
    };
    let has_said_yes = |id| facts.ballots.iter().any(|ballot| ballot.yes.contains(&id));
    let voters = facts.ids(|node| node.is_voter).into_iter();
    Elections {
        text,
        chips: voters.map(|id| (id, has_said_yes(id))).collect(),
    }
}
