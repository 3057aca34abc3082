//! Tests of the simulated sensors: late and averaged metrics, start-up CPU, and a noisy load.

use std::collections::{BTreeMap, BTreeSet};

use quorate_autoscale::RuleInput;
use quorate_base::Micros;
use quorate_sim::{Lab, Scenario};
use serde_json::{Value, json};

/// What a rule got in one evaluation.
#[derive(Debug, PartialEq)]
struct Seen {
    /// The CPU usage of each ready node.
    cpu: Vec<Option<i64>>,
    rps: i64,
}

/// Three nodes serve 100 requests a second each. The load rises from 150 to 240 just before the 101st second.
fn scenario(service: &Value) -> Value {
    json!({
        "version": 6, "name": "", "seed": 1, "until": 400_000_000, "voters": 3,
        "raft": { "election_timeout": 3_000_000, "heartbeat_interval": 1_000_000 },
        "sets": { "sync_interval": 10_000_000 },
        "workload": { "client_operations_per_second_milli": 0, "set_operations_per_second_milli": 0 },
        "service": service,
        "load": { "kind": "constant", "requests_per_second": 150 },
        "autoscale": {
            "strategy": { "kind": "threshold" },
            "guards": { "bounds": { "min_nodes": 3, "max_nodes": 4 } },
            "evaluation_interval_micros": "5s",
        },
        "actions": [{ "at": 100_500_000, "do": "set_load", "requests_per_second": 240 }],
    })
}

/// Runs a rule that asks for a fourth node at 200 s. Returns its input at each second.
fn watch(scenario: &Value) -> BTreeMap<u64, Seen> {
    let scenario = Scenario::parse(&scenario.to_string()).unwrap();
    let mut lab = Lab::new(scenario.for_rule(), None).unwrap();
    let mut seen = BTreeMap::new();
    let mut rule = |input: &RuleInput<'_>| {
        let ready = input
            .observation
            .nodes()
            .iter()
            .filter(|node| node.state == quorate_autoscale::NodeState::Ready);
        let cpu = ready.map(|node| node.cpu.fresh()).collect();
        let rps = input.observation.metric("rps").fresh().unwrap() / 1_000;
        seen.insert(input.now.as_secs(), Seen { cpu, rps });
        Some(if input.now.as_secs() < 200 { 3 } else { 4 })
    };
    lab.advance_with(Micros::from_secs(399), u64::MAX, Some(&mut rule));
    seen
}

/// Returns the first second in which the rule's input meets a condition.
fn first(seen: &BTreeMap<u64, Seen>, condition: impl Fn(&Seen) -> bool) -> u64 {
    *seen.iter().find(|(_, seen)| condition(seen)).unwrap().0
}

#[test]
fn a_delay_shifts_every_metric_and_leaves_a_new_node_silent_for_that_time() {
    let [prompt, late] = [json!({}), json!({ "metrics_delay": 40_000_000 })];
    let [prompt, late] = [prompt, late].map(|service| watch(&scenario(&service)));
    let shift = |condition: fn(&Seen) -> bool| first(&late, condition) - first(&prompt, condition);
    assert_eq!(shift(|seen| seen.cpu[0] == Some(800)), 40);
    assert_eq!(shift(|seen| seen.rps == 240), 40);
    assert_eq!(shift(|seen| seen.cpu.len() == 4), 0);
    assert_eq!(
        shift(|seen| seen.cpu.get(3).is_some_and(Option::is_some)),
        40
    );
    assert_eq!(
        late[&20], prompt[&20],
        "the voters have samples from the start"
    );
}

#[test]
fn a_window_turns_a_step_into_a_ramp_of_its_length() {
    let seen = watch(&scenario(&json!({ "metrics_window": 60_000_000 })));
    let cpu = |second| seen[&second].cpu[0].unwrap();
    assert_eq!([100, 170].map(cpu), [500, 800]);
    // CPU usage rises by 300 in 60 s, and the rate by 90.
    assert_eq!(cpu(140) - cpu(120), 100);
    assert_eq!(seen[&140].rps - seen[&120].rps, 30);
}

#[test]
fn only_a_new_node_reports_start_up_cpu_and_only_for_its_time() {
    for (extra, most) in [(250, 850), (700, 1_000)] {
        let service = json!({ "startup_cpu_permille": extra, "startup_cpu_time": 30_000_000 });
        let seen = watch(&scenario(&service));
        assert_eq!(seen[&20].cpu, [Some(500); 3]);
        let newest = || seen.values().filter_map(|seen| *seen.cpu.get(3)?);
        assert_eq!(newest().filter(|cpu| *cpu == most).count(), 30 / 5);
        assert_eq!(newest().next_back(), Some(600));
    }
}

#[test]
fn noise_stays_in_its_range_and_depends_on_the_seed_alone() {
    let rates = |scenario: &Value| -> Vec<i64> {
        watch(scenario)
            .range(110..)
            .map(|(_, seen)| seen.rps)
            .collect()
    };
    let mut noisy = scenario(&json!({ "load_noise_permille": 100 }));
    let first = rates(&noisy);
    let distinct: BTreeSet<i64> = first.iter().copied().collect();
    assert!(
        (216..228).contains(distinct.first().unwrap()),
        "{distinct:?}"
    );
    assert!(
        (252..=264).contains(distinct.last().unwrap()),
        "{distinct:?}"
    );
    noisy["service"]["startup"] = 1_000_000.into();
    assert_eq!(rates(&noisy), first);
    noisy["seed"] = 2.into();
    assert_ne!(rates(&noisy), first);
}

#[test]
fn a_setting_past_its_limit_is_refused_by_name() {
    for (name, limit) in [
        ("metrics_window", 600_000_000_u64),
        ("metrics_delay", 600_000_000),
        ("startup_cpu_permille", 1_000),
        ("startup_cpu_time", 3_600_000_000),
        ("load_noise_permille", 1_000),
    ] {
        let parse = |value: u64| Scenario::parse(&scenario(&json!({ name: value })).to_string());
        assert!(parse(limit).is_ok(), "{name}");
        let error = parse(limit + 1).unwrap_err().to_string();
        assert!(error.contains(&format!("service.{name}")), "{error}");
    }
}
