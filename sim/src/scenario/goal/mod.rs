//! The goal of a scenario: the conditions that solve it, and what an answer may change.

mod checks;
mod condition;

use quorate_base::Micros;
use serde::{Deserialize, Serialize};

pub use condition::{Bound, Condition};

/// The goal that makes a scenario an exercise.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Goal {
    /// The task, as plain text of at most 500 characters.
    pub text: String,
    /// The conditions, which must hold together. There are 1 to 16.
    pub all: Vec<Condition>,
    /// The kinds of action that an answer may add, such as `campaign`, and the paths of the settings that it may
    /// change, such as `/service/startup`.
    #[serde(default)]
    pub allow: Vec<String>,
    /// The time from which an answer may add actions. The default is the time of the scenario's last action.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<Micros>,
    /// How long the conditions must go on holding without a further action, in microseconds. The limit is a minute.
    #[serde(default = "default_steady")]
    pub steady: Micros,
}

impl Goal {
    /// The most characters of a goal's text.
    pub const MAX_TEXT: usize = 500;
    /// The most conditions of a goal.
    pub const MAX_CONDITIONS: usize = 16;

    /// Creates a goal that allows no change.
    pub fn new(text: &str, all: Vec<Condition>) -> Self {
        Self {
            text: text.into(),
            all,
            allow: Vec::new(),
            from: None,
            steady: default_steady(),
        }
    }

    /// Returns whether an answer may add actions of this kind, or change the setting at this path.
    pub fn allows(&self, name: &str) -> bool {
        self.allow.iter().any(|allowed| covers(allowed, name))
    }

    /// Returns whether the goal limits a measure, so that it is judged at the end of the run.
    pub fn needs_whole_run(&self) -> bool {
        let is_limit = |condition: &Condition| matches!(condition, Condition::Limit { .. });
        self.all.iter().any(is_limit)
    }
}

/// Returns whether `name` is `allowed`, or a path below it.
fn covers(allowed: &str, name: &str) -> bool {
    let rest = name.strip_prefix(allowed);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// With the default settings, this is enough for two rounds of sync, and for an election.
const fn default_steady() -> Micros {
    Micros::from_secs(2)
}
