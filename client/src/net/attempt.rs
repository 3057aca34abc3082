//! One WebSocket, from its first message until it closes.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::iter;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use futures_util::{FutureExt, SinkExt, StreamExt};
use quorate_doc::sync::{Event, LinkId, LinkOptions, Role};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};
use tokio_websockets::{Error as SocketError, Message};

use super::handshake::Socket;
use super::session::Session;
use super::state::Status;
use super::wire;
use crate::error::{Error, ErrorKind};
use crate::system::now;

/// A server sends a heartbeat every 15 seconds.
const SILENCE: Duration = Duration::from_secs(45);
/// The pauses start short again only after a connection has stayed in sync for this long.
const STABLE: Duration = Duration::from_secs(5);
/// Unless the application waits, the edits of this period share one request for confirmation.
const CONFIRM_DELAY: Duration = Duration::from_millis(250);
const CLOSE_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) enum Ending {
    Retry(Option<Error>),
    /// Another attempt would end in the same way.
    Final(Error),
}

pub(super) struct Attempt<'a> {
    session: &'a mut Session,
    channel: Channel,
    link: LinkId,
    renewals: JoinSet<Result<String, String>>,
    /// The last revision that the server was asked to confirm. `None` until its version has arrived.
    asked: Option<u64>,
    confirm_at: Option<Instant>,
    synced_at: Option<Instant>,
}

impl<'a> Attempt<'a> {
    pub(super) fn start(session: &'a mut Session, socket: Socket, token: String) -> Self {
        let mut channel = Channel {
            socket,
            queue: VecDeque::new(),
        };
        channel.push_text(token.clone());
        if !session.token.is_fixed {
            let first = session.first_token.get_or_insert(token);
            channel.push_text(format!("{}{first}", wire::FIRST_TOKEN));
        }
        session.loan.reconnect();
        let link = session.shared.update(|state| {
            let link = state.synced.connect(LinkOptions::new(Role::Client));
            state.synced.start(link);
            link
        });
        session.report(|state| state.status = Status::Open);
        Self {
            session,
            channel,
            link,
            renewals: JoinSet::new(),
            asked: None,
            confirm_at: None,
            synced_at: None,
        }
    }

    pub(super) fn was_stable(&self) -> bool {
        self.synced_at.is_some_and(|at| at.elapsed() >= STABLE)
    }

    /// Moves messages until the WebSocket ends. Cancelling it loses no message.
    pub(super) async fn run(&mut self) -> Ending {
        let mut heard_at = Instant::now();
        let mut tick_at = Instant::now();
        loop {
            let outgoing = || self.session.shared.lock().synced.next_message(self.link);
            tokio::select! {
                incoming = self.channel.exchange(outgoing) => {
                    let handled = match incoming {
                        Some(Ok(message)) => self.receive(&message),
                        Some(Err(cause)) => Err(self.unavailable(&cause.to_string())),
                        None => Err(Ending::Retry(None)),
                    };
                    if let Err(ending) = handled {
                        return ending;
                    }
                    heard_at = Instant::now();
                }
                _ = self.session.changed.changed() => self.note_edits(),
                () = self.session.wanted.notified(), if self.asked.is_some() => self.confirm(),
                () = sleep_until(self.confirm_at.unwrap_or(tick_at)), if self.confirm_at.is_some() => self.confirm(),
                Some(renewal) = self.renewals.join_next() => {
                    // After a failure the server asks again. If the token expires first, the next attempt reports it.
                    if let Ok(Ok(token)) = renewal {
                        self.channel.push_text(format!("{}{token}", wire::TOKEN));
                    }
                }
                () = sleep_until(tick_at) => tick_at = self.session.shared.tick(),
                () = sleep_until(heard_at + SILENCE) => {
                    return self.unavailable(&format!("the server sent nothing within {SILENCE:?}"));
                }
            }
        }
    }

    /// Sends what is waiting, returns the replica IDs, and performs the close handshake.
    pub(super) async fn close(mut self) {
        // One critical section, because an ID is useful only with every event under it.
        self.session.shared.update(|state| {
            let waiting = iter::from_fn(|| state.synced.next_message(self.link));
            self.channel.queue.extend(waiting.map(Message::binary));
            if self.session.loan.is_offered() && state.synced.is_drained(self.link) {
                let ids = [state.synced.hand_over(), self.session.loan.take()];
                for last in ids.into_iter().flatten() {
                    self.channel.push_text(last.to_string());
                }
            }
        });
        self.channel.queue.push_back(Message::close(None, ""));
        let handshake = async { while let Some(Ok(_)) = self.channel.exchange(|| None).await {} };
        let _ = timeout(CLOSE_TIMEOUT, handshake).await;
    }

    fn receive(&mut self, message: &Message) -> Result<(), Ending> {
        if let Some((code, reason)) = message.as_close() {
            // Send the reply if that is possible without waiting.
            let _ = self.channel.socket.flush().now_or_never();
            return Err(self.closed_by_server(code.into(), reason));
        }
        if let Some(text) = message.as_text() {
            self.receive_text(text);
        } else if message.is_binary() {
            self.receive_binary(message.as_payload())?;
        }
        Ok(())
    }

    fn receive_text(&mut self, text: &str) {
        match text {
            wire::RENEW if !self.session.token.is_fixed => {
                self.renewals.spawn((self.session.token.fetch)());
            }
            wire::READ_ONLY => self.session.report_read_only(true),
            wire::IDS => {
                self.session.report_read_only(false);
                if self.session.loan.note_offer() {
                    self.channel.push_text(wire::IDS.to_owned());
                }
            }
            _ => {
                if let Some(last_event) = wire::last_event(text) {
                    self.session.loan.note_lent(last_event);
                }
                self.take_over();
            }
        }
    }

    fn receive_binary(&mut self, bytes: &[u8]) -> Result<(), Ending> {
        // An empty message is a heartbeat.
        if bytes.is_empty() {
            return Ok(());
        }
        let received = self.session.shared.update(|state| {
            state
                .synced
                .receive(now(), self.link, bytes)
                .map(|()| state.dispatch_events())
        });
        let events = received.map_err(|cause| match ErrorKind::of_link(&cause) {
            kind @ ErrorKind::BadBytes => {
                let what = format!(
                    "cannot read a message ({cause}). If the server is newer, upgrade this client."
                );
                Ending::Final(self.session.endpoint.error(kind, what))
            }
            kind => Ending::Retry(Some(self.session.endpoint.error(kind, cause))),
        })?;
        for event in events {
            let endpoint = &self.session.endpoint;
            match event {
                Event::Heard(_) if self.asked.is_none() => self.confirm(),
                Event::Confirmed {
                    revision,
                    is_stored: true,
                    ..
                } => self.answered(revision, None),
                Event::Confirmed { revision, .. } => {
                    let what = "the server does not store this document, so it cannot save edits.";
                    self.answered(revision, Some(endpoint.error(ErrorKind::Unsupported, what)));
                }
                Event::Declined { revision, .. } => {
                    let what = "this client may only read. Its edits stay local until it has write access.";
                    self.answered(revision, Some(endpoint.error(ErrorKind::ReadOnly, what)));
                }
                _ => {}
            }
        }
        Ok(())
    }

    fn note_edits(&mut self) {
        self.session.report_edits();
        let last_edit = self.session.shared.lock().last_edit;
        if self.asked.is_some_and(|asked| asked < last_edit) {
            self.confirm_at
                .get_or_insert_with(|| Instant::now() + CONFIRM_DELAY);
        }
    }

    fn confirm(&mut self) {
        self.asked = Some(self.session.shared.lock().synced.confirm(self.link));
        self.confirm_at = None;
    }

    fn answered(&mut self, revision: u64, failure: Option<Error>) {
        if self.session.loan.note_confirmation() {
            self.confirm();
            return;
        }
        self.synced_at.get_or_insert_with(Instant::now);
        // This comes before `synced` returns, because a document that has been edited keeps its own ID.
        self.take_over();
        self.session.report(|state| state.error = None);
        self.session.progress.send_modify(|progress| {
            progress.has_synced = true;
            if failure.is_none() {
                progress.stored = revision;
            }
            progress.failure = failure.map(|error| (revision, error));
        });
        self.session.report_edits();
    }

    /// Once the document is in sync, continues under the lent replica ID or returns it.
    fn take_over(&mut self) {
        if self.synced_at.is_some()
            && let Some(last) = self.session.loan.take()
            && !self
                .session
                .shared
                .update(|state| state.synced.take_over(last))
        {
            self.channel.push_text(last.to_string());
        }
    }

    fn closed_by_server(&self, code: u16, reason: &str) -> Ending {
        let Some(kind) = wire::close_error(code) else {
            return Ending::Retry(None);
        };
        let what = match (reason, kind) {
            ("", ErrorKind::TooLarge) => {
                "a message is too large. Raise limits.messageBytes on the server."
            }
            ("", _) => &format!("the server closed with code {code}"),
            _ => reason,
        };
        let error = self.session.endpoint.error(kind, what);
        match kind {
            ErrorKind::Refused => Ending::Final(error),
            ErrorKind::TokenExpired if self.session.token.is_fixed => Ending::Final(error),
            _ => Ending::Retry(Some(error)),
        }
    }

    fn unavailable(&self, what: &str) -> Ending {
        Ending::Retry(Some(
            self.session.endpoint.error(ErrorKind::Unavailable, what),
        ))
    }
}

impl Drop for Attempt<'_> {
    fn drop(&mut self) {
        self.session
            .shared
            .update(|state| state.synced.disconnect(self.link));
    }
}

/// A WebSocket that sends and receives at once, so that two large transfers cannot block each other.
struct Channel {
    socket: Socket,
    /// Messages that go before those of the link.
    queue: VecDeque<Message>,
}

impl Channel {
    fn push_text(&mut self, text: String) {
        self.queue.push_back(Message::text(text));
    }

    /// Sends until a message arrives. It calls `next` only while there is room, so that waiting updates are merged.
    async fn exchange(
        &mut self,
        mut next: impl FnMut() -> Option<Vec<u8>>,
    ) -> Option<Result<Message, SocketError>> {
        poll_fn(|context| match self.poll_send(context, &mut next) {
            Poll::Ready(Err(error)) => Poll::Ready(Some(Err(error))),
            _ => self.socket.poll_next_unpin(context),
        })
        .await
    }

    fn poll_send(
        &mut self,
        context: &mut Context<'_>,
        mut next: impl FnMut() -> Option<Vec<u8>>,
    ) -> Poll<Result<(), SocketError>> {
        loop {
            ready!(self.socket.poll_ready_unpin(context))?;
            match self
                .queue
                .pop_front()
                .or_else(|| next().map(Message::binary))
            {
                Some(message) => self.socket.start_send_unpin(message)?,
                None => return self.socket.poll_flush_unpin(context),
            }
        }
    }
}
