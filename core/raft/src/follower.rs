//! The follower's side of replication: it appends the leader's entries, or reports where the logs differ.
//!
//! A delayed or duplicated append must not remove the entries that follow it in the log, because they may be committed.
//! So a follower truncates only at an entry that *conflicts* with the append: one with the same index and a different
//! term. An append that conflicts with a committed entry is an error, because no correct leader sends one.
//!
//! An append's *preceding entry* is the one at its `previous_index`. An entry's *prefix hash* is the hash of the log up
//! to and including that entry.

use super::Raft;
use super::bugs::Bug;
use super::entry::{Entries, Entry, EntryKind};
use super::error::StepError;
use super::message::Body;
use crate::NodeId;

/// The result of looking up an append's preceding entry in the follower's log. `match_append` computes the result, and
/// `receive_append` acts on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum LogMatch {
    /// The preceding entry was compacted, so it and all earlier entries are committed.
    Compacted,
    /// The log lacks the preceding entry, or has it with a different term.
    ///
    /// This is also the result for an append from a lower term, and on a joining node that does not know the group's
    /// membership yet.
    Missing,
    /// The log has the preceding entry, and the first `existing` entries of the append. Any further entries of the
    /// append replace the rest of the log.
    Found {
        /// The number of leading entries of the append that the log already has.
        existing: usize,
    },
}

impl Raft {
    /// Compares an append with the log, and rejects the append if no correct leader can have sent it.
    ///
    /// The fast path handles the usual case, in which the append starts at the end of the log.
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
            return Ok(LogMatch::Found { existing: 0 });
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
        // A joining node must start from a snapshot, because the entries do not contain the initial membership. If the
        // node built its membership from the logged changes alone, it would become a voter of a smaller group, and
        // could elect itself leader of that group.
        if self.lacks_membership {
            return Ok(LogMatch::Missing);
        }
        if self.log.term_at(previous_index) != Some(previous_term) {
            return self
                .reject_conflict_if_committed(previous_index)
                .map(|()| LogMatch::Missing);
        }
        let existing = self.count_existing_entries(previous_index, entries);
        if existing < entries.len() {
            self.reject_conflict_if_committed(previous_index + 1 + existing as u64)?;
        }
        // Logs that agree on an index and its term are identical up to there (Log Matching), so their hashes must be
        // equal too. One comparison is enough, because the hashes within `entries` were verified when that batch was
        // created.
        let last_existing = previous_index + existing as u64;
        let agreed_hash = match existing.checked_sub(1) {
            Some(last) => entries[last].prefix_hash(),
            None => entries.previous_hash(),
        };
        if self.log.prefix_hash_at(last_existing) != Some(agreed_hash) {
            return Err(StepError::PrefixHashMismatch {
                index: last_existing,
            });
        }
        Ok(LogMatch::Found { existing })
    }

    /// Returns how many leading `entries` the log already has after `previous_index`.
    fn count_existing_entries(&self, previous_index: u64, entries: &Entries) -> usize {
        if previous_index == self.log.last_index() {
            return 0;
        }
        let indices = previous_index + 1..;
        let pairs = indices.zip(entries.iter());
        pairs
            .take_while(|(index, entry)| self.log.term_at(*index) == Some(entry.term()))
            .count()
    }

    /// Rejects a conflict at `index` if that index is committed, because a committed entry must never be overwritten.
    fn reject_conflict_if_committed(&self, index: u64) -> Result<(), StepError> {
        if index <= self.commit_index {
            return Err(StepError::OverwritesCommitted {
                index,
                commit_index: self.commit_index,
            });
        }
        Ok(())
    }

    /// Handles an append from the current leader. `log_match` is the result of its validation.
    #[inline(always)]
    pub(super) fn receive_append(
        &mut self,
        from: NodeId,
        log_match: LogMatch,
        previous: (u64, u64),
        entries: &mut Entries,
        commit_index: u64,
    ) {
        let LogMatch::Found { existing } = log_match else {
            self.reply_to_unmatched_append(from, log_match, previous);
            return;
        };
        let (previous_index, _) = previous;
        let match_index = previous_index + entries.len() as u64;
        self.extend(previous_index, entries, existing);
        if self.injects(Bug::CommitsBeyondMatch) {
            self.commit_to(commit_index.min(self.log.last_index()));
        } else {
            // Commit only up to `match_index`. Later entries may be left over from an earlier leader, and committing
            // them could apply an entry that the current leader is about to overwrite.
            self.commit_to(commit_index.min(match_index));
        }
        self.send_when_durable(from, Body::AppendAccepted { match_index });
    }

    /// Replies to an append whose preceding entry is missing or compacted.
    ///
    /// - If the entry is missing, the follower rejects the append, with a hint for the leader's next probe.
    /// - If the entry is compacted, the follower acknowledges its own commit index, because committed entries always
    ///   match the leader's log.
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

    /// Skips the first `existing` of `entries`, and appends the rest, replacing any conflicting entries in the log.
    #[inline(always)]
    fn extend(&mut self, previous_index: u64, entries: &mut Entries, existing: usize) {
        if existing == 0 && previous_index == self.log.last_index() {
            self.append_as_follower(previous_index + 1, entries);
        } else {
            self.replace(previous_index, entries, existing);
        }
    }

    /// Appends `entries` at `first_index`, which must follow the end of the log. Leaves `entries` empty.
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

    /// Adds the membership changes among `entries` to the membership history.
    #[inline(never)]
    fn record_membership_changes(&mut self, first_index: u64, entries: &Entries) {
        for (index, entry) in (first_index..).zip(entries.iter()) {
            if entry.kind() == EntryKind::Membership {
                self.change_appended(index, entry);
            }
        }
    }

    /// The slow path of `extend`: truncates the log at the first conflict, and appends the new entries.
    #[inline(never)]
    fn replace(&mut self, previous_index: u64, entries: &Entries, existing: usize) {
        let always_truncates = self.injects(Bug::TruncatesWithoutConflict);
        // A delayed or duplicated append has no new entries, and must not remove the entries that follow it.
        if existing == entries.len() && !always_truncates {
            return;
        }
        let first_new = previous_index + 1 + existing as u64;
        if first_new <= self.log.last_index() {
            self.truncate(first_new);
        }
        self.append_as_follower(first_new, &mut entries.slice(existing, entries.len()));
    }

    /// Removes the entries from `index` on, and updates the storage state and the membership history to match.
    fn truncate(&mut self, index: u64) {
        self.recent_batch = None;
        self.log.truncate(index);
        self.storage.truncate(index);
        self.truncate_memberships(index);
    }

    /// Raises the commit index to `index`. A delayed message never lowers it.
    #[inline(always)]
    pub(super) fn commit_to(&mut self, index: u64) {
        self.commit_index = self.commit_index.max(index);
    }
}
