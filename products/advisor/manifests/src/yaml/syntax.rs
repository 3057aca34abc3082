//! YAML as it is written, with the bytes of each value and with aliases unexpanded.

use std::ops::Range;

use saphyr_parser::{Event, Marker, Parser, ScalarStyle};

use super::Place;
use super::tree::{place, unpasted};

/// A value in the text of a file.
pub(crate) struct Syntax {
    pub(crate) place: Place,
    /// The bytes of the value, without its anchor, its tag, and any comment after it.
    pub(crate) range: Range<usize>,
    pub(crate) kind: Kind,
    /// The items of a list, or the keys and values of a mapping in turn.
    pub(crate) children: Vec<Self>,
}

#[derive(PartialEq, Eq)]
pub(crate) enum Kind {
    Scalar(String, ScalarStyle),
    Alias,
    Sequence,
    Mapping,
}

impl Syntax {
    /// Parses a text into a list of its documents.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let offsets = Offsets::of(text);
        build(text, text, &offsets).or_else(|| build(&unpasted(text), text, &offsets))
    }

    /// Finds the mapping that begins at `place`.
    pub(crate) fn mapping_at(&self, place: Place) -> Option<&Self> {
        if self.kind == Kind::Mapping && self.place == place {
            return Some(self);
        }
        let mut children = self.children.iter();
        children.find_map(|child| child.mapping_at(place))
    }

    /// Returns the key and the value of the field `name`.
    pub(crate) fn entry(&self, name: &str) -> Option<(&Self, &Self)> {
        let mut entries = self.children.as_chunks::<2>().0.iter();
        let entry =
            entries.find(|entry| matches!(&entry[0].kind, Kind::Scalar(key, _) if key == name))?;
        (self.kind == Kind::Mapping).then(|| (&entry[0], &entry[1]))
    }

    /// Returns whether this is null or an empty collection.
    pub(crate) fn is_empty(&self) -> bool {
        match &self.kind {
            Kind::Scalar(text, style) => super::tree::is_null(text, *style),
            Kind::Alias => false,
            Kind::Sequence | Kind::Mapping => self.children.is_empty(),
        }
    }
}

/// Converts the parser's lines and columns, which count characters, to bytes.
struct Offsets {
    /// The byte offset of each character, and then the length of the text.
    characters: Vec<usize>,
    /// The index of the first character of each line.
    lines: Vec<usize>,
}

impl Offsets {
    fn of(text: &str) -> Self {
        let (mut characters, mut lines) = (Vec::new(), vec![0]);
        for (offset, c) in text.char_indices() {
            characters.push(offset);
            if c == '\n' || c == '\r' && !text[offset..].starts_with("\r\n") {
                lines.push(characters.len());
            }
        }
        characters.push(text.len());
        Self { characters, lines }
    }

    fn at(&self, marker: Marker) -> usize {
        let last = self.characters.len() - 1;
        let line = self.lines.get(marker.line().saturating_sub(1));
        self.characters[line.map_or(last, |first| last.min(first + marker.col()))]
    }
}

/// Parses `source`, whose lines and columns are those of `text`.
fn build(source: &str, text: &str, offsets: &Offsets) -> Option<Syntax> {
    let mut open = Vec::new();
    for event in Parser::new_from_str(source) {
        let (event, span) = event.ok()?;
        let start = text.len() - without_properties(&text[offsets.at(span.start)..]).len();
        let end = offsets.at(span.end).max(start);
        let new = |kind, range| Syntax {
            place: place(span.start),
            range,
            kind,
            children: Vec::new(),
        };
        let finished = match event {
            Event::StreamStart | Event::SequenceStart(..) | Event::MappingStart(..) => {
                let is_mapping = matches!(event, Event::MappingStart(..));
                let kind = if is_mapping {
                    Kind::Mapping
                } else {
                    Kind::Sequence
                };
                open.push(new(kind, start..start));
                continue;
            }
            Event::SequenceEnd | Event::MappingEnd => {
                let mut collection: Syntax = open.pop()?;
                let first = collection.range.start;
                // A list without indentation starts at its first item, whose bracket is not its own.
                let is_flow = text[first..].starts_with(['{', '['])
                    && collection.children.iter().all(|it| it.range.start != first);
                collection.range.end = match collection.children.last() {
                    Some(last) if !is_flow => last.range.end,
                    _ => start + usize::from(text[start..].starts_with(['}', ']'])),
                };
                collection
            }
            Event::Scalar(value, style, ..) => {
                let range = match style {
                    // The parser gives an omitted value the position of a neighbouring token.
                    ScalarStyle::Plain if value.is_empty() => omitted(text, open.last()?),
                    ScalarStyle::SingleQuoted | ScalarStyle::DoubleQuoted => {
                        start..start + quoted_length(&text[start..])?
                    }
                    _ => start..start + text[start..end].trim_end().len(),
                };
                new(Kind::Scalar(value.into_owned(), style), range)
            }
            Event::Alias(_) => new(Kind::Alias, start..end),
            _ => continue,
        };
        open.last_mut()?.children.push(finished);
    }
    open.pop()
}

/// Skips the anchor and the tag with which a value begins, and the blanks and comments after them.
fn without_properties(mut text: &str) -> &str {
    while text.starts_with(['&', '!']) {
        text = text
            .trim_start_matches(|c: char| !c.is_whitespace())
            .trim_start();
        while text.starts_with('#') {
            text = text.trim_start_matches(|c| c != '\n').trim_start();
        }
    }
    text
}

/// The position of an omitted value in `parent`: after the colon of its key, if it has one.
fn omitted(text: &str, parent: &Syntax) -> Range<usize> {
    let previous = parent.children.last();
    let end = previous.map_or(parent.range.start, |previous| previous.range.end);
    let rest = text[end..].trim_start_matches(' ').strip_prefix(':');
    let end = rest.map_or(end, |rest| text.len() - rest.len());
    end..end
}

/// The length of the quoted scalar with which `text` begins.
fn quoted_length(text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    let mut at = 1;
    loop {
        match (*bytes.first()?, bytes.get(at..)?) {
            (b'"', [b'\\', ..]) | (b'\'', [b'\'', b'\'', ..]) => at += 2,
            (quote, [next, ..]) if *next == quote => return Some(at + 1),
            _ => at += 1,
        }
    }
}
