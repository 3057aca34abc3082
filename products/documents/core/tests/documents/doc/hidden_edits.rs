//! Only a sweep deletes an edit that is hidden in a deleted record. Until then, an undo or a new record can show it.

use quorate::crdt::sync::{HistoryId, HistoryOptions, Origin, SyncedDoc};
use quorate_testing::sweep;

use super::marks::deltas;
use super::marks::model::attribute;
use super::peers::{Steps, Wire, at, send_missing, shown, sync};
use super::readers::{WAYS, visit};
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
}

/// A server at which a client has deleted the record, and a replica that has edited it while offline.
struct Scene {
    server: SyncedDoc,
    deleter: Client,
    history: HistoryId,
    offline: SyncedDoc,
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
    send_missing(&offline, &mut twin);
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
fn an_undo_shows_the_edits_whoever_has_read_the_document() {
    sweep(600, |seed| {
        let Scene {
            mut server,
            mut deleter,
            offline,
            ..
        } = Scene::new(seed);
        Client::join(SyncedDoc::new(4), &mut server);
        Client::join(offline, &mut server);
        visit(
            &mut SyncedDoc::new(5),
            &mut server,
            Random::new(seed).index(WAYS),
        );
        deleter.run(&mut server);
        check_undo(seed, deleter, &mut server);
    });
}

/// Returns the creator of a record, the author of edits that both see in it, and a replica that is behind. For that
/// one, the record is deleted and the edits are hidden.
fn visible_and_hidden(is_undone: bool) -> [SyncedDoc; 3] {
    let [mut creator, mut author, mut behind] = [1, 2, 3].map(SyncedDoc::new);
    let votes = within(&record(), "votes", Shape::Counter);
    creator.step(1, |doc, now| doc.increment(now, &votes, 100));
    sync(&mut creator, &mut author);
    let history = creator.keep_history(HistoryOptions::default());
    creator.delete(2, SECRET);
    author.set_in(2, SECRET, "role", "2");
    author.step(2, |doc, now| doc.increment(now, &votes, 1));
    send_missing(&creator, &mut behind);
    send_missing(&author, &mut behind);
    if is_undone {
        assert_eq!(creator.undo(at(3), history, Origin::NONE), Ok(true));
    } else {
        creator.step(3, |doc, now| doc.increment(now, &votes, 100));
    }
    sync(&mut creator, &mut author);
    [creator, author, behind]
}

#[test]
fn a_visible_edit_stays_whoever_reads_a_replica_that_is_behind() {
    for (is_undone, way) in (0..WAYS).flat_map(|way| [(false, way), (true, way)]) {
        let [mut creator, mut author, mut behind] = visible_and_hidden(is_undone);
        let expected = serde_json::json!({ "role": 2, "votes": 101 });
        assert_eq!(shown(&author)["map"][SECRET], expected);
        let mut reader = SyncedDoc::new(4);
        visit(&mut reader, &mut behind, way);
        for other in [&mut behind, &mut reader, &mut author] {
            sync(&mut creator, other);
            assert_eq!(shown(other)["map"][SECRET], expected, "way {way}");
        }
    }
}

#[test]
fn an_edit_that_its_author_deletes_from_the_new_record_does_not_return() {
    for is_undone in [false, true] {
        let [mut creator, mut author, mut behind] = visible_and_hidden(is_undone);
        author.step(4, |doc, now| doc.remove(now, &record(), Key::Name("role")));
        visit(&mut SyncedDoc::new(4), &mut behind, 0);
        sync(&mut creator, &mut behind);
        sync(&mut creator, &mut author);
        assert_eq!(
            shown(&author)["map"][SECRET],
            serde_json::json!({ "votes": 101 })
        );
    }
}

#[test]
fn a_new_reader_gets_nothing_of_the_record_after_a_sweep() {
    sweep(600, |seed| {
        let Scene {
            mut server,
            offline,
            ..
        } = Scene::new(seed);
        Client::join(offline, &mut server);
        assert!(has_secret(&server));
        server.step(45, Doc::sweep);
        let mut reader = SyncedDoc::new(4);
        visit(&mut reader, &mut server, Random::new(seed).index(WAYS));
        assert!(!has_secret(&reader));
        assert_eq!(shown(&reader), shown(&server));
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
        send_missing(&offline, &mut deleter);
        send_missing(&deleter, &mut offline);
        offline.step(45, Doc::sweep);
        assert_eq!(deleter.undo(at(50), history, Origin::NONE), Ok(true));
        let undone = (shown(&deleter), deltas(deleter.doc()));
        assert_eq!(undone.0["map"][SECRET]["role"], 2);
        sync(&mut deleter, &mut offline);
        assert_eq!((shown(&offline), deltas(offline.doc())), undone);
    });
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
    send_missing(&offline, &mut outer_deleter);

    assert_eq!(
        outer_deleter.undo(at(5), outer_history, Origin::NONE),
        Ok(true)
    );
    assert_eq!(shown(&outer_deleter)["map"][SECRET], serde_json::json!({}));
    send_missing(&outer_deleter, &mut inner_deleter);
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
        send_missing(&offline, &mut deleter);
        send_missing(&deleter, &mut offline);
        offline.step(45, Doc::sweep);

        assert_eq!(deleter.undo(at(5), history, Origin::NONE), Ok(true));
        sync(&mut offline, &mut deleter);
        let expected = serde_json::json!({ "role": 2 });
        assert_eq!(shown(&deleter)["map"][SECRET], expected);
    }
}
