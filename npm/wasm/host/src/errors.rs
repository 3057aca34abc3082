//! The error codes of the package for the errors of a node.

use quorate_host::{OpenError, Refusal, RequestError, Uncertainty};
use quorate_raft::sessions::SessionError;
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::raft::damaged_journal;
use wasm_bindgen::JsValue;

use crate::open::Settings;

#[expect(clippy::needless_pass_by_value, reason = "it is passed to `map_err`")]
pub(crate) fn bad_bytes(error: impl ToString) -> QuorateError {
    QuorateError::new(Code::BadBytes, error.to_string())
}

pub(crate) fn of_open(error: OpenError, settings: &Settings) -> JsValue {
    let (class, storage) = (settings.class_name(), settings.storage_option());
    let message = match error {
        OpenError::Journal(error) => return damaged_journal(error),
        OpenError::Config(error) => return QuorateError::from(error).into(),
        OpenError::Outdated(_) => {
            return QuorateError::new(Code::Outdated, error.to_string()).into();
        }
        OpenError::Diverged(_) => {
            return QuorateError::new(Code::Diverged, error.to_string()).into();
        }
        OpenError::NotCreated => format!(
            "options.{storage} holds no node: check that it is the right one. For the first start of a new group, \
             call {class}.create. To add this node to a running group, set `join: true`. If this node has lost its \
             disk, do not create it again: remove it from its group, and add one with a new ID; or restore a backup \
             if you have one and no majority is left"
        ),
        OpenError::AlreadyCreated if settings.joins() => format!(
            "options.{storage} already holds a node: set `join: true` only for the first start, and remove it for \
             every later one"
        ),
        OpenError::AlreadyCreated => format!(
            "options.{storage} already holds a node: call {class}.create only for the first start, and {class}.open \
             for every later one"
        ),
        OpenError::OtherNode { .. } => format!("options.{storage}: {error}"),
        OpenError::Membership(_) => format!("options.{}: {error}", settings.members_option()),
        OpenError::IndexOutOfRange { .. } => error.to_string(),
        _ => return bad_bytes(error).into(),
    };
    QuorateError::bad_argument(message).into()
}

/// Returns the code and the message for a failed request.
pub(crate) fn of_request(error: &RequestError) -> (&'static str, String) {
    let code = match error {
        RequestError::Refused(refusal) => match refusal {
            Refusal::NoLeader | Refusal::MissingFounders { .. } => "no-leader",
            Refusal::NotLeader(_) => "not-leader",
            Refusal::TimedOut { .. } | Refusal::QueueFull | Refusal::DiskHangs => "busy",
            Refusal::SnapshotFailed(_) => "snapshot-failed",
            Refusal::Stopped => "closed",
            Refusal::UnsafeChange { .. } => "unsafe-change",
            Refusal::Invalid(error) => QuorateError::from(error.clone()).code().as_str(),
            _ => "bad-argument",
        },
        RequestError::Unknown(uncertainty) => match uncertainty {
            Uncertainty::TimedOut { leader } => {
                let leader = leader.map_or("unknown".into(), |leader| leader.0.to_string());
                return ("timeout", format!("{TIMED_OUT}; the leader is {leader}"));
            }
            Uncertainty::LeaderChanged { leader: None } => "no-leader",
            Uncertainty::LeaderChanged { leader: Some(id) } => {
                return ("not-leader", format!("{error}, which is node {}", id.0));
            }
            Uncertainty::Stopped => "closed",
            Uncertainty::Session(SessionError::Expired { .. }) => "session-expired",
            _ => "bad-argument",
        },
    };
    (code, error.to_string())
}

const TIMED_OUT: &str =
    "the request timed out: the command may have been executed, or may be executed later";
