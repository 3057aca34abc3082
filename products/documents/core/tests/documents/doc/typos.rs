//! One user finishes or corrects a word while another appends to it.

use quorate::crdt::sync::SyncedDoc;
use quorate_testing::scaled;

use super::messages::copy;
use super::peers::{Steps, sync};
use super::text::read;
use super::{test, *};

/// Types keys in front of the last `tail` characters. `<` is a backspace.
fn press(doc: &mut SyncedDoc, tail: usize, keys: &str) {
    for key in keys.chars() {
        let index = read(doc).len() - tail;
        match key {
            '<' => doc.splice(index - 1, 1, ""),
            _ => doc.splice(index, 0, &key.to_string()),
        }
    }
}

/// Two of three users who took turns at a text, and a place in it as the distance from its end.
fn users(seed: u64) -> (SyncedDoc, SyncedDoc, usize) {
    let mut random = Random::new(seed);
    let mut docs = [0, 1, 2].map(|user| SyncedDoc::new(3 * seed + user));
    let mut tail = 0;
    for _ in 0..random.below(8) {
        let [first, second, third] = &mut docs;
        press(first, tail, "line\n");
        sync(first, second);
        sync(first, third);
        if random.chance(200) {
            tail = random.index(read(first).len() + 1);
        }
        docs.rotate_left(random.index(3));
    }
    let [typist, other, _] = docs;
    (typist, other, tail)
}

#[test]
fn a_word_that_is_corrected_or_finished_stays_before_the_next_line() {
    for (seen, unseen) in [
        ("milj", "<k"),
        ("mikl", "<<lk"),
        ("mi", "lk"),
        ("mi", "k<lk"),
    ] {
        for seed in 0..scaled(100) {
            let (mut typist, mut other, tail) = users(seed);
            press(&mut typist, tail, seen);
            sync(&mut typist, &mut other);
            press(&mut typist, tail, unseen);
            press(&mut other, tail, "\neggs");
            sync(&mut typist, &mut other);
            assert!(
                read(&typist).contains("milk\neggs"),
                "seed {seed}: {:?}",
                read(&typist)
            );
        }
    }
}

#[test]
fn passages_that_are_appended_over_several_sessions_stay_whole() {
    for seed in 0..scaled(100) {
        let mut random = Random::new(seed);
        let [mut left, mut right] = [0, 1].map(|_| SyncedDoc::new(random.next_u64()));
        press(&mut left, 0, "> ");
        sync(&mut left, &mut right);
        for (doc, parts) in [
            (&mut left, ["ab", "cx<d", "ef"]),
            (&mut right, ["12", "3x<4", "56"]),
        ] {
            for keys in parts {
                if random.chance(600) {
                    *doc = copy(doc, random.next_u64());
                }
                press(doc, 0, keys);
            }
        }
        sync(&mut left, &mut right);
        let merged = read(&left);
        assert!(
            merged.contains("abcdef") && merged.contains("123456"),
            "seed {seed}: {merged}"
        );
    }
}

#[test]
fn a_passage_inside_a_text_stays_whole_when_its_author_reloads() {
    for seed in 0..scaled(400) {
        let mut random = Random::new(seed);
        let (mut typist, mut other, _) = users(seed);
        let tail = random.index(read(&typist).len() + 1);
        let sessions = [2, 3, 4, 6][random.index(4)];
        for (doc, keys) in [(&mut typist, "ab"), (&mut other, "12")] {
            for _ in 0..sessions {
                press(doc, tail, keys);
                *doc = copy(doc, random.next_u64());
            }
        }
        sync(&mut typist, &mut other);
        let merged = read(&typist);
        for keys in ["ab", "12"] {
            assert!(
                merged.contains(&keys.repeat(sessions)),
                "seed {seed}: {merged}"
            );
        }
    }
}
