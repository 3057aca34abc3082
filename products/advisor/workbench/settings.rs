//! Everything that the user can set.

use quorate_advisor::MetricMapping;
use quorate_advisor::study::Inputs;
use quorate_autoscale::{Bounds, Guards, Policy, Strategy};
use quorate_manifests::Pod;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::parameters::MIN_NODES;
use crate::samples::{self, Sample};
use crate::source::{FileId, Source};

/// The strategy of each built-in policy, its name, its description, and whether a first visit shows it.
const BUILT_IN: [(&str, &str, &str, bool); 7] = [
    ("quorate", "Quorate", "Forecasts the load", true),
    ("hpa", "HPA", "Kubernetes", true),
    ("kpa", "Knative", "Pod autoscaler", true),
    ("threshold", "Threshold", "CPU limits", true),
    ("nomad", "Nomad", "HashiCorp", true),
    ("wpa", "WPA", "Datadog", false),
    ("step_scaling", "EC2", "Step scaling", false),
];

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Settings {
    pub recording: Source,
    pub inputs: Inputs,
    /// The price of a node-hour.
    pub price: f64,
    pub policies: Vec<Entry>,
    /// The user's autoscaler, which gets the advice.
    pub own: String,
    /// The policy that is inspected, swept and exported.
    pub selected: String,
    /// Whether the user wants advice although the capacity of a replica is assumed.
    #[serde(default)]
    pub accepts_guess: bool,
    /// The files with a workload that were dropped before their autoscaler.
    #[serde(default)]
    pub spare_workloads: Vec<FileId>,
}

/// A policy in the list.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    /// Unique within the list.
    pub name: String,
    /// The name before it was made unique. The versions of one autoscaler share it.
    pub stem: String,
    pub description: String,
    pub origin: Origin,
    pub is_enabled: bool,
    /// The policy as JSON. Edits can make it invalid, which the worker reports.
    pub policy: Value,
    /// The policy before any edits.
    pub original: Value,
    /// Whether a built-in policy keeps its maximum, and does not take that of the user's manifest.
    pub keeps_maximum: bool,
    /// The metrics that the importer recognized.
    pub mappings: Vec<MetricMapping>,
    pub notes: Vec<String>,
    /// The name in the manifest, with its namespace.
    #[serde(default)]
    pub title: Option<String>,
    #[serde(default)]
    pub pod: Pod,
    /// Present if the origin is a file.
    #[serde(default)]
    pub file: Option<FileId>,
    /// The file that describes the pod, if that is another one.
    #[serde(default)]
    pub workload: Option<FileId>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Origin {
    BuiltIn,
    /// The `--policy` argument that reads it.
    File(String),
    Sweep,
}

impl Entry {
    pub fn new(name: &str, description: &str, origin: Origin, policy: &impl Serialize) -> Self {
        let mut policy = serde_json::to_value(policy).expect("a policy has a JSON form");
        // A policy leaves out a default maximum, but its slider needs a value.
        let maximum = &mut policy["guards"]["bounds"]["max_nodes"];
        if maximum.is_null() {
            *maximum = Bounds::default().max_nodes().into();
        }
        Self {
            name: name.into(),
            stem: name.into(),
            description: description.into(),
            origin,
            is_enabled: true,
            original: policy.clone(),
            policy,
            keeps_maximum: false,
            mappings: Vec::new(),
            notes: Vec::new(),
            title: None,
            pod: Pod::default(),
            file: None,
            workload: None,
        }
    }

    /// A copy with other settings, for the list.
    pub fn tuned(&self, description: &str, policy: &impl Serialize) -> Self {
        let name = format!("{}-tuned", self.stem.trim_end_matches("-tuned"));
        Self {
            mappings: self.mappings.clone(),
            notes: self.notes.clone(),
            pod: self.pod,
            ..Self::new(&name, description, Origin::Sweep, policy)
        }
    }

    /// Whether both were read from the same place in the same text, under whatever name of the file.
    pub fn is_same_autoscaler(&self, other: &Self) -> bool {
        let files = self.file.as_ref().zip(other.file.as_ref());
        files.is_some_and(|(own, other)| own.has_contents_of(other))
            && self.selector() == other.selector()
    }

    /// The name that selects the autoscaler in a file with several.
    pub fn selector(&self) -> Option<&str> {
        let Origin::File(argument) = &self.origin else {
            return None;
        };
        argument
            .strip_prefix(&self.file.as_ref()?.name)?
            .strip_prefix('#')
    }

    pub fn is_edited(&self) -> bool {
        self.policy != self.original || self.keeps_maximum
    }

    pub fn reset(&mut self) {
        self.policy = self.original.clone();
        self.keeps_maximum = false;
    }

    /// Whether this is a built-in policy whose maximum is left to the study.
    pub fn has_default_guards(&self) -> bool {
        let guards = |policy: &Value| {
            let mut policy = policy.clone();
            policy.pointer_mut(MIN_NODES).map(Value::take);
            policy.get_mut("guards").map(Value::take)
        };
        self.origin == Origin::BuiltIn
            && !self.keeps_maximum
            && guards(&self.policy) == guards(&self.original)
    }

    /// Whether it was read from another system's configuration, and not from a policy in our own format.
    pub fn is_from_manifest(&self) -> bool {
        self.is_from_file() && !self.description.starts_with("Quorate policy")
    }

    pub const fn is_from_file(&self) -> bool {
        matches!(self.origin, Origin::File(_))
    }
}

impl Default for Settings {
    /// The defaults of `quorate scale`.
    fn default() -> Self {
        let policies = BUILT_IN.map(|(kind, name, description, is_enabled)| {
            let strategy = Strategy::of_kind(kind).expect("the strategy exists");
            let policy = Policy::new(strategy, Guards::default()).expect("the defaults are valid");
            Entry {
                is_enabled,
                ..Entry::new(name, description, Origin::BuiltIn, &policy)
            }
        });
        let mut inputs = Inputs::default();
        inputs.capacity = samples::CAPACITY;
        Self {
            recording: Source::Sample(Sample::FlashSale),
            inputs,
            price: 0.1,
            policies: policies.into(),
            own: "HPA".into(),
            selected: "HPA".into(),
            accepts_guess: false,
            spare_workloads: Vec::new(),
        }
    }
}

impl Settings {
    pub fn entry(&self, name: &str) -> Option<&Entry> {
        self.policies.iter().find(|it| it.name == name)
    }

    pub fn enabled(&self) -> impl Iterator<Item = &Entry> {
        self.policies.iter().filter(|it| it.is_enabled)
    }

    /// Adds a policy and returns its name, which gets a number if it is taken.
    pub fn add(&mut self, mut entry: Entry) -> String {
        let (stem, mut number) = (entry.name.clone(), 1);
        while self.entry(&entry.name).is_some_and(|other| *other != entry) {
            number += 1;
            entry.name = format!("{stem}-{number}");
        }
        let name = entry.name.clone();
        if self.entry(&name).is_none() {
            self.policies.push(entry);
        }
        name
    }

    /// Every file that the settings name. A file can occur repeatedly.
    pub fn files(&self) -> Vec<FileId> {
        let manifests = self
            .policies
            .iter()
            .flat_map(|entry| entry.file.iter().chain(&entry.workload));
        self.recording
            .files()
            .chain(manifests)
            .chain(&self.spare_workloads)
            .cloned()
            .collect()
    }

    /// Chooses the user's autoscaler. Values that were typed for another service or another pod are cleared.
    pub fn set_own(&mut self, name: &str) {
        let earlier = self.service().cloned();
        (self.own, self.selected) = (name.into(), name.into());
        self.leave(earlier.as_ref());
    }

    /// Clears the typed values that do not apply now that `earlier` no longer describes the service.
    pub fn leave(&mut self, earlier: Option<&Entry>) {
        let Some(service) = self.service() else {
            return;
        };
        if earlier.is_some_and(|earlier| earlier.title != service.title) {
            self.clear_service();
        } else if service.pod.cpu_request_milli.is_some()
            && earlier.is_none_or(|earlier| earlier.pod != service.pod)
        {
            self.clear_cpu();
        }
    }

    /// The autoscaler whose manifest describes the service.
    pub fn service(&self) -> Option<&Entry> {
        self.enabled()
            .filter(|entry| entry.is_from_manifest())
            .min_by_key(|entry| entry.name != self.own)
    }

    /// Clears the values that describe one service. The others, such as the price, apply to any service.
    pub fn clear_service(&mut self) {
        let inputs = &mut self.inputs;
        inputs.capacity = samples::CAPACITY.filter(|_| self.recording.is_sample());
        (inputs.request_duration, inputs.min_nodes, inputs.max_nodes) = (None, None, None);
        inputs.mappings.clear();
        self.accepts_guess = false;
        self.clear_cpu();
    }

    pub const fn clear_cpu(&mut self) {
        (self.inputs.cpu_request_milli, self.inputs.cpu_limit_milli) = (None, None);
    }

    /// Replaces a choice of a policy that has been disabled or removed.
    pub fn repair(&mut self) {
        let is_enabled = |name: &str| self.enabled().any(|it| it.name == name);
        let (has_own, has_selected) = (is_enabled(&self.own), is_enabled(&self.selected));
        let likeliest = self
            .enabled()
            .min_by_key(|it| (!it.is_from_file(), it.name != "HPA"));
        if let (false, Some(entry)) = (has_own, likeliest) {
            self.own = entry.name.clone();
        }
        if !has_selected {
            self.selected.clone_from(&self.own);
        }
    }

    /// The enabled policies, with the user's autoscaler first.
    pub fn replayed(&self) -> Vec<Entry> {
        let (own, others): (Vec<_>, Vec<_>) =
            self.enabled().cloned().partition(|it| it.name == self.own);
        [own, others].concat()
    }

    /// The first version of the user's manifest, without edits. The size of a replica is derived from it, so that
    /// changing a setting does not change the service.
    pub fn first_version(&self) -> Option<Entry> {
        let own = self.service()?;
        // Autoscalers in two namespaces can share a name, but they scale different services.
        let is_version = |entry: &&Entry| {
            entry.is_from_manifest() && entry.stem == own.stem && entry.title == own.title
        };
        let mut first = self.policies.iter().find(is_version)?.clone();
        first.reset();
        Some(first)
    }
}
