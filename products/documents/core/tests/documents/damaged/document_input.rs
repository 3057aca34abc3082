//! Passes bytes to an entry point of a document, and checks the document afterwards. The fuzz target `document`
//! uses this file too.
//!
//! The first byte of an input selects the [`Entry`]. Parts follow, each after its length in two bytes: one part for
//! each update, message or record. Every part gets a valid checksum, so that changed bytes reach the code behind it.

use quorate::Micros;
use quorate::crdt::Replicated;
use quorate::crdt::doc::{Doc, DocError, Held, Key, Place, Shape};
use quorate::crdt::sync::{
    HistoryOptions, LinkOptions, Origin, Role, StoreLayout, SyncedDoc, log, records,
};
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

pub(crate) const NOW: Micros = Micros(1_000);
/// The seed of a stream's first checksum.
const STREAM_SEED: u64 = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Entry {
    Decode,
    Apply,
    Presence,
    Log,
    /// A log in the format of version 0.1.0.
    OldLog,
    /// One part that is a whole log, with whatever checksums it has.
    RawLog,
    Records,
    Receive(Role),
}

pub(crate) const ENTRIES: [Entry; 12] = [
    Entry::Decode,
    Entry::Apply,
    Entry::Presence,
    Entry::Log,
    Entry::OldLog,
    Entry::RawLog,
    Entry::Records,
    Entry::Receive(Role::Client),
    Entry::Receive(Role::Server),
    Entry::Receive(Role::Peer),
    Entry::Receive(Role::Leader),
    Entry::Receive(Role::Broadcast),
];

/// The document that receives the input. It is always the same.
pub(crate) fn receiver() -> SyncedDoc {
    let mut doc = SyncedDoc::new(1);
    for kind in 0..5 {
        doc.transact(NOW, Origin::NONE, |doc| edit(doc, kind))
            .expect("a valid edit");
    }
    doc
}

/// One of ten edits, which together use every shape.
pub(crate) fn edit(doc: &mut Doc, kind: u64) -> Result<(), DocError> {
    let place = |name, shape| Place::new(name, shape).expect("a name");
    let (map, list) = (place("m", Shape::Map), place("l", Shape::List));
    let within = |key, shape| map.within(Key::Name(key), shape).expect("not deep");
    match kind {
        0 => doc.put(
            NOW,
            &within("a", Shape::Map),
            Key::Name("k"),
            Held::Json("[1]"),
        ),
        1 => doc.insert(NOW, &list, 0, Held::Bytes(b"\0")).map(drop),
        2 => doc
            .insert(NOW, &list, doc.length(&list), Held::Container(Shape::Map))
            .map(drop),
        3 => doc.increment(NOW, &within("c", Shape::Counter), 3),
        4 => doc.add(NOW, &place("s", Shape::Set), "e"),
        5 => doc.raise(NOW, &within("f", Shape::Flag), true),
        6 => doc.shift(NOW, &list, 0, 1),
        7 => doc.remove(NOW, &map, Key::Name("a")).map(drop),
        8 => doc.clear(NOW, &within("c", Shape::Counter)),
        _ => doc.put(NOW, &map, Key::Name("k"), Held::Json(r#"{"x":"y"}"#)),
    }
}

/// Returns whether every part was accepted. Panics if the document is unsound afterwards.
pub(crate) fn feed(input: &[u8]) -> bool {
    let Some((&selector, mut rest)) = input.split_first() else {
        return false;
    };
    let entry = ENTRIES[usize::from(selector) % ENTRIES.len()];
    let (mut parts, mut stream) = (Vec::new(), 0);
    while let Some((len, after)) = rest.split_first_chunk() {
        let (part, after) = after.split_at(after.len().min(u16::from_le_bytes(*len).into()));
        parts.push(seal(entry, part, &mut stream));
        rest = after;
    }
    let parts: Vec<&[u8]> = parts.iter().map(Vec::as_slice).collect();
    match entry {
        Entry::Decode => {
            let loaded = SyncedDoc::load(&parts.concat(), 2);
            loaded.map(|doc| check(doc, entry)).is_ok()
        }
        Entry::Log | Entry::OldLog | Entry::RawLog => load_log(&parts.concat(), entry),
        Entry::Records => load_records(&parts),
        Entry::Apply | Entry::Presence | Entry::Receive(_) => receive(&parts, entry),
    }
}

/// Corrects the checksum of a part, and frames it if it is a record of a log.
fn seal(entry: Entry, part: &[u8], stream: &mut u64) -> Vec<u8> {
    let mut part = part.to_vec();
    if let Some((body, checksum)) = part.split_last_chunk_mut::<4>() {
        let hash = match (entry, &*body) {
            (Entry::RawLog, _) => None,
            // An odd kind starts a new stream.
            (Entry::Receive(_), [kind @ 12..=15, ..]) => {
                let seed = if kind % 2 == 1 { STREAM_SEED } else { *stream };
                *stream = xxh3_64_with_seed(body, seed);
                Some(*stream)
            }
            (Entry::Receive(_), [_, frame @ ..]) | (_, frame) => {
                frame.starts_with(b"QR").then(|| xxh3_64(frame))
            }
        };
        if let Some(hash) = hash {
            checksum.copy_from_slice(&hash.to_le_bytes()[..4]);
        }
    }
    let length = |extra| {
        u32::try_from(part.len() + extra)
            .expect("short")
            .to_le_bytes()
    };
    match entry {
        Entry::Log => {
            let header = [&length(6)[..], &[2]].concat();
            [
                &header,
                &xxh3_64(&header).to_le_bytes()[..4],
                &part,
                &[0xff],
            ]
            .concat()
        }
        Entry::OldLog => [&length(0), &part[..]].concat(),
        _ => part,
    }
}

fn receive(parts: &[&[u8]], entry: Entry) -> bool {
    let mut doc = receiver();
    doc.subscribe(true, true);
    doc.set_presence(Some("0")).expect("JSON");
    let history = doc.keep_history(HistoryOptions::default());
    doc.transact(NOW, Origin::NONE, |doc| edit(doc, 3))
        .expect("a valid edit");

    // Whatever the document accepts, it relays to this observer.
    let mut observer = SyncedDoc::new(3);
    let [to_observer, from_doc] =
        [&mut doc, &mut observer].map(|doc| doc.connect(LinkOptions::new(Role::Peer)));
    let relay = |doc: &mut SyncedDoc, observer: &mut SyncedDoc| {
        for _ in 0..200 {
            if let Some(message) = doc.next_message(to_observer) {
                observer
                    .receive(NOW, from_doc, &message)
                    .expect("a relayed message");
            } else if let Some(message) = observer.next_message(from_doc) {
                doc.receive(NOW, to_observer, &message).expect("a reply");
            } else {
                return;
            }
        }
        panic!("the document and its observer never stop");
    };
    doc.start(to_observer);
    relay(&mut doc, &mut observer);

    let mut options = LinkOptions::new(if let Entry::Receive(role) = entry {
        role
    } else {
        Role::Peer
    });
    options.document_bytes = Some(1 << 16);
    let link = doc.connect(options);
    doc.start(link);
    doc.confirm(link);
    let mut is_accepted = true;
    for part in parts {
        let before = doc.doc().to_json();
        let result = match entry {
            Entry::Apply => doc.apply(NOW, part, Origin::REMOTE).map(drop),
            Entry::Presence => doc.apply_presence(part, Origin::REMOTE),
            _ => doc.receive(NOW, link, part),
        };
        if let Err(error) = result {
            assert_eq!(doc.doc().to_json(), before, "refused with: {error}");
            is_accepted = false;
        }
        while doc.next_message(link).is_some() {}
    }
    doc.tick();
    doc.disconnect(link);
    relay(&mut doc, &mut observer);
    // A full state can remove a value without a tombstone. Only a sync request reveals that.
    doc.start(to_observer);
    relay(&mut doc, &mut observer);
    assert_eq!(observer.doc().to_json(), doc.doc().to_json(), "{entry:?}");
    let _ = doc.undo(NOW, history, Origin::NONE);
    check(doc, entry);
    is_accepted
}

fn load_log(bytes: &[u8], entry: Entry) -> bool {
    let open = |bytes: &[u8]| {
        let mut doc = SyncedDoc::new(2);
        let store = doc.attach_store(StoreLayout::Log);
        let intact = doc.load_log(NOW, store, bytes, Origin::NONE);
        check(doc, entry);
        intact
    };
    for reapply in [false, true] {
        let recovered = log::recover(bytes, reapply, 4).log;
        assert_eq!(open(&recovered), Ok(recovered.len()), "reapply: {reapply}");
    }
    open(bytes).is_ok_and(|intact| intact == bytes.len())
}

fn load_records(parts: &[&[u8]]) -> bool {
    let open = |records: &[&[u8]]| {
        let mut doc = SyncedDoc::new(2);
        let store = doc.attach_store(StoreLayout::Records);
        let loaded = doc.load_records(NOW, store, records, Origin::NONE);
        check(doc, Entry::Records);
        loaded
    };
    if let Ok(compacted) = records::compact(parts) {
        let compacted: Vec<&[u8]> = compacted.iter().map(Vec::as_slice).collect();
        open(&compacted).expect("compacted records");
    }
    open(parts).is_ok()
}

/// Checks that the document can be saved, sent and edited. An edit may be refused, but must not panic.
fn check(mut doc: SyncedDoc, entry: Entry) {
    let json = doc.doc().to_json();
    let mut copy = Doc::new(doc.doc().store().replica());
    let place = Place::new("m", Shape::Map).expect("a name");
    copy.put(NOW, &place, Key::Name("k"), Held::Json(&json.text))
        .unwrap_or_else(|error| panic!("{entry:?}: {error}: {}", json.text));

    // The step stays open, so this copy makes no events of its own.
    let mut peer = SyncedDoc::new(5);
    peer.begin();
    if doc.doc().store().table().is_managed() {
        assert_eq!(entry, Entry::Decode);
    } else {
        assert_eq!(
            peer.apply(NOW, &doc.full_update(), Origin::REMOTE),
            Ok(true)
        );
        assert_eq!(peer.doc().to_json(), json, "{entry:?}: at a peer");
    }
    for is_edited in [false, true] {
        if is_edited {
            for kind in 0..10 {
                let _ = edit(doc.begin(), kind);
            }
            doc.commit(NOW, Origin::NONE);
        }
        let reloaded = Doc::load_as_saved(&doc.doc().encode()).expect("its own bytes");
        assert_eq!(
            reloaded.to_json(),
            doc.doc().to_json(),
            "{entry:?}: after a reload"
        );
    }
}
