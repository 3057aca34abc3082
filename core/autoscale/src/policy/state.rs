//! What the strategies remember, behind one enum.

use super::application_scaling::ApplicationScalingState;
use super::hpa::HpaState;
use super::keda::KedaState;
use super::kpa::KpaState;
use super::nomad::NomadState;
use super::quorate::QuorateState;
use super::step_scaling::StepScalingState;
use super::wpa::WpaState;

/// What a strategy remembers. Not for people: a tag within the object would have to be looked for
/// before anything else can be read.
#[derive(Clone, Debug, Default, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub(crate) enum StrategyState {
    /// Nothing yet, or nothing at all.
    #[default]
    None,
    /// Of [`Quorate`](super::quorate::Quorate).
    Quorate(QuorateState),
    /// Of [`Hpa`](super::hpa::Hpa).
    Hpa(HpaState),
    /// Of [`Kpa`](super::kpa::Kpa).
    Kpa(KpaState),
    /// Of [`Nomad`](super::nomad::Nomad).
    Nomad(NomadState),
    /// Of [`Wpa`](super::wpa::Wpa).
    Wpa(WpaState),
    /// Of [`StepScaling`](super::step_scaling::StepScaling).
    StepScaling(StepScalingState),
    /// Of [`Keda`](super::keda::Keda).
    Keda(KedaState),
    /// Of [`ApplicationScaling`](super::application_scaling::ApplicationScaling).
    ApplicationScaling(ApplicationScalingState),
}

/// A function that gives the memory of one strategy; that of another one is replaced.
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
