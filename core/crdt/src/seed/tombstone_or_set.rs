//! The set with a tombstone per removed tag.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::format;
use alloc::string::{String, ToString};

use super::Timestamp;

/// The classic add-wins OR-Set of strings, which keeps a tag for every add and a tombstone for every removed tag.
///
/// Metadata is O(adds), not O(elements): adding an element again keeps the earlier tag, and removing it stores its tags
/// twice. Without pruning, merging is associative, commutative and idempotent. Pruning breaks that; see
/// [`prune`](Self::prune).
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
/// use quorate::crdt::seed::{Timestamp, TombstoneOrSet};
///
/// let now = Timestamp::UNIX_EPOCH;
/// let (mut phone, mut laptop) = (TombstoneOrSet::new(), TombstoneOrSet::new());
/// phone.add("milk", "phone", 1);
/// laptop.join(&phone);
/// laptop.remove("milk", now);
/// phone.add("milk", "phone", 2);
/// laptop.join(&phone);
/// assert!(laptop.contains("milk"));
/// assert_eq!(laptop.tombstones(), 1);
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TombstoneOrSet {
    /// Every tag that an add made, by element. No element is without tags.
    pub(super) add_set: TagSets,
    /// Every tag that was removed, by element. No element is without tags.
    pub(super) remove_set: TagSets,
    /// When a tag was removed first, as far as known, by `element:tag`.
    pub(super) remove_timestamps: BTreeMap<String, Timestamp>,
}

/// Tags by element.
pub(super) type TagSets = BTreeMap<String, BTreeSet<String>>;

/// Formats the tag that identifies an add: `node`, a colon, and `unique` as 32 hexadecimal digits.
pub fn tag_of(node: &str, unique: u128) -> String {
    format!("{node}:{unique:032x}")
}

impl TombstoneOrSet {
    /// Creates an empty set.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds an element with a tag built from `node` and `unique`, and returns the tag.
    ///
    /// Use a different `unique` for every add. Earlier tags stay, so an element that is added N times has N tags.
    pub fn add(&mut self, element: &str, node: &str, unique: u128) -> String {
        let tag = tag_of(node, unique);
        let tags = self.add_set.entry(element.to_string()).or_default();
        tags.insert(tag.clone());
        tag
    }

    /// Removes an element by creating a tombstone for each of its tags, and returns the number of new tombstones.
    ///
    /// Returns zero if the element is absent. A tombstone that has no time yet gets the time `now`.
    pub fn remove(&mut self, element: &str, now: Timestamp) -> usize {
        let Some(tags) = self.add_set.get(element) else {
            return 0;
        };
        let removed = self.remove_set.entry(element.to_string()).or_default();
        let before = removed.len();
        for tag in tags {
            removed.insert(tag.clone());
            self.remove_timestamps
                .entry(timestamp_key(element, tag))
                .or_insert(now);
        }
        removed.len() - before
    }

    /// Merges another set. The result has the tags of both sets, and the earlier time for each tombstone.
    ///
    /// Unlike the merge of the C# SDK, this never prunes, because a later merge could then bring removed elements back.
    /// To limit the size of a set, convert it with [`OrSet::from_seed`](crate::OrSet::from_seed).
    #[doc(alias = "merge")]
    pub fn join(&mut self, other: &Self) {
        join_tags(&mut self.add_set, &other.add_set);
        join_tags(&mut self.remove_set, &other.remove_set);
        for (key, &at) in &other.remove_timestamps {
            let known = self.remove_timestamps.entry(key.clone()).or_insert(at);
            *known = at.min(*known);
        }
    }

    /// Returns whether the element is present, that is, has a tag without a tombstone.
    pub fn contains(&self, element: &str) -> bool {
        self.live_tags(element).next().is_some()
    }

    /// Returns the elements that are present, in order.
    pub fn iter(&self) -> impl Iterator<Item = &str> + '_ {
        self.add_set
            .keys()
            .map(String::as_str)
            .filter(|element| self.contains(element))
    }

    /// Returns the number of elements that are present. O(tags).
    pub fn len(&self) -> usize {
        self.iter().count()
    }

    /// Returns whether the set has no elements.
    pub fn is_empty(&self) -> bool {
        self.iter().next().is_none()
    }

    /// Returns the element's tags that have no tombstone, in order.
    pub fn live_tags<'a>(&'a self, element: &str) -> impl Iterator<Item = &'a str> + 'a {
        let removed = self.remove_set.get(element);
        tags(&self.add_set, element)
            .filter(move |&tag| !removed.is_some_and(|removed| removed.contains(tag)))
    }

    /// Returns the tags of all adds of an element, including removed tags that have not been pruned, in order.
    pub fn add_tags<'a>(&'a self, element: &str) -> impl Iterator<Item = &'a str> + 'a {
        tags(&self.add_set, element)
    }

    /// Returns the element's tags that have a tombstone, in order.
    pub fn remove_tags<'a>(&'a self, element: &str) -> impl Iterator<Item = &'a str> + 'a {
        tags(&self.remove_set, element)
    }

    /// Returns the time at which a tag was removed, or [`Timestamp::MIN`] if no time was recorded.
    pub fn removed_at(&self, element: &str, tag: &str) -> Timestamp {
        self.remove_timestamps
            .get(&timestamp_key(element, tag))
            .copied()
            .unwrap_or(Timestamp::MIN)
    }

    /// Returns the number of tombstones. O(elements).
    pub fn tombstones(&self) -> usize {
        self.remove_set.values().map(BTreeSet::len).sum()
    }

    /// Returns the number of tombstones without a removal time. Pruning treats them as the oldest possible.
    pub fn undated_tombstones(&self) -> usize {
        let dated = |element: &str, tag: &str| {
            self.remove_timestamps
                .contains_key(&timestamp_key(element, tag))
        };
        self.remove_set
            .iter()
            .flat_map(|(element, tags)| tags.iter().map(move |tag| (element, tag)))
            .filter(|(element, tag)| !dated(element, tag))
            .count()
    }
}

/// The key of a removal time. Two pairs can share one, `a:b`/`c` and `a`/`b:c`, as in the seed.
pub(super) fn timestamp_key(element: &str, tag: &str) -> String {
    format!("{element}:{tag}")
}

fn tags<'a>(sets: &'a TagSets, element: &str) -> impl Iterator<Item = &'a str> + use<'a> {
    sets.get(element).into_iter().flatten().map(String::as_str)
}

fn join_tags(into: &mut TagSets, from: &TagSets) {
    for (element, tags) in from {
        let known = into.entry(element.clone()).or_default();
        known.extend(tags.iter().cloned());
    }
}
