//! The resources of the pods that an autoscaler scales.

use serde::{Deserialize, Serialize};

use crate::hpa::NodeSize;
use crate::import::Selected;
use crate::yaml::Node;
use crate::{Quantity, choose};

/// The resources of one pod, summed over its containers. Unknown values are `None`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Pod {
    /// The CPU request, in millicores.
    pub cpu_request_milli: Option<u64>,
    /// The CPU limit, in millicores.
    pub cpu_limit_milli: Option<u64>,
    /// Whether the manifest shows that the pod has no CPU limit.
    pub is_unlimited: bool,
    /// The memory request, in bytes.
    pub memory_request: Option<u64>,
    /// The memory usage in the autoscaler's `status`, in percent of the request.
    pub memory_percent: Option<u64>,
}

impl Pod {
    /// Reads the pod template of the workload that the autoscaler called `name` targets, if `text` has both.
    pub fn of(text: &str, name: Option<&str>) -> Self {
        let (Ok(selected), Ok(objects)) = (Selected::of(text, name), choose::objects(text)) else {
            return Self::default();
        };
        let autoscaler = &*selected.candidate.node;
        // A Knative Service has the template itself.
        let workload = target(autoscaler, &objects).map_or(autoscaler, |index| &objects[index]);
        let mut pod = workload
            .at(&["spec", "template", "spec"])
            .map(Self::of_spec)
            .unwrap_or_default();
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

    fn of_spec(spec: &Node) -> Self {
        let is_sidecar = |it: &&Node| it.text_at(&["restartPolicy"]) == Some("Always");
        let sidecars = spec.items_at(&["initContainers"]).iter().filter(is_sidecar);
        let containers: Vec<&Node> = spec
            .items_at(&["containers"])
            .iter()
            .chain(sidecars)
            .collect();
        let request = |node: &Node, resource| milli(node, &["resources", "requests", resource]);
        let limit = |node: &Node, resource| milli(node, &["resources", "limits", resource]);
        let sum = |amount: &dyn Fn(&Node) -> Option<u64>| {
            let total = containers
                .iter()
                .try_fold(0_u64, |sum, it| sum.checked_add(amount(it)?));
            total.filter(|&total| total > 0)
        };
        // Kubernetes sets a missing request to the limit.
        let requested = |resource| {
            let of_pod = request(spec, resource).filter(|&amount| amount > 0);
            of_pod.or_else(|| sum(&|it| request(it, resource).or(limit(it, resource))))
        };
        let has_limit = containers
            .iter()
            .chain([&spec])
            .any(|it| limit(it, "cpu").is_some());
        // An unlimited sidecar cannot do the work of a throttled container, so it adds only its request.
        let limits = || sum(&|it| limit(it, "cpu").or(request(it, "cpu")).or(Some(0)));
        Self {
            cpu_request_milli: requested("cpu"),
            cpu_limit_milli: limit(spec, "cpu").or_else(limits).filter(|_| has_limit),
            is_unlimited: !has_limit && requested("cpu").is_some(),
            memory_request: requested("memory").map(|milli| milli / 1_000),
            memory_percent: None,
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

/// The index of the workload that an autoscaler targets.
pub(crate) fn target(autoscaler: &Node, objects: &[Node]) -> Option<usize> {
    let reference = autoscaler.at(&["spec", "scaleTargetRef"])?;
    let kind = reference.text_at(&["kind"]).unwrap_or("Deployment");
    let own = autoscaler.text_at(&["metadata", "namespace"]);
    let namespace = |index: usize| objects[index].text_at(&["metadata", "namespace"]);
    let named: Vec<usize> = (0..objects.len())
        .filter(|&index| objects[index].text_at(&["kind"]) == Some(kind))
        .filter(|&index| {
            objects[index].text_at(&["metadata", "name"]) == reference.text_at(&["name"])
        })
        .collect();
    match named[..] {
        // An object without a namespace gets the one in which the file is applied.
        [only] if own.is_none() || namespace(only).is_none() => Some(only),
        _ => named.into_iter().find(|&index| namespace(index) == own),
    }
}

fn milli(node: &Node, path: &[&str]) -> Option<u64> {
    let quantity: Quantity = node.text_at(path)?.parse().ok()?;
    u64::try_from(quantity.milli).ok()
}
