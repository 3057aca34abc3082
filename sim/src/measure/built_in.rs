//! The scenarios of the four questions, and what a scenario needs to answer each.
//!
//! A comparison runs a scenario hundreds of times. So each built-in one is short, and the parts of the cluster that its
//! question does not depend on have slow timers and no workload.

use quorate_autoscale::{Policy, Strategy};
use quorate_base::{Micros, NodeId};
use quorate_traces::LoadSpec;

use super::Subject;
use super::units::NEVER;
use crate::scenario::action::{Action, Target, TimedAction};
use crate::scenario::{Region, Scenario, ScenarioError, threshold_policy};

/// The time that a cluster gets to settle between a scenario's own actions and an added fault.
const SETTLING: Micros = Micros::from_secs(5);

pub(super) fn built_in(subject: Subject) -> Scenario {
    let voters = match subject {
        Subject::Merges | Subject::Elections => 5,
        Subject::Tombstones | Subject::Scaling => 3,
    };
    let mut scenario = Scenario::quiet(subject.scenario_title(), voters);
    scenario.raft.heartbeat_interval = Micros::from_secs(1);
    scenario.raft.election_timeout = Micros::from_secs(3);
    scenario.workload.client_operations_per_second_milli = 0;
    scenario.workload.set_operations_per_second_milli = 0;
    match subject {
        Subject::Merges => {
            scenario.network.loss_permille = 50;
            scenario.workload.set_operations_per_second_milli = 2_000;
        }
        Subject::Tombstones => keep_tombstones(&mut scenario),
        Subject::Elections => spread_over_regions(&mut scenario),
        Subject::Scaling => allow_scaling(&mut scenario),
    }
    pose(subject, scenario)
}

/// Makes causal stability the only reason to prune, so that a comparison can add the other reasons one at a time.
fn keep_tombstones(scenario: &mut Scenario) {
    scenario.workload.elements = 200;
    // The changes that the absent node misses are smaller than the set, so that pruning early has a price.
    scenario.workload.replacements_per_second_milli = 1_000;
    let sets = &mut scenario.sets;
    sets.sync_interval = Micros::from_secs(1);
    // The other replicas stop waiting for a fenced one.
    sets.fence_after = Micros::ZERO;
    sets.prune.interval = Micros::from_secs(2);
    sets.prune.stability_threshold = NEVER;
    sets.prune.retention = NEVER;
    sets.prune.max_tombstones = u32::MAX;
}

fn spread_over_regions(scenario: &mut Scenario) {
    let region = |name: &str, delays: &[(&str, u64)]| Region {
        name: name.into(),
        nodes: Vec::new(),
        delay_to: (delays.iter())
            .map(|&(to, millis)| (to.into(), Micros::from_millis(millis)))
            .collect(),
    };
    scenario.regions = vec![
        region("east", &[("west", 35), ("europe", 70)]),
        region("west", &[("europe", 100)]),
        region("europe", &[]),
    ];
    scenario.network.latency_min = Micros::from_millis(1);
    scenario.network.latency_max = Micros::from_millis(5);
    scenario.network.loss_permille = 150;
    scenario.raft.heartbeat_interval = Micros::from_millis(100);
    scenario.raft.election_timeout = Micros::from_millis(400);
    scenario.workload.client_operations_per_second_milli = 1_000;
    scenario.workload.reads_permille = 0;
    scenario.sets.sync_interval = Micros::from_secs(5);
}

fn allow_scaling(scenario: &mut Scenario) {
    let strategy = Strategy::of_kind("quorate").expect("the default strategy has this name");
    let guards = threshold_policy(3, 12).guards().clone();
    scenario.autoscale = Policy::new(strategy, guards).expect("the smallest fleet is not empty");
    scenario.raft.max_voters = 3;
    scenario.raft.max_learners = 0;
    scenario.sets.sync_interval = Micros::from_secs(10);
    scenario.service.startup_jitter = Micros::from_secs(20);
}

pub(super) fn pose(subject: Subject, mut scenario: Scenario) -> Scenario {
    if is_posed(subject, &scenario) {
        return scenario;
    }
    let last_action = scenario.actions.last().map(|timed| timed.at);
    let not_before =
        |seconds| (last_action.unwrap_or_default() + SETTLING).max(Micros::from_secs(seconds));
    let mut add = |at, action| scenario.actions.push(TimedAction { at, action });
    let workload = &mut scenario.workload;
    let timeout = scenario.raft.election_timeout;
    scenario.until = match subject {
        Subject::Merges => {
            if workload.set_operations_per_second_milli == 0 {
                workload.set_operations_per_second_milli = 2_000;
            }
            workload.until = not_before(10);
            workload.until
                + Micros::from_secs(15)
                    .max(Micros(scenario.sets.sync_interval.0.saturating_mul(10)))
        }
        Subject::Tombstones => {
            // Every cluster has this node, also after a change of `voters`.
            let (at, node) = (not_before(5), NodeId(3).into());
            add(at, Action::Crash { node });
            add(at + Micros::from_secs(40), Action::Restart { node });
            at + Micros::from_secs(55)
        }
        Subject::Elections => {
            let at = not_before(20).max(first_election(timeout));
            add(
                at,
                Action::Crash {
                    node: Target::Leader,
                },
            );
            at + Micros::from_secs(15).max(Micros(timeout.0.saturating_mul(10)))
        }
        Subject::Scaling => {
            // The spike alone takes all that the smallest fleet can serve.
            let nodes = scenario.autoscale.bounds().min_nodes();
            let requests_per_second = nodes.saturating_mul(scenario.service.capacity_per_node);
            let at = not_before(30);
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

/// Returns whether a scenario has what a question needs before its end.
fn is_posed(subject: Subject, scenario: &Scenario) -> bool {
    let mut actions = (scenario.actions.iter()).filter(|timed| timed.at < scenario.until);
    let workload = &scenario.workload;
    match subject {
        Subject::Merges => {
            // An edit in the last moments of a run would count as one that never arrives.
            if workload.set_operations_per_second_milli > 0
                || workload.replacements_per_second_milli > 0
            {
                return workload.until > Micros::ZERO && workload.until < scenario.until;
            }
            actions.any(|timed| matches!(timed.action, Action::Add { .. } | Action::Remove { .. }))
        }
        Subject::Tombstones => actions.any(|timed| {
            matches!(
                timed.action,
                Action::Restart { .. }
                    | Action::RestartEmpty { .. }
                    | Action::Resume { .. }
                    | Action::Heal
            )
        }),
        Subject::Elections => actions.any(TimedAction::takes_down_leader),
        Subject::Scaling => {
            let is_constant = matches!(scenario.load, LoadSpec::Constant { .. });
            !is_constant || actions.any(|timed| timed.action.changes_load())
        }
    }
}

/// Refuses a scenario whose measurements would be misleading.
pub(super) fn check(subject: Subject, scenario: &Scenario) -> Result<(), ScenarioError> {
    let refuse = |path: &str, what: String| {
        let path = path.into();
        Err(ScenarioError::Setting { path, what })
    };
    if !is_posed(subject, scenario) {
        let needed = match subject {
            Subject::Merges => "edits that stop (`workload.until`)",
            Subject::Tombstones => "a node that returns",
            Subject::Elections => "a crash or a kill of the leader",
            Subject::Scaling => "a change of the load",
        };
        let until = scenario.until;
        return refuse(
            "",
            format!("the question needs {needed} before the run ends at {until} s"),
        );
    }
    let timeout = scenario.raft.election_timeout;
    if subject == Subject::Elections
        && let Some(index) = scenario
            .actions
            .iter()
            .position(TimedAction::takes_down_leader)
        && scenario.actions[index].at < first_election(timeout)
    {
        let at = scenario.actions[index].at;
        let what = format!(
            "must be at most a third of the time before the leader's crash at {at} s, so that there is a leader to \
             crash; set /actions/{index}/at to a later time"
        );
        return refuse("raft.election_timeout", what);
    }
    Ok(())
}

/// Returns the time by which a healthy cluster has elected its first leader.
fn first_election(timeout: Micros) -> Micros {
    Micros(timeout.0.saturating_mul(3))
}
