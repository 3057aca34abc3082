//! Jepsen's histories of registers and key-value stores: turns events into operations.
//!
//! `ok` means that the operation took effect, `fail` that it did not, and `info` that the outcome is unknown.
//! A failure says nothing about the register's value, even for `cas`.

mod events;
mod syntax;

use std::collections::BTreeMap;

use super::{Format, ReadError, Recorded, at, bad};
use crate::history::{Numbering, Recorder};
use crate::register::{Answer, Call, Register, Value};
use events::{Event, Function, Kind, Notation};
use syntax::Datum;

/// The key in a history of a single register.
const KEY: &str = "register";

/// Whether the text starts like JSON.
pub(super) fn is_json(text: &str) -> bool {
    Notation::of(text) == Notation::Json
}

/// Tells a key-value store from a register by its operations. Returns `None` if the text has no event.
pub(super) fn guess(text: &str) -> Option<Format> {
    let events = match events::read(text) {
        Ok(events) => events,
        Err(ReadError::Empty) => return None,
        // Reading the history reports the error.
        Err(_) => return Some(Format::Jepsen),
    };
    let is_key_value = |event: &Event<'_>| {
        matches!(
            event.function,
            Function::Get | Function::Put | Function::Append
        )
    };
    if events.iter().any(is_key_value) {
        return Some(Format::KeyValue);
    }
    Some(Format::Jepsen)
}

/// Reads a history whose registers start with `initial`, which is also what `nil` stands for.
pub(super) fn read(text: &str, initial: Option<Value>) -> Result<(Recorded, Numbering), ReadError> {
    let events = events::read(text)?;
    let numbering = if events.is_sorted_by(|a, b| a.line < b.line) {
        Numbering::Lines
    } else {
        Numbering::Events
    };
    let mut builder = Builder {
        register: Register { initial },
        numbering,
        recorder: Recorder::default(),
    };
    let mut open: BTreeMap<u64, &Event<'_>> = BTreeMap::new();
    for (event, next) in events.iter().zip(successors(&events)) {
        let invocation = open.remove(&event.process);
        if event.kind == Kind::Invoke {
            builder.invoke(event, next, invocation)?;
            open.insert(event.process, event);
        } else {
            builder.complete(event, invocation)?;
        }
    }
    let history = builder.recorder.finish();
    Ok((Recorded::Registers(builder.register, history), numbering))
}

/// For each event, the next event of the same process.
fn successors<'a>(events: &'a [Event<'a>]) -> impl Iterator<Item = Option<&'a Event<'a>>> {
    let mut later = BTreeMap::new();
    let next = events
        .iter()
        .rev()
        .map(|event| later.insert(event.process, event));
    next.collect::<Vec<_>>().into_iter().rev()
}

/// A history that is being read.
struct Builder {
    register: Register,
    numbering: Numbering,
    recorder: Recorder<Call, Answer>,
}

impl Builder {
    fn invoke(
        &mut self,
        event: &Event<'_>,
        next: Option<&Event<'_>>,
        open: Option<&Event<'_>>,
    ) -> Result<(), ReadError> {
        let process = event.process;
        if let (Some(open), Numbering::Events) = (open, self.numbering) {
            let what = format!(
                "process {process} invokes again before event {} completes",
                open.number
            );
            return Err(self.error(event, &what));
        }
        let (key, value) = split_key(event);
        // Some tests name the key of a read only in its result.
        let result = next.filter(|next| event.function.is_read() && next.kind == Kind::Ok);
        let key = key.or_else(|| split_key(result?).0);
        let key = key.as_deref().unwrap_or(KEY).into();
        let call = self.call(event, value)?;
        let called = self.recorder.call(self.position(event), process, key, call);
        called.map_err(at(event.line))
    }

    fn complete(
        &mut self,
        event: &Event<'_>,
        invocation: Option<&Event<'_>>,
    ) -> Result<(), ReadError> {
        let (position, process) = (self.position(event), event.process);
        match invocation {
            Some(invocation) if !self.matches(event, invocation)? => {
                let (unit, called) = (self.numbering.unit(), self.position(invocation));
                let what = format!(
                    "process {process} completes a different operation than it invoked at {unit} \
                     {called}"
                );
                return Err(self.error(event, &what));
            }
            None if self.numbering == Numbering::Events => {
                let what =
                    format!("process {process} has no open operation; an invocation is missing");
                return Err(self.error(event, &what));
            }
            _ => {}
        }
        let ended = match (event.kind, event.function.is_read()) {
            (Kind::Ok, true) => {
                let found = self.value(event, split_key(event).1.unwrap_or(&Datum::Nil))?;
                self.recorder
                    .answer(position, process, Answer::Found(found))
            }
            (Kind::Ok, false) => self.recorder.answer(position, process, Answer::Done),
            (Kind::Info, false) => self.recorder.give_up(position, process),
            // A read without a result has no effect either.
            _ => self.recorder.refuse(position, process),
        };
        ended.map_err(at(event.line))
    }

    /// Whether a completion agrees with its invocation in everything that it repeats.
    fn matches(&self, event: &Event<'_>, invocation: &Event<'_>) -> Result<bool, ReadError> {
        if event.function != invocation.function {
            return Ok(false);
        }
        let open = self.recorder.open_operation(event.process);
        let Some(open) = open.filter(|_| event.kind == Kind::Ok) else {
            return Ok(true);
        };
        let (key, value) = split_key(event);
        let is_repeated = value.is_some_and(|value| *value != Datum::Nil);
        Ok(key.is_none_or(|key| *key == *open.key)
            && (!is_repeated || self.call(event, value)? == open.call))
    }

    fn call(&self, event: &Event<'_>, value: Option<&Datum<'_>>) -> Result<Call, ReadError> {
        match (event.function, value) {
            (Function::Read | Function::Get, _) => Ok(Call::Read),
            (_, None) => {
                Err(self.error(event, "`value` is missing; add the value that is written"))
            }
            (Function::Write | Function::Put, Some(value)) => {
                Ok(Call::Write(self.value(event, value)?))
            }
            (Function::Append, Some(Datum::Text(text))) => Ok(Call::Append(text.as_ref().into())),
            (Function::Append, _) => {
                Err(self.error(event, "the value of `append` must be a string"))
            }
            (Function::Cas, Some(Datum::Sequence(pair))) if pair.len() == 2 => {
                Ok(Call::CompareAndSet {
                    expected: self.value(event, &pair[0])?,
                    new: self.value(event, &pair[1])?,
                })
            }
            (Function::Cas, _) => Err(self.error(
                event,
                "the value of `cas` must be [expected new] or [key [expected new]]",
            )),
        }
    }

    fn value(&self, event: &Event<'_>, datum: &Datum<'_>) -> Result<Option<Value>, ReadError> {
        match datum {
            Datum::Nil => Ok(self.register.initial.clone()),
            Datum::Integer(number) => Ok(Some(Value::Integer(*number))),
            Datum::Text(text) => Ok(Some(Value::Text(text.as_ref().into()))),
            Datum::Token(token) => Ok(Some(Value::Text((*token).into()))),
            Datum::Sequence(_) | Datum::Set(_) | Datum::Map(_) => Err(self.error(
                event,
                "a register cannot hold a collection; use nil, a number, a string or a keyword",
            )),
        }
    }

    fn position(&self, event: &Event<'_>) -> u64 {
        match self.numbering {
            Numbering::Lines => event.line,
            Numbering::Events => event.number,
        }
    }

    fn error(&self, event: &Event<'_>, what: &str) -> ReadError {
        match self.numbering {
            Numbering::Lines => bad(event.line, what),
            Numbering::Events => bad(event.line, format!("event {}: {what}", event.number)),
        }
    }
}

/// The key and the value of an event. The key is a field of its own, or the first item of `[key value]`.
fn split_key<'a>(event: &'a Event<'a>) -> (Option<String>, Option<&'a Datum<'a>>) {
    match (&event.key, event.value.as_ref()) {
        (Some(Datum::Text(key)), value) => (Some(key.to_string()), value),
        (Some(key), value) => (Some(key.to_string()), value),
        // `[1 2]` is the argument of a `cas` without a key. With a key it is `[key [1 2]]`.
        (None, Some(Datum::Sequence(pair)))
            if pair.len() == 2
                && (event.function != Function::Cas || matches!(pair[1], Datum::Sequence(_))) =>
        {
            (Some(pair[0].to_string()), Some(&pair[1]))
        }
        (None, value) => (None, value),
    }
}
