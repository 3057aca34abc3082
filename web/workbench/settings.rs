//! Everything that the user can set, and its encoding in a link.

use std::collections::BTreeSet;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec_zlib;
use miniz_oxide::inflate::decompress_to_vec_zlib_with_limit;
use quorate::autoscale::{Guards, Policy, Strategy};
use quorate_sim::replay::Model;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::samples::Sample;

const LINK_VERSION: &str = "w1.";
const MAX_LINK_BYTES: usize = 1 << 20;

/// The strategy of each built-in policy, its name, its description, and whether a first visit shows it.
const BUILT_IN: [(&str, &str, &str, bool); 7] = [
    ("quorate", "Quorate", "Forecasts the load", true),
    ("hpa", "HPA", "Kubernetes", true),
    ("kpa", "KPA", "Knative", true),
    ("threshold", "Threshold", "CPU limits", true),
    ("nomad", "Nomad", "HashiCorp", true),
    ("wpa", "WPA", "Datadog", false),
    ("step_scaling", "EC2", "Step scaling", false),
];

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Settings {
    pub recording: Source,
    pub model: Model,
    /// The price of a node-hour.
    pub price: f64,
    pub policies: Vec<Entry>,
    /// The policy that is judged, swept and exported.
    pub candidate: String,
    /// The policy that it is judged against.
    pub baseline: String,
}

/// A link names its recording, and contains none of its data.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Source {
    Sample(Sample),
    File(String),
}

/// A policy in the list.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    /// Unique within the list.
    pub name: String,
    pub description: String,
    pub origin: Origin,
    pub is_enabled: bool,
    /// The policy as JSON. Edits can make it invalid, which the worker reports.
    pub policy: Value,
    /// The policy before any edits.
    pub original: Value,
    /// The metrics that the replay leaves out of the policy.
    pub ignored: Vec<String>,
    pub notes: Vec<String>,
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
        let policy = serde_json::to_value(policy).expect("a policy has a JSON form");
        Self {
            name: name.into(),
            description: description.into(),
            origin,
            is_enabled: true,
            original: policy.clone(),
            policy,
            ignored: Vec::new(),
            notes: Vec::new(),
        }
    }

    pub fn is_edited(&self) -> bool {
        self.policy != self.original || !self.ignored.is_empty()
    }

    pub fn reset(&mut self) {
        self.policy = self.original.clone();
        self.ignored.clear();
    }

    /// The policy without its ignored metrics.
    pub fn replayed(&self) -> Value {
        let mut policy = self.policy.clone();
        if let Some(Value::Array(metrics)) = policy.pointer_mut("/strategy/metrics") {
            metrics.retain(|metric| !is_among(metric, &self.ignored));
        }
        policy
    }

    /// Whether these metrics can be left out, with another one remaining.
    pub fn can_ignore(&self, names: &[String]) -> bool {
        self.policy["strategy"]["metrics"]
            .as_array()
            .is_some_and(|metrics| {
                (1..metrics.len())
                    .contains(&metrics.iter().filter(|it| is_among(it, names)).count())
            })
    }

    pub const fn is_from_file(&self) -> bool {
        matches!(self.origin, Origin::File(_))
    }
}

fn is_among(metric: &Value, names: &[String]) -> bool {
    names.iter().any(|name| metric["name"] == *name)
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
        Self {
            recording: Source::Sample(Sample::FlashSale),
            model: Model::default(),
            price: 0.1,
            policies: policies.into(),
            candidate: "Quorate".into(),
            baseline: "HPA".into(),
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

    /// Adds the policies of a file, and makes the first of them the baseline.
    pub fn import(&mut self, entries: Vec<Entry>) {
        let names: Vec<_> = entries.into_iter().map(|entry| self.add(entry)).collect();
        if let Some(first) = names.first() {
            self.baseline.clone_from(first);
        }
    }

    /// Replaces a candidate or a baseline that has been disabled or removed.
    pub fn repair(&mut self) {
        let names: Vec<_> = self.enabled().map(|it| it.name.clone()).collect();
        let repair = |name: &mut String, other: &String| {
            if !names.contains(name) {
                name.clone_from(names.iter().find(|it| *it != other).unwrap_or(other));
            }
        };
        repair(&mut self.candidate, &self.baseline);
        repair(&mut self.baseline, &self.candidate);
    }

    pub fn to_fragment(&self) -> String {
        let json = serde_json::to_vec(self).expect("settings are plain data");
        LINK_VERSION.to_owned() + &URL_SAFE_NO_PAD.encode(compress_to_vec_zlib(&json, 6))
    }

    /// Returns `None` if the link is damaged or has an unknown version.
    pub fn from_fragment(fragment: &str) -> Option<Self> {
        let packed = URL_SAFE_NO_PAD
            .decode(fragment.strip_prefix(LINK_VERSION)?)
            .ok()?;
        let json = decompress_to_vec_zlib_with_limit(&packed, MAX_LINK_BYTES).ok()?;
        let mut settings: Self = serde_json::from_str(str::from_utf8(&json).ok()?).ok()?;
        settings.repair();
        let names: BTreeSet<_> = settings.policies.iter().map(|it| &it.name).collect();
        (names.len() == settings.policies.len()).then_some(settings)
    }
}
