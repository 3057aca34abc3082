//! The digest of one fixed scenario, the same natively, in Node and in a browser.

use quorate_sim::{Recording, World, presets};

use super::test;

#[path = "../recorded/mod.rs"]
mod recorded;

/// The first minute of the bad network, with loss, duplicates, crashes and set operations.
fn fixed_run() -> World {
    let scenario = presets::find("bad-network").unwrap().scenario;
    let mut world = World::new(scenario, None, Recording::Off).unwrap();
    while world.next_time().is_some_and(|at| at.as_secs() < 60) {
        world.step();
    }
    world
}

/// The same seed gives the same run on every platform.
#[test]
pub fn the_digest_of_the_fixed_run_is_the_same_everywhere() {
    let world = fixed_run();
    let broken = world
        .invariants()
        .into_iter()
        .find_map(|invariant| invariant.witness);
    assert_eq!(broken, None);
    recorded::assert_unchanged("bad-network/events", world.events());
    recorded::assert_unchanged("bad-network/digest", world.digest());
}
