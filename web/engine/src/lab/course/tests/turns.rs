//! Each goal is met by a route other than its solution, narrowly missed by another, and met by "Show me".

use std::assert_matches;

use quorate_base::{Micros, NodeId};
use quorate_sim::Action;
use quorate_testing::sweep;

use super::{open_reseeded, place};
use crate::lab::protocol::scaling::{Setting, Tuning};
use crate::lab::protocol::stage::Gesture;
use crate::lab::protocol::stories::{Goal, Phase};
use crate::lab::protocol::{Request, RunSource};
use crate::lab::scenarios::chapters::chapters;
use crate::lab::scenarios::chapters::script::{MILK, N1, N2, N3, N4, N5, add, partition, remove};
use crate::lab::visits::{Visit, act, assert_fits};
use crate::shared::subject::Subject;

const SEEDS: u64 = 40;

fn turn(subject: Subject, offset: u64) -> Visit {
    open_reseeded(&chapters(subject)[0], usize::MAX, offset)
}

fn goal(visit: &mut Visit) -> Goal {
    visit.engine.picture().story.unwrap().goal.unwrap()
}

fn switch(node: NodeId, is_online: bool) -> Gesture {
    Gesture::SetOnline { node, is_online }
}

/// The goal after these gestures, each of which runs until it pauses.
fn after(subject: Subject, offset: u64, gestures: impl IntoIterator<Item = Gesture>) -> Goal {
    let mut visit = turn(subject, offset);
    for gesture in gestures {
        assert!(
            !matches!(goal(&mut visit), Goal::Met(_)),
            "before {gesture:?}"
        );
        visit.gesture(gesture);
    }
    goal(&mut visit)
}

#[test]
fn every_goal_begins_open_is_met_by_its_solution_and_survives_a_link() {
    sweep(SEEDS, |offset| {
        for subject in Subject::ALL {
            let mut visit = turn(subject, offset);
            assert!(visit.headline().starts_with("Your turn"), "{subject:?}");
            assert_fits(&visit.headline());
            assert_matches!(goal(&mut visit), Goal::Open(_), "{subject:?}");
            visit.watch(Request::ShowMe);
            let met = goal(&mut visit);
            assert_matches!(met, Goal::Met(_), "{subject:?}: {met:?}");
            assert!(!visit.headline().starts_with("Your turn"), "{subject:?}");

            let mut other = Visit::of(subject);
            other.open(RunSource::Link(visit.link()));
            assert_eq!((place(&mut other).1, goal(&mut other)), (Phase::Turn, met));
        }
    });
}

#[test]
fn a_removal_wins_on_the_offline_replica_that_made_the_add() {
    sweep(SEEDS, |offset| {
        let edits = [add(N2, MILK), remove(N2, MILK)].map(Gesture::Act);
        let route = [switch(N2, false)]
            .into_iter()
            .chain(edits)
            .chain([switch(N2, true)]);
        assert_matches!(after(Subject::Merges, offset, route), Goal::Met(_));
    });
}

#[test]
fn a_removal_that_has_not_seen_the_add_or_comes_without_one_does_not_win() {
    sweep(SEEDS, |offset| {
        let edits = [add(N2, MILK), remove(N1, MILK)].map(Gesture::Act);
        let route = [switch(N2, false)]
            .into_iter()
            .chain(edits)
            .chain([switch(N2, true)]);
        assert_matches!(after(Subject::Merges, offset, route), Goal::Open(text) if text.starts_with("The add won"));
        let only_removed = after(Subject::Merges, offset, [Gesture::Act(remove(N1, MILK))]);
        assert_matches!(only_removed, Goal::Open(_));
    });
}

#[test]
fn the_replicas_prune_by_themselves_once_n3_is_back() {
    sweep(SEEDS, |offset| {
        let mut visit = turn(Subject::Tombstones, offset);
        visit.gesture(switch(N3, true));
        assert_matches!(goal(&mut visit), Goal::Open(_));
        visit.skip(25_000);
        assert_matches!(goal(&mut visit), Goal::Met(_));
    });
}

#[test]
fn pruning_just_after_reconnecting_is_too_early() {
    sweep(SEEDS, |offset| {
        let mut visit = turn(Subject::Tombstones, offset);
        visit.ask(Request::Gesture(switch(N3, true)));
        visit.gesture(Gesture::PruneAll);
        assert_matches!(goal(&mut visit), Goal::Missed(text) if text.starts_with("n3 needed the full state"));
    });
}

/// The goal if the leader is cut off by this action, takes a write, and is reconnected this much later.
fn healed_after(fault: Action, millis: u64, offset: u64) -> Goal {
    let mut visit = turn(Subject::Elections, offset);
    visit.ask(act(fault));
    visit.ask(Request::Gesture(Gesture::Write(None)));
    visit.skip(millis);
    visit.ask(act(Action::Heal));
    visit.skip(2_000);
    goal(&mut visit)
}

#[test]
fn a_write_of_the_minority_survives_until_the_others_elect_a_leader() {
    sweep(SEEDS, |offset| {
        let fault = || partition(&[N1, N4, N5], &[N2, N3]);
        assert_matches!(
            healed_after(Action::Isolate { node: N3 }, 100, offset),
            Goal::Met(_)
        );
        let last = (1..100)
            .take_while(|it| matches!(healed_after(fault(), 10 * it, offset), Goal::Met(_)))
            .last();
        let millis = 10 * last.unwrap();
        // The turn runs at a twentieth of real time, so the visitor has more than five seconds.
        assert!(millis > 250, "{millis}");
        let goal = healed_after(fault(), millis + 10, offset);
        assert_matches!(goal, Goal::Missed(text) if text.starts_with("C is lost"));
    });
}

#[test]
fn a_write_of_the_majority_does_not_count() {
    sweep(SEEDS, |offset| {
        let missed = healed_after(Action::Isolate { node: N1 }, 100, offset);
        assert_matches!(missed, Goal::Missed(text) if text.contains("never in danger"));
    });
}

fn tuned(cooldown: u64, startup: u64, offset: u64) -> Goal {
    let mut visit = turn(Subject::Scaling, offset);
    let tuning = Tuning {
        setting: Some(Setting::Cooldown(Micros::from_secs(cooldown))),
        startup: Micros::from_secs(startup),
    };
    let is_dragging = false;
    visit.watch(Request::Tune {
        tuning,
        is_dragging,
    });
    goal(&mut visit)
}

#[test]
fn a_faster_boot_meets_the_goal_with_a_longer_cooldown() {
    sweep(SEEDS, |offset| {
        let goal = tuned(40, 10, offset);
        assert_matches!(goal, Goal::Met(text) if text.starts_with("66 s. The second order comes at 1:30"));
    });
}

#[test]
fn an_overload_of_71_seconds_misses_the_goal() {
    sweep(SEEDS, |offset| {
        assert_eq!(
            tuned(40, 15, offset),
            Goal::Open("The fleet is overloaded for 71 s.".into())
        );
    });
}
