//! The flap budget: a limit on how often scaling may reverse its direction.
//!
//! A flap is a scaling action that reverses the previous one within a short time. It means that nodes were started
//! needlessly or stopped too early. A cooldown only slows flapping, and it delays the response to every burst. A budget
//! instead allows a few reversals per window, and after that only scale-out: too many nodes cost money, but too few
//! cause an outage.
//!
//! This guard never blocks a scale-out, and any scale-in may soon be reversed by one. The guard therefore allows a
//! scale-in only if the budget also has room for that later flap. As a result, no window exceeds the budget, whatever
//! the load does.

use alloc::vec::Vec;

use super::proposal::Proposal;
use super::{GuardNumbers, GuardReason, GuardVerdict};
use crate::Micros;
use crate::checked::checked;
use crate::{Action, Bug, Executed, clock};

/// The largest valid `max_flaps`. A larger budget would hardly limit anything.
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
    /// Validated settings: `max_flaps` is from 1 to [`MAX_FLAPS`], and neither duration is zero.
    settings: FlapSettings,
}

impl FlapBudget {
    /// Creates a flap budget from `settings`.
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

    /// Blocks a scale-in unless the budget covers both the scale-in and a scale-out that reverses it.
    pub(super) fn judge(&self, log: &FlapLog, proposal: Proposal, now: Micros) -> GuardVerdict {
        let is_scale_in = proposal.target < proposal.current;
        // Reserve one flap for the scale-out.
        let reserved_flaps = u32::from(!proposal.bugs.injects(Bug::ReservesNoFlap));
        let is_blocked = is_scale_in && !self.allows_scale_in(log, now, reserved_flaps);
        GuardVerdict {
            reason: if is_blocked {
                GuardReason::FlapBudget
            } else {
                GuardReason::Passed
            },
            before: proposal.target,
            after: if is_blocked {
                proposal.current
            } else {
                proposal.target
            },
            frees_at: is_blocked
                .then(|| self.frees_at(log, now, reserved_flaps))
                .flatten(),
            numbers: GuardNumbers::Flaps {
                flaps: self.flap_count(log, now),
                max_flaps: self.settings.max_flaps,
                period: self.oscillation_period(log, now),
            },
        }
    }

    /// Returns the number of flaps within the window that ends at `now`.
    fn flap_count(&self, log: &FlapLog, now: Micros) -> u32 {
        u32::try_from(self.flaps_in_window(log, now).len()).unwrap_or(u32::MAX)
    }

    fn flaps_in_window<'a>(&self, log: &'a FlapLog, now: Micros) -> &'a [Micros] {
        let first = log
            .flaps
            .partition_point(|at| now.since(*at) >= self.settings.window);
        &log.flaps[first..]
    }

    /// Returns whether a scale-in at `now`, followed by `reserved_flaps` more flaps, stays within the budget.
    fn allows_scale_in(&self, log: &FlapLog, now: Micros, reserved_flaps: u32) -> bool {
        let own_flap = u32::from(self.is_flap(log, Action::In, now));
        self.flap_count(log, now) + own_flap + reserved_flaps <= self.settings.max_flaps
    }

    /// Returns whether an action in `direction` at `now` would reverse the last action within `flap_within`.
    fn is_flap(&self, log: &FlapLog, direction: Action, now: Micros) -> bool {
        log.last.is_some_and(|last| {
            last.direction != direction && now.since(last.at) < self.settings.flap_within
        })
    }

    /// Returns the earliest time at which the budget allows a scale-in, assuming no further changes.
    fn frees_at(&self, log: &FlapLog, now: Micros, reserved_flaps: u32) -> Option<Micros> {
        // The answer can change only when a past flap leaves the window, or when the last action becomes too old for a
        // reversal to count as a flap.
        let flap_expiries = log.flaps.iter().map(|at| *at + self.settings.window);
        let reversal_expiry = log.last.map(|last| last.at + self.settings.flap_within);
        flap_expiries
            .chain(reversal_expiry)
            .filter(|&moment| moment > now && self.allows_scale_in(log, moment, reserved_flaps))
            .min()
    }

    /// Estimates the period of the oscillation as twice the mean time between flaps, since one cycle has two flaps.
    fn oscillation_period(&self, log: &FlapLog, now: Micros) -> Option<Micros> {
        let within = self.flaps_in_window(log, now);
        let (first, last) = (within.first()?, within.last()?);
        let gaps = u64::try_from(within.len() - 1).ok()?;
        let mean = last.since(*first).0.checked_div(gaps)?;
        Some(Micros(mean.saturating_mul(2)))
    }
}

checked!(FlapSettings => FlapBudget, FlapError);

/// The last size change and the times of recent flaps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(default))]
pub(super) struct FlapLog {
    last: Option<LastAction>,
    /// The times of up to [`MAX_FLAPS`] recent flaps, oldest first.
    #[cfg_attr(feature = "serde", serde(rename = "flaps_micros"))]
    flaps: Vec<Micros>,
}

/// The direction and time of a size change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct LastAction {
    direction: Action,
    at: Micros,
}

impl FlapLog {
    /// Records `change`, which must not be older than the previous change.
    pub(super) fn executed(&mut self, budget: &FlapBudget, change: Executed) {
        let direction = Action::between(change.from, change.to);
        if budget.is_flap(self, direction, change.at) {
            self.flaps.push(change.at);
        }
        // No budget exceeds `MAX_FLAPS`, so older flaps cannot affect a verdict.
        let max_len = usize::try_from(MAX_FLAPS).unwrap_or(usize::MAX);
        let surplus = self.flaps.len().saturating_sub(max_len);
        self.flaps.drain(..surplus);
        self.last = Some(LastAction {
            direction,
            at: change.at,
        });
    }

    /// Moves every stored time back by `step`.
    pub(super) fn set_back(&mut self, step: Micros) {
        let last = self.last.as_mut().map(|last| &mut last.at);
        clock::set_back(self.flaps.iter_mut().chain(last), step);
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
