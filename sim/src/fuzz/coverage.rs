//! Counts the rare situations that the runs of a fuzzing campaign have reached.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::ranges::Ranges;
use crate::situation::{Situation, Situations};

/// The coverage of a fuzzing campaign: how many runs reached each rare state of the cluster, or [`Situation`]. The
/// order in which runs are recorded does not matter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Coverage {
    /// The seeds that were recorded.
    seeds: Ranges,
    /// Keyed by name, so that a file keeps situations that only a later release knows.
    reached: BTreeMap<String, Reached>,
}

/// The number of fuzzing runs that reached one rare situation, and the lowest random seed that reproduces it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Reached {
    /// The number of runs that reached the situation.
    pub runs: u64,
    /// The lowest seed that reached the situation.
    pub seed: u64,
}

impl Coverage {
    /// Adds to the fuzzing coverage the rare cluster states (situations) that the run with the random seed `seed`
    /// reached. Recording a seed again has no effect.
    pub fn record(&mut self, seed: u64, situations: Situations) {
        if self.seeds.contains(seed) {
            return;
        }
        self.seeds.insert(seed);
        for situation in situations.iter() {
            let entry = self.reached.entry(situation.name().into());
            let reached = entry.or_insert(Reached { runs: 0, seed });
            reached.runs += 1;
            reached.seed = reached.seed.min(seed);
        }
    }

    /// Returns the number of fuzzing runs that these coverage statistics include.
    pub fn runs(&self) -> u64 {
        self.seeds.len()
    }

    /// Returns how many fuzzing runs reached a rare cluster state (situation) and the lowest random seed that did, or
    /// `None` if no run did.
    pub fn reached(&self, situation: Situation) -> Option<Reached> {
        self.reached.get(situation.name()).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_seed_counts_once_and_the_lowest_is_kept() {
        let mut torn = Situations::default();
        torn.insert(Situation::TornWrite);
        let mut coverage = Coverage::default();
        for (seed, situations) in [(7, torn), (3, torn), (1, Situations::default()), (7, torn)] {
            coverage.record(seed, situations);
        }
        assert_eq!(coverage.runs(), 3);
        assert_eq!(
            coverage.reached(Situation::TornWrite),
            Some(Reached { runs: 2, seed: 3 })
        );
        assert_eq!(coverage.reached(Situation::WorkerRejoined), None);
    }
}
