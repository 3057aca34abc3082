//! A rule of the user's own: what it sees, that no answer gets past a guard, and that no answer changes nothing.

use quorate_autoscale::controller::{Controller, ControllerSettings, Driver, InMemoryFleet};
use quorate_autoscale::{
    BindingRule, Change, Decision, Executed, GuardReason, Metric, NodeSample, NodeState,
    Observation, Policy, RuleInput, State, decide, decide_with,
};
use quorate_base::{Micros, NodeId, Random};
use serde_json::{Value, json};

fn policy(kind: &str, guards: &Value) -> Policy {
    serde_json::from_value(json!({ "strategy": { "kind": kind }, "guards": guards })).unwrap()
}

fn fleet(size: u32, [cpu, memory, queue]: [u64; 3]) -> Observation {
    let node = json!({
        "node": 1, "count": size, "state": "ready",
        "cpu": { "fresh": cpu }, "memory": { "fresh": memory }, "queue": { "fresh": queue },
    });
    serde_json::from_value(json!({ "nodes": [node], "ordered": size })).unwrap()
}

fn apply(policy: &Policy, state: &mut State, decision: &Decision) {
    let (from, to, at) = (decision.current, decision.target, decision.at);
    if from != to {
        state.executed(policy, Executed { from, to, at });
    }
}

/// The strategy `threshold`, as the guide describes it.
fn threshold(input: &RuleInput<'_>) -> Option<u32> {
    let (cpu, memory, queue) = (input.cpu()?, input.memory()?, input.queue()? / 1_000);
    let is_recent = |change: Executed| input.now.since(change.at) < Micros::from_secs(60);
    Some(if input.last_change.is_some_and(is_recent) {
        input.current
    } else if cpu >= 800 || memory >= 850 || queue >= 100 {
        input.current + input.current.div_ceil(2)
    } else if cpu <= 300 && memory <= 400 && queue <= 10 {
        input.current - 1
    } else {
        input.current
    })
}

#[test]
fn a_rule_that_imitates_a_strategy_gives_the_same_fleet() {
    let guards = json!({
        "bounds": { "min_nodes": 2, "max_nodes": 30 },
        "change_budget": [{ "window_micros": 600_000_000, "added": { "nodes": 9 } }],
        "flaps": {},
    });
    let (built_in, custom) = (policy("threshold", &guards), policy("custom", &guards));
    let mut changes = 0;
    for seed in 0..10 {
        let mut random = Random::new(seed);
        let (mut expected, mut state, mut size) = (State::new(), State::new(), 4);
        for step in 0..200 {
            let usage = [1_000, 500, 15_000].map(|end| random.next_u64() % end);
            let (seen, now) = (fleet(size, usage), Micros::from_secs(15 * step));
            let wanted = decide(&built_in, &mut expected, &seen, now);
            let decision = decide_with(&custom, &mut state, &seen, now, &mut threshold).unwrap();
            assert_eq!(decision.target, wanted.target, "seed {seed}, step {step}");
            apply(&built_in, &mut expected, &wanted);
            apply(&custom, &mut state, &decision);
            changes += u32::from(decision.target != size);
            size = decision.target;
        }
    }
    assert!(changes > 100, "{changes}");
}

#[test]
fn no_answer_gets_past_a_guard() {
    let (window, frozen) = (Micros::from_secs(300), 900..1_200);
    let guards = json!({
        "bounds": { "min_nodes": 3, "max_nodes": 20 },
        "change_budget": [{ "window_micros": window, "added": { "nodes": 8 }, "removed": { "nodes": 4 } }],
        "freeze": [{
            "direction": "all",
            "schedule": { "once": { "from_micros": 900_000_000, "to_micros": 1_200_000_000 } },
        }],
        "cost": { "per_day": 1_000_000 },
        "ready_share": { "permille": 500 },
    });
    let policy = policy("custom", &guards);
    for seed in 0..20 {
        let mut random = Random::new(seed);
        let (mut state, mut size, mut changes) = (State::new(), 5, Vec::new());
        for second in (0..2_400).step_by(15) {
            let answers = [0, 1, size - 1, size + 1, 21, 1 << 31, u32::MAX];
            let answer = answers[usize::try_from(random.next_u64() % 7).unwrap()];
            let (seen, now) = (fleet(size, [500, 0, 0]), Micros::from_secs(second));
            let decision = decide_with(&policy, &mut state, &seen, now, &mut |_| Some(answer));
            let decision = decision.unwrap();
            let target = decision.target;
            assert_eq!(decision.chain.proposed(), answer);
            assert_eq!(
                matches!(decision.binding, BindingRule::Guard(_)),
                target != answer
            );
            assert!((3..=20).contains(&target), "{decision}");
            assert!(target == size || !frozen.contains(&second), "{decision}");
            changes.push((now, size, target));
            changes.retain(|(at, ..)| now.since(*at) < window);
            let added: u32 = changes
                .iter()
                .map(|(_, from, to)| to.saturating_sub(*from))
                .sum();
            let removed: u32 = changes
                .iter()
                .map(|(_, from, to)| from.saturating_sub(*to))
                .sum();
            assert!(added <= 8 && removed <= 4, "seed {seed}: {changes:?}");
            apply(&policy, &mut state, &decision);
            size = target;
        }
    }
}

#[test]
fn the_rule_is_called_once_and_the_explanation_names_the_guard() {
    let policy = policy("hpa", &json!({ "bounds": { "max_nodes": 5 } }));
    let mut calls = 0;
    let mut rule = |input: &RuleInput<'_>| {
        calls += 1;
        Some(input.bounds.max_nodes() + 4)
    };
    let seen = fleet(4, [100, 0, 0]);
    let decision = decide_with(&policy, &mut State::new(), &seen, Micros::ZERO, &mut rule).unwrap();
    assert_eq!(calls, 1);
    assert_eq!(decision.binding, BindingRule::Guard(GuardReason::MaxNodes));
    assert_eq!(decision.counterfactual.unwrap().change, Change::MaxNodes(9));
    assert_eq!(
        decision.to_string(),
        "Your rule proposes 9 nodes: adding 1 node (4 to 5). A guard changed the proposal, because the fleet must \
         not be above max_nodes (5)."
    );
}

#[test]
fn the_rule_sees_no_old_future_or_negative_value() {
    let now = Micros::from_secs(2_000);
    let node = |id: u64, cpu: i64, second: u64| {
        json!({
            "node": id, "state": "ready", "cpu": { "fresh": cpu }, "sampled_at_micros": Micros::from_secs(second),
            "custom": { "own": { "fresh": cpu } },
        })
    };
    let nodes = [
        node(1, 900, 2_000),
        node(2, -1, 2_000),
        node(3, 10, 5),
        node(4, 10, 9_000),
    ];
    let seen =
        json!({ "nodes": nodes, "metrics": { "lag": { "fresh": -1 }, "jobs": { "fresh": 0 } } });
    let seen = serde_json::from_value(seen).unwrap();
    let mut rule = |input: &RuleInput<'_>| {
        assert_eq!(
            (input.cpu(), input.memory(), input.queue()),
            (Some(900), None, None)
        );
        let own = input
            .observation
            .nodes()
            .iter()
            .map(|node| node.custom("own").fresh());
        assert_eq!(own.collect::<Vec<_>>(), [Some(900), None, None, None]);
        assert_eq!(input.observation.metric("lag").fresh(), None);
        assert_eq!(input.observation.metric("jobs"), Metric::Fresh(0));
        Some(input.current)
    };
    let decision =
        decide_with(&Policy::default(), &mut State::new(), &seen, now, &mut rule).unwrap();
    assert_eq!(decision.target, 4);
    assert!(
        decision
            .chain
            .corrections
            .negative
            .contains(&"lag".to_owned())
    );
}

#[test]
fn without_an_answer_nothing_changes_even_below_the_minimum() {
    let policy = policy("custom", &json!({ "bounds": { "min_nodes": 4 } }));
    let mut state = State::new();
    let decision = decide_with(
        &policy,
        &mut state,
        &fleet(2, [0; 3]),
        Micros::ZERO,
        &mut |_| None,
    );
    assert_eq!((decision, state), (None, State::new()));

    let fleet = InMemoryFleet::new(2, Micros::ZERO, Micros::ZERO);
    let controller = Controller::new(policy, ControllerSettings::default()).unwrap();
    let mut driver = Driver::new(controller, fleet.clone(), fleet);
    driver.lead(Micros::ZERO, 1).unwrap();
    assert_eq!(
        driver.turn_with(Micros::ZERO, Some(&mut |_| None)).unwrap(),
        []
    );
    let next = Micros::from_secs(15);
    assert_eq!(driver.next_deadline(), Some(next));
    driver.turn_with(next, Some(&mut |_| Some(7))).unwrap();
    let change = driver.controller().state().last_action().unwrap();
    assert_eq!((change.from, change.to), (2, 7));
}

#[test]
fn a_stored_policy_has_no_answer_and_says_that_it_needs_its_rule() {
    let text = serde_json::to_string(&Policy::default().for_rule()).unwrap();
    let policy: Policy = serde_json::from_str(&text).unwrap();
    assert!(policy.needs_rule());
    let decision = decide(
        &policy,
        &mut State::new(),
        &fleet(4, [990, 0, 0]),
        Micros::ZERO,
    );
    assert_eq!(
        decision.to_string(),
        "The policy needs a rule, and none was passed: keeping 4 nodes."
    );
    let with_answer = json!({ "strategy": { "kind": "custom", "answer": 9 } });
    assert!(serde_json::from_value::<Policy>(with_answer).is_err());
}

#[test]
fn a_rule_sees_the_last_change_on_the_clock_of_its_decision() {
    let (policy, mut state) = (policy("custom", &json!({})), State::new());
    let (at, now) = (Micros::from_secs(9_000), Micros::from_secs(5_000));
    state.executed(&policy, Executed { from: 3, to: 4, at });
    let mut seen = None;
    decide_with(
        &policy,
        &mut state,
        &fleet(4, [500; 3]),
        now,
        &mut |input| {
            seen = input.last_change;
            Some(4)
        },
    );
    assert_eq!(seen.map(|change| change.at), Some(now));
    assert_eq!(seen, state.last_action());
}

#[test]
fn a_rule_sees_the_averages_of_the_nodes_that_report() {
    let (mut nodes, _) = fleet(2, [600, 300, 9_000]).into_parts();
    nodes.push(NodeSample::unmeasured(NodeId(7), NodeState::Ready));
    let (policy, observation) = (
        policy("custom", &json!({})),
        Observation::new(nodes).unwrap(),
    );
    let mut seen = [None; 3];
    decide_with(
        &policy,
        &mut State::new(),
        &observation,
        Micros::ZERO,
        &mut |input| {
            seen = [input.cpu(), input.memory(), input.queue()];
            Some(3)
        },
    );
    assert_eq!(seen, [600, 300, 9_000].map(Some));
}
