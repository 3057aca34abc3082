//! How often the direction may change.
//!
//! A flap is an action against the direction of the last one within a short time: nodes that were
//! started in vain, or stopped too early. Cooldowns make flaps slower and every burst worse. A budget
//! lets a fleet change its mind a few times per window, and after that only grow: too many nodes are
//! dear, too few are an outage.
//!
//! Since a scale-out is always allowed, the removal before it must pay for both: one is let through
//! only if a flap is left for the scale-out that may follow. So no window has more flaps than the
//! budget, whatever the load does.

use alloc::vec::Vec;

use super::proposal::Proposal;
use super::{GuardNumbers, GuardReason, GuardVerdict};
use crate::Micros;
use crate::checked::checked;
use crate::{Action, Executed, Rule};

/// More flaps than this are no budget.
const MAX_FLAPS: u32 = 64;

/// The settings of a flap budget, which limits quick reversals between scale-out and scale-in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct FlapSettings {
    /// The maximum number of flaps (quick reversals) per window, from 1 to 64.
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = MAX_FLAPS)))]
    pub max_flaps: u32,
    /// The length of the sliding window in which flaps are counted.
    #[cfg_attr(feature = "serde", serde(rename = "window_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub window: Micros,
    /// The time after a scaling action within which the opposite action counts as a flap.
    #[cfg_attr(feature = "serde", serde(rename = "flap_within_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub flap_within: Micros,
}

impl Default for FlapSettings {
    /// Returns the defaults: two flaps per hour, where a flap is a reversal within 15 minutes.
    fn default() -> Self {
        Self {
            max_flaps: 2,
            window: Micros::from_secs(3_600),
            flap_within: Micros::from_secs(900),
        }
    }
}

/// A guard that limits flaps: quick reversals between scale-out and scale-in. It blocks only scale-in.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "FlapSettings", into = "FlapSettings")
)]
pub struct FlapBudget {
    /// One to [`MAX_FLAPS`] flaps, and times that are not zero.
    settings: FlapSettings,
}

impl FlapBudget {
    /// Creates a limit on how often an autoscaler may flap (quickly reverse between scale-out and scale-in), from
    /// `settings`.
    ///
    /// # Errors
    ///
    /// Fails if `max_flaps` is not from 1 to 64, or if `window` or `flap_within` is zero.
    pub const fn new(settings: FlapSettings) -> Result<Self, FlapError> {
        if settings.max_flaps == 0 || settings.max_flaps > MAX_FLAPS {
            return Err(FlapError::Flaps {
                given: settings.max_flaps,
            });
        }
        if settings.window.0 == 0 || settings.flap_within.0 == 0 {
            return Err(FlapError::NoTime);
        }
        Ok(Self { settings })
    }

    /// Lets no node go if the scale-out that may follow would be a flap too many.
    pub(super) fn judge(&self, log: &FlapLog, proposal: Proposal, now: Micros) -> GuardVerdict {
        let removal = proposal.target < proposal.current;
        let reserve = u32::from(proposal.rules.keep(Rule::RemovalPaysForTwoFlaps));
        let held = removal && !self.affords_removal(log, now, reserve);
        GuardVerdict {
            reason: if held {
                GuardReason::FlapBudget
            } else {
                GuardReason::Passed
            },
            before: proposal.target,
            after: if held {
                proposal.current
            } else {
                proposal.target
            },
            frees_at: held.then(|| self.frees_at(log, now, reserve)).flatten(),
            numbers: GuardNumbers::Flaps {
                flaps: self.flap_count(log, now),
                max_flaps: self.settings.max_flaps,
                period: self.period(log, now),
            },
        }
    }

    /// The flaps within the window that ends at `now`.
    fn flap_count(&self, log: &FlapLog, now: Micros) -> u32 {
        u32::try_from(self.flaps_in_window(log, now).len()).unwrap_or(u32::MAX)
    }

    fn flaps_in_window<'a>(&self, log: &'a FlapLog, now: Micros) -> &'a [Micros] {
        let first = log
            .flaps
            .partition_point(|at| now.since(*at) >= self.settings.window);
        &log.flaps[first..]
    }

    /// Whether a removal, and so many flaps after it, stay within the budget.
    fn affords_removal(&self, log: &FlapLog, now: Micros, reserve: u32) -> bool {
        let own_flap = u32::from(self.is_flap(log, Action::In, now));
        self.flap_count(log, now) + own_flap + reserve <= self.settings.max_flaps
    }

    /// Whether an action in `direction` reverses the last one too soon.
    fn is_flap(&self, log: &FlapLog, direction: Action, now: Micros) -> bool {
        log.last.is_some_and(|last| {
            last.direction != direction && now.since(last.at) < self.settings.flap_within
        })
    }

    /// When a removal is affordable again if nothing is done until then.
    fn frees_at(&self, log: &FlapLog, now: Micros, reserve: u32) -> Option<Micros> {
        let flap_expiries = log.flaps.iter().map(|at| *at + self.settings.window);
        let reversal_expiry = log.last.map(|last| last.at + self.settings.flap_within);
        flap_expiries
            .chain(reversal_expiry)
            .filter(|&moment| moment > now && self.affords_removal(log, moment, reserve))
            .min()
    }

    /// Twice the mean time between the flaps within the window: there and back.
    fn period(&self, log: &FlapLog, now: Micros) -> Option<Micros> {
        let within = self.flaps_in_window(log, now);
        let (first, last) = (within.first()?, within.last()?);
        let gaps = u64::try_from(within.len() - 1).ok()?;
        let mean = last.since(*first).0.checked_div(gaps)?;
        Some(Micros(mean.saturating_mul(2)))
    }
}

checked!(FlapSettings => FlapBudget, FlapError);

/// The last change of the size, and the latest flaps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct FlapLog {
    /// The last change.
    last: Option<LastAction>,
    /// Oldest first, at most [`MAX_FLAPS`].
    #[cfg_attr(feature = "serde", serde(rename = "flaps_micros"))]
    flaps: Vec<Micros>,
}

/// A change of the size, without its amount.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct LastAction {
    direction: Action,
    at: Micros,
}

impl FlapLog {
    /// Notes a change. Its time is not before that of the last one.
    pub(super) fn executed(&mut self, budget: &FlapBudget, change: Executed) {
        let direction = Action::between(change.from, change.to);
        if budget.is_flap(self, direction, change.at) {
            self.flaps.push(change.at);
        }
        // More than the largest budget are never counted.
        let max_len = usize::try_from(MAX_FLAPS).unwrap_or(usize::MAX);
        let surplus = self.flaps.len().saturating_sub(max_len);
        self.flaps.drain(..surplus);
        self.last = Some(LastAction {
            direction,
            at: change.at,
        });
    }
}

/// Invalid flap budget settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FlapError {
    /// `max_flaps` is not from 1 to 64.
    #[error("flaps.max_flaps must be from 1 to {MAX_FLAPS}, not {given}")]
    Flaps {
        /// The rejected value of `max_flaps`.
        given: u32,
    },
    /// `window` or `flap_within` is zero.
    #[error("flaps.window_micros and flaps.flap_within_micros must not be 0")]
    NoTime,
}
