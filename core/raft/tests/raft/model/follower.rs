//! What a node does with a message, and how a follower answers its leader.

use quorate_base::{Micros, NodeId};
use quorate_raft::RoleChangeReason as Reason;
use quorate_raft::{Body, Cause, EntryKind, Input, Message, Raft, Role, Snapshot};

use super::{Model, memberships_of};

impl Model {
    pub(super) fn receive(&mut self, message: &Message) {
        let Message { from, term, .. } = *message;
        if let Some(log_end) = log_end(&message.body) {
            return self.receive_request(message, log_end);
        }
        if message.body.is_from_leader() {
            return self.receive_from_leader(message);
        }
        self.see_term(term, Reason::HigherTermSeen);
        let is_current = term == self.term;
        match (self.role, &message.body) {
            (
                Role::PreCandidate,
                &Body::PreVoteReply {
                    verdict,
                    proposed_term,
                },
            ) if proposed_term == self.term + 1 => self.answered(from, verdict),
            (Role::Candidate, Body::VoteReply { verdict }) if is_current => {
                self.answered(from, *verdict);
            }
            (Role::Leader, Body::Propose { kind, payload }) => self.propose(*kind, payload),
            (Role::Leader, Body::TransferLeadership { to }) => self.transfer(*to),
            (Role::Leader, Body::Read { id }) => self.confirm_read(from, *id),
            (Role::Leader, reply) if is_current => self.receive_reply(from, reply),
            _ => {}
        }
    }

    /// Checks the end of the log, and learns its memberships.
    pub(super) fn check_log(&mut self, input: &Input, new: &Raft) {
        let (old, write) = (self.old.log(), new.effects().persist.as_ref());
        let mut end = old.position(old.last_index());
        if let Some(position) = self.writes.installed {
            end = Some(position);
        } else if let Some(index) = self.writes.accepted_up_to.take() {
            let Input::Receive(Message {
                body: Body::Append { entries, .. },
                ..
            }) = input
            else {
                unreachable!("only an append is accepted");
            };
            assert_eq!(new.log().entry(index), entries.last());
            end = new.log().position(index);
        } else if !self.requests.appended.is_empty() {
            let added = new.log().range(old.last_index() + 1..new.last_index() + 1);
            let added = added.map(|(_, it)| (it.kind(), it.payload().clone()));
            assert_eq!(added.collect::<Vec<_>>(), self.requests.appended);
            self.requests.appended.clear();
            end = new.log().position(new.last_index());
        }
        assert_eq!(new.log().position(new.last_index()), end);
        if write.is_some_and(|it| {
            let mut kinds = it.entries.iter().map(quorate_raft::Entry::kind);
            it.snapshot.is_some()
                || it.truncate_from.is_some()
                || kinds.any(|kind| kind == EntryKind::Membership)
        }) {
            self.memberships = memberships_of(new);
        }
    }

    fn receive_from_leader(&mut self, message: &Message) {
        let Message { from, term, .. } = *message;
        if term < self.term {
            // The reply tells a deposed leader of the new term.
            if let Body::Append { .. } | Body::Heartbeat { .. } | Body::Snapshot { .. } =
                message.body
            {
                let (round, sent_at) = (0, Micros::ZERO);
                self.send(from, Body::HeartbeatReply { round, sent_at });
            }
            return;
        }
        self.see_term(term, Reason::LeaderHeard);
        if !matches!(message.body, Body::ReadReply { .. } | Body::TimeoutNow) {
            self.follow(from);
        }
        match message.body {
            Body::ReadReply { id, index } => self.requests.receive_reply(id, index),
            Body::TimeoutNow if self.role == Role::Follower && self.is_electable() => {
                self.stand(Cause::Transfer, Reason::LeadershipOffered);
            }
            Body::Commit { commit_index } => self.commit_to(commit_index),
            Body::Heartbeat {
                commit_index,
                round,
                sent_at,
            } => {
                self.commit_to(commit_index);
                self.send(from, Body::HeartbeatReply { round, sent_at });
            }
            Body::Quiesce { commit_index } => {
                self.commit_to(commit_index);
                self.is_quiesced = commit_index == self.old.last_index();
            }
            Body::Snapshot { ref snapshot, .. } => self.receive_snapshot(from, snapshot),
            ref body => self.receive_append(from, body),
        }
    }

    fn receive_append(&mut self, from: NodeId, body: &Body) {
        let Body::Append {
            previous_index,
            previous_term,
            ref entries,
            commit_index,
        } = *body
        else {
            return;
        };
        let log = self.old.log();
        let start = log.boundary().index;
        let reply = if previous_index < start {
            self.note("an append from before a compaction");
            let match_index = self.commit_index;
            Body::AppendAccepted { match_index }
        } else if self.is_joining() || log.term_at(previous_index) != Some(previous_term) {
            let mut candidates = start..=previous_index.min(log.last_index());
            let hint = candidates.rfind(|index| log.term_at(*index) <= Some(previous_term));
            let hint_index = hint.unwrap_or(start);
            Body::AppendRejected {
                rejected_index: previous_index,
                hint_index,
                hint_term: log.term_at(hint_index).unwrap(),
            }
        } else {
            let match_index = previous_index + entries.len() as u64;
            let is_new = entries
                .last()
                .is_some_and(|it| log.entry(match_index) != Some(it));
            self.writes.accepted_up_to = is_new.then_some(match_index);
            self.commit_to(commit_index.min(match_index));
            Body::AppendAccepted { match_index }
        };
        self.send(from, reply);
    }

    fn receive_snapshot(&mut self, from: NodeId, snapshot: &Snapshot) {
        let position = snapshot.position;
        let is_in_log = self.old.log().position(position.index) == Some(position);
        if self.is_joining() || (position.index > self.commit_index && !is_in_log) {
            self.note("an installed snapshot");
            self.writes.installed = Some(position);
        } else {
            self.note("a snapshot that is not needed");
        }
        self.commit_to(position.index);
        let match_index = self.commit_index;
        self.send(from, Body::AppendAccepted { match_index });
    }

    fn is_joining(&self) -> bool {
        self.newest().incoming().is_empty()
    }

    fn commit_to(&mut self, index: u64) {
        self.commit_index = self.commit_index.max(index);
    }
}

/// Returns the last term and the last index that a vote or pre-vote request names.
fn log_end(body: &Body) -> Option<(u64, u64)> {
    match *body {
        Body::PreVote {
            last_index,
            last_term,
        }
        | Body::Vote {
            last_index,
            last_term,
            ..
        } => Some((last_term, last_index)),
        _ => None,
    }
}
