//! A policy that takes part in a comparison.

use quorate_autoscale::Policy;
use quorate_base::Micros;

use super::super::PolicyScaler;
use super::error::ComparisonError;

/// A policy and what people call it.
#[derive(Clone, Debug, PartialEq)]
pub struct Contender {
    /// Not empty, at most 128 bytes, unique within a comparison.
    pub name: String,
    /// What it does. It is asked once per tick, whatever interval it would like.
    pub policy: Policy,
}

/// A policy in front of a fleet, asked once per tick.
pub(super) fn scaler(
    contender: &Contender,
    interval: Micros,
) -> Result<PolicyScaler, ComparisonError> {
    PolicyScaler::new(&contender.policy, interval).map_err(|error| ComparisonError::Policy {
        name: contender.name.clone(),
        error,
    })
}
