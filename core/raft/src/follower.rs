//! The follower: takes entries, and says where its log disagrees.
//!
//! An append that arrives late or twice must not cut the log back to where it ends: entries after
//! it may be committed. So the log is cut only at an entry that *contradicts* the append, and an
//! append that contradicts a committed entry is not obeyed at all: no leader can send it.

use super::Raft;
use super::entry::{Entries, Entry, EntryKind};
use super::error::StepError;
use super::message::Body;
use super::rules::Rule;
use crate::NodeId;

/// How an append relates to the follower's log: what the door finds out, and the follower acts on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LogMatch {
    /// The previous entry is no longer in the log. It is committed, as is all before it.
    Compacted,
    /// The log does not have the previous entry.
    Missing,
    /// The log has the previous entry and the first `known` entries of the append. If there is
    /// more, it replaces what the log has there.
    Found {
        /// How many entries of the append the log has.
        known: usize,
    },
}

impl Raft {
    /// How an append fits the log, or why no leader can have sent it. Usually it goes on where the
    /// log ends.
    #[inline(always)]
    pub(super) fn match_append(
        &self,
        previous_index: u64,
        previous_term: u64,
        entries: &Entries,
    ) -> Result<LogMatch, StepError> {
        let log = &self.log;
        let continues_log = (previous_index, previous_term) == (log.last_index(), log.last_term());
        if continues_log
            && entries.previous_hash() == log.last_prefix_hash()
            && !self.lacks_membership
        {
            return Ok(LogMatch::Found { known: 0 });
        }
        self.match_append_slow(previous_index, previous_term, entries)
    }

    #[inline(never)]
    fn match_append_slow(
        &self,
        previous_index: u64,
        previous_term: u64,
        entries: &Entries,
    ) -> Result<LogMatch, StepError> {
        if previous_index < self.log.boundary().index {
            return Ok(LogMatch::Compacted);
        }
        // The entries alone do not say who belonged to the group before the first of them: a node that made
        // its membership of their changes would come out as a voter of a smaller group, and could lead that.
        if self.lacks_membership {
            return Ok(LogMatch::Missing);
        }
        if self.log.term_at(previous_index) != Some(previous_term) {
            return self
                .reject_conflict_if_committed(previous_index)
                .map(|()| LogMatch::Missing);
        }
        let known = self.count_known_entries(previous_index, entries);
        if known < entries.len() {
            self.reject_conflict_if_committed(previous_index + 1 + known as u64)?;
        }
        // Where index and term agree the logs agree (Log Matching), so the hashes must, too. What
        // follows from them was checked when the batch was made.
        let last_known = previous_index + known as u64;
        let agreed_hash = match known.checked_sub(1) {
            Some(last) => entries[last].prefix_hash(),
            None => entries.previous_hash(),
        };
        if self.log.prefix_hash_at(last_known) != Some(agreed_hash) {
            return Err(StepError::PrefixHashMismatch { index: last_known });
        }
        Ok(LogMatch::Found { known })
    }

    /// How many of the entries after `previous_index` the log has already.
    fn count_known_entries(&self, previous_index: u64, entries: &Entries) -> usize {
        if previous_index == self.log.last_index() {
            return 0;
        }
        let indices = previous_index + 1..;
        let pairs = indices.zip(entries.iter());
        pairs
            .take_while(|(index, entry)| self.log.term_at(*index) == Some(entry.term()))
            .count()
    }

    /// A disagreement at `index` is an error if that is committed.
    fn reject_conflict_if_committed(&self, index: u64) -> Result<(), StepError> {
        if index <= self.commit_index {
            return Err(StepError::OverwritesCommitted {
                index,
                commit_index: self.commit_index,
            });
        }
        Ok(())
    }

    /// Takes the append of the current leader, of which `fit` was found out at the door.
    #[inline(always)]
    pub(super) fn receive_append(
        &mut self,
        from: NodeId,
        log_match: LogMatch,
        previous: (u64, u64),
        entries: &mut Entries,
        commit_index: u64,
    ) {
        let LogMatch::Found { known } = log_match else {
            self.reply_to_unmatched_append(from, log_match, previous);
            return;
        };
        let (previous_index, _) = previous;
        let match_index = previous_index + entries.len() as u64;
        self.extend(previous_index, entries, known);
        // What lies beyond the append may differ from the leader's log.
        if self.enforces(Rule::CommitWithinMatch) {
            self.commit_to(commit_index.min(match_index));
        } else {
            self.commit_to(commit_index.min(self.log.last_index()));
        }
        self.send_when_durable(from, Body::AppendAccepted { match_index });
    }

    /// Answers an append that adds nothing, because its start is missing or long committed.
    #[inline(never)]
    fn reply_to_unmatched_append(
        &mut self,
        from: NodeId,
        log_match: LogMatch,
        (previous_index, previous_term): (u64, u64),
    ) {
        let body = if log_match == LogMatch::Missing {
            let hint_index = self
                .log
                .last_index_with_term_at_most(previous_index, previous_term);
            let hint_term = self.log.term_at(hint_index).unwrap_or_default();
            Body::AppendRejected {
                rejected_index: previous_index,
                hint_index,
                hint_term,
            }
        } else {
            Body::AppendAccepted {
                match_index: self.commit_index,
            }
        };
        self.send_when_durable(from, body);
    }

    /// Adds the entries after the first `known`, in place of what contradicts them.
    #[inline(always)]
    fn extend(&mut self, previous_index: u64, entries: &mut Entries, known: usize) {
        if known == 0 && previous_index == self.log.last_index() {
            self.append_as_follower(previous_index + 1, entries);
        } else {
            self.replace(previous_index, entries, known);
        }
    }

    /// Adds entries to the end of the log, where the first of them is to stand at `first_index`,
    /// and takes them away.
    #[inline(always)]
    fn append_as_follower(&mut self, first_index: u64, entries: &mut Entries) {
        let new: &[Entry] = entries;
        if new.is_empty() {
            return;
        }
        let is_change = |entry: &Entry| entry.kind() == EntryKind::Membership;
        if new.iter().any(is_change) {
            self.record_membership_changes(first_index, entries);
        }
        self.log.extend(new);
        self.recent_batch = Some((first_index, core::mem::take(entries)));
    }

    /// Notes the changes of membership, of which there are some.
    #[inline(never)]
    fn record_membership_changes(&mut self, first_index: u64, entries: &Entries) {
        for (index, entry) in (first_index..).zip(entries.iter()) {
            if entry.kind() == EntryKind::Membership {
                self.change_appended(index, entry);
            }
        }
    }

    /// Adds the entries after the first `known` in place of what the log has there.
    #[inline(never)]
    fn replace(&mut self, previous_index: u64, entries: &Entries, known: usize) {
        let always_truncates = !self.enforces(Rule::CutOnlyConflicts);
        if known == entries.len() && !always_truncates {
            return;
        }
        let first_new = previous_index + 1 + known as u64;
        if first_new <= self.log.last_index() {
            self.truncate(first_new);
        }
        self.append_as_follower(first_new, &mut entries.slice(known, entries.len()));
    }

    /// Removes all entries from `index` on, and what was noted about them.
    fn truncate(&mut self, index: u64) {
        self.recent_batch = None;
        self.log.truncate(index);
        self.storage.truncate(index);
        self.truncate_changes(index);
    }

    /// Commits up to `index`, which may be old news.
    #[inline(always)]
    pub(super) fn commit_to(&mut self, index: u64) {
        self.commit_index = self.commit_index.max(index);
    }
}
