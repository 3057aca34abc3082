//! Flags, in which enabling wins over a concurrent disabling.

#[cfg(feature = "serde")]
pub(in crate::doc) mod handle;

use quorate_base::Micros;
use quorate_crdt::internal::types::ew_flag;

use crate::doc::notes::ALL;
use crate::doc::{Doc, DocError, Json, Place, Shape};

impl Doc {
    /// Returns whether a flag is enabled.
    pub fn is_up(&self, flag: &Place) -> bool {
        ew_flag::is_enabled(&self.store, &flag.path) && self.exists(flag)
    }

    /// Enables or disables a flag.
    ///
    /// # Errors
    ///
    /// Fails if `flag` is not a flag, or if the container [is not writable](Self#write-errors).
    pub fn raise(&mut self, now: Micros, flag: &Place, up: bool) -> Result<(), DocError> {
        flag.expect(Shape::Flag)?;
        self.ensure(now, flag)?;
        if !up {
            self.keep(flag)?;
        }
        self.record(now, &flag.path, up.then_some(&[]), ALL)
    }

    pub(super) fn put_flag(&self, json: &mut Json, flag: &Place) {
        let is_up = ew_flag::is_enabled(&self.store, &flag.path);
        json.text.push_str(if is_up { "true" } else { "false" });
    }
}
