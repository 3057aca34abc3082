//! Autoscaling policies and their strategies.
//!
//! An application holds a [`Policy`] and calls [`decide`](super::decide). The policy's [`Strategy`] proposes a fleet
//! size, and its guards limit the proposal. The strategy is an enum instead of a type parameter, so it can be chosen at
//! run time, for example from a file or a URL. The guards are separate from the strategy, so that no strategy can omit
//! them.
//!
//! Most strategies reproduce an existing autoscaler, such as the Kubernetes HPA. Each strategy has a module with the
//! same structure:
//!
//! * A private function for each stage of the algorithm, named as in the original autoscaler. These functions take
//!   state and time as arguments, so that tests can compare each with the original.
//! * A `Settings` type, which is validated once.
//! * A `Record` type, which holds every number of one evaluation.
//!
//! An application needs only [`Policy`] and [`Strategy`]. [`StrategyRecord`] and the types in it are for tools that
//! explain a decision.

pub mod application_scaling;
pub mod custom;
#[allow(clippy::float_arithmetic, reason = "the modelled system uses floats")]
pub mod hpa;
pub mod keda;
#[allow(clippy::float_arithmetic, reason = "the modelled system uses floats")]
pub mod kpa;
#[allow(clippy::float_arithmetic, reason = "the modelled system uses floats")]
pub mod nomad;
pub mod quorate;
pub mod step_scaling;
pub mod threshold;
#[allow(clippy::float_arithmetic, reason = "the modelled system uses floats")]
pub mod wpa;

#[allow(clippy::float_arithmetic, reason = "the modelled system uses floats")]
mod double;
mod input;
mod limits;
mod record;
mod signal;
mod state;
mod strategy;
#[cfg(test)]
#[cfg(feature = "serde")]
mod vectors;

pub use record::{SizeDoubt, SizeRecord, StrategyRecord, StrategyRule};
pub use signal::{Seen, Signal};
pub use strategy::Strategy;

pub(super) use input::Input;
pub(super) use state::StrategyState;

use self::custom::Custom;
use self::quorate::Quorate;
#[cfg(feature = "mutants")]
use super::Bug;
use super::bugs::InjectedBugs;
use super::{Bounds, Guards};
use crate::Micros;

/// An autoscaling policy: a strategy, the guards that limit it, and an evaluation interval.
///
/// ```
/// # mod quorate { pub use quorate_base::*; pub use quorate_autoscale as autoscale; }
/// use quorate::autoscale::{Bounds, Guards, Policy, Strategy, Threshold};
///
/// let strategy = Strategy::Threshold(Threshold::default());
/// let policy = Policy::new(strategy, Guards::within(Bounds::new(2, 20)?))?;
/// assert_eq!(policy.bounds().max_nodes(), 20);
/// # Ok::<(), Box<dyn core::error::Error>>(())
/// ```
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(
    feature = "schema",
    schemars(
        description = "An autoscaling policy: a strategy, the guards that limit it, and an evaluation interval."
    )
)]
#[cfg_attr(feature = "serde", serde(try_from = "UncheckedPolicy"))]
pub struct Policy {
    /// The algorithm that proposes a fleet size.
    pub(super) strategy: Strategy,
    /// The limits on the proposed size.
    pub(super) guards: Guards,
    /// The time between two evaluations. Never zero.
    #[cfg_attr(feature = "serde", serde(rename = "evaluation_interval_micros"))]
    evaluation_interval: Micros,
}

impl Policy {
    /// Creates a policy with the strategy's default evaluation interval.
    ///
    /// # Errors
    ///
    /// Returns [`PolicyError::EmptyFleet`] if `min_nodes` is 0 and the strategy needs a running node to measure load.
    pub fn new(strategy: Strategy, guards: Guards) -> Result<Self, PolicyError> {
        let interval = strategy.usual_interval();
        Self::with_interval(strategy, guards, interval)
    }

    /// Creates a policy that is evaluated every `evaluation_interval`.
    ///
    /// # Errors
    ///
    /// Fails if `evaluation_interval` is zero, or if `min_nodes` is 0 and the strategy needs a
    /// running node to measure load.
    pub fn with_interval(
        strategy: Strategy,
        guards: Guards,
        evaluation_interval: Micros,
    ) -> Result<Self, PolicyError> {
        if evaluation_interval == Micros::ZERO {
            return Err(PolicyError::NoInterval);
        }
        if strategy.needs_a_node() && guards.bounds().min_nodes() == 0 {
            return Err(PolicyError::EmptyFleet);
        }
        Ok(Self {
            strategy,
            guards,
            evaluation_interval,
        })
    }

    /// Returns a policy with the same guards and interval, whose proposals come from a [rule](crate::decide_with) of
    /// your own.
    #[must_use]
    pub fn for_rule(&self) -> Self {
        Self {
            strategy: Strategy::Custom(Custom::default()),
            guards: self.guards.clone(),
            evaluation_interval: self.evaluation_interval,
        }
    }

    /// Returns whether the proposals come from a [rule](crate::decide_with) of your own.
    pub const fn needs_rule(&self) -> bool {
        matches!(self.strategy, Strategy::Custom(_))
    }

    /// Returns the strategy, which proposes a fleet size.
    pub const fn strategy(&self) -> &Strategy {
        &self.strategy
    }

    /// Returns the guards, which limit the strategy's proposal.
    pub const fn guards(&self) -> &Guards {
        &self.guards
    }

    /// Returns the minimum and maximum fleet size.
    pub const fn bounds(&self) -> Bounds {
        self.guards.bounds()
    }

    /// Returns the time between two evaluations.
    pub const fn evaluation_interval(&self) -> Micros {
        self.evaluation_interval
    }

    /// Returns whether the strategy depends on the date and time, as a KEDA cron trigger does.
    ///
    /// If so, pass Unix time as `now` to [`decide`](super::decide). If you use another clock, set
    /// [`GuardSettings::utc_at_zero`](crate::guard::GuardSettings::utc_at_zero) to that clock's offset from Unix time.
    pub fn reads_clock(&self) -> bool {
        matches!(&self.strategy, Strategy::Keda(keda) if !keda.settings().cron.is_empty())
    }

    /// Returns this policy with `bug` injected, for mutation testing. The bug also affects a controller that runs the
    /// policy.
    #[cfg(feature = "mutants")]
    #[must_use]
    pub fn with_bug(mut self, bug: Bug) -> Self {
        self.guards = self.guards.with_bug(bug);
        self
    }

    /// Returns the injected bug, if any.
    pub(crate) const fn bugs(&self) -> InjectedBugs {
        self.guards.bugs()
    }
}

impl Default for Policy {
    /// Returns a policy with the default strategy, [`Quorate`]. The only guard is the default bounds on the size.
    fn default() -> Self {
        let strategy = Strategy::Quorate(Quorate::default());
        Self {
            evaluation_interval: strategy.usual_interval(),
            strategy,
            guards: Guards::default(),
        }
    }
}

/// An invalid combination of strategy, guards and evaluation interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PolicyError {
    /// The evaluation interval is zero.
    #[error("evaluation_interval_micros must not be 0")]
    NoInterval,
    /// `min_nodes` is 0, but the strategy needs a running node to measure load, so it could never scale up from zero.
    #[error(
        "guards.bounds.min_nodes must be at least 1: this strategy needs a running node to \
     measure load"
    )]
    EmptyFleet,
}

/// An autoscaling policy: a strategy, the guards that limit it, and an evaluation interval.
#[cfg(feature = "serde")]
#[derive(serde::Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct UncheckedPolicy {
    /// The algorithm that proposes a fleet size.
    strategy: Strategy,
    /// Limits on the fleet's size, cost and rate of change.
    #[serde(default)]
    guards: Guards,
    /// The time between two evaluations. Defaults to the strategy's usual interval.
    #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
    #[serde(default)]
    evaluation_interval_micros: Option<Micros>,
}

#[cfg(feature = "serde")]
impl TryFrom<UncheckedPolicy> for Policy {
    type Error = PolicyError;
    fn try_from(unchecked: UncheckedPolicy) -> Result<Self, PolicyError> {
        let interval = unchecked
            .evaluation_interval_micros
            .unwrap_or_else(|| unchecked.strategy.usual_interval());
        Self::with_interval(unchecked.strategy, unchecked.guards, interval)
    }
}
