//! Random histories: the twins are compared after every step, and after all met.

use quorate_base::Random;
use quorate_crdt::Replicated;
use quorate_testing::scaled;

use super::twins::{ELEMENTS, Step, World};

/// Histories per test.
const HISTORIES: u64 = 1_000;

fn draw(random: &mut Random, replicas: usize) -> Step {
    let at = random.index(replicas);
    let element = u32::try_from(random.below(u64::from(ELEMENTS))).unwrap();
    // Another one: to merge with oneself is nothing.
    let to = (at + 1 + random.index(replicas - 1)) % replicas;
    match random.below(17) {
        0..=4 => Step::Add(at, element),
        5..=7 => Step::Remove(at, element),
        8 => Step::Clear(at),
        9..=11 => Step::Merge(at, to),
        12..=15 => Step::Delta(at, to),
        _ => Step::Prune(at),
    }
}

/// Histories of 12 to 30 steps each.
fn check(replicas: u64) {
    for seed in 0..scaled(HISTORIES) {
        let mut random = Random::new(seed);
        let mut world = World::new(replicas);
        let mut steps = Vec::new();
        for _ in 0..12 + random.index(19) {
            steps.push(draw(&mut random, world.twins.len()));
            world.step(*steps.last().unwrap());
            if let Some(difference) = world.difference() {
                panic!("seed {seed}: {difference}, after {steps:?}");
            }
        }
        world.heal();
        if let Some(difference) = world.difference() {
            panic!("seed {seed}: {difference}, after all met, after {steps:?}");
        }
        let first = world.twins[0].ours.store().encode_state();
        for twin in &world.twins {
            let state = twin.ours.store().encode_state();
            assert_eq!(state, first, "seed {seed}: not converged after {steps:?}");
        }
    }
}

#[test]
fn three_replicas_show_the_same_in_both_sets() {
    check(3);
}

#[test]
fn four_replicas_show_the_same_in_both_sets() {
    check(4);
}
