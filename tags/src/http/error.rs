//! Errors as responses, each with a stable code.

use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use quorate_node::tags::{TagError, TagStoreError};
use serde::Serialize;

#[derive(Debug, Serialize)]
pub(super) struct Error {
    #[serde(skip)]
    status: StatusCode,
    code: &'static str,
    message: String,
    /// That of a write which was applied nevertheless.
    #[serde(skip_serializing_if = "Option::is_none")]
    token: Option<String>,
}

impl Error {
    pub(super) fn new(status: StatusCode, code: &'static str, message: impl Into<String>) -> Self {
        Self {
            status,
            code,
            message: message.into(),
            token: None,
        }
    }

    pub(super) fn invalid(message: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, "invalid", message)
    }

    pub(super) fn too_large(message: impl Into<String>) -> Self {
        Self::new(StatusCode::PAYLOAD_TOO_LARGE, "too_large", message)
    }

    pub(super) fn busy(what: &str) -> Self {
        Self::new(
            StatusCode::SERVICE_UNAVAILABLE,
            "busy",
            format!("this node has too many {what}; try again, or use another node"),
        )
    }

    pub(super) fn stopping() -> Self {
        Self::not_ready("this node is stopping; use another")
    }

    pub(super) fn catching_up() -> Self {
        Self::not_ready("this node is catching up with its peers; try again, or use another node")
    }

    pub(super) fn not_ready(message: &str) -> Self {
        Self::new(StatusCode::SERVICE_UNAVAILABLE, "not_ready", message)
    }

    pub(super) fn late(code: &'static str, message: impl Into<String>) -> Self {
        Self::new(StatusCode::GATEWAY_TIMEOUT, code, message)
    }
}

impl From<TagError> for Error {
    fn from(error: TagError) -> Self {
        let (status, code) = match &error {
            TagError::Store(TagStoreError::NotReady) | TagError::Removed => {
                (StatusCode::SERVICE_UNAVAILABLE, "not_ready")
            }
            TagError::Store(TagStoreError::ReadOnly) => {
                let message =
                    "this node cannot write to its disk, which may be full; use another node";
                return Self::new(StatusCode::SERVICE_UNAVAILABLE, "read_only", message);
            }
            TagError::Store(TagStoreError::NotStored { .. }) | TagError::Stopped => {
                (StatusCode::INTERNAL_SERVER_ERROR, "unknown_outcome")
            }
            TagError::Store(TagStoreError::TooLarge {
                what, bytes, limit, ..
            }) => {
                return Self::too_large(format!(
                    "the {what} counts as {bytes} bytes, and the limit is {limit}; split it"
                ));
            }
            TagError::CutOff { .. } => (StatusCode::GATEWAY_TIMEOUT, "cut_off"),
            TagError::TooFewCopies { token, .. } => {
                return Self {
                    token: Some(token.to_string()),
                    ..Self::late("too_few_copies", error.to_string())
                };
            }
            TagError::Store(TagStoreError::ForeignToken) => {
                (StatusCode::BAD_REQUEST, "foreign_token")
            }
            TagError::Store(_) | TagError::Members(_) => (StatusCode::BAD_REQUEST, "invalid"),
            _ => (StatusCode::INTERNAL_SERVER_ERROR, "internal"),
        };
        Self::new(status, code, error.to_string())
    }
}

impl IntoResponse for Error {
    fn into_response(self) -> Response {
        let mut response = (self.status, super::respond(&self)).into_response();
        let hint = match self.status {
            StatusCode::UNAUTHORIZED => Some((header::WWW_AUTHENTICATE, "Bearer")),
            StatusCode::SERVICE_UNAVAILABLE => Some((header::RETRY_AFTER, "1")),
            _ => None,
        };
        response
            .headers_mut()
            .extend(hint.map(|(name, value)| (name, HeaderValue::from_static(value))));
        response
    }
}
