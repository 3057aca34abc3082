//! Adds what a question needs to a scenario that lacks it, and refuses a scenario that cannot answer it.

use quorate_base::{Micros, NodeId};
use quorate_traces::LoadSpec;

use super::planned::PlannedFaults;
use super::{Subject, timing, units};
use crate::scenario::action::{Action, Target, TimedAction};
use crate::scenario::{Scenario, ScenarioError};

/// The time that a cluster gets to settle between a scenario's own actions and an added fault.
const SETTLING: Micros = Micros::from_secs(5);
/// The earliest time of an added fault of the leader.
pub(super) const LEADER_FAULT_AT: Micros = Micros::from_secs(20);
/// The earliest start of an added absence, and its length.
pub(super) const ABSENCE_AT: Micros = Micros::from_secs(5);
pub(super) const ABSENCE: Micros = Micros::from_secs(40);
/// How long a run is planned to last after the leader's fault, or after a return.
pub(super) const AFTERMATH: Micros = Micros::from_secs(10);
/// The longest planned run. A longer one would take minutes for each seed.
const LONGEST_RUN: Micros = Micros::from_secs(7 * 86_400);

pub(super) fn pose(subject: Subject, mut scenario: Scenario) -> Scenario {
    if is_posed(subject, &scenario) {
        return scenario;
    }
    let last_action = scenario.actions.last().map(|timed| timed.at);
    let not_before = |time: Micros| (last_action.unwrap_or_default() + SETTLING).max(time);
    if matches!(subject, Subject::Merges | Subject::Tombstones) && !has_edits(&scenario) {
        scenario.workload.set_operations_per_second_milli = 2_000;
    }
    let mut add = |at, action| scenario.actions.push(TimedAction { at, action });
    scenario.until = match subject {
        Subject::Merges => {
            scenario.workload.until = not_before(timing::editing_time(&scenario.workload));
            scenario.workload.until + SETTLING
        }
        Subject::Tombstones => {
            // Every cluster has this node, also after a change of `voters`.
            let (at, node) = (not_before(ABSENCE_AT), NodeId(3).into());
            add(at, Action::Crash { node });
            add(at + ABSENCE, Action::Restart { node });
            at + ABSENCE + AFTERMATH
        }
        Subject::Elections => {
            let (at, node) = (not_before(LEADER_FAULT_AT), Target::Leader);
            add(at, Action::Crash { node });
            at + AFTERMATH
        }
        Subject::Scaling => {
            // The spike alone takes all that the smallest fleet can serve.
            let nodes = scenario.autoscale.bounds().min_nodes();
            let requests_per_second = nodes.saturating_mul(scenario.service.capacity_per_node);
            let at = not_before(Micros::from_secs(30));
            add(
                at,
                Action::Spike {
                    requests_per_second,
                },
            );
            at + Micros::from_secs(180)
        }
    };
    scenario
}

/// Refuses a scenario whose measurements would be misleading, or would take too long.
pub(super) fn check(subject: Subject, scenario: &Scenario) -> Result<(), ScenarioError> {
    let refuse = |path: &str, what: String| {
        let path = path.into();
        Err(ScenarioError::Setting { path, what })
    };
    if subject == Subject::Scaling && matches!(scenario.load, LoadSpec::Trace(_)) {
        let what =
            "a recorded load has one answer, that of `quorate scale`, which plays the whole trace";
        return refuse("load", what.into());
    }
    if scenario.until > LONGEST_RUN {
        return refuse("", "a measured run may last at most 7 days".into());
    }
    let has_fault = subject == Subject::Elections && PlannedFaults::of(scenario).first.is_some();
    if !has_fault && !is_posed(subject, scenario) {
        let needed = match subject {
            Subject::Merges => "edits that stop (`workload.until`)",
            Subject::Tombstones => "a node that returns",
            Subject::Elections => "a fault of the leader",
            Subject::Scaling => "a change of the load",
        };
        let until = units::time(scenario.until);
        let what = format!("the question needs {needed} before the run ends at {until}");
        return refuse("", what);
    }
    if subject == Subject::Elections
        && let Some(index) = PlannedFaults::of(scenario).first_on_leader
        && scenario.actions[index].at < timing::first_election(scenario)
    {
        let earliest = units::time(timing::first_election(scenario));
        let what = format!("must be at least {earliest}, so that there is a leader to fail");
        return refuse(&format!("actions[{index}].at"), what);
    }
    Ok(())
}

/// Returns whether a scenario has what a question needs before its end.
fn is_posed(subject: Subject, scenario: &Scenario) -> bool {
    let mut actions = (scenario.actions.iter()).filter(|timed| timed.at < scenario.until);
    let workload = &scenario.workload;
    match subject {
        // While edits go on, some edit is always still spreading.
        Subject::Merges if timing::edit_rate(workload) > 0 => {
            workload.until > Micros::ZERO && workload.until < scenario.until
        }
        Subject::Merges => has_edits(scenario),
        Subject::Tombstones => actions.any(|timed| match &timed.action {
            Action::Partition { groups } => groups.len() < 2,
            Action::Restart { .. }
            | Action::RestartEmpty { .. }
            | Action::Resume { .. }
            | Action::Heal => true,
            _ => false,
        }),
        Subject::Elections => {
            // One more crash would stop a cluster that survives the scenario's own faults.
            let faults = PlannedFaults::of(scenario);
            faults.first_on_leader.is_some() || !faults.has_spare_voter
        }
        Subject::Scaling => match scenario.load {
            LoadSpec::Diurnal { .. } | LoadSpec::Trace(_) => true,
            _ => timing::first_change_of_load(scenario).is_some(),
        },
    }
}

fn has_edits(scenario: &Scenario) -> bool {
    let is_edit = |timed: &TimedAction| {
        timed.at < scenario.until
            && matches!(timed.action, Action::Add { .. } | Action::Remove { .. })
    };
    timing::edit_rate(&scenario.workload) > 0 || scenario.actions.iter().any(is_edit)
}
