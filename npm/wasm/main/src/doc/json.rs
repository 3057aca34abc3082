//! Data and changes on their way to JavaScript, as JSON text.

use js_sys::{Array, Uint8Array};
use quorate_doc::doc::{FormattedOp, Json, Patch, Place, Step, TextOp};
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

/// The changes of a step as one flat array, which is faster to parse than objects. `documents/doc/paths.js` reads it.
pub(super) fn changes(patches: &[Patch]) -> Json {
    let mut json = Json::default();
    json.text.reserve(USUAL_BYTES * patches.len());
    for patch in patches {
        let Patch {
            change,
            from,
            to,
            text,
            formatted,
            ..
        } = patch;
        let Some((last, steps)) = change.path.split_last() else {
            continue;
        };
        let (index, moved_from) = match last {
            Step::Item { index, .. } => (*index, to.and(*from)),
            Step::Name(_) => (None, None),
        };
        let flags = usize::from(index.is_some())
            | usize::from(moved_from.is_some()) << 1
            | usize::from(change.old.is_some()) << 2
            | usize::from(change.new.is_some()) << 3
            | usize::from(!text.is_empty()) << 4
            | usize::from(!patch.omits_values) << 5;
        let head = patch.shared << 12 | change.path.len() << 6 | flags;
        let open = if json.text.is_empty() { "[" } else { "," };
        put_number(&mut json, open, Some(head));
        for step in steps {
            put_step(&mut json, step, None);
        }
        put_step(&mut json, last, to.or(*from));
        put_number(&mut json, ",", index);
        put_number(&mut json, ",", moved_from);
        for value in [&change.old, &change.new] {
            if let Some(value) = value
                && !patch.omits_values
            {
                json.text.push(',');
                json.push(value);
            }
        }
        if !text.is_empty() {
            json.text.push(',');
            put_short_delta(&mut json, text, formatted);
        }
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

/// Writes a plain insertion as its index and its string, because objects are slow to parse.
fn put_short_delta(json: &mut Json, plain: &[TextOp], formatted: &[FormattedOp]) {
    let ([TextOp::RetainUtf16(index), TextOp::Insert(string)], []) = (plain, formatted) else {
        return put_delta(json, plain, formatted);
    };
    put_digits(&mut json.text, *index);
    json.text.push(',');
    json.push_text(string);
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
        TextOp::RetainUtf16(length) => put_number(json, "{\"retain\":", Some(*length)),
        TextOp::DeleteUtf16(length) => put_number(json, "{\"delete\":", Some(*length)),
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
            json.text.push_str(",\"");
            json.text.push_str(&id(name));
            json.text.push('"');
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
