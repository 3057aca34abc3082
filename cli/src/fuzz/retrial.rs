//! Failures of a campaign that is taken up again: does the program still fail?
//!
//! Between two runs of a campaign bugs are fixed, and a later version may draw another scenario from a
//! seed. So what is tried is the scenario that was written down, and what it no longer breaks is news, too.

use std::collections::BTreeMap;

use quorate_sim::fuzz::{Campaign, Failure as Known, Outcome, Signature, campaign_scenario, run};
use quorate_sim::{Mutant, Scenario};

use super::folder::Folder;
use crate::failure::Failure;
use crate::interrupt;

/// What became of the failures that were known.
#[derive(Debug, Default)]
pub(super) struct Retrial {
    /// What fails no more.
    pub(super) fixed: Vec<(Signature, Known)>,
    /// Scenarios that were seen to fail, by the name of the failure, with its seed at that time.
    failing: BTreeMap<String, (u64, Scenario)>,
}

impl Retrial {
    /// Runs the scenarios of all known failures, until there is an interruption.
    pub(super) fn of(
        folder: &Folder,
        campaign: &mut Campaign,
        mutant: Mutant,
    ) -> Result<Self, Failure> {
        let known: Vec<(Signature, Known)> = (campaign.by_seed().into_iter())
            .map(|(signature, failure)| (signature, failure.clone()))
            .collect();
        let mut retrial = Self::default();
        for (signature, failure) in known {
            if interrupt::happened() {
                break;
            }
            let mut scenarios = folder.scenarios(&signature);
            if scenarios.is_empty() {
                scenarios.push(campaign_scenario(campaign.model, failure.seed));
            }
            let (scenario, outcome) = try_all(scenarios, &failure, mutant)?;
            let found = outcome
                .violation
                .as_ref()
                .map(quorate_sim::fuzz::Violation::signature);
            match campaign.retried(&signature.id(), &outcome) {
                None => {
                    let failing = (failure.seed, scenario);
                    retrial.failing.insert(signature.id(), failing);
                }
                Some(fixed) => {
                    if let Some(other) = found {
                        folder.write_failure(&other, &scenario)?;
                        folder.write_campaign(campaign)?;
                        let failing = (failure.seed, scenario);
                        retrial.failing.insert(other.id(), failing);
                    }
                    retrial.fixed.push((signature, fixed));
                }
            }
        }
        if !retrial.fixed.is_empty() {
            folder.write_campaign(campaign)?;
        }
        Ok(retrial)
    }

    /// A scenario that shows a failure: the one that was tried, unless a lower seed was found since.
    pub(super) fn scenario(
        &self,
        campaign: &Campaign,
        signature: &Signature,
        seed: u64,
    ) -> Scenario {
        let tried = self.failing.get(&signature.id());
        let tried = tried.filter(|(tried, _)| *tried == seed);
        tried.map_or_else(
            || campaign_scenario(campaign.model, seed),
            |(_, scenario)| scenario.clone(),
        )
    }
}

/// The first scenario in which the failure shows; if there is none, the first.
fn try_all(
    scenarios: Vec<Scenario>,
    failure: &Known,
    mutant: Mutant,
) -> Result<(Scenario, Outcome), Failure> {
    let mut first = None;
    for scenario in scenarios {
        let outcome = run(&scenario, mutant).map_err(Failure::SetUp)?;
        let found = outcome.violation.as_ref();
        let fails = found.is_some_and(|found| found.invariant == failure.violation.invariant);
        if fails {
            return Ok((scenario, outcome));
        }
        first.get_or_insert((scenario, outcome));
    }
    Ok(first.expect("there is a scenario to try"))
}
