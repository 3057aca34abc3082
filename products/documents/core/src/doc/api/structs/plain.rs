//! Applies the difference between two versions of a value to a plain value that may have changed since the first.

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use super::diff::{array, fields, object};
use super::fields::Stored;
use super::probe::Site;
use super::value::Value;
use super::{Method, fields, items};
use crate::doc::containers::survey::{Kind, Role};
use crate::doc::json::{elements, members};

/// `current` is what is stored now, and `seen` what was stored when `old` was read. Each is empty if it is absent.
pub(super) fn patch(
    method: Method,
    [current, seen]: [&str; 2],
    old: &Value,
    new: Site<'_>,
) -> String {
    let value = new.value;
    if current.is_empty() {
        return value.json.clone();
    }
    if old.json == value.json && (method == Method::Update || !value.is_object()) {
        return current.into();
    }
    let is_edit = value.continues(old);
    let old = if is_edit { old } else { &Value::default() };
    let patched = match value.kind {
        Kind::Sequence => patch_array(method, [current, seen], old, new),
        Kind::Tuple if is_edit => patch_tuple(method, [current, seen], old, new),
        Kind::Variant if !is_edit || !fields(current).contains_key(&value.parts[0].key) => None,
        Kind::Map | Kind::Struct | Kind::Variant => patch_object(method, [current, seen], old, new),
        _ => return value.json.clone(),
    };
    // `None` or another variant wins over an edit inside the value, as a deletion does.
    patched.unwrap_or_else(|| {
        if is_edit && current != seen {
            current
        } else {
            &value.json
        }
        .into()
    })
}

fn patch_object(
    method: Method,
    [current, seen]: [&str; 2],
    old: &Value,
    new: Site<'_>,
) -> Option<String> {
    let order = members(current)?;
    let stored = Stored {
        current: fields(current),
        seen: fields(seen),
    };
    let mut patched: BTreeMap<_, _> = order
        .iter()
        .map(|(key, json)| (key.clone(), String::from(*json)))
        .collect();
    for edit in fields::edits(method, &stored, old, new) {
        let Some(value) = edit.target(false) else {
            patched.remove(edit.key);
            continue;
        };
        let replaces = edit.replaces && edit.carried.is_none();
        let versions = [&stored.current, &stored.seen].map(|side| {
            side.get(edit.key)
                .copied()
                .filter(|_| !replaces)
                .unwrap_or_default()
        });
        let json = patch(
            method,
            versions,
            edit.old.as_deref().unwrap_or(&Value::default()),
            new.part(value),
        );
        patched.insert(edit.key.into(), json);
    }
    let kept: Vec<_> = order
        .iter()
        .filter_map(|(key, _)| patched.remove_entry(key))
        .collect();
    let json = object(kept.into_iter().chain(patched));
    // The fields of a variant that arrived after the draft can be in the way.
    let is_mixed =
        current != seen && new.value.fields().any(|it| it.role == Role::Tag) && !new.accepts(&json);
    Some(if is_mixed {
        new.value.json.clone()
    } else {
        json
    })
}

fn patch_tuple(
    method: Method,
    [current, seen]: [&str; 2],
    old: &Value,
    new: Site<'_>,
) -> Option<String> {
    let len = new.value.parts.len();
    elements(current).filter(|it| it.len() == len && old.parts.len() == len)?;
    // A tuple stays whole, so it takes nothing from a version that arrived after the read. It keeps the unknown keys of
    // the structs in it.
    let seen = elements(seen).unwrap_or_default();
    Some(array(new.value.parts.iter().enumerate().map(
        |(index, part)| {
            let versions = [seen.get(index).copied().unwrap_or_default(); 2];
            patch(method, versions, &old.parts[index], new.part(part))
        },
    )))
}

fn patch_array(
    method: Method,
    [current, seen]: [&str; 2],
    old: &Value,
    new: Site<'_>,
) -> Option<String> {
    let current = elements(current)?;
    let seen = elements(seen).unwrap_or_else(|| old.texts());
    if old.kind == Kind::Bytes || new.is_numbers() {
        return Some(new.value.json.clone());
    }
    // A plain value has no containers in it.
    let never = &|_, _: &str| false;
    let edits = items::edits(&seen, old, new, items::is_set(old, new), never, never);
    let indices = items::follow(&seen, &current, new.pairing());
    let mut kept: Vec<_> = current
        .iter()
        .map(|&item| Some(String::from(item)))
        .collect();
    // What goes before each current item, and after the last.
    let mut inserted = vec![Vec::new(); current.len() + 1];
    for &index in edits.removed.iter().filter_map(|index| indices.get(index)) {
        kept[index] = None;
    }
    let mut next = 0;
    for (item, source) in new.value.parts.iter().zip(edits.sources) {
        match source.map(|source| (indices.get(&source.index), source)) {
            Some((Some(&index), source)) => {
                kept[index] = Some(patch(
                    method,
                    [current[index], seen[source.index]],
                    source.old,
                    new.part(item),
                ));
                if source.is_moved {
                    inserted[next].push(kept[index].take());
                } else {
                    next = index + 1;
                }
            }
            Some((None, source)) if !source.is_overwritten_by(item) => {}
            _ => inserted[next].push(Some(item.json.clone())),
        }
    }
    for (before, item) in inserted.iter_mut().zip(kept) {
        before.push(item);
    }
    Some(array(inserted.into_iter().flatten().flatten()))
}
