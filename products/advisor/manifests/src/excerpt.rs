//! Cuts the objects of a whole namespace into one small manifest for each autoscaler.

use crate::CloudError;
use crate::choose::{self, Candidate};
use crate::import::Selected;
use crate::workload::{Workload, referenced};
use crate::yaml::{Kind, Node, Syntax};

/// One Kubernetes autoscaler of a larger file, with its workload.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Excerpt {
    /// The autoscaler's name, after its namespace if it has one.
    pub name: String,
    /// The autoscaler as a document of its own.
    pub autoscaler: String,
    /// A document separator and the workload, to append to the autoscaler. Empty if the file lacks the workload.
    pub workload: String,
    /// The resources in the workload's pod template.
    #[doc(hidden)]
    pub template: Workload,
    /// The reason why a change to the autoscaler would have no effect.
    pub obstacle: Option<String>,
}

/// Returns every Kubernetes autoscaler in `text`, whose size is not limited. The autoscalers are not validated.
/// An HPA is left out if the text also has the autoscaler that owns it.
///
/// # Errors
///
/// Fails if the text cannot be parsed, or has no autoscaler.
pub fn excerpts(text: &str) -> Result<Vec<Excerpt>, CloudError> {
    let documents = Syntax::parse(text).map_or_default(|file| file.children);
    let mut texts = Vec::new();
    let mut objects = Vec::new();
    for document in &documents {
        let items = document
            .entry("items")
            .map_or(std::slice::from_ref(document), |(_, list)| &list.children);
        for item in items.iter().filter(|item| item.kind == Kind::Mapping) {
            let own = unindented(text, item);
            let parsed = choose::objects(&own).map_err(|mut error| {
                error.place.line += item.place.line - 1;
                error
            })?;
            if let Some(object) = parsed.into_iter().next() {
                objects.push(object);
                texts.push(own);
            }
        }
    }
    let excerpt = |(object, text): (_, &String)| {
        let name = Candidate::of(object)?.name;
        if objects
            .iter()
            .any(|it| owns(it, object) && Candidate::of(it).is_some())
        {
            return None;
        }
        let mut owned = objects.iter().filter(|it| owns(object, it));
        Some(Excerpt {
            name,
            autoscaler: text.clone(),
            workload: referenced(object, "scaleTargetRef", &objects)
                .map_or_else(String::new, |index| format!("---\n{}", texts[index])),
            template: Workload::of(object, &objects),
            obstacle: copied(object, &objects)
                .or_else(|| obstacle_of(object))
                .or_else(|| owned.find_map(failure)),
        })
    };
    let found: Vec<_> = objects.iter().zip(&texts).filter_map(excerpt).collect();
    if found.is_empty() {
        crate::names(text)?;
        return Err(CloudError::at(
            crate::Place::START,
            crate::CloudFault::NoAutoscaler,
        ));
    }
    Ok(found)
}

/// Returns the reason why a change to the autoscaler called `name` would have no effect.
pub fn obstacle(text: &str, name: Option<&str>) -> Option<String> {
    obstacle_of(&Selected::of(text, name).ok()?.candidate.node)
}

/// Returns the autoscaler that Flagger copies to the one called `name`.
pub fn copied_from(text: &str, name: Option<&str>) -> Option<String> {
    source(&Selected::of(text, name).ok()?.candidate.node).map(str::to_owned)
}

fn source(copy: &Node) -> Option<&str> {
    let mut owners = copy.items_at(&["metadata", "ownerReferences"]).iter();
    owners.find(|it| it.text_at(&["kind"]) == Some("Canary"))?;
    copy.text_at(&["metadata", "name"])?
        .strip_suffix("-primary")
}

/// Flagger runs the source only during a release, so its own pods say nothing about the load.
fn copied(autoscaler: &Node, objects: &[Node]) -> Option<String> {
    let copy = Candidate::of(autoscaler)?.name + "-primary";
    let mut copies = objects.iter().filter(|it| source(it).is_some());
    copies.find(|it| Candidate::of(it).is_some_and(|it| it.name == copy))?;
    Some(format!("Flagger runs it as {copy}; make that change here"))
}

fn obstacle_of(autoscaler: &Node) -> Option<String> {
    failure(autoscaler).or_else(|| {
        let (kind, name) = owner(autoscaler).filter(|_| source(autoscaler).is_none())?;
        let remedy = if kind == "ScaledObject" {
            "; add it to the input"
        } else {
            ""
        };
        Some(format!(
            "the {kind} {name} owns it, and would undo a change{remedy}"
        ))
    })
}

fn failure(hpa: &Node) -> Option<String> {
    let conditions = hpa.items_at(&["status", "conditions"]);
    conditions.iter().find_map(|condition| {
        let [kind, status, reason, message] = ["type", "status", "reason", "message"]
            .map(|field| condition.text_at(&[field]).unwrap_or_default());
        // The HPA of a ScaledObject rests while KEDA holds the workload at zero.
        let is_resting = reason == "ScalingDisabled" && owner(hpa).is_some();
        (matches!(kind, "ScalingActive" | "AbleToScale") && status == "False" && !is_resting)
            .then(|| format!("it is not scaling ({kind}=False, {reason}: {message})"))
    })
}

/// The kind and the name of the object that controls an HPA.
fn owner(hpa: &Node) -> Option<(&str, &str)> {
    let owners = hpa.items_at(&["metadata", "ownerReferences"]);
    let owner = owners
        .iter()
        .find(|it| it.text_at(&["controller"]) == Some("true"))?;
    let is_hpa = hpa.text_at(&["kind"]) == Some("HorizontalPodAutoscaler");
    owner
        .text_at(&["kind"])
        .zip(owner.text_at(&["name"]))
        .filter(|_| is_hpa)
}

fn owns(object: &Node, hpa: &Node) -> bool {
    let namespace = ["metadata", "namespace"];
    owner(hpa).is_some_and(|(kind, name)| {
        object.text_at(&["kind"]) == Some(kind)
            && object.text_at(&["metadata", "name"]) == Some(name)
            && object.text_at(&namespace) == hpa.text_at(&namespace)
    })
}

fn unindented(text: &str, item: &Syntax) -> String {
    let before = text[..item.range.start]
        .rsplit('\n')
        .next()
        .unwrap_or_default();
    let after = text[item.range.end..].lines().next().unwrap_or_default();
    let comment = if after.trim_start().starts_with('#') {
        after.len()
    } else {
        0
    };
    let mut own = String::new();
    for line in text[item.range.start..item.range.end + comment].lines() {
        let spaces = line.len() - line.trim_start_matches(' ').len();
        own.push_str(&line[spaces.min(before.len())..]);
        own.push('\n');
    }
    own
}
