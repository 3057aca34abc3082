//! A policy that takes part in a comparison.

use quorate_autoscale::Policy;

use super::super::{Model, PolicyScaler};
use super::error::ComparisonError;
use super::recording::Recording;

/// A named autoscaling policy, to be compared with others by replaying the same recorded load against each.
#[derive(Clone, Debug, PartialEq)]
pub struct Contender {
    /// The policy's display name. It must be 1 to 128 bytes long, and unique within a comparison.
    pub name: String,
    /// The policy. It is evaluated once per tick, regardless of its own evaluation interval.
    pub policy: Policy,
}

/// A policy in front of a fleet, asked once per tick.
pub(super) fn scaler(
    contender: &Contender,
    recording: &Recording<'_>,
    model: Model,
) -> Result<PolicyScaler, ComparisonError> {
    recording
        .scaler(model, &contender.name, &contender.policy)
        .map_err(|error| ComparisonError::Policy {
            name: contender.name.clone(),
            error,
        })
}
