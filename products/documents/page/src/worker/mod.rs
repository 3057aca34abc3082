//! The worker: it holds the three devices and the visitor's files, and answers the page's requests.

mod browser;
mod example;
mod files;
mod inside;
mod link;
mod merges;
mod network;
mod session;
#[cfg(test)]
mod tests;
mod text;
mod thread;
mod tombstones;
mod tree;
mod writers;

use std::collections::VecDeque;

use crate::protocol::{Action, Reply, Report, Request, Step};
use files::Files;
use link::Opening;
use session::Session;
pub(crate) use thread::start;

/// What only the browser can supply.
#[derive(Default)]
struct Environment {
    now_ms: u64,
    seed: u64,
    /// The contents of the request's files, or why they cannot be read.
    files: Vec<Result<Vec<u8>, &'static str>>,
}

struct Worker {
    session: Session,
    files: Option<Files>,
    /// How the files were opened.
    opening: Opening,
    /// The rest of the script.
    script: VecDeque<Step>,
    /// When the script's last step was made.
    scripted_at_ms: u64,
    /// Every step since the example or the files were opened, and whether the visitor made any of them.
    steps: Vec<Step>,
    is_touched: bool,
}

impl Worker {
    fn new(epoch: u32) -> Self {
        let session = Session::example(epoch);
        Self {
            scripted_at_ms: session.now_ms,
            session,
            files: None,
            opening: Opening::default(),
            script: VecDeque::new(),
            steps: Vec::new(),
            is_touched: false,
        }
    }

    fn handle(&mut self, request: Request, environment: &Environment) -> Reply {
        let mut reply = Reply::default();
        match request {
            Request::Start { link, plays } => {
                self.session.refusal = self.restart(link.as_deref(), plays);
                reply.report = Some(Report::default());
            }
            Request::Advance => self.advance(),
            Request::StopScript => self.script.clear(),
            Request::Act(step) => {
                self.script.clear();
                self.is_touched = true;
                self.step(step);
            }
            Request::Open {
                names,
                is_added,
                value,
            } => match self.open(names, is_added, value.as_deref(), environment) {
                Ok(()) => reply.report = self.files.as_ref().map(Files::report),
                Err(problem) => reply.problem = Some(problem),
            },
            Request::Toggle(branch) => {
                reply.report = self.files.as_mut().map(|files| files.toggle(branch));
            }
            Request::Save => {
                let name = self
                    .files
                    .as_ref()
                    .map_or("camping-trip.quorate", Files::name_for_saving);
                match self.session.save(environment.seed) {
                    Ok(bytes) => reply.download = Some((name.to_owned(), bytes)),
                    Err(error) => reply.problem = Some(format!("Cannot save: {error}.")),
                }
            }
        }
        reply.view = self.session.view(!self.script.is_empty());
        reply.incoming = self.session.take_incoming();
        reply.wait_ms = self.next_step().map(|step| step.after_ms);
        if self.files.is_some() {
            reply.value = link::write_for_files(self.opening, &self.steps);
        } else if self.is_touched {
            reply.value = link::write(&self.steps);
        }
        reply
    }

    /// Opens the example, and returns what is wrong with the link.
    fn restart(&mut self, link: Option<&str>, plays: bool) -> Option<String> {
        *self = Self::new(self.session.epoch + 1);
        let Some(link) = link else {
            self.script = example::script();
            if !plays {
                // The visitor does the reconnecting.
                self.script.pop_back();
                while self.next_step().is_some() {
                    self.advance();
                }
            }
            return None;
        };
        let Some(steps) = link::read(link) else {
            let problem =
                "This link is incomplete or from a newer version, so you see the original note.";
            return Some(problem.to_owned());
        };
        self.is_touched = true;
        for step in steps {
            self.step(step);
        }
        None
    }

    /// Replaces the devices' document, unless a file cannot be opened. Replays the steps of a `value`.
    fn open(
        &mut self,
        names: Vec<String>,
        is_added: bool,
        value: Option<&str>,
        environment: &Environment,
    ) -> Result<(), String> {
        let mut sources = Vec::new();
        if let Some(files) = self.files.as_ref().filter(|_| is_added) {
            sources.push(files.first().clone());
        }
        for (name, bytes) in names.into_iter().zip(&environment.files) {
            let bytes = bytes
                .clone()
                .map_err(|reason| format!("Cannot open {name}: {reason}."))?;
            sources.push((name, bytes));
        }
        let fresh = Opening {
            now_ms: environment.now_ms,
            seed: environment.seed,
        };
        let (opening, steps) = value
            .and_then(link::read_for_files)
            .unwrap_or((fresh, Vec::new()));
        let files = Files::open(sources, opening.seed)?;
        self.session = Session::of(files.doc(), opening, self.session.epoch + 1);
        self.files = Some(files);
        self.opening = opening;
        self.script.clear();
        self.steps.clear();
        for step in steps {
            self.session.number_rows();
            self.step(step);
        }
        Ok(())
    }

    /// The next delivery or step of the script, whichever comes first.
    fn next_step(&self) -> Option<Step> {
        let step = |due_ms: u64, action| Step {
            after_ms: u32::try_from(due_ms.saturating_sub(self.session.now_ms)).unwrap_or(u32::MAX),
            action,
        };
        let delivery = self
            .session
            .network
            .next_due_ms()
            .map(|due_ms| step(due_ms, Action::Deliver));
        let scripted = self.script.front();
        let scripted = scripted.map(|it| {
            step(
                self.scripted_at_ms + u64::from(it.after_ms),
                it.action.clone(),
            )
        });
        delivery
            .into_iter()
            .chain(scripted)
            .min_by_key(|step| step.after_ms)
    }

    fn advance(&mut self) {
        if let Some(step) = self.next_step() {
            if step.action != Action::Deliver {
                self.script.pop_front();
                self.scripted_at_ms = self.session.now_ms + u64::from(step.after_ms);
            }
            self.step(step);
        }
    }

    fn step(&mut self, step: Step) {
        self.session.step(&step);
        self.steps.push(step);
    }
}
