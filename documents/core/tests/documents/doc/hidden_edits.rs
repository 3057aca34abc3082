//! An edit in a deleted record reaches no new reader. The deleter's undo shows it, unless another replica has swept it.

use quorate::crdt::sync::{HistoryId, HistoryOptions, LinkOptions, Origin, Role, SyncedDoc};
use quorate_testing::sweep;

use super::marks::deltas;
use super::marks::model::attribute;
use super::peers::{Steps, Wire, at, send_hidden, shown, sync};
use super::{test, *};

const SECRET: &str = "~secret~";

fn record() -> Place {
    within(&place("map", Shape::Map), SECRET, Shape::Map)
}

/// Makes a random edit in the record. Edits meet under a few keys, in containers of every kind.
fn edit_record(doc: &mut SyncedDoc, time: u64, random: &mut Random) {
    let [list, text, set, votes, inner] = [
        ("list", Shape::List),
        ("text", Shape::Text),
        ("set", Shape::Set),
        ("votes", Shape::Counter),
        ("inner", Shape::Map),
    ]
    .map(|(key, shape)| within(&record(), key, shape));
    let json = format!("\"{SECRET}{time}\"");
    let (key, value) = (Key::Name(["a", "b"][random.index(2)]), Held::Json(&json));
    doc.step(time, |doc, now| {
        let length = doc.text_len_utf16(&text);
        let index = random.index(length + 1);
        match random.below(10) {
            0 => doc.put(now, &record(), key, value),
            1 => doc.put(now, &inner, key, value),
            2 => doc.remove(now, &record(), key).map(drop),
            3 => doc.insert(now, &list, 0, value).map(drop),
            4 => doc.add(now, &set, &json),
            5 => doc.increment(now, &votes, 3),
            6 => doc.delete_text_utf16(now, &text, index, (length - index).min(3)),
            7 if index < length => {
                doc.format_text_utf16(now, &text, index, length - index, &attribute("link", &json))
            }
            _ => doc.insert_text_utf16(now, &text, index, SECRET),
        }
    });
}

fn has_secret(doc: &SyncedDoc) -> bool {
    String::from_utf8_lossy(&doc.doc().store().encode()).contains(SECRET)
}

struct Client {
    doc: SyncedDoc,
    wire: Wire,
}

impl Client {
    fn join(mut doc: SyncedDoc, server: &mut SyncedDoc) -> Self {
        let wire = Wire::to_server(&mut doc, server);
        let mut client = Self { doc, wire };
        client.run(server);
        client
    }

    fn run(&mut self, server: &mut SyncedDoc) {
        self.wire.run(&mut self.doc, server).unwrap();
        self.doc.check_invariants();
        assert_eq!(self.doc.doc().context(), server.doc().context());
    }

    fn leave(mut self, server: &mut SyncedDoc) -> SyncedDoc {
        self.doc.disconnect(self.wire.left);
        server.disconnect(self.wire.right);
        self.doc
    }
}

/// A server at which a client has deleted the record, and a replica that has edited it while offline.
struct Scene {
    server: SyncedDoc,
    deleter: Client,
    history: HistoryId,
    offline: SyncedDoc,
    /// The record's contents before the deletion.
    as_deleted: Value,
}

impl Scene {
    fn new(seed: u64) -> Self {
        let random = &mut Random::new(seed);
        let [mut server, mut deleter, mut offline] = [1, 2, 3].map(SyncedDoc::new);
        // Above a kilobyte, a reader that has data gets a partial state instead of a full one.
        deleter.set(
            1,
            "kept",
            &format!("\"{}\"", "x".repeat(random.index(2_000))),
        );
        deleter.set_in(1, SECRET, "role", "1");
        (2..random.below(12)).for_each(|time| edit_record(&mut deleter, time, random));
        sync(&mut deleter, &mut offline);
        let history = deleter.keep_history(HistoryOptions::default());
        let mut deleter = Client::join(deleter, &mut server);
        offline.set_in(20, SECRET, "role", "2");
        (21..21 + random.below(12)).for_each(|time| edit_record(&mut offline, time, random));
        let as_deleted = shown(&deleter.doc)["map"][SECRET].clone();
        if random.chance(500) {
            deleter.doc.delete(40, SECRET);
        } else {
            deleter
                .doc
                .step(40, |doc, now| doc.clear(now, &place("map", Shape::Map)));
        }
        deleter.run(&mut server);
        Self {
            server,
            deleter,
            history,
            offline,
            as_deleted,
        }
    }
}

/// Checks that undo, redo and undo give what they give if no server takes part.
fn check_undo(seed: u64, mut deleter: Client, server: &mut SyncedDoc) {
    let Scene {
        deleter: Client { doc: mut twin, .. },
        offline,
        history,
        ..
    } = Scene::new(seed);
    send_hidden(&offline, &mut twin);
    for revert in [SyncedDoc::undo, SyncedDoc::redo, SyncedDoc::undo] {
        for doc in [&mut twin, &mut deleter.doc] {
            assert_eq!(revert(doc, at(50), history, Origin::NONE), Ok(true));
        }
        deleter.run(server);
        assert_eq!(shown(server), shown(&twin));
        assert_eq!(deltas(server.doc()), deltas(twin.doc()));
    }
    assert_eq!(shown(server)["map"][SECRET]["role"], 2);
}

/// Checks that undo gives the record as its deleter saw it.
fn check_undo_after_sweep(seed: u64, mut deleter: Client, server: &mut SyncedDoc) {
    let scene = Scene::new(seed);
    deleter.run(server);
    assert_eq!(
        deleter.doc.undo(at(50), scene.history, Origin::NONE),
        Ok(true)
    );
    deleter.run(server);
    assert_eq!(shown(server)["map"][SECRET], scene.as_deleted);
}

#[test]
fn a_connected_deleter_gets_the_edits_for_its_undo_whether_or_not_the_server_prunes() {
    sweep(200, |seed| {
        let Scene {
            mut server,
            mut deleter,
            offline,
            ..
        } = Scene::new(seed);
        if seed % 2 == 0 {
            server.prune_all();
        }
        Client::join(offline, &mut server);
        deleter.run(&mut server);
        check_undo(seed, deleter, &mut server);
    });
}

#[test]
fn a_reader_that_joins_after_the_upload_gets_nothing() {
    sweep(600, |seed| {
        let Scene {
            mut server,
            mut deleter,
            offline,
            ..
        } = Scene::new(seed);
        Client::join(offline, &mut server);
        deleter.run(&mut server);
        assert!(has_secret(&server), "nobody has asked yet");
        let away = deleter.leave(&mut server);
        for reader in [4, 5] {
            assert!(!has_secret(
                &Client::join(SyncedDoc::new(reader), &mut server).doc
            ));
        }
        // The deleter then learns of the sweep without its tombstone.
        if seed % 2 == 0 {
            server.prune_all();
        }
        let deleter = Client::join(away, &mut server);
        check_undo_after_sweep(seed, deleter, &mut server);
    });
}

#[test]
fn a_reader_that_joined_after_the_deletion_gets_nothing_of_a_later_upload() {
    sweep(600, |seed| {
        let Scene {
            mut server,
            deleter,
            offline,
            ..
        } = Scene::new(seed);
        let mut reader = Client::join(SyncedDoc::new(4), &mut server);
        if seed % 2 == 0 {
            Client::join(offline, &mut server);
            reader.run(&mut server);
        } else {
            let away = reader.leave(&mut server);
            Client::join(offline, &mut server);
            reader = Client::join(away, &mut server);
        }
        assert!(!has_secret(&reader.doc));
        check_undo_after_sweep(seed, deleter, &mut server);
    });
}

#[test]
fn a_read_only_client_gets_nothing_that_it_would_have_to_sweep() {
    let [mut server, mut offline, mut viewer] = [1, 2, 3].map(SyncedDoc::new);
    server.set_in(1, SECRET, "role", "1");
    sync(&mut server, &mut offline);
    let mut options = [Role::Client, Role::Server].map(LinkOptions::new);
    options[1].is_read_only = true;
    let wire = Wire::new(&mut viewer, &mut server, options);
    wire.run(&mut viewer, &mut server).unwrap();
    offline.set_in(2, SECRET, "role", "2");
    server.delete(3, SECRET);
    let edit = offline.update_for(&server.version()).unwrap().unwrap();
    server.apply(at(4), &edit, Origin::REMOTE).unwrap();
    wire.run(&mut viewer, &mut server).unwrap();
    viewer.encode();
    assert_eq!(viewer.doc().context(), server.doc().context());
}

/// Gives a new reader the document in one of the ways that there are.
fn copy_to(reader: &mut SyncedDoc, from: &mut SyncedDoc, way: u64) {
    let bytes = match way {
        0 => from.encode(),
        1 => from.encode_packed(),
        2 => from.full_update(),
        3 => from.update_for(&reader.version()).unwrap().unwrap(),
        _ => {
            let wire = Wire::new(reader, from, [LinkOptions::new(Role::Peer); 2]);
            wire.run(reader, from).unwrap();
            return;
        }
    };
    assert_eq!(reader.apply(at(0), &bytes, Origin::REMOTE), Ok(true));
}

#[test]
fn no_copy_has_a_hidden_edit_and_the_undo_of_its_source_keeps_all() {
    sweep(600, |seed| {
        let Scene {
            mut server,
            mut deleter,
            offline,
            ..
        } = Scene::new(seed);
        send_hidden(&offline, &mut deleter.doc);
        assert!(has_secret(&deleter.doc));
        let mut reader = SyncedDoc::new(4);
        if seed % 2 == 0 {
            reader.vote(1, 1);
        }
        copy_to(&mut reader, &mut deleter.doc, seed % 5);
        assert!(!has_secret(&reader));
        assert_eq!(shown(&reader)["map"], shown(&deleter.doc)["map"]);

        // The copy is merged back after the undo, and takes nothing away.
        let history = Scene::new(seed).history;
        let mut twin = Scene::new(seed).deleter.doc;
        send_hidden(&Scene::new(seed).offline, &mut twin);
        for doc in [&mut twin, &mut deleter.doc] {
            assert_eq!(doc.undo(at(50), history, Origin::NONE), Ok(true));
        }
        sync(&mut reader, &mut deleter.doc);
        deleter.run(&mut server);
        assert_eq!(shown(&server)["map"], shown(&twin)["map"]);
        assert_eq!(deltas(server.doc()), deltas(twin.doc()));
    });
}

#[test]
fn a_sweep_that_crosses_an_undo_takes_nothing_away() {
    sweep(2_000, |seed| {
        let Scene {
            deleter,
            mut offline,
            history,
            ..
        } = Scene::new(seed);
        let mut deleter = deleter.doc;
        send_hidden(&offline, &mut deleter);
        send_hidden(&deleter, &mut offline);
        offline.encode();
        assert_eq!(deleter.undo(at(50), history, Origin::NONE), Ok(true));
        let undone = (shown(&deleter), deltas(deleter.doc()));
        assert_eq!(undone.0["map"][SECRET]["role"], 2);
        sync(&mut deleter, &mut offline);
        assert_eq!((shown(&offline), deltas(offline.doc())), undone);
    });
}

#[test]
fn a_backup_has_the_hidden_edits() {
    let Scene {
        deleter, offline, ..
    } = Scene::new(1);
    let mut doc = deleter.doc;
    send_hidden(&offline, &mut doc);
    let backup = SyncedDoc::load(&doc.with_hidden_edits().encode(), 4).unwrap();
    assert!(has_secret(&backup));
    assert_eq!(backup.doc().context(), doc.doc().context());
}

#[test]
fn undo_does_not_bring_back_what_a_program_has_swept() {
    let Scene {
        mut server,
        mut deleter,
        offline,
        history,
        ..
    } = Scene::new(2);
    Client::join(offline, &mut server);
    deleter.run(&mut server);
    server.step(45, Doc::sweep);
    deleter.run(&mut server);
    deleter.doc.undo(at(50), history, Origin::NONE).unwrap();
    assert_eq!(shown(&deleter.doc)["map"][SECRET]["role"], 1);
}

#[test]
fn a_new_reader_leaves_an_undone_container_open_for_offline_edits() {
    let [mut server, mut creator, mut offline] = [1, 2, 3].map(SyncedDoc::new);
    let history = creator.keep_history(HistoryOptions::default());
    let inner = within(&record(), "inner", Shape::Map);
    creator.step(1, |doc, now| {
        doc.put(now, &inner, Key::Name("a"), Held::Json("1"))
    });
    sync(&mut creator, &mut offline);
    offline.step(2, |doc, now| {
        doc.put(now, &inner, Key::Name("b"), Held::Json("2"))
    });
    creator.undo(at(3), history, Origin::NONE).unwrap();
    for doc in [creator, SyncedDoc::new(4), offline] {
        Client::join(doc, &mut server);
    }
    assert_eq!(json_at(server.doc(), &inner), serde_json::json!({ "b": 2 }));
}

#[test]
fn a_reader_that_has_only_the_same_template_gets_nothing() {
    for way in [3, 4] {
        let [mut deleter, mut offline, mut reader] = [1, 2, 3].map(|seed| {
            let mut template = SyncedDoc::template(b"staff", seed);
            template.set(0, "title", "1");
            template.finish_template();
            let mut doc = SyncedDoc::new(seed);
            copy_to(&mut doc, &mut template, 2);
            doc
        });
        deleter.set_in(1, SECRET, "role", "1");
        sync(&mut deleter, &mut offline);
        offline.set_in(2, SECRET, "role", &format!("\"{SECRET}\""));
        deleter.delete(3, SECRET);
        send_hidden(&offline, &mut deleter);
        assert!(has_secret(&deleter));
        copy_to(&mut reader, &mut deleter, way);
        assert!(!has_secret(&reader), "way {way}");
        assert_eq!(shown(&reader), shown(&deleter));
    }
}

#[test]
fn undoing_an_outer_deletion_leaves_a_hidden_edit_for_the_undo_of_the_inner_one() {
    let [mut outer_deleter, mut inner_deleter, mut offline] = [1, 2, 3].map(SyncedDoc::new);
    let inner = within(&record(), "inner", Shape::Map);
    outer_deleter.step(1, |doc, now| {
        doc.put(now, &inner, Key::Name("a"), Held::Json("1"))
    });
    sync(&mut outer_deleter, &mut inner_deleter);
    sync(&mut outer_deleter, &mut offline);
    let [outer_history, inner_history] = [&mut outer_deleter, &mut inner_deleter]
        .map(|doc| doc.keep_history(HistoryOptions::default()));
    offline.step(2, |doc, now| {
        doc.put(now, &inner, Key::Name("b"), Held::Json("2"))
    });
    inner_deleter.step(3, |doc, now| {
        doc.remove(now, &record(), Key::Name("inner")).map(drop)
    });
    sync(&mut outer_deleter, &mut inner_deleter);
    outer_deleter.delete(4, SECRET);
    send_hidden(&offline, &mut outer_deleter);

    assert_eq!(
        outer_deleter.undo(at(5), outer_history, Origin::NONE),
        Ok(true)
    );
    assert_eq!(shown(&outer_deleter)["map"][SECRET], serde_json::json!({}));
    send_hidden(&outer_deleter, &mut inner_deleter);
    assert_eq!(
        inner_deleter.undo(at(6), inner_history, Origin::NONE),
        Ok(true)
    );
    sync(&mut outer_deleter, &mut inner_deleter);
    for doc in [outer_deleter, inner_deleter] {
        assert_eq!(
            json_at(doc.doc(), &inner),
            serde_json::json!({ "a": 1, "b": 2 })
        );
    }
}

#[test]
fn a_sweep_that_crosses_an_undo_takes_nothing_away_beside_an_inner_deletion() {
    for is_replaced in [false, true] {
        let [mut deleter, mut offline] = [1, 2].map(SyncedDoc::new);
        let inner = within(&record(), "inner", Shape::Map);
        let write = |doc: &mut SyncedDoc, time, json| {
            doc.set_in(time, SECRET, "role", json);
            doc.step(time, |doc, now| {
                doc.put(now, &inner, Key::Name("a"), Held::Json(json))
            });
        };
        write(&mut deleter, 1, "1");
        sync(&mut deleter, &mut offline);
        write(&mut offline, 2, "2");
        deleter.step(3, |doc, now| doc.remove(now, &record(), Key::Name("inner")));
        let history = deleter.keep_history(HistoryOptions::default());
        if is_replaced {
            deleter.set(4, SECRET, "null");
        } else {
            deleter.delete(4, SECRET);
        }
        send_hidden(&offline, &mut deleter);
        send_hidden(&deleter, &mut offline);
        offline.encode();

        assert_eq!(deleter.undo(at(5), history, Origin::NONE), Ok(true));
        sync(&mut offline, &mut deleter);
        let expected = serde_json::json!({ "role": 2 });
        assert_eq!(shown(&deleter)["map"][SECRET], expected);
    }
}
