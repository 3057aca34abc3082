//! The autoscaler's correctness rules, which mutation tests violate one at a time.
//!
//! A test that has never failed may be testing nothing. [`Rule`] therefore names each rule that another autoscaler once
//! got wrong, or that is easy to omit. With the `mutants` feature, a test can make a policy violate one rule and check
//! that the bug is detected. Without the feature, [`Rules`] is zero-sized and its checks compile to nothing.
//!
//! The doc of each rule starts with the component that must follow the rule. A strategy proposes a fleet size, guards
//! limit the proposal, and the controller turns the result into an order: a request to resize the fleet.

/// A correctness rule of the autoscaler. A mutation test violates one rule and checks that the bug is detected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum Rule {
    /// Bounds guard: the target is within the size bounds. If the fleet is already outside the bounds, the target is no
    /// farther outside.
    BoundsHold,
    /// Change budget: the window slides, so usage does not reset at fixed times.
    BudgetWindowSlides,
    /// Change budget: a percentage limit refers to the fleet size at the start of the window.
    BudgetShareIsOfTheStart,
    /// Change budget: only executed changes use up the budget. A decision that is never applied uses none.
    OnlyExecutedIsCharged,
    /// Cost ceiling: the fleet must be affordable in the next billing period as well as the current one.
    CostCoversTheNextPeriod,
    /// Cost ceiling: draining nodes count toward the cost.
    DrainingNodesCost,
    /// Cost ceiling: the target is never lowered below `min_nodes`.
    CostLeavesMinNodes,
    /// Freeze window: a window that forbids all changes blocks scale-out as well as scale-in.
    FreezeHoldsBothDirections,
    /// Ready-share guard: a scale-in is assumed to remove ready nodes, which is the worst case.
    ReadyShareAssumesTheWorst,
    /// Guard against unreliable metrics: a node that reports no metrics does not count as having fresh metrics.
    AbsentIsNotFresh,
    /// Guard against unreliable metrics: an idle fleet's metrics may stay constant without counting as frozen (stuck).
    IdleIsNotFrozen,
    /// Flap budget (a limit on quick reversals): a scale-in is allowed only if the budget also covers the scale-out
    /// that may reverse it.
    RemovalPaysForTwoFlaps,
    /// All guards: if the clock goes backwards, the guards keep using the latest time that they have seen.
    GuardClockNeverGoesBack,
    /// Controller: at most one order is open (in progress) at a time.
    OneOrderAtATime,
    /// Controller: after an order completes, the next one waits until an observation shows the new size or the settle
    /// timeout passes.
    OrdersSettle,
    /// Controller: a report of an order's result is ignored unless it refers to the open order of the current
    /// leadership term.
    ReportsAreFenced,
    /// Controller: nodes are drained before they are removed.
    DrainComesFirst,
    /// Controller: a scale-in is cancelled if its drain times out.
    LateDrainIsCalledOff,
    /// Controller: a drain is cancelled when more nodes are needed, so that the scale-out need not wait for the drain.
    ScaleOutOvertakesDrain,
    /// Controller: after an order fails, a backoff delays the next order in the same direction.
    FailuresBackOff,
    /// Controller: a successful order resets the backoff for orders in the same direction.
    SuccessResetsBackoff,
    /// Controller: an open order is repeated with the same ID after a restart.
    OrdersKeepTheirId,
    /// Controller: an order whose outcome is unknown counts against the guards' budgets as if it had succeeded.
    UnknownFateIsCharged,
    /// All strategies: a sample whose timestamp is later than the evaluation time counts as stale.
    ReadingsFromTheFutureAreStale,
    /// Threshold strategy: high usage of any one resource triggers a scale-out.
    AnyHighResourceAdds,
    /// Threshold strategy: a scale-in requires low usage of every resource.
    AllMustBeLowToRemove,
    /// Threshold strategy: no node is removed while a metric is missing.
    MissingDataRemovesNothing,
    /// Threshold strategy: a scale-out by 50% is rounded up to whole nodes.
    HalfIsRoundedUp,
    /// Threshold strategy: the cooldown blocks scale-in as well as scale-out.
    CooldownHoldsBothDirections,
    /// Kubernetes HPA: a pod without a sample does not count as idle.
    HpaMissingIsNotZero,
    /// Kubernetes HPA: while one metric is unavailable, the other metrics cannot cause a scale-in.
    HpaFailedMetricHolds,
    /// Kubernetes HPA: a higher recommendation within the stabilization window prevents a scale-in.
    HpaStabilizes,
    /// Knative KPA: a restarted autoscaler starts in panic mode, so it removes no pods before it has new averages.
    KpaStartsInPanic,
    /// Knative KPA: without a sample, the fleet keeps its size instead of counting as idle.
    KpaSilenceHolds,
    /// Nomad strategy: a check that has no data aborts the evaluation if its `on_error` setting is `fail`.
    NomadFailedCheckHolds,
    /// Nomad strategy: the fleet keeps its size during the cooldown.
    NomadCooldownHolds,
    /// Datadog WPA: the fleet keeps its size while any configured metric is missing.
    WpaMissingMetricHolds,
    /// Datadog WPA: the fleet keeps its size while too few nodes are ready.
    WpaWaitsForReadiness,
    /// Step scaling: nodes that are still warming up count toward the next scale-out, so they are not requested twice.
    StepWarmUpCounts,
    /// Step scaling: no scaling policy takes effect during the cooldown.
    StepCooldownHolds,
    /// Quorate (the default strategy): no node is removed while some ready nodes report no load metric.
    QuorateSilenceRemovesNothing,
    /// Quorate strategy: queued work counts as demand, because CPU usage stops at 100% and hides an overload.
    QuorateQueueIsDemand,
    /// Quorate strategy: a scale-out makes the next scale-in wait longer, but only if it was actually executed.
    QuorateRegretsWhatWasDone,
    /// Quorate strategy: each forecast, such as that by the daily pattern, counts only as far as it has been accurate.
    QuorateSeasonEarnsTrust,
}

impl Rule {
    /// All rules that a mutation test can violate.
    pub const ALL: [Self; 44] = [
        Self::BoundsHold,
        Self::BudgetWindowSlides,
        Self::BudgetShareIsOfTheStart,
        Self::OnlyExecutedIsCharged,
        Self::CostCoversTheNextPeriod,
        Self::DrainingNodesCost,
        Self::CostLeavesMinNodes,
        Self::FreezeHoldsBothDirections,
        Self::ReadyShareAssumesTheWorst,
        Self::AbsentIsNotFresh,
        Self::IdleIsNotFrozen,
        Self::RemovalPaysForTwoFlaps,
        Self::GuardClockNeverGoesBack,
        Self::OneOrderAtATime,
        Self::OrdersSettle,
        Self::ReportsAreFenced,
        Self::DrainComesFirst,
        Self::LateDrainIsCalledOff,
        Self::ScaleOutOvertakesDrain,
        Self::FailuresBackOff,
        Self::SuccessResetsBackoff,
        Self::OrdersKeepTheirId,
        Self::UnknownFateIsCharged,
        Self::ReadingsFromTheFutureAreStale,
        Self::AnyHighResourceAdds,
        Self::AllMustBeLowToRemove,
        Self::MissingDataRemovesNothing,
        Self::HalfIsRoundedUp,
        Self::CooldownHoldsBothDirections,
        Self::HpaMissingIsNotZero,
        Self::HpaFailedMetricHolds,
        Self::HpaStabilizes,
        Self::KpaStartsInPanic,
        Self::KpaSilenceHolds,
        Self::NomadFailedCheckHolds,
        Self::NomadCooldownHolds,
        Self::WpaMissingMetricHolds,
        Self::WpaWaitsForReadiness,
        Self::StepWarmUpCounts,
        Self::StepCooldownHolds,
        Self::QuorateSilenceRemovesNothing,
        Self::QuorateQueueIsDemand,
        Self::QuorateRegretsWhatWasDone,
        Self::QuorateSeasonEarnsTrust,
    ];
}

/// The set of enforced rules. With the `mutants` feature, one rule can be excluded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Rules {
    #[cfg(feature = "mutants")]
    broken: Option<Rule>,
}

impl Rules {
    /// Returns the set that enforces every rule except `rule`.
    #[cfg(feature = "mutants")]
    pub(super) const fn without(rule: Rule) -> Self {
        Self { broken: Some(rule) }
    }

    /// Returns whether `rule` is enforced.
    #[cfg(feature = "mutants")]
    pub(super) fn enforces(self, rule: Rule) -> bool {
        self.broken != Some(rule)
    }

    /// Returns `true`, because every rule is enforced without the `mutants` feature.
    #[cfg(not(feature = "mutants"))]
    #[expect(
        clippy::unused_self,
        reason = "with the feature `mutants` it depends on the policy"
    )]
    pub(super) const fn enforces(self, _: Rule) -> bool {
        true
    }
}
