//! The engine: the run, in a thread of its own.
//!
//! It answers requests of the page, one by one. It knows no browser but in `worker`, so that all of it is tested
//! natively.

mod agreement;
mod ballots;
mod breakpoints;
mod building;
mod classic;
mod decisions;
mod driver;
pub mod file;
pub mod first_look;
mod futures;
#[cfg(feature = "mutants")]
mod gallery;
mod lessons;
pub mod linked_load;
mod load;
mod merges;
mod opening;
mod status;
mod suggestion;
mod tombstones;
pub mod worker;

use std::sync::Arc;

use quorate::Micros;
use quorate_sim::load::Trace;
use quorate_sim::{Action, Focus, Lab, Mutant, Scenario, Told, Verdict, presets};

use crate::notice::{Notice, Offer};
use crate::protocol::builder::Form;
use crate::protocol::{Direction, Link, Picture, Reply, Request, Run};
use crate::speed::Speed;
use crate::subject::Subject;
use crate::tab::Tab;

use driver::{COPIES, Driver, Mode, Stop};
use futures::Other;
use opening::Asked;

/// A run, and what was given to it from outside.
#[derive(Debug)]
pub struct Engine {
    driver: Driver,
    /// What the page concentrates on. A picture has the details of this subject only.
    subject: Subject,
    /// What the page's copy of the history has.
    told: Told,
    /// The decision that the page looks at; nothing means the latest.
    decision: Option<Micros>,
    /// What is told of the run as a whole.
    run: Run,
    /// The trace that was loaded last; runs that are driven by it are reopened with it.
    trace: Option<Arc<Trace>>,
    /// A scenario from a link that waits for its trace, and the link.
    waiting: Option<Scenario>,
    arrival: Option<Link>,
    /// The file that left a question open, and what was answered so far.
    asked: Option<Asked>,
    /// The rule that the nodes of the run break.
    mutant: Mutant,
    /// The same run with or without its bug, if it is from the gallery of bugs.
    #[cfg(feature = "mutants")]
    trial: Option<gallery::Trial>,
    /// The future that an action in the past has replaced.
    other: Option<Other>,
    /// What the next reply brings beside the picture.
    news: News,
}

/// What the page has not been told yet.
#[derive(Debug, Default)]
struct News {
    of_run: bool,
    subject: Option<Subject>,
    tab: Option<Tab>,
    notice: Option<Notice>,
    text: Option<String>,
    form: Option<Form>,
    wanted: Option<String>,
}

impl Default for Engine {
    /// The run that a page shows where it is asked for nothing else: the first of the presets.
    fn default() -> Self {
        let presets = presets::all();
        let first = presets.first().expect("there is at least one preset");
        let lab = Lab::within(first.scenario.clone(), None, COPIES).expect("presets need no file");
        let mut engine = Self {
            driver: Driver::new(lab, Speed::INITIAL, Focus::default()),
            subject: Subject::default(),
            told: Told::default(),
            decision: None,
            run: Run {
                presets: presets
                    .iter()
                    .map(|preset| (preset.slug, preset.title))
                    .collect(),
                ..Run::default()
            },
            trace: None,
            waiting: None,
            arrival: None,
            asked: None,
            mutant: Mutant::NONE,
            #[cfg(feature = "mutants")]
            trial: None,
            other: None,
            news: News::default(),
        };
        engine.describe();
        engine
    }
}

impl Engine {
    /// Does what is asked, and tells what is new. `clock` reads the wall clock in milliseconds.
    pub fn answer(&mut self, request: Request, clock: &dyn Fn() -> f64) -> Reply {
        match request {
            Request::Turn { cadence, wall_ms } => {
                let stop = self.driver.turn(cadence, wall_ms, clock);
                self.report(stop);
            }
            Request::Open(source) => self.enter(source),
            Request::Answer(number) => self.settle(number),
            Request::Act(action) => self.act(&action),
            Request::Follow(label) => self.follow_suggestion(&label),
            Request::Undo => self.edit(Direction::Back),
            Request::Redo => self.edit(Direction::Forward),
            Request::SwapFutures => self.swap_futures(),
            Request::CompareFutures => self.compare_futures(),
            Request::Seek(to) => self.driver.seek(to),
            Request::Visit(at) => {
                self.driver.set_mode(Mode::Paused);
                self.driver.seek(at);
            }
            Request::Step(Direction::Back) => self.driver.step_back(),
            Request::Step(Direction::Forward) => {
                let stop = self.driver.step_forward();
                self.report(stop);
            }
            Request::ToTheEnd => self.driver.seek_end(),
            Request::Run => self.driver.set_mode(Mode::Running),
            Request::ToggleRunning => self.driver.toggle(),
            Request::SetSpeed(speed) => self.driver.set_speed(speed),
            Request::SetSubject(subject) => {
                self.subject = subject;
                if subject != Subject::Merges {
                    self.driver.breakpoints.merge = None;
                }
                self.driver.look_again();
            }
            Request::PauseOn(kinds) => self.driver.breakpoints.marks = kinds,
            Request::GoToMerge(direction) => self.go_to_merge(direction),
            Request::SetFocus(focus) => self.driver.set_focus(focus),
            Request::ShowBallot(number) => self.driver.choose_ballot(number),
            Request::SetDecision(at) => {
                self.decision = at;
                self.driver.look_again();
            }
            #[cfg(feature = "mutants")]
            Request::RemoveBug => self.remove_bug(),
            #[cfg(not(feature = "mutants"))]
            Request::RemoveBug => {}
            Request::Build(submission) => self.submit_form(&submission),
            Request::Write => {
                self.news.text = Some(self.driver.lab().scenario().to_json());
            }
        }
        self.reply()
    }

    /// Everything that is new.
    fn reply(&mut self) -> Reply {
        let news = std::mem::take(&mut self.news);
        if news.of_run {
            self.refresh_run();
        }
        Reply {
            run: news.of_run.then(|| self.run.clone()),
            picture: self.driver.has_news().then(|| self.picture()),
            running: self.driver.mode() != Mode::Paused,
            seeking: self.driver.lab().seeking(),
            speed: self.driver.speed(),
            reached: self.driver.reached(),
            subject: news.subject,
            tab: news.tab,
            notice: news.notice,
            text: news.text,
            form: news.form,
            wanted: news.wanted,
        }
    }

    fn picture(&mut self) -> Picture {
        let mut snapshot = self.driver.snapshot();
        let evaluations = std::mem::take(&mut snapshot.scaling.decisions);
        let lab = self.driver.lab();
        let (decisions, decision) = match self.subject {
            Subject::Scaling => decisions::describe(lab, &evaluations, self.decision),
            _ => (Vec::new(), None),
        };
        let report = (self.subject == Subject::Tombstones).then(|| tombstones::report(lab));
        let (tombstones, classic) = report.flatten().unzip();
        let featured = tombstones
            .as_deref()
            .and_then(|it| tombstones::featured(it, &snapshot));
        let (headline, featured) = featured.unzip();
        snapshot.status = status::caption(
            &self.driver,
            &snapshot,
            self.subject,
            decision.as_ref(),
            headline,
        );
        #[cfg(feature = "mutants")]
        let comparison = self
            .trial
            .as_mut()
            .map(|it| it.compare(lab, &mut snapshot.status));
        #[cfg(not(feature = "mutants"))]
        let comparison = None;
        let excuse = match lab.world().verdict() {
            Verdict::ExpectedLoss { breach, .. } => Some(breach.to_string()),
            Verdict::Clean | Verdict::Violated { .. } => None,
        };
        Picture {
            suggestion: self.suggestion(&snapshot),
            merges: (self.subject == Subject::Merges).then(|| merges::details(lab, &snapshot)),
            ballot: (self.subject == Subject::Elections)
                .then(|| ballots::view(lab, self.driver.chosen_ballot()))
                .flatten(),
            snapshot: Arc::new(snapshot),
            history: lab.history().update(&mut self.told),
            decision,
            decisions,
            excuse,
            comparison,
            classic: classic.unwrap_or_default(),
            tombstones,
            featured,
        }
    }

    /// Acts on the cluster by hand, now. What is refused is said, and changes nothing.
    fn act(&mut self, action: &Action) {
        if self.driver.lab().seeking().is_some() {
            let detail = "Try again when the clock reaches the time you chose.";
            self.news.notice = Some(Notice::info("The run is still seeking.", detail));
            return;
        }
        let lab = self.driver.lab();
        let replaced = (lab.now() < lab.history().end()).then(|| lab.fork());
        match self.driver.act(action.clone()) {
            Ok(()) => {
                self.news.of_run = true;
                if let Some(future) = replaced {
                    self.keep_future(future);
                }
            }
            Err(error) => {
                let title = format!("Action refused: {action}.");
                self.news.notice = Some(Notice::error(title, error.to_string()));
            }
        }
    }

    /// Takes the last action back, or does it again.
    fn edit(&mut self, direction: Direction) {
        if self.driver.edit(direction) {
            self.news.of_run = true;
            return;
        }
        let (title, detail) = match direction {
            Direction::Back => (
                "There is nothing to undo.",
                "You can undo only your own actions.",
            ),
            Direction::Forward => ("There is nothing to redo.", "Undo an action first."),
        };
        self.news.notice = Some(Notice::info(title, detail));
    }

    /// Says why the run stopped by itself.
    fn report(&mut self, stop: Option<Stop>) {
        let notice = match stop {
            None => return,
            Some(Stop::Breakpoint) => {
                // If it paused at a decision, that one is to be shown.
                self.decision = None;
                return;
            }
            Some(Stop::Finished) => {
                let detail = "Rewind and change something, or choose another scenario.";
                Notice::info("The run has ended.", detail)
            }
            Some(Stop::Violated) => match self.driver.lab().world().verdict() {
                Verdict::Clean => return,
                Verdict::Violated { invariant, witness } => Notice::error(
                    format!("Invariant violated: {}.", invariant.title()),
                    witness,
                )
                .offering(Offer::ShowInvariants),
                // Nothing is wrong with the program then, as the command line says, too.
                Verdict::ExpectedLoss {
                    breach, invariant, ..
                } => Notice::wanted(
                    format!("Expected loss: {}.", invariant.title()),
                    format!("This is not a bug: {breach}."),
                    Offer::ShowInvariants,
                ),
            },
        };
        self.news.notice = Some(notice);
    }

    /// Brings up to date what is told of the run: its link has all that was done by hand.
    fn refresh_run(&mut self) {
        let lab = self.driver.lab();
        self.run.address = lab.scenario().to_fragment();
        let trace = self.trace.as_deref().filter(|_| self.run.trace.is_some());
        self.run.linked_load = trace.and_then(linked_load::write);
        self.run.other = self.other.as_ref().map(Other::outline);
        self.run.undo = lab.undoable().map(ToString::to_string);
        self.run.redo = lab.redoable().map(ToString::to_string);
        self.run.course = lessons::follow(self);
        #[cfg(feature = "mutants")]
        {
            self.run.bugs = gallery::bugs();
            self.refresh_trial();
        }
    }
}
