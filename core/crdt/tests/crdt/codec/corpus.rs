//! One of every encoded value of the CRDTs, with its committed bytes.

use quorate_base::Micros;
use quorate_base::codec::Kind;
use quorate_crdt::{Answer, Delta, FullState, Greeting, Path, Store, VersionVector, Write};

use super::damage::Sample;
use super::stores::{A, B, store_after_a_close, stores};

/// A store that was shown an event of its own that it never made.
fn superseded_store() -> Store {
    let [mut store, mut other] = [A, A].map(Store::new);
    for store in [&mut store, &mut other] {
        let write = Write::Put([].into());
        store.record(Micros(1), &Path::of(["e"]), write).unwrap();
    }
    let write = Write::Put([].into());
    other.record(Micros(2), &Path::of(["f"]), write).unwrap();
    let mut witness = Store::new(B);
    witness.apply_full(&other.full_state()).unwrap();
    store.apply_full(&witness.full_state()).unwrap_err();
    assert!(store.is_superseded());
    store
}

/// The whole corpus.
pub fn samples() -> Vec<Sample> {
    let [a, b] = stores();
    let delta = b.delta_since(&VersionVector::from_iter([(A, 15)])).unwrap();
    let mut samples = vec![
        image(
            "image-empty",
            &Store::new(A),
            include_bytes!("fixtures/image-empty.bin"),
        ),
        image("image", &a, include_bytes!("fixtures/image.bin")),
        image(
            "image-closed",
            &store_after_a_close(),
            include_bytes!("fixtures/image-closed.bin"),
        ),
        image(
            "image-superseded",
            &superseded_store(),
            include_bytes!("fixtures/image-superseded.bin"),
        ),
        Sample {
            name: "delta",
            kind: Kind::Delta,
            bytes: delta.encode(),
            committed: include_bytes!("fixtures/delta.bin"),
            again: Box::new(|bytes| Some(Delta::decode(bytes).ok()?.encode())),
        },
        Sample {
            name: "full-state",
            kind: Kind::FullState,
            bytes: a.full_state().encode(),
            committed: include_bytes!("fixtures/full-state.bin"),
            again: Box::new(|bytes| Some(FullState::decode(bytes).ok()?.encode())),
        },
    ];
    samples.extend(greeting_and_answers(&a, &b));
    samples
}

/// A greeting, and what two stores answer to it: news, and everything.
fn greeting_and_answers(store: &Store, other: &Store) -> [Sample; 3] {
    let greeting = other.greeting();
    let answer = |name, committed, answer: Option<Answer>| Sample {
        name,
        kind: Kind::Sync,
        bytes: answer.unwrap().encode(),
        committed,
        again: Box::new(|bytes| Some(Answer::decode(bytes).ok()?.encode())),
    };
    [
        Sample {
            name: "greeting",
            kind: Kind::Sync,
            bytes: greeting.encode(),
            committed: include_bytes!("fixtures/greeting.bin"),
            again: Box::new(|bytes| Some(Greeting::decode(bytes).ok()?.encode())),
        },
        answer(
            "answer-delta",
            include_bytes!("fixtures/answer-delta.bin"),
            store.answer(&greeting),
        ),
        answer(
            "answer-full",
            include_bytes!("fixtures/answer-full.bin"),
            store.answer(&Store::new(B).greeting()),
        ),
    ]
}

fn image(name: &'static str, store: &Store, committed: &'static [u8]) -> Sample {
    Sample {
        name,
        kind: Kind::Image,
        bytes: store.encode(),
        committed,
        again: Box::new(|bytes| Some(Store::decode(bytes).ok()?.encode())),
    }
}
