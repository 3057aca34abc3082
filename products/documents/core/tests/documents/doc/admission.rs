//! Admission at a server: limits, permanent deletion and templates.

use quorate::crdt::sync::{Arrival, LinkOptions, Origin, Role, SyncError, SyncedDoc};
use quorate::crdt::{Delta, VersionVector};
use quorate_testing::scaled;

use super::peers::{Steps, Wire, at, shown, sync};
use super::{test, *};

const KEY: &[u8] = b"notes";

fn message(kind: u8, content: &[u8]) -> Vec<u8> {
    [&[kind], content].concat()
}

fn replicas(nodes: std::ops::Range<u64>) -> VersionVector {
    let replica = |node| (ReplicaId::first(NodeId(node)), 1);
    nodes.map(replica).collect()
}

/// An update that names replicas and has no contents.
fn naming(nodes: std::ops::Range<u64>) -> Vec<u8> {
    let upto = replicas(nodes);
    Delta {
        upto,
        ..Delta::default()
    }
    .encode()
}

/// A finished template with random edits of every kind. The edits depend only on `edits`.
fn filled(key: &[u8], edits: u64, seed: u64) -> SyncedDoc {
    let (mut template, mut random) = (SyncedDoc::template(key, seed), Random::new(edits));
    for _ in 0..random.below(30) {
        edit(&mut template, &mut random, SyncedDoc::TEMPLATE_TIME);
    }
    template.finish_template();
    template
}

fn edit(doc: &mut SyncedDoc, random: &mut Random, now: Micros) {
    let text = place("text", Shape::Text);
    doc.transact(now, Origin::NONE, |doc| {
        let index = random.index(doc.length(&text) + 1);
        // An index can lie within a character, or at the end. The edit is then refused.
        let _ = match random.below(5) {
            0 => doc.insert_text_utf16(now, &text, index, ["plan", "käse", "🧀"][random.index(3)]),
            1 => doc.delete_text_utf16(now, &text, index, 1),
            _ => return act(doc, random, now),
        };
    });
}

fn copy_of(doc: &SyncedDoc, seed: u64) -> SyncedDoc {
    let mut copy = SyncedDoc::new(seed);
    assert_eq!(
        copy.apply(at(0), &doc.full_update(), Origin::NONE),
        Ok(true)
    );
    copy
}

fn arrival(client: &SyncedDoc) -> Option<Arrival> {
    SyncedDoc::arrival(KEY, &message(1, &client.version())).unwrap()
}

#[test]
fn finishing_a_template_keeps_its_contents() {
    for seed in 0..scaled(100) {
        let (mut template, mut random) = (SyncedDoc::template(KEY, seed), Random::new(seed));
        for _ in 0..seed {
            edit(&mut template, &mut random, SyncedDoc::TEMPLATE_TIME);
        }
        let before = shown(&template);
        template.finish_template();
        assert_eq!(shown(&copy_of(&template, 1)), before, "seed {seed}");
    }
}

#[test]
fn filling_a_document_again_does_not_change_an_edited_copy() {
    for seed in 0..scaled(100) {
        let (mut client, mut random) = (copy_of(&filled(KEY, seed, 1), 2), Random::new(!seed));
        for time in 0..20 {
            edit(&mut client, &mut random, at(time));
        }
        if random.chance(500) {
            client.prune_all();
        }
        let (before, mut restored) = (shown(&client), copy_of(&filled(KEY, seed, 3), 4));
        let wire = Wire::to_server(&mut client, &mut restored);
        wire.run(&mut client, &mut restored).unwrap();
        assert_eq!(
            [shown(&client), shown(&restored)],
            [before.clone(), before],
            "seed {seed}"
        );
    }
}

#[test]
fn different_templates_of_one_document_merge_without_a_reused_id() {
    for seed in 0..scaled(200) {
        let mut copies = [1, 2].map(|side| copy_of(&filled(KEY, seed + 1_000 * side, 0), side));
        let mut random = Random::new(seed);
        for time in 0..4 {
            for _ in 0..6 {
                edit(&mut copies[random.index(2)], &mut random, at(time));
            }
            let [left, right] = &mut copies;
            sync(left, right);
            assert_eq!(json(&reopen(left.doc())), shown(left), "seed {seed}");
        }
    }
}

#[test]
fn a_template_keeps_the_ids_of_what_is_merged_into_it() {
    let mut imported = SyncedDoc::new(1);
    imported.vote(0, 5);
    imported.splice(0, 0, "old");
    let mut template = SyncedDoc::template(KEY, 2);
    template.push(0, "1");
    template
        .apply(at(0), &imported.full_update(), Origin::NONE)
        .unwrap();
    template.splice(3, 0, " and new");
    template.finish_template();
    sync(&mut imported, &mut template);
    let expected = serde_json::json!({ "list": [1], "text": "old and new", "votes": 5 });
    assert_eq!(shown(&template), expected);
    assert_eq!(arrival(&template), Some(Arrival::Filled));
}

#[test]
fn a_sync_request_shows_whether_its_copy_was_filled() {
    let mut offline = SyncedDoc::new(1);
    assert_eq!(arrival(&offline), Some(Arrival::Empty));
    offline.vote(0, 1);
    assert_eq!(arrival(&offline), Some(Arrival::Edits));
    assert_eq!(arrival(&filled(b"another", 1, 1)), Some(Arrival::Edits));
    assert_eq!(
        arrival(&copy_of(&filled(KEY, 1, 1), 2)),
        Some(Arrival::Filled)
    );
    let mut empty = SyncedDoc::template(KEY, 1);
    empty.finish_template();
    assert_eq!(arrival(&copy_of(&empty, 2)), Some(Arrival::Filled));
    assert_eq!(SyncedDoc::arrival(KEY, b"\x06[] "), Ok(None));
    assert!(SyncedDoc::arrival(KEY, b"\x01damaged").is_err());
}

#[test]
fn a_copy_from_before_a_deletion_is_refused_whenever_it_shows_up() {
    let mut old = SyncedDoc::new(1);
    old.set(0, "phone", "555");
    let (mut server, mut stale) = (SyncedDoc::new(2), copy_of(&old, 3));
    old.set(1, "phone", "556");
    server.refuse_copies_of(&old.version()).unwrap();
    server.set(2, "fresh", "true");
    stale.set(3, "offline", "true");
    let (fresh, kept) = (shown(&server), shown(&stale));
    let wire = Wire::to_server(&mut stale, &mut server);
    assert_eq!(wire.run(&mut stale, &mut server), Err(SyncError::Deleted));
    assert_eq!(shown(&stale), kept);

    // This client is empty when it connects, and loads its copy afterwards.
    let mut late = SyncedDoc::new(4);
    let wire = Wire::to_server(&mut late, &mut server);
    wire.run(&mut late, &mut server).unwrap();
    late.apply(at(0), &stale.full_update(), Origin::NONE)
        .unwrap();
    assert_eq!(wire.run(&mut late, &mut server), Err(SyncError::Deleted));
    assert_eq!(shown(&server), fresh);

    server
        .apply(at(0), &old.full_update(), Origin::NONE)
        .unwrap();
    let wire = Wire::to_server(&mut stale, &mut server);
    wire.run(&mut stale, &mut server).unwrap();
    assert_eq!(shown(&stale), shown(&server));
}

#[test]
fn a_server_refuses_every_kind_of_message_that_names_too_many_replicas() {
    let (mut many, mut server) = (SyncedDoc::new(1), SyncedDoc::new(2));
    let delta = naming(1 << 21..(1 << 21) + (1 << 16) + 1);
    many.apply(at(0), &delta, Origin::NONE).unwrap();
    let response = many.update_for(&server.version()).unwrap().unwrap();
    let versions = [1, 2, 9, 10, 11, 16].map(|kind| message(kind, &many.version()));
    let updates = [delta, response, many.full_update()].map(|update| message(3, &update));
    for message in versions.iter().chain(&updates) {
        let link = server.connect(LinkOptions::new(Role::Server));
        assert_eq!(
            server.receive(at(0), link, message),
            Err(SyncError::TooManyReplicas)
        );
    }
    // They are accepted by a server that has them.
    let link = many.connect(LinkOptions::new(Role::Server));
    assert_eq!(many.receive(at(0), link, &versions[0]), Ok(()));
}

#[test]
fn updates_cannot_add_replicas_without_bound() {
    let (mut server, mut options) = (SyncedDoc::new(1), LinkOptions::new(Role::Server));
    options.document_bytes = Some(32_000);
    let link = server.connect(options);
    let mut add = |nodes| server.receive(at(0), link, &message(3, &naming(nodes)));
    assert_eq!(add(0..60_000), Ok(()));
    assert_eq!(add(60_000..66_536), Ok(()));
    assert_eq!(add(66_536..66_537), Err(SyncError::TooManyReplicas));
}

#[test]
fn a_message_far_longer_than_the_document_may_be_is_refused_unread() {
    let (mut server, mut options) = (SyncedDoc::new(1), LinkOptions::new(Role::Server));
    options.document_bytes = Some(1_000);
    let link = server.connect(options);
    let refused = server.receive(at(0), link, &message(3, &vec![0; 2 << 20]));
    assert_eq!(refused, Err(SyncError::TooLarge(1_000)));
}

#[test]
fn a_client_that_keeps_asking_without_reading_is_refused() {
    let mut server = SyncedDoc::new(1);
    super::messages::fill(&mut server, "large", 1 << 20);
    let link = server.connect(LinkOptions::new(Role::Server));
    let version = message(2, &SyncedDoc::new(2).version());
    let refusal = (0..30).find_map(|_| server.receive(at(0), link, &version).err());
    assert_eq!(refusal, Some(SyncError::Stuck));
    assert!(server.buffered_bytes(link) < 22 << 20);
}
