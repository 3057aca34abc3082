//! Counters in a damaged log whose dependent edits are repeated, while the originals still exist elsewhere.

use quorate::crdt::sync::{HistoryOptions, Origin, StoreLayout, SyncedDoc, log};
use quorate_testing::sweep;

use super::peers::{Steps, at, sync};
use super::{test, *};

fn votes() -> Place {
    place("votes", Shape::Counter)
}

/// A server whose document starts with a text and with 1 in the counter.
fn filled(seed: u64) -> SyncedDoc {
    let (mut server, now) = (SyncedDoc::template(b"poll", seed), SyncedDoc::TEMPLATE_TIME);
    server.transact(now, Origin::NONE, |doc| {
        doc.increment(now, &votes(), 1).unwrap();
        doc.insert_text_utf16(now, &place("text", Shape::Text), 0, "Poll")
            .unwrap();
    });
    server.finish_template();
    server
}

/// A user and a server add, clear and undo. Returns them with the writes to the user's log. The nth call adds 4ⁿ.
fn history(random: &mut Random) -> ([SyncedDoc; 2], Vec<Vec<u8>>) {
    let mut docs = [SyncedDoc::new(1), filled(2)];
    let histories = docs
        .each_mut()
        .map(|doc| doc.keep_history(HistoryOptions::default()));
    let (store, mut writes) = (docs[0].attach_store(StoreLayout::Log), Vec::new());
    for call in 1..25 {
        let who = random.index(2);
        let (doc, history) = (&mut docs[who], histories[who]);
        match random.below(12) {
            0 => doc.clear_votes(call),
            1 | 2 => _ = doc.undo(at(call), history, Origin::NONE).unwrap(),
            3 => _ = doc.redo(at(call), history, Origin::NONE).unwrap(),
            4 | 5 => {
                let [user, server] = &mut docs;
                sync(user, server);
            }
            _ => doc.vote(call, 1 << (2 * call)),
        }
        // Some writes hold several calls.
        if (call == 24 || random.chance(600))
            && let Some(write) = docs[0].next_write(store)
        {
            assert!(docs[0].finish_write(store, true));
            if write.replaces {
                writes.clear();
            }
            writes.push(write.bytes);
        }
    }
    (docs, writes)
}

fn recover(writes: &[Vec<u8>], damaged: usize) -> SyncedDoc {
    let mut writes = writes.to_vec();
    writes[damaged][16] ^= 1;
    let recovered = log::recover(&writes.concat(), true, 7).log;
    let mut doc = SyncedDoc::new(3);
    let store = doc.attach_store(StoreLayout::Log);
    doc.load_closed_log(at(0), store, &recovered, Origin::NONE)
        .unwrap();
    doc.check_invariants();
    doc
}

#[test]
fn each_addition_counts_once_when_the_originals_of_repeated_edits_arrive() {
    sweep(1_000, |seed| {
        let ([user, _], writes) = history(&mut Random::new(seed));
        for damaged in 0..writes.len() {
            let mut doc = recover(&writes, damaged);
            // The server may fill the document again.
            sync(&mut doc, &mut filled(4));
            let doubled = doc.doc().count(&votes()) & 0xaaaa_aaaa_aaaa_aaaa;
            assert_eq!(doubled, 0, "seed {seed}, write {damaged}");

            let mut doc = recover(&writes, damaged);
            doc.apply(at(0), &user.full_update(), Origin::REMOTE)
                .unwrap();
            assert_eq!(
                json(doc.doc()),
                json(user.doc()),
                "seed {seed}, write {damaged}"
            );
        }
    });
}
