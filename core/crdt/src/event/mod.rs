//! Events and their tombstones.

mod foreign;
mod live;
pub(crate) mod live_list;

pub use foreign::ForeignEvent;
pub use live::Live;

use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;
use core::ops::Deref;

use crate::Micros;
use crate::collections::by_replica::sorted_dots;
use crate::{Dot, Path};

/// The encoded value of an event, opaque to the store: empty for a set element, a sum for a counter.
pub type Payload = Box<[u8]>;

/// The effect of a CRDT event on a path in a store: replace the values there, add a value beside them, or remove them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Write {
    /// Stores the payload at the path and supersedes all live events under it, as a set add or a register write does.
    Put(Payload),
    /// Stores the payload at the path and keeps the existing events, as a counter increment does.
    Append(Payload),
    /// Removes all live events under the path.
    Remove,
}

/// An immutable record of one edit to a store.
///
/// An add has a payload and supersedes the events that were live under its path. A removal has no payload and removes
/// at least one dot. An edit that would do neither creates no event and uses no dot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The event's ID.
    pub dot: Dot,
    /// The path that the event writes to. A removal covers everything under this path.
    pub path: Path,
    /// The value that the event stores, or `None` for a removal.
    pub payload: Option<Payload>,
    /// The IDs of the events that this event removes or supersedes.
    pub removes: Removes,
    /// The time at which the event was made, by its author's clock.
    pub at: Micros,
}

/// What a store keeps of an event that removed or superseded other events.
///
/// An add that supersedes an earlier add also leaves a tombstone. Otherwise a peer that has the earlier add and lacks
/// the later one would keep the earlier add forever.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tombstone {
    /// The ID of the event that left this tombstone.
    pub dot: Dot,
    /// The path of the event that left this tombstone, or a path above it that does not name the removed data.
    pub path: Path,
    /// The IDs of the removed or superseded events. Never empty.
    pub removes: Removes,
    /// The time at which the event was made, by its author's clock.
    pub at: Micros,
}

impl Event {
    /// Returns the event's tombstone, or `None` if the event removed and superseded nothing.
    pub fn tombstone(&self) -> Option<Tombstone> {
        (!self.removes.is_empty()).then(|| Tombstone {
            dot: self.dot,
            path: self.path.clone(),
            removes: self.removes.clone(),
            at: self.at,
        })
    }
}

/// The sorted IDs of the events that an event removed or superseded.
///
/// Nearly every event removes at most one dot, so a single dot is stored inline, without an allocation.
#[derive(Clone, Default)]
pub struct Removes(Inner);

#[derive(Clone, Default)]
enum Inner {
    #[default]
    None,
    One([Dot; 1]),
    /// Reference-counted, because tombstones are cloned from one replica to another.
    Many(Arc<[Dot]>),
}

impl Deref for Removes {
    type Target = [Dot];

    fn deref(&self) -> &[Dot] {
        match &self.0 {
            Inner::None => &[],
            Inner::One(dot) => dot,
            Inner::Many(dots) => dots,
        }
    }
}

impl From<Dot> for Removes {
    fn from(dot: Dot) -> Self {
        Self(Inner::One([dot]))
    }
}

impl From<Vec<Dot>> for Removes {
    /// Takes the dots without sorting them. The order of decoded dots is checked during validation.
    fn from(dots: Vec<Dot>) -> Self {
        match dots[..] {
            [] => Self::default(),
            [dot] => Self::from(dot),
            _ => Self(Inner::Many(Arc::from(dots))),
        }
    }
}

impl FromIterator<Dot> for Removes {
    /// Collects and sorts the dots.
    fn from_iter<I: IntoIterator<Item = Dot>>(dots: I) -> Self {
        let mut dots = dots.into_iter();
        match (dots.next(), dots.next()) {
            (None, _) => Self::default(),
            (Some(dot), None) => Self::from(dot),
            (Some(first), Some(second)) => {
                let mut many = Vec::from([first, second]);
                many.extend(dots);
                Self::from(sorted_dots(many))
            }
        }
    }
}

impl PartialEq for Removes {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl Eq for Removes {}

impl fmt::Debug for Removes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}
