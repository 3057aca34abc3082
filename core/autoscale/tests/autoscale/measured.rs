//! Only measured work is evidence: the guarantees for `quorate`, `threshold` and users' rules, on generated fleets.

use quorate_autoscale::guard::{ChangeBudget, GuardSettings};
use quorate_autoscale::{
    Bounds, Decision, Executed, Guards, Metric, MetricName, NodeSample, NodeState, Observation,
    Policy, RuleInput, State, Strategy, decide, decide_with,
};
use quorate_base::{NodeId, Random};
use quorate_testing::scaled;

use crate::fleet::{at, nodes};

const KINDS: [&str; 3] = ["quorate", "threshold", "rule"];
/// The second at which each history starts.
const START: u64 = 100_000;

/// An autoscaler that is asked every 15 seconds. Its decisions are not carried out.
#[derive(Clone)]
struct Scaler {
    kind: &'static str,
    policy: Policy,
    state: State,
    second: u64,
}

impl Scaler {
    /// Returns an autoscaler that has seen `size` nodes at 60% for 20 minutes.
    fn settled(kind: &'static str, size: u32) -> Self {
        let guards = Guards::within(Bounds::new(1, 100_000).unwrap());
        let strategy =
            Strategy::of_kind(kind).unwrap_or_else(|| Policy::default().strategy().clone());
        let mut scaler = Self {
            kind,
            policy: Policy::new(strategy, guards).unwrap(),
            state: State::new(),
            second: START,
        };
        for _ in 0..80 {
            scaler.target(size, &[measured(size, 600)]);
        }
        scaler
    }

    /// Evaluates the fleet, and returns the target.
    fn target(&mut self, ordered: u32, groups: &[NodeSample]) -> u32 {
        let observation = fleet(ordered, groups);
        if self.kind == "rule" {
            return self.decide(&observation).target;
        }
        self.second += 15;
        quorate_autoscale::target(&self.policy, &mut self.state, &observation, at(self.second))
    }

    fn decide(&mut self, observation: &Observation) -> Decision {
        self.second += 15;
        let (policy, state, now) = (&self.policy, &mut self.state, at(self.second));
        if self.kind != "rule" {
            return decide(policy, state, observation, now);
        }
        // The rule in the documentation of `decide_with`.
        let mut rule = |input: &RuleInput<'_>| {
            let Some(cpu) = input.cpu() else {
                return Some(input.current);
            };
            Some((input.fleet.ready * u32::try_from(cpu).unwrap()).div_ceil(600))
        };
        decide_with(policy, state, observation, now, &mut rule).unwrap()
    }

    /// Returns the smallest and the largest target while the fleet stays the same for `minutes`.
    fn range(mut self, minutes: u32, ordered: u32, groups: &[NodeSample]) -> (u32, u32) {
        let targets = (0..4 * minutes).map(|_| self.target(ordered, groups));
        targets.fold((u32::MAX, 0), |(least, most), it| {
            (least.min(it), most.max(it))
        })
    }
}

fn fleet(ordered: u32, groups: &[NodeSample]) -> Observation {
    let groups = groups.iter().filter(|group| group.count > 0);
    let samples = (0..).zip(groups).map(|(index, group)| NodeSample {
        node: NodeId(index * 1_000_000),
        ..group.clone()
    });
    let observation = Observation::new(samples.collect()).unwrap();
    observation.with_ordered(ordered).unwrap()
}

/// Ready nodes with this CPU usage, little memory usage and no queue.
fn measured(count: u32, cpu: i64) -> NodeSample {
    NodeSample {
        memory: Metric::Fresh(100),
        queue: Metric::Fresh(0),
        ..nodes(0, count, NodeState::Ready, Metric::Fresh(cpu))
    }
}

fn without_sample(count: u32, state: NodeState) -> NodeSample {
    nodes(0, count, state, Metric::Absent)
}

fn between(random: &mut Random, low: u32, high: u32) -> u32 {
    low + u32::try_from(random.below((high - low + 1).into())).unwrap()
}

/// Runs `check` for each kind of policy, on fleets of 8 to 400 nodes.
fn for_generated_fleets(check: impl Fn(Scaler, u32, &mut Random, &str)) {
    for seed in 0..scaled(400) {
        for kind in KINDS {
            let random = &mut Random::new(seed);
            let size = between(random, 8, 400);
            let case = format!("{kind}, seed {seed}");
            check(Scaler::settled(kind, size), size, random, &case);
        }
    }
}

#[test]
fn a_new_node_without_a_sample_justifies_no_more_nodes() {
    for_generated_fleets(|scaler, size, random, case| {
        let busy = measured(size, between(random, 820, 1_000).into());
        let (_, justified) = scaler.clone().range(4, size, std::slice::from_ref(&busy));
        let new = between(random, 1, 2 * size);
        let has_only_memory = NodeSample {
            cpu: Metric::Absent,
            ..measured(new, 0)
        };
        let reports = [NodeState::Starting, NodeState::Ready, NodeState::Unready]
            .map(|state| without_sample(new, state));
        for report in reports.into_iter().chain([has_only_memory]) {
            let groups = [busy.clone(), report];
            let (_, most) = scaler.clone().range(4, size + new, &groups);
            assert!(
                most <= justified.max(size + new),
                "{case}: {most}, {groups:?}"
            );
            assert!(most >= justified, "{case}: {most}, {groups:?}");
        }
    });
}

#[test]
fn the_cpu_of_a_reported_start_justifies_no_more_nodes_and_no_fewer() {
    for_generated_fleets(|scaler, size, random, case| {
        let new = between(random, size / 2, 3 * size);
        let burning = NodeSample {
            state_since: Some(at(scaler.second)),
            ..measured(new, between(random, 900, 3_000).into())
        };
        // Either the old nodes share their work with the new ones, or an update has replaced them all.
        let old = measured(size, (600 * size / (size + new)).into());
        let (_, most) = scaler.clone().range(4, size + new, &[old, burning.clone()]);
        assert!(most <= size + new, "{case}: {most} after {size} + {new}");
        let replaced = NodeSample {
            count: size,
            ..burning
        };
        let range = scaler
            .clone()
            .range(4, size, std::slice::from_ref(&replaced));
        assert_eq!(range, (size, size), "{case}");
        // After five minutes it is no start-up any more.
        assert!(scaler.range(6, size, &[replaced]).1 > size, "{case}");
    });
}

#[test]
fn start_up_cpu_adds_nothing_while_the_means_of_the_old_nodes_lag() {
    for_generated_fleets(|mut scaler, size, random, case| {
        let busy = measured(size, 850);
        let ordered = scaler.target(size, std::slice::from_ref(&busy));
        let burning = NodeSample {
            state_since: Some(at(scaler.second)),
            ..measured(ordered - size, between(random, 950, 2_000).into())
        };
        let (_, without) = scaler
            .clone()
            .range(4, ordered, std::slice::from_ref(&busy));
        let (_, most) = scaler.range(4, ordered, &[busy, burning]);
        assert!(most <= without, "{case}: {most}, not {without}");
    });
}

#[test]
fn a_restart_of_old_nodes_counts_as_their_start() {
    for kind in KINDS {
        let scaler = Scaler::settled(kind, 10);
        let restarted = NodeSample {
            started_at: Some(at(1)),
            state_since: Some(at(scaler.second)),
            ..measured(10, 2_000)
        };
        assert_eq!(scaler.range(4, 10, &[restarted]), (10, 10), "{kind}");
    }
}

#[test]
fn the_start_up_cpu_of_every_update_is_left_out() {
    for kind in KINDS {
        let mut scaler = Scaler::settled(kind, 10);
        for update in 0..3 {
            let since = Some(at(scaler.second));
            for step in 0..40 {
                let nodes = NodeSample {
                    state_since: since,
                    ..measured(10, if step < 12 { 2_000 } else { 600 })
                };
                assert!(scaler.target(10, &[nodes]) <= 10, "{kind}, update {update}");
            }
        }
    }
}

#[test]
fn low_first_samples_after_an_update_do_not_hide_the_earlier_load() {
    let mut scaler = Scaler::settled("threshold", 10);
    let young = |cpu, since| NodeSample {
        state_since: Some(at(since)),
        ..measured(10, cpu)
    };
    let since = scaler.second;
    scaler.target(10, &[young(100, since)]);
    let decision = scaler.decide(&fleet(10, &[young(1_000, since)]));
    assert_eq!(decision.chain.fleet.cpu.value(), Some(600));
}

#[test]
fn idle_new_nodes_do_not_cancel_the_order_that_the_full_ones_need() {
    for seed in 0..scaled(200) {
        let random = &mut Random::new(seed);
        let size = between(random, 8, 400);
        let mut scaler = Scaler::settled("quorate", size);
        let full = measured(size, 1_000);
        let ordered = scaler.target(size, std::slice::from_ref(&full));
        let new = between(random, 1, size / 2);
        let groups = [
            full,
            measured(new, between(random, 0, 600).into()),
            without_sample(ordered - size - new, NodeState::Starting),
        ];
        assert!(
            scaler.range(4, ordered, &groups).0 >= ordered,
            "seed {seed}"
        );
    }
}

#[test]
fn nodes_that_keep_restarting_under_their_load_get_help() {
    for kind in KINDS {
        let mut scaler = Scaler::settled(kind, 10);
        let targets = (0..24).map(|_| {
            let restarted = NodeSample {
                state_since: Some(at(scaler.second - 30)),
                ..measured(10, 1_000)
            };
            scaler.target(10, &[restarted])
        });
        assert!(targets.max() > Some(10), "{kind}");
    }
}

#[test]
fn no_node_is_removed_while_over_a_quarter_is_unready_silent_or_lost() {
    for_generated_fleets(|scaler, size, random, case| {
        let absent = between(random, size / 4 + 1, size - 1);
        let unready = between(random, 0, absent);
        let silent = between(random, 0, absent - unready);
        // The other lost nodes are not listed at all.
        let starting = between(random, 0, absent - unready - silent);
        let groups = [
            measured(size - absent, 50),
            without_sample(unready, NodeState::Unready),
            without_sample(silent, NodeState::Ready),
            without_sample(starting, NodeState::Starting),
        ];
        let mut bounded = scaler.clone();
        assert_eq!(scaler.range(40, size, &groups), (size, size), "{case}");

        let guards = Guards::within(Bounds::new(1, 5).unwrap());
        bounded.policy = Policy::new(bounded.policy.strategy().clone(), guards).unwrap();
        assert_eq!(bounded.target(size, &groups), 5, "{case}");
    });
}

#[test]
fn a_few_silent_nodes_and_an_unfilled_order_block_nothing() {
    for_generated_fleets(|scaler, size, random, case| {
        let silent = between(random, 1, size / 4);
        let groups = [
            measured(size - silent, 50),
            without_sample(silent, NodeState::Ready),
        ];
        assert!(scaler.clone().range(10, size, &groups).0 < size, "{case}");
        let groups = [
            measured(size, 50),
            without_sample(size, NodeState::Starting),
        ];
        assert!(scaler.range(10, 2 * size, &groups).0 < 2 * size, "{case}");
    });
}

#[test]
fn a_few_lost_samples_remove_no_node_of_a_fleet_that_is_needed() {
    for_generated_fleets(|scaler, size, random, case| {
        let (needed, _) = scaler.clone().range(10, size, &[measured(size, 600)]);
        let silent = between(random, 1, size / 4);
        let groups = [
            measured(size - silent, 600),
            without_sample(silent, NodeState::Ready),
        ];
        assert!(scaler.range(10, size, &groups).0 >= needed, "{case}");
    });
}

#[test]
fn a_node_is_silent_only_if_it_lacks_a_metric_that_the_strategy_uses() {
    let without_memory = NodeSample {
        memory: Metric::Absent,
        ..measured(9, 50)
    };
    let groups = [measured(1, 50), without_memory];
    let least = |kind| Scaler::settled(kind, 10).range(10, 10, &groups).0;
    assert_eq!(
        [least("quorate") < 10, least("threshold") < 10],
        [true, false]
    );
}

#[test]
fn a_rule_is_held_back_only_by_the_metrics_that_it_may_read() {
    let mut leader = measured(1, 50);
    let lag = MetricName::new("lag").unwrap();
    leader.custom.insert(lag, Metric::Fresh(0));
    let others = NodeSample {
        memory: Metric::Absent,
        ..measured(9, 50)
    };
    let observation = fleet(10, &[leader, others]);
    for (reads, expected) in [
        (None, 10),
        (Some(&["cpu", "lag"][..]), 10),
        (Some(&["memory"]), 10),
        (Some(&["cpu", "queue"]), 2),
        (Some(&[]), 2),
    ] {
        let mut rule = |input: &RuleInput<'_>| {
            if let Some(names) = reads {
                input.reads_only(names.iter().copied());
            }
            Some(2)
        };
        let (policy, mut state) = (Policy::default(), State::new());
        let decision = decide_with(&policy, &mut state, &observation, at(START), &mut rule);
        assert_eq!(decision.unwrap().target, expected, "{reads:?}");
    }
}

#[test]
fn a_resize_that_ordered_shows_counts_once_whether_or_not_it_is_reported() {
    let budget = r#"[{"window_micros": 600000000, "added": {"nodes": 20}}]"#;
    for seed in 0..scaled(200) {
        let mut reported = Scaler::settled("threshold", 10);
        let guards = Guards::new(GuardSettings {
            change_budget: Some(ChangeBudget::new(serde_json::from_str(budget).unwrap()).unwrap()),
            ..GuardSettings::default()
        });
        reported.policy = Policy::new(reported.policy.strategy().clone(), guards.unwrap()).unwrap();
        let (mut silent, mut late) = (reported.clone(), reported.clone());
        let (random, mut size, mut last_change) = (&mut Random::new(seed), 10, None);
        for step in 0..120 {
            let groups = [measured(size, [100, 900][random.index(2)])];
            let to = reported.target(size, &groups);
            let others = [silent.target(size, &groups), late.target(size, &groups)];
            assert_eq!(others, [to, to], "seed {seed}, step {step}");
            if let Some(change) = last_change.take() {
                late.state.executed(&late.policy, change);
            }
            if to != size {
                let change = Executed {
                    from: size,
                    to,
                    at: at(reported.second),
                };
                reported.state.executed(&reported.policy, change);
                (size, last_change) = (to, Some(change));
            }
        }
    }
}

#[test]
fn a_resize_by_someone_else_starts_the_cooldown_but_an_observation_that_lags_does_not() {
    let mut scaler = Scaler::settled("threshold", 10);
    let targets = [(); 5].map(|()| scaler.target(12, &[measured(12, 900)]));
    assert_eq!(targets, [12, 12, 12, 12, 18]);

    let change = Executed {
        from: 12,
        to: 18,
        at: at(scaler.second),
    };
    scaler.state.executed(&scaler.policy, change);
    for ordered in [12, 12, 18] {
        scaler.target(ordered, &[measured(12, 500)]);
        assert_eq!(scaler.state.last_action(), Some(change));
    }
}

#[test]
fn the_explanation_names_the_evidence_that_is_missing() {
    let explain = |groups: &[NodeSample], ordered| {
        let mut scaler = Scaler::settled("threshold", 10);
        for _ in 0..5 {
            scaler.target(ordered, groups);
        }
        scaler.decide(&fleet(ordered, groups)).to_string()
    };
    let outage = explain(
        &[measured(2, 50), without_sample(8, NodeState::Unready)],
        10,
    );
    assert!(
        outage.contains("keeping 10 nodes, because over a quarter"),
        "{outage}"
    );
    let waiting = explain(
        &[measured(10, 900), without_sample(5, NodeState::Starting)],
        15,
    );
    assert!(
        waiting.contains("keeping 15 nodes, because nodes without a sample"),
        "{waiting}"
    );
    let burning = NodeSample {
        state_since: Some(at(START + 1_200)),
        ..measured(5, 2_000)
    };
    let warm = explain(&[measured(10, 400), burning], 15);
    assert!(
        warm.contains("CPU is at 40%") && warm.contains("start-up CPU of 5 nodes"),
        "{warm}"
    );
}
