//! Opens runs from presets and links, and variations of the current run.
//!
//! A link may be invalid. The page must never respond with a blank screen, or silently show a different run.
//! So every entry point either opens the requested run, or keeps the previous run and shows a notice with the error.

use std::sync::Arc;

use quorate_base::Micros;
use quorate_sim::exercise::Exercise;
use quorate_sim::presets::{self, Preset};
use quorate_sim::{Lab, Mutant, Opened, Scenario, ScenarioError};
use quorate_traces::LoadError;

use super::Engine;
use crate::lab::builder::{self, Built};
use crate::lab::comparisons::rivals;
use crate::lab::driver::{COPIES, MergeBreakpoint, Mode};
use crate::lab::notice::Notice;
use crate::lab::protocol::builder::{Intent, Submission};
use crate::lab::protocol::tombstones::Experiment;
use crate::lab::protocol::{Link, LoadKind, RunSource, TracePlay};
use crate::lab::scenarios::first_look::Opening;
use crate::lab::scenarios::{experiments, load, migrations, sizes};
use crate::shared::linked_load;
use crate::shared::speed::Speed;
use crate::shared::subject::Subject;

/// The warning about a scenario that has an earlier version.
pub(super) const MAY_DIFFER: &str = "The scenario keeps its settings and actions, but the run may differ from the one that was shared.";

impl Engine {
    /// Opens the run from `source`, or shows a notice that explains why it cannot.
    pub(super) fn enter(&mut self, source: RunSource) {
        match source {
            RunSource::Default => self.enter_preset(presets::all().remove(0)),
            RunSource::Preset(slug) => {
                if let Some(preset) = presets::find(&slug) {
                    self.enter_preset(preset);
                }
            }
            RunSource::Subject(subject) => self.enter_subject(subject, None),
            RunSource::Resume((subject, link)) => self.enter_subject(subject, Some(&link)),
            RunSource::Nodes(count) => {
                let scenario = sizes::cluster(self.subject, count);
                self.enter_at(scenario, &sizes::opening(self.subject));
            }
            RunSource::Policy(kind) => self.enter_policy(&kind),
            RunSource::Chapter((slug, done)) => self.enter_chapter(slug, done),
            #[cfg(feature = "mutants")]
            RunSource::Bug(name) => self.inject_bug(&name),
            #[cfg(not(feature = "mutants"))]
            RunSource::Bug(_) => {}
            RunSource::Tombstones(experiment) => self.enter_experiment(experiment),
            RunSource::Link(link) => self.enter_link(&link),
            RunSource::Start => self.restart(),
            RunSource::WithoutGoal => self.leave_exercise(),
            RunSource::Seed(seed) => self.reopen(|scenario| Scenario {
                seed,
                ..scenario.clone()
            }),
            RunSource::Fleet(fleet) => match load::sized(self.driver.lab().scenario(), fleet) {
                Ok(scenario) => self.reopen(|_| scenario),
                Err(reason) => self.notify(Notice::error("The fleet was not changed.", reason)),
            },
            RunSource::Load(LoadKind::Diurnal) => self.change_load("Daily cycle", load::diurnal),
            RunSource::Load(LoadKind::FlashCrowd) => {
                self.change_load("Flash crowd", load::flash_crowd);
            }
            RunSource::Load(LoadKind::Constant | LoadKind::Trace) => {}
            RunSource::Trace(TracePlay { from, speed }) => {
                if let Some(trace) = self.files.trace.clone() {
                    let name = self.run.name.clone();
                    self.change_load(&name, |scenario| {
                        load::traced(scenario, &trace, from, speed)
                    });
                }
            }
        }
    }

    pub(super) fn enter_preset(&mut self, preset: Preset) {
        let opening = Opening::of(preset.slug);
        self.enter_at(preset.scenario, &opening);
        self.unsent.subject = Some(opening.subject);
        // A preset about merges pauses at its first conflict, even if the user heals the network early.
        if opening.subject == Subject::Merges {
            self.driver.breakpoints.merge = Some(MergeBreakpoint::Conflict);
        }
    }

    /// Opens a scenario, and plays it from the opening's time at the opening's speed.
    pub(super) fn enter_at(&mut self, scenario: Scenario, opening: &Opening) {
        if self.open(scenario, Mutant::NONE) {
            self.driver.set_speed(opening.speed);
            if opening.at > Micros::ZERO {
                self.driver.seek(opening.at);
            }
            self.driver.set_mode(Mode::Running);
        }
    }

    /// Opens the run of a link. It starts to play, unless the link names a time to pause at.
    pub(super) fn enter_link(&mut self, link: &Link) {
        // An error replaces the notice that asks for an earlier run's trace, so that run must stop waiting too.
        self.files.pending = None;
        match read_link(link) {
            Ok(opened) => self.open_linked(opened, link),
            Err(error) => {
                let detail = format!("{error}. The page shows a different run instead.");
                self.notify(Notice::error("This link cannot be opened.", detail));
            }
        }
    }

    /// Opens a scenario with the bug, at the moment and in the view of a link.
    pub(super) fn open_linked(&mut self, opened: Opened, link: &Link) {
        let Opened {
            scenario,
            is_migrated,
            ..
        } = opened;
        let previous_trace = self.files.trace.clone();
        // If the embedded trace is damaged, it is ignored, and the run asks for the file instead.
        if let (Some(wanted), Some(text)) = (load::wanted_trace(&scenario), &link.load)
            && let Some(trace) = linked_load::read(&wanted.name, text)
        {
            self.files.trace = Some(Arc::new(trace));
        }
        if self.open(scenario, mutant_of(link)) {
            if is_migrated {
                self.notify(Notice::told(
                    "This link is from an earlier release.",
                    MAY_DIFFER,
                ));
            }
            return self.restore(link);
        }
        self.files.trace = previous_trace;
        if let Some(pending) = &mut self.files.pending {
            pending.link = Some(link.clone());
            self.warn_of_migration(is_migrated);
        }
    }

    /// Adds the warning about an earlier version to the notice that asks for a scenario's trace.
    pub(super) fn warn_of_migration(&mut self, is_migrated: bool) {
        if let Some(notice) = self.unsent.notice.as_mut().filter(|_| is_migrated) {
            notice.detail = format!(
                "{} It is from an earlier release. {MAY_DIFFER}",
                notice.detail
            );
        }
    }

    /// Opens an experiment of the Tombstones panel.
    fn enter_experiment(&mut self, experiment: Experiment) {
        match experiment {
            Experiment::Churn => {
                let prune = self.driver.lab().scenario().sets.prune.clone();
                let (scenario, opening) = experiments::churn(prune);
                self.enter_at(scenario, &opening);
            }
            Experiment::Settings(settings) => {
                let now = self.driver.destination();
                self.reopen(|scenario| experiments::with_pruning(scenario, &settings));
                self.driver.seek(now);
            }
        }
    }

    /// Replays the run up to now under the policy of this kind.
    pub(super) fn enter_policy(&mut self, kind: &str) {
        let lab = self.driver.lab();
        if lab.scenario().autoscale.strategy().kind() == kind {
            return;
        }
        let Some(autoscale) = rivals::policy_of(&self.driver, kind) else {
            let detail = "It does not fit the limits of this fleet.";
            return self.notify(Notice::error("The policy was not changed.", detail));
        };
        let (now, is_exploring) = (self.driver.destination(), self.driver.is_exploring);
        let mut earlier = self.driver.earlier_policies.clone();
        earlier.retain(|policy| policy.strategy().kind() != kind);
        earlier.push(lab.scenario().autoscale.clone());
        let manual_pause = self.driver.manual_pause;
        self.reopen(|scenario| Scenario {
            autoscale,
            ..scenario.clone()
        });
        self.driver.seek(now);
        self.driver.is_exploring = is_exploring;
        self.driver.manual_pause = manual_pause;
        self.driver.earlier_policies = earlier;
    }

    /// Applies the entries to the current scenario, and carries out the intent if they are valid.
    pub(super) fn submit_form(&mut self, submission: &Submission) {
        let (exercise, base) = (self.driver.script.exercise(), self.driver.lab().scenario());
        let Built { mut form, scenario } =
            builder::build_within(exercise, base, &submission.entries);
        form.intent = submission.intent;
        if self.driver.mutant != Mutant::NONE {
            let note = format!(
                "The nodes keep the injected bug {}.",
                self.driver.mutant.name()
            );
            form.notes.push(note);
        }
        if let (Some(scenario), Intent::Run) = (scenario, submission.intent) {
            self.reopen(|_| scenario);
            if self.driver.script.exercise().is_none() {
                self.driver.set_speed(Speed::REAL_TIME);
                self.driver.set_mode(Mode::Running);
            }
        }
        self.unsent.form = Some(form);
    }

    /// Opens a changed copy of the current scenario at its beginning. It plays if the current run was playing.
    ///
    /// An exercise is replayed up to the present moment instead, because its beginning is not the student's.
    pub(super) fn reopen(&mut self, change: impl FnOnce(&Scenario) -> Scenario) {
        let (mode, scenario) = (self.driver.mode(), change(self.driver.lab().scenario()));
        let start = self.driver.script.exercise().map(Exercise::start);
        let moment = start.map(|start| start.max(self.driver.destination()));
        if self.open_variation(scenario, self.driver.mutant) {
            self.driver.set_mode(mode);
            if let Some(moment) = moment {
                self.driver.seek(moment);
            }
        }
    }

    /// Like [`Self::open`], for a changed copy of the current scenario. The visitor's actions in it stay their own.
    pub(super) fn open_variation(&mut self, scenario: Scenario, mutant: Mutant) -> bool {
        if !self.admits(&scenario) {
            return false;
        }
        let script = self.driver.script.clone();
        // If the run does not open, its error replaces this warning.
        self.warn_of_closing_other();
        let is_open = self.open(scenario, mutant);
        self.driver.script = script;
        is_open
    }

    /// Runs the present scenario from its beginning under another load, which replaces the visitor's own.
    pub(super) fn change_load(&mut self, name: &str, change: impl FnOnce(&Scenario) -> Scenario) {
        let lab = self.driver.lab();
        let mut scenario = Scenario {
            name: name.into(),
            ..change(lab.scenario())
        };
        scenario
            .actions
            .retain(|timed| !timed.action.changes_load());
        if self.open_variation(scenario, self.driver.mutant) {
            self.driver.set_mode(Mode::Running);
        }
    }

    /// Opens a scenario, paused, with the injected bug `mutant`. On failure, it shows a notice and returns false.
    pub(in crate::lab) fn open(&mut self, scenario: Scenario, mutant: Mutant) -> bool {
        let wanted = load::wanted_trace(&scenario);
        let trace = self.files.trace.as_ref().filter(|_| wanted.is_some());
        match Lab::with_mutant(scenario.clone(), trace, COPIES, mutant) {
            Ok(lab) => {
                self.show(lab, mutant);
                return true;
            }
            Err(ScenarioError::Load(
                LoadError::TraceMissing(wanted) | LoadError::OtherTrace { wanted, .. },
            )) => {
                let notice = self.files.wait_for(&wanted, scenario);
                self.notify(notice);
                self.unsent.wanted = Some(wanted.name.clone());
            }
            Err(error) => {
                self.notify(Notice::error("This run cannot start.", error.to_string()));
            }
        }
        false
    }
}

/// The scenario of a link with all of its actions, or what is wrong with the link.
fn read_link(link: &Link) -> Result<Opened, String> {
    let mut opened = Opened::from_fragment(&link.scenario).map_err(|error| error.to_string())?;
    if let Some(text) = &link.old_actions {
        opened.scenario = migrations::with_actions(opened.scenario, text)
            .ok_or("The part after “do=” is damaged")?;
    }
    Ok(opened)
}

/// Returns the bug that a link injects, or [`Mutant::NONE`].
pub(super) fn mutant_of(link: &Link) -> Mutant {
    let mutant = link.bug.as_deref().and_then(Mutant::find);
    mutant.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use std::io::Cursor;

    use quorate_recordings::TextFile;

    use super::*;
    use crate::lab::protocol::link::Bookmark;
    use crate::lab::protocol::{Reply, Request};

    fn ask(engine: &mut Engine, source: RunSource) -> Reply {
        engine.answer(Request::Open(source), &|| 0.0)
    }

    fn give(engine: &mut Engine) {
        let hours = 10..20;
        let rows: Vec<_> = hours
            .map(|hour| format!("2025-06-05 {hour}:00:00,600"))
            .collect();
        let bytes = Cursor::new(format!("period,count\n{}\n", rows.join("\n")));
        let file = TextFile::new(bytes).unwrap();
        engine.open_file("shop.csv", file, &mut |_| {});
    }

    fn link(scenario: String, at: Option<Micros>) -> RunSource {
        RunSource::Link(Link {
            scenario,
            bookmark: Bookmark {
                at,
                ..Bookmark::default()
            },
            bug: Some("vote_is_durable".into()),
            ..Link::default()
        })
    }

    #[test]
    fn a_bad_link_changes_nothing() {
        let mut engine = Engine::default();
        let before = ask(&mut engine, RunSource::Preset("three-carts".into()))
            .run
            .unwrap();
        let reply = ask(&mut engine, link("v1.nonsense".into(), None));
        assert!(reply.run.is_none() && reply.notice.is_some());
        assert_eq!(engine.driver.mutant, Mutant::NONE);
        let seeded = ask(&mut engine, RunSource::Seed(before.seed)).run.unwrap();
        assert_eq!((seeded.address, seeded.broken), (before.address, None));
    }

    #[test]
    fn a_link_waits_for_its_file_until_another_run_is_opened() {
        let mut engine = Engine::default();
        give(&mut engine);
        let address = engine.reply().run.unwrap().address;
        let at = Some(Micros::from_secs(60));

        let mut elsewhere = Engine::default();
        let reply = ask(&mut elsewhere, link(address.clone(), at));
        assert_eq!(reply.wanted.as_deref(), Some("shop.csv"));
        give(&mut elsewhere);
        assert!(
            !elsewhere.reply().running,
            "it stands still at the moment of the link"
        );

        // A link that fails ends the wait, and lends its time and its bug to no other run.
        let mut broken = presets::all().remove(0).scenario;
        broken.voters = 0;
        let mut elsewhere = Engine::default();
        ask(&mut elsewhere, link(address.clone(), None));
        ask(&mut elsewhere, link(broken.to_fragment(), at));
        give(&mut elsewhere);
        assert!(elsewhere.reply().running && elsewhere.driver.mutant == Mutant::NONE);

        let mut elsewhere = Engine::default();
        ask(&mut elsewhere, link(address, at));
        ask(&mut elsewhere, RunSource::Preset("three-carts".into()));
        give(&mut elsewhere);
        assert!(elsewhere.reply().running, "the file is a new one");
    }
}
