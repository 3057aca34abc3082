//! Sync requests and responses, and the detection of two different events with the same dot.
//!
//! A `Greeting` is a sync request, and an `Answer` is a sync response. Two different events get the same dot (a
//! *clash*) if two processes use the same replica ID. The [`greeting`](crate::greeting) module describes which clashes
//! are detected, and when.

use alloc::vec::Vec;

use super::Store;
use super::live::hashes;
use crate::Micros;
use crate::greeting::{Answer, AnswerError, Greeting, Update};
use crate::{Delta, Dot, Removes, VersionVector};

impl Store {
    /// Creates a sync request, which describes this replica's version to a peer. O(replicas).
    pub fn greeting(&self) -> Greeting {
        Greeting {
            epoch: self.epoch(),
            context: self.context.clone(),
            content: self.content_hash(),
            accepts_partial: false,
        }
    }

    /// Answers a sync request with the events that the requester lacks, or returns `None` if it lacks none.
    ///
    /// A requester with the same version vector but different content gets the full state, so that it detects the
    /// conflict.
    pub fn answer(&self, greeting: &Greeting) -> Option<Answer> {
        if !self.needs_response(greeting) {
            return None;
        }
        let since = self.delta_base(greeting);
        let delta = since.and_then(|since| self.delta_since(since));
        let base_dots = delta.iter().flat_map(Delta::base_dots);
        Some(Answer {
            follows: base_dots.map(|dot| self.made_at(dot)).collect(),
            update: delta.map_or_else(|| Update::Full(self.full_state()), Update::Delta),
            content: self.content_hash(),
        })
    }

    /// Returns a hash of the live events, including their times, and of the characters of collaborative texts.
    #[doc(hidden)]
    pub fn content_hash(&self) -> u64 {
        self.live
            .timed_hash()
            .wrapping_add(self.texts.totals().hash)
    }

    /// Returns whether a sync request needs a response.
    #[doc(hidden)]
    pub fn needs_response(&self, greeting: &Greeting) -> bool {
        match self.delta_base(greeting) {
            Some(since) => !since.covers(&self.context),
            None => !self.has_same_state(greeting),
        }
    }

    /// Returns the version from which to compute a delta for the requester.
    ///
    /// Returns `None` if only a full state can help: the requester is in another membership epoch, or has the same
    /// version vector as this store, so a delta would be empty.
    #[doc(hidden)]
    pub fn delta_base<'a>(&self, greeting: &'a Greeting) -> Option<&'a VersionVector> {
        let is_usable = greeting.epoch == self.epoch() && greeting.context != self.context;
        is_usable.then_some(&greeting.context)
    }

    /// Returns whether the requester has the same epoch, version vector and content as this store.
    #[doc(hidden)]
    pub fn has_same_state(&self, greeting: &Greeting) -> bool {
        greeting.epoch == self.epoch()
            && greeting.content == self.content_hash()
            && greeting.context == self.context
    }

    /// Fails if a sync response shows that its sender and this store have different events with the same dot.
    ///
    /// The merge itself reports all other problems with the response. O(size of the response · log n).
    ///
    /// The callback `expected_text_hash` does for texts what [`expected_hash`](Self::expected_hash) does for events.
    #[doc(hidden)]
    pub fn check_dot_reuse(
        &self,
        answer: &Answer,
        expected_text_hash: fn(&Self, &Delta) -> Option<u64>,
    ) -> Result<(), AnswerError> {
        let update = &answer.update;
        if self.is_left_to_merge(update) {
            return Ok(());
        }
        let (Update::Delta(Delta { live, .. }) | Update::Full(crate::FullState { live, .. })) =
            update;
        let mut seen = self.seen_events();
        for event in live {
            // An unseen dot cannot clash with a local event, so skip the lookup.
            if seen.contains(event.dot)
                && self.get(event.dot).is_some_and(|ours| ours != event.into())
            {
                return Err(clash(event.dot));
            }
        }
        let expected = match update {
            Update::Delta(delta) if self.context.covers(&delta.since) => {
                // Compare the times of each author's last event before the delta. Different times mean different
                // events.
                for (dot, their_time) in delta.base_dots().zip(&answer.follows) {
                    let our_time = self.made_at(dot);
                    if our_time.is_some() && their_time.is_some() && our_time != *their_time {
                        return Err(clash(dot));
                    }
                }
                self.expected_hash(delta)?.and_then(|content| {
                    Some(content.wrapping_add(expected_text_hash(self, delta)?))
                })
            }
            Update::Full(full) if full.context == self.context => Some(self.content_hash()),
            Update::Full(full) => self.expected_hash_of_partial(full),
            Update::Delta(_) => None,
        };
        if expected.is_some_and(|content| content != answer.content) {
            return Err(AnswerError::Clash { dot: None });
        }
        Ok(())
    }

    /// Fails if a full state has another time than this store for the last event of an author that both have seen.
    ///
    /// A delta comes with these times. A full state has them among its events, unless the sender has pruned them.
    pub(crate) fn check_last_common_events(&self, update: &Update) -> Result<(), AnswerError> {
        let Update::Full(full) = update else {
            return Ok(());
        };
        if self.is_left_to_merge(update) {
            return Ok(());
        }
        for (author, seen) in self.context.iter() {
            let dot = Dot::new(author, seen.min(full.context.get(author)));
            let live = full.live.binary_search_by_key(&dot, |live| live.dot);
            let their_time = live.map(|index| full.live[index].at).or_else(|_| {
                let found = full.tombstones.binary_search_by_key(&dot, |it| it.dot);
                found.map(|index| full.tombstones[index].at)
            });
            if their_time.is_ok_and(|theirs| self.made_at(dot).is_some_and(|ours| ours != theirs)) {
                return Err(clash(dot));
            }
        }
        Ok(())
    }

    /// Returns whether the merge itself rejects an update: for another epoch, or for events under this replica's ID
    /// that this store did not create.
    fn is_left_to_merge(&self, update: &Update) -> bool {
        let made = self.context.get(self.replica);
        update.epoch() != self.epoch() || update.context().get(self.replica) > made
    }

    /// Returns the time of an event that is live or that left a tombstone which is still stored. Otherwise returns
    /// `None`.
    #[doc(hidden)]
    pub fn made_at(&self, dot: Dot) -> Option<Micros> {
        let live = self.get(dot).map(|live| live.at);
        live.or_else(|| self.tombstones.get(dot).map(|tombstone| tombstone.at))
    }

    /// Returns the hash of the live events that the sender of a delta must have, if no replica ID was reused.
    ///
    /// Returns `None` if the hash cannot be computed, because this store may have removed an event that is still live
    /// at the sender.
    fn expected_hash(&self, delta: &Delta) -> Result<Option<u64>, AnswerError> {
        let mut hash = self.live.timed_hash();
        let (mut seen, mut removed) = (self.seen_events(), Vec::new());
        for tombstone in &delta.tombstones {
            for &dot in tombstone.removes.iter().filter(|&&dot| seen.contains(dot)) {
                let Some(live) = self.get(dot) else {
                    continue;
                };
                // A tombstone removes only events under its own path. The local event is elsewhere, so the sender must
                // have a different event with this dot.
                if !live.path.is_under(tombstone.path.as_ref()) {
                    return Err(clash(dot));
                }
                removed.push(dot);
            }
        }
        if self.may_have_removed_from(&delta.upto) {
            return Ok(None);
        }
        // Several tombstones may list the same dot. Sort the dots to subtract each hash only once.
        let removed: Removes = removed.into_iter().collect();
        for duplicates in removed.chunk_by(Dot::eq) {
            hash = hash.wrapping_sub(self.get(duplicates[0]).map_or(0, |live| hashes(live).1));
        }
        for live in self.live_beyond(&delta.upto) {
            hash = hash.wrapping_sub(hashes(live).1);
        }
        for event in &delta.live {
            if !self.context.contains(event.dot) && !event.is_text() {
                hash = hash.wrapping_add(hashes(event.into()).1);
            }
        }
        Ok(Some(hash))
    }

    /// Returns whether this store may have removed an event within the version `theirs`, by an event outside `theirs`.
    pub(super) fn may_have_removed_from(&self, theirs: &VersionVector) -> bool {
        let is_only_local = |dot: &Dot| self.context.contains(*dot) && !theirs.contains(*dot);
        let mut tombstones = self.tombstones_beyond(theirs);
        !theirs.covers(&self.horizon)
            || tombstones.any(|tombstone| !tombstone.removes.iter().all(&is_only_local))
    }
}

fn clash(dot: Dot) -> AnswerError {
    AnswerError::Clash { dot: Some(dot) }
}
