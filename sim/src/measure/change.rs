//! Changes one setting of a scenario, named by a JSON pointer.

use std::fmt;
use std::str::FromStr;

use quorate_base::Micros;
use quorate_json::sweep::Setting;
use serde_json::{Value, json};

use super::units::Quantity;
use crate::scenario::{Scenario, ScenarioError};
use crate::wire_struct;

/// The most values of one swept setting.
pub(super) const MAX_VALUES: u64 = 100;

/// A new value for one setting of a scenario. As text: `/raft/election_timeout=400ms`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// A JSON pointer into the scenario.
    pub path: String,
    /// A number with a unit (`400ms`, `15%`, `50/s`), `never`, JSON, or a word. A plain number is in the setting's own
    /// unit.
    pub value: String,
}

wire_struct!(Change { path, value });

impl Change {
    /// Creates a change. [`apply`](Self::apply) validates it.
    pub fn new(path: &str, value: &str) -> Self {
        Self {
            path: path.into(),
            value: value.trim().into(),
        }
    }

    /// Reads the argument of `--sweep`, such as `/voters=3,5` or `/voters=3..9/2`, and returns a change for each value.
    ///
    /// # Errors
    ///
    /// Returns a message if the syntax is wrong, or unless there are 1 to 100 values.
    pub fn sweep(text: &str) -> Result<Vec<Self>, String> {
        // The parser's own message about a path has an example from a policy.
        if text.parse::<Self>()?.path == "/seed" {
            return Err(
                "every row runs the same seeds; choose them with --seed and --seeds".into(),
            );
        }
        let Setting { path, values } = text.parse().map_err(|error| format!("{error}"))?;
        let count = values.count();
        if !(1..=MAX_VALUES).contains(&count) {
            return Err(format!(
                "{path} has {count} values to try; it needs 1 to {MAX_VALUES}"
            ));
        }
        let change = |index| match values.get(index) {
            Value::String(word) => Self::new(&path, &word),
            value => Self::new(&path, &value.to_string()),
        };
        Ok((0..count).map(change).collect())
    }

    /// Applies all changes in order, and validates only the result, so that one change may need a later one.
    ///
    /// Three changes move a second setting. The fleet's bounds follow `/voters`. The end of the run follows the time of
    /// the last action. A strategy's name selects its default settings and its usual evaluation interval.
    ///
    /// # Errors
    ///
    /// Fails if a path names no setting, if a unit does not fit its setting, or if the result is invalid.
    pub fn apply_all(changes: &[Self], to: &Scenario) -> Result<Scenario, ScenarioError> {
        if changes.is_empty() {
            return to.check().map(|()| to.clone());
        }
        let mut tree = serde_json::to_value(to).expect("plain data has a JSON form");
        tree["autoscale"] = quorate_json::policy_tree(&to.autoscale);
        for change in changes {
            change.edit(&mut tree, to)?;
        }
        Scenario::parse(&tree.to_string())
    }

    /// Applies this change as [`apply_all`](Self::apply_all) does.
    ///
    /// # Errors
    ///
    /// Fails if the path names no setting, if the unit does not fit the setting, or if the result is invalid.
    pub fn apply(&self, to: &Scenario) -> Result<Scenario, ScenarioError> {
        Self::apply_all(std::slice::from_ref(self), to)
    }

    /// Returns whether the change replaces the setting at `path`, or a section that has it.
    pub(super) fn sets(&self, path: &str) -> bool {
        let rest = path.strip_prefix(&self.path);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }

    /// Returns the value as the whole number that a scenario stores.
    pub(super) fn number(&self) -> Option<u64> {
        self.json().ok()?.as_u64()
    }

    fn edit(&self, tree: &mut Value, original: &Scenario) -> Result<(), ScenarioError> {
        let mut value = self.json()?;
        let mut path = self.path.as_str();
        if value.is_string() && matches!(path, "/autoscale/strategy" | "/autoscale/strategy/kind") {
            (path, value) = ("/autoscale/strategy", json!({ "kind": value }));
            let policy = &original.autoscale;
            if policy.evaluation_interval() == policy.strategy().usual_interval() {
                *self.place(tree, "/autoscale/evaluation_interval_micros")? = Value::Null;
            }
        }
        let number = value.as_u64();
        let old = std::mem::replace(self.place(tree, path)?, value);
        if let Some((old, new)) = old.as_u64().zip(number) {
            move_dependent_settings(tree, path, old, new);
        }
        Ok(())
    }

    /// Converts the value to JSON.
    fn json(&self) -> Result<Value, ScenarioError> {
        if let Ok(value) = serde_json::from_str(&self.value) {
            return Ok(value);
        }
        if self.value == "never" && (self.path == "/until" || self.path.ends_with("/at")) {
            return Err(self.error("must be a time such as 90s or 6h, so that the run ends".into()));
        }
        let Some(quantity) = Quantity::of(&self.path) else {
            return Ok(self.value.as_str().into());
        };
        let number = quantity.read(&self.value).map(Value::from);
        number.ok_or_else(|| self.error(format!("`{}` is not {}", self.value, quantity.expected())))
    }

    /// Finds the value at a path. Creates a missing last field, which the scenario's reader then accepts or refuses.
    fn place<'a>(&self, tree: &'a mut Value, path: &str) -> Result<&'a mut Value, ScenarioError> {
        let unknown = || {
            let what = if path.starts_with("/cluster/") {
                "this setting needs a described cluster; add --cluster"
            } else {
                "no such setting; write a path such as /raft/election_timeout"
            };
            self.error(what.into())
        };
        let (parent, name) = path.rsplit_once('/').ok_or_else(unknown)?;
        match tree.pointer_mut(parent) {
            Some(Value::Object(fields)) => Ok(fields.entry(name).or_insert(Value::Null)),
            Some(Value::Array(items)) => {
                let index = name.parse::<usize>().ok();
                index
                    .and_then(|index| items.get_mut(index))
                    .ok_or_else(unknown)
            }
            _ => Err(unknown()),
        }
    }

    pub(super) fn error(&self, what: String) -> ScenarioError {
        let path = self.path.clone();
        ScenarioError::Setting { path, what }
    }
}

/// Moves the settings that would otherwise contradict the change of the number at `path`.
fn move_dependent_settings(tree: &mut Value, path: &str, old: u64, new: u64) {
    let actions = tree["actions"].as_array().map_or(0, Vec::len);
    let mut update = |path: &str, change: &dyn Fn(u64) -> u64| {
        if let Some(value) = tree.pointer_mut(path)
            && let Some(number) = value.as_u64()
        {
            *value = change(number).into();
        }
    };
    if path == "/voters" {
        let follow = |bound: u64| if bound == old { new } else { bound.max(new) };
        update("/autoscale/guards/bounds/min_nodes", &follow);
        update("/autoscale/guards/bounds/max_nodes", &follow);
    } else if actions > 0 && path == format!("/actions/{}/at", actions - 1) {
        update("/until", &|until| {
            (Micros(new) + Micros(until).since(Micros(old))).0
        });
    }
}

impl FromStr for Change {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let parts = text.split_once('=').filter(|_| text.starts_with('/'));
        let (path, value) =
            parts.ok_or("expected PATH=VALUE, such as /raft/election_timeout=400ms")?;
        Ok(Self::new(path, value))
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.path, self.value)
    }
}
