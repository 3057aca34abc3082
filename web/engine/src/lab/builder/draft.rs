//! A scenario while it is being edited, when its settings may still contradict each other.

use quorate_autoscale::{Bounds, Policy, Strategy};
use quorate_sim::Scenario;
use quorate_traces::LoadSpec;

use crate::lab::protocol::LoadKind;

/// A scenario, and the settings that a [`Scenario`] cannot hold until they are consistent.
#[derive(Clone, Debug)]
pub(super) struct Draft {
    pub scenario: Scenario,
    pub min_nodes: u32,
    pub max_nodes: u32,
    /// One of [`Strategy::KINDS`].
    pub strategy: &'static str,
    pub load: LoadKind,
    pub base_load: u64,
    pub peak_load: u64,
    pub keeps_actions: bool,
}

impl Draft {
    /// Starts a draft from `scenario`. A load pattern without a peak gets default rates, in case the user switches to
    /// one that has a peak.
    pub(super) fn of(scenario: &Scenario) -> Self {
        let (min_nodes, max_nodes) = scenario.fleet_bounds();
        let with_default_peak = |rate: u64| (rate, rate.saturating_mul(3));
        let half_capacity =
            u64::from(scenario.service.capacity_per_node) * u64::from(min_nodes) / 2;
        let (load, (base_load, peak_load)) = match scenario.load {
            LoadSpec::Constant {
                requests_per_second,
            } => (LoadKind::Constant, with_default_peak(requests_per_second)),
            LoadSpec::Diurnal { low, high, .. } => (LoadKind::Diurnal, (low, high)),
            LoadSpec::FlashCrowd { base, peak, .. } => (LoadKind::FlashCrowd, (base, peak)),
            LoadSpec::Trace(_) => (LoadKind::Trace, with_default_peak(half_capacity)),
        };
        Self {
            scenario: scenario.clone(),
            min_nodes,
            max_nodes,
            strategy: scenario.autoscale.strategy().kind(),
            load,
            base_load,
            peak_load,
            keeps_actions: true,
        }
    }

    /// Whether the load pattern has a peak that the user can set.
    pub(super) const fn has_peak(&self) -> bool {
        matches!(self.load, LoadKind::Diurnal | LoadKind::FlashCrowd)
    }

    /// The edited scenario. `None` if the fleet bounds do not fit the policy's other guards.
    pub(super) fn finish(&self) -> Option<Scenario> {
        let mut scenario = Scenario {
            autoscale: self.policy()?,
            load: self.load(),
            ..self.scenario.clone()
        };
        if !self.keeps_actions {
            scenario.actions.clear();
        }
        Some(scenario)
    }

    /// Builds the scaling policy. An unchanged strategy keeps its own settings. A new one starts with its defaults.
    fn policy(&self) -> Option<Policy> {
        let old = &self.scenario.autoscale;
        let bounds = Bounds::new(self.min_nodes, self.max_nodes).ok()?;
        let guards = old.guards().with_bounds(bounds).ok()?;
        if self.strategy == old.strategy().kind() {
            Policy::with_interval(old.strategy().clone(), guards, old.evaluation_interval()).ok()
        } else {
            Policy::new(Strategy::of_kind(self.strategy)?, guards).ok()
        }
    }

    /// Builds the load. An unchanged pattern keeps its timing. A new one is timed to fit into the run.
    fn load(&self) -> LoadSpec {
        let mut load = self.scenario.load.clone();
        let (base, peak) = (self.base_load, self.peak_load);
        // A new pattern is laid out in eight steps, which together last at most four minutes.
        let step = (self.scenario.until.as_secs() / 8).clamp(1, 30);
        match (self.load, &mut load) {
            (LoadKind::Trace, _) => {}
            (LoadKind::Diurnal, LoadSpec::Diurnal { low, high, .. })
            | (
                LoadKind::FlashCrowd,
                LoadSpec::FlashCrowd {
                    base: low,
                    peak: high,
                    ..
                },
            ) => (*low, *high) = (base, peak),
            (LoadKind::Constant, _) => {
                load = LoadSpec::Constant {
                    requests_per_second: base,
                };
            }
            (LoadKind::Diurnal, _) => {
                load = LoadSpec::Diurnal {
                    low: base,
                    high: peak,
                    period_s: 8 * step,
                };
            }
            (LoadKind::FlashCrowd, _) => {
                load = LoadSpec::FlashCrowd {
                    base,
                    peak,
                    at_s: step,
                    rise_s: step,
                    hold_s: 4 * step,
                    fall_s: step,
                };
            }
        }
        load
    }
}
