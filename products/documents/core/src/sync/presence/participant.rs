//! One participant, and the JSON in which participants travel.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use quorate_base::codec::hash;

use super::owner::Claim;
use crate::doc::json::elements;
use crate::sync::event::Source;

/// JavaScript counts exactly up to here.
pub(super) const CLOCK_LIMIT: u64 = 1 << 53;
/// The least that a participant counts for, so that a limit on bytes also limits their number.
const LEAST_WEIGHT: usize = 512;

#[derive(Debug, Default)]
pub(super) struct Participant {
    /// A JSON string.
    pub(super) id: String,
    /// The [`key_of`] the ID.
    pub(super) key: u64,
    pub(super) clock: u64,
    /// JSON; `None` once it has left.
    pub(super) state: Option<String>,
    /// Ticks since it was last heard.
    pub(super) silence: u8,
    pub(super) source: Source,
    pub(super) claim: Option<Claim>,
    /// Whether this state has come from a server, directly or through other tabs. A client that passes it on does not
    /// speak for its participant. A space after the entry's bracket says so.
    pub(super) is_echo: bool,
    /// In a message: whether the entry is a [probe](Self::probe). In the table: whether one was sent in this tick.
    pub(super) is_probed: bool,
}

impl Participant {
    /// What it counts for in a server's limits.
    pub(super) fn weight(&self) -> usize {
        LEAST_WEIGHT.max(self.id.len() + self.state.as_ref().map_or(0, String::len))
    }

    pub(super) fn is_newer_than(&self, other: &Self) -> bool {
        (self.clock, self.state.is_none()) > (other.clock, other.state.is_none())
    }

    /// A message that asks this participant to announce itself. It is a departure, which every release answers in that
    /// way. A tab character after the entry's bracket tells other replicas to pass it on without believing it.
    pub(super) fn probe(&self) -> Vec<u8> {
        let clock = self.clock.to_string();
        [
            b"[[\t",
            self.id.as_bytes(),
            b",",
            clock.as_bytes(),
            b",null]]",
        ]
        .concat()
    }

    /// Adds this participant to an open JSON array.
    pub(super) fn put(&self, list: &mut String, with_state: bool) {
        let state = self.state.as_deref().filter(|_| with_state);
        for part in [
            if list.is_empty() { "[" } else { "," },
            if self.is_echo { "[ " } else { "[" },
            &self.id,
            ",",
            &self.clock.to_string(),
            ",",
            state.unwrap_or("null"),
            "]",
        ] {
            list.push_str(part);
        }
    }
}

/// Ends an open JSON array; `None` if it is empty.
pub(super) fn close(mut list: String) -> Option<Vec<u8>> {
    (!list.is_empty()).then(|| {
        list.push(']');
        list.into_bytes()
    })
}

pub(super) fn parse(bytes: &[u8]) -> Option<Vec<Participant>> {
    let mut participants = Vec::new();
    for entry in elements(str::from_utf8(bytes).ok()?)? {
        let [id, clock, state] = elements(entry)?[..] else {
            return None;
        };
        participants.push(Participant {
            id: id.starts_with('"').then(|| id.into())?,
            key: key_of(id),
            clock: clock.parse().ok().filter(|clock| *clock < CLOCK_LIMIT)?,
            state: (state != "null").then(|| state.into()),
            is_echo: entry.starts_with("[ "),
            is_probed: entry.starts_with("[\t") && state == "null",
            ..Participant::default()
        });
    }
    Some(participants)
}

/// A hash of the string that valid JSON stands for. `"a"` and `"\u0061"` are one ID to the application, so they must
/// have one owner.
pub(super) fn key_of(json: &str) -> u64 {
    let (mut units, mut bytes) = (json.encode_utf16(), Vec::new());
    while let Some(mut unit) = units.next() {
        if unit == u16::from(b'\\') {
            let escaped = units.next().unwrap_or_default();
            unit = match u8::try_from(escaped) {
                Ok(b'b') => 8,
                Ok(b't') => 9,
                Ok(b'n') => 10,
                Ok(b'f') => 12,
                Ok(b'r') => 13,
                // The low four bits of a letter are its value minus nine.
                Ok(b'u') => (&mut units).take(4).fold(0, |unit, digit| {
                    unit << 4 | ((digit & 15) + (digit >> 6) * 9)
                }),
                _ => escaped,
            };
        }
        bytes.extend_from_slice(&unit.to_le_bytes());
    }
    hash(&bytes)
}
