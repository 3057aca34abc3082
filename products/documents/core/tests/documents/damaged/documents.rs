//! Documents: saved states, updates, sync messages, presence, logs and records, with a field or a byte changed.

use std::panic;

use quorate::Random;
use quorate::crdt::doc::Doc;
use quorate::crdt::sync::{Event, LinkOptions, Origin, Role, StoreLayout, SyncedDoc};
use quorate::crdt::{Answer, Replicated, Update};
use quorate_testing::{is_full, scaled};

use super::document_input::{ENTRIES, Entry, NOW, edit, feed, receiver};
use super::{mutation, test};

/// For each entry point.
const SEEDS: u64 = 100;

type Parts = Vec<Vec<u8>>;

/// Makes a few steps of one or two edits, and calls `after` behind each.
fn act(doc: &mut SyncedDoc, random: &mut Random, mut after: impl FnMut(&mut SyncedDoc)) {
    for _ in 0..4 {
        for _ in 0..=random.below(2) {
            edit(doc.begin(), random.below(10)).unwrap();
        }
        doc.commit(NOW, Origin::NONE);
        after(doc);
    }
}

/// What a correct program passes to an entry point.
fn honest(entry: Entry, random: &mut Random) -> Parts {
    let mut twin = receiver();
    let mut source = SyncedDoc::load(&twin.doc().encode(), 9).unwrap();
    let mut parts = Vec::new();
    match entry {
        Entry::Decode => {
            act(&mut source, random, |_| {});
            parts.push(source.doc().encode());
        }
        Entry::Presence => {
            let own = twin.participant_id();
            parts.push(br#"[["a",1,{"x":[1,"\u00e9"]}],["b",2,null]]"#.to_vec());
            parts.push(format!(r#"[[{own},9007199254740990,null],["a",1,null]]"#).into_bytes());
        }
        Entry::Apply | Entry::Log | Entry::OldLog | Entry::Records => {
            parts.push(source.full_update());
            source.subscribe(true, false);
            act(&mut source, random, |source| {
                while let Some(Event::Update { bytes, .. }) = source.next_event() {
                    parts.push(bytes);
                }
            });
            parts.extend(source.update_for(&twin.version()).unwrap());
        }
        Entry::RawLog => {
            let (store, mut log) = (source.attach_store(StoreLayout::Log), Vec::new());
            source.load_log(NOW, store, &[], Origin::NONE).unwrap();
            act(&mut source, random, |source| {
                log.extend(
                    source
                        .next_write(store)
                        .into_iter()
                        .flat_map(|write| write.bytes),
                );
            });
            parts.push(log);
        }
        Entry::Receive(role) => {
            if random.chance(200) {
                // Both write under one replica ID.
                source = SyncedDoc::with_doc(Doc::load_as_saved(&twin.doc().encode()).unwrap(), 9);
                edit(source.begin(), 9).unwrap();
            }
            twin.transact(NOW, Origin::NONE, |doc| edit(doc, 3))
                .unwrap();
            parts = conversation(&mut source, &mut twin, role, random);
        }
    }
    parts
}

/// The messages that `twin` receives in this role.
fn conversation(
    source: &mut SyncedDoc,
    twin: &mut SyncedDoc,
    role: Role,
    random: &mut Random,
) -> Parts {
    let other = match role {
        Role::Client => Role::Server,
        Role::Server => Role::Client,
        Role::Leader => Role::Peer,
        _ => role,
    };
    let to_twin = source.connect(LinkOptions::new(other));
    let to_source = twin.connect(LinkOptions::new(role));
    source.start(to_twin);
    twin.start(to_source);
    source.set_presence(Some("[1]")).unwrap();
    let mut parts = Vec::new();
    act(source, random, |source| {
        if parts.len() > 5 {
            source.confirm(to_twin);
        }
        while !source.is_drained(to_twin) || !twin.is_drained(to_source) {
            assert!(parts.len() < 200, "the two sides never stop");
            while let Some(message) = source.next_message(to_twin) {
                twin.receive(NOW, to_source, &message).unwrap();
                parts.push(message);
            }
            while let Some(message) = twin.next_message(to_source) {
                source.receive(NOW, to_twin, &message).unwrap();
            }
        }
    });
    parts
}

/// The update with one field changed; `None` if the bytes are not an update.
fn with_changed_field(random: &mut Random, update: &[u8]) -> Option<Vec<u8>> {
    let answered = Answer::decode(update).map(|answer| answer.update);
    Some(match answered.or_else(|_| Update::decode(update)).ok()? {
        Update::Delta(mut delta) => {
            mutation::delta(random, &mut delta);
            delta.encode()
        }
        Update::Full(mut full) => {
            mutation::full(random, &mut full);
            full.encode()
        }
    })
}

fn change(random: &mut Random, entry: Entry, parts: &mut Parts) {
    let index = random.index(parts.len());
    let start = usize::from(matches!(entry, Entry::Receive(_)));
    let part = &mut parts[index];
    let update = part.get(start..).filter(|_| random.chance(500));
    if let Some(changed) = update.and_then(|update| with_changed_field(random, update)) {
        part.splice(start.., changed);
        return;
    }
    let (at, byte) = (
        random.index(part.len()),
        mutation::number(random).to_le_bytes()[0],
    );
    match random.below(12) {
        0 => part.truncate(at + 1),
        1 => part.insert(at, byte),
        // The highest number that a varint holds.
        2 => drop(part.splice(at..=at, [0xff; 9].into_iter().chain([1]))),
        3 => part[0] = random.below(17).to_le_bytes()[0],
        4 | 5 => part[at] = byte,
        6 => parts.swap(0, index),
        7 if parts.len() > 1 => drop(parts.remove(index)),
        _ => parts[index][at] ^= 1 << random.below(8),
    }
}

fn input(selector: u8, parts: &Parts) -> Vec<u8> {
    let mut input = vec![selector];
    for part in parts {
        input.extend(u16::try_from(part.len()).unwrap().to_le_bytes());
        input.extend(part);
    }
    input
}

#[test]
fn changed_input_is_refused_or_leaves_a_sound_document() {
    let seeds = scaled(SEEDS);
    let mut failures = Vec::new();
    for (selector, entry) in (0..).zip(ENTRIES) {
        let mut accepted = 0;
        for seed in 0..seeds {
            let mut random = Random::new(seed << 8 | u64::from(selector));
            let mut parts = honest(entry, &mut random);
            for _ in 0..=random.below(2) {
                change(&mut random, entry, &mut parts);
            }
            match panic::catch_unwind(|| feed(&input(selector, &parts))) {
                Ok(is_accepted) => accepted += u64::from(is_accepted),
                Err(_) => failures.push(format!("{entry:?}, seed {seed}")),
            }
        }
        assert!(
            !is_full() || (1..seeds).contains(&accepted),
            "{entry:?} accepted {accepted} inputs"
        );
    }
    assert_eq!(failures, [""; 0]);
}

/// A seed that is refused, for example after a change of format, would leave the fuzzer at the first check.
#[cfg(not(target_family = "wasm"))]
#[test]
fn the_fuzz_seeds_are_accepted() {
    let folder = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../../core/fuzz/document-seeds"
    );
    for (selector, entry) in (0..).zip(ENTRIES) {
        let name = format!("{entry:?}")
            .to_lowercase()
            .replace('(', "-")
            .replace(')', "");
        let file = format!("{folder}/{name}.bin");
        let current = input(selector, &honest(entry, &mut Random::new(selector.into())));
        // The stored seeds stay valid in an older encoding, so they cannot show that `feed` lacks a new one.
        assert!(feed(&current), "{entry:?}");
        if std::env::var_os("WRITE_FUZZ_SEEDS").is_some() {
            std::fs::write(&file, current).unwrap();
        }
        assert!(feed(&std::fs::read(&file).unwrap()), "{file}");
    }
}
