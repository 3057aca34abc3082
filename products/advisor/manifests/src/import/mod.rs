//! Imports the configuration of any supported autoscaler as a policy.

mod alarm;
mod aws;
mod cloudformation;
mod detect;
mod hcl;
pub(super) mod knative;
mod nomad;
mod policy_file;
mod watermarks;

pub use detect::is_manifest;
pub(super) use detect::is_policy;
pub(super) use hcl::LABEL;
pub use policy_file::read_policy;

use quorate_autoscale::{Bounds, Guards, Policy, Strategy};
use quorate_base::Micros;

use super::choose::{self, Candidate, Format};
use super::hpa::{self, Identity, MetricSource, NodeSize};
use super::yaml::{Fields, Node, split_mark};
use super::{CloudError, Note, Place, meaning};
use crate::mapping::MetricMapping;

/// The limit of [`recognize`] on the number of autoscalers times the size of their file. Each result repeats the
/// file's notes, and the workbench keeps a copy of the file with each.
const MAX_IMPORTED_BYTES: usize = 256 << 20;

/// The note on a setting that a policy cannot express.
const IGNORED: &str = "ignored: a policy has no equivalent";

/// An autoscaler found in a configuration file, such as a Kubernetes manifest, with the equivalent Quorate policy.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Found {
    /// The name of the file's format, such as `Knative Service`.
    pub format: &'static str,
    /// The equivalent policy.
    pub policy: Policy,
    /// The autoscaler's name and its target. The name is empty if the file has none.
    pub identity: Identity,
    /// The origin of each metric, for [`export_back`](super::hpa::export_back).
    pub sources: Vec<MetricSource>,
    /// How a replay computes the policy's custom metrics from the load. A metric whose meaning or unit is uncertain
    /// has no mapping.
    pub mappings: Vec<MetricMapping>,
    /// The settings that could not be converted exactly.
    pub notes: Vec<Note>,
}

/// Reads the autoscaler called `name` from a manifest, or its only autoscaler.
///
/// # Errors
///
/// Fails if the text cannot be parsed, no single autoscaler can be selected, or the autoscaler's settings are invalid.
///
/// # Examples
///
/// ```
/// use quorate_manifests::{hpa::NodeSize};
///
/// let service = "{apiVersion: serving.knative.dev/v1, kind: Service, metadata: {name: pay}}";
/// let found = quorate_manifests::read(service, None, NodeSize::default())?;
/// assert_eq!(found.policy.strategy().kind(), "kpa");
/// # Ok::<(), quorate_manifests::CloudError>(())
/// ```
pub fn read(text: &str, name: Option<&str>, size: NodeSize) -> Result<Found, CloudError> {
    select(text, name, size).map(|(_, found)| found)
}

fn select(
    text: &str,
    name: Option<&str>,
    size: NodeSize,
) -> Result<(Candidate, Found), CloudError> {
    let found = File::parse(text).and_then(|mut file| {
        let candidate = choose::one(&file.candidates, name, &mut file.notes)?;
        Ok((candidate.clone(), file.convert(candidate, size)?))
    });
    found.map_err(|error| detect::blame_template(text, error))
}

/// The autoscaler that [`read`] selects, both as it is written and as a policy.
pub(super) struct Selected {
    pub(super) candidate: Candidate,
    pub(super) policy: Policy,
    pub(super) sources: Vec<MetricSource>,
}

impl Selected {
    pub(super) fn of(text: &str, name: Option<&str>) -> Result<Self, CloudError> {
        let (
            candidate,
            Found {
                policy, sources, ..
            },
        ) = select(text, name, NodeSize::default())?;
        Ok(Self {
            candidate,
            policy,
            sources,
        })
    }
}

/// Returns the names of the autoscalers in a manifest, as [`read`] accepts them.
///
/// # Errors
///
/// Fails if the text cannot be parsed or contains no autoscaler.
pub fn names(text: &str) -> Result<Vec<String>, CloudError> {
    Ok(choose::names(&File::parse(text)?.candidates))
}

/// Detects whether `text` is a Quorate policy file or a manifest, and imports every autoscaler in it. Returns `None` if
/// the text is neither.
///
/// If only some autoscalers are invalid, their errors become notes on the first valid one.
///
/// # Errors
///
/// Returns `Some(Err(_))` if the text looks like a policy file or a manifest, but holds no valid autoscaler, or if
/// the number of autoscalers times the size of the text exceeds 256 MiB.
pub fn recognize(text: &str, size: NodeSize) -> Option<Result<Vec<Found>, CloudError>> {
    is_policy(text).then(|| {
        if is_manifest(text) {
            read_all(text, size).map_err(|error| detect::blame_template(text, error))
        } else {
            Ok(vec![policy_file(text)?])
        }
    })
}

fn read_all(text: &str, size: NodeSize) -> Result<Vec<Found>, CloudError> {
    let file = File::parse(text)?;
    let count = file.candidates.len();
    if count.saturating_mul(text.len()) > MAX_IMPORTED_BYTES {
        let message = format!(
            "the file is too large to import all of its {count} autoscalers; export only those that you need, \
             or select one with `quorate import --name`"
        );
        return Err(CloudError::saying(Place::START, &message));
    }
    let (mut found, mut errors) = (Vec::new(), Vec::new());
    for candidate in &file.candidates {
        match file.convert(candidate, size) {
            Ok(one) => found.push(one),
            Err(error) => errors.push((&candidate.name, error)),
        }
    }
    for (name, error) in errors {
        let Some(first) = found.first_mut() else {
            return Err(error);
        };
        first
            .notes
            .push(Note::new(name, format!("skipped: {error}")));
    }
    Ok(found)
}

fn policy_file(text: &str) -> Result<Found, CloudError> {
    Ok(Found {
        format: "Quorate policy",
        policy: policy_file::read_stored_policy(text)?,
        identity: Identity::deployment(""),
        sources: Vec::new(),
        mappings: Vec::new(),
        notes: Vec::new(),
    })
}

/// A manifest with at least one autoscaler.
#[derive(Default)]
struct File {
    candidates: Vec<Candidate>,
    /// Knative's `config-autoscaler`.
    knative_defaults: Option<Node>,
    notes: Vec<Note>,
}

impl File {
    fn parse(text: &str) -> Result<Self, CloudError> {
        let (_, text) = split_mark(text);
        let mut file = Self::default();
        if detect::is_hcl(text) {
            file.candidates = nomad::candidates(&hcl::parse(text)?);
        } else {
            for object in choose::objects(text)? {
                if let Some(candidate) = Candidate::of(&object).or_else(|| aws::candidate(&object))
                {
                    file.candidates.push(candidate);
                } else if object.field("Resources").is_some() {
                    file.candidates.extend(cloudformation::candidates(object));
                } else if object.text_at(&["metadata", "name"]) == Some("config-autoscaler") {
                    file.knative_defaults = Some(object);
                } else {
                    file.notes.push(choose::skipped(&object));
                }
            }
        }
        if file.candidates.is_empty() {
            return Err(detect::no_autoscaler(text));
        }
        choose::disambiguate(&mut file.candidates);
        Ok(file)
    }

    fn convert(&self, candidate: &Candidate, size: NodeSize) -> Result<Found, CloudError> {
        let node = &candidate.node;
        let mut notes = self.notes.clone();
        let mut sources = Vec::new();
        let mut identity = Identity {
            namespace: node.text_at(&["metadata", "namespace"]).map(str::to_owned),
            ..Identity::deployment(candidate.short_name())
        };
        let policy = match candidate.format {
            Format::Hpa | Format::Keda => {
                let (policy, manifest) = hpa::policy(candidate, size, &mut notes)?;
                (sources, identity) = (manifest.sources(), manifest.identity);
                Ok(policy)
            }
            Format::Knative => {
                knative::policy(node, self.knative_defaults.as_ref(), size, &mut notes)
            }
            Format::Watermarks => watermarks::policy(node, size, &mut identity, &mut notes),
            Format::Nomad => nomad::policy(node, &mut notes),
            Format::Ec2 => aws::exported_policy(node, &mut notes),
            Format::CloudFormation => cloudformation::policy(node, &candidate.name, &mut notes),
        }?;
        Ok(Found {
            format: candidate.format.name(),
            mappings: meaning::mappings(candidate, &policy),
            policy,
            identity,
            sources,
            notes,
        })
    }
}

/// The policy of `strategy` within the bounds that were read from `fields`.
fn bounded(
    strategy: Strategy,
    (mut min, max): (u32, u32),
    interval: Option<Micros>,
    fields: &Fields<'_>,
    notes: &mut Vec<Note>,
) -> Result<Policy, CloudError> {
    if min == 0 && strategy.needs_a_node() {
        min = 1;
        let message = "raised from 0 to 1, because the policy needs a running node to measure load";
        notes.push(Note::unmodelled("guards.bounds.min_nodes", message));
    }
    let bounds = Bounds::new(min, max).map_err(|error| fields.refuse(&error))?;
    let interval = interval.unwrap_or_else(|| strategy.usual_interval());
    Policy::with_interval(strategy, Guards::within(bounds), interval)
        .map_err(|error| fields.refuse(&error))
}
