//! Input validation, which runs before a step changes any state.
//!
//! Raft assumes that nodes may crash but never send false messages. In practice, messages are misrouted, old binaries
//! keep running, disks lose acknowledged writes, and code has bugs. If nodes acted on impossible messages, one broken
//! peer could corrupt the whole group. So every input is validated first, by functions that take `&self`. A rejected
//! input therefore changes nothing.
//!
//! A request is never rejected because its sender is unknown: the sender may have joined the group in entries that this
//! node has not received yet. A leader does reject replication replies from unknown nodes, because it sends requests
//! only to its members.

use super::Raft;
use super::config::Forwarding;
use super::effects::{Input, Role};
use super::entry::{Entries, Entry, EntryKind};
use super::error::StepError;
use super::follower::LogMatch;
use super::limits::{MAX_BATCH, TERM_AND_INDEX_LIMIT};
use super::membership::MembershipChange;
use super::message::{Body, Message, Verdict};
use super::role::RoleState;
use super::snapshot::Snapshot;
use crate::{Micros, NodeId};

impl Raft {
    /// Validates an input that has no fast path in `Raft::step`.
    pub(super) fn validate_input(&self, now: Micros, input: &Input) -> Result<(), StepError> {
        match input {
            Input::Campaign => self.validate_campaign(now),
            Input::ProposeBatch { payloads } => {
                if payloads.is_empty() || payloads.len() > MAX_BATCH {
                    return Err(StepError::BatchSize {
                        proposals: payloads.len(),
                    });
                }
                self.validate_commands(payloads.iter().map(|payload| payload.len() as u64).sum())
            }
            Input::ProposeMembership { change } => {
                self.validate_proposal()?;
                if self.role() == Role::Leader {
                    self.validate_change(change)?;
                }
                Ok(())
            }
            Input::Read { .. } => self.leader.map(|_| ()).ok_or(StepError::NoLeader),
            Input::TransferLeadership { to } => self.validate_transfer(*to),
            Input::ForgetLeader if self.role() == Role::Follower && self.leader.is_some() => {
                self.validate_lease_expired(now)
            }
            Input::Quiesce => self.validate_quiesce(),
            Input::SnapshotTaken { index } => self.validate_snapshot_taken(*index),
            Input::Compact { index } => self.validate_compaction(*index),
            Input::SnapshotSent { to: peer, .. } | Input::Unreachable { peer } => {
                self.validate_peer_report(*peer)
            }
            // Ticks and closes need no validation, and only a follower acts on `ForgetLeader`. The frequent inputs are
            // validated by their own handlers.
            Input::Tick
            | Input::Disconnected { .. }
            | Input::ForgetLeader
            | Input::Receive(_)
            | Input::Persisted { .. }
            | Input::Applied { .. }
            | Input::Propose { .. } => Ok(()),
        }
    }

    /// Returns the error for a request that only a leader can serve.
    pub(super) fn not_leader(&self) -> Result<(), StepError> {
        match self.leader {
            Some(leader) => Err(StepError::NotLeader { leader }),
            None => Err(StepError::NoLeader),
        }
    }

    /// Checks that this node can append or forward commands with a total size of `bytes`.
    pub(super) fn validate_commands(&self, bytes: u64) -> Result<(), StepError> {
        self.validate_proposal()?;
        if self.role() == Role::Leader {
            self.validate_uncommitted_bytes(bytes)?;
        }
        Ok(())
    }

    /// Checks that this node is a leader that still accepts proposals, or a follower that can forward them.
    fn validate_proposal(&self) -> Result<(), StepError> {
        let leader = self.leader.ok_or(StepError::NoLeader)?;
        if leader != self.config.id {
            return match self.config.forwarding {
                Forwarding::ToLeader => Ok(()),
                Forwarding::Off => Err(StepError::NotLeader { leader }),
            };
        }
        // A leader accepts no proposals while it waits to step down, or once it is no longer a member.
        if self.is_leaving() || self.peer_progress(leader).is_none() {
            return Err(StepError::Removed);
        }
        Ok(())
    }

    /// Checks that `bytes` more would not exceed the limit on uncommitted bytes. The limit bounds the log of a leader
    /// that cannot commit.
    ///
    /// If nothing is uncommitted, any size is accepted. Otherwise a proposal larger than the limit could never succeed.
    fn validate_uncommitted_bytes(&self, bytes: u64) -> Result<(), StepError> {
        let uncommitted_bytes = self.uncommitted_bytes();
        let max_uncommitted_bytes = self.config.max_uncommitted_bytes;
        if uncommitted_bytes > 0 && uncommitted_bytes.saturating_add(bytes) > max_uncommitted_bytes
        {
            return Err(StepError::TooMuchUncommitted {
                uncommitted_bytes,
                max_uncommitted_bytes,
            });
        }
        Ok(())
    }

    fn validate_transfer(&self, to: NodeId) -> Result<(), StepError> {
        self.leader.ok_or(StepError::NoLeader)?;
        if self.role() == Role::Leader && !self.is_valid_transfer_target(to) {
            return Err(StepError::NotTransferable { to });
        }
        Ok(())
    }

    /// Rejects the report that write number `io` is durable, if no such write was requested. Accepting the report would
    /// mark future writes as durable too early.
    pub(super) fn validate_persisted(&self, io: u64) -> Result<(), StepError> {
        let last_io = self.storage.requested_io();
        if io > last_io {
            return Err(StepError::UnknownIo { io, last_io });
        }
        Ok(())
    }

    /// Rejects an applied index that moves backwards, or past the entries that the application was given to apply.
    pub(super) fn validate_applied(&self, index: u64) -> Result<(), StepError> {
        if (self.applied_index..=self.handed_index).contains(&index) {
            return Ok(());
        }
        Err(StepError::AppliedOutOfRange {
            index,
            applied_index: self.applied_index,
            handed_index: self.handed_index,
        })
    }

    /// Rejects the application's report about `peer` (unreachable, or snapshot sent) if `peer` is not a follower of
    /// this leader. A node that does not lead accepts any such report, because the report may just be late.
    fn validate_peer_report(&self, peer: NodeId) -> Result<(), StepError> {
        let is_known = self.peer_progress(peer).is_some() && peer != self.config.id;
        if self.role() == Role::Leader && !is_known {
            return Err(StepError::UnknownPeer { peer });
        }
        Ok(())
    }

    /// Validates an append and compares it with the log. An append from a lower term is not compared, because its
    /// entries are discarded.
    #[inline(always)]
    pub(super) fn validate_append(
        &self,
        from: NodeId,
        term: u64,
        (previous_index, previous_term): (u64, u64),
        entries: &Entries,
    ) -> Result<LogMatch, StepError> {
        validate_position(from, previous_index, previous_term, term)?;
        validate_entries(from, previous_index, previous_term, entries, term)?;
        self.validate_leader(from, term)?;
        if term < self.term {
            return Ok(LogMatch::Missing);
        }
        self.match_append(previous_index, previous_term, entries)
    }

    /// Checks a message's recipient and sender, and that its term is at least `min_term` and cannot overflow.
    #[inline(always)]
    pub(super) fn validate_envelope(
        &self,
        from: NodeId,
        to: NodeId,
        term: u64,
        min_term: u64,
    ) -> Result<(), StepError> {
        if to != self.config.id {
            return Err(StepError::WrongRecipient { to });
        }
        if from == to {
            return Err(StepError::UnknownSender { from });
        }
        if !(min_term..TERM_AND_INDEX_LIMIT).contains(&term) {
            return Err(StepError::TermOutOfRange { from, term });
        }
        Ok(())
    }

    /// Validates the body of a message. Appends, commits and heartbeats are validated by their fast paths in `receive`.
    pub(super) fn validate_body(&self, message: &Message) -> Result<(), StepError> {
        let (from, term) = (message.from, message.term);
        match &message.body {
            Body::PreVote {
                last_index,
                last_term,
            } => validate_position(from, *last_index, *last_term, term),
            // A candidate has just incremented its term, so all of its entries are from earlier terms.
            Body::Vote {
                last_index,
                last_term,
                ..
            } => validate_position(from, *last_index, *last_term, term - 1),
            Body::PreVoteReply {
                verdict,
                proposed_term,
            } => self.validate_pre_vote_reply(from, term, *verdict, *proposed_term),
            Body::VoteReply {
                verdict: Verdict::Refused,
            }
            | Body::Append { .. }
            | Body::Commit { .. }
            | Body::Heartbeat { .. }
            // Only a heartbeat reply from another term gets here, and its fields are not used.
            | Body::HeartbeatReply { .. } => Ok(()),
            Body::AppendAccepted { match_index } => {
                self.reject_future_term(from, term)?;
                self.validate_reply(from, term, *match_index).map(|_| ())
            }
            Body::AppendRejected {
                rejected_index,
                hint_index,
                hint_term,
            } => {
                validate_position(from, *hint_index, *hint_term, term)?;
                let index = (*rejected_index).max(*hint_index);
                self.validate_reply(from, term, index).map(|_| ())
            }
            Body::Quiesce { commit_index } => {
                self.validate_leader(from, term)?;
                let last_index = self.log.last_index();
                if term >= self.term && *commit_index > last_index {
                    return Err(StepError::QuiescedBeyondLog {
                        commit_index: *commit_index,
                        last_index,
                    });
                }
                Ok(())
            }
            Body::Snapshot { snapshot, .. } => self.validate_received_snapshot(from, term, snapshot),
            Body::ReadReply { .. } | Body::TimeoutNow => self.validate_leader(from, term),
            Body::Propose { kind, payload } => {
                self.reject_future_term(from, term)?;
                self.validate_forwarded_proposal(from, *kind, payload)
            }
            Body::Read { .. }
            | Body::VoteReply {
                verdict: Verdict::Granted,
            } => self.reject_future_term(from, term),
            Body::TransferLeadership { to } => {
                self.reject_future_term(from, term)?;
                if self.role() == Role::Leader {
                    self.validate_transfer(*to)?;
                }
                Ok(())
            }
        }
    }

    /// Rejects a pre-vote reply for a term that this node cannot have proposed yet. Also rejects a grant from a higher
    /// term, because a node in a higher term always refuses.
    fn validate_pre_vote_reply(
        &self,
        from: NodeId,
        term: u64,
        verdict: Verdict,
        proposed_term: u64,
    ) -> Result<(), StepError> {
        let is_ahead = verdict == Verdict::Granted && term > self.term;
        if is_ahead || proposed_term.saturating_sub(1) > self.term {
            return Err(StepError::FromTheFuture {
                from,
                term: term.max(proposed_term),
                current_term: self.term,
            });
        }
        Ok(())
    }

    /// Validates a forwarded proposal. A node that no longer leads checks only its format, and then ignores it.
    fn validate_forwarded_proposal(
        &self,
        from: NodeId,
        kind: EntryKind,
        payload: &[u8],
    ) -> Result<(), StepError> {
        let change = match kind {
            EntryKind::NoOp => return Err(StepError::NotAProposal { from }),
            EntryKind::Command => None,
            EntryKind::Membership => Some(
                MembershipChange::decode(payload).map_err(|_| StepError::BrokenChange { from })?,
            ),
        };
        if self.role() != Role::Leader {
            return Ok(());
        }
        self.validate_proposal()?;
        self.validate_uncommitted_bytes(payload.len() as u64)?;
        change.map_or(Ok(()), |change| self.validate_change(&change))
    }

    /// Rejects a second leader of the current term. A term has at most one leader, and following two could mix their
    /// entries in the log.
    #[inline(always)]
    pub(super) fn validate_leader(&self, from: NodeId, term: u64) -> Result<(), StepError> {
        match self.term_leader {
            Some(known) if term == self.term && known != from => Err(StepError::SecondLeader {
                term,
                known,
                claimed: from,
            }),
            _ => Ok(()),
        }
    }

    /// Rejects a commit index past the end of the log. A leader announces commits only up to the index that this node
    /// has acknowledged, so this node must have lost entries.
    #[inline(always)]
    pub(super) fn validate_commit(&self, term: u64, commit_index: u64) -> Result<(), StepError> {
        let last_index = self.log.last_index();
        if term >= self.term && commit_index > last_index {
            return Err(StepError::CommitBeyondLog {
                commit_index,
                last_index,
            });
        }
        Ok(())
    }

    /// Validates a follower's reply about log index `index`, and returns the follower's member index. Returns `None` if
    /// this node is not the leader of `term`, in which case the reply's body is ignored.
    ///
    /// Rejects a reply from a node that is not a member. Also rejects an index past the end of the leader's log.
    /// Otherwise the follower would count toward a quorum for entries that it never received.
    #[inline(always)]
    pub(super) fn validate_reply(
        &self,
        from: NodeId,
        term: u64,
        index: u64,
    ) -> Result<Option<usize>, StepError> {
        let RoleState::Leader(leadership) = &self.role_state else {
            return Ok(None);
        };
        if term != self.term {
            return Ok(None);
        }
        let Some(member_index) = leadership.member_index(from) else {
            return Err(StepError::UnknownSender { from });
        };
        let last_index = self.log.last_index();
        if index > last_index {
            return Err(StepError::AnswerBeyondLog {
                from,
                index,
                last_index,
            });
        }
        Ok(Some(member_index))
    }

    /// Validates a heartbeat reply like [`Self::validate_reply`]. Also rejects a round or send time that this leader
    /// has not reached. Such a reply could wrongly confirm a later read, or extend the lease.
    #[inline(always)]
    pub(super) fn validate_heartbeat_reply(
        &self,
        from: NodeId,
        term: u64,
        round: u64,
        sent_at: Micros,
    ) -> Result<Option<usize>, StepError> {
        let member_index = self.validate_reply(from, term, 0)?;
        if member_index.is_some() && (round > self.last_round() || sent_at > self.now) {
            return Err(StepError::UnknownRound { from, round });
        }
        Ok(member_index)
    }

    /// Rejects a snapshot with an impossible position, with no voters, or with a hash that contradicts this node's log.
    fn validate_received_snapshot(
        &self,
        from: NodeId,
        term: u64,
        snapshot: &Snapshot,
    ) -> Result<(), StepError> {
        let position = snapshot.position;
        self.validate_leader(from, term)?;
        validate_position(from, position.index, position.term, term)?;
        if snapshot.membership.incoming().is_empty() {
            return Err(StepError::ImpossiblePosition {
                from,
                index: position.index,
                term: position.term,
            });
        }
        let agrees = self.log.term_at(position.index) != Some(position.term)
            || self.log.prefix_hash_at(position.index) == Some(position.prefix_hash);
        if term >= self.term && !agrees {
            return Err(StepError::PrefixHashMismatch {
                index: position.index,
            });
        }
        Ok(())
    }

    /// Rejects a reply or forwarded request from a term that this node has not reached. This node cannot have been a
    /// candidate or the leader in that term.
    fn reject_future_term(&self, from: NodeId, term: u64) -> Result<(), StepError> {
        if term > self.term {
            return Err(StepError::FromTheFuture {
                from,
                term,
                current_term: self.term,
            });
        }
        Ok(())
    }
}

/// Rejects a log position that cannot exist. A valid position meets these conditions:
///
/// - The index and the term are both zero (the start of the log), or both positive.
/// - The term is at most `max_term`.
/// - The index is too small to overflow.
#[inline(always)]
fn validate_position(from: NodeId, index: u64, term: u64, max_term: u64) -> Result<(), StepError> {
    if (index == 0) != (term == 0) || term > max_term || index >= TERM_AND_INDEX_LIMIT {
        return Err(StepError::ImpossiblePosition { from, index, term });
    }
    Ok(())
}

/// Rejects entries whose terms decrease or lie outside `previous_term..=max_term`, and membership changes that cannot
/// be decoded.
#[inline(always)]
fn validate_entries(
    from: NodeId,
    previous_index: u64,
    previous_term: u64,
    entries: &Entries,
    max_term: u64,
) -> Result<(), StepError> {
    let first_index = previous_index + 1;
    let mut last_term = previous_term.max(1);
    for (index, entry) in (first_index..).zip(entries.iter()) {
        let term = entry.term();
        if term < last_term {
            return Err(StepError::EntryTerm { index, term });
        }
        if entry.kind() == EntryKind::Membership {
            MembershipChange::decode(entry.payload())
                .map_err(|_| StepError::BrokenChange { from })?;
        }
        last_term = term;
    }
    // The terms do not decrease, so only the last one must be compared with `max_term`.
    if last_term > max_term {
        let first_invalid = entries.partition_point(|entry| entry.term() <= max_term);
        let index = first_index + first_invalid as u64;
        let term = entries.get(first_invalid).map_or(last_term, Entry::term);
        return Err(StepError::EntryTerm { index, term });
    }
    Ok(())
}
