//! `quorate inspect` from outside: one document, two copies, paths, escaping and bad files.

use std::fs;

use quorate::crdt::doc::{Doc, Held, Key, Place, Shape};
use quorate::crdt::{ReplicaId, Replicated};
use quorate::{Micros, NodeId};

use crate::common::{file, folder, json, quorate, refusal};

fn save(name: &str, doc: &Doc) -> String {
    let path = file(name, "");
    fs::write(&path, doc.store().encode()).unwrap();
    path
}

fn set(doc: &mut Doc, second: u64, key: &str, value: &str) {
    let (now, map) = (
        Micros::from_secs(second),
        Place::new("m", Shape::Map).unwrap(),
    );
    doc.put(now, &map, Key::Name(key), Held::Json(value))
        .unwrap();
}

/// Both copies write the key `k`, and the second deletes the key `old`.
fn copies() -> [Doc; 2] {
    let [mut first, mut second] = [1, 2].map(|node| Doc::new(ReplicaId::first(NodeId(node))));
    set(&mut first, 1, "old", "0");
    second.merge(&first).unwrap();
    set(&mut first, 2, "k", "1");
    set(&mut second, 3, "k", "2");
    let map = Place::new("m", Shape::Map).unwrap();
    second
        .remove(Micros::from_secs(4), &map, Key::Name("old"))
        .unwrap();
    [first, second]
}

fn assert_prints(arguments: &[&str], lines: &[&str]) {
    let ran = quorate(arguments);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    for line in lines {
        assert!(
            ran.stdout.lines().any(|it| it.trim() == *line),
            "{line}\n{}",
            ran.stdout
        );
    }
}

#[test]
fn one_document_shows_where_its_bytes_and_its_edits_went() {
    let [mut doc, other] = copies();
    doc.merge(&other).unwrap();
    let path = save("merged.doc", &doc);
    let deletion = "n2 deleted /m/old at 1970-01-01T00:00:04.000Z";
    let lost = "n1 wrote 1 to /m/k at 1970-01-01T00:00:02.000Z";
    assert_prints(
        &["inspect", &path],
        &[deletion, lost, "Writers, largest first: 2"],
    );
    let lines = [
        "Nothing is visible at /m/old.",
        deletion,
        "Hidden values: none",
    ];
    assert_prints(&["inspect", &path, "--path", "/m/old"], &lines);

    let report = json(&["inspect", &path, "--path", "/m", "--json"]);
    let parts = [
        "content_bytes",
        "hidden_bytes",
        "tombstone_bytes",
        "other_bytes",
    ];
    let bytes: u64 = parts
        .iter()
        .map(|part| report["size"][part].as_u64().unwrap())
        .sum();
    assert_eq!(bytes, fs::metadata(&path).unwrap().len());
    assert_eq!(report["children"]["items"][0]["writer"], "n2");
    assert_eq!(report["hidden"]["items"][0]["rule"], "later-write-wins");
}

#[test]
fn two_copies_show_what_each_lacks_and_the_rule_of_each_conflict() {
    let [first, second] = copies();
    let (first, second) = (save("first.doc", &first), save("second.doc", &second));
    let lines = [
        "The first copy lacks 2 events. Edits: 2",
        "/m/k: the second copy wins. Of two concurrent writes, the later one wins.",
        "merged  2",
    ];
    assert_prints(&["inspect", &first, &second], &lines);
    assert_prints(
        &["inspect", &first, &first],
        &["The second copy lacks nothing."],
    );

    let report = json(&["inspect", &first, &second, "--json"]);
    assert_eq!(report["conflicts"]["items"][0]["outcome"], "second");
    let report = json(&["inspect", &first, &second, "--json", "--path", "/m/old"]);
    assert_eq!(report["conflicts"]["total"], 0);
    assert_eq!(
        report["first_lacks"]["edits"]["items"][0]["action"],
        "deleted"
    );
}

#[test]
fn control_characters_in_a_document_are_escaped() {
    let (key, [mut doc, other]) = ("\x1b[2J\u{9b}\u{202e}\r", copies());
    set(&mut doc, 5, key, "1");
    let text = Place::new("t", Shape::Text).unwrap();
    doc.insert_text_utf16(Micros(5), &text, 0, key).unwrap();
    let (path, other) = (save("control.doc", &doc), save("plain.doc", &other));
    for options in [
        &[][..],
        &["--json"],
        &["--path", "/m"],
        &[&other],
        &[&other, "--json"],
    ] {
        let output = quorate(&[&["inspect", &path], options].concat()).stdout;
        assert!(output.contains("\\u001b[2J\\u009b\\u202e"), "{output}");
        assert!(
            !output.contains(['\x1b', '\u{9b}', '\u{202e}', '\r']),
            "{output:?}"
        );
    }
    assert_eq!(
        json(&["inspect", &path, "--json"])["children"]["items"][1]["preview"],
        key
    );
}

#[test]
fn a_directory_is_read_through_its_log_and_a_torn_write_is_a_warning() {
    let stored = "/../npm/consumers/package/stored/releases/133facf/trip.log/journal";
    let mut log = fs::read([env!("CARGO_MANIFEST_DIR"), stored].concat()).unwrap();
    log.extend([9, 0]);
    let directory = folder("torn-directory");
    fs::create_dir(&directory).unwrap();
    fs::write(format!("{directory}/journal"), log).unwrap();
    let ran = quorate(&["inspect", &directory]);
    assert!(ran.stdout.contains("journal: log of format 2"), "{ran:?}");
    assert!(ran.stderr.contains("the last 2 bytes"), "{ran:?}");
}

#[test]
fn bad_input_is_refused_with_a_reason() {
    let ([mut doc, _], [mut twin, _]) = (copies(), copies());
    set(&mut doc, 5, "k", "3");
    set(&mut twin, 6, "k", "4");
    let (doc, twin) = (save("reused.doc", &doc), save("twin.doc", &twin));
    for (arguments, expected) in [
        (
            &[&*file("not-a.doc", "{}")][..],
            "not-a.doc: the file is JSON",
        ),
        (&["missing.doc"], "missing.doc: "),
        (&[&doc, "--path", "m"], "starts with a slash"),
        (&[&doc, &twin], "under one replica ID"),
    ] {
        let message = refusal(&[&["inspect"], arguments].concat());
        assert!(message.contains(expected), "{message}");
    }
}
