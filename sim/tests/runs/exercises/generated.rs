//! Compares the judge with the oracle on random answers, and changes random answers in every place.

use std::collections::BTreeSet;

use quorate_base::{Micros, Random};
use quorate_sim::exercise::{Exercise, Outcome};
use quorate_sim::{Lab, Scenario};
use quorate_testing::scaled;
use serde_json::{Value, json};

use super::oracle::Oracle;
use super::{exercise, grade, on, read, with_actions};

const ALLOWED: [&str; 13] = [
    "crash",
    "restart",
    "pause",
    "resume",
    "isolate",
    "heal",
    "campaign",
    "transfer",
    "write",
    "add",
    "remove",
    "prune_all",
    "/service/startup",
];

/// Random actions from 2 s on, and the time of the last in milliseconds.
fn actions(random: &mut Random) -> (Vec<(u64, Value)>, u64) {
    let (mut at, mut actions) = (2_000, Vec::new());
    for _ in 0..3 + random.below(8) {
        at += [1, 20, 400][usize::try_from(random.below(3)).unwrap()];
        // n1 leads at first, so most of what is interesting happens to it.
        let node = 1 + random.below(2) * random.below(5);
        let kind = ALLOWED[usize::try_from(random.below(12)).unwrap()];
        let action = match kind {
            "heal" | "prune_all" => json!({ "do": kind }),
            // Each element is added once, because a snapshot hides the tombstones of one that is in the set.
            "add" => json!({ "do": kind, "node": node, "element": format!("tea{at}") }),
            "remove" => json!({ "do": kind, "node": node, "element": "milk" }),
            _ => on(kind, node),
        };
        actions.push((at, action));
        if random.chance(300) {
            actions.push((at, on("write", 1)));
        }
    }
    (actions, at)
}

fn conditions(random: &mut Random) -> Vec<Value> {
    let mut node = || 1 + random.below(5);
    vec![
        json!({ "leader": 1 }),
        json!({ "leader": node() }),
        json!({ "committed": "A" }),
        json!({ "committed": "C" }),
        json!({ "lost": "A" }),
        json!({ "holds": "milk" }),
        json!({ "holds": "milk", "nodes": [node()] }),
        json!({ "lacks": "milk", "nodes": [node()] }),
        json!({ "tombstones": { "at_most": 0 } }),
        json!({ "tombstones": { "at_least": 1 }, "nodes": [node()] }),
        json!({ "fleet": { "at_least": 5, "at_most": 5 } }),
    ]
}

#[test]
fn the_judge_agrees_with_the_oracle_in_a_batch_and_in_the_laboratory() {
    let (mut seen, mut fleeting) = (BTreeSet::new(), 0);
    for seed in 0..scaled(1_200_u64).max(60) {
        let mut random = Random::new(seed);
        let (added, last) = actions(&mut random);
        let millis = last - random.below(2) * random.below(last - 2_000)
            + random.below(2) * random.below(1_500);
        let moment = Micros::from_millis(millis);
        let task = |condition: &Value| {
            let mut task = exercise(json!([condition]), &ALLOWED);
            task["seed"] = seed.into();
            task
        };
        let answer = with_actions(&task(&json!({ "leader": 1 })), &added);
        let oracle = Oracle::watch(&answer, moment);
        let mut lab = Lab::new(read(&answer), None).unwrap();
        lab.seek(moment);
        lab.continue_seek(u64::MAX);
        for (position, condition) in conditions(&mut random).iter().enumerate() {
            let task = task(condition);
            let grade = grade(&task, &with_actions(&task, &added), Some(millis));
            let is_met = oracle.is_met(condition);
            assert_eq!(
                grade.outcome == Outcome::Met,
                is_met,
                "seed {seed}, {condition}: {grade:?}"
            );
            assert_eq!(
                Exercise::new(read(&task)).unwrap().judge(lab.world()),
                grade,
                "seed {seed}"
            );
            seen.insert((position, is_met));
            fleeting += u32::from(oracle.holds_at_first(condition) && !is_met);
        }
    }
    assert_eq!(
        seen.len(),
        22,
        "each condition is both met and open: {seen:?}"
    );
    assert!(fleeting > 0);
}

/// Lists the path of every number and flag.
fn leaves(tree: &Value, path: &str) -> Vec<String> {
    let below = |(name, value): (String, &Value)| leaves(value, &format!("{path}/{name}"));
    match tree {
        Value::Object(fields) => fields
            .iter()
            .map(|(name, value)| (name.clone(), value))
            .flat_map(below)
            .collect(),
        Value::Array(items) => (items.iter().enumerate())
            .map(|(at, item)| (at.to_string(), item))
            .flat_map(below)
            .collect(),
        Value::Number(_) | Value::Bool(_) => vec![path.into()],
        _ => Vec::new(),
    }
}

#[test]
fn a_change_of_any_value_or_the_loss_of_any_action_of_the_exercise_is_rejected() {
    let (later, _) = actions(&mut Random::new(1));
    let task = read(&with_actions(
        &exercise(json!([{ "leader": 3 }]), &ALLOWED),
        &later,
    ));
    let exercise = Exercise::new(task.clone()).unwrap();
    let tree: Value = serde_json::from_str(&task.to_json()).unwrap();
    let mut rejected = 0;
    for path in leaves(&tree, "") {
        let mut changed = tree.clone();
        let value = changed.pointer_mut(&path).unwrap();
        *value = value.as_bool().map_or_else(
            || json!(value.as_i64().unwrap() + 1_000),
            |flag| json!(!flag),
        );
        let Ok(answer) = Scenario::parse(&changed.to_string()) else {
            continue;
        };
        let is_free = path == "/service/startup";
        assert_eq!(exercise.departure(&answer).is_none(), is_free, "{path}");
        rejected += u32::from(!is_free);
    }
    assert!(rejected > 50, "{rejected}");
    for position in 0..task.actions.len() {
        let mut answer = task.clone();
        answer.actions.remove(position);
        assert!(exercise.departure(&answer).is_some(), "{position}");
    }
}
