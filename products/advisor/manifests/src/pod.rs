//! The resources of the pods that an autoscaler scales.

use serde::{Deserialize, Serialize};

use crate::hpa::{MetricSource, NodeSize};
use crate::import::Selected;
use crate::workload::{Container, NEVER_FULL, Workload, measured_container, milli};
use crate::{Quantity, choose};

/// The resources of one pod. Requests are summed over its containers. Unknown values are `None`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct Pod {
    /// The CPU request, in millicores.
    pub cpu_request_milli: Option<u64>,
    /// The CPU usage at which the first container reaches its limit, in millicores. It can be below the request.
    pub cpu_limit_milli: Option<u64>,
    /// Whether the manifest shows that the pod has no CPU limit.
    pub is_unlimited: bool,
    /// The memory request, in bytes.
    pub memory_request: Option<u64>,
    /// The memory usage in the autoscaler's `status`, in percent of the request.
    pub memory_percent: Option<u64>,
    /// The recorded memory usage in bytes: that of an idle pod, and what each core of load adds.
    pub memory_usage: Option<[u64; 2]>,
    /// The recorded time until a new pod is ready.
    pub start_up_seconds: Option<u64>,
    /// The number of containers, or 0 if it is unknown.
    pub containers: usize,
    /// Whether the limit assumes that the main container does all the work.
    pub is_limit_assumed: bool,
    /// Whether the CPU figures and the recording cover only the container that the autoscaler measures.
    pub is_one_container: bool,
    /// Whether the user has declared the most CPU that a pod can use. A container's limit is no such declaration.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_ceiling_declared: bool,
}

impl Pod {
    /// Reads the pod template of the workload that the autoscaler called `name` targets, if `text` has both.
    pub fn of(text: &str, name: Option<&str>) -> Self {
        let (Ok(selected), Ok(objects)) = (Selected::of(text, name), choose::objects(text)) else {
            return Self::default();
        };
        let autoscaler = &*selected.candidate.node;
        let mut pod = Self::of_workload(&Workload::of(autoscaler, &objects), &selected.sources);
        let metrics = autoscaler.items_at(&["status", "currentMetrics"]);
        let memory = metrics
            .iter()
            .find(|it| it.text_at(&["resource", "name"]) == Some("memory"));
        pod.memory_percent = memory.and_then(|memory| {
            let current = |field| milli(memory, &["resource", "current", field]);
            let percent = current("averageUtilization").map(|it| it / 1_000);
            percent.or_else(|| {
                (current("averageValue")? / 10)
                    .checked_div(pod.size().memory.milli.unsigned_abs() / 1_000)
            })
        });
        pod
    }

    fn of_workload(workload: &Workload, sources: &[MetricSource]) -> Self {
        let Workload {
            containers, shared, ..
        } = workload;
        let measured =
            |resource| measured_container(sources, resource).filter(|_| workload.is_by_container);
        let requested = |resource, amount: fn(&Container) -> Option<u64>| {
            let sum = || {
                containers
                    .iter()
                    .try_fold(0_u64, |sum, it| sum.checked_add(amount(it)?))
            };
            match measured(resource) {
                Some(name) => amount(containers.iter().find(|it| it.name == name)?),
                None => amount(shared).or_else(sum),
            }
            .filter(|&total| total > 0)
        };
        let request = requested("cpu", |it| it.cpu_request);
        // Limits do not add up: a throttled container cannot use what another one leaves.
        let declared = workload.declared_ceiling;
        let known = workload.full_at.or(declared);
        let limits = [known.or_else(|| main_limit(containers)), declared]
            .into_iter()
            .flatten()
            .filter(|&it| it != NEVER_FULL)
            .chain(shared.cpu_limit);
        let limit = limits.min();
        Self {
            cpu_request_milli: request,
            cpu_limit_milli: limit,
            is_unlimited: limit.is_none() && request.is_some(),
            containers: containers.len(),
            is_limit_assumed: containers.len() > 1 && known.is_none(),
            is_ceiling_declared: declared.is_some_and(|it| it != NEVER_FULL),
            is_one_container: measured("cpu").is_some(),
            memory_request: requested("memory", |it| it.memory_request).map(|milli| milli / 1_000),
            memory_percent: None,
            memory_usage: workload.memory,
            start_up_seconds: workload.start_up_seconds,
        }
    }

    /// Returns the size with which to [`read`](crate::read) the autoscaler. Unknown requests get the defaults.
    pub fn size(&self) -> NodeSize {
        let default = NodeSize::default();
        let signed = |amount: Option<u64>| i64::try_from(amount?).ok();
        NodeSize {
            cpu: signed(self.cpu_request_milli).map_or(default.cpu, Quantity::from_milli),
            memory: signed(self.memory_request).map_or(default.memory, Quantity::from_units),
        }
    }
}

/// The CPU limit of the main container. If several have a request of similar size, the lowest limit is the safe guess.
fn main_limit(containers: &[Container]) -> Option<u64> {
    let request = |it: &Container| it.cpu_request.unwrap_or(0);
    let largest = containers.iter().map(request).max()?;
    let large = containers.iter().filter(|it| request(it) > largest / 2);
    large.filter_map(|it| it.cpu_limit).min()
}
