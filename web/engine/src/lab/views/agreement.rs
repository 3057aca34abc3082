//! Groups replicas by the set that they hold, and describes whether they have converged.

use std::collections::BTreeMap;

use quorate_base::NodeId;
use quorate_crdt::Dot;
use quorate_sim::{Lab, ProcessState, ReplicaView, Snapshot};

use crate::lab::protocol::stage::ReplicaNote;
use crate::shared::format;

/// The number of groups that get a colour of their own. All other replicas form one last group.
const MAX_COLOURED_GROUPS: usize = 3;
/// The maximum number of elements that the description of a group names.
const MAX_NAMED_ELEMENTS: usize = 3;

/// The running replicas, grouped by the set that they hold, largest group first.
#[derive(Debug)]
pub(crate) struct Agreement {
    groups: Vec<Vec<NodeId>>,
    is_any_down: bool,
    /// Whether all have seen the same edits. Otherwise equal elements can still change in a merge.
    is_synced: bool,
}

impl Agreement {
    /// Groups the replicas by their live dots. A dot identifies one add, so equal dots imply equal elements.
    pub(crate) fn of(snapshot: &Snapshot) -> Self {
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
        let mut pairs = snapshot.sets.replicas.array_windows();
        Self {
            groups,
            is_synced: pairs.all(|[one, other]| one.context == other.context),
            is_any_down: nodes.any(|node| node.process == ProcessState::Crashed),
        }
    }

    /// Whether there are several replicas, and all hold the same set.
    pub(crate) fn is_converged(&self) -> bool {
        self.is_synced && matches!(&self.groups[..], [all] if all.len() > 1)
    }

    /// Returns a text such as `All 3 replicas agree`, if they have converged and none is down.
    pub(crate) fn announcement(&self) -> Option<String> {
        if self.is_any_down || !self.is_converged() {
            return None;
        }
        // Converged replicas form a single group.
        Some(match self.groups[0].len() {
            2 => "Both replicas agree".into(),
            count => format!("All {count} replicas agree"),
        })
    }

    /// Describes which replicas agree, in one sentence without a full stop.
    pub(crate) fn describe(&self, lab: &Lab) -> String {
        let count: usize = self.groups.iter().map(Vec::len).sum();
        let running = if self.is_any_down { "running " } else { "" };
        let all = match count {
            0 => return "No replica is running".into(),
            1 => return "Only one replica is running".into(),
            2 => format!("Both {running}replicas"),
            _ => format!("All {count} {running}replicas"),
        };
        let changed_at = lab
            .world()
            .set_activity()
            .and_then(|activity| activity.changed_at);
        match (&self.groups[..], changed_at) {
            ([_], _) if !self.is_synced => format!("{all} hold the same elements"),
            ([_], Some(at)) => format!("{all} converged at {}", format::moment(at, lab.end())),
            ([_], None) => format!("{all} are empty"),
            (groups, _) if groups.len() == count => format!("{all} differ"),
            (groups, _) => {
                let (largest, others) = (&groups[0], groups[1..].concat());
                let agree = match largest.len() {
                    2 => format::names(largest),
                    many => format!("{many} replicas"),
                };
                let verb = if others.len() == 1 {
                    "differs"
                } else {
                    "differ"
                };
                format!("{agree} agree; {} {verb}", format::names(&others))
            }
        }
    }
}

/// Running replicas that hold the same elements and the same number of tombstones.
pub(crate) struct Holding {
    pub(crate) nodes: Vec<NodeId>,
    /// A text such as `2 hold eggs, milk`.
    pub(crate) description: String,
}

/// Groups the running replicas by their elements and their number of tombstones.
///
/// The group that has seen the most edits comes first, so an edit keeps its colour while it spreads.
pub(crate) fn holdings(snapshot: &Snapshot, replica_notes: &[ReplicaNote]) -> Vec<Holding> {
    let replicas = &snapshot.sets.replicas;
    let note_of: BTreeMap<_, _> = replica_notes.iter().map(|note| (note.node, note)).collect();
    let tombstone_count = |replica: &ReplicaView| note_of[&replica.node].tombstone_count;
    // Of two replicas that have seen equally many edits, the one that has pruned more is ahead.
    let progress = |replica: &&ReplicaView| {
        let edits_seen: u64 = replica.context.iter().map(|(_, edits)| edits).sum();
        (edits_seen, std::cmp::Reverse(tombstone_count(replica)))
    };
    let mut ungrouped: Vec<_> = replicas.iter().collect();
    let mut groups = Vec::new();
    while let Some(first) = ungrouped.iter().copied().max_by_key(progress) {
        let takes_the_rest = groups.len() == MAX_COLOURED_GROUPS;
        let has_same_count = |other: &ReplicaView| tombstone_count(other) == tombstone_count(first);
        let belongs = |other: &mut &ReplicaView| {
            takes_the_rest || (has_same_count(other) && has_same_adds(first, other))
        };
        let nodes: Vec<_> = ungrouped
            .extract_if(.., belongs)
            .map(|replica| replica.node)
            .collect();
        let comparable = replicas.iter().filter(|other| has_same_count(other));
        let elements = describe_elements(first, comparable.collect());
        let contents = match &note_of[&first.node].tombstones[..] {
            _ if takes_the_rest => "something else".into(),
            [] => elements,
            [((name, _), _)] => format!("{elements} and the tombstone of {name}"),
            _ => format!("{elements} and {} tombstones", tombstone_count(first)),
        };
        let holders = format::count(nodes.len(), "holds", "hold");
        groups.push(Holding {
            nodes,
            description: format!("{holders} {contents}"),
        });
    }
    groups
}

fn has_same_adds(one: &ReplicaView, other: &ReplicaView) -> bool {
    let adds = one.elements.iter().map(|element| &element.dots);
    adds.eq(other.elements.iter().map(|element| &element.dots))
}

fn has_same_names(one: &ReplicaView, other: &ReplicaView) -> bool {
    let names = one.elements.iter().map(|element| &element.name);
    names.eq(other.elements.iter().map(|element| &element.name))
}

/// Lists the elements of a replica, or counts them if there are many.
///
/// If one of `others` would get the same text although it holds different adds, the text also names those adds.
fn describe_elements(replica: &ReplicaView, mut others: Vec<&ReplicaView>) -> String {
    let count = replica.elements.len();
    let is_listed = (1..=MAX_NAMED_ELEMENTS).contains(&count);
    // Keep only the replicas that would get the same text.
    others.retain(|other| {
        other.elements.len() == count && (!is_listed || has_same_names(replica, other))
    });
    let differs = |index: &usize| {
        let dots = &replica.elements[*index].dots;
        let has_these_adds =
            |other: &&ReplicaView| other.elements.iter().any(|element| element.dots == *dots);
        !others.iter().all(has_these_adds)
    };
    let label = |index: usize| {
        let element = &replica.elements[index];
        let mut text = element.name.clone();
        if differs(&index) {
            for dot in &element.dots {
                text = format!("{text} {dot}");
            }
        }
        text
    };
    if is_listed {
        return (0..count).map(label).collect::<Vec<_>>().join(", ");
    }
    let differing: Vec<_> = (0..count)
        .filter(differs)
        .take(MAX_NAMED_ELEMENTS)
        .map(label)
        .collect();
    if differing.is_empty() {
        format!("{count} elements")
    } else {
        format!("{count} elements ({})", differing.join(", "))
    }
}
