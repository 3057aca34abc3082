//! The [`Strategy`] enum, which has one variant for each scaling algorithm.
//!
//! The enum only dispatches to the chosen strategy, once per evaluation. It holds no logic that the strategies share.
//! The matching enums for the strategies' state and results are in the modules `state` and `record`.

use super::application_scaling::ApplicationScaling;
use super::custom::Custom;
use super::hpa::Hpa;
use super::input::Input;
use super::keda::Keda;
use super::kpa::Kpa;
use super::nomad::Nomad;
use super::quorate::{Quorate, SERVED};
use super::record::StrategyRecord;
use super::state::StrategyState;
use super::step_scaling::StepScaling;
use super::threshold::Threshold;
use super::wpa::Wpa;
use crate::evidence::Uses;
use crate::{Executed, Micros, Observation};

/// Generates the [`Strategy`] enum and the strategies' names in configuration files from one list.
macro_rules! strategies {
    ($($(#[$doc:meta])* $name:ident is $kind:literal,)+) => {
        /// A scaling algorithm that proposes a number of nodes from observations of the fleet.
        #[derive(Clone, Debug, PartialEq)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        #[cfg_attr(feature = "serde", serde(tag = "kind", rename_all = "snake_case"))]
        #[non_exhaustive]
        pub enum Strategy {
            $($(#[$doc])* $name($name),)+
            /// A rule of your own, which a program supplies. In a scenario, `answer` actions hold its proposals.
            Custom(Custom),
        }

        impl Strategy {
            /// The names of all built-in strategies as written in configuration files, in the order of the variants.
            pub const ALL_KINDS: &'static [&'static str] = &[$($kind),+];

            /// Returns the built-in strategy `kind` with its default settings, or `None` if the name is unknown.
            pub fn of_kind(kind: &str) -> Option<Self> {
                match kind {
                    $($kind => Some(Self::$name($name::default())),)+
                    _ => None,
                }
            }

            /// Returns the strategy's name as written in configuration files, such as `threshold`.
            pub const fn kind(&self) -> &'static str {
                match self {
                    $(Self::$name(_) => $kind,)+
                    Self::Custom(_) => "custom",
                }
            }
        }
    };
}

strategies! {
    /// The default strategy. It forecasts the demand, and keeps the fleet within a band around that forecast.
    Quorate is "quorate",
    /// A strategy with an upper and a lower threshold per resource, and one cooldown.
    Threshold is "threshold",
    /// The Horizontal Pod Autoscaler of Kubernetes, version 2.
    Hpa is "hpa",
    /// The pod autoscaler of Knative.
    Kpa is "kpa",
    /// The Nomad Autoscaler.
    Nomad is "nomad",
    /// Datadog's Watermark Pod Autoscaler.
    Wpa is "wpa",
    /// Step scaling of Amazon EC2 Auto Scaling.
    StepScaling is "step_scaling",
    /// A KEDA `ScaledObject`.
    Keda is "keda",
    /// AWS Application Auto Scaling, which scales ECS services.
    ApplicationScaling is "application_scaling",
}

impl Strategy {
    /// The names of the strategies that tools compare by default. This is [`Self::ALL_KINDS`] without `keda` and
    /// `application_scaling`, which are mainly useful with settings imported from those systems.
    pub const KINDS: [&'static str; 7] = *Self::ALL_KINDS
        .first_chunk()
        .expect("there are at least seven strategies");

    /// Returns the strategy's default evaluation interval. A strategy that reproduces another autoscaler has the same
    /// interval as the original.
    pub const fn usual_interval(&self) -> Micros {
        match self {
            Self::Quorate(_)
            | Self::Threshold(_)
            | Self::Hpa(_)
            | Self::Wpa(_)
            | Self::Keda(_)
            | Self::Custom(_) => Micros::from_secs(15),
            Self::Kpa(_) => Micros::from_secs(2),
            Self::Nomad(_) => Micros::from_secs(10),
            Self::StepScaling(_) | Self::ApplicationScaling(_) => Micros::from_secs(60),
        }
    }

    /// Returns `true` if the strategy measures load only on nodes, so that it cannot scale up from zero.
    pub fn needs_a_node(&self) -> bool {
        match self {
            Self::Threshold(_) | Self::Wpa(_) => true,
            Self::Hpa(hpa) => hpa.needs_a_node(),
            Self::Quorate(_) | Self::Kpa(_) | Self::Custom(_) => false,
            Self::Nomad(nomad) => nomad.needs_a_node(),
            Self::StepScaling(scaling) => scaling.needs_a_node(),
            Self::Keda(keda) => keda.needs_a_node(),
            Self::ApplicationScaling(scaling) => scaling.needs_a_node(),
        }
    }

    /// Returns whether the strategy makes the decisions of another autoscaler.
    pub(crate) const fn is_imitation(&self) -> bool {
        !matches!(
            self,
            Self::Quorate(_) | Self::Threshold(_) | Self::Custom(_)
        )
    }

    /// Returns the metrics of the nodes on which the strategy relies, or `None` if it judges them as another autoscaler
    /// does.
    pub(crate) fn uses(&self, observation: &Observation) -> Option<Uses> {
        Some(match self {
            Self::Quorate(_) if observation.metric(SERVED).fresh().is_some() => Uses::Nothing,
            Self::Quorate(_) => Uses::Cpu,
            Self::Threshold(_) => Uses::Resources,
            Self::Custom(custom) => Uses::Rule(custom.answer),
            _ => return None,
        })
    }

    /// Records an executed size change in the strategy's state.
    pub(crate) fn executed(&self, state: &mut StrategyState, change: Executed) {
        match self {
            Self::Quorate(quorate) => quorate.executed(state.quorate(), change),
            // These have nothing to record. The threshold strategy and a user's rule read `State::last_action`,
            // and Knative's autoscaler (`Kpa`) does not track past changes.
            Self::Threshold(_) | Self::Kpa(_) | Self::Custom(_) => {}
            Self::Hpa(hpa) => state.hpa().executed(hpa, change),
            Self::Nomad(nomad) => state.nomad().executed(nomad, change),
            Self::Wpa(_) => state.wpa().executed(change),
            Self::StepScaling(scaling) => state.step_scaling().executed(scaling, change),
            Self::Keda(keda) => state.keda().executed(keda, change),
            Self::ApplicationScaling(scaling) => {
                state.application_scaling().executed(scaling, change);
            }
        }
    }

    /// Evaluates the strategy. If `state` belongs to another strategy, `state` is reset first.
    ///
    /// `utc_at_zero` is the offset from `input.now` to Unix time, which KEDA's cron triggers need.
    #[inline]
    pub(crate) fn evaluate(
        &self,
        state: &mut StrategyState,
        input: &Input<'_>,
        utc_at_zero: Micros,
    ) -> StrategyRecord {
        match self {
            Self::Quorate(quorate) => {
                StrategyRecord::Quorate(quorate.evaluate_input(state.quorate(), input))
            }
            Self::Threshold(threshold) => {
                StrategyRecord::Threshold(threshold.evaluate_input(input))
            }
            Self::Hpa(hpa) => StrategyRecord::Hpa(hpa.evaluate(state.hpa(), input)),
            Self::Kpa(kpa) => StrategyRecord::Kpa(kpa.evaluate(state.kpa(), input)),
            Self::Nomad(nomad) => StrategyRecord::Nomad(nomad.evaluate(state.nomad(), input)),
            Self::Wpa(wpa) => StrategyRecord::Wpa(wpa.evaluate(state.wpa(), input)),
            Self::StepScaling(scaling) => {
                StrategyRecord::StepScaling(scaling.evaluate(state.step_scaling(), input))
            }
            Self::Keda(keda) => {
                StrategyRecord::Keda(keda.evaluate(state.keda(), input, input.now + utc_at_zero))
            }
            Self::ApplicationScaling(scaling) => StrategyRecord::ApplicationScaling(
                scaling.evaluate(state.application_scaling(), input),
            ),
            Self::Custom(custom) => StrategyRecord::Custom(custom.evaluate(input.current)),
        }
    }
}
