//! The cost ceiling: a limit on the fleet's cost per hour and per day.
//!
//! A `max_nodes` bound is a poor cost limit: it forbids a short peak even if earlier quiet hours left money for one,
//! and it ignores what has already been spent. This guard instead adds up the usage (nodes × time) in two billing
//! periods: the current hour and the current day (in UTC, as clouds bill). It allows the largest fleet that could run
//! until the end of each period without exceeding that period's ceiling.
//!
//! Two more costs count toward a ceiling:
//!
//! * A large fleet at the end of a period still runs when the next period begins. The next period's ceiling must cover
//!   that fleet for the time that it takes to remove nodes.
//! * Nodes cost money until they are gone. This includes draining nodes and those that the current decision removes.
//!
//! With these rules, no hour or day exceeds its ceiling, provided that removals finish within
//! [`CostSettings::removal_takes`] and only the autoscaler adds nodes. Spending before the first observation of the
//! fleet is unknown and is not counted. Usage is computed with integers, in node-microseconds.

use super::calendar::{Calendar, CostPeriod, DAY, HOUR};
use super::proposal::Proposal;
use super::{Bounds, GuardNumbers, GuardReason, GuardVerdict};
use crate::Micros;
use crate::bugs::InjectedBugs;
use crate::checked::checked;
use crate::{Bug, Executed, Fleet};

/// The price of a node, and the limits on what an autoscaled fleet may cost per hour and per day. Amounts are in
/// thousandths of any currency unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct CostSettings {
    /// The price of one node for one hour.
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub price_per_node_hour: u64,
    /// The spending limit per UTC hour. Unlimited if absent.
    pub per_hour: Option<u64>,
    /// The spending limit per UTC day. Unlimited if absent.
    pub per_day: Option<u64>,
    /// The time until an unneeded node stops costing money. Include the wait for the next evaluation, the time to drain
    /// the node, and the time to remove it.
    #[cfg_attr(feature = "serde", serde(rename = "removal_takes_micros"))]
    pub removal_takes: Micros,
}

impl Default for CostSettings {
    /// Returns the defaults: one currency unit per node-hour, no spending limit, and five minutes for a removal.
    fn default() -> Self {
        Self {
            price_per_node_hour: 1_000,
            per_hour: None,
            per_day: None,
            removal_takes: Micros::from_secs(300),
        }
    }
}

/// A guard that limits the fleet's cost per hour, per day or both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "CostSettings", into = "CostSettings")
)]
pub struct CostCeiling {
    /// Validated settings: the price is not zero, and at least one ceiling is set.
    settings: CostSettings,
}

impl CostCeiling {
    /// Creates a cost ceiling from the node price and spending limits in `settings`.
    ///
    /// # Errors
    ///
    /// Fails if the node price is 0, or if neither `per_hour` nor `per_day` is set.
    pub const fn new(settings: CostSettings) -> Result<Self, CostError> {
        if settings.price_per_node_hour == 0 {
            return Err(CostError::NoPrice);
        }
        if settings.per_hour.is_none() && settings.per_day.is_none() {
            return Err(CostError::NoCeiling);
        }
        Ok(Self { settings })
    }

    /// Fails if a fleet of `min_nodes` nodes already exceeds a ceiling.
    pub(super) fn check(&self, bounds: Bounds) -> Result<(), CostError> {
        let min_nodes = bounds.min_nodes();
        for (period, ceiling) in self.ceilings() {
            let cost = self.cost(u128::from(min_nodes) * u128::from(period.length()));
            if cost > scaled_ceiling(ceiling) {
                return Err(CostError::MinNodes {
                    min_nodes,
                    period,
                    ceiling,
                });
            }
        }
        Ok(())
    }

    /// Lowers the target to the largest affordable size, but not below `min_nodes`.
    pub(super) fn judge(&self, input: &CostInput<'_>, proposal: Proposal) -> GuardVerdict {
        let CostInput {
            spending, calendar, ..
        } = *input;
        let (affordable, period, ceiling) = self
            .ceilings()
            .map(|(period, ceiling)| (self.affordable(input, period, ceiling), period, ceiling))
            .min_by_key(|(nodes, ..)| *nodes)
            .expect("`CostCeiling::new` requires at least one ceiling");
        let min_nodes = if input.bugs.injects(Bug::CostIgnoresMinNodes) {
            0
        } else {
            input.bounds.min_nodes()
        };
        let after = proposal.target.min(affordable).max(min_nodes);
        let changes_target = after != proposal.target;
        let reason = match period {
            _ if !changes_target => GuardReason::Passed,
            CostPeriod::Hour => GuardReason::CostPerHour,
            CostPeriod::Day => GuardReason::CostPerDay,
        };
        let spent = self.cost(u128::from(spending.in_period(period).node_micros));
        GuardVerdict {
            reason,
            before: proposal.target,
            after,
            frees_at: changes_target.then(|| calendar.host(period.end(calendar))),
            numbers: GuardNumbers::Cost {
                period,
                spent: u64::try_from(spent.div_ceil(u128::from(HOUR))).unwrap_or(u64::MAX),
                ceiling,
                affordable,
            },
        }
    }

    /// Returns the largest fleet size that stays under `ceiling` in both the current period and the next.
    ///
    /// The fleet is assumed to run for the rest of the current period. In the next period, it runs for as long as a
    /// removal takes, and then shrinks to `min_nodes`.
    fn affordable(&self, input: &CostInput<'_>, period: CostPeriod, ceiling: u64) -> u32 {
        let now = input.calendar.utc_now();
        let remaining = period.end(input.calendar).since(now).0.max(1);
        let removal_time = self.settings.removal_takes.0.min(period.length());
        let (draining, draining_next_period) = input.draining_usage(removal_time, remaining);
        let spent = u128::from(input.spending.in_period(period).node_micros) + draining;

        let size_for_rest_of_period = self.nodes_for(ceiling, spent, remaining);
        // If the fleet is already larger than that, the excess nodes keep costing money until they are removed. This
        // leaves less for the nodes that stay.
        let this_period = if size_for_rest_of_period >= input.fleet.size() {
            size_for_rest_of_period
        } else {
            self.affordable_by_scale_in(
                ceiling,
                spent,
                remaining,
                removal_time.min(remaining),
                input.fleet.size(),
            )
        };
        let min_fleet_usage =
            u128::from(input.bounds.min_nodes()) * u128::from(period.length() - removal_time);
        let next_period = self.nodes_for(
            ceiling,
            min_fleet_usage + draining_next_period,
            removal_time,
        );
        if input.bugs.injects(Bug::CostIgnoresNextPeriod) {
            this_period
        } else {
            this_period.min(next_period)
        }
    }

    /// Returns the size to which the fleet must shrink, given that its current `size` is too expensive for the
    /// `remaining` time of the period. All `size` nodes keep costing money for `removal_time`, and only the rest of the
    /// period is billed at the new size.
    fn affordable_by_scale_in(
        &self,
        ceiling: u64,
        spent: u128,
        remaining: u64,
        removal_time: u64,
        size: u32,
    ) -> u32 {
        let committed = spent + u128::from(size) * u128::from(removal_time);
        match remaining - removal_time {
            0 => 0,
            after_removal => self.nodes_for(ceiling, committed, after_removal),
        }
    }

    /// Returns how many nodes can run for `time` microseconds under `ceiling`, after paying for `committed`
    /// node-microseconds.
    fn nodes_for(&self, ceiling: u64, committed: u128, time: u64) -> u32 {
        let left = scaled_ceiling(ceiling).saturating_sub(self.cost(committed));
        left.checked_div(self.cost(u128::from(time)))
            .and_then(|nodes| u32::try_from(nodes).ok())
            .unwrap_or(u32::MAX)
    }

    /// Returns the cost of `node_micros` node-microseconds, in thousandths of a currency unit times [`HOUR`]. The price
    /// is per hour, so the true cost would need a division by `HOUR`. [`scaled_ceiling`] multiplies the ceiling
    /// instead.
    fn cost(&self, node_micros: u128) -> u128 {
        node_micros.saturating_mul(u128::from(self.settings.price_per_node_hour))
    }

    fn ceilings(&self) -> impl Iterator<Item = (CostPeriod, u64)> {
        let hour = self.settings.per_hour.map(|each| (CostPeriod::Hour, each));
        let day = self.settings.per_day.map(|each| (CostPeriod::Day, each));
        hour.into_iter().chain(day)
    }
}

/// The spending, fleet and time against which a cost ceiling is checked.
#[derive(Clone, Copy)]
pub(super) struct CostInput<'a> {
    pub(super) spending: &'a Spending,
    pub(super) fleet: &'a Fleet,
    pub(super) bounds: Bounds,
    pub(super) calendar: Calendar,
    pub(super) bugs: InjectedBugs,
}

impl CostInput<'_> {
    /// Returns the future usage of the draining nodes in node-microseconds, as `(in this period, in the next period)`.
    /// This period ends after `remaining`. The nodes are assumed to be gone `removal_time` after the latest drain
    /// began.
    fn draining_usage(&self, removal_time: u64, remaining: u64) -> (u128, u128) {
        if self.bugs.injects(Bug::CostIgnoresDrainingNodes) {
            return (0, 0);
        }
        let since = self.calendar.now().since(self.spending.draining_since);
        let left = removal_time.saturating_sub(since.0);
        let nodes = u128::from(self.fleet.draining);
        let in_this_period = left.min(remaining);
        (
            nodes * u128::from(in_this_period),
            nodes * u128::from(left - in_this_period),
        )
    }
}

/// Converts a ceiling to the unit of [`CostCeiling::cost`].
fn scaled_ceiling(ceiling: u64) -> u128 {
    u128::from(ceiling) * u128::from(HOUR)
}

checked!(CostSettings => CostCeiling, CostError);

/// The fleet size, integrated over the current hour and the current day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct Spending {
    /// The time up to which usage has been accrued, or `None` before the first observation.
    #[cfg_attr(feature = "serde", serde(rename = "until_micros"))]
    until: Option<Micros>,
    /// The number of billed nodes since `until`.
    nodes: u32,
    /// The number of billed nodes that are draining.
    draining: u32,
    /// The last time at which the number of draining nodes increased.
    #[cfg_attr(feature = "serde", serde(rename = "draining_since_micros"))]
    draining_since: Micros,
    /// The usage in the current hour.
    hour: Account,
    /// The usage in the current day.
    day: Account,
}

impl Spending {
    /// Accrues usage up to now, then takes the number of billed nodes from `fleet`.
    pub(super) fn observe(&mut self, fleet: &Fleet, calendar: Calendar) {
        self.accrue(calendar);
        self.nodes = fleet.size().saturating_add(fleet.draining);
        if fleet.draining > self.draining {
            self.draining_since = calendar.now();
        }
        self.draining = fleet.draining;
    }

    /// Accrues usage up to now, then starts billing the added nodes. Removed nodes are billed until an observation
    /// shows that they are gone.
    pub(super) fn executed(&mut self, change: Executed, calendar: Calendar) {
        self.accrue(calendar);
        let added = change.to.saturating_sub(change.from);
        self.nodes = self.nodes.saturating_add(added);
    }

    fn accrue(&mut self, calendar: Calendar) {
        let from = calendar.utc(self.until.unwrap_or(calendar.now()));
        let to = calendar.utc_now();
        self.hour.add(self.nodes, from, to, HOUR);
        self.day.add(self.nodes, from, to, DAY);
        self.until = Some(calendar.now());
    }

    const fn in_period(&self, period: CostPeriod) -> Account {
        match period {
            CostPeriod::Hour => self.hour,
            CostPeriod::Day => self.day,
        }
    }

    /// Moves every stored time back by `step`.
    pub(super) fn set_back(&mut self, step: Micros, utc_at_zero: Micros) {
        self.draining_since = self.draining_since - step;
        if let Some(until) = &mut self.until {
            let (from, to) = (*until + utc_at_zero, *until - step + utc_at_zero);
            self.hour.move_to(from, to, HOUR);
            self.day.move_to(from, to, DAY);
            *until = *until - step;
        }
    }
}

/// The usage in one billing period.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
struct Account {
    /// The index of the period, counted from 1970.
    period: u64,
    /// The usage so far, in node-microseconds. It saturates, but only beyond 200 million nodes for a whole day.
    node_micros: u64,
}

impl Account {
    /// Follows a step of the clock from `from` to `to`, keeping the mean number of nodes in the period so far.
    ///
    /// An empty account would allow the whole budget again. The unchanged one could hold a whole day's usage just after
    /// midnight, and shrink the fleet for the rest of the day.
    fn move_to(&mut self, from: Micros, to: Micros, length: u64) {
        let (before, after) = (from.0 % length, to.0 % length);
        let usage = u128::from(self.node_micros) * u128::from(after) / u128::from(before.max(1));
        *self = Self {
            period: to.0 / length,
            node_micros: u64::try_from(usage).unwrap_or(u64::MAX),
        };
    }

    /// Adds the usage of `nodes` nodes from `from` to `to`, counting only the part in the period that contains `to`.
    fn add(&mut self, nodes: u32, from: Micros, to: Micros, length: u64) {
        let period = to.0 / length;
        if period != self.period {
            *self = Self {
                period,
                node_micros: 0,
            };
        }
        let start = from.max(Micros(period * length));
        let node_micros = u64::from(nodes).saturating_mul(to.since(start).0);
        self.node_micros = self.node_micros.saturating_add(node_micros);
    }
}

/// Invalid cost ceiling settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CostError {
    /// The price per node-hour is 0.
    #[error("cost.price_per_node_hour must not be 0")]
    NoPrice,
    /// Neither `per_hour` nor `per_day` is set.
    #[error("cost needs per_hour, per_day or both")]
    NoCeiling,
    /// A fleet of `min_nodes` nodes already costs more than the ceiling.
    #[error(
        "min_nodes ({min_nodes}) alone costs more than cost.{} ({ceiling})",
        .period.ceiling_name()
    )]
    MinNodes {
        /// The configured minimum number of nodes.
        min_nodes: u32,
        /// The billing period whose ceiling is exceeded.
        period: CostPeriod,
        /// The spending limit for that period, in thousandths of a currency unit.
        ceiling: u64,
    },
}
