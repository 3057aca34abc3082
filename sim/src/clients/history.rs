//! Converts the clients' operations into a history for the independent linearizability checker.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_lincheck::{Answer, Call, History, Recorder, Value};

use super::{Client, Operations, Performed};
use crate::machine::{Operation, Reply};

/// The start or the end of an operation.
#[derive(Clone, Copy, Debug)]
enum Endpoint<'a> {
    Call(NodeId, Operation),
    Return(&'a Performed),
}

/// Returns the history of all operations. It includes those still in flight, because they may have taken effect.
///
/// Within one instant, returns are ordered before calls. No message arrives in the instant in which it is sent, so an
/// operation called at that instant takes effect later, and one that returns took effect earlier.
pub(crate) fn history(operations: &Operations, clients: &[Client]) -> History<Call, Answer> {
    let mut endpoints: Vec<(Micros, Endpoint<'_>)> = Vec::new();
    for performed in operations.iter() {
        let call = Endpoint::Call(performed.client, performed.operation);
        endpoints.push((performed.invoked_at, call));
        endpoints.push((performed.returned_at, Endpoint::Return(performed)));
    }
    for client in clients {
        if let Some((operation, since)) = client.in_flight() {
            endpoints.push((since, Endpoint::Call(client.id(), operation)));
        }
    }
    endpoints.sort_by_key(|&(at, endpoint)| {
        let is_call = matches!(endpoint, Endpoint::Call(..));
        (at, is_call)
    });
    let mut recorder = Recorder::default();
    for (position, (_, endpoint)) in (1..).zip(endpoints) {
        let result = match endpoint {
            Endpoint::Call(client, operation) => {
                let key: Arc<str> = format!("k{}", operation.key()).into();
                recorder.call(position, client.0, key, to_call(operation))
            }
            Endpoint::Return(performed) => match performed.outcome {
                Some((reply, _)) => recorder.answer(position, performed.client.0, to_answer(reply)),
                None => recorder.give_up(position, performed.client.0),
            },
        };
        result.expect("a client does one thing at a time");
    }
    recorder.finish()
}

fn to_call(operation: Operation) -> Call {
    match operation {
        Operation::Put { value, .. } => Call::Write(to_value(Some(value))),
        Operation::CompareAndSet {
            expected, value, ..
        } => Call::CompareAndSet {
            expected: to_value(expected),
            new: to_value(Some(value)),
        },
        Operation::Get { .. } => Call::Read,
    }
}

fn to_answer(reply: Reply) -> Answer {
    match reply {
        Reply::Written => Answer::Done,
        Reply::Mismatch => Answer::Different,
        Reply::Value(value) => Answer::Found(to_value(value)),
    }
}

fn to_value(value: Option<u64>) -> Option<Value> {
    value.map(|value| Value::Integer(value.into()))
}
