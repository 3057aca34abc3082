//! What became of the last removal: why an element is still there, or that nothing has to remember it any more.

use quorate::{Micros, NodeId};
use quorate_sim::{Action, Lab, SetsView, TimedAction};

/// It in words, as they follow the last thing that happened. Nothing if the removals did what is expected of them.
pub(super) fn outcome(lab: &Lab, sets: &SetsView) -> Option<String> {
    let actions = lab.scenario().actions.iter();
    let mut done: Vec<&TimedAction> = actions.filter(|action| action.at <= lab.now()).collect();
    // A scenario may list them in any order.
    done.sort_by_key(|action| action.at);
    let removals = done.iter().rev().filter_map(|action| match &action.action {
        Action::Remove { node, element } => Some((action.at, *node, element.as_str())),
        _ => None,
    });
    let mut removals = removals.peekable();
    let last = removals.peek().map(|(.., element)| *element)?;
    let kept = removals.find_map(|(at, remover, element)| {
        let adder = still_added_by(&done, sets, at, remover, element)?;
        Some(format!(
            ", and {element} is still there: {adder} added it while it was cut off"
        ))
    });
    kept.or_else(|| {
        is_forgotten(sets, last)
            .then(|| format!(", and the removal of {last} is forgotten: every replica has it"))
    })
}

/// Who had added an element, unseen by the one that removed it at `at`, if that has it still.
fn still_added_by(
    done: &[&TimedAction],
    sets: &SetsView,
    at: Micros,
    remover: NodeId,
    element: &str,
) -> Option<NodeId> {
    let replica = sets.replicas.iter().find(|view| view.node == remover)?;
    let live = replica.elements.iter().find(|live| live.name == element)?;
    let mut adders = live.dots.iter().map(|dot| dot.replica.node);
    let adder = adders.find(|node| *node != remover)?;
    let adds = done.iter().filter(|action| {
        matches!(&action.action, Action::Add { node, element: what } if *node == adder && what == element)
    });
    let latest = adds.map(|action| action.at).max()?;
    is_apart(done, at.max(latest), remover, adder).then_some(adder)
}

/// Whether no replica has an element, or remembers that it was removed.
fn is_forgotten(sets: &SetsView, element: &str) -> bool {
    sets.replicas.iter().all(|replica| {
        replica.elements.iter().all(|live| live.name != element)
            && replica
                .tombstones
                .iter()
                .all(|removed| removed.name != element)
    })
}

/// Whether two nodes were cut off from each other at a time.
fn is_apart(done: &[&TimedAction], at: Micros, a: NodeId, b: NodeId) -> bool {
    let before = done.iter().filter(|action| action.at <= at);
    let mut apart = false;
    for action in before {
        match &action.action {
            Action::Partition { groups } => {
                apart = !groups
                    .iter()
                    .any(|group| group.contains(&a) && group.contains(&b));
            }
            Action::Isolate { node } if *node == a || *node == b => apart = true,
            Action::Heal => apart = false,
            _ => {}
        }
    }
    apart
}

#[cfg(test)]
mod tests {
    use quorate_sim::Focus;

    use super::*;
    use crate::run::lessons;

    /// What is said of a lesson's run after so many seconds.
    fn said(slug: &str, secs: u64) -> Option<String> {
        let (scenario, _) = lessons::find(slug).unwrap();
        let mut lab = Lab::new(scenario, None).unwrap();
        lab.advance(Micros::from_secs(secs), u64::MAX);
        outcome(&lab, &lab.snapshot(&Focus::default()).sets)
    }

    #[test]
    fn an_element_that_was_added_elsewhere_is_explained() {
        let words = said("add-wins", 22).unwrap();
        assert!(
            words.ends_with("milk is still there: n3 added it while it was cut off"),
            "{words}"
        );
    }

    #[test]
    fn a_removal_is_forgotten_when_every_replica_has_it() {
        assert_eq!(
            said("resurrection", 13),
            None,
            "one replica still has the element"
        );
        let words = said("resurrection", 20).unwrap();
        assert!(
            words.ends_with("the removal of milk is forgotten: every replica has it"),
            "{words}"
        );
    }
}
