//! Tests of moments at which the page's text could contradict what the stage shows.

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, TimedAction};

use super::{Visit, act, add, online, remove};
use crate::lab::protocol::logs::Verdict;
use crate::lab::protocol::stage::Gesture;
use crate::lab::protocol::stories::Goal;
use crate::lab::protocol::{Request, RunSource};
use crate::shared::subject::Subject;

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
    visit.watch(Request::Visit(Micros::from_millis(4_590)));
    let meter = visit.engine.picture().stage.log.meters.pop().unwrap();
    assert_eq!(
        (meter.count, meter.voters, meter.verdict),
        (3, 5, Verdict::NotCommitted)
    );
}

#[test]
fn a_scripted_write_at_a_crashed_node_is_not_announced() {
    let mut visit = exploring("elections", 1);
    let mut scenario = visit.engine.driver.lab().scenario().clone();
    let crash = TimedAction::new(
        Micros::from_millis(1_100),
        Action::Crash { node: NodeId(1) },
    );
    scenario.actions.insert(scenario.actions.len() - 1, crash);
    visit.engine.open(scenario, quorate_sim::Mutant::NONE);
    assert!(visit.skip(1_260).snapshot.status.starts_with("n1 crashes."));
}

#[test]
fn the_headline_and_the_goal_agree_on_a_tombstone_that_returns_from_a_disk() {
    let mut visit = Visit::of(Subject::Tombstones);
    visit.open(RunSource::Chapter(("tombstones", usize::MAX)));
    let node = NodeId(1);
    for gesture in [
        online(3, true),
        Gesture::Act(Action::Crash { node }),
        Gesture::PruneAll,
        Gesture::Act(Action::Restart { node }),
    ] {
        visit.gesture(gesture);
    }
    let picture = visit.engine.picture();
    assert_eq!(
        picture.snapshot.status,
        "The tombstone of “milk” is partly pruned.\nIt is still on n1."
    );
    assert_matches!(picture.story.unwrap().goal, Some(Goal::Open(text)) if text.ends_with("still there."));
}

#[test]
fn a_tombstone_that_is_lost_in_a_crash_was_not_pruned() {
    let (node, mut losses) = (NodeId(3), 0);
    for seed in 0..8 {
        let mut visit = exploring("tombstones", 1);
        visit.open(RunSource::Seed(seed));
        visit.skip(2_750);
        // No time passes between these, so the seed decides whether the removal reaches the disk.
        visit.ask(Request::Gesture(remove(3, "milk")));
        for action in [
            Action::Crash { node },
            Action::Restart { node },
            Action::Heal,
        ] {
            visit.ask(act(action));
        }
        let picture = visit.skip(2_000);
        let is_lost = picture.snapshot.sets.replicas[2].elements.len() == 2;
        let life = picture.featured.unwrap().life;
        assert_eq!(
            (life.holders.is_empty(), life.pruned_by),
            (is_lost, vec![]),
            "seed {seed}"
        );
        losses += u32::from(is_lost);
    }
    assert!(losses > 0);
}

#[test]
fn the_goal_of_elections_asks_for_a_write_only_while_the_minority_has_a_leader() {
    let mut visit = Visit::of(Subject::Elections);
    visit.open(RunSource::Chapter(("elections", usize::MAX)));
    visit.ask(act(Action::Isolate { node: NodeId(3) }));
    for (millis, advice) in [
        (10, "Write now."),
        (1_000, "Heal, and cut the leader off again."),
    ] {
        let goal = visit.skip(millis).story.unwrap().goal;
        assert_matches!(&goal, Some(Goal::Open(text)) if text.ends_with(advice));
    }
}

#[test]
fn the_meter_calls_a_pre_vote_by_its_name() {
    for (done, label) in [(2, "Pre-votes for"), (3, "Votes for n2")] {
        let meter = exploring("pre-vote", done)
            .engine
            .picture()
            .ballot
            .unwrap()
            .meter;
        assert!(meter.label.starts_with(label), "{}", meter.label);
    }
}

#[test]
fn the_leader_has_heard_from_its_followers_recently_whatever_its_clock_says() {
    let mut visit = exploring("elections", 0);
    let (node, by) = (NodeId(1), -1_000_000);
    visit.ask(act(Action::Jump { node, by }));
    let progress = visit.skip(1_500).snapshot.log.progress.clone();
    assert_eq!(progress.len(), 4);
    assert!(
        progress
            .iter()
            .all(|peer| peer.last_heard < Micros::from_millis(200)),
        "{progress:?}"
    );
}

#[cfg(feature = "mutants")]
mod injected_bugs {
    use super::*;

    fn at_the_harm(subject: Subject, bug: &str) -> Visit {
        let mut visit = Visit::of(subject);
        visit.ask(Request::Open(RunSource::Bug(bug.into())));
        let at = visit.engine.picture().comparison.unwrap().harm_at.unwrap();
        visit.ask(Request::Visit(at));
        visit.arrive();
        visit
    }

    /// The headline without the checks of a frame, because those of a bug may be long.
    fn headline_at(visit: &mut Visit, at: Micros) -> String {
        visit.ask(Request::Visit(at));
        visit.arrive();
        visit.headline()
    }

    #[test]
    fn a_deleted_element_that_is_back_is_not_said_to_stay_deleted() {
        let mut visit = at_the_harm(Subject::Tombstones, "forgetting_raises_floor");
        let later = visit.now() + Micros::from_secs(1);
        assert_eq!(
            headline_at(&mut visit, later),
            "“milk” is back in the classic OR-Set.\nIn Quorate's set, it is on n3."
        );
    }

    #[test]
    fn an_idle_fleet_is_not_said_to_scale_past_its_maximum() {
        let mut visit = at_the_harm(Subject::Scaling, "bounds_hold");
        let harm_at = visit.now();
        assert!(visit.headline().contains("but the maximum is"));
        headline_at(&mut visit, Micros(1));
        visit.ask(Request::Gesture(Gesture::SetLoad(0)));
        assert!(!headline_at(&mut visit, harm_at).contains("but the maximum is"));
        assert_eq!(visit.engine.picture().comparison.unwrap().harm_at, None);
    }

    #[test]
    fn a_bug_that_is_only_caught_says_what_differs() {
        let mut visit = at_the_harm(Subject::Merges, "reports_end_with_epoch");
        let comparison = visit.engine.picture().comparison.unwrap();
        assert!(
            comparison
                .harm
                .as_ref()
                .unwrap()
                .contains("version vector is empty"),
            "{comparison:?}"
        );
        assert_eq!(comparison.rows[0].without, "all hold");
        assert_ne!(comparison.rows[0].with, "all hold");
    }
}
