//! Editing a counter with Rust values.

use crate::doc::containers::handle::{Handle, existing};
use crate::doc::{Doc, DocError};

/// A handle for editing a counter.
#[derive(Debug)]
pub struct CounterMut<'a>(pub(in crate::doc) Handle<'a>);

impl CounterMut<'_> {
    existing!();

    /// Adds an amount, which may be negative.
    ///
    /// # Errors
    ///
    /// Fails as [`Doc::increment`] does.
    pub fn add(&mut self, amount: i64) -> Result<(), DocError> {
        self.0
            .with(|doc, now, counter| doc.increment(now, counter, amount))
    }

    /// Resets the counter to zero.
    ///
    /// # Errors
    ///
    /// Fails if the counter [is not writable](crate::doc::Edit#errors).
    pub fn clear(&mut self) -> Result<(), DocError> {
        self.0.with(Doc::clear)
    }
}
