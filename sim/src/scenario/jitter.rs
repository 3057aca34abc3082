//! Delays the later part of a scenario, so that each seed meets the cluster's timers in another phase.

use quorate_base::{Micros, Random};
use quorate_traces::LoadSpec;

use super::Scenario;

/// Keeps the delay independent of the generators that a run derives from the same seed.
const STREAM: u64 = 0x6a69_7474_6572;

impl Scenario {
    /// Returns the same run without [`FaultSpec::jitter`](super::FaultSpec::jitter): the delay of this seed is part of
    /// its times.
    #[must_use]
    pub fn with_jitter_drawn(mut self) -> Self {
        let from = std::mem::take(&mut self.faults.jitter_from);
        let most = std::mem::take(&mut self.faults.jitter);
        let delay = Random::new(self.seed ^ STREAM).span(Micros::ZERO, most);
        self.delay(from, delay);
        self
    }

    /// Delays all that is planned at or after `from`: actions, a flash crowd, the start of an exercise, and the
    /// ends of the workload, of the random faults and of the run.
    pub(crate) fn delay(&mut self, from: Micros, by: Micros) {
        let ends = [
            &mut self.until,
            &mut self.workload.until,
            &mut self.faults.until,
        ];
        // An end at zero means that there is none.
        let ends = ends.into_iter().filter(|end| **end > Micros::ZERO);
        let actions = self.actions.iter_mut().map(|timed| &mut timed.at);
        let start = self.goal.as_mut().and_then(|goal| goal.from.as_mut());
        for time in ends
            .chain(actions)
            .chain(start)
            .filter(|time| **time >= from)
        {
            *time = *time + by;
        }
        if let LoadSpec::FlashCrowd { at_s, .. } = &mut self.load
            && Micros::from_secs(*at_s) >= from
        {
            *at_s = at_s.saturating_add(by.as_secs());
        }
    }
}
