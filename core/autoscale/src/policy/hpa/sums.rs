//! Pod counts, usage and requests, summed by pod class.
//!
//! A [`PodClass`] says whether a pod is ready, unready, missing its sample, or ignored. To propose a replica count, a
//! metric needs only the sums and counts of each class. One pass over the pods computes them, and each proposal then
//! costs O(1). No map from pods to samples has to be built or edited.
//!
//! The sums have 128 bits, so they are exact for any real fleet and do not depend on the order of the pods.

use super::pod::PodClass;

/// The pod counts, usage sums and request sums from which one metric's proposal is computed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct PodSums {
    /// The number of pods in the workload's pod list, in all classes.
    pub(super) listed: u32,
    /// The number of samples received, including unusable ones and those from pods that are not in the pod list.
    pub(super) samples: u32,
    /// The number of pods, in any class, whose resource request is unknown.
    pub(super) without_request: u32,
    /// The pods with a usable sample.
    pub(super) ready: ClassSum,
    /// The pods that are still starting. Their usage is not summed.
    pub(super) unready: ClassSum,
    /// The pods without a sample.
    pub(super) missing: ClassSum,
    /// The pods that sent a sample but are not in the workload's pod list.
    pub(super) foreign: ClassSum,
    /// The total usage that a scale-down assumes for the missing pods. Each pod contributes [`Self::assumed_percent`]
    /// of its request, rounded down.
    pub(super) assumed_missing_usage: i128,
    /// The usage that a scale-down assumes for one missing pod, in percent of the pod's request.
    assumed_percent: i32,
}

/// The count and sums of the pods in one class.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct ClassSum {
    pub(super) pods: u32,
    /// The total usage, in milli-units.
    pub(super) usage: i128,
    /// The total resource request, in milli-units.
    pub(super) request: i128,
}

impl PodSums {
    /// Creates empty sums for a metric with an average-value target.
    pub(crate) fn for_average() -> Self {
        Self::for_utilization(0)
    }

    /// Creates empty sums for a metric with a utilization target of `target_percent`.
    ///
    /// A missing pod must not look idle and cause a scale-down. A scale-down therefore assumes that the pod uses 100%
    /// of its request, or `target_percent` if that is higher.
    pub(crate) fn for_utilization(target_percent: i32) -> Self {
        Self {
            assumed_percent: target_percent.max(100),
            ..Self::default()
        }
    }

    /// Adds `pods` identical pods of `class`, each with its `usage` and its resource `request` in milli-units. O(1).
    ///
    /// If `class` is `Ready` but `usage` is `None`, the pods count as missing.
    pub(crate) fn add_alike(
        &mut self,
        pods: u32,
        class: PodClass,
        usage: Option<i64>,
        request: Option<i64>,
    ) {
        let count_if = |condition: bool| if condition { pods } else { 0 };
        self.listed = self.listed.saturating_add(pods);
        self.samples = self.samples.saturating_add(count_if(usage.is_some()));
        self.without_request = self
            .without_request
            .saturating_add(count_if(request.is_none()));
        let request = request.unwrap_or(0);
        match (class, usage) {
            (PodClass::Ready, Some(usage)) => self.ready.add(pods, usage, request),
            (PodClass::Ready, None) | (PodClass::Missing, _) => {
                self.missing.add(pods, 0, request);
                let assumed = i128::from(request) * i128::from(self.assumed_percent) / 100;
                let assumed = assumed * i128::from(pods);
                self.assumed_missing_usage = self.assumed_missing_usage.saturating_add(assumed);
            }
            (PodClass::Unready, _) => self.unready.add(pods, 0, request),
            (PodClass::Ignored, _) => {}
        }
    }

    /// Adds a sample, in milli-units, from a pod that is not in the workload's pod list.
    ///
    /// As in Kubernetes, such a pod counts as a replica. Its usage counts towards an average-value target, but not
    /// towards a utilization target.
    #[cfg(test)]
    pub(crate) fn add_foreign(&mut self, usage: i64) {
        self.samples = self.samples.saturating_add(1);
        self.foreign.add(1, usage, 0);
    }

    /// Returns the number of pods in `class`.
    pub(crate) const fn pods(&self, class: PodClass) -> u32 {
        match class {
            PodClass::Ready => self.ready.pods,
            PodClass::Unready => self.unready.pods,
            PodClass::Missing => self.missing.pods,
            PodClass::Ignored => self
                .listed
                .saturating_sub(self.ready.pods)
                .saturating_sub(self.unready.pods)
                .saturating_sub(self.missing.pods),
        }
    }

    /// Returns the total number of pods in all classes.
    #[cfg(test)]
    pub(crate) const fn listed(&self) -> u32 {
        self.listed
    }
}

impl ClassSum {
    /// Adds `pods` pods that each have this `usage` and `request`.
    fn add(&mut self, pods: u32, usage: i64, request: i64) {
        self.pods = self.pods.saturating_add(pods);
        let times_pods = |each: i64| i128::from(each) * i128::from(pods);
        self.usage = self.usage.saturating_add(times_pods(usage));
        self.request = self.request.saturating_add(times_pods(request));
    }
}
