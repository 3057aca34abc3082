//! The results of a study, as plain data with stable field names in JSON.
//!
//! Every `text` consists of whole sentences, and names no command-line option or control.

use quorate_autoscale::Policy;
use serde::{Deserialize, Serialize};

use super::dials::Dials;
use super::player::Bill;
use super::verdict::minutes;
use super::{Fit, headline};

/// Everything that a study has to say, besides the scores of a [comparison](crate::comparison).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Findings {
    /// The advice, if there is any, and then the comparison at equal overload. Empty without tuning.
    pub headline: Vec<String>,
    /// The facts on which the numbers depend. The capacity comes first.
    pub assumptions: Vec<Assumption>,
    /// The reasons why a number could mislead.
    pub warnings: Vec<Warning>,
    /// The policies that lack a metric.
    pub unscored: Vec<Unscored>,
    /// The replayed replicas beside the recorded ones, if the recording has them.
    pub fit: Option<Fit>,
    /// The changes to make to one policy.
    pub advice: Option<Advice>,
    /// The overload within which the policies were compared, in minutes.
    pub overload_budget_min: Option<f64>,
    /// The trade-off between cost and overload of each policy, on the whole recording.
    pub frontiers: Vec<Frontier>,
}

/// A fact about the service on which the results depend.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Assumption {
    /// The input that changes it.
    pub topic: Topic,
    /// Where it comes from.
    pub basis: Basis,
    /// For a metric, its mapping as text.
    pub mapping: Option<String>,
    /// The fact, and how it was derived.
    pub text: String,
}

impl Assumption {
    pub(super) const fn new(topic: Topic, basis: Basis, text: String) -> Self {
        Self {
            topic,
            basis,
            mapping: None,
            text,
        }
    }
}

/// The subject of an [`Assumption`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Topic {
    /// The load that one replica can serve.
    Capacity,
    /// The time that a request takes.
    RequestDuration,
    /// The source of a policy's metric.
    Metric,
    /// The time that a replica takes to start.
    StartUp,
    /// The utilization above which the fleet is overloaded.
    ServiceLevel,
    /// The time between two decisions.
    Interval,
    /// The most CPU that a replica can use.
    CpuLimit,
    /// The usage of the busiest replica.
    BusiestPod,
    /// The metrics that the policies get, and how late they are.
    Sensors,
}

/// The origin of an [`Assumption`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Basis {
    /// The user gave it.
    Given,
    /// It follows from the manifest or the recording.
    Derived,
    /// It is a guess.
    Assumed,
}

/// A reason why a result could mislead.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Warning {
    /// The kind of problem.
    pub kind: WarningKind,
    /// The name of the affected policy, unless all are affected.
    pub policy: Option<String>,
    /// The problem.
    pub text: String,
}

impl Warning {
    /// Creates a warning that affects every policy.
    pub const fn new(kind: WarningKind, text: String) -> Self {
        Self {
            kind,
            policy: None,
            text,
        }
    }
}

/// The kind of a [`Warning`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum WarningKind {
    /// A setting changes the autoscaler's decisions, but is not modelled.
    Unmodelled,
    /// The policy's maximum is below what the peak needs.
    PolicyMaximum,
    /// The fleet's maximum is below what the peak needs.
    FleetMaximum,
    /// The policy's target is at or above the overload line.
    NoHeadroom,
    /// A metric comes from the recording, and does not react to the simulated fleet.
    RecordedMetric,
    /// The policy reads `requests`, which a replay counts per tick.
    RequestsPerTick,
    /// The policy follows a schedule, so the time zone of the recording matters.
    Schedule,
    /// The timing lets policies act on load that has not happened yet.
    Lookahead,
    /// The search left the target alone, because it rests on an assumption.
    FixedTarget,
    /// The recording is shorter than four days.
    ShortRecording,
    /// The advised policy is overloaded for a tenth of the time or more.
    Overloaded,
    /// A proposal lowers the minimum, which may be there for availability.
    LowerMinimum,
    /// A metric is a constant so close to its target, or above it, that it prevents scaling down.
    ConstantNearTarget,
    /// Replicas at their CPU limit do not exceed the target by the tolerance, so the policy never scales up.
    UnreachableTarget,
    /// The replayed replicas differ too much from the recorded ones.
    ReplayMismatch,
    /// The search left the minimum and the maximum alone, because the number of replicas rests on an assumption.
    FixedBounds,
    /// A saving needs a usage that the replicas may be unable to reach.
    Untested,
    /// A saving assumes that memory does not grow with the load.
    ConstantMemory,
    /// The load may be CPU usage, but was replayed as requests.
    UnknownUnit,
    /// The recording has no data on single replicas, so the advice assumes that they share the load evenly.
    EvenLoadAssumed,
    /// A proposal assumes that more replicas relieve the busiest one.
    UnevenLoad,
    /// The replay was not compared with recorded replicas.
    UncheckedReplay,
    /// The usage stops at a level that the manifest does not declare.
    CpuCeiling,
    /// A larger saving is possible after further steps.
    Possibility,
    /// Replicas were throttled.
    Throttled,
    /// The autoscaler is a copy, and the change belongs in its source.
    CopiedAutoscaler,
    /// The fleet has done worse since its target was raised, which a change in traffic could also explain.
    HarmfulChange,
    /// A proposal pays to avoid overload that may have been an incident.
    PossibleIncident,
    /// Replicas without a CPU limit count as overloaded, but their request may only be too small.
    SmallRequest,
}

/// A policy that gets no score, because the replay lacks one of its metrics.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Unscored {
    /// The name of the policy.
    pub policy: String,
    /// The missing metrics, each of which needs a [mapping](crate::MetricMapping).
    pub metrics: Vec<String>,
    /// The problem.
    pub text: String,
}

/// Ways to improve one policy. All figures cover the whole recording.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Advice {
    /// The name of the policy.
    pub policy: String,
    /// The path of its manifest.
    pub file: Option<String>,
    /// The recording on which the settings were chosen.
    pub chosen_on: Period,
    /// The period that the figures cover, which equals `chosen_on`.
    pub tested_on: Period,
    /// The result of today's settings.
    pub today: Outcome,
    /// An untested step toward the cheapest settings within the overload budget.
    pub cheapest: Offer,
    /// Settings with at most half of the overload and no more cost, for a policy that is overloaded 1% of the time.
    pub safest: Offer,
    /// The same for up to 50% more cost. Present only if `safest` has no proposal.
    ///
    /// If the maximum causes the overload, this is a higher maximum instead, at any cost, and the only proposal.
    /// So is the earlier target, if the last change did harm.
    pub trade_off: Option<Offer>,
    /// The overload that `cheapest` may add on the recording, in minutes a day.
    #[serde(default)]
    pub budget_min_per_day: f64,
    /// The added overload above which later advice takes a step back, in minutes a day. It is no promise.
    #[serde(default)]
    pub expected_min_per_day: f64,
    /// The reason why there is no proposal, as a clause.
    pub reason: Option<String>,
    /// Whether the advice is to keep today's settings.
    #[serde(default)]
    pub is_kept: bool,
    /// Whether the replicas may be saturated. Every replayed figure would then understate the demand.
    #[serde(default)]
    pub is_demand_unknown: bool,
    /// The busiest replica's usual usage as a multiple of the mean, if the recording has it.
    pub busiest_ratio: Option<f64>,
    /// Settings that save more than `cheapest` in the replay, but are more than one step away or need a load test.
    pub possibility: Option<Point>,
    /// The usage that a load test must confirm before a withheld step, in percent of the CPU request.
    #[serde(default)]
    pub load_test_percent: Option<u64>,
    /// The [warnings](Findings::warnings) that belong beside the diff.
    #[serde(default)]
    pub caveats: Vec<String>,
}

impl Advice {
    /// Returns the sentence that states the overload budget.
    pub fn method(&self) -> String {
        let budget = minutes(self.budget_min_per_day);
        format!(
            "A saving may add {budget} of overload a day to the replay, and real pods can do far worse."
        )
    }

    /// Returns each proposal after its kind: `cheapest`, `safest` or `trade-off`. The headline describes the first.
    pub fn proposals(&self) -> impl Iterator<Item = (&'static str, &Proposal)> {
        let offers = [&self.cheapest, &self.safest]
            .into_iter()
            .chain(&self.trade_off);
        ["cheapest", "safest", "trade-off"]
            .into_iter()
            .zip(offers)
            .filter_map(|(kind, offer)| Some((kind, offer.proposal.as_ref()?)))
    }
}

/// A part of the recording.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Period {
    /// The date and time at which it begins, as `1998-04-30T21:30:00`.
    pub start: String,
    /// Its length, without skipped gaps.
    pub hours: f64,
}

/// A proposal, or the reason why there is none.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Offer {
    /// The gain, or the reason to change nothing.
    pub text: String,
    /// The new settings.
    pub proposal: Option<Proposal>,
}

/// New settings for a policy.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Proposal {
    /// The changes in brief, such as `CPU target 50% → 58%`.
    #[serde(default)]
    pub summary: String,
    /// Whether the replay cannot vouch for the overload. This is true of every proposal in [`Advice::cheapest`].
    #[serde(default)]
    pub is_untested: bool,
    /// The values to change.
    pub changes: Vec<Change>,
    /// The same as `whole`.
    pub tested: Outcome,
    /// The result on the whole recording.
    pub whole: Outcome,
    /// The changes as a unified diff, for an HPA, KEDA or Knative manifest.
    pub diff: Option<String>,
    /// The changed manifest.
    pub manifest: Option<String>,
    /// The changed policy.
    pub policy: Policy,
}

/// One value to change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Change {
    /// The name of the setting.
    pub setting: String,
    /// Today's value, with its unit.
    pub from: String,
    /// The new value, with its unit.
    pub to: String,
}

/// The cost and the overload of a replay.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Outcome {
    /// Ready and starting nodes over time.
    pub billed_node_hours: f64,
    /// The time in which fewer nodes were ready than needed, in minutes.
    pub under_provisioned_min: f64,
    /// The number of scaling actions that reversed the previous one within the flip window.
    pub flips: u64,
    /// The share of the work that exceeded the full capacity of the ready replicas when it arrived.
    #[serde(default)]
    pub above_capacity_percent: f64,
    /// The most replicas that were ready or starting at once.
    #[serde(default)]
    pub largest_fleet: u32,
}

/// The settings of one policy that no other tried setting beats in both cost and overload.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Frontier {
    /// The name of the policy.
    pub policy: String,
    /// The result of the policy as it was given.
    pub current: Outcome,
    /// The cheapest settings within the overload budget, if any were found.
    pub matched: Option<Point>,
    /// The unbeaten settings, from the cheapest to the safest.
    pub points: Vec<Point>,
    /// The number of different settings that were tried.
    pub tried: usize,
}

/// One combination of settings.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Point {
    /// The differences from the policy as it was given.
    pub changes: Vec<Change>,
    /// The same differences in plain words, such as `CPU target 50% → 58%`. Empty if there are none.
    #[serde(default)]
    pub summary: String,
    /// The result on the whole recording.
    pub outcome: Outcome,
}

impl std::fmt::Display for Change {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} from {} to {}", self.setting, self.from, self.to)
    }
}

impl Point {
    pub(super) fn new(dials: &Dials, values: &[u64], bill: Bill) -> Self {
        Self {
            changes: dials.changes(values),
            summary: headline::summary(dials, values),
            outcome: bill.outcome(),
        }
    }

    /// Returns the changed settings as a short list, or `unchanged`.
    pub fn settings(&self) -> String {
        if self.changes.is_empty() {
            return "unchanged".to_owned();
        }
        let changes = self
            .changes
            .iter()
            .map(|it| format!("{} {}", it.setting, it.to));
        changes.collect::<Vec<_>>().join(", ")
    }
}
