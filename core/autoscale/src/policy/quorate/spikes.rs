//! Predicts short spikes that come at regular times, such as those of a scheduled job.
//!
//! Such a spike is over before a new node is ready, and the profiles average it away. To the forecasts it is noise, so
//! it widens the band: the fleet would stay several times too large between the spikes, and still be too small for
//! each. Once six spikes have come at equal distances, the band therefore covers the next one.

use super::demand::Sample;
use crate::Micros;
use crate::evidence::SETTLE_TIME;
use crate::fixed::{per_mille, signed, smoothed};

/// A spike starts when the demand exceeds this share of its calm level, per mille, and ends when it no longer does.
const RISE: i64 = 1_500;
/// A spike must also exceed the calm level by this much, in micro-nodes. Less fits into the nodes that run anyway.
const LEAST_RISE: i64 = 500_000;
/// A longer rise is a new level of the load. The profiles can learn that.
const LONGEST: Micros = Micros::from_secs(1_800);
/// The profiles learn a spike that comes less often, and also cope with one that moves.
const LONGEST_PERIOD: Micros = Micros::from_secs(43_200);
/// The time over which the calm level is averaged.
const CALM_TIME: Micros = Micros::from_secs(600);
/// How far a spike may be from its expected time. Metrics are often scraped only once a minute.
const TOLERANCE: Micros = Micros::from_secs(75);
/// The assumed top of a spike, per mille of its highest sample. A sample is a mean, or may miss the top.
const TOP: i64 = 1_150;
/// The spikes that must confirm a period. Noisy load often has two or three equal distances by chance.
const CONFIRMATIONS: u8 = 4;
/// A pattern ends when this many spikes in a row have not been seen.
const MISSES: u64 = 3;

/// The recent spikes. Times are ages, and amounts are in micro-nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct Spikes {
    /// The demand between spikes.
    calm: Option<i64>,
    /// The start of the latest spike.
    started: Option<Micros>,
    /// Whether that spike lasts.
    is_high: bool,
    /// The time since the demand was last high, or work waited after a spike.
    calm_for: Micros,
    /// Its highest demand, and that of the spike before.
    peaks: [i64; 2],
    /// The time from one spike to the next.
    period: Micros,
    /// The spikes in a row that have confirmed that period, up to [`CONFIRMATIONS`].
    confirmations: u8,
}

impl Spikes {
    /// Records `sample`. Returns the demand of a regular spike that nodes must be ordered for now, or zero.
    pub(super) fn expect(&mut self, sample: &Sample) -> i64 {
        let calm = *self.calm.get_or_insert(sample.demand);
        let is_high = sample.demand > per_mille(calm, RISE).max(calm.saturating_add(LEAST_RISE));
        // While a queue is worked off, the measured demand swings, and would look like further spikes.
        let is_over = self.started.is_none() || self.calm_for > TOLERANCE.times(2);
        if is_high && is_over {
            self.start(sample.age);
        }
        let lasts = is_high || !is_over && sample.queue > 0;
        self.calm_for = if lasts {
            Micros::ZERO
        } else {
            self.calm_for + sample.step
        };
        self.is_high = is_high;
        let since = self.started.map_or_default(|at| sample.age.since(at));
        if !is_high {
            let level = smoothed(calm, sample.demand, signed(CALM_TIME), sample.weight());
            self.calm = Some(level);
        } else if since <= LONGEST {
            self.peaks[0] = self.peaks[0].max(sample.demand);
        } else {
            *self = Self::default();
        }
        if !self.is_regular() || since > self.period.times(MISSES) + TOLERANCE {
            return 0;
        }
        // The metrics show a spike late, so the real one starts earlier than the next is seen.
        let lead = sample.horizon + SETTLE_TIME;
        let phase = Micros(since.0 % self.period.0.max(1));
        let is_due = phase + lead >= self.period || (since >= self.period && phase <= TOLERANCE);
        let peak = per_mille(self.peaks[0].max(self.peaks[1]), TOP);
        if is_due { peak } else { 0 }
    }

    /// Returns the calm level of the demand, if the last sample was part of a regular spike.
    pub(super) fn calm_below_regular_spike(&self) -> Option<i64> {
        self.calm.filter(|_| self.is_high && self.is_regular())
    }

    fn is_regular(&self) -> bool {
        self.confirmations >= CONFIRMATIONS && self.period <= LONGEST_PERIOD
    }

    fn start(&mut self, age: Micros) {
        if let Some(distance) = self.started.map(|at| age.since(at)) {
            let fits = |count| distance.0.abs_diff(self.period.times(count).0) <= TOLERANCE.0;
            let most = if self.is_regular() { MISSES } else { 1 };
            let periods = (1..=most).find(|count| fits(*count));
            self.period = Micros(distance.0 / periods.unwrap_or(1));
            self.confirmations = match periods {
                Some(_) => self.confirmations.saturating_add(1).min(CONFIRMATIONS),
                None => 0,
            };
        }
        self.started = Some(age);
        self.peaks = [0, self.peaks[0]];
    }
}
