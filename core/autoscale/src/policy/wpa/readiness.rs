//! Checks that enough pods are ready for their metrics to be trusted.
//!
//! If many pods are down, the usage per ready pod does not reflect the load. The autoscaler therefore does not scale
//! while the share of ready pods is below `minAvailableReplicaPercentage`.

/// The pod counts for checking whether enough pods are ready to scale on their metrics.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Availability {
    /// The number of ready pods.
    pub(crate) ready: u32,
    /// The total number of pods, ready or not.
    pub(crate) pods: u32,
    /// The requested replica count.
    pub(crate) current: u32,
}

impl Availability {
    /// Checks that enough pods are ready, and returns the ready count to use in calculations.
    ///
    /// The result is capped at `current`, because any ready pods beyond the requested count may belong to another
    /// workload.
    ///
    /// `min_percentage` is the required share of ready pods. The actual share is rounded down to a whole percent before
    /// the comparison.
    ///
    /// # Errors
    ///
    /// Fails if there are no pods, no pod is ready, or the share of ready pods is below `min_percentage`.
    pub(crate) fn check(&self, min_percentage: u32) -> Result<u32, NotAvailable> {
        if self.pods == 0 {
            return Err(NotAvailable::NoPods);
        }
        if self.ready == 0 {
            return Err(NotAvailable::NoneReady);
        }
        let ready = self.ready.min(self.current);
        let percentage = u64::from(ready) * 100 / u64::from(self.pods);
        if percentage < u64::from(min_percentage) {
            return Err(NotAvailable::TooFewReady {
                // The percentage is below `min_percentage`, so it fits in a `u32`.
                percentage: u32::try_from(percentage).unwrap_or(u32::MAX),
                min_percentage,
            });
        }
        Ok(ready)
    }
}

/// The reason why too few pods are available for an evaluation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum NotAvailable {
    /// There are no pods.
    #[error("there are no pods")]
    NoPods,
    /// No pod is ready.
    #[error("no pod is ready")]
    NoneReady,
    /// The share of ready pods is too small.
    #[error("only {percentage}% of the pods are ready, and {min_percentage}% are required")]
    TooFewReady {
        /// The share of ready pods, in whole percent.
        percentage: u32,
        /// The minimum required share of ready pods, in percent.
        min_percentage: u32,
    },
}
