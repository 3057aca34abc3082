//! Counts the instructions of using a counter with few additions, and with thirty times as many.

use std::env;
use std::hint::black_box;

use quorate::crdt::sync::{HistoryId, HistoryOptions, Origin, SyncedDoc};

use super::super::peers::{Steps, at, events, updates};
use super::growth::{IS_COUNTED, count};
use super::{Place, Shape, place, within};

const SIZES: [usize; 2] = [100, 3_000];
/// A search grows with the logarithm of the size. A visit of every addition would be far above this.
const MOST_PERCENT: u64 = 150;
const CALLS: usize = 40;

/// A document that was just loaded, with listeners and an undo history.
struct Session {
    doc: SyncedDoc,
    history: HistoryId,
    /// The further additions of its author.
    updates: Vec<Vec<u8>>,
}

type Use = fn(&mut Session, usize);

const USES: [(&str, Use); 5] = [
    ("read", |it, _| _ = black_box(it.doc.doc().count(&votes()))),
    ("read the JSON", |it, _| {
        _ = black_box(it.doc.doc().to_json());
    }),
    ("add", |it, _| add(&mut it.doc)),
    ("undo", |it, _| {
        add(&mut it.doc);
        assert_eq!(it.doc.undo(at(1), it.history, Origin::NONE), Ok(true));
    }),
    ("merge", |it, call| {
        let update = &it.updates[call];
        assert_eq!(it.doc.apply(at(1), update, Origin::REMOTE), Ok(true));
    }),
];

fn votes() -> Place {
    within(&place("card", Shape::Map), "votes", Shape::Counter)
}

fn add(doc: &mut SyncedDoc) {
    doc.step(1, |doc, now| doc.increment(now, &votes(), 1));
}

#[inline(never)]
fn counted_use(session: &mut Session, run: Use) {
    for call in 0..CALLS {
        run(session, call);
        black_box(events(&mut session.doc));
    }
}

fn use_all() {
    for size in SIZES {
        let mut author = SyncedDoc::new(1);
        (0..size).for_each(|_| add(&mut author));
        let mut doc = SyncedDoc::load(&author.encode(), 2).unwrap();
        doc.subscribe(true, true);
        let mut session = Session {
            history: doc.keep_history(HistoryOptions::default()),
            updates: updates(&mut author, |doc| (0..CALLS).for_each(|_| add(doc))),
            doc,
        };
        for (_, run) in USES {
            counted_use(&mut session, run);
        }
    }
}

#[test]
fn a_large_counter_takes_about_as_many_instructions_as_a_small_one() {
    if env::var_os(IS_COUNTED).is_some() {
        return use_all();
    }
    let function = concat!(module_path!(), "::counted_use");
    let Some(counts) = count("a_large_counter_takes", function, 2 * USES.len()) else {
        return;
    };
    for (index, (name, _)) in USES.iter().enumerate() {
        let (small, large) = (counts[index], counts[USES.len() + index]);
        println!("{name}: {small} and {large} instructions");
        assert!(100 * large <= MOST_PERCENT * small, "{name}");
    }
}
