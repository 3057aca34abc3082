//! A plain copy of a document, maintained from change events alone.

use quorate::crdt::doc::{Json, Patch, Step};
use serde_json::{Value, json};

use super::marks::model::edited;

/// The top-level set. An application knows the shapes at the top level, which no patch reports.
const SET: &str = "set";

pub(super) fn parse(json: &Json) -> Value {
    serde_json::from_str(&json.text).expect("JSON")
}

/// Without the top-level containers that are empty, zero or false, which a document may or may not list.
pub(super) fn normalized(document: &Value) -> Value {
    let empty = [json!({}), json!([]), json!(0), json!(false), json!("")];
    let containers = document.as_object().expect("an object").iter();
    let containers = containers.filter(|(_, container)| !empty.contains(container));
    containers
        .map(|(name, container)| (name.clone(), container.clone()))
        .collect()
}

/// Applies a patch. Returns `None` if it does not fit the copy, or states a wrong old value.
pub(super) fn apply(copy: &mut Value, patch: &Patch) -> Option<()> {
    let (old, new) = (
        patch.change.old.as_ref().map(parse),
        patch.change.new.as_ref().map(parse),
    );
    let (last, parents) = patch.change.path.split_last()?;
    let mut container = copy;
    for (depth, step) in parents.iter().enumerate() {
        container = match step {
            Step::Name(name) if depth == 0 => {
                let is_array = matches!(patch.change.path[1], Step::Item { .. }) || name == SET;
                let top = container
                    .as_object_mut()?
                    .entry(name)
                    .or_insert(Value::Null);
                if [json!(null), json!({}), json!([]), json!(0), json!("")].contains(top) {
                    *top = if is_array { json!([]) } else { json!({}) };
                }
                top
            }
            Step::Name(name) => container.get_mut(name)?,
            Step::Item { index, .. } => container.get_mut((*index)?)?,
        };
    }
    let replaced = match last {
        Step::Name(element) if container.is_array() => {
            let elements = container.as_array_mut()?;
            let found = elements.binary_search_by(|other| other.as_str().cmp(&Some(element)));
            match found {
                Ok(index) => drop(elements.remove(index)),
                Err(index) => elements.insert(index, json!(element)),
            }
            (found.is_ok() != new.is_some()).then_some(())?;
            found.ok().map(|_| json!(true))
        }
        Step::Name(key) if !patch.text.is_empty() => {
            let text = container[key]
                .as_str()
                .or(parents.is_empty().then_some(""))?;
            container[key] = edited(text, &patch.text)?.into();
            None
        }
        Step::Name(key) => {
            let map = container.as_object_mut()?;
            let replaced = match new {
                Some(new) => map.insert(key.clone(), new),
                None => map.remove(key),
            };
            // An empty top-level container is as good as none.
            if parents.is_empty() {
                let whole =
                    |value: Option<Value>| normalized(&json!({ key: value.unwrap_or(json!(0)) }));
                return (whole(replaced) == whole(old)).then_some(());
            }
            replaced
        }
        Step::Item { index, .. } if !patch.text.is_empty() => {
            let text = container.get_mut((*index)?)?;
            *text = edited(text.as_str()?, &patch.text)?.into();
            None
        }
        Step::Item { index, .. } => splice(container.as_array_mut()?, patch, *index, new)?,
    };
    (replaced == old).then_some(())
}

/// Changes one item of a list, and returns what it was.
#[expect(
    clippy::option_option,
    reason = "the outer one is the failure of `apply`"
)]
fn splice(
    items: &mut Vec<Value>,
    patch: &Patch,
    index: Option<usize>,
    new: Option<Value>,
) -> Option<Option<Value>> {
    if (patch.from, patch.to) == (None, None) {
        return Some(Some(std::mem::replace(items.get_mut(index?)?, new?)));
    }
    patch
        .from
        .is_none_or(|from| from < items.len())
        .then_some(())?;
    let taken = patch.from.map(|from| items.remove(from));
    if let Some(to) = patch.to {
        (to <= items.len()).then_some(())?;
        items.insert(to, taken.clone().or(new)?);
    }
    Some(taken)
}

/// How many characters the texts of a document have. Every other string starts with `#`.
pub(super) fn characters(value: &Value) -> usize {
    match value {
        Value::String(text) if !text.starts_with('#') => text.chars().count(),
        Value::Array(items) => items.iter().map(characters).sum(),
        Value::Object(map) => map.values().map(characters).sum(),
        _ => 0,
    }
}
