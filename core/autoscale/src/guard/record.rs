//! The verdicts of the guards on one proposal, and their display text.
//!
//! A strategy proposes a fleet size. Each guard then applies one limit, and its verdict gives the size before and
//! after.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt;

use super::{Bounds, CostPeriod, Doubt, FreezeDirection, GuardReason};
use crate::fixed::Decimal;
use crate::text::{Nodes, Percent, Span};
use crate::{Micros, NodeId};
use crate::{Step, StepName};

/// The verdicts of all configured guards on one proposed size, in the order in which the guards were applied.
///
/// In JSON this is one list: `{"verdicts": [...]}`. In memory, the verdict of the size bounds is stored apart from the
/// others, so that a policy with no other guard needs no allocation.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "VerdictList", into = "VerdictList")
)]
pub struct GuardRecord {
    /// The verdicts of the guards that run before the bounds: the check for unreliable metrics, and the limit on quick
    /// reversals.
    pub(super) before_bounds: Vec<GuardVerdict>,
    /// The verdict of the bounds: the minimum and maximum fleet size.
    pub(super) bounds_verdict: GuardVerdict,
    /// The verdicts of the guards that run after the bounds: cost ceiling, ready share, freeze windows and change
    /// budget.
    pub(super) after_bounds: Vec<GuardVerdict>,
}

impl GuardRecord {
    /// Returns the verdict of each guard, in the order in which the guards were applied. There is at least one.
    pub fn verdicts(&self) -> impl Iterator<Item = &GuardVerdict> {
        self.before_bounds
            .iter()
            .chain(core::iter::once(&self.bounds_verdict))
            .chain(&self.after_bounds)
    }

    /// Returns the number of nodes that the strategy proposed.
    pub fn proposed(&self) -> u32 {
        self.before_bounds
            .first()
            .unwrap_or(&self.bounds_verdict)
            .before
    }

    /// Returns the target number of nodes after all guards were applied.
    pub fn target(&self) -> u32 {
        self.after_bounds
            .last()
            .unwrap_or(&self.bounds_verdict)
            .after
    }

    /// Returns the binding verdict, which is the last one that changed the target. Returns `None` if the final target
    /// equals the strategy's proposal.
    pub fn binding(&self) -> Option<&GuardVerdict> {
        if self.target() == self.proposed() {
            return None;
        }
        self.verdicts().filter(|each| each.binds()).last()
    }

    /// Returns one human-readable explanation step for each guard.
    pub fn steps(&self) -> Vec<Step> {
        let binding = self.binding();
        self.verdicts()
            .map(|verdict| Step {
                name: verdict.step_name(),
                detail: verdict.to_string(),
                value: verdict.after.to_string(),
                binding: binding.is_some_and(|binding| core::ptr::eq(binding, verdict)),
            })
            .collect()
    }
}

/// The result of applying one guard to a proposed fleet size.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct GuardVerdict {
    /// The guard's objection, or [`GuardReason::Passed`] if it has none. A guard can object without changing the
    /// target, for example if an earlier guard already blocked the change.
    pub reason: GuardReason,
    /// The target number of nodes before this guard was applied.
    pub before: u32,
    /// The target number of nodes after this guard was applied.
    pub after: u32,
    /// The time at which the guard's limit relaxes by itself, or `None` if waiting does not help.
    pub frees_at: Option<Micros>,
    /// The measurements and limits on which the verdict is based.
    pub numbers: GuardNumbers,
}

impl GuardVerdict {
    /// Returns `true` if this guard changed the target size.
    pub const fn binds(&self) -> bool {
        self.before != self.after
    }

    const fn step_name(&self) -> StepName {
        match self.numbers {
            GuardNumbers::Bounds(_) => StepName::Bounded,
            _ => StepName::Guarded,
        }
    }
}

/// The measurements and limits on which one guard based its verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(tag = "guard", rename_all = "snake_case"))]
pub enum GuardNumbers {
    /// The minimum and maximum fleet size that were applied.
    Bounds(Bounds),
    /// The result of the checks for unreliable metrics.
    Distrust {
        /// The first problem found with the metrics, or `None` if they are plausible.
        doubt: Option<Doubt>,
    },
    /// The usage of the flap budget, which limits reversals between scale-out and scale-in.
    Flaps {
        /// The number of flaps (quick reversals) within the window.
        flaps: u32,
        /// The maximum number of flaps allowed within the window.
        max_flaps: u32,
        /// The estimated period of the oscillation: twice the mean time between reversals. `None` if the window has
        /// fewer than two reversals.
        period: Option<Micros>,
    },
    /// The spending against the most restrictive cost ceiling.
    Cost {
        /// The billing period of the ceiling: the current hour or day.
        period: CostPeriod,
        /// The amount spent so far in the period, in thousandths of a currency unit, rounded up.
        spent: u64,
        /// The spending limit for the period, in thousandths of a currency unit.
        ceiling: u64,
        /// The largest number of nodes that stays under every cost ceiling.
        affordable: u32,
    },
    /// The number of ready nodes, compared with the minimum ready share.
    ReadyShare {
        /// The number of ready nodes.
        ready: u32,
        /// The current number of nodes in the fleet.
        size: u32,
        /// The share of the fleet that must be ready, per mille.
        permille: u32,
        /// The number of nodes that can be removed now.
        removable: u32,
        /// Up to eight of the nodes that are not ready.
        not_ready: Vec<NodeId>,
    },
    /// The active freeze window (a scheduled pause in scaling), if any. If several are active, those that forbid the
    /// proposed change take precedence, and then the one that ends last.
    Freeze {
        /// The index of the freeze window in the settings, or `None` if no window is active.
        window: Option<u32>,
        /// The scaling direction that the window forbids, or `None` if no window is active.
        direction: Option<FreezeDirection>,
    },
    /// The usage of the change budget, which limits the nodes added and removed per time window. If the budget has
    /// several windows, this describes the one that allows the fewest further nodes.
    ChangeBudget {
        /// The length of the window, or `None` if there is no limit in the direction of the proposal.
        #[cfg_attr(feature = "serde", serde(rename = "window_micros"))]
        window: Option<Micros>,
        /// The number of nodes already added or removed within the window, in the direction of the proposal.
        used: u32,
        /// The maximum number of nodes that may be added or removed within the window.
        limit: u32,
    },
}

impl fmt::Display for GuardVerdict {
    /// Writes one line, such as `5 of 5 allowed node changes used in the last 600 s: 3 nodes instead of 8`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.numbers.fmt(f)?;
        if let GuardNumbers::Bounds(_) = self.numbers {
            return match self.reason {
                GuardReason::MaxNodes => write!(f, ": lowered to {}", self.after),
                GuardReason::MinNodes => write!(f, ": raised to {}", self.after),
                _ => f.write_str(": within bounds"),
            };
        }
        if self.binds() {
            let nodes = Nodes(u64::from(self.after));
            write!(f, ": {nodes} instead of {}", self.before)?;
        }
        self.frees_at
            .map_or(Ok(()), |at| write!(f, ", until time {at} s"))
    }
}

impl fmt::Display for GuardNumbers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Bounds(bounds) => bounds.fmt(f),
            Self::Distrust { doubt: None } => f.write_str("the metrics are plausible"),
            Self::Distrust { doubt: Some(doubt) } => doubt.fmt(f),
            Self::Flaps {
                flaps,
                max_flaps,
                period,
            } => {
                write!(f, "{flaps} of {max_flaps} allowed reversals used")?;
                period.map_or(Ok(()), |period| {
                    write!(f, ", oscillating about every {}", Span(period))
                })
            }
            Self::Cost {
                period,
                spent,
                ceiling,
                affordable,
            } => write!(
                f,
                "{} of {} spent {period}; the budget covers {affordable} nodes",
                money(*spent),
                money(*ceiling)
            ),
            Self::ReadyShare {
                ready,
                size,
                permille,
                removable,
                not_ready,
            } => {
                write!(
                    f,
                    "{ready} of {size} nodes are ready and at least {} must be, so \
                     {removable} can be removed",
                    Percent(i64::from(*permille))
                )?;
                if not_ready.is_empty() {
                    return Ok(());
                }
                let names: Vec<String> = not_ready.iter().map(ToString::to_string).collect();
                write!(f, "; not ready: {}", names.join(", "))
            }
            Self::Freeze {
                window: Some(window),
                direction: Some(direction),
            } => write!(f, "freeze window {window} forbids {direction}"),
            Self::Freeze { .. } => f.write_str("no freeze window is active"),
            Self::ChangeBudget { window: None, .. } => f.write_str("no limit in this direction"),
            Self::ChangeBudget {
                window: Some(window),
                used,
                limit,
            } => write!(
                f,
                "{used} of {limit} allowed node changes used in the last {}",
                Span(*window)
            ),
        }
    }
}

/// The serialized form of a [`GuardRecord`]: all verdicts in one list.
#[cfg(feature = "serde")]
#[derive(serde::Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
struct VerdictList {
    verdicts: Vec<GuardVerdict>,
}

#[cfg(feature = "serde")]
impl TryFrom<VerdictList> for GuardRecord {
    type Error = &'static str;
    fn try_from(list: VerdictList) -> Result<Self, &'static str> {
        let mut verdicts = list.verdicts;
        let bounds_index = verdicts
            .iter()
            .position(|verdict| matches!(verdict.numbers, GuardNumbers::Bounds(_)))
            .ok_or("the guard verdicts have no entry for the bounds")?;
        let after_bounds = verdicts.split_off(bounds_index + 1);
        let bounds_verdict = verdicts.remove(bounds_index);
        Ok(Self {
            before_bounds: verdicts,
            bounds_verdict,
            after_bounds,
        })
    }
}

#[cfg(feature = "serde")]
impl From<GuardRecord> for VerdictList {
    fn from(record: GuardRecord) -> Self {
        let mut verdicts = record.before_bounds;
        verdicts.push(record.bounds_verdict);
        verdicts.extend(record.after_bounds);
        Self { verdicts }
    }
}

/// Formats thousandths of a currency unit with two decimals: `12.34`.
fn money(milli: u64) -> Decimal {
    Decimal::new(milli, 3, 2)
}
