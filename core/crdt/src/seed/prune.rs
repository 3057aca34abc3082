//! Pruning of the classic OR-Set by age, for comparison with [`OrSet`](crate::OrSet).
//!
//! A tombstone may be pruned only when no node holds its tag as live. The C# SDK infers that from the tombstone's age,
//! so a replica that was offline for longer brings the element back. After compaction, it can also bring back tags that
//! a later removal has never seen. The classic set cannot prevent this, because it has no version vector that records
//! what it has seen. [`TombstonePruneReport::uncovered`] counts the tags that are at risk.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use super::tombstone_or_set::{TagSets, timestamp_key};
use super::{Timestamp, TombstoneOrSet, TombstonePruneOptions, TombstonePruneReport};
use crate::Compaction;

/// A record of the tombstones that each active node is known to have, for a classic OR-Set.
///
/// Unlisted nodes are ignored. If you omit a node that still has a removed tag, that tag can return without warning.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RemovalAcks {
    rows: BTreeMap<String, TagSets>,
}

impl RemovalAcks {
    /// Creates a tracker of which OR-Set tombstones each of the given active nodes has acknowledged, with none
    /// acknowledged yet.
    pub fn of_nodes<N: Into<String>>(nodes: impl IntoIterator<Item = N>) -> Self {
        Self {
            rows: nodes
                .into_iter()
                .map(|node| (node.into(), TagSets::new()))
                .collect(),
        }
    }

    /// Records that `node` is known to have every tombstone in the OR-Set `state`, which counts as its acknowledgement
    /// of those removals. Returns `false`, and records nothing, if the node is not listed.
    pub fn show(&mut self, node: &str, state: &TombstoneOrSet) -> bool {
        let Some(row) = self.rows.get_mut(node) else {
            return false;
        };
        for (element, tags) in &state.remove_set {
            let known = row.entry(element.clone()).or_default();
            known.extend(tags.iter().cloned());
        }
        true
    }

    /// Returns whether every active node is known to have the tombstone for this element and tag.
    pub fn cover(&self, element: &str, tag: &str) -> bool {
        self.rows.values().all(|row| has(row, element, tag))
    }
}

/// What becomes of an element.
enum Verdict<'a> {
    /// Everything about it is forgotten.
    Forget,
    /// One tag stays.
    KeepOnly(&'a str),
}

impl TombstoneOrSet {
    /// Prunes tombstones by age, as the C# SDK does. The laboratory uses it to show how that algorithm fails.
    ///
    /// An element is dropped if all its tags were removed at least `age` ago. If `compaction` allows it, an element
    /// with exactly one live tag keeps only that tag, once all its other tags were removed at least `age` ago.
    /// O(tags · log tags).
    ///
    /// **Not safe**: merging a replica that still has a pruned tag brings that tag back.
    /// [`TombstonePruneReport::uncovered`] counts the tags for which `acks` does not rule that out.
    #[doc(hidden)]
    pub fn prune(
        &mut self,
        now: Timestamp,
        options: &TombstonePruneOptions,
        acks: Option<&RemovalAcks>,
    ) -> TombstonePruneReport {
        let mut report = TombstonePruneReport {
            tags_removed: 0,
            elements_compacted: 0,
            bytes_before: self.size().total(),
            bytes_after: 0,
            pruned_at: now,
            uncovered: 0,
        };
        let mut forgotten: Vec<(String, Option<String>)> = Vec::new();
        for (element, added) in &self.add_set {
            let Some(verdict) = self.verdict(element, added, now, options) else {
                continue;
            };
            let removed = &self.remove_set[element];
            let survivor = match verdict {
                Verdict::Forget => None,
                Verdict::KeepOnly(tag) => Some(String::from(tag)),
            };
            let survivors = usize::from(survivor.is_some());
            report.tags_removed += added.len() + removed.len() - survivors;
            report.elements_compacted += survivors;
            report.uncovered += removed
                .iter()
                .filter(|tag| !acks.is_some_and(|acks| acks.cover(element, tag)))
                .count();
            forgotten.push((element.clone(), survivor));
        }
        for (element, survivor) in forgotten {
            self.forget(&element, survivor);
        }
        report.bytes_after = self.size().total();
        report
    }

    /// What the rule says about an element; `None` if it stays as it is.
    fn verdict<'a>(
        &self,
        element: &str,
        added: &'a BTreeSet<String>,
        now: Timestamp,
        options: &TombstonePruneOptions,
    ) -> Option<Verdict<'a>> {
        let removed = self.remove_set.get(element)?;
        let old_enough = |tags: &BTreeSet<String>| {
            tags.iter()
                .all(|tag| now.is_at_least_after(self.removed_at(element, tag), options.age))
        };
        let mut live = added.iter().filter(|&tag| !removed.contains(tag));
        match (live.next(), live.next()) {
            (None, _) => old_enough(added).then_some(Verdict::Forget),
            (Some(survivor), None) if options.compaction == Compaction::ToSurvivor => {
                old_enough(removed).then_some(Verdict::KeepOnly(survivor))
            }
            _ => None,
        }
    }

    /// Forgets all tags of an element but one.
    fn forget(&mut self, element: &str, survivor: Option<String>) {
        let added = self.add_set.remove(element).unwrap_or_default();
        let removed = self.remove_set.remove(element).unwrap_or_default();
        // The seed drops the times of an element's added tags only with the element itself. That
        // is all the difference there is: a living tag has no time, unless the keys collide.
        for tag in removed
            .iter()
            .chain(added.iter().filter(|_| survivor.is_none()))
        {
            self.remove_timestamps.remove(&timestamp_key(element, tag));
        }
        if let Some(survivor) = survivor {
            let tags = BTreeSet::from([survivor]);
            self.add_set.insert(String::from(element), tags);
        }
    }
}

fn has(sets: &TagSets, element: &str, tag: &str) -> bool {
    sets.get(element).is_some_and(|tags| tags.contains(tag))
}
