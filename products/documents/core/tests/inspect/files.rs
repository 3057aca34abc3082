//! Opening files: every encoding, the files of every release, foreign files and damaged ones.

use std::assert_matches;
use std::fs;
use std::path::{Path, PathBuf};

use quorate::codec::{self, Kind};
use quorate::crdt::doc::{Doc, Held, Shape};
use quorate::crdt::inspect::{Encoding, Inspection, OpenError, Warning, compare, open};
use quorate::crdt::sync::{Origin, StoreLayout, SyncedDoc};
use quorate::crdt::{OrSet, Replicated, VersionVector};
use quorate::{Micros, Random};

use crate::{ALL, id, place};

fn sample(items: usize) -> Doc {
    let (mut doc, now, text) = (Doc::new(id(1)), Micros(2), place("t", Shape::Text));
    for index in 0..items {
        let value = Held::Json(r#""the same value""#);
        doc.insert(now, &place("l", Shape::List), index, value)
            .unwrap();
    }
    doc.insert_text_utf16(now, &text, 0, "hello").unwrap();
    doc.delete_text_utf16(now, &text, 1, 1).unwrap();
    doc
}

fn encodings(doc: &Doc) -> Vec<(Encoding, Vec<u8>)> {
    let delta = doc.delta_since(&VersionVector::new()).unwrap();
    let answer = doc.store().answer(&Doc::new(id(2)).greeting()).unwrap();
    vec![
        (Encoding::Image, doc.encode()),
        (Encoding::CompactImage, doc.encode_compact()),
        (Encoding::PackedImage, doc.encode_packed()),
        (Encoding::State, doc.store().encode_state()),
        (Encoding::Update, doc.full_state().encode()),
        (Encoding::Update, delta.encode()),
        (Encoding::Update, answer.encode()),
    ]
}

/// The writes of a log. Each inserts this many items.
fn log(writes: &[usize]) -> Vec<Vec<u8>> {
    let (mut doc, now, list) = (SyncedDoc::new(1), Micros(2), place("l", Shape::List));
    let store = doc.attach_store(StoreLayout::Log);
    doc.load_log(now, store, &[], Origin::NONE).unwrap();
    let write = |&items: &usize| {
        let insert = |doc: &mut Doc| {
            (0..items).try_for_each(|at| doc.insert(now, &list, at, Held::Json("12345")).map(drop))
        };
        doc.transact(now, Origin::NONE, insert).unwrap();
        let bytes = doc.next_write(store).unwrap().bytes;
        doc.finish_write(store, true);
        bytes
    };
    writes.iter().map(write).collect()
}

fn items(bytes: &[u8]) -> (usize, Vec<Warning>) {
    let opened = open(bytes, id(1)).unwrap();
    (
        opened.doc.entry_count(&place("l", Shape::List)),
        opened.warnings,
    )
}

#[test]
fn every_encoding_opens_under_an_unused_id() {
    let doc = sample(70);
    for (encoding, bytes) in encodings(&doc) {
        let opened = open(&bytes, id(1)).unwrap();
        assert_eq!(
            (opened.encoding, opened.doc.to_json()),
            (encoding, doc.to_json())
        );
        assert_eq!(opened.doc.context(), doc.context());
        assert_ne!(opened.doc.store().replica(), id(1));
    }
}

#[test]
fn a_log_opens_with_warnings_about_what_it_leaves_out() {
    let writes = log(&[1, 300, 1, 1]);
    let whole = writes.concat();
    assert_eq!(items(&whole), (303, vec![]));
    let packed = &writes[1][9..writes[1].len() - 1];
    assert_eq!(
        (packed[3], open(packed, id(1)).err()),
        (129, Some(OpenError::NeedsBase))
    );

    let (count, warnings) = items(&whole[..whole.len() - 3]);
    let bytes = writes[3].len() - 3;
    assert_eq!(
        (count, warnings),
        (302, vec![Warning::TornRecord { bytes }])
    );

    let (count, offset) = (2, writes[0].len());
    let with_gap = [&writes[0][..], &writes[2], &writes[3]].concat();
    assert_eq!(
        items(&with_gap),
        (1, vec![Warning::UnappliedUpdates { count, offset }])
    );

    let mut damaged = whole;
    damaged[offset + 20] ^= 1;
    assert_eq!(
        open(&damaged, id(1)).err(),
        Some(OpenError::DamagedLog { offset })
    );
}

#[test]
fn a_packed_update_opens_if_it_holds_the_whole_document() {
    // The first write has a record with the snapshot, and an empty one.
    let start = log(&[300]).remove(0);
    let opened = open(&start[9..start.len() - 11], id(1)).unwrap();
    assert_eq!(opened.encoding, Encoding::PackedUpdate);
    assert_eq!(opened.doc.entry_count(&place("l", Shape::List)), 300);
}

#[test]
fn an_error_says_what_the_file_is() {
    let (doc, mut set) = (sample(1), OrSet::<String>::new(id(1)));
    set.add(Micros(1), "milk").unwrap();
    let mut newer = doc.encode();
    newer[3] = 9;
    // The header of a keyspace's change log has a checksum in the same place as that of a document's log.
    let header = b"QR\x11\x01\x02";
    let change_log = [
        &header[..],
        &codec::hash(header).to_le_bytes()[..4],
        &[0; 6],
    ]
    .concat();
    let delta = doc
        .delta_since(&[(id(1), 1)].into_iter().collect())
        .unwrap();
    for (bytes, expected) in [
        (Vec::new(), "is empty"),
        (b" {\"todos\": []}".to_vec(), "is JSON"),
        (b"\x89PNG\r\n".to_vec(), "unknown format,"),
        (codec::frame(Kind::RaftRecord, |_| {}), "Raft data"),
        (change_log, "replicated keyspace"),
        (set.encode(), "another type of CRDT"),
        (set.full_state().encode(), "another type of CRDT"),
        (doc.greeting().encode(), "a version"),
        (delta.encode(), "depends on earlier edits"),
        (newer, "version 9; upgrade"),
        (doc.encode()[..20].to_vec(), "damaged or truncated"),
    ] {
        let message = open(&bytes, id(2)).unwrap_err().to_string();
        assert!(message.contains(expected), "{message}");
    }
}

#[test]
fn a_truncated_or_flipped_file_is_refused_or_opens_with_a_warning() {
    let (doc, writes) = (sample(3), log(&[2, 1]));
    let files = encodings(&doc).into_iter().map(|(_, bytes)| bytes);
    for file in files.chain([writes.concat()]) {
        let expected = open(&file, id(2)).unwrap().doc;
        let flips = (0..file.len() * 8).map(|bit| {
            let mut flipped = file.clone();
            flipped[bit / 8] ^= 1 << (bit % 8);
            flipped
        });
        // A log that is cut between two records is a shorter log.
        let ends =
            (0..file.len()).filter(|end| ![writes[0].len() - 10, writes[0].len()].contains(end));
        for bytes in ends.map(|end| file[..end].to_vec()).chain(flips) {
            if let Ok(opened) = open(&bytes, id(2)) {
                assert!(
                    !opened.warnings.is_empty() || opened.doc == expected,
                    "{bytes:?}"
                );
            }
        }
    }
}

#[test]
fn a_changed_file_with_a_valid_checksum_causes_no_panic() {
    let (mut random, mut opened_files) = (Random::new(1), 0);
    let docs = [30, 31, 32].map(|seed| crate::histories::copies(seed)[0].clone());
    for round in 0..6_000 {
        let doc = &docs[round % docs.len()];
        let mut bytes = [doc.encode(), doc.full_state().encode()][round % 2].clone();
        bytes.truncate(bytes.len() - 4);
        let at = random.index(bytes.len());
        bytes[at] ^= 1 << random.index(8);
        bytes.extend_from_slice(&codec::hash(&bytes).to_le_bytes()[..4]);
        let Ok(opened) = open(&bytes, id(8)) else {
            continue;
        };
        opened_files += 1;
        let _ = [
            compare(doc, &opened.doc, id(7), ALL),
            compare(&opened.doc, &docs[0], id(7), ALL),
        ];
        let inspection = Inspection::new(opened.doc, Some(bytes.len()));
        let _ = (inspection.hidden("", ALL), inspection.tombstones("/x", ALL));
        for part in inspection.largest(ALL) {
            inspection.children(&part.path, 0, ALL).unwrap();
        }
    }
    assert!(opened_files > 500, "{opened_files}");
}

fn files_under(path: &Path) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(path) else {
        return vec![path.to_owned()];
    };
    entries
        .flat_map(|entry| files_under(&entry.unwrap().path()))
        .collect()
}

#[test]
fn the_documents_and_logs_of_every_release_open_and_its_other_files_do_not() {
    let (root, mut found) = (
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../../.."),
        Vec::new(),
    );
    let folders = ["core/tests/stored", "npm/consumers/package/stored/releases"];
    for path in folders
        .iter()
        .flat_map(|folder| files_under(&root.join(folder)))
    {
        let (bytes, now) = (fs::read(&path).unwrap(), Micros(1));
        let opened = open(&bytes, id(8));
        let logs = [
            "trip.log/journal",
            "%54eam%2ftrip/journal",
            "handled/journal",
            "pending/journal",
        ];
        let expected = if logs.iter().any(|log| path.ends_with(log)) {
            let mut doc = SyncedDoc::new(1);
            let store = doc.attach_store(StoreLayout::Log);
            doc.load_log(now, store, &bytes, Origin::NONE).unwrap();
            doc.doc().to_json()
        } else if path.ends_with(".copy") {
            let mut doc = SyncedDoc::new(1);
            assert_eq!(doc.apply(now, &bytes, Origin::NONE), Ok(true));
            doc.doc().to_json()
        } else if path.ends_with("scores.concurrent/doc")
            || path
                .extension()
                .is_some_and(|it| it == "doc" || it == "document" || it == "formatted")
        {
            Doc::load_as_saved(&bytes).unwrap().to_json()
        } else if path.ends_with("scores.concurrent/update") {
            assert_matches!(opened, Err(OpenError::NeedsBase));
            continue;
        } else {
            assert_matches!(
                opened,
                Err(OpenError::NotADocument { .. }),
                "{path:?}: {opened:?}"
            );
            continue;
        };
        let opened = opened.unwrap();
        assert_eq!(
            (opened.doc.to_json(), opened.warnings),
            (expected, vec![]),
            "{path:?}"
        );
        found.push(format!("{:?}", opened.encoding));
    }
    for encoding in ["Image", "PackedImage", "Log { format: 1", "Log { format: 2"] {
        assert!(
            found.iter().any(|it| it.starts_with(encoding)),
            "{encoding}"
        );
    }
}
