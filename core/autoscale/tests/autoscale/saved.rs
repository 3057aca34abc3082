//! Saved state that another version wrote, or that is damaged.
use quorate_autoscale::controller::{
    Controller, ControllerSettings, ControllerState, Driver, InMemoryFleet,
};
use quorate_autoscale::{Executed, Policy, Saved, State, decide};
use quorate_base::{Micros, Random};
use serde_json::{Value, json};

use super::every::{fleets, policies};

/// The state of an autoscaler that has run for a while.
fn state_after_a_while(policy: &Policy) -> State {
    let mut day = fleets::Day::new(11);
    let mut state = State::new();
    let mut size = 6;
    for evaluation in 0..60 {
        let now = Micros(policy.evaluation_interval().0 * evaluation) + Micros::from_secs(1_000);
        let decision = decide(policy, &mut state, &day.observe(size, now), now);
        let (from, to) = (decision.current, decision.target);
        state.executed(policy, Executed { from, to, at: now });
        size = to.clamp(1, 60);
    }
    state
}

/// The state of a controller with an order that is open.
fn controller_state(policy: &Policy) -> ControllerState {
    let controller = Controller::new(policy.clone(), ControllerSettings::default()).unwrap();
    let fleet = InMemoryFleet::new(6, Micros::from_secs(20), Micros::from_secs(500));
    let mut driver = Driver::new(controller, fleet.clone(), fleet.clone());
    driver.lead(Micros::ZERO, 1).unwrap();
    for turn in 1..400 {
        fleet.set_load(if turn < 100 { 5_000 } else { 100 });
        driver.turn(Micros::from_secs(15 * turn)).unwrap();
        if driver.controller().open_order().is_some() {
            break;
        }
    }
    driver.controller().save().clone()
}

/// Fields whose value may be a variant with content.
const VARIANTS: [&str; 8] = [
    "able_to_scale",
    "last_action",
    "phase",
    "reason",
    "reason_history",
    "scaling_active",
    "state",
    "strategy",
];

/// Puts a field that no version has into every object that may have more fields, and counts them.
fn add_everywhere(tree: &mut Value, path: &str) -> usize {
    match tree {
        Value::Object(fields) => {
            let added: usize = fields
                .iter_mut()
                .map(|(name, value)| add_everywhere(value, name))
                .sum();
            // The one field of these names a variant: there cannot be another.
            if fields.len() == 1 && VARIANTS.contains(&path) {
                return added;
            }
            fields.insert("weather".into(), json!({ "wind": [added, null] }));
            added + 1
        }
        Value::Array(entries) => entries
            .iter_mut()
            .map(|entry| add_everywhere(entry, path))
            .sum(),
        _ => 0,
    }
}

#[test]
fn what_a_newer_version_remembers_is_kept() {
    for (name, policy) in policies::all() {
        let state = state_after_a_while(&policy);
        let mut tree = serde_json::to_value(&state).unwrap();
        let added = add_everywhere(&mut tree, "");
        assert!(added > 5, "{name}");
        let saved = Saved::<State>::read(&tree.to_string()).unwrap();
        assert_eq!(saved.memory, state, "{name}");
        assert_eq!(saved.unknown().count(), added, "{name}");
        assert_eq!(
            serde_json::from_str::<Value>(&saved.write()).unwrap(),
            tree,
            "{name}"
        );
        // Who does not care reads it as it is.
        assert_eq!(
            serde_json::from_value::<State>(tree).unwrap(),
            state,
            "{name}"
        );
    }
}

#[test]
fn what_a_newer_controller_remembers_is_kept() {
    let state = controller_state(&policies::all()[1].1);
    let mut tree = serde_json::to_value(&state).unwrap();
    assert!(tree["open"].is_object(), "{tree}");
    let added = add_everywhere(&mut tree, "");
    let saved = Saved::<ControllerState>::read(&tree.to_string()).unwrap();
    assert_eq!((saved.unknown().count(), &saved.memory), (added, &state));
    assert_eq!(serde_json::from_str::<Value>(&saved.write()).unwrap(), tree);
}

#[test]
fn what_is_forgotten_takes_its_fields_with_it() {
    let text = r#"{"strategy": {"hpa": {"recommendations": [{"replicas": 4, "at_micros": 7, "by": 1}],
        "metric": "cpu"}}, "guards": {"clock": 9, "zone": "a"}}"#;
    let mut saved = Saved::<State>::read(text).unwrap();
    let mut unknown: Vec<_> = saved.unknown().collect();
    unknown.sort_unstable();
    let entry = "strategy.hpa.recommendations[0].by";
    assert_eq!(unknown, ["guards.zone", "strategy.hpa.metric", entry]);
    saved.memory = State::new();
    let tree: Value = serde_json::from_str(&saved.write()).unwrap();
    assert_eq!(
        (&tree["strategy"], &tree["guards"]["zone"]),
        (&json!("none"), &json!("a"))
    );
}

/// Every number of a tree, with its path.
fn numbers(tree: &Value, path: &str, found: &mut Vec<(String, String)>) {
    match tree {
        Value::Object(fields) => {
            for (name, value) in fields {
                let dot = if path.is_empty() { "" } else { "." };
                numbers(value, &format!("{path}{dot}{name}"), found);
            }
        }
        Value::Array(entries) => {
            for (index, value) in entries.iter().enumerate() {
                numbers(value, &format!("{path}[{index}]"), found);
            }
        }
        Value::Number(_) => {
            let pointer = path.replace(['.', '['], "/").replace(']', "");
            found.push((path.to_owned(), format!("/{pointer}")));
        }
        _ => {}
    }
}

#[test]
fn a_damaged_state_is_refused_with_the_path_of_the_mistake() {
    for (name, policy) in policies::all() {
        let tree = serde_json::to_value(state_after_a_while(&policy)).unwrap();
        let mut found = Vec::new();
        numbers(&tree, "", &mut found);
        assert!(found.len() > 10, "{name}");
        let step = 1 + found.len() / 60;
        for (path, pointer) in found.into_iter().step_by(step) {
            let mut damaged = tree.clone();
            *damaged.pointer_mut(&pointer).unwrap() = json!("so, \"]}\\");
            for text in [damaged.to_string(), format!("{damaged:#}")] {
                let error = Saved::<State>::read(&text).unwrap_err();
                assert_eq!(error.path, path, "{name}: {error}");
                assert!(error.to_string().contains(&path));
            }
        }
    }
}

#[test]
fn a_state_that_breaks_off_is_refused() {
    let text = serde_json::to_string(&state_after_a_while(&policies::all()[2].1)).unwrap();
    for end in (0..text.len()).step_by(7) {
        let error = Saved::<State>::read(&text[..end]).unwrap_err();
        assert_eq!(error.line, 1, "{error}");
    }
    let error = Saved::<State>::read(r#"{"last_action": {"from": 4}}"#).unwrap_err();
    assert_eq!(
        error.to_string(),
        "line 1, column 27: last_action: missing field `to`"
    );
}

/// The ends of the kinds of numbers.
fn strange_number(random: &mut Random) -> Value {
    let ends = [
        json!(0),
        json!(1),
        json!(u32::MAX),
        json!(i64::MIN),
        json!(i64::MAX),
        json!(u64::MAX),
    ];
    ends[random.index(ends.len())].clone()
}

/// Numbers of the right kind that no program has written: an answer comes all the same.
#[test]
fn a_state_with_strange_numbers_is_answered() {
    let mut random = Random::new(3);
    for (name, policy) in policies::all() {
        let tree = serde_json::to_value(state_after_a_while(&policy)).unwrap();
        let mut found = Vec::new();
        numbers(&tree, "", &mut found);
        for _ in 0..150 {
            let mut strange = tree.clone();
            for _ in 0..3 {
                let (_, pointer) = &found[random.index(found.len())];
                *strange.pointer_mut(pointer).unwrap() = strange_number(&mut random);
            }
            let Ok(mut saved) = Saved::<State>::read(&strange.to_string()) else {
                continue;
            };
            let mut day = fleets::Day::new(random.next_u64());
            for now in [1_000, 2_000, 2_015].map(Micros::from_secs) {
                let seen = day.observe(6, now);
                let decision = decide(&policy, &mut saved.memory, &seen, now);
                assert!(decision.target <= 100, "{name}: {decision}");
            }
        }
    }
}

#[test]
fn a_change_in_the_wrong_unit_still_starts_the_cooldown() {
    let policy = Policy::default();
    let start = Micros::from_secs(1_740_960_000);
    let later = start + Micros::from_secs(15);
    for has_decided in [true, false] {
        for divisor in [1, 1_000, 1_000_000] {
            let (mut day, mut state) = (fleets::Day::new(11), State::new());
            if has_decided {
                decide(&policy, &mut state, &day.observe(4, start), start);
            }
            let at = Micros(start.0 / divisor);
            state.executed(&policy, Executed { from: 4, to: 6, at });
            decide(&policy, &mut state, &day.observe(6, later), later);
            assert_eq!(state.last_action().unwrap().at, start, "{divisor}");
        }
    }
}

#[test]
fn an_early_change_in_milliseconds_counts_once() {
    let start = Micros::from_secs(1_740_990_000);
    let later = start + Micros::from_secs(15);
    for (name, policy) in policies::all() {
        let [right, converted] = [start, Micros(start.0 / 1_000)].map(|at| {
            let (mut day, mut state) = (fleets::Day::new(11), State::new());
            state.executed(&policy, Executed { from: 4, to: 6, at });
            decide(&policy, &mut state, &day.observe(6, later), later);
            state
        });
        assert_eq!(converted, right, "{name}");
    }
}

#[test]
fn repeating_the_last_change_before_each_decision_changes_nothing() {
    let start = Micros::from_secs(1_740_990_000);
    for (name, policy) in policies::all() {
        // The program reports microseconds, milliseconds, or 0 for an unknown time.
        for unit in [1, 1_000, u64::MAX] {
            let [once, repeated] = [false, true].map(|repeats| {
                let (mut day, mut state) = (fleets::Day::new(11), State::new());
                let (mut size, mut last, mut resizes) = (4, None, 0);
                for evaluation in 0..200 {
                    let now = start + policy.evaluation_interval().times(evaluation);
                    if let Some(change) = last.filter(|_| repeats) {
                        state.executed(&policy, change);
                    }
                    // A repeated report still states the requested size, so both runs must know that.
                    let seen = day.observe(size, now).with_ordered(size).unwrap();
                    let target = quorate_autoscale::target(&policy, &mut state, &seen, now);
                    if target != size {
                        let at = Micros(now.0 / unit);
                        let change = Executed {
                            from: size,
                            to: target,
                            at,
                        };
                        state.executed(&policy, change);
                        (size, last, resizes) = (target, Some(change), resizes + 1);
                    }
                }
                (resizes, size, state.last_action())
            });
            assert_eq!(repeated, once, "{name}, {unit}");
        }
    }
}

#[test]
fn an_equal_change_at_a_later_time_in_milliseconds_starts_a_new_cooldown() {
    let (policy, mut day, mut state) = (Policy::default(), fleets::Day::new(11), State::new());
    for now in [1_740_990_000, 1_740_993_600].map(Micros::from_secs) {
        decide(&policy, &mut state, &day.observe(4, now), now);
        let at = Micros(now.0 / 1_000);
        state.executed(&policy, Executed { from: 4, to: 6, at });
        assert_eq!(state.last_action().unwrap().at, now);
    }
}

#[test]
fn repeating_the_last_change_informs_a_new_strategy_and_a_new_budget() {
    let at = Micros::from_secs(1_740_990_000);
    let change = Executed { from: 4, to: 6, at };
    let window = json!({ "window_micros": 3_600_000_000_u64, "added": { "nodes": 2 } });
    let policy = json!({ "strategy": { "kind": "hpa" }, "guards": { "change_budget": [window] } });
    let policy: Policy = serde_json::from_value(policy).unwrap();
    let [mut expected, mut switched] = [State::new(), State::new()];
    expected.executed(&policy, change);

    switched.executed(
        &serde_json::from_value(json!({ "strategy": { "kind": "threshold" } })).unwrap(),
        change,
    );
    assert_ne!(switched, expected);
    for _ in 0..2 {
        switched.executed(&policy, change);
        assert_eq!(switched, expected);
    }
}

#[test]
fn an_equal_change_at_a_later_time_starts_a_new_cooldown() {
    let (policy, mut state) = (Policy::default(), State::new());
    for at in [100, 200].map(Micros::from_secs) {
        state.executed(&policy, Executed { from: 4, to: 6, at });
        assert_eq!(state.last_action().unwrap().at, at);
    }
}
