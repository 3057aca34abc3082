//! The autoscaler's decisions, as the page shows them.

use quorate_base::Micros;
use quorate_sim::{wire_enum, wire_struct};

/// The two settings that the visitor changes with sliders.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tuning {
    /// The policy's main setting, if it has one.
    pub setting: Option<Setting>,
    /// How long a node takes to boot.
    pub startup: Micros,
}

/// The main setting of a policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Setting {
    /// The cooldown of Threshold.
    Cooldown(Micros),
    /// How busy the policy wants its nodes to be, in percent.
    Target(u32),
}

/// A decision as a mark on a chart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DecisionMark {
    /// When it was made.
    pub at: Micros,
    /// The size of the fleet at that time.
    pub current: u32,
    /// The size that was chosen.
    pub target: u32,
    /// Whether it was not carried out.
    pub is_dropped: bool,
}

/// A decision as text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DecisionText {
    /// Its time and sizes.
    pub mark: DecisionMark,
    /// The one measurement that caused it, with its time, as a sentence.
    pub cause: String,
    /// The progress of its order.
    pub status: Status,
    /// The details of that status: the log entry, the times, or the reason for a failure.
    pub outcome: String,
    /// The steps from the samples to the target.
    pub steps: Vec<StepText>,
    /// The smallest change that would have led to another target, as a sentence.
    pub what_would_change_it: String,
    /// The summary from the measurement to the order, in four columns.
    pub columns: Columns,
    /// Whether the visitor chose it. Otherwise it is the latest.
    pub is_chosen: bool,
}

/// The four columns of the decision card.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Columns {
    /// The measurement, if the policy went by a single one.
    pub gauge: Option<Gauge>,
    /// What the measurement means.
    pub measured: String,
    /// The size that the policy wants, before any limit.
    pub wanted: u32,
    /// How it arrived at that size.
    pub rule: String,
    /// Each limit, and whether it changed the size.
    pub limits: Vec<(String, bool)>,
    /// What was ordered, such as `Add 3`.
    pub order: String,
    /// The result of the order.
    pub effect: String,
}

/// A measurement against the level at which its policy acts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gauge {
    /// What was measured.
    pub name: String,
    /// Its value, with the unit.
    pub value: String,
    /// The value in percent of the scale.
    pub fill: i64,
    /// The level in percent of the scale.
    pub mark: i64,
}

/// The progress of a decision's order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// It keeps the size of the fleet.
    NoChange,
    /// Its order is not committed yet.
    Proposed,
    /// Its order is committed, and nodes are booting or leaving.
    InProgress,
    /// The fleet has the new size.
    Completed,
    /// It was dropped or abandoned.
    NotCarriedOut,
}

/// One step of a decision.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepText {
    /// Its name.
    pub name: String,
    /// What it found.
    pub detail: String,
    /// Its result.
    pub value: String,
    /// Whether it determined the target.
    pub binding: bool,
}

wire_struct!(Tuning { setting, startup });
wire_enum!(Setting {
    0 Cooldown(length),
    1 Target(percent),
});
wire_struct!(DecisionMark {
    at,
    current,
    target,
    is_dropped
});
wire_struct!(DecisionText {
    mark,
    cause,
    status,
    outcome,
    steps,
    what_would_change_it,
    columns,
    is_chosen,
});
wire_enum!(Status {
    0 NoChange,
    1 Proposed,
    2 InProgress,
    3 Completed,
    4 NotCarriedOut,
});
wire_struct!(StepText {
    name,
    detail,
    value,
    binding
});
wire_struct!(Columns {
    gauge,
    measured,
    wanted,
    rule,
    limits,
    order,
    effect
});
wire_struct!(Gauge {
    name,
    value,
    fill,
    mark
});
