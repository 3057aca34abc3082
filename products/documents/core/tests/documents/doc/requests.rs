//! When a link sends sync requests, responses and probes, and when it stays silent.

use quorate::crdt::sync::Role::{Broadcast, Client, Leader, Peer, Server};
use quorate::crdt::sync::{Event, LinkOptions, Origin, StoreLayout, SyncError, SyncedDoc};

use super::messages::*;
use super::peers::{Steps, at, events, shown, updates};
use super::test;

/// Another replica, and its updates. Each builds on the one before.
fn author() -> (SyncedDoc, Vec<Vec<u8>>) {
    let mut author = SyncedDoc::new(1);
    let all = updates(&mut author, |doc| (0..4).for_each(|n| doc.push(n, "1")));
    (author, all)
}

/// The ticks, counted from 1, at which a link sends something.
fn active_ticks(end: &mut End, ticks: u32) -> Vec<u32> {
    (1..=ticks).filter(|_| !end.tick().is_empty()).collect()
}

#[test]
fn a_handshake_sends_each_side_what_it_lacks_once() {
    for (roles, expected) in [
        ([Client, Server], "offer hello update offer version update"),
        ([Peer, Leader], "offer hello update offer version update"),
        ([Broadcast, Broadcast], "hello update version update"),
        ([Server, Client], ""),
    ] {
        let [mut left, mut right] = [1, 2].map(SyncedDoc::new);
        left.set(1, "left", "1");
        right.set(1, "right", "1");
        assert_eq!(
            handshake(&mut left, &mut right, roles),
            expected,
            "{roles:?}"
        );
    }
}

#[test]
fn a_version_that_was_just_answered_is_answered_again_only_on_a_shared_channel() {
    let empty = SyncedDoc::new(1).version();
    for (role, expected) in [(Peer, ""), (Broadcast, "update")] {
        let mut end = End::new(role);
        end.doc.set(1, "a", "1");
        end.hear(HELLO, &empty);
        assert_eq!(end.hear(VERSION, &empty), expected);
        assert_eq!(events(&mut end.doc), [Event::Heard(end.link)]);
        assert_eq!(end.hear(VERSION, &empty), "update");
    }
}

#[test]
fn a_version_without_an_offer_or_a_new_start_stops_the_stream_until_the_next_offer() {
    let interruptions: [fn(&mut End); 2] = [
        |end| end.receive(VERSION, &end.doc.version()).unwrap(),
        |end| end.doc.start(end.link),
    ];
    for interrupt in interruptions {
        let mut end = End::met(Peer);
        interrupt(&mut end);
        end.sent();
        end.doc.set(1, "a", "1");
        assert_eq!(end.sent(), "update");
        end.hear_same(VERSION);
        end.doc.set(2, "a", "2");
        assert_eq!(end.sent(), "stream");
    }
}

#[test]
fn a_sync_response_replaces_the_waiting_updates_except_on_a_shared_channel() {
    for (role, expected) in [
        (Peer, "update offer version"),
        (Broadcast, "update update update version"),
    ] {
        let mut end = End::met(role);
        (0..2).for_each(|n| end.doc.push(n, "1"));
        assert!(!end.doc.is_drained(end.link));
        assert_eq!(end.hear(HELLO, &SyncedDoc::new(1).version()), expected);
        assert!(end.doc.is_drained(end.link));
    }
}

#[test]
fn an_unanswered_request_is_repeated_at_doubling_intervals_of_up_to_13_ticks() {
    let mut end = End::new(Peer);
    end.doc.start(end.link);
    // Time does not count while the request has not left.
    (0..5).for_each(|_| end.doc.tick());
    assert_eq!(end.sent(), "offer hello");
    assert_eq!(active_ticks(&mut end, 60), [2, 5, 10, 19, 32, 45, 58]);

    end.hear_same(VERSION);
    assert_eq!(end.tick(), "probe");
    end.hear_same(REPORT);
    end.doc.start(end.link);
    end.sent();
    assert_eq!(active_ticks(&mut end, 5), [2, 5]);

    for role in [Client, Broadcast] {
        let mut end = End::new(role);
        end.doc.start(end.link);
        end.sent();
        assert_eq!(active_ticks(&mut end, 20), [0; 0], "{role:?}");
    }
}

#[test]
fn a_peer_probes_once_after_it_has_sent_something() {
    let mut end = End::met(Peer);
    assert_eq!(end.tick(), "");
    end.doc.set(1, "a", "1");
    assert_eq!([end.sent(), end.tick()], ["stream", "probe"]);
    assert_eq!(end.hear_same(REPORT), "");
    assert_eq!(active_ticks(&mut end, 5), [0; 0]);

    let before = end.doc.version();
    end.doc.set(2, "a", "2");
    assert_eq!([end.sent(), end.tick()], ["stream", "probe"]);
    assert_eq!(end.hear(REPORT, &before), "offer hello");
    end.hear_same(VERSION);
    assert_eq!(
        [end.tick(), end.tick(), end.tick()],
        ["probe", "", "offer hello"]
    );
}

#[test]
fn a_confirmation_covers_only_the_edits_before_its_probe() {
    let mut end = End::met(Client);
    events(&mut end.doc);
    let (mut expected, link) = (Vec::new(), end.link);
    for (time, sent) in [(1, "stream probe"), (2, "stream")] {
        end.doc.push(time, "1");
        let revision = end.doc.confirm(link);
        assert_eq!((revision, &*end.sent()), (end.doc.doc().revision(), sent));
        expected.push(Event::Confirmed {
            link,
            revision,
            is_stored: false,
        });
    }
    assert_eq!(
        [end.hear_same(REPORT), end.hear_same(REPORT)],
        ["probe", ""]
    );
    assert_eq!(events(&mut end.doc), expected);
}

#[test]
fn a_member_of_a_channel_compares_versions_only_for_a_confirmation() {
    let ahead = author().0.version();
    let mut end = End::met(Broadcast);
    assert_eq!(end.hear(VERSION, &ahead), "");
    let (link, revision) = (end.link, end.doc.confirm(end.link));
    assert_eq!(end.sent(), "hello");
    assert_eq!(end.hear_same(VERSION), "");
    let confirmed = Event::Confirmed {
        link,
        revision,
        is_stored: false,
    };
    assert_eq!(events(&mut end.doc).last(), Some(&confirmed));
}

#[test]
fn the_reply_to_a_probe_says_whether_the_edits_are_stored_or_declined() {
    for (role, has_store, is_read_only, is_ahead, expected) in [
        (Server, false, false, false, "report"),
        (Server, true, false, false, "stored"),
        (Peer, true, false, false, "report"),
        (Server, false, false, true, "offer hello report"),
        (Server, true, true, false, "stored"),
        (Server, true, true, true, "declined"),
    ] {
        let mut options = LinkOptions::new(role);
        options.is_read_only = is_read_only;
        let mut end = End::with(SyncedDoc::new(2), options);
        if has_store {
            let store = end.doc.attach_store(StoreLayout::Log);
            end.doc.load_log(at(0), store, &[], Origin::NONE).unwrap();
        }
        let prober = if is_ahead {
            author().0
        } else {
            SyncedDoc::new(1)
        };
        assert_eq!(end.hear(PROBE, &prober.version()), expected);
    }

    let mut end = End::met(Client);
    let before = end.doc.version();
    end.doc.set(1, "a", "1");
    let (link, revision) = (end.link, end.doc.confirm(end.link));
    assert_eq!(end.hear(16, &before), "stream probe");
    assert_eq!(
        events(&mut end.doc).last(),
        Some(&Event::Declined { link, revision })
    );
}

#[test]
fn a_server_waits_for_the_response_that_a_client_owes_before_it_asks() {
    let (author, all) = author();
    let mut first = SyncedDoc::new(2);
    merge(&mut first, &all[0]);
    let response = first
        .update_for(&SyncedDoc::new(3).version())
        .unwrap()
        .unwrap();

    let mut server = End::new(Server);
    server.hear(HELLO, &author.version());
    assert_eq!(
        [server.hear(UPDATE, &all[3]), server.hear(UPDATE, &all[3])],
        ["", ""]
    );
    assert_eq!(server.hear(UPDATE, &response), "");
    assert_eq!(server.hear(UPDATE, &all[3]), "offer hello");
    // Neither a response nor a request takes the place of the version that it now waits for.
    server.hear(HELLO, &author.version());
    server.hear(UPDATE, &response);
    assert_eq!(server.hear(UPDATE, &all[3]), "");
    assert!(!server.doc.has_waiting_updates());

    for (role, requester) in [(Server, &SyncedDoc::new(3)), (Peer, &author)] {
        let mut end = End::new(role);
        end.hear(HELLO, &requester.version());
        assert_eq!(end.hear(UPDATE, &all[3]), "offer hello");
        assert_eq!(end.doc.has_waiting_updates(), role == Peer);
    }
}

#[test]
fn a_read_only_link_does_not_decode_updates() {
    let mut options = LinkOptions::new(Server);
    assert!(
        End::with(SyncedDoc::new(2), options)
            .receive(UPDATE, b"damaged")
            .is_err()
    );
    options.is_read_only = true;
    let mut end = End::with(SyncedDoc::new(2), options);
    assert_eq!(end.hear(UPDATE, b"damaged"), "");
    assert_eq!(end.hear(UPDATE, &author().1[0]), "");
    assert!(shown(&end.doc).get("list").is_none());
}

/// Shows a link a version that it never reaches, and returns the outcome.
fn disappoint(end: &mut End, ahead: &SyncedDoc) -> Result<String, SyncError> {
    end.receive(PRESENCE, OFFER)?;
    end.receive(VERSION, &ahead.version()).map(|()| end.sent())
}

#[test]
fn a_link_gives_up_at_the_32nd_request_without_progress() {
    let ((author, all), mut end) = (author(), End::met(Peer));
    for round in 0..2 {
        for _ in 0..31 {
            assert_eq!(
                disappoint(&mut end, &author).unwrap(),
                "offer hello",
                "{round}"
            );
        }
        // The update is progress the first time, and a duplicate the second.
        end.hear(UPDATE, &all[0]);
    }
    assert_eq!(disappoint(&mut end, &author), Err(SyncError::Stuck));
}

#[test]
fn a_link_that_has_given_up_is_silent_until_a_tick() {
    let ((author, all), mut end) = (author(), End::met(Peer));
    let refusal = (0..40).find_map(|_| disappoint(&mut end, &author).err());
    assert_eq!(refusal, Some(SyncError::Stuck));
    assert_eq!(end.hear(UPDATE, &all[3]), "");
    assert_eq!(end.hear(REPORT, &author.version()), "");
    assert_eq!([end.tick(), end.tick()], ["", "offer hello"]);
}

#[test]
fn the_third_failure_of_the_stream_turns_it_off() {
    let mut end = End::met(Peer);
    for expected in ["offer hello", "offer hello", "offer-without-stream hello"] {
        assert_eq!(end.hear(12, b"out of order"), expected);
        end.hear_same(VERSION);
    }
    for (kind, offer, expected) in [
        (PRESENCE, &b"[]\t"[..], "update probe"),
        (PRESENCE, OFFER, "stream probe"),
        (17, &[0], "update probe"),
        (17, &[1], "stream probe"),
        (17, &[6], "update probe"),
        (17, &[7], "stream probe"),
    ] {
        let mut end = End::new(Peer);
        end.hear(kind, offer);
        end.receive(VERSION, &end.doc.version()).unwrap();
        end.doc.set(1, "a", "1");
        end.doc.confirm(end.link);
        assert_eq!(end.sent(), expected);
    }
    let mut member = End::met(Broadcast);
    member.doc.set(1, "a", "1");
    assert_eq!(member.sent(), "update");
}

#[test]
fn after_a_reconciliation_a_peer_asks_for_nothing_until_the_third_tick() {
    for (role, at_once, ticks) in [
        (Peer, "", ["", "", "offer hello"]),
        (Client, "probe", [""; 3]),
    ] {
        let mut end = End::met(role);
        let other = SyncedDoc::new(2).full_update();
        end.doc.reconcile(at(1), &other, Origin::NONE).unwrap();
        assert_eq!(end.sent(), "offer hello");
        end.hear_same(VERSION);
        end.doc.confirm(end.link);
        assert_eq!(end.sent(), at_once);
        if role == Peer {
            assert_eq!(end.hear(UPDATE, &author().1[3]), "");
        }
        assert_eq!([end.tick(), end.tick(), end.tick()], ticks);
    }
}
