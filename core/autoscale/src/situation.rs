//! Prepares an observation for a strategy or a user's rule: corrects it, and judges what it proves.

use alloc::borrow::Cow;

use super::evidence::{Moment, Verdict};
use super::ordered::CurrentSize;
use super::policy::{SizeDoubt, SizeRecord, StrategyRecord};
use super::{Bounds, Bug, Corrections, Fleet, Observation, Policy, State, validity};
use crate::Micros;

/// The fleet as a strategy sees it.
#[derive(Debug)]
pub(super) struct Situation<'a> {
    pub(super) observation: Cow<'a, Observation>,
    pub(super) fleet: Fleet,
    pub(super) size: CurrentSize,
    pub(super) bounds: Bounds,
    pub(super) verdict: Verdict,
    pub(super) corrections: Corrections,
    /// Whether something other than the autoscaler has scaled the fleet to zero.
    pub(super) was_stopped: bool,
}

impl<'a> Situation<'a> {
    /// Reads `observation`, and records in `state` what it shows.
    #[inline]
    pub(super) fn of(
        policy: &Policy,
        state: &mut State,
        observation: &'a Observation,
        now: Micros,
    ) -> Self {
        state.fix_time_unit_of_initial_change(policy, now);
        let mut corrections = Corrections {
            clock_step: state.follow_clock(policy, now),
            ..Corrections::default()
        };
        let observation = validity::screen(observation, policy, now, &mut corrections);
        let mut fleet = Fleet::of(&observation);
        // `ordered` is the requested fleet size, like `spec.replicas` in Kubernetes. If it is zero although the
        // autoscaler expects nodes, someone else has stopped the fleet.
        let was_stopped = observation.ordered() == Some(0) && state.expects_nodes();
        state.notice_resize(policy, observation.ordered(), now);
        let size = CurrentSize::of(&mut state.ordered, &observation, &fleet, now);
        let mut verdict = Verdict::default();
        if let Some(uses) = policy.strategy.uses(&observation) {
            let moment = Moment {
                observation: &observation,
                requested: size.requested,
                now,
                elapsed: state.last_evaluation().map_or_default(|at| now.since(at)),
            };
            let evidence = state.evidence.get_or_insert_default();
            verdict = evidence.judge(uses, &moment, &mut fleet, &mut corrections);
            verdict.is_lacking &= !policy.bugs().injects(Bug::QuorateScalesInOnPartialData);
        }
        Self {
            bounds: state.guards.bounds(policy.bounds(), size.current),
            observation,
            fleet,
            size,
            verdict,
            corrections,
            was_stopped,
        }
    }

    /// Returns the size that the guards get for the strategy's `record`, and the doubt that changed it, if any.
    #[inline]
    pub(super) fn adjust(&self, record: &StrategyRecord) -> (u32, Option<SizeDoubt>) {
        let (proposed, current) = (record.nodes(), self.size.current);
        let (supported, doubt) = match record {
            _ if proposed < current && self.verdict.is_lacking => (current, SizeDoubt::Unmeasured),
            // The rule has not counted the work of the nodes that were hidden from it.
            _ if proposed < current => (
                proposed.saturating_add(self.verdict.hidden).min(current),
                SizeDoubt::Unsampled,
            ),
            StrategyRecord::Threshold(record) if proposed > current => {
                // A draining node that is still requested has done its share of the work, and may return.
                let returning =
                    (self.fleet.draining).min(current.saturating_sub(self.fleet.size()));
                let measured = self.verdict.reporting.map(|nodes| nodes + returning);
                let justified = record.justified(measured);
                (justified.clamp(current, proposed), SizeDoubt::Unsampled)
            }
            _ => (proposed, SizeDoubt::Unsampled),
        };
        let nodes = self.size.adjust(supported, self.bounds);
        let doubt = if nodes == supported {
            Some(doubt)
        } else {
            self.size.mismatch
        };
        (nodes, doubt.filter(|_| nodes != proposed))
    }

    /// Returns the strategy's `record`. If [`Self::adjust`] changes its size, it is wrapped in a [`SizeRecord`].
    pub(super) fn adjust_record(&self, record: StrategyRecord) -> StrategyRecord {
        match self.adjust(&record) {
            (nodes, Some(doubt)) => StrategyRecord::Size(SizeRecord {
                proposed: record.into(),
                doubt,
                ordered: self.size.requested,
                seen: self.size.observed,
                nodes,
            }),
            (_, None) => record,
        }
    }
}
