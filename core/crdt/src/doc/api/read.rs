//! Reading a document.

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use crate::doc::compat::repair::is_labelled;
use crate::doc::containers::list::sequence::Sequence;
use crate::doc::json::put_string;
use crate::doc::paths::layout::{Held, entry_and_outer, item_of, shape_of_key};
use crate::doc::paths::register::{REGISTER, compete};
use crate::doc::{Doc, Key, Place, Shape};
use crate::numbers::decimal;
use crate::path::END;
use crate::path_order::order_of;
use crate::types::ew_flag;
use crate::{Live, Path, PathRef};

/// Reading this many events takes about as long as a search that skips them.
const WORTH_A_SEARCH: usize = 8;

/// Document contents as JSON text, with binary values listed separately.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Json {
    /// The JSON text, with `null` in place of each binary value.
    pub text: String,
    /// The binary values, each with the byte offset of its `null` in `text`, in ascending order.
    pub bytes: Vec<(usize, Vec<u8>)>,
}

/// What a key or an item holds, with where it lies.
pub(in crate::doc) struct Entry<'a> {
    key: PathRef<'a>,
    pub(in crate::doc) path: PathRef<'a>,
    pub(in crate::doc) held: Held<'a>,
    /// Where its events are among those of its container.
    events: core::ops::Range<usize>,
}

impl Entry<'_> {
    pub(in crate::doc) fn key(&self) -> Cow<'_, [u8]> {
        self.key.only().unwrap_or_default()
    }
}

impl Doc {
    /// Returns the value of a map key or a list item, or `None` if it does not exist.
    pub fn get(&self, place: &Place, key: Key<'_>) -> Option<Held<'_>> {
        let held = self.held(&place.entry(key))?;
        self.exists(place).then_some(held)
    }

    /// Returns whether a container exists. A top-level container always does.
    pub fn exists(&self, place: &Place) -> bool {
        self.exists_at(place.path.as_ref(), place.shape)
    }

    pub(in crate::doc) fn exists_at(&self, container: PathRef<'_>, shape: Shape) -> bool {
        self.cache
            .existing
            .contains(&self.store, container.above(1), shape)
            || entry_and_outer(container).is_none_or(|(entry, outer, outer_shape)| {
                self.held(&entry.to_path()) == Some(Held::Container(shape))
                    && self.exists_at(outer, outer_shape)
            })
    }

    /// Returns the number of items in a list. O(1).
    pub fn length(&self, list: &Place) -> usize {
        let items = self.lists.get(&list.path).filter(|_| self.exists(list));
        items.map_or(0, Sequence::len)
    }

    /// Returns the size of the map, list or set at `place`, or the length of a text in UTF-16 code units. O(n) for a
    /// map and a set, otherwise O(1).
    pub fn len(&self, place: &Place) -> usize {
        if !self.exists(place) {
            return 0;
        }
        match place.shape {
            Shape::Map => self.entries(place).count(),
            Shape::List => self.length(place),
            Shape::Set => self.elements(place).count(),
            Shape::Text => self.characters(place).len(),
            Shape::Counter | Shape::Flag => 1,
        }
    }

    /// Returns whether a container is empty or does not exist. An existing counter or flag is never empty.
    pub fn is_empty(&self, place: &Place) -> bool {
        self.len(place) == 0
    }

    /// Returns the ID of the list item at an index, or `None` if the index is out of range. The ID stays the same when
    /// the item moves. O(log n).
    pub fn item(&self, list: &Place, index: usize) -> Option<&[u8]> {
        let item = self.lists.get(&list.path)?.get(index)?;
        self.exists(list).then(|| item.name())
    }

    /// Returns the index of the list item with the ID `name`, or `None` if it is not in the list. O(log n).
    pub fn index_of(&self, list: &Place, name: &[u8]) -> Option<usize> {
        let index = self.lists.get(&list.path)?.find(name)?;
        self.exists(list).then_some(index)
    }

    /// Returns whether a set contains an element.
    pub fn contains(&self, set: &Place, element: &str) -> bool {
        self.store
            .is_live_under(&set.path.child(element.as_bytes()))
            && self.exists(set)
    }

    /// Iterates over the elements of a set in byte order.
    pub fn elements(&self, set: &Place) -> impl Iterator<Item = Cow<'_, str>> {
        let exists = self.exists(set);
        let elements = self.in_set(set).take_while(move |_| exists);
        elements.filter_map(|element| match element.only()? {
            Cow::Borrowed(element) => str::from_utf8(element).ok().map(Cow::Borrowed),
            Cow::Owned(element) => String::from_utf8(element).ok().map(Cow::Owned),
        })
    }

    /// The elements of a set, as they lie in their paths.
    fn in_set<'a>(&'a self, set: &Place) -> impl Iterator<Item = PathRef<'a>> + use<'a> {
        let path = set.path.clone();
        let paths = self.store.paths_from(&path);
        paths.map_while(move |other| other.relative_to(path.as_ref()))
    }

    /// Returns whether a flag is enabled.
    pub fn is_up(&self, flag: &Place) -> bool {
        ew_flag::is_enabled(&self.store, &flag.path) && self.exists(flag)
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

    /// Returns the keys of a map or the elements of a set, each preceded by a zero character, which is fast to split.
    /// If a name contains that character, the result is a JSON array instead.
    #[doc(hidden)]
    pub fn names(&self, place: &Place) -> String {
        let mut names = Vec::new();
        let push = |name: PathRef<'_>| {
            names.push(0);
            names.extend_from_slice(name.as_bytes().strip_suffix(&END).unwrap_or_default());
        };
        if !self.exists(place) {
            return String::new();
        }
        if place.shape == Shape::Set {
            self.in_set(place).for_each(push);
        } else {
            let entries = self.entries(place);
            entries.map(|entry| entry.key).for_each(push);
        }
        // A path has a byte behind each zero of a name that occurs in no text.
        String::from_utf8(names).unwrap_or_else(|_| match place.shape {
            Shape::Set => self.json(place).text,
            _ => self.keys(place).text,
        })
    }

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

    /// Iterates over the non-empty top-level containers and their names, in name order.
    pub fn places(&self) -> impl Iterator<Item = (String, Place)> + '_ {
        self.stored_places()
            .filter(|(_, place)| !self.is_blank(place))
    }

    /// Whether a top-level container has nothing but cleared sums and the markers of undone containers.
    pub(crate) fn is_blank(&self, place: &Place) -> bool {
        if place.shape == Shape::Counter {
            return self.total(&place.path).is_none();
        }
        let mut events = self.store.live_under(&place.path);
        events.all(|live| is_labelled(live) || !place.holds(live.path)) && !self.has_contents(place)
    }

    /// The top-level containers that have live events.
    fn stored_places(&self) -> impl Iterator<Item = (String, Place)> + '_ {
        let mut live = self.store.iter().peekable();
        let texts = self.store.texts.placeholders(&Path::root());
        let mut texts = texts.filter(|text| text.path.below(3).is_none()).peekable();
        core::iter::from_fn(move || {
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

    /// What is in a map or a list, in the order of the store. The containers inside are skipped.
    pub(in crate::doc) fn entries(&self, place: &Place) -> impl Iterator<Item = Entry<'_>> {
        let (mut events, mut nested) = (Vec::new(), 0);
        let mut next = self.store.live_from(&place.path);
        while let Some(event) = next.next()
            && let Some(inside) = event.path.relative_to(place.path.as_ref())
            && let Some(rest @ [kind, ..]) = inside.below(1).map(PathRef::as_bytes)
        {
            events.push(event);
            nested = if *kind == REGISTER[0] { 0 } else { nested + 1 };
            if nested == WORTH_A_SEARCH {
                let bytes = event.path.as_bytes();
                let entry = PathRef::trusted(&bytes[..bytes.len() - rest.len()]);
                (next, nested) = (self.store.live_from(&entry.child(&[kind + 1])), 0);
            }
        }
        entries(self, place, &events).into_iter()
    }

    /// The live events in a map or a list, at any depth.
    fn events_in(&self, place: &Place) -> Vec<Live<'_>> {
        let mut events = Vec::new();
        if matches!(place.shape, Shape::Map | Shape::List) {
            for event in self.store.live_from(&place.path) {
                if !event.path.is_under(place.path.as_ref()) {
                    break;
                }
                // Doubling all the way would leave twice as much memory behind.
                if events.len() == self.store.live_len() / 16 {
                    events.reserve_exact(self.store.live_len() - events.len());
                }
                events.push(event);
            }
        }
        events
    }

    fn put_place(&self, json: &mut Json, place: &Place) {
        self.put_contents(json, place, &self.events_in(place));
    }

    /// Nested maps and lists are read from `events` too, so that the store is searched only once.
    fn put_contents(&self, json: &mut Json, place: &Place, events: &[Live<'_>]) {
        match place.shape {
            Shape::Map => {
                json.text.push('{');
                for (index, entry) in entries(self, place, events).iter().enumerate() {
                    json.separate(index);
                    put_string(&mut json.text, text(&entry.key()));
                    json.text.push(':');
                    self.put_entry(json, entry, events);
                }
                json.text.push('}');
            }
            Shape::List => {
                json.text.push('[');
                self.put_items(json, place, events);
                json.text
                    .push_str(self.previewed(&place.path).unwrap_or_default());
                json.text.push(']');
            }
            Shape::Set => {
                json.text.push('[');
                for (index, element) in self.in_set(place).filter_map(PathRef::only).enumerate() {
                    json.separate(index);
                    put_string(&mut json.text, text(&element));
                }
                json.text.push(']');
            }
            Shape::Counter => {
                let total = self.total(&place.path).unwrap_or(0);
                json.text.push_str(&decimal(total));
            }
            Shape::Text => {
                let stored = self.store.texts.visible(&place.path).text();
                json.push_text(self.previewed(&place.path).unwrap_or(&stored));
            }
            Shape::Flag if ew_flag::is_enabled(&self.store, &place.path) => {
                json.text.push_str("true");
            }
            Shape::Flag => json.text.push_str("false"),
        }
    }

    /// Writes the items of a list, separated by commas.
    fn put_items(&self, json: &mut Json, list: &Place, events: &[Live<'_>]) {
        let mut names = Vec::new();
        if let Some(items) = self.lists.get(&list.path).filter(|list| list.has_moved()) {
            for item in items.iter() {
                names.push(item.name());
            }
        }
        // The store has the items in the order of their names.
        let entries = entries(self, list, events);
        let mut ranks: Vec<usize> = (0..entries.len()).collect();
        for (rank, &index) in order_of(&names).iter().enumerate() {
            debug_assert_eq!(item_of(&entries[rank].key()), Some(names[index]));
            ranks[index] = rank;
        }
        for (index, &rank) in ranks.iter().enumerate() {
            json.separate(index);
            self.put_entry(json, &entries[rank], events);
        }
    }

    fn put_entry(&self, json: &mut Json, entry: &Entry<'_>, events: &[Live<'_>]) {
        if let Held::Container(shape) = entry.held {
            let place = Place {
                path: entry.path.child(shape.segment()),
                shape,
            };
            self.put_contents(json, &place, &events[entry.events.clone()]);
        } else {
            self.put_held(json, entry.path, entry.held);
        }
    }

    /// Writes what an entry holds.
    pub(in crate::doc) fn put_held(&self, json: &mut Json, entry: PathRef<'_>, held: Held<'_>) {
        match held {
            Held::Json(text) => json.text.push_str(text),
            Held::Bytes(bytes) => {
                json.bytes.push((json.text.len(), bytes.to_vec()));
                json.text.push_str("null");
            }
            Held::Container(shape) => {
                let place = Place::in_entry(&entry.to_path(), shape);
                self.put_place(json, &place);
            }
        }
    }
}

impl Json {
    /// Appends `text` as a JSON string.
    #[doc(hidden)]
    pub fn push_text(&mut self, text: &str) {
        put_string(&mut self.text, text);
    }

    /// Appends the JSON text and the binary values of `other`.
    #[doc(hidden)]
    pub fn push(&mut self, other: &Self) {
        let start = self.text.len();
        self.text.push_str(&other.text);
        let bytes = other.bytes.iter();
        self.bytes
            .extend(bytes.map(|(at, bytes)| (start + at, bytes.clone())));
    }

    fn separate(&mut self, index: usize) {
        if index > 0 {
            self.text.push(',');
        }
    }
}

/// A name or a key: nothing else was let in.
pub(in crate::doc) fn text(segment: &[u8]) -> &str {
    str::from_utf8(segment).unwrap_or_default()
}

/// The key of a top-level container in [`Doc::to_json`].
pub(in crate::doc) fn json_key(name: &str, shape: Shape, is_first: bool) -> String {
    let mut key = String::from(name);
    if !is_first {
        key.push(':');
        key.push_str(shape.name());
    }
    key
}

/// What is in a map or a list, every key once, given the live events under its entry or its path.
fn entries<'a>(doc: &Doc, place: &Place, events: &[Live<'a>]) -> Vec<Entry<'a>> {
    let mut entries = Vec::with_capacity(events.len().min(32));
    // All paths start with the container's entry, which need not be compared.
    let shared = place.path.as_ref().above(1);
    let mut next = 0;
    while let Some(first) = events.get(next) {
        let start = next;
        let Some((key, rest)) = first
            .path
            .after(shared)
            .relative_to(place.path.as_ref().after(shared))
            .and_then(PathRef::split_escaped)
        else {
            next += 1;
            continue;
        };
        let bytes = first.path.as_bytes();
        let path = PathRef::trusted(&bytes[..bytes.len() - rest.as_bytes().len()]);
        let (own, mut best) = (path.after(shared), None);
        while let Some(&event) = events.get(next)
            && let Some(rest) = event.path.after(shared).relative_to(own)
        {
            if matches!(rest.as_bytes().try_into(), Ok(REGISTER)) {
                compete(&mut best, event);
            }
            next += 1;
        }
        let held = match best {
            Some(best) => best.held(),
            None => doc.undone.shape(&path.to_path()).map(Held::Container),
        };
        if shape_of_key(key) == Some(place.shape)
            && let Some(held) = held
        {
            entries.push(Entry {
                key: path.after(place.path.as_ref()),
                path,
                held,
                events: start..next,
            });
        }
    }
    entries
}
