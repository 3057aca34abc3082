//! Runs the dashboard's simulation: one cluster that shows all four subjects in real time.
//!
//! The run plays `tour.json` in a loop until a visitor acts on it. Ten times per simulated second, the module `facts`
//! takes a *reading* of the cluster. The other modules turn readings into a view:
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
mod ring;
mod scaling;
mod sentences;
mod tiles;
mod tombstones;
mod traffic;

use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, Lab, Scenario};

use super::ballots;
use crate::protocol::dashboard::{Address, Control, Frame, Purpose, Request, View};
use facts::Facts;
use log::Log;
use narrator::Narrator;
use scaling::Checks;
use traffic::Traffic;

/// The tour tells its story with any seed: n1 campaigns first, and n4 has the shortest timeout when n1 crashes.
const TOUR: &str = include_str!("tour.json");
/// The tour opens here, so that the chart has a past.
const OPENING: Micros = Micros::from_secs(30);
/// The tour restarts here. By then the cluster is back in its opening state.
const TOUR_END: Micros = Micros::from_secs(120);
/// The time between two readings. They fall on its multiples, so what is said does not depend on the frame rate.
const READING_INTERVAL: Micros = Micros::from_millis(100);

/// The dashboard's side of the worker.
#[derive(Debug)]
pub struct Dashboard {
    /// A copy of the run at the tour's opening, so that each loop starts without a seek.
    opening: Run,
    run: Run,
    is_address_sent: bool,
}

/// A run, with everything that the dashboard remembers of its past.
#[derive(Clone, Debug)]
struct Run {
    lab: Lab,
    is_taken_over: bool,
    facts: Facts,
    narrator: Narrator,
    checks: Checks,
    log: Log,
    traffic: Traffic,
    /// The nodes before the latest change of the fleet.
    earlier_nodes: Vec<NodeId>,
    /// The time of that change.
    resized_at: Micros,
}

fn tour() -> Scenario {
    Scenario::parse(TOUR).expect("the tour is a valid scenario")
}

impl Default for Dashboard {
    /// The tour at its opening.
    fn default() -> Self {
        Self::open(tour())
    }
}

impl Dashboard {
    /// The tour at its opening, with another seed.
    pub fn with_seed(seed: u64) -> Self {
        Self::open(Scenario { seed, ..tour() })
    }

    fn open(scenario: Scenario) -> Self {
        let opening = Run::open(scenario);
        Self {
            run: opening.clone(),
            opening,
            is_address_sent: false,
        }
    }

    /// Carries out a request, and returns what the page must draw.
    pub fn answer(&mut self, request: Request) -> Frame {
        let read_at = self.run.facts.now;
        match request {
            Request::Advance(span) => self.run.advance(span),
            Request::Look => self.run.read(),
            Request::Act(control) => {
                if self.run.act(control) {
                    self.is_address_sent = false;
                }
            }
            Request::Replay => self.replay(),
        }
        if self.run.lab.now() >= self.run.end() {
            self.replay();
        }
        let has_view = self.run.facts.now != read_at || !matches!(request, Request::Advance(_));
        let has_address = !std::mem::replace(&mut self.is_address_sent, true);
        Frame {
            now: self.run.lab.now(),
            flights: self.run.traffic.flights(),
            view: has_view.then(|| self.run.view()),
            address: has_address.then(|| self.run.address()),
        }
    }

    fn replay(&mut self) {
        // Only a visitor's actions make the address differ from the tour's.
        if self.run.is_taken_over {
            self.is_address_sent = false;
        }
        self.run = self.opening.clone();
    }
}

impl Run {
    fn open(scenario: Scenario) -> Self {
        // The dashboard never rewinds, so it needs no memory for checkpoints.
        let mut lab = Lab::within(scenario, None, 0).expect("the tour needs no file");
        lab.watch_elections(|| Box::<ballots::Recorder>::default());
        lab.advance(OPENING, u64::MAX);
        let facts = Facts::read(&lab);
        let mut run = Self {
            is_taken_over: false,
            narrator: Narrator::new(OPENING),
            checks: Checks::default(),
            log: Log::default(),
            traffic: Traffic::default(),
            earlier_nodes: facts.ids(|_| true),
            resized_at: Micros::ZERO,
            facts,
            lab,
        };
        run.read();
        run
    }

    fn end(&self) -> Micros {
        if self.is_taken_over {
            self.lab.end()
        } else {
            TOUR_END
        }
    }

    fn advance(&mut self, span: Micros) {
        let until = self.end().min(self.lab.now() + span);
        while self.lab.now() < until {
            let reading = Micros((self.lab.now().0 + 1).next_multiple_of(READING_INTERVAL.0));
            self.lab.advance(until.min(reading), u64::MAX);
            if self.lab.now() == reading {
                self.read();
            }
        }
        self.traffic.follow(&self.lab);
    }

    /// Reads the cluster, and takes note of what has happened since the last reading.
    fn read(&mut self) {
        let before = std::mem::replace(&mut self.facts, Facts::read(&self.lab));
        let earlier_nodes = before.ids(|_| true);
        if earlier_nodes != self.facts.ids(|_| true) {
            self.earlier_nodes = earlier_nodes;
            self.resized_at = self.facts.now;
        }
        self.narrator.follow(&before, &self.facts);
        self.checks.follow(&self.lab, &self.facts);
        self.log.follow(&self.lab);
        self.traffic.follow(&self.lab);
    }

    /// Carries out a control, and returns whether it was possible. The first one ends the tour.
    fn act(&mut self, control: Control) -> bool {
        self.read();
        if !controls::is_possible(&self.facts, control) {
            return false;
        }
        if !std::mem::replace(&mut self.is_taken_over, true) {
            self.take_over();
        }
        let is_done = self.apply(controls::change(&self.facts, control));
        self.narrator.interrupt();
        self.read();
        is_done
    }

    /// Ends the tour's script, and keeps the load where it is.
    fn take_over(&mut self) {
        self.lab.drop_later_actions();
        self.apply(Action::SetLoad {
            requests_per_second: self.facts.demand,
        });
        // The simulator logs this as a change of the load, which it is not.
        self.log.skip(&self.lab);
    }

    /// Applies an action, and returns whether it was accepted. The simulator refuses one only in the last instant of
    /// the run.
    fn apply(&mut self, action: Action) -> bool {
        let result = self.lab.act(action);
        // A link names only a time, so it replays all events of this instant. Process them now, to show the same state.
        self.lab.advance(self.lab.now(), u64::MAX);
        result.is_ok()
    }

    fn view(&self) -> View {
        let facts = &self.facts;
        View {
            at: facts.now,
            is_taken_over: self.is_taken_over,
            sentence: self.narrator.sentence(facts),
            nodes: ring::nodes(facts),
            earlier_nodes: self.earlier_nodes.clone(),
            resized_at: self.resized_at,
            links: ring::links(facts),
            log: self.log.rows(),
            merges: tiles::merges(facts),
            tombstones: tiles::tombstones(facts),
            elections: tiles::elections(facts),
            scaling: self.checks.tile(facts),
            buttons: Purpose::ALL
                .map(|purpose| controls::button(facts, purpose))
                .into(),
        }
    }

    fn address(&self) -> Address {
        Address {
            scenario: self.lab.scenario().to_fragment(),
        }
    }
}
