//! A step of the clock freezes no strategy and no guard.

use quorate_autoscale::{
    Executed, Metric, NodeSample, NodeState, Observation, State, Strategy, target,
};
use quorate_base::{Micros, Random};
use quorate_testing::scaled;
use serde_json::{Value, json};

use super::{START, Scaled};
use crate::every::{fleets::Day, policies};
use crate::fleet::{at, nodes};

const HOUR: Micros = at(3_600);
const WEEK: Micros = HOUR.times(7 * 24);

/// Every strategy, with every guard and setting that stores a time.
fn with_all_timers() -> Vec<Value> {
    let guards = json!({
        "bounds": { "max_nodes": 40 },
        "change_budget": [{ "window_micros": 600_000_000, "added": { "nodes": 20 } }],
        "cost": { "per_hour": 35_000, "per_day": 800_000 },
        "distrust": {},
        "flaps": {},
    });
    let mut all: Vec<_> = policies::all().iter().map(|(_, it)| json!(it)).collect();
    all.extend([
        json!({ "strategy": { "kind": "quorate" }, "guards": guards }),
        json!({ "strategy": { "kind": "kpa" }, "guards": { "bounds": { "min_nodes": 0 } } }),
    ]);
    all
}

/// The state, without the one time that is meant to stay on the earlier clock. KEDA's cache of its schedule is left out
/// too, because it is only used for the dates that it names.
fn stored(state: &State) -> Value {
    let mut tree = json!(state);
    tree.as_object_mut().unwrap().remove("reported_at_micros");
    if let Some(windows) = tree.pointer_mut("/strategy/keda/windows") {
        windows.take();
    }
    tree
}

/// One autoscaler's clock is a week fast until it is corrected, and the other's was always right. From then on the two
/// must have the same state. So this test also fails for a time that is added to the state later, and is not moved.
#[test]
fn after_a_step_the_state_is_that_of_a_clock_that_was_always_right() {
    for (seed, policy) in
        (0..scaled(100)).flat_map(|seed| with_all_timers().into_iter().map(move |it| (seed, it)))
    {
        let step_at = 5 + Random::new(seed).below(150);
        let run = |error: Micros| {
            let (mut scaled, mut day) = (Scaled::new(policy.clone(), 6), Day::new(seed));
            let interval = scaled.policy.evaluation_interval();
            // No time passes during the step.
            let times = (0..=step_at).map(|it| START + error + interval.times(it));
            for now in times.chain([START + interval.times(step_at)]) {
                // Without `ordered`, the state also has the time since which the size has differed.
                let observation = day.observe(scaled.size.max(1), now);
                let size = target(&scaled.policy, &mut scaled.state, &observation, now);
                scaled.resize(size, now);
            }
            stored(&scaled.state)
        };
        assert_eq!(run(WEEK), run(Micros::ZERO), "seed {seed}: {policy}");
    }
}

fn serving(size: u32, work_milli: u32) -> Observation {
    let cpu = Metric::Fresh((work_milli / size).min(1_000).into());
    let sample = NodeSample {
        memory: Metric::Fresh(0),
        queue: Metric::Fresh(0),
        ..nodes(1, size, NodeState::Ready, cpu)
    };
    Observation::new(vec![sample]).unwrap()
}

/// Returns the size after the work has changed from `before` to `after`, at the moment at which the clock fails.
fn final_size(kind: &str, [before, after]: [u32; 2], clock: impl Fn(u64) -> Micros) -> u32 {
    let mut scaled = Scaled::new(json!({ "strategy": { "kind": kind } }), 12);
    for minute in 0..130 {
        let work = if minute <= 10 { before } else { after };
        scaled.follow(serving(scaled.size, work), clock(minute));
    }
    scaled.size
}

#[test]
fn every_strategy_follows_the_load_after_any_step() {
    for seed in 0..scaled(100) {
        let step = Random::new(seed).span(HOUR.times(3), WEEK.times(100));
        let right = |minute| START + at(60 * minute);
        let set_back = |minute| right(minute) - if minute > 10 { step } else { Micros::ZERO };
        let wrong_once = |minute| right(minute) + if minute == 10 { step } else { Micros::ZERO };
        let restarted = |minute: u64| {
            minute
                .checked_sub(11)
                .map_or(right(minute), |it| at(60 * it))
        };
        for kind in Strategy::ALL_KINDS {
            for clock in [&set_back as &dyn Fn(u64) -> Micros, &wrong_once, &restarted] {
                let grown = final_size(kind, [11_500, 30_000], clock);
                let shrunk = final_size(kind, [11_500, 1_000], clock);
                assert!(
                    grown >= 30 && shrunk <= 5,
                    "{kind}, {seed}: {grown}, {shrunk}"
                );
            }
        }
    }
}

#[test]
fn a_cooldown_keeps_its_length_and_the_explanation_names_the_step() {
    let mut scaled = Scaled::new(json!({ "strategy": { "kind": "threshold" } }), 4);
    scaled.decide(serving(4, 30_000), START);
    let change = Executed {
        from: 4,
        to: 6,
        at: START,
    };
    let mut decide_at = |second| {
        // This host reports its last change before every decision.
        scaled.state.executed(&scaled.policy, change);
        scaled.decide(serving(6, 30_000), START - HOUR + at(second))
    };
    let [first, waiting, last] = [0, 59, 60].map(&mut decide_at);
    assert_eq!([first.target, waiting.target, last.target], [6, 6, 9]);
    let ending =
        "(60 s left). The clock went back by 3600 s, so all waits continue from the new time.";
    assert!(first.to_string().ends_with(ending), "{first}");
    assert!(waiting.chain.corrections.is_empty());
}

#[test]
fn one_wrong_time_neither_spends_nor_frees_the_budget_of_a_day() {
    // The budget is that of ten nodes for the whole day. Twelve can run only for its first hours.
    let policy =
        json!({ "strategy": { "kind": "hpa" }, "guards": { "cost": { "per_day": 240_000 } } });
    let spent = |wrong: Micros| {
        let mut scaled = Scaled::new(policy.clone(), 10);
        let sizes = (0..1_440).map(|minute| {
            let error = if minute == 300 { wrong } else { Micros::ZERO };
            scaled.follow(serving(scaled.size, 9_600), START + at(60 * minute) + error)
        });
        sizes.sum::<u32>() / 60
    };
    let usual = spent(Micros::ZERO);
    for hours in [3, 20, 26, 9_000] {
        let node_hours = spent(HOUR.times(hours));
        assert!(
            node_hours.abs_diff(usual) <= 6,
            "{hours}: {node_hours}, {usual}"
        );
    }
}
