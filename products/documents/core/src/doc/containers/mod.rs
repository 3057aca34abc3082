//! The kinds of container, one in each folder. Operations on a container of any kind are dispatched here.

pub(super) mod counter;
mod entries;
pub(super) mod flag;
#[cfg(feature = "serde")]
pub(super) mod handle;
pub(super) mod list;
pub(super) mod map;
pub(super) mod set;
#[cfg(feature = "serde")]
pub(super) mod survey;
pub(super) mod text;

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::internal::path::END;
use quorate_crdt::{Live, Path, PathRef};

use crate::doc::notes::Note;
use crate::doc::paths::mark::marks_path;
use crate::doc::{Doc, DocError, Json, Place, Shape};
use text::text_diff::{TextOp, text_ops};

/// How a step changed a container, or one of its keys, items or elements.
pub(super) enum Difference {
    /// An entry, whose value may be another container.
    Entry,
    /// The JSON before and after the step.
    Scalar([Option<String>; 2]),
    Text(Vec<TextOp>),
}

impl Doc {
    /// Returns the number of keys in a map, items in a list or elements in a set. O(n) for a map and a set.
    ///
    /// Other containers have no entries. For a text, use [`text_len_utf8`](Self::text_len_utf8) or
    /// [`text_len_utf16`](Self::text_len_utf16).
    pub fn entry_count(&self, place: &Place) -> usize {
        if !self.exists(place) {
            return 0;
        }
        match place.shape {
            Shape::Map => self.entries(place).count(),
            Shape::List => self.length(place),
            Shape::Set => self.elements(place).count(),
            Shape::Text | Shape::Counter | Shape::Flag => 0,
        }
    }

    /// Returns whether a container is empty or does not exist. An existing counter or flag is never empty.
    pub fn is_empty(&self, place: &Place) -> bool {
        match place.shape {
            Shape::Map | Shape::List | Shape::Set => self.entry_count(place) == 0,
            Shape::Text => self.text_len_utf16(place) == 0,
            Shape::Counter | Shape::Flag => !self.exists(place),
        }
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

    /// Deletes the contents of a container and keeps the container.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or exhausted.
    pub fn clear(&mut self, now: Micros, place: &Place) -> Result<(), DocError> {
        if !self.exists(place) {
            return Ok(());
        }
        self.keep(place)?;
        if place.shape == Shape::Counter {
            return self.clear_counter(now, &place.path);
        }
        if place.shape == Shape::Text {
            self.remove_marks(now, &marks_path(&place.path))?;
        }
        self.delete_under(now, place.path.as_ref(), &place.path, &|live| {
            place.owns(live)
        })
    }

    /// Gives a container the contents that it has in `saved`. It must exist in both documents.
    pub(super) fn restore_container(
        &mut self,
        now: Micros,
        saved: &Self,
        place: &Place,
    ) -> Result<(), DocError> {
        match place.shape {
            Shape::Map => self.restore_entries(now, saved, place),
            Shape::List => {
                self.restore_entries(now, saved, place)?;
                self.restore_order(now, saved, place)
            }
            Shape::Set => self.restore_elements(now, saved, place),
            Shape::Counter => self.restore_count(now, saved, place),
            Shape::Flag if self.is_up(place) == saved.is_up(place) => Ok(()),
            Shape::Flag => self.raise(now, place, saved.is_up(place)),
            Shape::Text => {
                self.restore_characters(now, saved, place)?;
                self.restore_marks(now, saved, &place.path)
            }
        }
    }

    /// Whether a container would show anything if it existed.
    pub(super) fn has_contents(&self, place: &Place) -> bool {
        match place.shape {
            Shape::Map => self.has_key(&place.path),
            Shape::List => self.lists.get(&place.path).is_some(),
            Shape::Counter => self.total(&place.path).is_some_and(|total| total != 0),
            Shape::Set | Shape::Flag | Shape::Text => self.contents(&place.path).next().is_some(),
        }
    }

    /// Compares a target before and after a step, given the step's notes under it.
    pub(super) fn difference(&self, shape: Shape, target: &Path, notes: &[&Note]) -> Difference {
        let presence = |absent: Option<&str>| {
            let live = self.store.live_under(target).count();
            let added = notes.iter().filter(|note| note.is_added).count();
            let json = |is_live: bool| is_live.then_some("true").or(absent).map(String::from);
            Difference::Scalar([json(live > added || notes.len() > added), json(live > 0)])
        };
        match shape {
            Shape::Map | Shape::List => Difference::Entry,
            Shape::Set => presence(None),
            Shape::Flag => presence(Some("false")),
            Shape::Counter => Difference::Scalar([
                Some(self.total_before(target, notes).to_string()),
                Some(self.total(target).unwrap_or(0).to_string()),
            ]),
            Shape::Text => Difference::Text(text_ops(notes, self.store.texts.visible(target))),
        }
    }

    pub(super) fn put_place(&self, json: &mut Json, place: &Place) {
        self.put_contents(json, place, &self.events_in(place));
    }

    /// Nested maps and lists are read from `events` too, so that the store is searched only once.
    fn put_contents(&self, json: &mut Json, place: &Place, events: &[Live<'_>]) {
        match place.shape {
            Shape::Map => self.put_map(json, place, events),
            Shape::List => self.put_list(json, place, events),
            Shape::Set => self.put_set(json, place),
            Shape::Counter => json
                .text
                .push_str(&self.total(&place.path).unwrap_or(0).to_string()),
            Shape::Flag => self.put_flag(json, place),
            Shape::Text => self.put_text(json, place),
        }
    }
}
