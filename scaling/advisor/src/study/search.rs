//! Searches the settings of one policy, one replay at a time.
//!
//! Every policy gets the same effort. For each combination of a minimum and a scale-down delay, the search bisects a
//! ladder of targets for the point where a limit is just met. All targets of a policy move by the same factor,
//! and a headroom by its inverse square.

use std::collections::BTreeMap;

use quorate_autoscale::Policy;
use quorate_base::Micros;
use quorate_manifests::edit::{Role, Unit};
use quorate_traces::arithmetic::scaled;

use super::dials::{Dial, Dials};
use super::player::{Bill, Player};
use super::sizing::rounded;

/// The scale-down delays to try besides the policy's own, in seconds. An HPA allows at most an hour.
const DELAYS: [u64; 4] = [300, 900, 1_800, 3_600];

/// The ladder has a rung every 2%, from a fifth of today's targets to 2.5 times as much.
const RUNGS_BELOW: u32 = 81;
const RUNGS_ABOVE: u32 = 46;

/// The measure to minimize. The other one must stay within its limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Goal {
    Cheapest,
    Safest,
    /// The cheapest with a tenth of the limit's overload.
    Tenth,
}

impl Goal {
    /// The measure to minimize, and the one that is limited.
    pub(super) const fn measures(self, bill: Bill) -> (u64, u64) {
        match self {
            Self::Cheapest | Self::Tenth => (bill.node_seconds, bill.overload.0),
            Self::Safest => (bill.overload.0, bill.node_seconds),
        }
    }
}

/// The extent of a search.
#[derive(Clone, Debug)]
pub(super) struct Plan {
    pub(super) goals: &'static [Goal],
    /// The tick at which each part of the recording ends.
    pub(super) ends: Vec<u64>,
    /// The limit in each part. Settings must meet all of them.
    pub(super) limits: Vec<Bill>,
    /// Empty to keep the policy's own.
    pub(super) minimums: Vec<u32>,
    /// Whether the work above full capacity is limited too.
    pub(super) limits_depth: bool,
}

/// A search in progress.
#[derive(Clone, Debug)]
pub(super) struct Search {
    pub(super) name: String,
    pub(super) dials: Dials,
    plan: Plan,
    /// The values of all dials on each rung, from the safest to the cheapest.
    ladder: Vec<Vec<u64>>,
    /// The bisections that are left. The last one is in progress.
    bisections: Vec<Bisection>,
    /// The bills of each part by the values of the dials, or `None` if the values are invalid.
    trials: BTreeMap<Vec<u64>, Option<Vec<Bill>>>,
}

#[derive(Clone, Debug)]
struct Bisection {
    goal: Goal,
    /// `None` keeps the policy's own, here and for the delay.
    minimum_milli: Option<u64>,
    delay_milli: Option<u64>,
    rungs: std::ops::Range<usize>,
}

impl Search {
    /// `moves` says which targets the search may change, and `is_safe` how far it may raise them.
    pub(super) fn new(
        name: &str,
        dials: Dials,
        moves: impl Fn(&Dial) -> bool,
        is_safe: impl Fn(&Policy) -> bool,
        plan: Plan,
        interval: Micros,
    ) -> Self {
        let mut ladder = ladder(&dials, &moves);
        while ladder
            .last()
            .is_some_and(|rung| dials.apply(rung).is_some_and(|it| !is_safe(&it.policy)))
        {
            ladder.pop();
        }
        // The replay cannot judge a delay that spans fewer than two decisions.
        let delays = DELAYS
            .into_iter()
            .filter(|&delay| Micros::from_secs(delay / 2) >= interval);
        let delays: Vec<_> = delays
            .map(|delay| Some(delay * 1_000))
            .chain([None])
            .collect();
        // This one extends a frontier toward low overload.
        let mut bisections = vec![Bisection {
            goal: Goal::Tenth,
            minimum_milli: None,
            delay_milli: None,
            rungs: 0..ladder.len(),
        }];
        let minimums = plan
            .minimums
            .iter()
            .map(|&minimum| Some(u64::from(minimum) * 1_000));
        for minimum_milli in minimums.chain(plan.minimums.is_empty().then_some(None)) {
            for &delay_milli in &delays {
                bisections.extend(plan.goals.iter().map(|&goal| Bisection {
                    goal,
                    minimum_milli,
                    delay_milli,
                    rungs: 0..ladder.len(),
                }));
            }
        }
        bisections.retain(|it| !it.rungs.is_empty());
        Self {
            name: name.to_owned(),
            dials,
            plan,
            ladder,
            bisections,
            trials: BTreeMap::new(),
        }
    }

    /// An upper bound on the ticks that are left to replay.
    pub(super) fn ticks_left(&self) -> u64 {
        let steps = |it: &Bisection| {
            it.rungs
                .len()
                .checked_ilog2()
                .map_or(0, |log| u64::from(log) + 1)
        };
        let ticks = self.plan.ends.last().copied().unwrap_or(0);
        self.bisections.iter().map(steps).sum::<u64>() * ticks
    }

    /// Tries one more combination. Returns `false` if none was left.
    pub(super) fn advance(&mut self, player: &Player<'_>) -> bool {
        let Some(mut bisection) = self.bisections.pop() else {
            return false;
        };
        let rung = usize::midpoint(bisection.rungs.start, bisection.rungs.end);
        let mut values = self.ladder[rung].clone();
        for (dial, value) in self.dials.all.iter().zip(&mut values) {
            match dial.role {
                Role::Minimum => *value = bisection.minimum_milli.unwrap_or(*value),
                Role::ScaleDownDelay => *value = bisection.delay_milli.unwrap_or(*value),
                _ => {}
            }
            if *value != dial.value_milli {
                *value = (*value).max(*dial.range.start()).min(*dial.range.end());
            }
        }
        let bills = self
            .try_values(player, self.dials.confined(values))
            .cloned();
        let goes_cheaper = match bills {
            Some(bills) if bisection.goal == Goal::Safest => {
                !self.meets_limits(Goal::Safest, &bills)
            }
            Some(bills) => self.is_within(bisection.goal, &bills),
            // Invalid values lie at an end of the ladder, so go toward today's.
            None => self.ladder[rung] < self.dials.values(),
        };
        if goes_cheaper {
            bisection.rungs.start = rung + 1;
        } else {
            bisection.rungs.end = rung;
        }
        if !bisection.rungs.is_empty() {
            self.bisections.push(bisection);
        }
        true
    }

    /// Replays `values` unless they have been tried.
    pub(super) fn try_values(
        &mut self,
        player: &Player<'_>,
        values: Vec<u64>,
    ) -> Option<&Vec<Bill>> {
        let trial = self.trials.entry(values).or_insert_with_key(|values| {
            let edited = self.dials.apply(values)?;
            Some(player.play(&self.name, &edited.policy, &self.plan.ends))
        });
        trial.as_ref()
    }

    /// The valid combinations that were tried, with the sum of their bills.
    pub(super) fn trials(&self) -> impl Iterator<Item = (&[u64], Bill)> {
        let trials = self.trials.iter();
        trials.filter_map(|(values, bills)| Some((&values[..], Bill::sum(bills.as_ref()?))))
    }

    /// The best combination within the limits. Of those that are at most `slack_permille` worse than the best, it is
    /// the one that changes the fewest settings.
    pub(super) fn best(&self, goal: Goal, slack_permille: u64) -> Option<(&[u64], Bill)> {
        let is_within = |values: &[u64]| {
            let bills = self.trials[values].as_ref();
            bills.is_some_and(|bills| self.is_within(goal, bills))
        };
        let within = || self.trials().filter(|(values, _)| is_within(values));
        let least = within().map(|(_, bill)| goal.measures(bill).0).min()?;
        let most = scaled(least, 1_000 + slack_permille, 1_000);
        within()
            .filter(|&(_, bill)| goal.measures(bill).0 <= most)
            .min_by_key(|&(values, bill)| (self.dials.changes(values).len(), goal.measures(bill)))
    }

    fn is_within(&self, goal: Goal, bills: &[Bill]) -> bool {
        let mut parts = bills.iter().zip(&self.plan.limits);
        self.meets_limits(goal, bills)
            && (!self.plan.limits_depth
                || parts.all(|(bill, &limit)| bill.is_no_deeper_than(limit)))
    }

    fn meets_limits(&self, goal: Goal, bills: &[Bill]) -> bool {
        let mut parts = bills.iter().zip(&self.plan.limits);
        let divisor = if goal == Goal::Tenth { 10 } else { 1 };
        parts.all(|(&bill, &limit)| goal.measures(bill).1 <= goal.measures(limit).1 / divisor)
    }
}

fn ladder(dials: &Dials, moves: &dyn Fn(&Dial) -> bool) -> Vec<Vec<u64>> {
    const ONE: u64 = 1_000_000;
    let below = (0..RUNGS_BELOW).scan(ONE, |factor, _| {
        *factor = *factor * 50 / 51;
        Some(*factor)
    });
    let above = (0..RUNGS_ABOVE).scan(ONE, |factor, _| {
        *factor = *factor * 51 / 50;
        Some(*factor)
    });
    let mut factors: Vec<u64> = below.chain([ONE]).chain(above).collect();
    factors.sort_unstable();
    let value = |dial: &Dial, factor: u64| {
        let today = dial.value_milli;
        if dial.role != Role::Target || !moves(dial) || factor == ONE || today == 0 {
            return today;
        }
        if dial.is_headroom {
            return rounded(scaled(scaled(today, ONE, factor), ONE, factor) / 1_000, 2) * 1_000;
        }
        let exact = scaled(today, factor, ONE);
        let whole = |value: u64| (value.saturating_add(500) / 1_000).max(1) * 1_000;
        let value = match dial.unit {
            Unit::Percent if dial.is_cpu() && today >= 100_000 => whole(exact),
            Unit::Percent => whole(exact).min(today.max(95_000)),
            Unit::Count => whole(rounded(exact, 2)),
            _ => rounded(exact, 2).max(1),
        };
        // Rounding must not cross today's value, or the rungs would be out of order.
        if factor < ONE {
            value.min(today)
        } else {
            value.max(today)
        }
    };
    let rung = |factor| dials.all.iter().map(|dial| value(dial, factor)).collect();
    let mut ladder: Vec<Vec<u64>> = factors.into_iter().map(rung).collect();
    ladder.dedup();
    ladder
}
