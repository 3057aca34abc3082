//! The settings of a policy's guards, which limit the fleet size that a strategy proposes.
//!
//! Each guard validates its own settings. [`Guards::new`] checks that the guards are consistent with each other.

use alloc::vec::Vec;

use super::{
    Bounds, ChangeBudget, CostCeiling, CostError, Distrust, FlapBudget, FreezeWindow, GuardReason,
    ReadyShare,
};
#[cfg(feature = "mutants")]
use crate::Bug;
use crate::Micros;
use crate::bugs::InjectedBugs;
use crate::checked::checked;

/// The maximum number of freeze windows. It is limited because each evaluation checks all of them.
const MAX_FREEZE_WINDOWS: usize = 64;

/// The settings of all guards: limits on the fleet's size, cost and rate of change.
///
/// Every field is optional. By default, only the default bounds apply.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "serde", serde(default, deny_unknown_fields))]
pub struct GuardSettings {
    /// The minimum and maximum number of nodes.
    pub bounds: Bounds,
    /// Limits on the nodes added and removed per time window.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub change_budget: Option<ChangeBudget>,
    /// Limits on the fleet's cost per hour and per day.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub cost: Option<CostCeiling>,
    /// Scheduled periods during which scaling is forbidden.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Vec::is_empty"))]
    #[cfg_attr(feature = "schema", schemars(length(max = MAX_FREEZE_WINDOWS)))]
    pub freeze: Vec<FreezeWindow>,
    /// The share of the fleet that must be ready for a scale-in.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub ready_share: Option<ReadyShare>,
    /// Checks that block scaling while metrics are stale, frozen or conflicting.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub distrust: Option<Distrust>,
    /// A limit on quick reversals between scale-out and scale-in.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub flaps: Option<FlapBudget>,
    /// The offset from the autoscaler's clock to UTC: the Unix time, in microseconds, at which that clock read zero.
    /// Use 0 if the clock is Unix time.
    #[cfg_attr(feature = "serde", serde(rename = "utc_at_zero_micros"))]
    pub utc_at_zero: Micros,
}

/// Limits on a fleet's size, cost and rate of change, which apply to every strategy.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "serde",
    serde(try_from = "GuardSettings", into = "GuardSettings")
)]
pub struct Guards {
    /// Validated settings: the smallest allowed fleet stays under the cost ceiling, and there are at most
    /// [`MAX_FREEZE_WINDOWS`] freeze windows.
    settings: GuardSettings,
    /// The bug that a mutation test has injected, if any. It applies to the whole policy.
    bugs: InjectedBugs,
}

impl Guards {
    /// Creates guards from `settings`, and checks that they are consistent with each other.
    ///
    /// # Errors
    ///
    /// Fails if there are more than 64 freeze windows, or if `min_nodes` nodes cost more than the cost ceiling.
    pub fn new(settings: GuardSettings) -> Result<Self, GuardsError> {
        if settings.freeze.len() > MAX_FREEZE_WINDOWS {
            return Err(GuardsError::FreezeWindows {
                given: settings.freeze.len(),
            });
        }
        if let Some(cost) = &settings.cost {
            cost.check(settings.bounds)?;
        }
        Ok(Self {
            settings,
            bugs: InjectedBugs::default(),
        })
    }

    /// Creates guards that enforce only the minimum and maximum fleet size.
    pub fn within(bounds: Bounds) -> Self {
        Self {
            settings: GuardSettings {
                bounds,
                ..GuardSettings::default()
            },
            bugs: InjectedBugs::default(),
        }
    }

    /// Returns a copy of these guards with another minimum and maximum fleet size.
    ///
    /// # Errors
    ///
    /// Fails if the new minimum number of nodes costs more than the cost ceiling.
    pub fn with_bounds(&self, bounds: Bounds) -> Result<Self, GuardsError> {
        let settings = GuardSettings {
            bounds,
            ..self.settings.clone()
        };
        Ok(Self {
            bugs: self.bugs,
            ..Self::new(settings)?
        })
    }

    /// Returns a copy of these guards without the guard that reports `reason`. Use the copy to find out what the
    /// autoscaler would decide without that guard. The bounds are never removed.
    #[must_use]
    pub fn without(&self, reason: GuardReason) -> Self {
        let mut settings = self.settings.clone();
        match reason {
            GuardReason::Passed | GuardReason::MinNodes | GuardReason::MaxNodes => {}
            GuardReason::StaleMetrics
            | GuardReason::FrozenMetrics
            | GuardReason::DisagreeingMetrics => settings.distrust = None,
            GuardReason::FlapBudget => settings.flaps = None,
            GuardReason::CostPerHour | GuardReason::CostPerDay => settings.cost = None,
            GuardReason::ReadyShare => settings.ready_share = None,
            GuardReason::FreezeWindow => settings.freeze = Vec::new(),
            GuardReason::AdditionBudget | GuardReason::RemovalBudget => {
                settings.change_budget = None;
            }
        }
        Self {
            settings,
            bugs: self.bugs,
        }
    }

    /// Returns the minimum and maximum fleet size.
    pub const fn bounds(&self) -> Bounds {
        self.settings.bounds
    }

    /// Returns these guards with `bug` injected, for mutation testing.
    #[cfg(feature = "mutants")]
    #[must_use]
    pub const fn with_bug(mut self, bug: Bug) -> Self {
        self.bugs = InjectedBugs::only(bug);
        self
    }

    /// Returns the injected bug, if any.
    pub(crate) const fn bugs(&self) -> InjectedBugs {
        self.bugs
    }
}

checked!(GuardSettings => Guards, GuardsError);

/// An invalid combination of guard settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum GuardsError {
    /// A fleet of `min_nodes` nodes already costs more than the cost ceiling.
    #[error(transparent)]
    Cost(#[from] CostError),
    /// There are more than 64 freeze windows.
    #[error("there are {given} freeze windows; the limit is {MAX_FREEZE_WINDOWS}")]
    FreezeWindows {
        /// The number of freeze windows that were given.
        given: usize,
    },
}
