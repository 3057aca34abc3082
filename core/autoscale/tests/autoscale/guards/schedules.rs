//! The guards that follow the calendar, beside a calculation hour by hour.

use quorate_autoscale::guard::{
    CostCeiling, CostPeriod, CostSettings, FreezeDirection, FreezeSchedule, FreezeWindow,
    GuardNumbers, GuardSettings,
};
use quorate_autoscale::{Bounds, Metric, NodeState};
use quorate_base::{Micros, Random};
use quorate_testing::scaled;

use crate::guards::fleet::{Bench, nodes, ready, secs};

const HOUR: u64 = 3_600;

/// A freeze window in whole hours. `length` is 24 for a daily window, 168 for a weekly one, and 0 for a single one.
struct Window {
    length: u64,
    from: u64,
    to: u64,
    direction: FreezeDirection,
}

impl Window {
    fn generated(random: &mut Random) -> Self {
        let length = [0, 24, 168][random.index(3)];
        let span = if length == 0 { 400 } else { length };
        let (from, hours) = (random.below(span), 1 + random.below(span / 2));
        let to = if from + hours > length {
            (from + hours) % span
        } else {
            from + hours
        };
        let directions = [
            FreezeDirection::All,
            FreezeDirection::Additions,
            FreezeDirection::Removals,
        ];
        Self {
            length,
            from,
            to: if length == 0 { from + hours } else { to },
            direction: directions[random.index(3)],
        }
    }

    fn setting(&self) -> FreezeWindow {
        let (from, to) = (secs(self.from * HOUR), secs(self.to * HOUR));
        let schedule = match self.length {
            0 => FreezeSchedule::Once { from, to },
            24 => FreezeSchedule::Daily { from, to },
            _ => FreezeSchedule::Weekly { from, to },
        };
        FreezeWindow::new(schedule, self.direction).unwrap()
    }

    /// `hour` counts from 1970, which began three days after a Monday.
    fn is_open(&self, hour: u64) -> bool {
        if self.length == 0 {
            return (self.from..self.to).contains(&hour);
        }
        let since_start = (hour + 72 + self.length - self.from) % self.length;
        since_start < (self.to + self.length - self.from) % self.length
    }
}

#[test]
fn a_freeze_holds_exactly_in_its_hours_and_names_its_end() {
    for seed in 0..scaled(10_000) {
        let random = &mut Random::new(seed);
        let windows: Vec<Window> = (0..=seed % 3).map(|_| Window::generated(random)).collect();
        let (offset, hour) = (random.below(30), random.below(400));
        let mut bench = Bench::new(GuardSettings {
            freeze: windows.iter().map(Window::setting).collect(),
            utc_at_zero: secs(offset * HOUR),
            ..GuardSettings::default()
        });
        let now = secs(hour * HOUR) + Micros([0, HOUR * 1_000_000 - 1][random.index(2)]);
        for (proposed, other) in [
            (9, FreezeDirection::Removals),
            (3, FreezeDirection::Additions),
        ] {
            let is_frozen = |hour| {
                (windows.iter()).any(|it| it.direction != other && it.is_open(hour + offset))
            };
            let record = bench.judge(5, proposed, now);
            let target = if is_frozen(hour) { 5 } else { proposed };
            assert_eq!(record.target(), target, "seed {seed}");
            let end = (hour..hour + 1_000).find(|hour| !is_frozen(*hour));
            let end = end.filter(|end| *end > hour).map(|end| secs(end * HOUR));
            let named = record.verdicts().last().unwrap().frees_at;
            // A freeze of more than a week may name no end.
            let is_long = end.is_some_and(|end| end > now + secs(168 * HOUR));
            assert!(named == end || is_long && named.is_none(), "seed {seed}");
        }
    }
}

/// What a cost ceiling knows at one evaluation. Times are in seconds, and usage is in node-seconds.
struct Bill {
    length: u64,
    budget: u64,
    spent: u64,
    remaining: u64,
    size: u64,
    draining: u64,
    /// The time until the draining nodes are gone.
    drain_left: u64,
    removal: u64,
}

impl Bill {
    /// Returns whether a fleet of `target` nodes stays within this period's budget and the next one's.
    fn allows(&self, target: u64, min_nodes: u64) -> bool {
        let (drain_now, removal_now) = (
            self.drain_left.min(self.remaining),
            self.removal.min(self.remaining),
        );
        let leaving = self.size.saturating_sub(target) * removal_now;
        let this = self.spent + self.draining * drain_now + target * self.remaining + leaving;
        let next = self.draining * (self.drain_left - drain_now)
            + target * self.removal
            + min_nodes * (self.length - self.removal);
        this.max(next) <= self.budget
    }
}

#[test]
fn a_cost_ceiling_counts_what_was_spent_and_allows_the_largest_fleet_that_fits() {
    for seed in 0..scaled(1_000) {
        let random = &mut Random::new(seed);
        let length = [HOUR, 24 * HOUR][random.index(2)];
        let (budget, removal) = (length * (8 + random.below(8)), 60 * (1 + random.below(20)));
        let offset = 60 * random.below(2_000);
        // A price of 3,600 an hour makes the amounts node-seconds.
        let ceiling = CostCeiling::new(CostSettings {
            price_per_node_hour: HOUR,
            per_hour: (length == HOUR).then_some(budget),
            per_day: (length > HOUR).then_some(budget),
            removal_takes: secs(removal),
        });
        let mut bench = Bench::new(GuardSettings {
            bounds: Bounds::new(2, 1_000).unwrap(),
            cost: Some(ceiling.unwrap()),
            utc_at_zero: secs(offset),
            ..GuardSettings::default()
        });
        // The billed nodes in each minute so far.
        let mut billed: Vec<u64> = Vec::new();
        let (mut draining, mut drain_end) = (0, 0);
        for _ in 0..60 {
            let now = 60 * billed.len() as u64;
            let earlier = std::mem::replace(&mut draining, random.below(5).saturating_sub(2));
            drain_end = if draining > earlier {
                now + removal
            } else {
                drain_end
            };
            let (size, into_period) = (2 + random.below(16), (now + offset) % length);
            let this_period = billed
                .iter()
                .rev()
                .take(usize::try_from(into_period / 60).unwrap());
            let bill = Bill {
                length,
                budget,
                spent: 60 * this_period.sum::<u64>(),
                remaining: length - into_period,
                size,
                draining,
                drain_left: drain_end.saturating_sub(now),
                removal,
            };
            let count = |nodes: u64| u32::try_from(nodes).unwrap();
            let mut fleet = ready(count(size));
            let leaving = nodes(500, count(draining), NodeState::Draining, Metric::Absent);
            fleet.extend((draining > 0).then_some(leaving));
            let record = bench.judge_fleet(fleet, 1_000, secs(now));
            let largest = (2..=1_000).rfind(|target| bill.allows(*target, 2));
            assert_eq!(record.target(), count(largest.unwrap_or(2)), "seed {seed}");
            let verdict = record.verdicts().last().unwrap();
            let GuardNumbers::Cost { spent, period, .. } = verdict.numbers else {
                panic!("{verdict:?}");
            };
            assert_eq!(
                (spent, period == CostPeriod::Hour),
                (bill.spent, length == HOUR)
            );
            let end = secs(now + bill.remaining);
            assert_eq!(verdict.frees_at, verdict.binds().then_some(end));

            // Added nodes are billed at once, and removed ones until they are seen to be gone.
            let to = 2 + random.below(16);
            bench.executed(count(size), count(to), secs(now));
            let minutes = 1 + random.index(usize::try_from(length / 300).unwrap());
            billed.resize(billed.len() + minutes, size.max(to) + draining);
        }
    }
}
