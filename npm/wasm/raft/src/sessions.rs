//! Commands that are executed once, for state machines in JavaScript.

use std::sync::Arc;

use js_sys::{Function, Uint8Array};
use quorate_raft::sessions::{self, Call, Command, Limits, Outcome, SessionError};
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};

use quorate_wasm::argument::{self, Fields, shown};
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::plain::{as_optional_bytes, plain};

/// A table of client sessions, which makes each command execute at most once. It is part of the replicated
/// state.
///
/// A client opens a session, numbers its commands from 1, and resends a command that gets no reply. Every
/// member passes every payload to `apply`. A duplicate receives the stored reply.
#[wasm_bindgen]
#[derive(Debug)]
pub struct Sessions {
    sessions: sessions::Sessions,
}

#[wasm_bindgen]
impl Sessions {
    /// Creates an empty table. All members must use the same limits.
    #[wasm_bindgen(constructor)]
    pub fn new(
        #[wasm_bindgen(unchecked_optional_param_type = "SessionLimits")] limits: &JsValue,
    ) -> Result<Sessions, QuorateError> {
        let mut kept = Limits::default();
        if !limits.is_undefined() {
            let known = ["maxSessions", "maxReplies", "maxReplyBytes"];
            let fields = Fields::of(limits, "limits", &known)?;
            let limit = |key: &'static str, default| -> Result<u64, QuorateError> {
                let limit = argument::optional_whole(&fields.get(key)?, &format!("limits.{key}"))?;
                Ok(limit.unwrap_or(default))
            };
            kept = Limits {
                max_sessions: limit("maxSessions", kept.max_sessions)?,
                max_replies: limit("maxReplies", kept.max_replies)?,
                max_reply_bytes: limit("maxReplyBytes", kept.max_reply_bytes)?,
            };
        }
        let sessions = sessions::Sessions::new(kept);
        Ok(Self { sessions })
    }

    /// Applies the payload of the committed entry at `index`. For a new command, it calls `execute`, which
    /// must return the reply as bytes. If `execute` throws, the error propagates, and the command counts as
    /// executed with an empty reply.
    #[wasm_bindgen(unchecked_return_type = "SessionOutcome")]
    pub fn apply(
        &mut self,
        #[wasm_bindgen(unchecked_param_type = "number")] index: &JsValue,
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] payload: &JsValue,
        #[wasm_bindgen(unchecked_param_type = "(command: Bytes) => Uint8Array")] execute: &JsValue,
    ) -> Result<JsValue, JsValue> {
        let index = argument::whole(index, "index")?;
        let payload = argument::bytes(payload, "payload")?;
        let Some(execute) = execute.dyn_ref::<Function>() else {
            let what = format!("execute must be a function, not {}", shown(execute));
            return Err(QuorateError::bad_argument(what).into());
        };
        let command = Command::decode(&payload)
            .map_err(|error| QuorateError::new(Code::BadBytes, error.to_string()))?;
        let mut thrown = None;
        let outcome = self.sessions.apply(index, command, |command| {
            let reply = execute.call1(&JsValue::UNDEFINED, &Uint8Array::from(command).into());
            let reply = reply
                .and_then(|reply| Ok(argument::bytes(&reply, "the result of `execute`")?))
                .map_err(|error| thrown = Some(error));
            reply.map_or_else(|()| Arc::default(), Into::into)
        });
        if let Some(thrown) = thrown {
            return Err(thrown);
        }
        if let Err(error @ SessionError::IndexOutOfOrder { .. }) = outcome {
            return Err(QuorateError::bad_argument(error.to_string()).into());
        }
        Ok(plain(&Shown::from(outcome))?)
    }

    /// Returns the payload that opens a session. The index of its log entry becomes the session ID.
    ///
    /// It is the same for every client. To find your own entry, put a unique request ID before each payload, and
    /// remove it before `apply`.
    #[wasm_bindgen(js_name = openPayload, unchecked_return_type = "Bytes")]
    pub fn open_payload() -> Vec<u8> {
        Command::Open.encode().to_vec()
    }

    /// Returns the payload of a command in a session.
    #[wasm_bindgen(js_name = callPayload, unchecked_return_type = "Bytes")]
    pub fn call_payload(
        #[wasm_bindgen(unchecked_param_type = "SessionCall")] call: &JsValue,
    ) -> Result<Vec<u8>, QuorateError> {
        let known = ["session", "sequence", "acknowledged", "command"];
        let fields = Fields::of(call, "call", &known)?;
        let sequence = argument::whole(&fields.get("sequence")?, "call.sequence")?;
        if sequence == 0 {
            let what = "call.sequence must be at least 1";
            return Err(QuorateError::bad_argument(what));
        }
        let acknowledged = fields.get("acknowledged")?;
        let call = Call {
            session: argument::whole(&fields.get("session")?, "call.session")?,
            sequence,
            acknowledged: argument::optional_whole(&acknowledged, "call.acknowledged")?
                .unwrap_or(0),
            payload: &argument::bytes(&fields.get("command")?, "call.command")?,
        };
        Ok(Command::Call(call).encode().to_vec())
    }

    /// Returns the payload that closes a session.
    #[wasm_bindgen(js_name = closePayload, unchecked_return_type = "Bytes")]
    pub fn close_payload(
        #[wasm_bindgen(unchecked_param_type = "number")] session: &JsValue,
    ) -> Result<Vec<u8>, QuorateError> {
        let session = argument::whole(session, "session")?;
        Ok(Command::Close { session }.encode().to_vec())
    }

    /// Serializes the table for a snapshot.
    #[wasm_bindgen(unchecked_return_type = "Bytes")]
    pub fn encode(&self) -> Vec<u8> {
        self.sessions.encode()
    }

    /// Loads the result of `encode`.
    pub fn decode(
        #[wasm_bindgen(unchecked_param_type = "Uint8Array")] bytes: &JsValue,
    ) -> Result<Sessions, QuorateError> {
        let bytes = argument::bytes(bytes, "bytes")?;
        let sessions = sessions::Sessions::decode(&bytes)
            .map_err(|error| QuorateError::new(Code::BadBytes, error.to_string()))?;
        Ok(Self { sessions })
    }
}

/// What a command led to.
#[derive(Default, Serialize)]
struct Shown {
    outcome: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    session: Option<u64>,
    #[serde(
        skip_serializing_if = "Option::is_none",
        serialize_with = "as_optional_bytes"
    )]
    reply: Option<Vec<u8>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<String>,
}

impl From<Result<Outcome, SessionError>> for Shown {
    fn from(outcome: Result<Outcome, SessionError>) -> Self {
        let reply = outcome.as_ref().ok().and_then(Outcome::reply);
        let shown = Self {
            reply: reply.map(<[u8]>::to_vec),
            message: outcome.as_ref().err().map(ToString::to_string),
            ..Self::default()
        };
        let outcome = match outcome {
            Ok(Outcome::Opened { session, .. }) => {
                return Self {
                    outcome: "opened",
                    session: Some(session),
                    ..shown
                };
            }
            Ok(Outcome::Executed { .. }) => "executed",
            Ok(Outcome::Repeated { .. }) => "repeated",
            Ok(Outcome::Acknowledged) => "acknowledged",
            Ok(Outcome::Closed) => "closed",
            Err(SessionError::Expired { .. }) => "expired",
            Err(SessionError::OutOfOrder { .. }) => "out_of_order",
            Err(SessionError::NeverReplied { .. }) => "never_replied",
            Err(SessionError::TooManyReplies { .. }) => "too_many_replies",
            Err(SessionError::IndexOutOfOrder { .. }) => "refused",
        };
        Self { outcome, ..shown }
    }
}
