//! Writes histories as JSON Lines, to test the reader.

use std::collections::{BTreeMap, BTreeSet};

use quorate_lincheck::{Answer, Call, History, Value, VersionedAnswer, VersionedCall};
use serde_json::{Value as Json, json};

/// Serializes a register history as JSON Lines, one event per line.
pub(super) fn to_jsonl(history: &History<Call, Answer>) -> String {
    write(
        history,
        |call| match call {
            Call::Read => json!({"op": "read"}),
            Call::Write(value) => json!({"op": "write", "value": to_json(value.as_ref())}),
            Call::CompareAndSet { expected, new } => json!({
                "op": "cas",
                "expected": to_json(expected.as_ref()),
                "value": to_json(new.as_ref()),
            }),
            Call::Append(tail) => json!({"op": "append", "value": &**tail}),
        },
        |answer| match answer {
            Answer::Done => json!({"type": "ok"}),
            Answer::Found(found) => json!({"type": "ok", "value": to_json(found.as_ref())}),
            Answer::Different => json!({"type": "fail"}),
        },
    )
}

/// Serializes a history of versioned registers as JSON Lines, one event per line.
pub(super) fn versioned_to_jsonl(history: &History<VersionedCall, VersionedAnswer>) -> String {
    write(
        history,
        |call| match call {
            VersionedCall::Get => json!({"op": "read"}),
            VersionedCall::Put(value) => json!({"op": "write", "value": to_json(value.as_ref())}),
            VersionedCall::CompareAndSet { version, new } => json!({
                "op": "cas",
                "version": version,
                "value": to_json(new.as_ref()),
            }),
        },
        |answer| match answer {
            VersionedAnswer::Done { version } => versioned(json!({"type": "ok"}), *version),
            VersionedAnswer::Found { value, version } => json!({
                "type": "ok",
                "value": to_json(value.as_ref()),
                "version": version,
            }),
            VersionedAnswer::Different { version } => versioned(json!({"type": "fail"}), *version),
        },
    )
}

fn versioned(mut object: Json, version: Option<u64>) -> Json {
    if let Some(version) = version {
        object["version"] = version.into();
    }
    object
}

fn write<C, A>(
    history: &History<C, A>,
    call: impl Fn(&C) -> Json,
    answer: impl Fn(&A) -> Json,
) -> String {
    let mut events: BTreeMap<u64, Json> = BTreeMap::new();
    for operation in history.operations() {
        let mut called =
            json!({"client": operation.client, "type": "invoke", "key": &*operation.key});
        merge(&mut called, call(&operation.call));
        events.insert(operation.called_at, called);
        if let Some((at, told)) = operation.answer() {
            let mut answered = json!({"client": operation.client});
            merge(&mut answered, answer(told));
            events.insert(at, answered);
        }
    }
    let mut text = String::new();
    let mut waiting: BTreeSet<u64> = BTreeSet::new();
    for event in events.values() {
        let client = event["client"].as_u64().expect("it was put there above");
        if event["type"] != "invoke" {
            waiting.remove(&client);
        } else if !waiting.insert(client) {
            text.push_str(&json!({"client": client, "type": "info"}).to_string());
            text.push('\n');
        }
        text.push_str(&event.to_string());
        text.push('\n');
    }
    text
}

fn merge(object: &mut Json, more: Json) {
    if let (Json::Object(object), Json::Object(more)) = (object, more) {
        object.extend(more);
    }
}

fn to_json(value: Option<&Value>) -> Json {
    match value {
        None => Json::Null,
        Some(Value::Text(text)) => (&**text).into(),
        Some(Value::Integer(number)) => match (u64::try_from(*number), i64::try_from(*number)) {
            (Ok(number), _) => number.into(),
            (_, Ok(number)) => number.into(),
            _ => number.to_string().into(),
        },
    }
}
