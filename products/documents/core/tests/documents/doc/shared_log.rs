//! One process of a shared log, request by request.

use quorate::crdt::Delta;
use quorate::crdt::sync::shared::{Append, Cursor, Reply, Request, Row, SharedLog};
use quorate::crdt::sync::{Origin, SyncError, SyncedDoc};

use super::messages::{copy, fill, merge, update};
use super::peers::{Steps, at, updates};
use super::{test, *};

type Edit = fn(&mut SyncedDoc);

struct Process {
    doc: SyncedDoc,
    log: SharedLog,
}

fn row(number: u64, bytes: &[u8]) -> Row {
    let cursor = Cursor { number, stamp: 7 };
    Row {
        cursor,
        bytes: bytes.to_vec(),
    }
}

impl Process {
    /// A process that has read a log whose only row is this document.
    fn open(first: &SyncedDoc) -> Self {
        let mut doc = SyncedDoc::new(50);
        let log = SharedLog::attach(&mut doc);
        let mut process = Self { doc, log };
        process
            .read(Reply::Whole(vec![row(1, &first.full_update())]))
            .unwrap();
        process
    }

    fn request(&mut self) -> Option<Request> {
        self.log.next_request(&mut self.doc)
    }

    fn finish(&mut self, reply: Reply) -> Result<(), SyncError> {
        self.log.finish(&mut self.doc, at(0), reply, Origin::REMOTE)
    }

    fn read(&mut self, reply: Reply) -> Result<(), SyncError> {
        self.log.refresh();
        assert_eq!(self.request(), Some(Request::Read(self.log.cursor())));
        self.finish(reply)
    }

    fn append(&mut self) -> Append {
        match self.request() {
            Some(Request::Append(append)) => append,
            other => panic!("{other:?}"),
        }
    }

    /// Takes all events of a client that stays connected, loses the race to append it, and reads the row that won.
    fn race(&mut self, client: &SyncedDoc, winner: &[u8]) -> Result<(), SyncError> {
        merge(&mut self.doc, &client.doc().store().full_state().encode());
        self.append();
        self.finish(Reply::Retry)?;
        self.read(Reply::Tail(vec![row(self.log.cursor().number + 1, winner)]))
    }
}

#[test]
fn the_cursor_follows_an_append_only_if_no_row_lies_between() {
    let mut process = Process::open(&SyncedDoc::new(1));
    assert_eq!((process.request(), process.log.is_current()), (None, true));
    let mut cursor = row(1, &[]).cursor;
    for (number, is_next) in [(2, true), (3, true), (5, false)] {
        process.doc.push(number, "1");
        let Append { after, stamp, .. } = process.append();
        assert!(after == cursor && (1 << 32..1 << 53).contains(&stamp));
        assert_eq!((process.request(), process.log.is_current()), (None, false));
        assert!(!process.doc.is_stored());
        process.finish(Reply::Appended(number)).unwrap();
        let stored = process.doc.stored_revision(process.log.store());
        assert_eq!(stored, process.doc.doc().revision());
        if is_next {
            cursor = Cursor { number, stamp };
        }
        assert_eq!(
            process.request(),
            (!is_next).then_some(Request::Read(cursor))
        );
    }
}

#[test]
fn a_missing_row_ends_all_reading_and_writing() {
    let all = updates(&mut SyncedDoc::new(1), |doc| {
        (0..2).for_each(|n| doc.push(n, "1"));
    });
    for reply in [
        Reply::Tail(vec![row(3, &all[0])]),
        Reply::Tail(vec![row(1, &all[0])]),
        Reply::Tail(vec![row(2, &all[1])]),
        Reply::Whole(Vec::new()),
    ] {
        let mut process = Process::open(&SyncedDoc::new(2));
        assert_eq!(process.read(reply), Err(SyncError::MissingRow));
        process.finish(Reply::Retry).unwrap();
        process.log.refresh();
        assert_eq!((process.request(), process.doc.is_stored()), (None, false));
    }
}

#[test]
fn the_authors_of_a_row_are_the_hashes_that_other_versions_store() {
    let mut process = Process::open(&SyncedDoc::new(1));
    let ids = [(1, 0), (0xf_0f0f, 0xffff_1234_5678)];
    let upto = ids.map(|(node, incarnation)| {
        (
            ReplicaId {
                node: NodeId(node),
                incarnation,
            },
            1,
        )
    });
    let upto = upto.into_iter().collect();
    merge(
        &mut process.doc,
        &Delta {
            upto,
            ..Delta::default()
        }
        .encode(),
    );
    // These are part of the stored format, and must never change.
    assert_eq!(process.append().authors, [1_067_793_930, 7_650_720]);
}

#[test]
fn a_log_is_compacted_when_it_has_grown_by_the_document_and_the_slack() {
    for (slack, len) in [(None, 8_000), (Some(500), 1)] {
        let mut process = Process::open(&SyncedDoc::new(1));
        process.doc.keep_tombstones(4);
        if let Some(slack) = slack {
            process.log.set_slack(slack);
        }
        let (mut snapshots, mut thousandths) = (0, 0);
        for number in 2..800 {
            fill(&mut process.doc, "a", len);
            let interval = process.doc.doc().store().size().total() + slack.unwrap_or(64 << 10);
            let append = process.append();
            thousandths += 1_000 * (append.bytes.len() + 128) / interval;
            snapshots += usize::from(append.snapshot.is_some());
            process.finish(Reply::Appended(number)).unwrap();
        }
        assert!(
            (750 * snapshots..1_250 * snapshots).contains(&thousandths),
            "{snapshots} {thousandths}"
        );
    }
}

#[test]
fn only_the_first_append_compacts_a_log_that_was_slow_to_load() {
    for (len, edits, is_slow) in [
        (1, 14, false),
        (1, 15, true),
        (8_000, 15, false),
        (8_000, 99, true),
    ] {
        let mut author = SyncedDoc::new(1);
        fill(&mut author, "a", len);
        let mut rows = vec![row(1, &author.full_update())];
        let later = updates(&mut author, |doc| (0..edits).for_each(|n| doc.push(n, "1")));
        rows.extend((2..).zip(&later).map(|(number, bytes)| row(number, bytes)));

        let mut doc = SyncedDoc::new(50);
        let log = SharedLog::attach(&mut doc);
        let mut process = Process { doc, log };
        process.read(Reply::Whole(rows)).unwrap();
        assert_eq!(process.request(), None, "reading writes nothing");
        for (number, compacts) in [(edits + 2, is_slow), (edits + 3, false)] {
            process.doc.push(number, "1");
            assert_eq!(
                process.append().snapshot.is_some(),
                compacts,
                "{len} {edits}"
            );
            process.finish(Reply::Appended(number)).unwrap();
        }
    }
}

#[test]
fn a_dot_that_is_a_character_at_one_server_and_something_else_at_another_is_a_reused_id() {
    let character: [Edit; 2] = [|doc| doc.splice(0, 0, "ab"), |doc| doc.splice(0, 2, "")];
    let value: [Edit; 2] = [|doc| doc.set(1, "a", "1"), |doc| doc.delete(2, "a")];
    let elsewhere: Edit = |doc| {
        doc.step(1, |doc, now| {
            doc.insert_text_utf16(now, &place("title", Shape::Text), 0, "a")
        });
    };
    for (case, ([write, delete], in_row, is_reused)) in [
        (character, value[0], true),
        (character, elsewhere, true),
        (value, character[0], true),
        (character, character[0], false),
        (value, value[0], false),
    ]
    .into_iter()
    .enumerate()
    {
        let [mut one, mut twin] = [1, 1].map(SyncedDoc::new);
        write(&mut one);
        // After the deletion, no live event is left to compare with the row.
        let mut client = copy(&one, 2);
        delete(&mut client);
        let outcome = Process::open(&SyncedDoc::new(3)).race(&client, &update(&mut twin, in_row));
        let expected = if is_reused { Err(true) } else { Ok(()) };
        assert_eq!(
            outcome.map_err(|error| error.is_reused_id()),
            expected,
            "case {case}"
        );
    }
}

#[test]
fn a_later_row_must_have_the_pruned_tombstone_of_an_event_in_an_earlier_row() {
    let character: [Edit; 2] = [|doc| doc.splice(0, 0, "a"), |doc| doc.splice(0, 1, "")];
    let value: [Edit; 2] = [|doc| doc.set(1, "a", "1"), |doc| doc.delete(2, "a")];
    let delete_other: Edit = |doc| doc.delete(2, "b");
    let mut base = SyncedDoc::new(1);
    base.set(1, "b", "1");
    for [write, delete] in [character, value] {
        for (second, is_pruned, expected) in [
            (delete, false, Ok(())),
            (delete, true, Ok(())),
            (delete_other, false, Err(true)),
            (delete_other, true, Err(true)),
        ] {
            let [mut client, mut twin] = [2, 2].map(|seed| copy(&base, seed));
            write(&mut client);
            delete(&mut client);
            client.prune_all();
            let mut rows = [write, second].map(|edit| update(&mut twin, edit));
            if is_pruned {
                twin.prune_all();
                rows[1] = twin.full_update();
            }
            let mut process = Process::open(&base);
            process.race(&client, &rows[0]).unwrap();
            let outcome = process.race(&client, &rows[1]);
            assert_eq!(outcome.map_err(|error| error.is_reused_id()), expected);
        }
    }
}

#[test]
fn a_log_opens_although_a_row_removes_an_event_without_a_tombstone() {
    let [mut one, mut twin] = [1, 1].map(SyncedDoc::new);
    for (doc, deleted) in [(&mut one, "a"), (&mut twin, "b")] {
        for key in ["a", "b", "c"] {
            doc.set(1, key, "1");
        }
        doc.delete(2, deleted);
        doc.prune_all();
    }
    let rows = vec![row(1, &one.full_update()), row(2, &twin.full_update())];
    let refused = Process::open(&one).read(Reply::Tail(rows[1..].to_vec()));
    assert!(refused.unwrap_err().is_reused_id());
    let mut process = Process::open(&SyncedDoc::new(2));
    process.read(Reply::Whole(rows)).unwrap();
    assert!(process.doc.doc().to_json().text.contains(r#""c":1"#));
}

#[test]
fn an_append_accounts_for_the_pruned_tombstones_in_it() {
    let mut client = SyncedDoc::new(2);
    let written = update(&mut client, |doc| doc.set(1, "a", "1"));
    client.delete(2, "a");
    client.prune_all();
    let mut process = Process::open(&SyncedDoc::new(1));
    process.race(&client, &written).unwrap();
    process.append();
    process.finish(Reply::Appended(3)).unwrap();
    let later = update(&mut client, |doc| doc.set(3, "b", "1"));
    process.race(&client, &later).unwrap();
}

#[test]
fn a_tombstone_that_differs_between_a_row_and_a_client_is_a_reused_id() {
    let delete_a: Edit = |doc| doc.delete(5, "a");
    let delete_b: Edit = |doc| doc.delete(6, "b");
    let both: Edit = |doc| {
        doc.delete(5, "a");
        doc.delete(6, "b");
    };
    let pruned: Edit = |doc| {
        doc.delete(5, "a");
        doc.prune_all();
    };
    let write: Edit = |doc| doc.set(5, "c", "1");
    let backspace: Edit = |doc| doc.splice(3, 1, "");
    let backspaces: Edit = |doc| (2..4).rev().for_each(|index| doc.splice(index, 1, ""));
    let mut base = SyncedDoc::new(1);
    base.set(1, "a", "1");
    base.set(1, "b", "1");
    base.splice(0, 0, "text");
    for (case, (one, other, is_reused)) in [
        (delete_a, delete_b, true),
        (delete_a, write, true),
        (both, delete_b, true),
        (delete_a, delete_a, false),
        (both, both, false),
        (both, delete_a, false),
        (pruned, delete_a, false),
        (backspaces, backspace, false),
    ]
    .into_iter()
    .enumerate()
    {
        for edits in [[one, other], [other, one]] {
            let [client, winner] = edits.map(|edit| {
                let mut twin = copy(&base, 2);
                edit(&mut twin);
                twin
            });
            let since = Some(base.doc().context());
            let row = winner.doc().store().update_since(since).bytes;
            let outcome = Process::open(&base).race(&client, &row);
            let expected = if is_reused { Err(true) } else { Ok(()) };
            assert_eq!(
                outcome.map_err(|error| error.is_reused_id()),
                expected,
                "case {case}"
            );
        }
    }
}

#[test]
fn a_tombstone_is_not_appended_if_it_would_remove_another_value_of_a_row() {
    let edits: [[Edit; 2]; 2] = [
        [|doc| doc.set(1, "brief", "1"), |doc| doc.delete(2, "brief")],
        [|doc| doc.splice(0, 0, "a"), |doc| doc.splice(0, 1, "")],
    ];
    for [write, delete] in edits {
        let [mut one, mut twin] = [1, 1].map(SyncedDoc::new);
        write(&mut one);
        let mut client = copy(&one, 2);
        delete(&mut client);
        let stored = update(&mut twin, |doc| doc.set(5, "stored", "1"));
        let outcome = Process::open(&SyncedDoc::new(3)).race(&client, &stored);
        assert_eq!(outcome.map_err(|error| error.is_reused_id()), Err(true));
    }
}

#[test]
fn a_pruned_tombstone_does_not_replace_a_stored_value_with_the_same_dot() {
    let mut base = SyncedDoc::new(1);
    base.set(1, "old", "1");
    let [mut client, mut twin] = [2, 2].map(|seed| copy(&base, seed));
    client.delete(2, "old");
    client.prune_all();
    let stored = update(&mut twin, |doc| doc.set(3, "stored", "1"));
    let outcome = Process::open(&base).race(&client, &stored);
    assert_eq!(outcome.map_err(|error| error.is_reused_id()), Err(true));
}
