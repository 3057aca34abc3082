//! Decides whether the evidence is complete enough to remove nodes.
//!
//! The demand is measured as the work that the ready nodes did. In each case below, more work may be waiting or failing
//! than they show. A low demand then says nothing about the nodes that the service needs, so none is removed.

use super::demand::Sample;
use super::peaks::Peaks;
use super::{Context, QuorateRule, Tick};
use crate::Micros;
use crate::evidence::Readiness;

/// The longest queue of a node that keeps up with its work, in thousandths of a job.
const SHORT_QUEUE: i64 = 5_000;
/// The length of the two windows whose longest queues are compared.
const QUEUE_WINDOW: Micros = Micros::from_secs(120);

/// The time after which a metric that is no longer reported counts as given up, and not as failed.
const METRIC_MEMORY: Micros = Micros::from_secs(86_400);

/// What is remembered of the fleet's readiness, and of its queues.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct Evidence {
    /// The nodes that have been ready, for a caller that passes ticks instead of observations.
    #[cfg_attr(feature = "serde", serde(flatten))]
    readiness: Readiness,
    /// The age of the last measurement during an outage.
    outage_at: Option<Micros>,
    /// The recent lengths of a queue whose work is unknown, in thousandths of a job.
    queue: Peaks,
    /// The age of the last measurement with the metric `served`.
    served_at: Option<Micros>,
    /// The same for the metric `backlog`.
    backlog_at: Option<Micros>,
}

/// What an evaluation cannot see.
#[derive(Clone, Copy, Debug)]
pub(super) struct Doubt {
    /// The rule that forbids a scale-in, if any.
    pub(super) rule: Option<QuorateRule>,
    /// The length of a long or growing queue whose work is unknown, in thousandths of a job.
    pub(super) jobs_milli: Option<i64>,
}

impl Evidence {
    /// Records one measurement, and returns what it cannot show. An outage casts doubt for `hold` after its end.
    pub(super) fn judge(
        &mut self,
        sample: &Sample,
        tick: &Tick,
        context: Context,
        hold: Micros,
    ) -> Doubt {
        let of_tick = || (self.readiness).is_outage(tick.ready, tick.current, sample.step);
        if context.is_outage.unwrap_or_else(of_tick) {
            self.note_outage(sample.age);
        }
        // Traffic returns later than the nodes do, and the recent peak is that of the outage.
        self.outage_at.take_if(|at| sample.age.since(*at) > hold);
        let jobs_milli = self.uncounted_jobs(sample, tick, context.jobs_milli);
        // The CPU usage that replaces them does not show that workers who wait for I/O are busy.
        let lacks_served = is_lost(&mut self.served_at, context.has_served, sample.age);
        let lacks_backlog = is_lost(&mut self.backlog_at, context.has_backlog, sample.age);
        // New nodes with low first samples must not cancel the rest of the order that the full ones need.
        let may_be_full =
            context.work.is_some_and(|it| it.may_be_full) && tick.queue_milli.is_none();
        let rules = [
            (self.outage_at.is_some(), QuorateRule::Outage),
            (context.is_partial, QuorateRule::MissingData),
            (lacks_served || lacks_backlog, QuorateRule::LostMetric),
            (jobs_milli.is_some() || sample.is_behind, QuorateRule::Queue),
            (sample.is_estimate || may_be_full, QuorateRule::Estimate),
        ];
        let first = rules.into_iter().find(|(applies, _)| *applies);
        Doubt {
            rule: first.map(|(_, rule)| rule),
            jobs_milli,
        }
    }

    /// Records that there is an outage at this age.
    pub(super) fn note_outage(&mut self, age: Micros) {
        self.outage_at = Some(age);
    }

    /// Returns the length of the queue if it is long or growing, and the demand does not include it.
    ///
    /// A long queue counts even while it shrinks. Workers that wait for I/O use little CPU, so nothing would bring
    /// back the nodes that were removed before it was empty.
    fn uncounted_jobs(&mut self, sample: &Sample, tick: &Tick, jobs: Option<i64>) -> Option<i64> {
        let Some(jobs) = jobs.filter(|_| tick.queue_milli.is_none()) else {
            self.queue = Peaks::default();
            return None;
        };
        self.queue.record(sample.age, jobs, QUEUE_WINDOW.times(2));
        let is_long = jobs > SHORT_QUEUE.saturating_mul(tick.ready.into());
        let is_growing = self
            .queue
            .earlier_than(QUEUE_WINDOW, sample.age)
            .is_some_and(|earlier| jobs > earlier);
        (is_long || is_growing).then_some(jobs)
    }
}

/// Records whether a metric is reported at `age`. Returns whether it is missing, although it was reported recently.
fn is_lost(reported_at: &mut Option<Micros>, is_reported: bool, age: Micros) -> bool {
    if is_reported {
        *reported_at = Some(age);
    }
    reported_at.take_if(|at| age.since(*at) > METRIC_MEMORY);
    !is_reported && reported_at.is_some()
}
