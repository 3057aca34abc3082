//! A reader that joins after a deletion gets none of its hidden edits, whatever else it shares with the sender.

use quorate::crdt::sync::{Event, HistoryOptions, LinkOptions, Origin, Role, SyncedDoc};

use super::peers::{Steps, Wire, at, events, shown, sync};
use super::{test, *};

const SECRET: &str = "~secret~";
const PEERS: [LinkOptions; 2] = [LinkOptions::new(Role::Peer); 2];

fn reveals(bytes: &[u8]) -> bool {
    String::from_utf8_lossy(bytes).contains(SECRET)
}

fn has_secret(doc: &Doc) -> bool {
    reveals(&doc.store().encode())
}

/// Returns a replica that has deleted a record, and another's concurrent edit of that record as an update.
fn deletion_and_edit() -> (SyncedDoc, Vec<u8>) {
    let [mut deleter, mut editor] = [1, 2].map(SyncedDoc::new);
    deleter.set(1, "kept", "1");
    deleter.set_in(1, "record", "role", "1");
    sync(&mut deleter, &mut editor);
    editor.set_in(2, "record", "role", &format!("\"{SECRET}\""));
    let edit = editor.update_for(&deleter.version()).unwrap().unwrap();
    deleter.delete(3, "record");
    (deleter, edit)
}

fn merge(doc: &mut SyncedDoc, update: &[u8]) {
    assert_eq!(doc.apply(at(4), update, Origin::REMOTE), Ok(true));
}

/// Returns a replica with a hidden edit, and a reader that has sent it an edit or has copied it before that arrived.
fn source_and_reader(has_copied: bool) -> (SyncedDoc, SyncedDoc) {
    let (mut source, edit) = deletion_and_edit();
    let mut reader = SyncedDoc::new(3);
    if has_copied {
        merge(&mut reader, &source.full_update());
    }
    reader.vote(1, 1);
    merge(&mut source, &reader.full_update());
    merge(&mut source, &edit);
    assert!(has_secret(source.doc()));
    (source, reader)
}

#[test]
fn an_update_for_a_reader_with_shared_edits_has_no_hidden_edit() {
    for has_copied in [false, true] {
        let (mut source, mut reader) = source_and_reader(has_copied);
        let update = source.update_for(&reader.version()).unwrap().unwrap();
        merge(&mut reader, &update);
        assert!(!reveals(&update) && !has_secret(reader.doc()));
        assert_eq!(shown(&reader), shown(&source));
    }
}

#[test]
fn an_update_that_sweeps_does_not_name_the_deleted_key_to_a_later_copy() {
    let [mut source, mut editor, mut reader] = [1, 2, 3].map(SyncedDoc::new);
    // With more contents than changes, a delta is smaller than the state.
    for key in 0..50 {
        source.set(1, &format!("kept {key}"), "1");
    }
    source.set_in(1, SECRET, "role", "1");
    sync(&mut source, &mut editor);
    editor.set_in(2, SECRET, "role", "2");
    let edit = editor.update_for(&source.version()).unwrap().unwrap();
    source.delete(3, SECRET);
    merge(&mut reader, &source.full_update());
    merge(&mut source, &edit);
    let update = source.update_for(&reader.version()).unwrap().unwrap();
    merge(&mut reader, &update);
    assert!(!reveals(&update) && !has_secret(reader.doc()));
}

#[test]
fn a_peer_with_shared_edits_gets_no_hidden_edit() {
    for (has_copied, reader_starts) in [(false, false), (false, true), (true, false), (true, true)]
    {
        let (mut source, mut reader) = source_and_reader(has_copied);
        let (left, right) = if reader_starts {
            (&mut reader, &mut source)
        } else {
            (&mut source, &mut reader)
        };
        Wire::new(left, right, PEERS).run(left, right).unwrap();
        assert!(!has_secret(reader.doc()));
        assert_eq!(shown(&reader), shown(&source));
    }
}

#[test]
fn a_reader_that_replaces_a_peer_on_its_link_gets_no_hidden_edit() {
    let [mut source, mut editor, mut reader] = [1, 2, 3].map(SyncedDoc::new);
    source.set_in(1, "record", "role", "1");
    let mut wire = Wire::new(&mut editor, &mut source, PEERS);
    wire.run(&mut editor, &mut source).unwrap();
    editor.set_in(2, "record", "role", &format!("\"{SECRET}\""));
    source.delete(3, "record");
    wire.run(&mut editor, &mut source).unwrap();
    assert!(has_secret(source.doc()));

    wire.left = reader.connect(PEERS[0]);
    reader.start(wire.left);
    wire.run(&mut reader, &mut source).unwrap();
    assert!(!has_secret(reader.doc()));
}

#[test]
fn a_peer_gets_no_hidden_edit_of_a_deletion_before_its_link_was_started_again() {
    let ((mut deleter, edit), [mut hub, mut reader]) =
        (deletion_and_edit(), [3, 4].map(SyncedDoc::new));
    hub.set_in(1, "record", "role", "0");
    let wire = Wire::new(&mut hub, &mut deleter, PEERS);
    wire.run(&mut hub, &mut deleter).unwrap();
    hub.delete(2, "record");
    merge(&mut reader, &hub.full_update());
    hub.start(wire.left);
    merge(&mut hub, &edit);

    let right = reader.connect(PEERS[1]);
    Wire { right, ..wire }.run(&mut hub, &mut reader).unwrap();
    assert!(!has_secret(reader.doc()));
    assert_eq!(reader.doc().context(), hub.doc().context());
}

#[test]
fn a_client_that_asks_for_the_full_state_gets_no_hidden_edit() {
    const ASK_ALL: u8 = 4;
    let (mut server, _) = source_and_reader(false);
    let link = server.connect(LinkOptions::new(Role::Server));
    server.receive(at(5), link, &[ASK_ALL, 0, 0, 0, 1]).unwrap();
    let messages: Vec<_> = std::iter::from_fn(|| server.next_message(link)).collect();
    assert!(String::from_utf8_lossy(&messages.concat()).contains("kept"));
    assert!(!reveals(&messages.concat()));
}

#[test]
fn a_state_for_a_reader_that_knows_of_the_sweep_has_no_hidden_edit() {
    let (mut source, mut reader) = source_and_reader(false);
    let mut other = SyncedDoc::load(&source.with_hidden_edits().encode(), 4).unwrap();
    merge(&mut reader, &other.full_update());
    // The reader lacks a pruned tombstone, so a delta does not do.
    source.delete(5, "kept");
    source.prune_all();
    let update = source.update_for(&reader.version()).unwrap().unwrap();
    merge(&mut reader, &update);
    assert!(!reveals(&update));
    assert_eq!(shown(&reader), serde_json::json!({ "votes": 1 }));
}

#[test]
fn update_events_pass_no_hidden_edit_to_a_reader_that_has_copied_the_document() {
    let (mut hub, edit) = deletion_and_edit();
    hub.subscribe(true, false);
    let mut reader = SyncedDoc::new(3);
    let copy = hub.update_for(&reader.version()).unwrap().unwrap();
    merge(&mut reader, &copy);
    merge(&mut hub, &edit);
    hub.set(5, "later", "1");
    for event in events(&mut hub) {
        if let Event::Update { bytes, .. } = event {
            assert!(!reveals(&bytes) && !String::from_utf8_lossy(&bytes).contains("record"));
            merge(&mut reader, &bytes);
        }
    }
    assert_eq!(reader.doc().context(), hub.doc().context());
    assert_eq!(shown(&reader), shown(&hub));
}

#[test]
fn an_image_of_a_bare_document_has_no_hidden_edit_and_merges_with_its_source() {
    for encode in [Doc::encode, Doc::encode_compact, Doc::encode_packed] {
        let mut source = source_and_reader(false).0.doc().clone();
        let image = encode(&source);
        assert_eq!(image, encode(&source));
        let mut reader = Doc::load(&image, ReplicaId::first(NodeId(9))).unwrap();
        assert!(!has_secret(&reader));
        assert_eq!(json(&reader), json(&source));
        // The source's next event must not clash with the one that has swept the copy.
        let votes = place("votes", Shape::Counter);
        source.increment(at(5), &votes, 1).unwrap();
        exchange(&mut reader, &mut source);
        assert!(!has_secret(&source));
        assert_eq!((reader.count(&votes), json(&reader)), (2, json(&source)));
    }
}

#[test]
fn a_sync_response_of_a_bare_document_has_no_hidden_edit() {
    let (source, reader) = source_and_reader(true);
    let [mut source, mut reader] = [source, reader].map(|it| it.doc().clone());
    let bytes = source.clone().answer_bytes(&reader.greeting()).unwrap();
    assert!(!reveals(&bytes.bytes));
    exchange(&mut source, &mut reader);
    assert!(!has_secret(&reader));
    assert_eq!(json(&reader), json(&source));
}

#[test]
fn a_finished_template_exchanges_hidden_edits_like_any_document() {
    for (is_template, has_link) in [(false, false), (false, true), (true, false), (true, true)] {
        let [mut deleter, mut editor] = [1, 2].map(|seed| {
            let mut template = SyncedDoc::template(b"staff", seed);
            template.set(0, "title", "1");
            template.finish_template();
            if is_template {
                return template;
            }
            let mut doc = SyncedDoc::new(seed);
            merge(&mut doc, &template.full_update());
            doc
        });
        deleter.set_in(1, "record", "role", "1");
        sync(&mut deleter, &mut editor);
        let history = deleter.keep_history(HistoryOptions::default());
        editor.set_in(2, "record", "role", "2");
        deleter.delete(3, "record");
        // The editor learns of the deletion before it sends its edit. Only a link shows who will get that.
        if has_link {
            let wire = Wire::new(&mut editor, &mut deleter, PEERS);
            wire.run(&mut editor, &mut deleter).unwrap();
        } else {
            sync(&mut deleter, &mut editor);
        }
        deleter.undo(at(4), history, Origin::NONE).unwrap();
        let expected = if has_link { 2 } else { 1 };
        assert_eq!(shown(&deleter)["map"]["record"]["role"], expected);
    }
}
