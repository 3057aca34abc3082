//! Tests of moments at which the page's text could contradict what the stage shows.

use quorate_base::NodeId;
use quorate_sim::Action;

use super::{Visit, act, add, online, remove};
use crate::protocol::logs::Verdict;
use crate::protocol::stage::Gesture;
use crate::protocol::{Request, RunSource};
use crate::subject::Subject;

fn exploring(chapter: &'static str, done: usize) -> Visit {
    let mut visit = Visit::of(Subject::Merges);
    visit.open(RunSource::Chapter((chapter, done)));
    visit.ask(Request::Explore);
    visit
}

#[test]
fn every_action_starts_the_clock_unless_the_visitor_has_pressed_pause() {
    let node = NodeId(2);
    let faults = [
        Action::Crash { node },
        Action::Isolate { node },
        Action::Heal,
    ];
    let others = [
        Gesture::PruneAll,
        Gesture::Write(None),
        Gesture::Spike,
        add(1, "jam"),
    ];
    for gesture in faults.map(Gesture::Act).into_iter().chain(others) {
        for chapter in ["merges", "tombstones", "elections", "spike"] {
            let mut visit = exploring(chapter, 0);
            assert!(
                visit.ask(Request::Gesture(gesture.clone())).running,
                "{chapter}: {gesture:?}"
            );
            visit.ask(Request::ToggleRunning);
            assert!(!visit.headline().contains("paused"));

            let mut visit = exploring(chapter, 0);
            for _ in 0..2 {
                visit.ask(Request::ToggleRunning);
            }
            assert!(
                !visit.ask(Request::Gesture(gesture.clone())).running,
                "{chapter}: {gesture:?}"
            );
            assert!(
                visit.headline().contains("The run is paused"),
                "{chapter}: {gesture:?}"
            );
            visit.ask(Request::ToggleRunning);
            assert!(!visit.headline().contains("paused"));
        }
    }
}

#[test]
fn a_write_that_the_new_leader_lacks_is_never_about_to_commit() {
    let mut visit = exploring("elections", 6);
    visit.ask(act(Action::Heal));
    let headlines: Vec<_> = (0..178)
        .map(|_| visit.skip(1).snapshot.status.clone())
        .collect();
    assert!(headlines.iter().all(|it| !it.contains("not committed yet")));
    let log = visit.engine.picture().stage.log;
    let verdicts = log.meters.iter().map(|it| (it.count, it.verdict));
    assert!(verdicts.eq([(5, Verdict::Committed), (0, Verdict::Lost)]));
    let mut overwritten = log.overwritten;
    overwritten.sort();
    assert_eq!(
        overwritten,
        [1, 2].map(|it| (NodeId(it), "by n3's entry 4".into()))
    );
    let appends = log
        .appends
        .iter()
        .map(|it| (it.from.0, it.to.0, &*it.label));
    assert_eq!(
        appends.collect::<Vec<_>>(),
        [(3, 1, "Entry 4"), (3, 2, "Entry 4")]
    );
}

#[test]
fn a_split_vote_has_arrows_to_both_candidates() {
    let arrows = exploring("split-vote", 1)
        .engine
        .picture()
        .ballot
        .unwrap()
        .arrows;
    let votes = arrows.iter().map(|it| (it.from.0, it.to.0, &*it.label));
    assert_eq!(
        votes.collect::<Vec<_>>(),
        [(1, 2, "No"), (3, 2, "Yes"), (2, 1, "No"), (4, 1, "Yes")]
    );
}

#[test]
fn the_key_tells_replicas_with_different_adds_of_one_element_apart() {
    let mut visit = Visit::of(Subject::Merges);
    visit.ask(Request::Open(RunSource::Nodes(9)));
    visit.skip(12_000);
    for node in [1, 2] {
        visit.ask(Request::Gesture(add(node, "tea")));
    }
    let mut groups = visit.engine.picture().stage.groups;
    groups.sort();
    assert_eq!(
        groups,
        [
            "1 holds eggs, milk, tea n1·4",
            "1 holds eggs, milk, tea n2·1",
            "7 hold eggs, milk, tea n1·3"
        ]
    );
}

#[test]
fn replicas_with_equal_elements_have_not_converged_until_they_have_seen_the_same_edits() {
    let mut visit = exploring("merges", 3);
    visit.gesture(remove(3, "milk"));
    let notes = visit.engine.picture().stage;
    assert_eq!(
        (&*notes.agreement, notes.is_converged),
        ("All 3 replicas hold the same elements", false)
    );
    visit.gesture(online(3, true));
    assert!(visit.engine.picture().stage.is_converged);
}

#[test]
fn a_fleet_that_keeps_spare_nodes_says_so_and_for_how_long() {
    for policy in ["hpa", "quorate"] {
        let mut visit = exploring("race", 3);
        visit.open(RunSource::Policy(policy.into()));
        let picture = visit.engine.picture();
        assert_eq!(
            picture.stage.fleet.waits.last().unwrap().1,
            "hold",
            "{policy}"
        );
        let limits = picture.decision.unwrap().columns.limits;
        assert!(limits[0].0.ends_with(" left"), "{limits:?}");
    }
}

#[cfg(feature = "mutants")]
#[test]
fn in_figure_8_an_entry_with_three_of_five_copies_is_not_committed() {
    let mut visit = Visit::of(Subject::Elections);
    visit.ask(Request::Open(RunSource::Bug(
        "commits_own_term_only".into(),
    )));
    visit.ask(Request::RemoveBug);
    visit.watch(Request::Visit(quorate_base::Micros::from_millis(4_590)));
    let meter = visit.engine.picture().stage.log.meters.pop().unwrap();
    assert_eq!(
        (meter.count, meter.voters, meter.verdict),
        (3, 5, Verdict::NotCommitted)
    );
}
