//! The JSON Schema of scenarios says the same as the program that reads them.
//!
//! The documents come out of the schema itself: every action, every strategy, every guard and every choice
//! within them, as it is and with each of its values changed.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fs;

use jsonschema::Validator;
use quorate_sim::{Scenario, presets};
use quorate_testing::sampled;
use serde_json::{Map, Value, json};

/// What a schema cannot say: how one field relates to another, in the words of the program.
const RELATIONS: [&str; 26] = [
    "bands must be contiguous",
    "a band needs a lower or an upper bound",
    "a freeze window from",
    "a link needs two different ends",
    "a step needs lower_bound or upper_bound",
    "and below the election timeout",
    "at least 4 times service.report_interval",
    "cost needs per_hour, per_day or both",
    "is below the low one",
    "is larger than max_nodes",
    "is not an initial voter",
    "must limit additions, removals or both",
    "min_nodes (5) alone costs more than",
    "must be at least latency_min",
    "must be at least raft.election_timeout",
    "must be at least sync_min",
    "must be at least the number of voters",
    "_down (",
    "must be at most 1000 minus reads_permille",
    "must name at least one metric",
    "needs five fields",
    "not a fleet-wide metric in metrics",
    "targets and steps have",
    "one band must have no",
    "the band from",
    "there is no n",
];

struct Schema {
    tree: Value,
    validator: Validator,
}

impl Schema {
    fn load() -> Self {
        let text = include_str!("../../../docs/scenario.schema.json");
        let tree: Value = serde_json::from_str(text).unwrap();
        let validator = jsonschema::validator_for(&tree).unwrap();
        Self { tree, validator }
    }

    /// Both take the document, or both refuse it; only relations are the program's alone.
    /// Returns whether both take it.
    fn agrees(&self, document: &Value, what: &str) -> bool {
        let complaint = self.validator.iter_errors(document).next();
        match (complaint, Scenario::parse(&document.to_string())) {
            (None, Ok(_)) => true,
            (Some(_), Err(_)) => false,
            (Some(complaint), Ok(_)) => {
                panic!("{what}: the program takes it, the schema does not: {complaint}")
            }
            (None, Err(error)) => {
                let error = error.to_string();
                let is_relation = RELATIONS.iter().any(|relation| error.contains(relation));
                assert!(
                    is_relation,
                    "{what}: the schema takes it, the program does not: {error}"
                );
                false
            }
        }
    }

    /// Values that the part of the schema allows: one for each choice in it, at any depth.
    fn examples(&self, part: &Value) -> Vec<Value> {
        if let Some(reference) = part["$ref"].as_str() {
            return self.examples(self.tree.pointer(&reference[1..]).unwrap());
        }
        let mut examples: Vec<Value> = part.get("default").cloned().into_iter().collect();
        examples.extend(part.get("const").cloned());
        for choices in ["oneOf", "anyOf"] {
            let choices = part[choices].as_array().into_iter().flatten();
            let known = choices.filter(|choice| choice.get("minimum").is_none());
            examples.extend(known.flat_map(|choice| self.examples(choice)));
        }
        examples.extend(part["enum"].as_array().into_iter().flatten().cloned());
        let kinds = match &part["type"] {
            Value::Array(kinds) => kinds.clone(),
            kind => vec![kind.clone()],
        };
        for kind in kinds {
            match kind.as_str().unwrap_or_default() {
                "object" => examples.extend(self.objects(part)),
                "array" => examples.extend(
                    self.examples(&part["items"])
                        .into_iter()
                        .map(|item| json!([item])),
                ),
                "integer" => examples.push(part["minimum"].as_i64().unwrap_or(1).max(1).into()),
                "number" => examples.push(0.5.into()),
                "string"
                    if part["pattern"]
                        .as_str()
                        .is_some_and(|it| it.contains("{16}")) =>
                {
                    examples.push("0123456789abcdef".into());
                }
                "string" if examples.is_empty() => examples.push("milk".into()),
                _ => {}
            }
        }
        examples
    }

    /// An object with every field, and others in which one field has another of its examples.
    fn objects(&self, part: &Value) -> Vec<Value> {
        let fields: Vec<(&String, Vec<Value>)> =
            (part["properties"].as_object().into_iter().flatten())
                .map(|(name, field)| (name, self.examples(field)))
                .collect();
        let first: Map<String, Value> = (fields.iter())
            .map(|(name, examples)| ((*name).clone(), examples[0].clone()))
            .collect();
        let mut objects = vec![Value::Object(first.clone())];
        for (name, examples) in fields {
            for example in examples.into_iter().skip(1) {
                let mut object = first.clone();
                object.insert(name.clone(), example);
                objects.push(object.into());
            }
        }
        objects
    }

    /// The document, and with each value in it changed or left out, and with a field too many.
    fn agrees_on_changes(&self, document: &Value, within: &str) {
        let mut places = Vec::new();
        collect(document.pointer(within).unwrap(), within, &mut places);
        for place in sampled(places) {
            // Serde also reads an object out of a list, and a variant out of its number. No file is written so.
            let is_object =
                (document.pointer(&place)).is_some_and(|it| it.is_object() || it.is_null());
            let is_tag = place.ends_with("/kind") || place.ends_with("/type");
            let is_plain =
                |value: &Value| !(is_object && value.is_array() || is_tag && value.is_number());
            for value in changes().into_iter().filter(is_plain) {
                let mut changed = document.clone();
                *changed.pointer_mut(&place).unwrap() = value.clone();
                self.agrees(&changed, &format!("{place} = {value}"));
            }
            let mut changed = document.clone();
            if let Some(fields) = changed.pointer_mut(&place).and_then(Value::as_object_mut) {
                fields.insert("colour".into(), 1.into());
                self.agrees(&changed, &format!("{place}/colour"));
            }
            let (parent, name) = place.rsplit_once('/').unwrap_or_default();
            let mut changed = document.clone();
            if let Some(fields) = changed.pointer_mut(parent).and_then(Value::as_object_mut) {
                fields.remove(name);
                self.agrees(&changed, &format!("without {place}"));
            }
        }
    }
}

/// The path of every value.
fn collect(value: &Value, path: &str, places: &mut Vec<String>) {
    places.push(path.to_owned());
    match value {
        Value::Object(fields) => {
            for (name, field) in fields {
                collect(field, &format!("{path}/{name}"), places);
            }
        }
        Value::Array(items) => {
            for (at, item) in items.iter().enumerate() {
                collect(item, &format!("{path}/{at}"), places);
            }
        }
        _ => {}
    }
}

/// Around every limit there is, and of every type.
fn changes() -> Vec<Value> {
    let limits: [i64; 22] = [
        0,
        1,
        3,
        9,
        16,
        64,
        100,
        110,
        999,
        1_000,
        1_001,
        2_000,
        4_000,
        10_000,
        100_000,
        500_000,
        1 << 20,
        1_000_000_000,
        1_800_000_000,
        3_600_000_000,
        1 << 32,
        366 * 86_400 * 1_000_000,
    ];
    let numbers = limits
        .iter()
        .flat_map(|limit| [limit - 1, *limit, limit + 1]);
    let numbers: BTreeSet<i64> = numbers.collect();
    let others = json!([
        null,
        true,
        1.5,
        u64::MAX,
        i64::MIN,
        -500_000,
        -499_999,
        1e20,
        "",
        "milk",
        "ä b",
        "x".repeat(65),
        [],
        [1],
        [null],
        {}
    ]);
    (numbers.into_iter().map(Value::from))
        .chain(others.as_array().unwrap().clone())
        .collect()
}

/// A scenario with every section.
fn everything() -> Value {
    let scenario = presets::find("five-nodes").unwrap().scenario;
    serde_json::from_str(&scenario.to_json()).unwrap()
}

#[test]
fn every_preset_fits_the_schema() {
    let schema = Schema::load();
    for preset in presets::all().into_iter().chain(presets::questions()) {
        let json = serde_json::from_str(&preset.scenario.to_json()).unwrap();
        assert!(schema.agrees(&json, preset.slug), "{}", preset.slug);
    }
}

/// Also those that leave out whatever is as usual.
#[test]
fn every_stored_scenario_fits_the_schema() {
    let (schema, mut found) = (Schema::load(), 0);
    let releases = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/stored")).unwrap();
    for release in releases
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.is_dir())
    {
        for file in fs::read_dir(release)
            .unwrap()
            .map(|entry| entry.unwrap().path())
        {
            let text = fs::read_to_string(&file).unwrap();
            let json = match file.extension().and_then(OsStr::to_str) {
                Some("scenario") => text,
                Some("link") => Scenario::from_fragment(text.trim()).unwrap().to_json(),
                _ => continue,
            };
            assert!(
                schema.agrees(&serde_json::from_str(&json).unwrap(), &json),
                "{file:?}"
            );
            found += 1;
        }
    }
    assert!(found > 5, "{found} scenarios");
}

#[test]
fn every_section_is_judged_alike() {
    let mut scenario = everything();
    scenario["actions"] = json!([]);
    Schema::load().agrees_on_changes(&scenario, "");
}

#[test]
fn every_action_is_judged_alike() {
    let schema = Schema::load();
    let actions = schema.examples(&schema.tree["$defs"]["TimedAction"]);
    let mut taken = BTreeSet::new();
    for mut action in actions {
        // The ends of a link differ.
        for end in ["b", "to"] {
            if action[end].is_u64() {
                action[end] = 2.into();
            }
        }
        let mut scenario = everything();
        // Its range depends on another setting.
        if action["timeout"].is_u64() {
            action["timeout"] = scenario["raft"]["election_timeout"].clone();
        }
        scenario["actions"] = json!([action]);
        if schema.agrees(&scenario, &action.to_string()) && taken.insert(action["do"].to_string()) {
            schema.agrees_on_changes(&scenario, "/actions/0");
        }
    }
    let all = schema.tree["$defs"]["TimedAction"]["oneOf"]
        .as_array()
        .unwrap();
    assert_eq!(taken.len(), all.len(), "{taken:?}");
}

#[test]
fn every_load_is_judged_alike() {
    let schema = Schema::load();
    let loads = schema.examples(&schema.tree["$defs"]["Load"]);
    for load in loads {
        let mut scenario = everything();
        scenario["load"] = load.clone();
        assert!(schema.agrees(&scenario, &load.to_string()), "{load}");
        schema.agrees_on_changes(&scenario, "/load");
    }
}

#[test]
fn every_strategy_is_judged_alike() {
    let schema = Schema::load();
    let mut taken = BTreeSet::new();
    for strategy in schema.examples(&schema.tree["$defs"]["Strategy"]) {
        let mut scenario = everything();
        scenario["autoscale"]["strategy"] = strategy.clone();
        if schema.agrees(&scenario, &strategy.to_string())
            && taken.insert(strategy["kind"].to_string())
        {
            schema.agrees_on_changes(&scenario, "/autoscale/strategy");
            // As the program writes it.
            let written = Scenario::parse(&scenario.to_string()).unwrap().to_json();
            assert!(schema.agrees(&serde_json::from_str(&written).unwrap(), &written));
        }
    }
    assert_eq!(
        taken.len(),
        // The built-in strategies, and `custom`.
        quorate_autoscale::Strategy::ALL_KINDS.len() + 1,
        "{taken:?}"
    );
}

#[test]
fn every_guard_is_judged_alike() {
    let schema = Schema::load();
    let all = json!({
        "bounds": {"min_nodes": 5, "max_nodes": 9},
        "change_budget": [{"window_micros": 60_000_000, "added": {"nodes": 3}}],
        "cost": {"price_per_node_hour": 100, "per_hour": 10_000},
        "freeze": [{"schedule": {"daily": {"from_micros": 0, "to_micros": 1_000}}, "direction": "removals"}],
        "ready_share": {"permille": 500},
        "distrust": {"min_fresh_permille": 500, "disagreements": [
            {"sum_of": {"resource": "cpu"}, "against": "load", "permille": 100}]},
        "flaps": {"max_flaps": 2},
        "utc_at_zero_micros": 7
    });
    let known = schema.tree["$defs"]["Guards"]["properties"]
        .as_object()
        .unwrap();
    assert!(
        known.keys().all(|guard| all.get(guard).is_some()),
        "a guard is missing here"
    );
    let mut scenario = everything();
    scenario["autoscale"]["guards"] = all;
    assert!(schema.agrees(&scenario, "guards"));
    schema.agrees_on_changes(&scenario, "/autoscale/guards");
}
