//! Seeded simulation of groups whose disks are wiped or damaged, amid crashes, partitions and replacements.
//!
//! The nodes run the production `Raft`, `Roster` and journal format. To run more seeds, set `DISK_SEEDS`.

mod node;
mod oracle;
mod world;

use self::node::Flaw;
use self::oracle::Violation;
use self::world::World;

#[test]
fn no_seed_loses_a_commit_or_excludes_a_healthy_node() {
    let seeds = std::env::var("DISK_SEEDS").map_or(60, |seeds| seeds.parse().unwrap());
    let mut replaced = 0;
    for seed in 0..seeds {
        let result = World::new(seed, None).run();
        replaced += result.unwrap_or_else(|violation| panic!("seed {seed}: {violation:?}"));
    }
    assert!(replaced >= seeds, "only {replaced} disks were lost");
}

#[test]
fn a_host_that_skips_any_duty_loses_a_commit() {
    for flaw in [
        Flaw::NoRoster,
        Flaw::TrustsLeader,
        Flaw::NoGossip,
        Flaw::ForgetsRoster,
        Flaw::NoSeal,
    ] {
        let loses = |seed: &u64| {
            matches!(
                World::new(*seed, Some(flaw)).run(),
                Err(Violation::LostCommit)
            )
        };
        let seed = (0..2_000).find(loses);
        println!("{flaw:?}: seed {seed:?}");
        assert!(seed.is_some(), "the oracle missed {flaw:?}");
    }
}
