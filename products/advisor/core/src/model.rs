//! The fleet and the service that a recorded load is played against.

use quorate_autoscale::quorate::{Quorate, QuorateSettings};
use quorate_autoscale::{Bounds, Policy, Strategy};
use quorate_base::Micros;
use quorate_traces::arithmetic::{product, scaled_up};
use serde::{Deserialize, Serialize};

use super::Sensors;

/// The parameters of the simulated fleet against which a recorded load is replayed, such as its capacity and its nodes'
/// start-up time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Model {
    /// The number of fully utilized nodes needed for the recording's peak load.
    pub peak_nodes: u32,
    /// The highest utilization of a node that meets the service level, per mille.
    pub slo_utilization: u32,
    /// The time between the order of a node and its first request.
    #[serde(rename = "start_up_micros")]
    pub start_up: Micros,
    /// The minimum and the maximum fleet size. With a minimum of zero, a policy may remove every node.
    ///
    /// They also limit the demand that the scores count, except for the default maximum.
    pub bounds: Bounds,
    /// When a decision takes effect.
    pub timing: Timing,
    /// The time within which two scaling actions in opposite directions count as a flip.
    #[serde(rename = "flip_window_micros")]
    pub flip_window: Micros,
    /// The metrics that a policy gets. A model that was stored without them had perfect ones.
    #[serde(default = "perfect_sensors")]
    pub sensors: Sensors,
}

const fn perfect_sensors() -> Sensors {
    Sensors::PERFECT
}

/// Whether a scaling decision in a load replay takes effect at the start or the end of the time step that it observed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Timing {
    /// The decision takes effect at the start of the observed tick, so a node is ready `start_up` after that. A scaler
    /// thus acts on load that has not happened yet, which understates overload unless ticks are short.
    Prompt,
    /// The decision takes effect at the end of the observed tick.
    Strict,
    /// The decision takes effect at the end of the observed tick, and a node serves from the moment at which it is
    /// ready. With the other timings, it waits for the next tick.
    #[default]
    Exact,
}

/// More nodes than this would leave no room for exact arithmetic.
pub(crate) const MAX_NODES: u32 = 10_000;

/// The highest utilization, per mille. A pod can use many times the CPU that it requests.
pub(crate) const MAX_UTILIZATION: u32 = 1_000_000;

impl Default for Model {
    /// 40 nodes at the peak, 80 % utilization, two minutes to start, 1 to 100 nodes, flips within
    /// a quarter of an hour, and metrics as through metrics-server.
    fn default() -> Self {
        Self {
            peak_nodes: 40,
            slo_utilization: 800,
            start_up: Micros::from_secs(120),
            bounds: Bounds::default(),
            timing: Timing::default(),
            flip_window: Micros::from_secs(900),
            sensors: Sensors::default(),
        }
    }
}

impl Model {
    /// The largest fleet that a replay can have.
    #[doc(hidden)]
    pub const MAX_NODES: u32 = MAX_NODES;

    /// Returns a built-in `policy` as you would configure it for this fleet.
    ///
    /// The strategy `quorate` is told the start-up time and the service level, unless it already has others than its
    /// defaults. No other strategy has such settings.
    #[doc(hidden)]
    pub fn configured(&self, policy: &Policy) -> Policy {
        let Strategy::Quorate(strategy) = policy.strategy() else {
            return policy.clone();
        };
        let (mut settings, defaults) = (*strategy.settings(), QuorateSettings::default());
        if settings.start_up == defaults.start_up {
            settings.start_up = self.start_up;
        }
        if settings.slo_utilization == defaults.slo_utilization {
            settings.slo_utilization = self.slo_utilization;
        }
        // The replay reports an invalid model itself.
        let strategy = Strategy::Quorate(Quorate::new(settings).unwrap_or(*strategy));
        Policy::with_interval(
            strategy,
            policy.guards().clone(),
            policy.evaluation_interval(),
        )
        .expect("the guards and the interval are unchanged")
    }

    /// Returns `policy` with this fleet's maximum, unless it has a maximum of its own.
    ///
    /// Otherwise the default maximum would stop the policy at 100 nodes, and that would look like its score.
    #[doc(hidden)]
    pub fn with_room(&self, policy: &Policy) -> Policy {
        let own = policy.bounds();
        if own.has_max_nodes() || self.bounds.max_nodes() <= own.max_nodes() {
            return policy.clone();
        }
        let bounds = Bounds::new(own.min_nodes(), self.bounds.max_nodes());
        let guards = policy
            .guards()
            .with_bounds(bounds.expect("the maximum has grown"));
        let guards = guards.expect("the minimum is unchanged");
        Policy::with_interval(
            policy.strategy().clone(),
            guards,
            policy.evaluation_interval(),
        )
        .expect("the maximum does not decide whether a policy is valid")
    }

    /// Returns this model with a maximum that its peak fits into, unless a maximum was set.
    #[doc(hidden)]
    #[must_use]
    pub fn with_room_for_peak(self) -> Self {
        if self.bounds.has_max_nodes() || self.check().is_err() {
            return self;
        }
        let needed = self.demanded(self.peak_nodes.into(), 1);
        let max_nodes = needed.max(self.bounds.max_nodes());
        let bounds = Bounds::new(self.bounds.min_nodes(), max_nodes).unwrap_or(self.bounds);
        Self { bounds, ..self }
    }

    /// Narrows the bounds of `policy` to those of this fleet. Otherwise the policy would start cooldowns and spend
    /// budgets for changes that the fleet does not make.
    ///
    /// Returns `None` if the bounds already fit, or if another guard contradicts the narrower ones.
    pub(crate) fn narrowed(&self, policy: &Policy) -> Option<Policy> {
        let own = [policy.bounds().min_nodes(), policy.bounds().max_nodes()];
        let [min_nodes, max_nodes] = own.map(|nodes| self.bounds.clamp(nodes));
        if [min_nodes, max_nodes] == own {
            return None;
        }
        let bounds = Bounds::new(min_nodes, max_nodes).ok()?;
        let guards = policy.guards().with_bounds(bounds).ok()?;
        Policy::new(policy.strategy().clone(), guards).ok()
    }

    /// Refuses a model that could not be played.
    pub(super) fn check(&self) -> Result<(), ModelError> {
        if self.peak_nodes == 0 || self.peak_nodes > MAX_NODES {
            return Err(ModelError::PeakNodes(self.peak_nodes));
        }
        if self.slo_utilization == 0 || self.slo_utilization > MAX_UTILIZATION {
            return Err(ModelError::SloUtilization(self.slo_utilization));
        }
        if self.bounds.max_nodes() == 0 || self.bounds.max_nodes() > MAX_NODES {
            return Err(ModelError::Bounds(self.bounds));
        }
        if let Some(range) = self.sensors.first_error() {
            return Err(ModelError::Sensors(range));
        }
        Ok(())
    }

    /// The nodes with which a replay starts. They stay below their CPU request, even if the service level allows more.
    pub(super) fn first_fleet(&self, load: u64, capacity: u64) -> u32 {
        let mut model = *self;
        if model.slo_utilization > 1_000 {
            model.slo_utilization = Self::default().slo_utilization;
        }
        model.bounds.clamp(model.demanded(load, capacity))
    }

    /// The fewest nodes that hold `load` within the service level, where one node does `capacity`
    /// in the same time.
    #[inline]
    pub(super) fn demanded(&self, load: u64, capacity: u64) -> u32 {
        let allowed = product(capacity, self.slo_utilization);
        let nodes = scaled_up(load, 1_000, allowed);
        // A maximum that nobody has set must not hide the overload of a fleet that needs more nodes.
        let most = if self.bounds.has_max_nodes() {
            self.bounds.max_nodes()
        } else {
            MAX_NODES
        };
        let nodes = u32::try_from(nodes).unwrap_or(u32::MAX);
        nodes.min(most).max(self.bounds.min_nodes())
    }
}

/// The reason why a fleet model is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ModelError {
    /// `peak_nodes` is not between 1 and 10,000.
    #[error("peak_nodes must be from 1 to {MAX_NODES}, not {0}")]
    PeakNodes(u32),
    /// `slo_utilization` is not between 1 and 1,000,000 per mille.
    #[error("slo_utilization must be from 1 to {MAX_UTILIZATION} per mille, not {0}")]
    SloUtilization(u32),
    /// The maximum fleet size is not between 1 and 10,000.
    #[error("the fleet's maximum must be from 1 to {MAX_NODES} nodes, but its bounds are {0}")]
    Bounds(Bounds),
    /// A setting of the sensors is out of range.
    #[error("the sensors are invalid: {0}")]
    Sensors(&'static str),
    /// The tick length is zero.
    #[error("the tick length must not be 0")]
    NoInterval,
}
