//! Reading a document as a whole, and whether its containers exist.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_crdt::{Path, PathRef};

use crate::doc::json::{json_key, put_string, text};
use crate::doc::migrations::is_labelled;
use crate::doc::paths::layout::entry_and_outer;
use crate::doc::paths::mark::is_mark;
use crate::doc::{Doc, Held, Json, Place, Shape};

impl Doc {
    /// Returns whether a container exists. A top-level container always does.
    pub fn exists(&self, place: &Place) -> bool {
        self.exists_at(place.path.as_ref(), place.shape)
    }

    pub(in crate::doc) fn exists_at(&self, container: PathRef<'_>, shape: Shape) -> bool {
        let existing = &self.cache.existing;
        existing.is_last(container, shape)
            || existing.contains(&self.store, container.above(1), shape)
            || entry_and_outer(container).is_none_or(|(entry, outer, outer_shape)| {
                self.held(&entry.to_path()) == Some(Held::Container(shape))
                    && self.exists_at(outer, outer_shape)
            })
    }

    /// Returns the contents of a container as JSON, including nested containers.
    pub fn json(&self, place: &Place) -> Json {
        let mut json = Json::default();
        if self.exists(place) {
            self.put_place(&mut json, place);
        } else {
            json.text.push_str("null");
        }
        json
    }

    /// Iterates over the non-empty top-level containers and their names, in name order.
    pub fn places(&self) -> impl Iterator<Item = (String, Place)> + '_ {
        self.stored_places()
            .filter(|(_, place)| !self.is_blank(place))
    }

    /// Whether a top-level container has nothing but marks, cleared sums and the markers of undone containers.
    pub(crate) fn is_blank(&self, place: &Place) -> bool {
        if place.shape == Shape::Counter {
            return self.total(&place.path).is_none();
        }
        let mut events = self.store.live_under(&place.path);
        events.all(|live| is_labelled(live) || is_mark(live) || !place.holds(live.path))
            && !self.has_contents(place)
    }

    /// The top-level containers that have live events other than marks.
    fn stored_places(&self) -> impl Iterator<Item = (String, Place)> + '_ {
        let mut live = self.outline_from(&Path::root()).peekable();
        let texts = self.store.texts.placeholders(&Path::root());
        let mut texts = texts.filter(|text| text.path.below(3).is_none()).peekable();
        core::iter::from_fn(move || {
            while live.next_if(|&next| is_mark(next)).is_some() {}
            let next_text =
                texts.next_if(|text| live.peek().is_none_or(|next| text.path < next.path));
            let first = next_text.or_else(|| live.next())?.path;
            let place = Place::outermost(first)?;
            while live.next_if(|next| place.holds(next.path)).is_some() {}
            Some((String::from(text(&first.segments().next()?)), place))
        })
    }

    /// Returns the whole document as a JSON object of its non-empty top-level containers.
    ///
    /// If containers of several shapes have the same name, the first in the order flag, map, counter, list, set, text
    /// gets the name. The others get keys such as `todos:list`.
    pub fn to_json(&self) -> Json {
        let mut json = Json::default();
        json.text.push('{');
        for (index, (key, place)) in self.json_keys().iter().enumerate() {
            json.separate(index);
            put_string(&mut json.text, key);
            json.text.push(':');
            self.put_place(&mut json, place);
        }
        json.text.push('}');
        json
    }

    /// The top-level containers with their keys in [`to_json`](Self::to_json).
    pub(in crate::doc) fn json_keys(&self) -> Vec<(String, Place)> {
        let mut previous = None;
        let keys = self.stored_places().map(|(name, place)| {
            let key = json_key(&name, place.shape, previous.as_ref() != Some(&name));
            previous = Some(name);
            (key, place)
        });
        keys.filter(|(_, place)| !self.is_blank(place)).collect()
    }
}
