//! The threshold rule. It works on plain numbers, reads no clock and does not allocate.
//!
//! The *level* of a resource is its measured usage. A resource is *high* at or above its upper threshold, and *low* at
//! or below its lower threshold.
//!
//! The first case that applies decides:
//!
//! 1. During the cooldown, the size stays the same.
//! 2. If any resource is high, `max(1, ceil(current / 2))` nodes are added.
//! 3. If all resources are low, one node is removed.
//! 4. Otherwise, the size stays the same.

use core::fmt;

use super::{Band, Threshold};
use crate::Micros;
use crate::bugs::InjectedBugs;
use crate::evidence;
use crate::policy::Input;
use crate::{Bug, Fleet, Level, Resource};

/// The input of the threshold rule: fleet size, resource levels and the time since the last action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reading {
    /// The current fleet size, counting every node that was requested.
    pub current: u32,
    /// Average CPU of the ready nodes, per mille of one node.
    pub cpu: Level,
    /// Average memory of the ready nodes, per mille of one node.
    pub memory: Level,
    /// The total number of queued requests, in thousandths.
    pub queue_total: Level,
    /// The number of nodes that `queue_total` covers.
    ///
    /// The queue length per node is `queue_total / queue_nodes`, rounded down to whole requests.
    pub queue_nodes: u32,
    /// The time since the last scaling action, or `None` if there was none yet.
    pub since_last_action: Option<Micros>,
}

impl Reading {
    /// Creates a reading from the resource usage of `fleet`, with its observed size as the current size.
    pub const fn of(fleet: &Fleet, since_last_action: Option<Micros>) -> Self {
        Self {
            current: fleet.size(),
            cpu: fleet.cpu,
            memory: fleet.memory,
            queue_total: fleet.queue_total,
            queue_nodes: fleet.queue_nodes,
            since_last_action,
        }
    }

    /// Creates the reading of an evaluation. Unless too many nodes are silent, the others stand for the whole fleet.
    pub(crate) fn judged(
        fleet: &Fleet,
        verdict: evidence::Verdict,
        current: u32,
        since_last_action: Option<Micros>,
    ) -> Self {
        let judged = |level| match level {
            Level::Partial(value) if !verdict.is_lacking => Level::Complete(value),
            level => level,
        };
        Self {
            current,
            cpu: judged(fleet.cpu),
            memory: judged(fleet.memory),
            queue_total: judged(fleet.queue_total),
            ..Self::of(fleet, since_last_action)
        }
    }

    /// Returns the level to compare with the thresholds of `resource`. The queue's level is in whole requests per node.
    pub(super) fn level(&self, resource: Resource) -> Level {
        match resource {
            Resource::Cpu => self.cpu,
            Resource::Memory => self.memory,
            Resource::Queue if self.queue_nodes == 0 => Level::Unknown,
            Resource::Queue => self.queue_total.map(|total| {
                total
                    .div_euclid(1_000)
                    .div_euclid(i64::from(self.queue_nodes))
            }),
        }
    }
}

/// The result and intermediate values of one evaluation of the threshold rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct ThresholdRecord {
    /// Each resource's proposal, in the order of [`Resource::ALL`].
    pub proposals: [Proposal; 3],
    /// The combined result of the proposals, before the cooldown.
    pub winner: Winner,
    /// The state of the cooldown at the time of the evaluation.
    pub cooldown: Cooldown,
    /// The proposed fleet size, after the cooldown is applied.
    pub nodes: u32,
    /// The rule that determined the proposed size.
    pub rule: ThresholdRule,
}

impl ThresholdRecord {
    /// Returns the size that the nodes justify which report a high resource. `reporting` counts them for each resource.
    ///
    /// Half of the requested size would also count the nodes that are still starting, and order their capacity again.
    pub(crate) fn justified(&self, reporting: [u32; 3]) -> u32 {
        let high = (self.proposals.iter().zip(reporting))
            .filter(|(proposal, _)| proposal.verdict == Verdict::High);
        let sizes = high.map(|(_, nodes)| grown_by_half(nodes, InjectedBugs::default()));
        sizes.max().unwrap_or(0)
    }
}

/// The rule that determined the size proposed by the threshold strategy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum ThresholdRule {
    /// This resource reached its upper threshold. If several did, this is the first of them in [`Resource::ALL`].
    UpThreshold(Resource),
    /// Every resource is at or below its lower threshold.
    DownThresholds,
    /// No resource is high and not all are low.
    WithinRange,
    /// No reported level is above its lower threshold, but some data is missing, so no node is removed.
    MissingData,
    /// The cooldown after the last scaling action is still active.
    Cooldown,
}

impl fmt::Display for ThresholdRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UpThreshold(resource) => write!(f, "the upper threshold of {resource}"),
            Self::DownThresholds => f.write_str("the lower thresholds"),
            Self::WithinRange => f.write_str("the range between the thresholds"),
            Self::MissingData => f.write_str("missing data"),
            Self::Cooldown => f.write_str("the cooldown"),
        }
    }
}

/// The fleet size that one resource alone proposes, with its level and thresholds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Proposal {
    /// The resource that makes this proposal.
    pub resource: Resource,
    /// The measured level. CPU and memory are in thousandths of a node's capacity, and the queue is in whole requests
    /// per node.
    pub level: Level,
    /// The upper threshold: a level at or above it is high.
    pub up: i64,
    /// The lower threshold: a level at or below it is low.
    pub down: i64,
    /// The position of the level relative to the thresholds.
    pub verdict: Verdict,
    /// The fleet size that this resource proposes, before the cooldown.
    pub nodes: u32,
}

/// Where the usage of CPU, memory or the request queue lies relative to its scale-out and scale-in thresholds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum Verdict {
    /// At or above the upper threshold.
    High,
    /// Between the thresholds.
    Between,
    /// At or below the lower threshold, with enough ready nodes reporting.
    Low,
    /// Not proven to be low, so no node may be removed. Either the level is unknown, or it is low but only some ready
    /// nodes reported it.
    Unproven,
}

/// The fleet size chosen from the three proposals, before the cooldown is applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Winner {
    /// The proposed fleet size, before the cooldown.
    pub nodes: u32,
    /// The rule that determined this size.
    pub rule: ThresholdRule,
}

/// A cooldown's length and the time elapsed since the last scaling action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Cooldown {
    /// The time that must pass between two actions.
    #[cfg_attr(feature = "serde", serde(rename = "length_micros"))]
    pub length: Micros,
    /// The time since the last scaling action, or `None` if there was none yet.
    #[cfg_attr(feature = "serde", serde(rename = "since_last_action_micros"))]
    pub since_last_action: Option<Micros>,
}

impl Cooldown {
    /// Returns the remaining cooldown time, which is zero once the full length has elapsed.
    pub fn remaining(self) -> Micros {
        self.since_last_action
            .map_or(Micros::ZERO, |elapsed| self.length.since(elapsed))
    }

    /// Returns whether the cooldown still blocks scaling.
    pub fn is_active(self) -> bool {
        self.remaining() > Micros::ZERO
    }
}

impl Threshold {
    /// Applies the threshold rule to `reading` and returns the proposed size with its reasons. O(1), no allocation.
    pub fn evaluate(&self, reading: &Reading) -> ThresholdRecord {
        self.evaluate_with_bugs(reading, InjectedBugs::default())
    }

    /// Applies the threshold rule to the observed fleet.
    pub(crate) fn evaluate_input(&self, input: &Input<'_>) -> ThresholdRecord {
        let since = since_last_action(input);
        let reading = Reading::judged(input.fleet, input.verdict, input.current, since);
        self.evaluate_with_bugs(&reading, input.bugs)
    }

    /// Applies the threshold rule. Only mutation tests pass any `bugs`.
    fn evaluate_with_bugs(&self, reading: &Reading, bugs: InjectedBugs) -> ThresholdRecord {
        let settings = self.settings();
        let current = reading.current;
        let proposals = Resource::ALL.map(|resource| {
            propose(
                resource,
                reading.level(resource),
                settings.band(resource),
                current,
                bugs,
            )
        });
        let winner = winner(&proposals, current, bugs);
        let cooldown = Cooldown {
            length: settings.cooldown,
            since_last_action: reading.since_last_action,
        };
        let skips_cooldown = bugs.injects(Bug::CooldownAllowsScaleIn) && winner.nodes <= current;
        let (nodes, rule) = if cooldown.is_active() && !skips_cooldown {
            (current, ThresholdRule::Cooldown)
        } else {
            (winner.nodes, winner.rule)
        };
        ThresholdRecord {
            proposals,
            winner,
            cooldown,
            nodes,
            rule,
        }
    }
}

/// Returns the time since the last action, which is zero if the clock went backwards.
fn since_last_action(input: &Input<'_>) -> Option<Micros> {
    input.last_action.map(|action| input.now.since(action.at))
}

/// Compares `level` with the thresholds in `band`, and returns the fleet size that `resource` alone asks for.
fn propose(
    resource: Resource,
    level: Level,
    band: Band,
    current: u32,
    bugs: InjectedBugs,
) -> Proposal {
    let Band { up, down } = band;
    let verdict = match level {
        Level::Partial(value) | Level::Complete(value) if value >= up => Verdict::High,
        Level::Partial(value) | Level::Complete(value) if value > down => Verdict::Between,
        Level::Complete(_) => Verdict::Low,
        Level::Partial(_) | Level::Unknown => Verdict::Unproven,
    };
    let nodes = match verdict {
        Verdict::High => grown_by_half(current, bugs),
        Verdict::Low => current.saturating_sub(1),
        Verdict::Between | Verdict::Unproven => current,
    };
    Proposal {
        resource,
        level,
        up,
        down,
        verdict,
        nodes,
    }
}

/// Returns `current` plus 50%, rounded up. The result is at least `current + 1`.
fn grown_by_half(current: u32, bugs: InjectedBugs) -> u32 {
    let half = if bugs.injects(Bug::RoundsHalfDown) {
        current / 2
    } else {
        current.div_ceil(2)
    };
    current.saturating_add(half.max(1))
}

/// Combines the proposals. One high resource is enough to scale out, but all resources must be low to scale in.
fn winner(proposals: &[Proposal], current: u32, bugs: InjectedBugs) -> Winner {
    let any_verdict_is = |verdict| proposals.iter().any(|proposal| proposal.verdict == verdict);
    let is_high = |proposal: &&Proposal| proposal.verdict == Verdict::High;
    let skips_scale_out =
        bugs.injects(Bug::ScaleOutNeedsAllHigh) && !proposals.iter().all(|each| is_high(&each));
    if let Some(high) = proposals.iter().find(is_high).filter(|_| !skips_scale_out) {
        Winner {
            nodes: high.nodes,
            rule: ThresholdRule::UpThreshold(high.resource),
        }
    } else if any_verdict_is(Verdict::Low) && bugs.injects(Bug::ScalesInOnAnyLow) {
        remove_one(current)
    } else if any_verdict_is(Verdict::Between) {
        Winner {
            nodes: current,
            rule: ThresholdRule::WithinRange,
        }
    } else if any_verdict_is(Verdict::Unproven) && !bugs.injects(Bug::ScalesInOnMissingData) {
        Winner {
            nodes: current,
            rule: ThresholdRule::MissingData,
        }
    } else {
        remove_one(current)
    }
}

const fn remove_one(current: u32) -> Winner {
    Winner {
        nodes: current.saturating_sub(1),
        rule: ThresholdRule::DownThresholds,
    }
}
