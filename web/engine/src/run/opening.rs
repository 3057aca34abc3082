//! Opening runs: from the list of scenarios, from a link, from a file.
//!
//! Whatever comes from outside may be wrong, and a laboratory that answers a bad link with a blank page or, worse,
//! with some other run, has lost its user's trust. Every way in therefore ends in exactly one of two states: the
//! run that was asked for, or the run that was there before and a notice that says what was wrong.

use std::sync::Arc;

use quorate_base::Micros;
use quorate_sim::presets::{self, Preset};
use quorate_sim::{Lab, Mutant, Opened, Scenario, ScenarioError};
use quorate_traces::{
    Answer, Choice, Choices, LoadError, OpenError, Question, TextFile, Trace, TraceSpec,
};

use super::breakpoints::MergeBreakpoint;
use super::driver::{COPIES, Driver, Mode};
use super::first_look::Opening;
use super::{Engine, linked_load, load, migrations};
use crate::format;
use crate::notice::{Notice, Offer};
use crate::protocol::{Link, LoadKind, RunSource, TracePlay};
use crate::speed::Speed;
use crate::subject::Subject;
use crate::tab::Tab;

/// A scenario has no more bytes than this.
const MOST_OF_SCENARIO: u64 = 4 << 20;

/// So long the whole of a recorded load takes to pass by.
const SHOWN_IN: Micros = Micros::from_secs(75);

/// The warning about a scenario that has an earlier version.
const MAY_DIFFER: &str = "The scenario keeps its settings and actions, but the run may differ from the one that was shared.";

/// A file that can be read in more than one way.
#[derive(Debug)]
pub(super) struct Asked {
    name: String,
    file: TextFile<'static>,
    choices: Choices,
    question: Question,
}

impl Engine {
    /// Opens what is asked for, or says why not.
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

    pub(super) fn enter_at(&mut self, scenario: Scenario, opening: &Opening) {
        if self.open(scenario, Mutant::NONE) {
            self.driver.set_speed(opening.speed);
            if opening.at > Micros::ZERO {
                self.driver.seek(opening.at);
            }
            self.driver.set_mode(Mode::Running);
        }
    }

    /// A run from a link starts by itself, unless the link names a moment to look at.
    pub(super) fn enter_link(&mut self, link: &Link) {
        let Opened {
            scenario,
            is_migrated,
        } = match read_link(link) {
            Ok(opened) => opened,
            Err(error) => {
                let detail = format!("{error}. The page shows a different run instead.");
                return self.notify(Notice::error("This link cannot be opened.", detail));
            }
        };
        let before = self.trace.clone();
        // Rows that are damaged are as good as none: the run asks for its file.
        if let (Some(wanted), Some(text)) = (load::wanted_trace(&scenario), &link.load)
            && let Some(trace) = linked_load::read(&wanted.name, text)
        {
            self.trace = Some(Arc::new(trace));
        }
        if self.open(scenario, broken_by(link)) {
            if is_migrated {
                self.notify(Notice::told(
                    "This link is from an earlier release.",
                    MAY_DIFFER,
                ));
            }
            return self.arrive(link);
        }
        self.trace = before;
        if self.waiting.is_some() {
            self.arrival = Some(link.clone());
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

    /// Goes to the moment of a link.
    fn arrive(&mut self, link: &Link) {
        if let Some(speed) = link.speed {
            self.driver.set_speed(speed);
        }
        match link.at {
            Some(at) => self.driver.seek(at),
            None => self.driver.set_mode(Mode::Running),
        }
    }

    /// Opens the present scenario with a change, from its beginning. It runs if the last one did.
    pub(super) fn reopen(&mut self, change: impl FnOnce(&Scenario) -> Scenario) {
        let (mode, scenario) = (self.driver.mode(), change(self.driver.lab().scenario()));
        if self.open(scenario, self.mutant) {
            self.driver.set_mode(mode);
        }
    }

    /// Runs the present scenario from its beginning under another load, which replaces the visitor's own.
    pub(super) fn change_load(&mut self, name: &str, change: impl FnOnce(&Scenario) -> Scenario) {
        let lab = self.driver.lab();
        let mut scenario = Scenario {
            name: name.into(),
            ..change(lab.scenario())
        };
        scenario.actions.retain(|it| !it.action.changes_load());
        if self.open(scenario, self.mutant) {
            self.driver.set_mode(Mode::Running);
        }
    }

    /// Takes a file: a recorded load, or a scenario. A bad one changes nothing. `progress` is told how many bytes
    /// are done.
    pub(super) fn open_file(
        &mut self,
        name: &str,
        mut file: TextFile<'static>,
        progress: &mut dyn FnMut(u64),
    ) {
        let text = scenario_text(&mut file);
        match text.as_deref().map(Opened::parse) {
            Some(Ok(opened)) => {
                if self.open(opened.scenario, Mutant::NONE) {
                    self.driver.set_speed(Speed::REAL_TIME);
                    self.driver.set_mode(Mode::Running);
                    if opened.is_migrated {
                        let title = format!("{name} is from an earlier release.");
                        self.notify(Notice::told(title, MAY_DIFFER));
                    }
                } else {
                    self.warn_of_migration(opened.is_migrated);
                }
            }
            // Whatever else is an object in JSON may be the answer of a monitoring system.
            Some(Err(error)) if text.is_some_and(|text| text.contains("\"seed\"")) => {
                self.refuse(name, error.to_string());
            }
            _ => self.open_load(name, file, Choices::default(), progress),
        }
    }

    /// Reads the file that left something open again, with one more answer.
    pub(super) fn settle(&mut self, number: usize) {
        let Some(asked) = self.asked.take() else {
            return;
        };
        match asked.question.answers.get(number) {
            Some(answer) => {
                let choices = asked.choices.with(answer.choice.clone());
                self.open_load(&asked.name, asked.file, choices, &mut |_| {});
            }
            None => self.asked = Some(asked),
        }
    }

    fn open_load(
        &mut self,
        name: &str,
        mut file: TextFile<'static>,
        choices: Choices,
        progress: &mut dyn FnMut(u64),
    ) {
        let mut opened = Trace::open(name, &mut file, &choices, progress);
        // A link may have been made with the first of several columns, without a question. Its hash tells.
        if matches!(opened, Err(OpenError::Unclear(_)))
            && let Some(wanted) = self.waiting.as_ref().and_then(load::wanted_trace)
            && let Ok(first) = Trace::open(name, &mut file, &Choices::lenient(), progress)
            && first.trace.hash() == wanted.hash
        {
            opened = Ok(first);
        }
        let result = match opened {
            Ok(opened) => {
                let notes = opened.notes.iter().map(|note| format!(" Note: {note}."));
                let words = opened.form.to_string() + "." + &notes.collect::<String>();
                self.play(name, opened.trace, &words)
            }
            Err(OpenError::Unclear(question)) => {
                let title = format!("{name} can be read in more than one way.");
                let mut notice = Notice::wanted(title, question.what.clone(), Offer::ChooseFile);
                let answers = question.answers.iter().enumerate();
                notice.offers = answers
                    .map(|(number, answer)| Offer::Answer((number, on_a_button(answer))))
                    .collect();
                self.asked = Some(Asked {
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
        self.asked = None;
        if let Err(reason) = result {
            self.refuse(name, reason);
        }
    }

    /// Plays a recorded load, at a speed that shows all of it.
    fn play(&mut self, name: &str, trace: Trace, words: &str) -> Result<(), String> {
        let trace = Arc::new(trace);
        let scenario = self.waiting.clone().unwrap_or_else(|| {
            let mut scenario = load::traced(
                self.driver.lab().scenario(),
                &trace,
                None,
                load::TRACE_SPEED,
            );
            // The visitor's own load would hide the file's.
            scenario.actions.retain(|it| !it.action.changes_load());
            scenario
        });
        let mutant = self.arrival.as_ref().map_or(self.mutant, broken_by);
        let lab = Lab::with_mutant(scenario, Some(&trace), COPIES, mutant)
            .map_err(|error| error.to_string())?;
        let arrival = self.arrival.take();
        let capacity = lab.scenario().service.capacity_per_node;
        self.trace = Some(trace);
        self.show(lab, mutant);
        if let Some(link) = arrival {
            self.arrive(&link);
        } else {
            self.driver
                .set_speed(Speed::to_show(self.run.end, SHOWN_IN));
            self.driver.set_mode(Mode::Running);
            self.unsent.tab = Some(Tab::Scaling);
        }
        let detail = format!(
            "{words} The run has restarted. Each node serves {} {} per second.",
            format::thousands(u64::from(capacity)),
            if capacity == 1 { "request" } else { "requests" },
        );
        self.notify(Notice::info(
            format!("Replaying the traffic in {name}."),
            detail,
        ));
        Ok(())
    }

    /// Opens a scenario, paused, with nodes that break a rule or none, or says why not. True if it opened.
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
        self.waiting = Some(scenario);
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

    pub(super) fn show(&mut self, lab: Lab, mutant: Mutant) {
        let driver = Driver::new(lab, self.driver.speed(), self.driver.focus().clone());
        self.replace_driver(driver, mutant);
        self.describe();
    }

    fn refuse(&mut self, name: &str, reason: String) {
        let notice = Notice::error(format!("{name} was not loaded."), reason);
        self.notify(notice.offering(Offer::ChooseFile));
    }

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

/// The rule that the nodes of a link's run break.
fn broken_by(link: &Link) -> Mutant {
    let rule = link.rule.as_deref().and_then(Mutant::find);
    rule.unwrap_or_default()
}

/// An answer as short as a button wants it.
fn on_a_button(answer: &Answer) -> String {
    match &answer.choice {
        Choice::Column(name) => name.clone(),
        Choice::Sum => "Sum of all columns".to_owned(),
        _ => answer.means.clone(),
    }
}

/// The text of a file that may be a scenario: an object in JSON, and not too long.
fn scenario_text(file: &mut TextFile<'_>) -> Option<String> {
    if file.length() > MOST_OF_SCENARIO {
        return None;
    }
    let text = file.read_to_string().ok()?;
    text.trim_start().starts_with('{').then_some(text)
}

#[cfg(test)]
mod tests {
    use std::io::Cursor;

    use super::*;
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
            at,
            speed: None,
            rule: Some("vote_is_durable".into()),
            load: None,
            old_actions: None,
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

        let mut elsewhere = Engine::default();
        ask(&mut elsewhere, link(address, at));
        ask(&mut elsewhere, RunSource::Preset("three-carts".into()));
        give(&mut elsewhere);
        assert!(elsewhere.reply().running, "the file is a new one");
    }
}
