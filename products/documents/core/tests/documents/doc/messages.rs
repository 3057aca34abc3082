//! Helpers for the tests that send and read single messages.

use quorate::crdt::sync::{LinkId, LinkOptions, Origin, Role, SyncError, SyncedDoc};

use super::peers::{Steps, Wire, at, updates};
use super::*;

pub(super) const HELLO: u8 = 1;
pub(super) const VERSION: u8 = 2;
pub(super) const UPDATE: u8 = 3;
pub(super) const ASK_ALL: u8 = 4;
pub(super) const ALL: u8 = 5;
pub(super) const PRESENCE: u8 = 6;
pub(super) const CHUNK: u8 = 7;
pub(super) const LAST_CHUNK: u8 = 8;
pub(super) const PROBE: u8 = 9;
pub(super) const REPORT: u8 = 10;
pub(super) const OFFER: &[u8] = b"[] ";

/// A document with one link, whose other side is played by the test.
pub(super) struct End {
    pub(super) doc: SyncedDoc,
    pub(super) link: LinkId,
}

impl End {
    pub(super) fn new(role: Role) -> Self {
        Self::with(SyncedDoc::new(100), LinkOptions::new(role))
    }

    pub(super) fn with(mut doc: SyncedDoc, options: LinkOptions) -> Self {
        let link = doc.connect(options);
        Self { doc, link }
    }

    /// A link on which an empty replica has sent its version.
    pub(super) fn met(role: Role) -> Self {
        let mut end = Self::new(role);
        end.hear(VERSION, &SyncedDoc::new(0).version());
        end
    }

    pub(super) fn receive(&mut self, kind: u8, content: &[u8]) -> Result<(), SyncError> {
        self.doc
            .receive(at(0), self.link, &[&[kind], content].concat())
    }

    /// Receives a message with the offer that precedes it, and returns the kinds of the replies.
    pub(super) fn hear(&mut self, kind: u8, content: &[u8]) -> String {
        if matches!(kind, HELLO | VERSION) {
            self.receive(PRESENCE, OFFER).unwrap();
        }
        self.receive(kind, content).unwrap();
        self.sent()
    }

    /// Receives a version that is equal to its own, and returns the kinds of the replies.
    pub(super) fn hear_same(&mut self, kind: u8) -> String {
        self.hear(kind, &self.doc.version())
    }

    pub(super) fn drain(&mut self) -> Vec<Vec<u8>> {
        std::iter::from_fn(|| self.doc.next_message(self.link)).collect()
    }

    /// Takes the waiting messages, and returns their kinds.
    pub(super) fn sent(&mut self) -> String {
        kinds(&self.drain())
    }

    pub(super) fn tick(&mut self) -> String {
        self.doc.tick();
        self.sent()
    }
}

pub(super) fn kinds(messages: &[Vec<u8>]) -> String {
    let name = |message: &Vec<u8>| match message[..] {
        [HELLO, ..] => "hello",
        [VERSION, ..] => "version",
        [UPDATE, ..] => "update",
        [ASK_ALL, ..] => "ask-all",
        [ALL, ..] => "all",
        [PRESENCE, b'[', b']', b' '] => "offer",
        [PRESENCE, b'[', b']', b'\t'] => "offer-without-stream",
        [PRESENCE, ..] => "presence",
        [CHUNK, ..] => "chunk",
        [LAST_CHUNK, ..] => "last-chunk",
        [PROBE, ..] => "probe",
        [REPORT, ..] => "report",
        [11, ..] => "stored",
        [12..=15, ..] => "stream",
        [16, ..] => "declined",
        _ => panic!("{message:?}"),
    };
    messages.iter().map(name).collect::<Vec<_>>().join(" ")
}

/// Connects two documents in these roles, and returns the kinds of the messages of their handshake.
pub(super) fn handshake(left: &mut SyncedDoc, right: &mut SyncedDoc, roles: [Role; 2]) -> String {
    let wire = Wire::new(left, right, roles.map(LinkOptions::new));
    kinds(&wire.run(left, right).unwrap())
}

/// The update of an edit that takes one step.
pub(super) fn update(doc: &mut SyncedDoc, edit: impl FnOnce(&mut SyncedDoc)) -> Vec<u8> {
    let [update] = updates(doc, edit).try_into().unwrap();
    update
}

pub(super) fn merge(doc: &mut SyncedDoc, update: &[u8]) {
    assert_eq!(doc.apply(at(0), update, Origin::REMOTE), Ok(true));
}

/// A copy under another replica ID. Two copies with one seed share their ID.
pub(super) fn copy(doc: &SyncedDoc, seed: u64) -> SyncedDoc {
    let mut copy = SyncedDoc::new(seed);
    merge(&mut copy, &doc.full_update());
    copy
}

/// Writes this many random bytes, which cannot be packed, to the top-level map `map`.
pub(super) fn fill(doc: &mut SyncedDoc, key: &str, len: usize) {
    let (map, mut random) = (place("map", Shape::Map), Random::new(1));
    let byte = |_| random.next_u64().to_le_bytes()[0];
    let bytes: Vec<u8> = (0..len).map(byte).collect();
    doc.step(1, |doc, now| {
        doc.put(now, &map, Key::Name(key), Held::Bytes(&bytes))
    });
}

/// A JSON string of exactly this many bytes.
pub(super) fn quoted(len: usize) -> String {
    format!("\"{}\"", "x".repeat(len - 2))
}
