//! Cuts the objects of a whole namespace into one small manifest for each autoscaler.

use crate::choose::{self, Candidate};
use crate::yaml::{Kind, Syntax};
use crate::{CloudError, pod};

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
}

/// Returns every Kubernetes autoscaler in `text`, whose size is not limited. The autoscalers are not validated.
///
/// # Errors
///
/// Fails if the text cannot be parsed, or has no autoscaler.
pub fn excerpts(text: &str) -> Result<Vec<Excerpt>, CloudError> {
    let documents = Syntax::parse(text)
        .map(|file| file.children)
        .unwrap_or_default();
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
        Some(Excerpt {
            name: Candidate::of(object)?.name,
            autoscaler: text.clone(),
            workload: pod::target(object, &objects)
                .map_or_else(String::new, |index| format!("---\n{}", texts[index])),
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

fn unindented(text: &str, item: &Syntax) -> String {
    let before = text[..item.range.start]
        .rsplit(['\n', '\u{feff}'])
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
