//! Runs the dashboard's simulation: one cluster that shows all four subjects in real time.
//!
//! The `run` plays `tour.json` in a loop until a visitor acts on it. The visitor's steps and the time determine all
//! that it shows: `saved` writes them as text, and `restoration` replays them.
//!
//! Ten times per simulated second, the module `facts` takes a *reading* of the cluster. The other modules turn readings
//! into a view:
//!
//! - `events` compares two readings, `narrator` chooses one event, and `sentences` describes it.
//! - `ring`, `tiles`, `scaling` and `controls` describe the current reading.
//! - `traffic` chooses the messages to draw, and `log` the rows of the event log.

mod controls;
mod events;
mod facts;
mod log;
mod narrator;
mod node;
pub mod protocol;
mod restoration;
mod ring;
mod run;
mod saved;
mod scaling;
mod sentences;
mod tally;
mod tiles;
mod tombstones;
mod traffic;

use quorate_base::Micros;
use quorate_sim::Scenario;

use protocol::{Address, Frame, Progress, Request, Sentence, View};
use restoration::Restoration;
use run::{OPENING, Run};
use saved::{MAX_STEPS, Saved};

/// The tour tells its story with any seed: n1 campaigns first, and n4 has the shortest timeout when n1 crashes.
const TOUR: &str = include_str!("tour.json");
/// How long the notice of a damaged link replaces the tour's sentences.
const NOTICE_TIME: Micros = Micros::from_secs(6);

/// The dashboard's side of the worker.
#[derive(Debug)]
pub struct Dashboard {
    /// A copy of the run at the tour's opening, so that each loop starts without a seek.
    opening: Run,
    run: Run,
    /// What is left to replay of a saved run.
    restoration: Option<Restoration>,
    /// Whether the tour plays in the place of a damaged link.
    is_link_damaged: bool,
    /// The number of steps in the address that the page has, unless that belongs to another run.
    steps_in_address: Option<usize>,
}

fn tour() -> Scenario {
    Scenario::parse(TOUR).expect("the tour is a valid scenario")
}

impl Default for Dashboard {
    /// The tour at its opening.
    fn default() -> Self {
        Self::new(tour())
    }
}

impl Dashboard {
    /// The tour at its opening, with another seed.
    pub fn with_seed(seed: u64) -> Self {
        Self::new(Scenario { seed, ..tour() })
    }

    fn new(scenario: Scenario) -> Self {
        let opening = Run::open(scenario);
        Self {
            run: opening.clone(),
            opening,
            restoration: None,
            is_link_damaged: false,
            steps_in_address: None,
        }
    }

    /// Carries out a request, and returns what the page must draw.
    pub fn answer(&mut self, request: Request) -> Frame {
        let read_at = self.run.read_at();
        let is_view_due = !matches!(request, Request::Advance(_)) || self.restoration.is_some();
        match request {
            Request::Open(value) => self.open(&value),
            // A saved run must reach its moment before anything else happens to it.
            _ if self.restoration.is_some() => {}
            Request::Advance(span) => self.run.advance(span),
            Request::Act(control) => self.run.act(control),
            Request::Look => {}
        }
        self.continue_restoration();
        if self.run.is_tour_over() {
            self.open("");
        }
        let progress = self.progress();
        let view = (is_view_due || self.run.read_at() != read_at).then(|| {
            let view = if is_view_due {
                self.run.present_view()
            } else {
                self.run.latest_view()
            };
            self.complete(view, progress)
        });
        let mut flights = self.run.flights();
        flights.retain(|_| progress == Progress::Live);
        Frame {
            now: self.run.now(),
            flights,
            view,
            address: self.unsent_address(),
        }
    }

    /// Starts the tour again, and prepares to replay a saved value on it.
    fn open(&mut self, value: &str) {
        self.run = self.opening.clone();
        self.steps_in_address = None;
        self.restoration = Saved::parse(value).and_then(|saved| Restoration::new(saved, &self.run));
        self.is_link_damaged = self.restoration.is_none() && !value.is_empty();
    }

    fn continue_restoration(&mut self) {
        let run = &mut self.run;
        self.restoration
            .take_if(|restoration| restoration.proceed(run));
    }

    fn progress(&self) -> Progress {
        if self.restoration.is_some() {
            Progress::Restoring
        } else if self.run.has_ended() {
            Progress::Ended
        } else {
            Progress::Live
        }
    }

    /// Adds to a view of the run what only the dashboard knows.
    fn complete(&self, mut view: View, progress: Progress) -> View {
        view.progress = progress;
        if let Some(notice) = self.notice() {
            view.sentence = notice;
        }
        // A reload during a restoration must not lose the rest of the run.
        if let Some(restoration) = &self.restoration {
            view.value = restoration.value();
        }
        if progress != Progress::Live {
            controls::disable(&mut view);
        }
        view
    }

    /// The sentence that takes the place of the narrator's, if any.
    fn notice(&self) -> Option<Sentence> {
        let run = &self.run;
        if let Some(restoration) = &self.restoration {
            return Some(sentences::restoring(restoration.percent(run)));
        }
        if run.has_ended() {
            let limit = match run.step_count() {
                MAX_STEPS => format!(
                    "{} actions",
                    crate::shared::format::thousands(MAX_STEPS as u64)
                ),
                _ => "one hour".into(),
            };
            return Some(sentences::ended(&limit));
        }
        let is_fresh = run.step_count() == 0 && run.now() < OPENING + NOTICE_TIME;
        (self.is_link_damaged && is_fresh).then(sentences::damaged_link)
    }

    /// Returns the run's address if the page lacks it. It is costly to write, so it waits for a restoration to end.
    fn unsent_address(&mut self) -> Option<Address> {
        let steps = Some(self.run.step_count());
        let is_due = self.steps_in_address.is_none()
            || (self.steps_in_address != steps && self.restoration.is_none());
        is_due.then(|| {
            self.steps_in_address = steps;
            self.run.address()
        })
    }
}
