//! Runs the other scaling policies beside the selected one, with the same load and the same faults.
//!
//! Their scores depend only on the run, so a link reproduces them, and selecting a policy shows the fleet that its
//! score describes.

use quorate_autoscale::{Policy, StrategyRecord};
use quorate_base::Micros;
use quorate_sim::{
    Answers, DecisionView, FleetSample, Lab, Mutant, Recording, Scenario, Totals, World, load_at,
    with_noise,
};
use quorate_traces::LoadCurve;

use super::answers;
use crate::lab::driver::{Driver, Mode};
use crate::lab::protocol::Cadence;
use crate::lab::protocol::stage::{FleetNote, POLICIES, Score};
use crate::lab::scenarios::policies::{default_of, tuning_of};
use crate::lab::views::waits::{cooldown_until, next_check, value_at, wait_at};
use crate::shared::speed::Speed;

/// The chart widens in steps of this many seconds, and has this many samples.
const CHART_SECONDS: u64 = 240;
/// The time that the other policies get in a turn even if the run has used all of it, in milliseconds.
const MIN_RIVAL_BUDGET_MS: f64 = 2.0;
/// The run waits for a rival that lags by less than this. One that lags more is catching up after a seek.
const MAX_AWAITED_LAG: Micros = Micros::from_secs(10);

/// The rivals: one simulation of the run for each policy that is not selected.
#[derive(Debug, Default)]
pub(crate) struct Rivals {
    all: Vec<Rival>,
    /// The state of the recorded answers, if one of the policies is a user's rule.
    answers: Option<Answers>,
    /// Whether the run has changed since they were made.
    pub(crate) are_outdated: bool,
}

/// The run under one other policy.
#[derive(Debug)]
struct Rival {
    world: World,
    /// The run's injected bug.
    mutant: Mutant,
    /// The totals at each whole second from zero, so that a rewind needs no simulation.
    totals: Vec<Totals>,
}

impl Rival {
    fn next_second(&self) -> Micros {
        Micros::from_secs(self.totals.len() as u64)
    }

    fn advance_one_second(&mut self) {
        let until = self.next_second();
        while self.world.step_until(until) {}
        self.totals.push(self.world.totals());
    }

    /// Whether `scenario` matches what this rival has simulated so far, so that the rival need not start again.
    fn is_prefix_of(&self, scenario: &Scenario) -> bool {
        let past = |mut scenario: Scenario| {
            scenario
                .actions
                .retain(|timed| timed.at <= self.world.now());
            scenario
        };
        past(self.world.edited_scenario()) == past(scenario.clone())
    }
}

/// The lower and the upper edge of the band at each of these evaluations, if their strategy has a band.
fn band(evaluations: &[DecisionView]) -> Vec<(Micros, (u32, u32))> {
    let edges = |view: &DecisionView| match &view.decision.chain.strategy {
        StrategyRecord::Quorate(record) => {
            (record.measured_band()).map(|band| (view.at, (band.lower, band.upper)))
        }
        _ => None,
    };
    evaluations.iter().filter_map(edges).collect()
}

fn kind_of(world: &World) -> &'static str {
    world.scenario().autoscale.strategy().kind()
}

/// The policy of this kind as it was last selected, or else the default one.
pub(crate) fn policy_of(driver: &Driver, kind: &str) -> Option<Policy> {
    let mut earlier = driver.earlier_policies.iter();
    let own = earlier
        .find(|policy| policy.strategy().kind() == kind)
        .cloned();
    own.or_else(|| default_of(kind, driver.lab().scenario()))
}

impl Rivals {
    /// Whether the run skips this turn so that the rivals can catch up. It never waits at the two highest speeds.
    pub(crate) fn are_awaited(&self, driver: &Driver) -> bool {
        let lab = driver.lab();
        let is_close_behind = |rival: &Rival| {
            (rival.next_second()..rival.next_second() + MAX_AWAITED_LAG).contains(&lab.now())
        };
        driver.mode() == Mode::Running
            && driver.speed() < Speed::FASTEST.slower()
            && lab.seeking().is_none()
            && self.all.iter().any(is_close_behind)
    }

    /// Simulates the other policies up to now, for what remains of the turn.
    pub(crate) fn advance(
        &mut self,
        driver: &mut Driver,
        cadence: Cadence,
        spent_ms: &dyn Fn() -> f64,
    ) {
        let budget_ms = cadence.budget_ms(driver.mode() != Mode::Running) + MIN_RIVAL_BUDGET_MS;
        let now = driver.lab().now();
        while let Some(slowest) = self.all.iter_mut().min_by_key(|rival| rival.totals.len())
            && slowest.next_second() <= now
        {
            slowest.advance_one_second();
            driver.request_frame();
            // Check the budget only after a step. The run waits for the rivals, so they must progress even on a slow
            // machine.
            if spent_ms() >= budget_ms {
                break;
            }
        }
    }

    /// Applies the visitor's changes to the rivals. A rival whose past has changed starts again from zero.
    pub(crate) fn update(&mut self, driver: &Driver, has_run_changed: bool) {
        let are_outdated = std::mem::take(&mut self.are_outdated);
        if !are_outdated && !has_run_changed {
            return;
        }
        let lab = driver.lab();
        self.answers = answers::of(driver);
        let mut old_rivals = std::mem::take(&mut self.all);
        let rival_for = |kind: &str| {
            let autoscale = policy_of(driver, kind)?;
            let scenario = Scenario {
                autoscale,
                ..lab.scenario().clone()
            };
            let is_usable =
                |rival: &Rival| rival.mutant == driver.mutant && rival.is_prefix_of(&scenario);
            let mut rival = match old_rivals.iter().position(is_usable) {
                Some(index) => old_rivals.swap_remove(index),
                None => Rival {
                    world: World::with_mutant(
                        scenario,
                        driver.trace.as_ref(),
                        Recording::Off,
                        driver.mutant,
                    )
                    .ok()?,
                    mutant: driver.mutant,
                    totals: vec![Totals::default()],
                },
            };
            rival.world.keep_operations(0);
            rival.world.adopt_actions(&lab.scenario().actions);
            Some(rival)
        };
        let mut kinds = POLICIES.map(|(kind, ..)| kind).to_vec();
        for policy in &driver.earlier_policies {
            let kind = policy.strategy().kind();
            if !kinds.contains(&kind) {
                kinds.push(kind);
            }
        }
        kinds.retain(|kind| *kind != kind_of(lab.world()));
        self.all = kinds.into_iter().filter_map(rival_for).collect();
    }

    /// Builds the chart data and the scores for the subject Scaling. `next_pause` is that of the story, if any.
    pub(crate) fn fleet_note(
        &self,
        driver: &Driver,
        evaluations: &[DecisionView],
        next_pause: Option<Micros>,
    ) -> FleetNote {
        let lab = driver.lab();
        let now = lab.now().as_secs();
        let stride = stride(now);
        let mut scores = vec![own_score(lab)];
        for rival in &self.all {
            let until = usize::try_from(now)
                .unwrap_or(usize::MAX)
                .min(rival.totals.len() - 1);
            scores.push(score(&rival.world, rival.totals[until], until as u64, now));
        }
        let curve = LoadCurve::build(&lab.scenario().load, driver.trace.clone());
        let rate_at = |at| {
            let scenario = lab.scenario();
            let base = curve.as_ref().map_or(0, |curve| curve.rate_at(at));
            with_noise(scenario, at, load_at(&scenario.actions, at, base))
        };
        let wait_reason_at = |at| wait_at(lab, at, ready_at(lab.world(), at), rate_at(at));
        // During a story, the chart reaches one start-up time past the next pause, rounded up to a minute.
        let story_span = next_pause.map(|at| {
            (at + lab.scenario().service.startup)
                .as_secs()
                .next_multiple_of(60)
        });
        // Start with half the width, or most of the chart would be empty at first.
        let span = if now <= CHART_SECONDS / 2 {
            CHART_SECONDS / 2
        } else {
            stride * CHART_SECONDS
        };
        FleetNote {
            policy: kind_of(lab.world()),
            cooldown_until: cooldown_until(lab, evaluations),
            next_check: next_check(lab, lab.now() + Micros(1)),
            span: Micros::from_secs(story_span.unwrap_or(span)),
            waits: sample_changes(now, stride, &wait_reason_at),
            load: sample_changes(now, stride, &rate_at),
            band: band(evaluations),
            scores,
            tuning: tuning_of(lab.scenario()),
            before: None,
            rule_notice: self
                .answers
                .and_then(|answers| answers::notice(answers, lab)),
        }
    }
}

/// The score of a run's own policy.
pub(crate) fn own_score(lab: &Lab) -> Score {
    let (world, now) = (lab.world(), lab.now().as_secs());
    Score {
        waiting: sample_every(now, stride(now), &|at| fleet_at(world, at).waiting),
        ..score(world, world.totals(), now, now)
    }
}

/// The seconds between two samples of a chart that ends at the second `now`.
fn stride(now: u64) -> u64 {
    now.div_ceil(CHART_SECONDS).max(1)
}

/// The score of a world that has reached the second `until`, without its queues.
fn score(world: &World, totals: Totals, until: u64, now: u64) -> Score {
    // The first fleet sample is taken after one second. Until then, count the ready nodes as paid.
    let paid_at = |at| ready_at(world, at).max(fleet_at(world, at).paid.into());
    Score {
        policy: kind_of(world),
        node_seconds: totals.node_seconds,
        overloaded_seconds: totals.overloaded_seconds,
        ready: sample_changes(until, stride(now), &|at| ready_at(world, at)),
        paid: sample_changes(until, stride(now), &paid_at),
        waiting: Vec::new(),
        most_waiting: totals.most_waiting,
        behind: (until < now).then(|| Micros::from_secs(until)),
    }
}

fn ready_at(world: &World, at: Micros) -> u64 {
    let ready = value_at(world.ready_counts(), at);
    ready.unwrap_or(world.scenario().voters).into()
}

fn fleet_at(world: &World, at: Micros) -> FleetSample {
    value_at(world.fleet_samples(), at).unwrap_or_default()
}

/// Samples a value every `stride` seconds up to the second `until`.
fn sample_every<T>(until: u64, stride: u64, value_at: &dyn Fn(Micros) -> T) -> Vec<(Micros, T)> {
    (0..=until.div_ceil(stride))
        .map(|step| Micros::from_secs(until.min(step * stride)))
        .map(|at| (at, value_at(at)))
        .collect()
}

/// Samples like [`sample_every`], but drops samples whose value has not changed.
fn sample_changes<T: Copy + PartialEq>(
    until: u64,
    stride: u64,
    value_at: &dyn Fn(Micros) -> T,
) -> Vec<(Micros, T)> {
    let mut samples = sample_every(until, stride, value_at);
    samples.dedup_by_key(|(_, value)| *value);
    samples
}
