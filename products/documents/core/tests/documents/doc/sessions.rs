//! One session of a [`SyncedDoc`]: its replica ID, its events, its tombstones and its writes.

use quorate::codec::hash;
use quorate::crdt::Dot;
use quorate::crdt::sync::{
    Event, HistoryOptions, Origin, Role, StoreId, StoreLayout, StoreWrite, SyncError, SyncedDoc,
    log,
};
use serde_json::json;

use super::logs::open_after_crash;
use super::messages::{End, PRESENCE, copy, fill, merge, update};
use super::peers::{Steps, at, events, shown};
use super::{test, *};

fn id(doc: &SyncedDoc) -> ReplicaId {
    doc.doc().store().replica()
}

fn tombstones(doc: &SyncedDoc) -> usize {
    doc.doc().store().journal_len()
}

fn open(bytes: &[u8]) -> Result<(SyncedDoc, StoreId, usize), SyncError> {
    let mut doc = SyncedDoc::new(bytes.len() as u64);
    let store = doc.attach_store(StoreLayout::Log);
    let intact = doc.load_closed_log(at(0), store, bytes, Origin::NONE)?;
    Ok((doc, store, intact))
}

fn write(doc: &mut SyncedDoc, store: StoreId, len: usize) -> StoreWrite {
    fill(doc, "a", len);
    let write = doc.next_write(store).unwrap();
    assert!(doc.finish_write(store, true));
    write
}

#[test]
fn a_session_has_a_new_id_unless_the_program_chose_one() {
    let mut chosen = SyncedDoc::with_doc(doc(7), 1);
    chosen.set(1, "a", "1");
    assert_eq!(
        (chosen.hand_over(), id(&chosen)),
        (None, ReplicaId::first(NodeId(7)))
    );
    let loaded = SyncedDoc::load(&chosen.doc().encode(), 2).unwrap();
    assert!(id(&loaded).node == NodeId(7) && id(&loaded) != id(&chosen));
    assert_eq!(shown(&loaded), shown(&chosen));
    let nodes = (0..20).map(|seed| id(&SyncedDoc::new(seed)).node.0);
    assert!((1 << 19..1 << 20).contains(&nodes.max().unwrap()));
}

#[test]
fn a_new_id_is_one_that_neither_side_has_used() {
    // All of them draw the same IDs in the same order.
    let [mut first, mut doc] = [1, 1].map(SyncedDoc::new);
    let mut used = Vec::new();
    for time in 0..3 {
        first.push(time, "1");
        used.push(first.hand_over().unwrap().replica);
    }
    merge(&mut doc, &first.full_update());
    assert!(!used.contains(&id(&doc)));
    let saved = SyncedDoc::with_fresh_id(reopen(first.doc()), 1);
    assert!(!used.contains(&id(&saved)));
}

#[test]
fn an_id_passes_only_to_an_unused_session_that_has_seen_its_last_event() {
    let mut first = SyncedDoc::new(1);
    assert_eq!(first.hand_over(), None);
    first.set(1, "a", "1");
    let (old, mut behind) = (id(&first), copy(&first, 2));
    first.set(2, "b", "1");
    let last = first.hand_over().unwrap();
    assert_eq!(last, Dot::new(old, first.doc().context().get(old)));
    assert_ne!(id(&first), old);

    let mut writer = copy(&first, 3);
    writer.set(3, "c", "1");
    assert!(!behind.take_over(last) && !writer.take_over(last));
    let (other, mut heir) = (writer.hand_over().unwrap(), copy(&writer, 4));
    assert!(heir.take_over(last) && !heir.take_over(other));
    assert_eq!(id(&heir), old);
}

#[test]
fn tombstones_are_pruned_to_5000_when_there_are_more_than_7500() {
    let (mut doc, map) = (SyncedDoc::new(1), place("map", Shape::Map));
    doc.step(1, |doc, now| {
        (0..=7_500).try_for_each(|n| doc.put(now, &map, Key::Name("a"), Held::Json(&n.to_string())))
    });
    assert_eq!(tombstones(&doc), 7_500);
    doc.set(2, "a", "0");
    assert_eq!(tombstones(&doc), 5_000);
    assert_eq!((doc.prune_all(), tombstones(&doc)), (5_000, 0));

    doc.keep_tombstones(4);
    let counts = [3, 4, 5, 6, 7, 8, 9, 10].map(|time| {
        doc.set(time, "a", &time.to_string());
        tombstones(&doc)
    });
    assert_eq!(counts, [1, 2, 3, 4, 5, 6, 4, 5]);
}

#[test]
fn pruning_makes_no_event() {
    for (has_edited, keep) in [(false, 0), (true, 100), (true, 0)] {
        let mut deleter = SyncedDoc::new(1);
        deleter.set_in(1, "inner", "a", "1");
        let (mut writer, mut doc) = (copy(&deleter, 2), copy(&deleter, 3));
        doc.keep_tombstones(keep);
        if has_edited {
            doc.push(2, "1");
        }
        let written = doc.doc().context().get(id(&doc));
        merge(
            &mut doc,
            &update(&mut writer, |doc| doc.set_in(2, "inner", "b", "1")),
        );
        merge(
            &mut doc,
            &update(&mut deleter, |doc| doc.delete(3, "inner")),
        );
        assert_eq!(
            doc.doc().context().get(id(&doc)),
            written,
            "{has_edited} {keep}"
        );
    }
}

#[test]
fn each_kind_of_event_is_reported_only_to_its_subscription() {
    for wanted in 0..8 {
        let wanted = [1, 2, 4].map(|bit| wanted & bit != 0);
        let mut doc = SyncedDoc::new(1);
        doc.subscribe(wanted[0], wanted[1]);
        doc.subscribe_text(wanted[2]);
        doc.splice(0, 0, "a");
        let mut counts = [0; 3];
        for event in events(&mut doc) {
            counts[match event {
                Event::Update { .. } => 0,
                Event::Changes { .. } => 1,
                _ => 2,
            }] += 1;
        }
        assert_eq!(counts, wanted.map(u8::from));
    }
}

#[test]
fn histories_of_one_document_are_independent() {
    let (mut doc, mut options) = (SyncedDoc::new(1), HistoryOptions::default());
    let all = doc.keep_history(options.clone());
    options.origins = Some(vec![Origin(7)]);
    let tagged = doc.keep_history(options);
    doc.push(1, "1");
    assert_eq!([all, tagged].map(|id| doc.can_undo(id)), [true, false]);
    assert_eq!(doc.redo(at(2), all, Origin::NONE), Ok(false));
    assert_eq!(doc.undo(at(2), all, Origin::NONE), Ok(true));
    assert_eq!([all, tagged].map(|id| doc.can_redo(id)), [true, false]);
    assert_eq!(doc.redo(at(3), all, Origin::NONE), Ok(true));
    assert_eq!(shown(&doc), json!({"list": [1]}));
    let votes = place("votes", Shape::Counter);
    doc.transact(at(4), Origin(7), |doc| doc.increment(at(4), &votes, 1))
        .unwrap();
    doc.drop_history(all);
    assert_eq!([all, tagged].map(|id| doc.can_undo(id)), [false, true]);
}

#[test]
fn a_step_at_the_same_time_joins_a_group_and_one_at_an_earlier_time_does_not() {
    let (mut doc, mut options) = (SyncedDoc::new(1), HistoryOptions::default());
    options.group_within = Micros(10_000);
    let history = doc.keep_history(options);
    for time in [5, 4, 4] {
        doc.push(time, "1");
    }
    doc.undo(at(6), history, Origin::NONE).unwrap();
    assert_eq!(shown(&doc), json!({"list": [1]}));
}

#[test]
fn documents_overlap_if_they_share_an_event() {
    let [mut one, mut other] = [1, 2].map(SyncedDoc::new);
    one.set(1, "a", "1");
    other.set(1, "a", "1");
    assert_eq!(one.overlaps(&other.version()), Ok(false));
    merge(&mut other, &one.full_update());
    assert_eq!(one.overlaps(&other.version()), Ok(true));
    assert!(one.overlaps(b"damaged").is_err());
}

#[test]
fn a_template_has_the_same_replica_id_in_every_release() {
    let ids = ["", "Agenda", "Minutes", "Plan"].map(|text| {
        let mut template = SyncedDoc::template(text.as_bytes(), 1);
        template.splice(0, 0, text);
        assert!(template.is_template());
        template.finish_template();
        assert!(!template.is_template());
        let (replica, _) = template.doc().context().iter().next().unwrap();
        assert_eq!(replica.node.0, hash(text.as_bytes()) >> 30 | 1 << 34);
        replica.incarnation
    });
    // These must never change: a server would fill a restored document a second time.
    assert_eq!(
        ids,
        [
            0,
            140_297_619_782_663,
            235_955_834_874_329,
            276_979_250_547_181
        ]
    );
}

#[test]
fn a_log_grows_to_four_times_its_snapshot_or_256_kib() {
    for (first, is_reopened) in [(10, false), (100_000, false), (100_000, true)] {
        let second_write = |len| {
            let (mut doc, mut store, _) = open(&[]).unwrap();
            let snapshot = write(&mut doc, store, first).bytes;
            if is_reopened {
                (doc, store, _) = open(&snapshot).unwrap();
            }
            (snapshot.len(), write(&mut doc, store, len))
        };
        // A record has 10 bytes beside its update. A log that was read does not count its empty record as snapshot.
        let (snapshot, sample) = second_write(200_000);
        let room = (4 * (snapshot - 10 * usize::from(is_reopened))).max(256 << 10);
        let longest = 200_000 + room - snapshot - (sample.bytes.len() - 10);
        let replaces = [longest, longest + 1].map(|len| second_write(len).1.replaces);
        assert_eq!(replaces, [false, true], "{first} {is_reopened}");
    }
}

#[test]
fn records_are_not_replaced_for_their_size_or_for_pruned_tombstones() {
    let mut doc = SyncedDoc::new(1);
    let store = doc.attach_store(StoreLayout::Records);
    doc.load_records(at(0), store, &[], Origin::NONE).unwrap();
    doc.keep_tombstones(0);
    for len in [300_000, 1] {
        assert!(!write(&mut doc, store, len).replaces);
    }
}

#[test]
fn a_log_without_its_empty_record_is_replaced_by_the_next_write() {
    let (mut doc, store, _) = open(&[]).unwrap();
    let log = write(&mut doc, store, 1).bytes;
    for (cut, replaces) in [(0, false), (10, true)] {
        let (mut doc, store, _) = open(&log[..log.len() - cut]).unwrap();
        assert_eq!(write(&mut doc, store, 2).replaces, replaces);
    }
}

#[test]
fn a_last_write_that_lacks_any_of_its_sectors_is_torn() {
    let (mut doc, store, _) = open(&[]).unwrap();
    let [log, record] = [1, 1_500].map(|len| write(&mut doc, store, len).bytes);
    let whole = [&log[..], &record].concat();
    let sectors = whole.len().div_ceil(512);
    assert!(sectors >= 3, "{sectors}");
    for lost in 1..1 << sectors {
        let mut bytes = whole.clone();
        for at in (log.len()..bytes.len()).filter(|at| lost >> (at / 512) & 1 == 1) {
            bytes[at] = 0;
        }
        let intact = open_after_crash(&bytes).map(|(.., intact)| intact);
        assert_eq!(intact.ok(), Some(log.len()), "{lost:b}");
    }
}

#[test]
fn the_end_of_a_log_is_torn_only_if_one_write_can_have_left_it() {
    let (mut doc, store, _) = open(&[]).unwrap();
    let [log, record] = [1, 2].map(|len| write(&mut doc, store, len).bytes);
    let (cut, garbage) = (&record[..record.len() - 1], &[0x55; 40][..]);
    for (end, is_torn) in [
        ([cut, &[]], true),
        ([&garbage[..8], &[]], true),
        ([&[0; 40], &[]], true),
        ([garbage, &[]], false),
        ([garbage, &record], false),
        ([&[0; 600], &record], false),
        ([cut, &[0]], false),
        ([cut, &[0, 0]], false),
        ([&[0; 9], &record[9..]], false),
    ] {
        let outcome = match open_after_crash(&[&log, end[0], end[1]].concat()) {
            Ok((_, _, intact)) => Ok(intact),
            Err(SyncError::Log { offset, .. }) => Err(offset),
            Err(other) => panic!("{other}"),
        };
        assert_eq!(
            outcome,
            if is_torn {
                Ok(log.len())
            } else {
                Err(log.len())
            },
            "{end:?}"
        );
    }
}

#[test]
fn recovery_writes_under_a_node_below_those_of_templates() {
    let (mut doc, store, _) = open(&[]).unwrap();
    let [log, _, third] = [1, 2, 3].map(|len| write(&mut doc, store, len).bytes);
    let recovery = log::recover(&[log, third].concat(), true, u64::MAX);
    let (doc, ..) = open(&recovery.log).unwrap();
    let nodes = doc
        .doc()
        .context()
        .iter()
        .map(|(replica, _)| replica.node.0);
    assert_eq!(nodes.max(), Some((1 << 20) - 1));
}

#[test]
fn a_lost_store_stops_only_a_server_until_it_is_rewritten_or_detached() {
    for (role, expected) in [
        (Role::Server, Err(SyncError::StorageFailed)),
        (Role::Client, Ok(())),
    ] {
        let mut end = End::met(role);
        let [lost, kept] = [(); 2].map(|()| end.doc.attach_store(StoreLayout::Log));
        end.doc.set(1, "a", "1");
        for store in [lost, kept] {
            assert!(!end.doc.has_write(store));
            end.doc.load_log(at(0), store, &[], Origin::NONE).unwrap();
            end.doc.next_write(store).unwrap();
        }
        end.doc.invalidate_store(lost);
        // The write in flight began before the loss, so it does not count.
        assert_eq!(
            [lost, kept].map(|store| end.doc.finish_write(store, true)),
            [false, true]
        );
        assert_eq!(
            [lost, kept].map(|store| end.doc.has_write(store)),
            [true, false]
        );
        assert_eq!(
            (end.doc.stored_revision(lost), end.doc.is_stored()),
            (0, false)
        );
        assert_eq!(end.receive(PRESENCE, b"[]"), expected);
        end.doc.detach_store(lost);
        assert!(end.doc.is_stored() && !end.doc.finish_write(lost, true));
        assert_eq!(end.hear(PRESENCE, b"[]"), "stream");
    }
}
