//! Writing the events of a counter again. However many replicas copy an event, it counts once.

use alloc::vec::Vec;

use quorate_crdt::collections::integers::narrow;
use quorate_crdt::{Dot, Live, LiveEvent, Path, Store};

use super::index::MARKERS;
use super::label::{Label, is_template_amount};
use super::sums::{amount_of, rows};
use super::{Adder, is_same_counter};
use crate::doc::paths::layout::parent;
use crate::doc::{Doc, DocError};

impl Doc {
    /// Writes one copy of each of these events of a counter, unless it is there. The sorted `bystanders` do not count
    /// as there.
    pub(in crate::doc) fn copy_rows(
        &mut self,
        counter: &Path,
        events: &[Live<'_>],
        bystanders: &[Dot],
    ) -> Result<(), DocError> {
        let wanted = identities(events);
        let mut sorted = wanted.clone();
        sorted.sort_unstable();
        let position = |identity| sorted.partition_point(|&other| other < identity);
        let mut is_there = alloc::vec![false; sorted.len()];
        for copy in self.copies_of(counter, events) {
            if bystanders.binary_search(&copy.event.dot).is_err() {
                is_there[position(copy.identity)] = true;
            }
        }
        for (&event, identity) in events.iter().zip(wanted) {
            if !core::mem::replace(&mut is_there[position(identity)], true) {
                self.write_row(counter, Label::of_copy(event), amount_of(event))?;
            }
        }
        Ok(())
    }

    /// The live events of a counter that are these events or copies of them. It reads only their groups.
    pub(in crate::doc) fn copies_of(&self, counter: &Path, events: &[Live<'_>]) -> Vec<Found<'_>> {
        let mut candidates = Vec::new();
        if self.counters.has(counter) {
            let mut groups = Vec::new();
            for &event in events {
                groups.push(u128::from(Label::of_copy(event).name().unwrap_or(MARKERS)));
                // The original of an unnamed sum is not in the group of its copies.
                if Label::from_time(event.at) == Label::Unnamed {
                    candidates.extend(self.store.get(event.dot).filter(|live| *live == event));
                }
            }
            groups.sort_unstable();
            for same in groups.chunk_by(u128::eq) {
                candidates.append(&mut self.group(counter, narrow(same[0])));
            }
        } else {
            candidates = rows(&self.store, counter);
        }
        let mut wanted = identities(events);
        wanted.sort_unstable();
        let mut found = Vec::new();
        for (&event, identity) in candidates.iter().zip(identities(&candidates)) {
            if wanted.binary_search(&identity).is_ok() {
                found.push(Found { event, identity });
            }
        }
        found
    }

    /// After a reconciliation has replaced the store `before` by the events `theirs` and those of other authors: writes
    /// again what either side had beyond the new store.
    pub(in crate::doc) fn reconcile_rows(
        &mut self,
        before: &Store,
        theirs: &[LiveEvent],
    ) -> Result<(), DocError> {
        self.adder = Adder::default();
        let mut missing = Vec::new();
        for (index, event) in before
            .iter()
            .chain(theirs.iter().map(Live::from))
            .enumerate()
        {
            let is_kept = match Label::of(event) {
                None => false,
                Some(Label::Addition(_)) => true,
                // A copy would count beside the original, if that can still arrive or has a later version.
                Some(Label::Unnamed) => {
                    is_template_amount(event) && self.store.context().contains(event.dot)
                }
                // If the other side's version of a running sum is gone, a later one has replaced it.
                Some(label) => !label.is_repair() && index < before.live_len(),
            };
            if is_kept && self.store.get(event.dot) != Some(event) {
                missing.push(event);
            }
        }
        for events in missing.chunk_by(is_same_counter) {
            self.copy_rows(&parent(events[0].path, 2).to_path(), events, &[])?;
            self.undone.touch(events[0].path);
        }
        Ok(())
    }
}

/// A live event with its [identity](identities).
pub(in crate::doc) struct Found<'a> {
    pub(in crate::doc) event: Live<'a>,
    identity: u128,
}

/// For each event of some rows, a number that it shares with its copies: their label and their amount.
///
/// The two ends of a retraction follow each other, and each is identified by the other instead of its amount. Two
/// ranges can share one end, and a range that lost an end would take out additions that no one has removed.
pub(super) fn identities(events: &[Live<'_>]) -> Vec<u128> {
    let label = |index: usize| events.get(index).map(|&event| Label::of_copy(event));
    let bits = |label: Option<Label>| label.map_or(0, |it| it.to_time().0);
    let mut identities = Vec::new();
    for (index, &event) in events.iter().enumerate() {
        let high = match label(index) {
            Some(Label::Retraction { is_end: false, .. }) => bits(label(index + 1)),
            Some(Label::Retraction { is_end: true, .. }) => bits(label(index.wrapping_sub(1))),
            _ => amount_of(event).cast_unsigned(),
        };
        identities.push(u128::from(high) << 64 | u128::from(bits(label(index))));
    }
    identities
}
