//! The last-writer-wins register.
//!
//! A register that compares wall clocks during the merge, and rejects a write that looks too far ahead, can leave two
//! replicas diverged forever. Three rules prevent that:
//!
//! - **Writes are totally ordered.** Concurrent writes are compared by timestamp, then by replica ID, then by value.
//!   The highest wins, and different writes never tie.
//! - **A merge reads no clock.** The application checks a whole message for clock skew before it merges any part of the
//!   message. [`newest_stamp`] returns the timestamp to check.
//! - **Losing writes are kept** until a later write or a removal has seen them. Suppose that a removal saw only the
//!   winner. A replica that receives the loser after the removal shows the loser. A replica that received the loser
//!   earlier must show the same value, so it must still have the loser.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::marker::PhantomData;

use super::element::{AsElement, Element};
use super::hybrid_clock::{ClockExhausted, HybridClock, Stamp};
use super::layout::{Layout, is_root};
use super::standalone::{impl_standalone, smaller_answers};
use crate::Micros;
use crate::{
    Bug, Dot, Event, Live, LiveEvent, Path, PathRef, ReplicaId, Replicated, Store, StoreError,
    Write,
};

/// A last-writer-wins register.
///
/// A write replaces every write that its replica has seen, regardless of timestamps. Among concurrent writes, the
/// one with the latest [`HybridClock`] timestamp wins.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_crdt as crdt; }
/// use quorate::crdt::{LwwRegister, ReplicaId, Replicated};
/// use quorate::{Micros, NodeId};
///
/// let mut left = LwwRegister::<String>::new(ReplicaId::first(NodeId(1)));
/// let mut right = LwwRegister::<String>::new(ReplicaId::first(NodeId(2)));
/// left.set(Micros(5), "tea")?;
/// right.set(Micros(7), "coffee")?;
/// left.merge(&right)?;
/// right.merge(&left)?;
/// assert_eq!(left.get().as_deref(), Some("coffee"));
/// assert_eq!(right.get(), left.get());
///
/// // This write has an earlier time, but it wins because its replica has seen the others.
/// left.set(Micros(1), "water")?;
/// right.merge(&left)?;
/// assert_eq!(right.get().as_deref(), Some("water"));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct LwwRegister<V> {
    store: Store,
    /// The clock for new writes, which has observed every merged timestamp. The clock is not part of the replicated
    /// state, and is rebuilt on load.
    clock: HybridClock,
    value: PhantomData<V>,
}

/// The winning write of a last-writer-wins register.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Winner<V> {
    /// The written value.
    pub value: V,
    /// The timestamp of the write.
    pub stamp: Stamp,
    /// The event ID of the write.
    pub dot: Dot,
}

/// The reason why a register write failed. The register is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WriteError {
    /// The clock has reached its maximum timestamp.
    #[error(transparent)]
    Clock(ClockExhausted),
    /// The underlying store rejected the write, because the replica ID is in use elsewhere or has run out of event
    /// counters.
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl<V: Element> LwwRegister<V> {
    /// Creates an empty register that writes under the ID `replica`.
    pub fn new(replica: ReplicaId) -> Self {
        Self::with_default_limit(Store::new(replica))
    }

    /// Sets the value.
    ///
    /// # Errors
    ///
    /// Fails if the clock has reached its maximum timestamp, or if the replica ID is in use elsewhere or has run out of
    /// event counters.
    pub fn set(
        &mut self,
        now: Micros,
        value: &(impl AsElement<V> + ?Sized),
    ) -> Result<Event, WriteError> {
        let Self { store, clock, .. } = self;
        write(store, clock, now, &Path::root(), &value.element_bytes())
    }

    /// Removes the value and any concurrent values that lost to it. Returns `None` if the register was empty.
    ///
    /// # Errors
    ///
    /// Fails if the replica ID is in use elsewhere or has run out of event counters.
    pub fn clear(&mut self, now: Micros) -> Result<Option<Event>, StoreError> {
        self.store.record(now, &Path::root(), Write::Remove)
    }

    /// Returns the value, or `None` if the register is empty.
    pub fn get(&self) -> Option<V> {
        self.winner().map(|winner| winner.value)
    }

    /// Returns the winning write with its timestamp and dot, or `None` if the register is empty.
    pub fn winner(&self) -> Option<Winner<V>> {
        winner(&self.store, &Path::root()).and_then(Winner::typed)
    }

    /// Returns the latest timestamp that this register has issued or observed.
    pub fn last_stamp(&self) -> Stamp {
        self.clock.last()
    }

    fn from_store(store: Store) -> Self {
        let mut clock = HybridClock::new();
        observe_live_writes(&mut clock, &store, &Path::root());
        Self {
            store,
            clock,
            value: PhantomData,
        }
    }
}

impl_standalone!(LwwRegister<V>, SingleValue);

impl<V: Element> Replicated for LwwRegister<V> {
    crate::store_accessors!();
    smaller_answers!();

    fn observe(&mut self, live: &[LiveEvent]) {
        observe_events(&mut self.clock, live, is_root);
    }
}

impl<V: Element> Layout for LwwRegister<V> {
    const EVENT: &'static str = "a timestamped register value";

    fn fits(path: PathRef<'_>, payload: &[u8]) -> bool {
        is_root(path) && Stamp::split(payload).is_some_and(|(_, value)| V::is_element(value))
    }

    /// Returns whether an event at `path` may supersede other events. A register has events only at the root.
    fn may_remove(path: PathRef<'_>) -> bool {
        is_root(path)
    }
}

impl Winner<&[u8]> {
    /// Decodes the value as a `V`. Returns `None` if the bytes are not a valid `V`.
    fn typed<V: Element>(self) -> Option<Winner<V>> {
        Some(Winner {
            value: V::from_bytes(self.value)?,
            stamp: self.stamp,
            dot: self.dot,
        })
    }
}

/// Returns the latest timestamp among the register writes in `live`, with its dot, or `None` if there are none.
///
/// Use it to check for clock skew. If the timestamp is too far ahead of your clock, reject the whole message: neither
/// merge nor acknowledge any of it. If you skipped only the offending write, the message's version vector would still
/// mark that write as seen, so no peer would send it again. Lowering the write's timestamp would make replicas diverge.
///
/// `is_register` selects the paths of registers. For a map, use [`Kind::of_path`](super::Kind::of_path).
pub fn newest_stamp(
    live: &[LiveEvent],
    is_register: impl Fn(PathRef<'_>) -> bool,
) -> Option<(Stamp, Dot)> {
    let stamp_of = |event: &LiveEvent| {
        // Most events have no payload, which is quicker to see than the type at their path.
        let (stamp, _) = Stamp::split(&event.payload)?;
        is_register(event.path.as_ref()).then_some((stamp, event.dot))
    };
    live.iter().filter_map(stamp_of).max()
}

/// Returns the value of the register at `path`, or `None` if the register is empty or its value is not a valid `V`.
#[doc(hidden)]
pub fn value<V: Element>(store: &Store, path: &Path) -> Option<V> {
    winner(store, path).and_then(|winner| V::from_bytes(winner.value))
}

/// Returns the winning write at `path`: the highest by timestamp, then by replica ID, then by value.
#[doc(hidden)]
pub fn winner<'a>(store: &'a Store, path: &'a Path) -> Option<Winner<&'a [u8]>> {
    store
        .live_at(path)
        .filter_map(parse)
        .max_by_key(|write| (write.stamp, write.dot.replica, write.value))
}

/// Writes to the register at `path`, with a timestamp later than that of every write that the register still holds.
#[doc(hidden)]
pub fn write(
    store: &mut Store,
    clock: &mut HybridClock,
    now: Micros,
    path: &Path,
    value: &[u8],
) -> Result<Event, WriteError> {
    let mut ticked = *clock;
    observe_live_writes(&mut ticked, store, path);
    let mut stamp = ticked.tick(now).map_err(WriteError::Clock)?;
    if store.injects(Bug::StampsWithWallClock) {
        stamp = Stamp {
            time: now,
            logical: 0,
        };
    }
    let mut payload = Vec::with_capacity(Stamp::LEN + value.len());
    payload.extend_from_slice(&stamp.to_bytes());
    payload.extend_from_slice(value);
    let event = store
        .record(now, path, Write::Put(Box::from(payload)))
        .map_err(WriteError::Store)?;
    // Update the clock last, so that a rejected write leaves it unchanged.
    *clock = ticked;
    Ok(event.expect("a write always changes something"))
}

/// Advances the clock to the latest register timestamp among the events of a merged update.
#[doc(hidden)]
pub fn observe_events(
    clock: &mut HybridClock,
    live: &[LiveEvent],
    is_register: impl Fn(PathRef<'_>) -> bool,
) {
    if let Some((stamp, _)) = newest_stamp(live, is_register) {
        clock.observe(stamp);
    }
}

/// Advances the clock to the latest timestamp among the writes that the register at `path` holds.
fn observe_live_writes(clock: &mut HybridClock, store: &Store, path: &Path) {
    for write in store.live_at(path).filter_map(parse) {
        clock.observe(write.stamp);
    }
}

/// Splits a live event into a timestamp and a value. The result is only a candidate for the winner. Returns `None` if
/// the payload is too short for a timestamp.
fn parse(live: Live<'_>) -> Option<Winner<&[u8]>> {
    let (stamp, value) = Stamp::split(live.payload)?;
    Some(Winner {
        value,
        stamp,
        dot: live.dot,
    })
}
