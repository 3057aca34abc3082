//! The bugs that mutation tests can inject into the autoscaler, one at a time.
//!
//! A test that has never failed may be testing nothing. [`Bug`] therefore names each bug that another autoscaler once
//! had, or that is easy to introduce. With the `mutants` feature, a test can inject one into a policy and check that it
//! is detected. Without the feature, [`InjectedBugs`] is zero-sized and the bugs compile away.
//!
//! The doc of each bug starts with the component that it affects. A strategy proposes a fleet size, guards limit the
//! proposal, and the controller turns the result into an order: a request to resize the fleet.

/// A bug that a mutation test can inject into the autoscaler, with the feature `mutants`.
///
/// The serialized name of a bug is that of the rule that it breaks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Bug {
    /// Bounds guard: the target is not clamped, so the fleet can leave its size bounds.
    #[cfg_attr(feature = "serde", serde(rename = "bounds_hold"))]
    IgnoresBounds,
    /// Change budget: usage resets at fixed times instead of sliding. Twice the budget can be spent around a reset.
    #[cfg_attr(feature = "serde", serde(rename = "budget_window_slides"))]
    BudgetUsesFixedPeriods,
    /// Change budget: a percentage limit refers to the current fleet size instead of the size at the start of the
    /// window. The limit grows with each scale-out.
    #[cfg_attr(feature = "serde", serde(rename = "budget_share_is_of_the_start"))]
    BudgetShareUsesCurrentSize,
    /// Change budget: a proposed change uses up the budget even if it is never executed, and blocks later changes.
    #[cfg_attr(feature = "serde", serde(rename = "only_executed_is_charged"))]
    ChargesProposals,
    /// Cost ceiling: only the current billing period is checked. A late scale-out can exceed the next period's ceiling.
    #[cfg_attr(feature = "serde", serde(rename = "cost_covers_the_next_period"))]
    CostIgnoresNextPeriod,
    /// Cost ceiling: draining nodes count as free, so the ceiling can be exceeded.
    #[cfg_attr(feature = "serde", serde(rename = "draining_nodes_cost"))]
    CostIgnoresDrainingNodes,
    /// Cost ceiling: the target can be lowered below `min_nodes`.
    #[cfg_attr(feature = "serde", serde(rename = "cost_leaves_min_nodes"))]
    CostIgnoresMinNodes,
    /// Freeze window: only scale-in is blocked, so the fleet can grow in a window that forbids all changes.
    #[cfg_attr(feature = "serde", serde(rename = "freeze_holds_both_directions"))]
    FreezeAllowsScaleOut,
    /// Ready-share guard: a scale-in is assumed to remove the nodes that are not ready. If it removes ready ones, too
    /// few remain.
    #[cfg_attr(feature = "serde", serde(rename = "ready_share_assumes_the_worst"))]
    AssumesUnreadyNodesAreRemoved,
    /// Guard against unreliable metrics: a node that reports no metrics counts as having fresh ones, so an outage of
    /// the metrics goes unnoticed.
    #[cfg_attr(feature = "serde", serde(rename = "absent_is_not_fresh"))]
    AbsentCountsAsFresh,
    /// Guard against unreliable metrics: the constant metrics of an idle fleet count as frozen (stuck), so the fleet
    /// cannot shrink.
    #[cfg_attr(feature = "serde", serde(rename = "idle_is_not_frozen"))]
    IdleCountsAsFrozen,
    /// Flap budget (a limit on quick reversals): a scale-in reserves no flap for the scale-out that may reverse it.
    /// That scale-out can exceed the budget.
    #[cfg_attr(feature = "serde", serde(rename = "removal_pays_for_two_flaps"))]
    ReservesNoFlap,
    /// All guards: if the clock goes backwards, the guards follow it. Their logs are no longer sorted by time.
    #[cfg_attr(feature = "serde", serde(rename = "guard_clock_never_goes_back"))]
    GuardClockGoesBack,
    /// Controller: an order is issued while another is open (in progress), so the two overlap.
    #[cfg_attr(feature = "serde", serde(rename = "one_order_at_a_time"))]
    IgnoresOpenOrder,
    /// Controller: the next order does not wait until an observation shows the result of the last one. One burst of
    /// load is answered several times.
    #[cfg_attr(feature = "serde", serde(rename = "orders_settle"))]
    SkipsSettling,
    /// Controller: a report is accepted whatever its order ID and term. A late report on an earlier order can end the
    /// open one.
    #[cfg_attr(feature = "serde", serde(rename = "reports_are_fenced"))]
    AcceptsStaleReports,
    /// Controller: nodes are removed without being drained, which interrupts their work.
    #[cfg_attr(feature = "serde", serde(rename = "drain_comes_first"))]
    SkipsDrain,
    /// Controller: a scale-in continues when its drain times out, and removes nodes that are still working.
    #[cfg_attr(feature = "serde", serde(rename = "late_drain_is_called_off"))]
    RemovesAfterDrainTimeout,
    /// Controller: a drain continues when more nodes are needed, so the scale-out has to wait for it.
    #[cfg_attr(feature = "serde", serde(rename = "scale_out_overtakes_drain"))]
    ScaleOutWaitsForDrain,
    /// Controller: a failed order starts no backoff, so it is repeated at every evaluation.
    #[cfg_attr(feature = "serde", serde(rename = "failures_back_off"))]
    SkipsBackoff,
    /// Controller: a successful order does not reset the backoff, so the next failure causes too long a wait.
    #[cfg_attr(feature = "serde", serde(rename = "success_resets_backoff"))]
    KeepsBackoffAfterSuccess,
    /// Controller: an open order is repeated with a new ID after a restart, so it can be executed twice.
    #[cfg_attr(feature = "serde", serde(rename = "orders_keep_their_id"))]
    RestartRenumbersOrder,
    /// Controller: an order whose outcome is unknown is not charged to the guards' budgets. A change of leader can
    /// exceed them.
    #[cfg_attr(feature = "serde", serde(rename = "unknown_fate_is_charged"))]
    AbandonedOrderIsFree,
    /// All strategies: a sample whose timestamp is later than the evaluation time counts as fresh, however old it
    /// really is.
    #[cfg_attr(
        feature = "serde",
        serde(rename = "readings_from_the_future_are_stale")
    )]
    TrustsFutureSamples,
    /// Threshold strategy: a scale-out requires high usage of every resource, so one overloaded resource adds no nodes.
    #[cfg_attr(feature = "serde", serde(rename = "any_high_resource_adds"))]
    ScaleOutNeedsAllHigh,
    /// Threshold strategy: low usage of any one resource triggers a scale-in, even if the others need the node.
    #[cfg_attr(feature = "serde", serde(rename = "all_must_be_low_to_remove"))]
    ScalesInOnAnyLow,
    /// Threshold strategy: a missing metric counts as low, so a busy fleet can shrink.
    #[cfg_attr(feature = "serde", serde(rename = "missing_data_removes_nothing"))]
    ScalesInOnMissingData,
    /// Threshold strategy: a scale-out by 50% is rounded down, so it can add one node too few.
    #[cfg_attr(feature = "serde", serde(rename = "half_is_rounded_up"))]
    RoundsHalfDown,
    /// Threshold strategy: the cooldown blocks only scale-out, so nodes can be removed right after a change.
    #[cfg_attr(feature = "serde", serde(rename = "cooldown_holds_both_directions"))]
    CooldownAllowsScaleIn,
    /// Kubernetes HPA: a pod without a sample counts as idle, so a busy fleet can shrink.
    #[cfg_attr(feature = "serde", serde(rename = "hpa_missing_is_not_zero"))]
    HpaMissingCountsAsIdle,
    /// Kubernetes HPA: an unavailable metric is ignored, so the other metrics can cause a scale-in.
    #[cfg_attr(feature = "serde", serde(rename = "hpa_failed_metric_holds"))]
    HpaIgnoresFailedMetric,
    /// Kubernetes HPA: the recommendations in the stabilization window are forgotten, so a short dip causes a scale-in.
    #[cfg_attr(feature = "serde", serde(rename = "hpa_stabilizes"))]
    HpaSkipsStabilization,
    /// Knative KPA: a restarted autoscaler does not start in panic mode, so it can remove pods before it has new
    /// averages.
    #[cfg_attr(feature = "serde", serde(rename = "kpa_starts_in_panic"))]
    KpaStartsWithoutPanic,
    /// Knative KPA: a fleet without a sample counts as idle, so a busy fleet can shrink.
    #[cfg_attr(feature = "serde", serde(rename = "kpa_silence_holds"))]
    KpaMissingCountsAsIdle,
    /// Nomad strategy: a check that has no data does not abort the evaluation, even if its `on_error` setting is
    /// `fail`. The other checks then resize the fleet.
    #[cfg_attr(feature = "serde", serde(rename = "nomad_failed_check_holds"))]
    NomadIgnoresFailedCheck,
    /// Nomad strategy: the fleet is resized during the cooldown.
    #[cfg_attr(feature = "serde", serde(rename = "nomad_cooldown_holds"))]
    NomadIgnoresCooldown,
    /// Datadog WPA: a missing metric is ignored, so the other metrics can resize the fleet.
    #[cfg_attr(feature = "serde", serde(rename = "wpa_missing_metric_holds"))]
    WpaIgnoresMissingMetric,
    /// Datadog WPA: the fleet is resized even while too few nodes are ready.
    #[cfg_attr(feature = "serde", serde(rename = "wpa_waits_for_readiness"))]
    WpaIgnoresReadiness,
    /// Step scaling: nodes that are still warming up count as in service, so the next scale-out requests them again.
    #[cfg_attr(feature = "serde", serde(rename = "step_warm_up_counts"))]
    StepIgnoresWarmUp,
    /// Step scaling: a scaling policy takes effect during the cooldown.
    #[cfg_attr(feature = "serde", serde(rename = "step_cooldown_holds"))]
    StepIgnoresCooldown,
    /// Quorate (the default strategy): nodes are removed while some ready nodes report no load metric, although those
    /// may be overloaded.
    #[cfg_attr(feature = "serde", serde(rename = "quorate_silence_removes_nothing"))]
    QuorateScalesInOnPartialData,
    /// Quorate strategy: queued work does not count as demand. CPU usage stops at 100%, so an overload stays hidden.
    #[cfg_attr(feature = "serde", serde(rename = "quorate_queue_is_demand"))]
    QuorateIgnoresQueue,
    /// Quorate strategy: every proposal is recorded as executed. A scale-out that never happened delays the next
    /// scale-in.
    #[cfg_attr(feature = "serde", serde(rename = "quorate_regrets_what_was_done"))]
    QuorateAssumesExecution,
    /// Quorate strategy: all forecasts, such as that by the daily pattern, have the same weight. An inaccurate one
    /// distorts the fleet size.
    #[cfg_attr(feature = "serde", serde(rename = "quorate_season_earns_trust"))]
    QuorateTrustsAllForecasts,
}

impl Bug {
    /// All bugs, in declaration order.
    pub const ALL: [Self; 44] = [
        Self::IgnoresBounds,
        Self::BudgetUsesFixedPeriods,
        Self::BudgetShareUsesCurrentSize,
        Self::ChargesProposals,
        Self::CostIgnoresNextPeriod,
        Self::CostIgnoresDrainingNodes,
        Self::CostIgnoresMinNodes,
        Self::FreezeAllowsScaleOut,
        Self::AssumesUnreadyNodesAreRemoved,
        Self::AbsentCountsAsFresh,
        Self::IdleCountsAsFrozen,
        Self::ReservesNoFlap,
        Self::GuardClockGoesBack,
        Self::IgnoresOpenOrder,
        Self::SkipsSettling,
        Self::AcceptsStaleReports,
        Self::SkipsDrain,
        Self::RemovesAfterDrainTimeout,
        Self::ScaleOutWaitsForDrain,
        Self::SkipsBackoff,
        Self::KeepsBackoffAfterSuccess,
        Self::RestartRenumbersOrder,
        Self::AbandonedOrderIsFree,
        Self::TrustsFutureSamples,
        Self::ScaleOutNeedsAllHigh,
        Self::ScalesInOnAnyLow,
        Self::ScalesInOnMissingData,
        Self::RoundsHalfDown,
        Self::CooldownAllowsScaleIn,
        Self::HpaMissingCountsAsIdle,
        Self::HpaIgnoresFailedMetric,
        Self::HpaSkipsStabilization,
        Self::KpaStartsWithoutPanic,
        Self::KpaMissingCountsAsIdle,
        Self::NomadIgnoresFailedCheck,
        Self::NomadIgnoresCooldown,
        Self::WpaIgnoresMissingMetric,
        Self::WpaIgnoresReadiness,
        Self::StepIgnoresWarmUp,
        Self::StepIgnoresCooldown,
        Self::QuorateScalesInOnPartialData,
        Self::QuorateIgnoresQueue,
        Self::QuorateAssumesExecution,
        Self::QuorateTrustsAllForecasts,
    ];
}

/// The bugs injected into a policy: none or, with the feature `mutants`, at most one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct InjectedBugs {
    #[cfg(feature = "mutants")]
    bug: Option<Bug>,
}

impl InjectedBugs {
    /// Returns the set that contains only `bug`.
    #[cfg(feature = "mutants")]
    pub(super) const fn only(bug: Bug) -> Self {
        Self { bug: Some(bug) }
    }

    /// Returns whether `bug` is injected.
    #[cfg(feature = "mutants")]
    pub(super) fn injects(self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    #[cfg(not(feature = "mutants"))]
    #[expect(
        clippy::unused_self,
        reason = "with the feature `mutants` it depends on the policy"
    )]
    pub(super) const fn injects(self, _: Bug) -> bool {
        false
    }
}
