//! Mirrors the run's adds, removals and faults in a classic OR-Set, for comparison with Quorate's set ("our set").
//!
//! It prunes whenever our set does, with the same age limit (`sets.prune.stability_threshold`), but by age alone.
//! Connected nodes share one [`TombstoneOrSet`], as if they synced instantly. A fault copies it and a repair joins
//! the copies, so a write costs the same with 50 nodes as with 3.

use std::collections::BTreeSet;
use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_crdt::seed::{Timestamp, TombstoneOrSet, TombstonePruneOptions};
use quorate_crdt::{Compaction, Dot, ReplicaId, Store};
use quorate_sim::watch::{Change, Cluster};

use crate::lab::protocol::merges::Knowledge;
use crate::lab::protocol::tombstones::Cost;

/// Element names for each node.
pub(crate) type Elements = Vec<(NodeId, Vec<String>)>;

/// The classic set never prunes an element that is removed again and again. Beyond this size it is dropped.
const MAX_BYTES: u64 = 4 << 20;
/// A set that begins with more elements is not mirrored at all, because filling it would delay the first frame.
const MAX_INITIAL_ELEMENTS: u32 = 50_000;

/// The classic replicas of all nodes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Classic {
    sides: Vec<Side>,
    /// The sides just before the latest repair that joined some of them.
    before_join: Vec<Side>,
    /// Every element that was ever removed. The set cannot list its tombstones.
    removed: Arc<BTreeSet<String>>,
    /// Whether the set exceeded [`MAX_BYTES`], and is no longer mirrored.
    is_dropped: bool,
    /// Whether the set has the elements with which the run began.
    is_filled: bool,
}

/// Nodes that are connected, or one node that is down, and their set.
#[derive(Clone, Debug, Default)]
struct Side {
    nodes: Vec<NodeId>,
    set: Arc<TombstoneOrSet>,
    last_pruned: Micros,
}

impl Classic {
    /// Repeats a write or a pruning of one of our replicas.
    pub(crate) fn mirror(&mut self, change: &Change<'_>) {
        if self.is_dropped {
            return;
        }
        self.mirror_write(change);
        self.mirror_pruning(change);
    }

    /// Repeats the add or the removal in `change`, if it has one.
    fn mirror_write(&mut self, change: &Change<'_>) {
        let now = Timestamp::UNIX_EPOCH.plus(change.now);
        let side = self.side_of(change.node);
        if let (Some(event), Some(element)) = (&change.effects.event, change.element()) {
            let set = Arc::make_mut(&mut side.set);
            if event.payload.is_some() {
                add(set, &element, event.dot);
            } else {
                // The shared set may already hold a concurrent add, which this node cannot remove.
                let seen = change.replica.store().context();
                let mut removal = TombstoneOrSet::new();
                for dot in live_dots(set, &element).filter(|dot| seen.contains(*dot)) {
                    add(&mut removal, &element, dot);
                }
                removal.remove(&element, now);
                set.join(&removal);
                if !self.removed.contains(&element) {
                    Arc::make_mut(&mut self.removed).insert(element);
                }
            }
        }
    }

    /// Repeats the pruning in `change`, if it has one. Nodes share their side's set, so it is pruned once per instant.
    fn mirror_pruning(&mut self, change: &Change<'_>) {
        let now = Timestamp::UNIX_EPOCH.plus(change.now);
        let side = self.side_of(change.node);
        if change.effects.pruned.is_some() && side.last_pruned < change.now {
            side.last_pruned = change.now;
            let options = TombstonePruneOptions {
                age: if change.is_forced {
                    Micros::ZERO
                } else {
                    change.settings.stability_threshold
                },
                compaction: Compaction::ToSurvivor,
            };
            Arc::make_mut(&mut side.set).prune(now, &options, None);
        }
    }

    /// Copies the initial elements of a workload that replaces elements. The run adds them before it can be watched.
    fn fill(&mut self, cluster: Cluster<'_>) {
        let workload = &cluster.0.scenario().workload;
        if workload.replacements_per_second_milli == 0 {
            return;
        }
        if workload.elements > MAX_INITIAL_ELEMENTS {
            return self.stop_mirroring();
        }
        for (node, replica) in cluster.replicas() {
            let set = Arc::make_mut(&mut self.side_of(node).set);
            for live in replica.store().iter() {
                let name = live.path.last().unwrap_or_default();
                add(set, &String::from_utf8_lossy(&name), live.dot);
            }
        }
    }

    /// Splits and joins the sets as the network has split and joined.
    pub(crate) fn regroup(&mut self, cluster: Cluster<'_>) {
        if !std::mem::replace(&mut self.is_filled, true) {
            self.fill(cluster);
        }
        if self.is_dropped {
            return;
        }
        let mut nodes: Vec<NodeId> = cluster.replicas().map(|(node, _)| node).collect();
        let known = self.sides.iter().flat_map(|side| &side.nodes);
        let down: Vec<NodeId> = known
            .filter(|node| !nodes.contains(node))
            .copied()
            .collect();
        nodes.extend(down);
        // A node that has lost its disk has lost its classic set too.
        let wiped: Vec<NodeId> = cluster
            .replicas()
            .filter(|(_, replica)| replica.store().context().is_empty())
            .map(|(node, _)| node)
            .collect();

        let before = std::mem::take(&mut self.sides);
        let mut has_joined = false;
        for nodes in components(cluster, nodes) {
            let keeps_its_set = |node: &NodeId| nodes.contains(node) && !wiped.contains(node);
            let mut parts = before
                .iter()
                .filter(|side| side.nodes.iter().any(keeps_its_set));
            let mut side = parts.next().cloned().unwrap_or_default();
            for part in parts {
                Arc::make_mut(&mut side.set).join(&part.set);
                has_joined = true;
            }
            self.sides.push(Side { nodes, ..side });
        }
        if has_joined {
            self.before_join = before;
        }
    }

    /// Returns the sets of `node` and `other` just before the latest repair, followed by their join.
    pub(crate) fn last_join(&self, node: NodeId, other: NodeId) -> Option<[TombstoneOrSet; 3]> {
        let set_of = |node| {
            let side = self
                .before_join
                .iter()
                .find(|side| side.nodes.contains(&node))?;
            Some(TombstoneOrSet::clone(&side.set))
        };
        let (own, received) = (set_of(node)?, set_of(other)?);
        let mut joined = own.clone();
        joined.join(&received);
        Some([own, received, joined])
    }

    /// The cost on the running node where it is highest, or `None` once the set has been dropped.
    pub(crate) fn cost(&self, cluster: Cluster<'_>) -> Option<Cost> {
        if self.is_dropped {
            return None;
        }
        let is_up = |side: &&Side| {
            cluster
                .replicas()
                .any(|(node, _)| side.nodes.contains(&node))
        };
        let costs = self.sides.iter().filter(is_up).map(|side| Cost {
            tombstones: side.set.tombstones() as u64,
            bytes: side.set.size().total() as u64,
        });
        Some(costs.fold(Cost::default(), Cost::max))
    }

    /// Stops following the run if the set has reached a size that would slow it down.
    pub(crate) fn drop_if_too_large(&mut self, cost: Option<Cost>) {
        if cost.is_some_and(|cost| cost.bytes > MAX_BYTES) {
            self.stop_mirroring();
        }
    }

    fn stop_mirroring(&mut self) {
        self.sides.clear();
        self.before_join.clear();
        self.is_dropped = true;
    }

    /// Estimates the memory that a clone takes, in bytes.
    pub(crate) fn footprint(&self) -> usize {
        let all = self.sides.iter().chain(&self.before_join);
        let sizes = all.map(|side| side.set.size().total());
        3 * sizes.sum::<usize>()
    }

    /// Returns the elements of each node, and then the resurrected ones: those that the classic set holds although our
    /// replica on that running node has removed them.
    pub(crate) fn elements(&self, cluster: Cluster<'_>) -> (Elements, Elements) {
        let contents: Vec<_> = self.sides.iter().map(Side::contents).collect();
        let (mut all, mut resurrected) = (Vec::new(), Vec::new());
        for node in cluster.0.scenario().node_ids() {
            let mut sides = self.sides.iter().zip(&contents);
            let Some((_, elements)) = sides.find(|(side, _)| side.nodes.contains(&node)) else {
                continue;
            };
            let name = |(name, _): &(&str, Vec<Dot>)| (*name).to_owned();
            all.push((node, elements.iter().map(name).collect()));
            let our_store = cluster
                .replicas()
                .find(|(id, _)| *id == node)
                .map(|(_, replica)| replica.store());
            let is_resurrected = |adds| our_store.is_some_and(|store| has_removed(store, adds));
            let names: Vec<String> = elements
                .iter()
                .filter(|(_, adds)| is_resurrected(adds))
                .map(name)
                .collect();
            if !names.is_empty() {
                resurrected.push((node, names));
            }
        }
        (all, resurrected)
    }

    /// The elements for which each node has a tombstone.
    pub(crate) fn tombstones(&self) -> Elements {
        let mut all = Vec::new();
        for side in &self.sides {
            let has_tombstone = |element: &&String| side.set.remove_tags(element).next().is_some();
            let names: Vec<_> = self.removed.iter().filter(has_tombstone).cloned().collect();
            all.extend(side.nodes.iter().map(|node| (*node, names.clone())));
        }
        all
    }

    /// Returns the side that `node` is on. An unknown node gets a new side with an empty set.
    fn side_of(&mut self, node: NodeId) -> &mut Side {
        let known = self
            .sides
            .iter()
            .position(|side| side.nodes.contains(&node));
        let index = known.unwrap_or_else(|| {
            self.sides.push(Side {
                nodes: vec![node],
                ..Side::default()
            });
            self.sides.len() - 1
        });
        &mut self.sides[index]
    }
}

impl Side {
    /// Each element, with the adds that keep it in the set.
    fn contents(&self) -> Vec<(&str, Vec<Dot>)> {
        let with_adds = |element| (element, live_dots(&self.set, element).collect());
        self.set.iter().map(with_adds).collect()
    }
}

/// What a classic set knows of one add.
pub(crate) fn knowledge(set: &TombstoneOrSet, element: &str, add: Dot) -> Knowledge {
    if live_dots(set, element).any(|dot| dot == add) {
        Knowledge::Held
    } else if set.remove_tags(element).any(|tag| dot_of(tag) == Some(add)) {
        Knowledge::Tombstone
    } else {
        Knowledge::Unknown
    }
}

/// Whether our replica has seen all of these adds and has removed them.
fn has_removed(store: &Store, adds: &[Dot]) -> bool {
    let is_removed = |dot: &Dot| store.context().contains(*dot) && store.get(*dot).is_none();
    adds.iter().all(is_removed)
}

/// Divides the nodes into groups that reach each other, directly or through others.
fn components(cluster: Cluster<'_>, mut rest: Vec<NodeId>) -> Vec<Vec<NodeId>> {
    let mut groups = Vec::new();
    while let Some(first) = rest.pop() {
        let (mut group, mut visited) = (vec![first], 0);
        while let Some(&node) = group.get(visited) {
            group.extend(rest.extract_if(.., |other| cluster.are_connected(node, *other)));
            visited += 1;
        }
        groups.push(group);
    }
    groups
}

/// Adds an element under a tag that encodes the dot of the same add in our set.
fn add(set: &mut TombstoneOrSet, element: &str, dot: Dot) {
    let ReplicaId { node, incarnation } = dot.replica;
    let unique = u128::from(incarnation) << 64 | u128::from(dot.counter);
    set.add(element, &node.0.to_string(), unique);
}

/// The adds of an element that are not removed.
fn live_dots(set: &TombstoneOrSet, element: &str) -> impl Iterator<Item = Dot> {
    set.live_tags(element).filter_map(dot_of)
}

/// Decodes a tag that [`add`] has made.
fn dot_of(tag: &str) -> Option<Dot> {
    let (node, unique) = tag.split_once(':')?;
    let (incarnation, counter) = unique.split_at_checked(16)?;
    let replica = ReplicaId {
        node: NodeId(node.parse().ok()?),
        incarnation: u64::from_str_radix(incarnation, 16).ok()?,
    };
    let counter = u64::from_str_radix(counter, 16).ok()?;
    Some(Dot { replica, counter })
}
