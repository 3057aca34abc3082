//! The change budget: a limit on the nodes added and removed within a sliding window.
//!
//! The window slides, because with fixed periods a fleet could use one full budget just before a boundary and another
//! just after. A percentage limit refers to the fleet size before the first change in the window. If it referred to the
//! current size, each scale-out would raise the limit, and each scale-in would lower it.
//!
//! The log of changes is bounded. When it is full, the two entries that are closest in time are merged. The merged
//! entry takes the later time, so it leaves the window no sooner. It also takes the smaller fleet size, so it cannot
//! raise a percentage limit. Merging therefore never frees budget early.

use alloc::vec::Vec;

use super::proposal::Proposal;
use super::{GuardNumbers, GuardReason, GuardVerdict};
use crate::Micros;
use crate::bugs::InjectedBugs;
use crate::checked::checked;
use crate::{Action, Bug, Executed, clock};

/// The maximum number of windows. It is limited because each evaluation scans the log once per window.
const MAX_WINDOWS: usize = 8;

/// The maximum number of entries in the log. Beyond it, entries are merged.
const MAX_CHANGES: usize = 256;

/// A limit on the nodes that an autoscaler adds or removes within one time window. If both fields are set, the stricter
/// one applies.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct ChangeLimit {
    /// The maximum number of nodes per window. Unlimited if absent.
    pub nodes: Option<u32>,
    /// The maximum number of nodes per window, in thousandths of the fleet size before the window's first change. The
    /// result is rounded down, but is at least one node. Unlimited if absent.
    pub permille: Option<u32>,
}

impl ChangeLimit {
    const fn is_set(self) -> bool {
        self.nodes.is_some() || self.permille.is_some()
    }

    /// Returns the limit in nodes, given the fleet size at the start of the window, or `None` if there is no limit.
    fn allowed_nodes(self, size_at_start: u32) -> Option<u32> {
        let share = self.permille.map(|permille| {
            let nodes = u64::from(size_at_start) * u64::from(permille) / 1_000;
            u32::try_from(nodes).unwrap_or(u32::MAX).max(1)
        });
        match (self.nodes, share) {
            (Some(nodes), Some(share)) => Some(nodes.min(share)),
            (nodes, share) => nodes.or(share),
        }
    }
}

/// Limits on the nodes added and removed within one sliding time window.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(deny_unknown_fields))]
pub struct ChangeWindow {
    /// The length of the window. A change counts against the limits until this much time has passed.
    #[cfg_attr(feature = "serde", serde(rename = "window_micros"))]
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    pub window: Micros,
    /// The limit on nodes added within the window.
    #[cfg_attr(feature = "serde", serde(default))]
    pub added: ChangeLimit,
    /// The limit on nodes removed within the window.
    #[cfg_attr(feature = "serde", serde(default))]
    pub removed: ChangeLimit,
}

impl ChangeWindow {
    const fn limit(&self, direction: Action) -> ChangeLimit {
        match direction {
            Action::Out => self.added,
            Action::In | Action::None => self.removed,
        }
    }
}

/// A guard that limits how many nodes are added and removed within sliding time windows. Every window applies.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline, extend("minItems" = 1, "maxItems" = MAX_WINDOWS)))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "Vec<ChangeWindow>", into = "Vec<ChangeWindow>")
)]
pub struct ChangeBudget {
    /// From 1 to [`MAX_WINDOWS`] windows, each with a non-zero length and at least one limit.
    windows: Vec<ChangeWindow>,
}

impl ChangeBudget {
    /// Creates a change budget that enforces all of the sliding `windows`.
    ///
    /// # Errors
    ///
    /// Fails if there are no windows or more than 8, or if a window has zero length or no limit.
    pub fn new(windows: Vec<ChangeWindow>) -> Result<Self, ChangeBudgetError> {
        if windows.is_empty() || windows.len() > MAX_WINDOWS {
            return Err(ChangeBudgetError::Windows {
                given: windows.len(),
            });
        }
        for (index, each) in windows.iter().enumerate() {
            if each.window == Micros::ZERO {
                return Err(ChangeBudgetError::EmptyWindow { index });
            }
            if !each.added.is_set() && !each.removed.is_set() {
                return Err(ChangeBudgetError::NoLimit { index });
            }
        }
        Ok(Self { windows })
    }

    /// Returns the sliding time windows, each with its limits on the nodes added and removed.
    pub fn windows(&self) -> &[ChangeWindow] {
        &self.windows
    }

    /// Reduces the proposed change to the largest one that every window allows.
    pub(super) fn judge(&self, log: &ChangeLog, proposal: Proposal, now: Micros) -> GuardVerdict {
        let Proposal {
            current, target, ..
        } = proposal;
        let direction = Action::between(current, target);
        let request = ChangeRequest {
            direction,
            current,
            bugs: proposal.bugs,
        };
        let tightest = self
            .windows
            .iter()
            .filter_map(|window| log.allowance(window, request, now))
            .min_by_key(Allowance::left);
        let left = tightest.map_or(u32::MAX, |allowance| allowance.left());
        let after = match direction {
            Action::Out => target.min(current.saturating_add(left)),
            Action::In => target.max(current.saturating_sub(left)),
            Action::None => target,
        };
        let reason = match direction {
            _ if after == target => GuardReason::Passed,
            Action::Out => GuardReason::AdditionBudget,
            Action::In | Action::None => GuardReason::RemovalBudget,
        };
        GuardVerdict {
            reason,
            before: target,
            after,
            frees_at: (after != target)
                .then(|| self.frees_at(log, request, now, left))
                .flatten(),
            numbers: GuardNumbers::ChangeBudget {
                window: tightest.map(|allowance| allowance.window),
                used: tightest.map_or(0, |allowance| allowance.used),
                limit: tightest.map_or(u32::MAX, |allowance| allowance.limit),
            },
        }
    }

    /// Returns the earliest time at which the budget grows: that is, at which every window allows more than the `left`
    /// nodes that are allowed now. Assumes that the fleet size does not change meanwhile.
    ///
    /// While waiting for one window, another can become stricter: as it slides, the fleet size at its start changes,
    /// and so does its percentage limit. The loop therefore advances to the latest time that any window needs, and then
    /// checks all windows again.
    fn frees_at(
        &self,
        log: &ChangeLog,
        request: ChangeRequest,
        now: Micros,
        left: u32,
    ) -> Option<Micros> {
        let mut moment = now;
        loop {
            let mut latest = moment;
            for window in &self.windows {
                let allowance = log.allowance(window, request, moment);
                if allowance.is_some_and(|allowance| allowance.left() <= left) {
                    latest = latest.max(log.frees_at(window, request, moment, left)?);
                }
            }
            if latest == moment {
                return Some(moment);
            }
            moment = latest;
        }
    }
}

checked!(Vec<ChangeWindow> => ChangeBudget.windows, ChangeBudgetError);

/// The proposed change for which a window's allowance is computed.
#[derive(Clone, Copy)]
struct ChangeRequest {
    direction: Action,
    /// The current fleet size.
    current: u32,
    bugs: InjectedBugs,
}

/// The usage and the limit of one window in one direction, in nodes.
#[derive(Clone, Copy)]
struct Allowance {
    window: Micros,
    used: u32,
    limit: u32,
}

impl Allowance {
    const fn left(&self) -> u32 {
        self.limit.saturating_sub(self.used)
    }
}

/// The recent changes of the fleet size, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(transparent))]
pub(super) struct ChangeLog {
    /// At most [`MAX_CHANGES`] entries, sorted by time.
    changes: Vec<Change>,
}

/// A log entry: one size change, or several merged ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Change {
    /// The time of the change. A merged entry has the latest time.
    at: Micros,
    /// The fleet size before the change. A merged entry has the smallest size.
    from: u32,
    /// The number of nodes added.
    added: u32,
    /// The number of nodes removed.
    removed: u32,
}

impl Change {
    const fn nodes_changed(&self, direction: Action) -> u32 {
        match direction {
            Action::Out => self.added,
            Action::In => self.removed,
            Action::None => 0,
        }
    }

    fn merge(self, later: Self) -> Self {
        Self {
            at: later.at,
            from: self.from.min(later.from),
            added: self.added.saturating_add(later.added),
            removed: self.removed.saturating_add(later.removed),
        }
    }
}

impl ChangeLog {
    /// Appends `change`, which must not be older than the last entry.
    pub(super) fn executed(&mut self, change: Executed) {
        self.changes.push(Change {
            at: change.at,
            from: change.from,
            added: change.to.saturating_sub(change.from),
            removed: change.from.saturating_sub(change.to),
        });
        while self.changes.len() > MAX_CHANGES {
            let closest_pair_end = (1..self.changes.len())
                .min_by_key(|&index| self.changes[index].at.since(self.changes[index - 1].at))
                .expect("there are more than MAX_CHANGES changes, so there is a second");
            let later = self.changes.remove(closest_pair_end);
            self.changes[closest_pair_end - 1] = self.changes[closest_pair_end - 1].merge(later);
        }
    }

    /// Returns the changes within the window that ends at `now`.
    fn within(&self, window: Micros, now: Micros, bugs: InjectedBugs) -> &[Change] {
        let first = if bugs.injects(Bug::BudgetUsesFixedPeriods) {
            let start = now.0 - now.0 % window.0;
            self.changes.partition_point(|change| change.at.0 < start)
        } else {
            self.changes
                .partition_point(|change| now.since(change.at) >= window)
        };
        &self.changes[first..]
    }

    /// Returns the usage and limit of `window` at `now`, or `None` if it has no limit in the requested direction.
    fn allowance(
        &self,
        window: &ChangeWindow,
        request: ChangeRequest,
        now: Micros,
    ) -> Option<Allowance> {
        let within = self.within(window.window, now, request.bugs);
        let size_at_start = match within.first() {
            _ if request.bugs.injects(Bug::BudgetShareUsesCurrentSize) => request.current,
            Some(change) => change.from,
            None => request.current,
        };
        let limit = window
            .limit(request.direction)
            .allowed_nodes(size_at_start)?;
        let used = within.iter().fold(0_u32, |sum, change| {
            sum.saturating_add(change.nodes_changed(request.direction))
        });
        Some(Allowance {
            window: window.window,
            used,
            limit,
        })
    }

    /// Returns the earliest time at which `window` allows more than `left` nodes, or `None` if it never will.
    fn frees_at(
        &self,
        window: &ChangeWindow,
        request: ChangeRequest,
        now: Micros,
        left: u32,
    ) -> Option<Micros> {
        let within = self.within(window.window, now, request.bugs);
        let mut used = within.iter().fold(0_u64, |sum, change| {
            sum + u64::from(change.nodes_changed(request.direction))
        });
        for (index, change) in within.iter().enumerate() {
            used -= u64::from(change.nodes_changed(request.direction));
            let size_at_start = within
                .get(index + 1)
                .map_or(request.current, |next| next.from);
            let limit = window
                .limit(request.direction)
                .allowed_nodes(size_at_start)?;
            if u64::from(limit) > used + u64::from(left) {
                return Some(change.at + window.window);
            }
        }
        None
    }

    /// Moves every stored time back by `step`.
    pub(super) fn set_back(&mut self, step: Micros) {
        clock::set_back(self.changes.iter_mut().map(|change| &mut change.at), step);
    }
}

/// Invalid settings for a [`ChangeBudget`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ChangeBudgetError {
    /// The budget has no windows, or more than 8.
    #[error("change_budget has {given} windows; it needs 1 to {MAX_WINDOWS}")]
    Windows {
        /// The number of windows that were given.
        given: usize,
    },
    /// A window has zero length.
    #[error("change_budget[{index}].window_micros must not be 0")]
    EmptyWindow {
        /// The index of the invalid window.
        index: usize,
    },
    /// A window limits neither additions nor removals.
    #[error("change_budget[{index}] must limit additions, removals or both")]
    NoLimit {
        /// The index of the invalid window.
        index: usize,
    },
}
