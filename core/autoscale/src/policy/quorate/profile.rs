//! The usual demand at each time of the day or of the week.
//!
//! A period is divided into slots, counted from zero on the strategy's clock. When a slot ends, its stored value moves
//! toward the mean demand that was measured in it.

use super::demand::Sample;
use super::slots::Slots;
use crate::Micros;
use crate::fixed::per_mille;

/// The layout of a profile, and how quickly it learns.
#[derive(Clone, Copy, Debug)]
pub(super) struct Period {
    slot_length: Micros,
    slots: u16,
    /// The weight of the latest period, per mille.
    learning_rate: u64,
}

impl Period {
    pub(super) const DAY: Self = Self {
        slot_length: Micros::from_secs(300),
        slots: 288,
        learning_rate: 250,
    };
    pub(super) const WEEK: Self = Self {
        slot_length: Micros::from_secs(900),
        slots: 672,
        learning_rate: 400,
    };

    /// Returns the number of the slot that contains the interval that ends at `end`.
    const fn slot_at(self, end: Micros) -> u64 {
        end.0.saturating_sub(1) / self.slot_length.0
    }

    /// Returns the position of a slot within its period.
    fn position(self, slot: u64) -> usize {
        usize::try_from(slot % u64::from(self.slots)).unwrap_or(0)
    }
}

/// The usual demand of each slot, and the measurements of the slot that has not ended yet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct Profile {
    usual: Slots,
    open_slot: u64,
    sum: i64,
    samples: u32,
}

/// What a profile expects, in micro-nodes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Expected {
    pub(super) now: i64,
    /// The highest demand from now until five minutes after the horizon.
    pub(super) peak: i64,
}

impl Profile {
    /// Records `sample`. Returns `None` if this time of the period has not been measured before.
    pub(super) fn observe(&mut self, period: Period, sample: &Sample) -> Option<Expected> {
        let slot = period.slot_at(sample.now);
        if slot != self.open_slot {
            self.close_slot(period, sample.age);
            self.open_slot = slot;
        }
        self.sum = self.sum.saturating_add(sample.demand);
        self.samples = self.samples.saturating_add(1);

        let now = self.usual.get(period.position(slot))?;
        // A slot holds a mean, so a rise that begins inside it shows in full only in the next one.
        let until = sample.now + sample.horizon + Period::DAY.slot_length;
        let coming = (slot + 1..=period.slot_at(until))
            .take(period.slots.into())
            .filter_map(|slot| self.usual.get(period.position(slot)));
        let peak = coming.fold(now, i64::max);
        Some(Expected { now, peak })
    }

    /// Counts the measurements of the open slot for the time that the clock now shows.
    pub(super) const fn set_back(&mut self, period: Period, step: Micros) {
        self.open_slot = self.open_slot.saturating_sub(step.0 / period.slot_length.0);
    }

    fn close_slot(&mut self, period: Period, age: Micros) {
        let Some(mean) = self.sum.checked_div(self.samples.into()) else {
            return;
        };
        (self.sum, self.samples) = (0, 0);
        // The first periods count equally.
        let periods = age.0 / period.slot_length.times(period.slots.into()).0;
        let rate = period
            .learning_rate
            .max(1_000 / (1 + periods))
            .cast_signed();
        let position = period.position(self.open_slot);
        let usual = self.usual.get(position).unwrap_or(mean);
        let change = per_mille(mean.saturating_sub(usual), rate);
        self.usual.set(position, usual.saturating_add(change));
    }
}
