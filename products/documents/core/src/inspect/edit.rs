//! Descriptions of single edits: their paths, their actions and previews of their values.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::text::{Deletion, Span, Spans};
use quorate_crdt::{Dot, Live, Path, PathRef, ReplicaId, Replicated, Tombstone};

use crate::doc::{
    Doc, Held, Level, RegisterWrite as _, Shape, describe_mark, marked_text, unmarked_text,
};

/// The most characters in a preview.
pub(super) const PREVIEW: usize = 80;

/// A part of a list that may be long.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Page<T> {
    /// The requested items.
    pub items: Vec<T>,
    /// The length of the whole list.
    pub total: usize,
}

/// One edit of a document: a write, a passage of typed text, or a deletion.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Edit {
    /// The [path](super#paths) that was edited.
    pub path: String,
    /// What the edit did.
    pub action: Action,
    /// The ID of the event, or of the first character. `None` for a deletion whose tombstone was pruned.
    pub dot: Option<Dot>,
    /// The time by the writer's clock. Typed text has none.
    pub at: Option<Micros>,
    /// The start of the written value, as in [`Node::preview`](super::Node::preview). For a new container it is the
    /// container's type, such as `map`, and for formatting the attribute, such as `bold: true`. Empty for a deletion
    /// and a move.
    pub preview: String,
    /// The number of characters typed, or of events removed, where each character is one event. It is 1 for other
    /// writes, and 0 if a pruned tombstone leaves it unknown.
    pub events: u64,
}

/// What an [`Edit`] did.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Action {
    /// Wrote a plain value to a key or a list item, or inserted it as an item.
    Wrote,
    /// Created a nested container.
    Created,
    /// Moved a list item.
    Moved,
    /// Added an element to a set.
    Added,
    /// Set a flag to `true`.
    Enabled,
    /// Added to a counter. The preview is the amount, or a running sum that a release up to 0.7.0 wrote.
    Counted,
    /// Typed text.
    Typed,
    /// Deleted a key, a list item or an element of a set.
    Deleted,
    /// Deleted characters of a text.
    DeletedText,
    /// Deleted the contents of a container.
    Cleared,
    /// Set a flag to `false`.
    Disabled,
    /// Undid a write or a move.
    Undid,
    /// Replaced an earlier value, which leaves a tombstone too.
    Overwrote,
    /// Set or removed an attribute in a text, by writing a mark.
    Formatted,
    /// Deleted marks of a text, because their formatting was removed or replaced, or their characters were deleted.
    DeletedMarks,
}

impl<T> Page<T> {
    pub(super) const EMPTY: Self = Self {
        items: Vec::new(),
        total: 0,
    };

    /// Counts an item, and builds it if there is room.
    pub(super) fn push(&mut self, limit: usize, item: &dyn Fn() -> T) {
        self.total += 1;
        if self.items.len() < limit {
            self.items.push(item());
        }
    }
}

impl Edit {
    /// Returns the replica that made the edit, or `None` for a deletion whose tombstone was pruned.
    pub fn writer(&self) -> Option<ReplicaId> {
        self.dot.map(|dot| dot.replica)
    }

    /// Describes a live event. For a text, the payload holds the typed characters. [`pointer()`] explains `docs`.
    pub(super) fn of_write(docs: &[&Doc], live: Live<'_>) -> Self {
        if let Some(text) = marked_text(live) {
            return Self {
                path: pointer(docs, text.as_ref()),
                action: Action::Formatted,
                dot: Some(live.dot),
                at: time(live.at),
                preview: preview(describe_mark(&text, live).as_bytes()),
                events: 1,
            };
        }
        let level = Level::all(live.path).pop();
        let mut events = 1;
        let (action, preview) = match level.and_then(|level| level.shape) {
            // Only the level of an item's position has no shape.
            None => (Action::Moved, String::new()),
            Some(Shape::Set) => (
                Action::Added,
                preview(&live.path.last().unwrap_or_default()),
            ),
            Some(Shape::Flag) => (Action::Enabled, "true".into()),
            Some(Shape::Counter) if super::visibility::is_baseline(live) => {
                (Action::Cleared, String::new())
            }
            Some(Shape::Counter) => {
                let sum = live.payload.try_into().map_or(0, i64::from_le_bytes);
                (Action::Counted, sum.to_string())
            }
            Some(Shape::Text) => {
                events = characters(live.payload);
                (Action::Typed, preview(live.payload))
            }
            Some(Shape::Map | Shape::List) => match live.held() {
                Some(Held::Container(shape)) => (Action::Created, shape.name().into()),
                held => (Action::Wrote, preview_value(held)),
            },
        };
        Self {
            path: pointer(docs, live.path),
            action,
            dot: Some(live.dot),
            at: time(live.at),
            preview,
            events,
        }
    }

    /// Describes a tombstone. Its path does not show whether it overwrote a value, so the caller must say that.
    pub(super) fn of_tombstone(docs: &[&Doc], tombstone: &Tombstone, is_overwrite: bool) -> Self {
        let mut edit = Self::of_pruned(
            docs,
            tombstone.path.as_ref(),
            tombstone.removes.len() as u64,
        );
        edit.dot = Some(tombstone.dot);
        edit.at = time(tombstone.at);
        if let Some(deletion) = Deletion::of(tombstone) {
            edit.events = count(&deletion.spans);
        } else if is_overwrite {
            edit.action = Action::Overwrote;
        }
        edit
    }

    /// Describes a deletion of which only the path is known.
    pub(super) fn of_pruned(docs: &[&Doc], path: PathRef<'_>, events: u64) -> Self {
        let action = match Level::all(path).pop() {
            _ if unmarked_text(path).is_some() => Action::DeletedMarks,
            Some(level) if level.shape == Some(Shape::Text) => Action::DeletedText,
            Some(level) if level.shape == Some(Shape::Flag) => Action::Disabled,
            // A deletion has the path of the whole entry. Undo removes single writes, at the path of their register.
            Some(level) if level.has_register_at(path) => Action::Undid,
            Some(level) if level.has_key() => Action::Deleted,
            _ => Action::Cleared,
        };
        Self {
            path: deleted_pointer(docs, path),
            action,
            dot: None,
            at: None,
            preview: String::new(),
            events,
        }
    }
}

impl Action {
    /// Returns a stable name that is also a verb in the past tense, such as `wrote` or `deleted text`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Wrote => "wrote",
            Self::Created => "created",
            Self::Moved => "moved",
            Self::Added => "added",
            Self::Enabled => "enabled",
            Self::Counted => "counted",
            Self::Typed => "typed",
            Self::Deleted => "deleted",
            Self::DeletedText => "deleted text",
            Self::Cleared => "cleared",
            Self::Disabled => "disabled",
            Self::Undid => "undid",
            Self::Overwrote => "overwrote",
            Self::Formatted => "formatted",
            Self::DeletedMarks => "deleted marks",
        }
    }
}

/// The events that a document's tombstones remove.
pub(super) struct Removed<'a> {
    doc: &'a Doc,
    pub(super) dots: Spans,
}

impl<'a> Removed<'a> {
    pub(super) fn of(doc: &'a Doc) -> Self {
        let mut spans = Vec::new();
        for tombstone in doc.store().tombstones() {
            match Deletion::of(tombstone) {
                Some(deletion) => spans.extend_from_slice(&deletion.spans),
                None => spans.extend(tombstone.removes.iter().map(|&dot| Span::of(dot))),
            }
        }
        let dots = Spans::new(&spans);
        Self { doc, dots }
    }

    /// Returns whether the event of a tombstone also wrote a value.
    ///
    /// An overwrite leaves a tombstone and a value under one dot. That value is either still live, or another tombstone
    /// removes it. A plain deletion has no value, so neither holds for its dot.
    pub(super) fn is_overwrite(&self, tombstone: &Tombstone) -> bool {
        self.doc.store().get(tombstone.dot).is_some() || self.dots.has(tombstone.dot)
    }
}

/// Returns the JSON Pointer of a stored path.
///
/// A path names a list item by its ID, but a pointer needs its index. The first of `docs` that has the item supplies
/// that.
pub(super) fn pointer(docs: &[&Doc], path: PathRef<'_>) -> String {
    pointer_of(docs, &Level::all(path), true)
}

/// Returns the JSON Pointer of a tombstone's path. Deleted marks get the pointer of their text.
pub(super) fn deleted_pointer(docs: &[&Doc], path: PathRef<'_>) -> String {
    pointer(
        docs,
        unmarked_text(path).as_ref().map_or(path, Path::as_ref),
    )
}

/// Returns the JSON Pointer of the last level's entry if `has_last_key` is set, and otherwise that of its container.
pub(super) fn pointer_of(docs: &[&Doc], levels: &[Level<'_>], has_last_key: bool) -> String {
    let mut pointer = String::new();
    if let Some(top) = levels.first() {
        // A map, a list and a counter of one name share their path, and only a key tells them apart. The tombstone of a
        // clearing has no key. Its level then says "map", although the type is unknown.
        let shape = top.shape.filter(|&it| it != Shape::Map || top.has_key());
        push_key(&mut pointer, &docs[0].top_key(top.container, shape));
    }
    let levels = &levels[..levels.len() - usize::from(!has_last_key)];
    for level in levels.iter().filter(|level| level.has_key()) {
        match level.shape {
            Some(Shape::List) => match docs.iter().find_map(|doc| doc.index_at(level)) {
                Some(index) => push_key(&mut pointer, &format!("{index}")),
                None => push_key(&mut pointer, "(deleted)"),
            },
            Some(Shape::Map | Shape::Set) => push_key(&mut pointer, utf8(&level.key())),
            _ => {}
        }
    }
    pointer
}

/// Appends a key to a JSON Pointer, with the escapes of RFC 6901.
pub(super) fn push_key(pointer: &mut String, key: &str) {
    pointer.push('/');
    for character in key.chars() {
        match character {
            '~' => pointer.push_str("~0"),
            '/' => pointer.push_str("~1"),
            _ => pointer.push(character),
        }
    }
}

/// Returns the time of an event, or `None` if no clock gave it.
///
/// Characters have the time 0, and the events of `onCreate` the time 1. An event in a counter has a label in place of a
/// time, which lies above 2⁵⁶. The tombstones of repairs have reserved times.
pub(super) fn time(at: Micros) -> Option<Micros> {
    ((2..=1 << 56).contains(&at.0) && !crate::doc::is_repair_time(at)).then_some(at)
}

/// Returns the first [`PREVIEW`] characters of UTF-8 text, followed by `…` if there are more.
pub(super) fn preview(text: &[u8]) -> String {
    let mut rest = utf8(text).chars();
    let mut preview = String::new();
    for character in rest.by_ref().take(PREVIEW) {
        preview.push(character);
    }
    if rest.next().is_some() {
        preview.push('…');
    }
    preview
}

/// Returns the preview of a plain value. Bytes are shown in hexadecimal.
pub(super) fn preview_value(held: Option<Held<'_>>) -> String {
    match held {
        Some(Held::Json(json)) => preview(json.as_bytes()),
        Some(Held::Bytes(bytes)) => {
            let mut hex = Vec::new();
            for byte in bytes.iter().take(PREVIEW) {
                hex.extend([byte >> 4, byte & 15].map(|it| b"0123456789abcdef"[usize::from(it)]));
            }
            preview(&hex)
        }
        _ => String::new(),
    }
}

/// Reads bytes as text. Keys and texts were validated when they entered the document, so this loses nothing.
pub(super) fn utf8(bytes: &[u8]) -> &str {
    str::from_utf8(bytes).unwrap_or_default()
}

/// Counts the code points of UTF-8 text. Each has exactly one byte that is not a continuation byte, `10xxxxxx`.
pub(super) fn characters(text: &[u8]) -> u64 {
    text.iter().filter(|&&byte| byte & 0xc0 != 0x80).count() as u64
}

/// Counts the dots in spans, which include both their ends.
pub(super) fn count(spans: &[Span]) -> u64 {
    let add = |sum: u64, span: &Span| sum.saturating_add(span.last - span.first).saturating_add(1);
    spans.iter().fold(0, add)
}
