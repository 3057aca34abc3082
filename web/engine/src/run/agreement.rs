//! Which replicas hold the same set, and when they converged.

use std::collections::BTreeMap;

use quorate_base::NodeId;
use quorate_crdt::Dot;
use quorate_sim::{Lab, ProcessState, ReplicaView, Snapshot};

use crate::protocol::stage::ReplicaNote;
use crate::{format, tombstone};

/// The most groups of [`holdings`] with a colour of their own, and the most elements that each names.
const MOST: usize = 3;

/// The running replicas, grouped by the set that they hold, largest group first.
#[derive(Debug)]
pub(super) struct Agreement {
    groups: Vec<Vec<NodeId>>,
    is_any_down: bool,
    /// Whether all have seen the same edits. Otherwise equal elements can still change in a merge.
    is_synced: bool,
}

impl Agreement {
    /// Compares live dots: a dot belongs to one add, so equal dots mean equal elements.
    pub(super) fn of(snapshot: &Snapshot) -> Self {
        let mut by_dots: BTreeMap<Vec<&[Dot]>, Vec<NodeId>> = BTreeMap::new();
        for replica in &snapshot.sets.replicas {
            let dots = replica.elements.iter().map(|element| &element.dots[..]);
            by_dots
                .entry(dots.collect())
                .or_default()
                .push(replica.node);
        }
        let mut groups: Vec<_> = by_dots.into_values().collect();
        groups.sort_by_key(|group| (std::cmp::Reverse(group.len()), group[0]));
        let mut nodes = snapshot.nodes.iter();
        let mut pairs = snapshot.sets.replicas.windows(2);
        Self {
            groups,
            is_synced: pairs.all(|pair| pair[0].context == pair[1].context),
            is_any_down: nodes.any(|node| node.process == ProcessState::Crashed),
        }
    }

    /// Whether there are several replicas, and all hold the same set.
    pub(super) fn is_converged(&self) -> bool {
        self.is_synced && matches!(&self.groups[..], [all] if all.len() > 1)
    }

    /// `All 3 replicas agree`, if they do and none is down.
    pub(super) fn announcement(&self) -> Option<String> {
        match &self.groups[..] {
            _ if self.is_any_down || !self.is_converged() => None,
            [all] if all.len() == 2 => Some("Both replicas agree".into()),
            [all] => Some(format!("All {} replicas agree", all.len())),
            _ => None,
        }
    }

    /// One sentence, without its full stop.
    pub(super) fn describe(&self, lab: &Lab) -> String {
        let count: usize = self.groups.iter().map(Vec::len).sum();
        let running = if self.is_any_down { "running " } else { "" };
        let all = match count {
            0 => return "No replica is running".into(),
            1 => return "Only one replica is running".into(),
            2 => format!("Both {running}replicas"),
            _ => format!("All {count} {running}replicas"),
        };
        let changed_at = lab.world().set_activity().and_then(|it| it.changed_at);
        match (&self.groups[..], changed_at) {
            ([_], _) if !self.is_synced => format!("{all} hold the same elements"),
            ([_], Some(at)) => format!("{all} converged at {}", format::moment(at, lab.end())),
            ([_], None) => format!("{all} are empty"),
            (groups, _) if groups.len() == count => format!("{all} differ"),
            (groups, _) => {
                let (most, others) = (&groups[0], groups[1..].concat());
                let agree = match most.len() {
                    2 => tombstone::names(most),
                    many => format!("{many} replicas"),
                };
                let verb = if others.len() == 1 {
                    "differs"
                } else {
                    "differ"
                };
                format!("{agree} agree; {} {verb}", tombstone::names(&others))
            }
        }
    }
}

/// The running replicas, grouped by their elements and tombstones, and a description of each group.
///
/// The group that has seen the most comes first, so an edit keeps its colour while it spreads.
pub(super) fn holdings(snapshot: &Snapshot, cards: &[ReplicaNote]) -> Vec<(Vec<NodeId>, String)> {
    let cards: BTreeMap<_, _> = cards.iter().map(|it| (it.node, it)).collect();
    let tombstones = |it: &ReplicaView| cards[&it.node].tombstone_count;
    let mut rest: Vec<_> = snapshot.sets.replicas.iter().collect();
    let seen = |it: &&ReplicaView| it.context.iter().map(|(_, edits)| edits).sum::<u64>();
    let progress = |it: &&ReplicaView| (seen(it), std::cmp::Reverse(tombstones(it)));
    let mut groups = Vec::new();
    while let Some(first) = rest.iter().copied().max_by_key(progress) {
        let is_last = groups.len() == MOST;
        let is_equal = |other: &mut &ReplicaView| {
            let [ours, theirs] = [first, other].map(|it| it.elements.iter().map(|it| &it.dots));
            is_last || tombstones(first) == tombstones(other) && ours.eq(theirs)
        };
        let nodes: Vec<_> = rest.extract_if(.., is_equal).map(|it| it.node).collect();
        let others = snapshot
            .sets
            .replicas
            .iter()
            .filter(|it| tombstones(it) == tombstones(first));
        let elements = elements(first, others.collect());
        let contents = match &cards[&first.node].tombstones[..] {
            _ if is_last => "something else".into(),
            [] => elements,
            [((name, _), _)] => format!("{elements} and the tombstone of {name}"),
            _ => format!("{elements} and {} tombstones", tombstones(first)),
        };
        let holders = format::count(nodes.len(), "holds", "hold");
        groups.push((nodes, format!("{holders} {contents}")));
    }
    groups
}

/// The elements of a replica. If one of `alike` would get the same text, the adds that differ are named too.
fn elements(replica: &ReplicaView, mut alike: Vec<&ReplicaView>) -> String {
    let count = replica.elements.len();
    let is_listed = (1..=MOST).contains(&count);
    let looks_alike = |other: &&ReplicaView| {
        let [ours, theirs] = [replica, other].map(|it| it.elements.iter().map(|it| &it.name));
        other.elements.len() == count && (!is_listed || ours.eq(theirs))
    };
    alike.retain(looks_alike);
    let differs = |at: &usize| {
        let dots = &replica.elements[*at].dots;
        let has_same = |other: &&ReplicaView| other.elements.iter().any(|it| it.dots == *dots);
        !alike.iter().all(has_same)
    };
    let name = |at: usize| {
        let element = &replica.elements[at];
        let dots = element.dots.iter().filter(|_| differs(&at));
        dots.fold(element.name.clone(), |text, dot| {
            text + " " + &dot.to_string()
        })
    };
    if is_listed {
        return (0..count).map(name).collect::<Vec<_>>().join(", ");
    }
    let special: Vec<_> = (0..count).filter(differs).take(MOST).map(name).collect();
    if special.is_empty() {
        format!("{count} elements")
    } else {
        format!("{count} elements ({})", special.join(", "))
    }
}
