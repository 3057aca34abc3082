//! The state that a document's handles share with its background tasks.

use std::collections::BTreeMap;
use std::ops::{Deref, DerefMut};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread::{self, ThreadId};
use std::time::Duration;

use quorate_doc::sync::{Event, SyncedDoc, TICK};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

use crate::system::random;

#[derive(Debug)]
pub(crate) struct Shared {
    state: Mutex<State>,
    /// The thread that has locked `state`.
    owner: Mutex<Option<ThreadId>>,
    /// Tells the tasks that there may be something to write or to send.
    pub(crate) changed: watch::Sender<()>,
}

#[derive(Debug)]
pub(crate) struct State {
    pub(crate) synced: SyncedDoc,
    /// The revision of the last local edit.
    pub(crate) last_edit: u64,
    /// How often the application has asked to erase deleted contents.
    pub(crate) erasures: u64,
    pub(crate) listeners: Vec<mpsc::UnboundedSender<Event>>,
    /// The name of this document on each server that it was connected to.
    pub(crate) names: BTreeMap<String, Vec<String>>,
    next_tick: Instant,
}

/// The locked state.
pub(crate) struct Locked<'a> {
    shared: &'a Shared,
    state: MutexGuard<'a, State>,
}

impl Shared {
    pub(crate) fn new() -> Self {
        let state = State {
            synced: SyncedDoc::new(random()),
            last_edit: 0,
            erasures: 0,
            listeners: Vec::new(),
            names: BTreeMap::new(),
            next_tick: Instant::now(),
        };
        Self {
            state: Mutex::new(state),
            owner: Mutex::new(None),
            changed: watch::Sender::new(()),
        }
    }

    /// For calls that cause no events, and no work for another task.
    pub(crate) fn lock(&self) -> Locked<'_> {
        let thread = Some(thread::current().id());
        let is_nested = *self.owner() == thread;
        // This thread would wait for itself for ever.
        assert!(
            !is_nested,
            "a closure of a `Document` has called that document or one of its connections. Use the closure's \
             argument instead: with `transact`, it can both read and write."
        );
        // A panic in one of the application's closures must not stop earlier edits from being saved.
        let state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        *self.owner() = thread;
        Locked {
            shared: self,
            state,
        }
    }

    /// Runs `change`, passes its events to the listeners, and wakes the tasks.
    pub(crate) fn update<R>(&self, change: impl FnOnce(&mut State) -> R) -> R {
        let mut state = self.lock();
        let result = change(&mut state);
        state.dispatch_events();
        drop(state);
        self.changed.send_replace(());
        result
    }

    /// Ticks if that is due, and returns when to call again. Several connections must not speed up the timeouts.
    pub(crate) fn tick(&self) -> Instant {
        self.update(|state| {
            if state.next_tick <= Instant::now() {
                state.next_tick = Instant::now() + Duration::from_micros(TICK.0);
                state.synced.tick();
            }
            state.next_tick
        })
    }

    fn owner(&self) -> MutexGuard<'_, Option<ThreadId>> {
        self.owner.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Deref for Locked<'_> {
    type Target = State;

    fn deref(&self) -> &State {
        &self.state
    }
}

impl DerefMut for Locked<'_> {
    fn deref_mut(&mut self) -> &mut State {
        &mut self.state
    }
}

impl Drop for Locked<'_> {
    fn drop(&mut self) {
        // The state is unlocked after this, so the next owner is never overwritten.
        *self.shared.owner() = None;
    }
}

impl State {
    /// Passes the application's events to the listeners. Returns those of links, which only `receive` causes.
    pub(crate) fn dispatch_events(&mut self) -> Vec<Event> {
        let mut of_links = Vec::new();
        while let Some(event) = self.synced.next_event() {
            match event {
                Event::Heard(_) | Event::Confirmed { .. } | Event::Declined { .. } => {
                    of_links.push(event);
                }
                Event::Presence {
                    has_changed: false, ..
                } => {}
                _ => self
                    .listeners
                    .retain(|listener| listener.send(event.clone()).is_ok()),
            }
        }
        of_links
    }
}
