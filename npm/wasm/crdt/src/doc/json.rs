//! Data and changes on their way to JavaScript, as JSON text.

use js_sys::{Array, Uint8Array};
use quorate_crdt::doc::{Json, Patch, Place, Step, TextOp};
use wasm_bindgen::JsValue;

use super::address::id;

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
pub(super) fn changes(patches: &[Patch]) -> Json {
    let mut json = Json::default();
    for Patch {
        change,
        from,
        to,
        text,
        ..
    } in patches
    {
        json.text
            .push_str(if json.text.is_empty() { "[{" } else { ",{" });
        put_path(&mut json, "\"path\":[", &change.path, &|json, name, _| {
            json.push_text(&id(name));
        });
        if change
            .path
            .iter()
            .any(|step| matches!(step, Step::Item { .. }))
        {
            let spliced = to.or(*from);
            let last = change.path.last();
            put_path(&mut json, ",\"at\":[", &change.path, &|json, _, step| {
                let Step::Item { index, .. } = step else {
                    return;
                };
                let is_last = last.is_some_and(|last| std::ptr::eq(last, step));
                put_number(json, "", spliced.filter(|_| is_last).or(*index));
            });
            if let Some(Step::Item { index, .. }) = last {
                put_number(&mut json, ",\"index\":", *index);
                put_number(&mut json, ",\"from\":", to.and(*from));
            }
        }
        for (name, value) in [(",\"old\":", &change.old), (",\"new\":", &change.new)] {
            if let Some(value) = value {
                json.text.push_str(name);
                json.push(value);
            }
        }
        if !text.is_empty() {
            put_delta(&mut json, ",\"delta\":[{", text);
        }
        json.text.push('}');
    }
    json.text.push(']');
    json
}

/// The address of a text in hexadecimal, and its delta.
pub(super) fn text_change(place: &Place, ops: &[TextOp]) -> Json {
    let mut json = Json::default();
    json.text.push('[');
    json.push_text(&id(&place.address()));
    put_delta(&mut json, ",[{", ops);
    json.text.push(']');
    json
}

fn put_delta(json: &mut Json, start: &str, ops: &[TextOp]) {
    for (index, op) in ops.iter().enumerate() {
        json.text.push_str(if index == 0 { start } else { "},{" });
        match op {
            TextOp::Retain(length) => put_number(json, "\"retain\":", Some(*length)),
            TextOp::Delete(length) => put_number(json, "\"delete\":", Some(*length)),
            TextOp::Insert(string) => {
                json.text.push_str("\"insert\":");
                json.push_text(string);
            }
        }
    }
    json.text.push_str("}]");
}

fn put_path(
    json: &mut Json,
    start: &str,
    path: &[Step],
    put_item: &dyn Fn(&mut Json, &[u8], &Step),
) {
    for (depth, step) in path.iter().enumerate() {
        json.text.push_str(if depth == 0 { start } else { "," });
        match step {
            Step::Name(name) => json.push_text(name),
            Step::Item { name, .. } => put_item(json, name, step),
        }
    }
    json.text.push(']');
}

fn put_number(json: &mut Json, prefix: &str, number: Option<usize>) {
    if let Some(number) = number {
        json.text.push_str(prefix);
        json.text.push_str(&number.to_string());
    }
}
