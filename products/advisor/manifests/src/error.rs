//! Errors in manifests, with their positions.

use std::fmt;

use super::quantity::QuantityError;
use super::yaml::{Node, Place, YamlFault};

/// An error in an autoscaler's configuration file, with its line, column and field path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CloudError {
    /// The position of the error in the file.
    pub place: Place,
    /// The path of the field, such as `spec.metrics[0].resource.name`; empty for the whole document.
    pub path: String,
    /// The kind of error.
    pub fault: CloudFault,
}

/// The kind of error in an autoscaler's configuration file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CloudFault {
    /// The text is not YAML.
    #[error(transparent)]
    Yaml(YamlFault),
    /// No document of the file is an autoscaler.
    #[error("the file contains no HorizontalPodAutoscaler or KEDA ScaledObject")]
    NoAutoscaler,
    /// The file has several autoscalers, and none was selected.
    #[error("the file contains {0} autoscalers; only one can be read at a time")]
    SeveralAutoscalers(usize),
    /// A required field is missing.
    #[error("this field is required")]
    Missing,
    /// The value has the wrong type.
    #[error("expected {expected}, found {found}")]
    WrongKind {
        /// The expected type.
        expected: &'static str,
        /// The type that was found.
        found: &'static str,
    },
    /// A field of an imported cloud scaling configuration is not an integer from `least` to `most`.
    #[error("`{}` is not a whole number from {least} to {most}", cut(.found))]
    NotWithin {
        /// The value that was found.
        found: String,
        /// The minimum allowed value.
        least: u32,
        /// The maximum allowed value.
        most: u32,
    },
    /// The value is not one of the allowed keywords.
    #[error("`{}` is not one of {allowed}", cut(.found))]
    NotOneOf {
        /// The value that was found.
        found: String,
        /// The allowed keywords.
        allowed: &'static str,
    },
    /// The value is not a Kubernetes quantity.
    #[error("`{}` {error}", cut(.found))]
    Quantity {
        /// The value that was found.
        found: String,
        /// The reason why the value is not a quantity.
        error: QuantityError,
    },
    /// A quantity below zero.
    #[error("`{}` must not be negative", cut(.0))]
    Negative(String),
    /// A quantity of zero or less where a target is needed.
    #[error("`{}` must be above zero", cut(.0))]
    NotPositive(String),
    /// The manifest is well-formed, but cannot be converted to a policy.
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
