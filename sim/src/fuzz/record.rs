//! The result of one seed, in a form that can be stored and counted later.

use quorate_base::Micros;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::outcome::{Outcome, Violation};
use crate::fault_model::Assumption;
use crate::situation::{Situation, Situations};

/// The stored result of one fuzzing run, with everything that a [`Campaign`](super::Campaign) and its
/// [`Coverage`](super::Coverage) need to count it.
///
/// The totals of campaigns that share seeds cannot be added up. Merge them by counting their records instead.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RunRecord {
    /// The seed.
    pub seed: u64,
    /// The number of events processed.
    pub events: u64,
    /// The simulated time.
    pub simulated: Micros,
    /// The digest of the run.
    pub digest: u64,
    /// The violation, if the run failed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub violation: Option<Violation>,
    /// The broken assumption and the name of the violated invariant, if the run ended in an expected loss.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub loss: Option<(Assumption, String)>,
    /// The rare situations that the run reached. They are stored by name, and unknown names are ignored.
    #[serde(serialize_with = "to_names", deserialize_with = "from_names")]
    pub situations: Situations,
}

impl RunRecord {
    /// Creates the storable result of one fuzzing run from what [`explore`](super::explore) returned for the random
    /// seed `seed`.
    pub fn new(seed: u64, outcome: &Outcome, situations: Situations) -> Self {
        let loss = outcome.loss.as_ref();
        Self {
            seed,
            events: outcome.events,
            simulated: outcome.simulated,
            digest: outcome.digest,
            violation: outcome.violation.clone(),
            loss: loss.map(|loss| (loss.breach.assumption, loss.violation.invariant.clone())),
            situations,
        }
    }
}

#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde passes a reference"
)]
fn to_names<S: Serializer>(situations: &Situations, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(situations.iter().map(Situation::name))
}

fn from_names<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Situations, D::Error> {
    let names = Vec::<String>::deserialize(deserializer)?;
    let mut situations = Situations::default();
    for situation in Situation::ALL {
        if names.iter().any(|name| name == situation.name()) {
            situations.insert(*situation);
        }
    }
    Ok(situations)
}
