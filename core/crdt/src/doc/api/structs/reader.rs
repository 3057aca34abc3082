//! Deserializes containers in which a merge has left a field twice, or a field of another variant.

use alloc::string::String;
use alloc::vec::Vec;

use serde::de::DeserializeOwned;

use super::diff::{array, object};
use super::rejection::{Rejection, parse};
use crate::Path;
use crate::doc::api::deserialize::ReadError;
use crate::doc::json::{elements, members, text};
use crate::doc::{Doc, Held, Json, Key, Place, Shape};

impl Doc {
    /// Deserializes a container, or the whole document.
    pub(in crate::doc) fn read_as<T: DeserializeOwned>(
        &self,
        place: Option<&Place>,
    ) -> Result<T, ReadError> {
        let json = place.map_or_else(|| self.to_json(), |place| self.json(place));
        json.to().or_else(|error| {
            let mut json = match place {
                Some(place) => self.without_leftovers(place),
                None => object(
                    self.json_keys()
                        .into_iter()
                        .map(|(key, it)| (key, self.without_leftovers(&it))),
                ),
            };
            let error_of = |json: &str| parse::<T>(json).err();
            while let Some(repaired) = without_duplicate(&json, &error_of) {
                json = repaired;
            }
            serde_json::from_str(&json).map_err(|_| error)
        })
    }

    fn without_leftovers(&self, place: &Place) -> String {
        match place.shape {
            Shape::Map if self.exists(place) => {
                let leftovers = self.leftovers(place);
                let entries = self
                    .entries(place)
                    .map(|it| (text(&it.key()).into(), it.path.to_path()));
                object(
                    entries
                        .filter(|it| !leftovers.contains(&it.1))
                        .map(|(key, it)| (key, self.entry_json(&it))),
                )
            }
            Shape::List => {
                let ids = (0..).map_while(|index| self.item(place, index));
                array(ids.map(|id| self.entry_json(&place.entry(Key::Item(id)))))
            }
            _ => self.json(place).with_arrays(),
        }
    }

    fn entry_json(&self, entry: &Path) -> String {
        let mut json = Json::default();
        match self.held(entry).unwrap_or(Held::Json("null")) {
            Held::Container(shape) => {
                return self.without_leftovers(&Place::in_entry(entry, shape));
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
