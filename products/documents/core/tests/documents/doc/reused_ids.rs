//! How a reused replica ID is noticed, and which side reconciles.

use quorate::crdt::sync::Role::{Broadcast, Client, Leader, Peer, Server};
use quorate::crdt::sync::{
    Event, LinkOptions, Origin, Role, StoreLayout, SyncError, SyncedDoc, records,
};
use quorate::crdt::{AnswerError, Delta, Dot};
use serde_json::json;

use super::messages::*;
use super::peers::{Steps, Wire, at, shown, updates};
use super::{test, *};

type Edit = fn(&mut SyncedDoc);

/// A link whose document has an event, and the state of a replica that gave the same dot to another event.
fn in_conflict(role: Role) -> (End, Vec<u8>) {
    let [mut one, mut twin] = [1, 1].map(SyncedDoc::new);
    one.set(1, "one", "1");
    twin.set(2, "twin", "2");
    let mut end = End::with(copy(&one, 2), LinkOptions::new(role));
    end.hear_same(VERSION);
    (end, twin.full_update())
}

#[test]
fn a_server_keeps_an_event_that_a_full_state_lacks_without_a_tombstone() {
    let edits: [Edit; 2] = [
        |doc| (0..4).for_each(|n| doc.set(1, &n.to_string(), "1")),
        |doc| doc.splice(0, 0, "stored"),
    ];
    for edit in edits {
        let [mut author, mut twin] = [1, 1].map(SyncedDoc::new);
        edit(&mut author);
        twin.set(1, "brief", "1");
        twin.delete(1, "brief");
        twin.prune_all();
        let mut server = End::with(copy(&author, 2), LinkOptions::new(Server));
        assert_eq!(server.hear(UPDATE, &twin.full_update()), "all offer hello");
        assert_eq!(shown(&server.doc), shown(&author));
    }
}

#[test]
fn a_server_accepts_a_full_state_whose_removals_have_new_or_pruned_tombstones() {
    for is_pruned in [false, true] {
        let mut client = SyncedDoc::new(1);
        client.set(1, "a", "1");
        client.splice(0, 0, "text");
        let mut server = End::with(copy(&client, 2), LinkOptions::new(Server));
        client.delete(2, "a");
        client.splice(0, 2, "");
        if is_pruned {
            client.prune_all();
        }
        assert_eq!(server.hear(UPDATE, &client.full_update()), "");
        assert_eq!(shown(&server.doc), shown(&client));
    }
}

#[test]
fn a_tombstone_for_an_event_under_another_key_reveals_a_reused_id() {
    let [mut one, mut twin] = [1, 1].map(SyncedDoc::new);
    one.set(1, "kept", "1");
    twin.set(1, "deleted", "1");
    let deletion = update(&mut copy(&twin, 2), |doc| doc.delete(2, "deleted"));
    let dot = Some(Delta::decode(&deletion).unwrap().tombstones[0].removes[0]);

    let mut doc = copy(&one, 3);
    let refusal = doc.apply(at(3), &deletion, Origin::NONE).unwrap_err();
    assert_eq!(refusal, SyncError::Refused(AnswerError::Clash { dot }));
    assert!(refusal.is_reused_id() && !SyncError::Stuck.is_reused_id());
    assert_eq!(shown(&doc), json!({"map": {"kept": 1}}));

    // If it had to wait, the refusal shows as something that is missing.
    let mut late = SyncedDoc::new(4);
    assert_eq!(late.apply(at(3), &deletion, Origin::NONE), Ok(false));
    assert_eq!(
        late.apply(at(3), &one.full_update(), Origin::NONE),
        Ok(false)
    );
    assert!(!late.has_waiting_updates());
    assert_eq!(shown(&late), shown(&doc));

    // A stored record has no sender to reconcile with.
    let store = doc.attach_store(StoreLayout::Records);
    assert_eq!(
        doc.load_records(at(3), store, &[&deletion], Origin::NONE),
        Ok(())
    );
}

#[test]
fn a_server_that_loads_its_store_late_keeps_the_stored_event_and_gets_the_early_one() {
    for is_reused in [true, false] {
        let (mut author, mut client) = (
            SyncedDoc::new(1),
            SyncedDoc::new(if is_reused { 1 } else { 2 }),
        );
        author.set(1, "stored", "1");
        let mut server = SyncedDoc::new(3);
        let store = server.attach_store(StoreLayout::Records);
        let wire = Wire::to_server(&mut client, &mut server);
        client.set(2, "early", "2");
        wire.run(&mut client, &mut server).unwrap();

        let mut stored = vec![author.full_update()];
        server
            .load_records(at(3), store, &[&stored[0]], Origin::NONE)
            .unwrap();
        loop {
            wire.run(&mut client, &mut server).unwrap();
            let Some(write) = server.next_write(store) else {
                break;
            };
            stored.push(write.bytes);
            server.finish_write(store, true);
        }
        let mut restarted = SyncedDoc::new(4);
        for record in &stored {
            merge(&mut restarted, record);
        }
        for doc in [&client, &server, &restarted] {
            assert_eq!(shown(doc), json!({ "map": { "early": 2, "stored": 1 } }));
        }
    }
}

#[test]
fn compaction_with_a_reused_id_keeps_what_later_records_build_on() {
    for (first, second, is_pruned) in [(1, 3, true), (1, 3, false), (2, 2, false), (3, 1, false)] {
        let [mut one, mut twin] = [1, 1].map(SyncedDoc::new);
        (0..first).for_each(|n| one.set(n, &format!("one{n}"), "1"));
        let mut stored = vec![one.full_update()];
        stored.extend(updates(&mut twin, |doc| {
            (0..second).for_each(|n| doc.set(10 + n, &format!("twin{n}"), "2"));
        }));
        if is_pruned {
            // Without its tombstones, a reconciliation does not keep this side's version.
            twin.set(15, "twin1", "3");
            twin.prune_all();
            stored.push(twin.full_update());
        }
        let stored: Vec<&[u8]> = stored.iter().map(Vec::as_slice).collect();
        let compacted = records::compact(&stored).unwrap();
        assert_eq!(compacted.len(), 1);

        let longer = if first > second { &mut one } else { &mut twin };
        let later = update(longer, |doc| doc.set(20, "later", "3"));
        let mut doc = SyncedDoc::new(2);
        let store = doc.attach_store(StoreLayout::Records);
        doc.load_records(at(21), store, &[&compacted[0], &later], Origin::NONE)
            .unwrap();
        assert!(!doc.has_waiting_updates(), "{first} {second}");
        let keys = doc.doc().entry_count(&place("map", Shape::Map)) as u64;
        assert_eq!(keys, first + second + 1, "{}", shown(&doc));
    }
}

#[test]
fn compaction_removes_no_event_whose_dot_is_in_dispute() {
    let [mut one, mut twin] = [1, 1].map(SyncedDoc::new);
    for doc in [&mut one, &mut twin] {
        doc.vote(1, 5);
    }
    for mut clearer in [2, 3].map(|seed| copy(&one, seed)) {
        clearer.clear_votes(2);
        merge(&mut one, &clearer.full_update());
    }
    one.vote(2, 7);
    let disputed = Dot::new(one.doc().store().replica(), 2);
    assert!(one.doc().store().get(disputed).is_some());
    twin.vote(3, 1);

    let compacted = records::compact(&[&one.full_update(), &twin.full_update()]).unwrap();
    let mut loaded = SyncedDoc::new(4);
    merge(&mut loaded, &compacted[0]);
    assert!(loaded.doc().store().get(disputed).is_some());
}

#[test]
fn a_leader_sends_its_state_once_until_the_other_side_replies() {
    for role in [Server, Leader] {
        let (mut end, twin) = in_conflict(role);
        for _ in 0..2 {
            assert_eq!(end.hear(UPDATE, &twin), "all offer hello");
            assert_eq!(
                [end.hear(UPDATE, &twin), end.hear(ASK_ALL, &[0; 4])],
                ["", ""]
            );
            end.hear_same(VERSION);
        }
        assert_eq!(end.hear(ASK_ALL, &[0; 4]), "all offer hello");
    }
}

#[test]
fn of_two_sides_that_ask_for_the_full_state_the_lower_number_answers() {
    for role in [Client, Peer] {
        let (mut end, twin) = in_conflict(role);
        end.receive(UPDATE, &twin).unwrap();
        let asked = end.drain();
        assert_eq!(kinds(&asked), "ask-all");
        let own = u32::from_be_bytes(asked[0][1..].try_into().unwrap());
        end.hear_same(VERSION);
        assert_eq!(end.hear(UPDATE, &twin), "");
        for (theirs, expected) in [
            (own - 1, ""),
            (own, ""),
            (own + 1, "all offer hello"),
            (0, "all offer hello"),
        ] {
            assert_eq!(end.hear(ASK_ALL, &theirs.to_be_bytes()), expected);
        }
    }
}

#[test]
fn a_full_state_is_reconciled_with_only_by_a_side_that_follows_or_has_asked() {
    for (role, has_asked, follows) in [
        (Client, false, true),
        (Peer, false, true),
        (Server, false, false),
        (Leader, false, false),
        (Broadcast, false, false),
        (Broadcast, true, true),
    ] {
        let (mut end, twin) = in_conflict(role);
        if has_asked {
            assert_eq!(end.hear(UPDATE, &twin), "ask-all");
        }
        assert_eq!(end.hear(ALL, &twin).ends_with("hello"), follows, "{role:?}");
        assert_eq!(shown(&end.doc)["map"].get("twin").is_some(), follows);
        // A second copy was sent before the reconciliation.
        assert_eq!(end.hear(ALL, &twin), "");
    }
}

#[test]
fn a_peer_that_has_just_reconciled_keeps_its_state_and_sends_it_once_per_tick() {
    for (role, expected) in [(Peer, "all offer hello"), (Broadcast, "")] {
        let (mut end, twin) = in_conflict(role);
        let same = end.doc.full_update();
        end.doc.reconcile(at(3), &same, Origin::NONE).unwrap();
        for _ in 0..2 {
            end.hear_same(VERSION);
            assert_eq!(end.hear(UPDATE, &twin), expected);
            end.hear_same(VERSION);
            assert_eq!(end.hear(UPDATE, &twin), "");
            end.tick();
        }
    }
}

#[test]
fn a_channel_gets_the_same_full_state_once_per_tick() {
    let mut end = End::met(Broadcast);
    for _ in 0..2 {
        assert_eq!(
            [end.hear(ASK_ALL, &[]), end.hear(ASK_ALL, &[])],
            ["all hello", ""]
        );
        end.tick();
    }
}

#[test]
fn equal_versions_with_different_contents_cause_a_sync_request() {
    let (mut end, twin) = in_conflict(Client);
    let mut other = SyncedDoc::new(3);
    merge(&mut other, &twin);
    assert_eq!(end.hear(REPORT, &other.version()), "offer hello");
}

/// A client and a server with equal versions. If an ID `is_reused`, their contents differ.
fn client_and_server(is_reused: bool) -> (End, SyncedDoc) {
    let (end, twin) = in_conflict(Client);
    let state = if is_reused {
        twin
    } else {
        end.doc.full_update()
    };
    let mut server = SyncedDoc::new(3);
    merge(&mut server, &state);
    (end, server)
}

fn is_confirmed(end: &mut End) -> bool {
    std::iter::from_fn(|| end.doc.next_event())
        .any(|event| matches!(event, Event::Confirmed { .. }))
}

#[test]
fn a_reply_with_the_version_of_the_probe_and_other_contents_confirms_nothing() {
    for is_reused in [false, true] {
        let (mut end, server) = client_and_server(is_reused);
        end.doc.confirm(end.link);
        assert_eq!(end.sent(), "probe");
        // The reply can no longer be compared with the document itself.
        end.doc.set(3, "later", "3");
        end.drain();
        let sent = end.hear(REPORT, &server.version());
        let is_confirmed = is_confirmed(&mut end);
        let expected = if is_reused { "offer hello" } else { "" };
        assert_eq!((is_confirmed, &*sent), (!is_reused, expected));
    }
}

#[test]
fn a_reply_confirms_only_what_its_sender_holds_although_both_sides_have_changed() {
    for is_reused in [false, true] {
        let (mut end, mut server) = client_and_server(is_reused);
        end.doc.confirm(end.link);
        end.doc.set(3, "later", "3");
        end.drain();
        end.hear(
            UPDATE,
            &update(&mut server, |doc| doc.splice(0, 0, "theirs")),
        );
        let sent = end.hear(REPORT, &server.version());
        let is_confirmed = is_confirmed(&mut end);
        assert_eq!(
            (is_confirmed, &*sent),
            (!is_reused, if is_reused { "probe" } else { "" })
        );
    }
}

#[test]
fn a_tombstone_with_a_reused_dot_loses_no_other_edit() {
    for prunes in [false, true] {
        let [mut one, mut twin] = [1, 1].map(SyncedDoc::new);
        for doc in [&mut one, &mut twin] {
            doc.set(1, "shared", "1");
        }
        one.delete(2, "shared");
        twin.set(3, "twin", "2");
        if prunes {
            one.prune_all();
        }
        let mut server = copy(&one, 2);
        Wire::to_server(&mut twin, &mut server)
            .run(&mut twin, &mut server)
            .unwrap();
        assert_eq!(shown(&server), json!({"map": {"shared": 1, "twin": 2}}));
        assert_eq!(shown(&twin), shown(&server));
    }
}

#[test]
fn a_reconciliation_keeps_the_part_of_a_tombstone_that_is_not_in_dispute() {
    let mut other = SyncedDoc::new(2);
    other.set(1, "other", "1");
    let [mut one, mut twin] = [1, 1].map(|seed| copy(&other, seed));
    one.set(2, "one", "1");
    twin.set(3, "twin", "1");
    twin.set(3, "more", "1");
    merge(&mut other, &twin.full_update());
    merge(
        &mut twin,
        &update(&mut other, |doc| {
            doc.step(4, |doc, now| doc.clear(now, &place("map", Shape::Map)));
        }),
    );
    twin.reconcile(at(5), &one.full_update(), Origin::NONE)
        .unwrap();
    twin.check_invariants();
    merge(&mut one, &twin.full_update());
    assert_eq!(shown(&one), json!({"map": {"one": 1, "other": 1}}));
}

#[test]
fn a_store_with_a_reused_id_and_a_pruned_tombstone_keeps_the_later_edits() {
    let [mut one, mut twin] = [1, 1].map(SyncedDoc::new);
    one.set(1, "one", "1");
    twin.set(1, "twin", "1");
    twin.set(2, "brief", "1");
    twin.delete(3, "brief");
    twin.set(4, "later", "1");
    twin.prune_all();
    let mut doc = SyncedDoc::new(2);
    let store = doc.attach_store(StoreLayout::Records);
    doc.load_records(
        at(5),
        store,
        &[&one.full_update(), &twin.full_update()],
        Origin::NONE,
    )
    .unwrap();
    assert_eq!(shown(&doc), json!({"map": {"later": 1, "one": 1}}));
}

#[test]
fn a_side_that_leads_or_has_not_written_gives_up_an_id_that_others_use() {
    for (role, has_written, gives_way) in [
        (Server, true, true),
        (Client, false, true),
        (Client, true, false),
    ] {
        let [mut doc, mut twin] = [1, 1].map(SyncedDoc::new);
        let id = doc.doc().store().replica();
        twin.set(1, "a", "1");
        twin.set(2, "b", "2");
        if has_written {
            doc.set(1, "a", "1");
        }
        let mut end = End::with(doc, LinkOptions::new(role));
        end.hear(UPDATE, &copy(&end.doc, 2).full_update());
        assert_eq!(end.doc.doc().store().replica(), id);
        let expected = if gives_way { "" } else { "ask-all" };
        assert_eq!(end.hear(UPDATE, &twin.full_update()), expected);
        assert_eq!(end.doc.doc().store().replica() != id, gives_way);
    }
}
