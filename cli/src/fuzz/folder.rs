//! The folder of a campaign: what is done, and a scenario for every distinct failure.

use std::fs::{self, File, TryLockError};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use quorate_sim::fuzz::{Campaign, Coverage, Model, RunRecord, Signature};
use quorate_sim::{Mutant, Scenario};

use super::journal::{self, BUILD, Journal};
use super::plan::Plan;
use crate::atomic;
use crate::failure::Failure;

/// The file that says what is done.
pub(super) const STATE: &str = "campaign.json";
/// The file that says which seeds and which shard were last requested.
pub(super) const PLAN: &str = "campaign-plan.json";
/// The file that says which rare situations were reached. Release 0.1.0 did not write it.
const COVERAGE: &str = "coverage.json";
/// The file that is locked while a campaign is at work.
const LOCK: &str = "campaign.lock";
/// How often the state is written while nothing is found.
const INTERVAL: Duration = Duration::from_secs(2);

/// An open folder. Nothing else opens it as long as this one lives.
#[derive(Debug)]
pub(super) struct Folder {
    path: PathBuf,
    written: Instant,
    journal: Journal,
    _lock: File,
}

impl Folder {
    /// Opens a folder, or makes it.
    pub(super) fn open(path: &Path) -> Result<Self, Failure> {
        let fail = |error| Failure::Unwritable(path.into(), error);
        fs::create_dir_all(path).map_err(fail)?;
        let lock = File::create(path.join(LOCK)).map_err(fail)?;
        // Where files cannot be locked, as on some network drives, the user has to see to it.
        if let Err(TryLockError::WouldBlock) = lock.try_lock() {
            let what =
                "another `quorate fuzz` is using this folder; wait for it or use another folder";
            return Err(Failure::State(path.into(), what.into()));
        }
        let is_new = !path.join(STATE).try_exists().map_err(fail)?;
        Ok(Self {
            path: path.into(),
            written: Instant::now(),
            journal: Journal::open(path, is_new)?,
            _lock: lock,
        })
    }

    /// Whether a campaign was started here.
    pub(super) fn has_campaign(&self) -> bool {
        self.path.join(STATE).exists()
    }

    /// Tells the user early that a merge would refuse this folder.
    pub(super) fn warn_of_other_build(&self) {
        if let Some(build) = journal::other_build(&self.path) {
            eprintln!(
                "note: {}: build {build} started this campaign, so this build ({BUILD}) cannot merge it; \
                 to merge, run the shard in a new folder",
                self.path.display()
            );
        }
    }

    /// The campaign that is there, or a new one.
    pub(super) fn campaign(&self, mutant: Mutant, model: Model) -> Result<Campaign, Failure> {
        let path = self.path.join(STATE);
        let name = mutant.name();
        if !path.exists() {
            return Ok(Campaign::new(&name, model));
        }
        let json = fs::read_to_string(&path);
        let json = json.map_err(|error| Failure::Unreadable(path.clone(), error))?;
        let refuse = |what: String| Failure::State(path.clone(), what);
        let campaign = Campaign::parse(&json).map_err(|what| {
            refuse(format!(
                "{what}; delete this file to restart the campaign (saved scenarios are kept)"
            ))
        })?;
        if campaign.mutant != name {
            let what = format!(
                "this campaign was started with mutant `{}`, not `{name}`; use another folder",
                campaign.mutant
            );
            return Err(refuse(what));
        }
        if campaign.model != model {
            let what =
                "this campaign was started with a different --outside setting; use another folder";
            return Err(refuse(what.into()));
        }
        Ok(campaign)
    }

    /// The situations that the campaign has reached so far.
    pub(super) fn coverage(&self) -> Result<Coverage, Failure> {
        let path = self.path.join(COVERAGE);
        if !path.exists() || !self.has_campaign() {
            return Ok(Coverage::default());
        }
        let json =
            fs::read_to_string(&path).map_err(|error| Failure::Unreadable(path.clone(), error))?;
        serde_json::from_str(&json).map_err(|error| {
            let what =
                format!("{error}; delete this file to continue the campaign without its counts");
            Failure::State(path, what)
        })
    }

    /// The scenarios that are kept of a failure: as it was found, and the smallest. What cannot be read is
    /// told and left as it is.
    pub(super) fn scenarios(&self, signature: &Signature) -> Vec<Scenario> {
        let paths = [self.found(signature), self.shrunk(signature)];
        let there = paths.into_iter().filter(|path| path.exists());
        let read = there.filter_map(|path| {
            let json = fs::read_to_string(&path).map_err(|error| error.to_string());
            let scenario =
                json.and_then(|json| Scenario::parse(&json).map_err(|error| error.to_string()));
            scenario
                .inspect_err(|error| eprintln!("note: {}: {error}", path.display()))
                .ok()
        });
        read.collect()
    }

    /// Writes which seeds were requested.
    pub(super) fn write_plan(&self, plan: Plan) -> Result<(), Failure> {
        let json = serde_json::to_string_pretty(&plan).expect("plain data has a JSON form");
        atomic::write(&self.path.join(PLAN), &json)
    }

    /// Appends a run to the journal. It counts as done after the next [`write`](Self::write).
    pub(super) fn append(&mut self, run: &RunRecord) -> Result<(), Failure> {
        self.journal.append(run)
    }

    /// Writes the scenario of a failure.
    pub(super) fn write_failure(
        &self,
        signature: &Signature,
        scenario: &Scenario,
    ) -> Result<(), Failure> {
        atomic::write(&self.found(signature), &scenario.to_json())
    }

    /// Writes the smallest scenario of a failure.
    pub(super) fn write_shrunk(
        &self,
        signature: &Signature,
        scenario: &Scenario,
    ) -> Result<(), Failure> {
        atomic::write(&self.shrunk(signature), &scenario.to_json())
    }

    /// Writes what is done, if that was some time ago.
    pub(super) fn write_now_and_then(
        &mut self,
        campaign: &Campaign,
        coverage: &Coverage,
    ) -> Result<(), Failure> {
        if self.written.elapsed() < INTERVAL {
            return Ok(());
        }
        self.write(campaign, coverage)
    }

    /// Writes the progress. The campaign comes last: after a crash in between, seeds run again but count once.
    pub(super) fn write(
        &mut self,
        campaign: &Campaign,
        coverage: &Coverage,
    ) -> Result<(), Failure> {
        self.written = Instant::now();
        self.journal.sync()?;
        let json = serde_json::to_string_pretty(coverage).expect("plain data has a JSON form");
        atomic::write(&self.path.join(COVERAGE), &json)?;
        self.write_campaign(campaign)
    }

    /// Writes which seeds are done and what they found.
    pub(super) fn write_campaign(&self, campaign: &Campaign) -> Result<(), Failure> {
        atomic::write(&self.path.join(STATE), &campaign.to_json())
    }

    fn found(&self, signature: &Signature) -> PathBuf {
        self.path.join(format!("failure-{}.json", signature.id()))
    }

    fn shrunk(&self, signature: &Signature) -> PathBuf {
        self.path.join(format!("shrunk-{}.json", signature.id()))
    }
}
