//! Data and changes on their way to JavaScript, as JSON text.

use js_sys::{Array, Uint8Array};
use quorate_crdt::doc::{FormattedOp, Json, Patch, Place, Step, TextOp};
use wasm_bindgen::JsValue;

use super::address::id;

/// Most changes take no more as JSON.
const USUAL_BYTES: usize = 128;

/// Data as text; with bytes in it as an array: the pieces of the text around them, and then the bytes.
pub(super) fn show(json: &Json) -> JsValue {
    if json.bytes.is_empty() {
        return JsValue::from_str(&json.text);
    }
    let (pieces, bytes) = (Array::new(), Array::new());
    let mut from = 0;
    for (at, found) in &json.bytes {
        pieces.push(&json.text.get(from..*at).into());
        bytes.push(&Uint8Array::from(&found[..]));
        from = at + "null".len();
    }
    pieces.push(&json.text.get(from..).into());
    Array::of2(&pieces, &bytes).into()
}

/// The changes of a step as one array. `Change` in `doc/doc.js` describes the fields.
///
/// Paths are abbreviated, as `doc/paths.js` expects. `previous` leads to the container of the last change.
pub(super) fn changes(patches: &mut [Patch], previous: &mut Vec<Step>) -> Json {
    let mut json = Json::default();
    json.text.reserve(USUAL_BYTES * patches.len());
    for Patch {
        change,
        from,
        to,
        text,
        formatted,
        ..
    } in patches
    {
        let Some(last) = change.path.pop() else {
            continue;
        };
        let mut shared = 0;
        while shared < previous.len() && change.path.get(shared) == Some(&previous[shared]) {
            shared += 1;
        }
        json.text.push(if json.text.is_empty() { '[' } else { ',' });
        put_number(&mut json, "{\"path\":[", Some(shared));
        for step in &change.path[shared..] {
            put_step(&mut json, step, None);
        }
        put_step(&mut json, &last, to.or(*from));
        let is_item = |step: &Step| matches!(step, Step::Item { .. });
        let has_items = is_item(&last) || change.path.iter().any(is_item);
        json.text
            .push_str(if has_items { "],\"at\":true" } else { "]" });
        if let Step::Item { index, .. } = last {
            put_number(&mut json, ",\"index\":", index);
            put_number(&mut json, ",\"from\":", to.and(*from));
        }
        std::mem::swap(previous, &mut change.path);
        for (name, value) in [(",\"old\":", &change.old), (",\"new\":", &change.new)] {
            if let Some(value) = value {
                json.text.push_str(name);
                json.push(value);
            }
        }
        if !text.is_empty() {
            json.text.push_str(",\"delta\":");
            put_delta(&mut json, text, formatted);
        }
        json.text.push('}');
    }
    json.text.push(']');
    json
}

/// The address of a text in hexadecimal, and its delta.
pub(super) fn text_change(place: &Place, plain: &[TextOp], formatted: &[FormattedOp]) -> Json {
    let mut json = Json::default();
    json.text.push('[');
    json.push_text(&id(&place.address()));
    json.text.push(',');
    put_delta(&mut json, plain, formatted);
    json.text.push(']');
    json
}

/// Writes the formatted operations, or the plain ones if there are none.
pub(super) fn put_delta(json: &mut Json, plain: &[TextOp], formatted: &[FormattedOp]) {
    json.text.push('[');
    if formatted.is_empty() {
        for (index, op) in plain.iter().enumerate() {
            open_op(json, index, op);
            json.text.push('}');
        }
    }
    for (index, part) in formatted.iter().enumerate() {
        open_op(json, index, &part.op);
        for (index, (name, value)) in part.attributes.iter().enumerate() {
            json.text
                .push_str(if index == 0 { ",\"attributes\":{" } else { "," });
            json.push_text(name);
            json.text.push(':');
            json.text.push_str(value);
        }
        json.text.push_str(if part.attributes.is_empty() {
            "}"
        } else {
            "}}"
        });
    }
    json.text.push(']');
}

/// Writes an operation without its closing brace.
fn open_op(json: &mut Json, index: usize, op: &TextOp) {
    if index > 0 {
        json.text.push(',');
    }
    match op {
        TextOp::Retain(length) => put_number(json, "{\"retain\":", Some(*length)),
        TextOp::Delete(length) => put_number(json, "{\"delete\":", Some(*length)),
        TextOp::Insert(string) => {
            json.text.push_str("{\"insert\":");
            json.push_text(string);
        }
    }
}

/// Writes a key, or the index and the ID of an item.
fn put_step(json: &mut Json, step: &Step, spliced: Option<usize>) {
    match step {
        Step::Name(name) => {
            json.text.push(',');
            json.push_text(name);
        }
        Step::Item { name, index } => {
            put_number(json, ",", spliced.or(*index));
            json.text.push(',');
            json.push_text(&id(name));
        }
    }
}

fn put_number(json: &mut Json, prefix: &str, number: Option<usize>) {
    if let Some(number) = number {
        json.text.push_str(prefix);
        put_digits(&mut json.text, number);
    }
}

/// Unlike `to_string`, this does not allocate.
fn put_digits(text: &mut String, number: usize) {
    if number >= 10 {
        put_digits(text, number / 10);
    }
    text.push(b"0123456789"[number % 10].into());
}
