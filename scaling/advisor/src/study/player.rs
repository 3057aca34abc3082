//! Replays a policy, and bills each part of the recording.

use quorate_autoscale::Policy;
use quorate_base::Micros;
use quorate_traces::arithmetic::{narrow, product, scaled};

use super::Outcome;
use super::cpu::Levels;
use crate::comparison::Recording;
use crate::scaler::FromFn;
use crate::{Model, Scaler, Tick};

/// The cost and the overload of a replay, or of a part of it.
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
}

impl Bill {
    pub(super) fn sum(parts: &[Self]) -> Self {
        parts.iter().fold(Self::default(), |sum, part| Self {
            node_seconds: sum.node_seconds + part.node_seconds,
            overload: sum.overload + part.overload,
            saturated: sum.saturated + part.saturated,
            largest_fleet: sum.largest_fleet.max(part.largest_fleet),
            flips: sum.flips + part.flips,
            work: sum.work + part.work,
            excess: [0, 1].map(|level| sum.excess[level] + part.excess[level]),
        })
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

    /// Replays `policy` from the start, with the metrics of the policy called `name`. Returns one bill for each part.
    /// `ends` has the tick at which each part ends.
    pub(super) fn play(&self, name: &str, policy: &Policy, ends: &[u64]) -> Vec<Bill> {
        self.watch(name, policy, ends, |_| {})
    }

    /// Like [`Self::play`], and shows every tick to `observer`.
    pub(super) fn watch(
        &self,
        name: &str,
        policy: &Policy,
        ends: &[u64],
        mut observer: impl FnMut(&Tick),
    ) -> Vec<Bill> {
        let mut scaler = self
            .recording
            .scaler(name, policy)
            .expect("a valid policy runs at any interval");
        let mut replay = self
            .recording
            .replay(self.model, policy)
            .expect("the study validated its model");
        let capacities = self
            .levels
            .capacities()
            .map(|level| scaled(self.recording.full_milli(), level.into(), 1_000));
        let mut counts = self.recording.counts();
        let mut played = 0;
        let mut bills = Vec::new();
        for &end in ends {
            let before = replay.score();
            let mut bill = Bill::default();
            for (_, count) in (played..end).zip(&mut counts) {
                let ready = replay.ready_at_start();
                let mut meter = FromFn(|tick: &Tick| {
                    let ready = ready.unwrap_or(tick.ready);
                    let excess = capacities
                        .map(|capacity| tick.load.saturating_sub(product(capacity, ready)));
                    bill.work += u128::from(tick.load);
                    bill.excess[0] += u128::from(excess[0]);
                    if excess[1] > 0 {
                        bill.excess[1] += u128::from(excess[1]);
                        bill.saturated = bill.saturated + tick.interval;
                    }
                    bill.largest_fleet = bill.largest_fleet.max(tick.nodes);
                    observer(tick);
                    scaler.decide(tick)
                });
                replay.step(count, &mut meter);
            }
            let after = replay.score();
            bill.node_seconds =
                narrow(after.billed_time / 1_000_000 - before.billed_time / 1_000_000);
            bill.overload = after.under_provisioned - before.under_provisioned;
            bill.flips = after.flips - before.flips;
            bills.push(bill);
            played = end;
        }
        bills
    }
}
