//! A trace, cut into ticks and ready to be played any number of times.
//!
//! Every policy, every point of a search and every later question about one tick must meet the
//! same counts against the same peak; a trace that is cut a second time with another option
//! compares two loads.

use quorate_autoscale::{Policy, PolicyError};
use quorate_base::Micros;
use quorate_traces::{Refinement, RefinementError, Ticks, Trace};

use crate::feed::Feed;
use crate::{Model, ModelError, PolicyScaler, Replay};

/// A recorded load (request counts over time) resampled into fixed time steps for replay against autoscaling policies,
/// with its peak load.
#[derive(Clone, Debug)]
pub struct Recording<'a> {
    trace: &'a Trace,
    counts: Ticks<'a>,
    /// How many there are.
    length: u64,
    peak_milli: u64,
    /// The load of one tick that fully uses the model's `peak_nodes`. A study can set it to another than the peak.
    full_milli: u64,
    /// The feed of each policy by its name. The first is also for a policy without a name, as in a sweep.
    feeds: Vec<(String, Feed)>,
}

impl<'a> Recording<'a> {
    /// Prepares the recorded load `trace` for replay: resamples it into fixed time steps according to `refinement`, and
    /// finds the peak load. O(ticks).
    ///
    /// # Errors
    ///
    /// Fails if the tick length does not fit the step, a shorter tick has no interpolation, or there would be too few
    /// or too many ticks.
    pub fn new(trace: &'a Trace, refinement: Refinement) -> Result<Self, RefinementError> {
        let counts = trace.ticks(refinement)?;
        let (mut length, mut peak_milli) = (0, 0);
        for count in counts.clone() {
            length += 1;
            peak_milli = count.max(peak_milli);
        }
        Ok(Self {
            trace,
            counts,
            length,
            peak_milli,
            full_milli: peak_milli,
            feeds: Vec::new(),
        })
    }

    /// Applies the capacity and the metrics of a study.
    pub(crate) fn with(self, full_milli: u64, feeds: Vec<(String, Feed)>) -> Self {
        Self {
            full_milli,
            feeds,
            ..self
        }
    }

    pub(crate) const fn full_milli(&self) -> u64 {
        self.full_milli
    }

    /// A replay that has not begun.
    pub(crate) fn replay(&self, model: Model, policy: &Policy) -> Result<Replay, ModelError> {
        let replay = Replay::new(model, self.full_milli, self.interval())?;
        Ok(match self.feeds.first() {
            Some((_, feed)) => replay.within(feed, policy.bounds().max_nodes()),
            None => replay,
        })
    }

    /// A scaler for `policy` on the fleet `model`, with the metrics of the policy called `name`.
    pub(crate) fn scaler(
        &self,
        model: Model,
        name: &str,
        policy: &Policy,
    ) -> Result<PolicyScaler, PolicyError> {
        let narrowed = model.narrowed(policy);
        let policy = narrowed.as_ref().unwrap_or(policy);
        let named = self.feeds.iter().find(|(own, _)| own == name);
        match named.or(self.feeds.first()) {
            Some((_, feed)) => PolicyScaler::fed(policy, self.interval(), feed),
            None => PolicyScaler::new(policy, self.interval()),
        }
    }

    /// Returns the original recorded load (request counts over time), before it was resampled into ticks for replay.
    pub const fn trace(&self) -> &'a Trace {
        self.trace
    }

    /// Returns the length of one time step (tick) of the resampled load.
    pub const fn interval(&self) -> Micros {
        self.counts.interval()
    }

    /// Returns the number of time steps (ticks) in the resampled load, which is at least two.
    pub const fn length(&self) -> u64 {
        self.length
    }

    /// Returns the peak of the recorded load, in thousandths of a request per time step.
    pub const fn peak_milli(&self) -> u64 {
        self.peak_milli
    }

    /// Iterates over the recorded load in each time step, in thousandths of a request.
    pub fn counts(&self) -> Ticks<'a> {
        self.counts.clone()
    }
}
