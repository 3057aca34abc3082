//! The parts of a request: its key, its body, and what it waits for.

use std::time::Duration;

use axum::extract::{FromRequest, FromRequestParts, Path, Query, Request};
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode, header};
use futures_util::StreamExt;
use quorate_node::tags::{Mutation, TagError, TagStore, WriteOptions, WriteToken};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::{Error, Server};
use crate::json::{self, Key};
use crate::limits::{BODY_BYTES, LONGEST_WAIT, STALL, TOKENS};

const DEFAULT_SECONDS: f64 = 5.0;
const RECHECK: Duration = Duration::from_millis(50);

/// JSON, whatever its content type says, so that `curl -d` works.
pub(super) struct Body<T>(pub(super) T);

/// Refuses a body, whose sender expects it to limit what the request does.
pub(super) struct NoBody;

/// The parameters `after`, `copies`, `contact` and `timeout`.
pub(super) struct Wait {
    after: Vec<WriteToken>,
    /// It is 0 without the parameter. A write then takes the setting of its node.
    copies: usize,
    /// The number of members, including this node, that must be connected. Above 0, the node must be caught up.
    pub(super) contact: usize,
    pub(super) deadline: Instant,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Parameters {
    after: Option<String>,
    copies: Option<usize>,
    contact: Option<usize>,
    timeout: Option<f64>,
}

impl Wait {
    /// Returns the same conditions, with a deadline at most `limit` from now.
    pub(super) fn at_most(&self, limit: Duration) -> Self {
        Self {
            after: self.after.clone(),
            deadline: self.deadline.min(Instant::now() + limit),
            ..*self
        }
    }

    /// Waits until this node has the writes of `after`. For a read, `copies` applies to those.
    pub(super) async fn before_read(&self, server: &Server) -> Result<(), Error> {
        self.until(server, self.copies).await
    }

    pub(super) async fn before_write(&self, server: &Server) -> Result<(), Error> {
        self.until(server, 0).await
    }

    /// Returns what a write waits for in the time that remains.
    pub(super) fn write_options(&self, mutations: &[Mutation]) -> WriteOptions {
        let mut options = WriteOptions::of(mutations);
        options.copies = (self.copies > 0).then_some(self.copies);
        options.timeout = self.deadline.saturating_duration_since(Instant::now());
        options
    }

    /// Fails unless the node has caught up, and reaches enough members now.
    pub(super) fn check_contact(&self, server: &Server) -> Result<(), Error> {
        if server.has_contact(self.contact) {
            return Ok(());
        }
        let reached = server.node.health().contact;
        if reached >= self.contact {
            return Err(Error::catching_up());
        }
        Err(Error::late("cut_off", cut_off(reached, self.contact)))
    }

    async fn until(&self, server: &Server, copies: usize) -> Result<(), Error> {
        if self.contact > 1 && self.contact > server.node.members().len() {
            return Err(Error::invalid(format!(
                "`copies` or `contact` exceeds the number of members, {}",
                server.node.members().len()
            )));
        }
        while !server.has_contact(self.contact) {
            server.node.check_ready().await?;
            let is_late = timeout_at(self.deadline, sleep(RECHECK)).await.is_err();
            if is_late {
                self.check_contact(server)?;
            }
        }
        // Usually they have all arrived, and then one visit to the store is enough.
        if self.after.len() > 1 && has_all(server, self.after.clone(), copies).await? {
            return Ok(());
        }
        for &token in &self.after {
            if let Ok(result) = timeout_at(self.deadline, server.node.wait_for(token, copies)).await
            {
                result?;
                continue;
            }
            // A short timeout can pass before the store has looked at all.
            if !has_all(server, vec![token], copies).await? {
                let place = if copies > 1 {
                    "enough nodes"
                } else {
                    "this node"
                };
                return Err(Error::late(
                    "behind",
                    format!(
                        "a write in `after` has not reached {place} in time, so nothing was done; \
                     try again, or drop the token if that write's node is lost"
                    ),
                ));
            }
        }
        Ok(())
    }
}

pub(super) fn cut_off(reached: usize, needed: usize) -> String {
    format!(
        "this node reaches {reached} of the {needed} members needed, counting itself, so nothing was done; use another"
    )
}

async fn has_all(
    server: &Server,
    tokens: Vec<WriteToken>,
    copies: usize,
) -> Result<bool, TagError> {
    let check = move |store: &TagStore| {
        tokens.into_iter().all(|token| {
            store.has(token) == Ok(true) && store.copies(token).is_ok_and(|it| it >= copies)
        })
    };
    server.node.read(check).await
}

impl<S: Sync> FromRequestParts<S> for Wait {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Error> {
        let Query(Parameters {
            after,
            copies,
            contact,
            timeout,
        }) = Query::try_from_uri(&parts.uri).map_err(|error| Error::invalid(error.body_text()))?;
        let tokens = after
            .iter()
            .flat_map(|list| list.split(','))
            .map(str::parse);
        let after: Vec<_> = tokens.collect::<Result<_, _>>().map_err(TagError::Store)?;
        if after.len() > TOKENS || copies == Some(0) {
            return Err(Error::invalid(format!(
                "`after` takes up to {TOKENS} tokens, and `copies` starts at 1"
            )));
        }
        let limit = Duration::try_from_secs_f64(timeout.unwrap_or(DEFAULT_SECONDS))
            .ok()
            .filter(|limit| *limit <= LONGEST_WAIT);
        let limit = limit.ok_or_else(|| {
            Error::invalid(format!(
                "`timeout` is in seconds, from 0 to {}",
                LONGEST_WAIT.as_secs()
            ))
        })?;
        Ok(Self {
            after,
            copies: copies.unwrap_or(0),
            // A node that is catching up would miss objects, and report a deletion that removes nothing.
            // A write that cannot get its copies is better refused than left on a node that is cut off.
            contact: contact.unwrap_or(1).max(copies.unwrap_or(0)),
            deadline: Instant::now() + limit,
        })
    }
}

/// The key in the path.
pub(super) struct PathKey(pub(super) Key);

impl<S: Send + Sync> FromRequestParts<S> for PathKey {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Error> {
        let path = Path::<String>::from_request_parts(parts, state).await;
        let Path(key) =
            path.map_err(|_| Error::invalid("the key must be percent-encoded UTF-8"))?;
        key.try_into().map(Self).map_err(Error::invalid)
    }
}

impl<T: DeserializeOwned, S: Sync> FromRequest<S> for Body<T> {
    type Rejection = Error;

    async fn from_request(request: Request, _: &S) -> Result<Self, Error> {
        let bytes = read_in_time(request).await?;
        json::parse(&bytes).map(Self).map_err(Error::invalid)
    }
}

impl<S: Sync> FromRequest<S> for NoBody {
    type Rejection = Error;

    async fn from_request(request: Request, _: &S) -> Result<Self, Error> {
        // Some HTTP libraries always send a JSON value.
        match read_in_time(request).await?.trim_ascii() {
            b"" | b"{}" | b"null" => Ok(Self),
            _ => Err(Error::invalid(
                "this request takes no body, so nothing was done; \
                 to remove tags or labels, use PATCH /objects/KEY, and to filter, POST /query or POST /changes",
            )),
        }
    }
}

/// Fails if a write has a precondition. Each node accepts writes by itself, so none could enforce one.
pub(super) fn refuse_preconditions(headers: &HeaderMap) -> Result<(), Error> {
    let names = [
        header::IF_MATCH,
        header::IF_NONE_MATCH,
        header::IF_UNMODIFIED_SINCE,
    ];
    match names.iter().find(|&name| headers.contains_key(name)) {
        Some(name) => Err(Error::invalid(format!(
            "a tag store has no conditional writes, so nothing was done; remove the header `{name}`"
        ))),
        None => Ok(()),
    }
}

async fn read_in_time(request: Request) -> Result<Vec<u8>, Error> {
    let late = |_| {
        Error::new(
            StatusCode::REQUEST_TIMEOUT,
            "invalid",
            format!(
                "the body has not arrived within {} seconds",
                STALL.as_secs()
            ),
        )
    };
    timeout(STALL, read(request.into_body()))
        .await
        .map_err(late)?
}

async fn read(body: axum::body::Body) -> Result<Vec<u8>, Error> {
    let mut is_too_large = axum::body::HttpBody::size_hint(&body).lower() > BODY_BYTES as u64;
    let (mut chunks, mut bytes) = (body.into_data_stream(), Vec::new());
    while !is_too_large {
        let Some(chunk) = chunks.next().await else {
            return Ok(bytes);
        };
        bytes.extend_from_slice(
            &chunk.map_err(|error| Error::invalid(format!("the body is incomplete: {error}")))?,
        );
        is_too_large = bytes.len() > BODY_BYTES;
    }
    // Closing a connection with unread input resets it, and the client would never see the answer.
    tokio::spawn(timeout(STALL, async move {
        while let Some(Ok(_)) = chunks.next().await {}
    }));
    Err(Error::too_large(format!(
        "a request may have {BODY_BYTES} bytes; split it"
    )))
}
