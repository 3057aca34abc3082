//! The usage at which pods were seen to work. A replay can only guess how they behave above it.
//!
//! All levels are in thousandths of a replica's CPU request.

use quorate_base::Micros;
use quorate_manifests::Pod;
use quorate_traces::arithmetic::scaled;
use quorate_traces::{LoadUnit, Trace, counts_replicas};

use super::{Assumption, Basis, Columns, StudyError, Topic, metrics};

/// A shorter peak can be a garbage collection or a warm-up, which says nothing about serving load.
const SUSTAINED: Micros = Micros::from_secs(900);
/// A pod counts as throttled above this share of its scheduling periods, in thousandths of a percent.
const THROTTLED: u64 = 10_000;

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
    /// The level of one core, unless pods were seen to use more.
    pub(super) one_core: Option<u64>,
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
        let mut read = |is_meant: fn(&str) -> bool| match columns
            .names()
            .iter()
            .find(|it| is_meant(it))
            .cloned()
        {
            Some(name) => metrics::read(columns, &name),
            None => Ok(Vec::new()),
        };
        let (ready, replicas) = (read(|it| it == "ready")?, read(counts_replicas)?);
        let busiest = read(|it| it == "busiest_cores")?;
        let throttling = read(|it| it == "throttled_percent")?;
        let request = pod.cpu_request_milli;
        let (mut ratios, mut means, mut peaks) = (Vec::new(), Vec::new(), Vec::new());
        for (index, row) in trace.rows().iter().enumerate() {
            let load = scaled(trace.rate_at(row.offset), 1_000_000, rate_milli.max(1));
            let pods = cell(&ready, index).or(cell(&replicas, index));
            let mean = pods.map_or(0, |pods| load / pods);
            let peak = request.map_or(0, |it| {
                scaled(cell(&busiest, index).unwrap_or(0), 1_000, it)
            });
            ratios.push(peak.saturating_mul(1_000).checked_div(mean).unwrap_or(0));
            means.push(mean);
            peaks.push(peak);
        }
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
        let ceiling = plateau(&peaks, request, true)
            .or_else(|| plateau(&means, request, false).filter(|_| is_cpu));
        let mut throttled = Vec::new();
        for (index, level) in levels.iter_mut().enumerate() {
            if cell(&throttling, index) > Some(THROTTLED) {
                throttled.push(std::mem::take(level));
            }
        }
        let is_throttled = throttled.len() > levels.len() / 100;
        // A small sidecar can be throttled at any load, and more replicas would not help it.
        let is_high = |level: &u64| quantile(&levels, 750).is_some_and(|free| free < *level);
        let rows = usize::try_from(SUSTAINED.0.div_ceil(trace.step().0)).unwrap_or(usize::MAX);
        let held = levels.windows(rows).step_by(rows.div_ceil(15));
        Ok(Self {
            ratios: ratios.iter().filter_map(filled).collect(),
            usual_ratio,
            sustained: *held.filter_map(|it| it.iter().min()).max().unwrap_or(&0),
            ceiling,
            is_throttled,
            throttled_at: quantile(&throttled, 100).filter(|it| is_throttled && is_high(it)),
            one_core: request
                .map(|it| 1_000_000 / it)
                .filter(|core| quantile(&levels, 998) <= Some(core * 21 / 20)),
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

    pub(super) fn assumption(&self) -> Option<Assumption> {
        let tenths = self.usual_ratio?.saturating_add(50) / 100;
        let text = format!(
            "The busiest pod usually uses {}.{} times the mean. It has sustained {}% of its request unthrottled.",
            tenths / 10,
            tenths % 10,
            self.sustained / 10
        );
        Some(Assumption::new(Topic::BusiestPod, Basis::Derived, text))
    }
}

fn cell(column: &[Option<u64>], row: usize) -> Option<u64> {
    column.get(row)?.filter(|&it| it > 0)
}

/// A quantile of the values other than 0, which stands for a missing one.
fn quantile(values: &[u64], per_mille: usize) -> Option<u64> {
    let mut sorted: Vec<u64> = values.iter().copied().filter(|&it| it > 0).collect();
    sorted.sort_unstable();
    sorted
        .get(sorted.len().saturating_mul(per_mille) / 1_000)
        .copied()
}

/// Finds a level that the usage keeps hitting. Usage that is free to rise thins out toward its highest values.
fn plateau(levels: &[u64], request: Option<u64>, is_of_one_pod: bool) -> Option<u64> {
    // Idle pods are steady too.
    let top = quantile(levels, 998).filter(|&it| it >= 150)?;
    // The relative changes between neighbouring rows within a range, plus one so that none counts as missing.
    let changes = |low: u64, high: u64| -> Vec<u64> {
        let pairs = levels
            .windows(2)
            .filter(|pair| pair.iter().all(|it| (low.max(1)..=high).contains(it)));
        pairs
            .map(|pair| 1 + scaled(pair[0].abs_diff(pair[1]), 10_000, pair[0]))
            .collect()
    };
    // Load climbs to a ceiling. A short job of a fixed size jumps to its level.
    let is_approached = changes(top / 5 * 4, top - top / 16).len() >= 10;
    let is_cut_off = |width: u64| {
        let next = *levels
            .iter()
            .filter(|&&it| it < top - width)
            .max()
            .unwrap_or(&0);
        let (at_top, below) = (
            changes(top - width, top),
            changes(next.saturating_sub(width), next),
        );
        // A steady load also piles up, but it is no quieter there than elsewhere.
        let is_quiet = quantile(&at_top, 500).map(|it| it * 3) < quantile(&changes(0, next), 500);
        // Hours at one core are a single thread, even if the measurements are noisy.
        let millicores = scaled(top - width / 2, request.unwrap_or(0), 1_000);
        let is_long = at_top.len() > levels.len() / 4;
        let is_one_core = is_long && (975..=1_050).contains(&millicores);
        at_top.len() > 4 * below.len() + 8
            && (is_quiet && (is_long || is_approached) || is_one_core)
    };
    // A pod that is saturated for seconds at a time has no flat rows, but its peaks vary far less than its noise.
    let spread = scaled((top - quantile(levels, 985)?).max(1), 10_000, top);
    let is_clipped = is_of_one_pod
        && levels.len() >= 1_000
        && Some(3 * spread) < quantile(&changes(top / 10 * 8, top), 500);
    let widths = [top / 400, top / 100, top / 25, top / 12];
    (is_clipped && is_approached || widths.into_iter().any(is_cut_off)).then_some(top)
}
