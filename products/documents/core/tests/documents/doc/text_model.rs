//! Text against a model with one element per character, in random histories.

use std::collections::{BTreeMap, BTreeSet};

use quorate::crdt::sync::{Event, HistoryOptions, Origin, SyncedDoc};
use quorate_testing::scaled;

use super::marks::model::edited;
use super::peers::{Steps, at, events, sync};
use super::text::read;
use super::{test, *};

const SEEDS: u64 = if cfg!(target_arch = "wasm32") { 3 } else { 40 };

/// Random edits in which every character is unique.
struct Typist {
    random: Random,
    typed: u32,
}

impl Typist {
    fn new(seed: u64) -> Self {
        Self {
            random: Random::new(seed),
            typed: 0,
        }
    }

    /// Characters of two, three and four bytes.
    fn characters(&mut self, count: usize) -> Vec<char> {
        let next = |_| {
            self.typed += 1;
            char::from_u32([0x700, 0x2_0000][usize::from(self.random.chance(200))] + self.typed)
                .unwrap()
        };
        (0..count).map(next).collect()
    }

    /// Edits a document, checks it against a vector, and returns the inserted and the deleted characters.
    fn splice(
        &mut self,
        doc: &mut SyncedDoc,
        index: usize,
        deleted: usize,
        inserted: usize,
    ) -> [Vec<char>; 2] {
        let units = |characters: &[char]| {
            characters
                .iter()
                .map(|character| character.len_utf16())
                .sum()
        };
        let (mut model, inserted): (Vec<char>, _) =
            (read(doc).chars().collect(), self.characters(inserted));
        let deleted: Vec<char> = model
            .splice(index..index + deleted, inserted.clone())
            .collect();
        doc.splice(
            units(&model[..index]),
            units(&deleted),
            &String::from_iter(&inserted),
        );
        assert_eq!(read(doc), String::from_iter(model));
        [inserted, deleted]
    }

    fn edit(&mut self, doc: &mut SyncedDoc) -> [Vec<char>; 2] {
        let len = read(doc).chars().count();
        let index = [0, len.min(1), len / 2, len]
            .get(self.random.index(8))
            .copied();
        let index = index.unwrap_or_else(|| self.random.index(len + 1));
        let most = if self.random.chance(15) { 200 } else { 3 };
        let deleted = self.random.index(most).min(len - index) * self.random.index(2);
        let inserted = self.random.index(most).max(usize::from(deleted == 0));
        self.splice(doc, index, deleted, inserted)
    }
}

fn send(docs: &mut [SyncedDoc], from: usize, to: usize) {
    if let Some(update) = docs[from].update_for(&docs[to].version()).unwrap() {
        assert_eq!(docs[to].apply(at(0), &update, Origin::REMOTE), Ok(true));
    }
}

/// Syncs three replicas, which must then have the same bytes however their runs were split.
fn converge(docs: &mut [SyncedDoc; 3]) {
    for (from, to) in [(0, 1), (1, 2), (2, 0), (2, 1)] {
        send(docs, from, to);
    }
    let state = |doc: &Doc| (doc.store().encode_state(), doc.greeting());
    for doc in &*docs {
        assert_eq!(state(doc.doc()), state(&reopen(docs[0].doc())));
    }
}

fn replicas(seed: u64) -> [SyncedDoc; 3] {
    [0, 1, 2].map(|index| SyncedDoc::new(3 * seed + index))
}

#[test]
fn every_replica_shows_the_characters_that_it_knows_in_one_order() {
    for seed in 0..scaled(SEEDS) {
        let (mut typist, mut docs) = (Typist::new(seed), replicas(seed));
        // The model never prunes: for each replica, whether each known character is live.
        let mut models: [BTreeMap<char, bool>; 3] = Default::default();
        let mut neighbours = BTreeSet::new();
        for _ in 0..400 {
            let (own, other) = (typist.random.index(3), typist.random.index(3));
            if typist.random.chance(850) {
                for (characters, is_live) in
                    typist.edit(&mut docs[own]).into_iter().zip([true, false])
                {
                    models[own]
                        .extend(characters.into_iter().map(|character| (character, is_live)));
                }
                continue;
            }
            let before = read(&docs[own]);
            neighbours.extend(before.chars().zip(before.chars().skip(1)));
            match typist.random.below(6) {
                0 => drop(docs[other].prune_all()),
                1 => {
                    docs[own] =
                        SyncedDoc::load(&docs[own].doc().encode(), typist.random.next_u64())
                            .unwrap();
                }
                _ => {}
            }
            send(&mut docs, other, own);
            for (character, is_live) in models[other].clone() {
                *models[own].entry(character).or_insert(true) &= is_live;
            }
            let shown = read(&docs[own]);
            let indices: BTreeMap<char, usize> = shown.chars().zip(0..).collect();
            let live = models[own]
                .iter()
                .filter_map(|(character, is_live)| is_live.then_some(character));
            assert!(
                indices.keys().eq(live) && indices.len() == shown.chars().count(),
                "seed {seed}"
            );
            for (left, right) in &neighbours {
                assert!(
                    indices
                        .get(right)
                        .is_none_or(|right| indices.get(left) < Some(right)),
                    "seed {seed}"
                );
            }
        }
        converge(&mut docs);
    }
}

#[test]
fn concurrent_passages_at_one_place_do_not_interleave() {
    for seed in 0..25 * scaled(SEEDS) {
        let (mut typist, mut docs) = (Typist::new(seed), replicas(seed));
        for _ in 0..typist.random.below(if seed % 2 == 0 { 25 } else { 6 }) {
            let (own, other) = (typist.random.index(3), typist.random.index(3));
            send(&mut docs, other, own);
            typist.edit(&mut docs[own]);
        }
        converge(&mut docs);
        let start = typist.random.index(read(&docs[0]).chars().count() + 1);
        let passages = docs.each_mut().map(|doc| {
            let mut len = 0;
            for _ in 0..10 {
                // Forwards, backwards or in the middle, with corrections.
                let offset = [len, 0, typist.random.index(len + 1)][typist.random.index(3)];
                let deleted = usize::from(offset < len && typist.random.chance(400));
                let inserted = typist.random.index(3);
                typist.splice(doc, start + offset, deleted, inserted);
                len = len + inserted - deleted;
            }
            read(doc).chars().skip(start).take(len).collect::<String>()
        });
        converge(&mut docs);
        let merged = read(&docs[0]);
        assert!(
            passages.iter().all(|passage| merged.contains(passage)),
            "seed {seed}"
        );
    }
}

#[test]
fn undo_and_redo_return_to_every_earlier_text() {
    for seed in 0..scaled(SEEDS) {
        let (mut typist, [mut doc, mut other, _]) = (Typist::new(seed), replicas(seed));
        let history = doc.keep_history(HistoryOptions::default());
        let (mut states, mut current) = (vec![String::new()], 0);
        for _ in 0..300 {
            match typist.random.below(5) {
                0 | 1 => current -= usize::from(doc.undo(at(1), history, Origin::NONE).unwrap()),
                2 => current += usize::from(doc.redo(at(1), history, Origin::NONE).unwrap()),
                _ => {
                    typist.edit(&mut doc);
                    current += 1;
                    states.splice(current.., [read(&doc)]);
                }
            }
            assert_eq!(read(&doc), states[current], "seed {seed}");
        }
        sync(&mut doc, &mut other);
    }
}

#[test]
fn concurrent_undo_converges_and_events_keep_a_copy_current() {
    for seed in 0..scaled(SEEDS) {
        let (mut typist, mut docs) = (Typist::new(seed), replicas(seed));
        let histories = docs
            .each_mut()
            .map(|doc| doc.keep_history(HistoryOptions::default()));
        let mut copies: [String; 3] = Default::default();
        for _ in 0..400 {
            let (own, other) = (typist.random.index(3), typist.random.index(3));
            let doc = &mut docs[own];
            doc.subscribe_text(true);
            match typist.random.below(20) {
                0..5 => drop(doc.undo(at(1), histories[own], Origin::NONE).unwrap()),
                5 => drop(doc.redo(at(1), histories[own], Origin::NONE).unwrap()),
                6 => drop(doc.prune_all()),
                7 => {
                    doc.splice(0, read(doc).encode_utf16().count(), "");
                    doc.undo(at(1), histories[own], Origin::NONE).unwrap();
                }
                8..11 => send(&mut docs, other, own),
                _ => drop(typist.edit(doc)),
            }
            for event in events(&mut docs[own]) {
                if let Event::Text { ops, .. } = event {
                    copies[own] = edited(&copies[own], &ops).unwrap();
                }
            }
            assert_eq!(copies[own], read(&docs[own]), "seed {seed}");
        }
        converge(&mut docs);
        // The running sums of the size have not drifted.
        let [doc, ..] = &mut docs;
        doc.splice(0, 0, "x");
        doc.splice(1, read(doc).encode_utf16().count() - 1, "");
        assert_eq!(
            doc.doc().store().size(),
            reopen(doc.doc()).store().size(),
            "seed {seed}"
        );
    }
}
