//! Reads the files that the visitor gives to the page, and keeps what waits for a file or for a choice.

use std::sync::Arc;

use quorate_recordings::{Answer, Choice, Choices, OpenError, Question, TextFile};
use quorate_sim::Scenario;
use quorate_traces::{Trace, TraceSpec};

use crate::lab::notice::{Notice, Offer};
use crate::lab::protocol::Link;
use crate::lab::scenarios::load;
use crate::shared::format;

/// A larger file is not parsed as a scenario.
const MAX_SCENARIO_BYTES: u64 = 4 << 20;

/// The visitor's trace, and the questions that are still open about one.
#[derive(Debug, Default)]
pub(super) struct Files {
    /// The most recently loaded trace. A scenario that needs a trace is opened with it.
    pub(super) trace: Option<Arc<Trace>>,
    /// A run that cannot open until the user provides its trace.
    pub(super) pending: Option<PendingRun>,
    /// A file that can be read in several ways, while the user chooses one.
    ambiguous: Option<AmbiguousFile>,
}

/// The trace in a file.
#[derive(Debug)]
pub(super) struct ReadTrace {
    pub(super) name: String,
    pub(super) trace: Trace,
    /// How the file was read.
    pub(super) summary: String,
}

/// A run that waits for its trace.
#[derive(Clone, Debug)]
pub(super) struct PendingRun {
    pub(super) scenario: Scenario,
    /// The link that it came from, if any.
    pub(super) link: Option<Link>,
}

/// A trace file that can be read in several ways, with the user's choices so far and the open question.
#[derive(Debug)]
struct AmbiguousFile {
    name: String,
    file: TextFile<'static>,
    choices: Choices,
    question: Question,
}

impl Files {
    /// Reads a file as a trace. `progress` receives the number of bytes read so far. The notice says what is wrong with
    /// the file, or asks the user how to read it.
    pub(super) fn read_trace(
        &mut self,
        name: &str,
        file: TextFile<'static>,
        progress: &mut dyn FnMut(u64),
    ) -> Result<ReadTrace, Notice> {
        self.read_with(name, file, Choices::default(), progress)
    }

    /// Reads the ambiguous file again, with the user's answer to the open question. `None` if it has no such answer.
    pub(super) fn answer(&mut self, number: usize) -> Option<Result<ReadTrace, Notice>> {
        let choice = self
            .ambiguous
            .as_ref()?
            .question
            .answers
            .get(number)?
            .choice
            .clone();
        let AmbiguousFile {
            name,
            file,
            choices,
            ..
        } = self.ambiguous.take()?;
        Some(self.read_with(&name, file, choices.with(choice), &mut |_| {}))
    }

    fn read_with(
        &mut self,
        name: &str,
        mut file: TextFile<'static>,
        choices: Choices,
        progress: &mut dyn FnMut(u64),
    ) -> Result<ReadTrace, Notice> {
        let mut opened = quorate_recordings::open(name, &mut file, &choices, progress);
        // A link may have been made from the first of several columns. If that column has the hash that the pending
        // scenario wants, there is no need to ask.
        if matches!(opened, Err(OpenError::Unclear(_)))
            && let Some(wanted) = self
                .pending
                .as_ref()
                .and_then(|pending| load::wanted_trace(&pending.scenario))
            && let Ok(first) =
                quorate_recordings::open(name, &mut file, &Choices::lenient(), progress)
            && first.trace.hash() == wanted.hash
        {
            opened = Ok(first);
        }
        self.ambiguous = None;
        match opened {
            Ok(opened) => {
                let notes = opened.notes.iter().map(|note| format!(" Note: {note}."));
                Ok(ReadTrace {
                    name: name.to_owned(),
                    summary: opened.form.to_string() + "." + &notes.collect::<String>(),
                    trace: opened.trace,
                })
            }
            Err(OpenError::Unclear(question)) => {
                let title = format!("{name} can be read in more than one way.");
                let mut notice = Notice::wanted(title, question.what.clone(), Offer::ChooseFile);
                let answers = question.answers.iter().enumerate();
                notice.offers = answers
                    .map(|(number, answer)| Offer::Answer((number, button_label(answer))))
                    .collect();
                self.ambiguous = Some(AmbiguousFile {
                    name: name.to_owned(),
                    file,
                    choices,
                    question,
                });
                Err(notice)
            }
            Err(error) => Err(refusal(name, error.to_string())),
        }
    }

    /// Has a scenario wait for its trace, and returns the notice that asks for the file.
    pub(super) fn wait_for(&mut self, wanted: &TraceSpec, scenario: Scenario) -> Notice {
        self.pending = Some(PendingRun {
            scenario,
            link: None,
        });
        let title = format!("This run needs {}.", wanted.name);
        let detail = format!(
            "It replays the traffic in that file (rows: {}, hash: {}). Drop the file on the page or choose it. \
             Until then, the page shows a different run.",
            format::thousands(wanted.rows),
            wanted.hash,
        );
        Notice::wanted(title, detail, Offer::ChooseFile)
    }
}

/// The notice about a file that cannot be used.
pub(super) fn refusal(name: &str, reason: String) -> Notice {
    Notice::error(format!("{name} was not loaded."), reason).offering(Offer::ChooseFile)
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
pub(super) fn scenario_text(file: &mut TextFile<'_>) -> Option<String> {
    if file.length() > MAX_SCENARIO_BYTES {
        return None;
    }
    let text = file.read_to_string().ok()?;
    text.trim_start().starts_with('{').then_some(text)
}

/// Whether JSON has a key that every scenario needs, and so was meant as one.
pub(super) fn has_scenario_keys(text: &str) -> bool {
    text.contains("\"seed\"") || text.contains("\"voters\"")
}
