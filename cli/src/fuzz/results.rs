//! Reads the folders of a merge, and checks that their results belong together.
//!
//! Reading takes no lock and writes nothing, so a folder may be read-only or still in use.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::fs;
use std::path::{Path, PathBuf};

use quorate_sim::Mutant;
use quorate_sim::fuzz::{Campaign, Model, Ranges, RunRecord};

use super::folder::{PLAN, STATE};
use super::journal::{self, BUILD, Entry};
use super::plan::Plan;
use super::seeds::Seeds;
use crate::failure::Failure;
use crate::mutant::Named;

/// The runs of one or more folders, all from this build and with the same settings.
#[derive(Debug)]
pub(super) struct Results {
    pub(super) mutant: Mutant,
    pub(super) model: Model,
    /// From the lowest to the highest seed that any folder requested or ran.
    pub(super) seeds: Seeds,
    pub(super) folders: Vec<(PathBuf, Plan)>,
    pub(super) runs: BTreeMap<u64, RunRecord>,
}

impl Results {
    /// Reads one folder.
    pub(super) fn read(folder: &Path) -> Result<Self, Failure> {
        let refuse = |what: &str| Failure::State(folder.into(), what.into());
        if matches!(folder.join(STATE).try_exists(), Ok(false)) || folder.is_file() {
            return Err(refuse(
                "no campaign found; pass the folders that `quorate fuzz --out` wrote",
            ));
        }
        let campaign = read_file(&folder.join(STATE), Campaign::parse)?;
        if !folder.join(PLAN).exists() && !folder.join(journal::FILE).exists() {
            return Err(refuse(
                "an older release wrote this campaign, so its build is unknown; rerun its seeds in a new folder",
            ));
        }
        let runs = read_runs(folder, &campaign.done)?;
        let plan: Plan = read_file(&folder.join(PLAN), |json| serde_json::from_str(json))?;
        let mutant = if campaign.mutant == Mutant::NONE.name() {
            Mutant::NONE
        } else {
            let named = campaign.mutant.parse::<Named>();
            named.map_err(|what| refuse(&what))?.0
        };
        let ran = runs.keys().map(|&first| Seeds {
            first,
            end: first + 1,
        });
        Ok(Self {
            mutant,
            model: campaign.model,
            seeds: ran.fold(plan.seeds, Seeds::spanning),
            folders: vec![(folder.into(), plan)],
            runs,
        })
    }

    /// Adds the runs of another folder.
    pub(super) fn add(&mut self, folder: &Path) -> Result<(), Failure> {
        let refuse = |what| Err(Failure::State(folder.into(), what));
        let other = Self::read(folder)?;
        if (other.mutant, other.model) != (self.mutant, self.model) {
            return refuse(format!(
                "this campaign ran with {}, but {} ran with {}; merge only folders with the same settings",
                other.settings(),
                self.folders[0].0.display(),
                self.settings()
            ));
        }
        for (seed, run) in other.runs {
            if self.runs.get(&seed).is_some_and(|known| *known != run) {
                return refuse(format!(
                    "seed {seed} has a different result in an earlier folder; rerun both with one executable, \
                     and report a bug if they still differ"
                ));
            }
            self.runs.insert(seed, run);
        }
        self.seeds = self.seeds.spanning(other.seeds);
        self.folders.extend(other.folders);
        Ok(())
    }

    fn settings(&self) -> String {
        let outside = match self.model {
            Model::Inside => "no --outside",
            Model::Outside => "--outside",
        };
        format!("mutant `{}` and {outside}", self.mutant)
    }
}

fn read_file<T, E: Display>(path: &Path, parse: fn(&str) -> Result<T, E>) -> Result<T, Failure> {
    let text = fs::read_to_string(path).map_err(|error| damaged(path, error))?;
    parse(&text).map_err(|error| damaged(path, error))
}

/// Reads the run of every seed that is done.
fn read_runs(folder: &Path, done: &Ranges) -> Result<BTreeMap<u64, RunRecord>, Failure> {
    let path = folder.join(journal::FILE);
    let mut entries = BTreeMap::new();
    for entry in journal::read(folder).map_err(|error| damaged(&path, error))? {
        let entry = entry.map_err(|error| damaged(&path, error))?;
        // A seed that ran again after a crash has several lines. The campaign counted the last.
        entries.insert(entry.run.seed, entry);
    }
    let take = |seed| match entries.remove(&seed) {
        Some(Entry { build, run }) if build == BUILD => Ok((seed, run)),
        Some(Entry { build, .. }) => {
            let what = format!(
                "seed {seed} ran on build {build}, but this is build {BUILD}; \
                 merge with the build that ran all shards, or rerun these seeds in a new folder"
            );
            Err(Failure::State(folder.into(), what))
        }
        None => {
            let what = format!(
                "seed {seed} has no record, because the file is damaged or an older release ran it"
            );
            Err(damaged(&path, what))
        }
    };
    done.spans().flatten().map(take).collect()
}

fn damaged(path: &Path, what: impl Display) -> Failure {
    let advice = "copy the whole folder again, or rerun its seeds in a new folder";
    Failure::State(path.into(), format!("{what}; {advice}"))
}
