//! What can be wrong with a document of a cloud, and where.

use std::fmt;

use super::quantity::QuantityError;
use super::yaml::{Node, Place, YamlFault};

/// Why a document was refused: line, column, path, and what is wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CloudError {
    /// Where in the file.
    pub place: Place,
    /// The path of the field, such as `spec.metrics[0].resource.name`; empty for the whole document.
    pub path: String,
    /// What is wrong.
    pub fault: CloudFault,
}

/// What is wrong with a document or a field of it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CloudFault {
    /// The text is not YAML.
    #[error(transparent)]
    Yaml(YamlFault),
    /// No document of the file is an autoscaler.
    #[error("the file contains no HorizontalPodAutoscaler or KEDA ScaledObject")]
    NoAutoscaler,
    /// More than one document is an autoscaler, and it was not said which is meant.
    #[error("the file contains {0} autoscalers; only one can be read at a time")]
    SeveralAutoscalers(usize),
    /// The field must be there.
    #[error("this field is required")]
    Missing,
    /// Something else was expected.
    #[error("expected {expected}, found {found}")]
    WrongKind {
        /// What was expected.
        expected: &'static str,
        /// What is there.
        found: &'static str,
    },
    /// Not a whole number within the range.
    #[error("`{}` is not a whole number from {least} to {most}", cut(.found))]
    NotWithin {
        /// What is there.
        found: String,
        /// The least that is allowed.
        least: u32,
        /// The most that is allowed.
        most: u32,
    },
    /// Not one of a few words.
    #[error("`{}` is not one of {allowed}", cut(.found))]
    NotOneOf {
        /// What is there.
        found: String,
        /// What is allowed.
        allowed: &'static str,
    },
    /// Not a quantity.
    #[error("`{}` {error}", cut(.found))]
    Quantity {
        /// What is there.
        found: String,
        /// Why it is none.
        error: QuantityError,
    },
    /// A quantity below zero.
    #[error("`{}` must not be negative", cut(.0))]
    Negative(String),
    /// A quantity of zero or less where a target is needed.
    #[error("`{}` must be above zero", cut(.0))]
    NotPositive(String),
    /// The manifest is well-formed, and no policy follows from it.
    #[error("{0}")]
    Policy(String),
}

impl CloudError {
    /// An error that concerns no particular field.
    pub(super) const fn at(place: Place, fault: CloudFault) -> Self {
        Self {
            place,
            path: String::new(),
            fault,
        }
    }

    pub(super) fn saying(place: Place, message: &dyn fmt::Display) -> Self {
        Self::at(place, CloudFault::Policy(message.to_string()))
    }

    pub(super) fn new(path: &str, node: &Node, fault: CloudFault) -> Self {
        Self {
            place: node.place,
            path: path.to_owned(),
            fault,
        }
    }
}

impl fmt::Display for CloudError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: ", self.place)?;
        if !self.path.is_empty() {
            write!(f, "{}: ", self.path)?;
        }
        self.fault.fmt(f)
    }
}

impl std::error::Error for CloudError {}

/// The first forty characters: enough to find the place.
fn cut(text: &str) -> String {
    text.chars().take(40).collect()
}
