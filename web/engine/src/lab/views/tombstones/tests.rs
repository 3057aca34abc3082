//! The tracker and the experiments, driven through the engine's requests.

use quorate_base::NodeId;
use quorate_sim::{Action, wire};

use super::*;
use crate::lab::Engine;
use crate::lab::protocol::stage::Gesture;
use crate::lab::protocol::tombstones::{Experiment, Reason};
use crate::lab::protocol::{Cadence, Picture, Request, RunSource};
use crate::lab::scenarios::chapters::script::{MILK, N1, N3, add, remove};
use crate::lab::tombstone::Status;
use crate::lab::visits::Visit;
use crate::shared::subject::Subject;

fn ask(engine: &mut Engine, request: Request) {
    let mut reply = engine.answer(request, &|| 0.0);
    while reply.seeking.is_some() {
        let (cadence, wall_ms) = (Cadence::Frame, 0.0);
        reply = engine.answer(Request::Turn { cadence, wall_ms }, &|| 0.0);
    }
}

fn open(slug: &str) -> Engine {
    let mut engine = Engine::default();
    ask(&mut engine, Request::Open(RunSource::Preset(slug.into())));
    ask(&mut engine, Request::SetSubject(Subject::Tombstones));
    engine
}

fn experiment(engine: &mut Engine, experiment: Experiment) {
    ask(engine, Request::Open(RunSource::Tombstones(experiment)));
}

fn visit(engine: &mut Engine, millis: u64) -> (Picture, Arc<Report>) {
    ask(engine, Request::Visit(Micros::from_millis(millis)));
    let picture = engine.picture();
    let report = picture.tombstones.clone().unwrap();
    (picture, report)
}

fn settings(age_limit: u64, max_tombstones: u32) -> Experiment {
    Experiment::Settings(Settings {
        interval: Micros::from_secs(3),
        age_limit: Micros::from_secs(age_limit),
        max_tombstones,
    })
}

fn milk_everywhere() -> Elements {
    let milk = |node| (NodeId(node), vec!["milk".to_owned()]);
    (1..=3).map(milk).collect()
}

#[test]
fn a_tombstone_goes_through_every_stage() {
    let mut engine = open("tombstones");
    let mut texts = Vec::new();
    for millis in (3_100..6_000).step_by(5) {
        let (picture, report) = visit(&mut engine, millis);
        texts.push(Status::of(&picture.snapshot, &report.lives, report.lives[0].dot).to_string());
    }
    texts.dedup();
    assert_eq!(texts[0], "on 1 of 3 nodes, waiting for n2 and n3");
    assert!(texts.len() > 2, "{texts:?}");
    assert_eq!(texts.last().unwrap(), "confirmed by all");

    let (_, report) = visit(&mut engine, 6_100);
    let pruned = report.lives[0].pruned.unwrap();
    assert_eq!(pruned.reason, Reason::Stable);
    assert_eq!((pruned.nodes, pruned.tombstones), (3, 3));
    assert!(pruned.bytes > 0);
    assert_eq!(report.most_tombstones, 0);
}

#[test]
fn a_long_partition_resurrects_milk_only_in_the_classic_set() {
    let mut engine = open("tombstones");
    let (picture, report) = visit(&mut engine, 12_000);
    let status = Status::of(&picture.snapshot, &report.lives, report.lives[0].dot);
    assert_eq!(status.to_string(), "on 2 of 3 nodes, waiting for n3");
    assert_eq!(report.most_tombstones, 1);

    let (picture, report) = visit(&mut engine, 19_000);
    assert_eq!(report.lives[0].pruned.unwrap().reason, Reason::Age);
    let sizes = picture.classic.iter().map(|(_, elements)| elements.len());
    assert_eq!(sizes.collect::<Vec<_>>(), [1, 1, 2]);
    assert_eq!(report.resurrected, []);

    let (picture, report) = visit(&mut engine, 25_000);
    assert_eq!(report.resurrected, milk_everywhere());
    for replica in &picture.snapshot.sets.replicas {
        assert!(replica.elements.iter().all(|it| it.name == "eggs"));
    }
    assert_eq!(wire::from_bytes(&wire::to_bytes(&report)), Ok(report));
}

#[test]
fn a_crash_resurrects_like_a_partition_and_undo_takes_it_back() {
    let mut engine = open("tombstones");
    let (_, before) = visit(&mut engine, 60_000);
    visit(&mut engine, 30_000);
    let (node, element) = (NodeId(1), "eggs".into());
    ask(
        &mut engine,
        crate::lab::visits::act(Action::Crash { node: NodeId(2) }),
    );
    ask(
        &mut engine,
        crate::lab::visits::act(Action::Remove { node, element }),
    );
    visit(&mut engine, 50_000);
    let node = NodeId(2);
    ask(
        &mut engine,
        crate::lab::visits::act(Action::Restart { node }),
    );
    let (_, report) = visit(&mut engine, 60_000);
    assert_eq!(report.resurrected[0].1, ["eggs", "milk"]);
    for _ in 0..3 {
        ask(&mut engine, Request::Undo);
    }
    assert_eq!(visit(&mut engine, 60_000).1, before);
}

#[test]
fn settings_replay_the_run() {
    let mut engine = open("tombstones");
    visit(&mut engine, 25_000);
    experiment(&mut engine, settings(30, 10_000));
    assert_eq!(engine.driver.lab().now(), Micros::from_secs(25));
    assert_eq!(visit(&mut engine, 25_000).1.resurrected, []);

    experiment(&mut engine, settings(30, 0));
    let (_, report) = visit(&mut engine, 10_000);
    assert_eq!(report.lives[0].pruned.unwrap().reason, Reason::Count);
}

#[test]
fn without_faults_both_sets_end_with_the_same_elements() {
    let mut engine = open("tombstones");
    experiment(&mut engine, Experiment::Churn);
    let (_, during) = visit(&mut engine, 59_000);
    assert!(during.removals > 2_000, "{}", during.removals);
    assert_eq!(during.lives.len(), lifecycles::MOST_TRACKED);
    assert!(during.lives.iter().any(|life| life.pruned.is_some()));
    let sample = during.samples.last().unwrap();
    let classic = sample.classic.unwrap();
    assert!(sample.ours.tombstones < classic.tombstones, "{sample:?}");
    assert!(sample.ours.bytes < sample.never_pruned.bytes, "{sample:?}");
    assert_eq!(during.resurrected, []);

    let (picture, _) = visit(&mut engine, 70_000);
    let ours = &picture.snapshot.sets.replicas[0].elements;
    let mut ours: Vec<_> = ours.iter().map(|it| it.name.clone()).collect();
    ours.sort();
    assert_eq!(picture.classic[0].1, ours);
}

#[test]
fn never_pruned_is_what_the_kernel_holds_without_pruning() {
    let mut engine = open("tombstones");
    let interval = Micros::ZERO;
    let settings = Settings {
        interval,
        ..visit(&mut engine, 0).1.settings
    };
    experiment(&mut engine, Experiment::Settings(settings));
    let (_, report) = visit(&mut engine, 300_000);
    let sample = report.samples.last().unwrap();
    assert_eq!(sample.never_pruned, sample.ours);
    assert_eq!(sample.ours.tombstones, 2);
    assert!(report.samples.len() <= MOST_SAMPLES);
}

#[test]
fn tracking_does_not_change_the_run() {
    let mut engine = open("tombstones");
    visit(&mut engine, 25_000);
    let tracked = engine.driver.lab();
    let mut plain = Lab::new(tracked.scenario().clone(), None).unwrap();
    plain.advance(tracked.now(), u64::MAX);
    assert_eq!(plain.digest(), tracked.digest());
}

#[test]
fn cards_groups_merges_and_the_chart_count_the_same_tombstones() {
    let mut visit = Visit::of(Subject::Tombstones);
    visit.gesture(Gesture::SetOnline {
        node: N3,
        is_online: false,
    });
    // More removals than the tracker follows. An add that supersedes another is no tombstone.
    let count = lifecycles::MOST_TRACKED + 6;
    for _ in 0..count {
        for action in [remove(N1, MILK), add(N1, MILK), add(N1, MILK)] {
            visit.ask(crate::lab::visits::act(action));
        }
    }
    let picture = visit.skip(3_000);
    let counts: Vec<_> = picture
        .stage
        .replicas
        .iter()
        .map(|it| it.tombstone_count)
        .collect();
    assert_eq!(counts, [count, count, 0]);
    assert_eq!(
        picture.stage.groups[0],
        format!("2 hold eggs, milk and {count} tombstones")
    );
    let after = &picture.merge.unwrap().ours.rows[2];
    assert!(after.iter().any(|it| it.note == "Tombstone"));
    let sample = *picture.tombstones.unwrap().samples.last().unwrap();
    assert_eq!(
        [sample.ours.tombstones, sample.never_pruned.tombstones],
        [count as u64; 2]
    );
}

#[test]
fn the_classic_set_has_the_elements_with_which_a_run_begins() {
    let scenario = quorate_sim::measure::Subject::Tombstones.scenario();
    let expected = scenario.workload.elements as usize;
    let mut visit = Visit::of(Subject::Tombstones);
    assert!(visit.engine.open(scenario, quorate_sim::Mutant::NONE));
    let classic = visit.skip(2_000).classic;
    let sizes: Vec<usize> = classic.iter().map(|(_, elements)| elements.len()).collect();
    assert_eq!(sizes, [expected; 3]);
}
