//! The set that most systems have, beside ours: it remembers removals, and forgets them when they are old.

use std::collections::BTreeMap;

use quorate::crdt::seed::{Timestamp, TombstoneOptions, TombstoneOrSet};
use quorate::{Micros, NodeId};
use quorate_sim::{Action, Scenario};

/// A removal is forgotten at this age. Real systems take days.
const RETENTION: Micros = Micros::from_secs(4);

/// What each replica would show at `now` if the same was done to it at the same times. It knows of adds, removals and
/// partitions, which is what the lesson on it needs.
pub(super) fn replicas(scenario: &Scenario, now: Micros) -> Vec<(NodeId, Vec<String>)> {
    let options = TombstoneOptions {
        auto_gc_threshold: 0,
        gc_retention: RETENTION,
    };
    let nodes = (1..=u64::from(scenario.voters)).map(NodeId);
    let mut sets: BTreeMap<NodeId, TombstoneOrSet> = nodes
        .map(|node| (node, TombstoneOrSet::with_options(options)))
        .collect();
    let mut sides: Vec<Vec<NodeId>> = Vec::new();
    let mut actions = scenario.actions.iter().zip(0..).peekable();
    let mut at = Micros::ZERO;
    while at <= now {
        let time = Timestamp::UNIX_EPOCH.plus(at);
        while let Some((action, number)) = actions.next_if(|(action, _)| action.at <= at) {
            match &action.action {
                Action::Add { node, element } => {
                    if let Some(set) = sets.get_mut(node) {
                        set.add(element, &node.to_string(), number);
                    }
                }
                Action::Remove { node, element } => {
                    if let Some(set) = sets.get_mut(node) {
                        set.remove(element, time);
                    }
                }
                Action::Partition { groups } => sides.clone_from(groups),
                Action::Heal => sides.clear(),
                _ => {}
            }
        }
        merge(&mut sets, &sides, time);
        at = at + scenario.sets.sync_interval;
    }
    let elements = |set: TombstoneOrSet| set.iter().map(str::to_owned).collect();
    sets.into_iter()
        .map(|(node, set)| (node, elements(set)))
        .collect()
}

/// Every replica takes what the others of its side have.
fn merge(sets: &mut BTreeMap<NodeId, TombstoneOrSet>, sides: &[Vec<NodeId>], now: Timestamp) {
    let before = sets.clone();
    for (node, set) in sets {
        for (other, theirs) in &before {
            let is_apart = !sides.is_empty()
                && !sides
                    .iter()
                    .any(|side| side.contains(node) && side.contains(other));
            if !is_apart {
                set.merge(theirs, now);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::lessons;

    #[test]
    fn an_element_comes_back_when_its_removal_is_forgotten() {
        let (scenario, _) = lessons::find("resurrection").unwrap();
        let has = |secs| {
            let replicas = replicas(&scenario, Micros::from_secs(secs));
            replicas
                .into_iter()
                .map(|(_, elements)| elements.len())
                .collect::<Vec<_>>()
        };
        assert_eq!(has(3), [1, 1, 1], "added");
        assert_eq!(has(13), [0, 0, 1], "removed where the network reaches");
        assert_eq!(has(15), [1, 1, 1], "and back when it is whole");
    }
}
