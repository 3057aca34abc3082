//! The state that a document's handles share with its background tasks.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use quorate_crdt::sync::{Event, SyncedDoc, TICK};
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;

use crate::system::random;

#[derive(Debug)]
pub(crate) struct Shared {
    state: Mutex<State>,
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
    next_tick: Instant,
}

impl Shared {
    pub(crate) fn new() -> Self {
        let state = State {
            synced: SyncedDoc::new(random()),
            last_edit: 0,
            erasures: 0,
            listeners: Vec::new(),
            next_tick: Instant::now(),
        };
        Self {
            state: Mutex::new(state),
            changed: watch::Sender::new(()),
        }
    }

    /// For calls that cause no events, and no work for another task.
    pub(crate) fn lock(&self) -> MutexGuard<'_, State> {
        // A panic in one of the application's closures must not stop earlier edits from being saved.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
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
