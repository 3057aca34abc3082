//! Metric values, built-in resources and the names of custom metrics.
//!
//! If zero stood for "no data", a node whose exporter died would look idle, and the fleet would shrink under full load.
//! Absent and stale metrics are therefore distinct from zero, and decisions use only fresh values.
//!
//! Values are whole thousandths (milli-units) in an `i64`. They are not floats, because a float could differ between
//! platforms in its last bit. They are signed, because some exporters report negative values.

use alloc::borrow::Borrow;
use alloc::string::String;
use core::fmt;

use crate::Micros;
use crate::checked::checked;
use crate::text::{Percent, impl_display};

/// One measurement of a node or of the fleet, which is fresh, stale or absent.
///
/// Values are in thousandths. [`Resource`] gives the units of CPU, memory and queue length.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Metric {
    /// The metric was never reported.
    #[default]
    Absent,
    /// The last reported value is too old to use in a decision.
    Stale {
        /// The last reported value, in thousandths.
        value: i64,
        /// The age of the last report.
        age: Micros,
    },
    /// A value that is recent enough to use, in thousandths. Zero is a real measurement, not missing data.
    Fresh(i64),
}

impl Metric {
    /// Creates a metric from a reported `value`: stale if `age` exceeds `max_age`, and fresh otherwise.
    pub const fn reported(value: i64, age: Micros, max_age: Micros) -> Self {
        if age.0 > max_age.0 {
            Self::Stale { value, age }
        } else {
            Self::Fresh(value)
        }
    }

    /// Returns the value if it is fresh, or `None` if it is stale or absent.
    pub const fn fresh(self) -> Option<i64> {
        match self {
            Self::Fresh(value) => Some(value),
            Self::Absent | Self::Stale { .. } => None,
        }
    }

    /// Marks a fresh value as stale, so that decisions ignore it.
    #[must_use]
    pub(super) const fn into_stale(self, age: Micros) -> Self {
        match self {
            Self::Fresh(value) => Self::Stale { value, age },
            other => other,
        }
    }

    /// Applies `change` to the value and keeps its freshness. An absent metric stays absent.
    #[must_use]
    pub fn map(self, change: impl FnOnce(i64) -> i64) -> Self {
        match self {
            Self::Absent => Self::Absent,
            Self::Stale { value, age } => Self::Stale {
                value: change(value),
                age,
            },
            Self::Fresh(value) => Self::Fresh(change(value)),
        }
    }
}

/// A built-in per-node metric: CPU, memory or queue length.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Resource {
    /// CPU usage, per mille of one node.
    Cpu,
    /// Memory usage, per mille of one node.
    Memory,
    /// The number of requests queued on a node, in thousandths.
    Queue,
}

impl Resource {
    /// All resources, in the order in which scaling rules check them.
    pub const ALL: [Self; 3] = [Self::Cpu, Self::Memory, Self::Queue];

    /// Returns the name that explanations use for the usage of this resource.
    pub(super) const fn quantity(self) -> &'static str {
        match self {
            Self::Cpu => "CPU",
            Self::Memory => "memory",
            Self::Queue => "the queue per node",
        }
    }

    /// Formats `value` for display. For CPU and memory, `value` is per mille, and 910 displays as `91%`. For the queue,
    /// `value` is a number of whole requests and displays unchanged.
    pub(super) const fn amount(self, value: i64) -> Amount {
        Amount {
            resource: self,
            value,
        }
    }
}

impl_display!(Resource {
    Cpu => "cpu",
    Memory => "memory",
    Queue => "queue",
});

/// A usage value that displays in the unit of its resource.
#[derive(Clone, Copy, Debug)]
pub(super) struct Amount {
    resource: Resource,
    value: i64,
}

impl fmt::Display for Amount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.resource {
            Resource::Cpu | Resource::Memory => Percent(self.value).fmt(f),
            Resource::Queue => write!(f, "{}", self.value),
        }
    }
}

/// The name of a custom metric, such as `requests_per_second`.
// Validation is permissive, because monitoring systems name their metrics in many ways, such as `job:mails_waiting:sum`
// or `pubsub.googleapis.com|subscription|num_undelivered_messages`. Kubernetes accepts any name without `/` or `%`.
// This type accepts `/` too.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "schema",
    schemars(inline, extend("maxLength" = MetricName::MAX_LENGTH, "pattern" = "^[^%\\x00-\\x1f\\x7f-\\x9f]+$"))
)]
#[cfg_attr(feature = "serde", serde(try_from = "String", into = "String"))]
pub struct MetricName(
    /// The name has 1 to [`MetricName::MAX_LENGTH`] bytes, and contains neither `%` nor control characters.
    String,
);

impl MetricName {
    /// The maximum length of a metric name, in bytes.
    pub const MAX_LENGTH: usize = 255;

    /// Creates a validated metric name.
    ///
    /// # Errors
    ///
    /// Fails if `name` is empty, is longer than [`MetricName::MAX_LENGTH`] bytes, or contains `%`
    /// or a control character.
    pub fn new(name: impl Into<String>) -> Result<Self, MetricNameError> {
        let name = name.into();
        let is_forbidden = |c: char| c == '%' || c.is_control();
        if name.is_empty() {
            return Err(MetricNameError::Empty);
        }
        if name.len() > Self::MAX_LENGTH {
            return Err(MetricNameError::TooLong { length: name.len() });
        }
        match name.find(is_forbidden) {
            Some(at) => Err(MetricNameError::Forbidden { name, at }),
            None => Ok(Self(name)),
        }
    }

    /// Returns the name as a string slice.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for MetricName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl Borrow<str> for MetricName {
    fn borrow(&self) -> &str {
        &self.0
    }
}

checked!(String => MetricName.0, MetricNameError);

/// An invalid metric name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MetricNameError {
    /// The name is empty.
    #[error("a metric name must not be empty")]
    Empty,
    /// The name is longer than [`MetricName::MAX_LENGTH`] bytes.
    #[error(
        "a metric name has {length} bytes; the limit is {}",
        MetricName::MAX_LENGTH
    )]
    TooLong {
        /// The length of the rejected name, in bytes.
        length: usize,
    },
    /// The name contains `%` or a control character.
    #[error("the metric name `{name}` has `%` or a control character at byte {at}")]
    Forbidden {
        /// The rejected name.
        name: String,
        /// The byte offset of the first forbidden character.
        at: usize,
    },
}
