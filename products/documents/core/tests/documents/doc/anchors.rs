//! Updates that copy their paths from the receiver's document.

use quorate::crdt::sync::{LinkOptions, Role, SyncedDoc};

use super::messages::{copy, kinds};
use super::peers::{Steps, Wire, shown};
use super::{test, *};

const RECORDS: usize = 100;

/// A document of records under random keys, and a replica that got them in a sync response.
struct Pair {
    writer: SyncedDoc,
    reader: SyncedDoc,
    wire: Wire,
    parent: Place,
    keys: Vec<String>,
}

impl Pair {
    fn new(depth: usize, key_length: usize) -> Self {
        let mut random = Random::new(1);
        let mut key = || -> String {
            (0..key_length)
                .map(|_| char::from(b"0123456789abcdef"[random.index(16)]))
                .collect()
        };
        let parent = (0..depth).fold(place("map", Shape::Map), |outer, _| {
            within(&outer, &key(), Shape::Map)
        });
        let keys: Vec<String> = (0..RECORDS).map(|_| key()).collect();
        let (mut writer, mut reader) = (SyncedDoc::new(1), SyncedDoc::new(2));
        for key in &keys {
            let record = within(&parent, key, Shape::Map);
            writer.step(1, |doc, now| {
                doc.put(now, &record, Key::Name("x"), Held::Json("0"))?;
                doc.insert_text_utf16(now, &within(&record, "text", Shape::Text), 0, "ab")
            });
        }
        let wire = Wire::new(&mut writer, &mut reader, [LinkOptions::new(Role::Peer); 2]);
        let mut pair = Self {
            writer,
            reader,
            wire,
            parent,
            keys,
        };
        pair.run();
        pair
    }

    fn record(&self, index: usize) -> Place {
        within(&self.parent, &self.keys[index], Shape::Map)
    }

    fn write(&mut self, index: usize, json: &str) {
        let record = self.record(index);
        self.writer.step(2, |doc, now| {
            doc.put(now, &record, Key::Name("x"), Held::Json(json))
        });
    }

    fn run(&mut self) -> Vec<Vec<u8>> {
        let messages = self.wire.run(&mut self.writer, &mut self.reader).unwrap();
        assert_eq!(self.reader.version(), self.writer.version());
        messages
    }
}

#[test]
fn an_edit_is_short_at_any_depth_and_key_length() {
    for (depth, key_length) in [(0, 12), (0, 200), (8, 36)] {
        for kind in 0..5 {
            let mut pair = Pair::new(depth, key_length);
            for index in 0..RECORDS {
                let record = pair.record(index);
                let text = within(&record, "text", Shape::Text);
                pair.writer.step(2, |doc, now| match kind {
                    0 => doc
                        .put(now, &record, Key::Name("x"), Held::Json("-1.25"))
                        .map(drop),
                    1 => doc
                        .put(now, &record, Key::Name("y"), Held::Json("true"))
                        .map(drop),
                    2 => doc.insert_text_utf16(now, &text, 2, "c"),
                    3 => doc.delete_text_utf16(now, &text, 0, 1),
                    _ => doc
                        .remove(now, &pair.parent, Key::Name(&pair.keys[index]))
                        .map(drop),
                });
                let bytes = pair.run().concat().len();
                // Deleting a record takes a second tombstone, for its text.
                let most = if kind < 4 { 20 } else { 40 };
                assert!(
                    index == 0 || bytes <= most,
                    "{bytes} bytes for edit {kind} at depth {depth}"
                );
            }
        }
    }
}

#[test]
fn a_step_with_many_overwrites_is_short_and_has_fixed_bytes() {
    let mut pair = Pair::new(0, 36);
    let records: Vec<Place> = (0..RECORDS).map(|index| pair.record(index)).collect();
    let values = [
        "1",
        "-0.5",
        "1e-7",
        "[1,2]",
        "\"one ending\"",
        "\"same ending\"",
    ];
    pair.writer.step(2, |doc, now| {
        let mut writes = records.iter().zip(values.iter().cycle());
        writes.try_for_each(|(record, json)| {
            doc.put(now, record, Key::Name("x"), Held::Json(json))
                .map(drop)
        })
    });
    let bytes = pair.run().concat();
    // Change these only for a shorter encoding that released versions can decode.
    assert_eq!(
        (bytes.len(), quorate::codec::hash(&bytes)),
        (1_217, 1_758_628_971_359_756_584)
    );
}

#[test]
fn a_concurrent_overwrite_or_deletion_needs_a_sync_only_after_pruning() {
    for is_pruned in [false, true] {
        let mut pair = Pair::new(1, 36);
        for index in 1..10 {
            pair.write(0, "1");
            assert_eq!(kinds(&pair.run()), "stream");
            let record = pair.record(index);
            pair.reader.step(3, |doc, now| match index % 2 {
                0 => doc
                    .put(now, &record, Key::Name("x"), Held::Json("2"))
                    .map(drop),
                _ => doc
                    .remove(now, &pair.parent, Key::Name(&pair.keys[index]))
                    .map(drop),
            });
            if is_pruned {
                pair.reader.prune_all();
            }
            pair.write(index, "3");
            assert_eq!(kinds(&pair.run()).contains("hello"), is_pruned, "{index}");
        }
    }
}

#[test]
fn an_update_that_builds_on_an_unresolved_path_is_not_merged() {
    let mut pair = Pair::new(0, 36);
    pair.write(0, "1");
    pair.run();
    // The reader gets this update by another route first, so it has no reason to ask for a sync.
    pair.write(1, "2");
    super::peers::sync(&mut pair.writer, &mut pair.reader);
    pair.reader.prune_all();
    assert!(!kinds(&pair.run()).contains("hello"));
    pair.write(1, "3");
    assert!(kinds(&pair.run()).contains("hello"));
}

#[test]
fn an_anchor_under_a_reused_id_does_not_misplace_a_write() {
    let mut original = SyncedDoc::new(1);
    original.set(1, "key", "0");
    let last = original.hand_over().unwrap();
    let [mut left, mut right] = [2, 3].map(|seed| copy(&original, seed));
    let options = [LinkOptions::new(Role::Peer); 2];
    assert!(left.take_over(last) && right.take_over(last));
    left.set(2, "the first key", "1");
    right.set(2, "the other key", "1");
    let mut third = SyncedDoc::new(4);
    let wire = Wire::new(&mut left, &mut third, options);
    wire.run(&mut left, &mut third).unwrap();
    left.set(3, "the first key", "2");
    let link = right.connect(options[0]);
    right
        .receive(Micros(1), link, &left.next_message(wire.left).unwrap())
        .unwrap();
    assert_eq!(shown(&right)["map"]["the other key"], 1);
    assert!(!right.is_drained(link));
}
