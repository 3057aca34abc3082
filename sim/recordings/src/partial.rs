//! Signs that a JSON response holds only part of the data that was asked for.

use serde_json::Value;

/// Fields that point to another page, in lower case and without punctuation.
const NEXT_PAGE: [&str; 7] = [
    "nexttoken",
    "nextpagetoken",
    "nextlink",
    "odatanextlink",
    "nextcursor",
    "nextpage",
    "hasmore",
];
/// Fields that say that the server stopped early.
const CUT_SHORT: [&str; 5] = [
    "partial",
    "ispartial",
    "timedout",
    "terminatedearly",
    "executionerrors",
];
/// Such fields are near the top of a response.
const DEPTH: usize = 5;

/// One note for each sign in `response`.
pub(crate) fn notes(response: &Value) -> Vec<String> {
    let mut notes = Vec::new();
    visit(response, DEPTH, &mut notes);
    notes
}

fn visit(value: &Value, depth: usize, notes: &mut Vec<String>) {
    match value {
        _ if depth == 0 => {}
        // Where a client has joined pages, only the last one tells whether more follow.
        Value::Array(items) => visit(items.last().unwrap_or(&Value::Null), depth - 1, notes),
        Value::Object(fields) => {
            for (name, value) in fields {
                let note = note(name, value).filter(|note| !notes.contains(note));
                notes.extend(note);
                visit(value, depth - 1, notes);
            }
        }
        _ => {}
    }
}

fn note(name: &str, value: &Value) -> Option<String> {
    let key = name.replace(['_', '.', '@'], "").to_ascii_lowercase();
    if value.is_null()
        || *value == false
        || value == ""
        || value.as_array().is_some_and(Vec::is_empty)
    {
        None
    } else if NEXT_PAGE.contains(&&*key) {
        Some(format!(
            "the response is incomplete: `{name}` points to another page. Fetch all pages, or query with a longer step"
        ))
    } else if CUT_SHORT.contains(&&*key) || key == "statuscode" && value == "PartialData" {
        Some(format!("the response is incomplete: `{name}` is {value}"))
    } else {
        (key == "warnings")
            .then(|| format!("the response may be incomplete. It has the warnings {value}"))
    }
}
