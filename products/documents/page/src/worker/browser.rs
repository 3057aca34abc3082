//! The container that the devices show, as rows or as a text, and the edits that a visitor can make to it.

use quorate_base::Micros;
use quorate_crdt::Dot;
use quorate_doc::doc::{Doc, DocError, Held, Json, Key, Place, Shape};
use quorate_doc::inspect;

use super::example;
use super::text::{count, number, shorten, slice};
use super::writers::Writers;
use crate::protocol::{Action, Control, Edit, Row, Run, Screen};

const PAGE: usize = 20;
/// How much of an opened document's text is shown. More would make typing slow, and so would a longer value.
const MOST_UNITS: usize = 5_000;
const LONGEST_VALUE: usize = 2_000;

/// What a row stands for.
#[derive(PartialEq)]
struct Entry {
    /// `None` for a top-level container.
    parent: Option<Place>,
    /// A name, a key, an element, or the ID of an item.
    key: Vec<u8>,
    /// The container that it holds.
    place: Option<Place>,
}

#[derive(Default)]
pub(super) struct Browser {
    is_example: bool,
    /// The containers that were entered, with their titles.
    trail: Vec<(String, Place)>,
    offset: usize,
    /// Every entry that was ever shown. The index is the ID of its row.
    entries: Vec<Entry>,
    /// The label that each entry last had.
    labels: Vec<String>,
}

impl Entry {
    fn key(&self) -> Key<'_> {
        match self.parent.as_ref().map(Place::shape) {
            Some(Shape::List) => Key::Item(&self.key),
            _ => Key::Name(self.name()),
        }
    }

    fn name(&self) -> &str {
        str::from_utf8(&self.key).unwrap_or_default()
    }

    fn label(&self, index: usize) -> String {
        match self.key() {
            Key::Name(name) => shorten(name, 80),
            Key::Item(_) => index.to_string(),
        }
    }

    fn item(key: Vec<u8>) -> Self {
        Self {
            parent: Some(example::checklist()),
            place: Some(example::fields(&key)),
            key,
        }
    }
}

impl Browser {
    /// Shows the note and the checklist together. Items are numbered as they are added, because links name them.
    pub(super) fn example(items: Vec<Vec<u8>>) -> Self {
        let mut browser = Self {
            is_example: true,
            trail: vec![(example::TITLE.to_owned(), example::checklist())],
            ..Self::default()
        };
        for item in items {
            browser.id_of(Entry::item(item));
        }
        browser
    }

    /// Shows the top-level containers, or the contents of the only one.
    pub(super) fn of(doc: &Doc) -> Self {
        let mut trail: Vec<_> = doc.places().take(2).collect();
        if !matches!(&trail[..], [(_, only)] if !matches!(only.shape(), Shape::Counter | Shape::Flag))
        {
            trail.clear();
        }
        Self {
            trail,
            ..Self::default()
        }
    }

    pub(super) fn is_example(&self) -> bool {
        self.is_example
    }

    /// The text that is shown, if any.
    pub(super) fn text(&self) -> Option<Place> {
        if self.is_example {
            return Some(example::note());
        }
        self.place()
            .filter(|place| place.shape() == Shape::Text)
            .cloned()
    }

    pub(super) fn navigate(&mut self, action: &Action) {
        self.offset = 0;
        match *action {
            Action::Enter(id) => {
                if let Some(place) = self.entries.get(id).and_then(|entry| entry.place.clone()) {
                    self.trail.push((self.labels[id].clone(), place));
                }
            }
            Action::Page(offset) => self.offset = offset,
            _ => drop(self.trail.pop()),
        }
    }

    pub(super) fn screen(&mut self, doc: &Doc, writers: &Writers) -> Screen {
        let titles: Vec<&str> = self.trail.iter().map(|(title, _)| title.as_str()).collect();
        let title = if titles.is_empty() {
            "Your document".to_owned()
        } else {
            titles.join(" / ")
        };
        let (entries, total) = self.page(doc, self.place(), self.offset);
        let end = self.offset + entries.len();
        let mut screen = Screen {
            title,
            can_leave: !self.is_example && !self.trail.is_empty(),
            pages: [
                self.offset.checked_sub(PAGE),
                (end < total && end > self.offset).then_some(end),
            ],
            ..Screen::default()
        };
        for (index, entry) in entries.into_iter().enumerate() {
            let row = self.row(doc, writers, entry, self.offset + index);
            screen.rows.push(row);
        }
        if screen.rows.len() < total {
            screen.part = format!("{} to {end} of {}", self.offset + 1, number(total as u64));
        }
        let add = match self.place().map(Place::shape) {
            Some(Shape::List) => "Add an item",
            Some(Shape::Map) => "Add a key",
            Some(Shape::Set) => "Add an element",
            _ => "",
        };
        screen.add.push_str(add);
        if let Some(text) = self.text() {
            let (runs, is_cut) = runs(doc, &text, writers);
            screen.text = Some(runs);
            if is_cut {
                screen.part = format!(
                    "The start of {}",
                    count(doc.text_len_utf16(&text), "character")
                );
            }
        }
        screen
    }

    /// The event that wrote a row's value, with the row's label. A top-level container has no event of its own, so
    /// those of its first contents stand for it.
    pub(super) fn events_of(&self, doc: &Doc, row: &Row) -> Vec<(String, Dot)> {
        let event = |label: String, entry: &Entry| {
            Some((
                label,
                inspect::value_dot(doc, entry.parent.as_ref()?, entry.key())?,
            ))
        };
        let entry = &self.entries[row.id];
        match (&entry.parent, &entry.place) {
            (None, Some(text)) if text.shape() == Shape::Text => {
                let runs = inspect::text_runs(doc, text).into_iter().take(PAGE);
                runs.map(|run| (run.text, run.dot)).collect()
            }
            (None, Some(place)) => {
                let children = self.page(doc, Some(place), 0).0;
                let events = children.iter().enumerate().filter_map(|(index, child)| {
                    event(format!("{}/{}", row.label, child.label(index)), child)
                });
                events.collect()
            }
            _ => Vec::from_iter(event(row.label.clone(), entry)),
        }
    }

    /// Returns a caption for an edit that is about to be made, and a name for what it removes.
    pub(super) fn describe(&self, doc: &Doc, edit: &Edit) -> (String, String) {
        let label = |id: usize| match self.entries.get(id) {
            Some(entry) if self.is_example => example::title_of(doc, &entry.key),
            _ => self.labels.get(id).cloned().unwrap_or_default(),
        };
        let old_value = |id| format!("old value of {}", label(id));
        match *edit {
            Edit::Check(id, true) => (
                format!("tick {}", label(id)),
                format!("{}: not done", label(id)),
            ),
            Edit::Check(id, false) => (
                format!("untick {}", label(id)),
                format!("{}: done", label(id)),
            ),
            Edit::Set(id, _) | Edit::Increment(id) => {
                (format!("change {}", label(id)), old_value(id))
            }
            Edit::Remove(id) => (format!("delete {}", label(id)), label(id)),
            Edit::Add(ref text) => (format!("add {text}"), text.clone()),
            Edit::Undo => ("undo".to_owned(), "an undone edit".to_owned()),
            Edit::Redo | Edit::Type(_) => ("redo".to_owned(), "a value".to_owned()),
        }
    }

    pub(super) fn apply(
        &mut self,
        doc: &mut Doc,
        now: Micros,
        edit: &Edit,
    ) -> Result<(), DocError> {
        let entry = |id: usize| self.entries.get(id).ok_or(DocError::Deleted);
        let parent = |id| entry(id)?.parent.as_ref().ok_or(DocError::Deleted);
        let place = |id| entry(id)?.place.as_ref().ok_or(DocError::Deleted);
        match *edit {
            Edit::Type(ref splices) => {
                let text = self.text().ok_or(DocError::Deleted)?;
                for splice in splices {
                    doc.delete_text_utf16(now, &text, splice.start, splice.deleted)?;
                    if !splice.inserted.is_empty() {
                        doc.insert_text_utf16(now, &text, splice.start, &splice.inserted)?;
                    }
                }
                Ok(())
            }
            Edit::Check(id, is_done) if self.is_example => doc.put(
                now,
                place(id)?,
                example::DONE,
                Held::Json(if is_done { "true" } else { "false" }),
            ),
            Edit::Check(id, is_up) => doc.raise(now, place(id)?, is_up),
            Edit::Set(id, ref json) => {
                doc.put(now, parent(id)?, entry(id)?.key(), Held::Json(json.trim()))
            }
            Edit::Increment(id) => doc.increment(now, place(id)?, 1),
            Edit::Remove(id) => match &entry(id)?.parent {
                None if place(id)?.shape() == Shape::Flag => doc.raise(now, place(id)?, false),
                None => doc.clear(now, place(id)?),
                Some(set) if set.shape() == Shape::Set => {
                    doc.discard(now, set, entry(id)?.name()).map(drop)
                }
                Some(parent) => doc.remove(now, parent, entry(id)?.key()).map(drop),
            },
            Edit::Add(ref text) => self.add(doc, now, text),
            Edit::Undo | Edit::Redo => Ok(()),
        }
    }

    fn add(&mut self, doc: &mut Doc, now: Micros, text: &str) -> Result<(), DocError> {
        if self.is_example {
            self.id_of(Entry::item(example::add_item(doc, now, text)?));
            return Ok(());
        }
        let place = self.place().ok_or(DocError::Deleted)?;
        match place.shape() {
            Shape::Set => doc.add(now, place, text),
            Shape::List => {
                // After the last row in view, so that the visitor sees it.
                let (index, mut json) = (
                    doc.length(place).min(self.offset + PAGE - 1),
                    Json::default(),
                );
                json.push_text(text);
                doc.insert(now, place, index, Held::Json(&json.text))
                    .map(drop)
            }
            _ if doc.get(place, Key::Name(text)).is_some() => Err(DocError::Occupied { by: None }),
            _ => doc.put(now, place, Key::Name(text), Held::Json("null")),
        }
    }

    fn place(&self) -> Option<&Place> {
        self.trail.last().map(|(_, place)| place)
    }

    fn id_of(&mut self, entry: Entry) -> usize {
        self.entries
            .iter()
            .position(|it| *it == entry)
            .unwrap_or_else(|| {
                self.entries.push(entry);
                self.labels.push(String::new());
                self.entries.len() - 1
            })
    }

    /// One page of the entries of a container or of the top level, and the number of all.
    fn page(&self, doc: &Doc, parent: Option<&Place>, offset: usize) -> (Vec<Entry>, usize) {
        let Some(parent) = parent else {
            let entry = |(name, place): (String, Place)| Entry {
                parent: None,
                key: name.into_bytes(),
                place: Some(place),
            };
            return (
                doc.places().skip(offset).take(PAGE).map(entry).collect(),
                doc.places().count(),
            );
        };
        let entry = |key: &[u8]| {
            let mut entry = Entry {
                parent: Some(parent.clone()),
                key: key.to_vec(),
                place: None,
            };
            if let Some(Held::Container(shape)) = doc.get(parent, entry.key()) {
                entry.place = parent.within(entry.key(), shape);
            }
            entry
        };
        match parent.shape() {
            Shape::List => {
                let page = if self.is_example {
                    0..usize::MAX
                } else {
                    offset..offset + PAGE
                };
                (
                    page.map_while(|index| doc.item(parent, index))
                        .map(entry)
                        .collect(),
                    doc.length(parent),
                )
            }
            Shape::Map | Shape::Set => {
                let names = names(doc, parent).into_iter().skip(offset).take(PAGE);
                (
                    names.map(|name| entry(name.as_bytes())).collect(),
                    doc.entry_count(parent),
                )
            }
            _ => (Vec::new(), 0),
        }
    }

    fn row(&mut self, doc: &Doc, writers: &Writers, entry: Entry, index: usize) -> Row {
        let tick = |is_ticked: bool| if is_ticked { "x" } else { "" }.to_owned();
        let held = entry
            .parent
            .as_ref()
            .and_then(|parent| doc.get(parent, entry.key()));
        let mut dot = entry
            .parent
            .as_ref()
            .and_then(|parent| inspect::value_dot(doc, parent, entry.key()));
        let mut label = entry.label(index);
        let (control, value) = match (&entry.place, held) {
            (Some(fields), _) if self.is_example => {
                (label, dot) = (
                    example::title_of(doc, &entry.key),
                    inspect::value_dot(doc, fields, example::DONE),
                );
                (
                    Control::Checkbox,
                    tick(doc.get(fields, example::DONE) == Some(Held::Json("true"))),
                )
            }
            (Some(place), _) => match place.shape() {
                Shape::Flag => (Control::Checkbox, tick(doc.is_up(place))),
                Shape::Counter => (Control::Counter, format!("{} +", doc.count(place))),
                shape => (Control::Container, format!("Open {shape}")),
            },
            (None, Some(Held::Json(json))) if json.len() <= LONGEST_VALUE => {
                (Control::Json, json.to_owned())
            }
            (None, Some(Held::Json(json))) => (Control::ReadOnly, shorten(json, 80)),
            (None, Some(Held::Bytes(bytes))) => (Control::ReadOnly, count(bytes.len(), "byte")),
            (None, _) => (Control::ReadOnly, String::new()),
        };
        let id = self.id_of(entry);
        self.labels[id].clone_from(&label);
        Row {
            id,
            label,
            control,
            value,
            writer: dot.and_then(|dot| writers.editor(dot)),
        }
    }
}

/// The start of a text, and whether more follows. A text field would drop carriage returns and so move every offset, so
/// each becomes a zero-width space.
fn runs(doc: &Doc, text: &Place, writers: &Writers) -> (Vec<Run>, bool) {
    let (mut runs, mut room) = (Vec::<Run>::new(), MOST_UNITS);
    for run in inspect::text_runs(doc, text) {
        let writer = writers.editor(run.dot);
        let mut shown = run.text.as_str();
        // Typed text is never cut off. The caret would stay before it, and the next key would go there too.
        if writer.is_none() {
            shown = slice(shown, 0, room);
            room -= shown.encode_utf16().count();
        }
        let text = shown.replace('\r', "\u{200b}");
        match runs.last_mut() {
            Some(last) if last.writer == writer => last.text.push_str(&text),
            _ => runs.push(Run { text, writer }),
        }
        if shown.len() < run.text.len() {
            return (runs, true);
        }
    }
    (runs, false)
}

/// The keys of a map or the elements of a set.
fn names(doc: &Doc, place: &Place) -> Vec<String> {
    let names = doc.names(place);
    if !names.starts_with('[') {
        return names.split('\0').skip(1).map(str::to_owned).collect();
    }
    // A name contains the separator. The browser's parser adds nothing to the download.
    let parsed = js_sys::JSON::parse(&names).expect("a JSON array");
    let names = js_sys::Array::from(&parsed);
    names.iter().filter_map(|name| name.as_string()).collect()
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;
    use quorate_crdt::ReplicaId;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn a_name_may_contain_any_character() {
        for expected in [["[", "b"], ["a\0b", "c"]] {
            let mut doc = Doc::new(ReplicaId::first(NodeId(1)));
            let set = Place::new("set", Shape::Set).unwrap();
            for name in expected {
                doc.add(Micros(1), &set, name).unwrap();
            }
            assert_eq!(names(&doc, &set), expected);
        }
    }
}
