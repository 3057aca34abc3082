//! The `HorizontalPodAutoscaler` of `autoscaling/v2`, as it stands in a manifest.
//!
//! Field names and limits are those of the Kubernetes API reference, `HorizontalPodAutoscalerSpec`
//! of v2. Nothing here knows a policy of Quorate.

use crate::quantity::Quantity;

/// A validated Kubernetes `HorizontalPodAutoscaler` manifest.
///
/// # Examples
///
/// ```
/// use quorate_manifests::hpa::Manifest;
///
/// let yaml = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: pay}, \
///     spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: pay}, maxReplicas: 10}}";
/// let (manifest, _notes) = Manifest::parse(yaml)?;
/// assert_eq!((manifest.min_replicas, manifest.max_replicas), (1, 10));
/// # Ok::<(), quorate_manifests::CloudError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Manifest {
    /// The autoscaler's name and its scale target.
    pub identity: Identity,
    /// The minimum number of pods (`minReplicas`); 1 if omitted.
    pub min_replicas: u32,
    /// The maximum number of pods (`maxReplicas`), at least `min_replicas`.
    pub max_replicas: u32,
    /// The metrics to scale on (`metrics`).
    pub metrics: Vec<MetricSpec>,
    /// The scale-up and scale-down rules (`behavior`).
    pub behavior: Option<Behavior>,
}

/// The names of an autoscaler and of the workload that it scales.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Identity {
    /// The autoscaler's name (`metadata.name`).
    pub name: String,
    /// The autoscaler's namespace (`metadata.namespace`).
    pub namespace: Option<String>,
    /// The API version of the scaled workload (`scaleTargetRef.apiVersion`).
    pub target_api_version: Option<String>,
    /// The kind of the scaled workload (`scaleTargetRef.kind`).
    pub target_kind: String,
    /// The name of the scaled workload (`scaleTargetRef.name`).
    pub target_name: String,
}

impl Identity {
    /// Creates the identity of an autoscaler that scales the Deployment of the same name.
    pub fn deployment(name: impl Into<String>) -> Self {
        let name = name.into();
        Self {
            target_name: name.clone(),
            name,
            namespace: None,
            target_api_version: Some("apps/v1".into()),
            target_kind: "Deployment".into(),
        }
    }
}

/// One entry of a manifest's `metrics`: a metric and its target value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricSpec {
    /// The source of the metric.
    pub source: MetricSource,
    /// The target value of the metric.
    pub target: MetricTarget,
}

/// The source of a metric in a manifest (the metric's `type`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MetricSource {
    /// `Resource`: CPU or memory of the pods.
    Resource {
        /// The name of the resource, such as `cpu` (`name`).
        name: String,
    },
    /// `ContainerResource`: CPU or memory of one container of every pod.
    ContainerResource {
        /// The name of the resource, such as `cpu` (`name`).
        name: String,
        /// The name of the container (`container`).
        container: String,
    },
    /// `Pods`: a metric that every pod has.
    Pods {
        /// The metric to read (`metric`).
        metric: MetricIdentifier,
    },
    /// `Object`: a metric of one other object.
    Object {
        /// The object that the metric describes (`describedObject`).
        object: ObjectReference,
        /// The metric to read (`metric`).
        metric: MetricIdentifier,
    },
    /// `External`: a metric from outside the cluster.
    External {
        /// The metric to read (`metric`).
        metric: MetricIdentifier,
    },
}

impl MetricSource {
    /// True if `other` says the same and where it comes from besides: a container or an object.
    pub(super) fn is_part_of(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Resource { name }, Self::ContainerResource { name: other, .. }) => name == other,
            (Self::External { metric }, Self::Object { metric: other, .. }) => metric == other,
            _ => false,
        }
    }
}

/// A reference to the Kubernetes object that a metric describes (`describedObject`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObjectReference {
    /// The object's API version (`apiVersion`).
    pub api_version: Option<String>,
    /// The object's kind (`kind`).
    pub kind: String,
    /// The object's name (`name`).
    pub name: String,
}

/// The identifier of a metric in a manifest (`metric`). Parsing drops its selector and reports that in a note.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricIdentifier {
    /// The metric's name (`name`).
    pub name: String,
}

/// The value at which the autoscaler tries to keep a metric (`target`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MetricTarget {
    /// A target utilization, in percent of the requested resource (`averageUtilization`).
    Utilization(u32),
    /// A target value per pod (`averageValue`).
    AverageValue(Quantity),
    /// A target value for all pods together (`value`).
    Value(Quantity),
}

/// The scale-up and scale-down rules of a manifest (`behavior`).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Behavior {
    /// The rules for adding pods (`scaleUp`).
    pub scale_up: Option<ScalingRules>,
    /// The rules for removing pods (`scaleDown`).
    pub scale_down: Option<ScalingRules>,
}

/// The rules for one scaling direction (`scaleUp` or `scaleDown`). Omitted fields are `None`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScalingRules {
    /// The length of the stabilization window, in seconds (`stabilizationWindowSeconds`).
    pub stabilization_window_seconds: Option<u32>,
    /// The deviation from the target that causes no scaling, in millionths (`tolerance`).
    pub tolerance_millionths: Option<u32>,
    /// The rule for choosing among several rate limits (`selectPolicy`).
    pub select_policy: Option<SelectPolicy>,
    /// The limits on the rate of scaling (`policies`).
    pub policies: Option<Vec<ScalingPolicy>>,
}

/// The rule for choosing among several scaling rate limits (`selectPolicy`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SelectPolicy {
    /// The policy that allows the most change.
    Max,
    /// The policy that allows the least change.
    Min,
    /// No change in this direction.
    Disabled,
}

/// A limit on the change in pods per period: one entry of `policies`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScalingPolicy {
    /// The unit of the limit (`type`).
    pub kind: ScalingPolicyKind,
    /// The largest change per period, above zero (`value`).
    pub value: u32,
    /// The length of the period, from 1 to 1,800 seconds (`periodSeconds`).
    pub period_seconds: u32,
}

/// Whether an HPA's scaling rate limit is a number of pods or a percentage of them: `type` in its manifest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScalingPolicyKind {
    /// The limit is a number of pods.
    Pods,
    /// The limit is a percentage of the pods.
    Percent,
}
