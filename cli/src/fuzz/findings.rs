//! Shrinks and describes the distinct failures of a campaign.

use quorate_sim::Mutant;
use quorate_sim::fuzz::{Campaign, Failure as Known, Signature};
use quorate_sim::shrink::{NotFailing, story};
use serde_json::{Value, json};

use super::folder::Folder;
use super::retrial::Retrial;
use crate::failure::Failure;
use crate::output::count;
use crate::{interrupt, shrink};

/// The most lines of a story.
const STORY: usize = 24;

/// A distinct failure: as JSON, and as text.
pub(super) struct Found {
    pub(super) object: Value,
    pub(super) text: String,
}

/// Shrinks every distinct failure with at most `budget` runs each, in order of their seeds.
pub(super) fn shrink_all(
    budget: u64,
    mutant: Mutant,
    campaign: &Campaign,
    retrial: &Retrial,
    folder: Option<&Folder>,
) -> Result<Vec<Found>, Failure> {
    let mut all = Vec::new();
    for (signature, failure) in campaign.by_seed() {
        let mut object = failure_json(&(signature.clone(), failure.clone()));
        let mut text = format!("{}\n", describe(failure));
        if budget > 0 && !interrupt::happened() {
            let scenario = retrial.scenario(campaign, &signature, failure.seed);
            let small = match shrink::smallest(&scenario, mutant, budget) {
                Ok(small) => small,
                Err(NotFailing::Scenario(error)) => return Err(Failure::SetUp(error)),
                Err(NotFailing::Clean) => {
                    text += "the failure did not occur on a second run, so the simulation is not deterministic\n";
                    all.push(Found { object, text });
                    continue;
                }
            };
            if let Some(folder) = folder {
                folder.write_shrunk(&signature, &small.scenario)?;
            }
            let story = shrink::quiet_panics(|| story(&small.scenario, mutant, STORY));
            let story = story.map_err(Failure::SetUp)?;
            object["shrunk"] = shrink::to_json(&small, &story);
            text += &shrink::in_words(&small, &story);
        }
        all.push(Found { object, text });
    }
    Ok(all)
}

/// A distinct failure as an object, without its smallest scenario.
pub(super) fn failure_json((signature, failure): &(Signature, Known)) -> Value {
    json!({
        "id": signature.id(),
        "seed": failure.seed,
        "runs": failure.runs,
        "violation": failure.violation,
    })
}

pub(super) fn describe(failure: &Known) -> String {
    format!(
        "{}, first with seed {}: {}",
        count(failure.runs, "failing run"),
        failure.seed,
        failure.violation
    )
}
