//! The cost and the state of the fleet, for charts and scores.

/// What the fleet has cost since the start of the run, and how long it was too small.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// The sum over all seconds of the nodes that were ready, booting or draining.
    pub node_seconds: u64,
    /// The seconds in which more requests arrived than the ready nodes could serve.
    pub overloaded_seconds: u64,
    /// The most requests that have waited in all queues at the same time.
    pub most_waiting: u64,
}

/// The state of the fleet in one second, for charts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FleetSample {
    /// The nodes that are ready, booting or draining.
    pub paid: u32,
    /// The requests in all queues.
    pub waiting: u64,
    /// Whether the policy's latest decision kept spare nodes because of a recent peak.
    pub is_holding: bool,
}
