//! Insertions that keep landing in the middle of the newest text.

use quorate::crdt::sync::SyncedDoc;
use quorate_testing::scaled;

use super::peers::{Steps, sync};
use super::text::read;
use super::{test, *};

/// Inserts `count` new characters from an alphabet into a document and into its model.
fn insert(doc: &mut SyncedDoc, model: &mut Vec<char>, index: usize, count: usize, alphabet: u32) {
    let letter = |_| char::from_u32(alphabet + u32::try_from(model.len() % 500).unwrap()).unwrap();
    let letters: Vec<char> = (0..count).map(letter).collect();
    let units = model[..index].iter().map(|it| it.len_utf16()).sum();
    doc.splice(units, 0, &String::from_iter(&letters));
    model.splice(index..index, letters);
}

#[test]
fn what_two_writers_insert_in_one_middle_does_not_interleave() {
    for seed in 0..scaled(60) {
        let (mut random, mut docs) = (
            Random::new(seed),
            [1, 2].map(|id| SyncedDoc::new(2 * seed + id)),
        );
        let mut shared = Vec::new();
        for _ in 0..random.below(20) {
            let index = shared.len() / 2;
            insert(&mut docs[0], &mut shared, index, 1 + random.index(2), 0x100);
        }
        let [left, right] = &mut docs;
        sync(left, right);
        let passages = [(&mut *left, 0x400), (&mut *right, 0x4e00)].map(|(doc, alphabet)| {
            let mut model = shared.clone();
            for _ in 0..=random.below(20) {
                let index = model.len() / 2;
                insert(doc, &mut model, index, 1 + random.index(2), alphabet);
            }
            let new = model.iter().filter(|&&it| u32::from(it) >= 0x400);
            new.collect::<String>()
        });
        sync(left, right);
        let merged = read(left);
        assert!(passages.iter().all(|it| merged.contains(it)), "seed {seed}");
    }
}

#[test]
fn edits_around_the_middle_match_a_string() {
    for seed in 0..scaled(20) {
        let (mut random, mut doc, mut model) =
            (Random::new(seed), SyncedDoc::new(seed), Vec::new());
        for _ in 0..200 {
            let (middle, near) = (model.len() / 2, random.index(5));
            let near = (middle + near).saturating_sub(2).min(model.len());
            match random.below(30) {
                0 if near < model.len() => {
                    doc.splice(near, 1, "");
                    model.remove(near);
                }
                1 => insert(&mut doc, &mut model, near, 2, 0x100),
                _ => insert(&mut doc, &mut model, middle, 1 + random.index(3), 0x100),
            }
        }
        assert_eq!(read(&doc), String::from_iter(model), "seed {seed}");
        doc.check_invariants();
        assert_eq!(reopen(doc.doc()), *doc.doc());
    }
}
