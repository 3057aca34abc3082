//! The rows of `vectors.json` (sources and licence inside the file).

use super::{action, merge, preempt};
use crate::policy::nomad::action::DRY_RUN_COUNT;
use crate::policy::nomad::merge::Vote;
use crate::policy::nomad::strategy::direction;
use crate::policy::nomad::{Action, Check, Direction, Reason};
use crate::policy::vectors::rows;

const VECTORS: &str = include_str!("vectors.json");

#[test]
fn every_strategy() {
    for row in rows(VECTORS, "strategies") {
        let check: Check = row.read("check");
        check.validate().unwrap();
        let action = check.run(row.read("count"), &row.read::<Vec<f64>>("samples"));
        row.states("direction", &action.direction);
        row.states("wanted", &action.wanted());
        row.states("reason", &action.reason.map(|reason| reason.to_string()));
    }
}

#[test]
fn every_direction() {
    for row in rows(VECTORS, "directions") {
        let (factor, threshold) = (row.read("factor"), row.read("threshold"));
        row.states(
            "direction",
            &direction(row.read("count"), factor, threshold),
        );
    }
}

#[test]
fn every_cap() {
    for row in rows(VECTORS, "caps") {
        let mut capped = action(Direction::Up, row.read("count"));
        capped.cap(row.read("min"), row.read("max"));
        let original = capped.meta.count_original;
        assert_eq!(capped.reason.is_some(), original.is_some());
        row.states("capped", &capped.count);
        row.states("original", &original);
    }
}

#[test]
fn every_merge() {
    for row in rows(VECTORS, "merges") {
        let votes: Vec<(String, Option<Direction>, i64)> = row.read("votes");
        let actions: Vec<Option<Action>> = votes
            .iter()
            .map(|(_, direction, count)| direction.map(|direction| action(direction, *count)))
            .collect();
        let votes: Vec<Vote<'_>> = votes
            .iter()
            .zip(&actions)
            .map(|((group, ..), action)| Vote {
                group,
                action: action.as_ref(),
            })
            .collect();
        row.states("winner", &merge(&votes));
    }
}

#[test]
fn a_cap_keeps_the_reason_that_it_replaces() {
    let direction = Direction::Up;
    let mut capped = Action {
        reason: Some(Reason::WithinBounds { direction }),
        ..action(direction, 0)
    };
    capped.cap(4, 9);
    capped.cap(6, 9);
    assert_eq!(
        capped.reason.unwrap().to_string(),
        "capped count from 4 to 6 to stay within limits"
    );
    let history: Vec<String> = capped
        .meta
        .reason_history
        .iter()
        .map(Reason::to_string)
        .collect();
    assert_eq!(
        history,
        [
            "scaling up because metric is within bounds",
            "capped count from 0 to 4 to stay within limits"
        ]
    );
    assert_eq!(capped.meta.count_original, Some(4));
}

#[test]
fn a_cap_without_a_reason_has_no_history() {
    let mut capped = action(Direction::Up, 1);
    capped.cap(4, 9);
    assert_eq!(capped.meta.reason_history, []);
}

#[test]
fn the_count_of_a_dry_run_is_not_capped() {
    let mut dry = action(Direction::Up, DRY_RUN_COUNT);
    dry.cap(2, 9);
    assert_eq!(dry.count, DRY_RUN_COUNT);
}

#[test]
fn preempt_takes_the_safer_one_from_either_side() {
    let (down, none) = (action(Direction::Down, 3), action(Direction::None, 0));
    let (up, more) = (action(Direction::Up, 5), action(Direction::Up, 6));
    for (riskier, safer) in [(&down, &none), (&none, &up), (&down, &up), (&up, &more)] {
        assert_eq!(preempt(riskier, safer), safer);
        assert_eq!(preempt(safer, riskier), safer);
    }
}
