//! The example document, and the script that edits it until the visitor takes over.

use std::collections::VecDeque;

use quorate_base::Micros;
use quorate_doc::doc::{Doc, DocError, Held, Json, Key, Place, Shape};

use crate::protocol::{Action, Device, Edit, Step};
use crate::splice::Splice;

pub(super) const TITLE: &str = "Camping trip";
/// The wall clock at the start. It is fixed, so that a link gives the same bytes every time.
pub(super) const START_MS: u64 = 1_780_000_000_000;
pub(super) const DONE: Key<'static> = Key::Name("done");
const NOTE: &str = "Meet at the lake Friday.";
const PHONE: Device = 0;
const LAPTOP: Device = 1;
const TABLET: Device = 2;
const KEYSTROKE_MS: u32 = 70;

pub(super) fn note() -> Place {
    Place::new("note", Shape::Text).expect("a valid name")
}

pub(super) fn checklist() -> Place {
    Place::new("checklist", Shape::List).expect("a valid name")
}

/// Returns the map that an item of the checklist holds.
pub(super) fn fields(item: &[u8]) -> Place {
    let fields = checklist().within(Key::Item(item), Shape::Map);
    fields.expect("two levels are allowed")
}

/// Writes the first contents, and returns the IDs of the items.
pub(super) fn fill(doc: &mut Doc, now: Micros) -> Result<Vec<Vec<u8>>, DocError> {
    doc.insert_text_utf16(now, &note(), 0, NOTE)?;
    let mut items = Vec::new();
    for title in ["Tent", "Stove", "Coffee"] {
        items.push(add_item(doc, now, title)?);
    }
    Ok(items)
}

pub(super) fn add_item(doc: &mut Doc, now: Micros, title: &str) -> Result<Vec<u8>, DocError> {
    let mut json = Json::default();
    json.push_text(&title.replace(char::is_control, " "));
    let fields = [
        ("title", Held::Json(&json.text)),
        ("done", Held::Json("false")),
    ];
    doc.insert_map(now, &checklist(), doc.length(&checklist()), &fields)
}

pub(super) fn title_of(doc: &Doc, item: &[u8]) -> String {
    let Some(Held::Json(json)) = doc.get(&fields(item), Key::Name("title")) else {
        return String::new();
    };
    // Without control characters, only quotes and backslashes are escaped.
    let (mut title, mut characters) = (String::new(), json[1..json.len() - 1].chars());
    while let Some(character) = characters.next() {
        title.extend(if character == '\\' {
            characters.next()
        } else {
            Some(character)
        });
    }
    title
}

/// Tablet goes offline, and both sides edit. The last step reconnects it.
pub(super) fn script() -> VecDeque<Step> {
    let mut steps = VecDeque::new();
    let mut then = |after_ms, action| steps.push_back(Step { after_ms, action });
    let typing = |device, start, deleted, inserted: &str| {
        let splice = Splice {
            start,
            deleted,
            inserted: inserted.to_owned(),
        };
        Action::Edit(device, Edit::Type(vec![splice]))
    };
    then(900, Action::Connect(TABLET, false));
    then(700, typing(LAPTOP, 17, 6, "Sunday"));
    let (map, mut after_ms) = (" Bring a map.", 1_100);
    for index in 0..map.len() {
        then(
            after_ms,
            typing(TABLET, NOTE.len() + index, 0, &map[index..=index]),
        );
        after_ms = KEYSTROKE_MS;
    }
    then(500, typing(PHONE, NOTE.len(), 0, " I drive."));
    then(1_100, Action::Edit(TABLET, Edit::Check(1, true)));
    then(2_400, Action::Connect(TABLET, true));
    steps
}
