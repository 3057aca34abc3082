//! The shrinking passes, ordered from the coarsest to the finest. Each returns whether it simplified the scenario.

use quorate_base::Micros;
use quorate_traces::LoadSpec;

use super::delta::fewer_actions;
use super::trial::{Control, NotFailing, Trial};
use crate::clients::is_client;
use crate::fuzz::Violation;
use crate::mutant::Mutant;
use crate::scenario::action::{Action, Target};
use crate::scenario::{Scenario, threshold_policy};

/// The default budget of runs for [`shrink`], which reduces a typical failure within a minute.
pub const DEFAULT_RUNS: u64 = 3_000;

/// The smallest failing scenario that was found.
#[derive(Clone, Debug, PartialEq)]
pub struct Shrunk {
    /// The reduced scenario, which was run and confirmed to fail.
    pub scenario: Scenario,
    /// The violation in the reduced scenario.
    pub violation: Violation,
    /// The number of runs that shrinking took.
    pub runs: u64,
}

/// Reduces a failing scenario while it still violates the same invariant, within a budget of `runs` runs.
///
/// `control` is called after every run and may stop the search. The result is then the smallest scenario so far.
///
/// # Errors
///
/// Fails if the scenario cannot be run, or if it runs without a violation other than an expected loss.
pub fn shrink(
    scenario: &Scenario,
    mutant: Mutant,
    runs: u64,
    control: Control<'_>,
) -> Result<Shrunk, NotFailing> {
    let mut trial = Trial::begin(scenario, mutant, runs, control)?;
    trial.truncate_after_violation();
    while !trial.is_over() {
        // Run every pass in each round, because each makes the next one cheaper.
        let passes = [
            fewer_nodes(&mut trial),
            fewer_actions(&mut trial),
            lighter_workload(&mut trial),
            default_settings(&mut trial),
            simpler_times(&mut trial),
        ];
        if !passes.contains(&true) {
            break;
        }
    }
    let mut scenario = trial.best;
    scenario.name = format!("{}, shrunk", trial.violation.invariant);
    Ok(Shrunk {
        scenario,
        violation: trial.violation,
        runs: trial.runs,
    })
}

/// Tries to remove the workers, and to reduce the voters to the smallest odd number that still fails.
fn fewer_nodes(trial: &mut Trial<'_>) -> bool {
    let mut has_shrunk = false;
    for voters in (3..=trial.best.voters).step_by(2) {
        let mut smaller = without_nodes_above(&trial.best, u64::from(voters));
        smaller.voters = voters;
        smaller.autoscale = threshold_policy(voters, voters);
        smaller.load = quiet_load(voters);
        if trial.accept(&smaller) {
            has_shrunk = true;
            break;
        }
    }
    has_shrunk
}

/// Removes the nodes above the ID `last` from the actions' lists, and drops the other actions that name such a node.
fn without_nodes_above(scenario: &Scenario, last: u64) -> Scenario {
    let remains = |node: &Target| node.id().is_none_or(|id| id.0 <= last || is_client(id));
    let mut smaller = scenario.clone();
    smaller.actions.retain_mut(|timed| {
        match &mut timed.action {
            Action::Partition { groups } => {
                for group in groups {
                    group.retain(remains);
                }
            }
            Action::CutOneWay { from, to } => {
                from.retain(remains);
                to.retain(remains);
            }
            _ => {}
        }
        let require = |node| if remains(&node) { Ok(()) } else { Err(()) };
        timed.action.clone().try_map(require).is_ok()
    });
    smaller
}

/// Tries to turn off or halve the client operations, the set operations and the load.
fn lighter_workload(trial: &mut Trial<'_>) -> bool {
    let mut has_shrunk = false;
    let changes: [fn(&mut Scenario); 6] = [
        |scenario| scenario.workload.set_operations_per_second_milli = 0,
        |scenario| scenario.workload.client_operations_per_second_milli = 0,
        |scenario| scenario.workload.set_operations_per_second_milli /= 2,
        |scenario| scenario.workload.client_operations_per_second_milli /= 2,
        |scenario| scenario.workload.elements = 1,
        |scenario| {
            scenario.load = LoadSpec::Constant {
                requests_per_second: 0,
            }
        },
    ];
    for change in changes {
        has_shrunk |= trial.accept(&changed(&trial.best, change));
    }
    has_shrunk
}

/// Tries to reset each group of settings to its default.
fn default_settings(trial: &mut Trial<'_>) -> bool {
    let mut has_shrunk = false;
    let changes: [fn(&mut Scenario, &Scenario); 11] = [
        |scenario, _| scenario.regions.clear(),
        |scenario, quiet| {
            scenario.network = quiet.network;
            scenario.raft = quiet.raft.clone();
        },
        |scenario, quiet| scenario.network.loss_permille = quiet.network.loss_permille,
        |scenario, quiet| scenario.network.duplicate_permille = quiet.network.duplicate_permille,
        |scenario, quiet| scenario.raft = quiet.raft.clone(),
        |scenario, quiet| {
            scenario.raft.max_entries_per_append = quiet.raft.max_entries_per_append;
            scenario.raft.max_inflight_appends = quiet.raft.max_inflight_appends;
        },
        |scenario, quiet| scenario.disk = quiet.disk,
        |scenario, quiet| scenario.sets = quiet.sets.clone(),
        |scenario, quiet| scenario.workload = quiet.workload.clone(),
        |scenario, quiet| scenario.service = quiet.service.clone(),
        |scenario, quiet| scenario.autoscale = quiet.autoscale.clone(),
    ];
    for change in changes {
        let quiet = Scenario::quiet("", trial.best.voters);
        has_shrunk |= trial.accept(&changed(&trial.best, |scenario| change(scenario, &quiet)));
    }
    has_shrunk
}

/// Tries to round the times of actions to the coarsest unit that still fails, and to halve long gaps between them.
fn simpler_times(trial: &mut Trial<'_>) -> bool {
    let mut has_shrunk = false;
    for unit_micros in [1_000_000, 100_000, 10_000, 1_000] {
        let rounded = changed(&trial.best, |scenario| {
            for timed in &mut scenario.actions {
                timed.at = Micros(timed.at.0.next_multiple_of(unit_micros));
            }
        });
        if trial.accept(&rounded) {
            has_shrunk = true;
            break;
        }
    }
    for index in 0..trial.best.actions.len() {
        // An accepted candidate may have been truncated, which drops its last actions.
        let Some(timed) = trial.best.actions.get(index) else {
            break;
        };
        let before = index
            .checked_sub(1)
            .map_or(Micros::ZERO, |at| trial.best.actions[at].at);
        let gap = timed.at.since(before);
        if gap < Micros::from_secs(2) {
            continue;
        }
        // Half of the gap, rounded down to milliseconds.
        let shift = Micros(gap.0 / 2 / 1_000 * 1_000);
        let earlier = changed(&trial.best, |scenario| {
            for timed in &mut scenario.actions[index..] {
                timed.at = Micros(timed.at.0 - shift.0);
            }
        });
        has_shrunk |= trial.accept(&earlier);
    }
    has_shrunk
}

fn changed(scenario: &Scenario, change: impl FnOnce(&mut Scenario)) -> Scenario {
    let mut changed = scenario.clone();
    change(&mut changed);
    changed
}

fn quiet_load(voters: u32) -> LoadSpec {
    Scenario::quiet("", voters).load
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn actions_lose_the_removed_nodes_and_keep_the_clients() {
        let mut scenario = Scenario::quiet("", 5);
        scenario.actions = from_value(json!([
            { "at": 1, "do": "cut_one_way", "from": [1, 4], "to": [2, 5] },
            { "at": 2, "do": "link", "from": 1, "to": 5, "loss_permille": 500 },
            { "at": 3, "do": "cut", "a": 1001, "b": 2 },
            { "at": 4, "do": "crash", "node": 4 },
        ]))
        .unwrap();
        let expected = json!([
            { "at": 1, "do": "cut_one_way", "from": [1], "to": [2] },
            { "at": 3, "do": "cut", "a": 1001, "b": 2 },
        ]);
        assert_eq!(json!(without_nodes_above(&scenario, 3).actions), expected);
    }
}
