//! The state of a connection that outlasts each WebSocket.

use std::sync::Arc;

use quorate_crdt::Replicated;
use tokio::sync::{Notify, watch};

use super::endpoint::Endpoint;
use super::loan::Loan;
use super::state::{ConnectionState, Progress, Status};
use super::token::Token;
use crate::error::Error;
use crate::shared::Shared;

pub(super) struct Session {
    pub(super) shared: Arc<Shared>,
    pub(super) endpoint: Endpoint,
    pub(super) token: Token,
    /// Proves after a reconnect that this client owns its presence.
    pub(super) first_token: Option<String>,
    pub(super) loan: Loan,
    pub(super) state: watch::Sender<ConnectionState>,
    pub(super) progress: watch::Sender<Progress>,
    /// Notified when the application waits for a confirmation.
    pub(super) wanted: Arc<Notify>,
    pub(super) changed: watch::Receiver<()>,
    /// The revision of the contents from before the connection, which may include offline edits. Zero if it had none.
    pub(super) initial: u64,
}

impl Session {
    pub(super) fn new(shared: Arc<Shared>, endpoint: Endpoint, token: Token) -> Self {
        let changed = shared.changed.subscribe();
        let initial = {
            let state = shared.lock();
            let doc = state.synced.doc();
            if doc.context().is_empty() {
                0
            } else {
                doc.revision()
            }
        };
        let state = ConnectionState {
            status: Status::Connecting,
            error: None,
            is_read_only: false,
            has_unsaved_edits: initial > 0,
        };
        Self {
            shared,
            endpoint,
            token,
            first_token: None,
            loan: Loan::default(),
            state: watch::Sender::new(state),
            progress: watch::Sender::default(),
            wanted: Arc::default(),
            changed,
            initial,
        }
    }

    /// Changes the state, and notifies its watchers if it differs.
    pub(super) fn report(&self, change: impl FnOnce(&mut ConnectionState)) {
        let mut state = self.state.borrow().clone();
        change(&mut state);
        if state != *self.state.borrow() {
            self.state.send_replace(state);
        }
    }

    pub(super) fn report_read_only(&self, is_read_only: bool) {
        self.report(|state| state.is_read_only = is_read_only);
    }

    pub(super) fn report_edits(&self) {
        let last_edit = self.shared.lock().last_edit.max(self.initial);
        let stored = self.progress.borrow().stored;
        self.report(|state| state.has_unsaved_edits = last_edit > stored);
    }

    pub(super) fn report_closed(&self, error: Option<&Error>) {
        self.report(|state| {
            state.status = Status::Closed;
            if let Some(error) = error {
                tracing::warn!(%error, "the connection closed");
                state.error = Some(error.clone());
            }
        });
    }

    /// Awaits `work`, and reports the edits that are made meanwhile.
    pub(super) async fn while_offline<R>(&mut self, work: impl Future<Output = R>) -> R {
        tokio::pin!(work);
        loop {
            tokio::select! {
                result = &mut work => return result,
                _ = self.changed.changed() => self.report_edits(),
            }
        }
    }
}
