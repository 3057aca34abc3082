//! Searches the settings of one policy for the comparison at equal overload, one replay at a time.
//!
//! Every policy gets the same effort. For each combination of a minimum and a scale-down delay, the search bisects a
//! ladder of targets for the point where a limit is just met. All targets of a policy move by the same factor,
//! and a headroom by its inverse square.

use std::collections::BTreeMap;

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

/// The factor that leaves a target as it is.
pub(super) const ONE: u64 = 1_000_000;

/// A search in progress.
#[derive(Clone, Debug)]
pub(super) struct Search {
    pub(super) name: String,
    pub(super) dials: Dials,
    /// The most overload that a match may have.
    limit: Micros,
    /// The values of all dials on each rung, from the safest to the cheapest.
    ladder: Vec<Vec<u64>>,
    /// The bisections that are left. The last one is in progress.
    bisections: Vec<Bisection>,
    /// The bills by the values of the dials, or `None` if the values are invalid.
    trials: BTreeMap<Vec<u64>, Option<Bill>>,
}

#[derive(Clone, Debug)]
struct Bisection {
    limit: Micros,
    /// `None` keeps the policy's own, here and for the delay.
    minimum_milli: Option<u64>,
    delay_milli: Option<u64>,
    rungs: std::ops::Range<usize>,
}

impl Search {
    /// `moves` says which targets the search may change.
    pub(super) fn new(
        name: &str,
        dials: Dials,
        moves: impl Fn(&Dial) -> bool,
        minimums: &[u32],
        limit: Micros,
        interval: Micros,
    ) -> Self {
        let ladder = ladder(&dials, &moves);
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
            limit: Micros(limit.0 / 10),
            minimum_milli: None,
            delay_milli: None,
            rungs: 0..ladder.len(),
        }];
        for &minimum in minimums {
            bisections.extend(delays.iter().map(|&delay_milli| Bisection {
                limit,
                minimum_milli: Some(u64::from(minimum) * 1_000),
                delay_milli,
                rungs: 0..ladder.len(),
            }));
        }
        Self {
            name: name.to_owned(),
            dials,
            limit,
            ladder,
            bisections,
            trials: BTreeMap::new(),
        }
    }

    /// An upper bound on the replays that are left.
    pub(super) fn replays_left(&self) -> u64 {
        let steps = |it: &Bisection| {
            it.rungs
                .len()
                .checked_ilog2()
                .map_or(0, |log| u64::from(log) + 1)
        };
        self.bisections.iter().map(steps).sum()
    }

    /// Tries one more combination. Returns `false` if none was left.
    pub(super) fn advance(&mut self, player: &Player<'_>) -> bool {
        let Some(mut bisection) = self.bisections.pop() else {
            return false;
        };
        let rung = usize::midpoint(bisection.rungs.start, bisection.rungs.end);
        let values = self.dials.combined(
            &self.ladder[rung],
            bisection.minimum_milli,
            bisection.delay_milli,
        );
        let goes_cheaper = match self.try_values(player, values) {
            Some(bill) => bill.overload <= bisection.limit,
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
    pub(super) fn try_values(&mut self, player: &Player<'_>, values: Vec<u64>) -> Option<Bill> {
        *self.trials.entry(values).or_insert_with_key(|values| {
            let edited = self.dials.apply(values)?;
            Some(player.play(&self.name, &edited.policy))
        })
    }

    /// The valid combinations that were tried.
    pub(super) fn trials(&self) -> impl Iterator<Item = (&[u64], Bill)> {
        let trials = self.trials.iter();
        trials.filter_map(|(values, &bill)| Some((&values[..], bill?)))
    }

    /// The cheapest combination within the limit.
    pub(super) fn best(&self) -> Option<(&[u64], Bill)> {
        self.trials()
            .filter(|(_, bill)| bill.overload <= self.limit)
            .min_by_key(|&(values, bill)| {
                (
                    bill.node_seconds,
                    self.dials.changed(values).count(),
                    bill.overload,
                )
            })
    }
}

fn ladder(dials: &Dials, moves: &dyn Fn(&Dial) -> bool) -> Vec<Vec<u64>> {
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
    rungs(dials, moves, factors)
}

/// The values of all dials when the targets are multiplied by each of the `factors`.
pub(super) fn rungs(
    dials: &Dials,
    moves: &dyn Fn(&Dial) -> bool,
    factors: Vec<u64>,
) -> Vec<Vec<u64>> {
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
