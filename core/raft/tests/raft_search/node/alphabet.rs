//! Every input that the node under test can get.

use std::collections::BTreeSet;

use quorate_base::{Micros, NodeId};
use quorate_raft::{Body, Cause, EntryKind, Input, Message, SnapshotOutcome, Verdict};
use quorate_testkit::{ELECTION, HEARTBEAT, n};

use super::logs::{Log, command};
use super::{LEADER, OWN, Search};
use crate::host::{Event, LEASE, LONG};

/// The subjects of inputs, as bits. A search can limit itself to some of them.
pub(super) mod topic {
    /// The work of a slow disk or state machine, which every search includes.
    pub(crate) const HOST: u32 = 0;
    pub(crate) const VOTES: u32 = 1;
    pub(crate) const FOLLOWING: u32 = 1 << 1;
    pub(crate) const LEADING: u32 = 1 << 2;
    pub(crate) const HEARTBEATS: u32 = 1 << 3;
    pub(crate) const PROBES: u32 = 1 << 4;
    pub(crate) const READS: u32 = 1 << 5;
    pub(crate) const TRANSFERS: u32 = 1 << 6;
    pub(crate) const CHANGES: u32 = 1 << 7;
    pub(crate) const SNAPSHOTS: u32 = 1 << 8;
    pub(crate) const RESTARTS: u32 = 1 << 9;
    pub(crate) const CLOSES: u32 = 1 << 10;
    pub(crate) const QUIESCENCE: u32 = 1 << 11;
    /// Ticks, and any input that comes after every timer has expired.
    pub(crate) const TIMEOUTS: u32 = 1 << 12;
    /// Any input after a shorter delay.
    pub(crate) const CLOCK: u32 = 1 << 13;
    pub(crate) const ALL: u32 = u32::MAX;
}

use self::topic::{
    CHANGES, CLOCK, CLOSES, FOLLOWING, HEARTBEATS, HOST, LEADING, PROBES, QUIESCENCE, READS,
    RESTARTS, SNAPSHOTS, TIMEOUTS, TRANSFERS, VOTES,
};

/// The highest term of a message.
pub(super) const MAX_TERM: u64 = 3;
/// The length of the longest log of a peer.
const MAX_ENTRIES: u64 = 3;
/// The last instant of a follower's promise.
const ALMOST: Micros = Micros(ELECTION.0 - 1);
const VERDICTS: [(&str, Verdict); 2] =
    [("granted", Verdict::Granted), ("refused", Verdict::Refused)];

/// One input of the alphabet.
#[derive(Clone)]
pub(super) struct Letter {
    pub(super) name: String,
    pub(super) topics: u32,
    /// The time that passes first.
    pub(super) delay: Micros,
    pub(super) event: Event,
    /// If this is a heartbeat reply, it answers the last heartbeat that the node sent (0), or the one before (1).
    pub(super) echoes: Option<usize>,
    /// Whether the message is left out once its term is over, because a similar one is not.
    pub(super) is_current_only: bool,
}

struct Alphabet<'a> {
    search: &'a Search,
    uses_leases: bool,
    letters: Vec<Letter>,
    /// The sender and the term of the messages that are being added.
    envelope: (NodeId, u64),
}

pub(super) fn letters(search: &Search, uses_leases: bool) -> Vec<Letter> {
    let mut alphabet = Alphabet {
        search,
        uses_leases,
        letters: Vec::new(),
        envelope: (LEADER, 0),
    };
    alphabet.add_host_events();
    alphabet.add_requests();
    for term in 0..=MAX_TERM {
        let logs = Log::all(
            term,
            usize::try_from(MAX_ENTRIES).unwrap(),
            search.logged_change.as_ref(),
        );
        for from in search.peers() {
            alphabet.envelope = (from, term);
            alphabet.add_vote_replies();
            // Two peers are enough to ask for two votes, and one to lead. The others only reply.
            if from <= n(3) {
                alphabet.add_vote_requests(&logs);
            }
            if term > 0 {
                alphabet.add_replies_to_leader();
            }
            if term > 0 && from == LEADER {
                alphabet.add_forwarded_requests();
                alphabet.add_from_leader(&logs);
            }
        }
    }
    alphabet.letters
}

impl Alphabet<'_> {
    fn add_host_events(&mut self) {
        for count in 1..=2 {
            self.add(HOST, format!("sync {count}"), Event::Sync { writes: count });
            self.add(
                HOST,
                format!("apply {count}"),
                Event::Apply {
                    entries: count as u64,
                },
            );
        }
        for torn in 0..=6 {
            self.add(
                RESTARTS,
                format!("restart torn {torn}"),
                Event::Restart {
                    torn,
                    keeps_state: false,
                },
            );
        }
        self.add(
            RESTARTS,
            "restart with state",
            Event::Restart {
                torn: 0,
                keeps_state: true,
            },
        );
        self.add(SNAPSHOTS, "snapshot", Event::Snapshot);
        for index in 1..=2 {
            self.input(
                SNAPSHOTS,
                format!("snapshot-taken {index}"),
                Input::SnapshotTaken { index },
            );
            self.input(
                SNAPSHOTS,
                format!("compact {index}"),
                Input::Compact { index },
            );
        }
        self.input(TIMEOUTS, "tick", Input::Tick);
        self.also_after(&[HEARTBEAT, ALMOST, LONG]);
        for peer in [LEADER, n(3)] {
            self.input(
                CLOSES,
                format!("disconnected {peer}"),
                Input::Disconnected { peer },
            );
        }
        self.input(
            PROBES,
            "unreachable n1",
            Input::Unreachable { peer: LEADER },
        );
        for outcome in [SnapshotOutcome::Arrived, SnapshotOutcome::Failed] {
            let name = format!("snapshot-sent n1 {outcome:?}").to_lowercase();
            self.input(
                PROBES,
                name,
                Input::SnapshotSent {
                    to: LEADER,
                    outcome,
                },
            );
        }
    }

    fn add_requests(&mut self) {
        self.input(VOTES, "campaign", Input::Campaign);
        self.also_after(&[ALMOST, LONG]);
        self.input(CLOSES, "forget-leader", Input::ForgetLeader);
        self.input(QUIESCENCE, "quiesce", Input::Quiesce);
        self.input(LEADING, "propose", Input::Propose { payload: command() });
        self.input(
            LEADING,
            "propose-batch",
            Input::ProposeBatch {
                payloads: vec![command(); 2],
            },
        );
        for id in 0..3 {
            self.input(READS, format!("read {id}"), Input::Read { id });
            self.also_after(&[LEASE, LONG]);
        }
        for to in self.search.peers().chain([OWN]) {
            self.input(
                TRANSFERS,
                format!("transfer {to}"),
                Input::TransferLeadership { to },
            );
        }
        for (name, change) in self.search.changes.clone() {
            self.input(CHANGES, name, Input::ProposeMembership { change });
        }
    }

    fn add_vote_requests(&mut self, logs: &[Log]) {
        let ends: BTreeSet<_> = logs
            .iter()
            .map(|log| (log.end().index, log.end().term))
            .collect();
        let (from, term) = self.envelope;
        for (last_index, last_term) in ends {
            let last = format!("{last_index}@{last_term}");
            // A pre-vote promises nothing, so one peer asks for it. It can outrank the node.
            if from != LEADER {
                self.receive(
                    VOTES,
                    format!("pre-vote {last}"),
                    Body::PreVote {
                        last_index,
                        last_term,
                    },
                );
            }
            if last_term < term {
                let request = |cause| Body::Vote {
                    last_index,
                    last_term,
                    cause,
                };
                self.receive(VOTES, format!("vote {last}"), request(Cause::Election));
                if from != LEADER {
                    self.also_after(&[ALMOST, LONG]);
                    self.receive(
                        TRANSFERS,
                        format!("transfer-vote {last}"),
                        request(Cause::Transfer),
                    );
                }
            }
        }
    }

    fn add_vote_replies(&mut self) {
        let (_, term) = self.envelope;
        for (word, verdict) in VERDICTS {
            if term > 0 {
                self.receive(
                    VOTES,
                    format!("vote-reply {word}"),
                    Body::VoteReply { verdict },
                );
            }
            for proposed_term in term.max(1)..=term + 1 {
                let name = format!("pre-vote-reply {word} for {proposed_term}");
                self.receive(
                    VOTES,
                    name,
                    Body::PreVoteReply {
                        verdict,
                        proposed_term,
                    },
                );
            }
        }
    }

    fn add_replies_to_leader(&mut self) {
        let (from, term) = self.envelope;
        for match_index in 1..=self.search.max_index {
            self.receive(
                LEADING,
                format!("accepted {match_index}"),
                Body::AppendAccepted { match_index },
            );
            if from == LEADER {
                self.also_after(&[LEASE]);
            }
        }
        let reply = Body::HeartbeatReply {
            round: 0,
            sent_at: Micros::ZERO,
        };
        for (back, name) in ["heartbeat-reply", "earlier heartbeat-reply"]
            .into_iter()
            .enumerate()
        {
            self.receive(HEARTBEATS, name, reply.clone());
            self.last().echoes = Some(back);
            self.also_after(&[LEASE]);
        }
        if from != LEADER {
            return;
        }
        self.receive(HEARTBEATS, "term-reply", reply);
        for rejected_index in 0..=MAX_ENTRIES {
            let hints = [(0, 0), (1, 1), (rejected_index, term)];
            let is_valid = |&(index, term): &(u64, u64)| {
                index <= rejected_index && (index == 0) == (term == 0)
            };
            for (hint_index, hint_term) in BTreeSet::from(hints).into_iter().filter(is_valid) {
                let name = format!("rejected {rejected_index} hint {hint_index}@{hint_term}");
                self.receive(
                    PROBES,
                    name,
                    Body::AppendRejected {
                        rejected_index,
                        hint_index,
                        hint_term,
                    },
                );
            }
        }
    }

    fn add_forwarded_requests(&mut self) {
        self.receive(
            LEADING,
            "propose",
            Body::Propose {
                kind: EntryKind::Command,
                payload: command(),
            },
        );
        if let Some((name, change)) = self.search.changes.first() {
            self.receive(
                CHANGES,
                *name,
                Body::Propose {
                    kind: EntryKind::Membership,
                    payload: change.encode(),
                },
            );
        }
        self.receive(READS, "read", Body::Read { id: 0 });
        self.also_after(&[LEASE]);
        self.receive(
            TRANSFERS,
            "transfer",
            Body::TransferLeadership { to: LEADER },
        );
    }

    fn add_from_leader(&mut self, logs: &[Log]) {
        self.receive(TRANSFERS, "timeout-now", Body::TimeoutNow);
        for commit_index in 0..=MAX_ENTRIES {
            // The leader's clock has nothing in common with this node's.
            let heartbeat = Body::Heartbeat {
                commit_index,
                round: 1,
                sent_at: Micros(1),
            };
            self.receive(HEARTBEATS, format!("heartbeat {commit_index}"), heartbeat);
            if commit_index == 0 {
                self.also_after(&[ALMOST]);
                continue;
            }
            self.receive(
                FOLLOWING,
                format!("commit {commit_index}"),
                Body::Commit { commit_index },
            );
            self.receive(
                QUIESCENCE,
                format!("quiesce {commit_index}"),
                Body::Quiesce { commit_index },
            );
            for id in 0..2 {
                let reply = Body::ReadReply {
                    id,
                    index: commit_index,
                };
                self.receive(READS, format!("read-reply {id} at {commit_index}"), reply);
            }
        }
        for log in logs {
            for skipped in 0..=log.len() {
                for commit in [0, MAX_ENTRIES] {
                    let name = format!("append {} commit {commit}", log.describe(skipped));
                    self.receive(FOLLOWING, name, log.append(skipped, commit));
                    self.last().is_current_only = skipped > 0 || commit == 0;
                }
            }
            let snapshot = log.snapshot(&self.search.group, self.search.logged_change.as_ref());
            self.receive(SNAPSHOTS, format!("snapshot {}", log.describe(0)), snapshot);
        }
    }

    /// Adds the last letter again with each of these delays. Those at the limits of a lease matter only with leases.
    fn also_after(&mut self, delays: &[Micros]) {
        let letter = self.last().clone();
        for &delay in delays {
            let (word, topic) = match delay {
                HEARTBEAT => ("beat", CLOCK),
                LEASE if self.uses_leases => ("lease", CLOCK),
                ALMOST if self.uses_leases => ("almost", CLOCK),
                LONG => ("long", TIMEOUTS),
                _ => continue,
            };
            let (name, topics) = (format!("+{word} {}", letter.name), letter.topics | topic);
            self.letters.push(Letter {
                name,
                topics,
                delay,
                ..letter.clone()
            });
        }
    }

    fn receive(&mut self, topics: u32, name: impl AsRef<str>, body: Body) {
        let (from, term) = self.envelope;
        let name = format!("{from} t{term} {}", name.as_ref());
        self.input(
            topics,
            name,
            Input::Receive(Message {
                from,
                to: OWN,
                term,
                body,
            }),
        );
    }

    fn input(&mut self, topics: u32, name: impl Into<String>, input: Input) {
        self.add(topics, name, Event::Input(input));
    }

    fn add(&mut self, topics: u32, name: impl Into<String>, event: Event) {
        self.letters.push(Letter {
            name: name.into(),
            topics,
            delay: Micros::ZERO,
            event,
            echoes: None,
            is_current_only: false,
        });
    }

    fn last(&mut self) -> &mut Letter {
        self.letters.last_mut().unwrap()
    }
}
