//! The results of a comparison: the data behind a page and a report.
//!
//! Everything is a whole number. Node-time is in seconds, shares are in ten thousandths of the
//! whole, work is in thousandths of what a node does in a tick: a reader in JavaScript, whose
//! numbers end at 53 bits, gets what was computed and not its neighbour.

use quorate_autoscale::Policy;
use quorate_base::Micros;
use quorate_traces::Trace;
use serde::{Deserialize, Serialize};

use super::super::{Model, Score};
use super::moments::Moments;
use quorate_traces::arithmetic::narrow;

/// The results of replaying one recorded load against several policies.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Comparison {
    /// Metadata of the replayed trace.
    pub trace: TraceFacts,
    /// The length of a tick.
    #[serde(rename = "interval_micros")]
    pub interval: Micros,
    /// The number of ticks replayed.
    pub ticks: u64,
    /// The peak load of one tick, in thousandths of a request.
    pub peak_milli: u64,
    /// The model of the simulated fleet.
    pub model: Model,
    /// The number of ticks in each bucket of a time series. The last bucket may have fewer.
    pub bucket_ticks: u64,
    /// The demand over time, which is the same for every policy.
    pub demand: DemandSeries,
    /// The best possible score, achieved by an oracle that knows the load in advance.
    pub oracle: OracleRow,
    /// The result of each policy, in the order in which the policies were given.
    pub policies: Vec<PolicyRun>,
}

impl Comparison {
    /// Returns the number of points (buckets of consecutive ticks) in every time series of this policy comparison,
    /// which is at least one.
    pub fn buckets(&self) -> usize {
        self.demand.max.len()
    }

    /// Returns the duration of the replayed load.
    pub fn duration(&self) -> Micros {
        Micros(self.interval.0.saturating_mul(self.ticks))
    }
}

/// Metadata that identifies a recorded load (a trace of request counts), such as its name, start time, row count and
/// hash.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TraceFacts {
    /// The trace's display name.
    pub name: String,
    /// The date and time of the first row, as `1998-04-30T21:30:00`.
    pub start: String,
    /// How many rows the file has.
    pub rows: u64,
    /// The usual time between two rows.
    #[serde(rename = "step_micros")]
    pub step: Micros,
    /// The number of rows missing in gaps of the trace.
    pub missing_rows: u64,
    /// The hash of the content.
    pub hash: String,
}

impl TraceFacts {
    /// Collects the metadata that identifies the recorded load `trace`, such as its name, start time and hash.
    pub fn of(trace: &Trace) -> Self {
        Self {
            name: trace.name().to_owned(),
            start: trace.start().to_string(),
            rows: trace.rows().len() as u64,
            step: trace.step(),
            missing_rows: trace.gaps().missing_rows,
            hash: trace.hash().to_string(),
        }
    }
}

/// The load and the number of nodes needed over the course of a load replay, downsampled for charts to one value per
/// time bucket.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DemandSeries {
    /// The peak load of one tick in each bucket, in thousandths of a request.
    pub load_max_milli: Vec<u64>,
    /// The minimum in each bucket of the number of nodes needed to meet the service level.
    pub min: Vec<u32>,
    /// The maximum in each bucket of the number of nodes needed to meet the service level.
    pub max: Vec<u32>,
}

/// One autoscaling policy's fleet size and node shortages over the course of a load replay, downsampled for charts to
/// one value per time bucket.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Series {
    /// The minimum number of ready nodes in each bucket.
    pub ready_min: Vec<u32>,
    /// The maximum number of ready nodes in each bucket.
    pub ready_max: Vec<u32>,
    /// The maximum number of ready and starting nodes in each bucket.
    pub ordered_max: Vec<u32>,
    /// The number of ticks in each bucket with fewer ready nodes than needed.
    pub short_ticks: Vec<u32>,
    /// The largest shortage of nodes in each bucket.
    pub missing_max: Vec<u32>,
    /// The number of scaling actions in each bucket that reversed the previous one within the flip window.
    pub flips: Vec<u32>,
    /// The largest backlog at the end of a tick in each bucket, in thousandths of one node's capacity per tick.
    pub queue_max_milli: Vec<u64>,
}

/// The results of replaying a recorded load against one autoscaling policy of a comparison, such as its score and its
/// fleet size over time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PolicyRun {
    /// The policy's display name, unique within a comparison.
    pub name: String,
    /// The name of the policy's strategy, such as `quorate`.
    pub strategy: String,
    /// The policy itself, so that the run can be repeated.
    pub policy: Policy,
    /// The policy's score.
    pub score: ScoreRow,
    /// The policy's fleet size and shortages over time.
    pub series: Series,
    /// The policy's notable scaling actions and shortages.
    pub moments: Moments,
}

/// An autoscaling policy's [`Score`] from a replay, such as its under-provisioned time and node-hours, as one row of a
/// comparison table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScoreRow {
    /// The time in which fewer nodes were ready than needed.
    #[serde(rename = "under_provisioned_micros")]
    pub under_provisioned: Micros,
    /// The under-provisioned time in minutes, rounded down.
    pub minutes: u64,
    /// Ready nodes over time, in node-seconds, rounded down.
    pub node_seconds: u64,
    /// Ready nodes over time, in node-hours, rounded half to even.
    pub node_hours: u64,
    /// Ready and starting nodes over time, in node-seconds, rounded down.
    pub billed_node_seconds: u64,
    /// The number of scaling actions.
    pub actions: u64,
    /// The number of scaling actions that reversed the previous one within the flip window.
    pub flips: u64,
    /// The most nodes that were ready at once.
    pub largest_fleet: u32,
    /// The time average of missing nodes per needed node (θ under), in ten-thousandths.
    pub theta_under: u64,
    /// The time average of surplus nodes per needed node (θ over), in ten-thousandths.
    pub theta_over: u64,
    /// The share of time with too few nodes (τ under), in ten-thousandths.
    pub tau_under: u64,
    /// The share of time with too many nodes (τ over), in ten-thousandths.
    pub tau_over: u64,
    /// The share of time in which supply and demand did not move in the same direction (υ), in ten-thousandths.
    pub instability: u64,
    /// The overall deviation from perfect elasticity (σ), in ten-thousandths.
    pub deviation: u64,
    /// The billed cost above the oracle's, in ten-thousandths of the oracle's cost; negative if lower.
    pub regret: i64,
}

impl ScoreRow {
    /// Creates one autoscaling policy's row of a comparison table, from its replay `score` and the largest number of
    /// nodes that were ready at once.
    pub fn new(score: &Score, largest_fleet: u32) -> Self {
        let shares = score.elasticity;
        Self {
            under_provisioned: score.under_provisioned,
            minutes: score.minutes(),
            node_seconds: seconds(score.node_time),
            node_hours: score.node_hours(),
            billed_node_seconds: seconds(score.billed_time),
            actions: score.actions,
            flips: score.flips,
            largest_fleet,
            theta_under: shares.theta_under.0,
            theta_over: shares.theta_over.0,
            tau_under: shares.tau_under.0,
            tau_over: shares.tau_over.0,
            instability: shares.instability.0,
            deviation: shares.deviation().0,
            regret: score.regret(),
        }
    }
}

/// The score of an ideal autoscaler that knows the load in advance, as the baseline row in a comparison of policies.
/// The oracle is never under-provisioned, and has no flips because it does not react.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OracleRow {
    /// Needed nodes over time, in node-seconds, rounded down.
    pub node_seconds: u64,
    /// Needed nodes over time, in node-hours, rounded half to even.
    pub node_hours: u64,
    /// The oracle's billed node-seconds, including start-up time, or idle time where that is cheaper than a restart.
    pub billed_node_seconds: u64,
    /// The most nodes that were needed at once.
    pub largest_fleet: u32,
}

impl OracleRow {
    /// Creates the table row of the oracle, an ideal autoscaler that knows the load in advance, from a replay's `score`
    /// and the most nodes needed at once.
    pub fn new(score: &Score, largest_fleet: u32) -> Self {
        Self {
            node_seconds: seconds(score.oracle_node_time),
            node_hours: score.oracle_node_hours(),
            billed_node_seconds: seconds(score.oracle_billed_time),
            largest_fleet,
        }
    }
}

/// Node-microseconds in node-seconds, rounded down.
fn seconds(node_time: u128) -> u64 {
    narrow(node_time / 1_000_000)
}
