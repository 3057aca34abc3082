//! The digest of one fixed scenario, the same natively, in Node and in a browser.

use quorate_sim::measure::{Change, Subject, run};
use quorate_sim::{Recording, Scenario, World, presets};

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

/// The consumers' test of `Simulation.measure` compares with the same values, in millionths of each unit.
#[test]
pub fn the_measurements_of_a_seed_are_the_same_everywhere() {
    let changes = [Change::new("/network/loss_permille", "10%")];
    for subject in Subject::ALL {
        let scenario = subject.prepare(&subject.scenario(), &changes).unwrap();
        let run = run(
            subject,
            Scenario {
                seed: 7,
                ..scenario
            },
            None,
        )
        .unwrap();
        for (measure, value) in subject.measures().iter().zip(run.values) {
            let millionths = format!("{:.0}", value * 1e6).parse().unwrap();
            recorded::assert_unchanged(&format!("measure/{}", measure.name()), millionths);
        }
    }
}
