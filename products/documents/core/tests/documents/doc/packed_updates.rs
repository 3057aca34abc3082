//! Large updates in stores and on connections.

use quorate::codec::{hash, put_varint};
use quorate::crdt::sync::shared::{Cursor, Reply, Request, Row, SharedLog};
use quorate::crdt::sync::{LinkOptions, Origin, Role, StoreLayout, SyncError, SyncedDoc, records};

use super::messages::{End, HELLO, UPDATE, copy};
use super::peers::{Steps, Wire, at, shown};
use super::{test, *};

/// A plain list with moved and concurrent items, and a list of maps.
fn lists() -> SyncedDoc {
    let (mut doc, todos) = (SyncedDoc::new(1), place("todos", Shape::List));
    (0..600).for_each(|time| doc.push(time, &format!("\"item {time}\"")));
    let mut other = copy(&doc, 2);
    for (time, doc) in [(700, &mut doc), (701, &mut other)] {
        doc.step(time, |doc, now| {
            let list = place("list", Shape::List);
            let item = doc.item(&list, 5).unwrap().to_vec();
            doc.put(now, &list, Key::Item(&item), Held::Json("null"))?;
            doc.shift(now, &list, 9, 300)
        });
    }
    doc.apply(at(0), &other.full_update(), Origin::REMOTE)
        .unwrap();
    for time in 0..100 {
        doc.step(800 + time, |doc, now| {
            let item = doc.insert(now, &todos, 0, Held::Container(Shape::Map))?;
            let map = todos.within(Key::Item(&item), Shape::Map).unwrap();
            doc.put(now, &map, Key::Name("done"), Held::Json("false"))
        });
    }
    doc
}

/// The sync response of a document to an empty peer.
fn response(doc: SyncedDoc, role: Role) -> Vec<u8> {
    let mut end = End::with(doc, LinkOptions::new(role));
    end.receive(HELLO, &SyncedDoc::new(0).version()).unwrap();
    let message = end.drain().swap_remove(0);
    assert_eq!(message[0], UPDATE);
    message[1..].to_vec()
}

fn is_as_small_as_packed(bytes: usize, doc: &SyncedDoc) -> bool {
    bytes <= doc.encode_packed().len() * 21 / 20 && bytes < doc.full_update().len() / 3
}

#[test]
fn a_peer_gets_a_packed_response_and_a_channel_a_plain_one() {
    let (doc, packed) = (lists(), response(lists(), Role::Peer));
    assert!(
        is_as_small_as_packed(packed.len(), &doc),
        "{}",
        packed.len()
    );
    let mut peer = SyncedDoc::new(3);
    assert_eq!(peer.apply(at(0), &packed, Origin::REMOTE), Ok(true));
    assert_eq!(peer.version(), doc.version());
    assert!(
        peer.doc()
            .store()
            .tombstones()
            .eq(doc.doc().store().tombstones())
    );
    let plain = doc.update_for(&SyncedDoc::new(0).version()).unwrap();
    assert_eq!(Some(response(lists(), Role::Broadcast)), plain);
}

#[test]
fn a_shared_log_holds_packed_rows_and_snapshots() {
    let (mut writer, mut reader) = (lists(), SyncedDoc::new(3));
    let row = |number, bytes| Row {
        cursor: Cursor { number, stamp: 1 },
        bytes,
    };
    let empty = row(1, reader.full_update());
    let load = |doc: &mut SyncedDoc, rows| {
        let mut log = SharedLog::attach(doc);
        log.next_request(doc).unwrap();
        log.finish(doc, at(0), Reply::Whole(rows), Origin::NONE)
            .unwrap();
        log
    };
    let mut log = load(&mut writer, vec![empty.clone()]);
    let Some(Request::Append(append)) = log.next_request(&mut writer) else {
        panic!("the lists are not in the log");
    };
    assert!(is_as_small_as_packed(append.bytes.len(), &writer));
    load(&mut reader, vec![empty, row(2, append.bytes)]);
    assert_eq!(reader.version(), writer.version());

    log.finish(&mut writer, at(0), Reply::Appended(2), Origin::NONE)
        .unwrap();
    writer.prune_all();
    let snapshot = (3..5).find_map(|number| {
        let request = log.next_request(&mut writer);
        log.finish(&mut writer, at(0), Reply::Appended(number), Origin::NONE)
            .unwrap();
        match request {
            Some(Request::Append(append)) => append.snapshot,
            _ => None,
        }
    });
    assert!(is_as_small_as_packed(snapshot.unwrap().len(), &writer));
}

#[test]
fn both_kinds_of_store_hold_a_packed_document() {
    for layout in [StoreLayout::Log, StoreLayout::Records] {
        let open = |doc: &mut SyncedDoc, stored: &[&[u8]]| {
            let store = doc.attach_store(layout);
            match layout {
                StoreLayout::Log => doc
                    .load_log(at(0), store, &stored.concat(), Origin::NONE)
                    .map(drop),
                _ => doc.load_records(at(0), store, stored, Origin::NONE),
            }
            .map(|()| store)
        };
        let (mut doc, mut loaded) = (lists(), SyncedDoc::new(3));
        let store = open(&mut doc, &[]).unwrap();
        let bytes = doc.next_write(store).unwrap().bytes;
        assert!(is_as_small_as_packed(bytes.len(), &doc));
        open(&mut loaded, &[&bytes]).unwrap();
        assert_eq!(
            (loaded.version(), shown(&loaded)),
            (doc.version(), shown(&doc))
        );
    }
    let compacted = records::compact(&[&lists().full_update()]).unwrap();
    assert!(is_as_small_as_packed(compacted.concat().len(), &lists()));
}

#[test]
fn a_server_limits_a_packed_update_by_its_unpacked_size() {
    let (mut client, mut server) = (SyncedDoc::new(1), SyncedDoc::new(2));
    let mut options = [Role::Client, Role::Server].map(LinkOptions::new);
    options[1].document_bytes = Some(1_000);
    client.set(1, "first", "1");
    let wire = Wire::new(&mut client, &mut server, options);
    wire.run(&mut client, &mut server).unwrap();
    // Deleted keys leave only tombstones, so the contents are within the limit.
    let map = place("map", Shape::Map);
    client.step(2, |doc, now| {
        (0..60).try_for_each(|key| {
            let key = format!("{key}{}", "k".repeat(25_000));
            doc.put(now, &map, Key::Name(&key), Held::Json("1"))?;
            doc.remove(now, &map, Key::Name(&key)).map(drop)
        })
    });
    assert_eq!(
        wire.run(&mut client, &mut server),
        Err(SyncError::TooLarge(1_000))
    );
}

#[test]
fn a_changed_byte_never_panics_or_leaves_an_invalid_document() {
    let (packed, mut random, mut refused) = (response(lists(), Role::Peer), Random::new(1), 0);
    for turn in 0..300 {
        let mut bytes = packed[..packed.len() - 4].to_vec();
        let index = 4 + if turn < 40 {
            turn
        } else {
            random.index(bytes.len() - 4)
        };
        bytes[index] ^= 1 << random.below(8);
        bytes.extend_from_slice(&hash(&bytes).to_le_bytes()[..4]);
        let mut peer = SyncedDoc::new(3);
        if peer.apply(at(0), &bytes, Origin::REMOTE).is_err() {
            refused += 1;
            assert_eq!(peer.doc().revision(), 1);
        }
        peer.check_invariants();
    }
    assert!(refused > 200, "{refused}");
}

/// A packed full state without lists, written from the format's description. Its column is stored as it is.
fn by_hand(plain: &[u8], size: usize) -> Vec<u8> {
    let mut bytes = Vec::from(*b"QR\x04\x81");
    for number in [size, 0, plain.len(), plain.len()] {
        put_varint(&mut bytes, number as u64);
    }
    bytes.extend_from_slice(plain);
    bytes.extend_from_slice(&hash(&bytes).to_le_bytes()[..4]);
    bytes
}

#[test]
fn the_stated_size_must_cover_the_update_and_be_at_most_32_times_the_body() {
    let mut doc = SyncedDoc::new(1);
    doc.set(1, "key", "1");
    let (plain, len) = (doc.full_update(), doc.full_update().len());
    let most = 32 * (len + 5);
    for (size, is_valid) in [
        (len - 1, false),
        (len, true),
        (most, true),
        (most + 1, false),
    ] {
        let mut peer = SyncedDoc::new(2);
        let outcome = peer.apply(at(0), &by_hand(&plain, size), Origin::REMOTE);
        assert_eq!(outcome.is_ok(), is_valid, "{size}");
        assert_eq!(shown(&peer) == shown(&doc), is_valid);
    }
}
