//! Builds the experiments of the Tombstones panel: a run with many removals, or the current run with other pruning
//! settings.

use quorate_base::Micros;
use quorate_sim::{PruneSpec, Scenario, presets};

use super::first_look::Opening;
use crate::lab::protocol::tombstones::Settings;
use crate::shared::speed::Speed;
use crate::shared::subject::Subject;

/// The longest time that the user should have to watch an experiment.
const MAX_WATCH_TIME: Micros = Micros::from_secs(16);

/// The scenario with these pruning settings.
pub(crate) fn with_pruning(scenario: &Scenario, settings: &Settings) -> Scenario {
    let mut scenario = scenario.clone();
    let prune = &mut scenario.sets.prune;
    prune.interval = settings.interval;
    prune.stability_threshold = settings.age_limit;
    prune.max_tombstones = settings.max_tombstones;
    scenario
}

/// A minute of random writes to a thousand elements, followed by 20 idle seconds, with the given pruning settings.
pub(crate) fn churn(prune: PruneSpec) -> (Scenario, Opening) {
    let preset = presets::find("tombstones").expect("the preset is built in");
    let mut scenario = preset.scenario;
    scenario.sets.prune = prune;
    scenario.name = "Thousands of removals".into();
    scenario.actions.clear();
    scenario.until = Micros::from_secs(80);
    scenario.workload.set_operations_per_second_milli = 250_000;
    scenario.workload.elements = 1_000;
    scenario.workload.until = Micros::from_secs(60);
    let opening = Opening {
        speed: Speed::to_show(scenario.until, MAX_WATCH_TIME),
        subject: Subject::Tombstones,
        at: Micros::ZERO,
    };
    (scenario, opening)
}
