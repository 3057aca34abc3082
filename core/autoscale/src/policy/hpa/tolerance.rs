//! The tolerance: how far a metric may deviate from its target without causing scaling.
//!
//! Without a tolerance, the fleet size would follow the metric's noise. Each direction has its own tolerance
//! (KEP-4951), because too few nodes harm the service immediately, while too many only cost money.

/// The range around a usage-to-target ratio of 1 in which an HPA does not scale.
///
/// As in Kubernetes, the comparison uses doubles and includes both ends: `1 - down <= ratio <= 1 + up`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Tolerance {
    /// The tolerance below a ratio of 1. Always finite.
    down: f64,
    /// The tolerance above a ratio of 1. Always finite.
    up: f64,
}

impl Tolerance {
    /// Creates a tolerance that accepts ratios from `1 - down` to `1 + up`. Returns `None` unless both are finite.
    #[cfg(test)]
    pub(crate) fn new(down: f64, up: f64) -> Option<Self> {
        (down.is_finite() && up.is_finite()).then_some(Self { down, up })
    }

    /// Creates a tolerance from values in millionths, as the settings store them. For example, 100,000 gives exactly
    /// the `f64` value `0.1`.
    pub(crate) fn from_millionths(down: u32, up: u32) -> Self {
        Self {
            down: f64::from(down) / 1e6,
            up: f64::from(up) / 1e6,
        }
    }

    /// Returns whether the usage-to-target `ratio` is within the tolerance.
    pub(crate) fn contains(self, ratio: f64) -> bool {
        (1.0 - self.down) <= ratio && ratio <= (1.0 + self.up)
    }
}

impl Default for Tolerance {
    /// Returns 0.1 in both directions, the default of `--horizontal-pod-autoscaler-tolerance`.
    fn default() -> Self {
        Self { down: 0.1, up: 0.1 }
    }
}
