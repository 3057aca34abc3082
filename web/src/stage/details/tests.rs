//! The reports of real runs.

use quorate::{Micros, NodeId};
use quorate_sim::{Action, Focus, Lab, MarkKind, ProcessState, Scenario, presets};

use super::card::{Chip, Report, Space, chip, width};
use super::recent::{Delivery, Recent};
use super::{LINGER, merges, paint, scaling, tombstones};
use crate::canvas::Extent;
use crate::protocol::Run;
use crate::stage::density::Density;
use crate::stage::ring::Ring;

fn wait(lab: &mut Lab, millis: u64) {
    lab.advance(lab.now() + Micros::from_millis(millis), u64::MAX);
}

fn edit(lab: &mut Lab, node: u64, change: &str) {
    let (node, element) = (NodeId(node), change[1..].to_owned());
    let action = if change.starts_with('+') {
        Action::Add { node, element }
    } else {
        Action::Remove { node, element }
    };
    lab.act(action).unwrap();
    wait(lab, 100);
}

/// n3 is cut off and adds milk again, while the others remove milk and bread.
fn partitioned() -> Lab {
    let mut scenario = Scenario::quiet("", 3);
    scenario.workload.set_operations_per_second_milli = 0;
    scenario.sets.prune.interval = Micros::from_secs(20);
    let mut lab = Lab::new(scenario, None).unwrap();
    wait(&mut lab, 2_000);
    edit(&mut lab, 1, "+milk");
    edit(&mut lab, 1, "+bread");
    wait(&mut lab, 2_000);
    lab.act(Action::Isolate { node: NodeId(3) }).unwrap();
    for (node, change) in [(1, "-milk"), (2, "-bread"), (3, "+milk")] {
        edit(&mut lab, node, change);
    }
    wait(&mut lab, 3_000);
    lab
}

/// The reports for Merges and for Tombstones.
fn reports(lab: &Lab, space: Space) -> [Report; 2] {
    let snapshot = lab.snapshot(&Focus::default());
    let recent = Recent::new(lab.history(), &snapshot, LINGER);
    [
        merges::report(&snapshot, &recent, space),
        tombstones::report(&snapshot, &[], &recent, space),
    ]
}

fn description(report: &Report, index: usize) -> String {
    report.cards[index].description(report.columns)
}

fn wait_until(lab: &mut Lab, is_done: impl Fn(&[Report; 2]) -> bool) -> [Report; 2] {
    let mut steps = (0..600).map(|_| {
        wait(lab, 100);
        reports(lab, Space::default())
    });
    steps.find(is_done).expect("it happens within a minute")
}

#[test]
fn a_partition_makes_two_copies_and_holds_tombstones_back() {
    let [merges, tombstones] = reports(&partitioned(), Space::default());
    assert_eq!(
        merges.summary,
        "The 3 replicas hold 2 different copies of the set"
    );
    assert_eq!(
        description(&merges, 0),
        "copy: A; elements: none; tombstones: bread, milk"
    );
    assert_eq!(description(&merges, 2), "copy: B; elements: bread, milk");
    assert_eq!(
        tombstones.summary,
        "Tombstone of bread: on 2 of 3 nodes, waiting for n3"
    );
    assert_eq!(
        description(&tombstones, 2),
        "elements: bread, milk; removed elements: 0; not received: bread, milk"
    );
}

#[test]
fn after_healing_the_copies_converge_and_the_tombstones_are_pruned() {
    let mut lab = partitioned();
    lab.act(Action::Heal).unwrap();
    let [merges, _] = wait_until(&mut lab, |[it, _]| it.summary == "All 3 replicas agree");
    let first = description(&merges, 0);
    assert!(first.contains("just merged: +milk from n"), "{first}");
    assert!(
        first.ends_with("(the concurrent add of milk wins)"),
        "{first}"
    );
    wait_until(&mut lab, |[_, it]| it.summary.ends_with("safe to prune"));
    let [_, pruned] = wait_until(&mut lab, |[_, it]| it.summary.ends_with("bytes freed"));
    assert!(description(&pruned, 0).contains("just pruned: "));
    // The stage reads the text of these marks, so their format must not change unnoticed.
    let marks = lab.history().marks().iter();
    for mark in marks.filter(|mark| mark.kind == MarkKind::Merge) {
        assert!(
            Delivery::parse(NodeId(1), &mark.text).is_some(),
            "{}",
            mark.text
        );
    }
}

#[test]
fn a_node_that_missed_a_removal_still_shows_the_element() {
    let lab = partitioned();
    let spaces = Density::CARDS.into_iter().map(Space::of);
    for space in spaces.filter(|space| space.width > 150.0) {
        let [_, report] = reports(&lab, space);
        let mut pieces = report.cards[2].rows.iter().flatten();
        assert!(
            pieces.any(|it| *it == chip("milk", Chip::Element)),
            "{space:?}"
        );
    }
}

#[test]
fn the_labels_of_opposite_deltas_both_find_room() {
    let nodes = [1, 2, 3].map(NodeId);
    let deliveries = [
        (2, "merges +milk +tea from n3"),
        (3, "merges −bread −milk from n2"),
    ];
    let deliveries = deliveries.map(|(to, text)| Delivery::parse(NodeId(to), text).unwrap());
    for (width, height) in [(669.0, 296.0), (706.0, 459.0)] {
        let extent = Extent {
            width,
            height,
            scale: 1.0,
            unit: 1.0,
        };
        let labels = paint::place_labels(&Ring::with_cards(&nodes, &nodes, extent), &deliveries);
        assert_eq!(labels.len(), 2);
        assert!(!labels[0].area.overlaps(labels[1].area));
    }
}

#[test]
fn a_full_state_has_a_sender_too() {
    let delivery = Delivery::parse(NodeId(1), "merges the full state of n12 (+tea)").unwrap();
    assert_eq!(
        (delivery.from, &*delivery.label),
        (NodeId(12), "full state")
    );
}

#[test]
fn every_card_fits_every_size() {
    let mut lab = partitioned();
    for number in 0..30 {
        edit(&mut lab, 1, &format!("+{}{number}", "m".repeat(number)));
        edit(&mut lab, 2, &format!("+牛乳{number}"));
        if number % 2 == 1 {
            edit(&mut lab, 2, &format!("-牛乳{number}"));
        }
    }
    let mut snapshot = lab.snapshot(&Focus::default());
    snapshot.nodes[0].queue = 1_234_567;
    snapshot.nodes[1].process = ProcessState::Draining;
    for density in Density::CARDS {
        let space = Space::of(density);
        let gauges = scaling::report(&snapshot, &Run::default(), space);
        for report in reports(&lab, space).into_iter().chain([gauges]) {
            for card in report.cards {
                assert!(card.rows.len() <= space.rows, "{space:?} {card:?}");
                assert!(
                    card.rows.iter().all(|row| width(row) <= space.width),
                    "{space:?} {card:?}"
                );
            }
        }
    }
}

#[test]
fn a_booting_node_reports_its_progress() {
    let lab = Lab::new(presets::all().remove(0).scenario, None).unwrap();
    let mut snapshot = lab.snapshot(&Focus::default());
    let until = Micros::from_secs(15);
    snapshot.nodes[4].process = ProcessState::Starting { until };
    let run = Run {
        startup: Micros::from_secs(20),
        ..Run::default()
    };
    let report = scaling::report(&snapshot, &run, Space::default());
    assert_eq!(
        description(&report, 4),
        format!("status: booting, {}", crate::format::percent(250))
    );
}

#[test]
fn an_added_element_may_contain_spaces() {
    let delivery = Delivery::parse(NodeId(1), "merges +oat milk −tea from n2").unwrap();
    let added = ["oat milk", "oat", "milk", "tea"].map(|element| delivery.adds(element));
    assert_eq!(added, [true, false, false, false]);
}
