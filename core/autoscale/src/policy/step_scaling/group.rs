//! Applies an adjustment to a group in which some instances are still warming up or terminating.
//!
//! If every alarm adjusted the desired capacity, the same 10% would be added every minute until the first new instance
//! took load. These rules prevent that:
//!
//! - A scale-out starts from the instances that have warmed up, and never cancels a launch in progress.
//! - A scale-in starts from the running instances, including terminating ones, so it does not repeat a scale-in that is
//!   in progress.
//! - No scale-in happens while any instance is warming up.

use alloc::collections::VecDeque;

use super::{Adjusted, Adjustment};
use crate::Micros;

/// The instance counts of an Auto Scaling group: desired, in service, warming up and terminating.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Capacity {
    /// The desired capacity as last set.
    pub desired: u32,
    /// The number of instances that are in service and have warmed up.
    pub in_service: u32,
    /// The number of instances that are starting or warming up.
    pub warming: u32,
    /// The number of instances that are terminating.
    pub terminating: u32,
}

impl Capacity {
    /// Creates the counts for a group with `capacity` instances in service and none warming up or terminating.
    pub const fn settled(capacity: u32) -> Self {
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
pub struct Group {
    /// The minimum number of instances.
    pub min_size: u32,
    /// The maximum number of instances.
    pub max_size: u32,
}

/// The rule that determined a group's desired capacity after an adjustment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum GroupRule {
    /// The band's adjustment was applied.
    Step,
    /// A change in progress already covers the adjustment.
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
    pub fn step(self, adjustment: &Adjustment, capacity: &Capacity) -> GroupStep {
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

    /// Clamps `wanted` to the group's size limits. If `min_size` exceeds `max_size`, `min_size` wins.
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

/// A tracker of the instances that are still warming up, for hosts that do not track this themselves.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub struct WarmUp {
    /// For each launch, the end of its warm-up and its number of instances, oldest first. There are at most
    /// [`WarmUp::MAX`] entries.
    until: VecDeque<(Micros, u32)>,
}

impl WarmUp {
    /// The maximum number of launches that are tracked separately. Beyond it, the oldest launches are merged.
    pub const MAX: usize = 64;

    /// Records that `instances` were launched and will finish warming up at `until`.
    pub fn launched(&mut self, instances: u32, until: Micros) {
        if instances == 0 {
            return;
        }
        if self.until.len() >= Self::MAX
            && let Some((_, oldest)) = self.until.pop_front()
            && let Some((_, next)) = self.until.front_mut()
        {
            *next = next.saturating_add(oldest);
        }
        // Keep the queue sorted even if the clock goes backwards, because `warming` expires entries from the front.
        let last = self.until.back().map_or(Micros::ZERO, |&(at, _)| at);
        self.until.push_back((until.max(last), instances));
    }

    /// Records that `instances` were terminated, removing the newest first.
    pub fn terminated(&mut self, mut instances: u32) {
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
    pub fn warming(&mut self, now: Micros) -> u32 {
        while self.until.front().is_some_and(|&(until, _)| until <= now) {
            self.until.pop_front();
        }
        self.until
            .iter()
            .fold(0, |sum, &(_, instances)| sum.saturating_add(instances))
    }
}
