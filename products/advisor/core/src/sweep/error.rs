//! Why a policy cannot be searched.

use serde_json::Value;

use super::super::ModelError;
use super::MAX_VALUES;

/// The reason why a parameter sweep cannot be run.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum SweepError {
    /// No settings to vary were given.
    #[error("a search needs at least one setting to vary")]
    NoSettings,
    /// The policy has no setting at this path.
    #[error("the policy has no setting {path}{}", other_paths(.instead))]
    NoSuchPath {
        /// The path.
        path: String,
        /// The names that exist at the deepest valid part of the path.
        instead: Vec<String>,
    },
    /// Two settings have this path.
    #[error("the setting {0} is given twice")]
    PathTwice(String),
    /// A setting has no value to try, or too many.
    #[error("{path} has {count} values to try; it needs 1 to {MAX_VALUES}")]
    Values {
        /// The path of the setting.
        path: String,
        /// The number of values that the setting has.
        count: u64,
    },
    /// A combination of values is not a valid policy.
    #[error("{}: {reason}", assignments(.settings))]
    Refused {
        /// The path and the value of each setting in the combination.
        settings: Vec<(String, Value)>,
        /// The reason why the policy is invalid.
        reason: String,
    },
    /// The sweep has no combinations to try, or too many.
    #[error("{}", wrong_count(*.points, *.limit))]
    Points {
        /// The number of combinations that would be tried.
        points: u64,
        /// The maximum number of combinations.
        limit: u64,
    },
    /// A part of the recording would have fewer than two ticks.
    #[error(
        "{ticks} ticks cannot be split at {training_permille} per mille: each part needs at least \
     two ticks"
    )]
    Split {
        /// The requested training share, per mille.
        training_permille: u32,
        /// The number of ticks in the whole recording.
        ticks: u64,
    },
    /// The fleet model is invalid.
    #[error(transparent)]
    Model(#[from] ModelError),
}

fn other_paths(instead: &[String]) -> String {
    if instead.is_empty() {
        return String::new();
    }
    format!("; it has {}", instead.join(", "))
}

/// `hold_micros = 5, cover = 500`.
fn assignments(settings: &[(String, Value)]) -> String {
    let settings = settings
        .iter()
        .map(|(path, value)| format!("{path} = {value}"));
    settings.collect::<Vec<_>>().join(", ")
}

fn wrong_count(points: u64, limit: u64) -> String {
    if points == 0 {
        return String::from("a search must try at least one combination");
    }
    format!(
        "{points} combinations exceed the limit of {limit}: try fewer values or a random sample"
    )
}
