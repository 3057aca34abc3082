//! The policies and the facts that the user brings to a study.

use quorate_autoscale::{Bounds, Guards, Policy};
use quorate_base::Micros;
use quorate_manifests::{Found, Note};
use serde::{Deserialize, Serialize};

use crate::{MetricMapping, Timing};

/// A named policy in a study.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Subject {
    /// The display name, which must be unique within the study.
    pub name: String,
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

    /// Creates a subject from an autoscaler that was found in `manifest`.
    pub fn imported(name: impl Into<String>, found: Found, manifest: Manifest) -> Self {
        Self {
            mappings: found.mappings,
            // A study says itself which metrics it lacks.
            notes: found
                .notes
                .into_iter()
                .filter(|it| !it.asks_for_metric())
                .collect(),
            manifest: Some(manifest),
            ..Self::new(name, found.policy)
        }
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Inputs {
    /// The load that one replica can serve.
    pub capacity: Option<Capacity>,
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
    /// A minimum fleet size for every policy.
    pub min_nodes: Option<u32>,
    /// A maximum fleet size for every policy.
    pub max_nodes: Option<u32>,
    /// When a decision takes effect. The default is [`Timing::Exact`].
    pub timing: Timing,
}

impl Default for Inputs {
    fn default() -> Self {
        Self {
            capacity: None,
            request_duration: None,
            mappings: Vec::new(),
            slo_utilization: None,
            start_up: None,
            min_nodes: None,
            max_nodes: None,
            timing: Timing::Exact,
        }
    }
}

/// The load that one replica can serve at full utilization.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Capacity {
    /// This many thousandths of a request per second.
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
