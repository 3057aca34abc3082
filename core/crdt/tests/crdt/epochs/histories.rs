//! Random histories of stores under a membership log, held against the oracle after every step.

use quorate_base::Random;
use quorate_testing::{is_full, sampled, scaled};

use super::cluster::Crashes;
use super::heal::heal;
use super::test;
use super::world::{Step, Tally, World};

/// A step that changes nothing in the log.
pub fn draw_exchange(random: &mut Random) -> Step {
    let mut small = |bound| random.index(bound);
    match small(16) {
        0..=2 => Step::Add(small(4), draw_element(small(3))),
        3 => Step::Append(small(4), draw_element(small(3))),
        4..=5 => Step::Remove(small(4), draw_element(small(3))),
        6 => Step::Clear(small(4)),
        7..=8 => Step::SendDelta(small(4), small(4)),
        9..=10 => Step::SendBatch(small(4), small(4), small(4)),
        11 => Step::SendFull(small(4)),
        12 => Step::Prune(small(4), small(3)),
        _ => Step::Deliver(small(64), small(4)),
    }
}

/// A step drawn from a generator.
pub fn draw(random: &mut Random) -> Step {
    let mut small = |bound| random.index(bound);
    match small(66) {
        0..=5 => Step::Add(small(4), draw_element(small(3))),
        6 => Step::Append(small(4), draw_element(small(3))),
        7..=9 => Step::Remove(small(4), draw_element(small(3))),
        10 => Step::Clear(small(4)),
        11..=12 => Step::Prune(small(4), small(3)),
        13..=15 => Step::Persist(small(4)),
        16 => Step::Crash(small(4)),
        17 if small(2) == 0 => Step::CrashForGood(small(4)),
        17..=19 => Step::StartAnew(small(4)),
        20..=22 => Step::SendDelta(small(4), small(4)),
        23..=24 => Step::SendFull(small(4)),
        25..=28 => Step::Deliver(small(64), small(4)),
        29..=33 => Step::Sync(small(4), small(4)),
        34..=35 => Step::Advance(small(4)),
        36..=38 => Step::Round(draw_set(small(8))),
        39..=43 => Step::Round(draw_few(small(8))),
        44 => Step::Fence(small(4)),
        45..=47 => Step::GoOnWithout(draw_few(small(8))),
        48 => Step::Propose(small(4)),
        49 => Step::Close(small(3)),
        50..=54 => Step::CloseAll(draw_set(small(8))),
        55..=56 => Step::Expire(small(4)),
        57..=60 => Step::Request(small(4)),
        61..=62 => Step::Repeat(small(16)),
        63 => Step::Report(small(4)),
        64 => Step::Hear(small(16)),
        _ => Step::Heal,
    }
}

/// Some steps that belong together: a replica lives on, perhaps twice, and is let in by hand. By the
/// ordinary means a request names all that its replica holds, so that the answer seldom fails.
fn draw_a_return(random: &mut Random) -> Vec<Step> {
    let (at, by) = (random.index(4), random.index(4));
    let mut steps = Vec::new();
    for _ in 0..random.index(3) {
        let element = draw_element(random.index(3));
        steps.extend([Step::CrashForGood(at), Step::Add(at, element)]);
        steps.push(Step::Persist(at));
    }
    steps.push(Step::LetIn(at, by));
    steps
}

/// All four, or those on one side of a partition.
fn draw_set(index: usize) -> usize {
    [
        0b1111, 0b1111, 0b0011, 0b1100, 0b0111, 0b1110, 0b1011, 0b0110,
    ][index]
}

/// One side of a partition, however small.
fn draw_few(index: usize) -> usize {
    [
        0b0001, 0b0010, 0b0011, 0b0110, 0b1100, 0b1001, 0b0111, 0b1110,
    ][index]
}

fn draw_element(index: usize) -> u8 {
    u8::try_from(index).unwrap()
}

/// Runs fixed histories of one kind and adds up what happened.
fn run(seeds: core::ops::Range<u64>, members: usize, strangers: usize, crashes: Crashes) -> Tally {
    let mut sum = Tally::default();
    for seed in sampled(seeds) {
        let mut random = Random::new(seed);
        let mut world = World::new(members, strangers, crashes);
        for _ in 0..160 {
            world.step(draw(&mut random));
        }
        heal(&mut world.cluster);
        sum.add(world.tally);
    }
    sum
}

/// The world after so many steps of a log that stands still.
pub fn after_exchanges(seed: u64, members: usize, steps: usize) -> World {
    let mut random = Random::new(seed);
    let mut world = World::new(members, 0, Crashes::EndTheId);
    (0..steps).for_each(|_| world.step(draw_exchange(&mut random)));
    world
}

/// 64 fixed histories in which nothing happens but writes and messages, whole and in parts.
#[test]
pub fn histories_of_members_that_stay_agree_with_the_oracle() {
    for seed in 0..scaled(32) {
        heal(&mut after_exchanges(seed, 3, 60).cluster);
        heal(&mut after_exchanges(seed, 4, 60).cluster);
    }
}

/// 64 fixed histories of machines that send only what their disks have.
#[test]
pub fn histories_that_persist_before_they_expose_agree_with_the_oracle() {
    let mut tally = run(0..16, 3, 0, Crashes::KeepTheId);
    tally.add(run(16..32, 3, 1, Crashes::KeepTheId));
    tally.add(run(32..64, 4, 0, Crashes::KeepTheId));
    if is_full() {
        tally.check();
    }
}

/// 64 fixed histories of machines that send at once, and have another id after a crash.
#[test]
pub fn histories_in_which_every_crash_ends_an_id_agree_with_the_oracle() {
    let mut tally = run(64..80, 3, 0, Crashes::EndTheId);
    tally.add(run(80..96, 3, 1, Crashes::EndTheId));
    tally.add(run(96..128, 4, 0, Crashes::EndTheId));
    if is_full() {
        tally.check();
    }
}

/// 64 fixed histories of replicas that are let in by a table that knows less than they hold: they find
/// out, change nothing, and are well once they have asked for themselves.
#[test]
pub fn histories_in_which_a_table_lets_in_too_early_agree_with_the_oracle() {
    let mut tally = Tally::default();
    for seed in sampled(128..192) {
        let mut random = Random::new(seed);
        let crashes = [Crashes::KeepTheId, Crashes::EndTheId][random.index(2)];
        let mut world = World::new(3, 1, crashes);
        for _ in 0..100 {
            if random.chance(150) {
                let steps = draw_a_return(&mut random).into_iter();
                steps.for_each(|step| world.step(step));
            } else {
                world.step(draw(&mut random));
            }
        }
        heal(&mut world.cluster);
        tally.add(world.tally);
    }
    assert!(
        !is_full() || (tally.unsettled > 0 && tally.unlisted > 0),
        "{tally:?}"
    );
}
