//! Finds the settings to propose, by moving the targets in coarse steps and replaying the whole recording.
//!
//! A finer search would fit the bursts of this recording, and do no better on the next week.

use std::iter::successors;

use quorate_base::Micros;
use quorate_manifests::edit::{Role, Unit};
use quorate_traces::arithmetic::{scaled, scaled_up};

use super::cpu::scale_up_percent;
use super::dials::{Dial, Dials, Edited};
use super::metrics::MEMORY;
use super::player::{Bill, Player};
use super::scope::Scope;
use super::search::{ONE, rungs};
use super::tuning::{follows_load, minimums};

const DAY: Micros = Micros::from_secs(86_400);
/// A smaller saving is not worth a change.
pub(super) const MIN_SAVING_PERCENT: u64 = 5;
/// The most that a trade-off may add to the cost.
pub(super) const MAX_PRICE_PERCENT: u64 = 50;
/// Settings that are overloaded for this share of the time are not recommended, or made cheaper.
pub(super) const HEAVY_OVERLOAD_PERCENT: u64 = 10;

/// The most that a saving may add to a target, or to the mean utilization, per mille.
const UNTESTED_STEP: u64 = 50;

const MAX_STEPS: usize = 16;
/// The scale-down delay that is tried against recurring bursts.
const LONG_DELAY: Micros = Micros::from_secs(1_800);

/// Settings with their bill.
#[derive(Clone, Debug)]
pub(super) struct Candidate {
    pub(super) values: Vec<u64>,
    pub(super) edited: Edited,
    pub(super) bill: Bill,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Direction {
    /// Raises the targets until the overload budget is exceeded.
    Cheaper,
    /// Lowers the targets until a tenth of the overload is left, or the price is too high.
    Safer,
}

#[derive(Clone, Debug)]
pub(super) struct Selection<'a> {
    scope: Scope<'a>,
    pub(super) dials: Dials,
    today: Bill,
    /// For each minimum and delay, the settings that are left to try. The next one is last.
    walks: Vec<(Direction, Vec<Vec<u64>>)>,
    cheaper: Vec<Candidate>,
    safer: Vec<Candidate>,
}

impl<'a> Selection<'a> {
    pub(super) fn new(scope: Scope<'a>, player: &Player<'_>, today: Bill) -> Self {
        let dials = Dials::of(scope.subject).within(scope.study.given_bounds);
        let moves = |dial: &Dial| {
            dial.role == Role::Target
                && scope.holds_target(dial).is_none()
                && follows_load(dial, scope.feed)
        };
        let own = scope.subject.policy.bounds().min_nodes();
        let holds_bounds = scope.holds_bounds(&dials).is_some();
        let mut walks = Vec::new();
        let mut walk = |direction, minimum: u32, delay_milli| {
            // The minimum may be all that keeps saturated replicas from shrinking further.
            if holds_bounds && minimum != own || scope.study.levels.is_cut_off && minimum < own {
                return;
            }
            let minimum_milli = (minimum != own).then_some(u64::from(minimum) * 1_000);
            let ladder = rungs(
                &dials,
                &moves,
                factors(dials.all.iter().find(|it| moves(it)), direction),
            );
            let steps = ladder
                .iter()
                .map(|it| dials.combined(it, minimum_milli, delay_milli));
            walks.push((direction, steps.rev().collect()));
        };
        let overload_percent = player.percent(today.overload);
        if overload_percent < HEAVY_OVERLOAD_PERCENT && scope.stuck_at().is_none() {
            // No minimum goes below two, because the replay knows nothing of failures.
            for minimum in successors(Some(own), |&it| (it > 2).then(|| it - it.div_ceil(3))) {
                walk(Direction::Cheaper, minimum, None);
            }
            // If the minimum sets the size of the fleet, a third less can be too much for an untested step.
            let nearest = scaled_up(own.into(), today.peak + 1, today.peak + UNTESTED_STEP);
            if let Ok(minimum @ 2..) = u32::try_from(nearest)
                && minimum < own
            {
                walk(Direction::Cheaper, minimum, None);
            }
        }
        if overload_percent >= 1 {
            for minimum in minimums(player, scope.subject) {
                walk(Direction::Safer, minimum, None);
                // The replay cannot judge a delay that spans fewer than two decisions.
                if player.recording.interval().0 <= LONG_DELAY.0 / 2 {
                    walk(Direction::Safer, minimum, Some(LONG_DELAY.as_millis()));
                }
            }
        }
        Self {
            scope,
            dials,
            today,
            walks,
            cheaper: Vec::new(),
            safer: Vec::new(),
        }
    }

    /// An upper bound on the replays that are left.
    pub(super) fn replays_left(&self) -> u64 {
        self.walks.iter().map(|(_, steps)| steps.len() as u64).sum()
    }

    /// Tries one more combination. Returns `false` if none was left.
    pub(super) fn advance(&mut self, player: &Player<'_>) -> bool {
        let Some((direction, mut steps)) = self.walks.pop() else {
            return false;
        };
        let today = self.today;
        let duration = player.duration();
        let budget = Micros(scaled(
            self.scope.study.overload_budget.0,
            duration.0,
            DAY.0,
        ));
        let dearest = scaled(today.node_seconds, 100 + self.max_price(), 100);
        let goes_on = match (direction, steps.pop().and_then(|it| self.play(player, it))) {
            (Direction::Cheaper, Some(it)) if it.bill.is_within(budget, today, duration) => {
                self.cheaper.push(it);
                true
            }
            (Direction::Safer, Some(it)) if it.bill.node_seconds <= dearest => {
                let is_enough = self.divides_overload(&it, 10);
                self.safer.push(it);
                !is_enough
            }
            // A target that pods cannot exceed becomes valid further down.
            (Direction::Safer, None) => true,
            _ => false,
        };
        if goes_on && !steps.is_empty() {
            self.walks.push((direction, steps));
        }
        true
    }

    /// The most that a trade-off may add to the cost. Replicas at a ceiling drop load, which is worth more to fix.
    pub(super) const fn max_price(&self) -> u64 {
        if self.scope.study.levels.is_cut_off {
            1_000
        } else {
            MAX_PRICE_PERCENT
        }
    }

    /// The cheapest settings within the overload budget, however large the change.
    pub(super) fn possible(&self) -> Option<&Candidate> {
        self.best(&self.cheaper, &|it| self.saves(it, MIN_SAVING_PERCENT))
    }

    /// A small step toward the possible settings. No recording shows how pods behave in a smaller fleet.
    pub(super) fn cheapest(&self) -> Option<&Candidate> {
        self.possible()?;
        self.best(&self.cheaper, &|it| {
            self.is_small_step(it) && self.saves(it, 1) && self.load_test(it).is_none()
        })
    }

    /// A small step that saves more than [`Self::cheapest`] but lacks evidence, with the usage that it needs.
    pub(super) fn withheld(&self) -> Option<(&Candidate, u64)> {
        self.possible()?;
        let step = self.best(&self.cheaper, &|it| {
            self.is_small_step(it) && self.saves(it, 1)
        })?;
        Some((step, self.load_test(step)?))
    }

    /// The usage that a higher target asks of the busiest pod, in percent, unless it was recorded or declared.
    ///
    /// Pods that are saturated below the level at which a CPU target scales up never make the fleet grow again.
    fn load_test(&self, candidate: &Candidate) -> Option<u64> {
        let Scope { study, subject, .. } = self.scope;
        let mut changes = self.dials.changed(&candidate.values);
        if study.is_ceiling_declared || !changes.any(|(dial, _)| dial.role == Role::Target) {
            return None;
        }
        let policy = &candidate.edited.policy;
        let mean = match self.scope.cpu_target(policy) {
            Some(target) if Some(target) > self.scope.cpu_target(&subject.policy) => {
                scale_up_percent(target, policy).saturating_mul(10)
            }
            _ => candidate.bill.peak,
        };
        let needed = study.evidence.busiest(mean);
        (needed > study.evidence.sustained).then(|| needed.div_ceil(10))
    }

    fn saves(&self, candidate: &Candidate, percent: u64) -> bool {
        candidate.bill.node_seconds < scaled(self.today.node_seconds, 100 - percent, 100)
    }

    fn is_small_step(&self, candidate: &Candidate) -> bool {
        let study = self.scope.study;
        let [old, new] = [&self.scope.subject.policy, &candidate.edited.policy]
            .map(|it| self.scope.cpu_target(it).unwrap_or(u64::MAX) / 100);
        // A return to a target that was taken back would repeat its harm in every other round.
        let rejected = self.scope.rejected_target(&self.dials);
        let is_too_far = |(dial, value): (&Dial, u64)| {
            dial.unit == Unit::Percent
                && value.saturating_sub(dial.value_milli) > UNTESTED_STEP * 100
                || dial.is_cpu() && rejected.is_some_and(|it| value >= it)
        };
        // Pods that struggle already have failed the test. A lower minimum can raise the usage as a target does.
        !study.evidence.is_throttled
            && !study.levels.is_cut_off
            && !self.dials.changed(&candidate.values).any(is_too_far)
            && new <= old + UNTESTED_STEP
            && new.min(candidate.bill.peak) <= old.min(self.today.peak) + UNTESTED_STEP
    }

    /// The cheapest settings with a tenth of the overload, or else with half, for at most `price_percent` more.
    pub(super) fn safest(&self, price_percent: u64) -> Option<&Candidate> {
        let most = scaled(self.today.node_seconds, 100 + price_percent, 100);
        [10, 2].into_iter().find_map(|divisor| {
            self.best(&self.safer, &|it| {
                it.bill.node_seconds <= most && self.divides_overload(it, divisor)
            })
        })
    }

    fn divides_overload(&self, candidate: &Candidate, divisor: u64) -> bool {
        candidate.bill.overload.0 <= self.today.overload.0 / divisor
            && candidate.bill.is_no_deeper_than(self.today)
    }

    /// The smallest change among those that cost at most 3% more than the cheapest.
    fn best<'c>(
        &self,
        all: &'c [Candidate],
        is_wanted: &dyn Fn(&Candidate) -> bool,
    ) -> Option<&'c Candidate> {
        let qualified = || all.iter().filter(|it| is_wanted(it));
        let least = qualified().map(|it| it.bill.node_seconds).min()?;
        let distance = |(dial, value): (&Dial, u64)| {
            scaled(
                value.abs_diff(dial.value_milli),
                1_000,
                value.max(dial.value_milli),
            )
        };
        qualified()
            .filter(|it| it.bill.node_seconds <= scaled(least, 103, 100))
            .min_by_key(|it| self.dials.changed(&it.values).map(distance).sum::<u64>())
    }

    /// A maximum that holds the peak, if today's causes much of the overload.
    pub(super) fn higher_maximum(&self, player: &Player<'_>) -> Option<Candidate> {
        let needed = self.scope.study.needed;
        let room = self.scope.study.model.bounds.max_nodes();
        if needed.min(room) <= self.scope.subject.policy.bounds().max_nodes()
            || self.scope.holds_bounds(&self.dials).is_some()
        {
            return None;
        }
        let index = self
            .dials
            .all
            .iter()
            .position(|dial| dial.role == Role::Maximum)?;
        let with_maximum = |replicas: u32| {
            let mut values = self.dials.values();
            values[index] = u64::from(replicas.min(room)) * 1_000;
            self.play(player, self.dials.confined(values))
        };
        // A backlog makes an autoscaler overshoot, which is no reason for a maximum far above the demand.
        let unbounded = with_maximum(needed.saturating_mul(2))?.bill;
        let candidate = with_maximum(unbounded.largest_fleet.max(needed))?;
        let falls = |measure: fn(Bill) -> Micros| {
            let old = measure(self.today);
            old.since(measure(candidate.bill)) >= Micros(old.0 / 4).max(Micros::from_secs(300))
        };
        let helps = falls(|it| it.overload) || falls(|it| it.saturated);
        (helps && self.divides_overload(&candidate, 1)).then_some(candidate)
    }

    /// The percentage of today's cost that a target on memory causes, if there is one.
    pub(super) fn cost_of_memory(&self, player: &Player<'_>) -> Option<u64> {
        let is_memory = |dial: &Dial| dial.metric.as_deref() == Some(MEMORY);
        let index = self.dials.all.iter().position(is_memory)?;
        let mut values = self.dials.values();
        values[index] = values[index].saturating_mul(100);
        let without = player.play(&self.scope.subject.name, &self.dials.apply(&values)?.policy);
        let cost = self.today.node_seconds.max(1);
        Some(scaled(cost.saturating_sub(without.node_seconds), 100, cost))
    }

    fn play(&self, player: &Player<'_>, values: Vec<u64>) -> Option<Candidate> {
        // A policy can have a bound that no dial moves, such as KEDA's idle replicas.
        let edited = self.dials.apply(&values).filter(|it| {
            self.scope.is_safe(&it.policy) && self.scope.is_within_bounds(&it.policy)
        })?;
        let bill = player.play(&self.scope.subject.name, &edited.policy);
        Some(Candidate {
            values,
            edited,
            bill,
        })
    }
}

/// The factors that lead from today's `target` through multiples of five percent, or else in steps of a tenth.
fn factors(target: Option<&Dial>, direction: Direction) -> Vec<u64> {
    let percent = target.filter(|it| it.unit == Unit::Percent);
    let today = percent.map_or(ONE, |it| it.value_milli.max(1));
    let step = today.div_ceil(100_000) * 5_000;
    let next = |&value: &u64| match (percent, direction) {
        // Only the first step is small enough to be proposed.
        (Some(_), Direction::Cheaper) if value == today => value.checked_add(5_000),
        (None, Direction::Cheaper) if value == today => Some(value * 21 / 20),
        (Some(_), Direction::Cheaper) => (value / step + 1).checked_mul(step),
        (Some(_), Direction::Safer) => Some(value.saturating_sub(1) / step * step),
        (None, Direction::Cheaper) => Some(value * 11 / 10),
        (None, Direction::Safer) => Some(value * 10 / 11),
    };
    // A far lower target only pins the fleet at its maximum.
    let values = successors(Some(today), next)
        .take(MAX_STEPS)
        .take_while(|&it| it > today / 3);
    values.map(|value| scaled(value, ONE, today)).collect()
}
