//! Collects the results of many fuzzing runs into a few distinct failures.
//!
//! Threads finish in any order, and a campaign may be interrupted and resumed. The result must not depend on either, so
//! among failures with the same signature the one with the lowest seed is kept.

use std::collections::BTreeMap;

use quorate_base::Micros;
use serde::{Deserialize, Serialize};

use super::outcome::{Outcome, Signature, Violation};
use super::ranges::Ranges;
use super::record::RunRecord;
use super::swarm::Model;
use crate::fault_model::Assumption;
use crate::situation::Situations;

/// The state of a fuzzing campaign: the seeds run so far and the failures found. Save it to resume the campaign.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Campaign {
    /// The version of this format: 1.
    pub version: u32,
    /// The mutant's name.
    pub mutant: String,
    /// Whether the scenarios include faults outside the fault model.
    #[serde(default)]
    pub model: Model,
    /// The seeds that were run.
    pub done: Ranges,
    /// The total number of events in all runs.
    pub events: u64,
    /// The total simulated time of all runs.
    pub simulated: Micros,
    /// How many runs failed.
    pub failed: u64,
    /// The distinct failures, keyed by the ID of their signature.
    pub failures: BTreeMap<String, Failure>,
    /// The number of runs that ended in an expected loss. These do not count as failures.
    #[serde(default)]
    pub lost: u64,
    /// The expected losses, counted by assumption and invariant.
    #[serde(default)]
    pub losses: Vec<LossTally>,
}

/// The number of fuzzing runs in which one invariant was violated as expected, because a fault broke one assumption of
/// the fault model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LossTally {
    /// The assumption that broke.
    pub assumption: Assumption,
    /// The name of the invariant that was violated as a result.
    pub invariant: String,
    /// The lowest seed that shows this loss.
    pub seed: u64,
    /// The number of runs that ended in this loss.
    pub runs: u64,
}

/// A distinct failure of a fuzzing campaign, with the lowest seed that reproduces it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Failure {
    /// The lowest seed that reproduces the failure.
    pub seed: u64,
    /// The number of runs that failed with the same signature.
    pub runs: u64,
    /// The violation in the run with the lowest seed.
    pub violation: Violation,
}

/// Whether a run that was added to a fuzzing campaign found something new: an unknown failure, or a lower seed for a
/// known one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Discovery {
    /// The run changed at most the campaign's counters.
    Nothing,
    /// The run found a new failure, or a lower seed for a known failure.
    Failure,
}

/// The version of the format.
const VERSION: u32 = 1;

impl Campaign {
    /// Creates an empty fuzzing campaign for the injected bug named `mutant` and the given fault model.
    pub fn new(mutant: &str, model: Model) -> Self {
        Self {
            version: VERSION,
            mutant: mutant.into(),
            model,
            ..Self::default()
        }
    }

    /// Parses a saved campaign, so that you can resume it.
    ///
    /// # Errors
    ///
    /// Returns a message if the text is not a campaign in JSON, or has an unsupported version.
    pub fn parse(json: &str) -> Result<Self, String> {
        let campaign: Self = serde_json::from_str(json).map_err(|error| error.to_string())?;
        if campaign.version != VERSION {
            return Err(format!("unsupported campaign version {}", campaign.version));
        }
        Ok(campaign)
    }

    /// Serializes the campaign as JSON.
    pub fn to_json(&self) -> String {
        serde_json::to_string_pretty(self).expect("plain data has a JSON form")
    }

    /// Adds the outcome of the run with the random seed `seed` to this fuzzing campaign, and returns whether the list
    /// of failures changed. Recording a seed again has no effect.
    pub fn record(&mut self, seed: u64, outcome: &Outcome) -> Discovery {
        self.add(&RunRecord::new(seed, outcome, Situations::default()))
    }

    /// Adds the stored result of one run to this fuzzing campaign, like [`record`](Self::record), and returns whether
    /// the list of failures changed.
    pub fn add(&mut self, run: &RunRecord) -> Discovery {
        let seed = run.seed;
        if self.done.contains(seed) {
            return Discovery::Nothing;
        }
        self.done.insert(seed);
        self.events += run.events;
        self.simulated = self.simulated + run.simulated;
        if let Some((assumption, invariant)) = &run.loss {
            self.record_loss(seed, *assumption, invariant);
        }
        let Some(violation) = &run.violation else {
            return Discovery::Nothing;
        };
        self.record_failure(seed, violation)
    }

    fn record_failure(&mut self, seed: u64, violation: &Violation) -> Discovery {
        self.failed += 1;
        let id = violation.signature().id();
        let found = Failure {
            seed,
            runs: 1,
            violation: violation.clone(),
        };
        match self.failures.get_mut(&id) {
            None => {
                self.failures.insert(id, found);
                Discovery::Failure
            }
            Some(known) => {
                known.runs += 1;
                if seed > known.seed {
                    return Discovery::Nothing;
                }
                known.seed = seed;
                known.violation = found.violation;
                Discovery::Failure
            }
        }
    }

    /// Updates the known failure `id` with the outcome of running its scenario again on the current program.
    ///
    /// If the same invariant is still violated, or `id` is unknown, this changes nothing and returns `None`. Otherwise
    /// the failure is fixed: it is removed and returned, and its runs no longer count as failed. A violation of another
    /// invariant is recorded as a separate failure.
    pub fn retried(&mut self, id: &str, outcome: &Outcome) -> Option<Failure> {
        let known = self.failures.get(id)?;
        let found = outcome.violation.as_ref();
        if found.is_some_and(|found| found.invariant == known.violation.invariant) {
            return None;
        }
        let fixed = self.failures.remove(id)?;
        self.failed = self.failed.saturating_sub(fixed.runs);
        if let Some(violation) = found {
            self.record_failure(fixed.seed, violation);
        }
        Some(fixed)
    }

    /// Counts an expected loss. The tallies stay sorted by assumption and invariant.
    fn record_loss(&mut self, seed: u64, assumption: Assumption, invariant: &str) {
        self.lost += 1;
        let key = |tally: &LossTally| (tally.assumption, tally.invariant.clone());
        let position = self
            .losses
            .binary_search_by_key(&(assumption, invariant.into()), key);
        match position {
            Ok(known) => {
                let tally = &mut self.losses[known];
                tally.runs += 1;
                tally.seed = tally.seed.min(seed);
            }
            Err(position) => {
                let tally = LossTally {
                    assumption,
                    invariant: invariant.into(),
                    seed,
                    runs: 1,
                };
                self.losses.insert(position, tally);
            }
        }
    }

    /// Returns the distinct failures that this fuzzing campaign found, each with the signature of its cause, sorted by
    /// the random seed that reproduces it.
    pub fn by_seed(&self) -> Vec<(Signature, &Failure)> {
        let mut failures: Vec<_> = self
            .failures
            .values()
            .map(|failure| (failure.violation.signature(), failure))
            .collect();
        failures.sort_by_key(|(_, failure)| failure.seed);
        failures
    }
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;

    use super::*;
    use crate::fault_model::{Breach, Loss};
    use crate::fuzz::ExpectedLoss;

    fn outcome(witness: Option<&str>) -> Outcome {
        Outcome {
            events: 10,
            simulated: Micros(5),
            digest: 0,
            violation: witness.map(|witness| Violation {
                invariant: "Election Safety".into(),
                witness: witness.into(),
                at: Micros(3),
                event: 7,
            }),
            loss: None,
        }
    }

    fn lost(assumption: Assumption) -> Outcome {
        let broken = outcome(Some("n1 is back without its entry"));
        Outcome {
            loss: broken.violation.map(|violation| ExpectedLoss {
                breach: Breach {
                    assumption,
                    node: NodeId(1),
                    loss: Loss::Log,
                    at: Micros(2),
                    event: 6,
                },
                violation,
            }),
            violation: None,
            ..broken
        }
    }

    /// An expected loss is counted, but not as a failure.
    #[test]
    fn losses_are_counted_apart_whatever_the_order() {
        let runs = [
            (5, lost(Assumption::QuorumKeepsItsDisks)),
            (4, lost(Assumption::SyncedIsDurable)),
            (2, lost(Assumption::QuorumKeepsItsDisks)),
            (3, outcome(None)),
        ];
        let mut forwards = Campaign::new("none", Model::Outside);
        let mut backwards = Campaign::new("none", Model::Outside);
        for (seed, outcome) in &runs {
            assert_eq!(forwards.record(*seed, outcome), Discovery::Nothing);
        }
        for (seed, outcome) in runs.iter().rev() {
            backwards.record(*seed, outcome);
        }
        assert_eq!(forwards, backwards);
        assert_eq!((forwards.lost, forwards.failed), (3, 0));
        let tallies = forwards.losses.iter();
        let found: Vec<_> = tallies
            .map(|tally| (tally.assumption, tally.seed, tally.runs))
            .collect();
        assert_eq!(
            found,
            [
                (Assumption::SyncedIsDurable, 4, 1),
                (Assumption::QuorumKeepsItsDisks, 2, 2)
            ]
        );
        assert_eq!(Campaign::parse(&forwards.to_json()), Ok(forwards));
    }

    /// A campaign that was saved before losses were counted can be resumed.
    #[test]
    fn a_campaign_without_the_newer_fields_is_read() {
        let mut json: serde_json::Value =
            serde_json::from_str(&Campaign::new("none", Model::Inside).to_json()).unwrap();
        let fields = json.as_object_mut().unwrap();
        for newer in ["model", "lost", "losses"] {
            assert!(fields.remove(newer).is_some());
        }
        let read = Campaign::parse(&json.to_string());
        assert_eq!(read, Ok(Campaign::new("none", Model::Inside)));
    }

    /// If a bug is fixed before a campaign resumes, its failure is removed and any that it hid is recorded.
    #[test]
    fn a_failure_whose_scenario_passes_is_mended() {
        let mut campaign = Campaign::new("none", Model::Inside);
        for seed in [3, 5] {
            campaign.record(seed, &outcome(Some("n1 and n2 lead term 7")));
        }
        let id = campaign.by_seed()[0].0.id();
        let before = campaign.clone();
        let same = campaign.retried(&id, &outcome(Some("worded in another way")));
        assert_eq!((same, &campaign), (None, &before));

        let mut hidden = outcome(Some("a read is stale"));
        hidden.violation.as_mut().unwrap().invariant = "Linearizability".into();
        let fixed = campaign.retried(&id, &hidden).unwrap();
        assert_eq!((fixed.seed, fixed.runs), (3, 2));
        let found = campaign.by_seed()[0].1;
        assert_eq!(found.violation.invariant, "Linearizability");
        assert_eq!((found.seed, campaign.failed), (3, 1));

        let id = campaign.by_seed()[0].0.id();
        assert!(campaign.retried(&id, &outcome(None)).is_some());
        assert_eq!((campaign.failed, campaign.done.len()), (0, 2));
        assert_eq!(campaign.retried(&id, &outcome(None)), None);
    }

    #[test]
    fn what_is_found_does_not_depend_on_the_order() {
        let runs = [
            (3, outcome(Some("n1 and n2 lead term 7"))),
            (1, outcome(None)),
            (2, outcome(Some("n3 and n12 lead term 10"))),
            (4, outcome(Some("nobody leads"))),
        ];
        let mut forwards = Campaign::new("none", Model::Inside);
        let mut backwards = Campaign::new("none", Model::Inside);
        for (seed, outcome) in &runs {
            forwards.record(*seed, outcome);
        }
        for (seed, outcome) in runs.iter().rev() {
            backwards.record(*seed, outcome);
        }
        assert_eq!(forwards, backwards);
        assert_eq!(forwards.failed, 3);
        let found: Vec<_> = forwards
            .by_seed()
            .iter()
            .map(|(_, failure)| (failure.seed, failure.runs))
            .collect();
        assert_eq!(found, [(2, 2), (4, 1)]);
        assert_eq!(Campaign::parse(&forwards.to_json()), Ok(forwards.clone()));
        let again = forwards.record(3, &outcome(Some("another")));
        assert_eq!((again, forwards.failed), (Discovery::Nothing, 3));
    }
}
