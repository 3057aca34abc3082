//! The state that a strategy (scaling algorithm) keeps between evaluations, as an enum over all strategies.

use super::application_scaling::ApplicationScalingState;
use super::hpa::HpaState;
use super::keda::KedaState;
use super::kpa::KpaState;
use super::nomad::NomadState;
use super::quorate::QuorateState;
use super::step_scaling::StepScalingState;
use super::wpa::WpaState;
use crate::Micros;

/// The state of the active strategy.
///
/// Unlike `Strategy`, which appears in configuration files, this enum is externally tagged in serde, because no person
/// edits it. An internal tag is easier to write by hand, but a deserializer must find that tag before it can read any
/// other field.
#[derive(Clone, Debug, Default, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[expect(
    clippy::large_enum_variant,
    reason = "an autoscaler has one state, and the largest is the default's"
)]
pub(crate) enum StrategyState {
    /// The strategy has not been evaluated yet, or keeps no state.
    #[default]
    None,
    Quorate(QuorateState),
    Hpa(HpaState),
    Kpa(KpaState),
    Nomad(NomadState),
    Wpa(WpaState),
    StepScaling(StepScalingState),
    Keda(KedaState),
    ApplicationScaling(ApplicationScalingState),
}

/// Defines a method that returns the state of one strategy. If the enum holds the state of another strategy, the method
/// discards that state and starts from the default.
macro_rules! state_accessor {
    ($name:ident, $variant:ident, $state:ident) => {
        pub(super) fn $name(&mut self) -> &mut $state {
            if !matches!(self, Self::$variant(_)) {
                *self = Self::$variant($state::default());
            }
            match self {
                Self::$variant(state) => state,
                _ => unreachable!("the variant was set above"),
            }
        }
    };
}

impl StrategyState {
    /// Moves every stored time back by `step`.
    pub(crate) fn set_back(&mut self, step: Micros) {
        match self {
            Self::None => {}
            Self::Quorate(state) => state.set_back(step),
            Self::Hpa(state) => state.set_back(step),
            Self::Kpa(state) => state.set_back(step),
            Self::Nomad(state) => state.set_back(step),
            Self::Wpa(state) => state.set_back(step),
            Self::StepScaling(state) => state.set_back(step),
            Self::Keda(state) => state.set_back(step),
            Self::ApplicationScaling(state) => state.set_back(step),
        }
    }

    state_accessor!(quorate, Quorate, QuorateState);
    state_accessor!(hpa, Hpa, HpaState);
    state_accessor!(kpa, Kpa, KpaState);
    state_accessor!(nomad, Nomad, NomadState);
    state_accessor!(wpa, Wpa, WpaState);
    state_accessor!(step_scaling, StepScaling, StepScalingState);
    state_accessor!(keda, Keda, KedaState);
    state_accessor!(
        application_scaling,
        ApplicationScaling,
        ApplicationScalingState
    );
}
