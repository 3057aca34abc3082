//! The limits on messages, buffers and documents, each from both sides.

use quorate::crdt::sync::Role::{Client, Peer, Server};
use quorate::crdt::sync::{LinkOptions, Role, SyncError, SyncedDoc};
use quorate::crdt::{Delta, Greeting, VersionVector};

use super::messages::*;
use super::peers::{Steps, shown};
use super::{test, *};

const KIB: usize = 1 << 10;
const MIB: usize = 1 << 20;

type Edit = fn(&mut SyncedDoc);

fn limited(doc: SyncedDoc, role: Role, limit: usize) -> End {
    let mut options = LinkOptions::new(role);
    options.document_bytes = Some(limit);
    End::with(doc, options)
}

fn replicas(count: u64) -> VersionVector {
    (0..count)
        .map(|node| (ReplicaId::first(NodeId(node)), 1))
        .collect()
}

/// Queues a presence message with this many bytes after its kind. The participant's clock must have one digit.
fn announce(end: &mut End, len: usize) {
    let frame = "[[,1,]]".len() + end.doc.participant_id().len();
    end.doc.set_presence(Some(&quoted(len - frame))).unwrap();
}

/// Replaces another replica's value under the key `a`, so that the update counts for this many bytes in a buffer.
fn overwrite(doc: &mut SyncedDoc, weight: usize) -> Vec<u8> {
    let empty = update(&mut copy(doc, 77), |doc| fill(doc, "a", 0));
    let Delta { live, upto, .. } = Delta::decode(&empty).unwrap();
    let (path, payload) = (live[0].path.as_bytes().len(), live[0].payload.len());
    // The value, its tombstone with one dot, and the replicas.
    let least = (32 + path + payload) + (path + 32) + 64 * upto.len();
    update(doc, |doc| fill(doc, "a", weight - least))
}

fn with_value() -> SyncedDoc {
    let mut first = SyncedDoc::new(1);
    first.set(0, "a", "1");
    copy(&first, 2)
}

#[cfg(not(target_family = "wasm"))]
#[test]
fn up_to_64_mib_of_updates_wait_for_a_missing_one() {
    use super::peers::at;
    use quorate::crdt::sync::Origin;

    let mut authors = [3, 4, 5].map(|seed| copy(&with_value(), seed));
    let repeated = overwrite(&mut authors[0], MIB);
    for (excess, author) in authors[1..].iter_mut().enumerate() {
        let (mut doc, last) = (SyncedDoc::new(6), overwrite(author, MIB + excess));
        for update in std::iter::repeat_n(&repeated, 63).chain([&last]) {
            assert_eq!(doc.apply(at(0), update, Origin::NONE), Ok(false));
        }
        let is_whole = doc.apply(at(0), &with_value().full_update(), Origin::NONE);
        assert_eq!(is_whole, Ok(excess == 0));
        assert_eq!(
            doc.doc().context().covers(author.doc().context()),
            excess == 0
        );
        assert!(!doc.has_waiting_updates());
        merge(&mut doc, &last);
    }
}

#[test]
fn an_update_above_32_kib_waits_for_the_handshake_and_leaves_the_stream() {
    for (role, has_met, expected) in [
        (Client, false, [true, false]),
        (Server, false, [false, false]),
        (Peer, false, [true, true]),
        (Client, true, [true, true]),
    ] {
        for (excess, is_sent) in expected.into_iter().enumerate() {
            let mut end = End::with(with_value(), LinkOptions::new(role));
            if has_met {
                end.hear_same(VERSION);
            }
            overwrite(&mut end.doc, 32 * KIB + excess);
            assert_eq!(end.doc.is_drained(end.link), !is_sent);
            let kind = if has_met && excess == 0 {
                "stream"
            } else {
                "update"
            };
            assert_eq!(
                end.sent(),
                if is_sent { kind } else { "" },
                "{role:?} {excess}"
            );
        }
    }
}

#[test]
fn a_reliable_link_cuts_messages_into_chunks_of_32_kib() {
    const FULL: usize = 32 * KIB;
    for (role, len, expected) in [
        (Client, FULL, &[(PRESENCE, FULL + 1)][..]),
        (Client, FULL + 1, &[(CHUNK, FULL + 2), (LAST_CHUNK, 2)]),
        (
            Client,
            2 * FULL,
            &[(CHUNK, FULL + 2), (LAST_CHUNK, FULL + 1)],
        ),
        (
            Client,
            2 * FULL + 1,
            &[(CHUNK, FULL + 2), (CHUNK, FULL + 1), (LAST_CHUNK, 2)],
        ),
        (Peer, 2 * FULL, &[(PRESENCE, 2 * FULL + 1)]),
    ] {
        let mut end = End::met(role);
        announce(&mut end, len);
        assert_eq!(end.doc.buffered_bytes(end.link), len);
        let sent: Vec<_> = end
            .drain()
            .iter()
            .map(|message| (message[0], message.len()))
            .collect();
        assert_eq!(sent, expected);
    }
}

#[test]
fn a_sync_request_does_not_cut_off_an_update_that_has_started_to_leave() {
    let mut end = End::met(Server);
    fill(&mut end.doc, "a", 40 * KIB);
    assert_eq!(end.doc.next_message(end.link).unwrap()[0], CHUNK);
    end.doc.set(2, "b", "1");
    assert_eq!(end.hear_same(HELLO), "last-chunk offer version");
}

#[test]
fn buffered_bytes_count_both_directions_and_the_presence_of_a_client() {
    for (role, presence) in [(Server, 512), (Peer, 0)] {
        let mut end = End::met(role);
        end.hear(PRESENCE, br#"[["a",1,1]]"#);
        end.hear(CHUNK, &[0; 30]);
        announce(&mut end, 100);
        assert_eq!(end.doc.buffered_bytes(end.link), 130 + presence);
        end.doc.disconnect(end.link);
        assert_eq!(end.doc.buffered_bytes(end.link), 0);
    }
}

#[test]
fn presence_is_dropped_once_2048_messages_or_1_mib_of_presence_wait() {
    let mut end = End::met(Peer);
    for _ in 0..2_049 {
        end.doc.set_presence(Some("1")).unwrap();
    }
    assert_eq!(end.drain().len(), 2_048);
    for (waiting, expected) in [(MIB - 1, 2), (MIB, 1)] {
        let mut end = End::met(Peer);
        for _ in 0..2 {
            announce(&mut end, waiting);
            announce(&mut end, 100);
            assert_eq!(end.drain().len(), expected);
        }
    }
}

#[test]
fn a_link_is_stuck_when_more_than_4096_messages_wait() {
    let mut end = End::met(Server);
    let version = end.doc.version();
    for _ in 0..2_048 {
        end.doc.set_presence(Some("1")).unwrap();
    }
    for _ in 2_048..=4_096 {
        end.receive(PROBE, &version).unwrap();
    }
    assert_eq!(end.receive(PROBE, &version), Err(SyncError::Stuck));
}

#[cfg(not(target_family = "wasm"))]
#[test]
fn a_link_is_stuck_when_16_mib_wait_beside_four_copies_of_the_longest_message() {
    for (excess, expected) in [(3, Ok(())), (4, Err(SyncError::Stuck))] {
        let (mut end, empty) = (End::new(Server), SyncedDoc::new(1).version());
        fill(&mut end.doc, "a", MIB);
        for _ in 0..19 {
            end.receive(VERSION, &empty).unwrap();
        }
        let waiting = end.doc.buffered_bytes(end.link);
        announce(&mut end, 16 * MIB + 4 * (waiting / 19) + excess - waiting);
        assert_eq!(end.receive(PRESENCE, b"[]"), expected);
    }
}

#[test]
fn a_message_may_exceed_the_document_limit_by_a_quarter_and_1088_kib() {
    let longest = 5_000 + 1_088 * KIB;
    for (len, expected) in [
        (longest, SyncError::UnknownMessage(200)),
        (longest + 1, SyncError::TooLarge(4_000)),
    ] {
        let mut end = limited(SyncedDoc::new(1), Server, 4_000);
        assert_eq!(end.receive(200, &vec![0; len - 1]).as_ref(), Err(&expected));
        end.hear(CHUNK, &[200; 1_000]);
        assert_eq!(
            end.receive(LAST_CHUNK, &vec![0; len - 1_001]),
            Err(expected)
        );
    }
}

#[test]
fn only_a_server_limits_a_presence_message_to_1_mib() {
    for (role, len, expected) in [
        (Server, MIB, Ok(())),
        (Server, MIB + 1, Err(SyncError::PresenceTooLarge)),
        (Client, 5 * MIB, Ok(())),
    ] {
        let list = format!("[[\"a\",1,{}]]", quoted(len - 10));
        let mut end = limited(SyncedDoc::new(1), role, 4_000);
        assert_eq!(end.receive(PRESENCE, list.as_bytes()), expected);
    }
}

#[test]
fn a_version_may_name_65536_replicas_more_than_a_server_knows() {
    let mut version = Greeting::decode(&with_value().version()).unwrap();
    for (role, count, expected) in [
        (Server, 65_537, Ok(())),
        (Server, 65_538, Err(SyncError::TooManyReplicas)),
        (Client, 65_538, Ok(())),
    ] {
        version.context = replicas(count);
        let mut end = End::with(with_value(), LinkOptions::new(role));
        assert_eq!(end.receive(PROBE, &version.encode()), expected);
    }
}

#[test]
fn a_document_may_have_65536_replicas_and_one_for_every_32_bytes_of_its_limit() {
    let naming = |upto| {
        Delta {
            upto,
            ..Delta::default()
        }
        .encode()
    };
    let mut doc = SyncedDoc::new(1);
    merge(&mut doc, &naming(replicas(65_538)));
    let event = |node, counter| {
        naming(
            [(ReplicaId::first(NodeId(node)), counter)]
                .into_iter()
                .collect(),
        )
    };
    for (limit, update, expected) in [
        // Known replicas keep writing above the limit.
        (0, event(0, 2), Ok(())),
        (95, event(1 << 20, 1), Err(SyncError::TooManyReplicas)),
        (96, event(1 << 20, 1), Ok(())),
    ] {
        let mut end = limited(doc, Server, limit);
        assert_eq!(end.receive(UPDATE, &update), expected);
        doc = end.doc;
    }
}

fn size(doc: &SyncedDoc) -> usize {
    let size = doc.doc().store().size();
    size.content + size.dots
}

#[test]
fn the_document_limit_is_exact_for_growth_and_never_refuses_other_edits() {
    let bases: [Edit; 3] = [
        |_| {},
        |doc| fill(doc, "a", 500),
        |doc| {
            fill(doc, "a", 500);
            fill(doc, "b", 5_000);
            doc.splice(0, 0, &"text".repeat(50));
        },
    ];
    let edits: [(usize, Edit); 11] = [
        (0, |doc| fill(doc, "new", 100)),
        (0, |doc| doc.splice(0, 0, "a")),
        (1, |doc| fill(doc, "a", 500)),
        (1, |doc| fill(doc, "a", 501)),
        (2, |doc| fill(doc, "a", 499)),
        (2, |doc| fill(doc, "a", 500)),
        (2, |doc| fill(doc, "a", 501)),
        (2, |doc| fill(doc, "new", 1)),
        (2, |doc| doc.splice(7, 0, "more")),
        (2, |doc| doc.splice(0, 200, "less")),
        (2, |doc| doc.splice(0, 200, &"same".repeat(50))),
    ];
    for (case, (base, edit)) in edits.into_iter().enumerate() {
        let mut client = SyncedDoc::new(1);
        bases[base](&mut client);
        let before = copy(&client, 2);
        let delta = update(&mut client, edit);
        for update in [delta, client.full_update()] {
            let (after, grows) = (size(&client), size(&client) > size(&before));
            for limit in [1, after - 1, after] {
                let mut server = limited(copy(&before, 3), Server, limit);
                let (expected, state) = if grows && limit < after {
                    (Err(SyncError::TooLarge(limit)), &before)
                } else {
                    (Ok(()), &client)
                };
                assert_eq!(
                    server.receive(UPDATE, &update),
                    expected,
                    "case {case}, {limit} of {after}"
                );
                assert_eq!(shown(&server.doc), shown(state));
            }
        }
    }
}

#[test]
fn a_deletion_that_splits_a_run_of_text_is_accepted_although_the_document_grows() {
    let mut client = SyncedDoc::new(1);
    client.splice(0, 0, "abc");
    let (before, mut server) = (size(&client), limited(copy(&client, 2), Server, 1));
    server.hear(UPDATE, &update(&mut client, |doc| doc.splice(1, 1, "")));
    assert!(size(&server.doc) > before);
}
