//! Catching up after pruning, and the space that stores return.

use quorate::crdt::sync::{Origin, StoreLayout, SyncedDoc};

use super::messages::{copy, fill, merge};
use super::peers::{Steps, Wire, at, shown, updates};
use super::{test, *};

/// A large document, and a copy that has changed a little of it and pruned.
fn behind_and_ahead() -> (SyncedDoc, SyncedDoc) {
    let mut behind = SyncedDoc::new(1);
    fill(&mut behind, "photo", 50_000);
    behind.splice(0, 0, "a shared text");
    (0..9).for_each(|key| behind.set(1, &key.to_string(), "0"));
    let mut ahead = copy(&behind, 2);
    (0..100).for_each(|frame| ahead.set(2, "3", &frame.to_string()));
    ahead.delete(3, "5");
    ahead.splice(2, 6, "new");
    ahead.prune_all();
    (behind, ahead)
}

#[test]
fn a_returning_client_sends_what_changed_and_so_does_its_server() {
    let (mut server, mut client) = behind_and_ahead();
    server.delete(4, "7");
    let mut bystander = copy(&server, 3);
    let watching = Wire::to_server(&mut bystander, &mut server);
    watching.run(&mut bystander, &mut server).unwrap();
    let uploaded = Wire::to_server(&mut client, &mut server)
        .run(&mut client, &mut server)
        .unwrap();
    let relayed = watching.run(&mut bystander, &mut server).unwrap();
    assert!(uploaded.concat().len() < 600 && relayed.concat().len() < 300);
    assert_eq!(shown(&bystander), shown(&client));
    assert_eq!(shown(&bystander)["text"], "a new text");
}

#[test]
fn only_a_version_with_the_flag_is_answered_with_a_partial_state() {
    let (behind, ahead) = behind_and_ahead();
    for (version, is_partial) in [
        (behind.version(), true),
        (behind.doc().greeting().encode(), false),
    ] {
        let update = ahead.update_for(&version).unwrap().unwrap();
        assert_eq!(update.len() < 300, is_partial);
        let mut doc = copy(&behind, 3);
        merge(&mut doc, &update);
        assert_eq!(doc.version(), ahead.version());
    }
}

#[test]
fn a_partial_state_waits_for_the_events_that_it_leaves_out() {
    let (behind, ahead) = behind_and_ahead();
    let update = ahead.update_for(&behind.version()).unwrap().unwrap();
    let mut doc = SyncedDoc::new(3);
    assert_eq!(doc.apply(at(5), &update, Origin::NONE), Ok(false));
    merge(&mut doc, &behind.encode_packed());
    assert_eq!(doc.version(), ahead.version());
}

#[test]
fn a_partial_state_reveals_a_reused_id() {
    let [mut one, mut twin] = [1, 1].map(SyncedDoc::new);
    fill(&mut one, "one", 2_000);
    fill(&mut twin, "twin", 2_000);
    (0..2).for_each(|time| twin.set(time, "x", "1"));
    twin.prune_all();
    let update = twin.update_for(&one.version()).unwrap().unwrap();
    assert!(
        copy(&one, 2)
            .apply(at(5), &update, Origin::NONE)
            .unwrap_err()
            .is_reused_id()
    );
}

#[test]
fn replicas_reconcile_if_a_shared_dot_names_a_character_and_a_deleted_value() {
    let [mut one, mut twin] = [1, 1].map(SyncedDoc::new);
    for doc in [&mut one, &mut twin] {
        fill(doc, "photo", 2_000);
    }
    one.splice(0, 0, "a");
    twin.set(1, "x", "1");
    let mut server = copy(&twin, 2);
    // Without one of the shared events, the server cannot compare their hash.
    server.delete(2, "photo");

    let mut client = copy(&one, 3);
    (0..2).for_each(|time| client.set(time, "y", "1"));
    client.prune_all();
    let deletion = updates(&mut twin, |twin| twin.delete(2, "x"));
    merge(&mut client, &deletion[0]);

    let update = client.update_for(&server.version()).unwrap().unwrap();
    let error = server.apply(at(5), &update, Origin::NONE).unwrap_err();
    assert!(error.is_reused_id(), "{error}");
    Wire::to_server(&mut client, &mut server)
        .run(&mut client, &mut server)
        .unwrap();
    assert_eq!(shown(&client), shown(&server));
    assert_eq!(shown(&server)["text"], "a");
}

#[test]
fn a_forged_partial_state_is_refused_or_leaves_a_sound_document() {
    let (behind, ahead) = behind_and_ahead();
    let update = ahead.update_for(&behind.version()).unwrap().unwrap();
    for bit in 8 * (update.len() - 40)..8 * (update.len() - 4) {
        let mut bytes = update.clone();
        let (content, checksum) = bytes.split_at_mut(update.len() - 4);
        content[bit / 8] ^= 1 << (bit % 8);
        checksum.copy_from_slice(&quorate::codec::hash(content).to_le_bytes()[..4]);
        let mut doc = SyncedDoc::with_fresh_id(behind.doc().clone(), 3);
        assert!(
            doc.apply(at(5), &bytes, Origin::NONE).is_ok() || doc.version() == behind.version()
        );
        doc.check_invariants();
    }
}

#[test]
fn a_log_is_replaced_after_a_large_deletion_and_after_pruning() {
    for (bytes, prunes, replaces) in [
        (400_000, false, true),
        (9_000, false, false),
        (9_000, true, true),
    ] {
        let mut doc = SyncedDoc::new(1);
        let store = doc.attach_store(StoreLayout::Log);
        doc.load_log(at(0), store, &[], Origin::NONE).unwrap();
        fill(&mut doc, "photo", bytes);
        doc.next_write(store).unwrap();
        doc.finish_write(store, true);
        doc.delete(2, "photo");
        if prunes {
            doc.prune_all();
        }
        let write = doc.next_write(store).unwrap();
        assert!(write.replaces == replaces && write.bytes.len() < 200);
    }
}

#[test]
fn a_list_of_similar_objects_packs_no_larger_than_it_compacts() {
    let mut doc = SyncedDoc::new(1);
    for index in 0..500 {
        doc.push(
            index,
            &format!(r#"{{"action":"moved","board":"Roadmap","card":{index}}}"#),
        );
    }
    let store = doc.attach_store(StoreLayout::Records);
    doc.load_records(at(0), store, &[], Origin::NONE).unwrap();
    let compact = doc.doc().encode_compact().len();
    assert!(
        doc.encode_packed().len() <= compact
            && doc.next_write(store).unwrap().bytes.len() <= compact
    );
}
