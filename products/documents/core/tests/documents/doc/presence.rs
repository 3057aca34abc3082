//! The owners of presence, and how much of it a server holds.

use quorate::crdt::sync::{Event, LinkId, LinkOptions, Origin, Role, SyncError, SyncedDoc};
use quorate_testing::scaled;

use super::peers::{Wire, at, events};
use super::{test, *};

const ADA: u64 = 1;
const EVE: u64 = 2;

fn admit(server: &mut SyncedDoc, owner: u64) -> LinkId {
    let link = server.connect(LinkOptions::new(Role::Server));
    server.set_presence_owner(link, owner);
    link
}

fn send(server: &mut SyncedDoc, time: u64, link: LinkId, list: &str) -> Result<(), SyncError> {
    server.receive(at(time), link, format!("\x06{list}").as_bytes())
}

fn states(doc: &SyncedDoc) -> Vec<&str> {
    doc.participants().map(|(_, state)| state).collect()
}

/// What a server tells the other servers about the presence that did not come from them.
fn announcements(server: &mut SyncedDoc) -> Vec<(Vec<u8>, String)> {
    let mut all = Vec::new();
    for event in events(server) {
        if let Event::Presence { bytes, origin, .. } = event
            && origin != Origin(7)
            && !bytes.is_empty()
        {
            let owners = server.presence_owners(&bytes);
            all.push((bytes, owners));
        }
    }
    all
}

fn gossip(servers: &mut [SyncedDoc; 2]) {
    let sent = [0, 1].map(|from| announcements(&mut servers[from]));
    for (from, sent) in sent.iter().enumerate() {
        for (bytes, owners) in sent {
            let to = &mut servers[1 - from];
            to.apply_owned_presence(bytes, owners, Origin(7)).unwrap();
        }
    }
}

#[test]
fn only_the_owner_changes_a_participant_at_any_server() {
    for seed in 0..scaled(200) {
        let mut random = Random::new(seed);
        let mut servers = [1, 2].map(SyncedDoc::new);
        let mut links: Vec<(usize, u64, LinkId)> = Vec::new();
        // For each ID: its owner, its state, and the connection that sent it.
        let mut model = [None::<(u64, Option<String>, (usize, LinkId))>, None, None];
        let mut first_owners = [None; 3];
        for time in 1..60 {
            if links.is_empty() || random.chance(200) {
                let (server, owner) = (random.index(2), 1 + random.below(3));
                links.push((server, owner, admit(&mut servers[server], owner)));
            }
            let chosen = random.index(links.len());
            let (server, owner, link) = links[chosen];
            if random.chance(150) {
                servers[server].disconnect(link);
                links.remove(chosen);
                for (_, state, source) in model.iter_mut().flatten() {
                    state.take_if(|_| *source == (server, link));
                }
            } else {
                let id = random.index(3);
                let spelling = [format!("p{id}"), format!("\\u0070{id}")];
                let state = random.chance(800).then(|| time.to_string());
                let json = state.as_deref().unwrap_or("null");
                let list = format!("[[\"{}\",{time},{json}]]", spelling[random.index(2)]);
                send(&mut servers[server], time, link, &list).unwrap();
                if *first_owners[id].get_or_insert(owner) == owner
                    || model[id]
                        .as_ref()
                        .is_some_and(|known| known.0 == owner || known.1.is_none())
                {
                    model[id] = Some((owner, state, (server, link)));
                }
            }
            gossip(&mut servers);
            let expected = model.iter().flatten().filter_map(|it| it.1.as_deref());
            let mut expected: Vec<&str> = expected.collect();
            expected.sort_unstable();
            for server in &servers {
                let mut found = states(server);
                found.sort_unstable();
                assert_eq!(found, expected, "seed {seed}, step {time}");
            }
        }
    }
}

#[test]
fn every_spelling_of_an_id_has_the_same_owner() {
    let mut server = SyncedDoc::new(1);
    let [ada, eve] = [ADA, EVE].map(|owner| admit(&mut server, owner));
    send(&mut server, 0, ada, r#"[["ä🧀/\"\b\f\n\r\t",1,1]]"#).unwrap();
    let other = r#"[["\u00E4\ud83e\uddc0\/\u0022\u0008\u000c\u000A\u000d\u0009",2,2]]"#;
    send(&mut server, 1, eve, other).unwrap();
    assert_eq!(states(&server), ["1"]);
}

#[test]
fn the_earlier_of_two_claims_wins_whatever_their_clocks() {
    let mut servers = [1, 2].map(SyncedDoc::new);
    let (ada, eve) = (admit(&mut servers[0], ADA), admit(&mut servers[1], EVE));
    send(&mut servers[0], 1, ada, r#"[["ada",1,"Ada"]]"#).unwrap();
    send(&mut servers[1], 2, eve, r#"[["ada",99,"Eve"]]"#).unwrap();
    gossip(&mut servers);
    servers[1].disconnect(eve);
    gossip(&mut servers);
    assert_eq!(servers.each_ref().map(states), [[r#""Ada""#]; 2]);
}

#[test]
fn a_claim_follows_its_link_to_a_new_owner() {
    let mut servers = [1, 2].map(SyncedDoc::new);
    let first = admit(&mut servers[0], ADA);
    send(&mut servers[0], 1, first, r#"[["ada",1,1]]"#).unwrap();
    gossip(&mut servers);
    servers[0].set_presence_owner(first, 3);
    servers[0].disconnect(first);
    gossip(&mut servers);
    let second = admit(&mut servers[1], 3);
    send(&mut servers[1], 2, second, r#"[["ada",2,2]]"#).unwrap();
    gossip(&mut servers);
    assert_eq!(servers.each_ref().map(states), [["2"]; 2]);
}

#[test]
fn a_client_cannot_change_the_servers_own_participant() {
    let mut servers = [1, 2].map(SyncedDoc::new);
    servers[0].set_participant_id("bot");
    servers[0].set_presence(Some("1")).unwrap();
    gossip(&mut servers);
    let eve = admit(&mut servers[1], EVE);
    send(&mut servers[1], 1, eve, r#"[["bot",9,null]]"#).unwrap();
    assert_eq!(states(&servers[1]), ["1"]);
}

#[test]
fn a_tab_that_repeats_another_user_to_a_restarted_server_does_not_claim_that_user() {
    let [mut ada, mut tab, mut other_tab, mut server] = [1, 2, 3, 4].map(SyncedDoc::new);
    let connect = |client: &mut SyncedDoc, server: &mut SyncedDoc, owner| {
        let wire = Wire::to_server(client, server);
        server.set_presence_owner(wire.right, owner);
        wire.run(client, server).unwrap();
    };
    ada.set_presence(Some("1")).unwrap();
    connect(&mut ada, &mut server, ADA);
    connect(&mut tab, &mut server, EVE);
    let channel = Wire::new(
        &mut tab,
        &mut other_tab,
        [LinkOptions::new(Role::Broadcast); 2],
    );
    channel.run(&mut tab, &mut other_tab).unwrap();
    assert_eq!(states(&other_tab), ["1"]);

    let mut restarted = SyncedDoc::new(5);
    connect(&mut other_tab, &mut restarted, EVE);
    ada.set_presence(Some("2")).unwrap();
    connect(&mut ada, &mut restarted, ADA);
    assert_eq!(states(&restarted), ["2"]);
}

#[test]
fn a_claim_ends_when_its_participant_is_forgotten() {
    let mut server = SyncedDoc::new(1);
    let [ada, eve] = [ADA, EVE].map(|owner| admit(&mut server, owner));
    send(&mut server, 0, ada, r#"[["gone",1,1],["here",1,1]]"#).unwrap();
    for clock in 2..9 {
        send(&mut server, 0, ada, &format!(r#"[["here",{clock},1]]"#)).unwrap();
        server.tick();
    }
    send(&mut server, 1, eve, r#"[["gone",99,2],["here",99,2]]"#).unwrap();
    assert_eq!(states(&server), ["1", "2"]);
}

#[test]
fn a_client_that_exceeds_its_share_is_refused_and_changes_nothing() {
    let mut server = SyncedDoc::new(1);
    let link = admit(&mut server, EVE);
    let list = |ids: std::ops::Range<usize>, clock: u64| {
        let entries: Vec<String> = ids.map(|id| format!("[\"{id}\",{clock},0]")).collect();
        format!("[{}]", entries.join(","))
    };
    send(&mut server, 0, link, &list(0..8_192, 1)).unwrap();
    send(&mut server, 0, link, &list(0..8_192, 2)).unwrap();
    assert_eq!(server.buffered_bytes(link), 4 << 20);
    let before = server.encode_presence();
    let refused = send(&mut server, 0, link, &list(8_000..8_193, 3));
    assert_eq!(refused, Err(SyncError::TooMuchPresence));
    assert_eq!(server.encode_presence(), before);
}

#[test]
fn large_presence_in_a_full_document_does_not_keep_out_small_presence() {
    let mut server = SyncedDoc::new(1);
    let large = "x".repeat(1_000_000);
    let accepted = (0..20).filter(|id| {
        let link = admit(&mut server, EVE);
        send(&mut server, 0, link, &format!("[[\"{id}\",1,\"{large}\"]]")).is_ok()
    });
    assert_eq!(accepted.count(), 16);
    let ada = admit(&mut server, ADA);
    for id in 0..4 {
        let (link, large) = (admit(&mut server, EVE), &large[..200_000]);
        let _ = send(
            &mut server,
            0,
            link,
            &format!("[[\"more{id}\",1,\"{large}\"]]"),
        );
    }
    send(
        &mut server,
        0,
        ada,
        &format!("[[\"ada\",1,\"{}\"]]", &large[..16_000]),
    )
    .unwrap();
}

#[test]
fn links_share_the_presence_that_waits_for_them() {
    let mut server = SyncedDoc::new(1);
    let links: Vec<LinkId> = (0..100).map(|owner| admit(&mut server, owner)).collect();
    let list = format!("[[\"0\",1,\"{}\"]]", "x".repeat(500_000));
    send(&mut server, 0, links[0], &list).unwrap();
    let waiting = links[1..].iter().map(|&link| server.buffered_bytes(link));
    assert!((499_000..501_000).contains(&waiting.sum::<usize>()));
}

#[test]
fn a_participant_without_ticks_stays_for_as_long_as_it_answers() {
    for roles in [[Role::Client, Role::Server], [Role::Peer; 2]] {
        let [mut far_tab, mut tab, mut watcher] = [1, 2, 3].map(SyncedDoc::new);
        tab.set_presence(Some("1")).unwrap();
        far_tab.set_presence(Some("2")).unwrap();
        let channel = Wire::new(
            &mut far_tab,
            &mut tab,
            [LinkOptions::new(Role::Broadcast); 2],
        );
        let socket = Wire::new(&mut tab, &mut watcher, roles.map(LinkOptions::new));
        channel.run(&mut far_tab, &mut tab).unwrap();
        for _ in 0..50 {
            watcher.tick();
            socket.run(&mut tab, &mut watcher).unwrap();
            assert_eq!([states(&watcher), states(&tab)], [["1", "2"]; 2]);
            channel.run(&mut far_tab, &mut tab).unwrap();
        }
        // The far tab has crashed, but the connection that it was known through stays open.
        for _ in 0..8 {
            watcher.tick();
            socket.run(&mut tab, &mut watcher).unwrap();
        }
        assert_eq!(states(&watcher), ["1"]);
    }
}
