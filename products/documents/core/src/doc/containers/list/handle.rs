//! Editing a list with Rust values.

use alloc::vec::Vec;

use serde::Serialize;

use crate::doc::containers::handle::{Handle, existing, to_json};
use crate::doc::containers::map::handle::MapMut;
use crate::doc::{Doc, DocError, Held, Key, Shape};

/// The ID of a list item, which stays the same when the item moves.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ItemId(pub(in crate::doc) Vec<u8>);

/// A handle for editing a list.
#[derive(Debug)]
pub struct ListMut<'a>(pub(in crate::doc) Handle<'a>);

impl ListMut<'_> {
    existing!();

    /// Inserts a value at an index and returns the new item's ID.
    ///
    /// # Errors
    ///
    /// Fails if the index is beyond the end, if the value cannot be serialized as JSON, if no position is left there,
    /// or if the list [is not writable](crate::doc::Edit#errors).
    pub fn insert(
        &mut self,
        index: usize,
        value: &(impl Serialize + ?Sized),
    ) -> Result<ItemId, DocError> {
        self.insert_held(Some(index), Held::Json(&to_json(value)?))
    }

    /// Appends a value and returns the new item's ID.
    ///
    /// # Errors
    ///
    /// Fails if the value cannot be serialized as JSON, or if the list [is not writable](crate::doc::Edit#errors).
    pub fn push(&mut self, value: &(impl Serialize + ?Sized)) -> Result<ItemId, DocError> {
        self.insert_held(None, Held::Json(&to_json(value)?))
    }

    /// Inserts an empty map at an index and returns the new item's ID. Fill it through [`map`](Self::map).
    ///
    /// # Errors
    ///
    /// Fails if the index is beyond the end, if no position is left there, or if the list
    /// [is not writable](crate::doc::Edit#errors).
    pub fn insert_map(&mut self, index: usize) -> Result<ItemId, DocError> {
        self.insert_held(Some(index), Held::Container(Shape::Map))
    }

    /// Appends an empty map and returns the new item's ID.
    ///
    /// # Errors
    ///
    /// Fails if the list [is not writable](crate::doc::Edit#errors).
    pub fn push_map(&mut self) -> Result<ItemId, DocError> {
        self.insert_held(None, Held::Container(Shape::Map))
    }

    /// Returns a handle for editing the map that a list item holds.
    pub fn map(&mut self, id: &ItemId) -> MapMut<'_> {
        MapMut(self.0.within(Key::Item(&id.0), Shape::Map))
    }

    /// Replaces the value of an item.
    ///
    /// # Errors
    ///
    /// Fails if the item was deleted, if the value cannot be serialized as JSON, or if the list
    /// [is not writable](crate::doc::Edit#errors).
    pub fn set(&mut self, id: &ItemId, value: &(impl Serialize + ?Sized)) -> Result<(), DocError> {
        self.0.put(Key::Item(&id.0), Held::Json(&to_json(value)?))
    }

    /// Moves an item so that it has this index afterwards.
    ///
    /// # Errors
    ///
    /// Fails if the item was deleted, if the index is out of range, if no position is left there, or if the list
    /// [is not writable](crate::doc::Edit#errors).
    pub fn move_to(&mut self, id: &ItemId, index: usize) -> Result<(), DocError> {
        self.0.with(|doc, now, list| {
            let from = doc.index_of(list, &id.0).ok_or(DocError::Deleted)?;
            doc.shift(now, list, from, index)
        })
    }

    /// Deletes an item with its contents. Returns whether the item existed.
    ///
    /// # Errors
    ///
    /// Fails if the list [is not writable](crate::doc::Edit#errors).
    pub fn remove(&mut self, id: &ItemId) -> Result<bool, DocError> {
        self.0
            .with(|doc, now, list| doc.remove(now, list, Key::Item(&id.0)))
    }

    /// Deletes all items.
    ///
    /// # Errors
    ///
    /// Fails if the list [is not writable](crate::doc::Edit#errors).
    pub fn clear(&mut self) -> Result<(), DocError> {
        self.0.with(Doc::clear)
    }

    fn insert_held(&mut self, index: Option<usize>, value: Held<'_>) -> Result<ItemId, DocError> {
        self.0.with(|doc, now, list| {
            let index = index.unwrap_or_else(|| doc.length(list));
            doc.insert(now, list, index, value).map(ItemId)
        })
    }
}
