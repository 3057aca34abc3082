//! The `HorizontalPodAutoscaler` of Kubernetes, in and out: every version of `autoscaling` is read,
//! and so is KEDA's `ScaledObject`; `autoscaling/v2` is written.
//!
//! Between YAML and the policy stands a [`Manifest`]: what the document says, checked as Kubernetes
//! checks it, and nothing that it does not say. [`import`] makes the policy of it that copies
//! Kubernetes; [`export`] goes back.
//!
//! Where both sides have a word for a thing, the way there and back changes nothing. Where they do
//! not, a note says so. One difference runs through everything: Kubernetes measures cores and
//! bytes, a policy measures shares of a node; [`NodeSize`] says how much a node is.

mod export;
mod import;
mod keda;
mod manifest;
mod names;
mod nearest;
mod older;
mod read;
mod triggers;
mod write;

pub use manifest::{
    Behavior, Identity, Manifest, MetricIdentifier, MetricSource, MetricSpec, MetricTarget,
    ObjectReference, ScalingPolicy, ScalingPolicyKind, ScalingRules, SelectPolicy,
};

use quorate_autoscale::hpa::{Hpa, HpaSettings, ResourceName};
use quorate_autoscale::{Bounds, Guards, Policy, PolicyError, Strategy};

use super::choose::{self, Candidate, Format};
use super::sketch::Sketch;
use super::{CloudError, Exported, Note, Quantity};

impl Manifest {
    /// Reads the one autoscaler of a YAML or JSON file, which may hold other objects, too. What
    /// is in the file and not in the manifest is noted.
    pub fn parse(text: &str) -> Result<(Self, Vec<Note>), CloudError> {
        parse(text, None)
    }

    /// Reads the autoscaler `name` of a file, `shop/pay` or `pay`, whatever others are in it.
    pub fn parse_named(text: &str, name: &str) -> Result<(Self, Vec<Note>), CloudError> {
        parse(text, Some(name))
    }

    /// The names of all autoscalers of a file, as [`Manifest::parse_named`] takes them.
    pub fn names(text: &str) -> Result<Vec<String>, CloudError> {
        Ok(choose::names(&candidates(text)?.0))
    }

    /// Reads a `HorizontalPodAutoscaler` or a `ScaledObject`.
    pub(super) fn of(candidate: &Candidate, notes: &mut Vec<Note>) -> Result<Self, CloudError> {
        match candidate.format {
            Format::Keda => keda::manifest(&candidate.node, notes),
            _ => read::object(candidate.node.as_ref().clone(), notes),
        }
    }

    /// Where its metrics come from, for [`export_back`].
    pub fn sources(&self) -> Vec<MetricSource> {
        let metrics = self.metrics.iter();
        metrics.map(|metric| metric.source.clone()).collect()
    }

    /// The manifest as the policy that copies Kubernetes; `notes` are those so far.
    pub fn import(&self, size: NodeSize, notes: Vec<Note>) -> Result<Imported, CloudError> {
        import::policy(self, size, notes)
    }

    /// The manifest as YAML, with `notes` as comments above it.
    pub fn to_yaml(&self, notes: &[Note]) -> String {
        write::manifest(self, notes)
    }
}

/// Reads the autoscaler that `chosen` names, or the only one, of a file that may hold other objects, too.
fn parse(text: &str, chosen: Option<&str>) -> Result<(Manifest, Vec<Note>), CloudError> {
    let (candidates, mut notes) = candidates(text)?;
    let candidate = choose::one(&candidates, chosen, &mut notes)?;
    Ok((Manifest::of(candidate, &mut notes)?, notes))
}

/// The autoscalers of a file, and a note on every other object.
fn candidates(text: &str) -> Result<(Vec<Candidate>, Vec<Note>), CloudError> {
    let (mut candidates, mut notes) = (Vec::new(), Vec::new());
    for object in choose::objects(text)? {
        match Candidate::of(&object) {
            Some(candidate) if candidate.format.is_hpa() => candidates.push(candidate),
            _ => notes.push(choose::skipped(&object)),
        }
    }
    Ok((candidates, notes))
}

/// What a node has: what a pod requests, where one pod is one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeSize {
    /// Cores.
    pub cpu: Quantity,
    /// Bytes.
    pub memory: Quantity,
}

impl Default for NodeSize {
    /// One core and one gibibyte.
    fn default() -> Self {
        Self {
            cpu: Quantity::from_units(1),
            memory: Quantity::from_units(1 << 30),
        }
    }
}

impl NodeSize {
    /// `value` in thousandths of a node, and at least 1. The conversion is noted at `path`.
    pub(super) fn share(
        self,
        resource: ResourceName,
        value: Quantity,
        path: &str,
        notes: &mut Vec<Note>,
    ) -> i64 {
        let (whole, name) = (self.of(resource), resource.as_str());
        let message = format!("{value} is read as a share of a node with {whole} of {name}");
        notes.push(Note::new(path, message));
        let share = i128::from(value.milli) * 1_000 / i128::from(whole.milli.max(1));
        i64::try_from(share).unwrap_or(i64::MAX).max(1)
    }

    const fn of(self, resource: ResourceName) -> Quantity {
        match resource {
            ResourceName::Cpu => self.cpu,
            ResourceName::Memory => self.memory,
        }
    }
}

/// A manifest as a policy.
#[derive(Clone, Debug, PartialEq)]
pub struct Imported {
    /// What is wanted.
    pub hpa: Hpa,
    /// `minReplicas` and `maxReplicas`.
    pub bounds: Bounds,
    /// Whose it is and what it scales, for the way back.
    pub identity: Identity,
    /// What of the file is not in the policy, or only in a similar way.
    pub notes: Vec<Note>,
}

/// Reads a manifest as the policy that copies Kubernetes.
pub fn import(text: &str, size: NodeSize) -> Result<Imported, CloudError> {
    let (manifest, notes) = Manifest::parse(text)?;
    manifest.import(size, notes)
}

impl Imported {
    /// The policy, with no guards but the bounds.
    pub fn policy(&self) -> Result<Policy, PolicyError> {
        Policy::new(Strategy::Hpa(self.hpa.clone()), Guards::within(self.bounds))
    }
}

/// Writes `policy` as a manifest for what `identity` names. The notes are in it as comments, too.
pub fn export(policy: &Policy, identity: Identity, size: NodeSize) -> Exported {
    written(manifest(policy, identity, size))
}

/// Writes `policy`, which was read from a manifest, as one again: metrics come from the objects and containers
/// of `sources`, which has those of the manifest in their order.
pub fn export_back(
    policy: &Policy,
    identity: Identity,
    sources: &[MetricSource],
    size: NodeSize,
) -> Exported {
    let (mut manifest, notes) = manifest(policy, identity, size);
    for (metric, source) in manifest.metrics.iter_mut().zip(sources) {
        if metric.source.is_part_of(source) {
            metric.source = source.clone();
        }
    }
    written((manifest, notes))
}

fn manifest(policy: &Policy, identity: Identity, size: NodeSize) -> (Manifest, Vec<Note>) {
    match policy.strategy() {
        Strategy::Hpa(hpa) => export::manifest(hpa.settings(), policy.guards(), identity, size),
        _ => nearest(policy, identity, size),
    }
}

fn written((manifest, mut notes): (Manifest, Vec<Note>)) -> Exported {
    names::check(&manifest, &mut notes);
    Exported {
        text: manifest.to_yaml(&notes),
        notes,
    }
}

/// The manifest that acts most like another policy.
fn nearest(policy: &Policy, identity: Identity, size: NodeSize) -> (Manifest, Vec<Note>) {
    let mut sketch = Sketch::of(policy);
    let mut notes = std::mem::take(&mut sketch.notes);
    let settings: HpaSettings = nearest::settings(&sketch, &mut notes);
    // The guards are noted in the sketch already.
    let bounds = Guards::within(policy.bounds());
    let (manifest, own) = export::manifest(&settings, &bounds, identity, size);
    notes.extend(own);
    (manifest, notes)
}
