//! The assumptions of a node about its peers. Each assumption is a rule that they obey.

use quorate_raft::{Body, Message, Verdict};

use super::{Rule, Spec, TermRecord};

impl Spec {
    /// Returns the rule that some peer would have to break to send `message`, given what this node has sent and
    /// received. Returns `None` if correct peers could send it.
    pub fn rules_out(&self, message: &Message) -> Option<Rule> {
        if message.term < self.view.term {
            return None;
        }
        let unknown = TermRecord::default();
        let term = if message.term == self.view.term {
            &self.term
        } else {
            &unknown
        };
        let following = term.following;
        let has_other_leader =
            term.has_won || following.leader.is_some_and(|it| it != message.from);
        let known = self.view.commit.max(following.matched);
        let agrees = |index, hash| {
            index > known
                || self
                    .disk
                    .position(index)
                    .is_none_or(|own| own.prefix_hash == hash)
        };
        let (rule, is_possible) = match message.body {
            _ if message.body.is_from_leader() && has_other_leader => {
                (Rule::LeaderHasQuorum, false)
            }
            // A leader has every committed entry, and never takes back one that it has sent.
            Body::Append {
                previous_index,
                ref entries,
                ..
            } => {
                let mut sent = (previous_index + 1..).zip(entries.iter());
                let is_consistent = agrees(previous_index, entries.previous_hash())
                    && sent.all(|(index, entry)| agrees(index, entry.prefix_hash()));
                (Rule::LeaderSendsItsLog, is_consistent)
            }
            Body::Snapshot { ref snapshot, .. } => {
                let end = snapshot.position;
                let is_older = end.index > known
                    && self
                        .disk
                        .position(known)
                        .is_some_and(|it| it.term > end.term);
                (
                    Rule::SnapshotMatchesLog,
                    agrees(end.index, end.prefix_hash) && !is_older,
                )
            }
            Body::Commit { commit_index }
            | Body::Heartbeat { commit_index, .. }
            | Body::Quiesce { commit_index } => (
                Rule::AnnouncesOnlyMatches,
                commit_index <= following.acknowledged,
            ),
            Body::VoteReply {
                verdict: Verdict::Granted,
            } => (Rule::VotesForCompleteLog, term.has_asked),
            Body::AppendAccepted { .. } => (Rule::AcknowledgesOnlyMatches, term.has_won),
            Body::HeartbeatReply {
                round: round @ 1.., ..
            } => (
                Rule::EchoesOnlyHeartbeats,
                term.has_won && round <= term.round,
            ),
            _ => return None,
        };
        (!is_possible).then_some(rule)
    }
}
