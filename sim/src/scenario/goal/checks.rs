//! Validates a goal against its scenario. Each error names the path of the invalid field.

use std::fmt::Display;

use quorate_base::{Micros, NodeId};
use quorate_json::{FieldError, tagged};
use quorate_testkit::Invariant;
use serde_json::{Value, json};

use super::{Bound, Condition, Goal, covers};
use crate::scenario::Scenario;
use crate::scenario::action::Action;
use crate::scenario::limits::ELEMENT_BYTES;
use crate::writes;

const LONGEST_STEADY: Micros = Micros::from_secs(60);

/// The names of the measures. A test compares them with those that the simulator takes.
const MEASURES: [&str; 10] = [
    "agreement_s",
    "sync_bytes_per_s",
    "tombstones",
    "memory_bytes",
    "return_bytes",
    "failover_s",
    "needless_elections_per_h",
    "commit_latency_s",
    "overload_s",
    "node_minutes",
];

/// With suitable arguments, the first action has the effect of the second. A goal that allowed only the first would
/// accept answers that its author meant to rule out.
const SUBSTITUTES: [(&str, &str); 9] = [
    ("partition", "heal"),
    ("lossy", "cut"),
    ("lossy", "mend"),
    ("link", "cut"),
    ("link", "mend"),
    ("cut_one_way", "cut"),
    ("disk", "mend_disk"),
    ("lose_disk", "crash"),
    ("spike", "set_load"),
];

impl Scenario {
    /// Validates the goal, if there is one. No run depends on it, so a variation of the scenario runs without this.
    pub(crate) fn check_goal(&self) -> Result<(), FieldError> {
        let result = self.goal.as_ref().map_or(Ok(()), |goal| goal.check(self));
        result.map_err(|error| error.within("goal"))
    }

    /// Returns the JSON of all that determines the run, except for the actions.
    pub(crate) fn settings(&self) -> Value {
        let mut tree = serde_json::to_value(self).expect("plain data has a JSON form");
        if let Value::Object(fields) = &mut tree {
            fields.retain(|name, _| !["version", "name", "actions", "goal"].contains(&&**name));
        }
        tree
    }
}

impl Goal {
    fn check(&self, scenario: &Scenario) -> Result<(), FieldError> {
        let has_text = !self.text.trim().is_empty() && self.text.chars().count() <= Self::MAX_TEXT;
        require("text", has_text, "must have 1 to 500 characters")?;
        let is_counted = (1..=Self::MAX_CONDITIONS).contains(&self.all.len());
        require("all", is_counted, "must have 1 to 16 conditions")?;
        let is_in_run = self.from.is_none_or(|from| from <= scenario.until);
        require("from", is_in_run, "must not be after the end of the run")?;
        let is_short = self.steady <= LONGEST_STEADY;
        require("steady", is_short, "must be at most a minute")?;
        for (at, condition) in self.all.iter().enumerate() {
            check_condition(condition, scenario)
                .map_err(|error| error.within(&format!("all[{at}]")))?;
        }
        require(
            "allow",
            self.allow.len() <= 256,
            "must have at most 256 entries",
        )?;
        let settings = scenario.settings();
        for (at, name) in self.allow.iter().enumerate() {
            self.check_allowed(name, &settings)
                .map_err(|what| FieldError::at(format!("allow[{at}]"), &what))?;
        }
        Ok(())
    }

    fn check_allowed(&self, name: &str, settings: &Value) -> Result<(), String> {
        if name.starts_with('/') {
            // An answer that may replace a whole section, such as the strategy, can lack the settings below it.
            let exists = |path: &String| covers(path, name) && settings.pointer(path).is_some();
            // So can one that has chosen another kind of strategy.
            let depends_on_choice =
                covers("/autoscale/strategy", name) && self.allows("/autoscale/strategy/kind");
            if self.allow.iter().any(exists) || depends_on_choice {
                return Ok(());
            }
            return Err(format!(
                "the scenario has no setting `{name}`; write a path such as `/raft/election_timeout`"
            ));
        }
        let read = tagged::read::<Action>(json!({ "do": name }));
        if read.is_err_and(|error| error.path == "do") {
            return Err(format!(
                "there is no action `{name}`; name one such as `crash`, or a setting such as `/service/startup`"
            ));
        }
        let is_missing = |(first, second): &(&str, &str)| *first == name && !self.allows(second);
        match SUBSTITUTES.into_iter().find(is_missing) {
            Some((_, second)) => Err(format!(
                "`{name}` can have the effect of `{second}`; allow that too, or allow neither"
            )),
            None => Ok(()),
        }
    }
}

fn check_condition(condition: &Condition, scenario: &Scenario) -> Result<(), FieldError> {
    match condition {
        Condition::Leader { leader } => check_node("leader", *leader, scenario),
        Condition::Committed { committed } => check_letter("committed", committed),
        Condition::Lost { lost } => check_letter("lost", lost),
        Condition::Holds { holds, nodes } => {
            check_element("holds", holds)?;
            check_nodes(nodes, scenario)
        }
        Condition::Lacks { lacks, nodes } => {
            check_element("lacks", lacks)?;
            check_nodes(nodes, scenario)
        }
        Condition::Tombstones { tombstones, nodes } => {
            check_bound("tombstones", *tombstones)?;
            check_nodes(nodes, scenario)
        }
        Condition::Fleet { fleet } => check_bound("fleet", *fleet),
        Condition::Limit { measure, at_most } => {
            let names = MEASURES.join(", ");
            let what = format_args!("there is no measure `{measure}`; expected one of {names}");
            require("measure", MEASURES.contains(&measure.as_str()), what)?;
            let is_valid = at_most.is_finite() && *at_most >= 0.0;
            require("at_most", is_valid, "must not be negative")
        }
        Condition::Violated { violated } => {
            let is_known = Invariant::ALL.iter().any(|it| it.name() == violated);
            let what = format_args!(
                "there is no invariant `{violated}`; expected a name such as `Election Safety`"
            );
            require("violated", is_known, what)
        }
    }
}

fn check_node(field: &str, node: NodeId, scenario: &Scenario) -> Result<(), FieldError> {
    let (_, most) = scenario.fleet_bounds();
    let what = format_args!("there is no {node}: nodes are n1 to n{most}");
    require(field, (1..=u64::from(most)).contains(&node.0), what)
}

fn check_nodes(nodes: &[NodeId], scenario: &Scenario) -> Result<(), FieldError> {
    for (at, node) in nodes.iter().enumerate() {
        let field = format!("nodes[{at}]");
        check_node(&field, *node, scenario)?;
        let what = format_args!("{node} is listed twice");
        require(&field, !nodes[..at].contains(node), what)?;
    }
    Ok(())
}

fn check_letter(field: &str, letter: &str) -> Result<(), FieldError> {
    let what = "must be the letter of a write, from A for the first to Z";
    require(field, writes::position(letter).is_some(), what)
}

fn check_element(field: &str, element: &str) -> Result<(), FieldError> {
    let is_valid = ELEMENT_BYTES.contains(&element.len());
    require(field, is_valid, "an element must have 1 to 64 bytes")
}

fn check_bound(field: &str, bound: Bound) -> Result<(), FieldError> {
    let what = "needs `at_least`, `at_most` or both";
    require(field, bound != Bound::default(), what)?;
    let is_ordered = bound
        .at_most
        .is_none_or(|most| bound.at_least <= Some(most));
    require(field, is_ordered, "`at_least` must not exceed `at_most`")
}

fn require(field: &str, is_valid: bool, what: impl Display) -> Result<(), FieldError> {
    if is_valid {
        return Ok(());
    }
    Err(FieldError::at(field, &what))
}
