//! Judges the last change of the CPU target by what the fleet did before and after it.
//!
//! A replay cannot do that: saturated pods hide the demand that they do not serve, so their recording looks healthy.

use std::borrow::Borrow;

use quorate_traces::arithmetic::scaled;

/// The quantile of the total usage that counts as its peak, per mille. One burst must not set it.
const PEAK: usize = 950;
/// Usage that has fallen by this percentage may be demand that is no longer served.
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
    /// The rows of one day.
    pub(super) day: usize,
}

impl History {
    /// What has become worse, as a clause. `target` and `overload` are levels of usage, and `tolerated` is the added
    /// overload that is no harm, in minutes a day.
    pub(super) fn harm(&self, target: u64, overload: u64, tolerated: u64) -> Option<String> {
        let periods = [&self.before[..], &self.after[..]];
        // Saturated pods can still scale up by chance, so a fleet may get stuck only days after the change.
        let latest_day = periods.map(|rows| &rows[rows.len().saturating_sub(self.day)..]);
        if self.has_stopped(periods, target) || self.has_stopped(latest_day, target) {
            return Some("it has stopped scaling up".to_owned());
        }
        // A fleet that is stuck for most of each day keeps its peak, and loses only average usage.
        for (name, [old, new]) in [("peak", periods.map(peak)), ("average", periods.map(mean))] {
            if let lost @ LOST_PERCENT.. = scaled(old?.saturating_sub(new?), 100, old?) {
                return Some(format!("its {name} CPU usage has fallen by {lost}%"));
            }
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

    /// Whether the fleet scaled up in the earlier rows, but not in the later ones.
    fn has_stopped(&self, [before, after]: [&[Sample]; 2], target: u64) -> bool {
        // A fleet that is large enough for the earlier peak has no reason to grow.
        let is_too_small = |size| peak(before).is_some_and(|usage| usage / size > target);
        settled_size(before, self.lasting).is_none()
            && settled_size(after, self.lasting).is_some_and(is_too_small)
    }
}

fn peak(rows: &[Sample]) -> Option<u64> {
    quantile(rows.iter().map(|it| it.usage), PEAK)
}

fn mean(rows: &[Sample]) -> Option<u64> {
    let total = rows.iter().map(|it| it.usage).fold(0, u64::saturating_add);
    total.checked_div(rows.len() as u64).filter(|&it| it > 0)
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
