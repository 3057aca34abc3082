//! Access control, with tokens for everything and tokens for reads.

use std::net::IpAddr;
use std::sync::atomic::Ordering;

use axum::extract::Request;
use axum::http::uri::Authority;
use axum::http::{Method, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use sha2::{Digest, Sha256};

use super::request::refuse_preconditions;
use super::{Error, State, headers};

/// The reads that take a body.
const POSTED_READS: [&str; 5] = ["/read", "/query", "/facets", "/names", "/changes"];

/// Only its name tells a cluster from another. Two with the default name would take each other's nodes and backups.
pub(crate) const UNNAMED: &str = "a node with peers needs --cluster, with a name that no other cluster has; \
    to keep data that was stored without that option, pass --cluster local";

/// Tokens are kept as hashes, so the time of a comparison reveals nothing about them.
pub(crate) struct Access {
    full: Vec<[u8; 32]>,
    reading: Vec<[u8; 32]>,
    /// Whether the operator has set both a secret and a token.
    pub(super) is_protected: bool,
    /// Whether the operator has named the cluster.
    pub(crate) may_have_peers: bool,
}

impl Access {
    pub(crate) fn new(full: &[&String], reading: &[&String], has_secret: bool) -> Self {
        Self {
            full: full.iter().map(|token| hash(token)).collect(),
            reading: reading.iter().map(|token| hash(token)).collect(),
            is_protected: has_secret && !full.is_empty(),
            may_have_peers: false,
        }
    }

    fn check(&self, request: &Request) -> Result<(), Error> {
        let field = |name| {
            request
                .headers()
                .get(name)
                .map(|value| value.to_str().unwrap_or_default())
        };
        let forbidden = |message| Err(Error::new(StatusCode::FORBIDDEN, "forbidden", message));
        let (path, is_get) = (
            request.uri().path(),
            matches!(*request.method(), Method::GET | Method::HEAD),
        );
        if self.full.is_empty() {
            // Any web page can send requests to loopback, and can read them through a name that it points there.
            let is_local =
                field(header::ORIGIN).is_none() && field(header::HOST).is_none_or(is_loopback);
            return if is_local {
                Ok(())
            } else {
                forbidden(
                    "web pages and other host names need a token; start the server with --token",
                )
            };
        }
        let credentials = field(header::AUTHORIZATION).and_then(|value| value.split_once(' '));
        let token = credentials
            .filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"))
            .map(|(_, token)| hash(token.trim()));
        let is_among = |known: &[_]| token.is_some_and(|token| known.contains(&token));
        if is_among(&self.full) || is_get && matches!(path, "/ready" | "/openapi.json") {
            Ok(())
        } else if !is_among(&self.reading) {
            Err(Error::new(
                StatusCode::UNAUTHORIZED,
                "unauthorized",
                "the access token is missing or wrong; send `Authorization: Bearer TOKEN`",
            ))
        } else if is_get && path != "/backup" || POSTED_READS.contains(&path) {
            // A backup is more than a read, because it can have deleted values.
            Ok(())
        } else {
            forbidden("this token allows only reads")
        }
    }
}

pub(super) async fn guard(server: State, request: Request, next: Next) -> Response {
    let method = request.method().clone();
    let path = request.uri().path();
    let shows_tags = method == Method::POST && POSTED_READS.contains(&path)
        || method.is_safe() && (path.starts_with("/objects/") || path == "/export");
    let mut checked = server.access.check(&request);
    if !method.is_safe() && !shows_tags {
        checked = checked.and_then(|()| refuse_preconditions(request.headers()));
    }
    let mut response = match checked {
        Ok(()) if server.shutdown.refuses_requests() => Error::stopping().into_response(),
        Ok(()) => next.run(request).await,
        Err(error) => error.into_response(),
    };
    headers::add(&server, shows_tags, &mut response);
    let status = response.status().as_u16();
    // The path stays out of the log, because erasure could not remove its key from there.
    tracing::debug!(%method, status, "answered a request");
    server.responses[usize::from(status / 100)].fetch_add(1, Ordering::Relaxed);
    response
}

/// Returns whether a host, with or without a port, is this machine.
pub(crate) fn is_loopback(address: &str) -> bool {
    address.parse::<Authority>().is_ok_and(|address| {
        let ip = address.host().trim_matches(['[', ']']).parse::<IpAddr>();
        address.host().eq_ignore_ascii_case("localhost") || ip.is_ok_and(|ip| ip.is_loopback())
    })
}

fn hash(token: &str) -> [u8; 32] {
    Sha256::digest(token).into()
}
