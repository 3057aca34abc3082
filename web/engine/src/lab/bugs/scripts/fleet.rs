//! Scripts in which the load rises and falls, so that workers leave and return.

use quorate_autoscale::{Bounds, Guards, Policy, Strategy, Threshold, ThresholdSettings};
use quorate_base::Micros;
use quorate_sim::{Action, Scenario};
use quorate_traces::LoadSpec;

use super::{N2, script};

/// Three voters and up to two workers follow a load with a period of 200 s.
fn following_the_load(actions: Vec<(u64, Action)>) -> Scenario {
    let settings = ThresholdSettings {
        cooldown: Micros::from_secs(20),
        ..ThresholdSettings::default()
    };
    let strategy = Strategy::Threshold(Threshold::new(settings).expect("the thresholds are valid"));
    let guards = Guards::within(Bounds::new(3, 5).expect("the bounds are in order"));
    let mut scenario = script(3, actions);
    scenario.autoscale = Policy::new(strategy, guards).expect("the policy is valid");
    scenario.until = Micros::from_secs(400);
    scenario.load = LoadSpec::Diurnal {
        low: 30,
        high: 450,
        period_s: 200,
    };
    scenario.service.startup = Micros::from_secs(2);
    scenario.raft.heartbeat_interval = Micros::from_millis(300);
    scenario.workload.client_operations_per_second_milli = 1_000;
    scenario.workload.set_operations_per_second_milli = 200;
    scenario
}

/// Workers are scaled in and ordered again.
pub(crate) fn two_peaks() -> Scenario {
    following_the_load(Vec::new())
}

/// Leadership changes after n5 has drained, but before it is switched off.
pub(crate) fn handover_during_removal() -> Scenario {
    following_the_load(vec![(187_500, Action::Transfer { node: N2 })])
}
