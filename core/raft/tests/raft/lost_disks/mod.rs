//! Seeded simulation of groups whose disks are wiped or damaged, amid crashes, partitions and replacements.
//!
//! The nodes run the production `Raft`, `Roster` and journal format.

mod node;
mod oracle;
mod world;

use quorate_testing::{catch_bug, scaled};

use self::node::Flaw;
use self::oracle::Violation;
use self::world::World;

#[test]
fn no_seed_loses_a_commit_or_excludes_a_healthy_node() {
    let seeds = scaled(60);
    let mut replaced = 0;
    for seed in 0..seeds {
        let result = World::new(seed, None).run();
        replaced += result.unwrap_or_else(|violation| panic!("seed {seed}: {violation:?}"));
    }
    assert!(replaced >= seeds, "only {replaced} disks were lost");
}

#[test]
fn a_host_that_skips_any_duty_loses_a_commit() {
    for (flaw, recorded) in [
        (Flaw::NoRoster, 10),
        (Flaw::TrustsLeader, 476),
        (Flaw::NoGossip, 154),
        (Flaw::ForgetsRoster, 45),
        (Flaw::NoSeal, 26),
    ] {
        let loses = |seed| {
            matches!(
                World::new(seed, Some(flaw)).run(),
                Err(Violation::LostCommit)
            )
        };
        let seed = catch_bug(flaw, recorded, 0..2_000, |seed| loses(seed).then_some(seed));
        assert!(seed.is_some(), "the oracle missed {flaw:?}");
    }
}
