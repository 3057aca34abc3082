//! The times of a measured run: the quiet start that warms the cluster up, the phase of the fault, and how long a run
//! may go on until its question is answered.
//!
//! They depend on the settings that a comparison changes, so they are fitted after those changes.

use quorate_base::Micros;
use quorate_traces::LoadSpec;

use super::Subject;
use super::planned::PlannedFaults;
use crate::scenario::action::{Target, TimedAction, load_at};
use crate::scenario::{Scenario, WorkloadSpec};

/// The time in which the usual strategies give up the nodes that they added for the backlog of a cold start.
const SCALE_IN_TIME: Micros = Micros::from_secs(600);
/// The most that a seed delays the fault.
const MAX_JITTER: Micros = Micros::from_secs(600);
/// A generous size of one element in a sync message, apart from a length that the workload sets.
const ELEMENT_BYTES: u64 = 100;

/// Delays the question's fault until the cluster is warm, and lets each seed draw its phase. `is_set` tells whether the
/// user has changed the setting at a path, which then stays. Returns the time of the fault if it was delayed.
pub(super) fn fit(
    subject: Subject,
    scenario: &mut Scenario,
    is_set: &dyn Fn(&str) -> bool,
) -> Option<Micros> {
    if subject == Subject::Merges {
        if !is_set("/workload/until") {
            edit_after_first_copy(scenario);
        }
        return None;
    }
    let planned = start(subject, scenario)?;
    let is_pinned = |(index, timed): (usize, &TimedAction)| {
        timed.at == planned && is_set(&format!("/actions/{index}/at"))
    };
    let is_pinned = is_set("/load/at_s") || scenario.actions.iter().enumerate().any(is_pinned);
    // A flash crowd begins at a whole second.
    let missing = whole_seconds(warm_up(subject, scenario).since(planned));
    let delay = if is_pinned { Micros::ZERO } else { missing };
    scenario.delay(planned, delay);
    if scenario.faults.jitter == Micros::ZERO && !is_set("/faults/jitter") {
        scenario.faults.jitter = period(subject, scenario).min(MAX_JITTER);
    }
    if !is_set("/faults/jitter_from") {
        scenario.faults.jitter_from = planned + delay;
    }
    (delay > Micros::ZERO).then_some(planned + delay)
}

/// Returns how long a run may go on after its planned end.
pub(super) fn patience(subject: Subject, scenario: &Scenario) -> Micros {
    let time = match subject {
        Subject::Merges | Subject::Tombstones => {
            scenario.sets.sync_interval.times(50) + first_copy(scenario)
        }
        Subject::Elections => scenario.raft.election_timeout.times(50),
        Subject::Scaling => SCALE_IN_TIME.max(scaling_step(scenario).times(5)),
    };
    whole_seconds(time.clamp(Micros::from_secs(60), Micros::from_secs(86_400)))
}

/// Returns the time by which a healthy cluster has elected its first leader.
pub(super) fn first_election(scenario: &Scenario) -> Micros {
    scenario.raft.election_timeout.times(3)
}

/// Returns a generous estimate of the time in which all replicas receive the set's initial elements.
pub(super) fn first_copy(scenario: &Scenario) -> Micros {
    let (workload, network, sets) = (&scenario.workload, &scenario.network, &scenario.sets);
    if workload.replacements_per_second_milli == 0 {
        return Micros::ZERO;
    }
    let round_trip = scenario.longest_latency().times(2) + scenario.disk.sync_max;
    // A lost batch, or a lost acknowledgement, waits for the following sync rounds.
    let repair = Micros(
        sets.sync_interval
            .times(4 * u64::from(network.loss_permille))
            .0
            / 1_000,
    );
    let batches = u64::from(workload.elements.div_ceil(sets.batch_events));
    let bytes = u64::from(workload.elements) * (ELEMENT_BYTES + u64::from(workload.element_bytes));
    let transfer = bytes.checked_div(network.bytes_per_second).unwrap_or(0);
    sets.sync_interval.times(2)
        + (round_trip.times(2) + repair).times(batches)
        + Micros::from_secs(transfer)
}

/// Returns the rate of all edits of the set, in thousandths per second.
pub(super) fn edit_rate(workload: &WorkloadSpec) -> u64 {
    u64::from(workload.set_operations_per_second_milli)
        + u64::from(workload.replacements_per_second_milli)
}

/// Returns how long the edits are measured: ten seconds, or as long as ten edits take.
pub(super) fn editing_time(workload: &WorkloadSpec) -> Micros {
    Micros::from_secs(10.max(10_000_u64.div_ceil(edit_rate(workload).max(1))))
}

/// Returns when the load first changes before the end of the run. An action at time zero only sets the initial load.
pub(super) fn first_change_of_load(scenario: &Scenario) -> Option<Micros> {
    let actions = (scenario.actions.iter()).filter(|timed| timed.action.changes_load());
    let mut times = actions.map(|timed| timed.at);
    let crowd = match scenario.load {
        LoadSpec::FlashCrowd { at_s, .. } => Some(Micros::from_secs(at_s)),
        LoadSpec::Constant { .. } => None,
        // These change all the time.
        LoadSpec::Diurnal { .. } | LoadSpec::Trace(_) => return None,
    };
    let first = (times.find(|at| *at > Micros::ZERO).into_iter()).chain(crowd);
    first.min().filter(|at| *at < scenario.until)
}

/// Returns the time of the first fault or change of load that the question measures.
pub(super) fn start(subject: Subject, scenario: &Scenario) -> Option<Micros> {
    match subject {
        Subject::Merges => None,
        Subject::Tombstones => Some(scenario.actions[PlannedFaults::of(scenario).first?].at),
        Subject::Elections => PlannedFaults::of(scenario).time(scenario),
        Subject::Scaling => first_change_of_load(scenario),
    }
}

/// Lengthens the edits, so that enough of them follow the copying of the initial elements.
fn edit_after_first_copy(scenario: &mut Scenario) {
    let (copy, planned) = (first_copy(scenario), scenario.workload.until);
    if copy > Micros::ZERO && planned > Micros::ZERO {
        let missing = (copy + editing_time(&scenario.workload)).since(planned);
        scenario.delay(planned, missing);
    }
}

/// Returns the time after which the cluster no longer shows that it has just started.
fn warm_up(subject: Subject, scenario: &Scenario) -> Micros {
    let names_leader = (scenario.actions.iter()).any(|timed| timed.action.names(Target::Leader));
    match subject {
        Subject::Tombstones if names_leader => first_copy(scenario).max(first_election(scenario)),
        Subject::Merges | Subject::Tombstones => first_copy(scenario),
        Subject::Elections => first_election(scenario),
        Subject::Scaling if scenario.fleet_bounds().1 == scenario.voters => Micros::ZERO,
        Subject::Scaling => {
            // Only the voters run at first. A strategy may need two steps to reach the size that fits the load.
            let growth = first_election(scenario) + scaling_step(scenario).times(2);
            if starts_overloaded(scenario) {
                growth + SCALE_IN_TIME
            } else {
                growth
            }
        }
    }
}

/// Returns the longest time from a change of the load until the nodes that were ordered for it serve.
fn scaling_step(scenario: &Scenario) -> Micros {
    let service = &scenario.service;
    let metrics = service.metrics_window + service.metrics_delay + service.report_interval;
    let decision = metrics + scenario.autoscale.evaluation_interval();
    decision + service.startup + service.startup_jitter
}

fn starts_overloaded(scenario: &Scenario) -> bool {
    let (LoadSpec::Constant {
        requests_per_second: base,
    }
    | LoadSpec::FlashCrowd { base, .. }) = scenario.load
    else {
        return false;
    };
    let capacity = u64::from(scenario.voters) * u64::from(scenario.service.capacity_per_node);
    load_at(&scenario.actions, Micros::ZERO, base.saturating_mul(1_000)) > capacity * 1_000
}

/// Returns the period of the slowest timer that the subject's measures depend on.
fn period(subject: Subject, scenario: &Scenario) -> Micros {
    match subject {
        // Sync rounds come at random times.
        Subject::Merges | Subject::Tombstones => scenario.sets.prune.interval,
        Subject::Elections => scenario.raft.heartbeat_interval,
        Subject::Scaling => {
            (scenario.service.report_interval).max(scenario.autoscale.evaluation_interval())
        }
    }
}

fn whole_seconds(time: Micros) -> Micros {
    Micros::from_secs(time.0.div_ceil(1_000_000))
}
