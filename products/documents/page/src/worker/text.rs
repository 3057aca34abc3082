//! Numbers and contents as the page prints them.

use quorate_base::number::{Count, Grouped};

/// `12,345`.
pub(super) fn number(value: u64) -> String {
    Grouped(value).to_string()
}

/// `1 tombstone`, `2 tombstones`.
pub(super) fn count(value: usize, noun: &str) -> String {
    Count(value as u64, noun).to_string()
}

/// Shortens a text to one line of at most `limit` characters.
pub(super) fn shorten(text: &str, limit: usize) -> String {
    let mut characters = text.chars().map(|it| if it == '\n' { '↵' } else { it });
    let mut short: String = characters.by_ref().take(limit).collect();
    if characters.next().is_some() {
        short.pop();
        short.push('…');
    }
    short
}

/// A short text in quotation marks.
pub(super) fn quote(text: &str) -> String {
    format!("“{}”", shorten(text, 24))
}

/// Returns the part of `text` between two UTF-16 offsets.
pub(super) fn slice(text: &str, start: usize, end: usize) -> &str {
    let offset = |units| {
        let mut seen = 0;
        let mut characters = text.char_indices();
        let found = characters.find(|(_, character)| {
            seen += character.len_utf16();
            seen > units
        });
        found.map_or(text.len(), |(offset, _)| offset)
    };
    &text[offset(start)..offset(end)]
}
