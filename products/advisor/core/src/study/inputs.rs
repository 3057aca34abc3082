//! The policies and the facts that the user brings to a study.

use quorate_autoscale::{Bounds, Guards, Policy};
use quorate_base::Micros;
use quorate_manifests::{Found, Note, NoteKind, Pod};
use quorate_recordings::{Choices, Opened, TextFile};
use serde::{Deserialize, Serialize};

use crate::{MetricMapping, Sensors, Timing};

/// A named policy in a study.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Subject {
    /// The display name, which must be unique within the study.
    pub name: String,
    /// The name in sentences, if the manifest gives one, such as `shop/web`.
    pub title: Option<String>,
    /// The resources of a replica, as far as the manifest has them.
    pub pod: Pod,
    /// The policy.
    pub policy: Policy,
    /// The metrics that the importer recognized. [`Inputs::mappings`] take precedence.
    pub mappings: Vec<MetricMapping>,
    /// The importer's notes. Those on [unmodelled](Note::is_unmodelled) settings become warnings.
    pub notes: Vec<Note>,
    /// The file that the policy was imported from. Advice is a diff of it, unless the policy has been edited.
    pub manifest: Option<Manifest>,
    /// Whether the policy is a strategy with default guards. It then gets the maximum of the first manifest, so that
    /// both have the same room.
    pub is_built_in: bool,
}

impl Subject {
    /// Creates a subject from a policy that has no manifest.
    pub fn new(name: impl Into<String>, policy: Policy) -> Self {
        Self {
            name: name.into(),
            title: None,
            pod: Pod::default(),
            policy,
            mappings: Vec::new(),
            notes: Vec::new(),
            manifest: None,
            is_built_in: false,
        }
    }

    /// Creates a subject from a policy whose guards the user did not choose.
    pub fn built_in(name: impl Into<String>, policy: Policy) -> Self {
        Self {
            is_built_in: true,
            ..Self::new(name, policy)
        }
    }

    /// Creates a subject from an autoscaler that was found in `manifest`. If the manifest also has the autoscaler's
    /// workload, targets in cores or bytes refer to the requests of its pods.
    pub fn imported(name: impl Into<String>, found: Found, manifest: Manifest) -> Self {
        let pod = Pod::of(&manifest.text, manifest.autoscaler.as_deref());
        // KEDA names its HPA after the ScaledObject.
        let own = found.identity.name.trim_start_matches("keda-hpa-");
        let title = match &found.identity.namespace {
            Some(namespace) => Some(format!("{namespace}/{own}")),
            None => (!own.is_empty()).then(|| own.to_owned()),
        };
        let mut subject = Self {
            title,
            mappings: found.mappings,
            // A study says itself which metrics it lacks.
            notes: found
                .notes
                .into_iter()
                .filter(|it| match it.kind {
                    NoteKind::NeedsMetric | NoteKind::Incidental => false,
                    NoteKind::OneContainer => !pod.is_one_container,
                    _ => true,
                })
                .collect(),
            manifest: Some(manifest),
            ..Self::new(name, found.policy)
        };
        subject.resize(pod);
        subject
    }

    pub(super) fn title(&self) -> &str {
        self.title.as_ref().unwrap_or(&self.name)
    }

    /// Imports the policy again for other pods, unless it has been edited since its import.
    pub(super) fn resize(&mut self, pod: Pod) {
        if let Some(manifest) = self
            .manifest
            .as_ref()
            .filter(|_| pod.size() != self.pod.size())
            && manifest.import(&manifest.text, self.pod).as_ref() == Some(&self.policy)
            && let Some(policy) = manifest.import(&manifest.text, pod)
        {
            self.policy = policy;
        }
        self.pod = pod;
    }

    /// Gives a built-in policy another maximum.
    pub(super) fn limit_to(&mut self, max_nodes: u32) {
        let policy = &self.policy;
        let bounds = Bounds::new(policy.bounds().min_nodes(), max_nodes);
        if let (true, Ok(bounds)) = (self.is_built_in, bounds) {
            let (strategy, interval) = (policy.strategy().clone(), policy.evaluation_interval());
            self.policy = Policy::with_interval(strategy, Guards::within(bounds), interval)
                .expect("the maximum does not decide whether a policy is valid");
        }
    }
}

/// The file that holds an autoscaler.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Manifest {
    /// The path to show in a diff.
    pub path: String,
    /// The contents of the file.
    pub text: String,
    /// The name of the autoscaler, if the file has several.
    pub autoscaler: Option<String>,
}

impl Manifest {
    /// The policy in a version of the file.
    pub(super) fn import(&self, text: &str, pod: Pod) -> Option<Policy> {
        let found = quorate_manifests::read(text, self.autoscaler.as_deref(), pod.size());
        Some(found.ok()?.policy)
    }

    /// Describes the autoscaler called `autoscaler` in a file, or its only one.
    pub fn new(path: impl Into<String>, text: impl Into<String>, autoscaler: Option<&str>) -> Self {
        Self {
            path: path.into(),
            text: text.into(),
            autoscaler: autoscaler.map(str::to_owned),
        }
    }
}

/// The user's knowledge of their service. A study derives or assumes whatever is `None`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Inputs {
    /// The load that one replica can serve.
    pub capacity: Option<Capacity>,
    /// A replica's CPU request in millicores, instead of the manifest's.
    pub cpu_request_milli: Option<u64>,
    /// A replica's CPU limit in millicores, instead of the manifest's.
    pub cpu_limit_milli: Option<u64>,
    /// The time that a request takes, from which concurrency and queue lengths follow.
    #[serde(rename = "request_duration_micros")]
    pub request_duration: Option<Micros>,
    /// How to compute the policies' metrics.
    pub mappings: Vec<MetricMapping>,
    /// The highest utilization that meets the service level, per mille.
    pub slo_utilization: Option<u32>,
    /// The time from ordering a replica until it serves requests.
    #[serde(rename = "start_up_micros")]
    pub start_up: Option<Micros>,
    /// A minimum fleet size for every policy. In advice, it is the lowest minimum of a proposal instead.
    pub min_nodes: Option<u32>,
    /// A maximum fleet size for every policy. In advice, it is the highest maximum of a proposal instead.
    pub max_nodes: Option<u32>,
    /// The overload that a saving may add to each day of the recording. The default is one minute.
    #[serde(
        rename = "overload_budget_micros",
        skip_serializing_if = "Option::is_none"
    )]
    pub overload_budget: Option<Micros>,
    /// When a decision takes effect. The default is [`Timing::Exact`].
    pub timing: Timing,
    /// The metrics that the policies get. Inputs that were stored without this field had perfect ones.
    #[serde(default = "perfect_sensors")]
    pub sensors: Option<Sensors>,
}

#[expect(clippy::unnecessary_wraps, reason = "the type of the field")]
const fn perfect_sensors() -> Option<Sensors> {
    Some(Sensors::PERFECT)
}

impl Inputs {
    /// The default of [`Self::overload_budget`].
    pub const OVERLOAD_BUDGET: Micros = Micros::from_secs(60);
}

/// The load that one replica can serve at full utilization.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Capacity {
    /// This many thousandths of a request per second, or of the unit of a CPU recording.
    RateMilli(u64),
    /// The busiest tick of the recording fully uses this many replicas.
    PeakNodes(u32),
}

/// The numeric columns that a recording has besides its load. A study reads only those that it needs.
pub trait Columns {
    /// Returns the names of the columns.
    fn names(&self) -> &[String];

    /// Returns one value for each row of the trace, in thousandths, or `None` where a cell is empty.
    ///
    /// # Errors
    ///
    /// Returns a message if the column cannot be read.
    fn read(&mut self, name: &str) -> Result<Vec<Option<u64>>, String>;

    /// Returns whether the times are Unix times, or name their zone.
    fn has_zone(&self) -> bool {
        false
    }

    /// Returns whether this is a sample with no service behind it, so that the replay needs no check.
    #[doc(hidden)]
    fn is_invented(&self) -> bool {
        false
    }
}

/// The [`Columns`] of a recording that has only its load.
#[derive(Clone, Copy, Debug)]
pub struct NoColumns;

impl Columns for NoColumns {
    fn names(&self) -> &[String] {
        &[]
    }

    fn read(&mut self, _: &str) -> Result<Vec<Option<u64>>, String> {
        Err("the recording has only the load".to_owned())
    }
}

/// The columns of a file: the opened recording, its text, and the choices with which it was opened.
impl Columns for (&Opened, &mut TextFile<'_>, &Choices) {
    fn names(&self) -> &[String] {
        self.0.columns()
    }

    fn has_zone(&self) -> bool {
        self.0.form.zone == "UTC"
    }

    fn read(&mut self, name: &str) -> Result<Vec<Option<u64>>, String> {
        let (opened, source, choices) = self;
        opened
            .column(name, source, choices)
            .map_err(|error| error.to_string())
    }
}
