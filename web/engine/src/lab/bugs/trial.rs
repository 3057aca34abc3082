//! Simulates the run of a bug's card both with and without the bug, so that the page can compare them.
//!
//! The *shown* run is the one on the page, and may or may not have the bug. Its *twin* is the same scenario with the
//! opposite choice. For a few bugs, [`find_cause`] needs a third run, the *control*, which has the mutant's side
//! effects but not its bug.
//!
//! Runs are deterministic, so the harm is found in advance, in a hidden run. The shown run then only has to pause at
//! that time, however the user gets there.

use quorate_base::Micros;
use quorate_sim::{Focus, Lab, Mutant, Scenario};

use super::cards::Card;
use super::harm::{Finding, Harm};
use super::{cause, table};
use crate::lab::driver::{COPIES, Driver};
use crate::lab::protocol::bugs::{Cause, Comparison};
use crate::lab::story::{self, Step};
use crate::shared::speed::Speed;
use crate::shared::subject::Subject;

/// If the user makes a card's run longer or larger than these limits, it gets no trial, which would take too long.
const LONGEST: Micros = Micros::from_secs(900);
const MOST_NODES: u32 = 16;
/// A card plays for at most this much wall time before it reaches the harm.
const PLAYS_FOR: Micros = Micros::from_secs(9);

/// The twin of the shown run, and the harm that the bug does.
#[derive(Debug)]
pub(crate) struct Trial {
    card: &'static Card,
    /// The same scenario without the bug, or with it if the shown run has none.
    twin: Lab,
    /// Whether the shown run has the bug, in which case the twin does not.
    shown_has_bug: bool,
    finding: Option<Finding>,
    cause: Option<Cause>,
    /// The last actions before the harm and their effects, oldest first.
    steps: Vec<Step>,
}

impl Trial {
    /// Returns `None` unless the scenario is that of a card, with the card's bug or with none.
    pub(super) fn new(scenario: &Scenario, shown_mutant: Mutant) -> Option<Self> {
        let card = Card::of_run(&scenario.name)?;
        let shown_has_bug = shown_mutant == card.mutant();
        let has_other_bug = !shown_has_bug && shown_mutant != Mutant::NONE;
        let (_, max_nodes) = scenario.fleet_bounds();
        let is_too_large = scenario.until > LONGEST || max_nodes > MOST_NODES;
        if is_too_large || has_other_bug {
            return None;
        }
        let lab = |mutant| Lab::with_mutant(scenario.clone(), None, COPIES, mutant).ok();
        let (mut with, mut without) = (lab(card.mutant())?, lab(Mutant::NONE)?);
        // Harm that also occurs without the bug is the effect of the user's own actions.
        let finding = card
            .harm
            .find(&mut with, scenario.until)
            .filter(|found| card.harm.find(&mut without, found.at).is_none());
        let steps = finding
            .as_ref()
            .map(|found| story::before(with.history(), found.at, card.subject));
        let cause = finding
            .as_ref()
            .and_then(|found| find_cause(card, scenario, &with, &without, found.at));
        Some(Self {
            card,
            twin: if shown_has_bug { without } else { with },
            shown_has_bug,
            finding,
            cause,
            steps: steps.unwrap_or_default(),
        })
    }

    /// Starts the trial again if the driver's scenario has changed, and has the run pause at the harm.
    pub(crate) fn refresh(trial: &mut Option<Self>, driver: &mut Driver) {
        let scenario = driver.lab().scenario();
        if trial.as_ref().is_some_and(|trial| trial.is_of(scenario)) {
            return;
        }
        *trial = Self::new(scenario, driver.mutant);
        if let Some(trial) = trial {
            driver.breakpoints.time = trial.harm_at();
            driver.breakpoints.skips_violations = trial.skips_violations();
        }
    }

    /// Takes the run to shortly before its harm. Returns false if it has none.
    pub(crate) fn cue(&self, driver: &mut Driver) -> bool {
        let Some((from, to)) = self.run_up() else {
            return false;
        };
        driver.set_speed(Speed::to_show(to - from, PLAYS_FOR));
        driver.seek(from);
        true
    }

    /// Whether the trial was made for this scenario.
    pub(super) fn is_of(&self, scenario: &Scenario) -> bool {
        self.twin.scenario() == scenario
    }

    /// Whether the run must continue past violated invariants to reach the harm.
    pub(super) fn skips_violations(&self) -> bool {
        self.card.harm != Harm::Caught
    }

    /// When the harm occurs.
    pub(super) fn harm_at(&self) -> Option<Micros> {
        self.finding.as_ref().map(|found| found.at)
    }

    /// The start and the end of the period to play, which ends at the harm.
    pub(super) fn run_up(&self) -> Option<(Micros, Micros)> {
        let length = Micros::from_secs(match self.card.subject {
            Subject::Merges | Subject::Tombstones => 8,
            Subject::Elections => 7,
            Subject::Scaling => 40,
        });
        self.harm_at().map(|at| (at.since(length), at))
    }

    /// Brings the twin to the time of the shown run, and compares the two. At the moment of the cause and of
    /// the harm, their sentences replace the caption.
    pub(crate) fn compare(&mut self, shown: &Lab, caption: &mut String) -> Comparison {
        let now = shown.now();
        self.twin.seek(now);
        self.twin.continue_seek(u64::MAX);
        let runs = if self.shown_has_bug {
            [shown, &self.twin]
        } else {
            [&self.twin, shown]
        };
        let [with, without] = runs.map(|lab| {
            let snapshot = lab.snapshot(&Focus::default());
            table::column(self.card, lab, &snapshot)
        });
        if self.shown_has_bug
            && let Some(cause) = &self.cause
            && cause.at == now
        {
            caption.clone_from(&cause.mistake);
        }
        let reached = self.finding.as_ref().filter(|found| found.at <= now);
        if self.shown_has_bug
            && let Some(found) = reached
            && found.at == now
        {
            caption.clone_from(&found.sentence);
        }
        let steps = self.steps.iter().take_while(|(at, _)| *at <= now);
        Comparison {
            bug: self.card.bug,
            rows: table::rows(&with, &without),
            harm_at: self.harm_at(),
            harm: reached.map(|found| found.sentence.clone()),
            cause: self.cause.clone(),
            steps: steps.cloned().collect(),
        }
    }
}

/// Finds the step at which the card's bug caused the harm, by comparing the runs `with` and `without` the bug.
fn find_cause(
    card: &Card,
    scenario: &Scenario,
    with: &Lab,
    without: &Lab,
    harm_at: Micros,
) -> Option<Cause> {
    let mutant = card.mutant();
    if mutant.control() == Mutant::NONE {
        return cause::find(card.bug, mutant, [with, without], harm_at);
    }
    // This mutant also changes the IDs of events, which would be the first difference in every run. Its control has
    // the same IDs but keeps the rule.
    let mut control = Lab::with_mutant(scenario.clone(), None, COPIES, mutant.control()).ok()?;
    control.seek(harm_at);
    control.continue_seek(u64::MAX);
    cause::find(card.bug, mutant, [with, &control], harm_at)
}
