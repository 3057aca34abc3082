//! Presence entry by entry: what is kept, reported and passed on, and the limits on its weight.

use quorate::crdt::doc::DocError;
use quorate::crdt::sync::Role::{Broadcast, Client, Leader, Peer, Server};
use quorate::crdt::sync::{Event, LinkOptions, Origin, SyncError, SyncedDoc};

use super::messages::*;
use super::peers::{at, events};
use super::test;

fn apply(doc: &mut SyncedDoc, list: &str) {
    doc.apply_presence(list.as_bytes(), Origin(1)).unwrap();
}

fn states(doc: &SyncedDoc) -> Vec<&str> {
    doc.participants().map(|(_, state)| state).collect()
}

/// The lists of participants that wait on a link.
fn lists(end: &mut End) -> Vec<String> {
    let lists = end
        .drain()
        .into_iter()
        .filter(|message| message.starts_with(b"\x06[["));
    lists
        .map(|message| String::from_utf8(message[1..].to_vec()).unwrap())
        .collect()
}

fn reported(list: &str, has_changed: bool, origin: Origin) -> Event {
    Event::Presence {
        bytes: list.into(),
        has_changed,
        origin,
    }
}

#[test]
fn the_own_participant_has_a_random_id_and_a_json_state() {
    let mut doc = SyncedDoc::new(1);
    let id = u64::from_str_radix(doc.participant_id().trim_matches('"'), 16).unwrap();
    assert!((1 << 32..1 << 48).contains(&id));
    doc.set_participant_id("a\"b");
    assert_eq!(doc.set_presence(Some("{")), Err(DocError::NotJson));
    assert_eq!(doc.encode_presence(), None);
    doc.set_presence(Some("7")).unwrap();
    assert!(doc.participants().eq([(r#""a\"b""#, "7")]));
    assert_eq!(doc.encode_presence().unwrap(), br#"[["a\"b",1,7]]"#);
    doc.set_presence(Some("null")).unwrap();
    assert_eq!(states(&doc), [""; 0]);
    let lists = [r#"[["a\"b",1,7]]"#, r#"[["a\"b",2,null]]"#];
    assert_eq!(
        events(&mut doc),
        lists.map(|list| reported(list, true, Origin::NONE))
    );
}

#[test]
fn a_malformed_list_is_refused() {
    let mut doc = SyncedDoc::new(1);
    for list in [
        "",
        "{}",
        "[1]",
        r#"[["a",1]]"#,
        "[[1,1,1]]",
        r#"[["a",-1,1]]"#,
        r#"[["a",9007199254740992,1]]"#,
    ] {
        assert!(
            doc.apply_presence(list.as_bytes(), Origin(1)).is_err(),
            "{list}"
        );
    }
    for owners in ["1", "1,", "x 1,", "1 x,"] {
        assert!(
            doc.apply_owned_presence(br#"[["a",1,1]]"#, owners, Origin(1))
                .is_err(),
            "{owners}"
        );
    }
    assert_eq!(events(&mut doc), []);
}

#[test]
fn the_higher_clock_wins_and_a_departure_wins_a_tie() {
    let mut end = End::met(Peer);
    events(&mut end.doc);
    for (list, has_changed, reply) in [
        (r#"[["a",2,null]]"#, Some(false), None),
        (r#"[["a",2,1]]"#, None, Some(r#"[["a",2,null]]"#)),
        (r#"[["a",2,null]]"#, None, None),
        (r#"[["a",3,1]]"#, Some(true), None),
        (r#"[["a",4,1]]"#, Some(false), None),
        (r#"[["a",4,2]]"#, None, None),
        (r#"[["a",3,null]]"#, None, None),
        (r#"[["a",4,null]]"#, Some(true), None),
        (r#"[["b",1,1],["c",1,1],["d",1,null]]"#, Some(true), None),
        (r#"[["b",2,2],["c",2,2],["d",2,null]]"#, Some(true), None),
    ] {
        end.receive(PRESENCE, list.as_bytes()).unwrap();
        let expected = has_changed.map(|has_changed| reported(list, has_changed, Origin::REMOTE));
        assert_eq!(events(&mut end.doc), expected.as_slice(), "{list}");
        assert_eq!(lists(&mut end), reply.as_slice(), "{list}");
    }
}

#[test]
fn only_a_repeat_of_the_current_clock_keeps_a_participant_and_only_a_leader_relays_it() {
    for (role, clock, is_kept, is_relayed) in [
        (Leader, 2, true, true),
        (Peer, 2, true, false),
        (Leader, 1, false, false),
    ] {
        let mut end = End::met(role);
        apply(&mut end.doc, r#"[["a",2,1]]"#);
        (0..6).for_each(|_| drop(end.tick()));
        apply(&mut end.doc, &format!(r#"[["a",{clock},1]]"#));
        assert_eq!(lists(&mut end).len(), usize::from(is_relayed));
        assert_eq!(end.tick(), "");
        assert_eq!(states(&end.doc).len(), usize::from(is_kept));
    }
}

#[test]
fn leaving_a_link_hides_only_the_own_participant_until_the_next_start() {
    let mut end = End::met(Peer);
    end.doc.set_participant_id("me");
    end.doc.leave(end.link);
    assert_eq!(end.sent(), "");
    end.doc.set_presence(Some("1")).unwrap();
    apply(&mut end.doc, r#"[["a",1,2]]"#);
    end.receive(HELLO, &end.doc.version()).unwrap();
    assert_eq!(lists(&mut end), [r#"[["a",1,2]]"#; 2]);
    end.doc.start(end.link);
    end.doc.leave(end.link);
    assert_eq!(
        lists(&mut end),
        [r#"[["me",2,1],["a",1,2]]"#, r#"[["me",2,null]]"#]
    );
}

#[test]
fn a_participant_answers_a_newer_entry_under_its_own_id() {
    let mut end = End::met(Peer);
    end.doc.set_participant_id("me");
    end.doc.set_presence(Some("1")).unwrap();
    end.sent();
    for (ticks, clock, state, answer) in [
        (0, 1, "2", None),
        (0, 1, "null", Some(2)),
        (0, 5, "2", Some(6)),
        (0, 7, "2", None),
        (1, 8, "2", Some(9)),
        (0, (1_u64 << 52) + 1, "null", None),
        (0, 1 << 52, "null", Some((1_u64 << 52) + 1)),
        (0, (1 << 52) + 1, "null", Some((1 << 52) + 2)),
    ] {
        (0..ticks).for_each(|_| end.doc.tick());
        apply(
            &mut end.doc,
            &format!(r#"[["me",{clock},{state}],["me",0,0]]"#),
        );
        let expected = answer.map(|clock| format!(r#"[["me",{clock},1]]"#));
        assert_eq!(lists(&mut end), expected.as_slice(), "{clock} {state}");
    }
}

#[test]
fn departures_are_announced_unless_the_lost_link_led_to_a_server_or_a_channel() {
    for (role, tells) in [
        (Server, true),
        (Peer, true),
        (Client, false),
        (Broadcast, false),
    ] {
        let mut end = End::met(Peer);
        let lost = end.doc.connect(LinkOptions::new(role));
        end.doc.receive(at(0), lost, b"\x06[[\"a\",1,1]]").unwrap();
        let echo = if role == Client { " " } else { "" };
        assert_eq!(lists(&mut end), [format!(r#"[[{echo}"a",1,1]]"#)]);
        end.doc.disconnect(lost);
        assert_eq!(
            lists(&mut end),
            tells.then_some(r#"[["a",1,null]]"#).as_slice()
        );
        // Only a departure that was announced is remembered.
        apply(&mut end.doc, r#"[["a",1,1]]"#);
        assert_eq!(states(&end.doc).is_empty(), tells);
    }
}

#[test]
fn forgetting_an_origin_removes_only_its_participants() {
    let mut doc = SyncedDoc::new(1);
    apply(&mut doc, r#"[["a",1,1]]"#);
    doc.apply_presence(br#"[["b",1,2]]"#, Origin(2)).unwrap();
    events(&mut doc);
    doc.forget_presence(Origin(1));
    assert_eq!(states(&doc), ["2"]);
    assert_eq!(
        events(&mut doc),
        [reported(r#"[["a",1,null]]"#, true, Origin::NONE)]
    );
}

#[test]
fn claims_of_other_servers_are_decided_by_owner_and_time() {
    for (first, second, clock, state, owners) in [
        (",", "1 5,", 1, "2", "1 5,"),
        (",", ",", 1, "1", ","),
        ("1 5,", ",", 9, "1", "1 5,"),
        ("1 5,", "1 7,", 9, "2", "1 5,"),
        ("1 5,", "1 3,", 1, "1", "1 5,"),
        ("1 5,", "2 5,", 9, "2", "2 5,"),
        ("1 5,", "2 5,", 1, "1", "1 5,"),
        ("1 5,", "2 4,", 1, "2", "2 4,"),
        ("1 5,", "2 6,", 9, "1", "1 5,"),
    ] {
        let (mut doc, list) = (SyncedDoc::new(1), format!(r#"[["a",{clock},2]]"#));
        doc.apply_owned_presence(br#"[["a",5,1]]"#, first, Origin(1))
            .unwrap();
        doc.apply_owned_presence(list.as_bytes(), second, Origin(1))
            .unwrap();
        let found = (states(&doc), doc.presence_owners(list.as_bytes()));
        assert_eq!(
            found,
            (vec![state], owners.into()),
            "{first} {second} {clock}"
        );
    }
}

#[test]
fn the_size_of_a_document_includes_the_ids_and_states_of_its_participants() {
    let size = |id, state| {
        let mut doc = SyncedDoc::new(1);
        fill(&mut doc, "a", 5_000);
        apply(&mut doc, &format!("[[{},1,{}]]", quoted(id), quoted(state)));
        doc.size()
    };
    assert!((5_000..6_000).contains(&size(3, 3)));
    assert_eq!(
        [size(13, 3), size(3, 103)],
        [size(3, 3) + 10, size(3, 3) + 100]
    );
}

/// A list with one participant whose ID and state have this many bytes together.
fn weighing(id: char, clock: u64, weight: usize) -> String {
    format!("[[\"{id}\",{clock},{}]]", quoted(weight - 3))
}

#[test]
fn a_participant_weighs_at_least_512_bytes_and_a_client_at_most_4_mib() {
    let mut end = End::met(Server);
    for (clock, weight, counted) in [(1, 511, 512), (2, 513, 513)] {
        end.hear(PRESENCE, weighing('a', clock, weight).as_bytes());
        assert_eq!(end.doc.buffered_bytes(end.link), counted);
    }
    for id in ['b', 'c', 'd', 'e'] {
        end.hear(PRESENCE, weighing(id, 1, (1 << 20) - 1_000).as_bytes());
    }
    for (weight, expected) in [(4_001, Err(SyncError::TooMuchPresence)), (4_000, Ok(()))] {
        assert_eq!(
            end.receive(PRESENCE, weighing('a', 3, weight).as_bytes()),
            expected
        );
    }
}

#[cfg(not(target_family = "wasm"))]
#[test]
fn above_16_mib_of_presence_a_client_can_grow_only_to_16_kib() {
    let mut server = SyncedDoc::new(1);
    // The server's own participant weighs 512 bytes.
    apply(&mut server, &weighing('z', 1, (16 << 20) - 512 - 20_000));
    let links = [1, 2, 1].map(|owner| {
        let link = server.connect(LinkOptions::new(Server));
        server.set_presence_owner(link, owner);
        link
    });
    for (link, id, clock, weight, is_accepted) in [
        (0, 'a', 1, 20_001, false),
        (0, 'a', 1, 20_000, true),
        (1, 'b', 1, 16_385, false),
        (1, 'b', 1, 16_384, true),
        (0, 'a', 2, 20_000, true),
        (0, 'a', 3, 20_001, false),
        // An old entry and one of another owner are ignored, so they add nothing.
        (0, 'a', 1, 30_000, true),
        (1, 'a', 9, 30_000, true),
        // A participant that moves to another connection counts there in full.
        (2, 'a', 3, 20_000, false),
    ] {
        let message = format!("\x06{}", weighing(id, clock, weight));
        let outcome = server.receive(at(0), links[link], message.as_bytes());
        let expected = is_accepted.ok_or(SyncError::TooMuchPresence);
        assert_eq!(outcome, expected, "{link} {id} {clock} {weight}");
    }
}

#[cfg(not(target_family = "wasm"))]
#[test]
fn above_32_mib_of_presence_departures_are_not_remembered() {
    let (mut doc, large) = (SyncedDoc::new(1), weighing('z', 1, (32 << 20) - 1_024));
    doc.apply_presence(large.as_bytes(), Origin(2)).unwrap();
    for (clock, weight, is_remembered) in [(1, 512, true), (2, 513, false)] {
        apply(&mut doc, &weighing('a', clock, weight));
        doc.forget_presence(Origin(1));
        apply(&mut doc, &weighing('a', clock, weight));
        assert_eq!(states(&doc).len() == 1, is_remembered);
    }
}
