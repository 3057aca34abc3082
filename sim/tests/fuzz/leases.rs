//! Runs in which a follower is tempted to vote during its leader's lease. Random seeds do not reach them.

use quorate_sim::fuzz::run;
use quorate_sim::{Mutant, Scenario};

#[test]
fn a_lease_survives_a_refusal_and_a_restart() {
    let scenarios = [
        include_str!("vote-after-refusal.json"),
        include_str!("campaign-after-restart.json"),
    ];
    for json in scenarios {
        let outcome = run(&Scenario::parse(json).unwrap(), Mutant::NONE).unwrap();
        assert_eq!((outcome.violation, outcome.loss), (None, None), "{json}");
    }
}
