//! Answers to greetings, and states to be reconciled with, with one or two fields changed.

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{
    Answer, AnswerError, ApplyError, Layout, PathRef, ReplicaId, Replicated, Store, Update,
};
use quorate_testing::scaled;

use super::messages::unmanaged;
use super::{mutation, sound};

const SEEDS: u64 = 2_000;

/// A type that everything fits into.
#[derive(Clone, Debug)]
struct Anything(Store);

impl Layout for Anything {
    const EVENT: &'static str = "anything";

    fn fits(_: PathRef<'_>, _: &[u8]) -> bool {
        true
    }
}

impl Replicated for Anything {
    fn store(&self) -> &Store {
        &self.0
    }

    fn store_mut(&mut self) -> &mut Store {
        &mut self.0
    }
}

/// Changes one field of an answer.
fn change(random: &mut Random, answer: &mut Answer) {
    match random.below(8) {
        0 => answer.content = mutation::number(random),
        1 => {
            answer.follows.pop();
        }
        2 => answer.follows.push(Some(Micros(mutation::number(random)))),
        _ => match &mut answer.update {
            Update::Delta(delta) => mutation::delta(random, delta),
            Update::Full(full) => mutation::full(random, full),
        },
    }
}

#[test]
fn a_changed_answer_is_refused_or_leaves_a_sound_state() {
    let mut accepted = 0;
    for seed in 0..scaled(SEEDS) {
        let mut random = Random::new(seed);
        let [source, before] = unmanaged(&mut random);
        let Some(mut answer) = source.answer(&before.greeting()) else {
            continue;
        };
        for _ in 0..random.index(3) {
            change(&mut random, &mut answer);
        }
        let hint = format!("seed {seed}, {answer:?}");
        let mut after = Anything(before.clone());
        match after.accept(&answer) {
            Ok(_) => {
                accepted += 1;
                sound::use_up(after.0, &mut random, &hint);
            }
            Err(AnswerError::Refused(ApplyError::OwnEventsAhead { .. })) => {
                sound::is_unchanged(&before, &after.0, &hint);
            }
            Err(_) => assert_eq!(after.0, before, "{hint}"),
        }
    }
    assert!(accepted > scaled(SEEDS) / 4, "{accepted}");
}

#[test]
fn a_changed_state_is_not_reconciled_with_or_leaves_a_sound_state() {
    for seed in 0..scaled(SEEDS) {
        let mut random = Random::new(seed);
        let [source, before] = unmanaged(&mut random);
        let mut full = source.full_state();
        for _ in 0..random.index(3) {
            mutation::full(&mut random, &mut full);
        }
        let hint = format!("seed {seed}, {full:?}");
        let mut after = Anything(before.clone());
        let replica = ReplicaId::fresh(NodeId(77), seed.to_le_bytes());
        match after.reconcile(Micros(10), replica, &full) {
            Ok(()) => {
                assert_eq!(after.0.replica(), replica, "{hint}");
                sound::use_up(after.0, &mut random, &hint);
            }
            Err(_) => assert_eq!(after.0, before, "{hint}"),
        }
    }
}
