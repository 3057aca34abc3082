//! A seed sweep: the plan that goes to each worker, and the job that a worker runs.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate::Micros;
use quorate_sim::load::{LoadSpec, Trace};
use quorate_sim::seeds::measure;
use quorate_sim::{Mutant, Scenario};

use crate::protocol::builder::{Plan, Trial};

/// The plan for a valid scenario. The trace is left out unless the scenario uses one.
pub(crate) fn plan(
    scenario: &Scenario,
    trace: Option<&Trace>,
    mutant: Mutant,
    duration: Micros,
) -> Plan {
    let trace = trace.filter(|_| matches!(scenario.load, LoadSpec::Trace(_)));
    Plan {
        scenario: scenario.to_fragment(),
        trace: trace.map(|trace| URL_SAFE_NO_PAD.encode(trace.encode())),
        rule: (mutant != Mutant::NONE).then(|| mutant.name()),
        duration,
    }
}

/// Runs one seed of a plan.
pub fn run(plan: &Plan, seed: u64) -> Trial {
    const VALID: &str = "the engine makes only valid plans";
    let mut scenario = Scenario::from_fragment(&plan.scenario).expect(VALID);
    scenario.seed = seed;
    // The link keeps the full length, so that the run can continue in the laboratory.
    let address = scenario.to_fragment();
    scenario.until = plan.duration;
    let trace = plan.trace.as_ref().map(|text| {
        let bytes = URL_SAFE_NO_PAD.decode(text).expect(VALID);
        Arc::new(Trace::decode("", &bytes).expect(VALID))
    });
    let mutant = plan.rule.as_deref().and_then(Mutant::find);
    let measurement = measure(scenario, trace.as_ref(), mutant.unwrap_or_default());
    Trial {
        measurement: measurement.expect(VALID),
        address,
    }
}
