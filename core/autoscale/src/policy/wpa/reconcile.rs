//! Applies the size limits and waiting times to the replica count that the metrics propose.
//!
//! The size limits are the replica bounds and the velocity limits, which cap one change. The waiting times are the
//! forbidden windows (cooldowns after a change) and the delays (how long a metric must stay beyond its threshold).
//!
//! A replica count outside the bounds is corrected immediately, regardless of the waiting times. Such a count means
//! that a person has changed the bounds, so there is no reason to wait.

use super::{Limits, Normalized, Patience, Permission, Regime, Status};
use crate::Micros;

/// The requested, existing, ready and proposed pod counts that [`reconcile`] takes as input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Scale {
    /// The most recently requested replica count. Only zero matters: it disables the autoscaler.
    pub(crate) ordered: u32,
    /// The number of pods that exist.
    pub(crate) current: u32,
    /// The number of ready pods.
    pub(crate) ready: u32,
    /// The replica count that the metrics propose.
    pub(crate) proposed: u32,
}

/// The rule that determined the replica count in one evaluation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum ReconcileRule {
    /// The metrics' proposal was applied, within the limits.
    Proposal,
    /// The count is unchanged, because permission to scale was not granted. Either a waiting time is still running, or
    /// no change is needed.
    Permission,
    /// Autoscaling is disabled because the requested replica count is zero.
    Disabled,
    /// The pod count was above the maximum and is lowered to it.
    AboveMax,
    /// The pod count was below the minimum and is raised to it.
    BelowMin,
    /// No pods exist, so the count is raised to one.
    FromZero,
}

/// The desired replica count from one evaluation, with the limits and waiting times that applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Reconciled {
    /// The proposal after velocity limits and bounds.
    pub normalized: Normalized,
    /// Whether the forbidden windows and delays allow the change.
    pub permission: Permission,
    /// The final desired replica count.
    pub desired: u32,
    /// The rule that determined the desired replica count.
    pub rule: ReconcileRule,
}

/// Computes the desired replica count by applying bounds, velocity limits and waiting times to a proposal.
pub(crate) fn reconcile(
    limits: &Limits,
    patience: &Patience,
    status: &Status,
    scale: &Scale,
    regime: Regime,
    now: Micros,
) -> Reconciled {
    let current = scale.current;
    let normalized = limits.normalize(current, scale.proposed, scale.ready);
    let change = (current, normalized.replicas);
    let permission = patience.permission(status, change, regime, now);
    let (desired, rule) = if scale.ordered == 0 {
        (0, ReconcileRule::Disabled)
    } else if current > limits.max {
        (limits.max, ReconcileRule::AboveMax)
    } else if current < limits.min {
        (limits.min, ReconcileRule::BelowMin)
    } else if current == 0 {
        (1, ReconcileRule::FromZero)
    } else if permission == Permission::Granted {
        (normalized.replicas, ReconcileRule::Proposal)
    } else {
        (current, ReconcileRule::Permission)
    };
    Reconciled {
        normalized,
        permission,
        desired,
        rule,
    }
}
