//! A connection's handle, and the task that reconnects.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{Notify, watch};
use tokio::time::{sleep, timeout};

use super::attempt::{Attempt, Ending};
use super::endpoint::Endpoint;
use super::handshake::{Socket, is_lasting};
use super::session::Session;
use super::state::{ConnectionState, Progress, Status};
use super::token::Token;
use crate::backoff::Backoff;
use crate::error::{Error, ErrorKind};
use crate::shared::Shared;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(30);
/// How long closing waits for the server to store the edits of a document without a directory.
const SAVE_TIMEOUT: Duration = Duration::from_secs(10);

/// Keeps a document in sync with a server, and reconnects after interruptions. The [crate](crate) has an example.
///
/// It runs until you close it or its document, or until the server refuses it. Dropping this handle does not end it.
#[derive(Clone, Debug)]
pub struct Connection {
    shared: Arc<Shared>,
    endpoint: Endpoint,
    initial: u64,
    /// Whether the document has a directory, which keeps unsaved edits for the next connection.
    has_directory: bool,
    state: watch::Receiver<ConnectionState>,
    progress: watch::Receiver<Progress>,
    wanted: Arc<Notify>,
    stop: Arc<Notify>,
}

impl Connection {
    pub(crate) fn start(
        shared: Arc<Shared>,
        url: &str,
        token: Token,
        headers: &[(&str, &str)],
        has_directory: bool,
        mut is_closing: watch::Receiver<bool>,
    ) -> Result<Self, Error> {
        let endpoint = Endpoint::parse(url, headers)?;
        claim_name(&shared, &endpoint)?;
        let mut session = Session::new(Arc::clone(&shared), endpoint.clone(), token);
        let stop = Arc::new(Notify::new());
        let connection = Self {
            shared,
            endpoint,
            initial: session.initial,
            has_directory,
            state: session.state.subscribe(),
            progress: session.progress.subscribe(),
            wanted: Arc::clone(&session.wanted),
            stop: Arc::clone(&stop),
        };
        tokio::spawn(async move {
            let stopped = async {
                tokio::select! {
                    () = stop.notified() => {}
                    _ = is_closing.wait_for(|is_closing| *is_closing) => {}
                }
            };
            let error = keep_connected(&mut session, stopped).await.err();
            session.report_closed(error.as_ref());
            let reason = error.unwrap_or_else(|| session.endpoint.closed());
            session
                .progress
                .send_modify(|progress| progress.ended = Some(reason));
        });
        Ok(connection)
    }

    /// Waits until this side and the server have been equal for the first time.
    ///
    /// # Errors
    ///
    /// Fails if the connection ends first, or the document is too large for the server. Before the first sync, it also
    /// fails if the certificate is not trusted or a proxy refuses the request. The attempts go on in those cases.
    pub async fn synced(&self) -> Result<(), Error> {
        let mut progress = self.progress.clone();
        progress.mark_changed();
        self.wait(progress, |progress| {
            if progress.has_synced {
                return Some(Ok(()));
            }
            let failure = progress.failure.clone().map(|(_, error)| error);
            progress.ended.clone().or(failure).map(Err)
        })
        .await
    }

    /// Waits until every edit so far is on the server's disk, however many reconnects that takes.
    ///
    /// # Errors
    ///
    /// Fails like [`synced`](Self::synced), and if the server ignores the edits or has no storage.
    pub async fn saved(&self) -> Result<(), Error> {
        let revision = self.shared.lock().synced.doc().revision();
        let mut progress = self.progress.clone();
        // Only a new answer counts: the access or the server's limits may have changed since the last one.
        if let Some(error) = &progress.borrow_and_update().ended {
            return Err(error.clone());
        }
        self.wanted.notify_one();
        self.wait(progress, |progress| {
            match (&progress.ended, &progress.failure) {
                (Some(error), _) => Some(Err(error.clone())),
                (_, Some((upto, error))) if *upto >= revision => Some(Err(error.clone())),
                _ => (progress.stored >= revision).then_some(Ok(())),
            }
        })
        .await
    }

    /// Returns the current state.
    pub fn state(&self) -> ConnectionState {
        // The task may not have seen the latest edit yet.
        let last_edit = self.shared.lock().last_edit.max(self.initial);
        let has_unsaved_edits = last_edit > self.progress.borrow().stored;
        ConnectionState {
            has_unsaved_edits,
            ..self.state.borrow().clone()
        }
    }

    /// Returns a channel with the latest state. It closes when the connection has ended.
    pub fn watch(&self) -> watch::Receiver<ConnectionState> {
        self.state.clone()
    }

    /// Sends the waiting edits if the WebSocket is open, returns the replica ID to the server, and ends the connection.
    ///
    /// If the document has no directory, this first waits up to ten seconds for the server to store its edits. The
    /// close handshake may take as long.
    ///
    /// # Errors
    ///
    /// Fails if the document has no directory, and the server has not confirmed its edits. The connection ends in that
    /// case too, and the document keeps the edits in memory.
    pub async fn close(&self) -> Result<(), Error> {
        let saved = self.save_only_copy().await;
        self.stop.notify_one();
        let mut progress = self.progress.clone();
        while progress.changed().await.is_ok() {}
        saved
    }

    /// Returns whether the connection has ended.
    pub(crate) fn has_ended(&self) -> bool {
        self.progress.borrow().ended.is_some()
    }

    /// Waits until the server has the edits that would otherwise end with this process.
    pub(crate) async fn save_only_copy(&self) -> Result<(), Error> {
        // An earlier call of `close` has reported the edits from before it.
        let ending = self.progress.borrow().ended.as_ref().map(Error::kind);
        let was_closed = ending == Some(ErrorKind::Closed);
        if self.has_directory || was_closed || !self.state().has_unsaved_edits {
            return Ok(());
        }
        timeout(SAVE_TIMEOUT, self.saved()).await.unwrap_or_else(|_| {
            let what = format!(
                "the server has not confirmed the latest edits within {SAVE_TIMEOUT:?}, and the document has no \
                 directory. Connect it again, and await `saved`."
            );
            Err(self.endpoint.error(ErrorKind::Unavailable, what))
        })
    }

    async fn wait(
        &self,
        mut progress: watch::Receiver<Progress>,
        outcome: impl Fn(&Progress) -> Option<Result<(), Error>>,
    ) -> Result<(), Error> {
        while progress.changed().await.is_ok() {
            if let Some(outcome) = outcome(&progress.borrow_and_update()) {
                return outcome;
            }
        }
        Err(self.endpoint.closed())
    }
}

/// Refuses a second name on one server. Syncing would merge the two documents, and nothing could separate them again.
fn claim_name(shared: &Shared, endpoint: &Endpoint) -> Result<(), Error> {
    let (mut state, name) = (shared.lock(), endpoint.name());
    let first = state
        .names
        .entry(endpoint.server())
        .or_insert_with(|| name.clone());
    if *first == name {
        return Ok(());
    }
    let what = format!(
        "this `Document` was connected to /{} on the same server, and would be copied into this one. \
         Use a separate `Document` for each name.",
        first.join("/")
    );
    Err(endpoint.error(ErrorKind::BadArgument, what))
}

/// Makes attempts until `stopped` completes, or until one fails in a way that another would too.
async fn keep_connected(
    session: &mut Session,
    stopped: impl Future<Output = ()>,
) -> Result<(), Error> {
    tokio::pin!(stopped);
    let mut backoff = Backoff::new(250, 30_000);
    loop {
        session.report(|state| state.status = Status::Connecting);
        let opened = tokio::select! {
            biased;
            () = &mut stopped => return Ok(()),
            opened = open(session) => opened,
        };
        let ending = match opened {
            Ok((socket, token)) => {
                let mut attempt = Attempt::start(session, socket, token);
                let ending = tokio::select! {
                    () = &mut stopped => {
                        attempt.close().await;
                        return Ok(());
                    }
                    ending = attempt.run() => ending,
                };
                if attempt.was_stable() {
                    backoff.reset();
                }
                ending
            }
            Err(error) => Ending::Retry(Some(error)),
        };
        let error = match ending {
            Ending::Final(error) => return Err(error),
            Ending::Retry(error) => error,
        };
        session.report_closed(error.as_ref());
        // Retries succeed only after the document shrinks or the limit is raised, so the application must know.
        if let Some(error) = error.filter(|error| error.kind() == ErrorKind::TooLarge) {
            session
                .progress
                .send_modify(|progress| progress.failure = Some((u64::MAX, error)));
        }
        tokio::select! {
            () = &mut stopped => return Ok(()),
            () = session.while_offline(sleep(backoff.next_pause())) => {}
        }
    }
}

/// Fetches a token, and opens a WebSocket.
async fn open(session: &mut Session) -> Result<(Socket, String), Error> {
    let endpoint = session.endpoint.clone();
    let fetch = (session.token.fetch)();
    let mut will_last = false;
    let opening = async {
        let token = fetch
            .await
            .map_err(|cause| format!("the token function failed: {cause}"))?;
        let socket = endpoint
            .dial()
            .await
            .inspect_err(|cause| will_last = is_lasting(cause))
            .map_err(|cause| format!("cannot connect: {cause}"))?;
        Ok((socket, token))
    };
    let opened = session
        .while_offline(timeout(CONNECT_TIMEOUT, opening))
        .await
        .unwrap_or_else(|_| {
            Err(format!(
                "the connection did not open within {CONNECT_TIMEOUT:?}"
            ))
        })
        .map_err(|what| endpoint.error(ErrorKind::Unavailable, what));
    session.progress.send_if_modified(|progress| {
        progress
            .failure
            .take_if(|(_, error)| error.kind() == ErrorKind::Unavailable);
        // If the settings have worked before, the cause is more likely a deployment or a captive portal.
        let is_reported = will_last && !progress.has_synced;
        if is_reported {
            progress.failure = opened.as_ref().err().map(|error| (u64::MAX, error.clone()));
        }
        is_reported
    });
    opened
}
