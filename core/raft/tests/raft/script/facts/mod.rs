//! The properties of a node, its disk and a message that a script can check.
//!
//! A fact is a key and its value: `term 2`, `log 1-3@1 4@2`, or the key alone: `leader`. What a
//! script expects has to be among the facts.

mod messages;

use std::fmt::{Debug, Display, Write};
use std::ops::Deref;

use quorate_base::NodeId;
use quorate_raft::{Entry, Membership, Progress, Restored};
use quorate_testkit::Node;

pub(super) use messages::of_message;

use super::world::World;

/// Everything that can be seen of a thing.
#[derive(Clone, Debug, Default)]
pub(super) struct Facts(Vec<String>);

impl Facts {
    fn word(&mut self, word: &str) -> &mut Self {
        self.0.push(word.to_owned());
        self
    }

    fn value(&mut self, key: &str, value: impl Display) -> &mut Self {
        self.0.push(format!("{key} {value}"));
        self
    }
}

impl Deref for Facts {
    type Target = [String];

    fn deref(&self) -> &[String] {
        &self.0
    }
}

/// Every word that begins a fact; what follows up to the next is its value.
pub(super) const KEYS: [&str; 77] = [
    "leader",
    "follower",
    "pre-candidate",
    "candidate",
    "down",
    "term",
    "vote",
    "follows",
    "commit",
    "applied",
    "last",
    "first",
    "stable",
    "snapshot",
    "granted",
    "log",
    "state",
    "reads",
    "abandoned",
    "because",
    "quiesced",
    "awake",
    "voter",
    "learner",
    "witness",
    "outsider",
    "transferring",
    "writes",
    "probe",
    "replicate",
    "match",
    "next",
    "inflight",
    "bytes",
    "pending",
    "active",
    "inactive",
    "probing",
    "idle",
    "pre-vote",
    "pre-vote-reply",
    "vote-reply",
    "append",
    "accepted",
    "rejected",
    "heartbeat",
    "heartbeat-reply",
    "propose",
    "read",
    "read-reply",
    "transfer",
    "timeout-now",
    "quiesce",
    "at",
    "after",
    "entries",
    "cause",
    "hint",
    "index",
    "round",
    "id",
    "to",
    "refused",
    "with-state",
    "without-state",
    "command",
    "change",
    "voters",
    "outgoing",
    "learners",
    "learners-next",
    "witnesses",
    "auto-leave",
    "for",
    "nothing",
    "outcome",
    "sessions",
];

/// What can be seen of a node.
pub(super) fn of_node(world: &World, node: &Node) -> Facts {
    let mut facts = Facts::default();
    let Some(raft) = &node.raft else {
        facts.word("down");
        return facts;
    };
    facts.word(&name(raft.role()));
    facts
        .value("term", raft.term())
        .value("vote", or_none(raft.vote()));
    facts.value("follows", or_none(raft.leader()));
    facts
        .value("commit", raft.commit_index())
        .value("applied", raft.applied_index());
    facts
        .value("first", raft.log().first_index())
        .value("last", raft.last_index());
    facts.value("stable", raft.stable_index());
    facts.value("snapshot", raft.snapshot().position.index);
    if let Some(granted) = raft.votes_granted() {
        facts.value("granted", granted);
    }
    facts.value("transferring", or_none(raft.transferring_to()));
    facts.word(if raft.is_quiesced() {
        "quiesced"
    } else {
        "awake"
    });
    facts.word(&name(raft.standing()));
    facts.value("writes", node.writes.len());
    facts.value("log", log(raft.log().range(0..u64::MAX)));
    let state = world.state(raft.id());
    facts
        .value("state", list(&state.commands))
        .value("sessions", state.sessions.len());
    facts.value("outcome", &state.outcome);
    let reads = node.reads.iter();
    let reads = reads.map(|read| format!("{}@{}", read.id, read.index));
    facts.value("reads", list(reads));
    facts.value("abandoned", list(&node.abandoned_reads));
    let reason = node.role_change.map(|change| name(change.reason));
    facts.value("because", reason.as_deref().unwrap_or("nothing"));
    facts
}

/// What a leader believes of a member.
pub(super) fn of_progress(progress: &Progress) -> Facts {
    let mut facts = Facts::default();
    facts.word(&name(progress.state));
    facts
        .value("match", progress.match_index)
        .value("next", progress.next_index);
    facts.value("inflight", progress.inflight.appends());
    facts.value("bytes", progress.inflight.bytes());
    facts.value("pending", progress.pending_snapshot);
    facts.word(if progress.is_active {
        "active"
    } else {
        "inactive"
    });
    facts.word(if progress.probe_sent {
        "probing"
    } else {
        "idle"
    });
    facts
}

/// What is durable.
pub(super) fn of_disk(disk: &Restored) -> Facts {
    let mut facts = Facts::default();
    facts
        .value("term", disk.hard_state.term)
        .value("vote", or_none(disk.hard_state.vote));
    facts
        .value("commit", disk.hard_state.commit_index)
        .value("last", disk.boundary.index + disk.entries.len() as u64);
    facts.value("snapshot", disk.snapshot.position.index);
    facts.value("log", log((disk.boundary.index + 1..).zip(&disk.entries)));
    facts
}

/// Who belongs to the group.
pub(super) fn of_membership(membership: &Membership) -> Facts {
    let mut facts = Facts::default();
    facts.value("voters", list(membership.incoming()));
    facts.value("outgoing", list(membership.outgoing()));
    facts.value("learners", list(membership.learners()));
    facts.value("learners-next", list(membership.learners_next()));
    facts.value("witnesses", list(membership.witnesses()));
    facts.value(
        "auto-leave",
        if membership.auto_leave() { "on" } else { "off" },
    );
    facts
}

/// Runs of one term: `1-3@1 4@2`.
fn log<'a>(entries: impl Iterator<Item = (u64, &'a Entry)>) -> String {
    let mut runs: Vec<(u64, u64, u64)> = Vec::new();
    for (index, entry) in entries {
        match runs.last_mut() {
            Some((_, last, term)) if *term == entry.term() => *last = index,
            _ => runs.push((index, index, entry.term())),
        }
    }
    list(runs.into_iter().map(|(first, last, term)| {
        if first == last {
            format!("{first}@{term}")
        } else {
            format!("{first}-{last}@{term}")
        }
    }))
}

fn list<T: Display>(items: impl IntoIterator<Item = T>) -> String {
    let mut text = String::new();
    for item in items {
        let separator = if text.is_empty() { "" } else { " " };
        write!(text, "{separator}{item}").unwrap();
    }
    if text.is_empty() {
        "none".to_owned()
    } else {
        text
    }
}

fn or_none(node: Option<NodeId>) -> String {
    node.map_or("none".to_owned(), |node| node.to_string())
}

/// The name of a variant as scripts write it: `pre-candidate` for `PreCandidate`.
fn name(variant: impl Debug) -> String {
    let mut name = String::new();
    for letter in format!("{variant:?}").chars() {
        if letter.is_uppercase() && !name.is_empty() {
            name.push('-');
        }
        name.extend(letter.to_lowercase());
    }
    name
}
