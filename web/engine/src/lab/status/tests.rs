//! Checks the headlines against the runs that they describe.

use std::collections::BTreeSet;

use quorate_crdt::Dot;
use quorate_sim::sets::Rule;
use quorate_sim::{Action, Mutant, ReplicaView, Scenario, TimedAction, presets};

use super::*;
use crate::lab::Engine;
use crate::lab::protocol::{Cadence, Direction, Picture, Request};
use crate::lab::tombstone::Status;

/// Sends a request, and advances the engine until the run pauses. Returns the last frame.
fn settle(engine: &mut Engine, request: Request) -> Picture {
    let mut reply = engine.answer(request, &|| 0.0);
    let mut wall_ms = 0.0;
    while reply.running || reply.seeking.is_some() {
        wall_ms += 100.0;
        let cadence = Cadence::Frame;
        reply = engine.answer(Request::Turn { cadence, wall_ms }, &|| 0.0);
    }
    engine.picture()
}

fn open(scenario: Scenario, subject: Subject) -> Engine {
    let mut engine = Engine::default();
    assert!(engine.open(scenario, Mutant::NONE));
    engine.subject = subject;
    engine
}

fn preset(slug: &str) -> Scenario {
    presets::find(slug).unwrap().scenario
}

fn visit(engine: &mut Engine, millis: u64) -> Picture {
    settle(engine, Request::Visit(Micros::from_millis(millis)))
}

fn lines(picture: &Picture) -> (&str, &str) {
    let status = &picture.snapshot.status;
    status.split_once('\n').expect("a headline has two lines")
}

fn replica(snapshot: &Snapshot, node: NodeId) -> Option<&ReplicaView> {
    snapshot.sets.replicas.iter().find(|it| it.node == node)
}

/// Three nodes edit the set at random. One is isolated for a while, and later another crashes.
fn eventful(seed: u64) -> Scenario {
    let mut scenario = Scenario::quiet("", 3);
    scenario.seed = seed;
    scenario.workload.client_operations_per_second_milli = 0;
    scenario.workload.set_operations_per_second_milli = 4_000;
    scenario.sets.prune.stability_threshold = Micros::from_secs(3);
    scenario.sets.prune.interval = Micros::from_secs(1);
    let (node, other) = (NodeId(seed % 3 + 1), NodeId((seed + 1) % 3 + 1));
    let script = [
        (3, Action::Isolate { node }),
        (8, Action::Heal),
        (10, Action::Crash { node: other }),
        (12, Action::Restart { node: other }),
    ];
    let timed = |(seconds, action)| TimedAction::new(Micros::from_secs(seconds), action);
    scenario.actions = script.map(timed).into();
    scenario
}

#[test]
fn the_headline_of_merges_tells_of_edits_and_faults() {
    let mut engine = open(preset("three-carts"), Subject::Merges);
    for (millis, expected) in [
        (1_000, "The set is empty."),
        (2_000, "n1 added “milk”."),
        (7_000, "n3 is cut off from the others."),
        (8_900, "n1 removed “milk”."),
    ] {
        assert_eq!(lines(&visit(&mut engine, millis)).0, expected);
    }
}

#[test]
fn the_headline_of_a_merge_agrees_with_the_set_of_its_node() {
    let mut conflicts = 0;
    for seed in 0..12 {
        let mut engine = open(eventful(seed), Subject::Merges);
        while engine.driver.lab().now() < Micros::from_secs(9) {
            let next = Request::GoToMerge(Direction::Forward);
            let picture = settle(&mut engine, next);
            let merge = crate::lab::views::merges::current(engine.driver.lab()).unwrap();
            let (what, why) = lines(&picture);
            let (element, verdict) = what.trim_start_matches('“').split_once("” ").unwrap();
            let mut elements = replica(&picture.snapshot, merge.node)
                .unwrap()
                .elements
                .iter();
            let live = elements.find(|it| it.name == element);
            let gone = ["is removed", "stays removed", "stays absent"];
            let is_gone = gone.iter().any(|it| verdict.starts_with(it));
            assert_eq!(live.is_none(), is_gone, "seed {seed}: {what}");
            if let Rule::AddWins { removal, .. } = merge.outcomes[0].rule {
                conflicts += 1;
                assert!(what.ends_with(&format!("{} removed it.", removal.replica.node)));
                let added = |dot: &Dot| why.starts_with(&format!("{} added", dot.replica.node));
                assert!(live.unwrap().dots.iter().any(added), "seed {seed}: {why}");
            }
        }
    }
    assert!(conflicts > 0);
}

/// Whether the holders of a tombstone still have it after they were asked to prune.
fn survives_pruning(lab: &Lab, holders: &[NodeId], dot: Dot) -> bool {
    let mut lab = lab.fork();
    for node in holders {
        lab.act(Action::Prune { node: *node }).unwrap();
    }
    let mut replicas = quorate_sim::watch::Cluster(lab.world()).replicas();
    replicas.all(|(node, replica)| {
        !holders.contains(&node) || replica.store().tombstones().any(|record| record.dot == dot)
    })
}

#[test]
fn a_tombstone_that_must_stay_survives_pruning_and_waits_for_the_named_node() {
    let mut verdicts = BTreeSet::new();
    for seed in 0..12 {
        let mut engine = open(eventful(seed), Subject::Tombstones);
        for millis in (2_000..14_000).step_by(370) {
            let picture = visit(&mut engine, millis);
            let Some(card) = &picture.featured else {
                continue;
            };
            let ((what, why), life, snapshot) = (lines(&picture), &card.life, &picture.snapshot);
            let context = format!("seed {seed} at {millis} ms: {what} {why}");
            let start = format!("The tombstone of “{}” ", life.element);
            if what == format!("“{}” is back in the classic OR-Set.", life.element) {
                let mut classic = picture.classic.iter();
                assert!(
                    classic.any(|(_, all)| all.contains(&life.element)),
                    "{context}"
                );
                continue;
            }
            let verdict = what.strip_prefix(&start).expect(&context);
            verdicts.insert(verdict.to_owned());
            let has_seen = |node| replica(snapshot, node).map(|it| it.context.contains(life.dot));
            for row in &card.nodes {
                assert_eq!(row.has_seen, has_seen(row.node) == Some(true), "{context}");
                if verdict == "is partly pruned." {
                    let is_named = why.contains(&row.node.to_string());
                    assert_eq!(is_named, life.holders.contains(&row.node), "{context}");
                } else if why.contains(&row.node.to_string()) {
                    let expected = why.contains("not seen").then_some(false);
                    assert_eq!(has_seen(row.node), expected, "{context}");
                }
            }
            assert!(
                !why.contains("cut off") || snapshot.sides.len() > 1,
                "{context}"
            );
            if verdict == "is kept for now." {
                let lab = engine.driver.lab();
                assert!(survives_pruning(lab, &life.holders, life.dot), "{context}");
            }
            // The stage and the list describe it with this status.
            let lives = &picture.tombstones.as_ref().unwrap().lives;
            let status = Status::of(snapshot, lives, life.dot).to_string();
            let is_pruned = verdict.starts_with("was pruned") || verdict == "is partly pruned.";
            assert_eq!(status.starts_with("pruned"), is_pruned, "{context}");
            assert_eq!(
                status == "confirmed by all",
                verdict == "is no longer needed.",
                "{context}"
            );
        }
    }
    for verdict in ["is kept for now.", "is no longer needed.", "was pruned."] {
        assert!(verdicts.contains(verdict), "{verdict} in {verdicts:?}");
    }
}

#[test]
fn a_tombstone_that_only_some_nodes_have_pruned_names_its_holders() {
    let mut scenario = preset("tombstones");
    scenario.sets.prune.interval = Micros::ZERO;
    let mut engine = open(scenario, Subject::Tombstones);
    visit(&mut engine, 18_000);
    assert!(engine.act(&Action::Prune { node: NodeId(1) }));
    let picture = engine.picture();
    let lives = &picture.tombstones.as_ref().unwrap().lives;
    let status = Status::of(&picture.snapshot, lives, lives[0].dot);
    assert_eq!(status.to_string(), "pruned by age, still on n2");
    assert_eq!(
        lines(&picture),
        (
            "The tombstone of “milk” is partly pruned.",
            "It is still on n2."
        )
    );
    let rows = picture.featured.unwrap().nodes.into_iter();
    let answers: Vec<_> = rows.map(|row| row.answer).collect();
    assert_eq!(answers, ["Pruned", "Seen", "Not seen"]);
}

#[test]
fn the_headline_of_scaling_has_the_sizes_and_the_cpu_of_the_present() {
    let mut verbs = BTreeSet::new();
    for seed in 0..6 {
        let mut scenario = preset("diurnal");
        scenario.seed = seed;
        scenario.workload.client_operations_per_second_milli = 0;
        scenario.workload.set_operations_per_second_milli = 0;
        let mut engine = open(scenario, Subject::Scaling);
        for seconds in (20..300).step_by(7) {
            let picture = visit(&mut engine, seconds * 1_000);
            let ((what, why), fleet) = (lines(&picture), &picture.snapshot.scaling);
            let context = format!("seed {seed} at {seconds} s: {what} {why}");
            if let Some(rest) = what.strip_prefix("Threshold's fleet ") {
                let orders = engine.driver.lab().world().orders();
                let decision = &orders
                    .decisions()
                    .next_back()
                    .expect(&context)
                    .view
                    .decision;
                let sizes = format!(" from {} to {} nodes.", decision.current, decision.target);
                let verb = rest.strip_suffix(&sizes).expect(&context);
                assert_eq!(
                    verb.contains("gr"),
                    decision.target > decision.current,
                    "{context}"
                );
                verbs.insert(verb.to_owned());
            } else {
                assert!(
                    what.starts_with(&format!("Threshold's {} nodes ", fleet.ready)),
                    "{context}"
                );
                let is_overloaded = fleet.rate_milli > u64::from(fleet.ready) * 100_000;
                assert_eq!(what.contains("can serve"), is_overloaded, "{context}");
                assert!(why.starts_with("CPU is at "), "{context}");
            }
            if let Some(rest) = why.strip_prefix("CPU is at ") {
                let nodes = picture.snapshot.nodes.iter();
                let ready = nodes.filter(|it| it.process == quorate_sim::ProcessState::Running);
                let mean = ready.map(|it| it.cpu_permille).sum::<u32>() / fleet.ready;
                let percent: u32 = rest.split('%').next().unwrap().parse().unwrap();
                assert!((percent * 10).abs_diff(mean) <= 5, "{context}");
            }
        }
    }
    assert!(verbs.contains("grows"), "{verbs:?}");
}
