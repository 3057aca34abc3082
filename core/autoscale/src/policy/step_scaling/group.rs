//! Applies an adjustment to an Auto Scaling group in which some instances are still warming up or terminating.
//!
//! An alarm keeps firing until the new instances take load. If each firing adjusted the desired capacity, an adjustment
//! of +10% would be added again every minute. These rules prevent such repeats:
//!
//! - A scale-out is applied to the number of instances that have warmed up. It never lowers the desired capacity, so it
//!   cancels no launch in progress.
//! - A scale-in is applied to the number of instances in service plus those that are terminating. Repeating a scale-in
//!   that is in progress therefore gives the same result.
//! - No scale-in happens while any instance is warming up.

use alloc::collections::VecDeque;

use super::{Adjusted, Adjustment};
use crate::{Micros, clock};

/// The instance counts of an Auto Scaling group: desired, in service, warming up and terminating.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Capacity {
    /// The desired capacity as last set.
    pub(crate) desired: u32,
    /// The number of instances that are in service and have warmed up.
    pub(crate) in_service: u32,
    /// The number of instances that are starting or warming up.
    pub(crate) warming: u32,
    /// The number of instances that are terminating.
    pub(crate) terminating: u32,
}

impl Capacity {
    /// Creates the counts for a group with `capacity` instances in service and none warming up or terminating.
    #[cfg(test)]
    pub(crate) const fn settled(capacity: u32) -> Self {
        Self {
            desired: capacity,
            in_service: capacity,
            warming: 0,
            terminating: 0,
        }
    }
}

/// The size limits of an Auto Scaling group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(crate) struct Group {
    /// The minimum number of instances.
    pub(crate) min_size: u32,
    /// The maximum number of instances.
    pub(crate) max_size: u32,
}

/// The rule that determined a group's desired capacity after an adjustment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum GroupRule {
    /// The adjustment was applied in full.
    Step,
    /// The desired capacity is unchanged, because a change that is in progress already achieves the adjustment.
    InProgress,
    /// Scaling in is blocked while instances are warming up.
    WarmingUp,
    /// The capacity was raised to the group's minimum size.
    MinSize,
    /// The capacity was lowered to the group's maximum size.
    MaxSize,
}

/// The result of applying an adjustment to an Auto Scaling group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct GroupStep {
    /// The capacity that the adjustment was applied to.
    pub base: u32,
    /// The adjustment's result, before the group's limits and changes in progress are considered.
    pub adjusted: Adjusted,
    /// The group's new desired capacity.
    pub desired: u32,
    /// The rule that determined the desired capacity.
    pub rule: GroupRule,
}

impl Group {
    /// Applies `adjustment` to the group, accounting for its size limits and for warming and terminating instances.
    ///
    /// O(1).
    pub(crate) fn step(self, adjustment: &Adjustment, capacity: &Capacity) -> GroupStep {
        let in_service = capacity.in_service;
        let scale_out = adjustment.apply(in_service);
        if scale_out.capacity > in_service {
            return self.clamped_step(
                in_service,
                scale_out,
                capacity,
                scale_out.capacity.max(capacity.desired),
            );
        }
        let base = in_service.saturating_add(capacity.terminating);
        let scale_in = adjustment.apply(base);
        if scale_in.capacity == base {
            return self.clamped_step(base, scale_in, capacity, capacity.desired);
        }
        if capacity.warming > 0 {
            return GroupStep {
                base,
                adjusted: scale_in,
                desired: capacity.desired,
                rule: GroupRule::WarmingUp,
            };
        }
        self.clamped_step(
            base,
            scale_in,
            capacity,
            scale_in.capacity.min(capacity.desired),
        )
    }

    /// Builds the result, with `wanted` clamped to the group's size limits as the desired capacity. If `min_size`
    /// exceeds `max_size`, `min_size` wins.
    fn clamped_step(
        self,
        base: u32,
        adjusted: Adjusted,
        capacity: &Capacity,
        wanted: u32,
    ) -> GroupStep {
        let desired = wanted.min(self.max_size).max(self.min_size);
        let rule = if desired < wanted {
            GroupRule::MaxSize
        } else if desired > wanted {
            GroupRule::MinSize
        } else if wanted == capacity.desired && adjusted.change != 0 {
            GroupRule::InProgress
        } else {
            GroupRule::Step
        };
        GroupStep {
            base,
            adjusted,
            desired,
            rule,
        }
    }
}

/// A tracker of the instances that are still warming up, for programs that do not track warm-up themselves.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(crate) struct WarmUp {
    /// One `(end of warm-up, number of instances)` entry per launch, oldest first. There are at most [`WarmUp::MAX`]
    /// entries.
    until: VecDeque<(Micros, u32)>,
}

impl WarmUp {
    /// The maximum number of launches that are tracked separately. To make room, the oldest launch is merged into the
    /// second-oldest.
    pub(crate) const MAX: usize = 64;

    /// Records that `instances` were launched and will finish warming up at `until`.
    pub(crate) fn launched(&mut self, instances: u32, until: Micros) {
        if instances == 0 {
            return;
        }
        if self.until.len() >= Self::MAX
            && let Some((_, oldest)) = self.until.pop_front()
            && let Some((_, next)) = self.until.front_mut()
        {
            *next = next.saturating_add(oldest);
        }
        // A new entry never ends before the previous one, even if the clock goes backwards. The queue must stay sorted,
        // because `warming` removes expired entries only from the front.
        let last = self.until.back().map_or(Micros::ZERO, |&(at, _)| at);
        self.until.push_back((until.max(last), instances));
    }

    /// Records that `instances` were terminated. The most recently launched instances are assumed to go first.
    pub(crate) fn terminated(&mut self, mut instances: u32) {
        while let Some((_, newest)) = self.until.back_mut() {
            if *newest > instances {
                *newest -= instances;
                return;
            }
            instances -= *newest;
            self.until.pop_back();
        }
    }

    /// Returns the number of instances still warming up at `now`, and forgets those that have finished.
    pub(crate) fn warming(&mut self, now: Micros) -> u32 {
        while self.until.front().is_some_and(|&(until, _)| until <= now) {
            self.until.pop_front();
        }
        self.until
            .iter()
            .fold(0, |sum, &(_, instances)| sum.saturating_add(instances))
    }

    /// Moves every stored time back by `step`.
    pub(super) fn set_back(&mut self, step: Micros) {
        clock::set_back(self.until.iter_mut().map(|(until, _)| until), step);
    }
}
