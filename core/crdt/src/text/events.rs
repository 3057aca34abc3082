//! How text appears in a delta, a full state and the tombstones.
//!
//! - The characters of one text travel as a single *text event*. Its path is the text's, its dot is the lowest among
//!   the characters, its time is zero, and its payload holds the runs.
//! - A deletion is a tombstone that names the last dot of each deleted span. The lengths of the spans are one more
//!   segment of its path.

use alloc::vec::Vec;

use super::format;
use super::layers::Layers;
use super::spans::{Span, Spans};
use crate::Micros;
use crate::codec::{Reader, put_varint};
use crate::path::order::order_of;
use crate::{ApplyError, Dot, ForeignEvent, Live, LiveEvent, Path, PathRef, Tombstone};

/// The last segment of a text's path. No UTF-8 starts with its first byte.
pub const SEGMENT: [u8; 2] = [0xfc, b'T'];
const PATH_END: [u8; 6] = [0, 1, SEGMENT[0], SEGMENT[1], 0, 1];

/// The characters of a text event.
#[derive(Debug)]
pub(crate) struct Fragment {
    pub(crate) path: Path,
    pub(crate) layers: Layers,
    pub(crate) spans: Spans,
}

/// The text events of a message, decoded.
#[derive(Debug, Default)]
pub struct Fragments {
    pub(crate) all: Vec<Fragment>,
    /// The dots of all their characters.
    pub(crate) spans: Spans,
}

/// The characters that a tombstone removes from a text.
#[derive(Debug)]
pub struct Deletion {
    pub(crate) path: Path,
    pub spans: Spans,
}

pub fn is_text_path(path: PathRef<'_>) -> bool {
    path.as_bytes().last_chunk() == Some(&PATH_END)
}

impl Live<'_> {
    #[doc(hidden)]
    pub fn is_text(&self) -> bool {
        self.at == Micros::ZERO && !self.payload.is_empty() && is_text_path(self.path)
    }

    pub(crate) fn refusal(&self, expected: &'static str) -> ApplyError {
        let dot = self.dot;
        let path = self.path.to_path();
        ApplyError::Foreign(ForeignEvent {
            dot,
            path,
            expected,
        })
    }
}

impl LiveEvent {
    #[doc(hidden)]
    pub fn is_text(&self) -> bool {
        self.at == Micros::ZERO && Live::from(self).is_text()
    }
}

impl Tombstone {
    #[doc(hidden)]
    pub fn deletes_text(&self) -> bool {
        is_text_path(self.path.as_ref().above(1))
    }

    /// Whether this tombstone deletes all the characters of an earlier one, and so may have replaced it.
    #[doc(hidden)]
    pub fn absorbs(&self, earlier: &Self) -> bool {
        let (Some(own), Some(other)) = (Deletion::of(self), Deletion::of(earlier)) else {
            return false;
        };
        self.dot.replica == earlier.dot.replica
            && own.path == other.path
            && other.spans.minus(&own.spans).is_empty()
    }
}

impl Fragments {
    pub fn of(events: &[LiveEvent]) -> Result<Self, ApplyError> {
        if !events.iter().any(LiveEvent::is_text) {
            return Ok(Self::default());
        }
        Self::among(&events.iter().map(Live::from).collect::<Vec<_>>())
    }

    /// Decodes the text events among the live events of a message, and checks that no dot occurs twice.
    pub(crate) fn among(events: &[Live<'_>]) -> Result<Self, ApplyError> {
        let disjoint = |spans: &[Span]| match Spans::with_duplicate(spans) {
            (_, Some(dot)) => Err(ApplyError::OutOfOrder { dot }),
            (spans, None) => Ok(spans),
        };
        let mut all = Vec::new();
        let mut listed = Vec::new();
        for event in events.iter().filter(|event| event.is_text()) {
            let malformed = || event.refusal("well-formed text");
            let layers = format::decode(event.payload, event.dot.replica).ok_or_else(malformed)?;
            let spans = disjoint(&layers.spans())?;
            if spans[0].start() != event.dot {
                return Err(malformed());
            }
            listed.extend_from_slice(&spans);
            all.push(Fragment {
                path: event.path.to_path(),
                layers,
                spans,
            });
        }
        let spans = match &all[..] {
            [] => return Ok(Self::default()),
            [only] => only.spans.clone(),
            _ => disjoint(&listed)?,
        };
        match events
            .iter()
            .find(|event| !event.is_text() && spans.has(event.dot))
        {
            Some(event) => Err(ApplyError::OutOfOrder { dot: event.dot }),
            None => Ok(Self { all, spans }),
        }
    }

    /// Checks that every character lies in the interval that the message covers.
    pub fn inside(self, covers: &dyn Fn(Dot) -> bool) -> Result<Self, ApplyError> {
        for span in self.spans.extents() {
            for dot in [span.start(), span.end()] {
                if !covers(dot) {
                    return Err(ApplyError::OutsideContext { dot });
                }
            }
        }
        Ok(self)
    }
}

impl Deletion {
    /// `None` for a tombstone that does not concern a text.
    pub fn of(tombstone: &Tombstone) -> Option<Self> {
        let lengths = tombstone.deletes_text().then(|| tombstone.path.last())??;
        let mut lengths = Reader::new(&lengths);
        let mut spans = Vec::new();
        for &last in tombstone.removes.iter() {
            // Every replica reads a malformed length in the same way, so it needs no validation.
            let more = lengths.varint().unwrap_or(1).saturating_sub(1);
            spans.push(Span {
                first: last.counter.saturating_sub(more),
                ..Span::of(last)
            });
        }
        Some(Self {
            path: tombstone.path.as_ref().above(1).to_path(),
            spans: Spans::new(&spans),
        })
    }

    /// One deletion for each text, by path. Finding the characters takes a pass over the text, so it is done once.
    pub(crate) fn by_text(deletions: Vec<Self>) -> Vec<Self> {
        if deletions.len() < 2 {
            return deletions;
        }
        let mut paths = Vec::new();
        for deletion in &deletions {
            paths.push(deletion.path.as_bytes());
        }
        let mut joined = Vec::new();
        let mut spans = Vec::new();
        let order = order_of(&paths);
        for (place, &index) in order.iter().enumerate() {
            spans.extend_from_slice(&deletions[index].spans);
            if order
                .get(place + 1)
                .is_none_or(|&next| paths[next] != paths[index])
            {
                joined.push(Self {
                    path: deletions[index].path.clone(),
                    spans: Spans::new(&spans),
                });
                spans.clear();
            }
        }
        joined
    }

    pub(crate) fn to_tombstone(&self, dot: Dot, at: Micros) -> Tombstone {
        let mut lengths = Vec::new();
        let mut removes = Vec::new();
        for span in self.spans.iter() {
            put_varint(&mut lengths, span.last - span.first + 1);
            removes.push(span.end());
        }
        Tombstone {
            dot,
            path: self.path.child(&lengths),
            removes: removes.into(),
            at,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::run::tests::dot;
    use crate::text::spans::tests::span;

    fn text(name: &str) -> Path {
        Path::of([name.as_bytes(), &SEGMENT])
    }

    fn deletion(name: &str, first: u64, last: u64) -> Deletion {
        Deletion {
            path: text(name),
            spans: Spans::new(&[span(1, first, last)]),
        }
    }

    #[test]
    fn a_text_event_has_the_path_of_a_text_a_payload_and_no_time() {
        for (path, payload, at, expected) in [
            (text("a"), &b"x"[..], 0, true),
            (text("a"), b"x", 1, false),
            (text("a"), b"", 0, false),
            (text("a").child(b"b"), b"x", 0, false),
        ] {
            let event = LiveEvent {
                dot: dot(1, 1),
                at: Micros(at),
                path,
                payload: payload.into(),
            };
            assert_eq!(
                [event.is_text(), Live::from(&event).is_text()],
                [expected; 2]
            );
        }
    }

    #[test]
    fn a_tombstone_absorbs_only_a_part_of_itself_by_its_author_in_its_text() {
        let later = deletion("a", 3, 6).to_tombstone(dot(1, 11), Micros(1));
        for (earlier, author, expected) in [
            (deletion("a", 3, 6), 1, true),
            (deletion("a", 4, 5), 1, true),
            (deletion("a", 2, 5), 1, false),
            (deletion("a", 4, 7), 1, false),
            (deletion("b", 4, 5), 1, false),
            (deletion("a", 4, 5), 2, false),
        ] {
            assert_eq!(
                later.absorbs(&earlier.to_tombstone(dot(author, 10), Micros(1))),
                expected
            );
        }
        let other = Tombstone {
            path: text("a"),
            ..later.clone()
        };
        assert!(!later.absorbs(&other) && !other.absorbs(&later));
    }

    #[test]
    fn a_malformed_length_deletes_one_dot_or_ends_at_the_first_counter() {
        let mut tombstone = deletion("a", 3, 6).to_tombstone(dot(1, 11), Micros(1));
        for (lengths, first) in [
            (&[4][..], 3),
            (&[], 6),
            (&[0], 6),
            (&[0x80], 6),
            (&[100], 0),
        ] {
            tombstone.path = text("a").child(lengths);
            assert_eq!(
                *Deletion::of(&tombstone).unwrap().spans,
                [span(1, first, 6)]
            );
        }
    }

    #[test]
    fn deletions_are_joined_into_one_for_each_text() {
        let all = [("b", 1, 2), ("b", 3, 4), ("a", 5, 6), ("b", 7, 8)];
        let (a, b) = (text("a"), text("b"));
        for (count, expected) in [
            (2, &[(&b, &[span(1, 1, 4)][..])][..]),
            (
                4,
                &[
                    (&a, &[span(1, 5, 6)][..]),
                    (&b, &[span(1, 1, 4), span(1, 7, 8)][..]),
                ][..],
            ),
        ] {
            let each = all[..count]
                .iter()
                .map(|&(name, first, last)| deletion(name, first, last));
            let joined = Deletion::by_text(each.collect());
            let joined: Vec<_> = joined
                .iter()
                .map(|one| (&one.path, &one.spans[..]))
                .collect();
            assert_eq!(joined, expected);
        }
    }
}
