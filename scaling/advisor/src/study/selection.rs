//! Turns the best settings of a search into a proposal: scales the change back until it holds on later load, and drops
//! what it does not need.

use quorate_base::Micros;
use quorate_manifests::edit::Role;

use super::dials::{Dials, Edited};
use super::player::{Bill, Player};
use super::scope::Scope;
use super::search::Goal;

/// The shares of the boldest change to try, in percent.
const SHARES: [u64; 5] = [100, 75, 50, 25, 12];

/// Settings, with their bill for each part of the recording.
pub(super) struct Candidate {
    pub(super) values: Vec<u64>,
    pub(super) edited: Edited,
    pub(super) bills: Vec<Bill>,
}

pub(super) struct Selection<'a> {
    pub(super) scope: Scope<'a>,
    pub(super) player: &'a Player<'a>,
    pub(super) dials: &'a Dials,
    /// The tick at which each part ends, and today's bill for it.
    pub(super) ends: &'a [u64],
    pub(super) today: &'a [Bill],
    /// The number of parts that may influence the choice.
    pub(super) seen: usize,
}

impl Selection<'_> {
    /// The largest share of the change to `boldest` that is a gain, and does no harm in any part seen.
    pub(super) fn choose(&self, goal: Goal, boldest: &[u64]) -> Option<Candidate> {
        let mut smallest = None;
        for share in SHARES {
            let values = self
                .dials
                .all
                .iter()
                .zip(boldest)
                .map(|(dial, &value)| dial.toward(value, share));
            let Some(candidate) = self.holding(goal, values.collect()) else {
                continue;
            };
            if goal != Goal::Cheapest || self.has_margin(&candidate) {
                return Some(self.trimmed(goal, candidate));
            }
            smallest = Some(candidate);
        }
        smallest.map(|candidate| self.trimmed(goal, candidate))
    }

    /// A maximum that holds the peak of the whole recording, if today's causes much of the overload.
    pub(super) fn higher_maximum(&self) -> Option<Candidate> {
        let needed = self.scope.study.needed;
        let room = self.scope.study.model.bounds.max_nodes();
        if needed.min(room) <= self.scope.subject.policy.bounds().max_nodes() {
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
            self.play(values)
        };
        // A backlog makes an autoscaler overshoot, which is no reason for a maximum far above the demand.
        let unbounded = Bill::sum(&with_maximum(needed.saturating_mul(2))?.bills);
        let candidate = with_maximum(unbounded.largest_fleet.max(needed))?;
        let [new, old] = [&candidate.bills[..], self.today].map(Bill::sum);
        let falls = |new: Micros, old: Micros| {
            old.since(new) >= Micros(old.0 / 4).max(Micros::from_secs(300))
        };
        let [tested, tested_today] =
            [&candidate.bills[self.seen..], &self.today[self.seen..]].map(Bill::sum);
        let is_harmless =
            is_harmless(Goal::Tenth, new, old) && tested.is_no_deeper_than(tested_today);
        (is_harmless && (falls(new.overload, old.overload) || falls(new.saturated, old.saturated)))
            .then_some(candidate)
    }

    fn play(&self, values: Vec<u64>) -> Option<Candidate> {
        let values = self.dials.confined(values);
        // A policy can have a bound that no dial moves, such as KEDA's idle replicas.
        let edited = self.dials.apply(&values).filter(|it| {
            self.scope.is_safe(&it.policy) && self.scope.is_within_bounds(&it.policy)
        })?;
        let bills = self
            .player
            .play(&self.scope.subject.name, &edited.policy, self.ends);
        Some(Candidate {
            values,
            edited,
            bills,
        })
    }

    fn holding(&self, goal: Goal, values: Vec<u64>) -> Option<Candidate> {
        let today = &self.today[..self.seen];
        self.play(values).filter(|it| {
            it.bills
                .iter()
                .zip(today)
                .all(|(&bill, &today)| is_harmless(goal, bill, today))
                && is_gain(goal, self.bill(it), Bill::sum(today))
        })
    }

    fn bill(&self, candidate: &Candidate) -> Bill {
        Bill::sum(&candidate.bills[..self.seen])
    }

    /// Whether the settings are still no worse than today's on weaker replicas. The cheapest settings just survive the
    /// worst moment seen, and the next week may have a worse one.
    fn has_margin(&self, candidate: &Candidate) -> bool {
        let subject = self.scope.subject;
        let player = Player {
            recording: self.player.recording.stressed(),
            ..*self.player
        };
        let [new, old] = [&candidate.edited.policy, &subject.policy]
            .map(|policy| player.play(&subject.name, policy, &[self.ends[self.seen - 1]])[0]);
        is_harmless(Goal::Cheapest, new, old)
    }

    /// Moves each setting back toward today's for as long as that loses next to nothing.
    fn trimmed(&self, goal: Goal, mut candidate: Candidate) -> Candidate {
        let best = self.bill(&candidate);
        // The safest settings may cost more if that saves a whole change. Merely shrinking one would use up the margin
        // to today's cost, and the proposal would then fail on later load.
        let is_as_good = |it: &Candidate, drops_change: bool| {
            let bill = self.bill(it);
            (goal == Goal::Safest && drops_change
                || bill.node_seconds <= best.node_seconds + best.node_seconds / 200)
                && (goal == Goal::Cheapest
                    || bill.overload.0 <= best.overload.0 + best.overload.0 / 20)
        };
        loop {
            let mut steps = [0, 50]
                .into_iter()
                .flat_map(|share| (0..self.dials.all.len()).map(move |index| (index, share)));
            let simpler = steps.find_map(|(index, share)| {
                let mut values = candidate.values.clone();
                values[index] = self.dials.all[index].toward(values[index], share);
                // A step that the bounds undo would otherwise repeat forever.
                let values = self.dials.confined(values);
                if values == candidate.values {
                    return None;
                }
                self.holding(goal, values)
                    .filter(|it| is_as_good(it, share == 0))
            });
            match simpler {
                Some(simpler) => candidate = simpler,
                None => return candidate,
            }
        }
    }
}

/// Whether `bill` keeps the measure that the goal limits, and has no more work above full capacity.
pub(super) fn is_harmless(goal: Goal, bill: Bill, today: Bill) -> bool {
    goal.measures(bill).1 <= goal.measures(today).1 && bill.is_no_deeper_than(today)
}

/// Whether `bill` is enough better than `today` to be worth a change: by 1% of the cost, or by 5% of the overload and
/// a minute. A trade-off must halve the overload.
pub(super) fn is_gain(goal: Goal, bill: Bill, today: Bill) -> bool {
    let relief = today.overload.since(bill.overload).0;
    is_harmless(goal, bill, today)
        && match goal {
            Goal::Cheapest => {
                today.node_seconds.saturating_sub(bill.node_seconds)
                    >= (today.node_seconds / 100).max(1)
            }
            Goal::Safest => relief >= (today.overload.0 / 20).max(Micros::from_secs(60).0),
            Goal::Tenth => relief > 0 && relief >= today.overload.0 / 2,
        }
}
