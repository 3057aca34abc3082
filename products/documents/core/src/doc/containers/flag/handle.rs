//! Editing a flag with Rust values.

use crate::doc::DocError;
use crate::doc::containers::handle::{Handle, existing};

/// A handle for editing a boolean flag.
#[derive(Debug)]
pub struct FlagMut<'a>(pub(in crate::doc) Handle<'a>);

impl FlagMut<'_> {
    existing!();

    /// Enables or disables the flag.
    ///
    /// # Errors
    ///
    /// Fails if the flag [is not writable](crate::doc::Edit#errors).
    pub fn set(&mut self, is_up: bool) -> Result<(), DocError> {
        self.0.with(|doc, now, flag| doc.raise(now, flag, is_up))
    }
}
