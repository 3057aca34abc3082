//! Imports and exports the Kubernetes `HorizontalPodAutoscaler`.
//!
//! Import accepts every version of `autoscaling`, and KEDA's `ScaledObject`. Export writes `autoscaling/v2`. A
//! [`Manifest`] holds exactly the document's contents, validated as Kubernetes validates them. [`import`] converts it
//! to a policy that reproduces the behavior of Kubernetes, and [`export`] converts back.
//!
//! Settings that both systems have survive a round trip unchanged. Every other setting produces a note. Kubernetes
//! measures cores and bytes, whereas a policy measures shares of a node; [`NodeSize`] converts between them.

mod export;
mod import;
mod keda;
mod manifest;
mod names;
mod nearest;
mod older;
mod read;
pub(super) mod scalers;
mod time_zones;
mod triggers;
mod write;

pub use manifest::{
    Behavior, Identity, Manifest, MetricIdentifier, MetricSource, MetricSpec, MetricTarget,
    ObjectReference, ScalingPolicy, ScalingPolicyKind, ScalingRules, SelectPolicy,
};

use quorate_autoscale::hpa::{Hpa, HpaSettings, ResourceName};
use quorate_autoscale::{Bounds, Guards, Policy, PolicyError, Strategy};

use super::choose::{self, Candidate, Format};
use super::sketch::{self, Sketch};
use super::{CloudError, Exported, Note, NoteKind, Quantity};

impl Manifest {
    /// Parses the only autoscaler in a YAML or JSON file, which may also hold other objects. The notes list the file's
    /// contents that the manifest omits.
    ///
    /// # Errors
    ///
    /// Fails if the text is not valid YAML or JSON, has no autoscaler or several, or has an invalid field.
    pub fn parse(text: &str) -> Result<(Self, Vec<Note>), CloudError> {
        parse(text, None)
    }

    /// Parses the autoscaler called `name`, such as `shop/pay` or `pay`, from a file that may hold several.
    ///
    /// # Errors
    ///
    /// Fails if the text is not valid YAML or JSON, `name` does not select exactly one autoscaler, or a field is
    /// invalid.
    pub fn parse_named(text: &str, name: &str) -> Result<(Self, Vec<Note>), CloudError> {
        parse(text, Some(name))
    }

    /// Returns the names of all autoscalers in a file, as [`Manifest::parse_named`] accepts them.
    ///
    /// # Errors
    ///
    /// Fails if the text cannot be parsed as YAML or JSON.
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

    /// Returns the Kubernetes source of each metric in the manifest, which [`export_back`] needs to preserve them on
    /// export.
    pub fn sources(&self) -> Vec<MetricSource> {
        let metrics = self.metrics.iter();
        metrics.map(|metric| metric.source.clone()).collect()
    }

    /// Converts the manifest to a policy that reproduces the behavior of Kubernetes. New notes are appended to `notes`.
    ///
    /// # Errors
    ///
    /// Fails if a metric, the behavior or the replica bounds cannot be expressed as a valid policy.
    pub fn import(&self, size: NodeSize, notes: Vec<Note>) -> Result<Imported, CloudError> {
        import::policy(self, size, notes)
    }

    /// Serializes the manifest as YAML, with `notes` as comments above it.
    pub fn to_yaml(&self, notes: &[Note]) -> String {
        write::manifest(self, notes)
    }
}

/// Returns the policy of a `HorizontalPodAutoscaler` or a `ScaledObject`, and its HPA.
pub(super) fn policy(
    candidate: &Candidate,
    size: NodeSize,
    notes: &mut Vec<Note>,
) -> Result<(Policy, Manifest), CloudError> {
    if matches!(candidate.format, Format::Keda) {
        return keda::policy(&candidate.node, size, notes);
    }
    let manifest = Manifest::of(candidate, notes)?;
    let mut imported = manifest.import(size, Vec::new())?;
    notes.append(&mut imported.notes);
    let policy = imported
        .policy()
        .map_err(|error| CloudError::saying(candidate.node.place, &error))?;
    Ok((policy, manifest))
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

/// The CPU and memory of one node, equal to a pod's resource requests. One pod counts as one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeSize {
    /// The node's CPU, in cores.
    pub cpu: Quantity,
    /// The node's memory, in bytes.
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
        notes.push(Note::new(path, message).with_kind(NoteKind::Incidental));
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

/// The policy settings imported from a Kubernetes manifest.
#[derive(Clone, Debug, PartialEq)]
pub struct Imported {
    /// The scaling strategy that the manifest describes.
    pub hpa: Hpa,
    /// The fleet size bounds, from `minReplicas` and `maxReplicas`.
    pub bounds: Bounds,
    /// The autoscaler's name and its scale target, for exporting it again.
    pub identity: Identity,
    /// The file's settings that the policy omits or only approximates.
    pub notes: Vec<Note>,
}

/// Parses a manifest and converts it to a policy that reproduces the behavior of Kubernetes.
///
/// A `ScaledObject` gives only the HPA that KEDA generates. Use [`read`](super::read) to include activation, cooldowns,
/// the fallback and cron triggers.
///
/// # Errors
///
/// Fails if [`Manifest::parse`] or [`Manifest::import`] fails.
pub fn import(text: &str, size: NodeSize) -> Result<Imported, CloudError> {
    let (manifest, notes) = Manifest::parse(text)?;
    manifest.import(size, notes)
}

impl Imported {
    /// Builds an autoscaling policy from the imported Kubernetes HPA settings, with the replica bounds as its only
    /// guard (safety limit).
    ///
    /// # Errors
    ///
    /// Fails if the strategy needs at least one node and the bounds allow an empty fleet.
    pub fn policy(&self) -> Result<Policy, PolicyError> {
        Policy::new(Strategy::Hpa(self.hpa.clone()), Guards::within(self.bounds))
    }
}

/// Exports an autoscaling `policy` as a Kubernetes HPA manifest, with the autoscaler and workload names in `identity`.
/// The manifest also contains the notes, as comments.
pub fn export(policy: &Policy, identity: Identity, size: NodeSize) -> Exported {
    written(manifest(policy, identity, size))
}

/// Exports a `policy` that was imported from a Kubernetes HPA as a manifest again, keeping the objects and containers
/// that its metrics refer to.
///
/// `sources` lists the original manifest's metric sources in order.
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
    if let Some((simpler, mut notes)) = sketch::simplify(policy) {
        let (manifest, more) = manifest(&simpler, identity, size);
        notes.extend(more);
        return (manifest, notes);
    }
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
