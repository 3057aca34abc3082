//! The sync protocol and presence, message by message.

use quorate::crdt::sync::{
    Event, LinkOptions, Origin, Role, StoreId, StoreLayout, SyncError, SyncedDoc,
};
use serde_json::json;

use super::messages::fill;
use super::peers::{Steps, Wire, at, events, shown};
use super::test;

/// The kinds of messages, as they are on the wire.
const UPDATE: u8 = 3;
const CHUNK: u8 = 7;
const STREAM: std::ops::RangeInclusive<u8> = 12..=15;

/// A client and a server that have finished their handshake.
fn connected() -> (SyncedDoc, SyncedDoc, Wire) {
    let (mut client, mut server) = (SyncedDoc::new(1), SyncedDoc::new(2));
    let wire = Wire::to_server(&mut client, &mut server);
    wire.run(&mut client, &mut server).unwrap();
    (client, server, wire)
}

/// A JSON string of about this many bytes.
fn text(len: usize) -> String {
    format!("\"{}\"", "x".repeat(len))
}

fn attach_log(server: &mut SyncedDoc) -> StoreId {
    let store = server.attach_store(StoreLayout::Log);
    server.load_log(at(0), store, &[], Origin::NONE).unwrap();
    store
}

/// For each confirmation that was reported, whether it says that the edits are stored.
fn confirmations(doc: &mut SyncedDoc) -> Vec<bool> {
    let is_stored = |event| match event {
        Event::Confirmed { is_stored, .. } => Some(is_stored),
        _ => None,
    };
    events(doc).into_iter().filter_map(is_stored).collect()
}

fn states(doc: &SyncedDoc) -> Vec<&str> {
    doc.participants().map(|(_, state)| state).collect()
}

#[test]
fn an_unknown_kind_is_an_error_that_names_it() {
    let (mut client, _, wire) = connected();
    let refusal = client.receive(at(0), wire.left, &[200, 1]);
    assert_eq!(refusal, Err(SyncError::UnknownMessage(200)));
}

#[test]
fn a_server_relays_and_confirms_an_edit_only_when_it_is_durable() {
    let (mut author, mut server, wire) = connected();
    let store = attach_log(&mut server);
    let mut reader = SyncedDoc::new(3);
    let other = Wire::to_server(&mut reader, &mut server);
    other.run(&mut reader, &mut server).unwrap();

    author.set(1, "a", "1");
    author.confirm(wire.left);
    wire.run(&mut author, &mut server).unwrap();
    for is_durable in [false, true] {
        server.next_write(store).unwrap();
        assert_eq!(server.next_message(wire.right), None);
        assert_eq!(server.next_message(other.right), None);
        server.finish_write(store, is_durable);
        let expected = if is_durable {
            Ok(())
        } else {
            Err(SyncError::StorageFailed)
        };
        assert_eq!(server.receive(at(1), other.right, b"\x06[]"), expected);
    }
    assert_eq!(confirmations(&mut author), [false; 0]);
    wire.run(&mut author, &mut server).unwrap();
    other.run(&mut reader, &mut server).unwrap();
    assert_eq!(confirmations(&mut author), [true]);
    assert_eq!(shown(&reader), json!({"map": {"a": 1}}));
}

#[test]
fn large_updates_travel_in_bounded_chunks() {
    let (mut client, mut server) = (SyncedDoc::new(1), SyncedDoc::new(2));
    fill(&mut server, "down", 100_000);
    let wire = Wire::to_server(&mut client, &mut server);
    fill(&mut client, "up", 100_000);
    let mut messages = wire.run(&mut client, &mut server).unwrap();
    fill(&mut client, "later", 100_000);
    messages.extend(wire.run(&mut client, &mut server).unwrap());

    assert_eq!(
        messages
            .iter()
            .filter(|message| message[0] == CHUNK)
            .count(),
        9
    );
    assert!(
        messages
            .iter()
            .all(|message| message.len() <= (32 << 10) + 2)
    );
    assert_eq!(shown(&client), shown(&server));
}

#[test]
fn updates_that_wait_for_a_slow_link_are_merged() {
    let (mut client, mut server, wire) = connected();
    for time in 0..1_000 {
        server.set(time, "cursor", &time.to_string());
    }
    let messages = wire.run(&mut client, &mut server).unwrap();
    assert_eq!(messages.len(), 129);
    assert_eq!(messages[128][0], UPDATE);
    assert_eq!(shown(&client), json!({"map": {"cursor": 999}}));
}

#[test]
fn the_document_limit_refuses_growth_and_accepts_deletions() {
    let (mut client, mut server) = (SyncedDoc::new(1), SyncedDoc::new(2));
    for key in ["a", "b", "c"] {
        server.set(1, key, &text(1_000));
    }
    let mut options = [Role::Client, Role::Server].map(LinkOptions::new);
    options[1].document_bytes = Some(1_500);
    let wire = Wire::new(&mut client, &mut server, options);
    wire.run(&mut client, &mut server).unwrap();

    // The document stays above its limit after each of these.
    client.delete(2, "a");
    client.set(3, "b", &text(900));
    wire.run(&mut client, &mut server).unwrap();
    let accepted = shown(&client);
    client.set(4, "d", "1");
    assert_eq!(
        wire.run(&mut client, &mut server),
        Err(SyncError::TooLarge(1_500))
    );
    assert_eq!(shown(&server), accepted);
}

#[test]
fn the_document_limit_covers_text() {
    let (mut client, mut server) = (SyncedDoc::new(1), SyncedDoc::new(2));
    let mut options = [Role::Client, Role::Server].map(LinkOptions::new);
    options[1].document_bytes = Some(1_500);
    let wire = Wire::new(&mut client, &mut server, options);
    for (deleted, inserted) in [(0, 1_000), (1_000, 1_000), (10, 0)] {
        client.splice(0, deleted, &"a".repeat(inserted));
        wire.run(&mut client, &mut server).unwrap();
    }
    // Few bytes, but each has a position of its own.
    for index in 0..10 {
        client.splice(2 * index, 0, "b");
    }
    assert_eq!(
        wire.run(&mut client, &mut server),
        Err(SyncError::TooLarge(1_500))
    );
}

#[test]
fn endless_chunks_are_refused_at_the_document_limit() {
    let mut server = SyncedDoc::new(1);
    let mut options = LinkOptions::new(Role::Server);
    options.document_bytes = Some(1_000);
    let (link, chunk) = (server.connect(options), vec![CHUNK; 32 << 10]);
    let refusal = (0..40).find_map(|_| server.receive(at(0), link, &chunk).err());
    assert_eq!(refusal, Some(SyncError::TooLarge(1_000)));
}

#[test]
fn a_map_write_and_a_list_append_take_at_most_20_bytes() {
    let (mut client, mut server, wire) = connected();
    for round in 0..50 {
        client.set(100 * round, &format!("key{round}"), "42");
        client.push(100 * round + 50, "42");
        let messages = wire.run(&mut client, &mut server).unwrap();
        assert_eq!(messages.len(), 2);
        // The first round introduces the replica and the paths.
        for message in messages.iter().filter(|_| round > 0) {
            assert!(STREAM.contains(&message[0]));
            assert!(message.len() <= 20, "round {round}: {message:?}");
        }
    }
    assert_eq!(shown(&server), shown(&client));
}

#[test]
fn a_lost_stream_update_is_fetched_when_the_next_one_arrives() {
    let (mut left, mut right) = (SyncedDoc::new(1), SyncedDoc::new(2));
    let wire = Wire::new(&mut left, &mut right, [LinkOptions::new(Role::Peer); 2]);
    wire.run(&mut left, &mut right).unwrap();
    left.push(1, "1");
    assert!(STREAM.contains(&left.next_message(wire.left).unwrap()[0]));
    left.push(2, "2");
    wire.run(&mut left, &mut right).unwrap();
    assert_eq!(shown(&right), json!({"list": [1, 2]}));
}

#[test]
fn a_reused_replica_id_is_reconciled_and_both_sides_keep_their_edits() {
    use Role::{Client, Leader, Peer, Server};
    for roles in [
        [Client, Server],
        [Peer, Peer],
        [Peer, Leader],
        [Leader, Peer],
    ] {
        for (left_edits, right_edits) in [(1, 1), (3, 1), (1, 3)] {
            // One seed gives one replica ID.
            let (mut left, mut right) = (SyncedDoc::new(1), SyncedDoc::new(1));
            (0..left_edits).for_each(|n| left.set(n, &format!("left{n}"), "1"));
            (0..right_edits).for_each(|n| right.set(10 + n, &format!("right{n}"), "2"));
            let wire = Wire::new(&mut left, &mut right, roles.map(LinkOptions::new));
            wire.run(&mut left, &mut right).unwrap();
            left.vote(20, 1);
            right.vote(20, 2);
            wire.run(&mut left, &mut right).unwrap();

            let (hint, both) = (
                format!("{roles:?} {left_edits} {right_edits}"),
                shown(&left),
            );
            let keys = both["map"].as_object().unwrap().len() as u64;
            assert_eq!(
                (keys, &both["votes"]),
                (left_edits + right_edits, &json!(3)),
                "{hint}"
            );
            assert_eq!(shown(&right), both, "{hint}");
        }
    }
}

#[test]
fn presence_is_repeated_and_expires_after_seven_silent_ticks() {
    let (mut client, mut server, wire) = connected();
    client.set_presence(Some("1")).unwrap();
    wire.run(&mut client, &mut server).unwrap();
    events(&mut server);
    let mut repeats = 0;
    for _ in 0..20 {
        client.tick();
        server.tick();
        repeats += wire.run(&mut client, &mut server).unwrap().len();
    }
    assert_eq!(repeats, 10);
    let is_change = |event: &Event| {
        matches!(
            event,
            Event::Presence {
                has_changed: true,
                ..
            }
        )
    };
    assert!(!events(&mut server).iter().any(is_change));

    (0..6).for_each(|_| server.tick());
    assert_eq!(states(&server), ["1"]);
    server.tick();
    assert_eq!(states(&server), [""; 0]);
    assert!(events(&mut server).iter().any(is_change));
}

#[test]
fn a_server_relays_one_repeat_of_a_client_per_tick() {
    let (mut client, mut server, wire) = connected();
    let other = server.connect(LinkOptions::new(Role::Server));
    for _ in 0..10 {
        for _ in 0..3 {
            server
                .receive(at(0), other, b"\x06[[\"ada\",1,7]]")
                .unwrap();
        }
        assert_eq!(wire.run(&mut client, &mut server).unwrap().len(), 1);
        server.tick();
        client.tick();
        assert_eq!(states(&client), ["7"]);
    }
}

#[test]
fn a_participant_leaves_with_its_connection_and_returns_with_the_next() {
    let (mut reader, mut server, other) = connected();
    let mut client = SyncedDoc::new(3);
    client.set_presence(Some("1")).unwrap();
    for _ in 0..2 {
        let wire = Wire::to_server(&mut client, &mut server);
        wire.run(&mut client, &mut server).unwrap();
        other.run(&mut reader, &mut server).unwrap();
        assert_eq!(states(&reader), ["1"]);
        client.disconnect(wire.left);
        server.disconnect(wire.right);
        other.run(&mut reader, &mut server).unwrap();
        assert_eq!(states(&reader), [""; 0]);
    }
}

#[test]
fn two_participants_with_one_id_do_not_answer_each_other_forever() {
    for state in [None, Some("2")] {
        let (mut client, mut server, wire) = connected();
        client.set_participant_id("ada");
        server.set_participant_id("ada");
        server.set_presence(state).unwrap();
        for _ in 0..2 {
            client.set_presence(Some("1")).unwrap();
        }
        assert!(wire.run(&mut client, &mut server).unwrap().len() < 10);
        assert_eq!(states(&client), ["1"]);
    }
}

#[test]
fn a_departure_with_the_highest_clock_does_not_end_later_announcements() {
    let (mut client, mut server, wire) = connected();
    client.set_presence(Some("1")).unwrap();
    let departure = format!("[[{},{},null]]", client.participant_id(), (1_u64 << 53) - 1);
    client
        .apply_presence(departure.as_bytes(), Origin::REMOTE)
        .unwrap();
    client.set_presence(Some("2")).unwrap();
    wire.run(&mut client, &mut server).unwrap();
    assert_eq!(states(&server), ["2"]);
}

#[test]
fn gaps_that_another_link_fills_do_not_add_up_to_a_stuck_link() {
    let [mut author, mut tab] = [1, 2].map(SyncedDoc::new);
    let link = tab.connect(LinkOptions::new(Role::Broadcast));
    for round in 0..40 {
        let sent =
            super::peers::updates(&mut author, |doc| (0..2).for_each(|_| doc.push(round, "1")));
        assert_eq!(
            tab.receive(at(round), link, &[&[3], &sent[1][..]].concat()),
            Ok(())
        );
        tab.apply(at(round), &sent[0], Origin::REMOTE).unwrap();
        tab.receive(at(round), link, &[&[2], &author.version()[..]].concat())
            .unwrap();
        tab.tick();
    }
    assert_eq!(shown(&tab), shown(&author));
}

#[test]
fn a_second_request_does_not_leave_the_first_version_without_its_updates() {
    let [mut client, mut server] = [1, 2].map(SyncedDoc::new);
    server.set(1, "key", "1");
    let up = client.connect(LinkOptions::new(Role::Client));
    let down = server.connect(LinkOptions::new(Role::Server));
    client.start(up);
    client.start(up);
    while let Some(message) = client.next_message(up) {
        server.receive(at(2), down, &message).unwrap();
    }
    while let Some(message) = server.next_message(down) {
        client.receive(at(2), up, &message).unwrap();
    }
    assert_eq!(shown(&client), shown(&server));
    assert_eq!(client.next_message(up), None, "the client asks again");
}
