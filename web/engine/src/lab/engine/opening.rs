//! Opens runs from presets, links and files.
//!
//! Links and files may be invalid. The page must never respond with a blank screen, or silently show a different run.
//! So every entry point either opens the requested run, or keeps the previous run and shows a notice with the error.

use std::sync::Arc;

use quorate_base::Micros;
use quorate_sim::presets::{self, Preset};
use quorate_sim::{Lab, Mutant, Opened, Scenario, ScenarioError};
use quorate_traces::{
    Answer, Choice, Choices, LoadError, OpenError, Question, TextFile, Trace, TraceSpec,
};

use super::breakpoints::MergeBreakpoint;
use super::driver::{COPIES, Driver, Mode};
use super::first_look::{Opening, subject_of};
use super::script::Script;
use super::{Engine, linked_load, load, migrations};
use crate::format;
use crate::notice::{Notice, Offer};
use crate::protocol::{Link, LoadKind, RunSource, TracePlay};
use crate::speed::Speed;
use crate::subject::Subject;
use crate::tab::Tab;

/// A larger file is not parsed as a scenario.
const MAX_SCENARIO_BYTES: u64 = 4 << 20;

/// The wall-clock time in which a newly loaded trace should play to its end.
const TRACE_PLAYBACK_TIME: Micros = Micros::from_secs(75);

/// The warning about a scenario that has an earlier version.
const MAY_DIFFER: &str = "The scenario keeps its settings and actions, but the run may differ from the one that was shared.";

/// A run that waits for its trace.
#[derive(Clone, Debug)]
pub(super) struct PendingRun {
    scenario: Scenario,
    /// The link that it came from, if any.
    link: Option<Link>,
}

/// A trace file that can be read in several ways, with the user's choices so far and the open question.
#[derive(Debug)]
pub(super) struct AmbiguousFile {
    name: String,
    file: TextFile<'static>,
    choices: Choices,
    question: Question,
}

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
            RunSource::Nodes(count) => self.enter_cluster(count),
            RunSource::Policy(kind) => self.enter_policy(&kind),
            RunSource::Chapter((slug, done)) => self.enter_chapter(slug, done),
            #[cfg(feature = "mutants")]
            RunSource::Bug(name) => self.inject_bug(&name),
            #[cfg(not(feature = "mutants"))]
            RunSource::Bug(_) => {}
            RunSource::Tombstones(experiment) => self.enter_experiment(experiment),
            RunSource::Link(link) => self.enter_link(&link),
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
                if let Some(trace) = self.trace.clone() {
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
        self.pending = None;
        match read_link(link) {
            Ok(opened) => self.open_linked(opened, link),
            Err(error) => {
                let detail = format!("{error}. The page shows a different run instead.");
                self.notify(Notice::error("This link cannot be opened.", detail));
            }
        }
    }

    /// Opens a scenario with the bug, at the moment and in the view of a link.
    fn open_linked(&mut self, opened: Opened, link: &Link) {
        let Opened {
            scenario,
            is_migrated,
            ..
        } = opened;
        let previous_trace = self.trace.clone();
        // If the embedded trace is damaged, it is ignored, and the run asks for the file instead.
        if let (Some(wanted), Some(text)) = (load::wanted_trace(&scenario), &link.load)
            && let Some(trace) = linked_load::read(&wanted.name, text)
        {
            self.trace = Some(Arc::new(trace));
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
        self.trace = previous_trace;
        if let Some(pending) = &mut self.pending {
            pending.link = Some(link.clone());
            self.warn_of_migration(is_migrated);
        }
    }

    /// Adds the warning about an earlier version to the notice that asks for a scenario's trace.
    fn warn_of_migration(&mut self, is_migrated: bool) {
        if let Some(notice) = self.unsent.notice.as_mut().filter(|_| is_migrated) {
            notice.detail = format!(
                "{} It is from an earlier release. {MAY_DIFFER}",
                notice.detail
            );
        }
    }

    /// Opens a changed copy of the current scenario at its beginning. It plays if the current run was playing.
    pub(super) fn reopen(&mut self, change: impl FnOnce(&Scenario) -> Scenario) {
        let (mode, scenario) = (self.driver.mode(), change(self.driver.lab().scenario()));
        if self.open_variation(scenario, self.mutant) {
            self.driver.set_mode(mode);
        }
    }

    /// Like [`Self::open`], for a changed copy of the current scenario. The visitor's actions in it stay their own.
    pub(super) fn open_variation(&mut self, scenario: Scenario, mutant: Mutant) -> bool {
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
        if self.open_variation(scenario, self.mutant) {
            self.driver.set_mode(Mode::Running);
        }
    }

    /// Opens a file as a scenario or as a trace. An invalid file changes nothing. `progress` receives the number of
    /// bytes read so far.
    pub(super) fn open_file(
        &mut self,
        name: &str,
        mut file: TextFile<'static>,
        progress: &mut dyn FnMut(u64),
    ) {
        let text = scenario_text(&mut file);
        match text.as_deref().map(Opened::parse) {
            Some(Ok(opened)) => self.open_scenario_file(name, opened),
            // JSON with a seed was meant as a scenario. Any other JSON may be a trace from a monitoring system.
            Some(Err(error)) if text.is_some_and(|text| text.contains("\"seed\"")) => {
                self.refuse_file(name, error.to_string());
            }
            _ => self.open_trace(name, file, Choices::default(), progress),
        }
    }

    /// Opens the scenario of a file: as the laboratory saved it, or else from its beginning.
    fn open_scenario_file(&mut self, name: &str, mut opened: Opened) {
        self.pending = None;
        if let Some(parameters) = opened.laboratory.take() {
            self.open_linked(opened, &Link::parse(&parameters));
            self.unsent.saved_parameters = Some(parameters);
            self.unsent.starts_entry = true;
            return;
        }
        let (subject, script) = (
            subject_of(&opened.scenario),
            Script::without(&opened.scenario, &[]),
        );
        if !self.open(opened.scenario, Mutant::NONE) {
            return self.warn_of_migration(opened.is_migrated);
        }
        self.driver.script = script;
        self.driver.set_speed(Speed::REAL_TIME);
        self.driver.set_mode(Mode::Running);
        self.unsent.subject = Some(subject);
        if opened.is_migrated {
            let title = format!("{name} is from an earlier release.");
            self.notify(Notice::told(title, MAY_DIFFER));
        }
    }

    /// Reads the ambiguous file again, with the user's answer to the open question.
    pub(super) fn answer_file_question(&mut self, number: usize) {
        let Some(ambiguous) = self.ambiguous_file.take() else {
            return;
        };
        match ambiguous.question.answers.get(number) {
            Some(answer) => {
                let choices = ambiguous.choices.with(answer.choice.clone());
                self.open_trace(&ambiguous.name, ambiguous.file, choices, &mut |_| {});
            }
            None => self.ambiguous_file = Some(ambiguous),
        }
    }

    /// Reads a file as a trace and replays it. If the file is ambiguous, this asks the user how to read it.
    fn open_trace(
        &mut self,
        name: &str,
        mut file: TextFile<'static>,
        choices: Choices,
        progress: &mut dyn FnMut(u64),
    ) {
        let mut opened = Trace::open(name, &mut file, &choices, progress);
        // A link may have been made from the first of several columns. If that column has the hash that the pending
        // scenario wants, there is no need to ask.
        if matches!(opened, Err(OpenError::Unclear(_)))
            && let Some(wanted) = self
                .pending
                .as_ref()
                .and_then(|pending| load::wanted_trace(&pending.scenario))
            && let Ok(first) = Trace::open(name, &mut file, &Choices::lenient(), progress)
            && first.trace.hash() == wanted.hash
        {
            opened = Ok(first);
        }
        let result = match opened {
            Ok(opened) => {
                let notes = opened.notes.iter().map(|note| format!(" Note: {note}."));
                let summary = opened.form.to_string() + "." + &notes.collect::<String>();
                self.replay_trace(name, opened.trace, &summary)
            }
            Err(OpenError::Unclear(question)) => {
                let title = format!("{name} can be read in more than one way.");
                let mut notice = Notice::wanted(title, question.what.clone(), Offer::ChooseFile);
                let answers = question.answers.iter().enumerate();
                notice.offers = answers
                    .map(|(number, answer)| Offer::Answer((number, button_label(answer))))
                    .collect();
                self.ambiguous_file = Some(AmbiguousFile {
                    name: name.to_owned(),
                    file,
                    choices,
                    question,
                });
                self.notify(notice);
                return;
            }
            Err(error) => Err(error.to_string()),
        };
        self.ambiguous_file = None;
        if let Err(reason) = result {
            self.refuse_file(name, reason);
        }
    }

    /// Replays a trace in the pending scenario, or else in the current one. `summary` says how the file was read.
    fn replay_trace(&mut self, name: &str, trace: Trace, summary: &str) -> Result<(), String> {
        let trace = Arc::new(trace);
        let script = self.pending.is_none().then(|| self.driver.script.clone());
        let PendingRun { scenario, link } = self.pending.clone().unwrap_or_else(|| {
            let mut scenario = load::traced(
                self.driver.lab().scenario(),
                &trace,
                None,
                load::TRACE_SPEED,
            );
            // The visitor's own load would hide the file's.
            scenario
                .actions
                .retain(|timed| !timed.action.changes_load());
            PendingRun {
                scenario,
                link: None,
            }
        });
        let mutant = link.as_ref().map_or(self.mutant, mutant_of);
        let lab = Lab::with_mutant(scenario, Some(&trace), COPIES, mutant)
            .map_err(|error| error.to_string())?;
        let capacity = lab.scenario().service.capacity_per_node;
        self.trace = Some(trace);
        self.show(lab, mutant);
        if let Some(script) = script {
            self.driver.script = script;
        }
        if let Some(link) = link {
            self.restore(&link);
        } else {
            self.driver
                .set_speed(Speed::to_show(self.run.end, TRACE_PLAYBACK_TIME));
            self.driver.set_mode(Mode::Running);
            self.unsent.tab = Some(Tab::Scaling);
        }
        let detail = format!(
            "{summary} The run has restarted. Each node serves {} {} per second.",
            format::thousands(u64::from(capacity)),
            if capacity == 1 { "request" } else { "requests" },
        );
        self.notify(Notice::info(
            format!("Replaying the traffic in {name}."),
            detail,
        ));
        Ok(())
    }

    /// Opens a scenario, paused, with the injected bug `mutant`. On failure, it shows a notice and returns false.
    pub(super) fn open(&mut self, scenario: Scenario, mutant: Mutant) -> bool {
        let wanted = load::wanted_trace(&scenario);
        let trace = self.trace.as_ref().filter(|_| wanted.is_some());
        match Lab::with_mutant(scenario.clone(), trace, COPIES, mutant) {
            Ok(lab) => {
                self.show(lab, mutant);
                return true;
            }
            Err(ScenarioError::Load(
                LoadError::TraceMissing(wanted) | LoadError::OtherTrace { wanted, .. },
            )) => self.ask_for_trace(&wanted, scenario),
            Err(error) => {
                self.notify(Notice::error("This run cannot start.", error.to_string()));
            }
        }
        false
    }

    fn ask_for_trace(&mut self, wanted: &TraceSpec, scenario: Scenario) {
        self.pending = Some(PendingRun {
            scenario,
            link: None,
        });
        self.unsent.wanted = Some(wanted.name.clone());
        let title = format!("This run needs {}.", wanted.name);
        let detail = format!(
            "It replays the traffic in that file (rows: {}, hash: {}). Drop the file on the page or choose it. \
             Until then, the page shows a different run.",
            format::thousands(wanted.rows),
            wanted.hash,
        );
        self.notify(Notice::wanted(title, detail, Offer::ChooseFile));
    }

    /// Makes `lab` the current run.
    pub(super) fn show(&mut self, lab: Lab, mutant: Mutant) {
        let driver = Driver::new(lab, self.driver.speed(), self.driver.focus().clone());
        self.postponed.clear();
        self.replace_driver(driver, mutant);
        self.describe();
    }

    fn refuse_file(&mut self, name: &str, reason: String) {
        let notice = Notice::error(format!("{name} was not loaded."), reason);
        self.notify(notice.offering(Offer::ChooseFile));
    }

    /// Sends a notice with the next reply, replacing any unsent one.
    pub(super) fn notify(&mut self, notice: Notice) {
        self.unsent.notice = Some(notice);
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
fn mutant_of(link: &Link) -> Mutant {
    let mutant = link.bug.as_deref().and_then(Mutant::find);
    mutant.unwrap_or_default()
}

/// Returns a label for an answer that is short enough for a button.
fn button_label(answer: &Answer) -> String {
    match &answer.choice {
        Choice::Column(name) => name.clone(),
        Choice::Sum => "Sum of all columns".to_owned(),
        _ => answer.means.clone(),
    }
}

/// Returns the file's text if it could be a scenario: it is not too large, and starts like a JSON object.
fn scenario_text(file: &mut TextFile<'_>) -> Option<String> {
    if file.length() > MAX_SCENARIO_BYTES {
        return None;
    }
    let text = file.read_to_string().ok()?;
    text.trim_start().starts_with('{').then_some(text)
}

#[cfg(test)]
mod tests {
    use std::io::Cursor;

    use super::*;
    use crate::protocol::link::Bookmark;
    use crate::protocol::{Reply, Request};

    fn ask(engine: &mut Engine, source: RunSource) -> Reply {
        engine.answer(Request::Open(source), &|| 0.0)
    }

    fn give(engine: &mut Engine) {
        let hours = 10..20;
        let rows: Vec<_> = hours
            .map(|hour| format!("2025-06-05 {hour}:00:00,600"))
            .collect();
        let bytes = Cursor::new(format!("period,count\n{}\n", rows.join("\n")));
        let file = TextFile::new(bytes, crate::run::file::decode).unwrap();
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
        assert_eq!(engine.mutant, Mutant::NONE);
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
        assert!(elsewhere.reply().running && elsewhere.mutant == Mutant::NONE);

        let mut elsewhere = Engine::default();
        ask(&mut elsewhere, link(address, at));
        ask(&mut elsewhere, RunSource::Preset("three-carts".into()));
        give(&mut elsewhere);
        assert!(elsewhere.reply().running, "the file is a new one");
    }
}
