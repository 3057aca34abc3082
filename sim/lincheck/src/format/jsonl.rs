//! JSON lines: one event of one client a line, in the order in which they happened.
//!
//! `{"client":1,"type":"invoke","op":"write","key":"x","value":3}`, later `{"client":1,"type":"ok"}`.
//! A history in which any line has a version is one of versioned registers.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde::{Deserialize, Deserializer};
use serde_json::Value as Json;

use super::super::history::{History, Operation, Recorder};
use super::super::register::{Answer, Call, Register, Value};
use super::super::versioned::{VersionedAnswer, VersionedCall};
use super::{ReadError, Recorded, at, bad, lines};

/// One line.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Event {
    client: u64,
    #[serde(rename = "type")]
    kind: Kind,
    op: Option<Op>,
    key: Option<String>,
    /// `None` if it is not there, which differs from `null`.
    #[serde(default, deserialize_with = "present")]
    value: Option<Json>,
    #[serde(default, deserialize_with = "present")]
    expected: Option<Json>,
    version: Option<u64>,
    time: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Kind {
    Invoke,
    Ok,
    Fail,
    Info,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Op {
    Read,
    Write,
    Cas,
    Append,
}

/// A kind of machine whose calls and answers have a form in JSON.
trait Language {
    type Call: PartialEq;
    type Answer;

    /// What an `invoke` asks.
    fn call(event: &Event) -> Result<Self::Call, String>;

    /// What an `ok` answers.
    fn done(call: &Self::Call, event: &Event) -> Result<Self::Answer, String>;

    /// What a `fail` answers, or `None` if it says that nothing happened.
    fn failed(call: &Self::Call, event: &Event) -> Option<Self::Answer>;

    /// The name of the operation.
    fn op(call: &Self::Call) -> Op;
}

/// Registers that are compared by what they hold.
struct Plain;

/// Registers that are compared by their version.
struct WithVersions;

/// Reads the lines of a history.
pub(super) fn read(text: &str) -> Result<Recorded, ReadError> {
    let mut events = Vec::new();
    let mut last = 0;
    for (line, words) in lines(text) {
        let event: Event =
            serde_json::from_str(words).map_err(|error| bad(line, json_error(&error)))?;
        if let Some(time) = event.time {
            if time < last {
                let what =
                    format!("`time` decreases from {last} to {time}; sort the events by time");
                return Err(bad(line, what));
            }
            last = time;
        }
        events.push((line, event));
    }
    if events.is_empty() {
        return Err(ReadError::Empty);
    }
    if events.iter().any(|(_, event)| event.version.is_some()) {
        return Ok(Recorded::Versioned(record::<WithVersions>(&events)?));
    }
    let history = record::<Plain>(&events)?;
    Ok(Recorded::Registers(Register::default(), history))
}

fn record<L: Language>(events: &[(u64, Event)]) -> Result<History<L::Call, L::Answer>, ReadError> {
    let mut recorder = Recorder::default();
    let mut keys: BTreeSet<Arc<str>> = BTreeSet::new();
    for (line, event) in events {
        take::<L>(&mut recorder, &mut keys, *line, event)?;
    }
    Ok(recorder.finish())
}

fn take<L: Language>(
    recorder: &mut Recorder<L::Call, L::Answer>,
    keys: &mut BTreeSet<Arc<str>>,
    line: u64,
    event: &Event,
) -> Result<(), ReadError> {
    let client = event.client;
    if event.kind == Kind::Invoke {
        let call = L::call(event).map_err(|what| bad(line, what))?;
        let key = event.key.as_deref();
        let key = key.ok_or_else(|| bad(line, "`key` is missing"))?;
        let known = keys.get(key).cloned().unwrap_or_else(|| key.into());
        keys.insert(Arc::clone(&known));
        return recorder.call(line, client, known, call).map_err(at(line));
    }
    let Some(open) = recorder.open_operation(client) else {
        // There is none, so this is refused, with the reason.
        return recorder.give_up(line, client).map_err(at(line));
    };
    same::<L>(open, event).map_err(|what| bad(line, what))?;
    let ended = match event.kind {
        Kind::Ok => {
            let answer = L::done(&open.call, event).map_err(|what| bad(line, what))?;
            recorder.answer(line, client, answer)
        }
        Kind::Fail => match L::failed(&open.call, event) {
            Some(answer) => recorder.answer(line, client, answer),
            None => recorder.refuse(line, client),
        },
        Kind::Info | Kind::Invoke => recorder.give_up(line, client),
    };
    ended.map_err(at(line))
}

/// An answer need not repeat what was asked; if it does, it must be the same.
fn same<L: Language>(open: &Operation<L::Call, L::Answer>, event: &Event) -> Result<(), String> {
    let same_key = event.key.as_deref().is_none_or(|key| *key == *open.key);
    let same_op = event.op.is_none_or(|op| op == L::op(&open.call));
    if same_key && same_op {
        return Ok(());
    }
    Err(format!(
        "client {} completes a different operation than it invoked at line {}",
        event.client, open.called_at
    ))
}

impl Language for Plain {
    type Call = Call;
    type Answer = Answer;

    fn call(event: &Event) -> Result<Call, String> {
        if event.op != Some(Op::Cas) && event.expected.is_some() {
            return Err("`expected` is only valid for `cas`".into());
        }
        match event.op {
            None => Err("`op` is missing".into()),
            Some(Op::Read) if event.value.is_some() => {
                Err("a read invocation must not have `value`".into())
            }
            Some(Op::Read) => Ok(Call::Read),
            Some(Op::Write) => Ok(Call::Write(needed("value", event.value.as_ref())?)),
            Some(Op::Cas) => Ok(Call::CompareAndSet {
                expected: needed("expected", event.expected.as_ref())?,
                new: needed("value", event.value.as_ref())?,
            }),
            Some(Op::Append) => match needed("value", event.value.as_ref())? {
                Some(Value::Text(tail)) => Ok(Call::Append(tail)),
                _ => Err("the `value` of `append` must be a string".into()),
            },
        }
    }

    fn done(call: &Call, event: &Event) -> Result<Answer, String> {
        if *call == Call::Read {
            return Ok(Answer::Found(needed("value", event.value.as_ref())?));
        }
        Ok(Answer::Done)
    }

    fn failed(call: &Call, _: &Event) -> Option<Answer> {
        matches!(call, Call::CompareAndSet { .. }).then_some(Answer::Different)
    }

    fn op(call: &Call) -> Op {
        match call {
            Call::Read => Op::Read,
            Call::Write(_) => Op::Write,
            Call::CompareAndSet { .. } => Op::Cas,
            Call::Append(_) => Op::Append,
        }
    }
}

impl Language for WithVersions {
    type Call = VersionedCall;
    type Answer = VersionedAnswer;

    fn call(event: &Event) -> Result<VersionedCall, String> {
        if event.expected.is_some() {
            return Err("`cas` takes `version`, not `expected`, in a versioned history".into());
        }
        if event.op != Some(Op::Cas) && event.version.is_some() {
            return Err("only a `cas` invocation may have `version`".into());
        }
        match event.op {
            None => Err("`op` is missing".into()),
            Some(Op::Read) if event.value.is_some() => {
                Err("a read invocation must not have `value`".into())
            }
            Some(Op::Read) => Ok(VersionedCall::Get),
            Some(Op::Write) => Ok(VersionedCall::Put(needed("value", event.value.as_ref())?)),
            Some(Op::Cas) => Ok(VersionedCall::CompareAndSet {
                version: event.version.ok_or("`version` is missing")?,
                new: needed("value", event.value.as_ref())?,
            }),
            Some(Op::Append) => Err("`append` is not supported in a versioned history".into()),
        }
    }

    fn done(call: &VersionedCall, event: &Event) -> Result<VersionedAnswer, String> {
        let version = event.version;
        if *call != VersionedCall::Get {
            return Ok(VersionedAnswer::Done { version });
        }
        Ok(VersionedAnswer::Found {
            value: needed("value", event.value.as_ref())?,
            version: version.ok_or("`version` is missing")?,
        })
    }

    fn failed(call: &VersionedCall, event: &Event) -> Option<VersionedAnswer> {
        let version = event.version;
        matches!(call, VersionedCall::CompareAndSet { .. })
            .then_some(VersionedAnswer::Different { version })
    }

    fn op(call: &VersionedCall) -> Op {
        match call {
            VersionedCall::Get => Op::Read,
            VersionedCall::Put(_) => Op::Write,
            VersionedCall::CompareAndSet { .. } => Op::Cas,
        }
    }
}

/// Writes the events in order. A client that calls again without having heard of its last operation
/// has given that one up.
/// A value that must be there, though it may be `null`.
fn needed(name: &str, field: Option<&Json>) -> Result<Option<Value>, String> {
    match field {
        None => Err(format!("`{name}` is missing")),
        Some(Json::Null) => Ok(None),
        Some(Json::String(text)) => Ok(Some(Value::Text(text.as_str().into()))),
        Some(Json::Number(number)) => number
            .as_i128()
            .map(|number| Some(Value::Integer(number)))
            .ok_or_else(|| format!("`{name}`: {number} is not a 64-bit integer")),
        Some(_) => Err(format!("`{name}`: expected null, an integer or a string")),
    }
}

fn present<'de, D: Deserializer<'de>>(field: D) -> Result<Option<Json>, D::Error> {
    Json::deserialize(field).map(Some)
}

/// What is wrong with JSON; the line is known.
fn json_error(error: &serde_json::Error) -> String {
    if error.is_eof() {
        return "the line is cut off".into();
    }
    let words = error.to_string();
    let what = words.rsplit_once(" at line ");
    format!(
        "column {}: {}",
        error.column(),
        what.map_or(&*words, |(what, _)| what)
    )
}
