//! The scaling action that a check proposes, and the reason for that action.
//!
//! A *check* is one rule of a Nomad policy: a metric, and a strategy that turns the metric into a *count* of nodes.

use alloc::vec::Vec;
use core::fmt;

use crate::fixed::Decimal;
use crate::text::impl_display;

/// The placeholder count that marks an action as a dry run, which changes nothing.
pub(crate) const DRY_RUN_COUNT: i64 = -1;

/// A scaling direction, ordered from the riskiest (down) to the safest (up).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Direction {
    /// Scale down.
    Down,
    /// Keep the current count.
    #[default]
    None,
    /// Scale up.
    Up,
}

impl Direction {
    /// Returns the direction of a change from `current` to `wanted`.
    pub(crate) const fn between(current: i64, wanted: i64) -> Self {
        if wanted > current {
            Self::Up
        } else if wanted < current {
            Self::Down
        } else {
            Self::None
        }
    }
}

impl_display!(Direction {
    Down => "down",
    None => "none",
    Up => "up",
});

/// The reason for an action's count, such as the ratio of a metric to its target. `Display` uses Nomad's wording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Reason {
    /// The count was scaled by the ratio of the metric to its target.
    Factor {
        /// The scaling direction.
        direction: Direction,
        /// The metric divided by its target, in millionths (the precision that Nomad prints).
        ///
        /// If the target is zero, the factor is the metric itself.
        factor_micro: i64,
    },
    /// Enough samples lie within the bounds of a threshold check.
    WithinBounds {
        /// The scaling direction.
        direction: Direction,
    },
    /// A pass-through check used the metric's value as the count.
    MetricIs {
        /// The scaling direction.
        direction: Direction,
        /// The metric's value, truncated to an integer.
        metric: i64,
    },
    /// A fixed-value check set the count.
    FixedValue {
        /// The scaling direction.
        direction: Direction,
        /// The configured fixed count.
        fixed: i64,
    },
    /// The count was clamped to the minimum or maximum.
    Capped {
        /// The count before clamping.
        from: i64,
        /// The count after clamping.
        to: i64,
    },
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Factor {
                direction,
                factor_micro,
            } => {
                let factor = Decimal::new(*factor_micro, 6, 6);
                write!(f, "scaling {direction} because factor is {factor}")
            }
            Self::WithinBounds { direction } => {
                write!(f, "scaling {direction} because metric is within bounds")
            }
            Self::MetricIs { direction, metric } => {
                write!(f, "scaling {direction} because metric is {metric}")
            }
            Self::FixedValue { direction, fixed } => {
                write!(f, "scaling {direction} because fixed value is {fixed}")
            }
            Self::Capped { from, to } => {
                write!(f, "capped count from {from} to {to} to stay within limits")
            }
        }
    }
}

/// The metadata of an action: its count before capping, its earlier reasons, and the count of a dry run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub struct Meta {
    /// The count before capping, or `None` if it was not capped (Nomad's `count.original` and `count.capped`).
    pub count_original: Option<i64>,
    /// The action's earlier reasons, oldest first (`reason_history`).
    pub reason_history: Vec<Reason>,
    /// The count that would have been set if this were not a dry run (`dry_run.count`).
    pub dry_run_count: Option<i64>,
}

/// A scaling action that one check proposes: a node count, a direction and a reason.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub struct Action {
    /// The desired node count. Ignore it if `direction` is [`Direction::None`].
    pub count: i64,
    /// The scaling direction, relative to the current count.
    pub direction: Direction,
    /// The reason for the count, or `None` if the action changes nothing.
    pub reason: Option<Reason>,
    /// Metadata about capping, earlier reasons and dry runs.
    pub meta: Meta,
}

impl Action {
    /// The action that changes nothing.
    pub(crate) const NONE: Self = Self {
        count: 0,
        direction: Direction::None,
        reason: None,
        meta: Meta {
            count_original: None,
            reason_history: Vec::new(),
            dry_run_count: None,
        },
    };

    /// Creates an action that sets the node count to `count`.
    pub(super) fn new(count: i64, direction: Direction, reason: Reason) -> Self {
        Self {
            count,
            direction,
            reason: Some(reason),
            ..Self::NONE
        }
    }

    /// Returns the node count that the action asks for, or `None` if it scales neither up nor down.
    pub fn wanted(&self) -> Option<i64> {
        (self.direction != Direction::None).then_some(self.count)
    }

    /// Clamps the count to `min..=max`. If that changes the count, the previous reason moves to the reason history.
    ///
    /// The direction never changes. If the fleet is already at `max`, an action that asked for more nodes therefore
    /// keeps the direction `Up`, although it adds none. A dry run is not capped.
    ///
    /// If `min` exceeds `max`, a count below `min` becomes `min`, and any other count becomes `max`.
    pub(crate) fn cap(&mut self, min: i64, max: i64) {
        let capped = if self.count < min {
            min
        } else if self.count > max {
            max
        } else {
            return;
        };
        if self.count == DRY_RUN_COUNT {
            return;
        }
        self.meta.count_original = Some(self.count);
        self.push_reason(Reason::Capped {
            from: self.count,
            to: capped,
        });
        self.count = capped;
    }

    fn push_reason(&mut self, reason: Reason) {
        if let Some(previous) = self.reason.replace(reason) {
            self.meta.reason_history.push(previous);
        }
    }
}
