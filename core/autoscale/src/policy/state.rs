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
macro_rules! memory {
    ($name:ident, $variant:ident, $memory:ident) => {
        pub(super) fn $name(&mut self) -> &mut $memory {
            if !matches!(self, Self::$variant(_)) {
                *self = Self::$variant($memory::default());
            }
            match self {
                Self::$variant(memory) => memory,
                _ => unreachable!("it was just made one"),
            }
        }
    };
}

impl StrategyState {
    memory!(quorate, Quorate, QuorateState);
    memory!(hpa, Hpa, HpaState);
    memory!(kpa, Kpa, KpaState);
    memory!(nomad, Nomad, NomadState);
    memory!(wpa, Wpa, WpaState);
    memory!(step_scaling, StepScaling, StepScalingState);
    memory!(keda, Keda, KedaState);
    memory!(
        application_scaling,
        ApplicationScaling,
        ApplicationScalingState
    );
}
