//! Turns the form "Set an exercise" and the present moment into an exercise. An error says what to correct in the form.

use quorate_base::NodeId;
use quorate_sim::exercise::Exercise;
use quorate_sim::measure::{Measure, Subject, Unit};
use quorate_sim::observer::Invariant;
use quorate_sim::{Bound, Condition, Goal, Mutant, Scenario, ScenarioError, parse_seconds};

use super::slider_path;
use crate::lab::driver::Driver;
use crate::lab::protocol::exercise::{Draft, DraftCondition, KINDS, PERMITS, POLICY_SLIDER};
use crate::lab::scenarios::policies::tuning_of;

/// The exercise that starts at the run's present moment.
pub(crate) fn exercise_of(draft: &Draft, driver: &Driver) -> Result<Exercise, String> {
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
    scenario.name = "Exercise".into();
    scenario.goal = Some(goal);
    Exercise::new(scenario).map_err(|error| explain(&error))
}

fn allowed(draft: &Draft, scenario: &Scenario) -> Result<Vec<String>, String> {
    let permits = draft
        .permits
        .iter()
        .filter_map(|position| PERMITS.get(*position));
    let names = permits.flat_map(|(_, names)| names.iter().copied());
    let resolve = |name| match name {
        POLICY_SLIDER if tuning_of(scenario).setting.is_none() => {
            Err("This scaling policy has no slider. Allow something else.".to_owned())
        }
        POLICY_SLIDER => Ok(slider_path(scenario).to_owned()),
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
