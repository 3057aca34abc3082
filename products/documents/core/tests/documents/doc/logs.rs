//! Stored documents: damaged and torn logs, recovery, rewrites, and the compaction of records.

use std::assert_matches;

use quorate::crdt::sync::{
    Origin, StoreId, StoreLayout, StoreWrite, SyncError, SyncedDoc, log, records,
};
use serde_json::json;

use super::marks::model::{Model, attribute};
use super::messages::fill;
use super::peers::{Steps, at, shown, sync, updates};
use super::{Shape, Value, place, test};

/// A record in the current format has 9 bytes before its update and 1 after it.
const HEADER: usize = 9;
const EMPTY_RECORD: usize = HEADER + 1;

type Edit = fn(&mut SyncedDoc);

/// A log with one write for each edit. The first write is the snapshot.
struct Log {
    bytes: Vec<u8>,
    /// Where each write starts.
    writes: Vec<usize>,
    /// The contents after each write.
    states: Vec<Value>,
    is_old: bool,
    author: SyncedDoc,
}

impl Log {
    /// With `is_old`, it has the format of version 0.1.0: a length before each update.
    fn of(edits: &[Edit], is_old: bool) -> Self {
        let (mut author, store, _) = open(&[]).unwrap();
        let (mut bytes, mut writes, mut states) = (Vec::new(), Vec::new(), Vec::new());
        for edit in edits {
            edit(&mut author);
            let write = write(&mut author, store);
            assert_eq!(write.replaces, bytes.is_empty());
            writes.push(bytes.len());
            states.push(shown(&author));
            if is_old {
                let end = write.bytes.len() - 1 - usize::from(write.replaces) * EMPTY_RECORD;
                bytes.extend(u32::try_from(end - HEADER).unwrap().to_le_bytes());
                bytes.extend(&write.bytes[HEADER..end]);
            } else {
                bytes.extend(write.bytes);
            }
        }
        Self {
            bytes,
            writes,
            states,
            is_old,
            author,
        }
    }

    fn in_both_formats() -> [Self; 2] {
        let edits: [Edit; 4] = [
            |doc| doc.set(1, "a", "1"),
            |doc| doc.push(2, "2"),
            |doc| doc.vote(3, 3),
            |doc| doc.set(4, "a", "4"),
        ];
        [false, true].map(|is_old| Self::of(&edits, is_old))
    }

    /// Where the record starts that contains a byte.
    fn record_of(&self, byte: usize) -> usize {
        let empty = (!self.is_old).then(|| self.writes[1] - EMPTY_RECORD);
        let starts = self.writes.iter().copied().chain(empty);
        starts.filter(|start| *start <= byte).max().unwrap()
    }

    /// Recovers it after damage to these writes.
    fn recover(&self, damaged: &[usize], reapply: bool) -> (log::Recovery, SyncedDoc) {
        let mut bytes = self.bytes.clone();
        for &write in damaged {
            bytes[self.writes[write] + 16] ^= 1;
        }
        assert!(open(&bytes).is_err());
        let recovery = log::recover(&bytes, reapply, 7);
        let (doc, _, intact) = open(&recovery.log).unwrap();
        assert_eq!(intact, recovery.log.len());
        (recovery, doc)
    }
}

/// Loads a log that was closed, and returns how many of its bytes are intact.
fn open(bytes: &[u8]) -> Result<(SyncedDoc, StoreId, usize), SyncError> {
    let mut doc = SyncedDoc::new(bytes.len() as u64);
    let store = doc.attach_store(StoreLayout::Log);
    let intact = doc.load_closed_log(at(0), store, bytes, Origin::NONE)?;
    Ok((doc, store, intact))
}

/// The same for a log that a crash has left.
pub(super) fn open_after_crash(bytes: &[u8]) -> Result<(SyncedDoc, StoreId, usize), SyncError> {
    let mut doc = SyncedDoc::new(bytes.len() as u64);
    let store = doc.attach_store(StoreLayout::Log);
    let intact = doc.load_log(at(0), store, bytes, Origin::NONE)?;
    Ok((doc, store, intact))
}

/// The outcome of loading a log after a crash: its contents and intact length, or the offset in the error.
fn outcome(bytes: &[u8]) -> Result<(Value, usize), usize> {
    match open_after_crash(bytes) {
        Ok((doc, _, intact)) => Ok((shown(&doc), intact)),
        Err(SyncError::Log { offset, .. }) => Err(offset),
        Err(other) => panic!("{other}"),
    }
}

fn write(doc: &mut SyncedDoc, store: StoreId) -> StoreWrite {
    let write = doc.next_write(store).unwrap();
    assert!(doc.finish_write(store, true));
    write
}

fn slices(records: &[Vec<u8>]) -> Vec<&[u8]> {
    records.iter().map(Vec::as_slice).collect()
}

fn open_records(records: &[Vec<u8>]) -> (SyncedDoc, StoreId) {
    let mut doc = SyncedDoc::new(99);
    let store = doc.attach_store(StoreLayout::Records);
    doc.load_records(at(0), store, &slices(records), Origin::NONE)
        .unwrap();
    (doc, store)
}

#[test]
fn every_flipped_bit_is_an_error_that_names_its_record() {
    for log in Log::in_both_formats() {
        assert_eq!(
            outcome(&log.bytes),
            Ok((log.states[3].clone(), log.bytes.len()))
        );
        for bit in 0..8 * log.bytes.len() {
            let mut bytes = log.bytes.clone();
            bytes[bit / 8] ^= 1 << (bit % 8);
            let expected = Err(log.record_of(bit / 8));
            assert_eq!(outcome(&bytes), expected, "bit {bit}, old: {}", log.is_old);
        }
    }
}

#[test]
fn a_torn_last_write_loses_only_that_write() {
    for log in Log::in_both_formats() {
        let (last, len) = (log.writes[3], log.bytes.len());
        let torn = Ok((log.states[2].clone(), last));
        assert_eq!(last / 512, len / 512);
        for written in last..len {
            for size in written..=len {
                let mut bytes = log.bytes[..written].to_vec();
                bytes.resize(size, 0);
                // An old record that lacks only a part of its checksum looks like one with a flipped bit.
                let is_ambiguous = log.is_old && size == len && written > len - 4;
                // A disk loses whole sectors, and this record lies within one.
                let is_wrong = |end| size >= end && bytes[last..end] != log.bytes[last..end];
                let has_data = bytes[last..].iter().any(|&byte| byte != 0);
                let is_damaged =
                    !log.is_old && has_data && (is_wrong(last + HEADER) || is_wrong(len));
                let expected = if is_ambiguous || is_damaged {
                    &Err(last)
                } else {
                    &torn
                };
                let hint = format!("{written} of {size} bytes, old: {}", log.is_old);
                assert_eq!(&outcome(&bytes), expected, "{hint}");
            }
        }
    }
}

#[test]
fn zeros_at_the_end_of_a_closed_log_are_damage() {
    let [log, _] = Log::in_both_formats();
    for start in &log.writes[1..] {
        let mut bytes = log.bytes.clone();
        bytes[*start..].fill(0);
        let error = open(&bytes).err();
        assert_matches!(error, Some(SyncError::Log { offset, .. }) if offset == *start);
    }
}

#[test]
fn writing_continues_a_closed_log_and_converts_an_old_one() {
    for log in Log::in_both_formats() {
        let (mut doc, store, intact) = open(&log.bytes).unwrap();
        assert!(!doc.has_write(store));
        doc.set(5, "b", "5");
        let write = write(&mut doc, store);
        assert_eq!(write.replaces, log.is_old);
        let kept = if write.replaces { 0 } else { intact };
        let bytes = [&log.bytes[..kept], &write.bytes].concat();
        assert_eq!(outcome(&bytes), Ok((shown(&doc), bytes.len())));
    }
}

#[test]
fn a_truncated_snapshot_is_an_error() {
    for log in Log::in_both_formats() {
        // Anything shorter may be the torn first append of version 0.1.0.
        let (shortest, end) = if log.is_old {
            (7, log.writes[1])
        } else {
            (5, log.writes[1] - EMPTY_RECORD)
        };
        for len in shortest..end {
            assert_eq!(
                outcome(&log.bytes[..len]),
                Err(0),
                "{len}, old: {}",
                log.is_old
            );
        }
    }
}

// The crate of the WebAssembly tests does not depend on the hash function.
#[cfg(not(target_arch = "wasm32"))]
#[test]
fn a_record_from_a_newer_version_is_an_error_even_if_it_is_torn() {
    use xxhash_rust::xxh3::xxh3_64;

    let [current, old] = Log::in_both_formats();
    for &start in &current.writes {
        let mut bytes = current.bytes.clone();
        bytes[start + 4] += 1;
        let checksum = xxh3_64(&bytes[start..start + 5]).to_le_bytes();
        bytes[start + 5..start + HEADER].copy_from_slice(&checksum[..4]);
        let message = open(&bytes).unwrap_err().to_string();
        assert!(message.contains(&format!("byte {start},")), "{message}");
        assert!(message.contains("version 3"), "{message}");
        assert_eq!(outcome(&bytes[..bytes.len() - 3]), Err(start));
    }
    // In an old log only the update has a version.
    let (mut bytes, start, end) = (old.bytes.clone(), old.writes[3], old.bytes.len() - 4);
    bytes[start + 7] += 1;
    let checksum = xxh3_64(&bytes[start + 4..end]).to_le_bytes();
    bytes[end..].copy_from_slice(&checksum[..4]);
    assert_eq!(outcome(&bytes), Err(start));
}

/// The second write and the sixth are the ones that get damaged.
const HISTORY: [Edit; 10] = [
    |doc| {
        doc.set(1, "overwritten", "1");
        doc.set(1, "deleted", "1");
        doc.vote(1, 1);
    },
    |doc| {
        doc.set(2, "lost", "2");
        doc.set(2, "overwritten", "2");
        doc.vote(2, 10);
    },
    |doc| doc.set(3, "overwritten", "3"),
    |doc| doc.vote(4, 100),
    |doc| doc.set(5, "brief", "5"),
    |doc| doc.vote(6, 1_000),
    |doc| doc.delete(7, "deleted"),
    |doc| doc.vote(8, 10_000),
    |doc| doc.delete(9, "brief"),
    |doc| doc.push(10, "10"),
];

#[test]
fn recovery_leaves_dependent_updates_to_the_next_sync() {
    for is_old in [false, true] {
        let mut log = Log::of(&HISTORY, is_old);
        let (recovery, mut doc) = log.recover(&[1], false);
        assert_eq!((recovery.records, recovery.dependent), (9, 8));
        assert_eq!(recovery.unreadable_bytes, log.writes[2] - log.writes[1]);
        assert_eq!(shown(&doc), log.states[0]);
        sync(&mut doc, &mut log.author);
        assert_eq!(shown(&doc), log.states[9]);
    }
}

#[test]
fn recovery_can_reapply_overwrites_deletions_and_counters() {
    for is_old in [false, true] {
        let log = Log::of(&HISTORY, is_old);
        // Each vote is in one record.
        for (damaged, votes) in [(&[1][..], 11_101), (&[1, 5], 10_101), (&[0, 1], 11_100)] {
            let expected = json!({"list": [10], "map": {"overwritten": 3}, "votes": votes});
            assert_eq!(
                shown(&log.recover(damaged, true).1),
                expected,
                "{damaged:?}"
            );
        }
    }
}

#[test]
fn recovery_can_reapply_text_and_the_originals_do_not_double_it() {
    let edits: [Edit; 4] = [
        |doc| doc.splice(0, 0, "first "),
        |doc| doc.splice(6, 0, "lost "),
        |doc| doc.splice(11, 0, "last!"),
        |doc| {
            doc.splice(15, 1, "");
            doc.splice(0, 1, "F");
        },
    ];
    let mut log = Log::of(&edits, false);
    let (_, mut doc) = log.recover(&[1], true);
    assert_eq!(shown(&doc), json!({"text": "First last"}));
    sync(&mut doc, &mut log.author);
    assert_eq!(shown(&doc), json!({"text": "First lost last"}));
}

#[test]
fn recovery_can_reapply_formatting_whose_end_is_lost() {
    fn format(doc: &mut SyncedDoc, length: usize, value: &str) {
        let text = place("text", Shape::Text);
        doc.step(2, |doc, now| {
            doc.format_text_utf16(now, &text, 0, length, &attribute("color", value))
        });
    }
    let edits: [Edit; 5] = [
        |doc| doc.splice(0, 0, "abc"),
        |doc| doc.splice(2, 0, "lost"),
        |doc| format(doc, 3, "1"),
        |doc| format(doc, 4, "2"),
        |doc| format(doc, 1, "null"),
    ];
    let mut log = Log::of(&edits, false);
    let model = |doc: &SyncedDoc| Model::of(doc.doc(), &place("text", Shape::Text));
    let original = model(&log.author);
    let (_, mut doc) = log.recover(&[1], true);
    let recovered = model(&doc);
    assert_eq!(
        [0, 1, 2].map(|index| recovered.value(index, "color")),
        [None, Some("2"), None]
    );
    sync(&mut doc, &mut log.author);
    assert_eq!(model(&doc), original);
}

#[test]
fn recovery_does_not_revive_a_cleared_counter() {
    let edits: [Edit; 6] = [
        |doc| doc.vote(1, 1),
        |doc| doc.vote(2, 10),
        |doc| doc.vote(3, 100),
        |doc| doc.vote(4, 1_000),
        |doc| doc.clear_votes(5),
        |doc| doc.vote(5, 7),
    ];
    for damaged in [&[1][..], &[1, 3]] {
        let (_, doc) = Log::of(&edits, false).recover(damaged, true);
        assert_eq!(shown(&doc), json!({"votes": 7}), "{damaged:?}");
    }
}

#[test]
fn recovery_reapplies_edits_inside_a_container_whose_creation_is_lost() {
    let edits: [Edit; 3] = [
        |doc| doc.set(1, "a", "1"),
        |doc| doc.set_in(2, "inner", "lost", "2"),
        |doc| doc.set_in(3, "inner", "kept", "3"),
    ];
    let (_, doc) = Log::of(&edits, false).recover(&[1], true);
    assert_eq!(shown(&doc), json!({"map": {"a": 1, "inner": {"kept": 3}}}));
}

#[test]
fn recovery_does_not_revive_a_deleted_container() {
    let (mut deleter, mut writer) = (SyncedDoc::new(1), SyncedDoc::new(2));
    deleter.set_in(1, "inner", "a", "1");
    sync(&mut deleter, &mut writer);
    deleter.delete(2, "inner");
    writer.set_in(3, "inner", "b", "2");
    sync(&mut deleter, &mut writer);
    let store = deleter.attach_store(StoreLayout::Log);
    deleter.load_log(at(4), store, &[], Origin::NONE).unwrap();
    let recovery = log::recover(&write(&mut deleter, store).bytes, true, 7);
    assert_eq!(outcome(&recovery.log).unwrap().0["map"].get("inner"), None);
}

#[test]
fn a_log_that_has_grown_is_replaced_by_a_snapshot() {
    let (mut doc, store, _) = open(&[]).unwrap();
    let (mut file, mut replacements) = (Vec::new(), 0);
    for _ in 0..60 {
        fill(&mut doc, "a", 10_000);
        let write = write(&mut doc, store);
        if write.replaces {
            file.clear();
            replacements += 1;
        }
        file.extend(write.bytes);
        assert!(file.len() <= 257 << 10);
    }
    assert_eq!(replacements, 3);
    assert_eq!(outcome(&file), Ok((shown(&doc), file.len())));
}

#[test]
fn a_log_that_was_not_closed_counts_as_stored_only_once_it_is_replaced() {
    let mut doc = SyncedDoc::new(1);
    let store = doc.attach_store(StoreLayout::Log);
    doc.load_log(at(0), store, &Log::of(&HISTORY, false).bytes, Origin::NONE)
        .unwrap();
    assert!(!doc.is_stored());
    assert!(write(&mut doc, store).replaces && doc.is_stored());
}

#[test]
fn after_a_failed_write_nothing_is_stored_until_a_snapshot_is() {
    let (mut doc, store, _) = open(&Log::of(&HISTORY, false).bytes).unwrap();
    let stored = doc.stored_revision(store);
    for key in ["failed", "appended behind it"] {
        doc.set(20, key, "1");
        assert!(!doc.next_write(store).unwrap().replaces);
    }
    assert!(!doc.finish_write(store, false));
    assert!(!doc.finish_write(store, true));
    assert_eq!(doc.stored_revision(store), stored);

    let snapshot = write(&mut doc, store);
    assert!(snapshot.replaces);
    assert_eq!(doc.stored_revision(store), doc.doc().revision());
    assert_eq!(outcome(&snapshot.bytes).unwrap().0, shown(&doc));
}

#[test]
fn compaction_keeps_records_that_build_on_a_missing_one() {
    let mut author = SyncedDoc::new(1);
    let all = updates(&mut author, |doc| {
        (0..5).for_each(|n| doc.push(n, &n.to_string()));
    });
    let mut compacted = records::compact(&[&all[4], &all[1], &all[3], &all[0]]).unwrap();
    assert_eq!(compacted[1..], [all[4].clone(), all[3].clone()]);
    assert_eq!(shown(&open_records(&compacted).0), json!({"list": [0, 1]}));

    compacted.push(all[2].clone());
    let compacted = records::compact(&slices(&compacted)).unwrap();
    assert_eq!(compacted.len(), 1);
    assert_eq!(shown(&open_records(&compacted).0), shown(&author));
    assert!(records::compact(&[&all[0], &all[1][1..]]).is_err());
}

#[test]
fn compaction_after_a_reconciliation_keeps_the_edits_of_every_tab() {
    let (mut tab, store) = open_records(&[]);
    let (mut twin, _) = open_records(&[]);
    tab.set(1, "tab", "1");
    twin.set(2, "twin", "2");
    let before = write(&mut tab, store).bytes;
    let other = updates(&mut SyncedDoc::new(2), |doc| doc.set(3, "other", "3"));

    tab.reconcile(at(4), &twin.full_update(), Origin::REMOTE)
        .unwrap();
    let after = write(&mut tab, store);
    assert!(after.replaces);
    let compacted = records::compact(&[&after.bytes, &before, &other[0]]).unwrap();
    let mut reloaded = SyncedDoc::new(3);
    for record in &compacted {
        assert_eq!(reloaded.apply(at(5), record, Origin::NONE), Ok(true));
    }
    assert_eq!(
        shown(&reloaded),
        json!({"map": {"other": 3, "tab": 1, "twin": 2}})
    );
    sync(&mut reloaded, &mut tab);
    sync(&mut reloaded, &mut twin);
}

#[test]
fn a_store_that_is_invalidated_before_it_has_loaded_recovers() {
    let mut doc = SyncedDoc::new(1);
    let store = doc.attach_store(StoreLayout::Records);
    doc.invalidate_store(store);
    doc.load_records(at(0), store, &[], Origin::NONE).unwrap();
    doc.set(1, "key", "1");
    assert!(write(&mut doc, store).replaces && doc.is_stored());
}

#[test]
fn an_update_that_waited_for_a_stored_one_is_written_to_the_store() {
    let all = updates(&mut SyncedDoc::new(1), |doc| {
        (0..2).for_each(|n| doc.push(n, &n.to_string()));
    });
    let mut doc = SyncedDoc::new(2);
    assert_eq!(doc.apply(at(2), &all[1], Origin::REMOTE), Ok(false));
    let store = doc.attach_store(StoreLayout::Records);
    doc.load_records(at(3), store, &[&all[0]], Origin::NONE)
        .unwrap();
    assert!(!doc.is_stored());
    let records = [all[0].clone(), write(&mut doc, store).bytes];
    assert_eq!(shown(&open_records(&records).0), json!({"list": [0, 1]}));
}

#[test]
fn records_that_give_one_dot_to_a_value_and_to_a_character_keep_both() {
    let [mut setter, mut typist] = [1, 1].map(SyncedDoc::new);
    setter.set(1, "key", "1");
    typist.splice(0, 0, "a");
    let (value, character) = (setter.full_update(), typist.full_update());
    for records in [[&value[..], &character], [&character, &value]] {
        let compacted = records::compact(&records).unwrap();
        assert_eq!(
            shown(&open_records(&compacted).0),
            json!({"map": {"key": 1}, "text": "a"})
        );
    }
}
