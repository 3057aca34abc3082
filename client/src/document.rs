//! The application's handle to a document.

use std::collections::BTreeMap;
use std::panic::{self, AssertUnwindSafe};
use std::path::Path;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll};

use futures_util::Stream;
use quorate_base::Micros;
use quorate_doc::doc::{Doc, DocError, Edit};
use quorate_doc::sync::{Event, Origin, SyncedDoc};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::{mpsc, watch};

use crate::disk::Store;
use crate::error::Error;
use crate::net::{Connection, Token};
use crate::shared::Shared;
use crate::system::now;

/// A document that background tasks store and sync. Clones refer to the same document.
///
/// Closures run while the document is locked, so calling it or its connections in one panics. Dropping the last clone
/// blocks until the pending edits are in the directory. [`close`](Self::close) does not block, reports a failed write,
/// and also ends the connections in order. Only [`saved`](Self::saved) protects edits against a kill.
///
/// ```
/// let doc = quorate_client::Document::new();
/// doc.edit(|edit| edit.map("settings").set("volume", &7))?;
/// assert_eq!(doc.read(|doc| doc.map("settings").get("volume"))?, Some(7));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Document {
    shared: Arc<Shared>,
    store: Option<Store>,
    /// The connections that had not ended when the latest one started.
    connections: Arc<Mutex<Vec<Connection>>>,
    /// Each connection holds a receiver until it has ended.
    is_closing: watch::Sender<bool>,
}

impl Document {
    /// Creates an empty document that is kept only in memory.
    pub fn new() -> Self {
        Self {
            shared: Arc::new(Shared::new()),
            store: None,
            connections: Arc::default(),
            is_closing: watch::Sender::new(false),
        }
    }

    /// Loads the document in a directory, and stores every later change there. A missing directory is created.
    ///
    /// The format and the lock are those of `storeInDirectory` in Node.js. This needs Linux or macOS.
    ///
    /// # Errors
    ///
    /// Fails if the directory is in use or inaccessible, or if its log is damaged. A damaged log is left unchanged.
    pub async fn open(directory: impl AsRef<Path>) -> Result<Self, Error> {
        let mut document = Self::new();
        let shared = Arc::clone(&document.shared);
        document.store = Some(Store::open(shared, directory.as_ref().to_owned()).await?);
        Ok(document)
    }

    /// Starts syncing with a server, and returns without waiting for it. The URL's path names the document.
    ///
    /// # Errors
    ///
    /// Fails if the URL is invalid, if it needs the feature `tls` and that is off, or if this document was connected
    /// under another name on the same server.
    ///
    /// # Panics
    ///
    /// Panics outside a Tokio runtime.
    pub fn connect(&self, url: &str, token: impl Into<Token>) -> Result<Connection, Error> {
        self.connect_with_headers(url, token, &[])
    }

    /// Like [`connect`](Self::connect), with further HTTP headers for a proxy or for the server's `authorize`.
    ///
    /// # Errors
    ///
    /// Also fails if a header is invalid, or belongs to the WebSocket handshake.
    pub fn connect_with_headers(
        &self,
        url: &str,
        token: impl Into<Token>,
        headers: &[(&str, &str)],
    ) -> Result<Connection, Error> {
        let connection = Connection::start(
            Arc::clone(&self.shared),
            url,
            token.into(),
            headers,
            self.store.is_some(),
            self.is_closing.subscribe(),
        )?;
        let mut connections = self.connections();
        connections.retain(|earlier| !earlier.has_ended());
        connections.push(connection.clone());
        Ok(connection)
    }

    /// Reads the current contents.
    pub fn read<R>(&self, read: impl FnOnce(&Doc) -> R) -> R {
        read(self.shared.lock().synced.doc())
    }

    /// Makes edits as one transaction. It is not rolled back: edits before an error or a panic remain.
    pub fn edit<R>(&self, edits: impl FnOnce(&mut Edit<'_>) -> R) -> R {
        self.transact(|doc, now| edits(&mut doc.edit(now)))
    }

    /// Like [`edit`](Self::edit), with the document and the time. No update arrives between your reads and writes.
    pub fn transact<R>(&self, edits: impl FnOnce(&mut Doc, Micros) -> R) -> R {
        self.with_synced_doc(|synced, now| edits(synced.begin(), now))
    }

    /// Gives you the underlying [`SyncedDoc`] and the time, for example for undo. Leave its links and stores alone.
    pub fn with_synced_doc<R>(&self, change: impl FnOnce(&mut SyncedDoc, Micros) -> R) -> R {
        let outcome = self.shared.update(|state| {
            let now = now();
            let before = state.synced.doc().revision();
            let outcome = panic::catch_unwind(AssertUnwindSafe(|| change(&mut state.synced, now)));
            // A transaction that a panic left open would hold back updates and events.
            state.synced.commit(now, Origin::NONE);
            if state.synced.doc().revision() > before {
                state.last_edit = state.synced.doc().revision();
            }
            outcome
        });
        outcome.unwrap_or_else(|payload| panic::resume_unwind(payload))
    }

    /// Returns the local and remote changes from now on, as [`Event::Changes`] and [`Event::Presence`].
    pub fn events(&self) -> Events {
        let (sender, receiver) = mpsc::unbounded_channel();
        let mut state = self.shared.lock();
        if !*self.is_closing.borrow() {
            state.synced.subscribe(false, true);
            state.listeners.push(sender);
        }
        Events(receiver)
    }

    /// Shows a state, such as a name or a cursor, to the other participants. It is not stored. Pass `&()` to leave.
    ///
    /// # Errors
    ///
    /// Fails if the state cannot be serialized as JSON.
    pub fn set_presence(&self, state: &(impl Serialize + ?Sized)) -> Result<(), DocError> {
        let json = serde_json::to_string(state).map_err(|_| DocError::NotJson)?;
        self.with_synced_doc(|synced, _| synced.set_presence(Some(&json)))
    }

    /// Returns the presence states by participant ID, including your own. States that are not a `T` are left out.
    pub fn presence<T: DeserializeOwned>(&self) -> BTreeMap<String, T> {
        let state = self.shared.lock();
        let parse = |(id, json)| {
            serde_json::from_str(id)
                .ok()
                .zip(serde_json::from_str(json).ok())
        };
        state.synced.participants().filter_map(parse).collect()
    }

    /// Prunes all tombstones, and returns their number. Once [`saved`](Self::saved) returns, the directory no longer
    /// holds the deleted contents.
    pub fn prune(&self) -> usize {
        self.shared.update(|state| {
            state.erasures += 1;
            state.synced.prune_all()
        })
    }

    /// Waits until every change so far is durable in the directory. Without a directory, it returns at once.
    ///
    /// # Errors
    ///
    /// Fails if the document is closed or a write fails first. Writes are retried, so you can wait again.
    pub async fn saved(&self) -> Result<(), Error> {
        match &self.store {
            Some(store) => store.saved(&self.shared).await,
            None => Ok(()),
        }
    }

    /// Closes the connections, ends the event streams, writes the pending changes and releases the directory.
    ///
    /// Without a directory, it first waits up to ten seconds for each server to store the edits. Later edits stay in
    /// memory.
    ///
    /// # Errors
    ///
    /// Fails if the changes could not be written to the directory or, without one, if a server has not confirmed them.
    /// Everything is closed in those cases too.
    pub async fn close(&self) -> Result<(), Error> {
        let connections = std::mem::take(&mut *self.connections());
        let mut saved = Ok(());
        for connection in connections {
            saved = saved.and(connection.save_only_copy().await);
        }
        // The connections go first, because a server keeps the replica ID beyond the end of this process.
        self.is_closing.send_replace(true);
        self.is_closing.closed().await;
        self.shared.lock().listeners.clear();
        match &self.store {
            Some(store) => store.close().await,
            None => saved,
        }
    }

    fn connections(&self) -> MutexGuard<'_, Vec<Connection>> {
        self.connections
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }
}

impl Default for Document {
    fn default() -> Self {
        Self::new()
    }
}

/// The stream from [`Document::events`]. Unread events stay in memory, so drop it when you stop reading.
#[derive(Debug)]
pub struct Events(mpsc::UnboundedReceiver<Event>);

impl Events {
    /// Waits for the next event, or returns `None` once the document is closed. Cancelling it loses no event.
    pub async fn next(&mut self) -> Option<Event> {
        self.0.recv().await
    }
}

impl Stream for Events {
    type Item = Event;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Event>> {
        self.0.poll_recv(context)
    }
}
