//! Deserializes containers in which a merge has left a field twice, a field of another variant, or a value that
//! the winning variant rejects.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use quorate_crdt::Path;
use serde::de::DeserializeOwned;

use super::diff::{array, object};
use super::rejection::{Rejection, parse};
use crate::doc::api::deserialize::ReadError;
use crate::doc::json::{elements, members, text};
use crate::doc::{Doc, Held, Json, Key, Place, Shape};

/// Says of a field whose carried value has lost whether to read that value anyway.
type FallsBack<'a> = &'a mut dyn FnMut(&Path) -> bool;

impl Doc {
    /// Deserializes a container, or the whole document.
    pub(in crate::doc) fn read_as<T: DeserializeOwned>(
        &self,
        place: Option<&Place>,
    ) -> Result<T, ReadError> {
        Ok(self.read_with_rejected(place)?.0)
    }

    /// Also returns the entries whose stored values `T` rejects, and for which a carried value was read.
    pub(super) fn read_with_rejected<T: DeserializeOwned>(
        &self,
        place: Option<&Place>,
    ) -> Result<(T, BTreeSet<Path>), ReadError> {
        let json = place.map_or_else(|| self.to_json(), |place| self.json(place));
        let error = match json.to() {
            Ok(value) => return Ok((value, BTreeSet::new())),
            Err(error) => error,
        };
        let mut contested = Vec::new();
        let repaired = self.read_repaired(place, &mut |entry| {
            contested.push(entry.clone());
            false
        });
        if let Some(value) = repaired {
            return Ok((value, BTreeSet::new()));
        }
        let read = |rejected: &BTreeSet<Path>| {
            self.read_repaired(place, &mut |entry| rejected.contains(entry))
        };
        let mut rejected: BTreeSet<_> = contested.iter().cloned().collect();
        let mut value = read(&rejected).ok_or(error)?;
        // Other users' valid edits must still show. Bisecting finds the few invalid ones.
        let mut pending = Vec::from([&contested[..]]);
        while let Some(entries) = pending.pop() {
            for entry in entries {
                rejected.remove(entry);
            }
            if let Some(closer) = read(&rejected) {
                value = closer;
                continue;
            }
            rejected.extend(entries.iter().cloned());
            if entries.len() > 1 {
                let (first, second) = entries.split_at(entries.len() / 2);
                pending.extend([second, first]);
            }
        }
        Ok((value, rejected))
    }

    fn read_repaired<T: DeserializeOwned>(
        &self,
        place: Option<&Place>,
        falls_back: FallsBack<'_>,
    ) -> Option<T> {
        let mut json = match place {
            Some(place) => self.without_leftovers(place, falls_back),
            None => object(
                self.json_keys()
                    .into_iter()
                    .map(|(key, it)| (key, self.without_leftovers(&it, falls_back))),
            ),
        };
        let error_of = |json: &str| parse::<T>(json).err();
        while let Some(repaired) = without_duplicate(&json, &error_of) {
            json = repaired;
        }
        serde_json::from_str(&json).ok()
    }

    fn without_leftovers(&self, place: &Place, falls_back: FallsBack<'_>) -> String {
        match place.shape {
            Shape::Map if self.exists(place) => {
                let leftovers = self.leftovers(place);
                let switchers = self.switchers(place);
                let entries = self
                    .entries(place)
                    .map(|it| (text(&it.key()).into(), it.path.to_path()))
                    .filter(|it| !leftovers.contains(&it.1));
                object(entries.map(|(key, entry)| {
                    let carried = self
                        .beaten_carry(&entry, &switchers)
                        .filter(|_| falls_back(&entry));
                    let held = carried.or_else(|| self.held(&entry));
                    (key, self.entry_json(&entry, held, falls_back))
                }))
            }
            Shape::List => {
                let ids = (0..).map_while(|index| self.item(place, index));
                let entries = ids.map(|id| place.entry(Key::Item(id)));
                array(entries.map(|entry| self.entry_json(&entry, self.held(&entry), falls_back)))
            }
            _ => self.json(place).with_arrays(),
        }
    }

    fn entry_json(
        &self,
        entry: &Path,
        held: Option<Held<'_>>,
        falls_back: FallsBack<'_>,
    ) -> String {
        let mut json = Json::default();
        match held.unwrap_or(Held::Json("null")) {
            Held::Container(shape) => {
                return self.without_leftovers(&Place::in_entry(entry, shape), falls_back);
            }
            held => self.put_held(&mut json, entry.as_ref(), held),
        }
        json.with_arrays()
    }
}

/// If an object has a field under its name and under an alias, drops the name. Older programs know only the alias.
fn without_duplicate(json: &str, error_of: &dyn Fn(&str) -> Option<Rejection>) -> Option<String> {
    let duplicate = |json: &str| match error_of(json)? {
        Rejection::DuplicateField(name) => Some(name),
        _ => None,
    };
    let name = duplicate(json)?;
    let without = |drops: &dyn Fn(usize) -> bool| without_key(json, name, &mut 0, drops);
    let mut count = 0;
    without_key(json, name, &mut count, &|_| false);
    // With `flatten` or `tag`, the error has no exact position. So this finds the first key that causes it.
    let culprit = (0..count)
        .collect::<Vec<_>>()
        .partition_point(|&last| duplicate(&without(&|number| number > last)) != Some(name));
    (culprit < count).then(|| without(&|number| number == culprit))
}

/// Numbers the keys of one name at any depth, and drops some of them.
fn without_key(json: &str, name: &str, count: &mut usize, drops: &dyn Fn(usize) -> bool) -> String {
    if let Some(items) = elements(json) {
        return array(
            items
                .iter()
                .map(|item| without_key(item, name, count, drops)),
        );
    }
    let Some(entries) = members(json) else {
        return json.into();
    };
    // An object comes before those in it, so that it lacks no field while they are tested.
    let number = *count;
    *count += usize::from(entries.iter().any(|(key, _)| key == name));
    let entries = entries
        .into_iter()
        .map(|(key, json)| (key, without_key(json, name, count, drops)));
    object(entries.filter(|(key, _)| key != name || !drops(number)))
}
