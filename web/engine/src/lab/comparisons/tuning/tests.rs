//! The sliders, as the page uses them.

use std::cell::Cell;

use super::*;
use crate::lab::protocol::stage::{Gesture, POLICIES};
use crate::lab::protocol::{Cadence, Request, RunSource};
use crate::lab::visits::Visit;
use crate::shared::subject::Subject;

fn after_the_spike() -> Visit {
    let mut visit = Visit::of(Subject::Scaling);
    visit.open(RunSource::Chapter(("spike", 5)));
    visit.ask(Request::Explore);
    visit
}

fn request(setting: Setting, startup: u64, is_dragging: bool) -> Request {
    let tuning = Tuning {
        setting: Some(setting),
        startup: Micros::from_secs(startup),
    };
    Request::Tune {
        tuning,
        is_dragging,
    }
}

const fn cooldown(seconds: u64) -> Setting {
    Setting::Cooldown(Micros::from_secs(seconds))
}

#[test]
fn the_run_is_compared_with_that_before_the_first_change_until_it_is_undone_or_moves_on() {
    let mut visit = after_the_spike();
    let (now, address) = (visit.now(), visit.link().scenario);
    visit.watch(request(cooldown(40), 20, true));
    visit.watch(request(cooldown(25), 20, false));
    assert_eq!(visit.now(), now);
    assert_eq!(
        visit.headline(),
        "With a cooldown of 25 s, the overload is 45 s shorter.\nIt costs 4.1 more node-minutes."
    );
    let note = visit.engine.picture().stage.fleet;
    let (before, after) = (&note.before.unwrap().1, &note.scores[0]);
    assert!(after.most_waiting < before.most_waiting);
    let drawn = after.waiting.iter().map(|it| it.1).max().unwrap();
    assert!(drawn.abs_diff(after.most_waiting) <= after.most_waiting / 100);

    visit.watch(Request::Undo);
    assert_eq!((visit.now(), visit.link().scenario), (now, address));
    visit.watch(request(cooldown(25), 20, false));
    assert_eq!(visit.skip(5_000).stage.fleet.before, None);
}

#[test]
fn a_drag_keeps_the_old_picture_and_simulates_only_the_last_value_of_the_selected_policy() {
    let mut visit = after_the_spike();
    visit.frame();
    let wall = Cell::new(0.0);
    let clock = || wall.replace(wall.get() + 10.0);
    for startup in [15, 10, 5] {
        visit.ask(request(cooldown(60), startup, true));
        let (cadence, wall_ms) = (Cadence::Frame, clock());
        assert!(
            visit
                .engine
                .answer(Request::Turn { cadence, wall_ms }, &clock)
                .seeking
                .is_some()
        );
        assert_eq!(
            visit.engine.picture().stage.fleet.scores[0].overloaded_seconds,
            106
        );
    }
    let behind = |visit: &mut Visit| {
        (0..3).for_each(|_| _ = visit.frame());
        let scores = visit.engine.picture().stage.fleet.scores;
        assert_eq!(scores[0].overloaded_seconds, 91);
        scores.iter().filter(|it| it.behind.is_some()).count()
    };
    assert_eq!(behind(&mut visit), 3);
    visit.ask(request(cooldown(60), 5, false));
    assert_eq!(behind(&mut visit), 0);
}

#[test]
fn each_policy_keeps_its_own_setting_and_a_lower_target_costs_more() {
    let mut visit = after_the_spike();
    visit.watch(Request::Visit(Micros::from_secs(34)));
    visit.ask(Request::Gesture(Gesture::SetLoad(400)));
    visit.skip(120_000);
    for (kind, ..) in &POLICIES[1..] {
        visit.open(RunSource::Policy((*kind).into()));
        visit.watch(request(Setting::Target(40), 20, false));
        assert!(visit.headline().contains("more node-minutes"), "{kind}");
    }
    visit.open(RunSource::Policy("hpa".into()));
    let tuning = visit.engine.picture().stage.fleet.tuning;
    assert_eq!(tuning.setting, Some(Setting::Target(40)));
}

#[test]
fn a_value_that_the_policy_refuses_changes_nothing() {
    let mut visit = after_the_spike();
    visit.open(RunSource::Policy("quorate".into()));
    let reply = visit.ask(request(Setting::Target(0), 20, false));
    assert!(reply.notice.unwrap().is_refusal() && reply.seeking.is_none());
}
