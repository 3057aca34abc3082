//! Goals: how they are read, which answers they accept, and a comparison of the judge with an oracle.

mod generated;
mod oracle;
mod reading;
mod wrong_answers;

use quorate_base::Micros;
use quorate_sim::Scenario;
use quorate_sim::exercise::{Exercise, Grade};
use serde_json::{Value, json};

/// Five idle nodes. n1 leads from the start, and every node has milk.
fn tree(goal: Value) -> Value {
    let mut tree = json!({
        "version": 6, "name": "Exercise", "seed": 5, "until": 10_000_000, "voters": 5,
        "load": { "kind": "constant", "requests_per_second": 100 },
        "autoscale": { "strategy": { "kind": "threshold" }, "guards": { "bounds": { "min_nodes": 5, "max_nodes": 5 } } },
        "workload": { "client_operations_per_second_milli": 0, "set_operations_per_second_milli": 0 },
        "actions": [
            { "at": 0, "do": "campaign", "node": 1 },
            { "at": 100_000, "do": "add", "node": 1, "element": "milk" },
        ],
    });
    tree["goal"] = goal;
    tree
}

/// That cluster as an exercise that starts at 2 s.
fn exercise(all: Value, allow: &[&str]) -> Value {
    let mut goal = json!({ "text": "Solve it.", "allow": allow, "from": 2_000_000 });
    goal["all"] = all;
    tree(goal)
}

fn read(tree: &Value) -> Scenario {
    Scenario::parse(&tree.to_string()).unwrap()
}

/// Adds actions, each with its time in milliseconds, after those of the same instant.
fn with_actions(tree: &Value, added: &[(u64, Value)]) -> Value {
    let mut tree = tree.clone();
    let actions = tree["actions"].as_array_mut().unwrap();
    for (millis, action) in added {
        let mut action = action.clone();
        action["at"] = (millis * 1_000).into();
        actions.push(action);
    }
    actions.sort_by_key(|action| action["at"].as_u64());
    tree
}

fn on(kind: &str, node: u64) -> Value {
    json!({ "do": kind, "node": node })
}

fn grade(exercise: &Value, answer: &Value, millis: Option<u64>) -> Grade {
    let exercise = Exercise::new(read(exercise)).unwrap();
    let moment = millis.map(Micros::from_millis);
    let grading = exercise.grading(read(answer), moment, None);
    grading.unwrap().finish()
}
