//! Editing a set with Rust values.

use crate::doc::containers::handle::{Handle, existing};
use crate::doc::{Doc, DocError};

/// A handle for editing a set of strings.
#[derive(Debug)]
pub struct SetMut<'a>(pub(in crate::doc) Handle<'a>);

impl SetMut<'_> {
    existing!();

    /// Adds an element.
    ///
    /// # Errors
    ///
    /// Fails if the set [is not writable](crate::doc::Edit#errors).
    pub fn insert(&mut self, element: &str) -> Result<(), DocError> {
        self.0.with(|doc, now, set| doc.add(now, set, element))
    }

    /// Removes an element. Returns whether it was in the set.
    ///
    /// # Errors
    ///
    /// Fails if the set [is not writable](crate::doc::Edit#errors).
    pub fn remove(&mut self, element: &str) -> Result<bool, DocError> {
        self.0.with(|doc, now, set| doc.discard(now, set, element))
    }

    /// Removes all elements.
    ///
    /// # Errors
    ///
    /// Fails if the set [is not writable](crate::doc::Edit#errors).
    pub fn clear(&mut self) -> Result<(), DocError> {
        self.0.with(Doc::clear)
    }
}
