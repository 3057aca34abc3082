//! Reads a policy in Quorate's own JSON format, with errors that point at their cause.

use quorate_autoscale::Policy;
use quorate_json::FieldError;
use serde_json::Value;

use crate::yaml::{self, Node, split_mark};
use crate::{CloudError, CloudFault, Place, YamlFault};

/// Reads a policy file.
///
/// # Errors
///
/// Fails if the text is not JSON, repeats a field, is not a valid policy, or has a duration in milliseconds.
pub fn read_policy(text: &str) -> Result<Policy, CloudError> {
    read_with(text, |tree| {
        quorate_json::check_units(&tree)?;
        quorate_json::policy(tree)
    })
}

/// Reads a policy file with any durations. A stored link to the workbench can hold such a file, and must still open.
pub(super) fn read_stored_policy(text: &str) -> Result<Policy, CloudError> {
    read_with(text, quorate_json::policy)
}

fn read_with(
    text: &str,
    read: fn(Value) -> Result<Policy, FieldError>,
) -> Result<Policy, CloudError> {
    let (_, text) = split_mark(text);
    let tree = serde_json::from_str(text).map_err(|error| {
        let place = Place {
            line: error.line(),
            column: error.column(),
        };
        CloudError::saying(place, &quorate_json::syntax_error(text, &error))
    })?;
    // JSON is also YAML. That tree knows where each value is, and does not drop the first of two equal fields.
    let documents = match yaml::documents(text) {
        Err((place, fault @ YamlFault::Twice(_))) => {
            return Err(CloudError::at(place, CloudFault::Yaml(fault)));
        }
        documents => documents.unwrap_or_default(),
    };
    read(tree).map_err(|error| {
        let place = documents.first().map(|root| place_of(root, &error.path));
        CloudError::saying(place.unwrap_or(Place::START), &error)
    })
}

/// The place of the value at a path such as `strategy.metrics[1].target`, or of its closest parent.
fn place_of(mut node: &Node, path: &str) -> Place {
    for step in path.split(['.', '[', ']']).filter(|step| !step.is_empty()) {
        let item = || node.items_at(&[]).get(step.parse::<usize>().ok()?);
        match node.field(step).or_else(item) {
            Some(child) => node = child,
            None => break,
        }
    }
    node.place
}
