//! A simple strategy with an upper and a lower threshold per resource, and one cooldown.
//!
//! A resource (CPU, memory or queue length) is *high* at or above its upper threshold, and *low* at or below its lower
//! threshold. One high resource is enough to grow the fleet by half. All resources must be low to remove one node. By
//! default, nothing happens for a minute after a scaling action.
//!
//! This strategy reproduces the legacy `ProductionAutoScaler`, and is predictable and cautious. It keeps two weaknesses
//! of that autoscaler, so that other strategies can be compared with it:
//!
//! - The number of added nodes does not depend on how far the threshold was exceeded.
//! - The cooldown after a scale-in delays the scale-out that a burst needs.
//!
//! This implementation counts only measured nodes. It averages the ready ones that have a sample, grows by half of
//! those, and removes no node while a resource is unknown or over a quarter of the fleet is not measured.
//!
//! # Choosing types
//!
//! To run the strategy, you need only [`Threshold`] and its settings. Use [`ThresholdRecord`] and the types in it to
//! explain a decision.

mod counterfactual;
mod explanation;
mod rule;

pub use rule::{Cooldown, Proposal, Reading, ThresholdRecord, ThresholdRule, Verdict, Winner};

use crate::Micros;
use crate::Resource;
use crate::checked::checked;

/// The unvalidated settings of the threshold strategy.
///
/// In JSON, every field is optional and times are in microseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct ThresholdSettings {
    /// The upper threshold for average CPU usage, in thousandths of a node's capacity.
    pub cpu_up: i64,
    /// The lower threshold for average CPU usage, in thousandths of a node's capacity.
    pub cpu_down: i64,
    /// The upper threshold for average memory usage, in thousandths of a node's capacity.
    pub memory_up: i64,
    /// The lower threshold for average memory usage, in thousandths of a node's capacity.
    pub memory_down: i64,
    /// The upper threshold for queued requests per node, in whole requests.
    pub queue_up: i64,
    /// The lower threshold for queued requests per node, in whole requests.
    pub queue_down: i64,
    /// The minimum time between two scaling actions.
    #[cfg_attr(feature = "serde", serde(rename = "cooldown_micros"))]
    pub cooldown: Micros,
}

impl ThresholdSettings {
    /// Returns the upper and lower thresholds of `resource`.
    const fn band(&self, resource: Resource) -> Band {
        let (up, down) = match resource {
            Resource::Cpu => (self.cpu_up, self.cpu_down),
            Resource::Memory => (self.memory_up, self.memory_down),
            Resource::Queue => (self.queue_up, self.queue_down),
        };
        Band { up, down }
    }
}

impl Default for ThresholdSettings {
    /// Returns upper and lower thresholds of 80% and 30% for CPU, 85% and 40% for memory, and 100 and 10 queued
    /// requests per node, with a cooldown of 60 seconds.
    fn default() -> Self {
        Self {
            cpu_up: 800,
            cpu_down: 300,
            memory_up: 850,
            memory_down: 400,
            queue_up: 100,
            queue_down: 10,
            cooldown: Micros::from_secs(60),
        }
    }
}

/// The thresholds of one resource.
#[derive(Clone, Copy)]
struct Band {
    /// A level at or above this value is high.
    up: i64,
    /// A level at or below this value is low. `down` is less than `up`.
    down: i64,
}

/// A strategy that scales when CPU, memory or queue length crosses a threshold, with validated settings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "ThresholdSettings", into = "ThresholdSettings")
)]
pub struct Threshold {
    /// For every resource, the lower threshold is below the upper one.
    settings: ThresholdSettings,
}

impl Threshold {
    /// Validates `settings` and creates the strategy.
    ///
    /// ```
    /// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
    /// use quorate::autoscale::threshold::Reading;
    /// use quorate::autoscale::{Level, Threshold, ThresholdSettings};
    ///
    /// let threshold = Threshold::new(ThresholdSettings { cpu_up: 700, ..ThresholdSettings::default() })?;
    /// let record = threshold.evaluate(&Reading {
    ///     current: 4,
    ///     cpu: Level::Complete(750),
    ///     memory: Level::Complete(500),
    ///     queue_total: Level::Complete(0),
    ///     queue_nodes: 4,
    ///     since_last_action: None,
    /// });
    /// assert_eq!(record.nodes, 6); // CPU is above 70%, so the fleet grows by half.
    /// # Ok::<(), quorate::autoscale::ThresholdError>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails if a resource's lower threshold is not below its upper threshold.
    pub fn new(settings: ThresholdSettings) -> Result<Self, ThresholdError> {
        for resource in Resource::ALL {
            let Band { up, down } = settings.band(resource);
            if down >= up {
                return Err(ThresholdError::Crossed { resource, up, down });
            }
        }
        Ok(Self { settings })
    }
}

checked!(ThresholdSettings => Threshold, ThresholdError);

/// Invalid settings for a [`Threshold`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ThresholdError {
    /// A resource's lower threshold is not below its upper threshold, which would make the fleet oscillate.
    #[error(
        "{resource}_down ({}) must be below {resource}_up ({})",
        .resource.amount(*.down),
        .resource.amount(*.up)
    )]
    Crossed {
        /// The resource whose thresholds are invalid.
        resource: Resource,
        /// The upper threshold.
        up: i64,
        /// The lower threshold, which is at or above the upper threshold.
        down: i64,
    },
}
