//! Opens the run of a file: a saved scenario, or the current one under a recorded load.

use std::sync::Arc;

use quorate_base::Micros;
use quorate_recordings::TextFile;
use quorate_sim::{Lab, Mutant, Opened};
use quorate_traces::Trace;

use super::Engine;
use super::opening::{MAY_DIFFER, mutant_of};
use crate::lab::driver::{COPIES, Mode, Script};
use crate::lab::files::{self, PendingRun, ReadTrace};
use crate::lab::notice::Notice;
use crate::lab::protocol::Link;
use crate::lab::scenarios::first_look::subject_of;
use crate::lab::scenarios::load;
use crate::shared::format;
use crate::shared::speed::Speed;
use crate::shared::tab::Tab;

/// The wall-clock time in which a newly loaded trace should play to its end.
const TRACE_PLAYBACK_TIME: Micros = Micros::from_secs(75);

impl Engine {
    /// Opens a file as a scenario or as a trace. An invalid file changes nothing. `progress` receives the number of
    /// bytes read so far.
    pub(crate) fn open_file(
        &mut self,
        name: &str,
        mut file: TextFile<'static>,
        progress: &mut dyn FnMut(u64),
    ) {
        let text = files::scenario_text(&mut file);
        match text.as_deref().map(Opened::parse) {
            Some(Ok(opened)) => self.open_scenario_file(name, opened),
            // Any other JSON may be a trace from a monitoring system.
            Some(Err(error)) if text.as_deref().is_some_and(files::has_scenario_keys) => {
                self.notify(files::refusal(name, error.to_string()));
            }
            _ => {
                let read = self.files.read_trace(name, file, progress);
                self.open_trace(read);
            }
        }
    }

    /// Opens the scenario of a file: as the laboratory saved it, or else from its beginning.
    fn open_scenario_file(&mut self, name: &str, mut opened: Opened) {
        self.files.pending = None;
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
        self.begin();
        self.unsent.subject = Some(subject);
        if opened.is_migrated {
            let title = format!("{name} is from an earlier release.");
            self.notify(Notice::told(title, MAY_DIFFER));
        }
    }

    /// Reads the ambiguous file again, with the user's answer to the open question.
    pub(super) fn answer_file_question(&mut self, number: usize) {
        if let Some(read) = self.files.answer(number) {
            self.open_trace(read);
        }
    }

    /// Replays the trace of a file, or shows the notice about that file.
    fn open_trace(&mut self, read: Result<ReadTrace, Notice>) {
        match read {
            Ok(ReadTrace {
                name,
                trace,
                summary,
            }) => {
                if let Err(reason) = self.replay_trace(&name, trace, &summary) {
                    self.notify(files::refusal(&name, reason));
                }
            }
            Err(notice) => self.notify(notice),
        }
    }

    /// Replays a trace in the pending scenario, or else in the current one. `summary` says how the file was read.
    fn replay_trace(&mut self, name: &str, trace: Trace, summary: &str) -> Result<(), String> {
        let trace = Arc::new(trace);
        let script = self
            .files
            .pending
            .is_none()
            .then(|| self.driver.script.clone());
        let PendingRun { scenario, link } = self.files.pending.clone().unwrap_or_else(|| {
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
        let exercise = script.as_ref().and_then(Script::exercise);
        if exercise.is_some_and(|exercise| exercise.departure(&scenario).is_some()) {
            return Err("The exercise does not allow another load. Leave it first.".into());
        }
        let mutant = link.as_ref().map_or(self.driver.mutant, mutant_of);
        let lab = Lab::with_mutant(scenario, Some(&trace), COPIES, mutant)
            .map_err(|error| error.to_string())?;
        let capacity = lab.scenario().service.capacity_per_node;
        self.files.trace = Some(trace);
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
}
