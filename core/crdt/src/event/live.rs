//! A borrowed view of a live event.

use crate::Micros;
use crate::{Dot, PathRef};

/// A borrowed view of a live event in a store: an event whose value has not been removed or superseded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Live<'a> {
    /// The event's ID.
    pub dot: Dot,
    /// The time at which the event was made, by its author's clock.
    pub at: Micros,
    /// The path at which the value is stored.
    pub path: PathRef<'a>,
    /// The encoded value.
    pub payload: &'a [u8],
}
