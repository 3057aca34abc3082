//! The usage at which pods were seen to work. A replay can only guess how they behave above it.
//!
//! All levels are in thousandths of a replica's CPU request.

use std::ops::RangeInclusive;

use quorate_base::Micros;
use quorate_manifests::Pod;
use quorate_recordings::counts_replicas;
use quorate_traces::arithmetic::scaled;
use quorate_traces::{LoadUnit, Trace};

use super::history::{History, Sample, quantile, settled_size};
use super::{Assumption, Basis, Columns, StudyError, Topic, metrics};

/// A shorter peak can be a garbage collection or a warm-up, which says nothing about serving load.
const SUSTAINED: Micros = Micros::from_secs(900);
/// The time in which a fleet must have scaled up. Earlier rows may be from before an unrecorded change.
const RECENT: Micros = Micros::from_secs(2 * 86_400);
const DAY: Micros = Micros::from_secs(86_400);
/// A pod counts as throttled above this share of its scheduling periods, in thousandths of a percent.
const THROTTLED: u64 = 10_000;

/// The quantile that counts as the highest usage, per mille.
const TOP: usize = 998;
/// Below this level, pods are steady because they are idle.
const IDLE: u64 = 150;
/// The widths of a plateau that are tried, as fractions of its level.
const WIDTH_DIVISORS: [u64; 4] = [400, 100, 25, 12];
/// A plateau has this many times the rows of the band below it.
const DENSER: usize = 4;
/// It varies this many times less than lower usage. A steady load also piles up, but is no quieter there.
const QUIETER: u64 = 3;
/// This many rows can be a coincidence.
const FEW_ROWS: usize = 8;
/// A plateau that lasts for this share of the recording is no background job.
const LONG_PERCENT: usize = 25;
/// Load climbs through this band below a ceiling, in thousandths of it. A job of a fixed size jumps over it.
const APPROACH: [u64; 2] = [800, 938];
/// A long plateau at these millicores is a single thread, even if it is noisy.
const ONE_CORE: RangeInclusive<u64> = 975..=1_050;

#[derive(Clone, Debug, Default)]
pub(super) struct Evidence {
    /// The busiest pod's usage in each row, in thousandths of the mean. Empty without data on single pods.
    pub(super) ratios: Vec<u64>,
    pub(super) usual_ratio: Option<u64>,
    /// The highest level that the busiest pod has sustained without throttling, or 0.
    pub(super) sustained: u64,
    /// A level at which the usage is cut off, whatever the manifest says.
    pub(super) ceiling: Option<u64>,
    /// Whether a pod was throttled for 1% of the time.
    pub(super) is_throttled: bool,
    /// The level at which that begins, if it depends on the usage.
    pub(super) throttled_at: Option<u64>,
    /// The replicas, if the fleet has not scaled up recently.
    pub(super) settled_size: Option<u64>,
    pub(super) history: History,
    /// The mean level in each row, and that of the busiest pod. A missing one is 0.
    means: Vec<u64>,
    peaks: Vec<u64>,
}

impl Evidence {
    /// A load of `rate_milli` fully uses one replica.
    pub(super) fn of(
        trace: &Trace,
        columns: &mut dyn Columns,
        pod: Pod,
        rate_milli: u64,
    ) -> Result<Self, StudyError> {
        let counted = columns
            .names()
            .iter()
            .find(|it| counts_replicas(it))
            .cloned();
        let replicas = counted.map_or(Ok(Vec::new()), |name| read(columns, &name))?;
        let ready = read(columns, "ready")?;
        let busiest = read(columns, "busiest_cores")?;
        let throttling = read(columns, "throttled_percent")?;
        let request = pod.cpu_request_milli;
        let (mut ratios, mut means, mut samples) = (Vec::new(), Vec::new(), Vec::new());
        for (index, row) in trace.rows().iter().enumerate() {
            let load = scaled(trace.rate_at(row.offset), 1_000_000, rate_milli.max(1));
            let pods = cell(&ready, index).or(cell(&replicas, index));
            let mean = pods.map_or(0, |pods| load / pods);
            let peak = level(&busiest, index, request);
            ratios.push(peak.saturating_mul(1_000).checked_div(mean).unwrap_or(0));
            means.push(mean);
            samples.push(Sample {
                usage: load / 1_000,
                replicas: cell(&replicas, index).unwrap_or(0) / 1_000,
                busiest: peak,
            });
        }
        let peaks: Vec<_> = samples.iter().map(|it| it.busiest).collect();
        let usual_ratio = quantile(&ratios, 500).map(|it| it.max(1_000));
        let filled =
            |&it: &u64| usual_ratio.map(|usual| if it == 0 { usual } else { it.max(1_000) });
        // One pod that exceeds its usual share may be running a job on other threads, which proves nothing.
        let proven = |(&mean, &peak): (&u64, &u64)| {
            usual_ratio.map_or(mean, |it| scaled(mean, it, 1_000).min(peak))
        };
        let mut levels: Vec<_> = means.iter().zip(&peaks).map(proven).collect();
        let is_cpu =
            usual_ratio.is_some() || trace.unit().is_some_and(|it| it != LoadUnit::Requests);
        let ceiling =
            plateau(&peaks, request).or_else(|| plateau(&means, request).filter(|_| is_cpu));
        let mut throttled = Vec::new();
        for (index, level) in levels.iter_mut().enumerate() {
            if cell(&throttling, index) > Some(THROTTLED) {
                throttled.push(std::mem::take(level));
            }
        }
        let is_throttled = throttled.len() > levels.len() / 100;
        // A small sidecar can be throttled at any load, and more replicas would not help it.
        let is_high = |level: &u64| quantile(&levels, 750).is_some_and(|free| free < *level);
        let [rows, day, recent] = [SUSTAINED, DAY, RECENT]
            .map(|it| usize::try_from(it.0.div_ceil(trace.step().0)).unwrap_or(usize::MAX));
        let held = levels.windows(rows).step_by(rows.div_ceil(15));
        Ok(Self {
            ratios: ratios.iter().filter_map(filled).collect(),
            usual_ratio,
            sustained: *held.filter_map(|it| it.iter().min()).max().unwrap_or(&0),
            ceiling,
            is_throttled,
            throttled_at: quantile(&throttled, 100).filter(|it| is_throttled && is_high(it)),
            settled_size: settled_size(&samples[samples.len().saturating_sub(recent)..], rows),
            history: history(columns, &samples, request, rows, day)?,
            means,
            peaks,
        })
    }

    /// What the busiest pod usually has if the mean is `mean`.
    pub(super) fn busiest(&self, mean: u64) -> u64 {
        scaled(mean, self.usual_ratio.unwrap_or(1_000), 1_000)
    }

    /// Whether the overload is mostly that of one pod, which still keeps up. It may have work of its own, such as a
    /// leader's, that no number of replicas takes away.
    pub(super) fn is_one_pod_busy(&self, overload: u32, ceiling: u32) -> bool {
        let above =
            |levels: &[u64], level: u32| levels.iter().filter(|&&it| it > level.into()).count();
        self.usual_ratio.is_some()
            && 2 * above(&self.means, overload) <= above(&self.peaks, overload)
            && above(&self.peaks, ceiling / 20 * 19) <= self.peaks.len() / 100
            && self.throttled_at.is_none()
    }

    /// The rows in which a pod was above `level`.
    pub(super) fn rows_above(&self, level: u32) -> impl Iterator<Item = usize> {
        (0..self.means.len())
            .filter(move |&row| self.means[row].max(self.peaks[row]) > level.into())
    }

    pub(super) fn assumption(&self) -> Option<Assumption> {
        let tenths = self.usual_ratio?.saturating_add(50) / 100;
        let (whole, tenth) = (tenths / 10, tenths % 10);
        let text = format!("The busiest pod usually uses {whole}.{tenth} times the mean.");
        Some(Assumption::new(Topic::BusiestPod, Basis::Derived, text))
    }
}

fn cell(column: &[Option<u64>], row: usize) -> Option<u64> {
    column.get(row)?.filter(|&it| it > 0)
}

/// A cell with cores, as a level.
fn level(column: &[Option<u64>], row: usize, request: Option<u64>) -> u64 {
    request.map_or(0, |it| scaled(cell(column, row).unwrap_or(0), 1_000, it))
}

/// A column that the recording lacks is empty.
fn read(columns: &mut dyn Columns, name: &str) -> Result<Vec<Option<u64>>, StudyError> {
    if !columns.names().iter().any(|it| it == name) {
        return Ok(Vec::new());
    }
    metrics::read(columns, name)
}

fn history(
    columns: &mut dyn Columns,
    samples: &[Sample],
    request: Option<u64>,
    lasting: usize,
    day: usize,
) -> Result<History, StudyError> {
    let cores = read(columns, "earlier_cores")?;
    let replicas = read(columns, "earlier_replicas")?;
    let busiest = read(columns, "earlier_busiest_cores")?;
    let earlier = (0..).map(|row| Sample {
        usage: level(&cores, row, request),
        replicas: cell(&replicas, row).unwrap_or(0) / 1_000,
        busiest: level(&busiest, row, request),
    });
    let pairs = earlier.zip(samples.iter().copied());
    let (before, after) = pairs.filter(|(old, _)| old.usage > 0).unzip();
    let target = quantile(read(columns, "earlier_target")?.iter().flatten(), 500);
    Ok(History {
        target,
        before,
        after,
        lasting,
        day,
    })
}

/// Finds a level that the usage keeps hitting. Usage that is free to rise thins out toward its highest values.
///
/// This misses most ceilings with 2% of noise. It serves a service that was saturated before any recorded change.
fn plateau(levels: &[u64], request: Option<u64>) -> Option<u64> {
    let top = quantile(levels, TOP).filter(|&it| it >= IDLE)?;
    // The relative changes between neighbouring rows within a range, plus one so that none counts as missing.
    let changes = |low: u64, high: u64| -> Vec<u64> {
        let pairs = levels
            .array_windows::<2>()
            .filter(|pair| pair.iter().all(|it| (low.max(1)..=high).contains(it)));
        pairs
            .map(|&[from, to]| 1 + scaled(from.abs_diff(to), 10_000, from))
            .collect()
    };
    let [low, high] = APPROACH.map(|it| scaled(top, it, 1_000));
    let is_approached = changes(low, high).len() > FEW_ROWS;
    let is_cut_off = |divisor: u64| {
        let width = top / divisor;
        let lower = levels.iter().filter(|&&it| it < top - width);
        let next = *lower.max().unwrap_or(&0);
        let at_top = changes(top - width, top);
        let below = changes(next.saturating_sub(width), next);
        let is_quiet =
            quantile(&at_top, 500).map(|it| it * QUIETER) < quantile(changes(0, next), 500);
        let millicores = scaled(top - width / 2, request.unwrap_or(0), 1_000);
        let is_long = at_top.len() * 100 > levels.len() * LONG_PERCENT;
        at_top.len() > DENSER * below.len() + FEW_ROWS
            && (is_quiet && (is_long || is_approached) || is_long && ONE_CORE.contains(&millicores))
    };
    WIDTH_DIVISORS.into_iter().any(is_cut_off).then_some(top)
}
