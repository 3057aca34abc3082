//! Checks of the collaborative text in a message, which detect reused replica IDs and enforce size limits.
//!
//! Each character is an event with its own dot. In a message, all characters of one text are packed into a single *text
//! event*, which decodes to a *fragment*. `Spans` is a set of dots, stored as ranges.
//!
//! These checks ignore malformed text, because the merge rejects it afterwards.

use alloc::vec::Vec;

use super::Store;
use crate::text::{Deletion, Fragments, Span, Spans, hash_of, spans_of};
use crate::{Delta, Dot, FullState, LiveEvent, Tombstone, Update, VersionVector};

impl Store {
    /// Detects a dot that is live both in this store and in a message's events `live`, but with different content. That
    /// can happen only if two processes used the same replica ID.
    ///
    /// Returns the dot. For differing characters, returns the first dot that is a live character in this store and also
    /// appears in the message, because characters are compared only by a combined hash.
    #[doc(hidden)]
    pub fn clash(&self, live: &[LiveEvent]) -> Option<Dot> {
        // Only a dot that this store has seen can clash. A text event is checked even if its own dot is new, because it
        // may also hold characters that this store has seen.
        let may_clash = |event: &LiveEvent| event.is_text() || self.context.contains(event.dot);
        if !live.iter().any(may_clash) {
            return None;
        }
        let fragments = Fragments::of(live).unwrap_or_default();
        let characters = fragments.spans.within(&self.context);
        // Look for a dot that is a character in the message, but an ordinary event in this store.
        for span in characters.extents() {
            let mut events = self.live.dots_above(span.replica, span.first - 1);
            if let Some(dot) = events.find(|&dot| characters.has(dot)) {
                return Some(dot);
            }
        }
        // Compare the ordinary events. A seen dot that is not a live ordinary event may still be a local character.
        let mut possible_characters = characters.to_vec();
        for event in live
            .iter()
            .filter(|event| !event.is_text() && self.context.contains(event.dot))
        {
            match self.get(event.dot) {
                Some(own) if own != event.into() => return Some(event.dot),
                Some(_) => {}
                None => possible_characters.push(Span::of(event.dot)),
            }
        }
        let (possible_characters, mut hash_difference, mut on_both_sides) =
            (Spans::new(&possible_characters), 0_u64, Vec::new());
        // Compare the characters: add the hashes of the local ones, and subtract those of the message's.
        for path in self.texts.candidates(&possible_characters) {
            let own = self.texts.select(&path, &possible_characters);
            hash_difference = hash_difference.wrapping_add(hash_of(&path, &own));
            on_both_sides.extend_from_slice(&spans_of(&own));
        }
        let on_both_sides = Spans::new(&on_both_sides);
        let first = on_both_sides.first()?.start();
        for fragment in &fragments.all {
            let theirs = fragment.layers.select(&on_both_sides);
            hash_difference = hash_difference.wrapping_sub(hash_of(&fragment.path, &theirs));
        }
        (hash_difference != 0).then_some(first)
    }

    /// Returns the hash that the texts must have at the sender of a delta, if no ID was reused. Returns `None` if this
    /// store may have deleted characters that are still live at the sender.
    #[doc(hidden)]
    pub fn expected_text_hash(&self, delta: &Delta) -> Option<u64> {
        let mut unseen_by_sender = self.tombstones_beyond(&delta.upto).filter_map(Deletion::of);
        if unseen_by_sender.any(|deletion| !deletion.spans.within(&delta.upto).is_empty()) {
            return None;
        }
        let mut not_at_sender = self.texts.beyond(&delta.upto).to_vec();
        not_at_sender.extend_from_slice(&self.removed_by(self.unseen_deletions(&delta.tombstones)));
        let (not_at_sender, mut hash) = (Spans::new(&not_at_sender), self.texts.totals().hash);
        for path in self.texts.candidates(&not_at_sender) {
            hash = hash.wrapping_sub(hash_of(&path, &self.texts.select(&path, &not_at_sender)));
        }
        for fragment in &Fragments::of(&delta.live).ok()?.all {
            let unseen = fragment.spans.minus(&fragment.spans.within(&self.context));
            hash = hash.wrapping_add(hash_of(&fragment.path, &fragment.layers.select(&unseen)));
        }
        Some(hash)
    }

    /// Returns whether merging `full` would remove a character for which `full` has no tombstone that is new to this
    /// store.
    #[doc(hidden)]
    pub fn removes_text_silently(&self, full: &FullState) -> bool {
        self.fragments_of(full).is_ok_and(|listed| {
            let with_tombstone = self.removed_by(self.unseen_deletions(&full.tombstones));
            !self
                .removed_by(self.unlisted_text(full, &listed))
                .minus(&with_tombstone)
                .is_empty()
        })
    }

    /// Returns whether another replica would agree with this store on which of the `compared` dots are live. Call it
    /// after merging `update`. The other replica is assumed to:
    ///
    /// 1. start at the version `other_version`,
    /// 2. merge `update`, and
    /// 3. apply this store's tombstones.
    ///
    /// The two can disagree if a replica ID was reused. A dot may then belong to a different text on each side, and a
    /// tombstone removes characters only from its own text.
    ///
    /// `unexplained` holds the dots that were live in earlier messages, are not live in this store, and have no
    /// tombstone in this store. The call updates the set for the next message.
    #[doc(hidden)]
    pub fn agrees_on(
        &self,
        compared: &Spans,
        update: &Update,
        other_version: &VersionVector,
        unexplained: &mut Spans,
    ) -> bool {
        let (Update::Delta(Delta { live, .. }) | Update::Full(FullState { live, .. })) = update;
        let (mut live_here, mut listed, mut removed, mut deletions) =
            (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        for span in compared.iter() {
            for event in self.live.above(span.replica, span.first - 1) {
                live_here.push(Span::of(event.dot));
            }
        }
        for path in self.texts.candidates(compared) {
            live_here.extend_from_slice(&spans_of(&self.texts.select(&path, compared)));
        }
        let mut collect_removals = |tombstone: &Tombstone| {
            for &dot in tombstone.removes.iter() {
                removed.push(Span::of(dot));
            }
            deletions.extend(Deletion::of(tombstone));
        };
        self.tombstones_beyond(other_version)
            .for_each(&mut collect_removals);
        if let Update::Delta(delta) = update {
            // Also read the delta's own tombstones, because the merge dropped those within the pruning horizon.
            delta.tombstones.iter().for_each(collect_removals);
        }
        let (not_live_here, removed) = (
            compared.minus(&Spans::new(&live_here)),
            Spans::new(&removed),
        );
        let deletions = Deletion::by_text(deletions);
        for deletion in &deletions {
            *unexplained = unexplained.minus(&deletion.spans);
        }
        let mut still_unexplained = unexplained.minus(&removed).to_vec();
        for event in live {
            listed.push(Span::of(event.dot));
            if !event.is_text() && not_live_here.has(event.dot) && !removed.has(event.dot) {
                still_unexplained.push(Span::of(event.dot));
            }
        }
        for fragment in &Fragments::of(live).unwrap_or_default().all {
            listed.extend_from_slice(&fragment.spans);
            let mut missing = fragment.spans.minus(&fragment.spans.minus(&not_live_here));
            if let Ok(index) = deletions.binary_search_by(|one| one.path.cmp(&fragment.path)) {
                missing = missing.minus(&deletions[index].spans);
            }
            still_unexplained.extend_from_slice(&missing);
        }
        let listed = Spans::new(&listed);
        *unexplained = Spans::new(&still_unexplained);
        if matches!(update, Update::Full(_)) {
            // Keep only the dots that the full state lists as live. The sender has removed all others, even if it has
            // pruned their tombstones too.
            *unexplained = unexplained.minus(&unexplained.minus(&listed));
        }
        // A tombstone that this store has pruned can account for the unexplained dots, but only if the other replica
        // has not seen that tombstone. If `seen` covers the pruning horizon, no such tombstone exists.
        let mut seen = other_version.clone();
        seen.join(update.context());
        (unexplained.is_empty() || !seen.covers(&self.horizon))
            && compared.minus(&not_live_here).minus(&listed).is_empty()
    }

    /// Returns the size that the texts would have after merging an update. O(size), because it merges into a copy.
    #[doc(hidden)]
    pub fn text_size_after(&self, update: &Update) -> usize {
        let (Update::Delta(Delta { live, .. }) | Update::Full(FullState { live, .. })) = update;
        let fragments = Fragments::of(live).unwrap_or_default();
        let deletions = match update {
            Update::Delta(delta) => self.unseen_deletions(&delta.tombstones),
            Update::Full(full) => self.unlisted_text(full, &fragments),
        };
        let (seen, mut texts) = (self.seen_counts(&fragments.spans), self.texts.clone());
        texts.merge(fragments, &seen, deletions, &mut |_, _, _, _| {});
        texts.totals().size()
    }

    /// Returns the dots of the local characters that these deletions remove.
    fn removed_by(&self, deletions: Vec<Deletion>) -> Spans {
        let mut pieces = Vec::new();
        for deletion in Deletion::by_text(deletions) {
            pieces.append(&mut self.texts.select(&deletion.path, &deletion.spans));
        }
        spans_of(&pieces)
    }
}
