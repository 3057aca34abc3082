//! Turns the form "Set an exercise" and the present moment into an exercise. An error says what to correct in the form.

use quorate_base::{Micros, NodeId};
use quorate_sim::exercise::settings::slider_path;
use quorate_sim::exercise::{Exercise, Grading, Outcome};
use quorate_sim::measure::{Measure, Subject, Unit};
use quorate_sim::observer::Invariant;
use quorate_sim::{Bound, Condition, Goal, Mutant, Scenario, ScenarioError, parse_seconds};

use super::EVENTS_PER_CHUNK;
use crate::lab::driver::Driver;
use crate::lab::protocol::exercise::{Draft, DraftCondition, KINDS, PERMITS, POLICY_SLIDER};
use crate::lab::scenarios::chapters::chapter_of;
use crate::lab::scenarios::policies::tuning_of;

/// The exercise of a submitted form, until it is known whether waiting alone solves it.
#[derive(Debug)]
pub(crate) struct Candidate {
    exercise: Exercise,
    waiting: Grading,
}

impl Candidate {
    pub(crate) fn new(draft: &Draft, driver: &Driver) -> Result<Self, String> {
        let exercise = exercise_of(draft, driver)?;
        let waiting = exercise.grading_of_waiting(driver.trace.as_ref());
        let waiting = waiting.map_err(|error| explain(&error))?;
        Ok(Self { exercise, waiting })
    }

    /// How much of the run has been simulated, in thousandths.
    pub(crate) fn progress(&self) -> u32 {
        u32::try_from(self.waiting.progress()).unwrap_or(1_000)
    }

    /// Simulates while `in_time` returns true. Once that has ended, returns the exercise or why it is refused.
    pub(crate) fn advance(
        &mut self,
        in_time: &dyn Fn() -> bool,
    ) -> Option<Result<Exercise, String>> {
        while self.waiting.advance(EVENTS_PER_CHUNK).is_none() && in_time() {}
        let grade = self.waiting.grade()?;
        if grade.outcome != Outcome::Met {
            return Some(Ok(self.exercise.clone()));
        }
        let facts = grade
            .conditions
            .iter()
            .map(|finding| match &*finding.found {
                "" => finding.wanted.clone(),
                found => format!("{} ({found})", finding.wanted),
            });
        Some(Err(format!(
            "A student would have nothing to do: at {} s, without any action, {}. Change the conditions.",
            grade.at,
            facts.collect::<Vec<_>>().join(", and ")
        )))
    }
}

/// The exercise that starts at the run's present moment.
fn exercise_of(draft: &Draft, driver: &Driver) -> Result<Exercise, String> {
    let (mut scenario, now) = (driver.lab().scenario().clone(), driver.lab().now());
    if driver.mutant != Mutant::NONE {
        return Err("An exercise cannot have an injected bug. Remove the bug first.".into());
    }
    if draft.text.trim().is_empty() {
        return Err("Write the task, such as “Make n3 the leader.”".into());
    }
    let numbered = draft.conditions.iter().zip(1..);
    let read =
        |(row, number)| condition(row).map_err(|what| format!("Condition {number}: {what}."));
    let mut goal = Goal::new(
        draft.text.trim(),
        numbered.map(read).collect::<Result<_, _>>()?,
    );
    goal.from = Some(now);
    goal.allow = allowed(draft, &scenario)?;
    scenario.until = parse_seconds(draft.until.trim())
        .filter(|until| *until > now)
        .ok_or_else(|| {
            format!("The run must end at a time in seconds after this moment, {now} s.")
        })?;
    let last = if draft.keeps_later_actions {
        scenario.until
    } else {
        now
    };
    // The visitor's own later actions are those of a solution that they have tried and rewound.
    scenario
        .actions
        .retain(|timed| timed.at <= now || timed.at <= last && driver.script.contains(timed));
    if draft.keeps_later_actions {
        add_later_steps(&mut scenario, now);
    }
    scenario.name = "Exercise".into();
    scenario.goal = Some(goal);
    Exercise::new(scenario).map_err(|error| explain(&error))
}

/// Adds the remaining steps of a chapter, whose scenario gets the action of a step only when the reader takes it.
fn add_later_steps(scenario: &mut Scenario, now: Micros) {
    // The visitor's turn belongs to its chapter, but has no steps.
    let Some(chapter) = chapter_of(scenario) else {
        return;
    };
    if chapter.turn.is_some_and(|turn| turn.name == scenario.name) {
        return;
    }
    for (index, step) in chapter.steps.iter().enumerate() {
        let pause = chapter.time(index);
        let Some(action) = step.task.action().map(Into::into) else {
            continue;
        };
        let mut taken = scenario.actions.iter().filter(|timed| timed.at >= pause);
        let is_taken = taken.any(|timed| timed.at <= now && timed.action == action);
        let is_due = (now..scenario.until).contains(&pause);
        if is_due && !is_taken && scenario.check_action(&action).is_ok() {
            step.task.schedule(pause, scenario);
        }
    }
}

fn allowed(draft: &Draft, scenario: &Scenario) -> Result<Vec<String>, String> {
    let permits = draft
        .permits
        .iter()
        .filter_map(|position| PERMITS.get(*position));
    let names = permits.flat_map(|(_, names)| names.iter().copied());
    let resolve = |name| match name {
        POLICY_SLIDER => (tuning_of(scenario).setting)
            .and(slider_path(scenario))
            .map(String::from)
            .ok_or("This scaling policy has no slider. Allow something else."),
        _ => Ok(name.to_owned()),
    };
    let allow: Vec<String> = names.map(resolve).collect::<Result<_, _>>()?;
    if allow.is_empty() {
        return Err("Choose at least one thing that a student may do.".into());
    }
    Ok(allow)
}

fn condition(row: &DraftCondition) -> Result<Condition, String> {
    let value = row.value.trim();
    let kind = KINDS.iter().find(|kind| kind.key == row.kind);
    let expected = || {
        format!(
            "enter a value such as “{}”",
            kind.map_or("", |kind| kind.example)
        )
    };
    let bound = || {
        let number = Some(value.parse().map_err(|_| expected())?);
        let mut bound = Bound::default();
        if row.kind.ends_with("at_most") {
            bound.at_most = number;
        } else {
            bound.at_least = number;
        }
        Ok::<_, String>(bound)
    };
    let nodes = || {
        let names = row.nodes.split([',', ' ']).filter(|name| !name.is_empty());
        let nodes: Option<Vec<_>> = names.map(node).collect();
        nodes.ok_or("name nodes as in “n1, n3”, or leave that field empty for every node")
    };
    Ok(match row.kind {
        _ if value.is_empty() => return Err(expected()),
        "leader" => Condition::Leader {
            leader: node(value).ok_or_else(expected)?,
        },
        "committed" => Condition::Committed {
            committed: value.to_ascii_uppercase(),
        },
        "lost" => Condition::Lost {
            lost: value.to_ascii_uppercase(),
        },
        "holds" => Condition::Holds {
            holds: value.into(),
            nodes: nodes()?,
        },
        "lacks" => Condition::Lacks {
            lacks: value.into(),
            nodes: nodes()?,
        },
        "tombstones_at_most" | "tombstones_at_least" => Condition::Tombstones {
            tombstones: bound()?,
            nodes: nodes()?,
        },
        "fleet_at_most" | "fleet_at_least" => Condition::Fleet { fleet: bound()? },
        "violated" => {
            let found = Invariant::ALL.into_iter().find(|it| it.title() == value);
            Condition::Violated {
                violated: found.map_or_else(|| value.into(), |it| it.name().into()),
            }
        }
        name => {
            let measure = measure(name).ok_or_else(expected)?;
            if lacks_unit(measure, value) {
                return Err(format!("add a unit, as in “{value} s” or “{value} ms”"));
            }
            Condition::Limit {
                measure: name.into(),
                at_most: measure.parse(value).ok_or_else(expected)?,
            }
        }
    })
}

fn measure(name: &str) -> Option<Measure> {
    let mut measures = Subject::ALL.into_iter().flat_map(Subject::measures);
    measures.find(|measure| measure.name() == name).copied()
}

/// A plain 500 would mean seconds, and so accept every answer to an exercise that meant milliseconds.
fn lacks_unit(measure: Measure, value: &str) -> bool {
    measure.unit() == Unit::Seconds && value.parse::<f64>().is_ok_and(|it| it > 0.0)
}

fn node(name: &str) -> Option<NodeId> {
    name.trim_start_matches(['n', 'N']).parse().ok().map(NodeId)
}

/// Replaces the path in an error with the name of the form's field.
fn explain(error: &ScenarioError) -> String {
    let ScenarioError::Setting { path, what } = error else {
        return format!("{error}.");
    };
    let position = (path.strip_prefix("goal.all["))
        .and_then(|rest| rest.split(']').next()?.parse::<usize>().ok());
    match position {
        Some(position) => format!("Condition {}: {what}.", position + 1),
        None if path == "goal.text" => format!("The task {what}."),
        None => format!("{error}."),
    }
}
