//! Compares the recorded history with the replicas that it describes.

use std::collections::BTreeSet;

use quorate_base::Random;
use quorate_sim::Action;

use super::*;
use crate::lab::protocol::stage::Gesture;
use crate::lab::protocol::{Request, RunSource};
use crate::lab::scenarios::chapters::script::{MILK, N1, N2, N3, add, remove};
use crate::lab::visits::Visit;
use crate::shared::subject::Subject;

/// The elements whose adds lead to `node` by the time `until`, along lanes and arrows.
fn reaching(events: &[Event], node: NodeId, until: Micros) -> BTreeSet<String> {
    let own = events.iter().filter(|it| it.node == node && it.at <= until);
    own.flat_map(|event| match &event.kind {
        Kind::Add(edit) => BTreeSet::from([edit.element.clone()]),
        Kind::Merge(it) => reaching(events, it.from, it.sent),
        _ => BTreeSet::new(),
    })
    .collect()
}

/// The stories rely on this: without a path of arrows, a replica cannot have seen an edit.
#[test]
fn arrows_lead_to_each_replica_from_every_add_that_it_holds() {
    for seed in 0..10 {
        let (mut visit, mut random) = (Visit::of(Subject::Merges), Random::new(seed));
        for step in 0..8 {
            let node = [N1, N2, N3][random.index(3)];
            visit.ask(Request::Gesture(match random.index(3) {
                0 => Gesture::SetOnline {
                    node,
                    is_online: random.index(2) == 0,
                },
                _ => Gesture::Act(add(node, &step.to_string())),
            }));
            let picture = visit.skip(20 + random.index(400) as u64);
            for replica in &picture.snapshot.sets.replicas {
                let reached = reaching(&picture.stage.lanes.events, replica.node, visit.now());
                assert!(
                    replica.elements.iter().all(|it| reached.contains(&it.name)),
                    "seed {seed}"
                );
            }
        }
    }
}

#[test]
fn the_second_chapter_records_its_offline_period_prunings_and_full_state() {
    let mut visit = Visit::of(Subject::Tombstones);
    visit.open(RunSource::Chapter(("tombstones", 5)));
    let describe = |Event { node, kind, at, .. }: &Event| match kind {
        Kind::Remove(edit) => format!("{node} removes {}", edit.adds),
        Kind::Merge(it) => {
            assert!((70..=90).contains(&at.since(it.sent).as_millis()));
            format!("{node} merges {} from {}", it.label, it.from)
        }
        other => format!("{node} {other:?}"),
    };
    let events = visit.engine.picture().stage.lanes.events;
    let told: Vec<_> = events[6..].iter().map(describe).collect();
    let expected = [
        "n3 Becomes(Offline)",
        "n1 removes n1·2",
        "n2 merges −milk n1·2 from n1",
        "n1 Prune",
        "n2 Prune",
        "n3 Becomes(Online)",
        "n3 merges full state from n2",
    ];
    assert_eq!(told, expected);
    visit.watch(Request::Visit(events[7].at));
    assert_eq!(visit.engine.picture().stage.lanes.events, events[..8]);
}

#[test]
fn a_long_history_stays_bounded_and_remembers_who_is_away() {
    let mut visit = Visit::of(Subject::Merges);
    visit.ask(crate::lab::visits::act(Action::Crash { node: N3 }));
    for _ in 0..3 * MOST_EVENTS {
        visit.ask(crate::lab::visits::act(add(N1, MILK)));
    }
    let lanes = visit.skip(2_000).stage.lanes;
    assert_eq!(lanes.events.len(), MOST_EVENTS);
    assert_eq!(lanes.nodes[2], (N3, Presence::Down));
}

#[test]
fn the_recorder_stops_growing_once_a_lane_is_full() {
    let mut recorder = Recorder::default();
    let mut footprint_after = |events: usize| {
        for _ in 0..events {
            recorder.record(Micros(0), N1, Kind::Prune);
        }
        recorder.footprint()
    };
    let full = footprint_after(MOST_EVENTS);
    assert!(full > 0);
    assert_eq!(footprint_after(10 * MOST_EVENTS), full);
}

#[test]
fn in_a_large_cluster_the_cards_follow_the_action_unless_they_are_held() {
    let mut visit = Visit::of(Subject::Tombstones);
    visit.ask(Request::Open(RunSource::Nodes(9)));
    visit.watch(Request::Visit(Micros::from_secs(12)));
    visit.gesture(Gesture::Act(remove(NodeId(6), "eggs")));
    let cards = |visit: &mut Visit| -> BTreeSet<u64> {
        visit
            .engine
            .picture()
            .stage
            .lanes
            .nodes
            .iter()
            .map(|it| it.0.0)
            .collect()
    };
    let activity = visit.engine.driver.lab().world().set_activity().unwrap();
    let merged = activity.merge.as_ref().unwrap().node.0;
    assert_eq!(cards(&mut visit), [6, merged, 9].into());
    let other = if merged == 4 { 5 } else { 4 };
    visit.ask(Request::HoldCards(vec![NodeId(other)]));
    assert_eq!(cards(&mut visit), [6, other, 9].into());
}
