//! The choice between a delta and a state without tombstones, for standalone CRDTs.
//!
//! A delta has every tombstone that its receiver lacks. After many replacements, those take more bytes than the live
//! events that the receiver already has. The *bare state* is then the smaller update: the full state as it would be
//! after pruning. It keeps the tombstones of IDs that a program chose, because they reveal a reuse of those IDs.

use alloc::vec::Vec;

use super::outgoing::UpdateBytes;
use crate::{Answer, FullState, Greeting, Store, Update, VersionVector};

/// Fewer tombstones than this are always sent. Omitting them would save a few hundred bytes at most, and the receiver
/// could no longer send deltas to its own peers.
const MIN_OMITTED: usize = 64;
/// A generous estimate of the bytes that a dot and a time take in a message.
const DOT_BYTES: usize = 8;

impl Store {
    /// Like [`update_since`](Self::update_since), but encodes the state without tombstones if that is smaller.
    ///
    /// The receiver of such a state prunes as if this store had pruned before sending.
    pub fn smaller_update_since(&self, since: &VersionVector) -> UpdateBytes {
        if self.is_bare_state_smaller(since) {
            self.encode_bare_state()
        } else {
            self.update_since(Some(since))
        }
    }

    /// Like [`answer`](Self::answer), but answers with the bare state if that is smaller.
    pub(crate) fn smaller_answer(&self, greeting: &Greeting) -> Option<Answer> {
        if !self.answers_with_bare_state(greeting) {
            return self.answer(greeting);
        }
        let horizon = self.horizon_without_random_ids();
        let state = FullState {
            sender: self.replica(),
            epoch: self.epoch(),
            context: self.context().clone(),
            live: self.live_events(),
            tombstones: self
                .tombstones_beyond(&horizon)
                .map(|it| self.export_tombstone(it))
                .collect(),
            horizon,
        };
        Some(Answer {
            update: Update::Full(state),
            content: self.content_hash(),
            follows: Vec::new(),
        })
    }

    /// Like [`smaller_answer`](Self::smaller_answer), but returns the encoded response.
    pub(crate) fn smaller_answer_bytes(&self, greeting: &Greeting) -> Option<UpdateBytes> {
        if !self.answers_with_bare_state(greeting) {
            return self.answer_bytes(greeting);
        }
        Some(self.put_in_answer(&self.encode_bare_state(), None))
    }

    fn answers_with_bare_state(&self, greeting: &Greeting) -> bool {
        self.needs_response(greeting)
            && self
                .delta_base(greeting)
                .is_some_and(|since| self.is_bare_state_smaller(since))
    }

    fn encode_bare_state(&self) -> UpdateBytes {
        let horizon = self.horizon_without_random_ids();
        let tombstones: Vec<_> = self.tombstones_beyond(&horizon).collect();
        self.encode_full_state(&horizon, &tombstones)
    }

    /// Returns whether the bare state is smaller than the usual update for a replica at version `since`.
    ///
    /// Takes O(replicas + size of the delta). Nothing is encoded unless the two updates are of a similar size.
    fn is_bare_state_smaller(&self, since: &VersionVector) -> bool {
        // Under a membership table, tombstones can have authors that the version vector no longer lists.
        let is_standalone = self.texts.is_empty() && !self.table().is_managed();
        if !is_standalone || self.random_id_tombstones() < MIN_OMITTED {
            return false;
        }
        if !self.can_send_delta_since(since) {
            return true;
        }
        // The receiver of a delta can check the whole content hash, so a delta reveals more reuses of a chosen ID.
        let mut authors = self.context().beyond(since);
        if authors.any(|(author, seen)| seen > 0 && !author.is_random()) {
            return false;
        }
        let (mut omitted, mut omitted_bytes) = (0, 0);
        for tombstone in self.tombstones_beyond(since) {
            if tombstone.dot.replica.is_random() {
                omitted += 1;
                omitted_bytes += self.revealed_path(tombstone).as_bytes().len();
                omitted_bytes += DOT_BYTES * (1 + tombstone.removes.len());
            }
        }
        if omitted < MIN_OMITTED {
            return false;
        }
        let repeated_bytes = self.repeated_bytes(since);
        // An encoded tombstone takes at least one byte.
        if repeated_bytes <= omitted && self.random_id_tombstones() == self.journal_len() {
            return true;
        }
        // The estimates ignore compression, so only the encodings can decide a close case.
        repeated_bytes <= 2 * omitted_bytes
            && self.encode_bare_state().bytes.len() < self.update_since(Some(since)).bytes.len()
    }

    /// Estimates the uncompressed size of the live events that a replica at version `since` has seen, which a state
    /// would send again.
    fn repeated_bytes(&self, since: &VersionVector) -> usize {
        let all = self.size().content + DOT_BYTES * self.live_len();
        let new = self
            .live_beyond(since)
            .map(|live| live.path.as_bytes().len() + live.payload.len() + DOT_BYTES);
        all.saturating_sub(new.sum())
    }
}
