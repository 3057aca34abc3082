//! Prepared questions about generated scenarios, against the manual's tables of additions and of times.

use quorate_base::{Micros, Random};
use quorate_testing::scaled;
use quorate_traces::LoadSpec;
use serde_json::{from_value, json};

use crate::measure::{Change, Subject};
use crate::scenario::threshold_policy;
use crate::{Action, Scenario};

const fn secs(seconds: u64) -> Micros {
    Micros::from_secs(seconds)
}

fn pick<T: Copy>(random: &mut Random, values: &[T]) -> T {
    values[random.index(values.len())]
}

/// Generates three voters with one action, which may lie beyond the end of the run.
fn generated(random: &mut Random) -> Scenario {
    let mut own = Scenario::quiet("", 3);
    own.until = secs(60);
    own.sets.fence_after = Micros::ZERO;
    own.raft.election_timeout = Micros::from_millis(pick(random, &[300, 2_000, 9_000]));
    own.raft.heartbeat_interval = Micros::from_millis(pick(random, &[50, 90]));
    own.sets.sync_interval = Micros::from_millis(pick(random, &[200, 3_000]));
    own.sets.prune.interval = secs(pick(random, &[1, 30, 900]));
    own.service.report_interval = secs(pick(random, &[1, 40]));
    own.service.startup = secs(pick(random, &[10, 200]));
    own.service.startup_jitter = secs(pick(random, &[0, 7]));
    own.service.metrics_window = secs(pick(random, &[0, 60]));
    own.service.metrics_delay = secs(pick(random, &[0, 25]));
    own.autoscale = threshold_policy(3, pick(random, &[3, 9, 9]));
    own.workload.set_operations_per_second_milli = pick(random, &[0, 500, 4_000]);
    own.workload.until = secs(pick(random, &[0, 20, 60]));
    // The voters serve 300 requests a second.
    let base = pick(random, &[150, 300, 301]);
    own.load = LoadSpec::Constant {
        requests_per_second: base,
    };
    let actions = [
        json!({ "do": "crash", "node": "leader" }),
        json!({ "do": "add", "node": 1, "element": "milk" }),
        json!({ "do": "spike", "requests_per_second": 100 }),
        json!({ "do": "heal" }),
    ];
    let mut action = actions[random.index(actions.len())].clone();
    action["at"] = json!(secs(pick(random, &[1, 28, 59, 60])));
    own.actions = vec![from_value(action).unwrap()];
    own
}

fn has_what_it_needs(subject: Subject, own: &Scenario) -> bool {
    let (timed, workload) = (&own.actions[0], &own.workload);
    let is_needed = match subject {
        Subject::Merges if workload.set_operations_per_second_milli > 0 => {
            return Micros::ZERO < workload.until && workload.until < own.until;
        }
        Subject::Merges => matches!(timed.action, Action::Add { .. }),
        Subject::Tombstones => matches!(timed.action, Action::Heal),
        Subject::Elections => matches!(timed.action, Action::Crash { .. }),
        Subject::Scaling => matches!(timed.action, Action::Spike { .. }),
    };
    is_needed && timed.at < own.until
}

#[test]
fn a_question_adds_exactly_what_the_scenario_lacks() {
    for seed in 0..scaled(10_000) {
        let own = generated(&mut Random::new(seed));
        let start = |earliest| secs(earliest).max(own.actions[0].at + secs(5));
        for subject in Subject::ALL {
            let posed = subject.pose(own.clone());
            if has_what_it_needs(subject, &own) {
                assert_eq!(posed, own, "{subject:?}");
                continue;
            }
            let (added, until) = match subject {
                Subject::Merges => {
                    let is_slow = own.workload.set_operations_per_second_milli == 500;
                    assert_eq!(posed.workload.until, start(if is_slow { 20 } else { 10 }));
                    (json!([]), posed.workload.until + secs(5))
                }
                Subject::Tombstones => {
                    let crash = json!({ "at": start(5), "do": "crash", "node": 3 });
                    let restart = json!({ "at": start(5) + secs(40), "do": "restart", "node": 3 });
                    (json!([crash, restart]), start(5) + secs(50))
                }
                Subject::Elections => {
                    let crash = json!({ "at": start(20), "do": "crash", "node": "leader" });
                    (json!([crash]), start(20) + secs(10))
                }
                Subject::Scaling => {
                    let spike =
                        json!({ "at": start(30), "do": "spike", "requests_per_second": 300 });
                    (json!([spike]), start(30) + secs(180))
                }
            };
            assert_eq!(json!(posed.actions[1..]), added, "seed {seed}");
            assert_eq!(posed.until, until, "seed {seed}, {subject:?}");
            let needs_edits = matches!(subject, Subject::Merges | Subject::Tombstones)
                && own.workload.set_operations_per_second_milli == 0
                && !has_what_it_needs(Subject::Merges, &own);
            let rate = |scenario: &Scenario| scenario.workload.set_operations_per_second_milli;
            assert_eq!(rate(&posed), if needs_edits { 2_000 } else { rate(&own) });
        }
    }
}

/// A row of the manual's table of times.
struct Times {
    quiet_start: Micros,
    jitter: Micros,
    limit: Micros,
}

/// The generated sets have no initial elements, so they take no time to copy.
fn times(subject: Subject, own: &Scenario) -> Times {
    let (service, first_election) = (&own.service, own.raft.election_timeout.times(3));
    let evaluation = own.autoscale.evaluation_interval();
    let metrics = service.metrics_window + service.metrics_delay + service.report_interval;
    let step = metrics + evaluation + service.startup + service.startup_jitter;
    let is_overloaded = matches!(
        own.load,
        LoadSpec::Constant {
            requests_per_second: 301
        }
    );
    let loses_leader = matches!(own.actions[0].action, Action::Crash { .. });
    match subject {
        Subject::Merges | Subject::Tombstones => Times {
            quiet_start: first_election.times(loses_leader.into()),
            jitter: own.sets.prune.interval.min(secs(600)),
            limit: own.sets.sync_interval.times(50),
        },
        Subject::Elections => Times {
            quiet_start: first_election,
            jitter: own.raft.heartbeat_interval,
            limit: own.raft.election_timeout.times(50),
        },
        Subject::Scaling => Times {
            quiet_start: (first_election + step.times(2) + secs(600).times(is_overloaded.into()))
                .times((own.fleet_bounds().1 > 3).into()),
            jitter: evaluation.max(service.report_interval),
            limit: step.times(5).max(secs(600)),
        },
    }
}

#[test]
fn a_run_has_the_times_of_the_manual_except_for_those_that_were_set() {
    let mut delayed = 0;
    for seed in 0..scaled(6_000) {
        let random = &mut Random::new(seed);
        let (own, subject) = (generated(random), pick(random, &Subject::ALL));
        let (posed, expected) = (subject.pose(own.clone()), times(subject, &own));
        assert_eq!(subject.patience(&posed), expected.limit.max(secs(60)));
        let is_fault = |action: &Action<_>| match subject {
            Subject::Scaling => matches!(action, Action::Spike { .. }),
            _ => subject != Subject::Merges && matches!(action, Action::Crash { .. }),
        };
        let Some(index) = posed.actions.iter().position(|it| is_fault(&it.action)) else {
            continue;
        };
        let planned = posed.actions[index].at;
        let prepared = subject.prepare(&own, &[]).unwrap();
        let at = prepared.actions[index].at;
        let delay = secs(expected.quiet_start.since(planned).0.div_ceil(1_000_000));
        assert_eq!(at, planned + delay, "seed {seed}, {subject:?}");
        assert_eq!(prepared.until, posed.until + delay, "seed {seed}");
        let faults = &prepared.faults;
        assert_eq!((faults.jitter_from, faults.jitter), (at, expected.jitter));
        delayed += u64::from(delay > Micros::ZERO);

        let pinned = format!("/actions/{index}/at");
        for (path, value) in [
            ("/faults/jitter", 0),
            ("/faults/jitter_from", 0),
            (&pinned, planned.0),
        ] {
            match subject.prepare(&own, &[Change::new(path, &value.to_string())]) {
                Ok(scenario) => {
                    let stored = json!(scenario).pointer(path).cloned();
                    assert_eq!(stored.unwrap_or(0.into()), value, "seed {seed}: {path}");
                }
                // A failover cannot be measured before there is a leader.
                Err(_) => assert!(subject == Subject::Elections && path == pinned && at > planned),
            }
        }
    }
    assert!(delayed >= 10, "{delayed}");
}
