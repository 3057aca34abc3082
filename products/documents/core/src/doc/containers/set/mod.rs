//! Sets of strings, in which an addition wins over a concurrent removal.

#[cfg(feature = "serde")]
pub(in crate::doc) mod handle;

use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::PathRef;

use crate::doc::json::{put_string, text};
use crate::doc::notes::ALL;
use crate::doc::{Doc, DocError, Json, Place, Shape};

impl Doc {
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

    /// Adds an element to a set.
    ///
    /// # Errors
    ///
    /// Fails if `set` is not a set, or if the container [is not writable](Self#write-errors).
    pub fn add(&mut self, now: Micros, set: &Place, element: &str) -> Result<(), DocError> {
        set.expect(Shape::Set)?;
        self.ensure(now, set)?;
        self.record(now, &set.path.child(element.as_bytes()), Some(&[]), ALL)
    }

    /// Removes an element from a set. Returns whether it existed.
    ///
    /// # Errors
    ///
    /// Fails if `set` is not a set, or if the replica ID is in use elsewhere or exhausted.
    pub fn discard(&mut self, now: Micros, set: &Place, element: &str) -> Result<bool, DocError> {
        set.expect(Shape::Set)?;
        if !self.contains(set, element) {
            return Ok(false);
        }
        self.keep(set)?;
        self.record(now, &set.path.child(element.as_bytes()), None, ALL)?;
        Ok(true)
    }

    /// Gives a set the elements that it has in `saved`.
    pub(super) fn restore_elements(
        &mut self,
        now: Micros,
        saved: &Self,
        set: &Place,
    ) -> Result<(), DocError> {
        let mut differing = Vec::new();
        for (one, other) in [(&*self, saved), (saved, &*self)] {
            for live in one.store.live_under(&set.path) {
                let element = live.path.to_path();
                if !other.store.is_live_under(&element) {
                    differing.push(element);
                }
            }
        }
        for element in &differing {
            self.keep(set)?;
            let is_added = saved.store.is_live_under(element);
            self.record(now, element, is_added.then_some(&[]), ALL)?;
        }
        Ok(())
    }

    /// The elements of a set, as they lie in their paths.
    pub(super) fn in_set<'a>(&'a self, set: &Place) -> impl Iterator<Item = PathRef<'a>> + use<'a> {
        let path = set.path.clone();
        let paths = self.store.paths_from(&path);
        paths.map_while(move |other| other.relative_to(path.as_ref()))
    }

    pub(super) fn put_set(&self, json: &mut Json, set: &Place) {
        json.text.push('[');
        for (index, element) in self.in_set(set).filter_map(PathRef::only).enumerate() {
            json.separate(index);
            put_string(&mut json.text, text(&element));
        }
        json.text.push(']');
    }
}
