//! Finds the autoscalers in a file, and selects one by name.
//!
//! A file may hold several documents, and a document a list, as `kubectl get hpa -A -o yaml` prints it.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::yaml::{self, Node, Place, Value};
use super::{CloudError, CloudFault, Note, NoteKind};

/// An autoscaler that has not been converted yet.
#[derive(Clone)]
pub(super) struct Candidate {
    pub(super) format: Format,
    /// The name, after its namespace or job if it has one: `shop/pay`.
    pub(super) name: String,
    /// The groups of a template share the whole template.
    pub(super) node: Rc<Node>,
}

/// The formats that can be imported.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Format {
    Hpa,
    Keda,
    Knative,
    Watermarks,
    Nomad,
    Ec2,
    CloudFormation,
}

impl Format {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Hpa => "HorizontalPodAutoscaler",
            Self::Keda => "KEDA ScaledObject",
            Self::Knative => "Knative Service",
            Self::Watermarks => "WatermarkPodAutoscaler",
            Self::Nomad => "Nomad scaling policy",
            Self::Ec2 => "EC2 Auto Scaling group",
            Self::CloudFormation => "CloudFormation template",
        }
    }

    /// Whether it describes a `HorizontalPodAutoscaler`.
    pub(super) const fn is_hpa(self) -> bool {
        matches!(self, Self::Hpa | Self::Keda)
    }
}

impl Candidate {
    /// The Kubernetes object, if it is an autoscaler.
    pub(super) fn of(object: &Node) -> Option<Self> {
        let version = object.text_at(&["apiVersion"]).unwrap_or_default();
        let is_knative = version.starts_with("serving.knative.dev/");
        let format = match object.text_at(&["kind"])? {
            "HorizontalPodAutoscaler" => Format::Hpa,
            "ScaledObject" => Format::Keda,
            "WatermarkPodAutoscaler" => Format::Watermarks,
            "Service" | "Configuration" | "Revision" if is_knative => Format::Knative,
            _ => return None,
        };
        let name = object.text_at(&["metadata", "name"]).unwrap_or_default();
        let name = match object.text_at(&["metadata", "namespace"]) {
            Some(namespace) => format!("{namespace}/{name}"),
            None => name.to_owned(),
        };
        Some(Self {
            format,
            name,
            node: Rc::new(object.clone()),
        })
    }

    /// The name without its namespace or job.
    pub(super) fn short_name(&self) -> &str {
        self.name.rsplit('/').next().unwrap_or_default()
    }
}

/// The documents of a file, with each list replaced by its items.
pub(super) fn objects(text: &str) -> Result<Vec<Node>, CloudError> {
    let documents = yaml::documents(text)
        .map_err(|(place, fault)| CloudError::at(place, CloudFault::Yaml(fault)))?;
    let items = |mut document: Node| {
        let items = document.take("items").map(|items| items.value);
        let kind = document
            .text_at(&["kind"])
            .and_then(|kind| kind.strip_suffix("List"));
        match (items, kind) {
            (Some(Value::Sequence(mut items)), Some(kind)) => {
                // The API server names the kind and the version only once, on the list.
                for item in items.iter_mut().filter(|item| item.field("kind").is_none()) {
                    let version = document.text_at(&["apiVersion"]).unwrap_or_default();
                    item.put("kind", Node::text(item.place, kind));
                    item.put("apiVersion", Node::text(item.place, version));
                }
                items
            }
            _ => vec![document],
        }
    };
    Ok(documents.into_iter().flat_map(items).collect())
}

/// The note on an object that is not an autoscaler.
pub(super) fn skipped(object: &Node) -> Note {
    Note::new(
        object.text_at(&["kind"]).unwrap_or("document"),
        format!("{}: skipped, because it is not an autoscaler", object.place),
    )
    .with_kind(NoteKind::Incidental)
}

/// Puts the kind before the name of a Kubernetes object that an autoscaler in another format would hide.
pub(super) fn disambiguate(candidates: &mut [Candidate]) {
    let mut formats: BTreeMap<String, BTreeSet<Format>> = BTreeMap::new();
    for Candidate { format, name, .. } in &*candidates {
        formats.entry(name.clone()).or_default().insert(*format);
    }
    for Candidate { format, name, node } in candidates {
        if let Some(kind) = node.text_at(&["kind"])
            && !format.is_hpa()
            && let Some(formats) = formats.get_mut(name)
            && formats.iter().any(|other| other != format)
        {
            // The last of several formats keeps the plain name.
            formats.remove(format);
            *name = format!("{kind}/{name}");
        }
    }
}

pub(super) fn names(candidates: &[Candidate]) -> Vec<String> {
    candidates.iter().map(|each| each.name.clone()).collect()
}

/// The candidate that `chosen` names, or the only one.
///
/// A single `HorizontalPodAutoscaler` takes precedence over other formats, which are then noted.
pub(super) fn one<'a>(
    candidates: &'a [Candidate],
    chosen: Option<&str>,
    notes: &mut Vec<Note>,
) -> Result<&'a Candidate, CloudError> {
    let is_meant = |each: &&Candidate| {
        chosen.is_none_or(|name| each.name == name || each.short_name() == name)
    };
    let meant: Vec<_> = candidates.iter().filter(is_meant).collect();
    let mut hpas = meant.iter().filter(|each| each.format.is_hpa());
    if let (Some(hpa), None) = (hpas.next(), hpas.next()) {
        for other in meant.iter().filter(|each| !each.format.is_hpa()) {
            let message = format!(
                "{}: skipped; select it by its name, {}",
                other.node.place, other.name
            );
            notes.push(Note::new(other.format.name(), message));
        }
        return Ok(hpa);
    }
    Err(match (&meant[..], chosen) {
        ([only], _) => return Ok(only),
        ([], Some(chosen)) if !candidates.is_empty() => {
            let known = names(candidates).join(", ");
            let message = format!("the file has no autoscaler named `{chosen}`; it has {known}");
            CloudError::saying(Place::START, &message)
        }
        ([], _) => CloudError::at(Place::START, CloudFault::NoAutoscaler),
        ([_, second, ..], _) => CloudError::at(
            second.node.place,
            CloudFault::SeveralAutoscalers(meant.len()),
        ),
    })
}
