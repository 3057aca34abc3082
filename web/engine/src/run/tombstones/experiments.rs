//! The runs that the panel of tombstones opens. Each keeps the current pruning settings unless it replaces them.

use quorate::Micros;
use quorate_sim::{Action, PruneSpec, Scenario, presets};

use crate::protocol::tombstones::Experiment;
use crate::run::Engine;
use crate::run::first_look::Opening;
use crate::speed::Speed;
use crate::tab::Tab;

/// The longest time that the user should have to watch an experiment.
const WATCHING: Micros = Micros::from_secs(16);

impl Engine {
    /// Opens an experiment.
    pub(in crate::run) fn enter_experiment(&mut self, experiment: Experiment) {
        let lab = self.driver.lab();
        let (now, prune) = (lab.now(), lab.scenario().sets.prune.clone());
        let (scenario, opening) = match experiment {
            Experiment::Churn => churn(prune),
            Experiment::LongPartition => long_partition(prune),
            Experiment::Settings(settings) => {
                self.reopen(|scenario| {
                    let mut scenario = scenario.clone();
                    let prune = &mut scenario.sets.prune;
                    prune.interval = settings.interval;
                    prune.stability_threshold = settings.age_limit;
                    prune.max_tombstones = settings.max_tombstones;
                    scenario
                });
                return self.driver.seek(now);
            }
        };
        self.enter_at(scenario, &opening);
    }
}

/// A minute of random writes to a thousand elements, then silence.
fn churn(prune: PruneSpec) -> (Scenario, Opening) {
    let mut scenario = base(prune);
    scenario.name = "Thousands of removals".into();
    scenario.actions.clear();
    scenario.until = Micros::from_secs(80);
    scenario.workload.set_operations_per_second_milli = 250_000;
    scenario.workload.elements = 1_000;
    scenario.workload.until = Micros::from_secs(60);
    let opening = opening(Micros::ZERO, scenario.until);
    (scenario, opening)
}

/// The preset, with a partition that lasts until the tombstone of milk has been pruned by age.
fn long_partition(prune: PruneSpec) -> (Scenario, Opening) {
    let wait = prune.stability_threshold + prune.interval;
    let mut scenario = base(prune);
    let (mut cut, mut healed) = (Micros::ZERO, Micros::ZERO);
    for timed in &mut scenario.actions {
        match timed.action {
            Action::Partition { .. } => cut = timed.at,
            Action::Remove { .. } => healed = timed.at + wait + Micros::from_secs(1),
            Action::Heal => timed.at = healed,
            _ => {}
        }
    }
    scenario.until = scenario.until.max(healed + Micros::from_secs(60));
    (scenario, opening(cut - Micros::from_millis(500), healed))
}

fn base(prune: PruneSpec) -> Scenario {
    let preset = presets::find("tombstones").expect("the preset is built in");
    let mut scenario = preset.scenario;
    scenario.sets.prune = prune;
    scenario
}

/// Opens at `from`, at the lowest speed that reaches `to` in time.
fn opening(from: Micros, to: Micros) -> Opening {
    Opening {
        speed: Speed::to_show(to - from, WATCHING),
        tab: Tab::Tombstones,
        at: from,
    }
}
