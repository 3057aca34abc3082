//! Maps. Their keys are [entries](super::entries).

#[cfg(feature = "serde")]
pub(in crate::doc) mod handle;

use quorate_crdt::{Live, Path};

use super::entries::entries;
use crate::doc::json::{put_string, text};
use crate::doc::paths::layout::{ITEM, shape_of_key};
use crate::doc::paths::mark::is_mark;
use crate::doc::{Doc, Json, Place, Shape};

impl Doc {
    /// Returns the keys of a map as a JSON array.
    pub fn keys(&self, map: &Place) -> Json {
        let mut json = Json::default();
        json.text.push('[');
        if self.exists(map) {
            for (index, entry) in self.entries(map).enumerate() {
                json.separate(index);
                json.push_text(text(&entry.key()));
            }
        }
        json.text.push(']');
        json
    }

    /// Looks for a key with a value, without reading what lies in the keys.
    pub(super) fn has_key(&self, map: &Path) -> bool {
        let mut from = map.clone();
        while let Some(next) = self.store.live_from(&from).next()
            && let Some(key) = next
                .path
                .relative_to(map.as_ref())
                .and_then(|rest| rest.segments().next())
            && shape_of_key(&key) == Some(Shape::Map)
        {
            let entry = map.child(&key);
            // A mark further down belongs to a text under this key.
            let is_key = !is_mark(next) || next.path.above(1) != entry.as_ref();
            if is_key && self.held(&entry).is_some() {
                return true;
            }
            // This segment sorts after every kind of container.
            from = entry.child(&[ITEM]);
        }
        false
    }

    pub(super) fn put_map(&self, json: &mut Json, map: &Place, events: &[Live<'_>]) {
        json.text.push('{');
        for (index, entry) in entries(self, map, events).iter().enumerate() {
            json.separate(index);
            put_string(&mut json.text, text(&entry.key()));
            json.text.push(':');
            self.put_entry(json, entry, events);
        }
        json.text.push('}');
    }
}
