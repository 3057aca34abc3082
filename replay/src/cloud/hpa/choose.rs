//! Which autoscaler of a file is meant.
//!
//! A file may hold several documents, and a document a list, as `kubectl get hpa -A -o yaml` prints it.

use crate::cloud::error::{CloudError, CloudFault};
use crate::cloud::note::Note;
use crate::cloud::yaml::{self, Node, Place, Value};

/// The kind of KEDA that describes an autoscaler.
pub(super) const SCALED_OBJECT: &str = "ScaledObject";

/// The autoscalers of a file, and a note on every other object.
fn autoscalers(text: &str) -> Result<(Vec<Node>, Vec<Note>), CloudError> {
    let documents = yaml::documents(text).map_err(|(place, fault)| CloudError {
        place,
        path: String::new(),
        fault: CloudFault::Yaml(fault),
    })?;
    let (autoscalers, others): (Vec<_>, Vec<_>) =
        documents.into_iter().flat_map(objects).partition(|object| {
            matches!(
                kind(object),
                Some("HorizontalPodAutoscaler" | SCALED_OBJECT)
            )
        });
    let note = |other: &Node| {
        let kind = kind(other).unwrap_or("document");
        Note::new(
            kind,
            format!("{}: skipped, because it is not an autoscaler", other.place),
        )
    };
    Ok((autoscalers, others.iter().map(note).collect()))
}

/// The names of the autoscalers of a file, with their namespaces: `shop/pay`.
pub(super) fn names(text: &str) -> Result<Vec<String>, CloudError> {
    let (autoscalers, _) = autoscalers(text)?;
    Ok(autoscalers.iter().map(full_name).collect())
}

/// The autoscaler that `chosen` names, with or without its namespace, or the only one of a file.
pub(super) fn one(text: &str, chosen: Option<&str>) -> Result<(Node, Vec<Note>), CloudError> {
    let (mut autoscalers, notes) = autoscalers(text)?;
    let known: Vec<_> = autoscalers.iter().map(full_name).collect();
    if let Some(chosen) = chosen {
        let is_meant = |node: &Node| full_name(node) == chosen || name(node) == Some(chosen);
        autoscalers.retain(is_meant);
    }
    let first = Place { line: 1, column: 1 };
    let (place, fault) = match (&autoscalers[..], chosen) {
        ([_], _) => return Ok((autoscalers.remove(0), notes)),
        ([], Some(chosen)) if !known.is_empty() => {
            let known = known.join(", ");
            let words = format!("the file has no autoscaler named `{chosen}`; it has {known}");
            (first, CloudFault::Policy(words))
        }
        ([], _) => (first, CloudFault::NoAutoscaler),
        ([_, second, ..], _) => {
            let fault = CloudFault::SeveralAutoscalers(autoscalers.len());
            (second.place, fault)
        }
    };
    Err(CloudError {
        place,
        path: String::new(),
        fault,
    })
}

/// The objects of a document: itself, or the `items` of a list.
fn objects(mut document: Node) -> Vec<Node> {
    let is_list = kind(&document).is_some_and(|kind| kind.ends_with("List"));
    match document.take("items").map(|items| items.value) {
        Some(Value::Sequence(items)) if is_list => items,
        _ => vec![document],
    }
}

/// The kind of an object.
pub(super) fn kind(object: &Node) -> Option<&str> {
    scalar(object.field("kind")?)
}

fn name(object: &Node) -> Option<&str> {
    scalar(object.field("metadata")?.field("name")?)
}

fn full_name(object: &Node) -> String {
    let metadata = object.field("metadata");
    let namespace = metadata.and_then(|metadata| scalar(metadata.field("namespace")?));
    let name = name(object).unwrap_or_default();
    namespace.map_or_else(
        || name.to_owned(),
        |namespace| format!("{namespace}/{name}"),
    )
}

fn scalar(node: &Node) -> Option<&str> {
    match &node.value {
        Value::Scalar(text) => Some(text),
        _ => None,
    }
}
