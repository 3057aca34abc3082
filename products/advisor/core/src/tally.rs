//! The sums of which a score is made, tick by tick.

use quorate_base::Micros;
use quorate_traces::arithmetic::{scaled, wide_product};

/// A whole, in the unit in which relative deviations are added up.
pub(super) const PARTS: u64 = 1_000_000_000;

/// Running sums of a replay.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Tally {
    pub(super) ticks: u64,
    /// Time with fewer ready nodes than demanded.
    pub(super) under: Micros,
    /// Time with more.
    pub(super) over: Micros,
    /// `(demanded - supplied) / demanded`, in billionths, summed over the ticks that lack nodes.
    pub(super) under_parts: u128,
    /// `(supplied - demanded) / demanded`, in billionths, summed over the other ticks.
    pub(super) over_parts: u128,
    /// Ticks after the first in which supply and demand did not change in the same direction.
    pub(super) unstable_ticks: u64,
    /// Ready nodes, summed over ticks.
    pub(super) node_ticks: u128,
    /// Ready nodes over time, in node-microseconds, in the ticks that were counted in parts.
    pub(super) node_micros: u128,
    /// Ready and starting nodes, summed over ticks.
    pub(super) billed_ticks: u128,
    pub(super) actions: u64,
    pub(super) flips: u64,
    last: Option<Sizes>,
    last_action: Option<(Micros, Direction)>,
}

/// What a tick needed and had.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sizes {
    pub(super) demanded: u32,
    pub(super) ready: u32,
    /// Ready and starting.
    pub(super) nodes: u32,
}

impl Sizes {
    /// The missing or surplus nodes per demanded node, in billionths.
    #[inline]
    fn deviation(self) -> u64 {
        u64::from(self.demanded.abs_diff(self.ready)) * PARTS / u64::from(self.demanded.max(1))
    }
}

/// Of a change of the fleet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Direction {
    Out,
    In,
}

impl Tally {
    /// Adds a tick in which the number of ready nodes did not change.
    #[inline]
    pub(super) fn count(&mut self, sizes: Sizes, interval: Micros) {
        self.node_ticks += u128::from(sizes.ready);
        self.compare(sizes, interval, sizes.deviation());
        self.end_tick(sizes);
    }

    /// Adds a part of a tick of the length `interval`. Call [`Tally::end_tick`] after the last part.
    pub(super) fn count_part(&mut self, sizes: Sizes, part: Micros, interval: Micros) {
        self.node_micros += wide_product(part.0, sizes.ready);
        self.compare(sizes, part, scaled(sizes.deviation(), part.0, interval.0));
    }

    /// Adds what is counted once for each tick, given the sizes at its end.
    #[inline]
    pub(super) fn end_tick(&mut self, sizes: Sizes) {
        self.ticks += 1;
        self.billed_ticks += u128::from(sizes.nodes);
        if let Some(last) = self.last {
            let moves_apart = sizes.ready.cmp(&last.ready) != sizes.demanded.cmp(&last.demanded);
            self.unstable_ticks += u64::from(moves_apart);
        }
        self.last = Some(sizes);
    }

    #[inline]
    fn compare(&mut self, sizes: Sizes, time: Micros, deviation: u64) {
        if sizes.ready < sizes.demanded {
            self.under = self.under + time;
            self.under_parts += u128::from(deviation);
        } else if sizes.ready > sizes.demanded {
            self.over = self.over + time;
            self.over_parts += u128::from(deviation);
        }
    }

    /// Adds a change of the fleet, if there is one.
    #[inline]
    pub(super) fn act(&mut self, from: u32, to: u32, now: Micros, flip_window: Micros) {
        if from == to {
            return;
        }
        let direction = if to > from {
            Direction::Out
        } else {
            Direction::In
        };
        let is_flip = self
            .last_action
            .is_some_and(|(at, last)| last != direction && now.since(at) <= flip_window);
        self.actions += 1;
        self.flips += u64::from(is_flip);
        self.last_action = Some((now, direction));
    }
}
