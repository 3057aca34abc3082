//! The containers of an autoscaler's workload, and what a cluster has recorded about them.
//!
//! `quorate advise --prometheus` saves its measurements as annotations of the workload, so that every reader of the
//! saved file gives the same advice.

use crate::Quantity;
use crate::hpa::{Identity, MetricSource};
use crate::yaml::{Node, Writer};

const FULL_AT: &str = "quorate/full-at-millicores";
const LIMIT_AT: &str = "quorate/limit-at-millicores";
const START_UP: &str = "quorate/start-up-seconds";
const MEMORY: [&str; 2] = ["quorate/memory-base-bytes", "quorate/memory-bytes-per-core"];
const BY_CONTAINER: &str = "quorate/by-container";

/// The value of [`Workload::full_at`] if no container ever reaches a limit.
pub const NEVER_FULL: u64 = 0;

/// The resources of a container, in thousandths of a core or of a byte.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Container {
    pub name: String,
    pub cpu_request: Option<u64>,
    pub cpu_limit: Option<u64>,
    pub memory_request: Option<u64>,
}

impl Container {
    fn of(node: &Node) -> Self {
        let limit = |resource| milli(node, &["resources", "limits", resource]).filter(|&it| it > 0);
        // Kubernetes sets a missing request to the limit.
        let request =
            |resource| milli(node, &["resources", "requests", resource]).or(limit(resource));
        Self {
            name: node.text_at(&["name"]).unwrap_or_default().to_owned(),
            cpu_request: request("cpu"),
            cpu_limit: limit("cpu"),
            memory_request: request("memory"),
        }
    }

    fn write_resources(&self, out: &mut Writer) {
        let amount = |out: &mut Writer, name, milli: Option<u64>| {
            if let Some(milli) = milli.and_then(|it| i64::try_from(it).ok()) {
                out.text(name, &Quantity::from_milli(milli).to_string());
            }
        };
        out.mapping("resources", |out| {
            out.mapping("requests", |out| {
                amount(out, "cpu", self.cpu_request);
                amount(out, "memory", self.memory_request);
            });
            out.mapping("limits", |out| amount(out, "cpu", self.cpu_limit));
        });
    }
}

/// The parts of a workload that matter to a replay.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Workload {
    /// The containers that keep running, including native sidecars.
    pub containers: Vec<Container>,
    /// The resources that are set for the whole pod.
    pub shared: Container,
    /// Those of them that the template states, without the requests that Kubernetes derives.
    stated: Container,
    /// The recorded usage of a pod at which its first container reaches its limit, in millicores.
    pub full_at: Option<u64>,
    /// The most that a pod can use according to its owner, in millicores. The program can stop below any limit.
    pub declared_ceiling: Option<u64>,
    pub start_up_seconds: Option<u64>,
    /// The bytes that an idle pod uses, and those that each core of load adds.
    pub memory: Option<[u64; 2]>,
    /// Whether the usage is that of the [`measured_container`], and not of whole pods.
    pub is_by_container: bool,
}

impl Workload {
    /// Reads the workload that `autoscaler` targets. It has no containers if `objects` lack it.
    pub(crate) fn of(autoscaler: &Node, objects: &[Node]) -> Self {
        let follow =
            |from, field| referenced(from, field, objects).map_or(from, |index| &objects[index]);
        // A Knative Service has the template itself, and an Argo Rollout can borrow that of a Deployment.
        let workload = follow(follow(autoscaler, "scaleTargetRef"), "workloadRef");
        let Some(spec) = workload.at(&["spec", "template", "spec"]) else {
            return Self::default();
        };
        let is_sidecar = |it: &&Node| it.text_at(&["restartPolicy"]) == Some("Always");
        let sidecars = spec.items_at(&["initContainers"]).iter().filter(is_sidecar);
        let containers = spec.items_at(&["containers"]).iter().chain(sidecars);
        let containers: Vec<_> = containers.map(Container::of).collect();
        let request = |resource, of_container: fn(&Container) -> Option<u64>| {
            pod_request(spec, resource, containers.iter().map(of_container))
        };
        let shared = Container {
            cpu_request: request("cpu", |it| it.cpu_request),
            memory_request: request("memory", |it| it.memory_request),
            ..Container::of(spec)
        };
        let annotation = |name| workload.text_at(&["metadata", "annotations", name]);
        let number = |name| annotation(name)?.parse::<u64>().ok();
        let is_by_container = annotation(BY_CONTAINER) == Some("true");
        let stated = annotation(FULL_AT).and_then(|it| it.trim_end_matches('m').parse().ok());
        let (full_at, declared_ceiling) = match number(LIMIT_AT) {
            // Versions up to 0.7.0 saved their measurement under the name of a declaration.
            None if is_by_container => (stated, None),
            recorded => (recorded, stated),
        };
        Self {
            containers,
            shared,
            stated: Container {
                cpu_request: stated_request(spec, "cpu"),
                memory_request: stated_request(spec, "memory"),
                ..Container::default()
            },
            full_at,
            declared_ceiling,
            start_up_seconds: number(START_UP),
            memory: number(MEMORY[0]).zip(number(MEMORY[1])).map(Into::into),
            is_by_container,
        }
    }

    /// Returns the container called `name`, after adding it if necessary.
    pub fn container(&mut self, name: &str) -> &mut Container {
        let known = self.containers.iter().position(|it| it.name == name);
        let index = known.unwrap_or_else(|| {
            self.containers.push(Container {
                name: name.to_owned(),
                ..Container::default()
            });
            self.containers.len() - 1
        });
        &mut self.containers[index]
    }

    /// Drops a derived request of the pod if every container now has one. Admission can add requests that the template
    /// lacks, so recorded requests are better evidence.
    pub fn prefer_requests_of_containers(&mut self) {
        if self.containers.iter().all(|it| it.cpu_request.is_some()) {
            self.shared.cpu_request = self.stated.cpu_request;
        }
        if self.containers.iter().all(|it| it.memory_request.is_some()) {
            self.shared.memory_request = self.stated.memory_request;
        }
    }

    /// Returns a document to append to the autoscaler. It has no `env` or other field that could hold a secret.
    pub fn to_yaml(&self, identity: &Identity) -> String {
        let numbers = [
            (FULL_AT, self.declared_ceiling),
            (LIMIT_AT, self.full_at),
            (START_UP, self.start_up_seconds),
            (MEMORY[0], self.memory.map(|it| it[0])),
            (MEMORY[1], self.memory.map(|it| it[1])),
        ];
        let annotations = |out: &mut Writer| {
            for (name, number) in numbers {
                if let Some(number) = number {
                    out.text(name, &number.to_string());
                }
            }
            out.text(BY_CONTAINER, &self.is_by_container.to_string());
        };
        let pod = |out: &mut Writer| {
            self.shared.write_resources(out);
            out.list("containers", &self.containers, |out, container| {
                out.text("name", &container.name);
                container.write_resources(out);
            });
        };
        let mut out = Writer::default();
        out.comment("The pods as they were recorded. Do not apply this document.");
        out.text("kind", &identity.target_kind);
        out.mapping("metadata", |out| {
            out.text("name", &identity.target_name);
            out.mapping("annotations", annotations);
        });
        out.mapping("spec", |out| {
            out.mapping("template", |out| out.mapping("spec", pod));
        });
        format!("---\n{}", out.finish())
    }
}

/// The request of the whole pod, or `None` if the requests of its containers decide.
fn pod_request(
    spec: &Node,
    resource: &str,
    containers: impl Iterator<Item = Option<u64>> + Clone,
) -> Option<u64> {
    let derived = || {
        // If the pod has limits, Kubernetes sets a missing request to the sum of the requests that its containers have,
        // or else to the limit. Not every container needs a request then.
        spec.at(&["resources", "limits"])?;
        containers.clone().find(Option::is_none)?;
        let sum = containers.flatten().reduce(u64::saturating_add);
        sum.or_else(|| milli(spec, &["resources", "limits", resource]))
    };
    stated_request(spec, resource).or_else(|| derived().filter(|&it| it > 0))
}

fn stated_request(spec: &Node, resource: &str) -> Option<u64> {
    milli(spec, &["resources", "requests", resource]).filter(|&it| it > 0)
}

/// Returns the container that all metrics on `resource` measure, if they measure only one.
pub fn measured_container<'a>(sources: &'a [MetricSource], resource: &str) -> Option<&'a str> {
    let mut measured = sources.iter().filter_map(|source| match source {
        MetricSource::Resource { name } if name == resource => Some(None),
        MetricSource::ContainerResource { name, container } if name == resource => {
            Some(Some(container.as_str()))
        }
        _ => None,
    });
    let first = measured.next()?;
    first.filter(|_| measured.all(|it| it == first))
}

/// The index of the object that a field of `from`'s `spec` refers to.
pub(crate) fn referenced(from: &Node, field: &str, objects: &[Node]) -> Option<usize> {
    let reference = from.at(&["spec", field])?;
    let kind = reference.text_at(&["kind"]).unwrap_or("Deployment");
    let own = from.text_at(&["metadata", "namespace"]);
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

pub(crate) fn milli(node: &Node, path: &[&str]) -> Option<u64> {
    let quantity: Quantity = node.text_at(path)?.parse().ok()?;
    u64::try_from(quantity.milli).ok()
}
