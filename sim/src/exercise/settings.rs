//! The settings that an answer may change, and their ranges.
//!
//! The laboratory draws its controls from these, so an edited link can have no value that a control cannot give.

use quorate_autoscale::quorate::{Quorate, QuorateSettings};
use quorate_autoscale::{Policy, Strategy};
use serde_json::Value;

use super::Exercise;
use crate::scenario::Scenario;

/// The path of the time to boot a node.
pub const STARTUP: &str = "/service/startup";
/// The path that lets an answer choose any built-in scaling policy, with its [default settings](default_policy).
pub const POLICY: &str = "/autoscale/strategy/kind";
/// The path of the election timeout.
pub const ELECTION_TIMEOUT: &str = "/raft/election_timeout";
/// The path of the heartbeat interval.
pub const HEARTBEAT_INTERVAL: &str = "/raft/heartbeat_interval";
/// The path of the time between two prunings.
pub const PRUNING_INTERVAL: &str = "/sets/prune/interval";
/// The path of the age at which a tombstone is pruned.
pub const AGE_LIMIT: &str = "/sets/prune/stability_threshold";
/// The path of the most tombstones that a node keeps.
pub const MAX_TOMBSTONES: &str = "/sets/prune/max_tombstones";

const COOLDOWN: &str = "/autoscale/strategy/cooldown_micros";
const HPA_TARGET: &str = "/autoscale/strategy/metrics/0/target_percent";
const KPA_TARGET: &str = "/autoscale/strategy/target_percentage";
const QUORATE_TARGET: &str = "/autoscale/strategy/slo_utilization";

/// The paths that [`slider_path`] returns.
pub(super) const SLIDERS: [&str; 4] = [COOLDOWN, HPA_TARGET, KPA_TARGET, QUORATE_TARGET];

const MILLISECOND: u64 = 1_000;
const SECOND: u64 = 1_000_000;
const HOUR: u64 = 3_600 * SECOND;

/// The range of the time to boot a node, in microseconds.
pub const STARTUP_RANGE: Range = Range::new(5 * SECOND, 90 * SECOND);
/// The range of the cooldown of `threshold`, in microseconds.
pub const COOLDOWN_RANGE: Range = Range::new(0, 120 * SECOND);
/// The range of a policy's target usage, in percent.
pub const TARGET_RANGE: Range = Range::new(20, 100);

/// The path of each setting that has a narrower range in an exercise than in a scenario, with that range.
pub(super) const RANGES: [(&str, Range); 10] = [
    (STARTUP, STARTUP_RANGE),
    (COOLDOWN, COOLDOWN_RANGE),
    (HPA_TARGET, TARGET_RANGE),
    (KPA_TARGET, TARGET_RANGE),
    (
        QUORATE_TARGET,
        Range::new(10 * TARGET_RANGE.least, 10 * TARGET_RANGE.most),
    ),
    (ELECTION_TIMEOUT, Range::new(10 * MILLISECOND, 60 * SECOND)),
    (HEARTBEAT_INTERVAL, Range::new(MILLISECOND, 10 * SECOND)),
    (PRUNING_INTERVAL, Range::off_or(100 * MILLISECOND, HOUR)),
    (AGE_LIMIT, Range::new(0, 24 * HOUR)),
    (MAX_TOMBSTONES, Range::new(0, 1_000_000)),
];

/// The values that an answer may give a setting, in the scenario's own unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Range {
    /// The lowest value.
    pub least: u64,
    /// The highest value.
    pub most: u64,
    /// Whether zero is allowed too, which turns the setting off.
    pub can_be_off: bool,
}

impl Range {
    const fn new(least: u64, most: u64) -> Self {
        Self {
            least,
            most,
            can_be_off: false,
        }
    }

    const fn off_or(least: u64, most: u64) -> Self {
        Self {
            can_be_off: true,
            ..Self::new(least, most)
        }
    }

    /// Returns whether the value is allowed.
    pub fn contains(self, value: u64) -> bool {
        (self.least..=self.most).contains(&value) || self.can_be_off && value == 0
    }

    fn including(self, value: u64) -> Self {
        if self.contains(value) {
            return self;
        }
        Self {
            least: self.least.min(value),
            most: self.most.max(value),
            ..self
        }
    }
}

impl Exercise {
    /// Returns whether an answer may add actions of this kind, or change the setting at this path.
    ///
    /// An answer that may choose the policy, and tune the exercise's own, may also tune the one that it chooses.
    pub fn allows(&self, name: &str) -> bool {
        let goal = self.goal();
        let is_tunable = || slider_path(&self.scenario).is_some_and(|own| goal.allows(own));
        goal.allows(name) || SLIDERS.contains(&name) && goal.allows(POLICY) && is_tunable()
    }

    /// Returns the range of the setting at this path, which always includes the exercise's own value. A setting without
    /// one may have any value that is valid in a scenario.
    pub fn range(&self, path: &str) -> Option<Range> {
        let (_, range) = RANGES.into_iter().find(|(listed, _)| *listed == path)?;
        let own = self.settings.pointer(path).and_then(Value::as_u64);
        Some(own.map_or(range, |own| range.including(own)))
    }
}

/// Returns the path of the main setting of the scenario's policy, which the laboratory has a slider for.
pub fn slider_path(scenario: &Scenario) -> Option<&'static str> {
    match scenario.autoscale.strategy() {
        Strategy::Threshold(_) => Some(COOLDOWN),
        Strategy::Hpa(_) => Some(HPA_TARGET),
        Strategy::Kpa(_) => Some(KPA_TARGET),
        Strategy::Quorate(_) => Some(QUORATE_TARGET),
        _ => None,
    }
}

/// Returns the default policy of this kind, within the scenario's limits. `quorate` is told its time to boot.
pub fn default_policy(kind: &str, scenario: &Scenario) -> Option<Policy> {
    let mut strategy = Strategy::of_kind(kind)?;
    if let Strategy::Quorate(quorate) = &mut strategy {
        let settings = QuorateSettings {
            start_up: scenario.service.startup,
            ..*quorate.settings()
        };
        *quorate = Quorate::new(settings).ok()?;
    }
    Policy::new(strategy, scenario.autoscale.guards().clone()).ok()
}
