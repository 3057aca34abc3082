//! The rules for the log, the commit index and the replies of a node that does not lead (dissertation, sections 3.5 and
//! 5.1).

use quorate_base::{Micros, NodeId};
use quorate_raft::{Body, Boundary, Message};

use super::step::{Checked, Step};
use super::{Rule, Spec};

/// What the node has learned from the leader of its term, and has told it.
#[derive(Clone, Copy, Debug, Default, Hash)]
pub(super) struct Following {
    pub(super) leader: Option<NodeId>,
    /// The index up to which the leader has shown that the two logs match.
    pub(super) matched: u64,
    /// The highest acknowledgement that the node has sent.
    pub(super) acknowledged: u64,
    /// The latest time in a heartbeat, by the leader's clock.
    heartbeat_time: Micros,
    /// With leases, the arrival of the last message that the node may answer.
    heard_at: Micros,
}

impl Following {
    /// A crash can lose the entries that the node has not acknowledged.
    pub(super) fn after_restart(self) -> Self {
        Self {
            matched: self.acknowledged,
            ..self
        }
    }
}

impl Spec {
    /// Checks that the log and the commit index change only as a message from the leader says.
    pub(super) fn check_following(&mut self, step: &Step<'_>) -> Checked {
        let message = step.message.filter(|it| it.body.is_from_leader());
        let (offered, may_commit) = message.map_or((None, 0), |it| self.offer_of(&it.body));
        let (log, commit) = (step.raft.log(), step.raft.commit_index());
        if self.view.last != step.before.last {
            step.require(Rule::FollowerCopiesLeader, offered == Some(self.view.last))?;
        }
        self.check_deletion(step, offered)?;
        let matched = offered.filter(|end| log.position(end.index) == Some(*end));
        if commit > step.before.commit {
            let is_shown = offered.is_none() || matched.is_some();
            step.require(
                Rule::FollowerCommitsOnlyMatches,
                is_shown && commit <= may_commit,
            )?;
        }
        let Some(message) = message else {
            return Ok(());
        };
        let following = &mut self.term.following;
        following.leader = Some(message.from);
        following.matched = following.matched.max(matched.map_or(0, |end| end.index));
        if let Body::Heartbeat { round, sent_at, .. } = message.body {
            self.term.round = self.term.round.max(round);
            following.heartbeat_time = following.heartbeat_time.max(sent_at);
        }
        let is_answered = matches!(
            message.body,
            Body::Append { .. } | Body::Heartbeat { .. } | Body::Snapshot { .. }
        );
        if is_answered && step.uses_leases() {
            following.heard_at = step.now;
        }
        Ok(())
    }

    pub(super) fn check_sent_as_follower(&mut self, step: &Step<'_>, sent: &Message) -> Checked {
        let following = &mut self.term.following;
        match sent.body {
            Body::AppendAccepted { match_index } => {
                let known = following.matched.max(step.raft.commit_index());
                step.require(Rule::AcknowledgesOnlyMatches, match_index <= known)?;
                step.require(Rule::AcknowledgementIsDurable, self.disk.holds(match_index))?;
                following.acknowledged = following.acknowledged.max(match_index);
                following.matched = following.matched.max(match_index);
            }
            // Round 0 only tells an old leader the term.
            Body::HeartbeatReply {
                round: 0,
                sent_at: Micros::ZERO,
            } => return Ok(()),
            Body::HeartbeatReply { round, sent_at } => {
                let is_echo = following.leader == Some(sent.to)
                    && round <= self.term.round
                    && sent_at <= following.heartbeat_time;
                step.require(Rule::EchoesOnlyHeartbeats, is_echo)?;
            }
            _ => return Ok(()),
        }
        if step.uses_leases() {
            self.promised_until = following.heard_at + step.raft.config().election_timeout;
        }
        Ok(())
    }

    /// Returns the position up to which a leader's message lets the node copy that leader's log, and the index up to
    /// which it lets the node commit.
    fn offer_of(&self, body: &Body) -> (Option<Boundary>, u64) {
        match *body {
            Body::Append {
                previous_index,
                previous_term,
                ref entries,
                commit_index,
            } => {
                let previous = Boundary {
                    index: previous_index,
                    term: previous_term,
                    prefix_hash: entries.previous_hash(),
                };
                // No entry holds the first membership, so a joining node would count the votes of too small a group.
                if self.disk.position(previous_index) != Some(previous)
                    || self.memberships.is_empty()
                {
                    return (None, 0);
                }
                let end = entries.last().map_or(previous, |last| Boundary {
                    index: previous_index + entries.len() as u64,
                    term: last.term(),
                    prefix_hash: last.prefix_hash(),
                });
                (Some(end), commit_index.min(end.index))
            }
            Body::Snapshot { ref snapshot, .. } => {
                (Some(snapshot.position), snapshot.position.index)
            }
            Body::Commit { commit_index }
            | Body::Heartbeat { commit_index, .. }
            | Body::Quiesce { commit_index } => (None, commit_index),
            _ => (None, 0),
        }
    }

    /// The node may have acknowledged an entry that matches. Even deleting it and writing it again is unsafe, because a
    /// crash can come in between.
    fn check_deletion(&self, step: &Step<'_>, offered: Option<Boundary>) -> Checked {
        let Some(write) = &step.effects.persist else {
            return Ok(());
        };
        if let Some(snapshot) = &write.snapshot {
            let is_received = step.message.is_some_and(
                |it| matches!(&it.body, Body::Snapshot { snapshot: sent, .. } if sent == snapshot),
            );
            step.require(Rule::FollowerCopiesLeader, is_received)?;
            let lacks_it = self.disk.position(snapshot.position.index) != offered;
            step.require(
                Rule::DeletesOnlyConflicts,
                lacks_it || self.memberships.is_empty(),
            )?;
        }
        if let Some(from) = write.truncate_from {
            let new = step.raft.log().position(from);
            step.require(
                Rule::DeletesOnlyConflicts,
                new.is_some() && new != self.disk.position(from),
            )?;
        }
        Ok(())
    }
}
