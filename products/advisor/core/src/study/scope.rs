//! The settings that advice may change. A value that rests on an assumption stays as it is.

use quorate_autoscale::Policy;
use quorate_manifests::NoteKind;
use quorate_manifests::edit::{Role, Unit};

use super::dials::{Dial, Dials, highest_cpu_level};
use super::{Basis, Study, Subject};
use crate::Source;
use crate::feed::Feed;

/// One policy of a study, as the subject of advice.
#[derive(Clone, Copy, Debug)]
pub(super) struct Scope<'a> {
    pub(super) study: &'a Study,
    pub(super) subject: &'a Subject,
    pub(super) feed: &'a Feed,
}

impl Scope<'_> {
    /// The reason why a target cannot be judged.
    pub(super) fn holds_target(&self, dial: &Dial) -> Option<&'static str> {
        if dial.role != Role::Target {
            None
        } else if self.study.sizing.follows_target && self.subject.manifest.is_some() {
            Some("the size of a replica or of a request was assumed from it")
        } else if dial.is_cpu() && self.study.levels.follows_target {
            Some("the CPU limit or the overload level was assumed")
        } else if matches!(self.source(dial), Some(Source::Column(_))) {
            Some("its metric was recorded, and does not react to the replay")
        } else {
            self.doubt(dial)
        }
    }

    /// The reason why the minimum and the maximum cannot be judged.
    pub(super) fn holds_bounds(&self, dials: &Dials) -> Option<&'static str> {
        if self.study.sizing.capacity_assumption.basis == Basis::Assumed {
            return Some("the capacity of a replica was assumed");
        }
        dials.all.iter().find_map(|dial| self.doubt(dial))
    }

    /// The reason why a target may give another number of replicas in reality.
    fn doubt(&self, dial: &Dial) -> Option<&'static str> {
        let mut notes = self.subject.notes.iter();
        let is_of_container = notes.any(|note| note.kind == NoteKind::OneContainer);
        match self.source(dial) {
            Some(Source::Concurrency | Source::Queue)
                if self.study.sizing.duration_assumption.basis == Basis::Assumed =>
            {
                Some("the request duration was assumed")
            }
            None if dial.is_cpu() && is_of_container => {
                Some("the autoscaler measures one container, and the replay whole pods")
            }
            None if dial.is_cpu()
                && dial.unit == Unit::Quantity
                && self.subject.pod.cpu_request_milli.is_none() =>
            {
                Some("the CPU request is unknown, and was assumed to be one core")
            }
            _ => None,
        }
    }

    fn source(&self, dial: &Dial) -> Option<&Source> {
        let mut mappings = self.feed.formulas.iter().map(|it| &it.mapping);
        Some(
            &mappings
                .find(|it| Some(&it.metric) == dial.metric.as_ref())?
                .source,
        )
    }

    /// Whether a policy stays within the bounds that the user gave.
    pub(super) fn is_within_bounds(&self, policy: &Policy) -> bool {
        let (own, given) = (policy.bounds(), self.study.given_bounds);
        own.min_nodes() >= given.min_nodes() && own.max_nodes() <= given.max_nodes()
    }

    /// Whether the replay was compared with the replicas that this autoscaler really had.
    pub(super) fn is_checked(&self) -> bool {
        let fit = self.study.findings.fit.as_ref();
        self.study.is_invented || fit.is_some_and(|it| it.policy == self.subject.name)
    }

    /// The reason why the replayed overload does not justify a higher cost.
    pub(super) fn holds_cost(&self) -> Option<&'static str> {
        let Study {
            levels, evidence, ..
        } = self.study;
        if !self.is_checked() {
            return Some(
                "it is overloaded in the replay, but that is unchecked, and does not justify a higher cost",
            );
        }
        evidence.is_one_pod_busy(levels.overload, levels.ceiling)
            .then_some("at most its busiest pod is overloaded, and more replicas may not help it; check how even the load is")
    }

    /// The size of a fleet that has not scaled up although it could have. Its pods may be saturated.
    pub(super) fn stuck_at(&self) -> Option<u64> {
        let bounds = self.subject.policy.bounds();
        let between = u64::from(bounds.min_nodes()) + 1..bounds.max_nodes().into();
        let size = self.study.evidence.settled_size;
        size.filter(|it| self.is_checked() && between.contains(it))
    }

    /// The index of the CPU target among `dials`, and its value before the last change.
    pub(super) fn earlier_target(&self, dials: &Dials) -> Option<(usize, u64)> {
        let index = dials.all.iter().position(Dial::is_cpu)?;
        let earlier = self.study.evidence.history.target?;
        // A far smaller or larger number has another unit, such as cores for percent, or millicores for cores.
        let today = dials.all[index].value_milli;
        let has_same_unit = earlier > today / 10 && earlier / 10 < today;
        (!self.subject.is_built_in && has_same_unit).then_some((index, earlier))
    }

    /// The CPU target before the last change, if that change lowered it.
    pub(super) fn rejected_target(&self, dials: &Dials) -> Option<u64> {
        let (index, earlier) = self.earlier_target(dials)?;
        (earlier > dials.all[index].value_milli).then_some(earlier)
    }

    /// The highest CPU target, in thousandths of a percent.
    pub(super) fn cpu_target(&self, policy: &Policy) -> Option<u64> {
        highest_cpu_level(policy, &self.feed.formulas)
    }

    /// Whether a changed policy can scale up, and has not raised the busiest pod above 7/8 of the overload level.
    /// That is 70% by default, which stays below the level even at the edge of the HPA's tolerance.
    pub(super) fn is_safe(&self, policy: &Policy) -> bool {
        let levels = self.study.levels;
        // A ceiling hides the demand above it, so the replay cannot vouch for a target near today's.
        let today = self
            .cpu_target(&self.subject.policy)
            .filter(|_| !levels.is_cut_off);
        self.cpu_target(policy).is_none_or(|target| {
            levels.can_exceed(target, policy)
                && (Some(target) <= today
                    || self.study.evidence.busiest(target)
                        <= u64::from(levels.overload) * 100 * 7 / 8)
        })
    }
}
