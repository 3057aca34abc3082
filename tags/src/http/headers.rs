//! The response headers that let clients and proxies use any node safely.

use axum::http::{HeaderName, HeaderValue, StatusCode, header};
use axum::response::Response;

use super::Server;

/// The size of a download. A proxy can drop `Content-Length`, and can end a broken body as if it were complete.
pub(crate) const OBJECTS: HeaderName = HeaderName::from_static("quorate-objects");
pub(crate) const BYTES: HeaderName = HeaderName::from_static("quorate-bytes");
/// The tokens of a read. They are not in the body, where a client would take them for the token of a write.
const TOKEN: HeaderName = HeaderName::from_static("quorate-token");

pub(super) fn add(server: &Server, shows_tags: bool, response: &mut Response) {
    // That an object is missing is also something that the client has seen.
    let is_answer = matches!(response.status(), StatusCode::OK | StatusCode::NOT_FOUND);
    let headers = response.headers_mut();
    if shows_tags && is_answer {
        headers.insert(
            TOKEN,
            server.read_token().try_into().expect("a token is ASCII"),
        );
    }
    // Some proxies cache a response that does not forbid it.
    headers
        .entry(header::CACHE_CONTROL)
        .or_insert(HeaderValue::from_static("no-store"));
    // A connection that stayed in a pool could be closed just as it is used again.
    if server.shutdown.draining.is_cancelled() {
        headers.insert(header::CONNECTION, HeaderValue::from_static("close"));
    }
}
