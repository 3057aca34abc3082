//! One run of the dashboard's cluster, with everything that the dashboard remembers of its past.
//!
//! Only time and the visitor's steps may change a run. Otherwise a restored run would differ from the saved one.

use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, Lab, Scenario};

use super::facts::Facts;
use super::log::Log;
use super::narrator::Narrator;
use super::protocol::{Address, Control, Flight, Progress, Purpose, View};
use super::saved::{self, MAX_STEPS, Step};
use super::scaling::Checks;
use super::traffic::Traffic;
use super::{controls, ring, tiles};
use crate::shared::ballots;

/// The tour opens here, so that the chart has a past.
pub(super) const OPENING: Micros = Micros::from_secs(30);
/// The tour restarts here. By then the cluster is back in its opening state.
pub(super) const TOUR_END: Micros = Micros::from_secs(120);
/// The time between two readings. They fall on its multiples, so what is said does not depend on the frame rate.
const READING_INTERVAL: Micros = Micros::from_millis(100);

#[derive(Clone, Debug)]
pub(super) struct Run {
    lab: Lab,
    /// The visitor's steps that had an effect. The first one ends the tour.
    steps: Vec<Step>,
    readings: Readings,
    traffic: Traffic,
}

/// The latest reading, and what the earlier ones have left.
#[derive(Clone, Debug)]
struct Readings {
    facts: Facts,
    narrator: Narrator,
    checks: Checks,
    log: Log,
    /// The nodes before the latest change of the fleet.
    earlier_nodes: Vec<NodeId>,
    /// The time of that change.
    resized_at: Micros,
}

impl Readings {
    /// Reads the cluster, and takes note of what has happened since the last reading.
    fn follow(&mut self, lab: &Lab) {
        let before = std::mem::replace(&mut self.facts, Facts::read(lab));
        let earlier_nodes = before.ids(|_| true);
        if earlier_nodes != self.facts.ids(|_| true) {
            self.earlier_nodes = earlier_nodes;
            self.resized_at = self.facts.now;
        }
        self.narrator.follow(&before, &self.facts);
        self.checks.follow(lab, &self.facts);
        self.log.follow(lab);
    }
}

impl Run {
    pub(super) fn open(scenario: Scenario) -> Self {
        // The dashboard never rewinds, so it needs no memory for checkpoints.
        let mut lab = Lab::within(scenario, None, 0).expect("the tour needs no file");
        lab.watch_elections(|| Box::<ballots::Recorder>::default());
        lab.advance(OPENING, u64::MAX);
        let facts = Facts::read(&lab);
        let readings = Readings {
            narrator: Narrator::new(OPENING),
            checks: Checks::default(),
            log: Log::default(),
            earlier_nodes: facts.ids(|_| true),
            resized_at: Micros::ZERO,
            facts,
        };
        let mut run = Self {
            lab,
            steps: Vec::new(),
            readings,
            traffic: Traffic::default(),
        };
        run.read();
        run
    }

    pub(super) fn now(&self) -> Micros {
        self.lab.now()
    }

    /// The time of the latest reading.
    pub(super) fn read_at(&self) -> Micros {
        self.readings.facts.now
    }

    pub(super) fn step_count(&self) -> usize {
        self.steps.len()
    }

    /// The time at which a visitor's run ends.
    pub(super) fn time_limit(&self) -> Micros {
        self.lab.end()
    }

    pub(super) fn is_tour_over(&self) -> bool {
        self.steps.is_empty() && self.now() >= TOUR_END
    }

    /// Whether a visitor's run has reached one of its limits.
    pub(super) fn has_ended(&self) -> bool {
        self.now() >= self.time_limit() || self.steps.len() == MAX_STEPS
    }

    pub(super) fn advance(&mut self, span: Micros) {
        let until = self.now() + span;
        while self.now() < until && !self.is_tour_over() && !self.has_ended() {
            let reading = Micros((self.now().0 + 1).next_multiple_of(READING_INTERVAL.0));
            self.lab.advance(until.min(reading), u64::MAX);
            if self.now() == reading {
                self.read();
            }
        }
        self.traffic.follow(&self.lab);
    }

    fn read(&mut self) {
        self.readings.follow(&self.lab);
        self.traffic.follow(&self.lab);
    }

    /// Returns the readings up to this instant, without changing those of the run.
    fn present_readings(&self) -> Readings {
        let mut readings = self.readings.clone();
        if self.read_at() != self.now() {
            readings.follow(&self.lab);
        }
        readings
    }

    /// Carries out a control if it is possible.
    pub(super) fn act(&mut self, control: Control) {
        let readings = self.present_readings();
        if self.has_ended() || !controls::is_possible(&readings.facts, control) {
            return;
        }
        self.readings = readings;
        let at = self.now();
        if self.steps.is_empty() {
            self.take_over();
        }
        self.steps.push(Step { at, control });
        self.apply(controls::change(&self.readings.facts, control));
        self.readings.narrator.interrupt();
        self.read();
    }

    /// Ends the tour's script, and keeps the load where it is.
    fn take_over(&mut self) {
        self.lab.drop_later_actions();
        self.apply(Action::SetLoad {
            requests_per_second: self.readings.facts.demand,
        });
        // The simulator logs this as a change of the load, which it is not.
        self.readings.log.skip(&self.lab);
    }

    fn apply(&mut self, action: Action) {
        // The simulator refuses a possible control only after the end of the run, which `act` rules out.
        let _ = self.lab.act(action);
        // A link names only a time, so it replays all events of this instant. Process them now, to show the same state.
        self.lab.advance(self.now(), u64::MAX);
    }

    /// The view of the latest reading.
    pub(super) fn latest_view(&self) -> View {
        self.view(&self.readings)
    }

    /// The view of this instant, which can lie between two readings.
    pub(super) fn present_view(&self) -> View {
        self.view(&self.present_readings())
    }

    fn view(&self, readings: &Readings) -> View {
        let facts = &readings.facts;
        View {
            at: facts.now,
            value: saved::write(&self.steps, facts.now),
            progress: Progress::Live,
            is_taken_over: !self.steps.is_empty(),
            sentence: readings.narrator.sentence(facts),
            nodes: ring::nodes(facts),
            earlier_nodes: readings.earlier_nodes.clone(),
            resized_at: readings.resized_at,
            links: ring::links(facts),
            log: readings.log.rows(),
            merges: tiles::merges(facts),
            tombstones: tiles::tombstones(facts),
            elections: tiles::elections(facts),
            scaling: readings.checks.tile(facts),
            buttons: Purpose::ALL
                .map(|purpose| controls::button(facts, purpose))
                .into(),
        }
    }

    pub(super) fn flights(&self) -> Vec<Flight> {
        self.traffic.flights()
    }

    pub(super) fn address(&self) -> Address {
        let scenario = self.lab.scenario();
        // The first step ends the tour's script, so every action from then on is the visitor's.
        let is_own = |position: &usize| {
            let at = scenario.actions[*position].at;
            self.steps.first().is_some_and(|first| at >= first.at)
        };
        Address {
            scenario: scenario.to_fragment(),
            own_actions: (0..scenario.actions.len()).filter(is_own).collect(),
        }
    }
}
