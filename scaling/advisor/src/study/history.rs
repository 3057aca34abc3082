//! Judges the last change of the CPU target by what the fleet did before and after it.
//!
//! A replay cannot do that: saturated pods hide the demand that they do not serve, so their recording looks healthy.

use std::borrow::Borrow;

use quorate_traces::arithmetic::scaled;

/// The quantile of the total usage that counts as its peak, per mille. One burst must not set it.
const PEAK: usize = 950;
/// A peak that has fallen by this percentage may be demand that is no longer served.
const LOST_PERCENT: u64 = 20;
/// The percentage by which overload varies between two periods with the same settings.
const OVERLOAD_NOISE_PERCENT: u64 = 25;

/// The fleet in one row. Usage is in thousandths of a replica's CPU request, and 0 stands for a missing value.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sample {
    pub(super) usage: u64,
    pub(super) replicas: u64,
    pub(super) busiest: u64,
}

/// The rows of the recording that have a counterpart from before the last change.
#[derive(Clone, Debug, Default)]
pub(super) struct History {
    /// The earlier CPU target, in thousandths of the manifest's unit.
    pub(super) target: Option<u64>,
    pub(super) before: Vec<Sample>,
    pub(super) after: Vec<Sample>,
    /// The rows for which a larger fleet must last, to be more than a rollout.
    pub(super) lasting: usize,
}

impl History {
    /// What has become worse, as a clause. `target` and `overload` are levels of usage, and `tolerated` is the added
    /// overload that is no harm, in minutes a day.
    pub(super) fn harm(&self, target: u64, overload: u64, tolerated: u64) -> Option<String> {
        let periods = [&self.before, &self.after];
        let [old_peak, new_peak] =
            periods.map(|rows| quantile(rows.iter().map(|it| it.usage), PEAK));
        let (old_peak, new_peak) = (old_peak?, new_peak?);
        let [old_size, new_size] = periods.map(|rows| settled_size(rows, self.lasting));
        // A fleet that is large enough for the earlier peak has no reason to grow.
        if old_size.is_none() && new_size.is_some_and(|size| old_peak / size > target) {
            return Some("it has stopped scaling up".to_owned());
        }
        if let lost @ LOST_PERCENT.. = scaled(old_peak.saturating_sub(new_peak), 100, old_peak) {
            return Some(format!("its peak CPU usage has fallen by {lost}%"));
        }
        // The busiest pod of one period must not be compared with the mean of the other.
        let has_busiest = periods
            .iter()
            .all(|rows| rows.iter().any(|it| it.busiest > 0));
        let is_overloaded = |it: &&Sample| {
            has_busiest && it.busiest > overload
                || it.usage.checked_div(it.replicas) > Some(overload)
        };
        let [old, new] = periods
            .map(|rows| (rows.iter().filter(is_overloaded).count() * 1_440 / rows.len()) as u64);
        (new > scaled(old, 100 + OVERLOAD_NOISE_PERCENT, 100) + tolerated)
            .then(|| format!("its overload has risen from {old} to {new} min a day"))
    }
}

/// The size at which a fleet has settled, if it never scaled up. By default, a rollout briefly adds a quarter.
pub(super) fn settled_size(rows: &[Sample], lasting: usize) -> Option<u64> {
    let mut sizes = rows.iter().map(|it| it.replicas).filter(|&it| it > 0);
    let mut smallest = sizes.next()?;
    let mut rows_above = 0;
    for size in sizes {
        smallest = smallest.min(size);
        rows_above = if size > smallest { rows_above + 1 } else { 0 };
        if rows_above >= lasting || size > smallest + smallest.div_ceil(4) {
            return None;
        }
    }
    Some(smallest)
}

/// A quantile of the values other than 0, which stands for a missing one.
pub(super) fn quantile(
    values: impl IntoIterator<Item = impl Borrow<u64>>,
    per_mille: usize,
) -> Option<u64> {
    let mut sorted: Vec<u64> = values.into_iter().map(|it| *it.borrow()).collect();
    sorted.retain(|&it| it > 0);
    sorted.sort_unstable();
    let index = sorted.len().saturating_mul(per_mille) / 1_000;
    sorted.get(index).copied()
}
