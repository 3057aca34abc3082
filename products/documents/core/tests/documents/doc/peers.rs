//! Helpers for the tests of [`SyncedDoc`].

use quorate::crdt::doc::DocError;
use quorate::crdt::sync::{Event, LinkId, LinkOptions, Origin, Role, SyncError, SyncedDoc};

use super::*;

/// A time in 2023, in whole milliseconds like the clock of JavaScript.
pub(super) fn at(millis: u64) -> Micros {
    Micros((1_700_000_000_000 + millis) * 1_000)
}

/// The edits that the tests make. Each is one step at a time in milliseconds.
pub(super) trait Steps {
    fn step<R>(&mut self, time: u64, edit: impl FnOnce(&mut Doc, Micros) -> Result<R, DocError>);

    /// Writes to the top-level map `map`.
    fn set(&mut self, time: u64, key: &str, json: &str) {
        let map = place("map", Shape::Map);
        self.step(time, |doc, now| {
            doc.put(now, &map, Key::Name(key), Held::Json(json))
        });
    }

    fn delete(&mut self, time: u64, key: &str) {
        let map = place("map", Shape::Map);
        self.step(time, |doc, now| doc.remove(now, &map, Key::Name(key)));
    }

    /// Writes to the map under a key of `map`.
    fn set_in(&mut self, time: u64, outer: &str, key: &str, json: &str) {
        let inner = within(&place("map", Shape::Map), outer, Shape::Map);
        self.step(time, |doc, now| {
            doc.put(now, &inner, Key::Name(key), Held::Json(json))
        });
    }

    /// Appends to the top-level list `list`.
    fn push(&mut self, time: u64, json: &str) {
        let list = place("list", Shape::List);
        self.step(time, |doc, now| {
            doc.insert(now, &list, doc.length(&list), Held::Json(json))
        });
    }

    /// Replaces a range of the top-level text `text`.
    fn splice(&mut self, index: usize, length: usize, string: &str) {
        let text = place("text", Shape::Text);
        self.step(1, |doc, now| {
            doc.delete_text_utf16(now, &text, index, length)?;
            doc.insert_text_utf16(now, &text, index, string)
        });
    }

    /// Adds to the top-level counter `votes`.
    fn vote(&mut self, time: u64, amount: i64) {
        let votes = place("votes", Shape::Counter);
        self.step(time, |doc, now| doc.increment(now, &votes, amount));
    }

    fn clear_votes(&mut self, time: u64) {
        let votes = place("votes", Shape::Counter);
        self.step(time, |doc, now| doc.clear(now, &votes));
    }
}

impl Steps for SyncedDoc {
    fn step<R>(&mut self, time: u64, edit: impl FnOnce(&mut Doc, Micros) -> Result<R, DocError>) {
        self.transact(at(time), Origin::NONE, |doc| edit(doc, at(time)))
            .unwrap();
    }
}

pub(super) fn shown(doc: &SyncedDoc) -> Value {
    json(doc.doc())
}

pub(super) fn events(doc: &mut SyncedDoc) -> Vec<Event> {
    std::iter::from_fn(|| doc.next_event()).collect()
}

/// The updates that these edits report, one for each step.
pub(super) fn updates(doc: &mut SyncedDoc, edits: impl FnOnce(&mut SyncedDoc)) -> Vec<Vec<u8>> {
    doc.subscribe(true, false);
    edits(doc);
    doc.subscribe(false, false);
    let bytes = |event| match event {
        Event::Update { bytes, .. } => Some(bytes),
        _ => None,
    };
    events(doc).into_iter().filter_map(bytes).collect()
}

/// Exchanges updates without a link until both have the same version.
pub(super) fn sync(left: &mut SyncedDoc, right: &mut SyncedDoc) {
    send_missing(left, right);
    send_missing(right, left);
    assert_eq!(left.doc().context(), right.doc().context());
    assert_eq!(shown(left), shown(right));
}

/// Gives a replica all that it lacks of another.
pub(super) fn send_missing(from: &SyncedDoc, to: &mut SyncedDoc) {
    if let Some(update) = from.update_for(&to.version()).unwrap() {
        assert_eq!(to.apply(at(0), &update, Origin::REMOTE), Ok(true));
    }
}

/// A connection between two documents, which loses nothing.
#[derive(Clone, Copy)]
pub(super) struct Wire {
    pub(super) left: LinkId,
    pub(super) right: LinkId,
}

impl Wire {
    /// Connects a client to a server, and queues the client's sync request.
    pub(super) fn to_server(client: &mut SyncedDoc, server: &mut SyncedDoc) -> Self {
        let options = [Role::Client, Role::Server].map(LinkOptions::new);
        Self::new(client, server, options)
    }

    pub(super) fn new(
        left: &mut SyncedDoc,
        right: &mut SyncedDoc,
        options: [LinkOptions; 2],
    ) -> Self {
        let wire = Self {
            left: left.connect(options[0]),
            right: right.connect(options[1]),
        };
        left.start(wire.left);
        wire
    }

    /// Delivers messages in both directions until there are none, and returns them.
    pub(super) fn run(
        self,
        left: &mut SyncedDoc,
        right: &mut SyncedDoc,
    ) -> Result<Vec<Vec<u8>>, SyncError> {
        let mut messages = Vec::new();
        loop {
            let before = messages.len();
            while let Some(message) = left.next_message(self.left) {
                right.receive(at(0), self.right, &message)?;
                messages.push(message);
            }
            while let Some(message) = right.next_message(self.right) {
                left.receive(at(0), self.left, &message)?;
                messages.push(message);
            }
            if messages.len() == before {
                return Ok(messages);
            }
            assert!(messages.len() < 1_000, "the two sides never stop");
        }
    }
}
