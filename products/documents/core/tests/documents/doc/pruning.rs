//! What a document shows depends only on the edits that it has received.
//!
//! Each seeded history runs twice, with the same calls, replica IDs and clocks. One run keeps every tombstone in
//! memory. The other prunes, saves, loads and serves new readers at random points. Every replica must show the same in
//! both runs after every step. So none of that may delete an edit, bring one back, or count an addition again.

use quorate::crdt::doc::{DocError, FormattedOp};
use quorate::crdt::sync::{
    Event, HistoryId, HistoryOptions, LinkOptions, Origin, Role, StoreLayout, SyncedDoc, records,
};
use quorate_testing::sweep;

use super::marks::deltas;
use super::marks::model::random_attributes;
use super::peers::{Wire, at, events};
use super::readers::{WAYS, visit};
use super::{test, *};

const WRITERS: usize = 3;
/// The last replica is a read-only client of any of the writers.
const REPLICAS: usize = WRITERS + 1;
const STEPS: u64 = 150;
const SHAPES: [Shape; 6] = [
    Shape::Map,
    Shape::List,
    Shape::Counter,
    Shape::Text,
    Shape::Set,
    Shape::Flag,
];

/// The origin of edits that stay out of the undo history.
const UNTRACKED: Origin = Origin(7);

/// The JSON of a document, and its texts with their attributes.
type Shown = (String, Vec<Vec<FormattedOp>>);

struct Session {
    doc: SyncedDoc,
    history: HistoryId,
}

struct Run {
    /// Decides what the users do.
    users: Random,
    /// Decides when to prune and how to save. `None` in the run that does neither.
    pruning: Option<Random>,
    /// The kinds of container in this history. Few kinds make many conflicts.
    shapes: Vec<Shape>,
    /// Whether new readers visit the writers.
    shares_copies: bool,
    sessions: Vec<Session>,
    skews: [u64; REPLICAS],
    /// Every update that a writer made.
    updates: Vec<Vec<u8>>,
}

impl Session {
    fn new(mut doc: SyncedDoc) -> Self {
        doc.subscribe(true, false);
        let mut options = HistoryOptions::default();
        options.ignored_origins = vec![UNTRACKED];
        let history = doc.keep_history(options);
        Self { doc, history }
    }
}

impl Run {
    fn new(seed: u64, prunes: bool) -> Self {
        let mut users = Random::new(seed);
        Self {
            pruning: prunes.then(|| Random::new(!seed)),
            shapes: (0..3).map(|_| SHAPES[users.index(6)]).collect(),
            sessions: (0..REPLICAS)
                .map(|_| Session::new(SyncedDoc::new(users.next_u64())))
                .collect(),
            shares_copies: prunes && seed % 4 >= 2,
            skews: [0; REPLICAS],
            updates: Vec::new(),
            users,
        }
    }

    fn step(&mut self, time: u64) {
        let index = self.users.index(REPLICAS);
        let other = (index + 1 + self.users.index(WRITERS - 1)) % WRITERS;
        let now = at(time / 2 + self.skews[index]);
        let Session { doc, history } = &mut self.sessions[index];
        let choice = self.users.below(40);
        let origin = if choice < 37 { Origin::NONE } else { UNTRACKED };
        match choice {
            0 | 1 => self.reopen(index),
            _ if index == WRITERS => self.pull(index, other),
            2 => self.skews[index] = [0, 60_000, 86_400_000][self.users.index(3)],
            3..13 => self.pull(index, other),
            13..23 => {
                let revert = [SyncedDoc::undo, SyncedDoc::redo][usize::from(choice >= 20)];
                revert(doc, now, *history, Origin::NONE).unwrap();
            }
            _ => doc.transact(now, origin, |doc| {
                for _ in 0..[1, 1, 1, 3][self.users.index(4)] {
                    match edit(doc, &mut self.users, &self.shapes, now) {
                        Ok(()) | Err(DocError::Occupied { .. }) => {}
                        Err(error) => panic!("{error}"),
                    }
                }
            }),
        }
        if self.shares_copies && index < WRITERS && time.is_multiple_of(4) {
            serve_new_reader(&mut self.sessions[index].doc, time);
        }
        self.collect_updates();
        if let Some(random) = &mut self.pruning {
            let doc = &mut self.sessions[random.index(REPLICAS)].doc;
            match random.below(4) {
                0 => _ = doc.prune_all(),
                1 => doc.keep_tombstones(random.index(6)),
                _ => {}
            }
        }
    }

    fn collect_updates(&mut self) {
        for session in &mut self.sessions[..WRITERS] {
            for event in events(&mut session.doc) {
                if let Event::Update { bytes, origin } = event
                    && origin != Origin::REMOTE
                {
                    self.updates.push(bytes);
                }
            }
        }
    }

    fn pull(&mut self, to: usize, from: usize) {
        let [receiver, sender] = self.sessions.get_disjoint_mut([to, from]).unwrap();
        if to == WRITERS {
            let mut options = [Role::Client, Role::Server].map(LinkOptions::new);
            options[1].is_read_only = true;
            let revision = sender.doc.doc().revision();
            let wire = Wire::new(&mut receiver.doc, &mut sender.doc, options);
            wire.run(&mut receiver.doc, &mut sender.doc).unwrap();
            assert_eq!(sender.doc.doc().revision(), revision);
            receiver.doc.disconnect(wire.left);
            sender.doc.disconnect(wire.right);
        } else if let Some(update) = sender.doc.update_for(&receiver.doc.version()).unwrap() {
            assert_eq!(receiver.doc.apply(at(0), &update, Origin::REMOTE), Ok(true));
        }
    }

    /// Ends a session with its undo history, and begins the next one, under the same ID or a new one.
    fn reopen(&mut self, index: usize) {
        let old = &mut self.sessions[index].doc;
        let last = self.users.chance(500).then(|| old.hand_over()).flatten();
        let seed = self.users.next_u64();
        let mut doc = SyncedDoc::with_fresh_id(Doc::new(old.doc().store().replica()), seed);
        match self.pruning.as_mut().map(|random| random.below(4)) {
            None => {
                _ = doc
                    .apply(at(0), &old.full_update(), Origin::REMOTE)
                    .unwrap();
            }
            Some(0) => doc = SyncedDoc::load(&old.encode(), seed).unwrap(),
            Some(1) => {
                doc = SyncedDoc::load(&old.encode_packed(), seed).unwrap();
            }
            Some(2) => {
                let stored = records::compact(&[&old.full_update()]).unwrap();
                let store = doc.attach_store(StoreLayout::Records);
                doc.load_records(at(0), store, &[&stored[0]], Origin::REMOTE)
                    .unwrap();
                doc.detach_store(store);
            }
            Some(_) => {
                let store = old.attach_store(StoreLayout::Log);
                old.load_log(at(0), store, &[], Origin::REMOTE).unwrap();
                let log = old.next_write(store).map_or_default(|write| write.bytes);
                let store = doc.attach_store(StoreLayout::Log);
                doc.load_log(at(0), store, &log, Origin::REMOTE).unwrap();
                doc.detach_store(store);
            }
        }
        assert_eq!(shown(&doc), shown(old));
        assert!(last.is_none_or(|last| doc.take_over(last)));
        self.sessions[index] = Session::new(doc);
    }

    fn shown(&self) -> Vec<Shown> {
        self.sessions
            .iter()
            .map(|session| shown(&session.doc))
            .collect()
    }
}

fn shown(synced: &SyncedDoc) -> Shown {
    (synced.doc().to_json().text, deltas(synced.doc()))
}

/// Gives the document to a new reader, and merges that reader's copy back.
fn serve_new_reader(writer: &mut SyncedDoc, time: u64) {
    let mut reader = SyncedDoc::new(!time);
    visit(
        &mut reader,
        writer,
        Random::new(time ^ writer.doc().revision()).index(WAYS),
    );
    assert_eq!(shown(&reader), shown(writer));
    assert_eq!(
        writer.apply(at(0), &reader.full_update(), Origin::REMOTE),
        Ok(true)
    );
}

/// Edits a random container, up to three levels deep.
fn edit(doc: &mut Doc, random: &mut Random, shapes: &[Shape], now: Micros) -> Result<(), DocError> {
    let top = [Shape::Map, Shape::List, shapes[0]][random.index(3)];
    let mut container = place(&top.to_string(), top);
    let number = random.below(1_000).to_string();
    for depth in 0.. {
        let len = extent(doc, &container);
        let index = random.index(len.max(1));
        let shape = shapes[random.index(shapes.len())];
        let value = [Held::Json(&number), Held::Container(shape)][random.index(2)];
        let name = ["a", "b"][random.index(2)];
        let item = doc
            .item(&container, index)
            .filter(|_| container.shape() == Shape::List)
            .map(<[u8]>::to_vec);
        let key = item.as_deref().map_or(Key::Name(name), Key::Item);
        return match (container.shape(), random.below(24)) {
            (_, 0) | (Shape::Counter, 1..5) => doc.clear(now, &container),
            (Shape::Counter, amount) => doc.increment(now, &container, amount.cast_signed() - 8),
            (Shape::Text, 1..8) => doc.delete_text_utf16(now, &container, index, len.min(1)),
            (Shape::Text, 8..20) => {
                doc.insert_text_utf16(now, &container, index, &number)?;
                // With a generator of its own, formatting does not change the other edits of a recorded seed.
                let style = &mut Random::new(quorate::codec::hash(number.as_bytes()));
                let start = style.index(len);
                let length = 1 + style.index(len + number.len() - start);
                doc.format_text_utf16(now, &container, start, length, &random_attributes(style))
            }
            (Shape::Text, _) => doc.insert_text_utf16(now, &container, index, &number),
            (Shape::Set, 1..8) => doc.discard(now, &container, name).map(drop),
            (Shape::Set, _) => doc.add(now, &container, name),
            (Shape::Flag, choice) => doc.raise(now, &container, choice > 8),
            (Shape::List, choice) if len == 0 || choice > 20 => doc
                .insert(now, &container, random.index(len + 1), value)
                .map(drop),
            (Shape::List, 20) => doc.shift(now, &container, index, random.index(len)),
            (_, 1..4) => doc.remove(now, &container, key).map(drop),
            (_, choice) if choice < 7 || depth == 2 => doc.put(now, &container, key, value),
            _ => {
                let shape = match doc.get(&container, key) {
                    Some(Held::Container(found)) => found,
                    _ => shape,
                };
                container = container.within(key, shape).expect("not deep");
                continue;
            }
        };
    }
    unreachable!("the depth is limited")
}

fn check(seed: u64) {
    let mut kept = Run::new(seed, false);
    let mut pruned = Run::new(seed, true);
    // Only a document of some size is sent as a partial state.
    for run in [&mut kept, &mut pruned]
        .into_iter()
        .filter(|_| seed.is_multiple_of(2))
    {
        super::messages::fill(&mut run.sessions[0].doc, "photo", 1_100);
        run.collect_updates();
    }
    for time in 0..STEPS {
        kept.step(time);
        pruned.step(time);
        assert_eq!(pruned.shown(), kept.shown(), "seed {seed}, step {time}");
    }

    for run in [&mut kept, &mut pruned] {
        (1..WRITERS).for_each(|from| run.pull(0, from));
    }

    // This replica receives the same edits in another order.
    let mut observer = SyncedDoc::new(!seed);
    while !kept.updates.is_empty() {
        let update = kept
            .updates
            .swap_remove(kept.users.index(kept.updates.len()));
        observer.apply(at(0), &update, Origin::REMOTE).unwrap();
    }
    observer.check_invariants();
    let expected = vec![shown(&observer); REPLICAS];
    for mut run in [kept, pruned] {
        (1..REPLICAS).for_each(|to| run.pull(to, 0));
        assert_eq!(run.shown(), expected, "seed {seed}");
        run.sessions
            .iter()
            .for_each(|session| session.doc.check_invariants());
    }
}

#[test]
fn no_seed_shows_other_contents_after_pruning_saving_or_loading() {
    let full = if cfg!(target_arch = "wasm32") {
        20
    } else {
        2_000
    };
    sweep(full, check);
}

#[test]
fn a_counter_is_counted_again_after_it_was_deleted_with_one_nested_under_its_key() {
    check(7_480);
}
