//! The result of judging an answer, and the rules that combine its conditions.

use quorate_base::Micros;
use serde::Serialize;

use super::Exercise;
use super::conditions::{Values, broken};
use crate::notice::Recording;
use crate::observer::Invariant;
use crate::scenario::{Condition, Goal};
use crate::world::World;
use crate::{wire_enum, wire_struct};

/// The time between two looks at the conditions while they must stay steady. Counting tombstones after every event
/// would take too long in a large set.
pub(super) const LOOK_INTERVAL: Micros = Micros::from_millis(50);

/// Whether an answer meets the goal of an exercise, and why not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Grade {
    /// The result.
    pub outcome: Outcome,
    /// The simulated time at which the answer was judged.
    pub at: Micros,
    /// What keeps the goal from being met, apart from its conditions.
    pub obstacle: Option<String>,
    /// The state of each condition, in the goal's order.
    pub conditions: Vec<Finding>,
}

/// The result of an answer to an exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// The answer meets the goal.
    Met,
    /// It keeps the rules of the exercise, but does not meet the goal.
    NotMet,
    /// It changes something that the exercise does not allow, so it was not run.
    Rejected,
}

/// The state of one condition of a goal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// Whether the condition holds.
    pub met: bool,
    /// The condition in words, such as `n3 leads`.
    pub wanted: String,
    /// What the run has, such as `n1 leads`. It is empty if that would only repeat the condition.
    pub found: String,
}

wire_struct!(Grade {
    outcome,
    at,
    obstacle,
    conditions
});
wire_enum!(Outcome { 0 Met, 1 NotMet, 2 Rejected });
wire_struct!(Finding { met, wanted, found });

impl Grade {
    /// Returns the grade of an answer that is not run, for this reason.
    pub fn rejected(goal: &Goal, reason: String) -> Self {
        let open = |condition| Finding::new(condition, false, String::new());
        Self {
            outcome: Outcome::Rejected,
            at: Micros::ZERO,
            obstacle: Some(reason),
            conditions: goal.all.iter().map(open).collect(),
        }
    }

    /// Returns the grade of an answer whose nodes have an injected bug.
    pub fn with_bug(goal: &Goal) -> Self {
        Self::rejected(goal, "the answer has an injected bug".into())
    }
}

impl Finding {
    pub(super) fn new(condition: &Condition, met: bool, found: String) -> Self {
        let wanted = condition.wanted();
        Self { met, wanted, found }
    }
}

/// Judges the present moment of a world, with the values of its whole run.
pub(super) fn judge(exercise: &Exercise, world: &World, values: &Values) -> Grade {
    let (goal, at) = (exercise.goal(), world.now());
    // A link names only a time, so a moment includes all the events of its instant.
    if world.next_time().is_some_and(|next| next <= at) {
        let mut world = unwatched(world);
        while world.step_until(at) {}
        return judge(exercise, &world, values);
    }
    let find = |condition: &Condition| condition.find(world, values);
    let mut grade = Grade {
        outcome: Outcome::NotMet,
        at,
        obstacle: violation(goal, world).or_else(|| earliness(exercise, at)),
        conditions: goal.all.iter().map(find).collect(),
    };
    let is_met =
        |grade: &Grade| grade.obstacle.is_none() && grade.conditions.iter().all(|it| it.met);
    // After a violation that the goal asks for, the kernel promises nothing, so there is no later state to judge.
    if is_met(&grade) && !world.is_violated() {
        look_ahead(goal, world, values, &mut grade);
    }
    if is_met(&grade) {
        grade.outcome = Outcome::Met;
    }
    grade
}

/// Names a violated invariant that the goal does not ask for.
pub(super) fn violation(goal: &Goal, world: &World) -> Option<String> {
    let is_asked = |name: &str| asked_violations(goal).any(|asked| asked == name);
    let name = broken(world).find(|name| !is_asked(name))?;
    Some(format!(
        "the invariant “{}” is violated",
        Invariant::title_of(name)
    ))
}

pub(super) fn asked_violations(goal: &Goal) -> impl Iterator<Item = &str> {
    goal.all.iter().filter_map(|condition| match condition {
        Condition::Violated { violated } => Some(violated.as_str()),
        _ => None,
    })
}

/// An earlier moment would leave out a part of the exercise, as if the answer had removed it.
fn earliness(exercise: &Exercise, at: Micros) -> Option<String> {
    let (start, last) = (exercise.start(), exercise.last_action());
    if at < start {
        return Some(format!("the exercise starts only at {start} s"));
    }
    (at < last).then(|| format!("the exercise's last action comes only at {last} s"))
}

/// Runs a copy of the world on without further actions, and opens the conditions that stop holding first.
///
/// Otherwise an answer could pick the instant before a tombstone arrives, or before a leader is deposed.
fn look_ahead(goal: &Goal, world: &World, values: &Values, grade: &mut Grade) {
    let end = world.now() + goal.steady;
    let mut taken = world.edited_scenario().actions;
    taken.retain(|timed| timed.at <= world.now());
    let mut world = unwatched(world);
    world.adopt_actions(&taken);
    world.end_at(end);
    let mut at = world.now();
    while at < end && grade.obstacle.is_none() && grade.conditions.iter().all(|it| it.met) {
        at = end.min(at + LOOK_INTERVAL);
        while !world.is_violated() && world.step_until(at) {}
        let later = |found| format!("it does not last: at {at} s, {found}");
        grade.obstacle = violation(goal, &world).map(later);
        for (condition, finding) in goal.all.iter().zip(&mut grade.conditions) {
            let Finding { met, found, .. } = condition.find(&world, values);
            if !met {
                (finding.met, finding.found) = (false, later(found));
            }
        }
    }
}

/// Copies a world without what only a page needs.
fn unwatched(world: &World) -> World {
    let mut world = world.clone();
    world.set_recording(Recording::Off);
    world.env.watcher = None;
    world.env.election_watcher = None;
    world
}
