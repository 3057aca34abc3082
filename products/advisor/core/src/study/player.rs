//! Replays a policy, and bills it.

use quorate_autoscale::Policy;
use quorate_base::Micros;
use quorate_traces::arithmetic::{narrow, product, scaled};

use super::Outcome;
use super::cpu::Levels;
use crate::comparison::Recording;
use crate::scaler::FromFn;
use crate::{Model, Scaler, Tick};

const MAX_PEAK: usize = 20_000;

/// The cost and the overload of a replay.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Bill {
    pub(super) node_seconds: u64,
    pub(super) overload: Micros,
    /// The time in which the load was above full capacity.
    pub(super) saturated: Micros,
    pub(super) largest_fleet: u32,
    flips: u64,
    work: u128,
    /// The work above each of the [`Levels::capacities`].
    excess: [u128; 2],
    /// The mean utilization that is exceeded for 1% of the time, per mille.
    pub(super) peak: u64,
}

impl Bill {
    /// Whether this adds at most `budget` to the overload of `today`, in a recording of length `duration`.
    pub(super) fn is_within(self, budget: Micros, today: Self, duration: Micros) -> bool {
        self.overload.since(today.overload) <= budget
            && self.saturated.since(today.saturated) <= budget
            && self.added_work(today, duration) <= budget.0.into()
    }

    /// The added work above full capacity, in microseconds of the mean load. Without this measure, minutes that are
    /// overloaded already could turn into an outage for free.
    fn added_work(self, today: Self, duration: Micros) -> u128 {
        let added = self.excess[1].saturating_sub(today.excess[1]);
        added
            .saturating_mul(duration.0.into())
            .div_ceil(self.work.max(1))
    }

    /// Overload counts 81% and 300% alike. This keeps a search from trading mild minutes for an outage.
    pub(super) fn is_no_deeper_than(self, other: Self) -> bool {
        self.excess[0] <= other.excess[0]
            && self.excess[1] <= other.excess[1]
            && self.saturated <= other.saturated
    }

    #[expect(clippy::cast_precision_loss, reason = "the figures are for display")]
    pub(super) fn outcome(self) -> Outcome {
        Outcome {
            billed_node_hours: self.node_seconds as f64 / 3_600.0,
            under_provisioned_min: self.overload.0 as f64 / 1e6 / 60.0,
            flips: self.flips,
            above_capacity_percent: 100.0 * self.excess[1] as f64 / self.work.max(1) as f64,
            largest_fleet: self.largest_fleet,
        }
    }
}

/// Replays policies on a recording.
#[derive(Clone, Debug)]
pub(super) struct Player<'a> {
    pub(super) recording: Recording<'a>,
    pub(super) model: Model,
    pub(super) levels: Levels,
}

impl Player<'_> {
    pub(super) const fn duration(&self) -> Micros {
        Micros(
            self.recording
                .interval()
                .0
                .saturating_mul(self.recording.length()),
        )
    }

    /// `time` as a percentage of the recording, rounded down.
    pub(super) fn percent(&self, time: Micros) -> u64 {
        scaled(time.0, 100, self.duration().0)
    }

    /// Replays `policy` from the start, with the metrics of the policy called `name`.
    pub(super) fn play(&self, name: &str, policy: &Policy) -> Bill {
        self.watch(name, policy, |_| {})
    }

    /// Like [`Self::play`], and shows every tick to `observer`.
    pub(super) fn watch(
        &self,
        name: &str,
        policy: &Policy,
        mut observer: impl FnMut(&Tick),
    ) -> Bill {
        let mut scaler = self
            .recording
            .scaler(self.model, name, policy)
            .expect("a valid policy runs at any interval");
        let mut replay = self
            .recording
            .replay(self.model, policy)
            .expect("the study validated its model");
        let capacities = self
            .levels
            .capacities()
            .map(|level| scaled(self.recording.full_milli(), level.into(), 1_000));
        let mut bill = Bill::default();
        let mut ticks_by_level = vec![0_u64; MAX_PEAK + 1];
        for count in self.recording.counts() {
            let (ready, load) = (replay.ready_at_start(), replay.skewed(count));
            let mut meter = FromFn(|tick: &Tick| {
                let ready = ready.unwrap_or(tick.ready);
                let excess =
                    capacities.map(|capacity| load.saturating_sub(product(capacity, ready)));
                bill.work += u128::from(load);
                bill.excess[0] += u128::from(excess[0]);
                if excess[1] > 0 {
                    bill.excess[1] += u128::from(excess[1]);
                    bill.saturated = bill.saturated + tick.interval;
                }
                let level = scaled(tick.load, 1_000, product(tick.node_capacity, ready.max(1)));
                ticks_by_level[usize::try_from(level).map_or(MAX_PEAK, |it| it.min(MAX_PEAK))] += 1;
                bill.largest_fleet = bill.largest_fleet.max(tick.nodes);
                observer(tick);
                scaler.decide(tick)
            });
            replay.step(count, &mut meter);
        }
        bill.peak = percentile(&ticks_by_level, 99).into();
        let score = replay.score();
        bill.node_seconds = narrow(score.billed_time / 1_000_000);
        bill.overload = score.under_provisioned;
        bill.flips = score.flips;
        bill
    }
}

/// The first index at which `counts` add up to `percent` of their total.
pub(super) fn percentile(counts: &[u64], percent: u64) -> u32 {
    let total: u64 = counts.iter().sum();
    let mut below = 0;
    let reaches = |&(_, &count): &(u32, &u64)| {
        below += count;
        below * 100 >= total * percent
    };
    (0..)
        .zip(counts)
        .find(reaches)
        .map_or(0, |(index, _)| index)
}
