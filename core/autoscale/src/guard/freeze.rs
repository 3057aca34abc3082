//! Freeze windows: scheduled periods during which scaling is forbidden.
//!
//! A freeze that is started by hand, such as for a big sales event, tends to start too late or never be lifted. Freeze
//! windows are therefore scheduled in the autoscaling policy. Each occurs once, daily or weekly in UTC, and forbids
//! scale-in, scale-out or both.

use super::calendar::Calendar;
use super::freeze_direction::FreezeDirection;
use super::proposal::Proposal;
use super::{GuardNumbers, GuardReason, GuardVerdict};
use crate::Micros;
use crate::{Action, Bug};

const DAY: u64 = 24 * 3_600_000_000;
const WEEK: u64 = 7 * DAY;

/// The time from the start of the Unix epoch's week (Monday 00:00) to the epoch itself (Thursday 00:00).
const MONDAY_TO_EPOCH: u64 = 3 * DAY;

/// The times at which a freeze window forbids scaling: once, daily or weekly. All times are UTC, in microseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "serde",
    serde(rename_all = "snake_case", deny_unknown_fields)
)]
pub enum FreezeSchedule {
    /// A single period, with times counted from 1970.
    Once {
        /// The start of the freeze, inclusive.
        #[cfg_attr(feature = "serde", serde(rename = "from_micros"))]
        from: Micros,
        /// The end of the freeze, exclusive.
        #[cfg_attr(feature = "serde", serde(rename = "to_micros"))]
        to: Micros,
    },
    /// A daily period, with times counted from midnight. It spans midnight if `to` is before `from`.
    Daily {
        /// The start of the freeze, inclusive.
        #[cfg_attr(feature = "serde", serde(rename = "from_micros"))]
        #[cfg_attr(feature = "schema", schemars(range(max = DAY - 1)))]
        from: Micros,
        /// The end of the freeze, exclusive.
        #[cfg_attr(feature = "serde", serde(rename = "to_micros"))]
        #[cfg_attr(feature = "schema", schemars(range(max = DAY)))]
        to: Micros,
    },
    /// A weekly period, with times counted from Monday 00:00. It continues into the next week if `to` is before `from`.
    Weekly {
        /// The start of the freeze, inclusive.
        #[cfg_attr(feature = "serde", serde(rename = "from_micros"))]
        #[cfg_attr(feature = "schema", schemars(range(max = WEEK - 1)))]
        from: Micros,
        /// The end of the freeze, exclusive.
        #[cfg_attr(feature = "serde", serde(rename = "to_micros"))]
        #[cfg_attr(feature = "schema", schemars(range(max = WEEK)))]
        to: Micros,
    },
}

impl FreezeSchedule {
    /// Returns the time at which the freeze ends, or `None` if it is not active at `utc`.
    fn active_until(self, utc: Micros) -> Option<Micros> {
        match self {
            Self::Once { from, to } => (from <= utc && utc < to).then_some(to),
            Self::Daily { from, to } => {
                Self::recurring_active_until(utc, utc.0 % DAY, from.0, to.0, DAY)
            }
            Self::Weekly { from, to } => {
                let since_monday = utc.0.saturating_add(MONDAY_TO_EPOCH) % WEEK;
                Self::recurring_active_until(utc, since_monday, from.0, to.0, WEEK)
            }
        }
    }

    /// Implements [`Self::active_until`] for a schedule that repeats every `length` microseconds. `phase` is the offset
    /// of `utc` within the current day or week.
    fn recurring_active_until(
        utc: Micros,
        phase: u64,
        from: u64,
        to: u64,
        length: u64,
    ) -> Option<Micros> {
        let is_active = if from < to {
            from <= phase && phase < to
        } else {
            from <= phase || phase < to
        };
        let time_left = if phase < to {
            to - phase
        } else {
            length - phase + to
        };
        is_active.then_some(utc + Micros(time_left))
    }
}

/// A scheduled period during which scale-out, scale-in or both are forbidden.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(try_from = "UncheckedWindow"))]
pub struct FreezeWindow {
    /// A validated schedule: `from` differs from `to`, and daily or weekly times lie within their day or week.
    schedule: FreezeSchedule,
    direction: FreezeDirection,
}

impl FreezeWindow {
    /// Creates a freeze window that forbids scaling in `direction` at the times in `schedule`.
    ///
    /// # Errors
    ///
    /// Fails if the period is empty, or if a daily or weekly period does not fit in its day or week.
    pub fn new(schedule: FreezeSchedule, direction: FreezeDirection) -> Result<Self, FreezeError> {
        let (from, to, length) = match schedule {
            FreezeSchedule::Once { from, to } if from >= to => {
                return Err(FreezeError::Empty { from, to });
            }
            FreezeSchedule::Once { .. } => {
                return Ok(Self {
                    schedule,
                    direction,
                });
            }
            FreezeSchedule::Daily { from, to } => (from, to, Micros(DAY)),
            FreezeSchedule::Weekly { from, to } => (from, to, Micros(WEEK)),
        };
        if from == to {
            return Err(FreezeError::Empty { from, to });
        }
        if from >= length || to > length {
            return Err(FreezeError::Beyond { from, to, length });
        }
        Ok(Self {
            schedule,
            direction,
        })
    }

    /// Returns the times at which the freeze is active.
    pub const fn schedule(&self) -> FreezeSchedule {
        self.schedule
    }

    /// Returns the scaling direction that the freeze forbids.
    pub const fn direction(&self) -> FreezeDirection {
        self.direction
    }
}

/// Keeps the current size if an active window forbids the proposed change.
pub(super) fn judge(
    windows: &[FreezeWindow],
    proposal: Proposal,
    calendar: Calendar,
) -> GuardVerdict {
    let Proposal {
        current, target, ..
    } = proposal;
    let action = Action::between(current, target);
    let utc = calendar.utc_now();
    let blocks_only_scale_in = proposal.bugs.injects(Bug::FreezeAllowsScaleOut);
    let forbids_change = |each: &FreezeWindow| {
        if blocks_only_scale_in && action != Action::In {
            return false;
        }
        each.direction.forbids(action)
    };
    let blocking = latest_ending(windows, utc, forbids_change);
    // If no window blocks the change, the verdict still names an active window, for the explanation.
    let reported = blocking.or_else(|| latest_ending(windows, utc, |_| true));
    GuardVerdict {
        reason: blocking.map_or(GuardReason::Passed, |_| GuardReason::FreezeWindow),
        before: target,
        after: blocking.map_or(target, |_| current),
        frees_at: blocking
            .and_then(|_| end_of_freeze(windows, utc, forbids_change))
            .map(|end| calendar.host(end)),
        numbers: GuardNumbers::Freeze {
            window: reported.map(|(index, _)| u32::try_from(index).unwrap_or(u32::MAX)),
            direction: reported.map(|(index, _)| windows[index].direction),
        },
    }
}

/// Among the windows that satisfy `is_relevant` and are active at `utc`, finds the one that ends last. Returns its
/// index and its end time.
fn latest_ending(
    windows: &[FreezeWindow],
    utc: Micros,
    is_relevant: impl Fn(&FreezeWindow) -> bool,
) -> Option<(usize, Micros)> {
    windows
        .iter()
        .enumerate()
        .filter(|(_, each)| is_relevant(each))
        .filter_map(|(index, each)| Some((index, each.schedule.active_until(utc)?)))
        .max_by_key(|(index, until)| (*until, core::cmp::Reverse(*index)))
}

/// Returns the first time at or after `utc` at which no window that satisfies `is_relevant` is active. Returns `None`
/// if such windows follow each other without a gap for too long.
fn end_of_freeze(
    windows: &[FreezeWindow],
    utc: Micros,
    is_relevant: impl Fn(&FreezeWindow) -> bool + Copy,
) -> Option<Micros> {
    // Each step skips to the end of one window. Eight steps per window cover a full week, even for daily windows, and
    // the recurring schedules repeat after a week. A longer freeze either never ends, or ends too late to wait for.
    let max_steps = windows.len() * 8 + 1;
    let mut moment = utc;
    for _ in 0..max_steps {
        match latest_ending(windows, moment, is_relevant) {
            Some((_, until)) if until > moment => moment = until,
            Some(_) => return None,
            None => return Some(moment),
        }
    }
    None
}

/// A scheduled period during which scale-out, scale-in or both are forbidden.
#[cfg(feature = "serde")]
#[derive(serde::Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct UncheckedWindow {
    /// The times at which the freeze is active.
    schedule: FreezeSchedule,
    /// The scaling direction that the freeze forbids.
    #[serde(default)]
    direction: FreezeDirection,
}

#[cfg(feature = "serde")]
impl TryFrom<UncheckedWindow> for FreezeWindow {
    type Error = FreezeError;
    fn try_from(unchecked: UncheckedWindow) -> Result<Self, FreezeError> {
        Self::new(unchecked.schedule, unchecked.direction)
    }
}

/// An invalid freeze window schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FreezeError {
    /// The window is empty: its start equals its end, or a one-off window ends before it starts.
    #[error("a freeze window from {} to {} is empty", .from.0, .to.0)]
    Empty {
        /// The start of the rejected window.
        from: Micros,
        /// The end of the rejected window.
        to: Micros,
    },
    /// A daily or weekly window starts or ends outside its day or week.
    #[error(
        "a freeze window from {} to {} does not fit in its period of {} microseconds",
        .from.0,
        .to.0,
        .length.0
    )]
    Beyond {
        /// The start of the rejected window.
        from: Micros,
        /// The end of the rejected window.
        to: Micros,
        /// The length of the day or the week.
        length: Micros,
    },
}
