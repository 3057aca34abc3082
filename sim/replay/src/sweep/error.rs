//! Why a policy cannot be searched.

use serde_json::Value;

use super::super::ModelError;
use super::setting::MAX_VALUES;

/// Why a policy cannot be searched.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum SweepError {
    /// There is nothing to turn.
    #[error("a search needs at least one setting to vary")]
    NoSettings,
    /// The policy has nothing at this path.
    #[error("the policy has no setting {path}{}", other_paths(.instead))]
    NoSuchPath {
        /// The path.
        path: String,
        /// What there is instead, at the deepest part of the path that exists.
        instead: Vec<String>,
    },
    /// Two settings have this path.
    #[error("the setting {0} is given twice")]
    PathTwice(String),
    /// A setting has no value to try, or too many.
    #[error("{path} has {count} values to try; it needs 1 to {MAX_VALUES}")]
    Values {
        /// Its path.
        path: String,
        /// How many it has.
        count: u64,
    },
    /// The policy refuses these values.
    #[error("{}: {reason}", assignments(.settings))]
    Refused {
        /// Paths and values.
        settings: Vec<(String, Value)>,
        /// Why.
        reason: String,
    },
    /// No point, or too many.
    #[error("{}", wrong_count(*.points, *.limit))]
    Points {
        /// How many would be tried.
        points: u64,
        /// How many may be.
        limit: u64,
    },
    /// A part of the recording would have fewer than two ticks.
    #[error(
        "{ticks} ticks cannot be split at {training_permille} per mille: each part needs at least \
     two ticks"
    )]
    Split {
        /// The share that was asked for, per mille.
        training_permille: u32,
        /// The ticks of the whole.
        ticks: u64,
    },
    /// The model cannot be played.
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
