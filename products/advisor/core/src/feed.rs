//! The metrics that a replay computes for one policy, and the calendar time of its ticks.

use std::sync::Arc;

use jiff::civil::DateTime;
use quorate_base::Micros;
use quorate_traces::arithmetic::{narrow, scaled};
use quorate_traces::{GapRule, Trace};

use super::{MetricMapping, Source, Tick};

/// The time that a request takes, unless the user gives one.
pub(crate) const DEFAULT_REQUEST_DURATION: Micros = Micros(100_000);

/// The values of a column of the recording, one per row, in thousandths.
pub(crate) type Values = Arc<[Option<u64>]>;

/// The inputs of a policy that do not follow from the load alone.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Feed {
    pub(crate) formulas: Vec<Formula>,
    pub(crate) request_duration: Micros,
    /// The utilization of a replica at its CPU limit, per mille.
    pub(crate) ceiling: u32,
    /// The CPU request in millicores, if the policy compares the usage with an `averageValue`.
    pub(crate) millicores: Option<u64>,
    /// The fewest and the most replicas at the start of the recording.
    pub(crate) first_fleet: [u32; 2],
    /// Present if a formula reads a column, or the policy follows a schedule.
    pub(crate) rows: Option<Rows>,
    pub(crate) skew: Skew,
}

impl Default for Feed {
    fn default() -> Self {
        Self {
            formulas: Vec::new(),
            request_duration: DEFAULT_REQUEST_DURATION,
            ceiling: 1_000,
            millicores: None,
            first_fleet: [0, u32::MAX],
            rows: None,
            skew: Skew(None),
        }
    }
}

/// The busiest replica's usage in each row, in thousandths of the mean.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Skew(pub(crate) Option<Arc<(Rows, Vec<u64>)>>);

impl Skew {
    /// The total load at the replay's time `played`, if every replica had as much as the busiest.
    #[inline]
    pub(crate) fn apply(&self, load: u64, played: Micros) -> u64 {
        let skewed =
            |(rows, ratios): &(Rows, Vec<u64>)| scaled(load, ratios[rows.row(played)], 1_000);
        self.0.as_deref().map_or(load, skewed)
    }
}

/// A mapping, with the values of its column if it has one.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Formula {
    pub(crate) mapping: MetricMapping,
    pub(crate) column: Option<Values>,
    /// What a CPU utilization of 100% adds to a constant, in thousandths.
    pub(crate) growth_milli: u64,
}

impl Formula {
    pub(crate) const fn new(mapping: MetricMapping) -> Self {
        Self {
            mapping,
            column: None,
            growth_milli: 0,
        }
    }

    /// The metric in thousandths, or `None` if the column has no value in `row`.
    pub(crate) fn value(
        &self,
        tick: &Tick,
        request_duration: Micros,
        cpu: u64,
        row: usize,
    ) -> Option<u64> {
        let factor = self.mapping.factor_milli;
        let arrived = tick.load / tick.work_per_request;
        // The factor comes first, so that a low rate is not rounded to zero.
        let during = |time: u64| scaled(scaled(arrived, factor, 1_000), time, tick.interval.0);
        let total = match self.mapping.source {
            Source::Rate => during(1_000_000),
            Source::Concurrency => during(request_duration.0),
            Source::Queue => {
                let waiting = scaled(tick.queue / tick.work_per_request, factor, 1_000);
                during(request_duration.0).saturating_add(waiting)
            }
            Source::Cpu => scaled(cpu, factor, 10),
            Source::Column(_) => scaled((*self.column.as_ref()?.get(row)?)?, factor, 1_000),
            Source::Constant => factor.saturating_add(scaled(self.growth_milli, cpu, 1_000)),
            _ => unreachable!("the scaling crates have one version, so every source is listed"),
        };
        Some(if self.mapping.is_per_replica {
            total / u64::from(tick.ready.max(1))
        } else {
            total
        })
    }
}

/// The utilization of the ready nodes at the end of a tick, per mille.
#[inline]
pub(crate) fn utilization(tick: &Tick, ceiling: u32) -> u64 {
    // Nodes that became ready during the tick did less than a tick's work, but they are busy while work waits.
    if tick.queue > 0 {
        return ceiling.into();
    }
    scaled(tick.served, 1_000, tick.capacity().max(1))
}

/// Rounds a utilization per mille down to whole millicores of `request`, as Kubernetes rounds the average of its pods.
pub(crate) fn in_whole_millicores(utilization: u64, request: u64) -> u64 {
    scaled(scaled(utilization, request, 1_000), 1_000, request)
}

/// The times of a recording's rows. They differ from a replay's time once it has skipped a gap.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Rows {
    /// The Unix time of the first row.
    start: Micros,
    step: Micros,
    offsets: Arc<[Micros]>,
    skips_gaps: bool,
}

impl Rows {
    pub(crate) fn of(trace: &Trace, gaps: GapRule) -> Self {
        let epoch = DateTime::constant(1970, 1, 1, 0, 0, 0, 0);
        let since_epoch = trace.start().duration_since(epoch).as_micros();
        Self {
            start: Micros(narrow(u128::try_from(since_epoch).unwrap_or(0))),
            step: trace.step(),
            offsets: trace.rows().iter().map(|row| row.offset).collect(),
            skips_gaps: gaps == GapRule::Skip,
        }
    }

    /// The row that is being replayed at the replay's time `played`.
    pub(crate) fn row(&self, played: Micros) -> usize {
        let row = if self.skips_gaps {
            usize::try_from(played.0 / self.step.0).unwrap_or(usize::MAX)
        } else {
            self.offsets.partition_point(|&offset| offset <= played) - 1
        };
        row.min(self.offsets.len() - 1)
    }

    /// The time since the first row at the replay's time `played`.
    pub(crate) fn offset(&self, played: Micros) -> Micros {
        if !self.skips_gaps {
            return played;
        }
        let row = self.row(played);
        self.offsets[row] + played.since(Micros(self.step.0.saturating_mul(row as u64)))
    }

    /// The Unix time at the replay's time `played`.
    pub(crate) fn unix_time(&self, played: Micros) -> Micros {
        self.start + self.offset(played)
    }
}
